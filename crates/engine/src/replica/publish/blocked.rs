//! Keeps a case that has lost a dispute from flagging its borrower again, until a person raises the
//! flag with a new notice. Loan reports follow the loan's standing instead, which this check shares.

use std::collections::BTreeSet;

use interlock_record::{Flag, Reason, Statement};

use crate::ledger::Result;
use crate::ledger::rows::{DraftSource, LoanRow};
use crate::local::{IdentifierTags, Profile};
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag};
use crate::replica::publish::cases::notice_ref;
use crate::replica::step::interface::SaltedDraft;

/// Whether two references name one notice, however they are typed.
pub(crate) fn is_same_notice(one: &str, other: &str) -> bool {
    let folded = |text: &str| {
        text.to_lowercase()
            .replace(|it: char| !it.is_alphanumeric(), "")
    };
    folded(one) == folded(other)
}

/// Whether a draft is a caller's flag that a lost dispute of its case rules out.
pub(super) fn is_blocked(draft: &SaltedDraft, reader: EvidenceReader<'_>) -> Result<bool> {
    let Statement::Flag(flag) = &draft.statement else {
        return Ok(false);
    };
    if draft.terms.source == DraftSource::Node {
        return Ok(false);
    }

    let loan = flagged_loan(flag, draft, reader)?;
    let history = borrower_history(draft, loan.as_ref(), reader)?;
    let flags = history.own_flags(|it| match flag.case_ref.as_deref() {
        // A victim marker protects the borrower, so only its own dispute blocks it.
        Some(_) if is_marker(flag) && !is_marker(it.flag) => false,
        Some(case) => it.is_of_loan(case),
        // Without a case number, only the reason ties two flags together.
        None => it.flag.case_ref.is_none() && it.flag.reason == flag.reason,
    });

    let loan_block = match (flag.case_ref.as_deref(), &loan) {
        (Some(number), Some(row)) => reader.loan_standing((number, row), None)?.block,
        _ => None,
    };
    // The row knows of new arrears and reinstatements, and outlasts the erasure of the flags.
    let lost_at = match (&loan, flag.reason) {
        (Some(_), Reason::Overdue) => loan_block.map(|it| it.closed_at),
        _ => history.case_lost_at(&flags, flag.reason, loan_block),
    };
    let Some(lost_at) = lost_at else {
        return Ok(false);
    };

    let (true, Some(notice)) = (draft.terms.is_by_person, &draft.notice) else {
        return Ok(true);
    };
    let is_reported = loan.is_some_and(|row| row.had_notice(notice, lost_at));
    Ok(is_reported || had_notice(&flags, notice, lost_at, reader)?)
}

fn is_marker(flag: &Flag) -> bool {
    flag.reason == Reason::IdentityTheftVictim
}

/// The reported loan whose number the flag has, if the flag is about its arrears or its borrower. A phone,
/// card or device of a denied loan may be the impostor's, so it can still be flagged for fraud.
fn flagged_loan(
    flag: &Flag,
    draft: &SaltedDraft,
    reader: EvidenceReader<'_>,
) -> Result<Option<LoanRow>> {
    let Some(number) = &flag.case_ref else {
        return Ok(None);
    };
    // The loan's next report may add any identifier to its borrower.
    if flag.reason == Reason::Overdue {
        return reader.loan_row(number);
    }
    if is_marker(flag) || !flag.id_type.is_document() {
        return Ok(None);
    }

    let is_flagged = |it: &IdentifierTags| draft.tags().any(|tag| it.all.contains(&tag));
    let row = reader.loan_row(number)?;
    Ok(row.filter(|row| row.borrower().iter().any(is_flagged)))
}

/// The evidence on the flagged identifier, and on the other documents of the same loan or customer.
fn borrower_history<'a>(
    draft: &SaltedDraft,
    loan: Option<&LoanRow>,
    reader: EvidenceReader<'a>,
) -> Result<History<'a>> {
    let mut identifiers = loan.map_or_default(LoanRow::borrower);
    if draft.borrower.iter().any(IdentifierTags::is_document) {
        let epoch = reader.charters.at(reader.now).pepper_epoch;
        identifiers.extend(Profile::read(reader.ledger, &draft.borrower, None, epoch)?.identifiers);
    }

    let documents = identifiers.iter().filter(|it| it.is_document());
    reader.history(
        draft
            .tags()
            .chain(documents.flat_map(|it| it.all.iter().copied())),
    )
}

/// Whether one of the flags that were signed up to `lost_at` had this notice.
fn had_notice(
    flags: &[KnownFlag<'_>],
    notice: &str,
    lost_at: i64,
    reader: EvidenceReader<'_>,
) -> Result<bool> {
    let earlier = || {
        flags
            .iter()
            .filter(|it| it.placed.position.time.micros() <= lost_at)
    };
    for tag in earlier().map(|it| it.on.tag).collect::<BTreeSet<_>>() {
        let local = reader.local(tag)?;
        for flag in earlier().filter(|it| it.on.tag == tag) {
            let used = notice_ref(reader.ledger, &local, flag.placed.id)?;
            if used.is_some_and(|it| is_same_notice(&it, notice)) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
