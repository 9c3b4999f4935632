//! Every seed ends well, and together they meet everything that they are meant to test.

use std::num::NonZeroUsize;

use interlock_record::Span;
use interlock_trials::trial::{Outcome, State, Tally, Trial, TrialShape, Trials};

fn play(shape: TrialShape, seeds: u64) -> Tally {
    let jobs = std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
    let mut tally = Tally::default();
    let take = |trial: Trial, outcome: Outcome| match outcome.wrong {
        None => {
            tally.merge(&outcome.tally);
            Ok(())
        }
        Some(wrong) => {
            Err(format!("interlock sim chaos --seed {}: {wrong}\n{}", trial.seed, trial.plan()))
        }
    };
    let played = Trials { shape, from: 1, seeds, jobs }.run(take);
    assert_eq!(played, Ok(()), "{shape:?}");
    tally
}

#[test]
fn small_consortia_come_through_whatever_happens() {
    play(
        TrialShape { members: 5, lasts: Span::from_secs(900), faults: 8, ..TrialShape::USUAL },
        50,
    );
}

#[test]
fn ten_hours_of_twenty_members_end_well() {
    play(TrialShape::USUAL, 10);
}

/// More of them: `interlock sim chaos --seeds 10000`.
fn hours_of_twenty_members_end_well_and_meet_everything(seeds: u64) {
    let tally = play(TrialShape::USUAL, seeds);
    let never: Vec<State> = tally.never().collect();
    assert!(never.is_empty(), "{never:?}\n{tally}");
}

mod ci {
    #[test]
    #[ignore = "takes minutes: scripts/test ci"]
    fn a_hundred_hours_of_twenty_members_end_well_and_meet_everything() {
        super::hours_of_twenty_members_end_well_and_meet_everything(100);
    }
}

#[test]
#[ignore = "takes long: scripts/test full"]
fn a_thousand_hours_of_twenty_members_end_well_and_meet_everything() {
    hours_of_twenty_members_end_well_and_meet_everything(1_000);
}
