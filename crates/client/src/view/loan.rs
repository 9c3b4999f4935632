//! Loans, and the outcomes of reports on them.

use interlock_record::{IdType, Measure, Severity, Time, WithdrawCause, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{
    DerivedKind, DiagnosticView, FlagView, LoanAbsenceView, LoanResult, LoanStandingView,
    LoanStatus, Term, some, time, views,
};

/// The outcome of one loan report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LoanOutcomeView {
    /// What happened to the report.
    pub result: LoanResult,
    /// The cause or a warning.
    pub why: Option<String>,
    /// The code and arguments of the first part of `why`.
    pub why_diagnostic: Option<DiagnosticView>,
    /// The code and arguments of every part of `why`; see [`Remarks`](crate::Remarks).
    pub diagnostics: Vec<DiagnosticView>,
    /// The derived statements.
    pub statements: Vec<DerivedView>,
    /// The borrower's announced measure before the report; `None` if the report was refused, or the
    /// token may not look borrowers up.
    pub before: Option<Term<Measure>>,
    /// The same after the report.
    pub after: Option<Term<Measure>>,
    /// Whether the loan had been reported for a different borrower.
    pub borrower_corrected: bool,
    /// When the quota has room for a flag that must wait.
    pub room_at: Option<Time>,
}

/// A statement derived from a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DerivedView {
    /// Its kind.
    pub kind: DerivedKind,
    /// Its id; `None` in a preview.
    pub statement: Option<String>,
    /// The severity of a flag.
    pub severity: Option<Term<Severity>>,
    /// The cause of a withdrawal.
    pub cause: Option<Term<WithdrawCause>>,
    /// Whether the flag only records past arrears.
    pub history: bool,
}

/// The stored state of a loan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LoanView {
    /// The loan number.
    pub loan: String,
    /// The status in the latest report.
    pub status: LoanStatus,
    /// The time that report refers to.
    pub as_of: Option<Time>,
    /// Days past due.
    pub days_overdue: u32,
    /// The measure that this member applied.
    pub applied_measure: Term<Measure>,
    /// The borrower's tag; `None` if the loan was reported in error.
    pub subject: Option<String>,
    /// The type of identifier behind the tag.
    pub id_type: Option<Term<IdType>>,
    /// The grant date, if the activity is recorded.
    pub granted_at: Option<Time>,
    /// Whether other members count the loan as running.
    pub running: bool,
    /// The latest flag, whether or not it still counts.
    pub flag: Option<FlagView>,
    /// When a report last changed the state.
    pub reported_at: Option<Time>,
    /// When the node deletes the state.
    pub expires_at: Option<Time>,
    /// The reported states, the oldest first.
    pub history: Vec<LoanStateView>,
    /// Set if a dispute keeps the loan from being flagged, or from counting as running.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub standing: Option<LoanStandingView>,
    /// Set if its complete list lacks it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub absence: Option<LoanAbsenceView>,
}

/// One state in a loan's history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LoanStateView {
    /// When the loan was in this state.
    pub as_of: Option<Time>,
    /// Its status.
    pub status: LoanStatus,
    /// Days past due.
    pub days_overdue: u32,
    /// The outstanding balance, as a decimal number.
    pub balance: Option<String>,
    /// The amount past due, as a decimal number.
    pub overdue_amount: Option<String>,
    /// Who bought the loan.
    pub buyer: Option<String>,
}

impl LoanOutcomeView {
    /// The outcome of each report, in request order.
    pub fn all(response: v1::ReportLoansResponse) -> Vec<Self> {
        let view = |outcome: v1::LoanOutcome| {
            let result = outcome.result().into();
            let has_measures = !response.measures_hidden && result != LoanResult::Refused;
            Self {
                result,
                why: some(outcome.why),
                why_diagnostic: DiagnosticView::from_wire(outcome.why_diagnostic),
                diagnostics: views(outcome.diagnostics),
                statements: views(outcome.statements),
                before: has_measures.then(|| Term::from_wire(outcome.before)),
                after: has_measures.then(|| Term::from_wire(outcome.after)),
                borrower_corrected: outcome.borrower_corrected,
                room_at: time(outcome.room_at),
            }
        };
        response.outcomes.into_iter().map(view).collect()
    }
}

impl From<v1::DerivedStatement> for DerivedView {
    fn from(derived: v1::DerivedStatement) -> Self {
        Self {
            kind: derived.kind().into(),
            statement: some(hex(&derived.statement)),
            severity: Term::optional(derived.severity),
            cause: Term::optional(derived.cause),
            history: derived.history,
        }
    }
}

impl From<v1::Loan> for LoanView {
    fn from(loan: v1::Loan) -> Self {
        Self {
            status: loan.status().into(),
            loan: loan.loan,
            as_of: time(loan.as_of),
            days_overdue: loan.days_overdue,
            applied_measure: Term::from_wire(loan.applied_measure),
            subject: some(hex(&loan.subject)),
            id_type: Term::optional(loan.id_type),
            granted_at: time(loan.granted_at),
            running: loan.running,
            flag: loan.flag.map(Into::into),
            reported_at: time(loan.reported_at),
            expires_at: time(loan.expires_at),
            history: views(loan.history),
            standing: loan.standing.map(Into::into),
            absence: loan.absence.map(Into::into),
        }
    }
}

impl From<v1::LoanState> for LoanStateView {
    fn from(state: v1::LoanState) -> Self {
        Self {
            status: state.status().into(),
            as_of: time(state.as_of),
            days_overdue: state.days_overdue,
            balance: some(state.balance),
            overdue_amount: some(state.overdue_amount),
            buyer: some(state.buyer),
        }
    }
}
