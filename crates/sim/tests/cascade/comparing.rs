//! One scenario under several policies: what stays the same, and what a policy can reach.

use interlock_record::{ActivityKind, Measure, Statement};
use interlock_sim::cascade::{SHIPPED, Scenario, Shipped, Tally, Trace};

use crate::cascade::{runs, settings};

const AUTOMATIC: &str = include_str!("../../../../node-config/policy.toml");
/// A policy that counts flags on loan stacking, and no activity.
const FLAGS_ONLY: &str = include_str!("../../scenarios/deserved-locks/policy.toml");
const LOANS: &str = "borrowing-everywhere";

/// A shipped scenario with `more` at the end of its file.
fn read(name: &str, more: &str, policy: Option<&str>, set: &[&str]) -> Scenario {
    let shipped = Shipped::named(name).expect("it is shipped");
    let text = format!(
        "{}{more}",
        shipped.file("scenario.toml").expect("it has one")
    );
    let load = |name: &str, _: usize| {
        shipped
            .file(name)
            .map(str::to_owned)
            .ok_or_else(|| name.to_owned())
    };
    let policy = policy.map(|text| ("other", text));
    Scenario::parse_under(policy, (name, &text), &settings(set), &load).expect("it is valid")
}

fn tally(scenario: &Scenario) -> Tally {
    runs(scenario, 1, 1, 1).remove(0).tally
}

#[test]
fn another_policy_replaces_the_later_ones_too_and_takes_the_settings() {
    let later = "[[later_policy]]\nafter = '1d'\npolicy = 'policy.toml'\n";
    assert_eq!(
        read("frozen-account", later, None, &[])
            .policies
            .all()
            .count(),
        2
    );
    let other = read(
        "frozen-account",
        later,
        Some(AUTOMATIC),
        &["policy.issuer_cap=77"],
    );
    assert!(
        other
            .policies
            .all()
            .map(|it| (it.version, it.issuer_cap))
            .eq([(3, 77)])
    );
    assert_eq!(other.later_policies().count(), 0);
}

#[test]
fn every_policy_meets_the_same_people_and_stays_within_its_reach() {
    let skipped = ["industry", "stacking-ring", "credit-lines"];
    for shipped in SHIPPED.iter().filter(|it| !skipped.contains(&it.name)) {
        let [own, other] = [None, Some(AUTOMATIC)].map(|policy| {
            let scenario = read(shipped.name, "", policy, &["borrowers.count=800"]);
            let tally = tally(&scenario);
            let beyond = &tally.harm.elsewhere[usize::from(scenario.reach().number()) + 1..];
            assert!(
                beyond.as_flattened().iter().all(|it| *it == 0),
                "{}",
                shipped.name
            );
            (
                tally.flags,
                tally.flags_mistaken,
                tally.amount_tried,
                tally.loans.applications,
            )
        });
        assert_eq!(own, other, "{}", shipped.name);
    }
    assert_eq!(read("deserved-locks", "", None, &[]).reach(), Measure::Lock);
    assert_eq!(
        read("deserved-locks", "", Some(AUTOMATIC), &[]).reach(),
        Measure::Review
    );
}

#[test]
fn the_fast_sample_changes_only_activity_rules_so_no_lender_can_freeze_alone() {
    let [automatic, mut fast] = [
        AUTOMATIC,
        include_str!("../../../../node-config/policy-fast.toml"),
    ]
    .map(|text| {
        let scenario = read("stacking-ring", "", Some(text), &[]);
        assert_eq!(scenario.reach(), Measure::Review);
        scenario.policies.at(scenario.start).clone()
    });
    assert_ne!(fast, automatic);
    fast.activities.clone_from(&automatic.activities);
    assert_eq!(fast, automatic);
}

#[test]
fn flags_and_activity_rules_each_prevent_losses_and_nothing_else_does() {
    let prevented = |policy, set: &[&str]| {
        let tally = tally(&read(LOANS, "", Some(policy), set));
        assert!(tally.amount_tried > 0);
        (tally.amount_contained > 0, tally.loans.honest_asked > 0)
    };
    let unflagged = [
        "cause.stacking.seen_ppm=0",
        "cause.stacking-high.seen_ppm=0",
        "cause.comparing.seen_ppm=0",
        "cause.comparing-critical.seen_ppm=0",
    ];
    assert!(prevented(FLAGS_ONLY, &[]).0);
    assert_eq!(prevented(FLAGS_ONLY, &unflagged), (false, false));
    assert_eq!(prevented(AUTOMATIC, &unflagged), (true, true));
}

