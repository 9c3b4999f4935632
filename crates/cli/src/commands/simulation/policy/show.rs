//! `interlock policy show`: the sample policies, for those who have the program and no checkout.

use clap::{Args, ValueEnum};
use interlock_admin::exit::Exit;
use serde::Serialize;
use toml_edit::DocumentMut;

use crate::output::Output;
use crate::table::Table;

/// Replaces a sample's own introduction, which may describe its activity rules.
const FLAGS_ONLY_INTRODUCTION: &str = "\
# A policy for a consortium without a counter: how much the members' flags on a borrower weigh together, and which measure
# that triggers at all of them. It has no rules on applications and loans, which only a counter can count.
";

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
    policy: Option<String>,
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

    /// Its text without the activity rules.
    pub(in crate::commands) fn flags_only(self) -> String {
        let mut policy: DocumentMut = self.text().parse().expect("every sample is TOML");
        policy.remove("activity");
        if let Some(mut first) = policy.key_mut("version") {
            first.leaf_decor_mut().set_prefix(FLAGS_ONLY_INTRODUCTION);
        }
        policy.to_string()
    }

    /// Its name and description, as `--help` has them.
    fn listed(self, policy: Option<String>) -> Listed {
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
            Some(sample) => {
                let text = if self.flags_only {
                    sample.flags_only()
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

#[cfg(test)]
mod tests {
    use interlock_rules::policy::Policy;

    use super::*;
    use crate::commands::governance::charter::check_first_policy;

    #[test]
    fn every_sample_can_found_a_consortium_with_or_without_a_counter() -> anyhow::Result<()> {
        for sample in Sample::value_variants() {
            let flags_only = sample.flags_only();
            check_first_policy(("sample", sample.text()), true)?;
            check_first_policy(("sample", &flags_only), false)?;

            let mut expected = Policy::from_toml("sample", sample.text())?;
            expected.activities.clear();
            assert_eq!(Policy::from_toml("sample", &flags_only)?, expected);
            assert!(flags_only.starts_with(FLAGS_ONLY_INTRODUCTION));
        }
        Ok(())
    }
}
