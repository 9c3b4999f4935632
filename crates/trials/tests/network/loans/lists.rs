//! Complete lists: which loans they make absent, and what ends with those.

use std::collections::BTreeSet;
use std::ops::Range;

use interlock_engine::ledger::rows::{ListEdition, LoanListRow};
use interlock_engine::ledger::{Column, LOANS, Ledger as _};
use interlock_engine::replica::{
    FinishedList, Input, ListPart, ListScan, LoanBatch, LoanOutcome, LoanReport, LoanResult,
};
use interlock_record::{Severity, Time};
use interlock_types::loans::LoanStatus::{Current, Settled, WrittenOff};

use crate::network::support::lender::{
    Lender, batch, day, kinds, numbered, overdue, report, reported,
};

const LIST: &str = "nightly";

fn edition(name: &str, today: i64) -> ListEdition {
    ListEdition {
        name: name.to_owned(),
        as_of: day(today).micros(),
    }
}

/// Current loans, which keep a list from being empty.
fn others(numbers: Range<u32>, today: i64) -> Vec<LoanReport> {
    let loan = |number| numbered(&format!("M-{number}"), report(Current, today));
    numbers.map(loan).collect()
}

impl Lender {
    fn send_part(&mut self, edition: &ListEdition, reports: Vec<LoanReport>) {
        let list = Some(ListPart {
            edition: edition.clone(),
            invalid: Vec::new(),
            unreported: Vec::new(),
        });
        self.submit(LoanBatch {
            list,
            ..batch(reports)
        });
    }

    fn scan(&self, edition: &ListEdition) -> ListScan {
        let ledger = &self.lone.ledger;
        let scan = ListScan::new(ledger, edition.clone(), Time::MIN, BTreeSet::new());
        let mut scan = scan.expect("memory");
        for (_, value) in ledger.prefix(Column::Retention, LOANS).expect("memory") {
            scan.add(&value).expect("it is a loan");
        }
        scan
    }

    /// Sends and finishes a list as the node does. Returns the outcomes of the loans that it lacks.
    fn send_list(&mut self, name: &str, today: i64, reports: Vec<LoanReport>) -> Vec<LoanOutcome> {
        self.now = self.now.max(day(today));
        let edition = edition(name, today);
        self.send_part(&edition, reports);

        let scan = self.scan(&edition);
        let missing = scan.missing.lines().filter_map(|number| {
            let row = self.loan(number)?.row;
            LoanReport::of_row(&row, &row.latest)
        });
        let batch = LoanBatch {
            absent_from: Some(FinishedList {
                edition,
                has_shrunk: scan.has_shrunk(),
                may_end: true,
                totals: Some(scan.totals),
            }),
            within_quota: true,
            ..batch(missing.collect())
        };
        let answer = reported(self.step(vec![Input::write(1, batch)]));
        answer.expect("it signs").outcomes
    }

    /// Lists L-1 in this state on day 20, and then no longer. Returns its outcome when it ends.
    fn drop_from_list(&mut self, loan: LoanReport) -> LoanOutcome {
        self.send_list(LIST, 20, [vec![loan], others(0..1, 20)].concat());
        for today in [21, 27] {
            let absent = self.send_list(LIST, today, others(0..1, today));
            assert_eq!(kinds(&absent[0]), "", "day {today}");
            assert!(absent[0].absence.is_some_and(|it| !it.has_ended));
        }
        let ended = self.send_list(LIST, 28, others(0..1, 28)).remove(0);
        assert!(ended.absence.is_some_and(|it| it.has_ended));
        assert!(self.send_list(LIST, 29, others(0..1, 29)).is_empty());
        ended
    }
}

#[test]
fn an_absent_loans_flag_ends_after_seven_days_and_stays_as_history() {
    let mut lender = Lender::new(3);
    assert_eq!(
        kinds(&lender.drop_from_list(overdue(65, 20))),
        "EXPIRED_EARLY"
    );
    assert_eq!(lender.flags(1), []);
    assert_eq!(lender.history(1).1, Some(Severity::High));

    lender.now = day(30);
    let revived = lender.report(overdue(75, 30));
    assert_eq!((kinds(&revived), revived.caveat), ("HIGH".to_owned(), None));
    assert_eq!(lender.flags(1), [Severity::High]);
}

#[test]
fn resending_the_last_report_revives_nothing() {
    let mut lender = Lender::new(3);
    lender.drop_from_list(overdue(65, 20));
    assert_eq!(kinds(&lender.report(overdue(65, 20))), "");
    assert_eq!(lender.flags(1), []);
}

#[test]
fn an_open_dispute_delays_nothing() {
    let mut lender = Lender::new(3);
    let flag = lender.report(overdue(64, 19)).ids[0];
    lender.dispute(flag, None);
    lender.drop_from_list(overdue(65, 20));
    assert_eq!(lender.flags(1), []);
}

