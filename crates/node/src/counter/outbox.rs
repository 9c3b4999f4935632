//! The background work for a counter: sending the outbox in order, and copying the open disputes.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use interlock_engine::ledger::rows::{
    FeedActivityRef, ImportRow, LoanRow, LossRow, OutboxItem, OutboxRow,
};
use interlock_engine::ledger::{Ledger, LedgerError, row};
use interlock_engine::replica::{CountedLoan, EvidenceReader, Input, outbox_barrier};
use interlock_record::{ActivityKind, MemberId, SubjectTag, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    Draft, EntryDispute, Loan, LoanVersion, LostPeriod, MAX_BATCH, OutboxPosition, Put, Undo,
    Update,
};
use interlock_wire::{ErrorReason, refusal, v1};
use prost::Message as _;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use super::buffer::{CopyWriter, STORE_TIMEOUT};
use super::keys::tags;
use super::{
    Counter, CounterContext, ReconcileStage, SLOW_TIMEOUT, sender_of, unavailable, undo_of,
};
use crate::storage::reads::{read_for_stream, shutting_down};
use crate::writer::WriterHandle;

pub(super) const POLL_EVERY: Duration = Duration::from_secs(2);
/// How often the outbox is checked for items that no call waits for, and tried again after a failure.
const SEND_EVERY: Duration = Duration::from_millis(250);
/// How often a check looks whether the writes that it must not overtake have been sent.
const BARRIER_POLL: Duration = Duration::from_millis(5);
const STILL_SENDING: &str = "earlier writes are still being sent to the counter";

/// The calls for some consecutive items of the outbox.
struct Batch {
    puts: Vec<Put>,
    undo: Option<Undo>,
}

/// Runs on every node: finds a working instance before a check needs it, and offers new charter versions.
pub(crate) async fn keep_connected(node: CounterContext) {
    let Some(counter) = &node.configured else { return };
    let poll = async {
        loop {
            // The router learns from this that the cluster has switched.
            node.uses_counter();
            let health = counter.usage(&node).await;
            match (counter.health.send_replace(health.clone()), health) {
                (Err(_), Ok(_)) => tracing::info!("connected to the counter"),
                (before, Err(error))
                    if !before.as_ref().is_err_and(|it| it.message() == error.message()) =>
                {
                    tracing::warn!(why = error.message(), "cannot use the counter");
                }
                _ => {}
            }
            sleep(POLL_EVERY).await;
        }
    };
    tokio::select! {
        () = node.shutdown.begun() => {}
        () = poll => {}
    }
}

/// Runs beside the writer.
pub(crate) async fn keep_in_step(node: CounterContext, writer: WriterHandle) {
    let Some(counter) = &node.configured else { return };
    let copies = CopyWriter { counter, node: &node, writer: &writer };
    counter.has_searched_audit_log.store(false, Relaxed);
    let send = async {
        let mut inherited = OutboxRow::read(&node.store).ok().filter(|it| it.sent < it.last);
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
        let (mut has_erased, mut problem) = (false, None);
        loop {
            // `keep_connected` reports an outage.
            let _ = counter.copy_disputes(&node, &writer).await;
            if !has_erased {
                let error = Box::pin(copies.erase_returned_loans()).await.err();
                has_erased = error.is_none();
                if counter.is_new_problem(error, &mut problem) {
                    tracing::warn!(why = problem.as_deref(), "cannot repeat the erasures of 0.3.0");
                }
            }
            sleep(POLL_EVERY).await;
        }
    };
    tokio::select! {
        () = node.shutdown.begun() => {}
        () = send => {}
        () = copy => {}
        () = Box::pin(copies.run()) => {}
    }
    let _ = timeout(STORE_TIMEOUT, copies.store_buffer()).await;
}

