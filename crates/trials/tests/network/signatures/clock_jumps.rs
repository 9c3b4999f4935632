//! After a clock jump, nothing is destroyed or signed until the clock is confirmed.

use interlock_engine::ledger::rows::{DecisionRow, LocalRow, StoredRow, measure};
use interlock_engine::ledger::{Ledger as _, evidence_of};
use interlock_engine::local::ManualAction;
use interlock_engine::replica::{ActRequest, ClockSample, Input, SigningPrecondition};
use interlock_record::{Measure, Span};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::random_statements::subject;

use crate::network::decisions::activities::{applied, policy};
use crate::network::support::world::{Lone, RawSigner, at, flag};
use crate::network::writes::manual_actions::{person, reviewed};

const HOUR: i64 = 3_600_000;
const DAY: i64 = 24 * HOUR;
const YEAR: i64 = 365 * DAY;

/// The ways to move a clock to a time in ms.
const MOVES: [fn(&mut Lone, i64); 2] = [jump, restart];

fn jump(lone: &mut Lone, to: i64) {
    lone.now = at(to);
    lone.tick(at(to));
}

fn restart(lone: &mut Lone, to: i64) {
    lone.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
    jump(lone, to);
    let others = lone.consortium.members().into_iter().skip(1);
    let answers = others.map(|it| lone.knows_nothing(it)).collect();
    lone.step(at(to), answers);
}

fn act(lone: &mut Lone, act: ManualAction) {
    let target = subject(1).into();
    lone.step(
        lone.now,
        vec![Input::write(1, ActRequest::new(target, act, person()))],
    );
}

fn lock_until(lone: &mut Lone, until: i64) {
    act(
        lone,
        ManualAction::Override {
            measure: Measure::Lock,
            until: at(until),
        },
    );
}

/// A replica with an application, and an override that lasts four hours.
fn replica(members: u32) -> Lone {
    let shape = Shape {
        members,
        policy: &policy(),
        ..Shape::default()
    };
    let mut lone = Lone::new(Consortium::new(&shape), feed(0, 1));
    lone.sign_activity(at(-1), [applied(2, "A-1", at(-1))]);
    lock_until(&mut lone, 4 * HOUR);
    assert_eq!(stored(&lone), [true; 2]);
    lone
}

fn row<R: StoredRow + Default>(lone: &Lone) -> R {
    let bytes = lone
        .ledger
        .get(R::COLUMN, &subject(1).0)
        .expect("memory does not fail");
    bytes.map_or_default(|bytes| R::decode(&bytes).expect("a valid row"))
}

/// Whether the override and the application are still stored.
fn stored(lone: &Lone) -> [bool; 2] {
    let evidence = evidence_of(&lone.ledger, subject(2)).expect("memory does not fail");
    [
        row::<LocalRow>(lone).overriding.is_some(),
        evidence.is_some(),
    ]
}

fn is_locked(lone: &Lone) -> bool {
    measure(row::<DecisionRow>(lone).applied) == Measure::Lock
}

fn signs(lone: &Lone) -> bool {
    lone.replica.not_signing(lone.now).is_none()
}

fn is_degraded(lone: &Lone) -> bool {
    lone.replica.clock().state.is_wrong()
}

fn compared(ahead_ms: i64) -> Input {
    let sample = ClockSample {
        ahead: ahead_ms * 1_000,
        round_trip: Span::ZERO,
    };
    Input::ClockCompared {
        with: member(1),
        sample,
    }
}

#[test]
fn a_corrected_jump_destroys_nothing() {
    for (members, to) in [(1, YEAR), (3, YEAR), (1, -YEAR), (3, -YEAR)] {
        for (there, back) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
            let case = format!("{members} members, to {to}, moves {there} and {back}");
            let mut lone = replica(members);
            MOVES[there](&mut lone, to);
            lone.tick(at(to + 8_000));
            restart(&mut lone, to + 9_000);
            assert!(is_degraded(&lone), "{case}");
            // No record can be dated before its predecessor.
            assert_eq!(signs(&lone), members == 1 && to > 0, "{case}");
            assert_eq!(lone.replica.horizon(lone.now).max(at(0)), at(0), "{case}");
            MOVES[back](&mut lone, 9_000);
            assert_eq!(stored(&lone), [true; 2], "{case}");
            assert!(
                is_locked(&lone) && signs(&lone) && !is_degraded(&lone),
                "{case}"
            );
        }
    }
}

