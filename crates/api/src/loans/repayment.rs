//! Accepts a repayment even if fields that it does not need are invalid, so that nobody who has paid
//! stays flagged. The same applies to a report with the status `REPORTED_IN_ERROR`.
//! A field that may contradict the repayment, such as the overdue amount, is never ignored.

use interlock_record::{IdType, SubjectTag};
use interlock_wire::{Diagnose as _, first_violation, v1};
use tonic::Status;

use super::report::ValidReport;
use crate::borrower::{Resolver, wipe_borrowers};
use crate::diagnostics::InvalidItem;
use crate::{LoansService, read_store};

/// A copy of a repayment's borrower, because validation consumes the raw identifiers. It is wiped on drop.
pub(super) struct RawBorrower(v1::Borrower);

impl RawBorrower {
    /// Returns `None` unless the report's status ends a flag.
    pub(super) fn of_repayment(item: &v1::LoanReport) -> Option<Self> {
        use v1::LoanStatus::{Current, ReportedInError, Settled};
        let ends_flag = matches!(item.status(), Current | Settled | ReportedInError);
        if ends_flag {
            item.borrower.clone().map(Self)
        } else {
            None
        }
    }
}

impl Drop for RawBorrower {
    fn drop(&mut self) {
        wipe_borrowers([&mut self.0]);
    }
}

impl LoansService {
    /// Validates a refused repayment again without its invalid fields. Returns `None` if the refusal stands.
    pub(super) async fn read_repayment(
        &self,
        resolver: &Resolver,
        item: &mut v1::LoanReport,
        borrower: Option<RawBorrower>,
        refusal: &Status,
    ) -> Result<Option<ValidReport>, Status> {
        let Some(mut borrower) = borrower else {
            return Ok(None);
        };

        let shares_running_loan = item.record_activity && item.status() == v1::LoanStatus::Current;
        // Remove one invalid field at a time, until the report is valid.
        let mut field = invalid_field(refusal);
        let ValidReport { report, gap, .. } = loop {
            if remove_field(&field, item, &mut borrower.0).is_none() {
                return Ok(None);
            }
            item.borrower = Some(borrower.0.clone());
            match self.read_report(resolver, ("loans", 0), item) {
                Ok(valid) => break valid,
                Err(status) => field = invalid_field(&status),
            }
        };

        // An identifier may have been removed, so the rest must still identify the borrower.
        let number = item.loan.clone();
        let stored = read_store(self, move |this| this.loan(number)).await?;
        let is_unambiguous = match stored.and_then(|it| SubjectTag::from_slice(&it.subject)) {
            Some(tag) => report.borrower.iter().any(|it| it.all.contains(&tag)),
            // The first report that shares a running loan is a grant, not a repayment.
            None => report.borrower[0].is_document() && !shares_running_loan,
        };
        Ok(is_unambiguous.then(|| ValidReport {
            report,
            gap,
            ignored: Some(refusal.clone()),
        }))
    }
}

/// The warning that fields were ignored, and the error of the first. `refusal` is that of the original report.
pub(super) fn ignored_fields(refusal: Status) -> [v1::Diagnostic; 2] {
    let warning = v1::DiagnosticCode::LoanFieldIgnored.with("field", invalid_field(&refusal));
    [warning, InvalidItem(refusal).diagnostic()]
}

/// The path of the first invalid field, such as `loans[0].granted_at`.
fn invalid_field(refusal: &Status) -> String {
    first_violation(refusal)
        .and_then(|mut it| it.args.remove("field"))
        .unwrap_or_default()
}

/// Removes the invalid field at `path`, or returns `None` if the report needs it.
/// A correction needs its documents and its grant date, because omitting them retracts them.
fn remove_field(path: &str, item: &mut v1::LoanReport, borrower: &mut v1::Borrower) -> Option<()> {
    match path.split_once('.')?.1 {
        "application" => item.application.clear(),
        "notice_ref" => item.notice_ref.clear(),
        "rule_version" => item.rule_version.clear(),
        "balance" if item.status() != v1::LoanStatus::Settled => item.balance.clear(),
        "granted_at" if !item.correction => {
            item.granted_at = None;
            item.record_activity = false;
        }
        field => {
            let (index, _) = field
                .strip_prefix("borrower.identifiers[")?
                .split_once(']')?;
            let index = index
                .parse::<usize>()
                .ok()
                .filter(|it| *it < borrower.identifiers.len())?;

            let removed = borrower.identifiers.remove(index);
            let is_optional = IdType::try_from(removed.id_type())
                .is_ok_and(|it| !(item.correction && it.is_document()));
            wipe_borrowers([&mut v1::Borrower {
                identifiers: vec![removed],
                ..Default::default()
            }]);
            return is_optional.then_some(());
        }
    }
    Some(())
}
