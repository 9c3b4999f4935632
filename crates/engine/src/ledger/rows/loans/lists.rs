//! Complete lists of loans, and the loans that are absent from them. Times are in µs.

use interlock_record::Span;
use interlock_types::loans::{LoanState, LoanStatus};
use prost::Message;

use super::LoanRow;
use crate::ledger::{Ledger, Result, row, rows_under};

/// How long after its first absence a loan can end.
const GRACE_PERIOD: Span = Span::from_days(7);

/// One edition of a complete list.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ListEdition {
    /// The list's name.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The edition's date.
    #[prost(sint64, tag = "2")]
    pub as_of: i64,
}

/// The list that last had a loan.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ListMembership {
    /// That list and its date.
    #[prost(message, required, tag = "1")]
    pub edition: ListEdition,
    /// Whether it only named the loan, which then does not count towards its size.
    #[prost(bool, tag = "2")]
    pub is_unreported: bool,
}

/// Says that a loan's list lacks it.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct Absence {
    /// The `as_of` of the loan's latest report at the time. A later report ends the absence, and undoing that
    /// report brings it back.
    #[prost(sint64, tag = "1")]
    pub last_report: i64,
    /// The date of the first list that lacked the loan.
    #[prost(sint64, tag = "2")]
    pub since: i64,
    /// Whether so many loans vanished with it that a person must confirm their absence.
    #[prost(bool, tag = "3")]
    pub needs_confirmation: bool,
    /// Whether the loan has ended.
    #[prost(bool, tag = "4")]
    pub has_ended: bool,
}

/// What the node knows of a complete list, beside the rows of its loans.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LoanListRow {
    /// Its latest finished edition.
    #[prost(message, required, tag = "1")]
    pub edition: ListEdition,
    /// What that has shown.
    #[prost(message, required, tag = "2")]
    pub totals: ListTotals,
    /// The date of the last edition from which too many loans vanished.
    #[prost(sint64, optional, tag = "3")]
    pub shrunk_at: Option<i64>,
    /// A person has confirmed the absences that began up to this date.
    #[prost(sint64, optional, tag = "4")]
    pub confirmed_until: Option<i64>,
    /// The time between its last two editions, or 0.
    #[prost(sint64, tag = "5")]
    pub interval: i64,
}

/// Numbers of loans after one edition of a list.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct ListTotals {
    /// Those that it has reported.
    #[prost(uint64, tag = "1")]
    pub received: u64,
    /// Those that it has and that can become absent.
    #[prost(uint64, tag = "2")]
    pub listed: u64,
    /// The overdue ones among `listed`.
    #[prost(uint64, tag = "3")]
    pub listed_overdue: u64,
    /// Those that are absent, and have not ended.
    #[prost(uint64, tag = "4")]
    pub absent: u64,
    /// The overdue ones among `absent`.
    #[prost(uint64, tag = "5")]
    pub absent_overdue: u64,
    /// Those among `absent` that wait for a person's confirmation.
    #[prost(uint64, tag = "6")]
    pub unconfirmed: u64,
    /// Those that have ended with it.
    #[prost(uint64, tag = "7")]
    pub ended: u64,
}

/// The fields of a [`LoanRow`] that a scan needs to count a list. Decoding skips the others.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ListedLoanRow {
    /// See [`LoanRow::latest`].
    #[prost(message, required, tag = "3")]
    pub latest: LoanState,
    /// See [`LoanRow::list`].
    #[prost(message, optional, tag = "55")]
    pub list: Option<ListMembership>,
    /// See [`LoanRow::absence`].
    #[prost(message, optional, tag = "56")]
    pub absence: Option<Absence>,
}

impl Absence {
    /// Whether it still holds for a loan with this latest state.
    pub fn holds_after(self, latest: &LoanState) -> bool {
        latest.as_of <= self.last_report && can_be_absent(latest)
    }

    /// The date from which a list that still lacks the loan ends it.
    pub const fn deadline(self) -> i64 {
        self.since.saturating_add(GRACE_PERIOD.micros())
    }

    /// Whether the loan cannot end until a person confirms its list.
    pub fn is_unconfirmed(self, list: &LoanListRow) -> bool {
        self.needs_confirmation && !self.has_ended && list.confirmed_until < Some(self.since)
    }
}

impl LoanListRow {
    const PREFIX: &[u8] = b"loan-list/";

    pub(crate) fn key(name: &str) -> Vec<u8> {
        [Self::PREFIX, name.as_bytes()].concat()
    }

    /// The list with this name. If none has been finished, its date precedes all others.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read(ledger: &dyn Ledger, name: &str) -> Result<Self> {
        let stored = row(ledger, &Self::key(name))?;
        Ok(stored.unwrap_or_else(|| Self {
            edition: ListEdition {
                name: name.to_owned(),
                as_of: i64::MIN,
            },
            ..Self::default()
        }))
    }

    /// All lists, ordered by name.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn all(ledger: &dyn Ledger) -> Result<Vec<Self>> {
        rows_under(ledger, Self::PREFIX)
    }

    /// Whether an edition has been finished.
    pub const fn is_finished(&self) -> bool {
        self.edition.as_of != i64::MIN
    }
}

impl LoanRow {
    /// Its absence from its list, unless a report has followed.
    pub fn absence(&self) -> Option<Absence> {
        self.absence.filter(|it| it.holds_after(&self.latest))
    }

    /// Whether it has ended because its list lacks it.
    pub fn has_ended_as_absent(&self) -> bool {
        self.absence().is_some_and(|it| it.has_ended)
    }

    /// Whether it is overdue and absent, and has not ended yet.
    pub fn is_absent_and_overdue(&self) -> bool {
        self.latest.is_overdue() && self.absence().is_some_and(|it| !it.has_ended)
    }
}

/// Whether a complete list must have a loan in this state. Ledgers drop write-offs.
pub fn can_be_absent(latest: &LoanState) -> bool {
    latest.as_of != i64::MIN && matches!(latest.status(), LoanStatus::Current | LoanStatus::Overdue)
}
