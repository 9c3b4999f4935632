//! The number in a loan's row, and since when the loan has been monitored.

use interlock_engine::ledger::row;
use interlock_engine::ledger::rows::LocalRow;
use interlock_engine::local::{LocalSettings, Mode};
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus::{Current, Settled};

use crate::network::support::lender::{Lender, day, overdue, report};

/// Makes the row of L-1 one that was stored without its number. Returns when the loan was first reported.
fn forget_number(lender: &mut Lender) -> Option<i64> {
    let mut first_reported_at = None;
    lender.edit_row(|row| {
        assert_eq!(row.number.take().as_deref(), Some("L-1"));
        first_reported_at = row.monitored_since.take();
    });
    first_reported_at
}

#[test]
fn adding_the_number_keeps_a_simulated_flag() {
    let mut lender = Lender::new(3);
    lender.restart_with(LocalSettings {
        mode: Mode::Simulated,
        ..LocalSettings::default()
    });
    lender.report(overdue(95, 5));
    forget_number(&mut lender);
    lender.report(overdue(95, 5));

    let local = row::<LocalRow>(&lender.lone.ledger, &subject(1).0).expect("memory");
    assert_eq!(local.unwrap_or_default().simulated_flags.len(), 1);
}

#[test]
fn a_repeat_adds_the_number_that_the_stored_row_lacks() {
    let mut lender = Lender::new(3);
    lender.report(report(Current, 1));
    let first_reported_at = forget_number(&mut lender);

    lender.now = day(25);
    lender.report(report(Current, 1));
    let row = lender.loan("L-1").expect("it is stored").row;
    assert_eq!(row.number.as_deref(), Some("L-1"));
    assert_eq!(row.monitored_since, first_reported_at);
}

#[test]
fn a_loan_that_runs_again_is_monitored_anew() {
    let mut lender = Lender::new(3);
    for (status, today, expected) in [
        (Current, 101, 101),
        (Current, 102, 101),
        (Settled, 103, 101),
        (Current, 104, 104),
    ] {
        lender.now = day(today);
        lender.report(report(status, today));
        let row = lender.loan("L-1").expect("it is stored").row;
        assert_eq!(row.latest_start(), day(expected).micros());
    }
}
