//! The grant date of a loan that is not shared.

use interlock_engine::ledger::rows::LoanStatus::{Current, ReportedInError};
use interlock_engine::replica::{LoanReport, LoanResult};

use super::lender::{Lender, report};
use super::loan_history::{corrected, of_other};

fn dated(granted_at: i64, as_of: i64) -> LoanReport {
    LoanReport { granted_at: Some(granted_at), ..report(Current, as_of) }
}

fn date(lender: &Lender) -> Option<i64> {
    lender.loan("L-1").expect("it is stored").row.granted_at()
}

#[test]
fn the_latest_report_with_a_date_decides_and_a_repeat_changes_nothing() {
    let mut lender = Lender::new(3);
    for (sent, result, expected) in [
        (dated(1, 1), LoanResult::Stored, Some(1)),
        (dated(1, 3), LoanResult::Stored, Some(1)),
        (dated(2, 2), LoanResult::Superseded, Some(1)),
        (dated(2, 3), LoanResult::Unchanged, Some(1)),
        (corrected(dated(2, 3)), LoanResult::Stored, Some(2)),
        (corrected(dated(2, 3)), LoanResult::Unchanged, Some(2)),
        (report(Current, 5), LoanResult::Stored, Some(2)),
        (report(ReportedInError, 4), LoanResult::Superseded, None),
        (dated(3, 6), LoanResult::Stored, Some(3)),
        (of_other(report(Current, 7)), LoanResult::Stored, None),
    ] {
        let outcome = lender.report(sent.clone());
        assert_eq!((outcome.result, date(&lender)), (result, expected), "{sent:?}");
        assert_eq!(outcome.statements, []);
    }
}

#[test]
fn an_undo_brings_back_the_earlier_date_and_few_dates_are_kept() {
    let mut lender = Lender::new(3);
    lender.restart(false);
    for as_of in 1..=10 {
        lender.report(dated(as_of, as_of));
    }
    let import = lender.import((11..20).map(|as_of| dated(11, as_of)).collect());
    assert_eq!(lender.loan("L-1").map(|it| it.row.grant_dates.len()), Some(8));
    lender.undo(import);
    assert_eq!(date(&lender), Some(10));
}
