//! Remembers when a case was repaid, after the statements that said so are erased.
//!
//! Otherwise a stale batch would flag the case again. The row is found only with both the borrower's
//! tag and the case number, and is trimmed like the idempotency keys among which it is stored.

use interlock_record::{
    CureKind, Digest, MemberId, Reason, Statement, StatementId, SubjectTag, Time,
};
use interlock_rules::charter::Charters;

use crate::ledger::rows::RequestRow;
use crate::ledger::{Result, row};
use crate::replica::evidence::known::{EvidenceReader, History, case_digest, is_digest};
use crate::replica::step::work::Work;

/// Notes the repayment of the case whose flag or cure, which is `member`'s, is about to be erased.
/// `is_error` is whether the statement is erased as untrue.
pub(crate) fn keep_repayment(
    (erased, subject): (StatementId, SubjectTag),
    is_error: bool,
    member: MemberId,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<()> {
    let reader = EvidenceReader {
        ledger: &work.draft,
        charters,
        member,
        now: work.now,
    };
    let history = reader.history([subject])?;
    let signed = history
        .own_statements()
        .find(|it| it.id == erased)
        .and_then(|placed| match &placed.statement {
            Statement::Flag(flag) if flag.reason == Reason::Overdue => flag.case_ref.as_deref(),
            Statement::Cure(cure) if cure.kind == CureKind::Repaid && !is_error => {
                cure.case_ref.as_deref()
            }
            _ => None,
        });
    let Some(signed) = signed else { return Ok(()) };

    let repaid_at = history
        .repayment(Reason::Overdue, Some(signed))
        .map(|it| it.position.time);
    // A flag that was observed before so old a repayment would not count anyway.
    let matters = |at: &Time| !reader.policy().outlived(Reason::Overdue, *at, work.now);
    if let Some(at) = repaid_at.filter(matters) {
        let key = key(member, subject, signed);
        let earlier = work
            .draft
            .row::<RequestRow>(&key)?
            .and_then(|row| row.repaid_at);
        let repaid_at = earlier.max(Some(at.micros()));
        work.draft.put(
            key,
            &RequestRow {
                time: work.now.micros(),
                repaid_at,
                ..RequestRow::default()
            },
        );
    }
    Ok(())
}

impl History<'_> {
    /// When a case was last repaid, according to statements that are erased.
    pub(crate) fn erased_repayment(&self, case: &str) -> Result<Option<Time>> {
        let mut latest = None;
        for on in &self.tags {
            let kept =
                row::<RequestRow>(self.reader.ledger, &key(self.reader.member, on.tag, case))?;
            latest = latest.max(kept.and_then(|row| row.repaid_at));
        }
        Ok(latest.and_then(Time::from_micros))
    }
}

/// `case` is a case number, or the digest that was signed for it. That digest is erased content too.
fn key(member: MemberId, subject: SubjectTag, case: &str) -> Vec<u8> {
    let digest = if is_digest(case) {
        case.to_owned()
    } else {
        case_digest(member, subject, case)
    };
    Digest::of(&[b"interlock/repaid/v1\0", digest.as_bytes()]).to_vec()
}
