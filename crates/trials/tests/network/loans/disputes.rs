//! What an upheld dispute does to a loan's flags, its history and its later reports.

use interlock_engine::replica::{LoanCaveat, LoanReport};
use interlock_record::DisputeGround::{self, NotMine, Other, Repaid, WrongDetails};
use interlock_record::IdType::{IdNumber, Passport, Phone};
use interlock_record::Severity::{Critical, High, Medium};
use interlock_record::{
    Dispute, Erase, EraseGround, Flag, IdType, Outcome, Reason, Statement, StatementId,
};
use interlock_types::loans::LoanStatus::{Current, Settled, Sold, WrittenOff};

use crate::network::support::lender::{
    Lender, case_flag, day, named, numbered, overdue, report, with_activity,
};

/// Opens and upholds a dispute on day 20, and goes on to day 100.
fn uphold(lender: &mut Lender, flag: StatementId, ground: Option<DisputeGround>) {
    lender.publish(Statement::Dispute(Dispute { flag, ground }));
    lender.resolve(flag, Outcome::Upheld);
    lender.now = day(100);
}

fn flag_fraud(lender: &mut Lender, id_type: IdType, tag: u8) -> StatementId {
    let Statement::Flag(flag) = case_flag(tag, "L-1", High, day(1)) else {
        unreachable!()
    };
    lender.tags = vec![tag];
    lender
        .publish(Statement::Flag(Flag {
            id_type,
            reason: Reason::FraudSuspected,
            ..flag
        }))
        .statements[0]
}

#[test]
fn after_an_upheld_dispute_only_new_arrears_count_unless_it_denies_the_loan() {
    let current = |as_of| report(Current, as_of);
    let both = |report| named(&[(IdNumber, 1), (Passport, 2)], report);
    let write_off = || report(WrittenOff, 99);
    for (story, reports, counts) in [
        ("new arrears", vec![current(21), overdue(69, 90)], true),
        (
            "paid before the answer",
            vec![current(19), overdue(60, 90)],
            true,
        ),
        (
            "a corrected report",
            vec![
                LoanReport {
                    correction: true,
                    ..current(5)
                },
                overdue(60, 90),
            ],
            true,
        ),
        (
            "the repayment arrives late",
            vec![overdue(60, 90), current(21)],
            true,
        ),
        (
            "a write-off without days",
            vec![overdue(56, 21), current(22), write_off()],
            true,
        ),
        (
            "paid early, written off without days",
            vec![current(19), write_off()],
            true,
        ),
        (
            "never current since",
            vec![overdue(60, 90), write_off()],
            false,
        ),
        ("settled", vec![report(Settled, 21), write_off()], false),
        (
            "began just before the answer",
            vec![current(21), overdue(70, 90)],
            true,
        ),
        (
            "began with the disputed flag",
            vec![current(21), overdue(85, 90)],
            false,
        ),
        (
            "old arrears written off",
            vec![current(21), overdue(125, 90), write_off()],
            false,
        ),
    ] {
        for ground in [
            Some(Repaid),
            Some(NotMine),
            Some(WrongDetails),
            Some(Other),
            None,
        ] {
            let mut lender = Lender::new(3);
            lender.report(current(1));
            let flag = lender.report(both(overdue(40, 5))).ids[0];
            uphold(&mut lender, flag, ground);
            for report in &reports {
                lender.report(both(report.clone()));
            }
            let expected = u32::from(counts && ground.is_some_and(|it| it != NotMine));
            for tag in [1, 2] {
                let got = (
                    lender.attributes(tag).overdue_lenders,
                    lender.history(tag).0,
                );
                assert_eq!(got, (expected, expected), "{story}, {ground:?}");
            }
        }
    }
}

#[test]
fn the_ground_outlasts_the_erasure_of_the_dispute() {
    let mut lender = Lender::new(3);
    let statement = lender.report(overdue(40, 5)).ids[0];
    uphold(&mut lender, statement, Some(Repaid));
    lender.report(overdue(56, 21));
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Retention,
    }));
    lender.report(report(Current, 22));
    lender.report(overdue(65, 95));
    assert_eq!(lender.flags(1), [High]);
}

#[test]
fn an_upheld_repayment_does_not_undo_a_denial() {
    let mut lender = Lender::new(3);
    let flag = lender.report(with_activity(overdue(40, 5))).ids[0];
    let activity = lender.share_in_feed();
    lender.publish(Statement::Dispute(Dispute {
        flag,
        ground: Some(Repaid),
    }));
    lender.dispute(activity, Some(Outcome::Upheld));
    lender.resolve(flag, Outcome::Upheld);
    lender.now = day(100);
    lender.report(report(Current, 22));
    assert!(matches!(
        lender.report(overdue(65, 95)).caveat,
        Some(LoanCaveat::Blocked(_))
    ));
}

#[test]
fn a_disowned_loan_leaves_only_the_flag_on_the_impostors_phone() {
    for disputes_activity in [true, false] {
        let mut lender = Lender::new(3);
        let all = |report| {
            named(
                &[(IdNumber, 1), (Passport, 2), (Phone, 3)],
                with_activity(report),
            )
        };
        lender.report(all(report(Current, 1)));
        let activity = lender.share_in_feed();
        for as_of in [5, 6, 4] {
            lender.report(all(overdue(95, as_of)));
        }
        lender.report(numbered("L-2", overdue(35, 5)));
        flag_fraud(&mut lender, Phone, 3);
        let fraud = flag_fraud(&mut lender, IdNumber, 1);
        uphold(
            &mut lender,
            if disputes_activity { activity } else { fraud },
            Some(NotMine),
        );
        assert_eq!(
            [1, 2].map(|tag| lender.history(tag).1),
            [Some(Medium), None]
        );
        assert_eq!(lender.counting(1), (vec![Medium], 0));
        assert_eq!(lender.report(all(overdue(120, 30))).statements, []);
        let is_withdrawn = |tag| {
            lender
                .evidence(tag)
                .flags
                .pop()
                .expect("a flag")
                .retracted_at
                .is_some()
        };
        assert_eq!([1, 3].map(is_withdrawn), [disputes_activity, false]);
    }
}

#[test]
fn another_ground_or_a_strangers_dispute_leaves_the_history() {
    for (borrower, ground) in [(1, WrongDetails), (2, NotMine)] {
        let mut lender = Lender::new(3);
        let both = named(
            &[(IdNumber, 1), (Passport, 2)],
            with_activity(overdue(95, 5)),
        );
        lender.report(both);
        let flag = lender.share_in_feed();
        lender.publish(Statement::Dispute(Dispute {
            flag,
            ground: Some(ground),
        }));
        if borrower == 2 {
            lender.report(LoanReport {
                correction: true,
                ..named(&[(Passport, 2)], overdue(95, 5))
            });
        }
        lender.resolve(flag, Outcome::Upheld);
        assert_eq!(lender.history(borrower).1, Some(Critical));
    }
}

#[test]
fn a_sold_write_off_is_not_repaid() {
    for (end, lenders) in [(Sold, 0), (Settled, 1)] {
        let mut lender = Lender::new(3);
        lender.report(report(WrittenOff, 5));
        lender.report(report(end, 6));
        lender.now = day(300);
        assert_eq!(lender.attributes(1).repaid_lenders, lenders);
    }
}
