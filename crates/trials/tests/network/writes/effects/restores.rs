//! A recall that restores the replaced flags in the same write.

use interlock_engine::replica::StatementOutcome::InEffect;
use interlock_engine::replica::{
    EffectWarning, Input, MAX_FLAGS_ON_SUBJECT_A_DAY, NoEffect, SaltedDraft, StatementOutcome,
    Write, WriteRequest,
};
use interlock_record::Measure::{self, Freeze, Lock};
use interlock_record::{
    Erase, EraseGround, Flag, Recall, Severity, Span, Statement, StatementId, Time, WithdrawCause,
};
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus;

use super::{approval, by_li, moves, of, office};
use crate::network::support::lender::{Lender, case_flag, day, report};
use crate::network::support::world::{drafts, withdraw};
use crate::network::writes::four_eyes::named;
use crate::network::writes::publication::done;

fn recall(from: Time) -> Statement {
    Statement::Recall(Recall {
        from: Some(from),
        to: None,
        rule_version: None,
        reason: None,
        cause: WithdrawCause::Error,
    })
}

/// The case numbers of a batch are told apart by their flags' salts.
fn with_own_salts(statements: Vec<Statement>) -> Vec<SaltedDraft> {
    (0_u128..)
        .zip(statements)
        .map(|(salt, statement)| SaltedDraft::new(salt.to_be_bytes(), statement))
        .collect()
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
    let id = lender
        .waits(by_li(Write::Statements {
            drafts,
            is_audited: true,
        }))
        .expect("it waits");
    (lender, replaced, id)
}

#[test]
fn a_recall_and_its_restore_are_one_request_that_lifts_no_justified_freeze() {
    let (mut lender, _, id) = pending_restore();
    assert_eq!(lender.approve_as_shown(id), [(Lock, Freeze, 1)]);
    assert_eq!(
        (lender.flags(1), lender.applied_to(1)),
        (vec![Severity::High], Freeze)
    );
}

#[test]
fn a_flag_that_has_ended_before_the_approval_is_left_out_with_a_warning() {
    let ends: [fn(&mut Lender, StatementId); 2] = [
        |lender, id| drop(lender.publish(withdraw(id))),
        |lender, _| drop(lender.report(of(1, report(LoanStatus::Settled, 20)))),
    ];
    for (index, end) in ends.into_iter().enumerate() {
        let (mut lender, earlier, id) = pending_restore();
        end(&mut lender, earlier);
        assert_eq!(
            lender.effect_of(approval(id)).warnings,
            [EffectWarning::NotRestored],
            "{index}"
        );
        lender.approve_as_shown(id);
        lender.settle();
        assert_eq!(lender.applied_to(1), Measure::None);
    }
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
    let request = WriteRequest::new(
        Write::Statements {
            drafts,
            is_audited: true,
        },
        named("li"),
    );
    let step = lender.step(vec![Input::write(1, request)]);
    let skipped = StatementOutcome::NoEffect {
        why: NoEffect::TakenBack,
        stands: None,
    };
    assert_eq!(
        done(&step, 1).outcomes,
        [InEffect, skipped, skipped, InEffect, InEffect]
    );
    lender.settle();
    assert_eq!(
        [1, 2].map(|it| lender.applied_to(it)),
        [Measure::None, Freeze]
    );
    let audited = lender
        .audit_log()
        .into_iter()
        .filter(|it| it.act == "FLAG_RAISED");
    assert_eq!(
        audited.map(|it| it.subject()).collect::<Vec<_>>(),
        [Some(subject(2))]
    );
}

