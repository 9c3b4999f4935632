//! Simulated flags: this node keeps them for itself and never signs them.

use interlock_record::{Digest, Position, Reason, Statement, StatementId, SubjectTag};
use interlock_rules::evidence::PositionedStatement;

use crate::ledger::rows::{LocalRow, StatementRow};
use crate::ledger::{Column, Ledger, Result};
use crate::local::LocalSettings;
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::publish::check::CheckedRequest;
use crate::replica::publish::omissions::refused_flags;
use crate::replica::publish::routing::route;
use crate::replica::publish::skip::{self, SkippedStatement};
use crate::replica::publish::{PublishRequest, Publisher, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::idempotency::{PriorRequest, remember};
use crate::replica::step::interface::{
    IdempotencyKey, PublishRefused, Published, Repeated, SaltedDraft, StatementOutcome,
};
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// The most simulated flags of one subject; beyond that the oldest is dropped.
pub const MAX_SIMULATED_FLAGS: usize = 64;

impl Publisher {
    /// Handles requests with simulated flags, and returns those that are to be published.
    pub(crate) fn keep_simulated(
        &self,
        requests: Vec<PublishRequest>,
        feeds: &Feeds,
        settings: &LocalSettings,
        work: &mut Work<'_>,
    ) -> Result<Vec<PublishRequest>> {
        let mut to_publish = Vec::with_capacity(requests.len());
        for PublishRequest {
            number,
            mut drafts,
            request,
        } in requests
        {
            if let Some(flag) = withdrawn_flag(&drafts, work)? {
                let result = withdraw_simulated(flag, &drafts[0], request, work)?;
                work.published.insert(number, result);
                continue;
            }

            let simulated = |draft: &SaltedDraft| match &draft.statement {
                Statement::Flag(flag) => settings.simulates(flag.reason),
                _ => false,
            };
            match drafts.iter().position(|draft| !simulated(draft)) {
                None if !drafts.is_empty() => {
                    route(&mut drafts, reader(feeds, work))?;
                    let result = self.raise_simulated(&drafts, request, feeds, work)?;
                    work.published.insert(number, result);
                }
                Some(index) if drafts.iter().any(simulated) => {
                    let result = Err(PublishRefused::SimulatedApart { index });
                    work.published.insert(number, result);
                }
                _ => to_publish.push(PublishRequest {
                    number,
                    drafts,
                    request,
                }),
            }
        }
        Ok(to_publish)
    }

    pub(crate) fn raise_simulated(
        &self,
        drafts: &[SaltedDraft],
        request: Option<IdempotencyKey>,
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) -> Result<Result<Published, PublishRefused>> {
        let salted = match self.check(drafts, request.as_ref(), feeds, work)? {
            Ok(CheckedRequest::Sign(salted)) => salted,
            Ok(CheckedRequest::Repeated(published)) => return Ok(Ok(published)),
            Err(refused) => return Ok(Err(refused)),
        };

        let reader = reader(feeds, work);
        let mut refused = refused_flags(drafts, reader, |it| with_simulated(it, reader))?;
        for skipped in &mut refused {
            // `with_simulated` does not keep the ids of simulated flags.
            if let StatementOutcome::Refused { stands, .. } = &mut skipped.outcome {
                *stands = None;
            }
        }
        if !refused.is_empty() && refused.len() == drafts.len() {
            return Ok(Ok(skip::answer(&refused, request, work)?));
        }

        let mut ids = Vec::with_capacity(drafts.len());
        for (place, (draft, (salt, bytes))) in drafts.iter().zip(salted).enumerate() {
            let Statement::Flag(flag) = &draft.statement else {
                continue;
            };
            if refused.iter().any(|it| it.index == place) {
                continue;
            }

            let id = simulated_id(&salt, &bytes);
            let key = flag.subject.to_vec();
            let mut local = work.draft.row::<LocalRow>(&key)?.unwrap_or_default();
            let kept = &mut local.simulated_flags;
            let last = kept
                .last()
                .map(|last| StatementRow::from_bytes(Column::Local, last));
            let index = last
                .transpose()?
                .map_or(0, |last| last.position.index.wrapping_add(1));
            let position = Position {
                time: work.now,
                member: feeds.own.member,
                feed: feeds.own.number,
                // Sorts after every real statement of this instant.
                sequence: u64::MAX,
                index,
            };
            kept.push(StatementRow::new(position, id, &bytes, false, 0).to_bytes());
            if kept.len() > MAX_SIMULATED_FLAGS {
                kept.remove(0);
            }

            work.draft.put(key, &local);
            work.draft
                .put_subject(Column::Simulated, id.0, flag.subject);
            work.touched.insert(flag.subject);
            work.events
                .push(JournalEvent::Local(LocalEvent::SimulatedFlag {
                    id,
                    subject: flag.subject,
                }));
            ids.push(id);
        }
        Ok(Ok(local_answer(ids, &refused, request, work)))
    }
}

/// The evidence on a draft's borrower, as if the simulated flags had been signed.
fn with_simulated<'a>(draft: &SaltedDraft, reader: EvidenceReader<'a>) -> Result<History<'a>> {
    let mut history = reader.history(draft.tags())?;
    for on in &mut history.tags {
        let local = reader.local(on.tag)?;
        let mut flags = Vec::new();
        for bytes in &local.simulated_flags {
            flags.push(
                StatementRow::from_bytes(Column::Local, bytes)?
                    .placed()?
                    .statement,
            );
        }
        *on = on.with(flags);
    }
    Ok(history)
}

