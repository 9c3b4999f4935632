//! Tells the daily scan which loans may match another application check than before: those that have
//! changed, and those whose borrower's checks have. The first scan after a start searches for all
//! whose borrower has a check.

use std::collections::BTreeMap;

use crate::ledger::rows::LoanRow;

/// How many bits of a tag are kept. It limits the size of a set, and a collision only costs a search.
const PREFIX_BITS: u32 = 24;

/// A set of tags that may have false positives. It is a sparse bitmap of their prefixes, of a few MiB at most.
#[derive(Debug, Default)]
pub(crate) struct TagPrefixes(BTreeMap<u32, u64>);

impl TagPrefixes {
    pub(crate) fn insert(&mut self, tag: &[u8]) {
        let (word, bit) = position(tag);
        *self.0.entry(word).or_default() |= bit;
    }

    pub(crate) fn insert_loan(&mut self, loan: &LoanRow) {
        if let Some(tag) = tags(loan).next() {
            self.insert(tag);
        }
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
        for (word, bits) in other.0 {
            *self.0.entry(word).or_default() |= bits;
        }
    }

    pub(crate) fn concerns(&self, loan: &LoanRow) -> bool {
        tags(loan).any(|tag| {
            let (word, bit) = position(tag);
            self.0.get(&word).is_some_and(|bits| bits & bit != 0)
        })
    }
}

fn tags(loan: &LoanRow) -> impl Iterator<Item = &Vec<u8>> {
    loan.identifiers.iter().flat_map(|it| &it.tags)
}

/// The word of the bitmap that has a tag's prefix, and its bit there.
fn position(tag: &[u8]) -> (u32, u64) {
    let first = tag.first_chunk().copied().map_or(0, u32::from_be_bytes);
    let prefix = first >> (u32::BITS - PREFIX_BITS);
    (prefix / u64::BITS, 1 << (prefix % u64::BITS))
}
