//! Signing packed statements, and recovering when a signature is lost.
//!
//! A signer with a memory signs the same header again, but never another header with the same
//! sequence number. So when it was asked and no signature came back, the record is kept as it was,
//! and is the first to be signed next time. Its callers were told that the outcome is unknown; a
//! retry with the same idempotency key finds the result. With such a signer the record is on disk
//! before the signer is asked, so that this also holds after a crash.

mod pending;

use std::collections::VecDeque;
use std::sync::Arc;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{
    FeedHead, NotSigned, SealContext, SealError, SigningFailed, Statement, TAG_SCHEME, Time,
    UnsignedRecord, VerifiedRecord, statement_id,
};
use interlock_types::audit::AuditFacts;
use interlock_types::claims::SignedHead;

use crate::ledger::Result;
use crate::replica::publish::activity_cases::{SealedCases, flag_cases};
use crate::replica::publish::attestation::Attestation;
use crate::replica::publish::pack::{Caller, Pack, split_into_bodies};
use crate::replica::publish::skip::merged;
use crate::replica::publish::{Publisher, SaltedStatement};
use crate::replica::replication::accept::{Acceptance, Feeds};
use crate::replica::step::idempotency::remember;
use crate::replica::step::interface::{
    Effect, IdempotencyKey, PublishRefused, Published, Repeated, StatementOutcome,
};
use crate::replica::step::work::Work;

/// The records being signed for some callers. Either all of them are accepted, or none.
#[derive(Debug)]
struct SigningBatch {
    callers: Vec<Caller>,
    /// The case numbers to store with its statements.
    cases: SealedCases,
    /// The feed's head after the records in `sealed`.
    head: FeedHead,
    sealed: Vec<VerifiedRecord>,
    rest: VecDeque<Vec<SaltedStatement>>,
}

/// A record that the signer may have signed without the signature reaching this node, and the rest
/// of its batch.
#[derive(Debug)]
pub(crate) struct PendingSignature {
    record: UnsignedRecord,
    pub(super) why: SigningFailed,
    batch: SigningBatch,
    /// The batch's entries for the audit log.
    attestations: Vec<Attestation>,
    /// The effect and the approval for those entries.
    context: AuditFacts,
}

impl PendingSignature {
    /// Whether the batch still extends the feed that ends in `head`.
    fn follows(&self, head: Option<&FeedHead>) -> bool {
        let first = self
            .batch
            .sealed
            .first()
            .map_or(self.record.header(), |it| it.header());
        first.previous == head.and_then(|head| head.id)
    }
}

impl Publisher {
    /// Signs and accepts a pack, and answers its callers.
    pub(crate) fn sign_pack(
        &mut self,
        pack: Pack,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if pack.callers.is_empty() {
            return Ok(());
        }
        if let Some(pending) = &self.pending {
            refuse_callers(
                &pack.callers,
                &PublishRefused::SignerFailed(pending.why.clone()),
                work,
            );
            return Ok(());
        }
        let batch = SigningBatch {
            callers: pack.callers,
            cases: pack.cases,
            head: feeds.heads.state(feeds.own),
            sealed: Vec::new(),
            rest: split_into_bodies(pack.statements, &pack.atomic).into(),
        };
        self.sign_batch(batch, None, feeds, work)
    }

    /// Requests a lost signature again.
    pub(crate) fn retry_pending(&mut self, feeds: &mut Feeds, work: &mut Work<'_>) -> Result<()> {
        if self.not_signing(feeds, work.now).is_some() {
            return Ok(());
        }
        // If the feed has grown meanwhile, the record was signed and came back through other
        // members, or another one took its place: there is nothing left to sign.
        let head = feeds.heads.get(feeds.own);
        let Some(pending) = self.pending.take().filter(|pending| pending.follows(head)) else {
            return Ok(());
        };
        let PendingSignature {
            record,
            batch,
            attestations,
            context,
            ..
        } = pending;
        // The batch is audited on its own, because it is no part of the write that resumes it.
        let current = std::mem::replace(&mut self.attestations, attestations);
        let context = std::mem::replace(&mut work.draft.audit_context, context);
        self.sign_batch(batch, Some(record), feeds, work)?;
        self.audit_attestations(work)?;
        self.attestations = current;
        work.draft.audit_context = context;
        Ok(())
    }

