//! Accepts a call's changes of entries at the counter. Like statements, they are audited, counted for
//! their import and remembered under their idempotency key, in the step that queues them.

use std::collections::BTreeSet;

use interlock_record::{StatementId, SubjectTag};

use super::{Executor, Outcome};
use crate::ledger::rows::{CounterWrite, CounterWriteItem, OutboxItem};
use crate::ledger::{LedgerError, loan_key};
use crate::local::{Actor, AuditEntry, append_audit};
use crate::replica::member::loans::{keep_upheld, withdraw_consent};
use crate::replica::member::outbox::enqueue;
use crate::replica::publish::reader;
use crate::replica::step::idempotency::{PriorRequest, remember};
use crate::replica::step::interface::{
    IdempotencyKey, NoEffect, Published, Repeated, StatementOutcome, WriteOutcome,
};

impl Executor<'_, '_> {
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
        let (mut statements, mut outcomes, mut audited) = (Vec::new(), Vec::new(), BTreeSet::new());
        for item in &write.items {
            if item.update.is_some() {
                enqueue(
                    &OutboxItem { update: item.update.clone(), ..OutboxItem::default() },
                    self.work,
                )?;
            }
            self.note_in_loan(write, item)?;
            // A person answers for each borrower. Other callers get one entry for the call.
            if write.is_audited
                && !item.detail.is_empty()
                && audited.insert(author.person.as_ref().map(|_| &item.subject))
            {
                let subject =
                    SubjectTag::from_slice(&item.subject).filter(|_| write.act != "ERASE");
                let entry = AuditEntry {
                    person: author,
                    act: &write.act,
                    subject,
                    detail: item.detail.clone().into(),
                };
                append_audit(&mut self.work.draft, now, entry)?;
            }
            let stands = StatementId::from_slice(&item.id);
            if let Some(case_ref) = item.deleted_application.as_deref()
                && let Some(application) = SubjectTag::from_slice(&item.subject).zip(stands)
            {
                self.feeds.erasures.checks.delete_application(
                    application,
                    Some(case_ref),
                    self.work,
                )?;
            }
            let why = if write.closes { NoEffect::TakenBack } else { NoEffect::Recorded };
            statements.push(stands.unwrap_or(StatementId([0; 32])));
            outcomes.push(if item.is_repeat {
                StatementOutcome::NoEffect { why, stands }
            } else {
                StatementOutcome::InEffect
            });
        }
        if let Some(import) = &mut self.work.import {
            import.is_at_counter = true;
        }
        let unknown = request.as_ref().map(|it| it.unknown.clone()).unwrap_or_default();
        let published = Published {
            statements,
            outcomes,
            unknown,
            time: now,
            sequence: 0,
            repeated: Repeated::No,
        };
        remember(request, &published, &mut self.work.draft);
        Ok(Ok(WriteOutcome::Statements(published)))
    }

    /// Later reports must respect a closed entry and an upheld dispute, which the feed does not show.
    fn note_in_loan(
        &mut self,
        write: &CounterWrite,
        item: &CounterWriteItem,
    ) -> Result<(), LedgerError> {
        let Some(number) = item.loan.as_ref().filter(|_| !item.is_repeat) else { return Ok(()) };
        if let Some(tag) = write.upholds_until.and(SubjectTag::from_slice(&item.subject)) {
            keep_upheld(number, tag, self.work);
        }
        if let Some(tag) = SubjectTag::from_slice(&item.subject).filter(|_| write.withdraws_consent)
        {
            withdraw_consent(number, tag, self.work);
        }
        let (row, now) =
            (reader(self.feeds, self.work).loan_row(number)?, Some(self.work.now.micros()));
        if let Some(mut row) =
            row.filter(|row| row.identifiers.iter().any(|it| it.tags.contains(&item.subject)))
        {
            row.upheld_at = row.upheld_at.max(write.upholds_until.and(now));
            if let Some(counted) = row.counted.as_mut().filter(|_| write.closes) {
                counted.closed_at = now;
                counted.is_unshared |= write.withdraws_consent;
            }
            self.work.draft.put(loan_key(number), &row);
        }
        Ok(())
    }
}