impl Counter {
    /// Remembers why a repeated task has failed, and returns whether to log it. [`keep_connected`] logs outages.
    pub(super) fn is_new_problem(&self, error: Option<Status>, last: &mut Option<String>) -> bool {
        let why = error.filter(|_| self.health.borrow().is_ok()).map(|it| it.message().to_owned());
        let is_new = why.is_some() && why != *last;
        *last = why;
        is_new
    }

    /// Waits until the counter has everything that is queued now. Only a leader may call this.
    pub(crate) async fn flush(&self, node: &CounterContext) -> Result<(), Status> {
        let mut sent = self.sent.subscribe();
        let outbox =
            OutboxRow::read(&node.store).map_err(|it| refusal(ErrorReason::StoreFailed, it))?;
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

    /// Waits for the queued writes that a check of this application must follow. A standby may call this too.
    pub(crate) async fn await_barrier(
        &self,
        node: &CounterContext,
        number: &str,
        ids: &[Vec<u8>],
    ) -> Result<(), Status> {
        let deadline = Instant::now() + self.config.timeout();
        // The leader knows what it has sent before the store does.
        let is_unsent = |number| !self.sent.borrow().as_ref().is_ok_and(|it| *it >= number);
        while outbox_barrier(&node.store, number, ids)
            .map_err(|it| refusal(ErrorReason::StoreFailed, it))?
            .is_some_and(is_unsent)
        {
            if Instant::now() >= deadline {
                return Err(unavailable(STILL_SENDING));
            }
            sleep(BARRIER_POLL).await;
        }
        Ok(())
    }

    /// Gives a write the time of a check to arrive, so that the next check normally counts it.
    pub(crate) async fn flush_briefly(&self, node: &CounterContext) {
        if self.sent.borrow().is_ok() {
            let _ = timeout(self.config.timeout(), self.flush(node)).await;
        }
    }

    /// Removes the items from before this node's start that the counter has applied. If they are from a
    /// backup, repeating them would undo what the member has done since.
    async fn skip_delivered(
        &self,
        outbox: OutboxRow,
        copies: CopyWriter<'_>,
    ) -> Result<(), Status> {
        let answer = self.call(copies.node, Operation::Put(Put::default())).await?;
        let Some(position) = answer.position else { return Ok(()) };
        let store = copies.node.store.clone();
        let last = read_for_stream(move || last_delivered(outbox, position, &store)).await?;
        if last > outbox.sent {
            // Their copies may not have been stored.
            copies.reconcile(ReconcileStage::Copy).await?;
            copies.writer.commit(Input::SentToCounter(last)).await.map_err(|_| shutting_down())?;
        }
        Ok(())
    }

    /// Sends the oldest items. Returns whether there were any.
    async fn send_next(self: &Arc<Self>, copies: CopyWriter<'_>) -> Result<bool, Status> {
        let (node, this, reader) = (copies.node, self.clone(), copies.node.clone());
        let (last, batch) = read_for_stream(move || this.next_batch(&reader)).await?;
        let Some(Batch { puts, undo }) = batch else {
            self.sent.send_modify(|it| *it = Ok(last));
            return Ok(false);
        };
        for mut put in puts {
            // An older counter would refuse the whole batch, and so block the outbox.
            let has_disputes = put.updates.iter().any(carries_dispute);
            if has_disputes && !self.keeps_history(node).await? {
                put.updates.retain(|it| !carries_dispute(it));
            }
            self.call(node, Operation::Put(put)).await?;
        }
        if let Some(undo) = undo {
            // An undo names no entries, so the counter must have all of them.
            copies.reconcile(ReconcileStage::Copy).await?;
            while !self.call(node, Operation::Undo(undo.clone())).await?.next.is_empty() {}
            // Unlike other writes, a repeated undo does not return the tombstones of the first attempt.
            copies.reconcile(ReconcileStage::Copy).await?;
        }
        self.sent.send_modify(|it| *it = Ok(last));
        let acknowledge = copies.update(move |draft| {
            draft.sent = Some(last);
            Ok(true)
        });
        acknowledge.await
    }

    /// The number of the last item in the next batch, and that batch unless the outbox is empty. Blocks.
    fn next_batch(&self, node: &CounterContext) -> Result<(u64, Option<Batch>), LedgerError> {
        let (store, outbox) = (&node.store, OutboxRow::read(&node.store)?);
        let (mut last, mut updates, mut undo) = (outbox.sent, Vec::new(), None);
        let mut position = None;
        while last < outbox.last && updates.len() < MAX_BATCH && undo.is_none() {
            last += 1;
            let item = row::<OutboxItem>(store, &OutboxItem::key(last))?.unwrap_or_default();
            updates.extend(stored_update(&item, store)?);
            if let Some(loan) =
                item.loan.as_ref().map(|key| row::<LoanRow>(store, key)).transpose()?.flatten()
            {
                let mut state = self.loan(node.me, &loan, &item);
                self.move_back(node, (&loan, &item), &mut state)?;
                updates.push(Update { action: Some(Action::Loan(state)), ..Update::default() });
            }
            if let Some(number) = &item.disowned {
                let ids = ActivityKind::ALL
                    .iter()
                    .flat_map(|kind| self.key.ids(node.me, *kind, number, stored(&item.tags)));
                updates.extend(ids.map(|id| Update {
                    id,
                    action: Some(Action::Close(v1::WithdrawCause::DisputeUpheld.into())),
                    queued_at: 0,
                }));
                // The ground of that close lets a thief's device keep its use.
                let action = Some(Action::Dispute(v1::DisputeGround::NotMine.into()));
                let ids = self.key.ids(node.me, ActivityKind::Applied, number, stored(&item.tags));
                updates.extend(ids.into_iter().map(|id| Update {
                    id,
                    action: action.clone(),
                    queued_at: 0,
                }));
            }
            if let Some(named) = &item.followed {
                updates.extend(self.follow(node, named, item.queued_at)?);
            }
            undo = item.undo.map(|id| ImportRow::find(store, id)).transpose()?.flatten();
            if undo.is_none() {
                position = Some(OutboxPosition { number: last, queued_at: item.queued_at });
            }
        }
        let undo = undo.map(|it| undo_of(&it, store)).transpose()?;
        let mut puts = self.buffer.puts(store, &updates)?;
        if let Some(put) = puts.last_mut() {
            put.position = position;
        }
        Ok((last, (last > outbox.sent).then_some(Batch { puts, undo })))
    }

    /// The updates that give an entry the dispute and the end of its activity in the feeds.
    fn follow(
        &self,
        node: &CounterContext,
        named: &FeedActivityRef,
        queued_at: i64,
    ) -> Result<Vec<Update>, LedgerError> {
        let (charters, now) = (node.charters.now(), node.clock.now());
        let reader =
            EvidenceReader { ledger: &node.store, charters: &charters, member: node.me, now };
        let Some(state) = reader.feed_activity(named)? else { return Ok(Vec::new()) };
        let dispute = state.dispute.map(|(dispute, opener, ground)| match dispute.answer {
            Some((_, outcome)) => Action::Resolve(outcome.number().into()),
            None => Action::Carry(EntryDispute {
                member: opener.to_string(),
                ground: ground.map_or(0, |it| it.number().into()),
                since: dispute.since.micros(),
                deadline: dispute.deadline.micros(),
                ..EntryDispute::default()
            }),
        });
        let close = state.end.map(|it| Action::Close(v1::WithdrawCause::from(it).into()));
        let mut updates = Vec::new();
        for id in self.key.moved_draft(node.me, &state).ids {
            let actions = dispute.iter().chain(&close).cloned();
            updates.extend(actions.map(|it| Update {
                id: id.clone(),
                action: Some(it),
                queued_at,
            }));
        }
        Ok(updates)
    }

    fn loan(&self, member: MemberId, row: &LoanRow, item: &OutboxItem) -> Loan {
        let (counted, kind) = (row.counted(), ActivityKind::Granted);
        let state = state_of(&counted);
        let (shared, borrower) = (self.key.loan_draft(member, row, &counted), counted.borrower);
        let known = tags(&borrower).chain(stored(&item.tags).filter(|_| borrower.is_empty()));
        // A later report has named another borrower since an undo left the loan without one.
        let replaced = stored(&item.tags)
            .filter(|tag| !borrower.is_empty() && tags(&borrower).all(|it| it != *tag));
        Loan {
            draft: Some(shared.unwrap_or_else(|| Draft {
                ids: self.key.ids(member, kind, row.number(), known),
                ..Draft::default()
            })),
            former_ids: self.key.ids(
                member,
                kind,
                row.number(),
                stored(&item.former).chain(replaced),
            ),
            overrules: item.overrules,
            is_correction: item.is_correction,
            lost: item.loss.map(lost_period).filter(|it| state.as_of <= it.until),
            ..state
        }
    }
}

/// An item's own update. A recording whose import was undone while it waited creates no entry. It still
/// takes over that of a lost import, which the deferred undo then removes.
fn stored_update(item: &OutboxItem, ledger: &dyn Ledger) -> Result<Option<Update>, LedgerError> {
    let Some(Ok(mut update)) = item.update.as_deref().map(Update::decode) else { return Ok(None) };
    if let (Some(undone), Some(Action::Record(draft))) = (item.import, &mut update.action) {
        let undone = ImportRow::find(ledger, undone)?.filter(|_| !draft.lost_senders.is_empty());
        let Some(undone) = undone else { return Ok(None) };
        (draft.update_only, draft.sender) = (true, sender_of(&undone));
    }
    Ok(Some(Update { queued_at: item.queued_at, ..update }))
}

/// A loan's state in the counter's protocol, without its ids.
pub(super) fn state_of(counted: &CountedLoan) -> Loan {
    Loan {
        as_of: counted.as_of,
        end: counted.end.map(v1::WithdrawCause::from).unwrap_or_default().into(),
        has_run: counted.has_run,
        last_run: counted.last_run,
        ended_until: counted.ended_until,
        has_defaulted: counted.has_defaulted,
        defaulted_at: counted.defaulted_at.map(Time::micros),
        version: Some(LoanVersion {
            closed_until: counted.closed_until,
            reported_at: counted.reported_at,
        }),
        ..Loan::default()
    }
}

pub(crate) fn lost_period(loss: LossRow) -> LostPeriod {
    LostPeriod { since: loss.since.unwrap_or(0), until: loss.found_at }
}

/// The last item up to the counter's position. One that was queued later only has a reused number.
fn last_delivered(
    outbox: OutboxRow,
    position: OutboxPosition,
    ledger: &dyn Ledger,
) -> Result<u64, LedgerError> {
    let mut last = outbox.sent;
    while last < outbox.last.min(position.number)
        && row::<OutboxItem>(ledger, &OutboxItem::key(last + 1))?
            .is_some_and(|it| it.queued_at <= position.queued_at)
    {
        last += 1;
    }
    Ok(last)
}

const fn carries_dispute(update: &Update) -> bool {
    matches!(update.action, Some(Action::Carry(_)))
}

fn stored(tags: &[Vec<u8>]) -> impl Iterator<Item = SubjectTag> {
    tags.iter().filter_map(|it| SubjectTag::from_slice(it))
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
            ledger.put(OutboxItem::key(number), &OutboxItem { queued_at, ..OutboxItem::default() });
        }
        let outbox = OutboxRow { last: 3, ..OutboxRow::default() };
        for (number, queued_at, expected) in [(9, 5, 0), (1, 10, 1), (9, 20, 2), (9, 40, 3)] {
            let last = last_delivered(outbox, OutboxPosition { number, queued_at }, &ledger);
            assert_eq!(last.ok(), Some(expected));
        }
    }
}
