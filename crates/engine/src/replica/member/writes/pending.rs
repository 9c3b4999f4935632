//! The life of a change that waits for a second person.

use interlock_record::{Digest, Measure, Statement, Time};
use interlock_types::effects::EffectRow;

use super::trial::TrialWrite;
use super::{BACK_OFF, Outcome, WriteExecutor};
use crate::ledger::rows::{ChangeRow, PendingChangeRow, RequestRow};
use crate::ledger::{Column, Result};
use crate::local::{
    APPROVAL_LIFETIME, ActionError, ActionOutcome, Actor, DISPUTE_TIMEOUT, MAX_PENDING_APPROVALS,
    tag_bytes,
};
use crate::replica::member::acts::{self, audit_answer, remember_unapproved};
use crate::replica::replication::erasure::purge;
use crate::replica::step::idempotency::PriorRequest;
use crate::replica::step::interface::{
    ActRequest, Action, IdempotencyKey, PublishRefused, Repeated, Write, WriteMode, WriteOutcome,
};
use crate::replica::step::work::Work;

const GRANTED: &str = "APPROVAL_GRANTED";

/// The pending change that a write approves or rejects.
pub(super) fn answered_by(write: &Write, work: &Work<'_>) -> Result<Option<PendingChangeRow>> {
    let Write::Action {
        action: Action::Approve(id) | Action::Reject(id),
        ..
    } = write
    else {
        return Ok(None);
    };
    PendingChangeRow::find(&work.draft, *id, work.now)
}

/// Whether a retry of a pending recall restores flags, although the request restores none. The
/// idempotency key cannot show that, because a retry after the approval finds nothing left to restore.
pub(super) fn adds_restore(write: &Write, id: u64, work: &Work<'_>) -> Result<bool> {
    let stored = PendingChangeRow::find(&work.draft, id, work.now)?
        .and_then(|it| Statement::reread(&it.change.drafts.last()?.statement));
    Ok(write.restores_flags() && matches!(stored, Some(Statement::Recall(_))))
}

impl WriteExecutor<'_, '_> {
    /// Holds a write for approval, unless its trial shows that it would not be applied whole.
    pub(super) fn request_approval(
        &mut self,
        write: &Write,
        author: &Actor,
        key: Option<IdempotencyKey>,
        trial: &TrialWrite,
    ) -> Result<ActionError> {
        // A node that cannot sign may lack the records that statements refer to.
        let behind = match write {
            Write::Statements { .. } => self.signing_refusal(trial),
            _ => None,
        };
        if let Some(refused) = behind.or_else(|| trial.refusal()) {
            return Ok(refused);
        }
        let answer = self.hold(write, author, key, trial.count.effect.people.clone())?;
        if let ActionError::Pending(id) = answer {
            self.link_request(id, write, trial)?;
        }
        Ok(answer)
    }

    /// Links a request to everyone whom it names or affects, except a borrower who is to be erased.
    fn link_request(&mut self, id: u64, write: &Write, trial: &TrialWrite) -> Result<()> {
        let mut tags = trial.count.affected.clone();
        tags.extend(self.subjects(write)?);
        if write.name() == "ERASE" {
            Ok(())
        } else {
            self.link(id, tags.iter().map(|it| it.0))
        }
    }

    /// Stores a request for approval in place of applying a change.
    pub(super) fn hold(
        &mut self,
        change: &Write,
        author: &Actor,
        request: Option<IdempotencyKey>,
        effect: EffectRow,
    ) -> Result<ActionError> {
        let now = self.work.now;
        // Records can be dated slightly ahead of the clock.
        let last = self
            .feeds
            .heads
            .state(self.feeds.own)
            .time
            .map_or(now, |it| it.max(now));
        let signed_until = Time::from_micros(last.micros() + 1).unwrap_or(last);
        let stored = match ChangeRow::of(change, now, signed_until) {
            Ok(stored) => stored,
            Err(refused) => return Ok(refused.into()),
        };

        let pending = PendingChangeRow::pending(&self.work.draft, now)?;
        let basis = self.basis(change)?;
        // Loan reports and customers are retried without an idempotency key.
        for row in pending
            .iter()
            .filter(|it| request.is_none() && it.change == stored)
        {
            if row.basis == basis && self.work.author_of(row.id)?.person == author.person {
                return Ok(ActionError::Pending(row.id));
            }
        }
        if pending.len() >= MAX_PENDING_APPROVALS {
            return Ok(ActionError::TooManyPending);
        }

        let id = self.work.next_audit()?;
        let (subject, mut detail) = self.describe(change)?;
        detail.facts.approval = Some(id);
        detail.facts.effect = Some(effect);
        self.work
            .append_audit(author, "APPROVAL_REQUESTED", subject, detail)?;

        // With a key, a change whose signature was lost is not signed twice.
        let request = request
            .unwrap_or_else(|| IdempotencyKey::new(format!("\0approval/{id}"), Digest([0; 32])));
        remember_unapproved(&request, id, false, self.work);

        let is_dispute = matches!(change, Write::Statements { drafts, .. }
            if drafts.iter().all(|it| matches!(it.statement, Statement::Dispute(_))));
        let row = PendingChangeRow {
            id,
            change: stored,
            due_at: now
                .plus(if is_dispute {
                    DISPUTE_TIMEOUT
                } else {
                    APPROVAL_LIFETIME
                })
                .micros(),
            is_dispute,
            basis,
            granted: None,
            request_key: request.stored_key().to_owned(),
            request_digest: request.digest.to_vec(),
            tags: tag_bytes(&self.subjects(change)?),
        };

        self.work.draft.put(PendingChangeRow::key(id), &row);
        // The new request may be due before the cached time.
        self.timers.pending = None;
        Ok(ActionError::Pending(id))
    }

