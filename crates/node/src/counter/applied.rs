//! Checks in the copies that the counter has applied a loan's state. Only then may `renew_every` leave out
//! the reports that repeat it. The counter ignores a state that precedes a close, but may accept the next.

use interlock_engine::ledger::Result;
use interlock_record::{ActivityKind, Time};
use interlock_rules::limits::activity_kept;
use interlock_wire::counter::{Entry, Loan, time};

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

    /// Lists the loans whose entries the copies lack as unapplied. Each borrower's copies are read once.
    pub(super) fn verify(mut all: Vec<Self>, draft: &mut CopyDraft<'_>) -> Result<()> {
        all.sort_by(|one, other| one.subject.cmp(&other.subject));
        for of_borrower in all.chunk_by(|one, next| one.subject == next.subject) {
            let row = draft.row(&of_borrower[0].subject)?;
            let unapplied = of_borrower
                .iter()
                .filter(|expected| !row.iter().any(|(entry, _)| expected.matches(entry)));
            let keys = unapplied.map(|it| it.loan_key.clone());
            draft.changes.unapplied_loans.extend(keys);
        }
        Ok(())
    }

    fn matches(&self, entry: &Entry) -> bool {
        entry.id == self.id && entry.as_of == self.as_of && entry.cause == self.cause
    }
}
