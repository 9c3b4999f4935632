//! The grant date and the application of a loan that is not shared.

use interlock_engine::replica::{LoanReport, LoanResult};
use interlock_types::loans::LoanStatus::{Current, ReportedInError};

use crate::network::loans::history::{corrected, of_other};
use crate::network::support::lender::{Lender, confirmed, report};

fn dated(granted_at: i64, as_of: i64) -> LoanReport {
    LoanReport {
        granted_at: Some(granted_at),
        ..report(Current, as_of)
    }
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
        (
            of_other(confirmed(report(Current, 7))),
            LoanResult::Stored,
            None,
        ),
    ] {
        let outcome = lender.report(sent.clone());
        assert_eq!(
            (outcome.result, date(&lender)),
            (result, expected),
            "{sent:?}"
        );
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
    assert_eq!(
        lender.loan("L-1").map(|it| it.row.grant_dates.len()),
        Some(8)
    );
    lender.undo(import);
    assert_eq!(date(&lender), Some(10));
}

#[test]
fn a_named_application_stays_until_it_is_replaced_voided_or_undone() {
    let naming = |digest, as_of| LoanReport {
        application: Some(digest),
        ..report(Current, as_of)
    };
    let named = |lender: &Lender| lender.loan("L-1").expect("it is stored").row.application();
    let mut lender = Lender::new(3);
    lender.restart(false);
    for (sent, result, expected) in [
        (naming(1, 3), LoanResult::Stored, Some(1)),
        (naming(2, 2), LoanResult::Superseded, Some(1)),
        (naming(2, 3), LoanResult::Unchanged, Some(1)),
        (corrected(naming(2, 3)), LoanResult::Stored, Some(2)),
        (corrected(naming(2, 3)), LoanResult::Unchanged, Some(2)),
        (report(Current, 5), LoanResult::Stored, Some(2)),
        (report(ReportedInError, 4), LoanResult::Superseded, None),
        (naming(3, 6), LoanResult::Stored, Some(3)),
    ] {
        let outcome = lender.report(sent.clone());
        assert_eq!(
            (outcome.result, named(&lender)),
            (result, expected),
            "{sent:?}"
        );
    }
    let import = lender.import(vec![naming(4, 7)]);
    assert_eq!(named(&lender), Some(4));
    lender.undo(import);
    assert_eq!(named(&lender), Some(3));
    lender.report(of_other(confirmed(report(Current, 8))));
    assert_eq!(named(&lender), None);
}
