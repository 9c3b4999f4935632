//! Remembers that a loan's borrower has withdrawn consent, so that the loan is no longer monitored.
//! Later reports do not change that, until a correction shares the loan again (`erased`).

use interlock_record::{EraseGround, SubjectTag};

use super::counter::{keep_marker, latest_marker};
use crate::ledger::rows::ErasedLoan;
use crate::ledger::{Column, Result, marker_key};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::replication::erasure::WithdrawnConsent;
use crate::replica::step::work::Work;

/// The marker of a loan whose entry was erased on another ground.
const OTHER_GROUND: &str = "interlock/erased-otherwise/v1\0";

impl EvidenceReader<'_> {
    /// Whether the borrower with these tags has withdrawn consent for this loan. An erased entry
    /// whose ground is unknown, as after a restore, counts as that.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn is_consent_withdrawn(self, number: &str, tags: &[SubjectTag]) -> Result<bool> {
        let tags = || tags.iter().copied();
        let consent = WithdrawnConsent::of(self.member, number, tags());
        if consent.latest(self.ledger)?.is_some() {
            return Ok(true);
        }

        let erased_at = ErasedLoan::barred_since(self.ledger, number, tags())?;
        Ok(erased_at.is_some()
            && latest_marker(self.ledger, OTHER_GROUND, number, tags())?.is_none())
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
        WithdrawnConsent::keep(number, tag, now, work);
    } else {
        keep_marker(marker_key(OTHER_GROUND, number, tag), now.micros(), work);
    }
}

/// Forgets the ground on which the entry of a loan was erased that is shared again.
pub(super) fn forget_ground(number: &str, tag: SubjectTag, work: &mut Work<'_>) {
    work.draft
        .remove(Column::Requests, marker_key(OTHER_GROUND, number, tag));
}
