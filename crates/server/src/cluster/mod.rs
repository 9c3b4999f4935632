//! Several nodes for one member. PostgreSQL holds the lease and the ordered log of the leader's commits
//! (`interlock_cluster`), and every node applies that log to its own store.
//!
//! A node's API lives as long as its process, and reads the local copy (`local_copy.rs`). The replica,
//! the writer and the connections to other members live for one term as leader (`term.rs`).
//! `router.rs` sends each call to one of the two, or to the node that leads.

mod admin;
mod commit;
mod delegate;
mod discarded;
mod election;
mod fitness;
mod history;
mod local_copy;
mod membership;
pub(crate) mod router;
mod run;
mod service;
mod settings;
mod siblings;
mod snapshot;
mod standing;
mod start;
mod state;
mod step;
mod term;
mod view;
mod witnesses;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::{Duration, Instant};

pub use interlock_cluster::DatabaseChecks;
use interlock_cluster::{Database, Keys, Roster};
use interlock_node_transport::system::Mutex;
use interlock_store::Store;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::{ErrorReason, first_violation, refusal, v1};
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;
use tonic::{Result, Status};

pub use self::admin::{Detached, Initialised, Joined, detach, init, join, remove};
pub use self::discarded::{Backup, Discarded};
pub(crate) use self::run::run;
pub(crate) use self::service::{ClusterService, SiblingService};
use self::siblings::Siblings;
pub use self::standing::{MembershipState, standing};
pub use self::start::start;
use interlock_node::config::Reads;
use interlock_node::counter::Counter;
use interlock_node::readiness::cluster::{
    ClusterNode, Health, MemberComparison, Overdue, not_current,
};

use self::term::Term;
use self::view::View;
use crate::runtime::handles::NodeHandles;
use crate::runtime::startup::Node;

/// How long a watch waits at its start for the node to be current.
const WATCH_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a step-down waits for a successor. A node registers shortly after it becomes ready.
const SUCCESSOR_TIMEOUT: Duration = Duration::from_secs(2);
/// How often it reads the roster meanwhile.
const ROSTER_POLL_EVERY: Duration = Duration::from_millis(50);
/// How long a handover may take.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(5);

/// What the parts of a node know about its cluster.
pub(crate) struct Cluster {
    name: String,
    /// What this node registers about its configuration.
    labels: BTreeSet<String>,
    /// The file with the time of its last registration.
    registration: PathBuf,
    keys: Keys,
    database: Database,
    store: Store,
    reads: Reads,
    read_timeout: Duration,
    view: RwLock<View>,
    leader: watch::Sender<Leader>,
    rounds: Rounds,
    siblings: Siblings,
    /// The node that an operator has asked this one to hand over to.
    successor: Mutex<Option<String>>,
    handover: Notify,
    counter: Option<Arc<Counter>>,
}

/// Where writes go.
#[derive(Clone, Default)]
enum Leader {
    /// There is an election, or this node is starting or ending a term.
    #[default]
    None,
    Local(Arc<Term>),
    Remote {
        name: String,
        term: u64,
    },
}

/// Orders reads after writes. A round is one exchange with the database that leaves this node with
/// every step that was committed before the round started.
#[derive(Default)]
struct Rounds {
    started: AtomicU64,
    completed: watch::Sender<u64>,
    /// How many running reads have given up waiting. Answers are degraded meanwhile.
    overdue: AtomicU64,
    wanted: Notify,
}

impl Rounds {
    fn start(&self) -> u64 {
        self.started.fetch_add(1, Ordering::SeqCst) + 1
    }

    async fn wait_for(&self, round: u64, limit: Duration) -> bool {
        self.wanted.notify_one();
        let mut completed = self.completed.subscribe();
        timeout(limit, completed.wait_for(|completed| *completed >= round))
            .await
            .is_ok()
    }

    fn is_overdue(&self) -> bool {
        self.overdue.load(Ordering::SeqCst) > 0
    }
}

