//! Accepts a call's changes of entries at the counter. Like statements, they are audited, counted for
//! their import and remembered under their idempotency key, in the step that queues them.

use std::collections::BTreeSet;

use interlock_record::{DisputeGround, EraseGround, StatementId, SubjectTag, WithdrawCause};
use prost::Message as _;

use super::{Outcome, WriteExecutor};
use crate::ledger::rows::{CopyKey, CounterWrite, CounterWriteItem, QueuedUpdate, QueuedWrite};
use crate::ledger::{Column, Result, loan_key};
use crate::local::Actor;
use crate::replica::member::loans::{bar_loan, keep_upheld, note_entry_erasure};
use crate::replica::member::outbox::deferred::defer;
use crate::replica::member::outbox::enqueue;
use crate::replica::publish::withdrawal;
use crate::replica::step::idempotency::{PriorRequest, remember};
use crate::replica::step::interface::{
    IdempotencyKey, NoEffect, Published, Repeated, SaltedDraft, StatementOutcome, WriteOutcome,
};

impl WriteExecutor<'_, '_> {
    /// Accepts a write: queues its items, audits them, and answers as if they were statements.
    pub(super) fn queue_for_counter(
        &mut self,
        write: &CounterWrite,
        author: &Actor,
        request: Option<IdempotencyKey>,
    ) -> Outcome {
        let now = self.work.now;
        if let PriorRequest::Done(row) = PriorRequest::of(request.as_ref(), &self.work.draft)? {
            return Ok(Ok(WriteOutcome::Statements(Published::earlier(&row, now))));
        }
        if let Err(refused) = self.withdraw_from_feed(write)? {
            return Ok(Err(refused));
        }

        let mut audited = BTreeSet::new();
        for item in &write.items {
            self.queue_counter_item(write, item)?;
            self.note_deletion(write, item)?;

            // A person is accountable for each borrower. Other callers get one entry for the call.
            let audit_scope = author.person.is_some().then_some(&item.subject);
            if write.is_audited && !item.detail.is_empty() && audited.insert(audit_scope) {
                // The entry of an erasure does not name the borrower.
                let subject = if write.act == CounterWrite::ERASE {
                    None
                } else {
                    SubjectTag::from_slice(&item.subject)
                };
                self.work
                    .append_audit(author, &write.act, subject, item.detail.clone().into())?;
            }
        }
        if let Some(import) = &mut self.work.import {
            import.is_at_counter = true;
        }

        let (statements, outcomes) = write
            .items
            .iter()
            .map(|item| item_outcome(write, item))
            .unzip();

        let published = Published {
            statements,
            outcomes,
            unknown: request.as_ref().map_or_default(|it| it.unknown.clone()),
            time: now,
            sequence: 0,
            repeated: Repeated::No,
        };
        remember(request, &published, &mut self.work.draft);
        Ok(Ok(WriteOutcome::Statements(published)))
    }

    /// Puts an item's update into the outbox and notes it in its loan's row, unless it is deferred.
    fn queue_counter_item(&mut self, write: &CounterWrite, item: &CounterWriteItem) -> Result<()> {
        if defer(write, item, self.work)? {
            return Ok(());
        }

        if let Some(update) = item.update.clone() {
            // A later check of a closed application must wait until this update has been sent.
            let is_barrier = write.closes && item.loan.is_none();
            let entry = if is_barrier {
                item.id.clone()
            } else {
                Vec::new()
            };
            let update = QueuedUpdate {
                update,
                entry,
                ..QueuedUpdate::default()
            };
            enqueue(QueuedWrite::Update(update), self.work)?;
        }
        self.note_in_loan(write, item)
    }

