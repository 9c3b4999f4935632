//! The node's configuration file.

mod api;
mod cluster;
mod counter;
mod country;
mod files;
mod inspection;
mod keyholder;
mod loans;
mod local;
mod materials;
mod problems;
mod retention;
pub mod sandbox;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use interlock_node_transport::config::{
    Environment, MetricsConfig, RetiredKeys, accept, host_and_port,
};
use interlock_node_transport::system::clock::ClockConfig;
use interlock_record::{Country, MemberId, Span};
use interlock_store::{DEFAULT_CACHE_BYTES, Store};
use jiff::tz::TimeZone;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};

pub use crate::access::sso_config::{RoleName, SsoConfig};
use crate::custody::passphrase::{PassphraseConfig, PassphraseSource};
pub use crate::storage::lookup_log::{LookupsConfig, RequiredField};

pub use api::ApiConfig;
pub use cluster::{ClusterConfig, Reads};
pub(crate) use counter::create_counter_marker;
pub use counter::{CounterConfig, LACKS_COUNTER, MISSING_COUNTER};
pub use files::{FileUse, UsedFile};
pub use inspection::Inspection;
pub use keyholder::SignerConfig;
pub use loans::{Amount, LoansConfig};
pub use local::{BrakeConfig, LocalConfig};
pub use materials::LoadedConfig;
pub use problems::{Problem, Requirement, find_program};
pub use retention::RetentionConfig;

/// What a node needs to know. Paths are relative to the file.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The consortium's charter.
    pub charter: PathBuf,
    /// Which member's node this is.
    pub member: MemberId,
    /// Which of the member's feeds it signs in.
    #[serde(default = "first_feed")]
    pub feed: u32,
    /// The file with the feed's key, readable by its owner only: 64 hexadecimal digits, or the same
    /// encrypted with a passphrase. Either this or `signer`.
    pub feed_key: Option<PathBuf>,
    /// Where the passphrase of an encrypted key is; else it is asked for at the terminal.
    #[serde(default)]
    pub passphrase: PassphraseConfig,
    /// What signs with the feed's key, where the node does not have it.
    pub signer: Option<SignerConfig>,
    /// The file that remembers which record was signed last; no part of backups. Default:
    /// `last-signed` (`last-signed.N` of feed N above 1) beside the feed's key, or beside this file
    /// where a signer has the key.
    #[serde(default)]
    pub last_signed: PathBuf,
    /// The file with the consortium's pepper: 64 hexadecimal digits, readable by its owner only. Of
    /// several epochs: a table of files, by epoch.
    pub pepper: PepperFiles,
    /// The epochs of superseded or displaced peppers that no member has installed.
    #[serde(default)]
    pub unused_pepper_epochs: Vec<u32>,
    /// More identifiers that are nobody's: a kind and a value on each line.
    pub placeholders: Option<PathBuf>,
    /// Where the node keeps what it knows.
    pub data: PathBuf,
    /// The size of the store's block cache, in MiB. Default: 256.
    pub cache_mib: Option<usize>,
    /// How often it publishes which heads it has seen. Default: 60s to 1h, by the number of members.
    pub seen_every: Option<Span>,
    /// How often it looks for what is past its retention. Default: 1h.
    pub retention_every: Option<Span>,
    /// How long it keeps its journal and idempotency keys. Default: permanently.
    #[serde(default)]
    pub retention: RetentionConfig,
    /// Where it keeps the content keys of its backups. Default: `content-keys` beside `data`.
    pub content_keys: Option<PathBuf>,
    /// Whether core dumps, and reading the process's memory, are allowed. Only for debugging: both
    /// hold identifiers and keys.
    #[serde(default)]
    pub allow_core_dumps: bool,
    /// Whether secret files may be read and written by their group, as containers mount them.
    #[serde(default)]
    pub allow_group_secrets: bool,
    /// Where it listens for other members, `host:port`. Default: the charter's address.
    #[serde(default, deserialize_with = "host_and_port")]
    pub listen: Option<String>,
    /// Where the platform's backend reaches it.
    #[serde(default)]
    pub api: ApiConfig,
    /// Single sign-on for staff; none: the API accepts only its own tokens.
    pub sso: Option<SsoConfig>,
    /// What is this member's own.
    #[serde(default)]
    pub local: LocalConfig,
    /// How loan reports are read.
    #[serde(default)]
    pub loans: LoansConfig,
    /// The time zone of dates, and of times without an offset, such as `Asia/Shanghai`.
    #[serde(deserialize_with = "time_zone")]
    pub time_zone: TimeZone,
    /// The country of identity numbers and phones that name none.
    pub country: Country,
    /// How borrowers reach this member, as its notices say. Default: `borrower_contact` in the charter.
    pub borrower_contact: Option<String>,
    /// The brake on measures that come to many customers at once.
    #[serde(default)]
    pub brake: BrakeConfig,
    /// Who is looked up, by whom and why: how that is logged.
    #[serde(default)]
    pub lookups: LookupsConfig,
    /// Where Prometheus reaches it; none: nowhere.
    pub metrics: Option<MetricsConfig>,
    /// The member's other nodes and their database; none: this is its only node.
    pub cluster: Option<ClusterConfig>,
    /// The consortium's counter; none: applications and loans are not shared.
    pub counter: Option<CounterConfig>,
    /// A clock that stands still until it is stepped from outside: for simulations and tests only,
    /// and refused if other members are on other machines. Default: the system's clock.
    pub clock: Option<ClockConfig>,
    /// The names of the environment variables that were applied.
    #[serde(skip)]
    pub variables: Vec<String>,
    /// The retired keys that the file or the variables set.
    #[serde(skip)]
    pub retired_keys: RetiredKeys,
}

