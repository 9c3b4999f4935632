//! `interlock activity check`.

use std::fmt;

use clap::Args;
use interlock_client::view::{
    ActivityView, ApplicantView, ApplicationView, FreshnessView, Hint, SeenView,
    SharedIdentifierView, Term,
};
use interlock_record::{IdType, Measure};
use interlock_wire::v1;
use serde::Serialize;

use super::super::lookup::NO_ATTRIBUTES;
use crate::client::{BorrowerArgs, NodeArgs, PurposeArgs, ReadinessArgs, label, report_problems};
use crate::exit::{Exit, say};
use crate::output::Output;
use crate::term::{term, wire};
use crate::view::{Render, Scorecard, SharedTables};

/// Record an application and immediately get the measure to apply.
///
/// All identifiers must belong to one applicant. The application is recorded under the identity
/// document and counted with those at other lenders. The response shows how many lenders the person
/// has applied to, and the resulting measure without any delay. Retries with the same case number
/// count as one application.
///
/// With a counter, it also shows how many other people have used each phone, card and device.
///
/// A malformed identifier is reported on stderr and the exit code is 5; the application is still
/// recorded and answered with the others.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity check --id-number 11010519491231002X --device dev-7 --case-ref A-20260105-17 \\
      --at-least REVIEW || echo 'ask for more proof'")]
pub(crate) struct Check {
    #[command(flatten)]
    applicant: BorrowerArgs,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    /// This platform's application number. Other members receive only a digest.
    #[arg(long, value_name = "NUMBER")]
    case_ref: String,
    /// An id shared by all applications from one marketplace request, so that they count as one.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    journey: String,
    /// Exit with code 1 if the measure to apply is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    at_least: Option<Measure>,
    /// Answer even if the node cannot record the application now.
    #[arg(long)]
    allow_unrecorded: bool,
    /// Answer from flags alone if the counter cannot be used. In JSON, "seen" is then null.
    #[arg(long)]
    allow_unknown_counts: bool,
    /// Also return scorecard attributes, which need an identity document.
    #[arg(long)]
    attributes: bool,
    #[command(flatten)]
    why: PurposeArgs,
    #[command(flatten)]
    readiness: ReadinessArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
#[expect(clippy::struct_excessive_bools, reason = "the fields are the JSON format")]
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
    /// Whether all arguments could be looked up.
    complete: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    verify_identity: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    attributes: Option<Scorecard>,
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

impl Check {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (applicant, labels) = self.applicant.applicant()?;
        let request = v1::CheckApplicationRequest {
            applicant: Some(applicant),
            partial: true,
            attributes: self.attributes,
            allow_unrecorded: self.allow_unrecorded,
            allow_unknown_counts: self.allow_unknown_counts,
            id_type: self.id_type.map_or(0, wire),
            case_ref: self.case_ref,
            journey: self.journey,
            purpose: self.why.purpose,
            consent: self.why.consent,
            ..Default::default()
        };
        let node = self.node.connect().await?;
        let mut response = node.call(&request).await?;
        let attributes = response.attributes.take().map(Scorecard::from);
        let v1::CheckApplicationResponse { counts_partial, counts_recovering, .. } = response;
        let view = ApplicationView::from(response);
        self.readiness.check(&view.freshness)?;
        if let Some(reason) = &view.not_recorded_reason {
            say(&format!(
                "warning: the application was not recorded ({reason}); repeat this check later so that it counts"
            ));
        }
        let is_well_formed = report_problems(&labels, &view.applicant.identifiers);
        let ApplicantView { apply, decided_by, complete, verify_identity, .. } = view.applicant;
        if self.attributes && attributes.is_none() && view.counts.is_some() {
            say(NO_ATTRIBUTES);
        }
        let is_grave = self.at_least.is_some_and(|least| apply >= least);
        let decided_by = decided_by.map(|index| label(&labels, index));
        let shared = view.shared_identifiers.into_iter().map(|mut users| SharedArgument {
            argument: label(&labels, users.index.take().unwrap_or_default()),
            users,
        });
        output.result(&Answer {
            apply,
            decided_by,
            seen: view.counts,
            counts_unknown: view.counts.is_none(),
            counts_partial,
            counts_recovering,
            activities: view.activities,
            shared_identifiers: shared.collect(),
            complete,
            verify_identity,
            attributes,
            activity: view.activity,
            known: view.known,
            recorded: view.recorded,
            not_recorded_reason: view.not_recorded_reason,
            freshness: view.freshness,
        })?;
        if !is_well_formed {
            return Ok(Exit::Refused);
        }
        Ok(if is_grave { Exit::No } else { Exit::Done })
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let by = self.decided_by.as_ref().map(|by| format!(", by {by}")).unwrap_or_default();
        writeln!(f, "apply {}{by}", self.apply)?;
        let again = if self.known { "; this application was recorded before" } else { "" };
        writeln!(f, "{}{again}", self.seen.shown())?;
        let shared = self.shared_identifiers.iter().map(|it| (it.argument.clone(), &it.users));
        write!(f, "{}{}", self.activities.shown(), SharedTables(shared.collect()))?;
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
            writeln!(f, "the counter is recovering lost entries: check again in a few minutes")?;
        }
        if !self.complete {
            writeln!(f, "not everything could be looked up: the measure may be too mild")?;
        }
        if let Some(attributes) = &self.attributes {
            writeln!(f, "\n{}", attributes.shown())?;
        }
        write!(f, "\n{}", self.freshness.shown())
    }
}
