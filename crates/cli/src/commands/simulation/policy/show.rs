//! `interlock policy show`: the sample policies, for those who have the program and no checkout.

use clap::{Args, ValueEnum};
use interlock_admin::exit::Exit;
use interlock_admin::samples;
use serde::Serialize;

use crate::output::Output;
use crate::table::Table;

/// Print a sample policy, or list the samples.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy show
  interlock policy show reviewed > policy.toml
  interlock policy show cautious --flags-only > policy.toml")]
pub(crate) struct Show {
    /// The sample to print. Default: list all samples.
    #[arg(value_name = "NAME")]
    sample: Option<Sample>,
    /// Leave out the activity rules, for a consortium without a counter.
    #[arg(long, requires = "sample")]
    flags_only: bool,
}

/// A policy that the program carries with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(in crate::commands::simulation) enum Sample {
    /// measures apply at once; only CLOSE waits for a person at each member
    Automatic,
    /// the same, but whatever takes all credit away waits for a person at each member
    Reviewed,
    /// like automatic, but asks for proof sooner when someone borrows from several lenders in a day
    Fast,
    /// like fast, but asks for proof after running loans from three lenders within 30 days
    Cautious,
}

#[derive(Debug, Serialize)]
struct Listed {
    name: String,
    about: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<String>,
}

impl Sample {
    pub(in crate::commands::simulation) const fn text(self) -> &'static str {
        match self {
            Self::Automatic => samples::AUTOMATIC,
            Self::Reviewed => samples::REVIEWED,
            Self::Fast => samples::FAST,
            Self::Cautious => samples::CAUTIOUS,
        }
    }

    /// Its name and description, as `--help` has them.
    fn listed(self, policy: Option<String>) -> Listed {
        let value = self.to_possible_value().expect("no sample is hidden");
        Listed {
            name: value.get_name().to_owned(),
            about: value.get_help().map_or_default(ToString::to_string),
            policy,
        }
    }
}

impl Show {
    pub(super) fn run(&self, output: &mut Output) -> anyhow::Result<Exit> {
        match self.sample {
            Some(sample) => {
                let text = if self.flags_only {
                    samples::flags_only(sample.text())
                } else {
                    sample.text().to_owned()
                };
                if output.is_json() {
                    output.json(&sample.listed(Some(text)))?;
                } else {
                    output.line(text.trim_end())?;
                }
            }
            None if output.is_json() => {
                for sample in Sample::value_variants() {
                    output.json(&sample.listed(None))?;
                }
            }
            None => {
                let mut table = Table::new(&["policy", "what it does"]);
                for sample in Sample::value_variants() {
                    let Listed { name, about, .. } = sample.listed(None);
                    table.row([name, about]);
                }
                output.line(&table)?;
            }
        }
        Ok(Exit::Done)
    }
}
