//! A loan's past states: late reports, back-fills, corrections of the past, sales and amounts.

use interlock_engine::ledger::rows::{LoanRow, LocalRow, StoredRow as _};
use interlock_engine::ledger::{Column, LOANS, Ledger as _};
use interlock_engine::local::{LocalSettings, Mode};
use interlock_engine::replica::LoanResult::{NotInEffect, Refused, Stored, Superseded, Unchanged};
use interlock_engine::replica::{Input, LoanBatch, LoanCaveat, LoanOutcome, LoanReport, Seed};
use interlock_record::Severity::{Critical, High, Low, Medium};
use interlock_record::{Erase, EraseGround, IdType, Measure, Outcome, Span, Statement};
use interlock_trials::consortium::feed;
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Settled, Sold};

use crate::network::decisions::simulation::set;
use crate::network::support::lender::{
    Lender, batch, case_flag, confirmed, day, kinds, named, numbered, overdue, repaid, report,
};
use crate::network::support::world::withdraw;

fn lender_on(rules: u32, today: i64) -> Lender {
    Lender {
        now: day(today),
        ..Lender::new(rules)
    }
}

pub(super) fn corrected(report: LoanReport) -> LoanReport {
    LoanReport {
        correction: true,
        ..report
    }
}

pub(super) fn of_other(report: LoanReport) -> LoanReport {
    named(&[(IdType::IdNumber, 2)], report)
}

pub(super) fn sold_to(buyer: &str, as_of: i64) -> LoanReport {
    let mut sale = report(Sold, as_of);
    sale.state.buyer = Some(buyer.to_owned());
    sale
}

pub(super) fn backfill(lender: &mut Lender, reports: Vec<LoanReport>) -> Vec<LoanOutcome> {
    lender.submit(LoanBatch {
        is_backfill: true,
        ..batch(reports)
    })
}

#[test]
fn one_request_and_reverse_order_give_the_history_of_single_reports() {
    let reports = [
        report(Current, 10),
        overdue(65, 70),
        overdue(95, 100),
        report(Settled, 130),
    ];
    let reversed: Vec<_> = reports.iter().rev().cloned().collect();
    for batches in [
        reports.chunks(1),
        reports.chunks(4),
        reversed.chunks(1),
        reversed.chunks(4),
    ] {
        let mut lender = lender_on(3, 140);
        for reports in batches {
            lender.submit(batch(reports.to_vec()));
        }
        assert_eq!(
            (lender.history(1), lender.flags(1)),
            ((2, Some(Critical)), vec![])
        );
    }
}

#[test]
fn a_backfill_changes_neither_the_measure_nor_the_current_flag() {
    let mut lender = lender_on(2, 800);
    let months: Vec<_> = (1..=23)
        .map(|month| overdue(95, 785 - month * 30))
        .collect();
    for outcome in backfill(&mut lender, months.clone()) {
        let got = (outcome.result, kinds(&outcome), outcome.after);
        assert_eq!(got, (Stored, "past-CRITICAL".to_owned(), Measure::None));
    }
    assert_eq!(kinds(&lender.report(overdue(5, 790))), "LOW");
    assert!(
        backfill(&mut lender, months)
            .iter()
            .all(|it| it.result == Unchanged)
    );
    let later = backfill(&mut lender, vec![report(Settled, 795)]).remove(0);
    assert_eq!(
        (later.result, later.caveat),
        (Refused, Some(LoanCaveat::NotPast(day(790))))
    );
    for refused in [
        report(ReportedInError, 796),
        corrected(report(Current, 790)),
        of_other(overdue(5, 3)),
    ] {
        assert_eq!(backfill(&mut lender, vec![refused])[0].result, Refused);
    }
    assert_eq!(
        (lender.history(1), lender.flags(1)),
        ((24, Some(Critical)), vec![Low])
    );
}

