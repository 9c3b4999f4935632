//! A loan's reported state, and what counts as a bad loan.

use interlock_record::Severity;
use interlock_rules::policy::Policy;
use prost::{Enumeration, Message};

/// The longest name of a complete list.
pub const MAX_LIST_NAME_BYTES: usize = 64;

/// Whether a text can name a complete list: it is short, on one line, and without surrounding spaces.
pub fn is_list_name(text: &str) -> bool {
    let is_plain = text.trim() == text && !text.contains(char::is_control);
    is_plain && (1..=MAX_LIST_NAME_BYTES).contains(&text.len())
}

/// The status of a loan. The numbers are those of the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub enum LoanStatus {
    /// Running, with nothing overdue.
    Current = 1,
    /// Past due.
    Overdue = 2,
    /// Repaid in full.
    Settled = 3,
    /// Written off.
    WrittenOff = 4,
    /// Sold to another creditor.
    Sold = 5,
    /// It should never have been reported.
    ReportedInError = 6,
}

impl LoanStatus {
    /// Whether the status says that the borrower is in arrears.
    pub const fn is_in_arrears(self) -> bool {
        matches!(self, Self::Overdue | Self::WrittenOff)
    }

    /// Whether the status says that the loan no longer runs at this lender.
    pub const fn has_ended(self) -> bool {
        matches!(self, Self::Settled | Self::Sold | Self::ReportedInError)
    }

    /// Whether the status says that everything due has been paid.
    pub const fn is_paid(self) -> bool {
        matches!(self, Self::Current | Self::Settled)
    }
}

/// The state of a loan in one report.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LoanState {
    /// When the loan was in this state.
    #[prost(sint64, tag = "1")]
    pub as_of: i64,
    /// Its status.
    #[prost(enumeration = "LoanStatus", required, tag = "2")]
    pub status: i32,
    /// Days past due.
    #[prost(uint32, tag = "3")]
    pub days_overdue: u32,
    /// The measure that the lender applied.
    #[prost(uint32, tag = "4")]
    pub applied_measure: u32,
    /// The grant date, if the report asks to record the loan's activity.
    #[prost(sint64, optional, tag = "5")]
    pub granted_at: Option<i64>,
    /// The reference of the notice to the borrower.
    #[prost(string, optional, tag = "6")]
    pub notice: Option<String>,
    /// The rule version for the flag.
    #[prost(string, optional, tag = "7")]
    pub rule_version: Option<String>,
    /// Who bought the loan.
    #[prost(string, optional, tag = "8")]
    pub buyer: Option<String>,
    /// The outstanding balance, in ten-thousandths of the currency unit.
    #[prost(uint64, optional, tag = "9")]
    pub balance: Option<u64>,
    /// The amount past due, in the same unit.
    #[prost(uint64, optional, tag = "10")]
    pub overdue_amount: Option<u64>,
    /// Whether the amount past due was below the member's minimum when the report arrived.
    #[prost(bool, tag = "11")]
    pub is_trivial: bool,
}

impl LoanState {
    /// Sets [`Self::is_trivial`] from a member's `min_overdue_amount`, in the unit of the amounts.
    /// Arrears of an unknown amount are never trivial.
    #[must_use]
    pub fn with_minimum(self, minimum: u64) -> Self {
        let owed = match self.status() {
            LoanStatus::Overdue => self.overdue_amount,
            // A write-off makes the whole balance due. Books then zero the amounts, so zero is unknown.
            LoanStatus::WrittenOff => self.overdue_amount.max(self.balance).filter(|it| *it > 0),
            _ => None,
        };
        Self {
            is_trivial: owed.is_some_and(|it| it < minimum),
            ..self
        }
    }

    /// Whether it is current or settled, but has more overdue than a remainder below the minimum.
    pub fn has_contradicting_arrears(&self, minimum: u64) -> bool {
        self.status().is_paid() && is_debt(self.overdue_amount, minimum)
    }

    /// Whether it is settled, but has a larger balance than a remainder below the minimum.
    pub fn has_contradicting_balance(&self, minimum: u64) -> bool {
        self.status() == LoanStatus::Settled && is_debt(self.balance, minimum)
    }

    /// The severity of the flag that it requires, if any.
    pub fn severity(&self, policy: &Policy) -> Option<Severity> {
        match self.status() {
            _ if self.is_trivial => None,
            LoanStatus::WrittenOff => Some(Severity::Critical),
            LoanStatus::Overdue => policy.overdue_severity(self.days_overdue),
            _ => None,
        }
    }

    /// Whether it is overdue by at least the member's minimum, and not written off.
    pub fn is_overdue(&self) -> bool {
        self.status() == LoanStatus::Overdue && !self.is_trivial
    }

    /// Whether it says that nothing is overdue, or less than the member's minimum.
    pub fn is_caught_up(&self) -> bool {
        self.status().is_paid() || self.is_trivial
    }
}

/// Whether an amount is above zero, and not below the member's minimum.
fn is_debt(amount: Option<u64>, minimum: u64) -> bool {
    amount.is_some_and(|it| it > 0 && it >= minimum)
}

/// What counts as a bad loan.
#[derive(Debug, Clone, Copy)]
pub struct BadLoanCriteria {
    /// For how many days after its grant a loan is observed.
    pub window_days: u16,
    /// The days overdue from which it is bad.
    pub bad_days: u16,
}

impl BadLoanCriteria {
    /// What applies unless a request says otherwise.
    pub const DEFAULT: Self = Self {
        window_days: 90,
        bad_days: 30,
    };
    /// The longest window.
    pub const MAX_WINDOW_DAYS: u16 = 730;
}

#[cfg(test)]
mod tests {
    use super::LoanStatus::{Current, Overdue, Settled, WrittenOff};
    use super::*;

    #[test]
    fn only_a_known_remainder_below_the_minimum_is_no_debt() {
        for (status, overdue_amount, balance, expected) in [
            (Overdue, Some(99), Some(5_000), "trivial"),
            (Overdue, Some(100), None, "valid"),
            (Overdue, None, Some(99), "valid"),
            (WrittenOff, Some(2), None, "trivial"),
            (WrittenOff, Some(0), Some(2), "trivial"),
            (WrittenOff, Some(2), Some(100), "valid"),
            (WrittenOff, Some(0), Some(0), "valid"),
            (WrittenOff, None, None, "valid"),
            (Current, Some(99), Some(5_000), "valid"),
            (Current, Some(100), None, "contradictory"),
            (Settled, Some(99), Some(99), "valid"),
            (Settled, Some(0), Some(100), "contradictory"),
        ] {
            let state = LoanState {
                status: status.into(),
                overdue_amount,
                balance,
                ..LoanState::default()
            };
            let judge = |minimum| {
                if state.has_contradicting_arrears(minimum)
                    || state.has_contradicting_balance(minimum)
                {
                    "contradictory"
                } else if state.clone().with_minimum(minimum).is_trivial {
                    "trivial"
                } else {
                    "valid"
                }
            };
            assert_eq!(judge(100), expected, "{state:?}");

            let without_minimum = if status.is_paid() {
                "contradictory"
            } else {
                "valid"
            };
            assert_eq!(judge(0), without_minimum, "{state:?}");
        }
    }
}
