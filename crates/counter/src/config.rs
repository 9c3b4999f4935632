//! The counter's configuration file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use interlock_counter_core::key_hash::KeyHash;
use interlock_counter_core::limits::Limits;
use interlock_files::SecretAccess;
use interlock_node_transport::config::{
    ConfigFile, DatabaseConfig, Environment, MetricsConfig, RetiredKeys, required_host_and_port,
    secret,
};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Digest, MemberId, SigningKey, Span};
use interlock_rules::charter::Charters;
use serde::Deserialize;

use crate::options::{Options, read_charters, read_unverified};
use crate::store::Store;

const MIN_LOG_RETENTION: Span = Span::from_days(1);
const MAX_RECOVERY_WINDOW: Span = Span::from_days(1);

/// The settings in `counter.toml`. Paths are relative to the file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    charter: PathBuf,
    /// The file with the key by which nodes recognise the counter. All instances have the same.
    pub signing_key: PathBuf,
    key_check: Option<Digest>,
    /// Where this instance listens for nodes, `host:port`.
    #[serde(deserialize_with = "required_host_and_port")]
    pub listen: String,
    database: String,
    password_file: Option<PathBuf>,
    ca_file: Option<PathBuf>,
    #[serde(default)]
    allow_group_secrets: bool,
    daily_budget: Option<u64>,
    daily_entries: Option<u64>,
    #[serde(default)]
    budgets: BTreeMap<MemberId, u64>,
    log_retention: Option<Span>,
    dispute_allowance: Option<u64>,
    recovery_window: Option<Span>,
    #[serde(default)]
    accept_unproven: bool,
    /// Where metrics and probes are served.
    pub metrics: Option<MetricsConfig>,
    /// The retired keys that were set, and have no effect.
    #[serde(skip)]
    pub retired_keys: RetiredKeys,
}

impl Config {
    /// Reads a configuration file and applies the `INTERLOCK__*` variables over it.
    ///
    /// # Errors
    /// When the file cannot be read, or a setting or variable is invalid.
    pub fn load(path: &Path) -> Result<Self> {
        let environment = Environment::of_process();
        let (mut config, retired_keys): (Self, _) = environment.load(ConfigFile::Counter, path)?;
        config.retired_keys = retired_keys;

        let Self {
            charter,
            signing_key,
            password_file,
            ca_file,
            ..
        } = &mut config;
        for file in [charter, signing_key]
            .into_iter()
            .chain(password_file)
            .chain(ca_file)
        {
            *file = path.parent().unwrap_or(Path::new(".")).join(&*file);
        }
        config.check().with_context(|| environment.describe(path))?;
        Ok(config)
    }

    /// Reads the files that it names, without connecting to the database. Needs a runtime.
    ///
    /// # Errors
    /// When a file cannot be read or is invalid, or the database's URL is.
    pub fn options(&self) -> Result<Options> {
        self.options_with(&*secret(&self.signing_key, self.access()).context("signing_key")?)
    }

    /// As [`Self::options`], without verifying the charter's signatures. [`crate::Counter::start`] verifies
    /// the versions that the database lacks.
    ///
    /// # Errors
    /// As [`Self::options`].
    pub fn options_to_start(&self) -> Result<Options> {
        let seed = secret(&self.signing_key, self.access()).context("signing_key")?;
        self.read_options(&seed, |text| read_unverified(text, None))
    }

    /// As [`Self::options`], with a signing key that has no file yet.
    ///
    /// # Errors
    /// As [`Self::options`].
    pub fn options_with(&self, seed: &[u8; 32]) -> Result<Options> {
        self.read_options(seed, read_charters)
    }

    fn read_options(&self, seed: &[u8; 32], read: fn(&str) -> Result<Charters>) -> Result<Options> {
        let unreadable = || format!("cannot read the charter {}", self.charter.display());
        let charter = interlock_files::read_to_string(&self.charter).with_context(unreadable)?;
        let charters = read(&charter).with_context(unreadable)?;
        let key_check = self.key_check.or(charters.counter().map(|it| it.key_check)).context(
            "key_check: required, because the charter file names no counter. Use a newer `interlock charter export`, or set what `interlock counter key` printed",
        )?;

        let signer = SigningKey::from_seed(*seed);
        let mut feeds = charters
            .newest()
            .members
            .values()
            .flat_map(|it| it.feeds.values());
        ensure!(
            feeds.all(|it| it.key != signer.public()) && KeyHash::new(seed).check() != key_check,
            "signing_key: expected a key of the counter's own: its operator must have neither a feed key nor the lenders' counter key"
        );

        let database = DatabaseConfig {
            prefix: "",
            url: self.database.clone(),
            password_file: self.password_file.clone(),
            ca_file: self.ca_file.clone(),
        };
        let defaults = Limits::default();
        Ok(Options {
            charter,
            key_check,
            signer: Arc::new(signer),
            store: Store::Postgres(database.connect(self.access())?.session().into()),
            limits: Limits {
                daily_budget: self.daily_budget.unwrap_or(defaults.daily_budget),
                daily_entries: self.daily_entries.unwrap_or(defaults.daily_entries),
                budgets: self.budgets.clone(),
                log_retention: self.log_retention.unwrap_or(defaults.log_retention),
                dispute_allowance: self.dispute_allowance.unwrap_or(defaults.dispute_allowance),
                recovery_window: self.recovery_window.unwrap_or(defaults.recovery_window),
                accept_unproven: self.accept_unproven,
                empty_grace: defaults.empty_grace,
            },
            clock: Clock::system(),
        })
    }

    const fn access(&self) -> SecretAccess {
        if self.allow_group_secrets {
            SecretAccess::Group
        } else {
            SecretAccess::Owner
        }
    }

    fn check(&self) -> Result<()> {
        ensure!(
            self.log_retention.is_none_or(|it| it >= MIN_LOG_RETENTION),
            "log_retention: expected at least {MIN_LOG_RETENTION}"
        );
        ensure!(
            self.recovery_window
                .is_none_or(|it| it <= MAX_RECOVERY_WINDOW),
            "recovery_window: expected at most {MAX_RECOVERY_WINDOW}"
        );
        self.metrics.as_ref().map_or(Ok(()), MetricsConfig::check)
    }
}
