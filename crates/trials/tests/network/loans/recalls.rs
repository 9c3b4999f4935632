//! The recall of a faulty loan report, and what brings the true one back.

use std::collections::BTreeSet;

use interlock_engine::ledger::{Column, Ledger as _};
use interlock_engine::replica::{
    EvidenceReader, Input, LoanCaveat, LoanReport, LoanResult, RecallPreview, SaltedDraft, Seed,
    preview_recall,
};
use interlock_record::Severity::{Critical, Low};
use interlock_record::{
    Erase, EraseGround, Flag, IdType, Outcome, Recall, Statement, StatementId, Withdraw,
    WithdrawCause,
};
use interlock_trials::checks::records;
use interlock_trials::consortium::feed;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Settled, Sold};

use crate::network::loans::history::{corrected, of_other, sold_to};
use crate::network::loans::quota::{at_quota, wait};
use crate::network::loans::renewals::every;
use crate::network::support::lender::{Lender, batch, day, named, numbered, overdue, report};
use crate::network::support::world::{Lone, withdraw};

pub(super) fn recall() -> Recall {
    let rule_version = Some("faulty".to_owned());
    Recall {
        from: None,
        to: None,
        rule_version,
        reason: None,
        cause: WithdrawCause::Error,
    }
}

/// A true report as of day 1 and a faulty one as of day 5, with their flags.
fn with_faulty_report() -> (Lender, [StatementId; 2]) {
    let (mut lender, mut faulty) = (Lender::new(3), overdue(5, 5));
    faulty.state.rule_version = recall().rule_version;
    let flags = [overdue(95, 1), faulty].map(|it| lender.report(it).ids[0]);
    (lender, flags)
}

fn preview(lender: &Lender, recall: &Recall) -> RecallPreview {
    let EvidenceReader {
        ledger,
        charters,
        member,
        now,
    } = lender.reader();
    preview_recall(
        ledger,
        charters,
        (member, recall),
        (&[], &mut BTreeSet::new()),
        now,
    )
    .expect("memory")
}

/// Reports 5 days of arrears as of day 5, and returns the recall of that moment.
fn faulty_easing(lender: &mut Lender) -> Recall {
    let from = Some(lender.now);
    assert!(matches!(
        lender.report(overdue(5, 5)).caveat,
        Some(LoanCaveat::FlagWaits(_))
    ));
    Recall {
        from,
        to: Some(lender.now),
        rule_version: None,
        ..recall()
    }
}

#[test]
fn a_recall_restores_only_a_flag_that_is_still_true() {
    type Event = fn(&mut Lender, [StatementId; 2]);
    let events: [(Event, usize); 11] = [
        (|_, _| (), 1),
        (|it, _| drop(it.report(report(Sold, 9))), 1),
        (|it, flags| drop(it.publish(withdraw(flags[1]))), 1),
        (|it, flags| drop(it.publish(withdraw(flags[0]))), 0),
        (|it, _| drop(it.report(report(ReportedInError, 9))), 0),
        (
            |it, _| drop(it.report(corrected(of_other(overdue(5, 5))))),
            0,
        ),
        (|it, _| drop(it.report(corrected(report(Current, 1)))), 0),
        (|it, _| drop(it.report(report(Settled, 3))), 0),
        (
            |it, _| drop(it.report(sold_to(feed(1, 1).member.as_str(), 9))),
            0,
        ),
        (|it, flags| it.dispute(flags[1], Some(Outcome::Upheld)), 0),
        (
            |it, [_, statement]| {
                it.publish(Statement::Withdraw(Withdraw {
                    statement,
                    cause: WithdrawCause::ExpiredEarly,
                }));
            },
            0,
        ),
    ];
    for (index, (event, restored)) in events.into_iter().enumerate() {
        let (mut lender, flags) = with_faulty_report();
        event(&mut lender, flags);
        assert_eq!(
            preview(&lender, &recall()).replaced.len(),
            restored,
            "event {index}"
        );
    }
}

