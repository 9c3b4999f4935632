//! `interlock counter report`.

use std::fmt;

use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, or_dash, short};
use interlock_counter::report::{self, Borrower, Dispute, Entry, ReportError};
use interlock_record::{Digest, Time};
use itertools::Itertools as _;

use super::CounterArgs;
use crate::output::Output;
use crate::table::Table;
use crate::view::Render;

/// Show what a counter holds on one borrower, for an access request.
///
/// Lists the borrower's applications, loans, links to phones, cards and devices, disputes, and the
/// questions that lenders asked, with the lenders' names. Give it to the borrower, never to a lender.
///
/// Lenders compute the pseudonyms with `interlock report person`. An identifier has one for each pepper.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("pseudonyms").args(["document", "shared"]).required(true).multiple(true)),
    after_help = "\
Example:
  interlock counter report --document $(cat pseudonyms.txt)"
)]
pub(crate) struct Report {
    #[command(flatten)]
    counter: CounterArgs,
    /// The pseudonyms of the borrower's identity documents.
    #[arg(long, value_name = "PSEUDONYM", num_args = 1..)]
    document: Vec<Digest>,
    /// The pseudonyms of a phone, card or device that you have verified is the borrower's. Adds the
    /// entries that were recorded under it without a document.
    #[arg(long, value_name = "PSEUDONYM", num_args = 1..)]
    shared: Vec<Digest>,
}

impl Report {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (_, options) = self.counter.open()?;
        match options
            .report(&Borrower {
                documents: self.document,
                shared: self.shared,
            })
            .await
        {
            Ok(report) => output.finish(&report.shown()),
            Err(ReportError::Store(error)) => Err(error.into()),
            Err(error) => Err(Failure::bad_input(format!("{error}: see --shared")).into()),
        }
    }
}

impl Render for report::Report {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Held by the counter at {}", time(self.at))?;

        let entries = self.entries.iter().map(|entry| {
            let lender = entry.lender.name.clone();
            let id_type = or_dash(entry.id_type.as_ref());
            [
                time(entry.observed_at),
                lender,
                entry.kind.to_owned(),
                id_type,
                short(&entry.id),
                notes(entry),
            ]
        });
        section(
            f,
            "Entries",
            ["TIME", "LENDER", "KIND", "IDENTIFIER", "ENTRY", "NOTES"],
            entries,
        )?;

        let defaults = self
            .defaults
            .iter()
            .map(|it| [time(it.at), it.lender.name.clone(), short(&it.entry)]);
        section(f, "Defaults", ["TIME", "LENDER", "ENTRY"], defaults)?;

        let disputes = self.disputes.iter().map(|dispute| {
            let of = dispute
                .entry
                .as_deref()
                .map_or_else(|| or_dash(dispute.id_type.as_ref()), short);
            [
                time(dispute.since),
                dispute.lender.name.clone(),
                of,
                or_dash(dispute.ground),
                result(dispute, self.at),
            ]
        });
        section(
            f,
            "Disputes",
            ["TIME", "OPENED BY", "OF", "GROUND", "RESULT"],
            disputes,
        )?;

        let questions = self
            .questions
            .iter()
            .map(|it| [time(it.at), it.lender.name.clone(), it.call.clone()]);
        section(f, "Questions", ["TIME", "LENDER", "CALL"], questions)
    }
}

fn section<const N: usize>(
    f: &mut fmt::Formatter<'_>,
    heading: &str,
    titles: [&str; N],
    rows: impl Iterator<Item = [String; N]>,
) -> fmt::Result {
    let mut table = Table::new(&titles).indented(2);
    rows.for_each(|row| table.row(row));
    if table.is_empty() {
        write!(f, "\n\n{heading}: none")
    } else {
        write!(f, "\n\n{heading}\n{table}")
    }
}

fn notes(entry: &Entry) -> String {
    let notes = [
        entry.answer.as_ref().map(|it| {
            format!(
                "answered: {}, {}",
                counted(it.lenders, "lender"),
                counted(it.loans, "loan")
            )
        }),
        entry
            .defaulted_at
            .map(|at| format!("in default since {}", time(at))),
        entry
            .closed_at
            .map(|at| format!("closed {} ({})", time(at), or_dash(entry.cause.as_ref()))),
        entry
            .disproved_at
            .map(|at| format!("ended by a dispute {}", time(at))),
    ];
    notes.iter().flatten().join("; ")
}

fn result(dispute: &Dispute, now: Time) -> String {
    match dispute.outcome.zip(dispute.answered_at) {
        Some((outcome, at)) => format!("{outcome} {}", time(at)),
        None if now < dispute.deadline => format!("due {}", time(dispute.deadline)),
        None if dispute.entry.is_some() => "not answered in time".to_owned(),
        None => "closed".to_owned(),
    }
}

fn time(at: Time) -> String {
    LocalTime(at).to_string()
}
