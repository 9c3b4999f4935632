//! Tells the daily scan which loans may match another application check than before: those that have
//! changed, and those whose borrower's checks have. The first scan after a start searches for all.

use std::collections::BTreeSet;

use crate::ledger::rows::LoanRow;

/// How many bits of a tag are kept. It limits the size of a set, and a collision only costs a search.
const PREFIX_BITS: u32 = 22;

/// The tags under which a loan, a check or a summary has changed.
#[derive(Debug, Default)]
pub(crate) struct ChangedTags(BTreeSet<u32>);

impl ChangedTags {
    pub(crate) fn insert(&mut self, tag: &[u8]) {
        self.0.insert(prefix(tag));
    }

    pub(crate) fn insert_loan(&mut self, loan: &LoanRow) {
        self.0.extend(prefixes(loan).next());
    }

    /// Has a loan's check searched again, if the loan has changed in anything that decides the match.
    pub(crate) fn note_loan_change(&mut self, old: &LoanRow, new: &LoanRow) {
        if old.identifiers != new.identifiers
            || old.application() != new.application()
            || old.granted_at() != new.granted_at()
            || old.granted_before() != new.granted_before()
        {
            self.insert_loan(new);
        }
    }

    pub(crate) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    pub(crate) fn concerns(&self, loan: &LoanRow) -> bool {
        prefixes(loan).any(|it| self.0.contains(&it))
    }
}

fn prefixes(loan: &LoanRow) -> impl Iterator<Item = u32> {
    loan.identifiers
        .iter()
        .flat_map(|it| &it.tags)
        .map(|tag| prefix(tag))
}

fn prefix(tag: &[u8]) -> u32 {
    tag.first_chunk().copied().map_or(0, u32::from_be_bytes) >> (u32::BITS - PREFIX_BITS)
}
