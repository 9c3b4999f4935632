//! The list of nodes, through which they find each other. It plays no part in fencing.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio_postgres::Row;

use crate::checks::server_columns;
use crate::connection::Parameters;
use crate::database::{bigint, column, unsigned};
use crate::{Database, Error, durable};

const REGISTER: &str = concat!(
    "WITH expired AS (
        DELETE FROM interlock_nodes WHERE name <> $1 AND registered_at < now() - interval '30 days'
    )
    INSERT INTO interlock_nodes (name, address, version, step, eligible) SELECT $1, $2, $3, $4, $5 WHERE ",
    durable!(),
    " ON CONFLICT (name) DO UPDATE
    SET address = $2, version = $3, step = $4, eligible = $5, registered_at = now()"
);

const REMOVE: &str = concat!(
    "DELETE FROM interlock_nodes WHERE name = $1 AND ",
    durable!()
);

/// One row per node, or a single row without a node. The head's `server` is the start time of the
/// process and the table's file. `VACUUM FULL` and `TRUNCATE` change that file too, but unlike a new
/// table they leave one that is not named after the table's oid.
const ROSTER: &str = concat!(
    "SELECT synchronous, is_restarted, is_restored, snapshot_age,
        (extract(epoch FROM now()) * 1000)::bigint AS now_ms, name, address, version, step, eligible,
        greatest(0, extract(epoch FROM now() - registered_at) * 1000)::bigint AS idle_ms
    FROM (
        SELECT split_part(server, ' ', 1) <> extract(epoch FROM pg_postmaster_start_time())::text
                OR split_part(server, ' ', 2) <> pg_relation_filepath(tableoid) AS is_restarted,
            split_part(server, ' ', 2) <> pg_relation_filepath(tableoid)
                AND pg_relation_filenode(tableoid) = tableoid AS is_restored, ",
    server_columns!(),
    " FROM interlock_head WHERE id = 1
    ) server LEFT JOIN interlock_nodes ON registered_at >= now() - interval '30 days'
    ORDER BY name"
);

/// A node as it last registered itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    /// Unique in the cluster.
    pub name: String,
    /// Where the other nodes of the cluster reach it.
    pub address: String,
    /// Its program's version.
    pub version: String,
    /// What it says about its configuration. They are stored as the build metadata of `version`, so a
    /// label has no dot. A stored row may have none.
    pub labels: BTreeSet<String>,
    /// The last step that it has applied.
    pub step: u64,
    /// Whether it is willing to lead.
    pub eligible: bool,
    /// The time since its last registration. [`Database::register`] ignores it.
    pub idle: Duration,
}

/// The registered nodes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Roster {
    /// Ordered by name.
    pub nodes: Vec<Node>,
    /// Whether the server's commits wait for a standby.
    pub synchronous_replication: bool,
    /// What has happened to the database since the lease was last acquired.
    pub continuity: Continuity,
    /// How many transactions have begun since the oldest snapshot that is still open.
    pub snapshot_age: u64,
    /// The server's time, since the Unix epoch.
    pub now: Duration,
}

impl Roster {
    /// When a node last registered, by the server's clock and to within two milliseconds.
    pub fn registered_at(&self, name: &str) -> Option<Duration> {
        let node = self.nodes.iter().find(|node| node.name == name)?;
        Some(self.now.saturating_sub(node.idle))
    }
}

/// Whether a database may have lost commits.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Continuity {
    /// It is the same server process with the same tables, so it has lost none.
    #[default]
    Unbroken,
    /// It is another process: after a restart, a failover, or a restore of the server's files. Or the
    /// tables have been rewritten, as by `VACUUM FULL` or a restore of only their data.
    Restarted,
    /// The tables have been created anew, as from a dump.
    Restored,
}

impl Database {
    /// Adds or updates `node`, removes nodes that have been idle for 30 days, and lists the rest.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn register(&self, node: &Node) -> Result<Roster, Error> {
        let mut version = node.version.clone();
        for (index, label) in node.labels.iter().enumerate() {
            version.push(if index == 0 { '+' } else { '.' });
            version.push_str(label);
        }
        let parameters: Parameters<'_> = &[
            &node.name,
            &node.address,
            &version,
            &bigint(node.step),
            &node.eligible,
        ];
        self.housekeeping.query(REGISTER, parameters).await?;
        self.roster().await
    }

    /// Removes a node from the list.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn deregister(&self, name: &str) -> Result<(), Error> {
        self.housekeeping.query(REMOVE, &[&name]).await.map(drop)
    }

    /// Lists the registered nodes.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn roster(&self) -> Result<Roster, Error> {
        let mut roster = Roster::default();
        for row in self.housekeeping.query(ROSTER, &[]).await? {
            roster.synchronous_replication = column(&row, "synchronous")?;
            roster.snapshot_age = unsigned(&row, "snapshot_age")?;
            roster.now = Duration::from_millis(unsigned(&row, "now_ms")?);
            roster.continuity = match (column(&row, "is_restored")?, column(&row, "is_restarted")?)
            {
                (Some(true), _) => Continuity::Restored,
                (_, Some(true)) => Continuity::Restarted,
                _ => Continuity::Unbroken,
            };
            roster.nodes.extend(node(&row)?);
        }
        Ok(roster)
    }
}

fn node(row: &Row) -> Result<Option<Node>, Error> {
    let Some(name) = column(row, "name")? else {
        return Ok(None);
    };
    let version: &str = column(row, "version")?;
    let (version, labels) = version.split_once('+').unwrap_or((version, ""));
    Ok(Some(Node {
        name,
        address: column(row, "address")?,
        version: version.to_owned(),
        labels: labels.split_terminator('.').map(str::to_owned).collect(),
        step: unsigned(row, "step")?,
        eligible: column(row, "eligible")?,
        idle: Duration::from_millis(unsigned(row, "idle_ms")?),
    }))
}
