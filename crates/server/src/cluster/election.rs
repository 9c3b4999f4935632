//! Follows the log, and takes over when there is no leader.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use interlock_cluster::{Error, Fetched, Head, LEASE, Lease, Position};
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::writer::meters::WriterMeters;
use interlock_node_transport::connection::{Credentials, Network};
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::StoreError;
use interlock_wire::sibling::{LeaderState, Step};
use prost::Message as _;
use tokio::task::JoinHandle;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::history::Parting;
use super::local_copy::{SharedCopy, Source};
use super::membership::is_eligible;
use super::term::End;
use super::view::MAX_LAG;
use super::witnesses::confirm_log;
use super::{Cluster, Leader};
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::FirstSignature;
use crate::runtime::startup::Node;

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

/// How long the URL's other servers have to answer before a takeover.
const COMPARE_BEFORE_TAKEOVER: Duration = Duration::from_millis(500);
/// How long they have before the log is halted.
const COMPARE_BEFORE_HALT: Duration = Duration::from_secs(2);
/// The first pause after the database has refused a write. It doubles with each further refusal.
const MIN_BACK_OFF: Duration = Duration::from_millis(500);
const MAX_BACK_OFF: Duration = Duration::from_secs(8);

/// What to do when the database has lost all of the log.
const RESEED: &str = "stop all nodes, run `interlock cluster init --replace` on the one that has applied the most steps and start it, then run `interlock cluster join --replace` on the others";
/// What to do when the log is halted. The nodes may be on different histories, whose steps do not compare.
const CHOOSE: &str = "To recover, read this line at every node, and stop them all. Run `interlock cluster init --replace` on the one whose data you want to keep and start it, then run `interlock cluster join --replace` on the others";

/// Spaces out takeovers while the database refuses writes.
#[derive(Debug, Default)]
pub(super) struct BackOff {
    pause: Duration,
    until: Option<Instant>,
}

impl BackOff {
    fn extend(&mut self) {
        let is_repeated = self
            .until
            .is_some_and(|until| until.elapsed() < MAX_BACK_OFF * 4);
        self.pause = if is_repeated {
            (self.pause * 2).clamp(MIN_BACK_OFF, MAX_BACK_OFF)
        } else {
            MIN_BACK_OFF
        };
        self.until = Some(Instant::now() + self.pause);
    }

