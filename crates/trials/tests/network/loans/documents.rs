//! A loan whose borrower has several documents: each is flagged, and every later write covers all of them.

use interlock_engine::replica::{LoanBatch, LoanCaveat, LoanReport, LoanResult};
use interlock_record::Severity::{Critical, High};
use interlock_record::{
    Cure, CureKind, Dispute, DisputeGround, Erase, EraseGround, IdType, Measure, Outcome,
    Statement, StatementId,
};
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus::{ReportedInError, Settled};

use crate::network::loans::history::backfill;
use crate::network::support::lender::{
    Lender, batch, case_flag, confirmed, day, kinds, named, numbered, overdue, repaid, report,
    with_activity,
};
use crate::network::support::world::withdraw;

const ID: (IdType, u8) = (IdType::IdNumber, 1);
const PASSPORT: (IdType, u8) = (IdType::Passport, 2);
const RENEWED: (IdType, u8) = (IdType::Passport, 3);

#[test]
fn a_write_about_one_document_covers_the_others() {
    type Write = fn(&mut Lender, StatementId);
    let writes: [(Write, bool); 5] = [
        (
            |it, _| drop(it.report(named(&[PASSPORT], report(Settled, 9)))),
            true,
        ),
        (|it, _| drop(it.publish(repaid(2, "L-1"))), true),
        (
            |it, _| {
                drop(it.publish(Statement::Cure(Cure {
                    subject: subject(2),
                    kind: CureKind::Repaid,
                    case_ref: None,
                })));
            },
            true,
        ),
        (|it, flag| drop(it.publish(withdraw(flag))), false),
        (|it, flag| it.dispute(flag, Some(Outcome::Upheld)), false),
    ];
    for (index, (write, is_history)) in writes.into_iter().enumerate() {
        let mut lender = Lender::new(3);
        let report = named(&[ID, PASSPORT, RENEWED], overdue(95, 5));
        let outcome = lender.report(report.clone());
        assert_eq!([1, 2, 3].map(|tag| lender.flags(tag)), [[Critical]; 3]);
        let on_passport = outcome
            .statements
            .iter()
            .position(|it| it.subject() == Some(subject(2)));
        lender.tags = vec![2];
        write(
            &mut lender,
            outcome.ids[on_passport.expect("it is flagged")],
        );
        lender.report(report);
        for tag in 1..=3 {
            assert_eq!(
                (lender.flags(tag), lender.history(tag).0),
                (vec![], is_history.into()),
                "write {index}, tag {tag}"
            );
        }
    }
}

#[test]
fn an_erasure_reaches_every_copy() {
    let mut lender = Lender::new(3);
    let report = named(&[ID, PASSPORT], overdue(95, 5));
    lender.submit(LoanBatch {
        is_backfill: true,
        ..batch(vec![report.clone()])
    });
    let statement = lender.report(report.clone()).ids[0];
    assert_eq!([1, 2].map(|tag| lender.evidence(tag).flags.len()), [2, 2]);
    lender.publish(withdraw(statement));
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Error,
    }));
    for is_backfill in [false, true] {
        let outcomes = lender.submit(LoanBatch {
            is_backfill,
            ..batch(vec![report.clone()])
        });
        assert_eq!(outcomes[0].caveat, Some(LoanCaveat::FlagEnded));
    }
    assert_eq!([1, 2].map(|tag| lender.evidence(tag).flags.len()), [0, 0]);
}

#[test]
fn erasing_a_corrected_flag_leaves_the_true_ones() {
    let wrong = named(&[ID, PASSPORT], overdue(95, 5));
    let mut other_measure = wrong.clone();
    other_measure.state.applied_measure = Measure::Freeze.number().into();
    for (right, erased, on_passport) in [
        (overdue(95, 5), 1, vec![]),
        (other_measure, 0, vec![Critical]),
    ] {
        let mut lender = Lender::new(3);
        let statement = lender.report(wrong.clone()).ids[erased];
        lender.report(LoanReport {
            correction: true,
            ..right
        });
        lender.publish(Statement::Erase(Erase {
            statement,
            ground: EraseGround::Error,
        }));
        assert_eq!(
            [1, 2].map(|tag| lender.flags(tag)),
            [vec![Critical], on_passport]
        );
    }
}

#[test]
fn upholding_a_strangers_dispute_does_not_clear_the_real_borrower() {
    for rules in [2, 3] {
        let mut lender = Lender::new(rules);
        let flag = lender
            .report(named(&[ID, PASSPORT], with_activity(overdue(95, 5))))
            .ids[1];
        lender.share_in_feed();
        lender.tags = vec![2];
        let ground = (rules == 3).then_some(DisputeGround::NotMine);
        lender.publish(Statement::Dispute(Dispute { flag, ground }));
        lender.report(LoanReport {
            correction: true,
            ..with_activity(overdue(95, 5))
        });
        lender.resolve(flag, Outcome::Upheld);
        assert_eq!(
            [1, 2].map(|tag| lender.counting(tag)),
            [(vec![Critical], 1), (vec![], 0)]
        );
        assert_eq!(lender.attributes(1).open_disputes, 0);
        assert_eq!(kinds(&lender.report(overdue(65, 9))), "HIGH");
    }
}

