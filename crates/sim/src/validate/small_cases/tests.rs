//! The edge cases of the model's settings, on the same small scenarios.

use super::*;
use crate::cascade::scenario::Assumption;
use crate::cascade::{GainTally, SHIPPED, Shipped};

const UPHELD: &str = "cause.0.disputed={share_ppm=1000000,after='65d',answered_ppm=1000000,answer='5d',upheld_ppm=1000000}";
const WITHDRAWN: &str = "cause.0.withdrawn={share_ppm=1000000,after='70d',cause='ERROR'}";
const CURED: &str = "cause.0.cured={share_ppm=1000000,after='70d',kind='REPAID'}";
const INDEPENDENT: &str = "cut_off.defaults_ppm=0";
const APPLIES: &str = "cause.0.applies={lenders=1,amount=100,repays='30d'}";

fn tallies(text: &str, settings: &[&str]) -> [Tally; 2] {
    alone_and_sharing(&read(text, settings).expect("it is valid"))
}

fn gains(text: &str, settings: &[&str]) -> [GainTally; 2] {
    tallies(text, settings).map(|it| it.gain)
}

fn shipped(name: &str, settings: &[&str]) -> Scenario {
    let settings: Vec<Setting> = settings
        .iter()
        .map(|it| it.parse().expect("a setting"))
        .collect();
    Shipped::named(name)
        .expect("it is shipped")
        .read(&settings)
        .expect("it is valid")
}

#[test]
fn monthly_reports_end_with_their_reason() {
    for end in [
        UPHELD,
        WITHDRAWN,
        CURED,
        "cause.0.recalled={at='70d',cause='ERROR'}",
    ] {
        for tally in tallies(
            FLAGGED,
            &[DRAWS, "cause.0.draws.within=71d", MONTHLY, INDEPENDENT, end],
        ) {
            assert_eq!((tally.flags, tally.gain.prevented), (3 * 20, 0), "{end}");
        }
    }
    let flags = |setting| tallies(FLAGGED, &[MONTHLY, setting])[1].flags / 20;
    assert_eq!(flags("cause.0.lasts=70d"), 3);
    assert_eq!(flags("horizon=100d"), 4);
    // Days 0 and 30, and then 50, 80 and so on until 350.
    let stages = "cause.0.stages=[{severity='LOW',applied='NONE',deserves='NONE'},\
        {after='50d',severity='HIGH',applied='LOCK',deserves='LOCK'}]";
    assert_eq!(flags(stages), 2 + 11);
}

#[test]
fn trying_again_does_not_get_past_a_request_for_proof() {
    let settings = [
        DRAWS,
        REVIEW,
        "cause.0.draws.count=97",
        "effects.proof_stops_ppm=500000",
    ];
    let [
        _,
        Tally {
            gain,
            amount_contained,
            ..
        },
    ] = tallies(FLAGGED, &settings);
    assert!(gain.prevented > 0 && gain.lost > 0, "{gain:?}");
    assert_eq!(
        (gain.prevented % 9_700, amount_contained),
        (0, gain.prevented)
    );
    assert_eq!(
        (gain.bad_people, gain.bad_attempts, gain.bad_warned),
        (20, 1_940, 1_940)
    );
}

#[test]
fn costs_count_only_undeserved_measures_at_the_borrowers_own_lenders() {
    let costs = |text, settings: &[&str]| {
        gains(text, settings).map(|it| (it.good_troubled, it.good_questioned, it.wrongful_measures))
    };
    let high = "cause.0.stages=[{severity='HIGH',applied='FREEZE',deserves='NONE'}]";
    assert_eq!(costs(FLAGGED, &[high]), [(20, 0, 20); 2]);
    assert_eq!(
        costs(FLAGGED, &[high, TWO_LENDERS]),
        [(20, 0, 20), (20, 20, 20)]
    );
    assert_eq!(
        costs(FLAGGED, &[high, TWO_LENDERS, "delays.react=400d"]),
        [(20, 0, 20); 2]
    );
    assert_eq!(costs(FLAGGED, &[high, DRAWS]), [(0, 0, 20); 2]);
    // A deserved measure that decays after its reason has ended is no new measure.
    assert_eq!(
        costs(FLAGGED, &[TWO_LENDERS, "cause.0.lasts=1d"]),
        [(0, 0, 0); 2]
    );
    // A lender freezes the account that its loan has just opened.
    assert_eq!(
        costs(FLAGGED, &[high, APPLIES, "cause.0.noticed=1d"])[0],
        (20, 0, 20)
    );
    let honest = "applicants.0.repays=30d";
    assert_eq!(costs(RING, &[honest]), [(0, 0, 0), (20, 20, 0)]);
    assert_eq!(costs(RING, &[honest, RING_HALF]), [(0, 0, 0), (20, 0, 120)]);
    assert_eq!(costs(RING, &[RING_HALF]), [(0, 0, 0); 2]);
}

