//! Delivers changes in order per customer, retries each until it is acknowledged, and saves a cursor once
//! everything before it is. A customer whose event fails does not delay the others.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use backon::ExponentialBackoff;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};
use tracing::warn;

use crate::backoff::{FIRST_BACKOFF, backoff_up_to};
use crate::destination::Destination;
use crate::event::{Change, Event, sequence_after};
use crate::metrics::Metrics;

/// How many items are taken from the source at once.
pub(crate) const MAX_BATCH: usize = 1_024;
/// With this many unacknowledged events the source has to wait, and the node's journal is the queue.
const MAX_PENDING: usize = 100_000;
/// The longest wait between two attempts to deliver an event.
const MAX_RETRY_BACKOFF: Duration = Duration::from_secs(30);
/// The pause between two attempts to save a cursor.
const SAVE_PAUSE: Duration = Duration::from_secs(1);
/// The pause between two logged failures. The metrics count all of them.
const WARNING_PAUSE: Duration = Duration::from_secs(5);

/// What the source hands to the outbox, in the stream's order.
#[derive(Debug)]
pub(crate) enum Item {
    Change(Change),
    Checkpoint {
        cursor: String,
        read_at: jiff::Timestamp,
    },
}

/// The unacknowledged events of one destination.
pub(crate) struct Outbox<'a, D> {
    destination: Arc<D>,
    source: &'a str,
    sequence: u64,
    /// A customer with a queue is in exactly one of `fresh`, `retries` and `deliveries`.
    queues: HashMap<String, Queue>,
    fresh: VecDeque<String>,
    /// By the time of the next attempt, and the event's sequence number.
    retries: BTreeMap<(Instant, u64), String>,
    deliveries: JoinSet<(Arc<Pending>, Result<()>)>,
    unacknowledged: BTreeSet<u64>,
    /// The next checkpoint to save and the newest one. Those in between are dropped.
    checkpoints: VecDeque<Checkpoint>,
    /// At most one save.
    saving: JoinSet<Result<jiff::Timestamp>>,
    next_save: Instant,
    next_warning: Instant,
}

struct Queue {
    events: VecDeque<Arc<Pending>>,
    backoff: ExponentialBackoff,
}

struct Pending {
    sequence: u64,
    change: Change,
    event: Event,
}

struct Checkpoint {
    /// The sequence number of the last event before it.
    after: u64,
    cursor: String,
    read_at: jiff::Timestamp,
}

impl<'a, D: Destination> Outbox<'a, D> {
    pub(crate) fn new(destination: Arc<D>, source: &'a str, sequence: u64) -> Self {
        Self {
            destination,
            source,
            sequence,
            queues: HashMap::new(),
            fresh: VecDeque::new(),
            retries: BTreeMap::new(),
            deliveries: JoinSet::new(),
            unacknowledged: BTreeSet::new(),
            checkpoints: VecDeque::new(),
            saving: JoinSet::new(),
            next_save: Instant::now(),
            next_warning: Instant::now(),
        }
    }

    /// Runs until the destination cannot keep its records.
    pub(crate) async fn run(
        mut self,
        mut items: mpsc::Receiver<Item>,
        metrics: &Metrics,
    ) -> anyhow::Error {
        loop {
            if let Err(error) = self.step(&mut items, metrics).await {
                return error;
            }
        }
    }

    async fn step(&mut self, items: &mut mpsc::Receiver<Item>, metrics: &Metrics) -> Result<()> {
        self.start_deliveries();
        self.start_save();
        metrics
            .pending
            .set(self.unacknowledged.len().try_into().unwrap_or(i64::MAX));
        let has_room = self.unacknowledged.len() < MAX_PENDING;
        let next_retry = if self.has_slot() {
            self.retries.keys().next().map(|(at, _)| *at)
        } else {
            None
        };
        let mut batch = Vec::new();
        tokio::select! {
            1.. = items.recv_many(&mut batch, MAX_BATCH), if has_room => self.enqueue(batch)?,
            Some(joined) = self.deliveries.join_next() => {
                let (pending, result) = joined.context("a delivery panicked")?;
                self.finish(&pending, result, metrics)?;
            }
            Some(joined) = self.saving.join_next() => {
                self.next_save = Instant::now() + SAVE_PAUSE;
                match joined.context("saving the cursor panicked")? {
                    Ok(read_at) => {
                        metrics.checkpoint.set(read_at.as_second());
                        self.checkpoints.pop_front();
                    }
                    Err(error) => self.report(&error.context("cannot save the cursor"), metrics),
                }
            }
            () = sleep_until(next_retry.unwrap_or_else(Instant::now)), if next_retry.is_some() => {}
            else => std::future::pending().await,
        }
        Ok(())
    }

