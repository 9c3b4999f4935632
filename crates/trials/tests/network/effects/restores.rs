//! A recall that restores the replaced flags in the same write.

use interlock_engine::local::ActionError;
use interlock_engine::replica::StatementOutcome::InEffect;
use interlock_engine::replica::{
    EffectWarning, Input, NoEffect, StatementOutcome, Write, WriteRequest,
};
use interlock_record::Measure::{self, Freeze, Lock};
use interlock_record::{Recall, Severity, Statement, StatementId, Time, WithdrawCause};
use interlock_trials::random_statements::subject;

use super::{approval, by_li, moves, office};
use crate::network::changes::named;
use crate::network::lender::{Lender, case_flag, day};
use crate::network::publishing::done;
use crate::network::world::{drafts, withdraw};

fn recall(from: Time) -> Statement {
    Statement::Recall(Recall {
        from: Some(from),
        to: None,
        rule_version: None,
        reason: None,
        cause: WithdrawCause::Error,
    })
}

/// A request to recall a flag and restore the earlier one, whose id is returned too.
fn pending_restore() -> (Lender, StatementId, u64) {
    let mut lender = office(None);
    let earlier = case_flag(1, "L-1", Severity::High, day(10));
    let replaced = lender.publish(earlier.clone()).statements[0];
    let from = lender.now;
    lender.publish(case_flag(1, "L-1", Severity::Critical, day(19)));
    lender.settle();
    let drafts = drafts(vec![recall(from), earlier]);
    let id = lender.waits(by_li(Write::Statements { drafts, is_audited: true })).expect("it waits");
    (lender, replaced, id)
}

#[test]
fn a_recall_and_its_restore_are_one_request_that_lifts_no_justified_freeze() {
    let (mut lender, _, id) = pending_restore();
    assert_eq!(lender.approve_as_shown(id), [(Lock, Freeze, 1)]);
    assert_eq!((lender.flags(1), lender.applied_to(1)), (vec![Severity::High], Freeze));
}

#[test]
fn a_flag_that_was_withdrawn_meanwhile_is_not_restored() {
    let (mut lender, earlier, id) = pending_restore();
    lender.publish(withdraw(earlier));
    assert_eq!(lender.change(approval(id), Vec::new()).err(), Some(ActionError::Outdated(id)));
}

#[test]
fn a_direct_restore_skips_flags_that_have_ended_since_they_were_selected() {
    let mut lender = office(None);
    let loans = [(1, "L-1"), (2, "L-2"), (2, "L-3"), (2, "L-4")];
    let earlier = loans.map(|(person, case)| case_flag(person, case, Severity::High, day(10)));
    let ids = earlier.clone().map(|it| lender.publish(it).statements[0]);
    let from = lender.now;
    for (person, case) in loans {
        lender.publish(case_flag(person, case, Severity::Critical, day(19)));
    }
    for id in &ids[..2] {
        lender.publish(withdraw(*id));
    }
    let drafts = drafts([&[recall(from)][..], &earlier].concat());
    let request = WriteRequest::new(Write::Statements { drafts, is_audited: true }, named("li"));
    let step = lender.step(vec![Input::write(1, request)]);
    let skipped = StatementOutcome::NoEffect { why: NoEffect::TakenBack, stands: None };
    assert_eq!(done(&step, 1).outcomes, [InEffect, skipped, skipped, InEffect, InEffect]);
    lender.settle();
    assert_eq!([1, 2].map(|it| lender.applied_to(it)), [Measure::None, Freeze]);
    let audited = lender.audit_log().into_iter().filter(|it| it.act == "FLAG_RAISED");
    assert_eq!(audited.map(|it| it.subject()).collect::<Vec<_>>(), [Some(subject(2))]);
}

#[test]
fn a_restore_of_several_records_warns_of_exactly_the_measures_that_it_interrupts() {
    let mut lender = office(None);
    let flags = |severity, observed_at| -> Vec<_> {
        let of = |person| ["L-1", "L-2"].map(|case| case_flag(person, case, severity, observed_at));
        (1..=150).flat_map(of).collect()
    };
    lender.step(vec![Input::publish(1, drafts(flags(Severity::High, day(10))), None)]);
    lender.settle();
    let from = lender.now;
    lender.step(vec![Input::publish(1, drafts(flags(Severity::Critical, day(19))), None)]);
    lender.settle();

    let restore = drafts([vec![recall(from)], flags(Severity::High, day(10))].concat());
    let effect = lender.effect_of(restore.clone().into());
    assert_eq!(moves(&effect.people), [(Lock, Freeze, 150)]);
    assert_eq!(effect.warnings, vec![EffectWarning::Interrupted; 22]);
    let unrestricted =
        |lender: &Lender| (1..=150).filter(|it| lender.applied_to(*it) < Freeze).count();
    lender.step(vec![Input::publish(1, restore, None)]);
    lender.step(vec![Input::Tick]);
    assert_eq!(unrestricted(&lender), 22);
    lender.settle();
    assert_eq!(unrestricted(&lender), 0);
}
