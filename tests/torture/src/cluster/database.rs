//! A cluster's PostgreSQL: a primary and, where faults are injected, its synchronous standby.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use interlock_test_support::postgres::{Postgres, Replication};
use tempfile::TempDir;

use super::deployment::Network;

/// On a disk, and open to the user as whom root runs PostgreSQL.
const PARENT_DIRECTORY: &str = "/var/tmp";

/// The servers end, and their data is removed, when this is dropped.
#[derive(Debug)]
pub struct Database {
    /// The primary comes first.
    servers: Vec<Server>,
    /// The primary before the failover.
    failed: Option<Server>,
}

#[derive(Debug)]
struct Server {
    postgres: Postgres,
    dir: TempDir,
    /// Where its log is kept afterwards.
    log: PathBuf,
}

impl Database {
    /// Starts the servers. Their logs are left in `logs`.
    ///
    /// # Errors
    /// When PostgreSQL is missing or does not start.
    pub fn start(logs: &Path, network: Network) -> anyhow::Result<Self> {
        let mut servers = vec![Server::start(logs.join("postgres.log"), Postgres::start)?];
        if network == Network::Faulty {
            let primary = &servers[0].postgres;
            let start = |dir: &Path| primary.standby(dir, Replication::Synchronous);
            servers.push(Server::start(logs.join("postgres-standby.log"), start)?);
        }
        Ok(Self {
            servers,
            failed: None,
        })
    }

    /// A URL that names these servers.
    pub fn url(servers: &[SocketAddr]) -> String {
        let hosts: Vec<_> = servers.iter().map(ToString::to_string).collect();
        format!("postgresql://interlock@{}/postgres", hosts.join(","))
    }

    /// Where the servers listen.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        self.servers
            .iter()
            .map(|it| (Ipv4Addr::LOCALHOST, it.postgres.port()).into())
            .collect()
    }

    /// The current primary.
    pub fn primary(&mut self) -> &mut Postgres {
        &mut self.servers[0].postgres
    }

    /// The primary's files.
    pub fn directory(&self) -> &Path {
        self.servers[0].dir.path()
    }

    /// Kills the primary, and promotes the standby.
    ///
    /// # Errors
    /// When there is no standby, or it is not promoted.
    pub fn fail_over(&mut self) -> anyhow::Result<()> {
        self.failed.insert(self.servers.remove(0)).postgres.kill();
        Ok(self
            .servers
            .first()
            .context("there is no standby")?
            .postgres
            .promote()?)
    }

    /// The primary before the failover, if there has been one.
    pub fn failed_primary(&mut self) -> Option<&mut Postgres> {
        self.failed.as_mut().map(|server| &mut server.postgres)
    }
}

impl Server {
    fn start(
        log: PathBuf,
        start: impl FnOnce(&Path) -> std::io::Result<Postgres>,
    ) -> anyhow::Result<Self> {
        let dir = tempfile::Builder::new()
            .prefix("interlock-postgres-")
            .tempdir_in(PARENT_DIRECTORY)?;
        let postgres = start(dir.path())?;
        Ok(Self { postgres, dir, log })
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // The destination is gone if the run has succeeded.
        let _ = std::fs::copy(self.dir.path().join("postgres.log"), &self.log);
    }
}
