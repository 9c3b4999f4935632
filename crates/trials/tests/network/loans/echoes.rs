//! A measure that a lender reports back does not raise its flag.

use interlock_engine::replica::{Input, LoanOutcome};
use interlock_record::{Measure, Statement};

use super::renewals::every;
use crate::network::support::lender::{Lender, day, numbered, overdue, report};
use interlock_types::loans::LoanStatus::Settled;

/// L-1 is flagged with OBSERVE. The borrower is at REVIEW because of L-2.
fn reviewed() -> Lender {
    let mut lender = Lender::new(3).configured(every(14));
    assert_eq!(
        flagged(&applying(&mut lender, Measure::Observe, 31, 20)),
        Some(Measure::Observe)
    );
    let outcome = lender.report(numbered("L-2", overdue(95, 20)));
    assert_eq!(outcome.after, Measure::Review);
    lender
}

fn applying(lender: &mut Lender, measure: Measure, days: u32, today: i64) -> LoanOutcome {
    lender.now = lender.now.max(day(today));
    lender.step(vec![Input::Tick]);
    let mut report = overdue(days, today);
    report.state.applied_measure = measure.number().into();
    lender.report(report)
}

/// The applied measure of the flag that a report has signed.
fn flagged(outcome: &LoanOutcome) -> Option<Measure> {
    outcome.statements.iter().find_map(|it| match it {
        Statement::Flag(flag) => Some(flag.applied_measure),
        _ => None,
    })
}

#[test]
fn the_nodes_own_measure_raises_a_flag_only_once_it_has_fallen() {
    let mut lender = reviewed();
    for (days, today) in (32..).zip(21..25) {
        assert_eq!(
            flagged(&applying(&mut lender, Measure::Review, days, today)),
            None
        );
    }
    let stored = lender.loan("L-1").expect("it is stored").row.latest;
    assert_eq!(stored.applied_measure, u32::from(Measure::Review.number()));

    assert_eq!(
        lender.report(numbered("L-2", report(Settled, 24))).after,
        Measure::None
    );
    let own = applying(&mut lender, Measure::Review, 37, 26);
    assert_eq!(flagged(&own), Some(Measure::Review));
}

#[test]
fn a_renewal_keeps_the_milder_measure() {
    let mut lender = reviewed();
    let renewal = applying(&mut lender, Measure::Review, 46, 35);
    assert_eq!(flagged(&renewal), Some(Measure::Observe));
}

#[test]
fn a_list_from_before_the_fall_is_still_an_echo() {
    let mut lender = reviewed();
    lender.now = day(21);
    lender.step(vec![Input::Tick]);
    lender.now = day(22);
    lender.report(numbered("L-2", report(Settled, 22)));
    lender.now = day(23);
    assert_eq!(
        flagged(&applying(&mut lender, Measure::Review, 32, 21)),
        None
    );
}

#[test]
fn a_stricter_measure_or_another_severity_is_taken_as_reported() {
    for (measure, days) in [(Measure::Freeze, 32), (Measure::Review, 60)] {
        let outcome = applying(&mut reviewed(), measure, days, 21);
        assert_eq!(flagged(&outcome), Some(measure));
    }
}