#[test]
fn resending_the_report_before_a_recalled_one_says_what_to_do() {
    let (mut lender, _) = with_faulty_report();
    assert_eq!(lender.report(overdue(95, 1)).result, LoanResult::Superseded);
    lender.publish(Statement::Recall(recall()));
    let outcome = lender.report(overdue(95, 1));
    assert_eq!(
        (outcome.result, outcome.caveat),
        (
            LoanResult::NotInEffect,
            Some(LoanCaveat::LaterFlagEnded(day(5)))
        )
    );
    lender.report(corrected(overdue(99, 5)));
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn a_recall_takes_back_a_flag_that_was_signed_after_its_period() {
    let (mut lender, _) = at_quota();
    let recall = faulty_easing(&mut lender);
    wait(&mut lender, 1);
    lender.publish(Statement::Recall(Recall {
        rule_version: Some("other".to_owned()),
        ..recall.clone()
    }));
    assert_eq!(
        (lender.flags(1), preview(&lender, &recall).flags),
        (vec![Low], 1)
    );
    lender.publish(Statement::Recall(recall.clone()));
    assert_eq!(lender.flags(1), []);
    let again = preview(&lender, &recall);
    assert_eq!((again.changes_evidence, again.replaced.len()), (false, 1));
}

#[test]
fn the_node_finishes_a_recall_of_late_flags_after_a_restart() {
    let (mut lender, _) = at_quota();
    let recall = faulty_easing(&mut lender);
    wait(&mut lender, 1);
    // Without a seed, the write itself adds no withdrawals.
    let draft = SaltedDraft::new([9; 16], Statement::Recall(recall));
    lender.step(vec![Input::publish(1, vec![draft], None)]);
    let mut lender = lender.configured(every(1));
    wait(&mut lender, 1);
    assert_eq!(lender.flags(1), []);
}

#[test]
fn a_recall_restores_the_flag_that_a_waiting_easing_has_withdrawn() {
    for hours in [0, 1] {
        let (mut lender, _) = at_quota();
        let recall = faulty_easing(&mut lender);
        wait(&mut lender, hours);
        let mut found = preview(&lender, &recall);
        assert_eq!(
            (found.flags, found.changes_evidence, found.replaced.len()),
            (1, true, 1)
        );
        let flag = Flag {
            case_ref: Some("L-1".to_owned()),
            ..found.replaced.remove(0).1
        };
        let seed = Some(Seed::new([4; 32]));
        let drafts = vec![
            SaltedDraft {
                seed,
                ..SaltedDraft::new([8; 16], Statement::Recall(recall))
            },
            SaltedDraft::new([9; 16], Statement::Flag(flag)),
        ];
        lender.now = day(21);
        lender.step(vec![Input::publish(1, drafts, None)]);
        wait(&mut lender, 3);
        assert_eq!(lender.flags(1), [Critical], "after {hours} hours");
    }
}

#[test]
fn a_restore_respects_the_true_easings_before_and_after_the_faulty_one() {
    let (mut lender, _) = at_quota();
    lender.report(overdue(6, 2));
    let recall = faulty_easing(&mut lender);
    let (_, flag) = preview(&lender, &recall).replaced.remove(0);
    assert_eq!((flag.severity, flag.observed_at), (Low, day(2)));
    lender.report(overdue(6, 6));
    assert!(preview(&lender, &recall).replaced.is_empty());
}

#[test]
fn a_late_flag_is_retracted_whatever_the_cause_of_the_recall() {
    for cause in [
        WithdrawCause::Other,
        WithdrawCause::Repaid,
        WithdrawCause::DisputeUpheld,
    ] {
        let (mut lender, _) = at_quota();
        let recall = faulty_easing(&mut lender);
        wait(&mut lender, 1);
        lender.publish(Statement::Recall(Recall { cause, ..recall }));
        assert!(
            lender
                .evidence(1)
                .flags
                .last()
                .is_some_and(|it| it.retracted_at.is_some()),
            "{cause}"
        );
    }
}

#[test]
fn a_recall_withdraws_several_pages_of_late_flags() {
    let mut lender = Lender::with(3, Some((400, "1h")), "");
    let book = |report: LoanReport| {
        let loan = |it: u16| {
            named(
                &[(IdType::IdNumber, u8::try_from(it / 2).expect("small"))],
                numbered(&it.to_string(), report.clone()),
            )
        };
        batch((0..400).map(loan).collect())
    };
    let flags = |it: &Lender| (0..200).map(|tag| it.flags(tag).len()).sum::<usize>();
    lender.submit(book(overdue(95, 1)));
    let from = Some(lender.now);
    lender.submit(book(overdue(5, 5)));
    let recall = Recall {
        from,
        to: Some(lender.now),
        rule_version: None,
        ..recall()
    };
    lender = lender.configured(every(1));
    wait(&mut lender, 30);
    assert_eq!(flags(&lender), 400);
    lender.publish(Statement::Recall(recall));
    wait(&mut lender, 4);
    assert_eq!(flags(&lender), 0);
}

#[test]
fn a_restore_does_not_sign_a_recalled_correction_again() {
    let (mut lender, _) = at_quota();
    lender.report(overdue(5, 5));
    let mut faulty = corrected(overdue(95, 5));
    faulty.state.rule_version = recall().rule_version;
    lender.report(faulty);
    assert_eq!(preview(&lender, &recall()).replaced, []);
}

#[test]
fn a_restore_yields_to_a_true_renewal_that_waits() {
    let (mut lender, mut faulty) = (Lender::with(3, Some((2, "1h")), ""), overdue(5, 5));
    faulty.state.rule_version = recall().rule_version;
    for it in [overdue(95, 1), faulty, overdue(6, 6)] {
        lender.report(it);
    }
    assert_eq!(preview(&lender, &recall()).replaced, []);
}

#[test]
fn withdrawing_a_recalled_late_flag_still_cancels_its_successor() {
    for (withdraws, expected) in [(false, vec![Low]), (true, vec![])] {
        let mut lender = Lender::with(3, Some((1, "1h")), "").configured(every(1));
        lender.report(overdue(95, 1));
        let recall = faulty_easing(&mut lender);
        wait(&mut lender, 1);
        let late = lender
            .loan("L-1")
            .and_then(|it| it.flag)
            .expect("it is signed");
        lender.report(overdue(6, 6));
        lender.publish(Statement::Recall(recall));
        if withdraws {
            lender.publish(withdraw(late));
        }
        wait(&mut lender, 2);
        assert_eq!(lender.flags(1), expected);
    }
}

#[test]
fn erasing_a_flag_removes_its_delay() {
    let (mut lender, _) = at_quota();
    let statement = lender
        .loan("L-1")
        .and_then(|it| it.flag)
        .expect("it is signed");
    let rows = |it: &Lender| {
        it.lone
            .ledger
            .prefix(Column::Meta, b"loan-delay/")
            .expect("memory")
            .len()
    };
    faulty_easing(&mut lender);
    assert_eq!(rows(&lender), 2);
    lender.publish(withdraw(statement));
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Law,
    }));
    assert_eq!(rows(&lender), 0);
}

