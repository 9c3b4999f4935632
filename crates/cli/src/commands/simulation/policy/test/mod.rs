//! `interlock policy test`: what policies make of cases whose right outcome is known.

mod entries;
mod file;
mod outcome;
mod report;
mod source;

use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::file::read_text;
use interlock_record::MemberId;
use outcome::outcome;
use report::Report;

use super::eval::{distinct, schedule};
use crate::exit::say;
use crate::output::Output;

/// Test policies against cases: a borrower's history and the measures expected at given times.
///
/// Each case has a name, evidence in the `policy eval` format, and expectations. A case may span
/// several lines; lines starting with # are comments. Exits with code 1 if a case fails.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy test --policy policy.toml cases.jsonl

A case:
  {\"case\": \"three months late at one lender\",
   \"why\": \"one lender alone locks nobody out\",
   \"evidence\": [
     {\"kind\":\"flag\",\"id\":\"f1\",\"issuer\":\"acme\",\"subject\":\"p\",
      \"reason\":\"OVERDUE\",\"severity\":\"CRITICAL\",\"confidence\":100,
      \"applied_measure\":\"LOCK\",\"time\":\"2026-01-01T00:00:00Z\"}],
   \"expect\": [{\"at\": \"2026-01-02T00:00:00Z\",
               \"at_least\": \"REVIEW\", \"at_most\": \"REDUCE_LIMIT\"}]}

An expectation has \"at\", and \"at_least\", \"at_most\" or both, or \"exactly\".
Optional keys:
  \"effective\": true  check the measure in force, not the announced one
  \"as\": \"acme\"       check that member's own decision, not the consortium's
  \"subject\": \"s2\"    which subject, if there are several (default: p)
Write recurring evidence once, with
  \"repeat\": {\"every\": \"30d\", \"times\": 12}

JSON: one line per case:
  {\"file\",\"line\",\"case\",\"why\",\"passed\",\"expect\":[{\"at\",\"subject\",\"as\",
  \"effective\",\"at_least\",\"at_most\",\"passed\",\"measure\",\"since\",
  \"because\":[ids],\"explanation\":[texts]}]}")]
pub(crate) struct Test {
    /// Test case files; - reads stdin.
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// A policy file. Each one after the first needs the time at which it takes effect, in
    /// ascending order.
    #[arg(long = "policy", value_name = "FILE[@TIME]", required = true)]
    policies: Vec<String>,
    /// The members; evidence from other issuers is ignored. Default: every issuer in each case.
    #[arg(long, value_name = "ID,ID,...", value_delimiter = ',')]
    members: Option<Vec<MemberId>>,
}

impl Test {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let policies = schedule(&self.policies)?;
        let members = self.members.as_deref().map(distinct).transpose()?;
        let mut exit = Exit::Done;
        for path in &self.files {
            let name = path.display().to_string();
            let cases = file::read(&name, &read_text(path)?, members.as_ref())?;
            for case in &cases {
                for (line, why) in &case.inert {
                    say(&format!(
                        "{name}:{line}: case {:?}: this has no effect: {why}",
                        case.name
                    ));
                }
            }
            let outcomes: Vec<_> = cases
                .iter()
                .map(|case| outcome(&name, case, &policies))
                .collect();
            if outcomes.iter().any(|outcome| !outcome.passed) {
                exit = Exit::No;
            }
            if output.is_json() {
                outcomes
                    .iter()
                    .try_for_each(|outcome| output.json(outcome))?;
            } else {
                output.line(Report {
                    file: &name,
                    outcomes: &outcomes,
                })?;
            }
        }
        Ok(exit)
    }
}

#[cfg(test)]
mod tests;
