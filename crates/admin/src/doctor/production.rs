//! What a node lacks that no default can supply, and the safeguards that it has turned off.

use std::path::Path;

use interlock_i18n::{Message, msg};
use interlock_node::Config;
use interlock_node::config::RequiredField;

use super::finding::{Finding, State};
use super::site::Site;
use crate::chain::Chain;
use crate::connection::node_of;
use crate::service::check_system;
use crate::wording::quoted;

/// A key of `node.toml` that matters in production.
struct Setting {
    /// Such as `lookups.keep`.
    name: &'static str,
    /// The value to recommend, in TOML.
    value: &'static str,
    /// Whether a configuration has this protection, possibly with another value.
    is_met: fn(&Config) -> bool,
    /// What can happen without it.
    risk: fn() -> Message,
}

/// A production node must have these.
const REQUIRED: &[Setting] = &[
    Setting {
        name: "allow_core_dumps",
        value: "false",
        is_met: |it| !it.allow_core_dumps,
        risk: || msg!(production_risk_core_dumps),
    },
    Setting {
        name: "local.simulated",
        value: "false",
        is_met: |it| !it.local.simulated,
        risk: || msg!(production_risk_simulated),
    },
    Setting {
        name: "retention.journal",
        value: r#""400d""#,
        is_met: |it| it.retention.journal.is_some(),
        risk: || msg!(production_risk_journal),
    },
    Setting {
        name: "retention.idempotency_keys",
        value: r#""400d""#,
        is_met: |it| it.retention.idempotency_keys.is_some(),
        risk: || msg!(production_risk_idempotency_keys),
    },
    Setting {
        name: "lookups.keep",
        value: r#""1100d""#,
        is_met: |it| it.lookups.keep.is_some(),
        risk: || msg!(production_risk_keep_lookups),
    },
    Setting {
        name: "metrics.listen",
        value: r#""127.0.0.1:7600""#,
        is_met: |it| it.metrics.is_some(),
        risk: || msg!(production_risk_metrics),
    },
];

/// These are on by default, and some lenders do without them.
const SAFEGUARDS: &[Setting] = &[
    Setting {
        name: "local.strict_four_eyes",
        value: "true",
        is_met: |it| it.local.four_eyes(),
        risk: || msg!(production_risk_four_eyes),
    },
    Setting {
        name: "local.require_notice",
        value: "true",
        is_met: |it| it.local.require_notice,
        risk: || msg!(production_risk_require_notice),
    },
    Setting {
        name: "brake.customers",
        value: "200",
        is_met: |it| it.brake.customers.is_some(),
        risk: || msg!(production_risk_brake),
    },
    Setting {
        name: "lookups.require",
        value: r#"["purpose", "consent"]"#,
        is_met: |it| {
            [RequiredField::Purpose, RequiredField::Consent]
                .iter()
                .all(|field| it.lookups.require.contains(field))
        },
        risk: || msg!(production_risk_consent),
    },
    Setting {
        name: "loans.report_interval",
        value: r#""36h""#,
        is_met: |it| it.loans.report_interval.is_some(),
        risk: || msg!(production_risk_report_interval),
    },
];

/// The ordinary checks whose warnings are problems in production.
const REQUIRED_CHECKS: [&str; 2] = ["GOVERNANCE_KEY", "BORROWER_CONTACT"];

/// Adds to the findings of the ordinary checks.
///
/// # Errors
/// When this system cannot run a production node.
pub async fn examine_production(path: &Path, findings: &mut Vec<Finding>) -> anyhow::Result<()> {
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
    let node = node_of(&config).await?;
    let site = Site::new(path, &config, node.is_some());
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
    const CHECK: &str = "PRODUCTION_SETTING";
    let config = quoted(site.path);
    let is_unmet = |setting: &&Setting| !(setting.is_met)(site.config);

    let missing = REQUIRED.iter().filter(is_unmet).map(|it| {
        Finding::wrong(
            CHECK,
            msg!(production_missing, setting = it.name),
            (it.risk)(),
            it.fix(&config),
        )
    });
    let turned_off = SAFEGUARDS.iter().filter(is_unmet).map(|it| {
        Finding::warning(
            CHECK,
            msg!(production_turned_off, setting = it.name),
            (it.risk)(),
            it.fix(&config),
        )
    });

    let unmet: Vec<_> = missing.chain(turned_off).collect();
    if unmet.is_empty() {
        findings.push(Finding::good(CHECK, msg!(production_complete, config)));
    }
    findings.extend(unmet);
}

impl Setting {
    fn fix(&self, config: &str) -> Message {
        let line = |key| format!("{key} = {}", self.value);
        match self.name.split_once('.') {
            Some((table, key)) => msg!(production_set_in_table, line = line(key), table, config),
            None => msg!(production_set, line = line(self.name), config),
        }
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
        findings.push(Finding::wrong(
            "PRODUCTION_KEY",
            what,
            msg!(production_no_key_why),
            msg!(production_no_key_fix, command),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reference_lists_every_production_setting() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../docs/reference/configuration.md"
        );
        let reference = std::fs::read_to_string(path).expect("the page exists");
        for Setting { name, .. } in REQUIRED.iter().chain(SAFEGUARDS) {
            assert!(reference.contains(&format!("| `{name}` |")), "{name}");
        }
    }
}
