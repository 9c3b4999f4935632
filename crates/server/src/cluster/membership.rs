//! A node's periodic work beside the log: it registers itself, forgets old keys, prunes the log if it
//! leads, compares itself with the other nodes, and investigates a halted log.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, ensure};
use interlock_cluster::{Database, Node};
use interlock_node::config::ClusterConfig;
use interlock_node::readiness::cluster::ClusterNode as _;
use interlock_node_transport::system::threads::run_blocking;
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::v1;
use interlock_wire::v1::cluster_client::ClusterClient;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;

use super::Cluster;
use super::fitness::assess;
use super::history::{History, holdings};
use super::router::own_request;
use super::siblings::Siblings;
use super::step::Applied;
use super::view::MAX_LAG;
use super::witnesses::{UNCONFIRMED, record_registration};
use crate::runtime::handles::NodeHandles;

/// How often a node registers.
const REGISTER_EVERY: Duration = Duration::from_secs(1);
/// How often a node checks whether it has something new to register, or must ask the others.
const CHECK_EVERY: Duration = Duration::from_millis(100);
/// How long another node has to say how it is doing.
pub(super) const STATUS_TIMEOUT: Duration = Duration::from_millis(500);
/// How often the leader is probed, and how long it has to answer.
const PROBE_EVERY: Duration = Duration::from_millis(500);
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the URL's other servers are asked whether they have a newer log.
const COMPARE_SERVERS_EVERY: Duration = Duration::from_secs(5);
/// The pause after a failed attempt to investigate or report a loss.
const RETRY_AFTER: Duration = Duration::from_secs(2);
/// The longest time between two prunings.
const MAX_PRUNE_INTERVAL: Duration = Duration::from_secs(20);

/// Whether this node would make a good leader.
pub(super) fn is_eligible(cluster: &Cluster, handles: &NodeHandles) -> bool {
    let is_draining = handles.read.readiness.published.borrow().is_draining;
    // The verdict would not do: it includes the leader's faults, which are a reason to replace it.
    let charters = handles.read.charters.now();
    // A pending pepper matters only once a sibling has it, which `assess` checks.
    let now = handles.read.writer.time(handles.read.clock.now());
    let lacks_pepper = !handles.read.peppers.has(charters.at(now));
    let is_unfit = assess(cluster, handles).is_unfit;
    let view = cluster.view();
    view.has_log()
        && view.is_current_within(MAX_LAG)
        && !(view.is_mistimed || lacks_pepper || is_unfit)
        && view.witnesses().is_empty()
        && !(is_draining || handles.disk.is_full())
}

