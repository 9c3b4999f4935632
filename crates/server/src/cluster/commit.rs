//! How the leader commits: to the log first, then to its own copy. It also keeps the lease.

use std::sync::Arc;
use std::time::{Duration, Instant};

use interlock_cluster::{Error, Lease, RENEW_EVERY};
use interlock_engine::ledger::{CUSTOMER_CHANGES, Changes, Column, MetaKey};
use interlock_node::access::TokenStore;
use interlock_node::counter::monitor::CounterMonitor;
use interlock_node::readiness::Readiness;
use interlock_node::writer::commit::Disk;
use interlock_node::writer::meters::WriterMeters;
use interlock_node::writer::{AfterCommit, Freshness, Progress, Report};
use interlock_record::FeedId;
use interlock_types::claims::SignedHead;
use interlock_wire::sibling::{LeaderState, Step};
use prost::Message as _;
use tokio::sync::Mutex;

use super::Cluster;
use super::discarded::Discarded;
use super::local_copy::{SharedCopy, Source};
use super::state::{self, RECONNECT_GRACE};
use super::step::group;

/// How often the lease is checked while the writer is busy.
const CHECK_EVERY: Duration = Duration::from_millis(100);
/// When the lease is renewed on the writer's behalf. An idle writer does so itself, a little earlier.
const RENEW_AFTER: Duration = RENEW_EVERY.saturating_add(Duration::from_millis(200));
/// How long one step may take before the lease is left to run out.
const MAX_STEP: Duration = Duration::from_secs(20);

/// The lease of a term, shared by the commit thread and the task that runs the term.
pub(super) struct TermLease {
    cluster: Arc<Cluster>,
    /// Also held during the local commit, so that a leader whose disk hangs loses the lease.
    held: Mutex<Held>,
}

struct Held {
    lease: Lease,
    written_at: Instant,
    /// When the writer last handed over a step; `None` while the replica is being opened.
    stepped_at: Option<Instant>,
    /// Set during each exchange with the database, and left set unless that succeeds.
    is_lost: bool,
}

/// One exchange with the database.
struct Round {
    number: u64,
    started_at: Instant,
}

impl TermLease {
    pub(super) fn new(lease: Lease, cluster: Arc<Cluster>) -> Arc<Self> {
        cluster.view_mut().term = lease.term();
        let held = Held {
            lease,
            written_at: Instant::now(),
            stepped_at: None,
            is_lost: false,
        };
        Arc::new(Self {
            cluster,
            held: Mutex::new(held),
        })
    }

    fn begin(&self, held: &mut Held) -> Result<Round, Error> {
        if std::mem::replace(&mut held.is_lost, true) {
            return Err(Error::Deposed);
        }
        Ok(Round {
            number: self.cluster.rounds.start(),
            started_at: Instant::now(),
        })
    }

    fn complete(&self, held: &mut Held, round: &Round) {
        held.is_lost = false;
        held.written_at = round.started_at;

        let mut view = self.cluster.view_mut();
        view.lease_until = Some(held.lease.valid_until());
        view.database_error = None;
        view.current_at = Some(round.started_at);
        view.leader_seen_at = Some(Instant::now());
        drop(view);

        self.cluster.rounds.completed.send_replace(round.number);
    }

    /// Renews the lease while the replica is opened and during long steps. Returns why it has stopped.
    pub(super) async fn keep(self: Arc<Self>) -> Error {
        let mut is_first = true;
        loop {
            let mut held = self.held.lock().await;
            if held.stepped_at.is_some_and(|at| at.elapsed() > MAX_STEP) {
                tracing::error!("the writer has not finished a step for {MAX_STEP:?}");
                held.is_lost = true;
            }
            if std::mem::take(&mut is_first)
                || held.is_lost
                || held.written_at.elapsed() > RENEW_AFTER
            {
                let round = match self.begin(&mut held) {
                    Ok(round) => round,
                    Err(error) => return error,
                };
                if let Err(error) = held.lease.renew(None).await {
                    return error;
                }
                self.complete(&mut held, &round);
            }
            drop(held);
            tokio::time::sleep(CHECK_EVERY).await;
        }
    }

    /// Ends the term. Nothing is committed under this lease afterwards.
    pub(super) async fn release(&self, successor: Option<&str>) {
        let mut held = self.held.lock().await;
        held.is_lost = true;
        self.cluster.view_mut().lease_until = None;
        if let Err(error) = held.lease.release(successor).await {
            tracing::debug!(%error, "the lease was not released, and will run out");
        }
    }
}

/// Where a leader commits.
pub(super) struct LogDisk {
    pub lease: Arc<TermLease>,
    pub copy: SharedCopy,
    pub states: States,
    pub tokens: Arc<TokenStore>,
    /// The version of the tokens that the log has; `None` if it has none.
    pub logged_tokens: Option<u64>,
    /// Whether the term has no step yet. Its first is logged even if it is empty, which shows every
    /// node that the database takes steps again.
    pub is_first: bool,
    /// When customers first changed in this term, µs.
    pub customers_changed_at: Option<i64>,
    pub meters: WriterMeters,
    /// The process's, for its watchdog.
    pub progress: Progress,
}

