//! Lapsed disputes, reinstatements, and the warnings about a loan's standing.

use interlock_engine::local::Actor;
use interlock_engine::replica::{
    LoanBatch, LoanCaveat, LoanIndex, LoanOutcome, LoanReport, LoanResult,
};
use interlock_record::DisputeGround::{self, NotMine, Repaid};
use interlock_record::Severity::Critical;
use interlock_record::{Dispute, Erase, EraseGround, Outcome, Statement, StatementId};
use interlock_types::loans::LoanStatus::{Current, Settled, Sold};

use crate::network::support::lender::{
    Lender, batch, confirmed, day, overdue, report, with_activity,
};

/// Opens a dispute on day 20, and goes on to day 100, when it has lapsed.
fn ignore_dispute(lender: &mut Lender, flag: StatementId, ground: DisputeGround) {
    let ground = Some(ground);
    lender.publish(Statement::Dispute(Dispute { flag, ground }));
    lender.now = day(100);
}

fn with_notice(notice: &str, mut report: LoanReport) -> LoanReport {
    report.state.notice = Some(notice.to_owned());
    report
}

pub(super) fn with_new_facts(notice: &str, report: LoanReport) -> LoanReport {
    LoanReport {
        new_facts: true,
        ..with_notice(notice, report)
    }
}

pub(super) fn by_person(lender: &mut Lender, report: LoanReport) -> LoanOutcome {
    let mut author = Actor::account("li".to_owned(), None);
    author.person = Some("Li Na".to_owned());
    let batch = LoanBatch {
        author,
        ..batch(vec![report])
    };
    lender.submit(batch).remove(0)
}

fn is_listed(lender: &Lender) -> bool {
    let rows = LoanIndex::Disputed
        .loans(lender.reader().ledger, usize::MAX)
        .expect("memory does not fail");
    !rows.is_empty()
}

#[test]
fn arrears_that_begin_during_a_dispute_count_after_it_is_upheld() {
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(15, 5)).ids[0];
    let ground = Some(Repaid);
    lender.publish(Statement::Dispute(Dispute { flag, ground }));
    lender.now = day(30);
    lender.report(report(Current, 21));
    lender.report(overdue(3, 29));
    lender.resolve(flag, Outcome::Upheld);

    lender.now = day(120);
    assert_eq!(lender.report(overdue(93, 119)).warnings, []);
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn new_facts_that_have_lifted_a_block_in_stored_data_keep_it_lifted() {
    for had_lifted in [false, true] {
        let mut lender = Lender::new(3);
        let flag = lender.report(overdue(95, 5)).ids[0];
        lender.dispute(flag, Some(Outcome::Upheld));
        lender.now = day(40);
        lender.report(confirmed(report(Current, 25)));
        if had_lifted {
            lender.edit_row(|row| row.cleared_until = Some(day(25).micros() - 1));
        }

        // Further unconfirmed new facts change neither case.
        lender.report(confirmed(report(Current, 26)));
        lender.report(overdue(95, 30));
        assert_eq!(
            lender.flags(1),
            Vec::from_iter(had_lifted.then_some(Critical))
        );
    }
}

#[test]
fn only_a_person_with_a_new_notice_ends_the_block_of_a_lapse() {
    let mut lender = Lender::new(3);
    let flag = lender.report(with_notice("N-1", overdue(95, 5))).ids[0];
    ignore_dispute(&mut lender, flag, NotMine);

    let by_job = lender.report(with_new_facts("N-2", overdue(185, 95)));
    assert_eq!(by_job.result, LoanResult::NotInEffect);
    assert!(
        by_job
            .warnings
            .contains(&LoanCaveat::ReinstatementNeedsPerson)
    );
    let old_notice = by_person(&mut lender, with_new_facts("N-1", overdue(186, 96)));
    assert!(
        old_notice
            .warnings
            .contains(&LoanCaveat::ReinstatementNeedsNotice)
    );
    assert_eq!(lender.flags(1), []);
    assert!(is_listed(&lender));

    // The person confirms the very report that is stored.
    let confirmed = by_person(&mut lender, with_new_facts("N-2", overdue(186, 96)));
    assert_eq!(confirmed.result, LoanResult::Stored);
    assert!(confirmed.is_reinstatement && confirmed.warnings.is_empty());
    assert_eq!(lender.flags(1), [Critical]);
    assert_eq!(
        lender.history(1).0,
        1,
        "suppressed reports stay out of the history"
    );
    assert!(!is_listed(&lender));
}

