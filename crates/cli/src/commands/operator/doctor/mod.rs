//! `interlock node doctor`: what is wrong with a node, why it matters, and what to do.

mod access;
mod callers;
mod charter_limits;
mod clock;
mod cluster;
mod contact;
mod counter;
mod counter_instance;
mod counter_setup;
mod country;
mod database;
mod expiry;
mod files;
mod finding;
mod loans;
mod lookups;
mod machine;
mod peers;
mod people;
mod ports;
mod production;
mod protection;
mod running;
mod signer;
mod site;
mod start_check;
mod users;

use std::path::{Path, PathBuf};

use clap::Args;
use interlock_client::view::{ClusterView, ReadinessView};
use interlock_i18n::{Language, msg};
use interlock_wire::v1;
use serde::Serialize;

pub(super) use self::counter_instance::CounterDoctor;
use self::finding::{Finding, State};
use self::site::Site;
pub(super) use self::start_check::check_start;
use interlock_admin::chain::Chain;
use interlock_admin::exit::Exit;
use interlock_admin::service;

use self::users::Users;
use super::membership::node_of;
use crate::language;
use crate::output::Output;
use crate::screen;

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
    #[arg(long, value_name = "LANG", value_parser = language::parser())]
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
        let (mut findings, readiness) = examine(&self.config).await?;
        if self.production {
            production::check(&self.config, &mut findings).await?;
        }
        if screen::is_for_people() && !output.is_json() {
            findings.retain(|finding| !finding.is_summarised);
        }
        print(&findings, readiness, self.lang, output)
    }
}

/// Prints findings and their summary.
fn print(
    findings: &[Finding],
    readiness: Option<ReadinessView>,
    language: Option<Language>,
    output: &mut Output,
) -> anyhow::Result<Exit> {
    let language = language.unwrap_or_else(language::of_environment);
    for finding in findings {
        if output.is_json() {
            output.json(&finding.view(language))?;
        } else {
            output.line(finding.text(language))?;
        }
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
    if output.is_json() {
        output.json(&summary)?;
    } else {
        output.line(summary.text(language))?;
    }

    Ok(if summary.wrong > 0 {
        Exit::No
    } else {
        Exit::Done
    })
}

/// Runs all checks. Also returns the readiness verdict of a running node.
pub(super) async fn examine(path: &Path) -> anyhow::Result<(Vec<Finding>, Option<ReadinessView>)> {
    let mut findings = Vec::new();
    let Some(config) = files::load(path, &mut findings) else {
        return Ok((findings, None));
    };
    let node = node_of(&config).await?;
    let site = Site {
        path,
        config: &config,
        users: Users::of(&config, node.is_some()),
    };
    if !site.users.see_all() {
        findings.push(files::other_user(path, Some(&site.users)));
        return Ok((findings, None));
    }

    access::check(&site, &mut findings);
    let status = match &node {
        Some(node) => Some(node.call(&v1::GetStatusRequest {}).await?),
        None => None,
    };
    let old_epochs = status
        .as_ref()
        .map_or(&[][..], |status| &status.missing_old_peppers);

    files::check(&site, old_epochs, &mut findings);
    files::check_other_keys(&site, &mut findings);
    expiry::check_certificate(&site, &mut findings);
    callers::check(&site, &mut findings).await;
    lookups::check(&site, &mut findings);
    counter::check_activity_rules(&site, &mut findings);
    counter::check_settings(&site, &mut findings);
    findings.extend(country::changed(&site));
    machine::check_disk(&site, &mut findings);
    cluster::check_discarded(&site, &mut findings);

    let Some((node, status)) = node.zip(status) else {
        findings.extend(signer::check_stopped(&site));
        machine::check_open_files(&site, &mut findings);
        clock::check_synchronised(&site.users, &mut findings);
        ports::check(&site, &mut findings);
        if config.cluster.is_some() {
            cluster::check_stopped(&site, &mut findings).await;
        }
        running::not_running(&site, &mut findings);
        return Ok((findings, None));
    };

    findings.push(running::running(&status));
    findings.extend(status.cluster.as_ref().and_then(cluster::time_zones));
    if let Some(view) = status.cluster.clone().map(ClusterView::from) {
        if !cluster::check_running(&site, &view, &mut findings).await {
            // Only a leader could answer the remaining checks.
            return Ok((findings, status.readiness.map(ReadinessView::from)));
        }
        if !view.is_leader {
            // Peers compare only the leader's clock.
            clock::check_synchronised(&site.users, &mut findings);
        }
    }

    running::check(&site, &status, &mut findings);
    peers::check(
        &site,
        &status,
        &node.call(&v1::ListPeersRequest {}).await?.peers,
        &mut findings,
    );

    // Only the node's own user may list the tokens.
    let tokens = node.call(&v1::ListTokensRequest {}).await;
    if let Ok(listed) = &tokens {
        people::check(&site, &listed.tokens, &mut findings);
    } else {
        findings.push(Finding::skipped("TOKEN", msg!(doctor_tokens_skipped)));
    }

    let chain = Chain::fetch(&node).await?;
    charter_limits::check(&chain.signed, &mut findings);
    counter_setup::check(&chain, &site, &status, &mut findings);
    counter::check_running(&chain, &site, &status, &mut findings);
    contact::check(&chain, &site, &mut findings);
    let reporting = loans::check(&node, &chain, &site, &mut findings).await?;
    let details = protection::Details {
        chain: &chain,
        site: &site,
        status: &status,
        reporting: reporting.unwrap_or_default(),
        tokens: tokens.unwrap_or_default().tokens,
    };
    protection::check(&node, &details, &mut findings).await?;

    let readiness = status.readiness.map(ReadinessView::from);
    if let Some(verdict) = &readiness {
        running::check_readiness(verdict, &mut findings);
    }
    Ok((findings, readiness))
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
        let lines: Vec<_> = unchecked
            .into_iter()
            .chain(degraded)
            .chain([summary])
            .map(|it| it.text(language))
            .collect();
        lines.join("\n")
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
