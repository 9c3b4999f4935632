//! Remembers that a loan's borrower has withdrawn consent, so that the loan is no longer monitored.
//! Later reports do not change that, until a correction shares the loan again (`erased`).

use interlock_record::{Erase, EraseGround, MemberId, SubjectTag, Time};

use crate::ledger::rows::{ErasedLoan, RequestRow};
use crate::ledger::{Column, LedgerError};
use crate::replica::evidence::index::target;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::member::loans::counter::{keep_marker, latest_marker, marker_key};
use crate::replica::publish::own_case_number;
use crate::replica::step::work::Work;

/// The marker of a loan whose flag or entry was erased for withdrawn consent. It does not expire,
/// because a loan can run for decades.
pub(super) const WITHDRAWN: &str = "interlock/consent-withdrawn/v1\0";
/// The marker of a loan whose entry was erased on another ground.
const OTHER_GROUND: &str = "interlock/erased-otherwise/v1\0";

impl EvidenceReader<'_> {
    /// Whether the borrower with these tags has withdrawn consent for this loan. An erased entry
    /// whose ground is unknown, as after a restore, counts as that.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn is_consent_withdrawn(
        self,
        number: &str,
        tags: &[SubjectTag],
    ) -> Result<bool, LedgerError> {
        let marker = |domain| latest_marker(self.ledger, domain, number, tags.iter().copied());
        if marker(WITHDRAWN)?.is_some() {
            return Ok(true);
        }

        let erased_at = ErasedLoan::barred_since(self.ledger, number, tags.iter().copied())?;
        Ok(erased_at.is_some() && marker(OTHER_GROUND)?.is_none())
    }
}

/// Notes the ground on which this member erases a loan's entry.
pub(crate) fn note_entry_erasure(
    number: &str,
    tag: SubjectTag,
    ground: EraseGround,
    work: &mut Work<'_>,
) {
    let now = work.now;
    if ground == EraseGround::ConsentWithdrawn {
        keep_withdrawal(number, tag, now, work);
    } else {
        keep_marker(marker_key(OTHER_GROUND, number, tag), now.micros(), work);
    }
}

/// Notes an erasure that `member`, which is this node's, has signed at `signed_at`. It counts even
/// while it waits for a quorum.
pub(crate) fn note_flag_erasure(
    erase: &Erase,
    member: MemberId,
    signed_at: Time,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    if erase.ground != EraseGround::ConsentWithdrawn {
        return Ok(());
    }

    let own = target(&work.draft, erase.statement)?.filter(|it| it.position.member == member);
    if let Some(tag) = own.and_then(|it| it.subject)
        && let Some(number) = own_case_number(&work.draft, erase.statement)?
    {
        keep_withdrawal(&number, tag, signed_at, work);
    }
    Ok(())
}

/// Forgets the erasures of a loan that is shared again.
pub(super) fn forget_erasures(number: &str, tag: SubjectTag, work: &mut Work<'_>) {
    for domain in [WITHDRAWN, OTHER_GROUND] {
        work.draft
            .remove(Column::Requests, marker_key(domain, number, tag));
    }
}

fn keep_withdrawal(number: &str, tag: SubjectTag, at: Time, work: &mut Work<'_>) {
    let row = RequestRow {
        time: at.micros(),
        kept_until: Some(i64::MAX),
        ..RequestRow::default()
    };
    work.draft.put(marker_key(WITHDRAWN, number, tag), &row);
}
