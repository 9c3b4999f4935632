//! Reports without news sign nothing until a renewal is due.

use interlock_engine::local::LoanSettings;
use interlock_engine::replica::LoanCaveat;
use interlock_engine::replica::LoanResult::{NotInEffect, Refused, Stored, Superseded, Unchanged};
use interlock_record::Severity::Critical;
use interlock_record::{IdType, Measure, Span, Statement, Withdraw, WithdrawCause};
use interlock_trials::dice::Dice;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Sold, WrittenOff};

use crate::network::loans::history::{backfill, corrected};
use crate::network::support::lender::{Lender, day, kinds, named, overdue, repaid, report};
use crate::network::support::world::withdraw;

pub(super) fn every(days: u16) -> LoanSettings {
    LoanSettings {
        renew_every: Span::from_days(days),
        ..LoanSettings::default()
    }
}

#[test]
fn daily_reports_are_all_kept_and_sign_once_per_interval_within_the_cap() {
    // Flags end after 180 days without decaying, so the cap is 60 days.
    for (setting, interval) in [(14, 14), (365, 60)] {
        let (mut lender, mut flag) = (Lender::new(3).configured(every(setting)), None);
        for night in 0..130 {
            lender.now = day(21 + night);
            let outcome = lender.report(report(WrittenOff, 21 + night));
            assert_eq!(
                (outcome.result, outcome.caveat, outcome.after),
                (Stored, None, Measure::Review)
            );
            if night % interval == 0 {
                assert_eq!(
                    (outcome.ids.len(), outcome.standing_flag),
                    (1, None),
                    "night {night}"
                );
                flag = Some(outcome.ids[0]);
            } else {
                assert_eq!(
                    (outcome.ids.len(), outcome.standing_flag),
                    (0, flag),
                    "night {night}"
                );
            }
        }
        assert_eq!(
            lender.loan("L-1").expect("it is stored").row.history.len(),
            130
        );
    }
}

#[test]
fn any_news_signs_a_flag() {
    let (mut measure, mut version) = (overdue(96, 2), overdue(96, 2));
    measure.state.applied_measure = Measure::Freeze.number().into();
    version.state.rule_version = Some("v2".to_owned());
    let passport = named(
        &[(IdType::IdNumber, 1), (IdType::Passport, 2)],
        overdue(96, 2),
    );
    for news in [overdue(65, 2), measure, version, passport] {
        let mut lender = Lender::new(3);
        lender.report(overdue(95, 1));
        assert!(!lender.report(news.clone()).ids.is_empty(), "{news:?}");
    }
    for event in 0..3 {
        let mut lender = Lender::new(3);
        let flag = lender.report(overdue(95, 19)).ids[0];
        match event {
            0 => lender.dispute(flag, None),
            1 => drop(lender.publish(withdraw(flag))),
            _ => drop(lender.publish(repaid(1, "L-1"))),
        }
        lender.now = day(21);
        assert_eq!(
            kinds(&lender.report(overdue(97, 21))),
            "CRITICAL",
            "event {event}"
        );
    }
}

#[test]
fn a_covered_report_shares_the_fate_of_its_flag() {
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(95, 1)).ids[0];
    for (as_of, result) in [
        (3, Stored),
        (3, Unchanged),
        (2, Superseded),
        (2, Superseded),
    ] {
        let outcome = lender.report(overdue(95, as_of));
        assert_eq!((outcome.result, outcome.ids), (result, vec![]));
    }
    let mut lender = lender.configured(every(1));
    assert_eq!(lender.report(overdue(95, 3)).standing_flag, Some(flag));
    lender.publish(withdraw(flag));
    for as_of in 1..=3 {
        assert_eq!(lender.report(overdue(95, as_of)).result, NotInEffect);
    }
    lender.report(corrected(report(Current, 1)));
    assert_eq!(lender.history(1), (0, None));
}

#[test]
fn later_reports_get_their_own_flag_when_the_covering_report_was_wrong() {
    for wrong in [
        Some(corrected(report(Current, 1))),
        Some(report(ReportedInError, 1)),
        None,
    ] {
        let mut lender = Lender::new(3).configured(every(14));
        let imports = [1, 2].map(|as_of| lender.import(vec![overdue(95, as_of)]));
        if let Some(wrong) = wrong {
            let refused = backfill(&mut lender, vec![wrong.clone()]).remove(0);
            assert_eq!(
                (refused.result, refused.caveat),
                (Refused, Some(LoanCaveat::NotPast(day(2))))
            );
            assert_eq!(kinds(&lender.report(wrong)), "ERROR CRITICAL");
        } else {
            lender.undo(imports[0]);
        }
        assert_eq!(lender.flags(1), [Critical]);
        lender.undo(imports[1]);
        assert_eq!((lender.flags(1), lender.history(1)), (vec![], (0, None)));
    }
}

#[test]
fn the_same_flags_count_as_with_daily_renewals() {
    compare_settings(0..50);
}

#[test]
#[ignore = "more seeds: scripts/test full"]
fn the_same_flags_count_as_with_daily_renewals_with_more_seeds() {
    compare_settings(50..200);
}

fn compare_settings(seeds: std::ops::Range<u64>) {
    for seed in seeds {
        let (mut dice, mut log) = (Dice::new(seed), Vec::new());
        let mut lenders = [every(1), every(6)].map(|it| Lender::new(3).configured(it));
        let mut imports = Vec::new();
        for today in 21..45 {
            let as_of = today - i64::try_from(dice.below(2) * dice.below(6)).expect("small");
            let mut sent = match dice.below(20) {
                0 => report(Current, as_of),
                1 => report(Sold, as_of),
                2 => report(ReportedInError, as_of),
                3..6 => overdue(35, as_of),
                _ => overdue(95, as_of),
            };
            sent.correction = as_of < today && dice.below(2) == 0;
            if dice.below(8) == 0 {
                sent = named(&[(IdType::IdNumber, 1), (IdType::Passport, 2)], sent);
            }
            let undone = imports
                .len()
                .checked_sub(1 + usize::try_from(dice.below(4)).expect("small"));
            let undone: Option<[u64; 2]> = undone
                .filter(|_| dice.below(5) == 0)
                .map(|it| imports.remove(it));
            let ids = [0, 1].map(|index| {
                lenders[index].now = day(today);
                if let Some(ids) = undone {
                    lenders[index].undo(ids[index]);
                }
                lenders[index].import(vec![sent.clone()])
            });
            imports.extend((as_of == today).then_some(ids));
            log.push((
                undone,
                ids[0],
                as_of,
                sent.state.status(),
                sent.state.days_overdue,
                sent.correction,
                sent.borrower.len(),
            ));
            let [plain, renewing] = lenders
                .each_ref()
                .map(|it| [1, 2].map(|tag| (it.flags(tag), it.history(tag).1)));
            assert_eq!(plain, renewing, "seed {seed}: {log:?}");
        }
    }
}

#[test]
fn an_undo_does_not_revive_a_covering_flag_that_the_lender_has_ended() {
    let mut lender = Lender::new(3).configured(every(14));
    let import = lender.import(vec![overdue(95, 1)]);
    let statement = lender
        .report(overdue(96, 2))
        .standing_flag
        .expect("it is covered");
    lender.publish(Statement::Withdraw(Withdraw {
        statement,
        cause: WithdrawCause::Other,
    }));
    lender.undo(import);
    assert_eq!(lender.flags(1), []);
}
