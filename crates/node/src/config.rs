//! The node's configuration file.

mod address;
mod api;
mod cluster;
mod counter;
mod country;
mod database;
mod environment;
mod files;
mod imports;
mod keyholder;
mod loans;
mod local;
mod materials;
mod problems;
mod retention;
mod retired;
pub(crate) mod sandbox;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail, ensure};
use interlock_record::{Country, MemberId, Span};
use interlock_store::{DEFAULT_CACHE_BYTES, Store};
use jiff::tz::TimeZone;
use serde::Deserialize;

pub use crate::access::sso_config::{RoleName, SsoConfig};
use crate::custody::passphrase::{PassphraseConfig, PassphraseSource};
pub use crate::storage::lookup_log::{LookupsConfig, RequiredField};
use crate::system::clock::ClockConfig;

pub use address::required_host_and_port;
pub use api::ApiConfig;
pub use cluster::{ClusterConfig, Reads};
pub(crate) use counter::create_counter_marker;
pub use counter::{CounterConfig, MISSING_COUNTER};
pub use database::DatabaseConfig;
pub use environment::{DEFAULT_COUNTER_PATH, DEFAULT_PATH, Environment};
pub use files::{FileUse, UsedFile};
pub use imports::ImportsConfig;
pub use keyholder::SignerConfig;
pub use loans::{Amount, LoansConfig};
pub use local::{BrakeConfig, LocalConfig};
pub use materials::{LoadedConfig, secret};
pub use problems::{Problem, Requirement, find_program};
pub use retention::RetentionConfig;
pub use retired::{ConfigFile, RetiredKeys};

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
    #[serde(default, deserialize_with = "address::host_and_port")]
    pub listen: Option<String>,
    /// Where the platform's backend reaches it.
    pub api: ApiConfig,
    /// Single sign-on for staff; none: the API accepts only its own tokens.
    pub sso: Option<SsoConfig>,
    /// What is this member's own.
    #[serde(default)]
    pub local: LocalConfig,
    /// What is required of imported files.
    #[serde(default)]
    pub imports: ImportsConfig,
    /// How loan reports are read.
    #[serde(default)]
    pub loans: LoansConfig,
    /// The time zone of the dates that borrowers are told, such as `Asia/Shanghai`. Default: the machine's.
    pub time_zone: Option<String>,
    /// The country of identity numbers and phones that name none. Default: China.
    pub country: Option<Country>,
    /// How borrowers reach this member, as its notices say. Default: `borrower_contact` in the charter.
    pub borrower_contact: Option<String>,
    /// The brake on measures that come to many customers at once; none: there is none.
    pub brake: Option<BrakeConfig>,
    /// Who is looked up, by whom and why: how that is logged; none: not at all.
    pub lookups: Option<LookupsConfig>,
    /// Where Prometheus reaches it; none: nowhere.
    pub metrics: Option<MetricsConfig>,
    /// The member's other nodes and their database; none: this is its only node.
    pub cluster: Option<ClusterConfig>,
    /// The consortium's counter; none: applications and loans are shared through the feeds.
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

/// Where Prometheus reaches the node.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MetricsConfig {
    /// A loopback address, unless `allow_remote` is set.
    #[serde(deserialize_with = "address::ip_and_port")]
    pub listen: SocketAddr,
    /// Whether `listen` may be any address, although there is no access control.
    #[serde(default)]
    pub allow_remote: bool,
}

/// The file that remembers which record was signed last.
const LAST_SIGNED: &str = "last-signed";

/// The allowed sizes of the block cache, in MiB.
const CACHE_MIB: RangeInclusive<usize> = 16..=1024 * 1024;

const fn first_feed() -> u32 {
    1
}

/// The node's files do not fit its configuration. The message names the command that fixes it.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct NeedsOperator(pub String);

impl Config {
    /// Reads a configuration file and applies the `INTERLOCK__*` variables over it.
    ///
    /// # Errors
    /// When the file cannot be read, or a setting or variable is invalid; says which.
    pub fn load(path: &Path) -> anyhow::Result<Self> {
        Self::load_with(path, &Environment::of_process())
    }

