//! What a complete list of loans has shown, and the loans that are absent from one.

use interlock_i18n::{Message, msg};
use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{DiagnosticView, some, time, views};
use crate::Error;

/// The outcome of a complete list. Unless it is `finished`, it has made no loan absent and has ended none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ListView {
    /// The list's name.
    pub name: String,
    /// Its date.
    pub as_of: Option<Time>,
    /// Whether the node has received all of its loans, and no later list of this name.
    pub finished: bool,
    /// How many of its loans the node has received.
    pub received: u64,
    /// How many loans are absent, and have not ended.
    pub absent: u64,
    /// How many of those were last reported as overdue.
    pub overdue: u64,
    /// How many of the `absent` loans do not end until a person confirms their absence.
    pub unconfirmed: u64,
    /// How many loans have ended with this list.
    pub ended: u64,
    /// Up to 1,000 of the overdue loans that are absent or have ended with this list.
    pub loans: Vec<AbsentLoanView>,
    /// Why the list is not finished, or why absent loans do not end.
    pub why: Option<String>,
    /// The code and arguments of every part of `why`.
    pub diagnostics: Vec<DiagnosticView>,
}

/// A loan that its list lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct AbsentLoanView {
    /// The loan number.
    pub loan: String,
    /// Its absence.
    #[serde(flatten)]
    pub absence: LoanAbsenceView,
}

/// Says that a running loan has left its list without a last report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LoanAbsenceView {
    /// The list's name.
    pub list: String,
    /// The date of the first list that lacked the loan.
    pub since: Option<Time>,
    /// The first list from this date on that lacks it ends it.
    pub deadline: Option<Time>,
    /// Whether it does not end until a person confirms the list.
    pub unconfirmed: bool,
    /// Whether it has ended.
    pub ended: bool,
}

impl ListView {
    /// The list in the response to a call that finishes or confirms one.
    ///
    /// # Errors
    /// [`Error::InvalidResponse`] if the node does not know complete lists.
    pub fn of(response: v1::ReportLoansResponse) -> Result<Self, Error> {
        let unknown = || {
            Error::InvalidResponse("the node does not know complete lists: upgrade it".to_owned())
        };
        response.list.map(Into::into).ok_or_else(unknown)
    }

    /// Whether somebody must repair or confirm the list before its absent loans can end.
    pub const fn needs_attention(&self) -> bool {
        self.why.is_some()
    }
}

impl LoanAbsenceView {
    /// Says since when the list lacks the loan, and what follows. `date` formats a time.
    pub fn explanation(&self, date: impl Fn(Time) -> String) -> Message {
        let state = match self {
            Self { ended: true, .. } => "ENDED",
            Self {
                unconfirmed: true, ..
            } => "UNCONFIRMED",
            _ => "ABSENT",
        };
        msg!(
            standing_absent,
            state,
            list = self.list.clone(),
            since = self.since.map_or_default(&date),
            deadline = self.deadline.map_or_default(&date)
        )
    }

    /// What the lender can do about a loan that is no longer reported.
    pub fn remedy() -> Message {
        msg!(standing_remedy, remedy = "ABSENT")
    }
}

impl From<v1::ListOutcome> for ListView {
    fn from(list: v1::ListOutcome) -> Self {
        let loans = list.loans.into_iter().map(|it| AbsentLoanView {
            loan: it.loan,
            absence: it.absence.unwrap_or_default().into(),
        });
        Self {
            name: list.name,
            as_of: time(list.as_of),
            finished: list.finished,
            received: list.received,
            absent: list.absent,
            overdue: list.overdue,
            unconfirmed: list.unconfirmed,
            ended: list.ended,
            loans: loans.collect(),
            why: some(list.why),
            diagnostics: views(list.diagnostics),
        }
    }
}

impl From<v1::LoanAbsence> for LoanAbsenceView {
    fn from(absence: v1::LoanAbsence) -> Self {
        Self {
            list: absence.list,
            since: time(absence.since),
            deadline: time(absence.deadline),
            unconfirmed: absence.unconfirmed,
            ended: absence.ended,
        }
    }
}
