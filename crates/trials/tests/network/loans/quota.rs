//! A full quota keeps nobody locked, and the node signs the flags that had to wait.

use interlock_engine::ledger::{Column, Ledger as _};
use interlock_engine::replica::LoanResult::{Held, Refused, Stored, Superseded, Unchanged};
use interlock_engine::replica::{Input, LoanBatch, LoanCaveat};
use interlock_record::Severity::{Critical, Low};
use interlock_record::{
    Erase, EraseGround, IdType, Measure, Outcome, Span, Statement, StatementId, Withdraw,
    WithdrawCause,
};
use interlock_trials::consortium::feed;
use interlock_trials::dice::Dice;
use interlock_types::loans::LoanStatus::{Current, Settled, WrittenOff};

use crate::network::loans::history::{corrected, sold_to};
use crate::network::loans::recalls::recall;
use crate::network::loans::renewals::every;
use crate::network::support::lender::{
    Lender, batch, day, kinds, named, numbered, overdue, repaid, report,
};
use crate::network::support::world::withdraw;

/// A CRITICAL flag as of day 1 has used up the quota. It is due for renewal after a day.
pub(super) fn at_quota() -> (Lender, StatementId) {
    let mut lender = Lender::with(3, Some((1, "1h")), "").configured(every(1));
    let flag = lender.report(overdue(95, 1)).ids[0];
    (lender, flag)
}

pub(super) fn wait(lender: &mut Lender, hours: u32) {
    for _ in 0..hours {
        lender.now = lender.now.plus(Span::from_secs(3_600));
        lender.step(vec![Input::Tick]);
    }
}

#[test]
fn an_easing_takes_effect_at_once_and_is_signed_later_even_after_a_restart() {
    for within_quota in [false, true] {
        for (easing, cause) in [
            (overdue(5, 2), "EXPIRED_EARLY"),
            (corrected(overdue(5, 1)), "ERROR"),
        ] {
            let (mut lender, _) = at_quota();
            let sent = [
                (easing.clone(), Stored, cause),
                (easing, Unchanged, ""),
                (overdue(6, 3), Stored, ""),
            ];
            for (report, result, statements) in sent {
                let outcome = lender
                    .submit(LoanBatch {
                        within_quota,
                        ..batch(vec![report])
                    })
                    .remove(0);
                assert_eq!(
                    (outcome.result, kinds(&outcome).as_str(), outcome.after),
                    (result, statements, Measure::None)
                );
                assert!(
                    matches!(outcome.caveat, Some(LoanCaveat::FlagWaits(_))),
                    "{outcome:?}"
                );
            }
            let reported_at = lender.loan("L-1").map(|it| it.row.reported_at);
            let mut lender = lender.configured(every(1));
            wait(&mut lender, 1);
            assert_eq!(lender.flags(1), [Low]);
            wait(&mut lender, 3);
            assert_eq!(
                (lender.flags(1), lender.evidence(1).flags.len()),
                (vec![Low], 3)
            );
            assert_eq!(lender.loan("L-1").map(|it| it.row.reported_at), reported_at);
            assert!(
                lender
                    .lone
                    .ledger
                    .prefix(Column::Meta, b"loan-waiting/")
                    .expect("memory")
                    .is_empty()
            );
        }
    }
}

#[test]
fn the_breaker_still_stops_new_and_more_severe_flags() {
    for (within_quota, result) in [(false, Held), (true, Refused)] {
        let passport = named(
            &[(IdType::IdNumber, 1), (IdType::Passport, 2)],
            overdue(5, 3),
        );
        for reports in [
            [overdue(5, 2), overdue(35, 3)],
            [report(Current, 2), overdue(5, 3)],
            [overdue(96, 2), passport],
        ] {
            let (mut lender, _) = at_quota();
            let results = reports.map(|it| {
                lender.submit(LoanBatch {
                    within_quota,
                    ..batch(vec![it])
                })[0]
                    .result
            });
            assert_eq!((results, lender.flags(1)), ([Stored, result], vec![]));
            wait(&mut lender, 3);
            assert!(
                lender.flags(1).iter().all(|it| *it == Low),
                "{:?}",
                lender.flags(1)
            );
        }
    }
}

#[test]
fn a_waiting_renewal_does_not_undo_what_has_happened_since() {
    type Event = fn(&mut Lender, StatementId);
    let events: [(Event, usize, usize); 7] = [
        (|_, _| (), 1, 1),
        (|it, _| drop(it.publish(Statement::Recall(recall()))), 1, 0),
        (|it, flag| drop(it.publish(withdraw(flag))), 0, 0),
        (
            |it, statement| {
                drop(it.publish(Statement::Erase(Erase {
                    statement,
                    ground: EraseGround::Law,
                })));
            },
            0,
            0,
        ),
        (|it, flag| it.dispute(flag, Some(Outcome::Upheld)), 0, 0),
        (|it, _| drop(it.publish(repaid(1, "L-1"))), 0, 1),
        (|it, _| drop(it.report(report(Settled, 3))), 0, 1),
    ];
    for (index, (event, counting, signed)) in events.into_iter().enumerate() {
        let mut lender =
            Lender::with(3, Some((1, "1h")), "min_keep = \"1ms\"").configured(every(1));
        let (flag, mut renewal) = (lender.report(overdue(95, 1)).ids[0], overdue(96, 2));
        renewal.state.rule_version = recall().rule_version;
        assert_eq!(kinds(&lender.report(renewal.clone())), "");
        event(&mut lender, flag);
        wait(&mut lender, 3);
        assert_eq!(kinds(&lender.report(renewal)), "", "event {index}");
        let renewals = lender
            .evidence(1)
            .flags
            .iter()
            .filter(|it| it.observed_at == day(2))
            .count();
        assert_eq!(
            (lender.flags(1).len(), renewals),
            (counting, signed),
            "event {index}"
        );
    }
}

