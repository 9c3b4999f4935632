//! The background work for a counter: sending the outbox in order, and copying the open disputes.
//!
//! The outbox is a numbered queue in the ledger, which the replica fills in the step of each write. An item
//! leaves it only after the counter has answered, so it survives an outage and is sent at least once. Checks
//! bypass the outbox, and wait only for the items that they must not overtake.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use interlock_engine::ledger::rows::{OutboxItem, OutboxRow, QueuedItem};
use interlock_engine::ledger::{Ledger, LedgerError};
use interlock_engine::replica::{EvidenceReader, outbox_barrier};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{OutboxPosition, Put, Update};
use tokio::time::{Instant, sleep, timeout};
use tonic::{Result, Status};

use super::applied::ExpectedEntry;
use super::buffer::{CopyWriter, STORE_TIMEOUT};
use super::updates::{Batch, OutboxReader};
use super::{Counter, CounterContext, ReconcileStage, SLOW_TIMEOUT, store_failed, unavailable};
use crate::storage::reads::{read_for_stream, shutting_down};
use crate::writer::WriterHandle;

/// How often the counter is asked for its health, its open disputes and its changes.
pub(super) const POLL_EVERY: Duration = Duration::from_secs(2);
/// How often the outbox is checked for items that no call waits for, and tried again after a failure.
const SEND_EVERY: Duration = Duration::from_millis(250);
/// How often a waiting check tests whether the writes that it must not overtake have been sent.
const BARRIER_POLL: Duration = Duration::from_millis(5);
const STILL_SENDING: &str = "earlier writes are still being sent to the counter";

/// Runs on every node until it is dropped: finds a working instance before a check needs it, and offers new
/// charter versions.
pub async fn keep_connected(node: CounterContext) {
    let Some(counter) = &node.configured else {
        return;
    };

    loop {
        // This notices when the cluster has switched to the counter, which the router must know.
        node.uses_counter();
        let health = counter.usage(&node).await;
        node.monitor.lost_at.send_modify(|since| {
            *since = health.is_err().then(|| since.unwrap_or(node.clock.now()));
        });
        match (counter.health.send_replace(health.clone()), health) {
            (Err(_), Ok(_)) => tracing::info!("connected to the counter"),
            (before, Err(error))
                if !before
                    .as_ref()
                    .is_err_and(|it| it.message() == error.message()) =>
            {
                tracing::warn!(why = error.message(), "cannot use the counter");
            }
            _ => {}
        }
        sleep(POLL_EVERY).await;
    }
}

/// Runs wherever the writer does: sends the outbox, and copies disputes and entries from the counter.
pub async fn sync_with_counter(node: CounterContext, writer: WriterHandle) {
    let Some(counter) = &node.configured else {
        return;
    };
    let copies = CopyWriter {
        counter,
        node: &node,
        writer: &writer,
    };
    counter.has_searched_audit_log.store(false, Relaxed);

    let send = async {
        // Loans may already wait, but no counter gets them before the charter has started it.
        while !node.uses_counter() {
            sleep(SEND_EVERY).await;
        }

        // Items that were queued before this task started may have been delivered already.
        let mut inherited = OutboxRow::read(&node.store)
            .ok()
            .filter(|it| it.sent < it.last);
        loop {
            let step = async {
                if let Some(outbox) = inherited {
                    Box::pin(counter.skip_delivered(outbox, copies)).await?;
                    inherited = None;
                }
                counter.send_next(copies).await
            };
            match Box::pin(step).await {
                Ok(true) => {}
                Ok(false) => _ = timeout(SEND_EVERY, counter.has_work.notified()).await,
                Err(error) => {
                    let why = error.message().to_owned();
                    if counter.sent.send_replace(Err(error)).is_ok() {
                        tracing::warn!(why, "writes wait for the counter");
                    }
                    sleep(SEND_EVERY).await;
                }
            }
        }
    };

    let copy = async {
        let mut has_erased = false;
        let mut problem = None;
        loop {
            // `keep_connected` reports an outage.
            let _ = counter.copy_disputes(&node, &writer).await;
            if !has_erased {
                let error = Box::pin(copies.erase_returned_loans()).await.err();
                has_erased = error.is_none();
                if counter.is_new_problem(error, &mut problem) {
                    tracing::warn!(
                        why = problem.as_deref(),
                        "cannot repeat the erasures that only the audit log has"
                    );
                }
            }
            sleep(POLL_EVERY).await;
        }
    };

    tokio::select! {
        () = node.shutdown.cancelled() => {}
        () = send => {}
        () = copy => {}
        () = Box::pin(copies.run()) => {}
    }
    let _ = timeout(STORE_TIMEOUT, copies.store_buffer()).await;
}