#[test]
fn only_people_who_would_have_paid_default_and_only_after_an_unbroken_period() {
    let rejected = "cause.0.disputed.upheld_ppm=0";
    let recovers = "cut_off.recovers_ppm=1000000";
    let cases: [(&[&str], u64); 14] = [
        // The freeze of the arrears comes on day 67, before the withdrawal.
        (&[MISTAKE, WITHDRAWN], 20),
        (&[MISTAKE, WITHDRAWN, recovers], 0),
        // They catch up on day 77, two days before that freeze.
        (&[MISTAKE, WITHDRAWN, "cut_off.after=19d"], 0),
        (
            &[
                MISTAKE,
                WITHDRAWN,
                "cut_off.after=19d",
                "cut_off.catches_up=10d",
            ],
            20,
        ),
        // Frozen until day 65, and from day 70 to day 180.
        (
            &[
                MISTAKE,
                UPHELD,
                rejected,
                "cut_off.after=109d",
                "horizon=185d",
            ],
            20,
        ),
        (
            &[
                MISTAKE,
                UPHELD,
                rejected,
                "cut_off.after=111d",
                "horizon=185d",
            ],
            0,
        ),
        (&[MISTAKE, "horizon=6d"], 0),
        (&[MISTAKE, "horizon=8d"], 20),
        (&[MISTAKE, INDEPENDENT], 0),
        (&[CURED], 20),
        (&[DRAWS, "cause.0.reason=FRAUD_SUSPECTED"], 0),
        (&[MISTAKE, APPLIES, "platforms.count=1"], 20),
        (&[MISTAKE, APPLIES, TWO_LENDERS], 0),
        (
            &[
                MISTAKE,
                APPLIES,
                "cause.0.applies.repays=never",
                "platforms.count=1",
            ],
            0,
        ),
    ];
    for (settings, people) in cases {
        let found = gains(FLAGGED, settings).map(|it| (it.induced_defaults, it.induced_amount));
        assert_eq!(found, [(people, 100 * people); 2], "{settings:?}");
    }
}

#[test]
fn a_check_at_payout_asks_for_proof_and_reduces_the_loan() {
    // Nine offers are collected first, and the last five meet the reduced limit.
    let late = [
        RING_HALF,
        "applicants.0.takes=9",
        "policy.activity.1.lenders=20",
    ];
    let lost = |more: &[&str]| gains(RING, &[&late[..], more].concat())[1].lost / 20;
    let checks = "platforms.checks_payout=true";
    assert_eq!(
        [lost(&[]), lost(&[checks]), lost(&[checks, PROOF_WORKS])],
        [900, 650, 400]
    );
}

#[test]
fn a_larger_loan_after_a_refusal_counts_against_the_loss_prevented() {
    let settings = [
        PROOF_WORKS,
        "applicants.0.takes=1",
        "applicants.0.amount=[1,1000]",
    ];
    let [_, Tally { gain, loans, .. }] = tallies(RING, &settings);
    assert_eq!(
        gain.prevented,
        loans.alone.lent.saturating_sub(loans.together.lent)
    );
    let applies = "cause.0.applies={lenders=10,within='1d',amount=[1,1000],takes=1,repays='never'}";
    let [_, tally] = tallies(FLAGGED, &[PROOF_WORKS, applies, "cause.0.seen_ppm=0"]);
    assert_eq!(
        [tally.amount_contained, tally.harm.amount_contained],
        [tally.gain.prevented; 2]
    );
}

