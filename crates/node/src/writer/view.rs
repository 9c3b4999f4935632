//! The writer's state, for code that must not write.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::Changes;
use interlock_engine::ledger::rows::CheckRow;
use interlock_engine::replica::Input;
use interlock_record::{SubjectTag, Time};
use tokio::sync::{mpsc, oneshot, watch};

use super::backlog::Backlog;
use super::handle::{Command, WriterGone, WriterHandle};
use super::progress::Progress;
use super::queue::{QueueSender, Queued};
use super::report::{Freshness, Report};
use crate::custody::peppers::RequiredPeppers;

/// How long a caller waits for a report that has all earlier writes. The writer may be in the middle
/// of a long step: then the last report is good enough.
const REPORT_PATIENCE: Duration = Duration::from_secs(1);

/// The read-only part of a [`WriterHandle`]. Cheap to clone.
#[derive(Debug, Clone)]
pub struct WriterView {
    pub(super) queue: QueueSender,
    pub(super) backlog: Arc<Backlog>,
    pub(super) progress: Progress,
    pub(super) journal: watch::Receiver<u64>,
    pub(super) freshness: watch::Receiver<Freshness>,
    pub(super) report: watch::Receiver<Arc<Report>>,
    pub(super) last_commit: watch::Receiver<Arc<Changes>>,
    /// See `mirror.rs`.
    pub(super) is_mirror: bool,
}

/// The sending side of what a [`WriterView`] shows.
pub(super) struct Published {
    pub journal: watch::Sender<u64>,
    pub freshness: watch::Sender<Freshness>,
    pub report: watch::Sender<Arc<Report>>,
    pub last_commit: watch::Sender<Arc<Changes>>,
}

impl Published {
    pub(super) fn new(fresh: Freshness, first: Report) -> Self {
        Self {
            journal: watch::Sender::new(first.counters.journal),
            freshness: watch::Sender::new(fresh),
            report: watch::Sender::new(Arc::new(first)),
            last_commit: watch::Sender::default(),
        }
    }

    /// A view of this state, with a backlog of its own.
    pub(super) fn view(&self, queue: QueueSender) -> WriterView {
        WriterView {
            queue,
            backlog: Arc::new(Backlog::new()),
            progress: Progress::default(),
            journal: self.journal.subscribe(),
            freshness: self.freshness.subscribe(),
            report: self.report.subscribe(),
            last_commit: self.last_commit.subscribe(),
            is_mirror: false,
        }
    }
}

impl WriterView {
    /// The rows of the last step that was acknowledged. Reading them here is cheaper than from the store.
    pub fn last_commit(&self) -> Arc<Changes> {
        self.last_commit.borrow().clone()
    }

    /// A snapshot of the replica's state after the next step, which fires the timers that are due.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn next_report(&self) -> Result<Arc<Report>, WriterGone> {
        let (reply, report) = oneshot::channel();
        self.queue
            .report_calls
            .send(reply)
            .await
            .map_err(|_| WriterGone)?;
        report.await.map_err(|_| WriterGone)
    }

    /// A snapshot of the replica's state. It has every write that was acknowledged before, unless
    /// the writer is in the middle of a long step: then it may be some seconds old.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn report(&self) -> Result<Arc<Report>, WriterGone> {
        let next = tokio::time::timeout(REPORT_PATIENCE, self.next_report()).await;
        next.unwrap_or_else(|_| Ok(self.last_report()))
    }

    /// The latest snapshot of the replica's state, without waiting; `None`: the writer has ended.
    pub fn latest_report(&self) -> Option<Arc<Report>> {
        self.report.has_changed().ok()?;
        Some(self.last_report())
    }

    /// Whether it only shows what the writer of a cluster's leader has committed.
    pub const fn is_mirror(&self) -> bool {
        self.is_mirror
    }

    /// Tells whether the writer is making progress.
    pub const fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Whether the platform has named its customers.
    pub fn has_customers(&self) -> bool {
        !self.report.borrow().customers.by_epoch.is_empty()
    }

    /// The state at the last report, without waiting for a new one.
    pub fn last_report(&self) -> Arc<Report> {
        self.report.borrow().clone()
    }

    /// How many customers were registered without one of these peppers.
    pub fn outdated_customers(&self, peppers: &RequiredPeppers) -> u64 {
        peppers.count_outdated(&self.report.borrow().customers)
    }

    /// The number of the latest journal entry on disk, as it changes.
    pub fn watch_journal(&self) -> watch::Receiver<u64> {
        self.journal.clone()
    }

    /// How fresh the store is, as it changes: each record that is accepted changes it.
    pub fn watch_freshness(&self) -> watch::Receiver<Freshness> {
        self.freshness.clone()
    }

    /// How fresh the store is.
    pub fn freshness(&self) -> Freshness {
        self.freshness.borrow().clone()
    }

    /// The time that the node uses when its clock shows `clock`.
    pub fn time(&self, clock: Time) -> Time {
        self.freshness.borrow().clock.time(clock)
    }

    /// How many commands are in the queue.
    pub fn queued(&self) -> usize {
        let queued = |lane: &mpsc::Sender<Queued>| lane.max_capacity() - lane.capacity();
        let QueueSender {
            node,
            single,
            bulk,
            previews,
            ..
        } = &self.queue;
        [node, single, bulk, previews].into_iter().map(queued).sum()
    }

    /// How long a write that is queued now would wait.
    pub fn expected_wait(&self) -> Duration {
        self.backlog.wait()
    }

    /// How many writes were refused since the start because the writer had too much to do.
    pub fn refused(&self) -> u64 {
        self.backlog.refused()
    }

    /// Stores answered checks, on which no decision depends, and waits until they are on disk.
    pub(crate) async fn store_checks(&self, rows: Vec<CheckRow>) -> Result<(), WriterGone> {
        WriterHandle(self.clone()).commit(Input::Checks(rows)).await
    }

    /// Reports a look-up of a subject whose measure needs a review. It is dropped if the queue is full,
    /// because the next look-up reports it again.
    pub fn note_lookup(&self, subject: SubjectTag) {
        let _ = self
            .queue
            .node
            .try_send((Command::Submit(Input::LookedUp(subject)), None));
    }
}