#[test]
fn a_backfill_leaves_the_flag_of_a_sold_loan_and_a_simulated_one() {
    let mut lender = Lender::new(3);
    lender.submit(batch(vec![overdue(95, 5), report(Sold, 9)]));
    for refused in [
        corrected(overdue(35, 5)),
        report(ReportedInError, 5),
        report(ReportedInError, 7),
    ] {
        assert_eq!(backfill(&mut lender, vec![refused])[0].result, Refused);
    }
    assert_eq!(lender.flags(1), [Critical]);

    let mut lender = Lender::new(3);
    set(
        &mut lender.lone,
        LocalSettings {
            mode: Mode::Simulated,
            ..LocalSettings::default()
        },
    );
    lender.report(overdue(95, 5));
    let simulated = |lender: &Lender| {
        let local = lender
            .lone
            .ledger
            .get(Column::Local, subject(1).as_bytes())
            .expect("memory");
        local.map_or(0, |it| {
            LocalRow::decode(&it)
                .expect("it is valid")
                .simulated_flags
                .len()
        })
    };
    assert_eq!(simulated(&lender), 1);
    backfill(&mut lender, vec![overdue(35, 1)]);
    assert_eq!(simulated(&lender), 1);
}

#[test]
fn the_last_backfilled_state_can_become_current_and_an_older_one_cannot() {
    let mut lender = lender_on(3, 100);
    backfill(&mut lender, vec![overdue(65, 90)]);
    assert_eq!(lender.report(overdue(95, 60)).result, Superseded);
    assert_eq!(lender.flags(1), []);
    assert_eq!(kinds(&lender.report(overdue(65, 90))), "HIGH");
    assert_eq!(
        kinds(&lender.report(report(ReportedInError, 91))),
        "ERROR ERROR ERROR"
    );
    assert_eq!(lender.history(1), (0, None));
    assert_eq!(
        backfill(&mut lender, vec![overdue(65, 90)])[0].caveat,
        Some(LoanCaveat::Voided(day(91)))
    );
    backfill(&mut lender, vec![corrected(overdue(35, 90))]);
    assert_eq!(lender.history(1), (1, Some(Medium)));
}

#[test]
fn a_backfill_leaves_half_of_the_quota_and_resumes() {
    let mut lender = Lender {
        now: day(200),
        ..Lender::with(3, Some((4, "1h")), "")
    };
    let months: Vec<_> = (1..=4).map(|month| overdue(95, month * 31)).collect();
    let first = backfill(&mut lender, months.clone());
    let room_at = day(200).plus(Span::from_secs(3_600));
    assert_eq!(
        first.iter().map(|it| it.result).collect::<Vec<_>>(),
        [NotInEffect, NotInEffect, Stored, Stored]
    );
    assert_eq!(
        first[0].caveat,
        Some(LoanCaveat::HistoryOverQuota(Some(room_at)))
    );
    for loan in ["L-2", "L-3"] {
        assert_eq!(
            lender
                .report(numbered(loan, of_other(overdue(5, 199))))
                .result,
            Stored
        );
    }
    lender.now = day(201);
    let second = backfill(&mut lender, months);
    assert_eq!(
        second.iter().map(|it| it.result).collect::<Vec<_>>(),
        [Stored, Stored, Unchanged, Unchanged]
    );
    assert_eq!(lender.history(1), (4, Some(Critical)));
}

#[test]
fn a_simulated_backfill_is_signed_only_when_it_is_repeated() {
    let mut lender = Lender::new(3);
    set(
        &mut lender.lone,
        LocalSettings {
            mode: Mode::Simulated,
            ..LocalSettings::default()
        },
    );
    assert_eq!(
        backfill(&mut lender, vec![overdue(95, 5)])[0].caveat,
        Some(LoanCaveat::Simulated)
    );
    set(&mut lender.lone, LocalSettings::default());
    lender.step(vec![Input::Tick]);
    assert_eq!(kinds(&lender.report(report(Current, 6))), "");
    assert_eq!(
        kinds(&backfill(&mut lender, vec![overdue(95, 5)])[0]),
        "past-CRITICAL"
    );
}

