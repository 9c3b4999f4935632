//! The connections to a member's nodes, and the order in which to try them.

use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock};
use std::time::Duration;

use tokio::time::Instant;
use tonic::transport::Channel;

use crate::NodeAddress;

/// For this long, a degraded node is not left for one that has failed.
const AVOID_FAILED: Duration = Duration::from_secs(30);
/// For this long, a degraded node is not left for one that was degraded too.
pub(crate) const AVOID_DEGRADED: Duration = Duration::from_secs(5);
/// The same for a stream, which is more expensive to move.
pub(crate) const AVOID_DEGRADED_STREAM: Duration = Duration::from_secs(30);

/// Shared by all clones of a client. A node is named by its position in the address list.
#[derive(Debug)]
pub(crate) struct Nodes {
    connections: Vec<Connection>,
    /// The preferred node first, the latest to fail last.
    order: Mutex<Vec<Rank>>,
}

/// The connection to one node.
pub(crate) struct Connection {
    address: NodeAddress,
    /// Makes a channel that connects with its first call.
    connect: Box<dyn Fn() -> Channel + Send + Sync>,
    channel: RwLock<Channel>,
}

#[derive(Debug)]
struct Rank {
    node: usize,
    avoid_until: Instant,
}

impl Connection {
    pub(crate) fn new(
        address: NodeAddress,
        channel: Channel,
        connect: impl Fn() -> Channel + Send + Sync + 'static,
    ) -> Self {
        Self {
            address,
            connect: Box::new(connect),
            channel: RwLock::new(channel),
        }
    }
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

impl Nodes {
    pub(crate) fn new(connections: Vec<Connection>) -> Self {
        let avoid_until = Instant::now();
        let order = (0..connections.len())
            .map(|node| Rank { node, avoid_until })
            .collect();
        Self {
            connections,
            order: Mutex::new(order),
        }
    }

    pub(crate) const fn count(&self) -> usize {
        self.connections.len()
    }

    pub(crate) fn address(&self, node: usize) -> &NodeAddress {
        &self.connections[node].address
    }

    pub(crate) fn connection(&self, node: usize) -> Channel {
        let channel = &self.connections[node].channel;
        channel
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Gives later calls a new connection. Those that are running keep theirs.
    pub(crate) fn replace_connection(&self, node: usize) {
        let connection = &self.connections[node];
        let channel = (connection.connect)();
        *connection
            .channel
            .write()
            .unwrap_or_else(PoisonError::into_inner) = channel;
    }

    pub(crate) fn preferred(&self) -> usize {
        self.order()[0].node
    }

    /// The most preferred node that is not busy.
    pub(crate) fn first_idle(&self, is_busy: impl Fn(usize) -> bool) -> Option<usize> {
        self.order()
            .iter()
            .map(|rank| rank.node)
            .find(|node| !is_busy(*node))
    }

    /// Makes a node the last choice.
    pub(crate) fn demote(&self, node: usize) {
        let mut order = self.order();
        order.retain(|rank| rank.node != node);
        order.push(Rank {
            node,
            avoid_until: Instant::now() + AVOID_FAILED,
        });
    }

    /// Prefers another node to a degraded one. Returns false if all were degraded or failed lately.
    pub(crate) fn leave_degraded(&self, node: usize, avoid_for: Duration) -> bool {
        let mut order = self.order();
        let now = Instant::now();
        for rank in order.iter_mut().filter(|rank| rank.node == node) {
            rank.avoid_until = rank.avoid_until.max(now + avoid_for);
        }
        let better = order.iter().position(|rank| rank.avoid_until <= now);
        better
            .map(|position| order[..=position].rotate_right(1))
            .is_some()
    }

    fn order(&self) -> MutexGuard<'_, Vec<Rank>> {
        self.order.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
