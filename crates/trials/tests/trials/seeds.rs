//! Every seed ends well, and together they meet everything that they are meant to test.

use std::num::NonZeroUsize;

use interlock_record::Span;
use interlock_trials::trial::{Outcome, State, Tally, Trial, TrialShape, Trials};

fn play(shape: TrialShape, seeds: u64) -> Tally {
    play_until(shape, seeds, |_, _| false)
}

/// Plays the seeds in order, and stops early once the last seed and the tally are enough.
fn play_until(shape: TrialShape, seeds: u64, is_enough: impl Fn(u64, &Tally) -> bool) -> Tally {
    let jobs = std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
    let mut tally = Tally::default();
    // An error ends the run: with a message, it is a failure.
    let take = |trial: Trial, outcome: Outcome| {
        if let Some(wrong) = outcome.wrong {
            let (seed, plan) = (trial.seed, trial.plan());
            return Err(Some(format!(
                "interlock sim chaos --seed {seed}: {wrong}\n{plan}"
            )));
        }
        tally.merge(&outcome.tally);
        if is_enough(trial.seed, &tally) {
            Err(None)
        } else {
            Ok(())
        }
    };
    let played = Trials {
        shape,
        from: 1,
        seeds,
        jobs,
    }
    .run(take);
    assert_eq!(played.err().flatten(), None, "{shape:?}");
    tally
}

#[test]
fn small_consortia_come_through_whatever_happens() {
    let shape = TrialShape {
        members: 5,
        lasts: Span::from_secs(900),
        faults: 8,
        ..TrialShape::USUAL
    };
    let tally = play_until(shape, 300, |seed, tally| seed >= 50 && is_complete(tally));
    assert_every_state_is_reached(&tally);
}

#[test]
fn two_hours_of_twenty_members_end_well() {
    play(TrialShape::USUAL, 2);
}

fn is_complete(tally: &Tally) -> bool {
    tally.never().next().is_none()
}

fn assert_every_state_is_reached(tally: &Tally) {
    let never: Vec<State> = tally.never().collect();
    assert!(never.is_empty(), "{never:?}\n{tally}");
}

#[test]
#[ignore = "more seeds: scripts/test full"]
fn a_hundred_hours_of_twenty_members_are_enough_to_meet_everything() {
    let tally = play_until(TrialShape::USUAL, 100, |_, tally| is_complete(tally));
    assert_every_state_is_reached(&tally);
}

/// More of them: `interlock sim chaos --seeds 10000`.
#[test]
#[ignore = "takes long: scripts/test full"]
fn a_thousand_hours_of_twenty_members_end_well_and_meet_everything() {
    assert_every_state_is_reached(&play(TrialShape::USUAL, 1_000));
}

#[test]
fn twelve_members_agree_although_a_third_are_absent_in_turn() {
    let lasts = Span::from_secs(900);
    let tally = play(
        TrialShape {
            members: 12,
            absent: 4,
            lasts,
            faults: 4,
            statements: 10,
        },
        2,
    );
    assert!(
        tally.of(State::CursorResumed) >= 24,
        "every member returned in both trials: {tally}"
    );
}

#[test]
#[ignore = "takes minutes: scripts/test full"]
fn a_hundred_members_agree_although_a_third_are_absent_in_turn() {
    let lasts = Span::from_secs(6_000);
    play(
        TrialShape {
            members: 100,
            absent: 33,
            lasts,
            faults: 16,
            statements: 2,
        },
        1,
    );
}
