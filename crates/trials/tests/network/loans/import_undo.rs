//! After an undo, a loan counts as it would have without the import.

use interlock_engine::ledger::rows::{ImportRow, ImportState};
use interlock_engine::local::Actor;
use interlock_engine::replica::{Input, LoanBatch, LoanReport, Write, WriteOutcome, WriteRequest};
use interlock_record::{IdType, Outcome, Severity, Span, Statement, Withdraw, WithdrawCause};
use interlock_types::effects::ImportFile;
use interlock_types::loans::LoanStatus;
use proptest::prelude::*;

use crate::network::support::lender::{
    Lender, batch, case_flag, day, named, numbered, overdue, repaid, report, with_activity,
};
use crate::network::support::world::withdraw;

fn lender() -> Lender {
    let mut lender = Lender::new(3);
    lender.restart(false);
    lender
}

impl Lender {
    pub(crate) fn unsupervised(&mut self, change: Write, author: Actor) -> WriteOutcome {
        self.change(WriteRequest::new(change, author), Vec::new())
            .expect("it is applied")
    }

    pub(crate) fn import(&mut self, reports: Vec<LoanReport>) -> u64 {
        let mut author = Actor::node();
        let WriteOutcome::Import(id) =
            self.unsupervised(Write::StartImport(ImportFile::default()), author.clone())
        else {
            unreachable!()
        };
        author.import = Some(id);
        self.unsupervised(
            Write::Loans(LoanBatch {
                author: author.clone(),
                ..batch(reports)
            }),
            author,
        );
        self.unsupervised(Write::FinishImport(id), Actor::node());
        id
    }

    pub(crate) fn undo(&mut self, id: u64) -> ImportState {
        self.unsupervised(Write::UndoImport(id), Actor::node());
        for _page in 0..2 {
            self.step(vec![Input::Tick]);
        }
        ImportRow::find(&self.lone.ledger, id)
            .expect("memory")
            .expect("it exists")
            .state()
    }

    /// What counts under both documents, and the loan's states.
    fn outcome(&self) -> impl PartialEq + std::fmt::Debug + use<> {
        let states = self.loan("L-1").map(|it| {
            (
                it.row.latest.as_of,
                it.row
                    .history
                    .iter()
                    .map(|it| it.state.as_of)
                    .collect::<Vec<_>>(),
            )
        });
        (
            [1, 2].map(|tag| (self.counting(tag), self.history(tag))),
            states,
        )
    }
}

/// A report of one of six kinds, which may name a second document.
fn any_report(as_of: i64, kind: u8, has_passport: bool) -> LoanReport {
    let report = match kind {
        0 => report(LoanStatus::Current, as_of),
        1 => report(LoanStatus::Settled, as_of),
        2 => report(LoanStatus::Sold, as_of),
        months => overdue(u32::from(months - 2) * 30, as_of),
    };
    named(
        &[(IdType::IdNumber, 1), (IdType::Passport, 2)][..=usize::from(has_passport)],
        with_activity(report),
    )
}

proptest! {
    #[test]
    fn undone_imports_leave_what_the_other_reports_would_have(
        steps in prop::collection::vec((0..6_u8, prop::bool::weighted(0.3), prop::option::of(0..9_u8)), 1..5),
    ) {
        let (mut undoing, mut spared, mut all, mut imports) = (lender(), lender(), lender(), Vec::new());
        for (as_of, (kind, has_passport, turn)) in (1..).zip(steps) {
            let report = any_report(as_of, kind, has_passport);
            all.report(report.clone());
            if let Some(turn) = turn {
                imports.push((turn, undoing.import(vec![report.clone()]), report));
            } else {
                undoing.report(report.clone());
                spared.report(report);
            }
        }
        imports.sort_by_key(|it| it.0);
        for (_, id, _) in &imports {
            prop_assert_eq!(undoing.undo(*id), ImportState::Undone);
        }
        prop_assert_eq!(undoing.outcome(), spared.outcome());

        // The same lists can be imported again.
        imports.sort_by_key(|it| it.1);
        for (.., report) in imports {
            undoing.import(vec![report]);
        }
        prop_assert_eq!(undoing.outcome(), all.outcome());
    }
}

#[test]
fn a_flag_from_another_call_returns_and_a_state_that_a_backend_repeats_stays() {
    for imported in [overdue(30, 5), report(LoanStatus::Settled, 5)] {
        let mut lender = lender();
        lender.publish(case_flag(1, "L-1", Severity::High, day(1)));
        let id = lender.import(vec![imported, numbered("L-2", overdue(90, 5))]);
        lender.report(numbered("L-2", overdue(90, 5)));
        lender.undo(id);
        let mut flags = lender.flags(1);
        flags.sort();
        assert_eq!(flags, [Severity::High, Severity::Critical]);
        assert!(lender.loan("L-1").is_none());
    }
}

#[test]
fn an_undo_revives_no_flag_that_has_ended_for_another_reason() {
    for ending in 0..4 {
        let mut lender = lender();
        let first = lender.report(overdue(60, 1)).ids[0];
        let id = lender.import(vec![overdue(90, 5)]);
        let second = lender
            .loan("L-1")
            .and_then(|it| it.flag)
            .expect("it is flagged");
        match ending {
            0 => drop(lender.publish(withdraw(first))),
            1 => drop(lender.publish(repaid(1, "L-1"))),
            2 => drop(lender.publish(Statement::Withdraw(Withdraw {
                statement: second,
                cause: WithdrawCause::DisputeUpheld,
            }))),
            _ => lender.dispute(second, Some(Outcome::Upheld)),
        }
        assert_eq!(
            (lender.undo(id), lender.flags(1)),
            (ImportState::Undone, Vec::new()),
            "{ending}"
        );
    }
}

#[test]
fn wrong_flags_end_at_once_and_earlier_ones_wait_for_the_quota_across_a_restart() {
    let mut lender = Lender::with(3, Some((2, "1h")), "");
    lender.restart(false);
    lender.report(overdue(30, 1));
    let id = lender.import(vec![overdue(90, 5)]);
    assert_eq!(
        (lender.undo(id), lender.flags(1)),
        (ImportState::Undoing, Vec::new())
    );
    lender.now = lender.now.plus(Span::from_days(1));
    lender.restart(false);
    lender.step(vec![Input::Tick]);
    assert_eq!(
        (lender.flags(1), lender.undo(id)),
        (vec![Severity::Medium], ImportState::Undone)
    );
}

#[test]
fn a_person_who_repeats_imported_rows_does_not_keep_them_from_an_undo() {
    let mut lender = lender();
    let id = lender.import(vec![overdue(90, 5)]);
    lender.submit(LoanBatch {
        author: crate::network::writes::four_eyes::named("li"),
        ..batch(vec![overdue(90, 5)])
    });
    assert_eq!(
        (lender.undo(id), lender.flags(1)),
        (ImportState::Undone, Vec::new())
    );
}

#[test]
fn a_document_stays_exactly_if_a_remaining_report_names_it() {
    for (as_of, has_passport) in [(1, false), (1, true), (9, false), (9, true)] {
        for is_imported in [false, true] {
            let (mut undoing, mut spared) = (lender(), lender());
            let (id, other) = (
                undoing.import(vec![any_report(5, 5, true)]),
                any_report(as_of, 4, has_passport),
            );
            spared.report(other.clone());
            if is_imported {
                undoing.import(vec![other]);
            } else {
                undoing.report(other);
            }
            undoing.undo(id);
            assert_eq!(
                undoing.outcome(),
                spared.outcome(),
                "{as_of} {has_passport} {is_imported}"
            );
        }
    }
}