/// Where the pepper is.
#[derive(Debug, Clone, Deserialize)]
#[serde(untagged)]
pub enum PepperFiles {
    /// One file: the pepper of the first charter's epoch.
    One(PathBuf),
    /// One file for each epoch.
    Epochs(BTreeMap<String, PathBuf>),
}

/// The file that remembers which record was signed last.
const LAST_SIGNED: &str = "last-signed";

/// The allowed sizes of the block cache, in MiB.
const CACHE_MIB: RangeInclusive<usize> = 16..=1024 * 1024;

const fn first_feed() -> u32 {
    1
}

fn time_zone<'de, D: Deserializer<'de>>(deserializer: D) -> Result<TimeZone, D::Error> {
    let name = String::deserialize(deserializer)?;
    TimeZone::get(&name).map_err(|_| {
        D::Error::custom(format!(
            "expected the name of a time zone such as Asia/Shanghai, got {name:?}"
        ))
    })
}

/// Reads a setting that `"none"` turns off.
fn or_none<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    let value = toml::Value::deserialize(deserializer)?;
    if value.as_str() == Some("none") {
        return Ok(None);
    }
    T::deserialize(value)
        .map(Some)
        .map_err(|error| D::Error::custom(format!("{}; \"none\" turns it off", error.message())))
}

/// Gives a path that the configuration does not state its default.
fn default_path(path: &mut PathBuf, beside: &Path, name: &str) {
    if path.as_os_str().is_empty() {
        *path = beside.with_file_name(name);
    }
}

/// The node's files do not fit its configuration. The message names the command that fixes it.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct NeedsOperator(pub String);

impl Config {
    /// Reads a configuration file and applies the `INTERLOCK__*` variables over it.
    ///
    /// # Errors
    /// When the file cannot be read, or settings or variables are invalid; names them all.
    pub fn load(path: &Path) -> Result<Self> {
        Self::load_with(path, &Environment::of_process())
    }