    /// Approves or rejects a pending change. One that cannot be applied stays pending.
    pub(crate) fn answer(
        &mut self,
        row: &PendingChangeRow,
        answer: ActRequest,
    ) -> Outcome<ActionOutcome> {
        let ActRequest {
            action,
            person,
            token,
            request,
        } = answer;
        if !matches!(
            PriorRequest::of(request.as_ref(), &self.work.draft)?,
            PriorRequest::None
        ) {
            return Ok(Err(ActionError::KeyReused));
        }

        let audit = match action {
            Action::Reject(_) if row.granted.is_some() => Err(ActionError::NotPending(row.id)),
            Action::Reject(_) => Ok(self.discard(row, "APPROVAL_REJECTED", &person)?),
            _ => self.approve(row, &person, token.as_deref())?,
        };
        Ok(audit.map(|audit| {
            acts::remember_audited(request, audit, self.work);
            ActionOutcome {
                audit,
                applied: Measure::None,
                repeated: Repeated::No,
            }
        }))
    }

    /// Returns the number of the audit entry.
    fn approve(
        &mut self,
        row: &PendingChangeRow,
        person: &Actor,
        token: Option<&str>,
    ) -> Outcome<u64> {
        if let Err(refused) = acts::check_approver(
            row.id,
            &self.work.author_of(row.id)?,
            (person, token),
            self.decisions,
        ) {
            return Ok(Err(refused));
        }

        let result = self.apply_pending(row)?;
        let audit = match &result {
            Ok(()) => self.close(row, GRANTED, person)?,
            // The signer may have signed it, so the approval stands and the node keeps trying.
            Err(ActionError::Publish(PublishRefused::SignerFailed(_))) if row.granted.is_none() => {
                let audit = audit_answer(row.id, GRANTED, person, self.work)?;
                let granted = PendingChangeRow {
                    granted: Some(audit),
                    due_at: self.work.now.micros(),
                    ..row.clone()
                };
                self.work.draft.put(PendingChangeRow::key(row.id), &granted);
                self.timers.pending = None;
                audit
            }
            Err(refused) => return Ok(Err(refused.clone())),
        };

        if token.is_none() {
            let subject = self.work.read_audit(audit)?.and_then(|it| it.subject());
            acts::audit_bypass(person, subject, audit, self.work)?;
        }
        Ok(result.map(|()| audit))
    }

    /// Signs the disputes that nobody has answered in time and the changes that lack only a signature,
    /// and expires other requests.
    pub(super) fn end_due_requests(&mut self) -> Result<()> {
        use PublishRefused::{NoSuchDispute, NotReady, NotSigning, SignerFailed};
        let horizon = self.work.horizon();
        if self.timers.pending.is_some_and(|next| horizon < next) {
            return Ok(());
        }

        let mut next = Time::MAX;
        let node = Actor::node();
        let mut may_sign = true;
        for row in PendingChangeRow::pending(&self.work.draft, Time::MIN)? {
            if horizon.micros() < row.due_at {
                next = next.min(Time::from_micros(row.due_at).unwrap_or(next));
            } else if !row.is_dispute && row.granted.is_none() {
                self.close(&row, "APPROVAL_EXPIRED", &node)?;
            } else if !self.can_sign() {
                next = horizon;
            } else if may_sign {
                let act = if row.granted.is_some() {
                    GRANTED
                } else {
                    "APPROVAL_TIMED_OUT"
                };
                self.catch_up()?;
                match self.apply_pending(&row)? {
                    Ok(()) => _ = self.close(&row, act, &node)?,
                    // Each attempt may stall the writer.
                    Err(ActionError::Publish(NotSigning(_) | NotReady(_) | SignerFailed(_))) => {
                        may_sign = false;
                        next = next.min(horizon.plus(BACK_OFF));
                    }
                    // Another dispute is in its way for now. The alert keeps firing meanwhile.
                    Err(ActionError::Publish(NoSuchDispute { .. })) if row.is_dispute => {
                        next = next.min(horizon.plus(BACK_OFF));
                    }
                    Err(_) => _ = self.discard(&row, "APPROVAL_DROPPED", &node)?,
                }
            }
        }

        self.timers.pending = Some(next);
        Ok(())
    }

