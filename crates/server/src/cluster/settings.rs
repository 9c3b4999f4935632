//! The digest of the settings that all nodes of a cluster must share.
//!
//! Nodes of different releases compare it during a rolling upgrade, so the same stated values must
//! always give the same bytes. That is why it has constant parts.

use interlock_engine::local::LocalSettings;
use interlock_node::config::Config;
use interlock_record::Country;
use sha2::{Digest as _, Sha256};

pub(super) fn digest(config: &Config, settings: &LocalSettings) -> anyhow::Result<Vec<u8>> {
    let mut hash = Sha256::new();
    hash.update(settings.digest().0);

    let switches = [
        settings.four_eyes,
        config.local.require_notice,
        true,
        true,
        settings.brake.is_some(),
    ];
    hash.update(switches.map(u8::from));

    if settings.four_eyes {
        hash.update("strict_four_eyes");
    }
    if let Some(amount) = config.loans.min_overdue_amount {
        hash.update(format!("min_overdue_amount={amount}"));
    }
    hash.update(format!("renew_every={}", config.loans.renew_every));
    hash.update("strict_loans");
    hash.update("confirm_reinstatement");
    hash.update("require_map");
    if let Some(brake) = settings.brake {
        hash.update(u64::from(brake.customers).to_be_bytes());
        hash.update(brake.within.micros().to_be_bytes());
    }
    if config.country != Country::CHINA {
        hash.update(format!("country={}", config.country));
    }

    if let Some(path) = &config.placeholders {
        let list = interlock_files::read_to_string(path)?;
        for word in list.trim_start_matches('\u{feff}').split_whitespace() {
            hash.update(word);
        }
    }
    Ok(hash.finalize().to_vec())
}

#[cfg(test)]
mod tests {
    use interlock_record::hex;

    use super::*;

    const REQUIRED: &str = "charter = 'c'\nmember = 'acme'\nfeed_key = 'keys/f'\npepper = 'p'\ndata = 'state/d'\n\
        country = 'CN'\ntime_zone = 'UTC'\n";

    /// What Go live of 0.6.0 has in these tables.
    const GO_LIVE: &str = "\
        api = { tokens = 'tokens.toml', restrict_lender_names = true, strict_input = true }
        loans = { strict = true, renew_every = '14d', report_interval = '36h', confirm_reinstatement = true }
        imports.require_map = true
        local = { simulated = false, require_notice = true, strict_four_eyes = true }
        brake.customers = 200
        lookups = { log = 'lookups', keep = '1100d', require = ['purpose', 'consent'] }";

    fn digest_of(keys: &str, country: &str) -> String {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("node.toml");
        std::fs::write(&file, format!("{REQUIRED}{keys}")).expect("it is written");
        let mut config = Config::load_file(&file).expect("valid");
        config.country = country.parse().expect("a country");
        let settings = LocalSettings {
            brake: config.brake.settings().expect("valid"),
            ..config.local.settings().expect("valid")
        };
        hex(&digest(&config, &settings).expect("no file to read"))
    }

    /// The expected values follow from `settings_digest` of 0.6.0.
    #[test]
    fn the_same_stated_values_give_the_released_digest() {
        let go_live = "c6037533acf9dad479f720d5838d1981b80c4ce81a7a42116700614ae7b10cd4";
        assert_eq!(digest_of(GO_LIVE, "CN"), go_live);
        assert_eq!(digest_of("", "CN"), go_live);

        let with_minimum =
            GO_LIVE.replace("strict = true", "strict = true, min_overdue_amount = 1");
        assert_eq!(
            digest_of(&with_minimum, "ID"),
            "d4bd945511bbc9e2f931caa04b4daa145354b5869661fcffded630fcd6b82217"
        );

        let opted_out = "local = { require_notice = false, strict_four_eyes = false }\nbrake.customers = 'none'";
        assert_eq!(
            digest_of(opted_out, "CN"),
            "513d4d909bfe1fbd9280be7a8bc6d1a6843e9bfb278a2b324dc62c9b2569d71b"
        );
    }
}
