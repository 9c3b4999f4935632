//! The `[cluster]` table: several nodes for one member.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, ensure};
use interlock_cluster::{Database, Settings};
use interlock_node_transport::config::{DatabaseConfig, host_and_port, required_host_and_port};
use interlock_node_transport::system::clock::duration;
use interlock_record::Span;
use serde::Deserialize;

use super::Config;
use crate::custody::SecretAccess;

/// The default of [`ClusterConfig::read_timeout`].
const READ_TIMEOUT: Duration = Duration::from_millis(50);
/// The default of [`ClusterConfig::log_retention`].
const LOG_RETENTION: Duration = Duration::from_hours(24);
/// The shortest retention. It is useful only in tests.
const MIN_LOG_RETENTION: Duration = Duration::from_secs(2);
/// The longest name of a node, in bytes.
const MAX_NAME_BYTES: usize = 63;

/// This node's place in its member's cluster.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterConfig {
    /// This node's name, unique in the cluster.
    pub name: String,
    /// The URL of the PostgreSQL database. It may name several hosts.
    pub database: String,
    /// The file with the database's password. It is read for each new connection, as is `ca_file`.
    pub password_file: Option<PathBuf>,
    /// The certificates to trust for the database, in PEM.
    pub ca_file: Option<PathBuf>,
    /// Where this node listens for the other nodes, `host:port`.
    #[serde(deserialize_with = "required_host_and_port")]
    pub listen: String,
    /// Where they reach it. Default: `listen`.
    #[serde(default, deserialize_with = "host_and_port")]
    pub advertise: Option<String>,
    /// Whether a look-up waits for the latest writes.
    #[serde(default)]
    pub reads: Reads,
    /// How long it waits before it is answered as degraded. Default: 50ms.
    pub read_timeout: Option<Span>,
    /// How long the log and its keys are kept. Default: 24h.
    pub log_retention: Option<Span>,
    /// The file with the keys of the log. Default: `cluster.keys` beside `last_signed`.
    #[serde(default)]
    pub keys: PathBuf,
}

/// How a standby answers look-ups.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Reads {
    /// With every write that was acknowledged before the look-up arrived.
    #[default]
    Linearizable,
    /// From its store as it is, which may be up to a second behind.
    Local,
}

impl ClusterConfig {
    /// Where the other nodes reach this one.
    pub fn advertise(&self) -> &str {
        self.advertise.as_deref().unwrap_or(&self.listen)
    }

    /// The setting `read_timeout`, or its default.
    pub fn read_timeout(&self) -> Duration {
        self.read_timeout.map_or(READ_TIMEOUT, duration)
    }

    /// The setting `log_retention`, or its default.
    pub fn log_retention(&self) -> Duration {
        self.log_retention.map_or(LOG_RETENTION, duration)
    }

    /// How to reach the database.
    ///
    /// # Errors
    /// When the password or the certificates cannot be read.
    pub fn settings(&self, access: SecretAccess) -> Result<Settings> {
        self.connection().settings(access)
    }

    /// The database, which is connected to with its first use. Needs a runtime.
    ///
    /// # Errors
    /// As [`Self::settings`], or when the URL is invalid.
    pub fn connect(&self, access: SecretAccess) -> Result<Database> {
        self.connection().connect(access)
    }

    fn connection(&self) -> DatabaseConfig {
        let Self {
            database: url,
            password_file,
            ca_file,
            ..
        } = self.clone();
        DatabaseConfig {
            prefix: "cluster.",
            url,
            password_file,
            ca_file,
        }
    }

    pub(super) fn check(&self, config: &Config) -> Result<()> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
        ensure!(
            (1..=MAX_NAME_BYTES).contains(&self.name.len()) && self.name.bytes().all(is_plain),
            "cluster.name: expected 1 to {MAX_NAME_BYTES} letters, digits, dots, hyphens and underscores"
        );
        ensure!(
            config.signer.is_none(),
            "signer: expected feed_key in a cluster: a signer cannot tell which node's record was committed"
        );

        ensure!(
            config.listen.is_some(),
            "listen: expected this node's own address for other members: in a cluster, the charter's address leads to whichever node is the leader"
        );
        ensure!(
            config.listen.as_ref() != Some(&self.listen),
            "cluster.listen: expected another address than listen, which is for other members"
        );
        let advertised = self.advertise().parse::<std::net::SocketAddr>();
        ensure!(
            !advertised.is_ok_and(|address| address.ip().is_unspecified()),
            "cluster.advertise: expected the address at which the other nodes reach this one, got {}",
            self.advertise()
        );

        ensure!(
            !self.read_timeout().is_zero(),
            "cluster.read_timeout: expected more than 0"
        );
        ensure!(
            self.log_retention() >= MIN_LOG_RETENTION,
            "cluster.log_retention: expected at least 2s"
        );
        ensure!(
            !self.keys.starts_with(&config.data),
            "cluster.keys: expected a file outside of data: copies of data would hold the keys"
        );
        Ok(())
    }
}

/// Omits the URL, which may have a password.
impl std::fmt::Debug for ClusterConfig {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ClusterConfig")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}