#[test]
fn a_loan_refused_on_the_lenders_own_flag_is_not_prevented_elsewhere() {
    for tally in tallies(FLAGGED, &[APPLIES, "cause.0.applies.repays=never"]) {
        assert_eq!(
            (tally.gain.prevented, tally.harm.amount_contained),
            (2_000, 0)
        );
    }
}

#[test]
fn a_lender_alone_gets_no_copies_receipts_or_flags_from_others() {
    let copied =
        "cause.0.echoed={by='platforms',share_ppm=100000,after='1h',declared='first-hand'}";
    let breaker = "platforms.breaker={flags=1,window='1d'}";
    let varied = [
        "cause.0.episodes=2",
        "cause.0.every=9d",
        "cause.0.draws.amount=[1,1000]",
    ];
    let [alone, sharing] = tallies(FLAGGED, &[[DRAWS, copied, breaker], varied].concat());
    assert_eq!((alone.flags, alone.flags_held), (40, 0));
    assert!(sharing.flags > 40 && sharing.flags_held > 0);
    assert_eq!(alone.gain.at_risk, sharing.gain.at_risk);
    let herds = alone_and_sharing(&shipped("herding", &["borrowers.count=300"]));
    assert_eq!(herds.map(|it| it.locks_triggered > 0), [false, true]);
    let applies = "cause.stacking.applies={lenders=[5,8],within='10d',amount=100,repays='never'}";
    let loans = alone_and_sharing(&shipped(
        "deserved-locks",
        &["borrowers.count=800", applies],
    ));
    assert_eq!(loans.map(|it| it.gain.prevented > 0), [false, true]);
}

#[test]
fn a_reduced_limit_makes_those_fall_behind_who_need_more() {
    // Of two accounts, one is frozen. With sharing, the other pays half.
    for (needs, expected) in [
        ("250000", [0, 0]),
        ("250001", [0, 20]),
        ("500001", [20, 20]),
    ] {
        let needs = format!("cut_off.needs_ppm={needs}");
        let found = tallies(FLAGGED, &[MISTAKE, TWO_LENDERS, &needs]);
        assert_eq!(found.map(|it| it.circle.fell_behind), expected, "{needs}");
    }
}

#[test]
fn the_locks_of_a_circle_outlast_the_mistake_until_the_borrower_pays() {
    // They fall behind on day 7 and pay on day 107. The mistake is withdrawn on day 70.
    let recovers = [
        "cut_off.recovers_ppm=1000000",
        "cut_off.recovers_after=100d",
    ];
    let [_, paid] = tallies(FLAGGED, &[&[MISTAKE, WITHDRAWN][..], &recovers].concat());
    let days = |tally: &Tally| {
        tally
            .circle
            .outlasted
            .iter()
            .map(|it| it / 86_400_000_000)
            .collect::<Vec<_>>()
    };
    assert_eq!((days(&paid), paid.circle.still_locked), (vec![37; 20], 0));

    let [_, unpaid] = tallies(FLAGGED, &[MISTAKE, WITHDRAWN]);
    assert_eq!(
        (days(&unpaid), unpaid.circle.still_locked),
        (vec![295; 20], 20)
    );
    assert_eq!(unpaid.persons_still_locked, 20);

    // A policy that overreacts to a true flag begins a circle too.
    let mild = "cause.0.stages=[{severity='HIGH',applied='REVIEW',deserves='REVIEW'}]";
    let harsh = [
        "policy.skin_in_game=false",
        "policy.measure.REDUCE_LIMIT.rule.0.points=45",
    ];
    let settings = [&[mild, CURED, "cut_off.needs_ppm=1000000"][..], &harsh].concat();
    assert_eq!(tallies(FLAGGED, &settings)[1].circle.added_locks(), 20);

    // A restriction that was deserved begins no circle.
    let [_, deserved] = tallies(FLAGGED, &[CURED]);
    assert_eq!(
        (deserved.circle.fell_behind, deserved.circle.added_locks()),
        (20, 0)
    );
}

#[test]
fn somebody_who_has_caught_up_can_fall_behind_again() {
    let twice = [
        "cause.0.episodes=2",
        "cause.0.every=100d",
        "cause.0.withdrawn.after=20d",
    ];
    let [_, tally] = tallies(FLAGGED, &[&[MISTAKE, WITHDRAWN][..], &twice].concat());
    assert_eq!(
        (tally.circle.flags, tally.gain.induced_defaults),
        ([40, 40, 0], 0)
    );
}

