//! A node's periodic work beside the log: it registers itself, forgets old keys, prunes the log if it
//! leads, and compares itself with the other nodes while it lags.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, ensure};
use interlock_cluster::{Database, Node};
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::v1;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;

use super::Cluster;
use super::siblings::Siblings;
use super::view::MAX_LAG;
use crate::config::ClusterConfig;
use crate::readiness::cluster::ClusterNode as _;
use crate::runtime::handles::NodeHandles;
use crate::system::threads::run_blocking;

/// How often a node registers.
const REGISTER_EVERY: Duration = Duration::from_secs(1);
/// How often a node checks whether it has something new to register, or must ask the others.
const CHECK_EVERY: Duration = Duration::from_millis(100);
/// How long another node has to say how it is doing.
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);
/// The longest time between two prunings.
const MAX_PRUNE_INTERVAL: Duration = Duration::from_secs(20);

/// Whether this node would make a good leader.
pub(super) fn is_eligible(cluster: &Cluster, handles: &NodeHandles) -> bool {
    let is_draining = handles.read.readiness.published.borrow().is_draining;
    // The verdict would not do: it includes the leader's faults, which are a reason to replace it.
    let charters = handles.read.charters.now();
    let lacks_pepper = handles.read.peppers.missing(&charters).is_some();
    let is_retired = charters.retired_by(handles.read.feed).is_some();
    let view = cluster.view();
    view.has_log()
        && view.is_current_within(MAX_LAG)
        && !(view.is_mistimed || lacks_pepper || is_retired)
        && !(is_draining || handles.disk.is_full())
}

/// Fails if a running node has this one's name, as after copying its configuration.
pub(super) async fn require_unique_name(
    config: &ClusterConfig,
    database: &Database,
    siblings: &Siblings,
) -> anyhow::Result<()> {
    let nodes = database.roster().await.map(|roster| roster.nodes).unwrap_or_default();
    let Some(other) = nodes.iter().find(|node| node.name == config.name) else { return Ok(()) };
    let status = current_status(siblings.channel(&other.address), STATUS_TIMEOUT).await;
    ensure!(
        !status.is_ok_and(|status| status.node == config.name),
        "cluster.name: a node named {} is running at {}: give each node its own name",
        config.name,
        other.address
    );
    Ok(())
}

/// The periodic work.
pub(super) struct Membership {
    pub cluster: Arc<Cluster>,
    pub handles: NodeHandles,
    pub address: String,
    pub retention: Duration,
}

impl Membership {
    /// Runs until it is dropped.
    pub(super) async fn run(&self) {
        tokio::join!(self.keep_registered(), self.keep_pruning(), self.keep_comparing());
    }

    /// Registers this node and reads the others.
    pub(super) async fn register(&self, eligible: bool) {
        let node = Node {
            name: self.cluster.name.clone(),
            address: self.address.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            step: self.cluster.view().applied_step,
            eligible,
            idle: Duration::ZERO,
        };
        // The task that follows the log reports the database's faults.
        if let Ok(roster) = self.cluster.database.register(&node).await {
            self.cluster.view_mut().roster = Some((roster, Instant::now()));
        }
    }

    async fn keep_registered(&self) {
        let mut last: Option<(bool, Instant)> = None;
        loop {
            let eligible = is_eligible(&self.cluster, &self.handles);
            let is_due =
                last.is_none_or(|(was, at)| was != eligible || at.elapsed() >= REGISTER_EVERY);
            if is_due {
                last = Some((eligible, Instant::now()));
                self.register(eligible).await;
            }
            sleep(CHECK_EVERY).await;
        }
    }

    async fn keep_pruning(&self) {
        let interval = (self.retention / 24).clamp(CHECK_EVERY, MAX_PRUNE_INTERVAL);
        loop {
            sleep(interval).await;
            let is_reachable = self.cluster.view().database_error.is_none();
            if is_reachable && let Err(error) = self.prune().await {
                tracing::warn!("old steps or their keys are not deleted yet: {error:#}");
            }
        }
    }

    async fn prune(&self) -> anyhow::Result<()> {
        let pruned = match self.cluster.term() {
            Some(_) => self.cluster.database.prune(self.retention).await,
            None => Ok(()),
        };
        let keys = self.cluster.keys.clone();
        let head = self.cluster.database.exists().await?;
        if let Some(head) = head.filter(|head| head.position.cluster == keys.cluster()) {
            run_blocking(move || keys.forget_before(head.oldest_epoch)).await??;
        }
        Ok(pruned?)
    }

    async fn keep_comparing(&self) {
        loop {
            let is_lagging = !self.cluster.view().is_current_within(MAX_LAG);
            let is_outpaced = is_lagging && self.has_current_sibling().await;
            self.cluster.view_mut().has_current_sibling = is_outpaced;
            sleep(CHECK_EVERY).await;
        }
    }

    async fn has_current_sibling(&self) -> bool {
        let siblings = self.cluster.siblings().into_iter();
        let mut asked: JoinSet<_> =
            siblings.map(|(_, channel)| current_status(channel, STATUS_TIMEOUT)).collect();
        while let Some(status) = asked.join_next().await {
            if matches!(status, Ok(Ok(_))) {
                return true;
            }
        }
        false
    }
}

/// Another node's status if it follows the log, or else why it is of no use.
pub(super) async fn current_status(
    channel: Channel,
    limit: Duration,
) -> anyhow::Result<v1::ClusterStatus> {
    let mut client = SiblingClient::new(channel);
    let status = timeout(limit, client.get_status(v1::GetClusterStatusRequest {})).await;
    let status = status.ok().context("it does not answer")?;
    let status = status.map_err(|status| anyhow!("{}", status.message()))?.into_inner();
    for problem in [&status.database_error, &status.diverged] {
        ensure!(problem.is_empty(), "{problem}");
    }
    // Well below the limit, so that nodes which lose the database together do not yield to each other.
    let lag = Duration::try_from(status.lag.unwrap_or_default())?;
    ensure!(lag < MAX_LAG / 2, "it is behind the log");
    Ok(status)
}
