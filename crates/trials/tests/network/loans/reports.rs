//! Loan reports: the statements derived from them, in any order of delivery and beside the other calls.

use interlock_engine::ledger::{Column, LOANS, Ledger as _};
use interlock_engine::local::{LocalSettings, Mode};
use interlock_engine::replica::{
    Effect, Input, LoanBatch, LoanCaveat, LoanReport, LoanResult, NoEffect, StatementOutcome,
};
use interlock_record::Severity::{Critical, High, Low, Medium};
use interlock_record::{
    Erase, EraseGround, IdType, Measure, Outcome, Reason, Recall, Span, Statement, WithdrawCause,
};
use interlock_rules::timeline::Attributes;
use interlock_trials::checks::records;
use interlock_trials::consortium::feed;
use interlock_trials::dice::Dice;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Settled, Sold, WrittenOff};

use crate::network::decisions::simulation::set;
use crate::network::loans::standing::{by_person, with_new_facts};
use crate::network::support::lender::{
    Lender, batch, case_flag, confirmed, day, identifier, kinds, named, numbered, overdue, repaid,
    report, with_activity,
};
use crate::network::support::world::withdraw;

#[test]
fn each_status_derives_its_statements() {
    let mut lender = Lender::new(3);
    lender.report(with_activity(report(Current, 1)));
    lender.share_in_feed();
    for (report, derived, after) in [
        (with_activity(report(Current, 2)), "", Measure::None),
        (overdue(29, 3), "LOW", Measure::None),
        (overdue(60, 4), "HIGH", Measure::Review),
        (report(Current, 5), "cure", Measure::None),
        (report(Settled, 6), "REPAID", Measure::None),
        (report(WrittenOff, 7), "CRITICAL", Measure::Review),
        (report(Sold, 8), "", Measure::Review),
        (
            report(ReportedInError, 9),
            "ERROR ERROR ERROR ERROR ERROR",
            Measure::None,
        ),
    ] {
        let outcome = lender.report(report.clone());
        assert_eq!(
            (kinds(&outcome).as_str(), outcome.after),
            (derived, after),
            "{report:?}"
        );
        let caveat = (report.state.status() == Sold).then_some(LoanCaveat::SoldWithoutBuyer);
        assert_eq!(
            (outcome.result, outcome.caveat),
            (LoanResult::Stored, caveat)
        );
        let repeated = lender.step(vec![Input::write(1, batch(vec![report]))]);
        assert!(repeated.changes.is_empty(), "{repeated:?}");
    }
    assert!(lender.loan("L-1").expect("it is kept").identifier.is_none());
}

#[test]
fn delivery_order_duplicates_and_batching_do_not_matter() {
    compare_deliveries(0..250);
}

#[test]
#[ignore = "more seeds: scripts/test full"]
fn delivery_order_duplicates_and_batching_do_not_matter_with_more_seeds() {
    compare_deliveries(250..1_000);
}

fn compare_deliveries(seeds: std::ops::Range<u64>) {
    for seed in seeds {
        let mut dice = Dice::new(seed);
        let (mut reports, mut person) = (Vec::new(), 1);
        for as_of in (1..=6).map(|month| month * 25) {
            // Only once: a late report on another person is taken for a stray one.
            if dice.below(6) == 0 {
                person = 2;
            }
            let mut report = match dice.below(9) {
                0 => report(Current, as_of),
                1 => report(Settled, as_of),
                2 => report(ReportedInError, as_of),
                3 | 4 => report(Sold, as_of),
                months => overdue(u32::try_from(months - 5).expect("small") * 30 + 1, as_of),
            };
            if report.state.status() == Sold && dice.below(2) == 0 {
                report.state.buyer = Some(feed(1, 1).member.to_string());
            }
            let report = if dice.below(3) == 0 {
                with_activity(report)
            } else {
                report
            };
            let documents = [(IdType::IdNumber, person), (IdType::Passport, person + 2)];
            reports.push(named(
                &documents[..if dice.below(3) == 0 { 2 } else { 1 }],
                confirmed(report),
            ));
        }
        let (mut ordered, mut shuffled) = (Lender::new(3), Lender::new(3));
        (ordered.now, shuffled.now) = (day(160), day(160));
        for report in &reports {
            ordered.report(report.clone());
        }
        reports.extend_from_within(..);
        reports.sort_by_cached_key(|_| dice.below(1_000));
        for chunk in reports.chunks(1 + usize::try_from(seed % 3).expect("small")) {
            shuffled.submit(batch(chunk.to_vec()));
        }
        let state = |lender: &Lender| {
            // Arrears that arrive after their repayment get no cure, so their repayment stays unknown.
            let attributes = |tag| Attributes {
                repaid_lenders: 0,
                ..lender.attributes(tag)
            };
            let tags: Vec<_> = (1..=4)
                .map(|tag| (lender.counting(tag), attributes(tag)))
                .collect();
            let row = lender.loan("L-1").expect("it is stored").row;
            let states = row.history.into_iter().map(|it| it.state);
            (
                states
                    .filter(|it| it.status() != ReportedInError)
                    .collect::<Vec<_>>(),
                tags,
            )
        };
        assert_eq!(
            state(&ordered),
            state(&shuffled),
            "seed {seed}: {reports:?}"
        );
    }
}