fn withdraw_simulated(
    flag: (StatementId, SubjectTag),
    draft: &SaltedDraft,
    request: Option<IdempotencyKey>,
    work: &mut Work<'_>,
) -> Result<Result<Published, PublishRefused>> {
    match PriorRequest::of(request.as_ref(), &work.draft)? {
        PriorRequest::None => {}
        PriorRequest::Done(row) => return Ok(Ok(Published::earlier(&row, work.now))),
        PriorRequest::KeyReused => return Ok(Err(PublishRefused::KeyReused)),
    }
    let (target, subject) = flag;
    drop_simulated(subject, work, |placed| placed.id == target)?;
    let id = simulated_id(&draft.salt, target.as_bytes());
    Ok(Ok(local_answer(vec![id], &[], request, work)))
}

/// Drops the simulated OVERDUE flags of a case.
pub(crate) fn drop_simulated_case(
    subject: SubjectTag,
    case: &str,
    work: &mut Work<'_>,
) -> Result<()> {
    drop_simulated(subject, work, |placed| {
        matches!(&placed.statement, Statement::Flag(flag)
            if flag.reason == Reason::Overdue && flag.case_ref.as_deref() == Some(case))
    })
}

fn drop_simulated(
    subject: SubjectTag,
    work: &mut Work<'_>,
    matches: impl Fn(&PositionedStatement) -> bool,
) -> Result<()> {
    let key = subject.to_vec();
    let Some(mut local) = work.draft.row::<LocalRow>(&key)? else {
        return Ok(());
    };
    for row in std::mem::take(&mut local.simulated_flags) {
        if !matches(&StatementRow::from_bytes(Column::Local, &row)?.placed()?) {
            local.simulated_flags.push(row);
        }
    }
    work.draft.put(key, &local);
    work.touched.insert(subject);
    Ok(())
}

/// The answer to a request that was handled here; a retry gets the same.
fn local_answer(
    ids: Vec<StatementId>,
    refused: &[SkippedStatement],
    request: Option<IdempotencyKey>,
    work: &mut Work<'_>,
) -> Published {
    let kept = ids.into_iter().map(|id| (id, StatementOutcome::InEffect));
    let (statements, outcomes) = skip::merged(kept.collect(), refused);
    let published = Published {
        outcomes,
        unknown: Vec::new(),
        statements,
        time: work.now,
        sequence: 0,
        repeated: Repeated::No,
    };
    remember(request, &published, &mut work.draft);
    published
}

/// The simulated flag that a request withdraws, if it is a single withdrawal of one.
fn withdrawn_flag(
    drafts: &[SaltedDraft],
    work: &Work<'_>,
) -> Result<Option<(StatementId, SubjectTag)>> {
    let [
        SaltedDraft {
            statement: Statement::Withdraw(withdraw),
            ..
        },
    ] = drafts
    else {
        return Ok(None);
    };
    let subject = work
        .draft
        .get(Column::Simulated, withdraw.statement.as_bytes())?
        .and_then(|subject| SubjectTag::from_slice(&subject));
    Ok(subject.map(|subject| (withdraw.statement, subject)))
}

/// The id of a simulated statement, which is in no record.
fn simulated_id(salt: &[u8], bytes: &[u8]) -> StatementId {
    StatementId(Digest::of(&[b"interlock/simulated-statement/v1\0", salt, bytes]).0)
}