impl Counter {
    /// Remembers why a repeated task has failed, and returns whether to log it. [`keep_connected`] logs outages.
    pub(super) fn is_new_problem(&self, error: Option<Status>, last: &mut Option<String>) -> bool {
        let why = match error {
            Some(error) if self.health.borrow().is_ok() => Some(error.message().to_owned()),
            _ => None,
        };
        let is_new = why.is_some() && why != *last;
        *last = why;
        is_new
    }

    /// Waits until the counter, if it is in use, has everything that is queued now. Only a leader may call this.
    ///
    /// # Errors
    /// If the writes do not reach the counter in time.
    pub async fn flush(&self, node: &CounterContext) -> Result<()> {
        if !node.uses_counter() {
            return Ok(());
        }

        let mut sent = self.sent.subscribe();
        let outbox = OutboxRow::read(&node.store).map_err(store_failed)?;
        let mut done = outbox.sent.max(sent.borrow().as_ref().map_or(0, |it| *it));

        let wait = async {
            while done < outbox.last {
                self.has_work.notify_one();
                sent.changed().await.map_err(|_| shutting_down())?;
                done = sent.borrow_and_update().clone()?;
            }
            Ok(())
        };
        let waited = timeout(SLOW_TIMEOUT.max(self.config.timeout()), wait).await;
        waited.unwrap_or_else(|_| Err(unavailable(STILL_SENDING)))
    }

    /// Waits for the queued writes that a check of this application must not overtake, such as its close.
    /// A standby may call this too.
    ///
    /// # Errors
    /// If the writes do not reach the counter in time.
    pub async fn await_barrier(
        &self,
        node: &CounterContext,
        number: &str,
        ids: &[Vec<u8>],
    ) -> Result<()> {
        self.await_item(|| outbox_barrier(&node.store, number, ids))
            .await
    }

    /// As [`Self::await_barrier`], for all writes that are queued now.
    ///
    /// # Errors
    /// If the writes do not reach the counter in time.
    pub async fn await_queued(&self, node: &CounterContext) -> Result<()> {
        let last = OutboxRow::read(&node.store).map_err(store_failed)?.last;
        self.await_item(|| Ok((OutboxRow::read(&node.store)?.sent < last).then_some(last)))
            .await
    }

    /// Waits until an item is sent, for at most a check's timeout. `queued` returns the item's number for as
    /// long as the store has it.
    async fn await_item(
        &self,
        queued: impl Fn() -> Result<Option<u64>, LedgerError> + Send,
    ) -> Result<()> {
        let deadline = Instant::now() + self.config.timeout();
        // The leader knows what it has sent before the store does.
        let is_unsent = |number| !self.sent.borrow().as_ref().is_ok_and(|it| *it >= number);

        while queued().map_err(store_failed)?.is_some_and(is_unsent) {
            if Instant::now() >= deadline {
                return Err(unavailable(STILL_SENDING));
            }
            sleep(BARRIER_POLL).await;
        }
        Ok(())
    }

    /// Waits for the outbox for at most a check's timeout, so that the next check normally counts a new write.
    /// It does not wait while sending fails.
    pub async fn flush_briefly(&self, node: &CounterContext) {
        if self.sent.borrow().is_ok() {
            let _ = timeout(self.config.timeout(), self.flush(node)).await;
        }
    }

    /// Removes the items from before this node's start that the counter has applied. If they are from a
    /// backup, repeating them would undo what the member has done since.
    async fn skip_delivered(&self, outbox: OutboxRow, copies: CopyWriter<'_>) -> Result<()> {
        // A `Put` without updates returns the position of the last item that the counter has applied.
        let answer = self
            .call(copies.node, Operation::Put(Put::default()))
            .await?;
        let Some(position) = answer.position else {
            return Ok(());
        };

        let last = copies
            .node
            .read(move |store| last_delivered(outbox, position, store))
            .await?;
        if last > outbox.sent {
            // The copies of the entries that these items have changed may not have been stored.
            copies.reconcile(ReconcileStage::Copy).await?;
            let acknowledge = copies.update(move |draft| {
                // The counter may have ignored any of these loan states, so no next report may be left out.
                draft.changes.doubts_all_loans = true;
                draft.sent = Some(last);
                Ok(())
            });
            acknowledge.await?;
        }
        Ok(())
    }

