//! Each deliberate mistake ([`Mutant`]) is found by a trial of the protocol within [`SEEDS`] seeds. A check
//! that finds none of them would find no other mistake either.

use std::panic::{AssertUnwindSafe, catch_unwind};

use interlock_record::Span;
use interlock_record::mutants::{Mutant, activate};
use interlock_trials::trial::{Outcome, State, Tally, Trial, TrialShape};

/// As in the program: a trial is mostly small allocations.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Within so many seeds a mistake is found.
const SEEDS: u64 = 200;
/// Every so many seeds a trial runs again, to see that it repeats.
const REPEATED: u64 = 8;
const SHAPE: TrialShape = TrialShape {
    members: 7,
    absent: 0,
    lasts: Span::from_secs(3_600),
    faults: 14,
    statements: 30,
};

/// A state that no trial reaches while this mistake is active: that is how it shows.
fn unreachable_state(mistake: Mutant) -> Option<State> {
    (mistake == Mutant::FutureRecordForgotten).then_some(State::DeferredTaken)
}

/// The first seed with which the mistake shows, and how.
fn found(mistake: Mutant) -> Option<(u64, String)> {
    let mut tally = Tally::default();
    for seed in 0..SEEDS {
        let trial = Trial { shape: SHAPE, seed };
        let run = || -> Result<Outcome, String> {
            // A panic is a finding too.
            let outcome = catch_unwind(AssertUnwindSafe(|| trial.run()));
            let outcome = outcome.map_err(|_| "a panic".to_owned())?;
            outcome.wrong.clone().map_or(Ok(outcome), Err)
        };
        let outcome = match run() {
            Ok(outcome) => outcome,
            Err(wrong) => return Some((seed, wrong)),
        };
        if seed % REPEATED == 0
            && run().map(|again| again.trace.digest()) != Ok(outcome.trace.digest())
        {
            return Some((seed, "the same seed is another trial".to_owned()));
        }
        tally.merge(&outcome.tally);
    }
    let never = unreachable_state(mistake).filter(|state| tally.of(*state) == 0)?;
    Some((SEEDS, format!("never reached: {}", never.name())))
}

macro_rules! mutants {
    ($($test:ident: $mistake:ident,)+) => {
        $(
            #[test]
            fn $test() {
                activate(Some(Mutant::$mistake));
                let (seed, wrong) = found(Mutant::$mistake).expect("no trial finds it");
                println!("{:?}: seed {seed}: {wrong}", Mutant::$mistake);
            }
        )+

        #[test]
        fn every_mutant_is_tested() {
            assert_eq!([$(Mutant::$mistake),+], Mutant::ALL);
        }
    };
}

mutants! {
    id_covers_signature: IdCoversSignature,
    acknowledged_early: AcknowledgedEarly,
    cursor_off_by_one: CursorOffByOne,
    early_withdrawal_forgotten: EarlyWithdrawalForgotten,
    future_record_forgotten: FutureRecordForgotten,
    order_of_hashing: OrderOfHashing,
    echo_counted: EchoCounted,
    one_branch_void: OneBranchVoid,
    groups_ignored: GroupsIgnored,
    held_counts: HeldCounts,
    released_by_one: ReleasedByOne,
    late_flag_not_recalled: LateFlagNotRecalled,
    withdrawal_of_other_feed_ignored: WithdrawalOfOtherFeedIgnored,
    notice_skipped: NoticeSkipped,
    last_signed_forgotten: LastSignedForgotten,
    others_not_asked: OthersNotAsked,
    request_forgotten: RequestForgotten,
    order_of_arrival: OrderOfArrival,
    flags_never_age: FlagsNeverAge,
    journal_number_forgotten: JournalNumberForgotten,
    pull_never_ends: PullNeverEnds,
    void_not_decided_again: VoidNotDecidedAgain,
    forged_taken: ForgedTaken,
    timers_lost: TimersLost,
    queue_without_limit: QueueWithoutLimit,
    heights_compared: HeightsCompared,
    revision_not_told: RevisionNotTold,
    ranges_without_limit: RangesWithoutLimit,
    only_one_peer_asked: OnlyOnePeerAsked,
}

/// Without a mistake the same trials find nothing.
#[test]
fn nothing_is_found_without_a_mistake() {
    activate(None);
    for seed in 0..SEEDS / 10 {
        assert_eq!(
            Trial { shape: SHAPE, seed }.run().wrong,
            None,
            "seed {seed}"
        );
    }
}
