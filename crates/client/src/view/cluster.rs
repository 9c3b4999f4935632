//! A member's cluster, as one of its nodes sees it.

use std::time::Duration;

use interlock_record::{hex, saturating_u64};
use interlock_wire::v1;
use serde::Serialize;

use super::{some, views};

/// A node registers every second. After this long, it counts as absent.
const ABSENT_AFTER: Duration = Duration::from_secs(10);

/// A cluster's leadership, log and nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClusterView {
    /// The cluster's id.
    pub id: String,
    /// The name of the node that answered.
    pub node: String,
    /// Whether that node is the leader.
    pub is_leader: bool,
    /// The leader's name, if the node knows of one.
    pub leader: Option<String>,
    /// The latest term. It grows with each election.
    pub term: u64,
    /// The last step of the log that the node has applied.
    pub applied_step: u64,
    /// The last step that the node has seen in the database.
    pub committed_step: u64,
    /// How long ago the node last had all committed steps.
    pub lag_micros: u64,
    /// Why the database is unavailable, if it is.
    pub database_error: Option<String>,
    /// Whether the database waits for a standby before it acknowledges a commit, if known.
    pub synchronous_replication: Option<bool>,
    /// Why the node cannot follow the log, and what to do.
    pub diverged: Option<String>,
    /// Whether the node's settings or feed key differ from the leader's, or it lacks a pepper that another node has.
    pub settings_differ: bool,
    /// All nodes, as last read from the database.
    pub nodes: Vec<ClusterNodeView>,
    /// What the node lacks or cannot do, compared with the other nodes.
    pub problems: Vec<String>,
    /// The nodes that must start before a leader is elected, because the database may have lost commits.
    pub awaited_nodes: Vec<String>,
    /// The age of the oldest open snapshot in the database, in transactions.
    pub snapshot_age: u64,
}

/// A node as it last registered in the database.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ClusterNodeView {
    /// Its name.
    pub name: String,
    /// Where the other nodes reach it.
    pub address: String,
    /// Its program's version.
    pub version: String,
    /// The last step that it had applied.
    pub applied_step: u64,
    /// Whether it could take over.
    pub eligible: bool,
    /// How long ago it registered.
    pub last_seen_micros: u64,
    /// The number of the feed whose key it uses, if known.
    pub feed: Option<u32>,
}

impl ClusterView {
    /// The running nodes that could take over from the leader.
    pub fn eligible_standbys(&self) -> impl Iterator<Item = &ClusterNodeView> {
        self.nodes
            .iter()
            .filter(|node| Some(&node.name) != self.leader.as_ref())
            .filter(|node| node.eligible && !node.is_absent())
    }
}

impl ClusterNodeView {
    /// Whether it has stopped, or cannot reach the database.
    pub fn is_absent(&self) -> bool {
        Duration::from_micros(self.last_seen_micros) >= ABSENT_AFTER
    }
}

fn micros(duration: Option<prost_types::Duration>) -> u64 {
    let duration = duration.and_then(|duration| Duration::try_from(duration).ok());
    saturating_u64(duration.unwrap_or_default().as_micros())
}

impl From<v1::ClusterStatus> for ClusterView {
    fn from(status: v1::ClusterStatus) -> Self {
        Self {
            id: hex(&status.id),
            node: status.node,
            is_leader: status.is_leader,
            leader: some(status.leader),
            term: status.term,
            applied_step: status.applied_step,
            committed_step: status.committed_step,
            lag_micros: micros(status.lag),
            database_error: some(status.database_error),
            synchronous_replication: status.synchronous_replication,
            diverged: some(status.diverged),
            settings_differ: status.settings_differ,
            nodes: views(status.nodes),
            problems: status.problems,
            awaited_nodes: status.awaited_nodes,
            snapshot_age: status.snapshot_age,
        }
    }
}

impl From<v1::ClusterNode> for ClusterNodeView {
    fn from(node: v1::ClusterNode) -> Self {
        Self {
            name: node.name,
            address: node.address,
            version: node.version,
            applied_step: node.applied_step,
            eligible: node.eligible,
            last_seen_micros: micros(node.last_seen),
            feed: node.feed,
        }
    }
}
