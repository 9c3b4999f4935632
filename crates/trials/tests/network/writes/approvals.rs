//! The life of a request for approval: retries, expiry and the limit.

use interlock_engine::ledger::{APPROVALS, Column, Ledger as _};
use interlock_engine::local::{
    APPROVAL_LIFETIME, ActionError, ActionOutcome, LocalSettings, MAX_PENDING_APPROVALS,
    ManualAction,
};
use interlock_engine::replica::{ActRequest, Action, Effect, IdempotencyKey, Input};
use interlock_record::{Digest, Measure, Time};
use interlock_trials::checks::count;
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::random_statements::subject;

use crate::network::decisions::simulation::set;
use crate::network::support::world::{Lone, RawSigner, at, flag};
use crate::network::writes::four_eyes::named;
use crate::network::writes::manual_actions::{journal_lines, person, reviewed};

fn replica() -> Lone {
    let policy = &reviewed();
    let mut lone = Lone::new(
        Consortium::new(&Shape {
            policy,
            ..Shape::default()
        }),
        feed(3, 1),
    );
    set(
        &mut lone,
        LocalSettings {
            four_eyes: true,
            ..LocalSettings::default()
        },
    );
    lone.replica = lone.replica.without_clock_check();
    lone
}

fn lock(until: Time, key: &str) -> ActRequest {
    let act = ManualAction::Override {
        measure: Measure::Lock,
        until,
    };
    let request = Some(IdempotencyKey::new(key.to_owned(), Digest([1; 32])));
    ActRequest {
        token: Some("li".to_owned()),
        request,
        ..ActRequest::new(subject(1).into(), act, person())
    }
}

fn answer(action: Action) -> ActRequest {
    ActRequest {
        action,
        person: named("wang"),
        token: Some("wang".to_owned()),
        request: None,
    }
}

/// Sends all requests in one step.
fn send(
    lone: &mut Lone,
    now: Time,
    requests: Vec<ActRequest>,
) -> Vec<Result<ActionOutcome, ActionError>> {
    let inputs = requests.into_iter().map(|request| Input::write(1, request));
    let effects = lone.step(now, inputs.collect()).effects.into_iter();
    let results = effects.filter_map(|effect| match effect {
        Effect::Written { response, .. } => {
            Some(response.result.map(|it| it.try_into().expect("an action")))
        }
        _ => None,
    });
    results.collect()
}

#[test]
fn a_request_expires_with_its_action_or_its_lifetime_and_leaves_nothing() {
    for (until, end) in [
        (at(5_000), at(5_000)),
        (Time::MAX, at(0).plus(APPROVAL_LIFETIME)),
    ] {
        let mut lone = replica();
        for now in [at(0), end.just_before()] {
            assert_eq!(
                send(&mut lone, now, vec![lock(until, "a")]),
                [Err(ActionError::Pending(1))]
            );
        }
        assert_eq!(
            send(
                &mut lone,
                end,
                vec![answer(Action::Approve(1)), lock(until, "a")]
            ),
            [
                Err(ActionError::NotPending(1)),
                Err(ActionError::Expired(1))
            ]
        );
        assert_eq!(
            lone.ledger.prefix(Column::Meta, APPROVALS).expect("memory"),
            []
        );
        assert_eq!(
            (
                count(&lone.ledger, Column::Local),
                count(&lone.ledger, Column::Audit)
            ),
            (0, 2)
        );
    }
}

#[test]
fn of_two_answers_in_one_step_the_first_counts() {
    let mut lone = replica();
    let (reject, approve) = (answer(Action::Reject(1)), answer(Action::Approve(1)));
    let results = send(
        &mut lone,
        at(0),
        vec![lock(at(9_000), "a"), reject, approve, lock(at(9_000), "a")],
    );
    assert_eq!(
        results[1].as_ref().map(|done| done.applied),
        Ok(Measure::None)
    );
    assert_eq!(
        results[2..],
        [
            Err(ActionError::NotPending(1)),
            Err(ActionError::Rejected(1))
        ]
    );
}

#[test]
fn pending_requests_are_limited() {
    let requests = (0..=MAX_PENDING_APPROVALS).map(|key| lock(at(9_000), &key.to_string()));
    let results = send(&mut replica(), at(0), requests.collect());
    let last = ActionError::Pending(MAX_PENDING_APPROVALS as u64);
    assert_eq!(
        results[MAX_PENDING_APPROVALS - 1..],
        [Err(last), Err(ActionError::TooManyPending)]
    );
}

#[test]
fn a_mild_action_needs_no_approval_but_cannot_prevent_a_later_lock() {
    let (measure, until) = (Measure::None, at(60_000));
    for act in [
        ManualAction::Override { measure, until },
        ManualAction::Exempt {
            greatest: measure,
            until,
        },
    ] {
        let mut lone = replica();
        let mild = || ActRequest {
            token: Some("li".to_owned()),
            ..ActRequest::new(subject(1).into(), act.clone(), person())
        };
        send(&mut lone, at(0), vec![mild()])[0]
            .as_ref()
            .expect("one person suffices");
        let consortium = lone.consortium.clone();
        for (member, ms) in [(0, 0), (1, 3_000)] {
            let mut signer = RawSigner::new(&consortium, feed(member, 1));
            lone.take(at(ms), &[&signer.sign(at(ms), &[flag(1, at(ms))])]);
            lone.tick(at(ms + 2_000));
        }
        // The first flag alone would have brought REVIEW.
        assert_eq!(
            journal_lines(&lone)[1..],
            ["proposed LOCK at 3", "applied NONE>FREEZE at 5 WAITS"]
        );
        assert_eq!(
            send(&mut lone, at(6_000), vec![mild()]),
            [Err(ActionError::Pending(2))]
        );
        let approved = send(&mut lone, at(6_000), vec![answer(Action::Approve(2))]);
        assert_eq!(
            approved[0].as_ref().map(|done| done.applied),
            Ok(Measure::None)
        );
    }
}