    /// Applies a pending change in its requester's name.
    fn apply_pending(&mut self, row: &PendingChangeRow) -> Outcome<()> {
        let requester = self.work.author_of(row.id)?;
        let request = request_of(row);
        let stored = self
            .work
            .draft
            .row::<RequestRow>(row.request_key.as_bytes())?;
        // An earlier attempt has succeeded after all, because its lost signature has arrived.
        if stored.is_some_and(|it| it.unapproved.is_none()) {
            return Ok(Ok(()));
        }

        let change = self.seed().and_then(|seed| {
            row.change
                .change(row.id, requester.clone(), seed)
                .ok_or(ActionError::NotPending(row.id))
        });
        let change = match change {
            Ok(change) => change,
            Err(refused) => return Ok(Err(refused)),
        };

        // Before the signer failed, the approved batch itself may have changed some of its loans.
        let is_begun = row.granted.is_some() && row.change.reports.len() > 1;
        let is_outdated = !is_begun && self.basis(&change)? != row.basis;
        let trial = self.trial(change.clone(), &requester, WriteMode::Preview, None)?;
        // Someone else has made the same change meanwhile, so there is nothing to overwrite.
        let is_moot = matches!(change, Write::Loans(_) | Write::Customers(_))
            && trial.count.effect.people.no_effect
            && trial.refusal().is_none();
        if is_outdated && !is_moot {
            return Ok(Err(ActionError::Outdated(row.id)));
        }
        if let Some(refused) = trial.refusal() {
            return Ok(Err(self.signing_refusal(&trial).unwrap_or(refused)));
        }

        self.link_request(row.id, &change, &trial)?;
        let is_recall = change.name() == "RECALL";
        // The context is set here too, because a dispute that has timed out has no approval that would set it.
        let context = &mut self.work.draft.audit_context;
        let outer = context.clone();
        context.approval = Some(row.id);
        context.effect.get_or_insert(trial.count.effect.people);

        // With this row, the write would count as a retry. It is stored again if the write fails.
        self.work.draft.remove(Column::Requests, &row.request_key);
        let result = self.apply(change, &requester, Some(request.clone()))?;
        self.work.draft.audit_context = outer;

        match &result {
            Ok(WriteOutcome::Statements(published)) if is_recall => {
                self.link(row.id, published.statements.iter().map(|it| it.0))?;
            }
            Ok(_) => {}
            Err(_) => remember_unapproved(&request, row.id, false, self.work),
        }
        Ok(result.map(drop))
    }

    /// Closes a request so that a retry finds it rejected.
    fn discard(&mut self, row: &PendingChangeRow, act: &str, person: &Actor) -> Result<u64> {
        remember_unapproved(&request_of(row), row.id, true, self.work);
        self.close(row, act, person)
    }

    /// Removes a request, and returns the number of the audit entry that says why.
    fn close(&mut self, row: &PendingChangeRow, act: &str, person: &Actor) -> Result<u64> {
        let key = PendingChangeRow::key(row.id);
        // The row has the content of statements or loans, which may have to be erased later.
        if !row.change.drafts.is_empty()
            || !row.change.reports.is_empty()
            || row.change.counter.is_some()
        {
            purge(Column::Meta, &key, self.work);
        }
        self.work.draft.remove(Column::Meta, key);
        let audit = match row.granted {
            Some(audit) if act == GRANTED => audit,
            _ => audit_answer(row.id, act, person, self.work)?,
        };
        if let Some(import) = row.change.import {
            self.answer_import(import, audit, act == GRANTED)?;
        }
        Ok(audit)
    }
}

fn request_of(row: &PendingChangeRow) -> IdempotencyKey {
    let digest = Digest::from_slice(&row.request_digest).unwrap_or(Digest([0; 32]));
    IdempotencyKey::new(row.request_key.clone(), digest)
}