#[test]
fn nobody_is_told_that_an_absent_loan_was_repaid() {
    let mut lender = Lender::new(3);
    assert_eq!(kinds(&lender.drop_from_list(report(Current, 20))), "");
    assert!(lender.evidence(1).cures.is_empty());
}

#[test]
fn a_written_off_or_settled_loan_is_never_absent() {
    for status in [WrittenOff, Settled] {
        let mut lender = Lender::new(3);
        lender.send_list(
            LIST,
            20,
            [vec![report(status, 20)], others(0..1, 20)].concat(),
        );
        assert!(lender.send_list(LIST, 30, others(0..1, 30)).is_empty());
    }
}

#[test]
fn a_report_or_another_list_ends_an_absence() {
    let revivals: [fn(&mut Lender); 2] = [
        |it| drop(it.report(overdue(67, 22))),
        |it| drop(it.send_list("monthly", 22, vec![overdue(67, 22)])),
    ];
    for (revive, absent) in revivals.into_iter().zip([1, 0]) {
        let mut lender = Lender::new(3);
        lender.send_list(LIST, 20, [vec![overdue(65, 20)], others(0..1, 20)].concat());
        lender.send_list(LIST, 21, others(0..1, 21));
        lender.now = day(22);
        revive(&mut lender);

        assert_eq!(lender.send_list(LIST, 28, others(0..1, 28)).len(), absent);
        assert_eq!(lender.flags(1), [Severity::High]);
    }
}

#[test]
fn a_report_that_is_newer_than_the_list_outranks_it() {
    let mut lender = Lender::new(3);
    lender.send_list(LIST, 20, [vec![overdue(65, 20)], others(0..1, 20)].concat());
    lender.now = day(23);
    lender.report(overdue(68, 23));
    assert!(lender.send_list(LIST, 22, others(0..1, 22)).is_empty());
}

#[test]
fn more_than_a_fifth_must_be_confirmed_unless_that_is_fewer_than_five() {
    for (before, after, is_held) in [
        (30, 24, false),
        (30, 23, true),
        (6, 2, false),
        (6, 1, true),
        (2, 0, true),
    ] {
        let mut lender = Lender::new(3);
        lender.send_list(LIST, 20, others(0..before, 20));
        lender.send_list(LIST, 21, others(0..after, 21));
        let absent = lender.send_list(LIST, 40, others(0..after, 40));

        let list = LoanListRow::read(&lender.lone.ledger, LIST).expect("memory");
        for outcome in absent {
            let absence = outcome.absence.expect("it is absent");
            let state = (absence.is_unconfirmed(&list), absence.has_ended);
            assert_eq!(state, (is_held, !is_held), "{before} to {after}");
        }
    }
}

#[test]
fn new_loans_do_not_hide_that_the_overdue_ones_have_vanished() {
    let mut lender = Lender::new(3);
    let late = (0..5).map(|number| numbered(&format!("L-{number}"), overdue(65, 20)));
    lender.send_list(LIST, 20, late.chain(others(0..100, 20)).collect());

    lender.now = day(21);
    let edition = edition(LIST, 21);
    lender.send_part(&edition, others(0..200, 21));
    assert!(lender.scan(&edition).has_shrunk());
}

#[test]
fn a_routine_call_takes_past_states_of_a_punctual_loan_but_not_its_first_sharing() {
    let mut lender = Lender::new(3);
    lender.submit(batch(others(0..2, 19)));

    let past = lender.submit(LoanBatch {
        is_routine_only: true,
        is_backfill: true,
        ..batch(others(1..3, 5))
    });
    assert_eq!((past[0].is_routine, past[1].is_routine), (true, false));
    assert_eq!(
        lender.loan("M-1").expect("it is stored").row.history.len(),
        2
    );

    let mut shared = others(0..1, 20);
    shared[0].state.granted_at = Some(day(18).micros());
    let before = lender.loan("M-0").map(|it| it.row);
    let outcomes = lender.submit(LoanBatch {
        is_routine_only: true,
        ..batch(shared)
    });
    assert_eq!(outcomes[0].result, LoanResult::Refused);
    assert!(outcomes[0].statements.is_empty());
    assert_eq!(lender.loan("M-0").map(|it| it.row), before);
}

#[test]
fn a_routine_call_stores_only_what_continues_a_steady_loan() {
    let mut lender = Lender::new(3);
    lender.submit(batch(others(0..2, 19)));

    let mut reports = others(0..3, 20);
    reports[1] = numbered("M-1", overdue(65, 20));
    let outcomes = lender.submit(LoanBatch {
        is_routine_only: true,
        ..batch(reports)
    });
    let results: Vec<_> = outcomes.iter().map(|it| it.result).collect();
    assert_eq!(
        results,
        [LoanResult::Stored, LoanResult::Refused, LoanResult::Refused]
    );
    assert!(lender.flags(1).is_empty() && lender.loan("M-2").is_none());
}
