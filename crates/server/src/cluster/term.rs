//! One term as leader: the replica, its writer and the connections to other members.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use interlock_cluster::Lease;
use interlock_engine::ledger::MetaKey;
use interlock_engine::replica::{SigningPrecondition, destruction_begun, head_of};
use interlock_node::custody::unconfirmed::UnconfirmedMarker;
use interlock_node::readiness::Readiness;
use interlock_node_api::ReadState;
use interlock_node_transport::connection::Network;
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::StoreError;
use interlock_wire::sibling::LeaderState;
use interlock_wire::v1::DegradedReason;
use tokio::sync::{RwLock, oneshot};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;

use super::Leader;
use super::commit::{LogDisk, States, TermLease};
use super::election::Candidate;
use super::{fitness, state};
use crate::listeners;
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::{FirstSignature, close};
use crate::runtime::startup::{Writing, spawn_counter_tasks, start_of};

/// How long running calls may take when the leader hands over.
const FINISH_CALLS: Duration = Duration::from_millis(300);
/// How long a load balancer takes to find a new leader.
const BALANCER_DELAY: Duration = Duration::from_secs(1);
/// How often the leader checks whether it should hand over.
const CHECK_EVERY: Duration = Duration::from_millis(20);
/// The faults for which a leader hands over, because another node may not have them.
const OWN_FAULTS: [DegradedReason; 6] = [
    DegradedReason::Isolated,
    DegradedReason::Clock,
    DegradedReason::Disk,
    DegradedReason::MissingPepper,
    DegradedReason::UnreadableCharter,
    DegradedReason::Removed,
];
/// How long such a fault lasts before the leader hands over.
const FAULT_PATIENCE: Duration = Duration::from_secs(10);
/// The same if the previous leader had the fault too, so that all nodes probably do.
const SHARED_FAULT_PATIENCE: Duration = Duration::from_secs(600);

/// What calls need of a term.
pub(super) struct Term {
    pub handles: NodeHandles,
    pub routes: Routes,
    /// Read-locked by each running call, and write-locked for a handover.
    pub calls: RwLock<()>,
}

/// A term that has started.
struct Running {
    term: Arc<Term>,
    /// The verdict on the term's own writer and peers.
    readiness: Arc<Readiness>,
    /// The previous leader's degraded reasons.
    inherited: Vec<i32>,
    writer_ended: oneshot::Receiver<Result<()>>,
}

/// Why a term has ended.
pub(super) enum End {
    /// The node has given it up.
    HandedOver(Option<String>),
    /// The lease is lost, or a commit is uncertain.
    Lost(interlock_cluster::Error),
    /// This node cannot lead at the moment.
    Unfit(anyhow::Error),
}

impl<N: Network> Candidate<N> {
    /// Leads until the term ends. `previous` is the last state of the term before.
    ///
    /// # Errors
    /// When the store fails, which ends the node.
    pub(super) async fn lead(
        &mut self,
        lease: Lease,
        previous: Option<LeaderState>,
    ) -> Result<End> {
        let number = lease.term();
        let feed = Some(self.node.feed.number.0);
        // Only then does the log certainly have every record that has left a node.
        let resumes = lease.is_continuous()
            && previous
                .as_ref()
                .is_some_and(|state| state.term + 1 == number && state.complete_feed == feed);
        tracing::info!(term = number, resumes, "this node takes over");

        let was_alive = self.cluster.view().has_recent_verdict();
        let lease = TermLease::new(lease, self.cluster.clone());
        let mut keeper = tokio::spawn(lease.clone().keep());
        let shutdown = CancellationToken::new();
        let _leading = shutdown.clone().drop_guard();
        let mut tasks = JoinSet::new();
        let start = Opening {
            lease: lease.clone(),
            number,
            resumes,
            was_alive,
            previous,
            shutdown: shutdown.clone(),
        };
        let end = match self.open(start, &mut tasks).await {
            Ok(running) => self.serve(running, &mut keeper, &shutdown).await,
            Err(error) => Ok(End::Unfit(error)),
        };

        shutdown.cancel();
        if let Ok(End::Lost(error)) = &end {
            self.write_failed(error);
        }
        let successor = match &end {
            Ok(End::HandedOver(successor)) => successor.as_deref(),
            _ => None,
        };
        lease.release(successor).await;
        keeper.abort();
        self.closing = Some(tokio::spawn(close(tasks, "the tasks for peers")));
        self.copy.lock().load_tokens()?;
        end
    }