#[test]
fn a_past_report_can_be_corrected_once() {
    let mut lender = lender_on(3, 100);
    lender.report(overdue(95, 40));
    lender.report(overdue(5, 80));
    assert_eq!(
        lender.report(overdue(35, 40)).caveat,
        Some(LoanCaveat::Conflict)
    );
    let outcome = lender.report(corrected(overdue(35, 40)));
    assert_eq!(
        (outcome.result, kinds(&outcome).as_str()),
        (Stored, "ERROR past-MEDIUM")
    );
    assert_eq!(lender.report(corrected(overdue(35, 40))).result, Unchanged);
    assert_eq!(
        lender.report(overdue(95, 40)).result,
        Superseded,
        "a retry still succeeds"
    );
    assert_eq!(
        kinds(&lender.report(corrected(report(Current, 40)))),
        "ERROR"
    );
    assert_eq!(
        lender.report(corrected(overdue(35, 40))).caveat,
        Some(LoanCaveat::AlreadyCorrected)
    );
    assert_eq!(
        (lender.history(1), lender.flags(1)),
        ((1, Some(Low)), vec![Low])
    );
}

#[test]
fn a_past_error_is_withdrawn_and_says_what_still_counts() {
    for (latest, result) in [(overdue(5, 80), NotInEffect), (report(Settled, 80), Stored)] {
        let mut lender = lender_on(3, 100);
        lender.report(overdue(95, 40));
        lender.report(latest);
        let outcome = lender.report(report(ReportedInError, 40));
        assert_eq!(
            (outcome.result, kinds(&outcome).as_str()),
            (result, "ERROR")
        );
        assert_eq!(
            outcome.caveat,
            (result == NotInEffect).then(|| LoanCaveat::LaterFlagStands(day(80)))
        );
        assert_ne!(lender.history(1).1, Some(Critical));
    }
}

#[test]
fn a_past_correction_of_the_borrower_releases_the_wrong_person() {
    for (latest, flags) in [(overdue(95, 80), vec![High]), (report(Settled, 80), vec![])] {
        let mut lender = lender_on(3, 100);
        lender.report(overdue(65, 40));
        lender.report(latest.clone());
        let correction = corrected(of_other(overdue(65, 40)));
        let outcome = lender.report(correction.clone());
        assert!(outcome.borrower_corrected);
        assert_eq!(
            (outcome.result, outcome.caveat),
            (Stored, Some(LoanCaveat::LaterReportsVoided(day(80))))
        );
        assert_eq!(lender.report(correction).result, Unchanged);
        assert_eq!(
            lender.report(latest.clone()).result,
            Refused,
            "a retry must not undo the correction"
        );
        assert_eq!((lender.history(1), lender.flags(1)), ((0, None), vec![]));
        assert_eq!(
            (lender.history(2), lender.flags(2)),
            ((1, Some(High)), flags)
        );
        assert_eq!(lender.report(of_other(latest)).result, Stored);
    }
}

#[test]
fn a_corrected_borrower_is_not_flagged_for_arrears_that_were_repaid() {
    let mut lender = lender_on(3, 100);
    lender.submit(batch(vec![
        overdue(95, 40),
        report(Current, 60),
        overdue(3, 80),
    ]));
    lender.report(corrected(of_other(overdue(95, 40))));
    assert_eq!(
        (lender.history(2), lender.flags(2)),
        ((1, Some(Critical)), vec![])
    );
}

#[test]
fn a_repeat_revives_no_flag_that_a_correction_had_left() {
    let mut lender = lender_on(3, 100);
    let flag = lender.report(overdue(95, 40)).ids[0];
    lender.report(report(Settled, 80));
    assert_eq!(kinds(&lender.report(corrected(overdue(96, 40)))), "");
    lender.publish(withdraw(flag));
    assert_eq!(kinds(&lender.report(overdue(96, 40))), "");
}

#[test]
fn a_repayment_does_not_wait_for_the_flag_of_later_arrears() {
    let reports = [report(Current, 10), overdue(5, 15)];
    let reversed = [overdue(5, 15), report(Current, 10)];
    for within_quota in [false, true] {
        for batches in [reports.chunks(1), reports.chunks(2), reversed.chunks(1)] {
            let mut lender = Lender::with(3, Some((1, "1h")), "");
            lender.report(overdue(95, 5));
            for reports in batches {
                lender.submit(LoanBatch {
                    within_quota,
                    ..batch(reports.to_vec())
                });
            }
            assert_eq!(
                (lender.history(1), lender.flags(1)),
                ((1, Some(Critical)), vec![])
            );
            if within_quota {
                lender.now = day(21);
                lender.submit(batch(reports.to_vec()));
                assert_eq!(lender.flags(1), [Low]);
            }
        }
    }
}

