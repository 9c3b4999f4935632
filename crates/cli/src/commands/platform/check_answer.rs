//! Prints the answer to an application check or a drawdown check.

use std::fmt;

use interlock_admin::exit::Exit;
use interlock_client::view::{
    ActivityView, ApplicationView, Attributes, FreshnessView, Hint, SeenView, SharedIdentifierView,
    Term,
};
use interlock_record::Measure;
use interlock_wire::v1;
use serde::Serialize;

use super::lookup::NO_ATTRIBUTES;
use crate::client::{ReadinessArgs, label, report_problems};
use crate::exit::say;
use crate::output::Output;
use crate::view::{Render, SharedTables};

/// The arguments that decide how an answer is shown.
pub(super) struct AnswerOptions {
    /// The argument behind each identifier.
    pub labels: Vec<String>,
    pub at_least: Option<Measure>,
    pub attributes: bool,
    pub readiness: ReadinessArgs,
    /// The warning for a response's `not_recorded_reason`.
    pub warning: fn(&str) -> String,
}

#[derive(Debug, Serialize)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are the JSON format"
)]
struct Answer {
    apply: Term<Measure>,
    /// The argument that brings it.
    decided_by: Option<String>,
    seen: Option<SeenView>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    counts_unknown: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    counts_partial: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    counts_recovering: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    activities: Vec<ActivityView>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    shared_identifiers: Vec<SharedArgument>,
    /// Whether all arguments could be looked up, at a node that was ready.
    complete: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    verify_identity: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    attributes: Option<Box<Attributes>>,
    /// The recorded application; empty in simulated mode.
    activity: String,
    /// Whether it had been recorded before.
    known: bool,
    recorded: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    not_recorded_reason: Option<String>,
    freshness: FreshnessView,
}

#[derive(Debug, Serialize)]
struct SharedArgument {
    /// The argument that names the identifier.
    argument: String,
    #[serde(flatten)]
    users: SharedIdentifierView,
}

impl AnswerOptions {
    pub(super) fn print(
        self,
        response: v1::CheckApplicationResponse,
        output: &mut Output,
    ) -> anyhow::Result<Exit> {
        let v1::CheckApplicationResponse {
            counts_partial,
            counts_recovering,
            ..
        } = response;
        let view = ApplicationView::from(response);

        self.readiness.check(&view.freshness)?;
        if let Some(reason) = &view.not_recorded_reason {
            say(&(self.warning)(reason));
        }
        let is_well_formed = report_problems(&self.labels, &view.applicant.identifiers);
        let applicant = view.applicant;
        if self.attributes && applicant.attributes.is_none() && view.counts.is_some() {
            say(NO_ATTRIBUTES);
        }

        let is_grave = self.at_least.is_some_and(|least| applicant.apply >= least);

        let shared = view
            .shared_identifiers
            .into_iter()
            .map(|mut users| SharedArgument {
                argument: label(&self.labels, users.index.take().unwrap_or_default()),
                users,
            });
        output.result(&Answer {
            apply: applicant.apply,
            decided_by: applicant.decided_by.map(|index| label(&self.labels, index)),
            seen: view.counts,
            counts_unknown: view.counts.is_none(),
            counts_partial,
            counts_recovering,
            activities: view.activities,
            shared_identifiers: shared.collect(),
            complete: applicant.complete,
            verify_identity: applicant.verify_identity,
            attributes: applicant.attributes,
            activity: view.activity,
            known: view.known,
            recorded: view.recorded,
            not_recorded_reason: view.not_recorded_reason,
            freshness: view.freshness,
        })?;

        if !is_well_formed {
            return Ok(Exit::Refused);
        }
        Ok(Exit::done_if(!is_grave))
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let by = self
            .decided_by
            .as_ref()
            .map_or_default(|by| format!(", by {by}"));
        let readiness = self.freshness.readiness.as_ref();
        let is_degraded = readiness.is_some_and(|it| !it.ready);
        if is_degraded && self.decided_by.is_none() && self.apply != Measure::None {
            writeln!(
                f,
                "apply {}, only because the node is degraded: check again once it is ready",
                self.apply
            )?;
        } else {
            writeln!(f, "apply {}{by}", self.apply)?;
        }
        let again = if self.known {
            "; this application was recorded before"
        } else {
            ""
        };
        if self.counts_unknown && self.not_recorded_reason.is_none() {
            writeln!(
                f,
                "from flags alone: the consortium shares no applications or loans"
            )?;
        } else {
            writeln!(f, "{}{again}", self.seen.shown())?;
        }

        let shared = self
            .shared_identifiers
            .iter()
            .map(|it| (it.argument.clone(), &it.users));
        write!(
            f,
            "{}{}",
            self.activities.shown(),
            SharedTables(shared.collect())
        )?;

        if self.verify_identity {
            writeln!(f, "{}", Hint::VerifyIdentity)?;
        }
        if self.counts_partial {
            writeln!(
                f,
                "the counts are partial: some lenders' applications and loans may be missing"
            )?;
        }
        if self.counts_recovering {
            writeln!(
                f,
                "the counter is recovering lost entries: check again in a few minutes"
            )?;
        }
        if !self.complete {
            writeln!(
                f,
                "not everything could be looked up: the measure may be too mild"
            )?;
        }

        if let Some(attributes) = &self.attributes {
            writeln!(f, "\n{}", attributes.shown())?;
        }
        write!(f, "\n{}", self.freshness.shown())
    }
}