impl Cluster {
    fn new(
        node: &Node,
        keys: Keys,
        database: Database,
        siblings: Siblings,
        store: Store,
        step: u64,
    ) -> anyhow::Result<Arc<Self>> {
        let config = node.cluster_config()?;
        let registration = node.config.last_signed.with_added_extension("registered");
        let mut view = View::new(&config.name, step);
        view.past = witnesses::Witnesses::load(&registration);
        Ok(Arc::new(Self {
            name: config.name.clone(),
            registration,
            labels: fitness::labels(node.feed, &node.peppers, &node.config.time_zone),
            keys,
            database,
            store,
            reads: config.reads,
            read_timeout: config.read_timeout(),
            view: RwLock::new(view),
            leader: watch::Sender::default(),
            rounds: Rounds::default(),
            siblings,
            successor: Mutex::default(),
            handover: Notify::new(),
            counter: node.counter.clone(),
        }))
    }

    fn note_roster(&self, roster: Roster) {
        let mut view = self.view_mut();
        view.past.note(&roster, &self.name);
        view.roster = Some((roster, Instant::now()));
    }

    fn view(&self) -> RwLockReadGuard<'_, View> {
        self.view.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn view_mut(&self) -> RwLockWriteGuard<'_, View> {
        self.view.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits as a look-up does: see [`Self::catch_up`], unless `reads` is `local`.
    pub(crate) async fn before_read(&self) -> Overdue<'_> {
        if self.reads == Reads::Linearizable {
            self.catch_up().await
        } else {
            Overdue(None)
        }
    }

    /// Waits until the store has every step that any node can have shown, for `read_timeout` at most.
    pub(crate) async fn catch_up(&self) -> Overdue<'_> {
        if self.is_current_after(self.read_timeout).await {
            return Overdue(None);
        }
        self.rounds.overdue.fetch_add(1, Ordering::SeqCst);
        Overdue(Some(&self.rounds.overdue))
    }

    /// Waits until the store has every step that any node can have shown, so that their cursors and
    /// tokens are valid here.
    pub(crate) async fn require_current(&self) -> Result<()> {
        if self.is_current_after(WATCH_TIMEOUT).await {
            Ok(())
        } else {
            Err(not_current())
        }
    }

    /// Whether the store gets those steps within `limit`. A node without the log does not wait.
    async fn is_current_after(&self, limit: Duration) -> bool {
        let started = self.rounds.started.load(Ordering::SeqCst);
        // A standby may have applied the leader's running commit before the leader has.
        let round = if self.view().holds_lease() {
            started
        } else {
            started + 1
        };
        let has_log = self.view().has_log();
        has_log && self.rounds.wait_for(round, limit).await
    }

    /// This node's term, while its lease certainly holds.
    fn term(&self) -> Option<Arc<Term>> {
        let Leader::Local(term) = self.leader.borrow().clone() else {
            return None;
        };
        self.view().holds_lease().then_some(term)
    }

    /// The handles of this node's term, if it leads.
    pub(crate) fn leading(&self) -> Option<NodeHandles> {
        self.term().map(|term| term.handles.clone())
    }

    /// A channel to the leader, if another node leads.
    pub(crate) fn leader_channel(&self) -> Option<Channel> {
        let (name, _) = self.remote_leader()?;
        self.channel_to(&name)
    }

    /// The leader's name and term, if another node leads.
    fn remote_leader(&self) -> Option<(String, u64)> {
        match &*self.leader.borrow() {
            Leader::Remote { name, term } => Some((name.clone(), *term)),
            Leader::Local(_) | Leader::None => None,
        }
    }

    fn channel_to(&self, name: &str) -> Option<Channel> {
        let address = self.view().node(name)?.address.clone();
        Some(self.siblings.channel(&address))
    }

    /// Makes this node hand over to `to`, or to the most advanced standby if that is empty.
    pub(crate) async fn step_down(&self, to: &str) -> Result<()> {
        let _ = timeout(SUCCESSOR_TIMEOUT, self.await_successor(to)).await;
        let successor = self.view().successor(&self.name, to).ok_or_else(|| {
            let who = if to.is_empty() {
                "no standby can"
            } else {
                "that node cannot"
            };
            let why = format!("{who} take over: see `interlock cluster status`");
            refusal(ErrorReason::NoSuccessor, why)
        })?;
        *self.successor.lock() = Some(successor);
        self.handover.notify_one();
        Ok(())
    }

    /// Reads the roster until it has a successor. The view's own may predate a node's start or stop.
    async fn await_successor(&self, to: &str) {
        loop {
            if let Ok(roster) = self.database.roster().await {
                self.note_roster(roster);
                if self.view().successor(&self.name, to).is_some() {
                    return;
                }
            }
            sleep(ROSTER_POLL_EVERY).await;
        }
    }

    /// Waits until a node other than `old` leads.
    pub(crate) async fn await_leader_other_than(&self, old: &str) -> Result<()> {
        let mut leader = self.leader.subscribe();
        let changed = leader.wait_for(|leader| match leader {
            Leader::None => false,
            Leader::Local(_) => self.name != old,
            Leader::Remote { name, .. } => name != old,
        });
        let waited = timeout(HANDOVER_TIMEOUT, changed).await;
        waited
            .map(drop)
            .map_err(|_| no_leader("no other node has taken over yet"))
    }
}

