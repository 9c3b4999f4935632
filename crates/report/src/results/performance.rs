//! Counts and balances of loans, by their outcome.

use std::ops::AddAssign;

use interlock_client::{Error, v1};
use serde::Serialize;

use crate::Balance;
use crate::gain::Share;
use crate::source::required;

/// What became of some loans.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct Performance {
    /// Those that did not go bad within the window.
    pub good: LoanTotal,
    /// Those that went bad within it.
    pub bad: LoanTotal,
    /// Those whose window has not ended.
    pub immature: LoanTotal,
    /// Those whose reports do not show the outcome.
    pub unknown: LoanTotal,
}

/// The loans with one outcome.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct LoanTotal {
    /// How many there are.
    pub count: u64,
    /// How many of them have a reported balance.
    pub with_balance: u64,
    /// The sum of those balances.
    pub balance: Balance,
}

impl Performance {
    pub(super) fn read(loans: Option<v1::LoanPerformance>) -> Result<Self, Error> {
        let total = |total: Option<v1::LoanTotal>| {
            let total = total.unwrap_or_default();
            required(Balance::parse(&total.balance), "valid balance").map(|balance| LoanTotal {
                count: total.count,
                with_balance: total.with_balance,
                balance,
            })
        };
        let loans = loans.unwrap_or_default();
        Ok(Self {
            good: total(loans.good)?,
            bad: total(loans.bad)?,
            immature: total(loans.immature)?,
            unknown: total(loans.unknown)?,
        })
    }

    pub(super) const fn totals(&self) -> [LoanTotal; 4] {
        [self.good, self.bad, self.immature, self.unknown]
    }

    pub(super) fn count(&self) -> u64 {
        self.totals().iter().map(|it| it.count).sum()
    }

    /// Whether over a tenth of the mature loans have no outcome, or only bad ones seem to be reported.
    pub(super) const fn may_be_biased(&self) -> bool {
        let good = self.good.count;
        let bad = self.bad.count;
        let unknown = self.unknown.count;
        10 * unknown > good + bad + unknown || (bad > 0 && good == 0)
    }

    pub(super) const fn bad_rate(&self) -> Share {
        Share {
            count: self.bad.count,
            of: self.bad.count + self.good.count,
        }
    }
}

impl AddAssign for Performance {
    fn add_assign(&mut self, other: Self) {
        let sums = [
            &mut self.good,
            &mut self.bad,
            &mut self.immature,
            &mut self.unknown,
        ];
        for (sum, added) in sums.into_iter().zip(other.totals()) {
            sum.count += added.count;
            sum.with_balance += added.with_balance;
            sum.balance.0 += added.balance.0;
        }
    }
}