#[test]
fn a_past_state_is_dropped_at_the_end_of_its_own_retention() {
    let mut lender = Lender {
        now: day(300),
        ..Lender::with(3, None, "retention = \"365d\"\nmin_keep = \"1d\"")
    };
    lender.submit(batch(vec![report(Current, 10), report(Current, 290)]));
    lender.now = day(380);
    assert_eq!(
        lender.loan("L-1").expect("it is stored").row.history.len(),
        1
    );
    lender.step(vec![Input::Tick]);
    let stored = lender
        .lone
        .ledger
        .prefix(Column::Retention, LOANS)
        .expect("memory does not fail");
    assert_eq!(
        LoanRow::decode(&stored[0].1)
            .expect("it is a loan")
            .history
            .len(),
        1
    );
}

#[test]
fn withdrawals_do_not_wait_for_the_quota() {
    let mut lender = Lender::with(3, Some((1, "1h")), "");
    lender.report(overdue(95, 5));
    let correction = LoanBatch {
        within_quota: true,
        ..batch(vec![corrected(of_other(overdue(95, 5)))])
    };
    let outcome = lender.submit(correction.clone()).remove(0);
    assert_eq!(
        (outcome.result, kinds(&outcome).as_str()),
        (Refused, "ERROR")
    );
    assert_eq!(lender.flags(1), []);
    lender.now = day(21);
    assert_eq!(kinds(&lender.submit(correction)[0]), "CRITICAL");
    assert_eq!(lender.flags(2), [Critical]);
}

#[test]
fn a_dispute_covers_the_history_even_if_it_arrives_later() {
    for rules in [2, 3] {
        for outcome in [Some(Outcome::Upheld), Some(Outcome::Rejected), None] {
            let mut lender = lender_on(rules, 100);
            lender.lone.replica.set_seed(Seed::new([5; 32]));
            let flag = lender.report(overdue(5, 95)).ids[0];
            lender.dispute(flag, None);
            lender.report(overdue(95, 40));
            assert_eq!(
                (lender.history(1), lender.attributes(1).open_disputes),
                ((0, None), 1)
            );
            if let Some(outcome) = outcome {
                lender.resolve(flag, outcome);
            }
            lender.now = day(150);
            lender.report(overdue(35, 5));
            let expected = if outcome == Some(Outcome::Rejected) {
                (3, Some(Critical))
            } else {
                (0, None)
            };
            assert_eq!(lender.history(1), expected, "rules {rules}, {outcome:?}");
        }
    }
}

#[test]
fn a_dispute_of_the_history_covers_a_later_current_flag() {
    for is_reported in [true, false] {
        let mut lender = lender_on(3, 100);
        lender.lone.replica.set_seed(Seed::new([5; 32]));
        let past = backfill(&mut lender, vec![overdue(95, 40)])[0].ids[0];
        lender.dispute(past, None);
        if is_reported {
            lender.report(overdue(125, 95));
        } else {
            lender.publish(case_flag(1, "L-1", Critical, day(95)));
        }
        assert_eq!(lender.attributes(1).overdue_lenders, 0);
        lender.resolve(past, Outcome::Rejected);
        assert_eq!(lender.attributes(1).overdue_lenders, 1);
    }
}

#[test]
fn a_later_copy_of_a_dispute_is_listed_once_the_original_has_lapsed() {
    let mut lender = lender_on(3, 100);
    lender.lone.replica.set_seed(Seed::new([5; 32]));
    let past = backfill(&mut lender, vec![overdue(95, 40)])[0].ids[0];
    lender.dispute(past, None);
    let lapsed_at = lender.now.plus(
        lender
            .reader()
            .charters
            .policies()
            .at(lender.now)
            .dispute_deadline,
    );
    lender.now = day(101);
    let current = lender.report(overdue(125, 95)).ids[0];
    for (now, is_copy) in [(lender.now, true), (lapsed_at, false)] {
        lender.now = now;
        let role = lender
            .reader()
            .open_dispute_role(subject(1), current)
            .expect("memory");
        assert_eq!(
            (role.is_copy, lender.attributes(1).open_disputes),
            (is_copy, 1)
        );
    }
}