/// Makes the states of a term.
pub(super) struct States {
    pub feed: FeedId,
    /// The verdict on the term's own writer and peers.
    pub readiness: Arc<Readiness>,
    pub counter_monitor: Arc<CounterMonitor>,
    pub fresh: Freshness,
    pub report: Arc<Report>,
    /// The last one that was written, or else one with only the term and the settings.
    pub last: LeaderState,
    /// The last one of the previous leader, if that was alive until just now.
    pub previous: Option<LeaderState>,
    pub began_at: Instant,
    /// Whether other nodes' clocks move only with this one's.
    pub is_clock_stepped: bool,
}

impl States {
    /// The state after a step, and whether it must be written even if the step changes no row.
    fn next(&mut self, after: &AfterCommit) -> (LeaderState, bool) {
        if let Some(fresh) = after.freshness() {
            self.fresh = fresh.clone();
        }
        if let Some(report) = after.report() {
            self.report = report.clone();
        }
        let degraded = self.readiness.judge(&self.fresh).reasons;
        let comparison = *self.counter_monitor.comparison.borrow();
        let mut state = LeaderState {
            term: self.last.term,
            beat: self.last.beat + 1,
            settings: self.last.settings.clone(),
            counts_partial: comparison.is_partial,
            compared_after_switch: comparison.is_after_switch,
            ..state::encode(self.feed, &self.fresh, &self.report, degraded)
        };
        if let Some(previous) = &self.previous
            && self.began_at.elapsed() < RECONNECT_GRACE
        {
            state::carry_over(&mut state, previous);
        }
        let has_stepped = self.is_clock_stepped && state.at != self.last.at;
        let is_news = has_stepped || state::is_news(&state, &self.last);
        (state, is_news)
    }
}

impl LogDisk {
    /// The step for the log; `None` if it changes nothing. `at` is its time in µs.
    fn step(&mut self, changes: &Changes, at: i64) -> anyhow::Result<Option<Step>> {
        // A change of tokens is followed by its audit entry, so it is logged before it is acknowledged.
        let have_changed = Some(self.tokens.version()) != self.logged_tokens;
        let tokens = have_changed.then(|| self.tokens.export()).transpose()?;
        let row = tokens.as_ref().map(|(version, text)| {
            self.logged_tokens = Some(*version);
            (Column::Meta, MetaKey::Tokens.bytes(), Some(text.as_bytes()))
        });
        // Changes of customers may leave no other dated trace by which their loss could be noticed.
        let customers = (Column::Meta, MetaKey::Customers.bytes());
        let trace = changes
            .iter()
            .any(|(column, key, _)| (column, key) == customers)
            .then(|| {
                let first = self.customers_changed_at.get_or_insert(at).to_be_bytes();
                ([CUSTOMER_CHANGES, &first].concat(), at.to_be_bytes())
            });
        let trace = trace
            .as_ref()
            .map(|(key, at)| (Column::Meta, &key[..], Some(&at[..])));
        let step = Step {
            changes: group(changes.iter().chain(row).chain(trace)),
        };
        Ok(Some(step).filter(|step| self.is_first || !step.changes.is_empty()))
    }
}

impl Disk<AfterCommit> for LogDisk {
    async fn commit(
        &mut self,
        changes: &Changes,
        _: Option<SignedHead>,
        after: &AfterCommit,
    ) -> anyhow::Result<()> {
        self.progress.note();
        let (state, is_news) = self.states.next(after);
        let step = self.step(changes, state.at)?;

        let mut held = self.lease.held.lock().await;
        held.stepped_at = Some(Instant::now());
        // Even a step without changes answers callers, which only the holder of the lease may do.
        let is_due = held.is_lost || held.written_at.elapsed() >= RENEW_EVERY;
        if step.is_none() && !is_news && !is_due {
            return Ok(());
        }

        let round = self.lease.begin(&mut held)?;
        let encoded = state.encode_to_vec();
        if let Some(step) = step {
            let position = held.lease.append(&step.encode_to_vec(), &encoded).await?;
            self.copy.lock().apply(&[step], position)?;
            self.meters.committed(round.started_at.elapsed());
        } else {
            held.lease.renew(Some(&encoded)).await?;
        }

        let correction = self.states.fresh.clock.correction;
        self.states.last = state.clone();
        self.copy
            .lock()
            .publish(state, Source::Own { correction })?;

        if std::mem::take(&mut self.is_first) {
            // That step has raised the alarm, which now degrades the node in place of the note.
            let discarded = self.lease.cluster.view_mut().discarded.take();
            discarded.inspect(Discarded::forget);
        }
        self.lease.complete(&mut held, &round);
        Ok(())
    }
}