    /// Reads a configuration file alone, for nodes that the environment is not meant for.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn load_file(path: &Path) -> anyhow::Result<Self> {
        Self::load_with(path, &Environment::default())
    }

    fn load_with(path: &Path, environment: &Environment) -> anyhow::Result<Self> {
        let source = || environment.describe(path);
        let (mut config, retired_keys) = environment.load::<Self>(ConfigFile::Node, path)?;
        config.retired_keys = retired_keys;
        config.variables = environment.names().collect();
        config.resolve(path.parent().unwrap_or(Path::new(".")));
        config.check().with_context(source)?;
        Ok(config)
    }

    /// Makes paths whole, and fills in the one whose default depends on others.
    fn resolve(&mut self, base: &Path) {
        if self.last_signed.as_os_str().is_empty() {
            // Each feed has its own: a member that comes back in a new one starts with nothing.
            let name = match self.feed {
                1 => LAST_SIGNED.to_owned(),
                feed => format!("{LAST_SIGNED}.{feed}"),
            };
            self.last_signed = self
                .feed_key
                .as_deref()
                .unwrap_or(Path::new(""))
                .with_file_name(name);
        }

        let default_keys = self.last_signed.with_file_name("cluster.keys");
        let mut required = vec![&mut self.charter, &mut self.data, &mut self.last_signed];
        if let Some(ClusterConfig {
            keys,
            password_file,
            ca_file,
            ..
        }) = &mut self.cluster
        {
            if keys.as_os_str().is_empty() {
                *keys = default_keys;
            }
            required.extend(
                [Some(keys), password_file.as_mut(), ca_file.as_mut()]
                    .into_iter()
                    .flatten(),
            );
        }
        if let Some(SsoConfig {
            keys_file, ca_file, ..
        }) = &mut self.sso
        {
            required.extend(keys_file.iter_mut().chain(ca_file));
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
            self.api.socket.as_mut(),
            self.api.tokens.as_mut(),
            self.api.certificate.as_mut(),
            self.api.key.as_mut(),
            self.api.client_certificates.as_mut(),
            self.local.overlay.as_mut(),
            self.content_keys.as_mut(),
            self.placeholders.as_mut(),
            self.counter.as_mut().map(|counter| &mut counter.key),
            self.lookups.as_mut().map(|lookups| &mut lookups.log),
        ];
        for path in required.into_iter().chain(optional.into_iter().flatten()) {
            *path = base.join(&*path);
        }
    }

    /// The time zone of the dates that borrowers are told.
    ///
    /// # Errors
    /// When there is none of that name.
    pub(crate) fn time_zone(&self) -> anyhow::Result<TimeZone> {
        let Some(name) = &self.time_zone else {
            return Ok(TimeZone::system());
        };
        TimeZone::get(name).with_context(|| {
            format!(
                "time_zone: expected the name of a time zone such as Asia/Shanghai, got {name:?}"
            )
        })
    }

    /// Opens the store, or creates it.
    pub(crate) fn open_store(&self) -> anyhow::Result<Store> {
        let cache_bytes = self.cache_mib.map_or(DEFAULT_CACHE_BYTES, |mib| mib << 20);
        Ok(Store::open_with_cache(
            &self.data,
            crate::system::clock::random()?,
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
        let mut name = self.last_signed.clone().into_os_string();
        name.push(".commit");
        name.into()
    }

    fn check(&self) -> anyhow::Result<()> {
        self.keyholder()?;
        PassphraseSource::try_from(self.passphrase.clone())?;
        self.api.check()?;
        self.sso
            .as_ref()
            .map_or(Ok(()), |sso| sso.check(self.api.tokens.as_deref()))?;
        self.retention.check()?;
        self.counter.as_ref().map_or(Ok(()), CounterConfig::check)?;
        self.cluster
            .as_ref()
            .map_or(Ok(()), |cluster| cluster.check(self))?;

        ensure!(
            !self.local.four_eyes || self.api.tokens.is_some(),
            "local.four_eyes: expected api.tokens as well: without tokens, the node cannot tell two people apart"
        );
        self.time_zone()?;
        if let Some(mib) = self.cache_mib.filter(|mib| !CACHE_MIB.contains(mib)) {
            bail!(
                "cache_mib: expected {} to {}, got {mib}",
                CACHE_MIB.start(),
                CACHE_MIB.end()
            );
        }

        let is_line =
            |text: &str| (1..=256).contains(&text.trim().len()) && !text.contains(char::is_control);
        ensure!(
            self.borrower_contact.as_deref().is_none_or(is_line),
            "borrower_contact: expected 1 to 256 bytes without control characters"
        );

        let keys = self.content_keys();
        let data = &self.data;
        ensure!(
            !keys.starts_with(data) && !data.starts_with(&keys),
            "content_keys: expected a directory outside of data, got {}: copies of data would hold the keys",
            keys.display()
        );

        self.lookups
            .as_ref()
            .map_or(Ok(()), |lookups| lookups.check(data))?;
        self.metrics.as_ref().map_or(Ok(()), MetricsConfig::check)
    }
}

impl MetricsConfig {
    /// Validates the settings.
    ///
    /// # Errors
    /// When the address is open to the network without `allow_remote`.
    pub fn check(&self) -> anyhow::Result<()> {
        if let Self {
            listen,
            allow_remote: false,
        } = self
            && !listen.ip().is_loopback()
        {
            bail!(
                "metrics.listen: expected a loopback address such as 127.0.0.1:7600, got {listen}: there is no access control; set metrics.allow_remote if the network is trusted"
            );
        }
        Ok(())
    }
}

/// Names the file, line and setting of an error.
fn locate(error: &toml::de::Error, path: &Path, text: &str) -> anyhow::Error {
    let offset = error.span().map_or(0, |span| span.start);
    let line = text[..offset].matches('\n').count() + 1;
    let setting = setting_before(&text[..offset]);
    let setting = setting.map_or_else(String::new, |setting| format!("{setting}: "));
    let message = error.message().replace('\n', ", ");
    anyhow::anyhow!("{}:{line}: {setting}{message}", path.display())
}

/// The setting whose value begins behind this text, such as `api.listen`; none: no value begins there.
fn setting_before(text: &str) -> Option<String> {
    let (above, line) = text.rsplit_once('\n').unwrap_or(("", text));
    let key = line
        .trim_end()
        .strip_suffix('=')?
        .rsplit(['{', ','])
        .next()?
        .trim();
    let header = |line: &str| {
        let (table, _) = line.trim_start().strip_prefix('[')?.split_once(']')?;
        Some(table.to_owned())
    };
    let table = above.lines().rev().find_map(header);
    Some(table.map_or_else(|| key.to_owned(), |table| format!("{table}.{key}")))
}

/// The default directory of the content keys for a data directory.
pub fn content_keys_beside(data: &Path) -> PathBuf {
    data.with_file_name("content-keys")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_value_is_named_by_file_line_and_setting() {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("node.toml");
        let start =
            "charter = \"c\"\nmember = \"acme\"\nfeed_key = \"f\"\npepper = \"p\"\ndata = \"d\"\n";
        for (rest, expected) in [
            (
                "listen = \"0.0.0.0\"\n[api]\nsocket = \"s\"\n",
                "node.toml:6: listen: expected host:port",
            ),
            (
                "listen = \":7100\"\n[api]\nsocket = \"s\"\n",
                "node.toml:6: listen: expected host:port",
            ),
            (
                "listen = \"a:70000\"\n[api]\nsocket = \"s\"\n",
                "node.toml:6: listen: expected host:port",
            ),
            (
                "[api]\nlisten = \"127.0.0.1\"\n",
                "node.toml:7: api.listen: expected an IP address",
            ),
            (
                "[api]\nsocket = \"s\"\n[metrics]\nlisten = \"localhost:9100\"\n",
                "node.toml:9: metrics.listen: expected an IP",
            ),
            (
                "seen_every = 60\n[api]\nsocket = \"s\"\n",
                "node.toml:6: seen_every: ",
            ),
            (
                "[api]\nsocket = \"s\"\n[retention]\njournal = \"179d\"\n",
                "retention.journal: expected at least 180d, got 179d",
            ),
            (
                "[api]\nsocket = \"s\"\n[retention]\nidempotency_keys = \"1h\"\n",
                "retention.idempotency_keys: expected at least 1d, got 1h",
            ),
        ] {
            std::fs::write(&file, format!("{start}{rest}")).expect("it is ours");
            let error = format!("{:#}", Config::load(&file).expect_err(rest));
            assert!(error.contains(expected), "{rest}: {error}");
        }
        for listen in ["0.0.0.0:7100", "[::]:7100", "node.acme.example:7100"] {
            let text = format!("{start}listen = \"{listen}\"\n[api]\nlisten = \"[::1]:7200\"\n");
            std::fs::write(&file, text).expect("it is ours");
            assert_eq!(
                Config::load(&file).expect("it is right").listen.as_deref(),
                Some(listen)
            );
        }
    }
}
