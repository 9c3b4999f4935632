//! Remembers when a case was repaid, after the statements that said so are erased.
//!
//! Otherwise a stale batch would flag the case again. The row is found only with both the borrower's
//! tag and the case number, and is trimmed like the idempotency keys among which it is stored.

use interlock_record::{
    CureKind, Erase, EraseGround, MemberId, Reason, Statement, SubjectTag, Time,
};
use sha2::{Digest as _, Sha256};

use crate::charter::Charters;
use crate::ledger::rows::RequestRow;
use crate::ledger::{LedgerError, row};
use crate::replica::index::known_statement;
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::cases::{case_digest, is_digest};
use crate::replica::publish::history::{EvidenceReader, History};
use crate::replica::work::Work;

/// Notes the repayment of the case whose flag or cure is about to be erased, if it is `member`'s.
pub(super) fn keep_repayment(
    erase: &Erase,
    member: MemberId,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let known = known_statement(&work.draft, erase.statement)?;
    let own = known.filter(|it| it.record.header().feed.member == member);
    let Some(statement) = own.and_then(|it| Statement::reread(it.kept()?.1)) else { return Ok(()) };
    let reader = EvidenceReader { ledger: &work.draft, charters, member, now: work.now };
    let (subject, signed, repaid_at) = match statement {
        Statement::Flag(flag) if flag.reason == Reason::Overdue => {
            let Some(signed) = flag.case_ref else { return Ok(()) };
            let number = own_case_number(reader.ledger, erase.statement)?;
            let history = reader.history([flag.subject])?;
            let repayment = history.repayment(flag.reason, number.as_deref().or(Some(&signed)));
            let repaid_at = repayment.map(|it| it.position.time);
            (flag.subject, signed, repaid_at)
        }
        // A cure that is erased as an error was false.
        Statement::Cure(cure)
            if cure.kind == CureKind::Repaid && erase.ground != EraseGround::Error =>
        {
            let Some(signed) = cure.case_ref else { return Ok(()) };
            let history = reader.history([cure.subject])?;
            let repayment = history.repayment(Reason::Overdue, Some(&signed));
            let repaid_at = repayment.map(|it| it.position.time);
            (cure.subject, signed, repaid_at)
        }
        _ => return Ok(()),
    };
    // A flag that was observed before so old a repayment would not count anyway.
    let matters = |at: &Time| !reader.policy().outlived(Reason::Overdue, *at, work.now);
    if let Some(at) = repaid_at.filter(matters) {
        let key = key(member, subject, &signed);
        let earlier = work.draft.row::<RequestRow>(&key)?.and_then(|row| row.repaid_at);
        let (time, repaid_at) = (work.now.micros(), earlier.max(Some(at.micros())));
        work.draft.put(key, &RequestRow { time, repaid_at, ..RequestRow::default() });
    }
    Ok(())
}

impl History<'_> {
    /// Whether an erased statement said that a case was repaid at or after `observed_at`.
    pub(super) fn has_erased_repayment(
        &self,
        case: &str,
        observed_at: Time,
    ) -> Result<bool, LedgerError> {
        for on in &self.tags {
            let kept =
                row::<RequestRow>(self.reader.ledger, &key(self.reader.member, on.tag, case))?;
            if kept.and_then(|row| row.repaid_at) >= Some(observed_at.micros()) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// `case` is a case number, or the digest that was signed for it. That digest is erased content too.
fn key(member: MemberId, subject: SubjectTag, case: &str) -> Vec<u8> {
    let digest = if is_digest(case) { case.to_owned() } else { case_digest(member, subject, case) };
    Sha256::new().chain_update(b"interlock/repaid/v1\0").chain_update(digest).finalize().to_vec()
}