#[test]
fn other_content_for_the_same_time_needs_a_correction() {
    let mut lender = Lender::new(2);
    lender.report(overdue(95, 5));
    for other in [
        overdue(35, 5),
        named(&[(IdType::IdNumber, 2)], confirmed(overdue(95, 5))),
    ] {
        let refused = lender.report(other);
        assert_eq!(
            (refused.result, refused.caveat),
            (LoanResult::Refused, Some(LoanCaveat::Conflict))
        );
    }
    let corrected = |report| LoanReport {
        correction: true,
        ..report
    };
    assert_eq!(
        kinds(&lender.report(corrected(overdue(35, 5)))),
        "ERROR MEDIUM"
    );
    assert_eq!(
        lender.report(corrected(overdue(35, 5))).result,
        LoanResult::Unchanged
    );
    assert_eq!(
        kinds(&lender.report(corrected(report(Current, 5)))),
        "ERROR"
    );
    let duplicate = lender.report(corrected(overdue(35, 5)));
    assert_eq!(duplicate.caveat, Some(LoanCaveat::AlreadyCorrected));
    assert_eq!(kinds(&lender.report(corrected(overdue(95, 5)))), "CRITICAL");
}

#[test]
fn a_correction_to_a_sale_restores_the_report_before() {
    for wrong in [overdue(95, 5), report(Settled, 5)] {
        let mut lender = Lender::new(3);
        for report in [
            overdue(35, 1),
            wrong,
            LoanReport {
                correction: true,
                ..report(Sold, 5)
            },
        ] {
            lender.report(report);
        }
        assert_eq!(lender.flags(1), [Medium]);
    }
}

#[test]
fn every_document_that_led_a_report_is_flagged_in_any_order() {
    let (id, permit) = ((IdType::IdNumber, 1), (IdType::TravelPermit, 2));
    let both = named(&[id, permit], overdue(95, 1));
    let one = named(&[permit], overdue(96, 2));
    for [first, second] in [[both.clone(), one.clone()], [one, both]] {
        let mut lender = Lender::new(3);
        lender.report(first);
        assert_eq!(lender.report(second).after, Measure::Review);
        assert_eq!([1, 2].map(|tag| lender.flags(tag)), [[Critical]; 2]);
        let renewal = named(&[id, permit], overdue(65, 3));
        let renewed = lender.report(renewal.clone());
        assert_eq!(kinds(&renewed), "HIGH HIGH");
        let repeated = lender.report(renewal);
        assert_eq!(
            (repeated.result, repeated.caveat),
            (LoanResult::Unchanged, None)
        );
        lender.dispute(renewed.ids[0], Some(Outcome::Upheld));
        assert_eq!([1, 2].map(|tag| lender.flags(tag)), [[], []]);
    }
}

#[test]
fn a_correction_without_the_document_removes_it() {
    let (wrong, passport) = ((IdType::IdNumber, 1), (IdType::Passport, 2));
    for as_of in [5, 6] {
        let mut lender = Lender::new(3);
        let mistaken = named(&[wrong, passport], overdue(95, 5));
        let correction = LoanReport {
            correction: true,
            ..named(&[passport], overdue(95, as_of))
        };
        lender.report(mistaken.clone());
        assert!(lender.report(correction.clone()).borrower_corrected);
        assert_eq!(lender.report(correction).result, LoanResult::Unchanged);
        for report in [
            mistaken.clone(),
            named(&[passport], overdue(96, 7)),
            mistaken,
        ] {
            lender.report(report);
            assert_eq!(
                [1, 2].map(|tag| lender.flags(tag)),
                [vec![], vec![Critical]]
            );
        }
    }
}