    /// Sends the oldest items, and removes them from the outbox. Returns whether there were any.
    async fn send_next(self: &Arc<Self>, copies: CopyWriter<'_>) -> Result<bool> {
        let node = copies.node;
        let (last, batch) = self.clone().next_batch(node.clone()).await?;
        let Some(Batch {
            puts,
            undo,
            unreadable,
            expected,
        }) = batch
        else {
            self.sent.send_modify(|it| *it = Ok(last));
            return Ok(false);
        };

        // Damaged items are set aside first, because a restarted node skips the whole batch once the
        // counter has it.
        if !unreadable.is_empty() {
            for item in &unreadable {
                tracing::error!(
                    item,
                    "a write for the counter cannot be read, and is set aside: run `interlock node doctor`"
                );
            }
            let set_aside = copies.update(move |draft| {
                draft.changes.unreadable = unreadable;
                Ok(())
            });
            Box::pin(set_aside).await?;
        }

        for mut put in puts {
            // Like the rest of the switch from the feeds, carried disputes need a counter with schema 2.
            let has_disputes = put.updates.iter().any(carries_dispute);
            if has_disputes && !self.keeps_history(node).await? {
                put.updates.retain(|it| !carries_dispute(it));
            }
            self.call(node, Operation::Put(put)).await?;
        }

        let has_undo = undo.is_some();
        if let Some(undo) = undo {
            // An undo names no entries and so brings no copies. Any that the counter has lost go first.
            copies.reconcile(ReconcileStage::Copy).await?;
            while !self
                .call(node, Operation::Undo(undo.clone()))
                .await?
                .next
                .is_empty()
            {}
            // Unlike other writes, a repeated undo does not return the tombstones of the first attempt, so
            // they have to be copied.
            copies.reconcile(ReconcileStage::Copy).await?;
        }

        self.sent.send_modify(|it| *it = Ok(last));
        let acknowledge = copies.update(move |draft| {
            ExpectedEntry::verify(expected, draft)?;
            // After an undo, a reported loan's entry keeps the import's date until its next report arrives.
            draft.changes.doubts_all_loans = has_undo;
            draft.sent = Some(last);
            Ok(true)
        });
        acknowledge.await
    }

    async fn next_batch(self: Arc<Self>, node: CounterContext) -> Result<(u64, Option<Batch>)> {
        read_for_stream(move || {
            let charters = &node.charters.now();
            let evidence = EvidenceReader {
                ledger: &node.store,
                charters,
                member: node.me,
                now: node.now(),
            };
            OutboxReader {
                evidence,
                key: &self.key,
                buffer: &self.buffer,
            }
            .next_batch()
        })
        .await
    }
}

/// The last item that the counter has applied, according to its position. Numbers are used again after a
/// restore, so an item that was queued after that position has not been delivered.
fn last_delivered(
    outbox: OutboxRow,
    position: OutboxPosition,
    ledger: &dyn Ledger,
) -> Result<u64, LedgerError> {
    let mut last = outbox.sent;
    for number in outbox.sent + 1..=outbox.last.min(position.number) {
        match QueuedItem::read(ledger, &OutboxItem::key(number))? {
            Some(item) if item.queued_at <= position.queued_at => last = number,
            Some(_) => break,
            None => {}
        }
    }
    Ok(last)
}

const fn carries_dispute(update: &Update) -> bool {
    matches!(update.action, Some(Action::Carry(_)))
}

#[cfg(test)]
mod tests {
    use interlock_engine::ledger::{self, MemoryLedger};

    use super::*;

    #[test]
    fn an_item_is_delivered_only_if_its_number_and_its_time_say_so() {
        let empty = MemoryLedger::default();
        let mut ledger = ledger::Draft::new(&empty);
        for (number, queued_at) in (1..).zip([10, 10, 30, 30]) {
            ledger.put(
                OutboxItem::key(number),
                &OutboxItem {
                    queued_at,
                    ..OutboxItem::default()
                },
            );
        }
        let outbox = OutboxRow {
            last: 3,
            ..OutboxRow::default()
        };
        for (number, queued_at, expected) in [(9, 5, 0), (1, 10, 1), (9, 20, 2), (9, 40, 3)] {
            let last = last_delivered(outbox, OutboxPosition { number, queued_at }, &ledger);
            assert_eq!(last.ok(), Some(expected));
        }
    }
}