    fn is_over(&self) -> bool {
        self.until.is_none_or(|until| until <= Instant::now())
    }
}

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
    /// Cancelled when the node must stop leading permanently.
    pub resigning: CancellationToken,
    /// Closes the connections of the last term.
    pub closing: Option<JoinHandle<()>>,
    pub back_off: BackOff,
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
    /// Follows and leads in turn, until `stop` is cancelled.
    ///
    /// # Errors
    /// When the store fails, or has fallen behind the start of the log.
    pub(super) async fn run(mut self, stop: CancellationToken) -> Result<()> {
        let mut observed = None;
        let mut not_before = Instant::now();
        let mut own_term = None;
        while !stop.is_cancelled() {
            self.handles.writer.progress().note();
            let is_current = tokio::select! {
                is_current = self.follow(&mut observed) => is_current?,
                () = stop.cancelled() => break,
            };

            let due = observed.as_mut().filter(|seen| {
                // An operator may hand back to a node that has just handed over.
                let is_named = seen.head.successor.as_ref() == Some(&self.cluster.name);
                let may_lead = is_named || not_before <= Instant::now();
                is_current && may_lead && self.back_off.is_over() && self.is_due(seen, own_term)
            });
            if let Some(seen) = due
                && let Some(lease) = self.acquire(seen).await
            {
                own_term = Some(lease.term());
                observed = None;
                self.cluster.leader.send_replace(Leader::None);
                let previous = self.copy.lock().state.clone().map(|(state, _)| state);
                let pause = pause_after(self.lead(lease, previous).await?);
                not_before = Instant::now() + pause;
                continue;
            }

            // An idle leader logs no step that would show that the database takes writes again.
            let is_led = self.cluster.remote_leader().is_some();
            if is_led && self.back_off.is_over() {
                self.retry_refused_write().await;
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

    async fn acquire(&mut self, seen: &mut Observed) -> Option<Lease> {
        let acquired = self.try_acquire(&seen.head).await;
        seen.is_unwritable = acquired
            .as_ref()
            .is_err_and(|it| !matches!(it, Error::Refused(_)));
        acquired
            .inspect_err(|error| self.write_failed(error))
            .ok()
            .flatten()
    }

    /// Takes the lease, unless the database is the wrong one, may have lost commits, or takes no steps.
    async fn try_acquire(&mut self, head: &Head) -> Result<Option<Lease>, Error> {
        let Cluster {
            name,
            keys,
            database,
            ..
        } = &*self.cluster;
        // A leader that has fallen silent here may be writing to a promoted standby.
        if head.leader.is_some() && database.find_newer_server(COMPARE_BEFORE_TAKEOVER).await {
            return Ok(None);
        }
        if !confirm_log(&self.cluster).await? {
            self.back_off = BackOff {
                pause: Duration::ZERO,
                until: Some(Instant::now() + MIN_BACK_OFF),
            };
            // The witnesses may be waiting for this node too, and need it to report no fault.
            self.retry_refused_write().await;
            return Ok(None);
        }
        database.check_writable().await?;
        database.acquire(head, name, keys).await
    }

    /// Forgets a refusal if the database takes a trial step. For when no real step is to be expected.
    async fn retry_refused_write(&mut self) {
        if self.cluster.view().write_error.is_none() {
            return;
        }
        match self.cluster.database.check_writable().await {
            Ok(()) => self.cluster.view_mut().write_error = None,
            Err(error) => self.write_failed(&error),
        }
    }

    /// Records why a write has failed. Reads may still work, so a refusal outlasts them.
    pub(super) fn write_failed(&mut self, error: &Error) {
        if !matches!(error, Error::Refused(_)) {
            return self.note_error(error);
        }
        self.back_off.extend();
        if self
            .cluster
            .view_mut()
            .write_error
            .replace(error.to_string())
            .is_none()
        {
            tracing::error!(%error, "look-ups are degraded and writes are refused");
        }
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
    async fn follow(&mut self, observed: &mut Option<Observed>) -> Result<bool> {
        let round = self.cluster.rounds.start();
        let started_at = Instant::now();
        let position = self.copy.lock().applied.position;
        let fetched = match self
            .cluster
            .database
            .fetch(position, &self.cluster.keys)
            .await
        {
            Ok(fetched) => fetched,
            Err(error) => return self.fetch_failed(&error, position).await.map(|()| false),
        };

        let head = fetched.head.clone();
        let now = Instant::now();
        let last = observed.take();
        let unchanged = last
            .as_ref()
            .filter(|last| last.head.version == head.version);
        // Otherwise the change may have been made long ago.
        let is_new = unchanged.is_none()
            && last
                .as_ref()
                .is_some_and(|last| last.read_at.elapsed() < MAX_LAG);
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

        *observed = Some(Observed {
            head,
            since,
            read_at: now,
            is_unwritable,
        });
        if is_current {
            self.cluster.view_mut().current_at = Some(started_at);
            self.cluster.rounds.completed.send_replace(round);
        }
        Ok(is_current)
    }

    async fn apply(&self, fetched: Fetched, is_current: bool, is_new: bool) -> Result<()> {
        let Fetched { steps, state, .. } = fetched;
        let copy = self.copy.clone();
        let has_steps = !steps.is_empty();
        let apply = move || {
            let mut copy = copy.lock();
            if let Some(position) = steps.last().map(|step| step.position) {
                let steps = steps
                    .iter()
                    .map(|step| Step::decode(step.payload.as_slice()));
                let steps = steps.collect::<Result<Vec<_>, _>>()?;
                copy.apply(&steps, position)?;
            }

            // The state describes the head, so it waits until the store is there.
            match state {
                Some(state) if is_current => copy.publish(
                    LeaderState::decode(state.as_slice())?,
                    Source::Log { is_new },
                ),
                _ => Ok(()),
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
        let database_error = view.database_error.take();
        let diverged = view.diverged.take();
        if database_error.is_some() || diverged.is_some() {
            tracing::info!(step = head.position.step, "this node follows the log again");
        }

        view.halted = None;
        view.holdings = None;
        view.term = head.term;
        view.committed_step = head.position.step;
        if is_new && head.leader.is_some() {
            view.leader_seen_at = Some(Instant::now());
        }
        drop(view);

        let name = head
            .leader
            .as_ref()
            .filter(|name| is_leased && **name != self.cluster.name);
        self.cluster
            .leader
            .send_if_modified(|leader| match (&*leader, name) {
                (Leader::None, None) => false,
                (Leader::Remote { term, .. }, Some(_)) if *term == head.term => false,
                (_, None) => {
                    *leader = Leader::None;
                    true
                }
                (_, Some(name)) => {
                    tracing::info!(leader = name, term = head.term, "another node leads");
                    *leader = Leader::Remote {
                        name: name.clone(),
                        term: head.term,
                    };
                    true
                }
            });
    }

    async fn fetch_failed(&self, error: &Error, position: Position) -> Result<()> {
        match error {
            Error::Pruned => bail!(
                "the log no longer has the steps after {}: start the node again, and it copies another node's store",
                position.step
            ),
            Error::LostCommits { .. } => {
                let Cluster { name, database, .. } = &*self.cluster;
                // Meanwhile, this node must not answer as if it were current.
                self.cluster.view_mut().database_error =
                    Some("the server lacks commits that this node has applied".to_owned());
                if !database.find_newer_server(COMPARE_BEFORE_HALT).await {
                    // The next round finds out whether that has worked.
                    let _ = database
                        .halt_if_lacking(position, &Parting::Unknown.reason(name))
                        .await;
                }
            }
            error => self.note_error(error),
        }
        Ok(())
    }

    fn apply_failed(&self, error: anyhow::Error) -> Result<()> {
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
    fn note_error(&self, error: &Error) {
        match error {
            Error::Deposed | Error::TooLarge(_) => {}
            Error::Halted(reason) => {
                self.cluster.view_mut().halted = Some(reason.clone());
                let holdings = self.cluster.view().holdings.as_ref().map(|it| format!("{it}. "));
                self.set_diverged(format!("{reason}. {}{CHOOSE}", holdings.unwrap_or_default()));
            }
            Error::NotInitialised => self.set_diverged(format!(
                "the database has no cluster: check cluster.database; if its tables are lost, {RESEED}"
            )),
            Error::OtherCluster => self.set_diverged(
                "the database holds another cluster, whose steps do not compare with this node's: check cluster.database. If it was made from another node to replace this one, stop this node and run `interlock cluster join --replace`. Only if it is empty, because a node without data created it, stop all nodes and run `interlock cluster init --replace` on one that has the data".to_owned(),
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