    /// Reads a configuration file alone, for nodes that the environment is not meant for.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn load_file(path: &Path) -> Result<Self> {
        Self::load_with(path, &Environment::default())
    }

    fn load_with(path: &Path, environment: &Environment) -> Result<Self> {
        let (config, settings) = inspection::read(path, environment)?;
        accept(config, &settings.faults)
    }

    /// Makes paths whole, and fills in those whose defaults depend on others.
    fn resolve(&mut self, base: &Path) {
        // Each feed has its own: a member that comes back in a new one starts with nothing.
        let name = match self.feed {
            1 => LAST_SIGNED.to_owned(),
            feed => format!("{LAST_SIGNED}.{feed}"),
        };
        let feed_key = self.feed_key.as_deref().unwrap_or(Path::new(""));
        default_path(&mut self.last_signed, feed_key, &name);
        default_path(&mut self.api.socket, &self.last_signed, "interlock.sock");
        default_path(&mut self.api.tokens, &self.last_signed, "tokens.toml");
        default_path(&mut self.lookups.log, &self.data, "lookups");
        if let Some(cluster) = &mut self.cluster {
            default_path(&mut cluster.keys, &self.last_signed, "cluster.keys");
        }

        let mut required = vec![
            &mut self.charter,
            &mut self.data,
            &mut self.last_signed,
            &mut self.api.socket,
            &mut self.api.tokens,
            &mut self.lookups.log,
        ];
        if let Some(cluster) = &mut self.cluster {
            required.push(&mut cluster.keys);
            required.extend(&mut cluster.password_file);
            required.extend(&mut cluster.ca_file);
        }
        if let Some(sso) = &mut self.sso {
            required.extend(&mut sso.keys_file);
            required.extend(&mut sso.ca_file);
        }
        match &mut self.pepper {
            PepperFiles::One(file) => required.push(file),
            PepperFiles::Epochs(files) => required.extend(files.values_mut()),
        }

        let optional = [
            self.feed_key.as_mut(),
            self.passphrase.file.as_mut(),
            self.signer
                .as_mut()
                .and_then(|signer| signer.socket.as_mut()),
            self.api.certificate.as_mut(),
            self.api.key.as_mut(),
            self.api.client_certificates.as_mut(),
            self.local.overlay.as_mut(),
            self.content_keys.as_mut(),
            self.placeholders.as_mut(),
            self.counter.as_mut().map(|counter| &mut counter.key),
        ];
        for path in required.into_iter().chain(optional.into_iter().flatten()) {
            *path = base.join(&*path);
        }
    }

    /// Opens the store, or creates it.
    ///
    /// # Errors
    /// If the store cannot be opened.
    pub fn open_store(&self) -> Result<Store> {
        let cache_bytes = self.cache_mib.map_or(DEFAULT_CACHE_BYTES, |mib| mib << 20);
        Ok(Store::open_with_cache(
            &self.data,
            interlock_node_transport::system::clock::random()?,
            cache_bytes,
        )?)
    }

    /// Where the content keys are.
    pub fn content_keys(&self) -> PathBuf {
        self.content_keys
            .clone()
            .unwrap_or_else(|| content_keys_beside(&self.data))
    }

    /// The file that names the store's last commit: beside what was signed last.
    pub fn last_commit(&self) -> PathBuf {
        self.last_signed.with_added_extension("commit")
    }

    /// Whether the node has a store.
    pub fn has_store(&self) -> bool {
        std::fs::read_dir(&self.data).is_ok_and(|mut entries| entries.next().is_some())
    }

    /// The settings that are out of range, or do not fit together.
    fn faults(&self) -> impl Iterator<Item = anyhow::Error> {
        let checks = [
            self.keyholder().map(drop),
            PassphraseSource::try_from(self.passphrase.clone()).map(drop),
            self.api.check(),
            self.sso.as_ref().map_or(Ok(()), SsoConfig::check),
            self.retention.check(),
            self.loans.check(),
            self.counter.as_ref().map_or(Ok(()), CounterConfig::check),
            self.cluster.as_ref().map_or(Ok(()), |it| it.check(self)),
            self.check_cache(),
            self.check_contact(),
            self.check_content_keys(),
            self.lookups.check(&self.data),
            self.metrics.as_ref().map_or(Ok(()), MetricsConfig::check),
        ];
        checks.into_iter().filter_map(Result::err)
    }

    fn check_cache(&self) -> Result<()> {
        if let Some(mib) = self.cache_mib.filter(|mib| !CACHE_MIB.contains(mib)) {
            bail!(
                "cache_mib: expected {} to {}, got {mib}",
                CACHE_MIB.start(),
                CACHE_MIB.end()
            );
        }
        Ok(())
    }

    fn check_contact(&self) -> Result<()> {
        let is_line =
            |text: &str| (1..=256).contains(&text.trim().len()) && !text.contains(char::is_control);
        ensure!(
            self.borrower_contact.as_deref().is_none_or(is_line),
            "borrower_contact: expected 1 to 256 bytes without control characters"
        );
        Ok(())
    }

    fn check_content_keys(&self) -> Result<()> {
        let keys = self.content_keys();
        ensure!(
            !keys.starts_with(&self.data) && !self.data.starts_with(&keys),
            "content_keys: expected a directory outside of data, got {}: copies of data would hold the keys",
            keys.display()
        );
        Ok(())
    }
}

