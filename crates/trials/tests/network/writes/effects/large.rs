//! A write that takes many steps is counted outside the replica.

use interlock_engine::ledger::Column;
use interlock_engine::local::{ActionError, Actor};
use interlock_engine::replica::{
    Effect, EffectCountMode, Input, UnfinishedEffectCount, Write, WriteMode, WriteRequest,
};
use interlock_record::Measure::{self, Freeze};
use interlock_record::{IdType, Recall, Severity, Statement, WithdrawCause};

use super::{approval, by_li, customer, moves, office, register};
use crate::network::support::lender::{Lender, case_flag, day};
use crate::network::support::world::drafts;
use crate::network::writes::publication::response;

fn freeze_1500_people(lender: &mut Lender) {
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
}

fn pending_recall() -> (Lender, u64) {
    let mut lender = office(None);
    freeze_1500_people(&mut lender);
    let recall = Recall {
        from: Some(day(0)),
        to: None,
        rule_version: None,
        reason: None,
        cause: WithdrawCause::Error,
    };
    let id = lender
        .waits(lender.by_li(Statement::Recall(recall)))
        .expect("it waits");
    (lender, id)
}

fn start(lender: &mut Lender, request: WriteRequest) -> UnfinishedEffectCount {
    let request = WriteRequest {
        counting: EffectCountMode::ByCaller,
        ..request
    };
    let step = lender.step(vec![Input::write(1, request)]);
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
    let UnfinishedEffectCount { request, job } = start(&mut lender, approval(id));
    lender.publish(case_flag(1, "later", Severity::High, day(19)));
    let counting = job(&lender.lone.ledger, lender.now, &mut || true).expect("memory");
    let request = WriteRequest {
        counting,
        ..request
    };
    assert_eq!(lender.waits(request), None);
    let audited = lender.audit_log().into_iter().find(|it| it.act == "RECALL");
    let effect = audited
        .and_then(|it| it.facts?.effect)
        .expect("it is audited");
    assert_eq!(
        (moves(&effect), effect.is_partial),
        (vec![(Freeze, Measure::None, 1_499)], false)
    );
}

#[test]
fn a_partial_count_needs_the_approval_of_a_partial_count() {
    let (mut lender, id) = pending_recall();
    let mut shown = lender.effect_of(approval(id)).people;
    assert!(std::mem::take(&mut shown.is_partial));
    assert_eq!(
        lender.approve_effect(id, &shown),
        Err(ActionError::EffectChanged(id))
    );
    lender.approve_as_shown(id);
}

#[test]
fn a_write_that_the_snapshot_refuses_is_not_counted_as_affecting_nobody() {
    let (mut lender, id) = pending_recall();
    let job = start(&mut lender, approval(id)).job;
    let after_expiry = job(&lender.lone.ledger, day(60), &mut || true).expect("memory");
    assert!(matches!(after_expiry, EffectCountMode::Partial));
}

#[test]
fn the_preview_of_an_approval_yields_to_other_writes_but_that_of_one_flag_does_not() {
    let flag = drafts(vec![case_flag(1, "L-1", Severity::High, day(10))]).into();
    let is_bulk = |request: WriteRequest| {
        WriteRequest {
            mode: WriteMode::Preview,
            ..request
        }
        .is_bulk_preview()
    };
    assert_eq!([approval(1), flag].map(is_bulk), [true, false]);
}

#[test]
fn the_preview_of_a_large_brake_reads_one_batch_and_its_job_counts_all() {
    let mut lender = office(Some(1));
    let customers = (0..1_500_u16).map(|person| {
        let mut draft = customer(&format!("C-{person}"), "", &[(IdType::IdNumber, 1)]);
        draft.identifiers[0].tags[0].1.0[..2].copy_from_slice(&person.to_be_bytes());
        draft
    });
    lender.unsupervised(register(customers.collect()), Actor::node());
    freeze_1500_people(&mut lender);
    (0..10).for_each(|_| lender.settle());
    assert_eq!(lender.lone.replica.brake().waiting, 1_499);

    let preview = WriteRequest {
        mode: WriteMode::Preview,
        ..by_li(Write::ReleaseBrake)
    };
    let step = lender.step(vec![Input::write(1, preview.clone())]);
    let changes = &response(&step, 1)
        .preview
        .as_ref()
        .expect("it is a preview")
        .changes;
    assert_eq!(changes.all(Column::Revisits).count(), 1_025);

    let UnfinishedEffectCount { request, job } = start(&mut lender, preview);
    let counting = job(&lender.lone.ledger, lender.now, &mut || true).expect("memory");
    let effect = lender
        .effect_of(WriteRequest {
            counting,
            ..request
        })
        .people;
    assert_eq!(
        (moves(&effect), effect.is_partial),
        (vec![(Measure::Review, Freeze, 1_499)], false)
    );
}
