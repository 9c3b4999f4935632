//! Follows the log, and takes over when there is no leader.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::bail;
use interlock_cluster::{Error, Fetched, Head, LEASE, Lease, Position};

use interlock_store::StoreError;
use interlock_wire::sibling::{LeaderState, Step};
use prost::Message as _;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::local_copy::{SharedCopy, Source};
use super::membership::is_eligible;
use super::term::End;
use super::view::MAX_LAG;
use super::{Cluster, Leader};
use crate::custody::last_signed::LastSigned;
use crate::metrics::WriterMeters;
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::FirstSignature;
use crate::runtime::startup::Node;
use crate::system::shutdown::Shutdown;
use crate::system::threads::run_blocking;
use crate::transport::{Credentials, Network};

/// How often a standby reads the log when no call waits for it.
const POLL_EVERY: Duration = Duration::from_millis(50);
/// The pause after a failed round.
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// How long the named successor has the lease to itself.
const SUCCESSOR_FIRST: Duration = Duration::from_secs(1);
/// How much longer than the others a node waits that has just handed over, or has a fault.
const OTHERS_FIRST: Duration = Duration::from_secs(1);
/// How long a node stays out of elections after it failed to start a term.
const UNFIT_FOR: Duration = Duration::from_secs(5);

/// What to do when the log and the nodes disagree.
const RESEED: &str = "stop all nodes, run `interlock cluster init --replace` on the one that has applied the most steps and start it, then run `interlock cluster join --replace` on the others";

/// A node in either role.
pub(super) struct Candidate<N> {
    pub node: Arc<Node>,
    pub cluster: Arc<Cluster>,
    pub copy: SharedCopy,
    /// The handles that outlast terms.
    pub handles: NodeHandles,
    pub network: N,
    pub credentials: Arc<Credentials>,
    pub meters: WriterMeters,
    pub last_signed: LastSigned,
    pub first_signature: FirstSignature,
    /// Begins when the node must stop leading permanently.
    pub resigning: Shutdown,
    /// Closes the connections of the last term.
    pub closing: Option<JoinHandle<()>>,
}

/// The head as this node has seen it.
struct Observed {
    head: Head,
    /// When its version was first seen.
    since: Instant,
    /// When it was last read.
    read_at: Instant,
    /// Whether an attempt to change it has failed, although it can be read.
    is_unwritable: bool,
}

impl<N: Network> Candidate<N> {
    /// Follows and leads in turn, until `stop` begins.
    ///
    /// # Errors
    /// When the store fails, or has fallen behind the start of the log.
    pub(super) async fn run(mut self, stop: Shutdown) -> anyhow::Result<()> {
        let (mut observed, mut not_before, mut own_term) = (None, Instant::now(), None);
        while !stop.has_begun() {
            self.handles.writer.progress().note();
            let is_current = tokio::select! {
                is_current = self.follow(&mut observed) => is_current?,
                () = stop.begun() => break,
            };
            let due = observed.as_mut().filter(|seen| {
                // An operator may hand back to a node that has just handed over.
                let is_named = seen.head.successor.as_ref() == Some(&self.cluster.name);
                let may_lead = is_named || not_before <= Instant::now();
                is_current && may_lead && self.is_due(seen, own_term)
            });
            if let Some(seen) = due
                && let Some(lease) = self.acquire(seen).await
            {
                (own_term, observed) = (Some(lease.term()), None);
                self.cluster.leader.send_replace(Leader::None);
                let previous = self.copy.lock().state.clone().map(|(state, _)| state);
                let pause = pause_after(self.lead(lease, previous).await?);
                not_before = Instant::now() + pause;

                continue;
            }
            if !self.cluster.view().has_log() {
                sleep(RETRY_AFTER).await;
            } else if is_current {
                tokio::select! {
                    () = self.cluster.rounds.wanted.notified() => {}
                    () = sleep(POLL_EVERY) => {}
                }
            }
        }
        if let Some(closing) = self.closing {
            closing.await?;
        }
        Ok(())
    }

