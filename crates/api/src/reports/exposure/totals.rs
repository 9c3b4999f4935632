//! Adds up loans in bounded memory.

use std::collections::{BTreeMap, BTreeSet};

use interlock_node::config::Amount;
use interlock_record::SubjectTag;
use interlock_wire::v1;

/// Up to this number, borrowers are counted exactly.
const MAX_EXACT: usize = 100_000;

/// The sets of loans that [`v1::ExposureTotals`] describes.
#[derive(Default)]
pub(super) struct Totals {
    pub book: Total,
    pub listed: Total,
    pub on_time: Total,
    /// By the API's number of the borrower's worst measure.
    pub measures: BTreeMap<i32, Total>,
    pub written_off_book: Total,
    pub written_off: Total,
    pub without_document: Total,
    pub outdated: Total,
    /// `None` unless the request includes them.
    pub mild: Option<Total>,
}

/// One set of loans.
#[derive(Default)]
pub(super) struct Total {
    loans: u64,
    borrowers: DistinctTags,
    balance: u128,
    without_balance: u64,
}

/// Counts distinct tags by keeping only the [`MAX_EXACT`] smallest. Tags are uniform hashes, so the
/// largest of those tells how many there are (Bar-Yossef et al. 2002, the "k minimum values" estimate).
#[derive(Default)]
pub(super) struct DistinctTags {
    smallest: BTreeSet<SubjectTag>,
    has_overflowed: bool,
}

impl Totals {
    pub(super) fn finish(&self) -> v1::ExposureTotals {
        let measures = self.measures.iter().rev();
        let measures = measures.map(|(measure, total)| v1::MeasureExposure {
            measure: *measure,
            total: Some(total.finish()),
        });
        v1::ExposureTotals {
            book: Some(self.book.finish()),
            listed: Some(self.listed.finish()),
            on_time: Some(self.on_time.finish()),
            measures: measures.collect(),
            written_off_book: Some(self.written_off_book.finish()),
            written_off: Some(self.written_off.finish()),
            without_document: Some(self.without_document.finish()),
            outdated: Some(self.outdated.finish()),
            mild: self.mild.as_ref().map(Total::finish),
        }
    }
}

impl Total {
    pub(super) fn add(&mut self, borrower: SubjectTag, balance: Option<u64>) {
        self.loans += 1;
        self.borrowers.insert(borrower);
        match balance {
            Some(balance) => self.balance += u128::from(balance),
            None => self.without_balance += 1,
        }
    }

    fn finish(&self) -> v1::ExposureTotal {
        let has_balance = self.without_balance < self.loans;
        v1::ExposureTotal {
            loans: self.loans,
            borrowers: self.borrowers.count().min(self.loans),
            borrowers_estimated: self.borrowers.has_overflowed,
            balance: if has_balance {
                Amount::decimal(self.balance)
            } else {
                String::new()
            },
            without_balance: self.without_balance,
        }
    }
}

impl DistinctTags {
    /// Returns false only if the tag has certainly been inserted before.
    pub(super) fn insert(&mut self, tag: SubjectTag) -> bool {
        if self.has_overflowed && self.smallest.last() < Some(&tag) {
            return true;
        }
        let is_new = self.smallest.insert(tag);
        if self.smallest.len() > MAX_EXACT {
            self.smallest.pop_last();
            self.has_overflowed = true;
        }
        is_new
    }

    fn count(&self) -> u64 {
        let kept = self.smallest.len() as u64;
        match self.smallest.last() {
            Some(largest) if self.has_overflowed => {
                let prefix = largest.0.first_chunk().expect("a tag has 32 bytes");
                let range = u128::from(u64::from_be_bytes(*prefix)) + 1;
                let estimate = (u128::from(kept - 1) << 64) / range;
                u64::try_from(estimate).unwrap_or(u64::MAX).max(kept + 1)
            }
            _ => kept,
        }
    }
}

#[cfg(test)]
mod tests {
    use sha2::{Digest as _, Sha256};

    use super::*;

    #[test]
    fn borrowers_are_exact_up_to_the_limit_and_then_estimated_in_the_same_memory() {
        let tag = |number: u64| SubjectTag(Sha256::digest(number.to_be_bytes()).into());
        let mut total = Total::default();
        let mut add_twice = |numbers: std::ops::Range<u64>| {
            for tag in numbers.map(tag) {
                total.add(tag, None);
                total.add(tag, None);
            }
            assert_eq!(total.borrowers.smallest.len(), MAX_EXACT);
            total.finish()
        };

        let exact = add_twice(0..100_000);
        assert_eq!(exact.borrowers, 100_000);
        assert!(!exact.borrowers_estimated);

        let estimated = add_twice(100_000..250_000);
        assert!(
            estimated.borrowers.abs_diff(250_000) < 2_500,
            "{estimated:?}"
        );
        assert!(estimated.borrowers_estimated);
        assert_eq!(estimated.balance, "");
    }
}
