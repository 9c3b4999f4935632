//! The engine against a second reading of `docs/reference/decision-rules.md`, on random policies and evidence.
//!
//! `READING_CASES=100000` tries as many cases, and `READING_SEED=17` begins with that seed.

mod answer;
mod cases;
mod evidence;
mod instant;
mod policy;
mod rules;

use std::env;

use answer::{Answers, both};
use cases::Case;

fn number(variable: &str) -> Option<u64> {
    env::var(variable)
        .ok()
        .map(|text| text.parse().expect("a whole number"))
}

/// Both answers, where they differ.
fn difference(case: &Case) -> Option<(Answers, Answers)> {
    both(case)
        .ok()
        .filter(|(engine, reading)| engine != reading)
}

/// Leaves out whatever lines of evidence and policies the answers still differ without.
fn shrunk(mut case: Case) -> Case {
    while let Some(smaller) = case
        .smaller()
        .into_iter()
        .find(|it| difference(it).is_some())
    {
        case = smaller;
    }
    case
}

fn compare(first: u64, cases: u64) {
    let mut transitions = 0;
    for seed in first..first + cases {
        let case = Case::random(seed);
        let (engine, reading) = both(&case)
            .unwrap_or_else(|error| panic!("seed {seed}: the engine refuses it: {error}\n{case}"));
        if engine != reading {
            let case = shrunk(case);
            let (engine, reading) = difference(&case).expect("it still differs");
            panic!("seed {seed}\n{case}\n--- engine\n{engine}\n--- reading\n{reading}");
        }
        transitions += reading.transitions();
    }
    println!("{cases} cases with {transitions} transitions");
    assert!(transitions as u64 >= cases, "the cases test little");
}

#[test]
fn the_engine_decides_as_the_rules_say() {
    compare(
        number("READING_SEED").unwrap_or(0),
        number("READING_CASES").unwrap_or(300),
    );
}

/// That is why a charter version with the same policy needs no new decisions.
#[test]
fn a_change_to_the_same_policy_changes_no_decision() {
    for seed in 0..300 {
        let case = Case::random(seed);
        let expected = answer::of_engine_alone(&case).expect("a valid case");
        for other in 0..4 {
            let (from, _) = Case::random(seed * 4 + other)
                .policies
                .pop()
                .expect("a policy");
            let mut longer = case.clone();
            let place = longer
                .policies
                .partition_point(|(since, _)| *since <= from)
                .max(1);
            longer
                .policies
                .insert(place, (from, longer.policies[place - 1].1.clone()));
            // It is refused if another policy begins at the same instant.
            if let Ok(answers) = answer::of_engine_alone(&longer) {
                assert!(
                    answers == expected,
                    "seed {seed}\n{longer}\n{answers}\n{expected}"
                );
            }
        }
    }
}

#[test]
#[ignore = "takes long: scripts/test full"]
fn the_engine_decides_as_the_rules_say_in_many_cases() {
    compare(1_000_000, 30_000);
}
