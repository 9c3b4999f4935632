//! Generated borrowers, with valid identity numbers and loan numbers.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::ensure;
use interlock_torture::consent::NOTICE;
use interlock_trials::dice::Dice;
use interlock_wire::v1::{self, subject::By};

/// The share of look-ups that ask for a flagged borrower.
pub(crate) const FLAGGED_PERMILLE: u64 = 100;
/// What a borrower's flag triggers under the default policy.
pub(crate) const MEASURE: v1::Measure = v1::Measure::Review;

/// Borrowers that are never flagged. Those that are flagged beforehand are numbered from 0.
const UNFLAGGED: Range<u64> = 10_000_000_000..20_000_000_000;
/// How many identity numbers there are: regions, years, months, days and serial numbers.
const ID_NUMBERS: u128 = 10_000 * 40 * 12 * 28 * 1_000;
/// Coprime to [`ID_NUMBERS`], so that multiplying by it permutes them.
const SHUFFLE: u128 = 83_063_768_087;

/// A borrower with one loan.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Borrower(pub u64);

impl Borrower {
    /// Borrowers that this process has not used yet.
    pub(crate) fn fresh(count: u64) -> Range<u64> {
        static NEXT: AtomicU64 = AtomicU64::new(UNFLAGGED.end);
        let first = NEXT.fetch_add(count, Ordering::Relaxed);
        first..first + count
    }

    /// One such borrower.
    pub(crate) fn next() -> Self {
        Self(Self::fresh(1).start)
    }

    /// A number by GB 11643-1999. Those of consecutive borrowers are far apart.
    pub(crate) fn id_number(self) -> String {
        let shuffled = u128::from(self.0) * SHUFFLE % ID_NUMBERS;
        let mut rest = u64::try_from(shuffled).expect("the modulus fits");
        let mut take = |values: u64| {
            let value = rest % values;
            rest /= values;
            value
        };
        let serial = take(1_000);
        let day = 1 + take(28);
        let month = 1 + take(12);
        let year = 1960 + take(40);
        let date = (year * 100 + month) * 100 + day;
        let mut digits = ((310_000 + take(10_000)) * 100_000_000 + date) * 1_000 + serial;
        let mut text = vec![0; 18];
        for place in text[..17].iter_mut().rev() {
            *place = b'0' + (digits % 10) as u8;
            digits /= 10;
        }
        let sum = text[..17]
            .iter()
            .fold(0, |sum, digit| (sum + digit - b'0') * 2 % 11);
        text[17] = b"10X98765432"[usize::from(sum)];
        String::from_utf8(text).expect("digits are ASCII")
    }

    pub(crate) fn case_ref(self) -> String {
        format!("LN2026{:012}", self.0)
    }

    pub(crate) fn subject(self) -> v1::Subject {
        let id_type = v1::IdType::IdNumber.into();
        let identifier = v1::RawIdentifier {
            id_type,
            value: self.id_number(),
        };
        v1::Subject {
            by: Some(By::Identifier(identifier)),
        }
    }

    /// A flag for a loan that is two months overdue. It triggers [`MEASURE`].
    pub(crate) fn flag(self) -> v1::FlagDraft {
        v1::FlagDraft {
            subject: Some(self.subject()),
            reason: v1::Reason::Overdue.into(),
            severity: v1::Severity::High.into(),
            confidence: 100,
            applied_measure: Some(v1::Measure::Freeze.into()),
            notice_ref: NOTICE.to_owned(),
            case_ref: self.case_ref(),
            ..Default::default()
        }
    }

    pub(crate) const fn is_flagged(self) -> bool {
        self.0 < UNFLAGGED.start
    }
}

/// Fails unless a server's answer for a borrower is right.
pub(crate) fn check_answer(expected: bool, flagged: bool) -> anyhow::Result<()> {
    ensure!(
        flagged == expected,
        "wrong answer: expected flagged = {expected}, got {flagged}"
    );
    Ok(())
}

/// The borrowers that callers look up: uniformly random, and a given share of them flagged.
#[derive(Debug)]
pub(crate) struct Applicants {
    flagged: u64,
    flagged_permille: u64,
    dice: Dice,
}

impl Applicants {
    /// With [`FLAGGED_PERMILLE`], where the first `flagged` borrowers have a flag.
    pub(crate) fn mixed(flagged: u64) -> Self {
        // A seed of its own, so that no caller finds another's borrowers in a cache.
        static SEED: AtomicU64 = AtomicU64::new(1);
        let dice = Dice::new(SEED.fetch_add(1, Ordering::Relaxed));
        Self {
            flagged,
            flagged_permille: FLAGGED_PERMILLE,
            dice,
        }
    }

    pub(crate) fn all_flagged(flagged: u64) -> Self {
        Self {
            flagged_permille: 1_000,
            ..Self::mixed(flagged)
        }
    }

    pub(crate) fn pick(&mut self) -> Borrower {
        if self.dice.permille(self.flagged_permille) {
            Borrower(self.dice.below(self.flagged))
        } else {
            Borrower(UNFLAGGED.start + self.dice.below(UNFLAGGED.end - UNFLAGGED.start))
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use interlock_record::{IdType, normalise};

    use super::*;

    #[test]
    fn identity_numbers_are_valid_and_distinct() {
        assert!(
            [2, 3, 5, 7]
                .iter()
                .all(|prime| !SHUFFLE.is_multiple_of(*prime))
        );
        let borrowers = (0..2_000)
            .chain(UNFLAGGED.take(2_000))
            .chain(Borrower::fresh(2_000));
        let numbers: BTreeSet<String> = borrowers.map(|it| Borrower(it).id_number()).collect();
        assert_eq!(numbers.len(), 6_000);
        assert!(
            numbers
                .iter()
                .all(|number| normalise(IdType::IdNumber, number, 3).is_ok())
        );
    }
}