#[test]
fn one_platform_gains_nothing_by_sharing() {
    let settings = [
        "platforms.count=1",
        "borrowers.lenders=[{count=1,weight=1}]",
    ];
    for name in ["account-takeover", "missed-payments"] {
        let [alone, sharing] = alone_and_sharing(&shipped(name, &settings));
        assert_eq!(alone.gain, sharing.gain, "{name}");
    }
}

#[test]
fn shipped_scenarios_with_effects_have_losses_costs_and_several_runs() {
    for scenario in SHIPPED
        .iter()
        .map(|it| shipped(it.name, &[]))
        .filter(|it| it.effects.is_some())
    {
        let [alone, sharing] = alone_and_sharing(&scenario).map(|it| it.gain);
        let name = &scenario.name;
        assert!(
            scenario.runs > 1 && sharing.lost > 0 && sharing.good_troubled > 0,
            "{name}"
        );
        assert_eq!(alone.at_risk, sharing.at_risk, "{name}");
        assert!(alone.prevented <= sharing.prevented, "{name}");
    }
}

#[test]
fn an_assumption_is_changed_only_where_it_is_modelled() {
    let (proof, notice, together) = (
        Assumption::ProofStopsPpm(7),
        Assumption::NoticePercent(25),
        Assumption::TogetherPpm(9),
    );
    let stated = [DRAWS, TOGETHER, "cause.0.noticed=['4h','8h']"];
    let scenario = read(FLAGGED, &stated).expect("it is valid");
    for (assumption, setting) in [
        (proof, "effects.proof_stops_ppm=7"),
        (notice, "cause.0.noticed=['1h','2h']"),
        (together, "cause.0.together_ppm=9"),
    ] {
        let changed = scenario.assuming(assumption).expect("it is modelled");
        let set = read(FLAGGED, &[&stated[..], &[setting]].concat()).expect("it is valid");
        assert_eq!((changed.effects, changed.causes), (set.effects, set.causes));
        assert!(
            read(FLAGGED, &[])
                .expect("it is valid")
                .assuming(assumption)
                .is_none()
        );
    }
    let proof_of = |name, settings: &[&str]| {
        shipped(name, settings)
            .assuming(proof)
            .as_ref()
            .map(Scenario::proof_stops_ppm)
    };
    assert_eq!(
        proof_of("deserved-locks", &[APPLIES, "cause.0.applies.repays=never"]),
        Some(7)
    );
    assert_eq!(proof_of("frozen-account", &[]), None);
    assert_eq!(
        proof_of("frozen-account", &[PROOF_WORKS, "effects.reduced_ppm=0"]),
        Some(7)
    );
}

#[test]
fn contradictory_or_unbounded_settings_are_refused() {
    let daily = "cause.0.reported_every=1d";
    let cases: [(&str, &[&str], &str); 9] = [
        (FLAGGED, &["runs=0"], "runs: expected"),
        (
            FLAGGED,
            &["effects={reduced_ppm=0}"],
            "effects.proof_stops_ppm: required",
        ),
        (
            FLAGGED,
            &["cut_off.defaults_ppm=1000001"],
            "cut_off.defaults_ppm: expected",
        ),
        (FLAGGED, &["cause.0.reported_every=0s"], "at least 1d"),
        (
            FLAGGED,
            &[daily, "horizon=10000d", TWO_LENDERS, TOGETHER],
            "got 82744",
        ),
        (
            FLAGGED,
            &[TOGETHER, "cause.0.seers=lenders"],
            "together_ppm: expected only",
        ),
        (
            FLAGGED,
            &[DRAWS, "cause.0.draws.at=home"],
            "draws.at: expected",
        ),
        (FLAGGED, &[DRAWS, APPLIES], "for a cause with `applies`"),
        (
            RING,
            &["platforms.reduced_ppm=0"],
            "expected only effects.reduced_ppm",
        ),
    ];
    for (text, settings, expected) in cases {
        let error = read(text, settings).expect_err(expected).to_string();
        assert!(error.contains(expected), "{error}");
    }
}
