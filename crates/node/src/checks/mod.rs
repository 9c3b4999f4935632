//! The queue of answered application checks. They are written in batches, so that a check neither waits
//! for the disk nor fails with it.

mod rows;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::CheckRow;
use interlock_node_transport::system::Mutex;
use interlock_record::{SubjectTag, Time};
use interlock_store::Store;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

pub use self::rows::{findings_of, new_row, note_degradation, reasons, recorded_check};
use crate::readiness::disk_space::DiskWatch;
use crate::writer::WriterView;

/// How many checks wait at most. Further ones are dropped.
const MAX_WAITING: usize = 65_536;
/// How many checks one step writes at most.
const MAX_BATCH: usize = 512;
/// How long a check waits for others to share its commit.
const BATCH_DELAY: Duration = Duration::from_millis(250);
/// How long a call waits for the queue to be written.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

/// The checks that are not in the store yet.
pub struct CheckLog {
    queue: Mutex<Queue>,
    added: Notify,
    /// Held while the front of the queue is being written.
    writing: tokio::sync::Mutex<()>,
    disk: DiskWatch,
}

/// How many checks have been stored and dropped since the node started.
#[derive(Debug, Clone, Copy, Default)]
pub struct CheckCounts {
    /// The checks that are in the store.
    pub stored: u64,
    /// The checks that were not stored.
    pub dropped: u64,
}

#[derive(Default)]
struct Queue {
    rows: VecDeque<CheckRow>,
    last_answered_at: i64,
    counts: CheckCounts,
}

impl Queue {
    fn push(&mut self, mut row: CheckRow) {
        // The time is part of the row's key, so simultaneous checks must not share one.
        if let Some(at) = &mut row.answered_at {
            *at = (*at).max(self.last_answered_at + 1);
            self.last_answered_at = *at;
        }
        if self.rows.len() < MAX_WAITING {
            self.rows.push_back(row);
        } else {
            self.counts.dropped += 1;
        }
    }
}

impl CheckLog {
    /// An empty queue of checks.
    pub fn new(disk: DiskWatch) -> Self {
        Self {
            queue: Mutex::default(),
            added: Notify::new(),
            writing: tokio::sync::Mutex::default(),
            disk,
        }
    }

    /// Queues a check, unless its application is too old to be kept.
    pub fn push(&self, row: CheckRow, now: Time) {
        if now.micros() < row.expires_at {
            self.queue.lock().push(row);
            self.added.notify_one();
        }
    }

    /// The totals since the node started.
    pub fn counts(&self) -> CheckCounts {
        self.queue.lock().counts
    }

    /// The stored and the queued checks under these tags, the oldest first. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn read(&self, store: &Store, tags: &[SubjectTag], now: Time) -> Result<Vec<CheckRow>> {
        let is_asked = |row: &&CheckRow| tags.iter().any(|tag| row.subject == tag.0);
        // The queue comes first, because rows move from there to the store.
        let queued = self
            .queue
            .lock()
            .rows
            .iter()
            .filter(is_asked)
            .cloned()
            .collect();
        CheckRow::of_person(store, tags.iter().copied(), queued, now)
    }

    /// Queues a rebuilt check, unless it is stored or queued already. Blocks.
    pub(crate) fn push_if_missing(
        &self,
        store: &Store,
        subject: SubjectTag,
        row: CheckRow,
        now: Time,
    ) {
        match self.read(store, &[subject], now) {
            Ok(known) if known.iter().any(|it| it.summary.at == row.summary.at) => {}
            Ok(_) => self.push(row, now),
            Err(error) => tracing::error!(%error, "cannot read the stored checks"),
        }
    }

    /// Writes the checks that are queued now. If that fails or takes long, they stay queued.
    pub async fn flush(&self, writer: &WriterView) {
        let _ = Box::pin(timeout(FLUSH_TIMEOUT, self.write_queued(writer))).await;
    }

    /// Writes the checks that are queued now, and returns whether it succeeded. It can be cancelled, because
    /// writing a row twice does no harm.
    async fn write_queued(&self, writer: &WriterView) -> bool {
        let goal = {
            let queue = self.queue.lock();
            queue.counts.stored + queue.rows.len() as u64
        };

        let _writing = self.writing.lock().await;
        while self.counts().stored < goal {
            let batch: Vec<_> = self
                .queue
                .lock()
                .rows
                .iter()
                .take(MAX_BATCH)
                .cloned()
                .collect();
            let count = batch.len();
            if self.disk.check().is_err() || writer.store_checks(batch).await.is_err() {
                return false;
            }

            let mut queue = self.queue.lock();
            queue.rows.drain(..count);
            queue.counts.stored += count as u64;
        }
        true
    }
}

/// Writes queued checks until it is dropped.
pub async fn write_checks(checks: Arc<CheckLog>, writer: WriterView) {
    loop {
        checks.added.notified().await;
        sleep(BATCH_DELAY).await;
        if !checks.write_queued(&writer).await {
            checks.added.notify_one();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn simultaneous_checks_get_different_keys_and_a_full_queue_counts_what_it_drops() {
        let mut queue = Queue::default();
        for _ in 0..=MAX_WAITING {
            queue.push(CheckRow {
                answered_at: Some(5),
                ..CheckRow::default()
            });
        }
        assert!(queue.rows[0].key() < queue.rows[1].key());
        assert_eq!((queue.rows.len(), queue.counts.dropped), (MAX_WAITING, 1));
    }
}