    fn enqueue(&mut self, batch: Vec<Item>) -> Result<()> {
        let mut changes = Vec::new();
        for item in batch {
            match item {
                Item::Change(change) => {
                    self.sequence = sequence_after(self.sequence);
                    self.push(change.clone());
                    changes.push(change);
                }
                Item::Checkpoint { cursor, read_at } => {
                    self.checkpoints.truncate(1);
                    let after = self.sequence;
                    self.checkpoints.push_back(Checkpoint {
                        after,
                        cursor,
                        read_at,
                    });
                }
            }
        }
        if changes.is_empty() {
            return Ok(());
        }
        self.destination.record_pending(&changes, self.sequence)
    }

    fn push(&mut self, change: Change) {
        let sequence = self.sequence;
        let queue = self
            .queues
            .entry(change.reference.clone())
            .or_insert_with(|| {
                self.fresh.push_back(change.reference.clone());
                Queue {
                    events: VecDeque::new(),
                    backoff: backoff_up_to(MAX_RETRY_BACKOFF),
                }
            });
        let event = Event::measure(self.source, sequence, &change);
        queue.events.push_back(Arc::new(Pending {
            sequence,
            change,
            event,
        }));
        self.unacknowledged.insert(sequence);
    }

    fn has_slot(&self) -> bool {
        self.deliveries.len() < self.destination.max_in_flight()
    }

    fn start_deliveries(&mut self) {
        while self.has_slot() {
            // First attempts come first, so that rejected events cannot crowd them out.
            let next = self.fresh.pop_front().or_else(|| {
                let due = self
                    .retries
                    .first_entry()
                    .filter(|it| it.key().0 <= Instant::now());
                Some(due?.remove())
            });
            let Some(reference) = next else { return };
            let pending = self.queues[&reference].events[0].clone();
            let destination = self.destination.clone();
            self.deliveries.spawn(async move {
                let result = destination.send(&pending.change, &pending.event).await;
                if result.is_err() {
                    // Keeping the slot limits the rate of attempts while the destination is down.
                    sleep(FIRST_BACKOFF).await;
                }
                (pending, result)
            });
        }
    }

    fn finish(&mut self, pending: &Pending, result: Result<()>, metrics: &Metrics) -> Result<()> {
        let reference = &pending.change.reference;
        let queue = self
            .queues
            .get_mut(reference)
            .expect("an event in flight heads its queue");
        if let Err(error) = result {
            let wait = queue.backoff.next().unwrap_or(MAX_RETRY_BACKOFF);
            let at = Instant::now() + wait.saturating_sub(FIRST_BACKOFF);
            self.retries
                .insert((at, pending.sequence), reference.clone());
            self.report(
                &error.context(format!("cannot deliver customer {reference:?}")),
                metrics,
            );
            return Ok(());
        }
        metrics.delivered.inc();
        self.unacknowledged.remove(&pending.sequence);
        queue.events.pop_front();
        queue.backoff = backoff_up_to(MAX_RETRY_BACKOFF);
        if queue.events.is_empty() {
            self.queues.remove(reference);
            return self.destination.record_delivered(&pending.change);
        }
        self.fresh.push_back(reference.clone());
        Ok(())
    }

    fn start_save(&mut self) {
        let oldest = self.unacknowledged.first();
        let is_due = |checkpoint: &&Checkpoint| oldest.is_none_or(|it| *it > checkpoint.after);
        let Some(next) = self.checkpoints.front().filter(is_due) else {
            return;
        };
        if self.saving.is_empty() {
            let destination = self.destination.clone();
            let at = self.next_save;
            let cursor = next.cursor.clone();
            let read_at = next.read_at;
            self.saving.spawn(async move {
                sleep_until(at).await;
                destination.save_cursor(&cursor).await.map(|()| read_at)
            });
        }
    }

    fn report(&mut self, error: &anyhow::Error, metrics: &Metrics) {
        metrics.failures.inc();
        if Instant::now() >= self.next_warning {
            self.next_warning = Instant::now() + WARNING_PAUSE;
            warn!(pending = self.unacknowledged.len(), "{error:#}; retrying");
        }
    }
}

#[cfg(test)]
mod tests;