#[test]
fn the_erasure_of_a_reported_repayment_blocks_no_later_arrears() {
    let mut lender = Lender::with(3, None, "min_keep = \"1ms\"");
    let statement = lender.report(overdue(95, 1)).ids[0];
    lender.report(report(Current, 5));
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Law,
    }));
    let mut trivial = overdue(5, 10);
    (trivial.state.overdue_amount, trivial.state.is_trivial) = (Some(1), true);
    lender.report(trivial);
    assert_eq!(kinds(&lender.report(overdue(10, 15))), "LOW");
}

#[test]
fn a_corrected_sale_revives_no_flag_that_was_taken_back() {
    let member = feed(1, 1).member.to_string();
    for wrong in [sold_to(&member, 9), report(Settled, 9)] {
        for is_taken_back in [false, true] {
            let mut lender = Lender::new(3);
            let flag = lender.report(overdue(95, 5)).ids[0];
            lender.report(wrong.clone());
            if is_taken_back {
                lender.publish(withdraw(flag));
            }
            assert_eq!(
                lender
                    .report(corrected(sold_to("Collections Ltd", 9)))
                    .result,
                Stored
            );
            assert_eq!(lender.flags(1).is_empty(), is_taken_back, "{wrong:?}");
        }
    }
}

#[test]
fn a_sale_succeeds_after_a_cure_from_another_call() {
    let mut lender = Lender::new(3);
    lender.report(overdue(95, 5));
    lender.publish(repaid(1, "L-1"));
    assert_eq!(
        (lender.report(report(Sold, 9)).result, lender.flags(1)),
        (Stored, vec![])
    );
}

#[test]
fn a_late_report_that_is_left_out_says_so_and_can_be_confirmed() {
    let mut lender = Lender::new(3);
    lender.submit(batch(vec![overdue(95, 5)]));
    assert!(
        lender
            .report(of_other(report(ReportedInError, 9)))
            .borrower_corrected
    );
    lender.report(corrected(report(Sold, 9)));
    for (late, why) in [
        (overdue(95, 5), LoanCaveat::Voided(day(9))),
        (of_other(overdue(95, 5)), LoanCaveat::OtherBorrower),
    ] {
        let outcome = lender.report(late);
        assert_eq!((outcome.result, outcome.caveat), (Superseded, Some(why)));
    }
    assert_eq!(kinds(&lender.report(corrected(overdue(95, 5)))), "CRITICAL");
}

#[test]
fn an_upheld_dispute_of_the_history_ends_the_current_flag_too() {
    let mut lender = lender_on(3, 100);
    let past = backfill(&mut lender, vec![overdue(95, 40)])[0].ids[0];
    lender.report(overdue(35, 95));
    lender.dispute(past, Some(Outcome::Upheld));
    assert_eq!((lender.history(1), lender.flags(1)), ((0, None), vec![]));
    assert_eq!(
        backfill(&mut lender, vec![overdue(95, 10)])[0].result,
        NotInEffect
    );
}

#[test]
fn a_sale_to_a_member_leaves_only_history() {
    let member = feed(1, 1).member.to_string();
    for (sale, caveat, flags) in [
        (sold_to(&member, 9), LoanCaveat::SoldToMember, vec![]),
        (
            sold_to("Collections Ltd", 9),
            LoanCaveat::SoldToOutsider,
            vec![Critical],
        ),
        (
            report(Sold, 9),
            LoanCaveat::SoldWithoutBuyer,
            vec![Critical],
        ),
    ] {
        let mut lender = Lender::new(3);
        lender.report(overdue(95, 5));
        for result in [Stored, Unchanged] {
            let outcome = lender.report(sale.clone());
            assert_eq!((outcome.result, outcome.caveat), (result, Some(caveat)));
        }
        lender.report(report(Sold, 10));
        assert_eq!(
            (lender.history(1), lender.flags(1)),
            ((1, Some(Critical)), flags)
        );
    }
}