/// The default directory of the content keys for a data directory.
pub fn content_keys_beside(data: &Path) -> PathBuf {
    data.with_file_name("content-keys")
}

#[cfg(test)]
mod tests {
    mod environment;

    use super::*;

    const REQUIRED: &str = "charter = 'c'\nmember = 'acme'\nfeed_key = 'keys/f'\npepper = 'p'\ndata = 'state/d'\n\
        country = 'CN'\ntime_zone = 'UTC'\n";

    impl Config {
        /// Loads a file with the required keys and `more`.
        pub(crate) fn with_keys(more: &str) -> Result<Self> {
            load(&format!("{REQUIRED}{more}"))
        }
    }

    fn load(text: &str) -> Result<Config> {
        let directory = tempfile::tempdir()?;
        let file = directory.path().join("node.toml");
        std::fs::write(&file, text)?;
        Config::load_file(&file)
    }

    #[test]
    fn the_required_keys_alone_turn_every_safeguard_on() {
        let config = Config::with_keys("").expect("valid");
        assert!(config.api.socket.ends_with("keys/interlock.sock"));
        assert!(config.api.tokens.ends_with("keys/tokens.toml"));
        assert!(config.lookups.log.ends_with("state/lookups"));
        assert!(config.local.four_eyes() && config.local.require_notice);
        assert_eq!(config.brake.customers, Some(200));
        assert_eq!(
            config.lookups.require,
            [RequiredField::Purpose, RequiredField::Consent]
        );
        assert_eq!(config.loans.renew_every, Span::from_days(14));
        assert_eq!(config.loans.report_interval, Some(Span::from_days(35)));
        assert_eq!(config.loans.minimum().to_string(), "1.00");

        // Nothing is deleted unless the lender says so.
        assert_eq!(config.lookups.keep, None);
        assert_eq!(config.retention.journal, None);
        assert_eq!(config.retention.idempotency_keys, None);
    }

    #[test]
    fn each_opt_out_turns_its_safeguard_off() {
        let config = Config::with_keys(
            "local = { strict_four_eyes = false, require_notice = false }\nbrake.customers = 'none'\n\
             lookups.require = []\nloans = { report_interval = 'none', min_overdue_amount = 0 }",
        )
        .expect("valid");
        assert!(!config.local.four_eyes() && !config.local.require_notice);
        assert!(config.brake.settings().expect("valid").is_none());
        assert!(config.lookups.require.is_empty());
        assert_eq!(config.loans.report_interval, None);
        assert_eq!(config.loans.minimum(), Amount(0));
    }