    /// Signs the batch record by record, starting with `pending`, for which the signer was asked
    /// before.
    fn sign_batch(
        &mut self,
        mut batch: SigningBatch,
        mut pending: Option<UnsignedRecord>,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let mut may_be_signed = pending.is_some();
        loop {
            let next = pending
                .take()
                .map(Ok)
                .or_else(|| next_unsigned(&mut batch, feeds, work.now));
            let record = match next {
                None => {
                    accept_signed(batch, feeds, work)?;
                    self.gate.confirm_head();
                    // A signer that remembers what it signed may serve several processes.
                    if self.signer.pending_request().is_none()
                        && let Some(head) = work.signed
                    {
                        self.key_use.signed(head);
                    }
                    return Ok(());
                }
                Some(Ok(record)) => record,
                Some(Err(error)) => {
                    refuse_callers(&batch.callers, &error.into(), work);
                    return Ok(());
                }
            };

            match self.sign(record, &batch, &work.draft.audit_context) {
                Ok(record) => {
                    // The signer has recorded this one: the next must follow it.
                    may_be_signed = true;
                    batch.head = batch
                        .head
                        .next(&record)
                        .expect("it was made for this very head");
                    batch.sealed.push(record);
                }
                Err(NotSigned { record, why }) => {
                    refuse_callers(
                        &batch.callers,
                        &PublishRefused::SignerFailed(why.clone()),
                        work,
                    );

                    may_be_signed |= why.may_have_signed();
                    // The signer may remember a record of this batch, and would then refuse any other with
                    // the same sequence number.
                    if may_be_signed && !matches!(why, SigningFailed::Refused(_)) {
                        let attestations = self.take_attestations_of(&batch.callers);
                        self.pending = Some(PendingSignature {
                            record: *record,
                            why,
                            batch,
                            attestations,
                            context: work.draft.audit_context.clone(),
                        });
                    } else if let Some(request) = self.signer.pending_request() {
                        // The batch is abandoned: clear the signer's file, so that it is not
                        // resumed after a restart. If the disk refuses this write, the next commit
                        // fails and ends the node.
                        let _ = request.save(&[]);
                    }
                    return Ok(());
                }
            }
        }
    }

    /// Signs a record. With a signer that has a memory, the batch is stored first, so that it can
    /// be resumed.
    fn sign(
        &self,
        record: UnsignedRecord,
        batch: &SigningBatch,
        context: &AuditFacts,
    ) -> Result<VerifiedRecord, NotSigned> {
        if let Some(request) = self.signer.pending_request()
            && let Err(why) = request.save(&batch.write(&record, &self.attestations, context))
        {
            return Err(NotSigned {
                record: Box::new(record),
                why,
            });
        }
        record.sign(&*self.signer)
    }
}

/// Builds the next record of a batch.
fn next_unsigned(
    batch: &mut SigningBatch,
    feeds: &Feeds,
    now: Time,
) -> Option<Result<UnsignedRecord, SealError>> {
    let body = batch.rest.pop_front()?;
    let head = &batch.head;
    let after_last = head
        .time
        .and_then(|last| Time::from_micros(last.micros() + 1));
    let context = SealContext {
        consortium: feeds.charters.consortium(),
        feed: feeds.own,
        time: after_last.map_or(now, |earliest| now.max(earliest)),
        // Never lower than in the last record: a charter fork may have taken a version back.
        charter_version: feeds.charters.newest().version.max(head.charter_version),
        tag_scheme: TAG_SCHEME,
        pepper_epoch: feeds.charters.at(now).pepper_epoch,
    };
    Some(UnsignedRecord::new(head, context, body))
}

/// Accepts the signed records, and answers the callers.
fn accept_signed(batch: SigningBatch, feeds: &mut Feeds, work: &mut Work<'_>) -> Result<()> {
    let mut places = Vec::new();
    for record in &batch.sealed {
        let head = feeds.heads.state(feeds.own);
        let next = head.next(record).expect("it was sealed on this very head");
        let cases = flag_cases(record, &batch.cases);
        let Acceptance { held, day_before } = feeds.accept_record(record, next, cases, work)?;

        work.signed = Some(SignedHead {
            sequence: record.header().sequence,
            id: record.id(),
        });

        let limits = feeds.charters.limits_at(record.header().time);
        for (index, entry) in (0..).zip(&record.signed().body) {
            let id = statement_id(&record.id(), index);
            let outcome = if day_before + u64::from(index) >= limits.statements_a_day {
                StatementOutcome::OverDailyLimit
            } else if held && entry.statement().is_some_and(Statement::is_flag_bytes) {
                StatementOutcome::Held
            } else {
                StatementOutcome::InEffect
            };
            places.push(((id, outcome), record.header()));
        }

        work.effects
            .push(Effect::Push(Arc::new(record.signed().encode())));
    }

    let mut places = places.into_iter();
    for caller in batch.callers {
        let own: Vec<_> = places.by_ref().take(caller.statements).collect();
        let Some((_, last)) = own.last() else {
            continue;
        };
        let time = last.time;
        let sequence = last.sequence;

        let written = own.into_iter().map(|(written, _)| written).collect();
        let (statements, outcomes) = merged(written, &caller.skipped);
        let unknown = IdempotencyKey::unknown(caller.request.as_ref());
        let published = Published {
            statements,
            outcomes,
            unknown,
            time,
            sequence,
            repeated: Repeated::No,
        };

        let request = if mutated(Mutant::RequestForgotten) {
            None
        } else {
            caller.request
        };
        remember(request, &published, &mut work.draft);
        work.published.insert(caller.number, Ok(published));
    }
    Ok(())
}

/// Answers callers that nothing was written. For callers of a resumed batch this has no effect:
/// they have their answer.
fn refuse_callers(callers: &[Caller], why: &PublishRefused, work: &mut Work<'_>) {
    for caller in callers {
        let result = Err(why.clone());
        work.published.insert(caller.number, result);
    }
}