    /// Withdraws the flags of a loan that turns out not to be the borrower's, and the feed's copies
    /// of erased entries.
    fn withdraw_from_feed(&mut self, write: &CounterWrite) -> Outcome<()> {
        let mut statements = self.reader().disowned_at_counter(write)?;
        let copies = write.items.iter().flat_map(|it| &it.feed_copies);
        let copies = copies.filter_map(|id| StatementId::from_slice(id));
        // Only a withdrawal as an error also removes an activity from the borrower's history.
        statements.extend(copies.map(|id| withdrawal(id, WithdrawCause::Error)));
        if statements.is_empty() {
            return Ok(Ok(()));
        }

        let mut seed = match self.seed() {
            Ok(seed) => seed,
            Err(refused) => return Ok(Err(refused)),
        };
        let draft = |statement| SaltedDraft::new(seed.bytes(), statement);
        let request =
            self.publish_request(statements.into_iter().map(draft).collect(), None, None)?;
        Ok(self.publish(vec![request])?.remove(0).map(drop))
    }

    /// Removes the checks of a deleted application or loan, and keeps an erased entry from being sent again.
    fn note_deletion(&mut self, write: &CounterWrite, item: &CounterWriteItem) -> Result<()> {
        let tag = SubjectTag::from_slice(&item.subject);
        let now = self.work.now.micros();
        if let Some(case_ref) = item.deleted_application.as_deref()
            && let Some(application) = tag.zip(StatementId::from_slice(&item.id))
        {
            self.feeds.erasures.checks.delete_application(
                application,
                Some(case_ref),
                self.work,
            )?;
        }

        // Only a close as a mistake cancels deferred updates.
        let deletes = write.act == CounterWrite::ERASE || (write.closes && item.cancels_deferred);
        if deletes && let Some((number, tag)) = item.loan.as_deref().zip(tag) {
            self.feeds
                .erasures
                .checks
                .delete_loan(number, tag, self.work)?;
        }

        if write.act == CounterWrite::ERASE {
            let key = CopyKey::Erasure.of(&item.id);
            self.work
                .draft
                .put_bytes(Column::Retention, key, now.encode_to_vec());
            if let Some((number, tag)) = item.loan.as_deref().zip(tag) {
                bar_loan(number, tag, now, self.work)?;
                if let Some(ground) = write.erase_ground.and_then(EraseGround::from_number) {
                    note_entry_erasure(number, tag, ground, self.work);
                }
            }
        }
        Ok(())
    }

    /// Notes a close or an upheld dispute for the loan's later reports, because the feed shows
    /// neither.
    fn note_in_loan(&mut self, write: &CounterWrite, item: &CounterWriteItem) -> Result<()> {
        if item.is_repeat {
            return Ok(());
        }
        let Some(number) = &item.loan else {
            return Ok(());
        };

        if let Some(tag) = write
            .upholds_until
            .and(SubjectTag::from_slice(&item.subject))
        {
            let ground = write.upheld_ground.and_then(DisputeGround::from_number);
            keep_upheld(number, tag, ground, self.work);
        }

        let row = self.reader().loan_row(number)?;
        let now = Some(self.work.now.micros());
        if let Some(mut row) = row
            && row.has_tag(&item.subject)
        {
            row.upheld_at = row.upheld_at.max(write.upholds_until.and(now));
            if write.closes
                && let Some(counted) = &mut row.counted
            {
                counted.closed_at = now.max(Some(row.latest.as_of));
                counted.sent = None;
                // This gives the tombstone the time of the close.
                if item.leaves_tombstone {
                    enqueue(QueuedWrite::loan(loan_key(number)), self.work)?;
                }
            }
            self.work.draft.put(loan_key(number), &row);
        }
        Ok(())
    }
}

/// The id and the outcome with which the response lists an item.
fn item_outcome(write: &CounterWrite, item: &CounterWriteItem) -> (StatementId, StatementOutcome) {
    let id = StatementId::from_slice(&item.id);
    let outcome = if item.is_repeat {
        let why = match (write.closes, item.is_erased) {
            (true, _) => NoEffect::TakenBack,
            (false, true) => NoEffect::Erased,
            (false, false) => NoEffect::Recorded,
        };
        StatementOutcome::NoEffect { why, stands: id }
    } else {
        StatementOutcome::InEffect
    };
    (id.unwrap_or(StatementId([0; 32])), outcome)
}