#[test]
fn undoing_a_waiting_easing_brings_back_the_flag() {
    let (mut lender, _) = at_quota();
    let import = lender.import(vec![overdue(5, 2)]);
    lender.undo(import);
    wait(&mut lender, 4);
    assert_eq!(
        (lender.flags(1), lender.evidence(1).flags.len()),
        (vec![Critical], 2)
    );
}

#[test]
fn a_late_report_is_superseded_although_its_history_has_to_wait() {
    let (mut lender, _) = at_quota();
    let pair = [overdue(95, 2), report(Settled, 3)]
        .map(|it| numbered("L-2", named(&[(IdType::IdNumber, 2)], it)));
    let outcomes = lender.submit(batch(pair.into()));
    assert_eq!(
        (outcomes[0].result, outcomes[1].result, lender.history(2)),
        (Superseded, Stored, (0, None))
    );
    wait(&mut lender, 1);
    assert_eq!(
        (lender.history(2), lender.flags(2)),
        ((1, Some(Critical)), vec![])
    );
}

#[test]
fn renewals_that_are_due_together_leave_room_for_a_new_write_off() {
    let mut lender = Lender::with(3, Some((5, "1h")), "").configured(every(14));
    let book = |loans: u8, as_of| {
        let loan = |it| {
            numbered(
                &format!("L-{it}"),
                named(&[(IdType::IdNumber, it)], report(WrittenOff, as_of)),
            )
        };
        batch((1..=loans).map(loan).collect())
    };
    lender.submit(book(5, 1));
    wait(&mut lender, 1);
    assert!(
        lender
            .submit(book(6, 15))
            .iter()
            .all(|it| it.result == Stored)
    );
    assert_eq!(
        (lender.flags(6), lender.evidence(5).flags.len()),
        (vec![Critical], 1)
    );
    wait(&mut lender, 1);
    assert_eq!(lender.evidence(5).flags.len(), 2);
}

#[test]
fn improving_arrears_are_never_overstated_and_end_as_without_a_quota() {
    for seed in 0..100 {
        let (mut dice, mut days) = (Dice::new(seed), 95_u32);
        let (mut limited, mut free) = (at_quota().0, Lender::new(3).configured(every(1)));
        free.report(overdue(days, 1));
        let mut reports = Vec::new();
        for as_of in 2..10 {
            days = days.saturating_sub(u32::try_from(dice.below(22)).expect("small"));
            reports.push(if days == 0 {
                report(Current, as_of)
            } else {
                overdue(days, as_of)
            });
        }
        reports.sort_by_cached_key(|_| dice.below(3));
        for report in reports {
            assert_eq!(
                limited.report(report.clone()).result,
                free.report(report).result,
                "seed {seed}"
            );
            wait(&mut limited, u32::from(dice.below(3) == 0));
            assert!(limited.flags(1) <= free.flags(1), "seed {seed}");
        }
        wait(&mut limited, 10);
        let [limited, free] = [limited, free].map(|it| (it.flags(1), it.evidence(1).flags.len()));
        assert_eq!(limited, free, "seed {seed}");
    }
}

#[test]
fn ending_the_eased_flag_cancels_the_easing_and_needs_a_second_person() {
    for cause in [
        Some(WithdrawCause::Other),
        Some(WithdrawCause::Repaid),
        None,
    ] {
        let ((mut lender, statement), mut easing) = (at_quota(), overdue(65, 2));
        easing.state.rule_version = recall().rule_version;
        lender.report(easing);
        let end = cause.map_or(Statement::Recall(recall()), |cause| {
            Statement::Withdraw(Withdraw { statement, cause })
        });
        let preview = lender.previewed(lender.by_li(end.clone()));
        assert!(
            preview.preview.is_some_and(|it| it.needs_approval),
            "{cause:?}"
        );
        lender.publish(end);
        wait(&mut lender, 2);
        assert_eq!(lender.flags(1), [], "{cause:?}");
    }
}

#[test]
fn a_refused_write_off_with_a_milder_measure_leaves_the_flag() {
    let (mut lender, mut write_off) = (Lender::with(3, Some((1, "1h")), ""), report(WrittenOff, 2));
    lender.report(overdue(5, 1));
    write_off.state.applied_measure = Measure::Freeze.number().into();
    let outcome = lender
        .submit(LoanBatch {
            within_quota: true,
            ..batch(vec![write_off])
        })
        .remove(0);
    assert_eq!((outcome.result, lender.flags(1)), (Refused, vec![Low]));
}

#[test]
fn history_follows_for_a_new_document_and_after_a_sale() {
    let (mut lender, _) = at_quota();
    lender.report(overdue(96, 2));
    lender.report(named(
        &[(IdType::IdNumber, 1), (IdType::Passport, 2)],
        sold_to(feed(1, 1).member.as_str(), 3),
    ));
    wait(&mut lender, 4);
    assert_eq!(
        [1, 2].map(|tag| (lender.flags(tag).len(), lender.evidence(tag).flags.len())),
        [(0, 2); 2]
    );
}
