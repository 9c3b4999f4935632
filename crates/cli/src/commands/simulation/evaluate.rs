//! `interlock events evaluate`: a log of events of several issuers, decided by the engine in virtual time.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_record::{Measure, MemberId};
use interlock_rules::policy::{Confirm, MeasurePolicy, Policy, Rule, Schedule};
use interlock_sim::events::{Purpose, Reading};
use interlock_sim::log_evidence::{Copying, Counts, LogEvidence, Outcome};
use interlock_tables::Zone;
use serde::Serialize;

use crate::commands::simulation::policy::schedule;
use crate::event_file::{SaidArgs, read_and_tell};
use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::term::term;

/// The most issuers that a lock can be made to ask for here.
const MAX_K: u64 = 1_000;

/// Evaluate several issuers' events with the engine in virtual time, without a node.
///
/// The file is CSV, optionally gzipped, in the `interlock events replay` format: time, issuer, op (add,
/// del or repay) and subject. Optional reason, severity, confidence and measure columns override
/// the options for individual flags. Subjects are plain names. Each issuer is a member, and the
/// decision is the consortium's. Reports how many subjects ever reached at least the measure, how
/// many of them dropped below it when a flag was withdrawn, and how many remain at the last event.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock events evaluate events.csv.gz --policy policy.toml
  interlock events evaluate events.csv.gz --policy policy.toml --k 1,2,3 --derived copier=source -o json

JSON: {\"flags\",\"echoes\",\"withdrawals\",\"cures\",\"issuers\":{},\"subjects\",
  \"measure\",\"outcomes\":[{\"k\",\"ever\",\"opened_by_withdrawal\",\"at_end\"}]};
  k is null without --k")]
pub(crate) struct Evaluate {
    /// The event file; - reads stdin.
    #[arg(value_name = "EVENTS")]
    file: PathBuf,
    /// A policy file. Each one after the first needs the time at which it takes effect, in
    /// ascending order.
    #[arg(long = "policy", value_name = "FILE[@TIME]", required = true)]
    policies: Vec<String>,
    /// Replace the policy's rules for the measure with one that only requires this many distinct
    /// issuers; each number is tried.
    #[arg(long, value_name = "N,N,...", value_delimiter = ',', value_parser = clap::value_parser!(u64).range(1..=MAX_K))]
    k: Vec<u64>,
    /// Treat the first issuer's flags as derived, and so not as witnesses, if the second issuer
    /// flagged the subject earlier; may be repeated.
    #[arg(long = "derived", value_name = "COPIER=SOURCE", value_parser = copying)]
    derived: Vec<Copying>,
    /// The measure to report on.
    #[arg(long, ignore_case = true, default_value = "LOCK", value_parser = term::<Measure>())]
    measure: Measure,
    #[command(flatten)]
    said: SaidArgs,
}

/// What came of it. The order of fields is that of the JSON.
#[derive(Debug, Serialize)]
struct Report {
    #[serde(flatten)]
    counts: Counts,
    /// Events of each issuer.
    issuers: BTreeMap<String, usize>,
    subjects: usize,
    measure: Measure,
    outcomes: Vec<Line>,
}

#[derive(Debug, Serialize)]
struct Line {
    k: Option<u64>,
    #[serde(flatten)]
    outcome: Outcome,
}

impl Evaluate {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        if self.measure == Measure::None {
            return Err(Failure::usage("--measure: expected a measure above NONE").into());
        }

        let policies = schedule(&self.policies)?;
        let said = self.said.said();
        let zone = self.said.utc_offset.map_or(Zone::UTC, Zone::from);
        let events = read_and_tell(
            &self.file,
            &Reading {
                said,
                zone: &zone,
                purpose: Purpose::LookingAt,
            },
        )?;

        let mut named = self
            .derived
            .iter()
            .flat_map(|copying| [copying.copier, copying.source]);
        if let Some(stranger) = named.find(|id| !events.contains_key(id.as_str())) {
            let message = format!("--derived: expected issuers of the file, got {stranger}");
            return Err(Failure::usage(message).into());
        }

        let told = LogEvidence::of_events(&events, self.derived.clone())?;
        if let Counts {
            idle: idle @ 1..,
            withdrawals,
            ..
        } = told.counts()
        {
            say(&format!(
                "{}: {idle} of {withdrawals} withdrawals take nothing back: their issuer has no flag on the subject in this file",
                self.file.display()
            ));
        }

        let line = |k, policies: &Schedule| Line {
            k,
            outcome: told.outcome(policies, self.measure),
        };
        let outcomes = if self.k.is_empty() {
            vec![line(None, &policies)]
        } else {
            let of = |&k: &u64| line(Some(k), &asking(&policies, self.measure, k));
            self.k.iter().map(of).collect()
        };

        let per_issuer = events
            .into_iter()
            .map(|(issuer, events)| (issuer, events.len()));
        output.result(&Report {
            counts: told.counts(),
            issuers: per_issuer.collect(),
            subjects: told.subjects(),
            measure: self.measure,
            outcomes,
        })?;
        Ok(Exit::Done)
    }
}

/// The same policies, where a measure asks for so many issuers and nothing else.
fn asking(policies: &Schedule, measure: Measure, k: u64) -> Schedule {
    policies.map(|policy| {
        let mut policy: Policy = policy.clone();
        let blank = || MeasurePolicy {
            confirm: Confirm::Auto,
            rules: Vec::new(),
        };
        policy.measures.entry(measure).or_insert_with(blank).rules = vec![Rule {
            points: 0,
            issuers: k,
            peer_permille: 0,
        }];
        policy
    })
}

fn copying(text: &str) -> Result<Copying, String> {
    let expected = "expected COPIER=SOURCE, two different issuers";
    let (copier, source) = text.split_once('=').ok_or(expected)?;
    let id = |text: &str| text.parse::<MemberId>().map_err(|error| error.to_string());
    let copying = Copying {
        copier: id(copier)?,
        source: id(source)?,
    };
    if copying.copier == copying.source {
        Err(expected.to_owned())
    } else {
        Ok(copying)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Counts {
            flags,
            echoes,
            withdrawals,
            cures,
            ..
        } = self.counts;
        writeln!(
            f,
            "{} of {} on {}: {} ({echoes} derived), {}, {}",
            counted(flags + withdrawals + cures, "event"),
            counted(self.issuers.len(), "issuer"),
            counted(self.subjects, "subject"),
            counted(flags, "flag"),
            counted(withdrawals, "withdrawal"),
            counted(cures, "cure"),
        )?;
        let titles = [
            "issuers required",
            "ever",
            "lifted by withdrawals",
            "at the end",
        ];
        let mut table = Table::new(&titles).right(&titles);
        for Line { k, outcome } in &self.outcomes {
            let k = k.map_or_else(|| "as the policy says".to_owned(), |k| k.to_string());
            let counts = [outcome.ever, outcome.opened_by_withdrawal, outcome.at_end];
            let counts = counts.map(|count| count.to_string());
            table.row([k].into_iter().chain(counts));
        }
        write!(f, "Subjects at {} or above:\n{table}", self.measure)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_copies_is_told_from_whom() {
        let read = copying("a=b").expect("two issuers");
        assert_eq!((read.copier.as_str(), read.source.as_str()), ("a", "b"));
        for text in ["a", "a=", "=b", "a=a", "a b=c"] {
            assert!(copying(text).is_err(), "{text}");
        }
    }
}