    async fn acquire(&self, seen: &mut Observed) -> Option<Lease> {
        let Cluster { name, keys, database, .. } = &*self.cluster;
        database.acquire(&seen.head, name, keys).await.unwrap_or_else(|error| {
            seen.is_unwritable = true;
            self.note_error(&error);
            None
        })
    }

    pub(super) fn is_draining(&self) -> bool {
        self.handles.read.readiness.published.borrow().is_draining
    }

    /// Whether to try to take over. `own_term` is the last one in which this process led.
    fn is_due(&self, Observed { head, since, .. }: &Observed, own_term: Option<u64>) -> bool {
        let name = &self.cluster.name;
        let wait = match (&head.leader, &head.successor) {
            (Some(leader), _) if leader == name && Some(head.term) == own_term => Duration::ZERO,
            // The holder counts its lease from before it wrote the version that is seen here.
            (Some(_), _) => LEASE,
            (None, Some(successor)) if successor != name => SUCCESSOR_FIRST,
            (None, _) => Duration::ZERO,
        };
        let waited = since.elapsed();
        waited >= wait
            && !self.is_draining()
            && (waited >= wait + OTHERS_FIRST || is_eligible(&self.cluster, &self.handles))
    }

    /// Runs one round. Returns whether it has completed.
    async fn follow(&mut self, observed: &mut Option<Observed>) -> anyhow::Result<bool> {
        let (round, started_at) = (self.cluster.rounds.start(), Instant::now());
        let position = self.copy.lock().position;
        let fetched = match self.cluster.database.fetch(position, &self.cluster.keys).await {
            Ok(fetched) => fetched,
            Err(error) => return self.fetch_failed(&error, position).await.map(|()| false),
        };
        let (head, now) = (fetched.head.clone(), Instant::now());
        let last = observed.take();
        let unchanged = last.as_ref().filter(|last| last.head.version == head.version);
        // Otherwise the change may have been made long ago.
        let is_new =
            unchanged.is_none() && last.as_ref().is_some_and(|it| it.read_at.elapsed() < MAX_LAG);
        let since = unchanged.map_or(now, |last| last.since);
        let is_current =
            fetched.steps.last().map_or(position, |step| step.position) == head.position;
        let must_apply = !fetched.steps.is_empty() || unchanged.is_none();
        if must_apply && let Err(error) = self.apply(fetched, is_current, is_new).await {
            return self.apply_failed(error).map(|()| false);
        }
        let is_unwritable = unchanged.is_some_and(|last| last.is_unwritable);
        if !is_unwritable {
            self.note_head(&head, is_new, since.elapsed() < LEASE);
        }
        if is_new && head.leader.is_some() {
            // The operator's consent was for this start, not for a takeover weeks later.
            self.first_signature = FirstSignature::Careful;
        }
        *observed = Some(Observed { head, since, read_at: now, is_unwritable });
        if is_current {
            self.cluster.view_mut().current_at = Some(started_at);
            self.cluster.rounds.completed.send_replace(round);
        }
        Ok(is_current)
    }

    async fn apply(&self, fetched: Fetched, is_current: bool, is_new: bool) -> anyhow::Result<()> {
        let Fetched { steps, state, .. } = fetched;
        let (copy, has_steps) = (self.copy.clone(), !steps.is_empty());
        let apply = move || {
            let mut copy = copy.lock();
            if let Some(position) = steps.last().map(|step| step.position) {
                let steps = steps.iter().map(|step| Step::decode(step.payload.as_slice()));
                let steps = steps.collect::<Result<Vec<_>, _>>()?;
                copy.apply(&steps, position)?;
            }
            // The state describes the head, so it waits until the store is there.
            match state.filter(|_| is_current) {
                Some(state) => {
                    copy.publish(LeaderState::decode(state.as_slice())?, Source::Log { is_new })
                }
                None => Ok(()),
            }
        };
        if has_steps {
            run_blocking(apply).await??;
        } else {
            apply()?;
        }

        Ok(())
    }