#[test]
fn the_answer_to_a_stranger_leaves_the_real_borrowers_own_dispute() {
    for outcome in [Outcome::Upheld, Outcome::Rejected] {
        let mut lender = Lender::new(3);
        let flags = lender.report(named(&[ID, PASSPORT], overdue(95, 5))).ids;
        lender.report(LoanReport {
            correction: true,
            ..overdue(95, 5)
        });
        for tag in [2, 1] {
            lender.tags = vec![tag];
            lender.dispute(flags[usize::from(tag) - 1], None);
        }
        let role = lender
            .reader()
            .open_dispute_role(subject(1), flags[0])
            .expect("memory");
        lender.resolve(flags[1], outcome);
        assert_eq!(
            (role.is_copy, lender.attributes(1).open_disputes),
            (false, 1)
        );
    }
}

#[test]
fn a_first_report_that_is_marked_as_a_correction_removes_no_further_document() {
    let mut lender = Lender::new(3);
    lender.report(named(&[ID, PASSPORT], overdue(65, 1)));
    lender.report(LoanReport {
        correction: true,
        ..overdue(95, 5)
    });
    assert_eq!(lender.flags(2), [Critical]);
}

#[test]
fn a_phone_takes_the_flag_when_the_only_document_was_an_error() {
    let (mut lender, phone) = (Lender::new(3), (IdType::Phone, 4));
    lender.report(named(&[ID, phone], overdue(65, 1)));
    lender.report(named(&[phone], overdue(95, 5)));
    lender.report(report(ReportedInError, 1));
    assert_eq!(
        [1, 4].map(|tag| lender.flags(tag)),
        [vec![], vec![Critical]]
    );
}

#[test]
fn a_past_correction_removes_a_document_that_no_later_report_names() {
    let mut lender = Lender::new(3);
    lender.report(named(&[ID, PASSPORT], overdue(65, 1)));
    lender.report(overdue(95, 5));
    assert_eq!(
        lender
            .report(LoanReport {
                correction: true,
                ..overdue(65, 1)
            })
            .result,
        LoanResult::Stored
    );
    assert_eq!(
        (lender.flags(1), lender.flags(2), lender.history(2)),
        (vec![Critical], vec![], (0, None))
    );
}

#[test]
fn an_error_releases_the_document_that_only_its_report_named() {
    let mut lender = Lender::new(3);
    lender.report(named(&[ID, PASSPORT], overdue(65, 1)));
    lender.report(overdue(95, 5));
    lender.report(report(ReportedInError, 1));
    assert_eq!(
        (lender.flags(1), lender.flags(2), lender.history(2)),
        (vec![Critical], vec![], (0, None))
    );
}

#[test]
fn a_correction_keeps_a_document_that_its_report_never_named() {
    for (kept, omitted) in [(ID, PASSPORT), (PASSPORT, ID)] {
        let mut lender = Lender::new(3);
        lender.report(named(&[ID, PASSPORT], overdue(35, 1)));
        lender.report(named(&[kept], overdue(65, 5)));
        let outcome = lender.report(LoanReport {
            correction: true,
            ..named(&[kept], overdue(95, 5))
        });
        assert_eq!(
            (outcome.caveat, outcome.borrower_corrected),
            (Some(LoanCaveat::DocumentKept(day(1))), false)
        );
        assert_eq!(lender.flags(omitted.1), [Critical]);
    }
}

#[test]
fn a_document_from_a_backfill_gets_the_current_flag_with_the_next_report() {
    let mut lender = Lender::new(3);
    let both = named(&[ID, PASSPORT], overdue(95, 5));
    lender.report(overdue(95, 5));
    lender.submit(LoanBatch {
        is_backfill: true,
        ..batch(vec![both.clone()])
    });
    assert_eq!(lender.flags(2), []);
    assert_eq!(kinds(&lender.report(both.clone())), "CRITICAL");
    assert_eq!(
        (kinds(&lender.report(both)).as_str(), lender.flags(2)),
        ("", vec![Critical])
    );
}

#[test]
fn a_renewed_passport_gets_the_flag_and_the_history() {
    let mut lender = Lender {
        now: day(100),
        ..Lender::new(3)
    };
    lender.report(named(&[PASSPORT], overdue(65, 40)));
    assert_eq!(
        kinds(&lender.report(named(&[PASSPORT, RENEWED], overdue(95, 70)))),
        "CRITICAL CRITICAL past-HIGH"
    );
    lender.report(named(&[RENEWED], overdue(65, 99)));
    for tag in [2, 3] {
        assert_eq!(
            (lender.flags(tag), lender.history(tag)),
            (vec![High], (3, Some(Critical)))
        );
    }
}

