//! Approvals and imports whose signature is lost.

use std::sync::Arc;

use interlock_engine::ledger::rows::ImportState;
use interlock_engine::local::{ActionError, Actor};
use interlock_engine::replica::{
    Action, Input, LoanBatch, Seed, Write, WriteOutcome, WriteRequest,
};
use interlock_record::Severity;
use interlock_types::effects::{ImportFile, ImportKind};

use super::{Strict, Way, comes, lone_in};
use crate::network::support::lender::{Lender, batch, case_flag, day, overdue};
use crate::network::writes::four_eyes::named;

fn lender() -> (Lender, Arc<Strict>) {
    let lender = Lender::new(3);
    let (mut lone, signer) = lone_in(lender.lone.consortium);
    lone.replica.set_seed(Seed::new([5; 32]));
    (Lender { lone, ..lender }, signer)
}

#[test]
fn an_approval_whose_signature_is_lost_stands_and_is_written_once() {
    let (mut lender, signer) = lender();
    let id = lender
        .waits(lender.by_li(case_flag(1, "L-1", Severity::High, day(1))))
        .expect("it waits");
    comes(&signer, &[Way::Lost]);
    assert!(lender.answer(Action::Approve(id), named("wang")).is_err());
    assert_eq!(
        lender.answer(Action::Reject(id), named("zhao")),
        Err(ActionError::NotPending(id))
    );
    lender.step(vec![Input::Tick]);
    assert_eq!(lender.evidence(1).flags.len(), 1);
    assert_eq!(
        lender.audited(),
        [
            "li APPROVAL_REQUESTED",
            "wang APPROVAL_GRANTED",
            "li FLAG_RAISED"
        ]
    );
}

#[test]
fn the_audit_log_names_the_approver_of_a_write_that_is_signed_after_a_restart() {
    let (mut lender, signer) = lender();
    let id = lender
        .waits(lender.by_li(case_flag(1, "L-1", Severity::High, day(1))))
        .expect("it waits");
    comes(&signer, &[Way::Lost]);
    assert!(lender.answer(Action::Approve(id), named("wang")).is_err());
    super::start(&mut lender.lone, &signer);
    lender.step(vec![Input::Tick]);
    let entry = lender
        .audit_log()
        .into_iter()
        .find(|it| it.act == "FLAG_RAISED");
    let facts = entry.and_then(|it| it.facts).expect("it is audited");
    assert_eq!(
        (facts.approval, facts.approved_by.as_deref()),
        (Some(id), Some("wang"))
    );
}

#[test]
fn an_undo_finds_a_batch_whose_signature_was_lost() {
    let (mut lender, signer) = lender();
    let mut author = Actor::node();
    let start = Write::StartImport(ImportFile {
        kind: ImportKind::Loans.into(),
        ..ImportFile::default()
    });
    let WriteOutcome::Import(id) = lender.unsupervised(start, author.clone()) else {
        unreachable!()
    };
    author.import = Some(id);
    let change = Write::Loans(LoanBatch {
        author: author.clone(),
        ..batch(vec![overdue(90, 5)])
    });

    let request = WriteRequest::new(change, author);
    comes(&signer, &[Way::Lost]);
    assert!(lender.change(request.clone(), Vec::new()).is_err());
    lender
        .change(request, Vec::new())
        .expect("the retry succeeds");
    assert_ne!(lender.counting(1), (Vec::new(), 0));
    assert_eq!(
        (lender.undo(id), lender.counting(1)),
        (ImportState::Undone, (Vec::new(), 0))
    );
}