#[test]
fn a_report_ends_a_flag_that_an_upheld_dispute_missed() {
    let mut lender = Lender::new(3);
    let flag = lender.publish(case_flag(1, "L-1", High, day(1))).statements[0];
    lender.tags = vec![2];
    lender.publish(case_flag(2, "L-1", High, day(1)));
    lender.tags = vec![1];
    lender.dispute(flag, Some(Outcome::Upheld));
    lender.report(named(
        &[(IdType::IdNumber, 1), (IdType::IdNumber, 2)],
        overdue(95, 5),
    ));
    assert_eq!([1, 2].map(|tag| lender.flags(tag)), [[], []]);
}

#[test]
fn a_repeat_finds_a_flag_whose_pepper_was_missing() {
    let mut lender = Lender::new(3);
    lender.publish(case_flag(1, "L-1", High, day(1)));
    for tags in [&[2][..], &[1, 2]] {
        let borrower = vec![identifier(IdType::IdNumber, tags)];
        assert_eq!(
            lender
                .report(LoanReport {
                    borrower,
                    ..report(Settled, 5)
                })
                .result,
            LoanResult::Stored
        );
    }
    assert_eq!(lender.flags(1), []);
}

#[test]
fn an_upheld_dispute_of_the_activity_keeps_the_loan_unflagged() {
    let mut lender = Lender::new(3);
    lender.report(with_activity(report(Current, 1)));
    let activity = lender.share_in_feed();
    lender.dispute(activity, Some(Outcome::Upheld));
    lender.now = day(30);
    assert!(matches!(
        lender.report(with_activity(report(Current, 24))).warnings[..],
        [LoanCaveat::Blocked(_), LoanCaveat::Uncounted(_)]
    ));
    assert!(matches!(
        lender.report(overdue(95, 25)).caveat,
        Some(LoanCaveat::Blocked(_))
    ));
}

#[test]
fn an_erased_flag_is_not_revived() {
    let mut lender = Lender::new(3);
    let statement = lender.report(overdue(95, 1)).ids[0];
    lender.publish(withdraw(statement));
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Retention,
    }));
    let more = named(&[(IdType::IdNumber, 1), (IdType::Phone, 2)], overdue(95, 1));
    assert_eq!(lender.report(more).caveat, Some(LoanCaveat::FlagEnded));
}

#[test]
fn a_report_dates_the_cure_and_its_repeat_says_what_changed_since() {
    let mut lender = Lender::new(3);
    // As after a restore: the statements are there, but the row is not.
    lender.publish(case_flag(1, "L-1", High, day(1)));
    lender.publish(repaid(1, "L-1"));
    lender.report(report(Settled, 3));
    assert_eq!(kinds(&lender.report(overdue(95, 4))), "CRITICAL");

    let cure = lender.report(report(Settled, 5)).ids[0];
    lender.publish(withdraw(cure));
    assert_eq!(
        lender.report(report(Settled, 5)).caveat,
        Some(LoanCaveat::ChangedSince)
    );
    lender.report(report(Settled, 6));
    for observed_at in [Some(day(7)), None] {
        lender.publish(case_flag(1, "L-1", Low, observed_at.unwrap_or(lender.now)));
        assert_eq!(
            lender.report(report(Settled, 6)).result,
            LoanResult::NotInEffect
        );
        assert_eq!(lender.flags(1), [Low]);
    }
}

#[test]
fn more_identifiers_are_the_same_borrower_but_another_document_is_not() {
    let (id, other, phone) = (
        (IdType::IdNumber, 1),
        (IdType::IdNumber, 2),
        (IdType::Phone, 3),
    );
    let mut lender = Lender::new(3);
    for (as_of, borrower, is_corrected, flagged) in [
        (1, vec![phone], false, 3),
        (2, vec![id, phone], false, 1),
        (3, vec![phone], false, 1),
        (4, vec![other, phone], true, 2),
    ] {
        let outcome = lender.report(LoanReport {
            new_facts: is_corrected,
            ..named(&borrower, overdue(70, as_of))
        });
        assert_eq!(outcome.borrower_corrected, is_corrected);
        let tags: Vec<u8> = (1..=3)
            .filter(|tag| !lender.flags(*tag).is_empty())
            .collect();
        assert_eq!(tags, [flagged], "day {as_of}");
    }
    let without_old_pepper = LoanReport {
        epochs: vec![2],
        ..overdue(70, 5)
    };
    assert_eq!(
        lender.report(without_old_pepper).caveat,
        Some(LoanCaveat::EpochUnknown(1))
    );
}

