//! The list of nodes, through which they find each other. It plays no part in fencing.

use std::time::Duration;

use tokio_postgres::Row;

use crate::connection::Parameters;
use crate::database::{bigint, column, unsigned};
use crate::{Database, Error};

const REGISTER: &str = "
    WITH expired AS (
        DELETE FROM interlock_nodes WHERE name <> $1 AND registered_at < now() - interval '30 days'
    )
    INSERT INTO interlock_nodes (name, address, version, step, eligible) VALUES ($1, $2, $3, $4, $5)
    ON CONFLICT (name) DO UPDATE
    SET address = $2, version = $3, step = $4, eligible = $5, registered_at = now()";

/// One row per node, or a single row without a node.
const ROSTER: &str = "
    SELECT synchronous, name, address, version, step, eligible,
        greatest(0, extract(epoch FROM now() - registered_at) * 1000)::bigint AS idle_ms
    FROM (SELECT current_setting('synchronous_standby_names') <> '' AS synchronous) server
        LEFT JOIN interlock_nodes ON true
    ORDER BY name";

/// A node as it last registered itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    /// Unique in the cluster.
    pub name: String,
    /// Where the other nodes of the cluster reach it.
    pub address: String,
    /// Its program's version.
    pub version: String,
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
}

impl Database {
    /// Adds or updates `node`, removes nodes that have been idle for 30 days, and lists the rest.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn register(&self, node: &Node) -> Result<Roster, Error> {
        let parameters: Parameters<'_> =
            &[&node.name, &node.address, &node.version, &bigint(node.step), &node.eligible];
        self.housekeeping.query(REGISTER, parameters).await?;
        self.roster().await
    }

    /// Lists the registered nodes.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn roster(&self) -> Result<Roster, Error> {
        let mut roster = Roster::default();
        for row in self.housekeeping.query(ROSTER, &[]).await? {
            roster.synchronous_replication = column(&row, "synchronous")?;
            roster.nodes.extend(node(&row)?);
        }
        Ok(roster)
    }
}

fn node(row: &Row) -> Result<Option<Node>, Error> {
    let Some(name) = column(row, "name")? else { return Ok(None) };
    Ok(Some(Node {
        name,
        address: column(row, "address")?,
        version: column(row, "version")?,
        step: unsigned(row, "step")?,
        eligible: column(row, "eligible")?,
        idle: Duration::from_millis(unsigned(row, "idle_ms")?),
    }))
}