    #[test]
    fn four_eyes_is_on_if_either_name_says_so() {
        for (keys, expected) in [
            ("four_eyes = true", true),
            ("four_eyes = false", false),
            ("four_eyes = true\nstrict_four_eyes = false", true),
            ("four_eyes = false\nstrict_four_eyes = true", true),
        ] {
            let config = Config::with_keys(&format!("[local]\n{keys}")).expect(keys);
            assert_eq!(config.local.four_eyes(), expected, "{keys}");
        }
    }

    #[test]
    fn every_fault_is_named_once() {
        let text = "charter = 'c'\nmember = 'acme'\nfeed_key = 'f'\npepper = 'p'\ndata = 'd'\n\
            time_zone = 'Mars/Olympus'\ncache_mib = 1\n\
            [api]\nlistn = 1\nstrict_input = false\n\
            [loans]\nstrict = false\nrenew_every = 'none'\n\
            [imports]\n[unknown]\na = 1\nb = 2\n";
        let error = load(text).expect_err("invalid").to_string();
        let expected = [
            "node.toml:6: time_zone: expected the name of a time zone",
            "node.toml:9: unknown field `listn`",
            "node.toml:13: loans.renew_every: ",
            "node.toml:15: unknown field `unknown`",
            "api.strict_input: cannot be turned off",
            "loans.strict: cannot be turned off",
            "missing field `country`",
            "cache_mib: expected 16",
        ];
        assert_eq!(error.lines().count(), expected.len(), "{error}");
        for (line, expected) in error.lines().zip(expected) {
            assert!(line.contains(expected), "{expected}: {error}");
        }

        let error = load("").expect_err("empty").to_string();
        assert_eq!(error.matches("missing field").count(), 6, "{error}");
    }

    #[test]
    fn a_wrong_value_is_named_by_file_line_and_setting() {
        for (rest, expected) in [
            (
                "listen = \"0.0.0.0\"\n[api]\nsocket = \"s\"\n",
                "node.toml:8: listen: expected host:port",
            ),
            (
                "listen = \":7100\"\n[api]\nsocket = \"s\"\n",
                "node.toml:8: listen: expected host:port",
            ),
            (
                "listen = \"a:70000\"\n[api]\nsocket = \"s\"\n",
                "node.toml:8: listen: expected host:port",
            ),
            (
                "[api]\nlisten = \"127.0.0.1\"\n",
                "node.toml:9: api.listen: expected an IP address",
            ),
            (
                "[api]\nsocket = \"s\"\n[metrics]\nlisten = \"localhost:9100\"\n",
                "node.toml:11: metrics.listen: expected an IP",
            ),
            (
                "seen_every = 60\n[api]\nsocket = \"s\"\n",
                "node.toml:8: seen_every: ",
            ),
            (
                "[api]\nsocket = \"s\"\n[retention]\njournal = \"179d\"\n",
                "retention.journal: expected at least 180d, got 179d",
            ),
            (
                "[api]\nsocket = \"s\"\n[retention]\nidempotency_keys = \"1h\"\n",
                "retention.idempotency_keys: expected at least 1d, got 1h",
            ),
            ("brake.customers = 'off'", "\"none\" turns it off"),
            ("loans.renew_every = '0s'", "loans.renew_every: expected"),
        ] {
            let error = format!("{:#}", Config::with_keys(rest).expect_err(rest));
            assert!(error.contains(expected), "{rest}: {error}");
        }
        for listen in ["0.0.0.0:7100", "[::]:7100", "node.acme.example:7100"] {
            let text = format!("listen = \"{listen}\"\n[api]\nlisten = \"[::1]:7200\"\n");
            assert_eq!(
                Config::with_keys(&text)
                    .expect("it is right")
                    .listen
                    .as_deref(),
                Some(listen)
            );
        }
    }
}