#[test]
fn a_repeat_revives_no_recalled_or_lapsed_flag() {
    for is_recalled in [true, false] {
        let mut lender = Lender::new(3);
        let flag = lender.report(overdue(70, 5)).ids[0];
        if is_recalled {
            let (reason, cause) = (Some(Reason::Overdue), WithdrawCause::Error);
            let recall = Recall {
                from: None,
                to: None,
                rule_version: None,
                reason,
                cause,
            };
            lender.publish(Statement::Recall(recall));
        } else {
            lender.dispute(flag, None);
        }
        lender.now = day(50);
        let more = named(&[(IdType::IdNumber, 1), (IdType::Phone, 2)], overdue(70, 5));
        for repeat in [
            overdue(70, 5),
            LoanReport {
                correction: true,
                ..overdue(70, 5)
            },
            more,
        ] {
            let outcome = lender.report(repeat);
            assert_eq!(outcome.result, LoanResult::NotInEffect);
            match outcome.caveat {
                Some(LoanCaveat::FlagEnded) => assert!(is_recalled),
                Some(LoanCaveat::Blocked(block)) => assert!(block.is_lapse),
                other => panic!("{other:?}"),
            }
        }
        assert_eq!(lender.flags(1), []);
        lender.report(overdue(110, 45));
        assert_eq!(
            lender.flags(1),
            Vec::from_iter(is_recalled.then_some(Critical))
        );
    }
}

#[test]
fn only_the_loan_with_an_upheld_dispute_needs_new_facts() {
    for rules in [2, 3] {
        let mut lender = Lender::new(rules);
        let flag = lender.report(overdue(70, 5)).ids[0];
        lender.report(numbered("L-2", overdue(35, 5)));
        lender.dispute(flag, Some(Outcome::Upheld));
        lender.now = day(40);
        for report in [with_new_facts("N-2", overdue(75, 10)), overdue(95, 30)] {
            assert!(matches!(
                by_person(&mut lender, report).caveat,
                Some(LoanCaveat::Blocked(_))
            ));
        }
        lender.report(numbered("L-2", overdue(60, 30)));
        assert_eq!(lender.flags(1), [High]);
        let reinstated = by_person(&mut lender, with_new_facts("N-3", overdue(95, 30)));
        assert_eq!(kinds(&reinstated), "CRITICAL");
        assert_eq!(
            lender.report(overdue(96, 31)).standing_flag,
            Some(reinstated.ids[0])
        );
    }
}

#[test]
fn flags_and_cures_from_other_calls_are_adopted() {
    let mut lender = Lender::new(2);
    lender.publish(case_flag(1, "L-1", High, day(5)));
    for stale in [overdue(95, 3), report(Current, 4)] {
        assert_eq!(
            lender.report(stale).caveat,
            Some(LoanCaveat::FlaggedLater(day(5)))
        );
    }
    assert_eq!(
        lender
            .report(numbered("l 1", report(Settled, 6)))
            .similar_cases,
        ["L-1"]
    );
    assert_eq!(kinds(&lender.report(report(Settled, 6))), "cure");

    lender.publish(repaid(1, "L-2"));
    let stale = lender.report(numbered("L-2", overdue(95, 10)));
    assert!(matches!(stale.caveat, Some(LoanCaveat::RepaidLater(_))));

    lender.report(numbered("L-3", report(Settled, 10)));
    let stale = lender.publish(case_flag(1, "L-3", High, day(9))).outcomes;
    assert_eq!(
        stale,
        [StatementOutcome::NoEffect {
            why: NoEffect::Repaid,
            stands: None
        }]
    );

    lender.publish(case_flag(1, "L-4", High, lender.now));
    lender.report(numbered("L-4", report(Settled, 10)));
    assert_eq!(lender.flags(1), []);
}

