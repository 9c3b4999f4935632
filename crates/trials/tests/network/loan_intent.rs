//! The node does not guess what a report corrects.

use interlock_engine::ledger::rows::LoanStatus::Current;
use interlock_engine::local::LoanSettings;
use interlock_engine::replica::LoanResult::{Refused, Stored, Superseded, Unchanged};
use interlock_engine::replica::{LoanCaveat, LoanReport};
use interlock_record::IdType;
use interlock_record::Severity::{Critical, Low};
use interlock_trials::consortium::feed;

use crate::network::lender::{Lender, day, kinds, named, overdue, report};
use crate::network::loan_history::{backfill, corrected, of_other, sold_to};

const HOUR: i64 = 3_600_000_000;

fn strict() -> Lender {
    Lender::new(3).configured(LoanSettings { is_strict: true, ..LoanSettings::default() })
}

/// Moves a report to this hour of its date in UTC.
fn at_hour(hour: i64, mut report: LoanReport) -> LoanReport {
    report.state.as_of += hour * HOUR - report.state.as_of % (24 * HOUR);
    report
}

#[test]
fn a_late_row_for_another_person_changes_nothing_and_warns() {
    for stray in [report(Current, 5), overdue(35, 5), report(Current, 1)] {
        let mut lender = Lender::new(3);
        lender.import(vec![overdue(95, 1), overdue(5, 9)]);
        let before = lender.loan("L-1").map(|it| it.row);
        let outcome = lender.report(of_other(stray));
        assert_eq!((outcome.result, outcome.ids), (Superseded, vec![]));
        assert!(matches!(outcome.caveat, Some(LoanCaveat::OtherBorrower | LoanCaveat::Conflict)));
        assert_eq!(lender.loan("L-1").map(|it| it.row), before);
    }
}

#[test]
fn a_late_contradiction_is_refused_only_in_strict_mode() {
    for (mut lender, result) in [(Lender::new(3), Superseded), (strict(), Refused)] {
        lender.report(overdue(95, 1));
        lender.report(overdue(5, 9));
        let outcome = lender.report(overdue(35, 1));
        assert_eq!(
            (outcome.result, outcome.caveat, outcome.ids),
            (result, Some(LoanCaveat::Conflict), vec![])
        );
    }
}

#[test]
fn a_report_without_a_document_keeps_the_borrower() {
    let mut lender = strict();
    lender.report(overdue(5, 1));
    for (as_of, identifier) in
        [(2, (IdType::Phone, 2)), (3, (IdType::Phone, 3)), (4, (IdType::BankCard, 4))]
    {
        let outcome = lender.report(named(&[identifier], overdue(124, as_of)));
        assert_eq!(
            (kinds(&outcome).as_str(), outcome.caveat),
            ("CRITICAL", Some(LoanCaveat::BorrowerAssumed))
        );
        assert_eq!((lender.flags(1), lender.flags(identifier.1)), (vec![Critical], vec![]));
    }
}

#[test]
fn moving_a_loan_or_flagging_a_sold_one_warns_and_must_be_confirmed_in_strict_mode() {
    use LoanCaveat::{BorrowerChanged, FlaggedAfterSale, UnconfirmedBorrower, UnconfirmedBuyBack};
    let sale = sold_to(feed(1, 1).member.as_str(), 1);
    for (first, second, warning, refusal) in [
        (overdue(95, 1), of_other(overdue(95, 2)), BorrowerChanged, UnconfirmedBorrower),
        (sale, overdue(95, 2), FlaggedAfterSale(day(1)), UnconfirmedBuyBack(day(1))),
    ] {
        let mut lender = Lender::new(3);
        lender.report(first.clone());
        let outcome = lender.report(second.clone());
        assert_eq!((outcome.result, outcome.caveat), (Stored, Some(warning)));
        for confirmed in
            [corrected(second.clone()), LoanReport { new_facts: true, ..second.clone() }]
        {
            let mut lender = strict();
            lender.report(first.clone());
            let outcome = lender.report(second.clone());
            assert_eq!(
                (outcome.result, outcome.caveat, outcome.ids),
                (Refused, Some(refusal), vec![])
            );
            assert_eq!(lender.report(confirmed).result, Stored);
            let next_night = LoanReport { state: overdue(96, 3).state, ..second.clone() };
            assert_eq!(kinds(&lender.report(next_night)), "CRITICAL");
        }
    }
}

#[test]
fn following_the_warning_repairs_a_loan_that_was_moved_by_mistake() {
    let mut lender = Lender::new(3);
    for report in [overdue(95, 1), of_other(overdue(5, 2)), corrected(overdue(5, 2))] {
        lender.report(report);
    }
    backfill(&mut lender, vec![corrected(overdue(95, 1))]);
    assert_eq!(
        (lender.flags(1), lender.history(1).1, lender.history(2).1),
        (vec![Low], Some(Critical), None)
    );
}

#[test]
fn a_correction_matches_the_only_report_of_its_date() {
    for hour in [0, 23] {
        let mut lender = Lender::new(3);
        lender.report(at_hour(12, overdue(95, 5)));
        let correction = at_hour(hour, corrected(report(Current, 5)));
        let outcome = lender.report(correction.clone());
        assert!(matches!(outcome.caveat, Some(LoanCaveat::CorrectionMatched(_))), "{outcome:?}");
        assert_eq!((kinds(&outcome).as_str(), lender.history(1)), ("ERROR", (0, None)));
        lender.report(at_hour(15, overdue(5, 5)));
        assert_eq!((lender.report(correction).result, lender.flags(1)), (Unchanged, vec![Low]));
    }
}

#[test]
fn a_correction_that_matches_no_report_or_several_warns() {
    for stored in [&[][..], &[-1], &[8, 16]] {
        let mut lender = Lender::new(3);
        for hour in stored {
            lender.report(at_hour(*hour, overdue(95, 5)));
        }
        let outcome = lender.report(at_hour(11, corrected(report(Current, 5))));
        let nearest = stored.first().map(|hour| at_hour(*hour, overdue(95, 5)).state.as_of);
        let warning =
            LoanCaveat::NothingCorrected(nearest.and_then(interlock_record::Time::from_micros));
        assert_eq!((outcome.result, outcome.caveat), (Stored, Some(warning)));
    }
}

#[test]
fn a_plain_date_matches_between_an_import_and_a_report_on_a_utc_server() {
    for (stored, correcting) in [(-8, 0), (0, -8)] {
        let mut lender = Lender::new(3);
        for date in 4..=6 {
            lender.report(at_hour(stored, overdue(if date == 5 { 95 } else { 5 }, date)));
        }
        lender.report(at_hour(correcting, corrected(overdue(5, 5))));
        assert_eq!((lender.flags(1), lender.history(1).1), (vec![Low], Some(Low)));
    }
}

#[test]
fn corrections_that_are_dated_now_can_go_back_and_forth() {
    let mut lender = Lender::new(3);
    lender.report(at_hour(9, overdue(95, 5)));
    for (hour, state, flags) in
        [(10, report(Current, 5), 0), (11, overdue(95, 5), 1), (12, report(Current, 5), 0)]
    {
        assert_eq!(
            (lender.report(at_hour(hour, corrected(state))).result, lender.flags(1).len()),
            (Stored, flags)
        );
    }
    assert_eq!(lender.report(at_hour(11, corrected(overdue(95, 5)))).result, Refused, "a retry");
}
