//! An import stops at its approved effect, and can resume.

use interlock_engine::ledger::rows::{ImportRow, ImportState};
use interlock_engine::replica::{Action, Input, LoanBatch, Write, WriteRequest};
use interlock_record::Measure::{self, Freeze, Lock};
use interlock_types::effects::{ImportFile, MeasureChangeRow};

use super::{by_li, of, office};
use crate::network::support::lender::{Lender, batch, day, overdue};
use crate::network::writes::four_eyes::named;

/// Starts or continues an import whose remaining rows are planned to give `subjects` people this measure.
fn start(lender: &mut Lender, to: Measure, subjects: u64) -> ImportRow {
    let measures = vec![MeasureChangeRow {
        from: 0,
        to: to.number().into(),
        subjects,
    }];
    let started = lender.change(
        by_li(Write::StartImport(ImportFile {
            measures,
            ..ImportFile::default()
        })),
        Vec::new(),
    );
    let id = started.expect("it starts").try_into().expect("an import");
    ImportRow::find(&lender.lone.ledger, id)
        .expect("memory")
        .expect("it exists")
}

/// Sends one loan, and returns the id of the request if it has to wait.
fn send(lender: &mut Lender, import: &ImportRow, person: u8, days: u32) -> Option<u64> {
    let mut author = named("li");
    author.import = Some(import.id);
    let batch = LoanBatch {
        author: author.clone(),
        ..batch(vec![of(person, overdue(days, 19))])
    };
    lender.waits(WriteRequest {
        author,
        ..by_li(Write::Loans(batch))
    })
}

/// An import that was approved to freeze two people, has frozen one, and has stopped before locking another.
fn stopped() -> (Lender, ImportRow, u64) {
    let mut lender = office(None);
    let import = start(&mut lender, Freeze, 2);
    lender.approve_as_shown(import.approval());
    assert_eq!(send(&mut lender, &import, 1, 65), None);
    let request = send(&mut lender, &import, 2, 95).expect("it stops");
    assert!(lender.loan("L-2").is_none());
    (lender, import, request)
}

#[test]
fn it_resumes_once_the_new_effect_is_approved_and_counts_all_of_its_batches() {
    let (mut lender, import, request) = stopped();
    lender.restart(true);
    lender.settle();
    assert_eq!(send(&mut lender, &import, 3, 10), Some(request));
    assert_eq!(
        lender.approve_as_shown(request),
        [(Measure::None, Freeze, 1), (Measure::None, Lock, 1)]
    );
    assert_eq!(start(&mut lender, Lock, 1).state(), ImportState::Open);
    assert_eq!(send(&mut lender, &import, 2, 95), None);
    assert_eq!(send(&mut lender, &import, 3, 35), None);
    assert!(send(&mut lender, &import, 4, 65).is_some());

    assert_eq!(
        [2, 4].map(|it| lender.links_of(it)),
        [vec![import.id], vec![]]
    );
    lender.now = day(21).plus(lender.lone.replica.charters().newest().limits.retention);
    lender.step(vec![Input::Tick]);
    assert!(lender.links_of(2).is_empty());
}

#[test]
fn what_it_has_applied_can_be_undone_whatever_becomes_of_the_new_request() {
    let (mut lender, import, request) = stopped();
    assert_eq!(
        lender.answer(Action::Reject(request), named("wang")),
        Ok(())
    );
    assert_eq!(lender.undo(import.id), ImportState::Undone);
    assert!(lender.flags(1).is_empty());

    let (mut lender, import, request) = stopped();
    assert_eq!(lender.undo(import.id), ImportState::Undone);
    assert_eq!(lender.approve_as_shown(request), []);
    assert_ne!(start(&mut lender, Lock, 1).id, import.id);
}

#[test]
fn a_more_severe_plan_needs_a_new_approval_unless_the_approver_named_no_effect() {
    let mut lender = office(None);
    let first = start(&mut lender, Measure::Review, 40).approval();
    lender.approve_as_shown(first);
    let import = start(&mut lender, Freeze, 40);
    assert!(import.state() == ImportState::Pending && import.approval() > first);
    assert_eq!(
        lender.answer(Action::Approve(import.approval()), named("wang")),
        Ok(())
    );
    assert_eq!(send(&mut lender, &import, 1, 95), None);
}

#[test]
fn an_approver_sees_the_warnings_of_the_latest_plan() {
    let mut lender = office(None);
    let request = start(&mut lender, Freeze, 1).approval();
    let file = ImportFile {
        warnings: vec![vec![7]],
        ..ImportFile::default()
    };
    lender.waits(by_li(Write::StartImport(file)));
    assert_eq!(
        lender.effect_of(super::approval(request)).people.warnings,
        [[7]]
    );
}
