//! The node does not guess what a report corrects.

use interlock_engine::local::ActionError;
use interlock_engine::replica::LoanResult::{Held, Refused, Stored, Superseded, Unchanged};
use interlock_engine::replica::{Action, EffectWarning, Input, LoanCaveat, LoanReport, Write};
use interlock_record::IdType;
use interlock_record::Severity::{Critical, Low};
use interlock_trials::consortium::{Consortium, feed, member};
use interlock_types::loans::LoanStatus::{Current, ReportedInError};

use crate::network::loans::history::{backfill, corrected, of_other, sold_to};
use crate::network::loans::renewals::every;
use crate::network::support::lender::{
    Lender, batch, confirmed, day, identifier, kinds, named, numbered, overdue, repaid, report,
};
use crate::network::writes::four_eyes;

const HOUR: i64 = 3_600_000_000;

/// Moves a report to this hour of its date in UTC.
fn at_hour(hour: i64, mut report: LoanReport) -> LoanReport {
    report.state.as_of += hour * HOUR - report.state.as_of % (24 * HOUR);
    report
}

#[test]
fn a_late_row_for_another_person_changes_nothing_and_warns() {
    for (stray, result, caveat) in [
        (report(Current, 5), Superseded, LoanCaveat::OtherBorrower),
        (overdue(35, 5), Superseded, LoanCaveat::OtherBorrower),
        (report(Current, 1), Refused, LoanCaveat::Conflict),
    ] {
        let mut lender = Lender::new(3);
        lender.import(vec![overdue(95, 1), overdue(5, 9)]);
        let before = lender.loan("L-1").map(|it| it.row);
        let outcome = lender.report(of_other(stray));
        assert_eq!(
            (outcome.result, outcome.caveat, outcome.ids),
            (result, Some(caveat), vec![])
        );
        assert_eq!(lender.loan("L-1").map(|it| it.row), before);
    }
}

#[test]
fn a_late_contradiction_is_refused() {
    let mut lender = Lender::new(3);
    lender.report(overdue(95, 1));
    lender.report(overdue(5, 9));
    let outcome = lender.report(overdue(35, 1));
    assert_eq!(
        (outcome.result, outcome.caveat, outcome.ids),
        (Refused, Some(LoanCaveat::Conflict), vec![])
    );
}

#[test]
fn a_report_without_a_document_keeps_the_borrower() {
    let mut lender = Lender::new(3).configured(every(1));
    lender.report(overdue(5, 1));
    for (as_of, identifier) in [
        (2, (IdType::Phone, 2)),
        (3, (IdType::Phone, 3)),
        (4, (IdType::BankCard, 4)),
    ] {
        let outcome = lender.report(named(&[identifier], overdue(124, as_of)));
        assert_eq!(
            (kinds(&outcome).as_str(), outcome.caveat),
            ("CRITICAL", Some(LoanCaveat::BorrowerAssumed))
        );
        assert_eq!(
            (lender.flags(1), lender.flags(identifier.1)),
            (vec![Critical], vec![])
        );
    }
}

#[test]
fn moving_a_loan_or_flagging_a_sold_one_must_be_confirmed() {
    use LoanCaveat::{BorrowerChanged, FlaggedAfterSale, UnconfirmedBorrower, UnconfirmedBuyBack};
    let sale = sold_to(feed(1, 1).member.as_str(), 1);
    for (first, second, warning, refusal) in [
        (
            overdue(95, 1),
            of_other(overdue(95, 2)),
            BorrowerChanged,
            UnconfirmedBorrower,
        ),
        (
            sale,
            overdue(95, 2),
            FlaggedAfterSale(day(1)),
            UnconfirmedBuyBack(day(1)),
        ),
    ] {
        for is_correction in [false, true] {
            let mut lender = Lender::new(3);
            lender.report(first.clone());
            let outcome = lender.report(second.clone());
            assert_eq!(
                (outcome.result, outcome.caveat, outcome.ids),
                (Refused, Some(refusal), vec![])
            );

            let confirm = if is_correction { corrected } else { confirmed };
            let outcome = lender.report(confirm(second.clone()));
            assert_eq!(outcome.result, Stored);
            assert!(is_correction || outcome.caveat == Some(warning));
            let next_night = LoanReport {
                state: overdue(65, 3).state,
                ..second.clone()
            };
            assert_eq!(kinds(&lender.report(next_night)), "HIGH");
        }
    }
}