#[test]
fn the_arrears_of_a_running_loan_are_suppressed_from_the_answer_on() {
    let is_suppressed = |lender: &Lender| {
        let row = lender.loan("L-1").expect("a loan").row;
        let standing = lender.reader().loan_standing(("L-1", &row), None);
        standing.expect("memory does not fail").is_suppressed
    };
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(95, 5)).ids[0];
    assert!(!is_suppressed(&lender));
    lender.dispute(flag, Some(Outcome::Upheld));
    assert!(is_suppressed(&lender));

    lender.report(overdue(96, 6));
    assert!(is_suppressed(&lender));
    lender.report(report(Sold, 7));
    assert!(!is_suppressed(&lender));
}

#[test]
fn reinstating_an_old_report_supersedes_no_later_one() {
    let mut lender = Lender::new(3);
    let flag = lender.report(with_notice("N-1", overdue(95, 5))).ids[0];
    ignore_dispute(&mut lender, flag, NotMine);

    let reinstatement = LoanReport {
        reinstated_at: Some(day(100).micros()),
        ..with_new_facts("N-2", overdue(95, 5))
    };
    let outcome = by_person(&mut lender, reinstatement);
    assert_eq!(outcome.result, LoanResult::Stored);
    assert_eq!(outcome.caveat, Some(LoanCaveat::FlaggedAtNextReport));

    assert_eq!(
        lender.report(report(Settled, 15)).result,
        LoanResult::Stored
    );
    assert_eq!(lender.flags(1), []);
    lender.report(overdue(185, 95));
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn a_loan_whose_activity_was_corrected_during_its_dispute_still_counts() {
    let mut lender = Lender::new(3);
    lender.report(with_activity(report(Current, 3)));
    let activity = lender.share_in_feed();
    let granted_later = |as_of| {
        let mut report = report(Current, as_of);
        report.state.granted_at = Some(day(2).micros());
        report
    };
    lender.dispute(activity, None);
    lender.report(granted_later(4));
    lender.share_in_feed();

    lender.now = day(100);
    assert_eq!(lender.report(granted_later(95)).warnings, []);
    assert_eq!(lender.counting(1).1, 1);
}

#[test]
fn a_lapse_outlasts_its_erasure_and_is_not_stored_as_upheld() {
    let mut lender = Lender::new(3);
    let statement = lender.report(overdue(95, 5)).ids[0];
    ignore_dispute(&mut lender, statement, NotMine);
    lender.report(overdue(185, 95));
    let ground = EraseGround::Retention;
    lender.publish(Statement::Erase(Erase { statement, ground }));

    assert_eq!(
        lender.report(overdue(186, 96)).result,
        LoanResult::NotInEffect
    );
    assert_eq!(lender.loan("L-1").expect("a loan").row.upheld_at, None);
}

#[test]
fn a_dispute_that_was_moot_blocks_nothing_when_it_lapses() {
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(95, 5)).ids[0];
    let ground = Some(NotMine);
    lender.publish(Statement::Dispute(Dispute { flag, ground }));
    lender.report(LoanReport {
        correction: true,
        ..report(Current, 5)
    });

    lender.now = day(100);
    lender.report(overdue(95, 99));
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn a_count_that_is_lost_in_the_feeds_does_not_return_there() {
    let mut lender = Lender::new(3);
    let current = |as_of| with_activity(report(Current, as_of));
    lender.report(current(1));
    let activity = lender.share_in_feed();
    ignore_dispute(&mut lender, activity, NotMine);

    let outcome = by_person(&mut lender, with_new_facts("N-2", current(96)));
    assert!(matches!(outcome.warnings[..], [LoanCaveat::Uncounted(it)] if it.is_permanent));
    assert_eq!((outcome.statements, lender.counting(1).1), (vec![], 0));
}

#[test]
fn the_first_running_report_after_a_settlement_warns() {
    for (running, flags) in [(overdue(121, 7), 1), (report(Current, 7), 0)] {
        let mut lender = Lender::new(3);
        lender.report(overdue(120, 5));
        lender.report(report(Settled, 6));

        let outcome = lender.report(running);
        assert_eq!(outcome.result, LoanResult::Stored);
        assert_eq!(outcome.warnings, [LoanCaveat::Reopened(day(6))]);
        assert_eq!(lender.flags(1).len(), flags);
        assert_eq!(lender.report(report(Current, 8)).warnings, []);
    }
}
