//! Checks in the copies that the counter has applied a loan's state. Only then may `renew_every` leave out
//! the reports that repeat it. The counter ignores a state that precedes a close, but may accept the next.

use interlock_engine::ledger::LedgerError;
use interlock_record::{ActivityKind, Time};
use interlock_rules::limits::activity_kept;
use interlock_wire::counter::{Entry, EntryCopy, Loan, time};

use super::copies::CopyDraft;

/// The entry that a loan must have once its state is sent.
pub(super) struct ExpectedEntry {
    loan_key: Vec<u8>,
    subject: Vec<u8>,
    id: Vec<u8>,
    as_of: i64,
    cause: i32,
}

impl ExpectedEntry {
    /// `None` if the loan is not shared, or is too old to have an entry.
    pub(super) fn of(loan_key: &[u8], state: &Loan, now: Time) -> Option<Self> {
        let oldest = now.minus(activity_kept(ActivityKind::Granted));
        let draft = state
            .draft
            .as_ref()
            .filter(|it| time(it.observed_at) > oldest)?;
        Some(Self {
            loan_key: loan_key.to_vec(),
            subject: draft.subject.clone(),
            id: draft.ids.first()?.clone(),
            as_of: state.as_of,
            cause: state.end,
        })
    }

    /// Lists the loan as unapplied, unless the copies have this entry.
    pub(super) fn verify(self, draft: &mut CopyDraft<'_>) -> Result<(), LedgerError> {
        let matches =
            |it: Entry| it.id == self.id && it.as_of == self.as_of && it.cause == self.cause;
        if !draft
            .stored(&self.subject)?
            .entries
            .iter()
            .filter_map(EntryCopy::read)
            .any(matches)
        {
            draft.changes.unapplied_loans.push(self.loan_key);
        }
        Ok(())
    }
}