    /// How the replica starts. `is_confirmed`: the last leader knew the feed's last record.
    fn start(&mut self, resumes: bool, is_confirmed: bool) -> Result<SigningPrecondition> {
        let store = &self.handles.read.store;
        let feed = self.node.feed;
        let first = std::mem::replace(&mut self.first_signature, FirstSignature::Careful);
        let start = if is_confirmed && first == FirstSignature::Careful {
            self.last_signed.catch_up(head_of(store, feed)?)?;
            let last_signed = self.last_signed.head();
            if resumes {
                SigningPrecondition::Resumed { last_signed }
            } else {
                SigningPrecondition::Careful { last_signed }
            }
        } else {
            start_of(first, &mut self.last_signed, store, feed)?.0
        };
        // From now on the log knows what was signed last, and the file does not.
        UnconfirmedMarker::set(&self.last_signed)?;
        Ok(start)
    }

    async fn open(&mut self, opening: Opening, tasks: &mut JoinSet<()>) -> Result<Running> {
        let Opening {
            lease,
            number,
            resumes,
            was_alive,
            previous,
            shutdown,
        } = opening;
        if let Some(closing) = self.closing.take() {
            closing.await?;
        }

        let confirmed = previous.as_ref().and_then(|state| state.confirmed_feed);
        let start = self.start(resumes, confirmed == Some(self.node.feed.number.0))?;
        let node = self.node.clone();
        let mut store = self.handles.read.store.clone();
        // The replica journals the loss in its first step, and so commits the alarm for the whole cluster.
        if let Some(discarded) = &self.cluster.view().discarded {
            store = discarded.raised_in(&store, node.clock.now())?;
        }
        let inherited = previous
            .as_ref()
            .map_or_default(|state| state.degraded.clone());
        let last_run = previous.as_ref().map(|state| state::time(state.at));
        let replica = run_blocking(move || node.open_replica(start, &store, last_run)).await??;
        let (mut writing, side) = Writing::new(replica, &self.node.clock);

        // Other members back off for up to 30 s, but try once when they are dialled. If the load
        // balancer does not lead here by then, that attempt fails and restarts their back-off.
        writing.dial_after = BALANCER_DELAY;
        let handles = self.handles.for_term(side.clone(), shutdown);
        let ReadState {
            feed,
            peppers,
            clock,
            ..
        } = &*handles.read;
        let readiness = Readiness::new(*feed, side, &handles.disk, peppers, clock, None);

        let context = self
            .node
            .peer_context(&self.network, &self.credentials, &handles);
        listeners::open_peers(self.node.config.listen.as_deref(), &context, tasks).await?;
        self.copy.lock().load_tokens()?;

        let tokens = handles.access.tokens().clone();
        let has_tokens = handles.read.store.meta(MetaKey::Tokens)?.is_some();
        let settings = self.copy.lock().settings.clone();
        // The result of an earlier term is outdated.
        handles
            .read
            .counter_context
            .monitor
            .comparison
            .send_modify(|it| it.is_after_switch = false);

        let disk = LogDisk {
            lease,
            copy: self.copy.clone(),
            states: States {
                feed: self.node.feed,
                readiness: readiness.clone(),
                counter_monitor: handles.read.counter_context.monitor.clone(),
                fresh: handles.writer.freshness(),
                report: handles.writer.last_report(),
                last: LeaderState {
                    term: number,
                    settings,
                    ..LeaderState::default()
                },
                previous: if was_alive { previous } else { None },
                began_at: Instant::now(),
                is_clock_stepped: self.node.clock.stepped().is_some(),
            },
            logged_tokens: has_tokens.then(|| tokens.version()),
            tokens,
            is_first: true,
            customers_changed_at: None,
            meters: self.meters.clone(),
            progress: self.handles.writer.progress().clone(),
        };

        let parts = (None, None, self.meters.clone());
        let writer_ended = writing.spawn(&self.node, &context.1, disk, parts, tasks)?;
        spawn_counter_tasks(&handles, tasks);

        let routes = handles.member_routes().routes().prepare();
        let term = Arc::new(Term {
            handles,
            routes,
            calls: RwLock::default(),
        });
        Ok(Running {
            term,
            readiness,
            inherited,
            writer_ended,
        })
    }

