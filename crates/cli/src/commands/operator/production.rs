//! The settings of a production node. `init`, `join` and `dev` write this list, and `node doctor` checks it.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use interlock_i18n::{Message, msg};
use interlock_node::Config;
use interlock_node::config::{LoansConfig, RequiredField};
use interlock_record::Country;
use toml_edit::{DocumentMut, Value};

use crate::exit::Failure;

/// The default address for metrics. The manual avoids it, because Prometheus' node exporter has the same port.
pub(super) const METRICS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 9100);
/// The brake's initial threshold, per hour.
pub(super) const BRAKE_CUSTOMERS: i64 = 200;

/// How much the absence of a setting matters.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Importance {
    Required,
    /// Its absence is a warning, and no fault.
    Advised,
    /// The right value depends on the lender.
    Optional,
}

/// A key of `node.toml` that matters in production.
pub(super) struct Setting {
    /// Empty for a top-level key.
    pub table: &'static str,
    pub key: &'static str,
    /// The value to write or recommend.
    pub value: fn(&SettingInputs) -> Value,
    /// Whether a configuration has this protection, possibly with another value.
    pub is_met: fn(&Config) -> bool,
    /// What can happen without it.
    pub risk: fn() -> Message,
}

/// The choices from which one node's settings are computed.
pub(super) struct SettingInputs {
    /// The directory that the node may write to.
    pub state: PathBuf,
    pub country: Country,
    pub time_zone: String,
    pub metrics: SocketAddr,
}

/// Each key must be in the sample configuration and in `docs/reference/configuration.md`.
pub(super) static SETTINGS: &[Setting] = &[
    Setting {
        table: "",
        key: "country",
        value: |it| it.country.code().into(),
        is_met: |it| it.country.is_some(),
        risk: || msg!(production_risk_country),
    },
    Setting {
        table: "",
        key: "time_zone",
        value: |it| it.time_zone.as_str().into(),
        is_met: |it| it.time_zone.is_some(),
        risk: || msg!(production_risk_time_zone),
    },
    Setting {
        table: "",
        key: "allow_core_dumps",
        value: |_| false.into(),
        is_met: |it| !it.allow_core_dumps,
        risk: || msg!(production_risk_core_dumps),
    },
    Setting {
        table: "api",
        key: "tokens",
        value: |it| it.state_file("tokens.toml"),
        is_met: |it| it.api.tokens.is_some(),
        risk: || msg!(production_risk_tokens),
    },
    Setting {
        table: "api",
        key: "restrict_lender_names",
        value: |_| true.into(),
        is_met: |it| it.api.restrict_lender_names,
        risk: || msg!(production_risk_lender_names),
    },
    Setting {
        table: "api",
        key: "strict_input",
        value: |_| true.into(),
        is_met: |it| it.api.strict_input,
        risk: || msg!(production_risk_strict_input),
    },
    Setting {
        table: "retention",
        key: "journal",
        value: |_| "400d".into(),
        is_met: |it| it.retention.journal.is_some(),
        risk: || msg!(production_risk_journal),
    },
    Setting {
        table: "retention",
        key: "idempotency_keys",
        value: |_| "400d".into(),
        is_met: |it| it.retention.idempotency_keys.is_some(),
        risk: || msg!(production_risk_idempotency_keys),
    },
    Setting {
        table: "loans",
        key: "strict",
        value: |_| true.into(),
        is_met: |it| it.loans.strict,
        risk: || msg!(production_risk_strict_loans),
    },
    Setting {
        table: "loans",
        key: "renew_every",
        value: |_| "14d".into(),
        is_met: |it| it.loans.renew_every.is_some(),
        risk: || msg!(production_risk_renew_every),
    },
    Setting {
        table: "loans",
        key: "report_interval",
        value: |_| LoansConfig::NIGHTLY_INTERVAL.to_string().into(),
        is_met: |it| it.loans.report_interval.is_some(),
        risk: || msg!(production_risk_report_interval),
    },
    Setting {
        table: "loans",
        key: "confirm_reinstatement",
        value: |_| true.into(),
        is_met: |it| it.loans.confirm_reinstatement,
        risk: || msg!(production_risk_reinstatement),
    },
    Setting {
        table: "imports",
        key: "require_map",
        value: |_| true.into(),
        is_met: |it| it.imports.require_map,
        risk: || msg!(production_risk_require_map),
    },
    Setting {
        table: "local",
        key: "simulated",
        value: |_| false.into(),
        is_met: |it| !it.local.simulated,
        risk: || msg!(production_risk_simulated),
    },
    Setting {
        table: "local",
        key: "require_notice",
        value: |_| true.into(),
        is_met: |it| it.local.require_notice,
        risk: || msg!(production_risk_require_notice),
    },
    Setting {
        table: "local",
        key: "strict_four_eyes",
        value: |_| true.into(),
        is_met: |it| it.local.strict_four_eyes,
        risk: || msg!(production_risk_four_eyes),
    },
    Setting {
        table: "brake",
        key: "customers",
        value: |_| BRAKE_CUSTOMERS.into(),
        is_met: |it| it.brake.is_some(),
        risk: || msg!(production_risk_brake),
    },
    Setting {
        table: "lookups",
        key: "log",
        value: |it| it.state_file("lookups"),
        is_met: |it| it.lookups.is_some(),
        risk: || msg!(doctor_lookups_off_why),
    },
    Setting {
        table: "lookups",
        key: "keep",
        value: |_| "1100d".into(),
        is_met: |it| {
            it.lookups
                .as_ref()
                .is_some_and(|lookups| lookups.keep.is_some())
        },
        risk: || msg!(production_risk_keep_lookups),
    },
    Setting {
        table: "lookups",
        key: "require",
        value: |_| ["purpose", "consent"].into_iter().collect(),
        is_met: |it| requires(it, RequiredField::Purpose) && requires(it, RequiredField::Consent),
        risk: || msg!(production_risk_consent),
    },
    Setting {
        table: "metrics",
        key: "listen",
        value: |it| it.metrics.to_string().into(),
        is_met: |it| it.metrics.is_some(),
        risk: || msg!(production_risk_metrics),
    },
];

