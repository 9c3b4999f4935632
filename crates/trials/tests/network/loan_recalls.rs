//! The recall of a faulty loan report, and what brings the true one back.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::LoanStatus::{Current, ReportedInError, Settled, Sold};
use interlock_engine::replica::{EvidenceReader, LoanCaveat, LoanResult, preview_recall};
use interlock_record::Severity::Critical;
use interlock_record::{Outcome, Recall, Statement, StatementId, Withdraw, WithdrawCause};
use interlock_trials::consortium::feed;

use crate::network::lender::{Lender, day, overdue, report};
use crate::network::loan_history::{corrected, of_other, sold_to};
use crate::network::world::withdraw;

pub(super) fn recall() -> Recall {
    let rule_version = Some("faulty".to_owned());
    Recall { from: None, to: None, rule_version, reason: None, cause: WithdrawCause::Error }
}

/// A true report as of day 1 and a faulty one as of day 5, with their flags.
fn with_faulty_report() -> (Lender, [StatementId; 2]) {
    let (mut lender, mut faulty) = (Lender::new(3), overdue(5, 5));
    faulty.state.rule_version = recall().rule_version;
    let flags = [overdue(95, 1), faulty].map(|it| lender.report(it).ids[0]);
    (lender, flags)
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
        (|it, _| drop(it.report(corrected(of_other(overdue(5, 5))))), 0),
        (|it, _| drop(it.report(corrected(report(Current, 1)))), 0),
        (|it, _| drop(it.report(report(Settled, 3))), 0),
        (|it, _| drop(it.report(sold_to(feed(1, 1).member.as_str(), 9))), 0),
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
        let EvidenceReader { ledger, charters, member, now } = lender.reader();
        let preview =
            preview_recall(ledger, charters, (member, &recall()), (&[], &mut BTreeSet::new()), now);
        assert_eq!(preview.expect("memory").replaced.len(), restored, "event {index}");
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
        (LoanResult::NotInEffect, Some(LoanCaveat::LaterFlagEnded(day(5))))
    );
    lender.report(corrected(overdue(99, 5)));
    assert_eq!(lender.flags(1), [Critical]);
}