#[test]
fn a_flag_that_was_stored_after_a_sale_ends_without_confirmation() {
    let sale = |as_of| sold_to(member(1).as_str(), as_of);
    let mut trivial = overdue(96, 3);
    (trivial.state.overdue_amount, trivial.state.is_trivial) = (Some(1), true);
    for end in [report(Current, 3), trivial, sale(3)] {
        let mut lender = Lender::new(3);
        lender.report(sale(1));
        lender.report(confirmed(overdue(95, 2)));
        lender.edit_row(|row| row.new_facts_at = None);
        assert_eq!(lender.report(overdue(96, 3)).result, Refused);

        assert_eq!(lender.report(end).result, Stored);
        assert_eq!(lender.flags(1), []);
    }
}

#[test]
fn following_the_warning_repairs_a_loan_that_was_moved_by_mistake() {
    let mut lender = Lender::new(3);
    for report in [
        overdue(95, 1),
        confirmed(of_other(overdue(5, 2))),
        corrected(overdue(5, 2)),
    ] {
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
        assert!(
            matches!(outcome.caveat, Some(LoanCaveat::CorrectionMatched(_))),
            "{outcome:?}"
        );
        assert_eq!(
            (kinds(&outcome).as_str(), lender.history(1)),
            ("ERROR", (0, None))
        );
        lender.report(at_hour(15, overdue(5, 5)));
        assert_eq!(
            (lender.report(correction).result, lender.flags(1)),
            (Unchanged, vec![Low])
        );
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
        let nearest = stored
            .first()
            .map(|hour| at_hour(*hour, overdue(95, 5)).state.as_of);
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
            lender.report(at_hour(
                stored,
                overdue(if date == 5 { 95 } else { 5 }, date),
            ));
        }
        lender.report(at_hour(correcting, corrected(overdue(5, 5))));
        assert_eq!(
            (lender.flags(1), lender.history(1).1),
            (vec![Low], Some(Low))
        );
    }
}

#[test]
fn corrections_that_are_dated_now_can_go_back_and_forth() {
    let mut lender = Lender::new(3);
    lender.report(at_hour(9, overdue(95, 5)));
    for (hour, state, flags) in [
        (10, report(Current, 5), 0),
        (11, overdue(95, 5), 1),
        (12, report(Current, 5), 0),
    ] {
        assert_eq!(
            (
                lender.report(at_hour(hour, corrected(state))).result,
                lender.flags(1).len()
            ),
            (Stored, flags)
        );
    }
    assert_eq!(
        lender.report(at_hour(11, corrected(overdue(95, 5)))).result,
        Refused,
        "a retry"
    );
}

#[test]
fn an_earlier_hour_matches_an_error_or_a_change_of_borrower() {
    for wrong in [report(ReportedInError, 5), of_other(overdue(95, 5))] {
        let mut lender = Lender::new(3);
        lender.report(at_hour(12, overdue(95, 5)));
        lender.report(at_hour(12, corrected(wrong)));
        let outcome = lender.report(at_hour(9, corrected(of_other(overdue(5, 5)))));
        assert!(
            matches!(outcome.caveat, Some(LoanCaveat::CorrectionMatched(_))),
            "{outcome:?}"
        );
        assert_eq!((lender.flags(1), lender.flags(2)), (vec![], vec![Low]));
    }
}

#[test]
fn a_correction_warns_if_its_date_has_reports_on_both_borrowers() {
    let mut lender = Lender::new(3);
    lender.report(at_hour(10, overdue(95, 5)));
    lender.report(at_hour(12, confirmed(of_other(overdue(95, 5)))));
    let outcome = lender.report(at_hour(9, corrected(of_other(overdue(5, 5)))));
    assert!(
        matches!(outcome.caveat, Some(LoanCaveat::NothingCorrected(_))),
        "{outcome:?}"
    );
    assert_eq!(lender.flags(2), [Critical]);
}

