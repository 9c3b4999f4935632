//! `interlock node doctor`: what is wrong with a node, why it matters, and what to do.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::doctor::{Finding, State, examine, examine_production};
use interlock_admin::exit::Exit;
use interlock_admin::service;
use interlock_client::view::ReadinessView;
use interlock_i18n::{Language, msg};
use itertools::Itertools as _;
use serde::Serialize;

use crate::output::Output;
use crate::{language, progress, screen};

/// Diagnose a node: what is wrong, why it matters, and how to fix it.
///
/// Checks the configuration, keys, clock, disk, connections, versions, certificates, tokens,
/// loan reports, cluster and counter, and warns of what leaves the lender unprotected. Exits with
/// code 1 if it finds a problem. It changes nothing and works whether
/// or not the node is running. Run it as the node's user.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock node doctor
  interlock node doctor --config acme/node.toml --lang zh")]
pub(crate) struct Doctor {
    /// The node's configuration file.
    #[arg(long, value_name = "FILE", default_value = service::CONFIG)]
    config: PathBuf,
    /// Language of the findings. Default: from LANG.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    /// Also report what a production node needs and no default can supply, and each safeguard
    /// that is turned off.
    #[arg(long)]
    production: bool,
}

#[derive(Debug, Serialize)]
struct Summary {
    wrong: usize,
    warnings: usize,
    skipped: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    readiness: Option<ReadinessView>,
}

impl Doctor {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let spinner = progress::spinner("examining");
        let (mut findings, readiness) = examine(&self.config).await?;
        if self.production {
            examine_production(&self.config, &mut findings).await?;
        }
        drop(spinner);

        if screen::is_for_people() && !output.is_json() {
            findings.retain(|finding| !finding.is_summarised);
        }
        print(&findings, readiness, self.lang, output)
    }
}

/// Prints findings and their summary.
pub(super) fn print(
    findings: &[Finding],
    readiness: Option<ReadinessView>,
    language: Option<Language>,
    output: &mut Output,
) -> anyhow::Result<Exit> {
    let language = language.unwrap_or_else(language::of_environment);
    for finding in findings {
        output.result_as(&finding.view(language), finding.text(language))?;
    }

    let count = |state| {
        findings
            .iter()
            .filter(|finding| finding.state == state)
            .count()
    };
    let skipped = findings.iter().filter(|finding| finding.is_skipped).count();
    let summary = Summary {
        wrong: count(State::Wrong),
        warnings: count(State::Warning),
        skipped,
        readiness,
    };
    output.result_as(&summary, summary.text(language))?;
    Ok(Exit::done_if(summary.wrong == 0))
}

impl Summary {
    fn text(&self, language: Language) -> String {
        let Self {
            wrong,
            warnings,
            skipped,
            readiness,
        } = self;
        // Scripts match the last line, so the line before it qualifies it.
        let (unchecked, summary) = match wrong + warnings {
            0 => (
                msg!(doctor_summary_except, skipped),
                msg!(doctor_summary_healthy),
            ),
            _ => (
                msg!(doctor_summary_skipped, skipped),
                msg!(doctor_summary, wrong, warnings),
            ),
        };
        let degraded = if *wrong > 0 {
            readiness.as_ref().and_then(ReadinessView::warning)
        } else {
            None
        };
        let unchecked = (*skipped > 0).then_some(unchecked);
        unchecked
            .into_iter()
            .chain(degraded)
            .chain([summary])
            .map(|it| it.text(language))
            .join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_is_well_stays_the_last_line_but_excludes_skipped_checks() {
        for (skipped, expected) in [
            (0, "all is well"),
            (2, "2 not checked; in what was checked,\nall is well"),
        ] {
            let summary = Summary {
                wrong: 0,
                warnings: 0,
                skipped,
                readiness: None,
            };
            assert_eq!(summary.text(Language::English), expected);
        }
    }
}