#[test]
fn a_recall_on_another_feed_signs_nothing_here() {
    let mut lender = Lender::with_feeds(2, 3, Some((1, "1h")), "").configured(every(1));
    lender.report(overdue(95, 1));
    let recall = faulty_easing(&mut lender);
    wait(&mut lender, 1);
    let mut other = Lone::new(lender.lone.consortium.clone(), feed(0, 2));
    other.step(
        lender.now,
        vec![lender.request(1, Statement::Recall(recall))],
    );
    lender.step(vec![Input::Records {
        from: feed(1, 1).member,
        records: records(&other.ledger),
    }]);
    wait(&mut lender, 1);
    assert_eq!(
        (records(&other.ledger).len(), lender.flags(1)),
        (1, vec![Low])
    );
}

#[test]
fn a_void_recall_does_not_cancel_a_waiting_flag() {
    for (is_void, expected) in [(false, vec![]), (true, vec![Low])] {
        let mut lender = Lender::with_feeds(2, 3, Some((1, "1h")), "").configured(every(1));
        lender.report(overdue(95, 1));
        let recall = faulty_easing(&mut lender);
        // Two different first records make the other feed void.
        for _ in 0..=u8::from(is_void) {
            let mut other = Lone::new(lender.lone.consortium.clone(), feed(0, 2));
            other.step(
                lender.now,
                vec![lender.request(1, Statement::Recall(recall.clone()))],
            );
            lender.step(vec![Input::Records {
                from: feed(1, 1).member,
                records: records(&other.ledger),
            }]);
        }
        wait(&mut lender, 2);
        assert_eq!(lender.flags(1), expected);
    }
}