#[test]
fn a_clock_that_is_slightly_ahead_still_flags_once() {
    let mut lender = Lender::new(3);
    let mut ahead = overdue(70, 0);
    ahead.state.as_of = lender.now.plus(Span::from_millis(200)).micros();
    lender.report(ahead);
    assert_eq!(kinds(&lender.report(with_activity(report(Current, 1)))), "");
    assert_eq!(lender.flags(1), [High]);
}

#[test]
fn limits_hold_or_refuse_single_loans() {
    let mut lender = Lender::with(3, Some((1, "1h")), "statements_a_day = 3");
    let both = batch(vec![overdue(5, 1), numbered("L-2", overdue(35, 1))]);
    let outcomes = lender.submit(LoanBatch {
        within_quota: true,
        ..both.clone()
    });
    let room_at = day(20).plus(Span::from_secs(3_600));
    assert_eq!(
        outcomes[1].caveat,
        Some(LoanCaveat::OverQuota(Some(room_at)))
    );
    assert!(lender.loan("L-2").is_none());
    for _ in 0..2 {
        assert_eq!(
            lender.submit(both.clone())[1].caveat,
            Some(LoanCaveat::Held(2))
        );
    }
    assert_eq!(lender.flags(1), [Low]);
    let outcomes = lender.submit(batch(vec![
        numbered("L-2", report(Settled, 2)),
        report(Settled, 2),
    ]));
    assert_eq!(kinds(&outcomes[0]), "cure", "a held flag is cured too");
    assert_eq!(outcomes[1].caveat, Some(LoanCaveat::OverDailyLimit));

    lender.now = day(21);
    lender.submit(batch(vec![overdue(35, 3), numbered("L-2", overdue(95, 3))]));
    assert_eq!(
        lender.flags(1),
        [Medium],
        "a held flag does not hold the one that fits"
    );
}

#[test]
fn a_simulated_report_is_published_when_it_is_repeated_for_real() {
    let mut lender = Lender::new(3);
    set(
        &mut lender.lone,
        LocalSettings {
            mode: Mode::Simulated,
            ..LocalSettings::default()
        },
    );
    let report = overdue(95, 5);
    assert_eq!(
        lender.report(report.clone()).caveat,
        Some(LoanCaveat::Simulated)
    );
    assert!(records(&lender.lone.ledger).is_empty());
    set(&mut lender.lone, LocalSettings::default());
    lender.step(vec![Input::Tick]);
    lender.report(report);
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn rows_expire_and_stale_reports_do_not_return() {
    let mut lender = Lender::with(3, None, "min_keep = \"1d\"\nretention = \"30d\"");
    let loans = (0..300).map(|number| numbered(&format!("L-{number}"), report(Settled, 10)));
    lender.submit(batch(loans.collect()));
    lender.now = day(49);
    lender.report(numbered("L-0", report(Settled, 40)));
    lender.now = day(50);
    assert!(lender.loan("L-1").is_none());
    let count = |lender: &Lender, prefix| {
        lender
            .lone
            .ledger
            .prefix(Column::Retention, prefix)
            .expect("memory")
            .len()
    };
    let steps = [(); 2].map(|()| lender.step(vec![Input::Tick]).effects);
    let destroyed = steps.iter().flatten().filter_map(|effect| match effect {
        Effect::Destroy(destruction) => Some(destruction.statements.len()),
        _ => None,
    });
    assert_eq!(
        destroyed.collect::<Vec<_>>(),
        [299],
        "one purge for the whole scan"
    );
    assert_eq!(count(&lender, LOANS), 1);
    assert_eq!(
        lender.report(overdue(95, 9)).caveat,
        Some(LoanCaveat::TooOld)
    );
}

#[test]
fn a_loan_that_is_too_old_to_count_warns_once_for_each_grant_date() {
    let mut lender = Lender::new(3);
    lender.now = day(30);
    for (on, age_days, warns) in [
        (1, 1_200, true),
        (1, 1_200, true),
        (2, 1_200, false),
        (3, 1_300, true),
        (4, 1_300, false),
    ] {
        let mut old = report(Current, on);
        old.state.granted_at = Some(day(0).minus(Span::from_days(age_days)).micros());
        assert_eq!(
            lender.report(old).caveat,
            warns.then_some(LoanCaveat::NotCounted),
            "day {on}"
        );
    }
}
