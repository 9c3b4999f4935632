//! `--production`: the settings and keys that a node lacks for production.

use std::path::Path;

use interlock_i18n::msg;
use interlock_node::Config;
use jiff::tz::TimeZone;

use super::finding::{Finding, State, see};
use super::site::Site;
use super::users::Users;
use crate::chain::Chain;
use crate::commands::operator::membership::node_of;
use crate::commands::operator::production::{
    Importance, METRICS, SettingInputs, check_system, missing,
};
use crate::file::directory_of;
use crate::manual;
use crate::output::quoted;

/// The ordinary checks whose warnings are problems in production.
const REQUIRED_CHECKS: [&str; 2] = ["GOVERNANCE_KEY", "BORROWER_CONTACT"];

/// Adds to the findings of the ordinary checks.
pub(super) async fn check(path: &Path, findings: &mut Vec<Finding>) -> anyhow::Result<()> {
    check_system(std::env::consts::OS)?;
    // The ordinary checks have already reported an invalid configuration.
    let Ok(config) = Config::load(path) else {
        return Ok(());
    };
    for finding in &mut *findings {
        if finding.state == State::Warning && REQUIRED_CHECKS.contains(&finding.check) {
            finding.state = State::Wrong;
        }
    }
    // These are listed once, with the other settings.
    findings.retain(|it| it.check != "REPORT_INTERVAL");
    findings.retain(|it| it.check != "LOOKUP_LOG" || config.lookups.is_some());
    let node = node_of(&config).await?;
    let site = Site {
        path,
        config: &config,
        users: Users::of(&config, node.is_some()),
    };
    check_settings(&site, findings);
    // The charter file is no substitute, because later versions are only in the store.
    let Some(node) = node else {
        findings.push(charter_unchecked());
        return Ok(());
    };
    match Chain::fetch(&node).await {
        Ok(chain) => check_keys(&site, &chain, findings),
        Err(error) => findings.push(charter_unchecked().saying(&error)),
    }
    Ok(())
}

fn check_settings(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let config = quoted(site.path);
    let settings = missing(site.config);
    if settings.is_empty() {
        findings.push(Finding::good(
            "PRODUCTION_SETTING",
            msg!(production_complete, config),
        ));
    } else {
        let what = msg!(production_prepare);
        let why = msg!(production_prepare_why);
        findings.push(Finding::note(
            "PRODUCTION_ADVICE",
            what,
            why,
            see(manual::PRODUCTION_SETTINGS),
        ));
    }

    // The service can write only beside its store.
    let state = directory_of(&site.config.data);
    // Recommend the country and zone in use, so that stored data keeps its meaning.
    let values = SettingInputs {
        state: std::path::absolute(state).unwrap_or_else(|_| state.to_owned()),
        country: site.config.country(),
        time_zone: TimeZone::system()
            .iana_name()
            .unwrap_or("AREA/CITY")
            .to_owned(),
        metrics: METRICS,
    };

    for setting in settings {
        let line = format!("{} = {}", setting.key, (setting.value)(&values));
        let fix = match setting.table {
            "" => msg!(production_set, line, config),
            table => msg!(production_set_in_table, line, table, config),
        };
        let what = msg!(production_missing, setting = setting.name());
        let finding = match setting.importance() {
            Importance::Required => Finding::wrong,
            Importance::Advised => Finding::warning,
            Importance::Optional => Finding::note,
        };
        findings.push(finding("PRODUCTION_SETTING", what, (setting.risk)(), fix));
    }
}

fn check_keys(site: &Site<'_>, chain: &Chain, findings: &mut Vec<Finding>) {
    let id = site.config.member;
    let member = chain.charters.newest().members.get(&id);
    let keys = [
        (
            member.and_then(|it| it.governance_key),
            "governance",
            msg!(production_no_governance_key),
        ),
        (
            member.and_then(|it| it.recovery_key),
            "recovery",
            msg!(production_no_recovery_key),
        ),
    ];
    if keys.iter().all(|(key, ..)| key.is_some()) {
        findings.push(Finding::good("PRODUCTION_KEY", msg!(production_keys)));
    }
    for (_, kind, what) in keys.into_iter().filter(|(key, ..)| key.is_none()) {
        let command = site.ask(&format!("charter propose --{kind}-key {id}=KEY --publish"));
        let fix = msg!(production_no_key_fix, command);
        findings.push(Finding::wrong(
            "PRODUCTION_KEY",
            what,
            msg!(production_no_key_why),
            fix,
        ));
    }
}

fn charter_unchecked() -> Finding {
    Finding::wrong(
        "PRODUCTION_KEY",
        msg!(production_charter_unchecked),
        msg!(production_charter_unchecked_why),
        msg!(production_charter_unchecked_fix),
    )
}
