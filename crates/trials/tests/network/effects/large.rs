//! A write that takes many steps is counted outside the replica.

use interlock_engine::local::ActionError;
use interlock_engine::replica::{
    Counting, Effect, Input, UnfinishedCount, WriteMode, WriteRequest,
};
use interlock_record::Measure::{self, Freeze};
use interlock_record::{Recall, Severity, Statement, WithdrawCause};

use super::{approval, moves, office};
use crate::network::lender::{Lender, case_flag, day};
use crate::network::world::drafts;

/// A pending recall that frees 1,500 people.
fn pending_recall() -> (Lender, u64) {
    let mut lender = office(None);
    let flag = |person: u16| {
        let Statement::Flag(mut flag) =
            case_flag(1, &format!("L-{person}"), Severity::High, day(10))
        else {
            unreachable!()
        };
        flag.subject.0[..2].copy_from_slice(&person.to_be_bytes());
        Statement::Flag(flag)
    };
    for first in (0..1_500).step_by(100) {
        lender.step(vec![Input::publish(
            1,
            drafts((first..first + 100).map(flag).collect()),
            None,
        )]);
    }
    let recall = Recall {
        from: Some(day(0)),
        to: None,
        rule_version: None,
        reason: None,
        cause: WithdrawCause::Error,
    };
    let id = lender.waits(lender.by_li(Statement::Recall(recall))).expect("it waits");
    (lender, id)
}

fn start_approval(lender: &mut Lender, id: u64) -> UnfinishedCount {
    let step = lender
        .step(vec![Input::write(1, WriteRequest { counting: Counting::ByCaller, ..approval(id) })]);
    assert!(step.signed.is_none());
    let unfinished = step.effects.into_iter().find_map(|effect| match effect {
        Effect::Written { response, .. } => response.unfinished,
        _ => None,
    });
    *unfinished.expect("it is too large for one step")
}

#[test]
fn it_is_counted_in_full_although_the_feed_has_grown_meanwhile() {
    let (mut lender, id) = pending_recall();
    let UnfinishedCount { request, job } = start_approval(&mut lender, id);
    lender.publish(case_flag(1, "later", Severity::High, day(19)));
    let counting = job(&lender.lone.ledger, lender.now, &mut || true).expect("memory");
    let request = WriteRequest { counting, ..request };
    assert_eq!(lender.waits(request), None);
    let audited = lender.audit_log().into_iter().find(|it| it.act == "RECALL");
    let effect = audited.and_then(|it| it.facts?.effect).expect("it is audited");
    assert_eq!((moves(&effect), effect.is_partial), (vec![(Freeze, Measure::None, 1_499)], false));
}

#[test]
fn a_partial_count_needs_the_approval_of_a_partial_count() {
    let (mut lender, id) = pending_recall();
    let mut shown = lender.effect_of(approval(id)).people;
    assert!(std::mem::take(&mut shown.is_partial));
    assert_eq!(lender.approve_effect(id, &shown), Err(ActionError::EffectChanged(id)));
    lender.approve_as_shown(id);
}

#[test]
fn a_write_that_the_snapshot_refuses_is_not_counted_as_affecting_nobody() {
    let (mut lender, id) = pending_recall();
    let job = start_approval(&mut lender, id).job;
    let after_expiry = job(&lender.lone.ledger, day(60), &mut || true).expect("memory");
    assert!(matches!(after_expiry, Counting::Partial));
}

#[test]
fn the_preview_of_an_approval_yields_to_other_writes_but_that_of_one_flag_does_not() {
    let flag = drafts(vec![case_flag(1, "L-1", Severity::High, day(10))]).into();
    let is_bulk = |request: WriteRequest| {
        WriteRequest { mode: WriteMode::Preview, ..request }.is_bulk_preview()
    };
    assert_eq!([approval(1), flag].map(is_bulk), [true, false]);
}
