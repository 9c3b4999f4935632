//! A counter: its configuration, its database, and whether this instance listens.

use std::path::Path;
use std::time::Duration;

use interlock_counter::{Config, Health, Limits, Options};
use interlock_i18n::{Message, msg};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::counter::{budget, groups, old_policy};
use super::database::Database;
use super::files::source;
use super::finding::{Finding, see};
use crate::manual;
use crate::wording::quoted;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The counter's alert on budgets has the same threshold.
const BUDGET_WARNING_PERCENT: u64 = 80;

/// Checks a counter. `opened` is the result of reading its configuration at `path`.
pub async fn examine_counter(
    path: &Path,
    opened: anyhow::Result<(Config, Options)>,
) -> Vec<Finding> {
    let wrong = |check, what, fix| Finding::wrong(check, what, msg!(doctor_instance_why), fix);
    let start = Message::verbatim(format!("interlock counter run --config {}", quoted(path)));
    let (config, options) = match opened {
        Ok(opened) => opened,
        Err(error) => {
            let what = msg!(doctor_config_invalid, config = source(path));
            return vec![
                wrong("CONFIGURATION", what, see(manual::COUNTER_SETTINGS)).saying(&error),
            ];
        }
    };
    let mut findings = vec![Finding::good(
        "CONFIGURATION",
        msg!(doctor_config_valid, config = source(path)),
    )];
    match options.health().await {
        Ok(health) => check_health(&health, &options.limits, &mut findings),
        Err(error) => {
            let fix = see(manual::COUNTER_OUTAGES);
            findings.push(
                wrong("COUNTER_DATABASE", msg!(doctor_instance_database), fix).saying(&error),
            );
        }
    }
    let address = config.listen;
    findings.push(
        match timeout(CONNECT_TIMEOUT, TcpStream::connect(&address)).await {
            Ok(Ok(_)) => Finding::good("RUNNING", msg!(doctor_instance_running, address)),
            _ => wrong("RUNNING", msg!(doctor_instance_stopped, address), start),
        },
    );
    findings
}

fn check_health(health: &Health, limits: &Limits, findings: &mut Vec<Finding>) {
    findings.push(Finding::good("COUNTER_DATABASE", msg!(doctor_database_up)));
    if let Some(checks) = &health.database {
        Database::Counter.check(checks, findings);
    }
    findings.extend(recovery(health));
    if !health.gaps.is_empty() {
        findings.push(Finding::warning(
            "COUNTER_GAPS",
            msg!(doctor_instance_gaps, members = health.gaps.join(", ")),
            msg!(doctor_entries_missing_why),
            see(manual::COUNTER_GAPS),
        ));
    }
    findings.extend((!health.has_supported_policy).then(old_policy));
    findings.push(groups(health.groups));
    for (member, used) in &health.used {
        let allowed = limits.budget_of(*member);
        if used.saturating_mul(100) >= allowed.saturating_mul(BUDGET_WARNING_PERCENT) {
            findings.push(budget(member.as_str(), *used, allowed));
        }
    }
    for member in limits
        .budgets
        .keys()
        .filter(|it| !health.used.contains_key(it))
    {
        findings.push(Finding::warning(
            "COUNTER_MEMBER",
            msg!(doctor_instance_stranger, member = member.as_str()),
            msg!(doctor_instance_stranger_why),
            see(manual::COUNTER_BUDGETS),
        ));
    }
}

/// Says if the counter could not recover from a loss, or has not yet.
fn recovery(health: &Health) -> Option<Finding> {
    if health.schema == 1 {
        return Some(Finding::note(
            "COUNTER_HISTORY",
            msg!(doctor_instance_no_history),
            msg!(doctor_instance_no_history_why),
            see(manual::UPGRADE),
        ));
    }
    let what = msg!(doctor_instance_awaited, members = health.awaited.join(", "));
    let why = msg!(doctor_entries_missing_why);
    let fix = msg!(doctor_instance_awaited_fix);
    (!health.awaited.is_empty()).then(|| Finding::warning("COUNTER_RECOVERY", what, why, fix))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn a_gap_is_reported_although_nobody_is_awaited() {
        let health = Health {
            database: None,
            has_supported_policy: true,
            groups: 5,
            used: BTreeMap::new(),
            schema: 2,
            recovering_until: None,
            awaited: Vec::new(),
            gaps: vec!["acme".to_owned()],
        };
        let mut findings = Vec::new();
        check_health(&health, &Limits::default(), &mut findings);
        assert!(findings.iter().any(|it| it.check == "COUNTER_GAPS"));
    }
}