    /// Takes calls until the term ends, and stops the writer.
    async fn serve(
        &self,
        Running {
            term,
            readiness,
            inherited,
            mut writer_ended,
        }: Running,
        keeper: &mut tokio::task::JoinHandle<interlock_cluster::Error>,
        shutdown: &CancellationToken,
    ) -> Result<End> {
        self.cluster.successor.lock().take();
        self.cluster
            .leader
            .send_replace(Leader::Local(term.clone()));
        // The previous leader may not have finished a destruction. This node has purged that content
        // or is doing so, and its destroyer then tells the replica.
        if matches!(destruction_begun(&self.handles.read.store), Ok(Some(_))) {
            self.copy.lock().destructions.wake();
        }

        let (end, failed) = tokio::select! {
            successor = self.next_handover(&readiness, &inherited) => (Some(End::HandedOver(successor)), None),
            error = keeper => (Some(End::Lost(error?)), None),
            ended = &mut writer_ended => (None, Some(ended)),
        };

        self.cluster.leader.send_replace(Leader::None);
        if matches!(end, Some(End::HandedOver(_))) {
            let _ = timeout(FINISH_CALLS, term.calls.write()).await;
        }
        shutdown.cancel();
        term.handles.writer.shutdown().await;
        let ended = match failed {
            Some(ended) => ended,
            None => writer_ended.await,
        };

        let Err(error) = ended.context("the writer panicked")? else {
            return end.context("the writer stopped unexpectedly");
        };
        match error.downcast::<interlock_cluster::Error>() {
            // The first error names the cause.
            Ok(interlock_cluster::Error::Deposed) if matches!(end, Some(End::Lost(_))) => {
                end.context("the term has ended")
            }
            Ok(error) => Ok(End::Lost(error)),
            Err(error) if error.downcast_ref().is_some_and(StoreError::is_disk_full) => {
                Ok(End::Unfit(error))
            }
            Err(error) => Err(error.context("the writer failed")),
        }
    }

    /// Waits until this node should stop leading. Returns the node that should follow, if any is preferred.
    async fn next_handover(&self, readiness: &Readiness, inherited: &[i32]) -> Option<String> {
        let mut healthy_at = Instant::now();
        loop {
            if let Some(successor) = self.cluster.successor.lock().take() {
                return Some(successor);
            }

            let mut faults = readiness.verdict().reasons;
            faults.retain(|reason| OWN_FAULTS.contains(reason));
            if faults.is_empty() {
                healthy_at = Instant::now();
            }
            let is_shared = faults
                .iter()
                .all(|fault| inherited.contains(&(*fault).into()));
            let patience = if is_shared {
                SHARED_FAULT_PATIENCE
            } else {
                FAULT_PATIENCE
            };

            // A node that is alone goes on leading while it drains.
            let should_yield = self.is_draining()
                || healthy_at.elapsed() > patience
                || fitness::assess(&self.cluster, &self.handles).is_unfit;
            let has_successor = self
                .cluster
                .view()
                .successor(&self.cluster.name, "")
                .is_some();
            if self.resigning.is_cancelled() || (should_yield && has_successor) {
                return None;
            }
            tokio::select! {
                () = self.cluster.handover.notified() => {}
                () = sleep(CHECK_EVERY) => {}
            }
        }
    }
}

/// What a term starts from.
struct Opening {
    lease: Arc<TermLease>,
    number: u64,
    /// Whether the replica may sign without asking other members.
    resumes: bool,
    /// Whether there was a leader until a moment ago.
    was_alive: bool,
    previous: Option<LeaderState>,
    shutdown: CancellationToken,
}