    fn note_head(&self, head: &Head, is_new: bool, is_leased: bool) {
        let mut view = self.cluster.view_mut();
        if view.database_error.take().or(view.diverged.take()).is_some() {
            tracing::info!(step = head.position.step, "this node follows the log again");
        }
        (view.term, view.committed_step) = (head.term, head.position.step);
        if is_new && head.leader.is_some() {
            view.leader_seen_at = Some(Instant::now());
        }
        drop(view);
        let name = head.leader.as_ref().filter(|name| is_leased && **name != self.cluster.name);
        self.cluster.leader.send_if_modified(|leader| match (&*leader, name) {
            (Leader::None, None) => false,
            (Leader::Remote { term, .. }, Some(_)) if *term == head.term => false,
            (_, None) => {
                *leader = Leader::None;
                true
            }
            (_, Some(name)) => {
                tracing::info!(leader = name, term = head.term, "another node leads");
                *leader = Leader::Remote { name: name.clone(), term: head.term };
                true
            }
        });
    }

    async fn fetch_failed(&self, error: &Error, position: Position) -> anyhow::Result<()> {
        match error {
            Error::Pruned => bail!(
                "the log no longer has the steps after {}: start the node again, and it copies another node's store",
                position.step
            ),
            Error::LostCommits { node, database } => {
                let reason = format!(
                    "the database has lost commits: it is at step {database}, and node {} has applied step {node} of another history",
                    self.cluster.name
                );
                // The next round finds out whether that has worked.
                let _ = self.cluster.database.halt(position.cluster, &reason).await;
                self.note_error(&Error::Halted(reason));
            }
            error => self.note_error(error),
        }
        Ok(())
    }

    fn apply_failed(&self, error: anyhow::Error) -> anyhow::Result<()> {
        match error.downcast_ref::<StoreError>() {
            Some(failure) if failure.is_disk_full() => {
                self.set_diverged("this node's disk is full: make room".to_owned());
            }
            Some(StoreError::NewerFormat { .. }) | None => {
                self.set_diverged(format!(
                    "this program cannot apply the log ({error}): upgrade it"
                ));
            }
            Some(_) => return Err(error.context("cannot apply the log")),
        }
        Ok(())
    }

    /// Records why the log cannot be used.
    pub(super) fn note_error(&self, error: &Error) {
        match error {
            Error::Deposed | Error::TooLarge(_) => {}
            Error::Halted(reason) => self.set_diverged(format!("{reason}: {RESEED}")),
            Error::NotInitialised => self.set_diverged(format!(
                "the database has no cluster: check cluster.database; if its tables are lost, {RESEED}"
            )),
            Error::OtherCluster => self.set_diverged(
                "the database holds another cluster: check cluster.database; if that cluster has replaced this one, stop this node and run `interlock cluster join --replace`".to_owned(),
            ),
            Error::NewerSchema(_) | Error::Unreadable(_) => self.set_diverged(error.to_string()),
            _ => {
                let mut view = self.cluster.view_mut();
                if view.database_error.replace(error.to_string()).is_none() {
                    tracing::warn!(%error, "look-ups are degraded and writes are refused");
                }
            }
        }
    }

    fn set_diverged(&self, why: String) {
        let mut view = self.cluster.view_mut();
        view.database_error = None;
        if view.diverged.as_ref() != Some(&why) {
            tracing::error!("{why}");
            view.diverged = Some(why);
        }
    }
}

/// Logs the end of a term, and returns how long the node stays out of elections.
fn pause_after(end: End) -> Duration {
    match end {
        End::HandedOver(successor) => {
            tracing::info!(successor, "this node has handed over");
            OTHERS_FIRST
        }
        End::Lost(error) => {
            tracing::warn!(%error, "this node no longer leads");
            Duration::ZERO
        }
        End::Unfit(error) => {
            tracing::error!("this node cannot lead: {error:#}");
            UNFIT_FOR
        }
    }
}
