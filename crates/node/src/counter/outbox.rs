//! The background work for a counter: sending the outbox in order, and copying the open disputes.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::rows::{DisputeRow, ImportRow, LoanRow, OutboxItem, OutboxRow};
use interlock_engine::ledger::{LedgerError, row};
use interlock_engine::replica::{CountedLoan, Input, counter_disputes};
use interlock_record::{Activity, ActivityKind, MemberId, SubjectTag};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry, Loan, MAX_BATCH, Put, Update};
use interlock_wire::{ErrorReason, refusal, v1};
use prost::Message as _;
use tokio::time::{sleep, timeout};
use tonic::Status;

use super::keys::tags;
use super::{Counter, SLOW_TIMEOUT, unavailable, undo_of};
use crate::runtime::handles::NodeHandles;
use crate::services::{ReadContext, read_for_stream, shutting_down};
use crate::writer::WriterHandle;

const POLL_EVERY: Duration = Duration::from_secs(2);
/// How often the outbox is checked for items that no call waits for, and tried again after a failure.
const SEND_EVERY: Duration = Duration::from_millis(250);
/// The queue shows this many pages of the counter's disputes, those with the earliest deadlines.
const MAX_DISPUTE_PAGES: usize = 16;

/// Runs on every node: finds a working instance before a check needs it, and offers new charter versions.
pub(crate) async fn keep_connected(node: ReadContext) {
    let Some(counter) = &node.configured_counter else { return };
    let poll = async {
        loop {
            // The router learns from this that the cluster has switched.
            node.uses_counter();
            let past_the_end = vec![u8::MAX];
            let health = counter
                .list(&node, Of::Disputed(true), past_the_end, 1)
                .await
                .map(|it| it.usage.unwrap_or_default());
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
pub(crate) async fn keep_in_step(NodeHandles { read: node, writer, .. }: NodeHandles) {
    let Some(counter) = &node.configured_counter else { return };
    let send = async {
        loop {
            match counter.send_next(&node, &writer).await {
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
        loop {
            // `keep_connected` reports an outage.
            let _ = counter.copy_disputes(&node, &writer).await;
            sleep(POLL_EVERY).await;
        }
    };
    tokio::select! {
        () = node.shutdown.begun() => {}
        () = send => {}
        () = copy => {}
    }
}

impl Counter {
    /// Waits until the counter has everything that is queued now. Only a leader may call this.
    pub(crate) async fn flush(&self, node: &ReadContext) -> Result<(), Status> {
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
        waited.unwrap_or_else(|_| {
            Err(unavailable("earlier writes are still being sent to the counter"))
        })
    }

    /// Gives a write the time of a check to arrive, so that the next check normally counts it.
    pub(crate) async fn flush_briefly(&self, node: &ReadContext) {
        if self.sent.borrow().is_ok() {
            let _ = timeout(self.config.timeout(), self.flush(node)).await;
        }
    }

    /// Brings the queue of disputes up to date.
    pub(crate) async fn copy_disputes(
        &self,
        node: &ReadContext,
        writer: &WriterHandle,
    ) -> Result<(), Status> {
        let _copying = self.copying_disputes.lock().await;
        let listed = self.list(node, Of::Disputed(true), Vec::new(), MAX_DISPUTE_PAGES).await?;
        let mut open: Vec<_> =
            listed.entries.iter().filter_map(|it| self.dispute_row(node.me, it)).collect();
        open.sort_by_key(|it| (it.deadline, it.subject.clone(), it.flag.clone()));
        let store = node.store.clone();
        if read_for_stream(move || counter_disputes(&store)).await?.values().ne(&open) {
            writer.commit(Input::CounterDisputes(open)).await.map_err(|_| shutting_down())?;
        }
        Ok(())
    }

    fn dispute_row(&self, member: MemberId, entry: &Entry) -> Option<DisputeRow> {
        let dispute = entry.dispute.as_ref()?;
        Some(DisputeRow {
            subject: self.key.open(member, entry)?.subject.0.to_vec(),
            issuer: member.to_string(),
            since: dispute.since,
            deadline: dispute.deadline,
            flag: entry.id.clone(),
            entry: entry.encode_to_vec(),
            ..DisputeRow::default()
        })
    }

    /// Sends the oldest items. Returns whether there were any.
    async fn send_next(
        self: &Arc<Self>,
        node: &ReadContext,
        writer: &WriterHandle,
    ) -> Result<bool, Status> {
        let (this, reader) = (self.clone(), node.clone());
        let (last, operations) = read_for_stream(move || this.next_operations(&reader)).await?;
        for operation in operations.iter().flatten() {
            while !self.call(node, operation.clone()).await?.next.is_empty() {}
        }
        self.sent.send_modify(|it| *it = Ok(last));
        if operations.is_some() {
            writer.commit(Input::SentToCounter(last)).await.map_err(|_| shutting_down())?;
        }
        Ok(operations.is_some())
    }

    /// The number of the last item in the next batch, and its operations unless the outbox is empty. Blocks.
    fn next_operations(
        &self,
        node: &ReadContext,
    ) -> Result<(u64, Option<Vec<Operation>>), LedgerError> {
        let (store, outbox) = (&node.store, OutboxRow::read(&node.store)?);
        let (mut last, mut updates, mut undo) = (outbox.sent, Vec::new(), None);
        while last < outbox.last && updates.len() < MAX_BATCH && undo.is_none() {
            last += 1;
            let item = row::<OutboxItem>(store, &OutboxItem::key(last))?.unwrap_or_default();
            updates.extend(item.update.as_deref().and_then(|it| Update::decode(it).ok()));
            if let Some(loan) =
                item.loan.as_ref().map(|key| row::<LoanRow>(store, key)).transpose()?.flatten()
            {
                updates.push(Update {
                    id: Vec::new(),
                    action: Some(Action::Loan(self.loan(node.me, &loan, &item))),
                });
            }
            if let Some(number) = &item.disowned {
                let ids = ActivityKind::ALL
                    .iter()
                    .flat_map(|kind| self.key.ids(node.me, *kind, number, stored(&item.tags)));
                updates.extend(ids.map(|id| Update {
                    id,
                    action: Some(Action::Close(v1::WithdrawCause::DisputeUpheld.into())),
                }));
            }
            undo = item.undo.map(|id| ImportRow::find(store, id)).transpose()?.flatten();
        }
        let undo = undo.map(|it| undo_of(&it, store)).transpose()?;
        let puts = updates.chunks(MAX_BATCH).map(|it| Operation::Put(Put { updates: it.to_vec() }));
        Ok((last, (last > outbox.sent).then(|| puts.chain(undo.map(Operation::Undo)).collect())))
    }

    fn loan(&self, member: MemberId, row: &LoanRow, item: &OutboxItem) -> Loan {
        let (CountedLoan { borrower, granted_at, has_run, end, has_defaulted }, kind) =
            (row.counted(), ActivityKind::Granted);
        let shared = borrower.first().zip(granted_at).and_then(|(preferred, observed_at)| {
            let (subject, id_type, case_ref) =
                (preferred.current, preferred.id_type?, row.number.clone());
            Some(self.key.draft(
                member,
                &Activity { subject, id_type, kind, observed_at, case_ref, journey: None },
                &borrower,
                "",
            ))
        });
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
            as_of: row.latest.as_of,
            overrules: item.overrules,
            is_correction: item.is_correction,
            end: end.map(v1::WithdrawCause::from).unwrap_or_default().into(),
            has_run,
            has_defaulted,
        }
    }
}

fn stored(tags: &[Vec<u8>]) -> impl Iterator<Item = SubjectTag> {
    tags.iter().filter_map(|it| SubjectTag::from_slice(it))
}
