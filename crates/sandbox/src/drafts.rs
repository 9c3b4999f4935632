//! The flags and loan reports of simulated lenders.

use interlock_admin::clock::now;
use interlock_client::{Borrower, timestamp};
use interlock_record::Time;
use interlock_wire::v1::{
    FlagDraft, LoanReport, LoanStatus, Measure, Reason, ReportLoansRequest, Severity, Subject,
};

/// The flag of a lender that is sure, and has locked the account.
pub(crate) fn flag(
    subject: Subject,
    reason: Reason,
    severity: Severity,
    notice: &str,
) -> FlagDraft {
    FlagDraft {
        subject: Some(subject),
        reason: reason.into(),
        severity: severity.into(),
        confidence: 100,
        applied_measure: Some(Measure::Lock.into()),
        notice_ref: notice.to_owned(),
        ..Default::default()
    }
}

/// A loan's state as of now, which the counter is told too.
pub(crate) fn loan(
    number: &str,
    borrower: Subject,
    status: LoanStatus,
    granted_at: Time,
) -> LoanReport {
    LoanReport {
        loan: number.to_owned(),
        borrower: Some(Borrower::from(borrower).into()),
        as_of: Some(timestamp(now())),
        status: status.into(),
        record_activity: true,
        granted_at: Some(timestamp(granted_at)),
        ..Default::default()
    }
}

/// The request that reports these loans.
pub(crate) fn loans(loans: Vec<LoanReport>) -> ReportLoansRequest {
    ReportLoansRequest {
        loans,
        ..Default::default()
    }
}