#[test]
fn trivial_arrears_raise_no_flag_and_end_an_earlier_one() {
    let trivial = |as_of| {
        let mut report = overdue(95, as_of);
        (report.state.overdue_amount, report.state.is_trivial) = (Some(1), true);
        report
    };
    let mut lender = Lender::new(3);
    lender.report(overdue(35, 5));
    let outcome = lender.report(trivial(6));
    assert_eq!(
        (kinds(&outcome).as_str(), outcome.caveat),
        ("cure", Some(LoanCaveat::BelowMinimum))
    );
    assert_eq!(kinds(&lender.report(trivial(4))), "");
    assert_eq!(lender.report(trivial(5)).caveat, Some(LoanCaveat::Conflict));
    assert_eq!(lender.history(1), (1, Some(Medium)));
}

#[test]
fn a_new_minimum_leaves_the_stored_report_and_ends_its_flag_with_the_next() {
    let owing = |as_of, minimum| {
        let mut report = overdue(95, as_of);
        report.state.overdue_amount = Some(5_000);
        report.state = report.state.with_minimum(minimum);
        report
    };
    for correction in [false, true] {
        let mut lender = Lender::new(3);
        for (minimum, result) in [(0, Stored), (10_000, Unchanged)] {
            let outcome = lender.report(LoanReport {
                correction,
                ..owing(5, minimum)
            });
            assert_eq!((outcome.result, lender.flags(1)), (result, vec![Critical]));
        }
        assert_eq!(kinds(&lender.report(owing(6, 10_000))), "cure");
    }
}

#[test]
fn a_loan_keeps_its_latest_400_states() {
    let mut lender = lender_on(3, 500);
    lender.submit(batch(
        (10..420).map(|as_of| report(Current, as_of)).collect(),
    ));
    let history = lender.loan("L-1").expect("it is stored").row.history;
    assert_eq!(
        (history.len(), history[0].state.as_of),
        (400, day(20).micros())
    );
    assert_eq!(
        backfill(&mut lender, vec![overdue(95, 5)])[0].caveat,
        Some(LoanCaveat::TooOld)
    );
}

#[test]
fn arrears_after_a_sale_to_a_member_get_a_warning_in_any_order() {
    let sale = |as_of| sold_to(feed(1, 1).member.as_str(), as_of);
    for [first, second] in [
        [sale(5), confirmed(overdue(95, 9))],
        [overdue(95, 9), sale(5)],
    ] {
        let mut lender = Lender::new(3);
        lender.report(first);
        assert_eq!(
            lender.report(second).caveat,
            Some(LoanCaveat::FlaggedAfterSale(day(5)))
        );
        lender.report(corrected(sale(9)));
        assert_eq!(lender.flags(1), []);
    }
}

#[test]
fn a_held_report_stays_held_after_a_later_one() {
    let mut lender = Lender::with(3, Some((1, "1h")), "");
    lender.report(numbered("L-2", of_other(overdue(5, 1))));
    let first = lender.report(overdue(95, 5));
    lender.report(report(Settled, 9));
    let repeat = lender.report(overdue(95, 5));
    assert!(
        matches!(repeat.caveat, Some(LoanCaveat::Held(_))),
        "{repeat:?}"
    );
    assert_eq!(repeat.result, first.result);
}

#[test]
fn only_a_report_that_leaves_a_dispute_moot_says_so() {
    for (next, is_moot) in [
        (report(ReportedInError, 9), true),
        (corrected(of_other(overdue(95, 9))), true),
        (corrected(overdue(35, 5)), false),
        (corrected(report(Current, 5)), false),
    ] {
        let mut lender = Lender::new(3);
        let flag = lender.report(overdue(95, 5)).ids[0];
        lender.report(overdue(91, 1));
        lender.dispute(flag, None);
        let outcome = lender.report(next);
        assert_eq!(
            matches!(outcome.caveat, Some(LoanCaveat::DisputeMoot(_))),
            is_moot,
            "{outcome:?}"
        );
    }
}
