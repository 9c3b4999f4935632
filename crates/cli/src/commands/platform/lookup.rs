//! `interlock lookup`: look borrowers up.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::short;
use interlock_client::view::{Attributes, FreshnessView, Hint, SubjectView, Term};
use interlock_record::Measure;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{
    BorrowerArgs, ListArgs, NodeArgs, Origin, PurposeArgs, ReadinessArgs, Subjects, label,
    report_problems,
};
use crate::output::Output;
use crate::table::Table;
use crate::term::term;
use crate::view::{Render, time_or_dash};

pub(super) const NO_ATTRIBUTES: &str =
    "warning: attributes are missing; they need an identity document";
const ALLOW_UNKNOWN: &str = "; with a counter, add --allow-unknown-activity";

/// Look up which measure to apply to borrowers now.
///
/// To decide on an application, use `activity check`, which also counts applications and loans.
///
/// The APPLY column shows the measure that this member should apply. With --at-least MEASURE, the
/// exit code is 1 if APPLY is at least that severe for any borrower, and 0 otherwise.
///
/// A malformed identifier is reported on stderr and the exit code is 5; the others are still looked
/// up.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock lookup --person --id-number 11010519491231002X --device dev-7 --at-least FREEZE \\
      --purpose 'account review' --consent K-17 || echo 'the account is frozen'")]
pub(crate) struct Lookup {
    #[command(flatten)]
    subjects: BorrowerArgs,
    /// Treat all identifiers as one person, and return only the most severe
    /// result.
    #[arg(long)]
    person: bool,
    /// Exit with code 1 if the measure to apply to any borrower is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    at_least: Option<Measure>,
    /// Also return scorecard attributes, which need an identity document.
    #[arg(long)]
    attributes: bool,
    /// Return attributes even with a counter, where a look-up knows no applications or loans.
    #[arg(long, requires = "attributes")]
    allow_unknown_activity: bool,
    #[command(flatten)]
    list: ListArgs,
    #[command(flatten)]
    why: PurposeArgs,
    #[command(flatten)]
    readiness: ReadinessArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Answer {
    /// The one answer for a person.
    #[serde(skip_serializing_if = "Option::is_none")]
    person: Option<PersonView>,
    decisions: Vec<Row>,
    freshness: FreshnessView,
    /// `interlock watch --cursor` goes on from here.
    cursor: String,
}

/// What holds for a person.
#[derive(Debug, Serialize)]
struct PersonView {
    apply: Term<Measure>,
    /// The argument that brings it.
    decided_by: Option<String>,
    /// Whether all arguments could be read: what is unread may bring a graver measure.
    complete: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    verify_identity: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    attributes: Option<Box<Attributes>>,
}

#[derive(Debug, Serialize)]
struct Row {
    /// Which of the arguments it is.
    argument: String,
    #[serde(flatten)]
    origin: Option<Origin>,
    #[serde(flatten)]
    decision: SubjectView,
}

impl Lookup {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let is_customer = self.subjects.customer.is_some();
        let Subjects { named, has_refused } = if is_customer {
            Subjects::default()
        } else {
            let given = &self.subjects.subjects;
            given.looked_up(
                &self.list,
                given.list_country(Box::pin(self.node.connect())).await?,
            )?
        };

        let (applicant, labels) = self.subjects.applicant_of(&named);
        let (subjects, applicants) = if self.person || is_customer {
            (Vec::new(), vec![applicant])
        } else {
            (applicant.identifiers, Vec::new())
        };
        let PurposeArgs { purpose, consent } = self.why;
        let request = v1::LookupRequest {
            allow_unknown_activity: self.allow_unknown_activity,
            subjects,
            applicants,
            partial: !is_customer,
            purpose,
            consent,
            attributes: self.attributes,
            brief: false,
        };

        let node = self.node.connect().await?;
        let response = node.lookup(request).await?;
        self.readiness.check(&response.freshness)?;

        let (person, decisions) = match response.applicants.into_iter().next() {
            Some(applicant) => {
                let person = PersonView {
                    apply: applicant.apply,
                    decided_by: applicant.decided_by.map(|index| label(&labels, index)),
                    complete: applicant.complete && !has_refused,
                    verify_identity: applicant.verify_identity,
                    attributes: applicant.attributes,
                };
                (Some(person), applicant.identifiers)
            }
            None => (None, response.decisions),
        };

        let has_attributes = match &person {
            Some(person) => person.attributes.is_some(),
            None => decisions.iter().all(|it| it.attributes.is_some()),
        };
        if self.attributes && !has_attributes {
            let advice = if self.allow_unknown_activity {
                ""
            } else {
                ALLOW_UNKNOWN
            };
            crate::exit::say(&format!("{NO_ATTRIBUTES}{advice}"));
        }

        let found = self
            .at_least
            .is_some_and(|at_least| decisions.iter().any(|it| it.apply >= at_least));
        let is_complete = report_problems(&labels, &decisions) && !has_refused;

        let understood = decisions
            .into_iter()
            .enumerate()
            .filter(|(_, it)| !it.subject.is_empty());
        let rows = understood
            .map(|(index, decision)| Row {
                argument: label(&labels, index),
                origin: named.get(index).and_then(|it| it.origin.clone()),
                decision,
            })
            .collect();

        output.result(&Answer {
            person,
            decisions: rows,
            freshness: response.freshness,
            cursor: response.cursor,
        })?;
        Ok(if is_complete {
            Exit::done_if(!found)
        } else {
            Exit::Refused
        })
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = [
            "SUBJECT",
            "TAG",
            "APPLY",
            "ANNOUNCED",
            "IN FORCE",
            "OWN",
            "SINCE",
            "UNTIL",
        ];
        let mut table = Table::new(&titles);
        for Row {
            argument, decision, ..
        } in &self.decisions
        {
            let SubjectView {
                subject,
                apply,
                consortium,
                own,
                ..
            } = decision;
            table.add(&[
                argument,
                &short(subject),
                apply,
                &consortium.announced,
                &consortium.effective,
                &own.effective,
                &time_or_dash(consortium.since),
                &time_or_dash(consortium.until),
            ]);
        }
        writeln!(f, "{table}")?;

        if let Some(PersonView {
            apply,
            decided_by,
            complete,
            ..
        }) = &self.person
        {
            let by = decided_by
                .as_ref()
                .map_or_default(|by| format!(", because of {by}"));
            let at_least = if *complete { "" } else { "at least " };
            writeln!(f, "apply {at_least}{apply}{by}")?;
        }
        for row in self
            .decisions
            .iter()
            .filter(|row| row.decision.verify_identity)
        {
            writeln!(f, "{}: {}", row.argument, Hint::VerifyIdentity)?;
        }

        let of_person = self.person.iter().map(|it| ("the person", &it.attributes));
        let of_subjects = self
            .decisions
            .iter()
            .map(|it| (it.argument.as_str(), &it.decision.attributes));
        for (whose, attributes) in of_person.chain(of_subjects) {
            if let Some(attributes) = attributes {
                writeln!(f, "\nattributes of {whose}:\n{}\n", attributes.shown())?;
            }
        }
        write!(f, "{}", self.freshness.shown())
    }
}