#[tonic::async_trait]
impl ClusterNode for Cluster {
    async fn before_read(&self) -> Overdue<'_> {
        Self::before_read(self).await
    }

    async fn leader_status(&self) -> Option<v1::GetStatusResponse> {
        let request = router::own_request(v1::GetStatusRequest {});
        let response = match self.leading() {
            Some(term) => term.status(request).await,
            None => {
                OperatorClient::new(self.leader_channel()?)
                    .get_status(request)
                    .await
            }
        };
        Some(response.ok()?.into_inner())
    }

    fn correct_refusal(&self, status: &Status) -> Option<Status> {
        let code = first_violation(status).map(|violation| violation.code());
        let is_behind = || self.view().is_behind(self.rounds.is_overdue());
        (code == Some(v1::DiagnosticCode::CustomerUnknown) && is_behind()).then(not_current)
    }

    fn has_leader(&self) -> bool {
        self.view().has_leader()
    }

    fn lowest_rules(&self) -> u32 {
        fitness::lowest_rules(
            self.view()
                .nodes()
                .iter()
                .filter(|node| node.name != self.name),
        )
    }

    fn member_comparison(&self) -> MemberComparison {
        self.view().comparison
    }

    fn siblings(&self) -> Vec<(String, Channel)> {
        let view = self.view();
        let others = view.nodes().iter().filter(|node| node.name != self.name);
        others
            .map(|node| (node.name.clone(), self.siblings.channel(&node.address)))
            .collect()
    }

    fn health(&self, reasons: &mut Vec<v1::DegradedReason>) -> Health {
        let is_overdue = self.rounds.is_overdue();
        let is_serving = matches!(*self.leader.borrow(), Leader::Local(_));
        let view = self.view();
        reasons.extend(view.reasons(is_overdue));
        reasons.sort_unstable();
        reasons.dedup();
        view.health(is_serving)
    }

    fn status(&self) -> v1::ClusterStatus {
        let is_leader = self.term().is_some();
        let leader = match &*self.leader.borrow() {
            Leader::Remote { name, .. } => name.clone(),
            Leader::Local(_) if is_leader => self.name.clone(),
            Leader::Local(_) | Leader::None => String::new(),
        };

        let id = self.keys.cluster().to_vec();
        let node = self.name.clone();
        let view = self.view();
        let leader = if view.has_leader() {
            leader
        } else {
            String::new()
        };
        let mut status = v1::ClusterStatus {
            id,
            node,
            is_leader,
            leader,
            ..view.status()
        };

        // Its own registration is as old as the database's outage.
        if let Some(own) = status.nodes.iter_mut().find(|it| it.name == self.name) {
            own.applied_step = view.applied_step;
        }
        status
    }
}

impl std::fmt::Debug for Cluster {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Cluster")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}

/// The status for a call that needs the leader and has not got its answer.
pub(crate) fn no_leader(why: impl std::fmt::Display) -> Status {
    refusal(ErrorReason::NoLeader, why)
}