#[test]
fn a_held_flag_hides_no_warning() {
    use LoanCaveat::{BorrowerChanged, FlaggedAfterSale, NothingCorrected};
    for (first, second, warning) in [
        (
            report(Current, 1),
            confirmed(of_other(overdue(95, 2))),
            BorrowerChanged,
        ),
        (
            report(Current, 1),
            corrected(overdue(95, 2)),
            NothingCorrected(Some(day(1))),
        ),
        (
            sold_to(member(1).as_str(), 1),
            confirmed(overdue(95, 2)),
            FlaggedAfterSale(day(1)),
        ),
    ] {
        let mut lender = Lender::with(3, Some((1, "1h")), "");
        lender.report(numbered("L-2", overdue(5, 1)));
        lender.report(first);
        let effect = lender.previewed(batch(vec![second.clone()]).into()).effect;
        assert!(
            effect
                .expect("a preview has one")
                .warnings
                .contains(&EffectWarning::Loan(warning))
        );
        let outcome = lender.report(second);
        assert_eq!(outcome.result, Held);
        assert_eq!(outcome.further_warnings().collect::<Vec<_>>(), [warning]);
    }
}

#[test]
fn a_pending_correction_is_outdated_when_the_report_of_its_date_changes() {
    for (meanwhile, is_outdated) in [
        (at_hour(12, corrected(report(Current, 5))), true),
        (at_hour(15, overdue(95, 5)), true),
        (overdue(99, 9), false),
    ] {
        let mut lender = Lender::new(3);
        lender.restart(true);
        lender.report(at_hour(12, overdue(95, 5)));
        let mut request = lender.by_li(repaid(1, "L-1"));
        request.write = Write::Loans(batch(vec![at_hour(9, corrected(overdue(65, 5)))]));
        let id = lender.waits(request).expect("it waits");
        lender.report(meanwhile);
        let refusal = lender
            .answer(Action::Approve(id), four_eyes::named("wang"))
            .err();
        assert_eq!(refusal, is_outdated.then_some(ActionError::Outdated(id)));
    }
}

#[test]
fn only_a_report_with_a_document_moves_the_loan_to_a_new_pepper_epoch() {
    let mut lender = Lender::new(3);
    lender.report(overdue(95, 1));
    let first = &lender.lone.replica.charters().chain()[0];
    let rotate = |text: String| {
        text.replace("pepper_epoch = 1", "pepper_epoch = 2")
            .replace(&first.pepper_check.to_string(), &"ab".repeat(32))
    };
    let rotated = Consortium::amendment(first, day(21), rotate, &[member(0), member(1)]);
    lender.now = day(21);
    lender.step(vec![Input::Charters {
        from: member(1),
        charters: vec![rotated],
    }]);
    for (as_of, id_type, tags, epoch) in [
        (2, IdType::Phone, [3, 4], 1),
        (3, IdType::IdNumber, [1, 2], 2),
    ] {
        let borrower = vec![identifier(id_type, &tags)];
        let outcome = lender.report(LoanReport {
            borrower,
            epochs: vec![1, 2],
            ..overdue(95, as_of)
        });
        assert_eq!(outcome.result, Stored);
        assert_eq!(lender.loan("L-1").map(|it| it.row.epoch), Some(epoch));
    }
}

#[test]
fn the_correction_of_a_voided_report_does_not_hit_another_of_its_date() {
    for last in [report(ReportedInError, 5), of_other(overdue(95, 5))] {
        let mut lender = Lender::new(3);
        lender.report(at_hour(9, overdue(95, 5)));
        lender.report(at_hour(12, overdue(95, 5)));
        lender.report(at_hour(12, corrected(last)));
        lender.report(at_hour(9, corrected(overdue(65, 5))));
        assert_eq!(lender.flags(1), []);
    }
}