#[test]
fn a_correction_removes_only_the_document_that_it_omits() {
    let mut lender = Lender::new(3);
    let (earlier, wrong) = (
        named(&[ID, PASSPORT], overdue(65, 1)),
        named(&[ID, PASSPORT], overdue(95, 5)),
    );
    lender.report(wrong.clone());
    lender.report(earlier.clone());
    let past = LoanReport {
        correction: true,
        ..overdue(65, 1)
    };
    assert_eq!(
        lender.report(past).caveat,
        Some(LoanCaveat::DocumentKept(day(5)))
    );
    let outcome = lender.report(LoanReport {
        correction: true,
        ..overdue(95, 5)
    });
    assert_eq!(
        (outcome.result, kinds(&outcome).as_str()),
        (LoanResult::Stored, "ERROR ERROR")
    );
    assert_eq!(outcome.caveat, Some(LoanCaveat::DocumentRemoved));
    lender.report(wrong);
    lender.report(earlier);
    assert_eq!(
        (lender.flags(1), lender.flags(2), lender.history(2)),
        (vec![Critical], vec![], (0, None))
    );
}

#[test]
fn under_rules_2_a_dispute_of_another_loan_covers_every_document() {
    for is_reported_first in [true, false] {
        let mut lender = Lender::new(2);
        let flag = lender.report(numbered("L-2", overdue(5, 1))).ids[0];
        let report = named(&[ID, PASSPORT], overdue(95, 5));
        if is_reported_first {
            lender.report(report.clone());
        }
        lender.dispute(flag, None);
        lender.report(report);
        assert_eq!(lender.attributes(2).overdue_lenders, 0);
        lender.resolve(flag, Outcome::Upheld);
        assert_eq!([1, 2].map(|tag| lender.flags(tag)), [[], []]);
    }
}

#[test]
fn the_outcome_says_that_a_new_document_waits_for_a_dispute() {
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(65, 1)).ids[0];
    lender.dispute(flag, None);
    let outcome = lender.report(named(&[ID, PASSPORT], overdue(95, 5)));
    assert_eq!(
        (outcome.caveat, lender.flags(2)),
        (Some(LoanCaveat::DocumentWaits), vec![])
    );
    assert_eq!(
        kinds(&lender.report(named(&[ID, PASSPORT], overdue(95, 5)))),
        ""
    );
}

#[test]
fn two_identity_numbers_get_a_warning() {
    let mut lender = Lender::new(3);
    let outcome = lender.report(named(&[ID, (IdType::IdNumber, 2)], overdue(95, 5)));
    assert_eq!(
        (outcome.result, outcome.caveat),
        (LoanResult::Stored, Some(LoanCaveat::SeveralIdNumbers))
    );
    assert_eq!([1, 2].map(|tag| lender.flags(tag)), [[Critical]; 2]);
}

#[test]
fn a_loan_upheld_as_not_mine_stops_running() {
    for (ground, running) in [
        (DisputeGround::NotMine, 0),
        (DisputeGround::WrongDetails, 1),
    ] {
        let mut lender = Lender::new(3);
        let flag = lender
            .report(named(&[ID, PASSPORT], with_activity(overdue(95, 5))))
            .ids[1];
        lender.share_in_feed();
        lender.tags = vec![2];
        lender.publish(Statement::Dispute(Dispute {
            flag,
            ground: Some(ground),
        }));
        lender.resolve(flag, Outcome::Upheld);
        assert_eq!(lender.counting(1), (vec![], running));
        lender.report(with_activity(overdue(96, 6)));
        assert_eq!(lender.counting(1), (vec![], running));
    }
}

#[test]
fn a_late_link_between_two_passports_lets_the_history_return() {
    let (mut lender, arrears) = (Lender::new(3), named(&[PASSPORT], overdue(95, 1)));
    lender.report(arrears.clone());
    assert!(
        lender
            .report(named(&[RENEWED], confirmed(report(Settled, 9))))
            .borrower_corrected
    );
    let link = lender.report(named(&[PASSPORT, RENEWED], report(Settled, 5)));
    assert_eq!(link.caveat, Some(LoanCaveat::HistoryIncomplete(day(1))));
    backfill(&mut lender, vec![arrears]);
    assert_eq!(
        [2, 3].map(|tag| lender.history(tag)),
        [(1, Some(Critical)); 2]
    );
}

#[test]
fn a_new_document_is_told_of_arrears_that_the_row_lacks() {
    let mut lender = Lender::new(3);
    lender.publish(case_flag(1, "L-1", Critical, day(1)));
    lender.report(overdue(5, 5));
    let outcome = lender.report(named(&[ID, PASSPORT], overdue(9, 9)));
    assert_eq!(outcome.caveat, Some(LoanCaveat::HistoryIncomplete(day(1))));
    backfill(&mut lender, vec![overdue(95, 1)]);
    assert_eq!(lender.history(2), lender.history(1));
}
