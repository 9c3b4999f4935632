//! A person's answer to the brake, for all measures that wait because of it.

use interlock_record::{SubjectTag, saturating_u64};

use super::{remember_audited, state};
use crate::ledger::rows::{BrakeAnswerRow, RequestRow};
use crate::ledger::{BRAKED, Column, Ledger as _, MetaKey, Result, end_of_prefix};
use crate::local::{ActionError, Actor};
use crate::replica::decide::Decisions;
use crate::replica::step::idempotency::PriorRequest;
use crate::replica::step::interface::{BrakeAnswered, IdempotencyKey, Repeated};
use crate::replica::step::work::Work;

/// Notes the answer. Up to `limit` of those who wait are decided again in the next steps.
pub(crate) fn answer_brake(
    (lets_through, person, request): (bool, &Actor, Option<IdempotencyKey>),
    limit: usize,
    decisions: &mut Decisions,
    work: &mut Work<'_>,
) -> Result<Result<BrakeAnswered, ActionError>> {
    match PriorRequest::of(request.as_ref(), &work.draft)? {
        PriorRequest::None => {}
        PriorRequest::Done(RequestRow {
            unapproved: Some(row),
            ..
        }) => {
            return Ok(Err(state(&row, work)?));
        }
        PriorRequest::Done(done) => {
            return Ok(Ok(BrakeAnswered {
                audit: done.sequence,
                subjects: 0,
                repeated: Repeated::Yes,
            }));
        }
        PriorRequest::KeyReused => return Ok(Err(ActionError::KeyReused)),
    }

    let waiting = work
        .draft
        .range(Column::Local, BRAKED, &end_of_prefix(BRAKED), limit)?;
    if waiting.is_empty() {
        return Ok(Err(ActionError::NotBraked));
    }
    let subjects = saturating_u64(waiting.len());
    for (key, _) in waiting {
        if let Some(subject) = key.get(BRAKED.len()..).and_then(SubjectTag::from_slice) {
            work.revisit(subject);
        }
    }

    let audit = work.next_audit()?;
    decisions.brake.row.answer = Some(BrakeAnswerRow {
        lets_through,
        at: work.now.micros(),
        by: person.by().to_owned(),
        why: person.why().to_owned(),
        audit,
    });
    work.draft.put(MetaKey::Brake.bytes(), &decisions.brake.row);

    let act = if lets_through {
        "BRAKE_LET_THROUGH"
    } else {
        "BRAKE_KEPT_BACK"
    };
    let detail = if subjects == 1 {
        "1 subject".to_owned()
    } else {
        format!("{subjects} subjects")
    };
    work.append_audit(person, act, None, detail.into())?;

    remember_audited(request, audit, work);
    Ok(Ok(BrakeAnswered {
        audit,
        subjects,
        repeated: Repeated::No,
    }))
}