#[test]
fn one_group_or_the_operator_confirms_a_jump() {
    for move_clock in MOVES {
        for confirmation in [compared(0), Input::ConfirmClock] {
            let mut lone = replica(3);
            move_clock(&mut lone, YEAR);
            lone.tick(at(YEAR + 2 * DAY));
            assert_eq!((stored(&lone), signs(&lone)), ([true; 2], false));
            lone.step(lone.now, vec![confirmation]);
            lone.tick(lone.now);
            restart(&mut lone, YEAR + 2 * DAY);
            lone.tick(at(YEAR + 2 * DAY + HOUR));
            assert_eq!((stored(&lone), signs(&lone)), ([false; 2], true));
        }
    }
}

#[test]
fn a_peer_that_disagrees_confirms_nothing() {
    for move_clock in MOVES {
        let mut lone = replica(3);
        move_clock(&mut lone, 8 * HOUR);
        for second in 1..30 {
            assert!(!signs(&lone));
            lone.step(
                at(8 * HOUR + second * 1_000),
                vec![compared(8 * HOUR), Input::Tick],
            );
            assert!(is_degraded(&lone));
        }
    }
}

#[test]
fn a_lone_member_destroys_a_day_after_a_jump() {
    for move_clock in MOVES {
        let mut lone = replica(1);
        move_clock(&mut lone, YEAR);
        lone.tick(at(YEAR + DAY - 1));
        assert_eq!(stored(&lone), [true; 2]);
        lone.tick(at(YEAR + DAY + HOUR));
        assert_eq!((stored(&lone), is_degraded(&lone)), ([false; 2], false));
    }
}

#[test]
fn a_second_jump_does_not_confirm_the_first() {
    for move_clock in MOVES {
        let mut lone = replica(1);
        move_clock(&mut lone, YEAR);
        move_clock(&mut lone, 2 * YEAR);
        assert_eq!(stored(&lone), [true; 2]);
    }
}

#[test]
fn nightly_downtime_neither_degrades_a_lone_member_nor_stops_destruction() {
    let mut lone = replica(1);
    for day in 1..95 {
        restart(&mut lone, day * DAY);
        assert!(
            signs(&lone) && !is_degraded(&lone) && !is_locked(&lone),
            "day {day}"
        );
    }
    assert_eq!(stored(&lone), [false; 2]);
}

#[test]
fn after_downtime_a_node_signs_if_forced() {
    let mut lone = replica(2);
    restart(&mut lone, DAY);
    assert!(!signs(&lone) && !is_degraded(&lone));
    lone.reopen_unasked(SigningPrecondition::Forced {
        reason: "alone".to_owned(),
        last_signed: None,
    });
    lone.tick(at(DAY));
    assert_eq!((stored(&lone), signs(&lone)), ([true; 2], true));
}

#[test]
fn an_override_set_by_a_fast_clock_applies_after_the_correction() {
    let mut lone = replica(1);
    jump(&mut lone, DAY);
    lock_until(&mut lone, 2 * DAY);
    jump(&mut lone, 1_000);
    assert!(is_locked(&lone));
}

#[test]
fn an_approval_survives_a_jump() {
    let consortium = Consortium::new(&Shape {
        policy: &reviewed(),
        ..Shape::default()
    });
    let mut lone = Lone::new(consortium.clone(), feed(0, 1));
    for issuer in [1, 2] {
        let record = RawSigner::new(&consortium, feed(issuer, 1)).sign(at(0), &[flag(1, at(0))]);
        lone.take(at(0), &[&record]);
    }
    lone.tick(at(3_000));
    act(
        &mut lone,
        crate::network::writes::manual_actions::confirm(Measure::Lock),
    );
    restart(&mut lone, YEAR);
    assert!(!is_locked(&lone));
    restart(&mut lone, 4_000);
    assert!(is_locked(&lone));
}