/// Refuses `--production` for a real node on macOS, where the store is built without `F_FULLFSYNC`.
pub(super) fn check_system(os: &str) -> Result<(), Failure> {
    if os == "macos" {
        return Err(Failure::usage(
            "--production needs Linux: on macOS, a power cut can lose acknowledged writes. To evaluate the production settings, run: interlock dev --production",
        ));
    }
    Ok(())
}

/// The settings that a configuration lacks.
pub(super) fn missing(config: &Config) -> Vec<&'static Setting> {
    SETTINGS
        .iter()
        .filter(|setting| !(setting.is_met)(config))
        .collect()
}

/// Adds the settings to a sandbox's configuration, except for metrics, whose port may be in use.
pub(in crate::commands) fn apply_to_sandbox(config: &mut DocumentMut, country: Country) {
    let time_zone = "UTC".to_owned();
    let inputs = SettingInputs {
        state: PathBuf::new(),
        country,
        time_zone,
        metrics: METRICS,
    };
    for setting in SETTINGS {
        let table = match setting.table {
            "metrics" => continue,
            "" => config.as_item_mut(),
            name => config.entry(name).or_insert_with(toml_edit::table),
        };
        table[setting.key] = toml_edit::value((setting.value)(&inputs));
    }
}

impl Setting {
    pub(super) fn importance(&self) -> Importance {
        match self.key {
            "confirm_reinstatement" => Importance::Advised,
            "report_interval" => Importance::Optional,
            _ => Importance::Required,
        }
    }

    /// Whether its absence is a problem.
    pub(super) fn is_required(&self) -> bool {
        self.importance() == Importance::Required
    }

    /// The dotted name, such as `api.tokens`.
    pub(super) fn name(&self) -> String {
        match self.table {
            "" => self.key.to_owned(),
            table => format!("{table}.{}", self.key),
        }
    }
}

impl SettingInputs {
    fn state_file(&self, name: &str) -> Value {
        self.state.join(name).display().to_string().into()
    }
}

fn requires(config: &Config, field: RequiredField) -> bool {
    config
        .lookups
        .as_ref()
        .is_some_and(|lookups| lookups.require.contains(&field))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn macos_is_for_evaluation_only() {
        assert!(check_system("linux").is_ok());
        assert!(check_system("macos").is_err());
    }

    #[test]
    fn the_guide_lists_every_production_setting() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../docs/reference/configuration.md"
        );
        let guide = std::fs::read_to_string(path).expect("the guide exists");
        for name in SETTINGS.iter().map(Setting::name) {
            assert!(guide.contains(&format!("| `{name}` |")), "{name}");
        }
    }
}