#[test]
fn a_restore_of_several_records_warns_of_exactly_the_measures_that_it_interrupts() {
    let mut lender = office(None);
    let flags = |severity, observed_at| -> Vec<_> {
        let of = |person| ["L-1", "L-2"].map(|case| case_flag(person, case, severity, observed_at));
        (1..=150).flat_map(of).collect()
    };
    lender.step(vec![Input::publish(
        1,
        with_own_salts(flags(Severity::High, day(10))),
        None,
    )]);
    lender.settle();
    let from = lender.now;
    lender.step(vec![Input::publish(
        1,
        with_own_salts(flags(Severity::Critical, day(19))),
        None,
    )]);
    lender.settle();

    let restore = with_own_salts([vec![recall(from)], flags(Severity::High, day(10))].concat());
    let effect = lender.effect_of(restore.clone().into());
    assert_eq!(moves(&effect.people), [(Lock, Freeze, 150)]);
    assert_eq!(effect.warnings, vec![EffectWarning::Interrupted; 22]);
    let unrestricted = |lender: &Lender| {
        (1..=150)
            .filter(|it| lender.applied_to(*it) < Freeze)
            .count()
    };
    lender.step(vec![Input::publish(1, restore, None)]);
    lender.step(vec![Input::Tick]);
    assert_eq!(unrestricted(&lender), 22);
    lender.settle();
    assert_eq!(unrestricted(&lender), 0);
}

#[test]
fn an_expired_flag_and_a_withdrawn_echo_are_not_restored() {
    let mut lender = office(None);
    let Statement::Flag(flag) = case_flag(1, "L-1", Severity::High, day(10)) else {
        unreachable!()
    };
    let expiring = Statement::Flag(Flag {
        expires_at: Some(lender.now.plus(Span::from_secs(60))),
        ..flag.clone()
    });
    let derived_from = lender.publish(expiring.clone()).statements;
    let echo = Statement::Flag(Flag {
        subject: subject(2),
        derived_from,
        ..flag
    });
    let id = lender.publish(echo.clone()).statements[0];
    lender.publish(withdraw(id));
    let from = lender.now;
    lender.publish(case_flag(1, "L-1", Severity::Critical, day(19)));
    lender.settle();
    let step = lender.step(vec![Input::publish(
        1,
        drafts(vec![recall(from), expiring, echo]),
        None,
    )]);
    let skipped = [NoEffect::Expired, NoEffect::TakenBack]
        .map(|why| StatementOutcome::NoEffect { why, stands: None });
    assert_eq!(done(&step, 1).outcomes[1..], skipped);
}

#[test]
fn a_rule_that_has_used_up_the_daily_limit_of_a_subject_can_be_recalled() {
    let mut lender = office(None);
    let earlier = case_flag(1, "L-0", Severity::High, day(10));
    lender.publish(earlier.clone());
    let from = lender.now;
    let faulty = (0..MAX_FLAGS_ON_SUBJECT_A_DAY - 1)
        .map(|it| case_flag(1, &format!("L-{it}"), Severity::Low, day(19)));
    done(
        &lender.step(vec![Input::publish(1, drafts(faulty.collect()), None)]),
        1,
    );
    let step = lender.step(vec![Input::publish(
        1,
        drafts(vec![recall(from), earlier]),
        None,
    )]);
    assert_eq!(done(&step, 1).outcomes, [InEffect; 2]);
}

#[test]
fn an_erased_flag_is_not_restored_in_place_of_another_of_its_date() {
    let mut lender = Lender::with(3, None, "min_keep = '1d'");
    lender.publish(case_flag(1, "L-1", Severity::Low, day(10)));
    let earlier = case_flag(1, "L-1", Severity::High, day(10));
    let statement = lender.publish(earlier.clone()).statements[0];
    let from = lender.now;
    lender.publish(case_flag(1, "L-1", Severity::Critical, day(19)));
    lender.now = day(25);
    lender.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Error,
    }));
    let step = lender.step(vec![Input::publish(
        1,
        drafts(vec![recall(from), earlier]),
        None,
    )]);
    assert!(matches!(
        done(&step, 1).outcomes[1],
        StatementOutcome::NoEffect { .. }
    ));
}
