//! The arrears that restrictions cause, in the shipped scenarios.

use interlock_sim::cascade::{Play, SHIPPED, Tally};

use crate::cascade::{runs, shipped};

fn with_share(name: &str, ppm: u64) -> Tally {
    let scenario = shipped(name, &[&format!("cut_off.defaults_ppm={ppm}")]);
    runs(&scenario, 1, 1, 1).remove(0).tally
}

#[test]
fn without_dependent_borrowers_a_scenario_is_as_it_is_without_the_model() {
    for name in SHIPPED.iter().map(|it| it.name) {
        let mut scenario = shipped(name, &[]);
        if scenario.cut_off.take().is_some() {
            let without = runs(&scenario, 1, 1, 1).remove(0).tally;
            assert_eq!(with_share(name, 0), without, "{name}");
        }
    }
}

#[test]
fn more_dependent_borrowers_bring_more_flags_locks_and_losses() {
    let figures = [0, 300_000, 1_000_000].map(|ppm| {
        let tally = with_share("collective-lock", ppm);
        let locks = tally.locks_true + tally.locks_wrongful;
        [
            tally.flags,
            locks,
            tally.circle.added_locks(),
            tally.gain.induced_amount,
            u64::try_from(tally.wrongful_micros).expect("it is less than a million years"),
        ]
    });
    for pair in figures.windows(2) {
        assert!(
            pair[0].iter().zip(pair[1]).all(|(less, more)| *less < more),
            "{figures:?}"
        );
    }
}

#[test]
fn the_circle_closes_where_receipts_count_too() {
    let model = "cut_off={after='1d',defaults_ppm=1000000,amount=1}";
    let scenario = shipped("herding", &["borrowers.count=200", model]);
    assert!(runs(&scenario, 1, 1, 1)[0].tally.circle.flags_on_arrears > 0);
}

#[test]
fn a_play_has_the_caused_arrears() {
    let lines = |ppm: &str| {
        let share = format!("cut_off.defaults_ppm={ppm}");
        let scenario = shipped("collective-lock", &["borrowers.count=300", &share]);
        Play::of(&scenario, 1).expect("nodes can play it").lines
    };
    let all = lines("1000000");
    assert!(all.len() > lines("0").len());

    let mut ids: Vec<_> = all.iter().map(|it| it.id).collect();
    ids.sort_unstable();
    assert!(ids.windows(2).all(|pair| pair[0] != pair[1]));
}
