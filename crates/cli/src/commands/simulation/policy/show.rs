//! `interlock policy show`: the sample policies, for those who have the program and no checkout.

use clap::{Args, ValueEnum};
use serde::Serialize;

use crate::exit::Exit;
use crate::output::Output;
use crate::table::Table;

/// Print a sample policy, or list the samples.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy show
  interlock policy show reviewed > policy.toml")]
pub(crate) struct Show {
    /// The sample to print. Default: list all samples.
    #[arg(value_name = "NAME")]
    sample: Option<Sample>,
}

/// A policy that the program carries with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(in crate::commands) enum Sample {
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
    policy: Option<&'static str>,
}

impl Sample {
    pub(in crate::commands) const fn text(self) -> &'static str {
        match self {
            Self::Automatic => include_str!("../../../../../../node-config/policy.toml"),
            Self::Reviewed => include_str!("../../../../../../node-config/policy-reviewed.toml"),
            Self::Fast => include_str!("../../../../../../node-config/policy-fast.toml"),
            Self::Cautious => include_str!("../../../../../../node-config/policy-cautious.toml"),
        }
    }

    /// Its name and description, as `--help` has them.
    fn listed(self, policy: Option<&'static str>) -> Listed {
        let value = self.to_possible_value();
        let name = value.as_ref().map(|value| value.get_name().to_owned());
        let about = value.and_then(|value| value.get_help().map(ToString::to_string));
        Listed {
            name: name.unwrap_or_default(),
            about: about.unwrap_or_default(),
            policy,
        }
    }
}

impl Show {
    pub(super) fn run(&self, output: &mut Output) -> anyhow::Result<Exit> {
        match self.sample {
            Some(sample) if output.is_json() => {
                output.json(&sample.listed(Some(sample.text())))?;
            }
            Some(sample) => output.line(sample.text().trim_end())?,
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