#[test]
fn only_asked_lenders_flag_and_only_paid_loans_are_recorded() {
    let scenario = read(LOANS, "", None, &["cause.stacking.share_ppm=1000000"]);
    let (mut applications, mut loans) = (0, 0);
    for borrower in 0..20 {
        let mut asked = Vec::new();
        for act in Trace::of(&scenario, 1, borrower)
            .expect("it runs")
            .plan
            .acts
        {
            match act.placed.statement {
                Statement::Activity(it) if it.kind == ActivityKind::Applied => {
                    asked.push(act.platform);
                }
                Statement::Activity(_) => loans += 1,
                _ => assert!(asked.contains(&act.platform), "{borrower}"),
            }
        }
        applications += asked.len();
    }
    assert!(
        0 < loans && loans < applications,
        "{loans} of {applications}"
    );
}

#[test]
fn the_example_of_a_mistake_spreads_and_is_lifted_as_the_figures_say() {
    let scenario = read("frozen-account", "", None, &["borrowers.count=500"]);
    let Tally {
        harm,
        persons_locked_elsewhere: wrongly,
        ..
    } = tally(&scenario);
    assert_eq!(
        harm.elsewhere[usize::from(Measure::Freeze.number())][1],
        wrongly
    );
    assert_eq!(
        (harm.widest_mistake, harm.spread_after.len() as u64),
        (8, wrongly)
    );
    // The notice delay, and at most the gossip and a platform's reaction.
    assert!(
        harm.spread_after
            .iter()
            .all(|it| (3_000_000..62_500_000).contains(it))
    );
    let borrower = harm.examples[1].expect("there are mistakes").borrower();
    let trace = Trace::of(&scenario, 1, borrower).expect("it runs");
    assert!(
        trace
            .applied
            .iter()
            .all(|it| it.iter().any(|it| it.measure == Measure::Freeze))
    );
    assert_eq!(trace.measures_at(scenario.end()), [Measure::None; 8]);
}

#[test]
fn locks_that_other_lenders_never_lift_are_counted_and_have_no_time() {
    let harm = |reopen| {
        let set = [
            "borrowers.count=500",
            "policy.measure.LOCK.rule.0.issuers=1",
            reopen,
        ];
        let tally = tally(&read("one-platform-fault", "", None, &set));
        assert!(tally.persons_locked_elsewhere > 0);
        (tally.persons_locked_elsewhere, tally.harm)
    };
    let (people, prompt) = harm("delays.reopen=1s");
    assert_eq!(
        (prompt.lifted_after.len() as u64, prompt.never_lifted),
        (people, 0)
    );
    let (people, never) = harm("delays.reopen=400d");
    assert_eq!((never.lifted_after.len(), never.never_lifted), (0, people));
}

#[test]
fn what_lenders_do_alone_is_no_effect_at_other_lenders() {
    let set = [
        "borrowers.count=2000",
        "policy.reason.ABNORMAL_OPERATION.propagates=false",
    ];
    let alone = tally(&read("frozen-account", "", None, &set));
    assert!(alone.amount_contained > 0 && alone.wrongful_micros > 0);
    assert_eq!(
        (alone.harm.amount_contained, alone.harm.wrongful_micros),
        (0, 0)
    );

    let shared = tally(&read(
        "frozen-account",
        "",
        Some(AUTOMATIC),
        &["borrowers.count=5000"],
    ));
    assert!(
        0 < shared.harm.amount_contained && shared.harm.amount_contained < shared.amount_contained
    );
    assert_eq!(shared.persons_locked_elsewhere, 0);
    assert!(shared.harm.outlasting_micros > 0);
    assert_eq!(shared.harm.outlasting_micros, shared.harm.wrongful_micros);
}

#[test]
fn nobody_is_an_example_without_being_restricted() {
    let scenario = read(
        LOANS,
        "",
        Some(FLAGS_ONLY),
        &[
            "cause.stacking.share_ppm=0",
            "cause.stacking-high.share_ppm=0",
            "borrowers.count=500",
        ],
    );
    assert_eq!(tally(&scenario).harm.examples[0], None);
}

#[test]
fn a_wrongful_measure_that_applications_trigger_has_a_time_to_spread() {
    let tally = tally(&read(
        LOANS,
        "",
        None,
        &["borrowers.count=500", "watch=REVIEW"],
    ));
    assert!(tally.persons_locked_elsewhere > 0);
    assert_eq!(
        tally.harm.spread_after.len() as u64,
        tally.persons_locked_elsewhere
    );
}

#[test]
fn activity_that_the_policy_ignores_does_not_shorten_the_time_to_spread() {
    let tally = tally(&read(
        LOANS,
        "",
        Some(FLAGS_ONLY),
        &["watch=REVIEW", "delays.react=2d"],
    ));
    let mut times = tally.harm.spread_after;
    times.sort_unstable();
    assert!(times[times.len() / 2] >= 48 * 3_600_000_000, "{times:?}");
}

#[test]
fn a_setting_adds_an_optional_table() {
    let scenario = read("frozen-account", "", None, &["review.confirms_false_ppm=7"]);
    assert_eq!(scenario.review.confirms_false_ppm, 7);
}
