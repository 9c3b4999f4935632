//! A seed means nothing unless it repeats.

use std::num::NonZeroUsize;

use interlock_record::Span;
use interlock_trials::network::Trace;
use interlock_trials::trial::{Trial, TrialShape, Trials};

const SHAPE: TrialShape = TrialShape {
    members: 6,
    lasts: Span::from_secs(600),
    faults: 10,
    ..TrialShape::USUAL
};

#[test]
fn a_seed_gives_the_same_steps_every_time() {
    let mut texts = Vec::new();
    for seed in [1, 2] {
        let trial = Trial { shape: SHAPE, seed };
        let [once, again] = [(), ()].map(|()| trial.run_with(&trial.plan(), Trace::in_words()));
        let text = once.trace.text().expect("it is written").to_owned();
        assert!(
            text.lines().count() > 1_000,
            "{} lines",
            text.lines().count()
        );
        assert!(
            Some(text.as_str()) == again.trace.text(),
            "seed {seed} differs from itself"
        );
        // Writing it down changes nothing.
        let unwritten = trial.run();
        assert_eq!(unwritten.trace.digest(), once.trace.digest());
        assert_eq!(unwritten.trace.steps(), once.trace.steps());
        texts.push(text);
    }
    assert!(texts[0] != texts[1], "another seed is another trial");
}

#[test]
fn a_seed_gives_the_same_steps_on_any_number_of_threads() {
    let digests = |jobs| {
        let jobs = NonZeroUsize::new(jobs).expect("some");
        let mut digests = Vec::new();
        let trials = Trials {
            shape: SHAPE,
            from: 1,
            seeds: 8,
            jobs,
        };
        let done: Result<(), ()> = trials.run(|trial, outcome| {
            digests.push((trial.seed, outcome.trace.digest(), outcome.tally));
            Ok(())
        });
        assert_eq!(done, Ok(()));
        digests
    };
    let one = digests(1);
    assert_eq!(one.len(), 8);
    assert_eq!(digests(4), one);
}

/// All records of a trial, as their ids: the same in a debug build and in a release build, and on every
/// machine. Where nodes say something else than they did, or at another time, this changes, and is
/// written anew from what the test finds.
#[test]
fn a_seed_gives_the_same_records_in_every_build() {
    let records = Trial {
        shape: SHAPE,
        seed: 1,
    }
    .run()
    .records;
    assert_eq!(
        records.to_string(),
        "ea07a7095074b3227836e82298b04a9795f772b5c65bf16d43bbb25c07b1308e"
    );
}