/// Fails if a running node has this one's name, as after copying its configuration.
pub(super) async fn require_unique_name(
    config: &ClusterConfig,
    database: &Database,
    siblings: &Siblings,
) -> Result<()> {
    let nodes = database
        .roster()
        .await
        .map_or_default(|roster| roster.nodes);
    let Some(other) = nodes.iter().find(|node| node.name == config.name) else {
        return Ok(());
    };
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
        tokio::join!(
            self.keep_registered(),
            self.keep_pruning(),
            self.keep_comparing(),
            self.keep_assessing(),
            self.keep_probing(),
            self.keep_comparing_servers(),
            self.keep_investigating(),
            self.report_discarded(),
        );
    }

    /// Registers this node and reads the others.
    pub(super) async fn register(&self, eligible: bool) {
        // The task that follows the log reports the database's faults.
        if !self.cluster.view().past.has_read_roster() {
            let Ok(roster) = self.cluster.database.roster().await else {
                return;
            };
            self.cluster.note_roster(roster);
        }

        // Other nodes will later take an eligible one for a node that was up to date.
        let is_waiting = !self.cluster.view().witnesses().is_empty();
        let mut labels = self.cluster.labels.clone();
        if is_waiting || self.cluster.view().diverged.is_some() {
            labels.insert(UNCONFIRMED.to_owned());
        }
        let node = Node {
            name: self.cluster.name.clone(),
            address: self.address.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            labels,
            step: self.cluster.view().applied_step,
            eligible: eligible && !is_waiting,
            idle: Duration::ZERO,
        };

        let Ok(roster) = self.cluster.database.register(&node).await else {
            return;
        };
        let at = roster.registered_at(&node.name);
        let path = self.cluster.registration.clone();
        self.cluster.note_roster(roster);
        let Some(at) = at else { return };
        if let Ok(Err(error)) = run_blocking(move || record_registration(&path, at)).await {
            tracing::debug!(%error, "cannot record the registration");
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

    async fn prune(&self) -> Result<()> {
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

    async fn keep_assessing(&self) {
        loop {
            let fitness = assess(&self.cluster, &self.handles);
            let last = std::mem::replace(&mut self.cluster.view_mut().fitness, fitness.clone());
            for problem in fitness
                .problems
                .iter()
                .filter(|it| !last.problems.contains(it))
            {
                tracing::warn!("{problem}");
            }
            sleep(CHECK_EVERY).await;
        }
    }

    /// Probes the leader.
    async fn keep_probing(&self) {
        loop {
            let leader = self.cluster.remote_leader();

            let began_at = Instant::now();
            let silent_term = match leader {
                Some((name, term)) if !self.answers(&name).await => Some(term),
                _ => None,
            };

            {
                let mut view = self.cluster.view_mut();
                view.unreachable = silent_term.map(|term| {
                    view.unreachable
                        .filter(|(earlier_term, _)| *earlier_term == term)
                        .unwrap_or((term, began_at))
                });
            }
            sleep(PROBE_EVERY).await;
        }
    }

    /// Whether a node answers at its registered address.
    async fn answers(&self, name: &str) -> bool {
        let Some(channel) = self.cluster.channel_to(name) else {
            return false;
        };
        let mut client = SiblingClient::new(channel);
        let status = client.get_status(v1::GetClusterStatusRequest {});
        let response = timeout(PROBE_TIMEOUT, status).await;
        matches!(response, Ok(Ok(status)) if status.get_ref().node == name)
    }

    /// A node may have chosen a stale server while it could not reach the primary.
    async fn keep_comparing_servers(&self) {
        loop {
            sleep(COMPARE_SERVERS_EVERY).await;
            if self.cluster.database.find_newer_server(PROBE_TIMEOUT).await {
                tracing::warn!(
                    "two of the database's servers accept writes: switching to the one with the better log"
                );
            }
        }
    }

    async fn keep_investigating(&self) {
        let mut investigated = None;
        loop {
            let halted = self.cluster.view().halted.clone();
            if halted.is_some()
                && halted != investigated
                && let Err(error) = self.investigate().await
            {
                tracing::warn!("cannot compare the store with the halted log: {error:#}");
                sleep(RETRY_AFTER).await;
                continue;
            }
            investigated = halted;
            sleep(CHECK_EVERY).await;
        }
    }

    async fn investigate(&self) -> Result<()> {
        let Cluster {
            name,
            keys,
            database,
            ..
        } = &*self.cluster;
        let store = self.handles.read.store.clone();
        let position = Applied::read(&store)?
            .context("the store has no position")?
            .position;
        let history = History {
            database,
            keys,
            store: &store,
            position,
            node: name,
        };
        if let Some(parting) = history.parting().await? {
            let name = name.clone();
            let holdings = run_blocking(move || holdings(&store, &name, parting)).await??;
            self.cluster.view_mut().holdings = Some(holdings);
        }
        Ok(())
    }

    /// Asks for the lead until this node has raised the alarm for what its old store had.
    async fn report_discarded(&self) {
        while self.cluster.view().discarded.is_some() {
            let Some(leader) = self.cluster.leader_channel() else {
                sleep(CHECK_EVERY).await;
                continue;
            };
            let request = own_request(v1::StepDownRequest {
                to: self.cluster.name.clone(),
            });
            if let Err(status) = ClusterClient::new(leader).step_down(request).await {
                tracing::error!(
                    why = status.message(),
                    "writes are lost, but this node must lead to raise the alarm"
                );
            }
            sleep(RETRY_AFTER).await;
        }
    }

    async fn has_current_sibling(&self) -> bool {
        let siblings = self.cluster.siblings().into_iter();
        let mut asked: JoinSet<_> = siblings
            .map(|(_, channel)| current_status(channel, STATUS_TIMEOUT))
            .collect();
        while let Some(status) = asked.join_next().await {
            if matches!(status, Ok(Ok(_))) {
                return true;
            }
        }
        false
    }
}

/// Another node's status if it follows the log, or else why it is of no use.
pub(super) async fn current_status(channel: Channel, limit: Duration) -> Result<v1::ClusterStatus> {
    let mut client = SiblingClient::new(channel);
    let status = timeout(limit, client.get_status(v1::GetClusterStatusRequest {})).await;
    let status = status.ok().context("it does not answer")?;
    let status = status
        .map_err(|status| anyhow!("{}", status.message()))?
        .into_inner();
    for problem in [&status.database_error, &status.diverged] {
        ensure!(problem.is_empty(), "{problem}");
    }
    // Well below the limit, so that nodes which lose the database together do not yield to each other.
    let lag = Duration::try_from(status.lag.unwrap_or_default())?;
    ensure!(lag < MAX_LAG / 2, "it is behind the log");
    Ok(status)
}
