//! Drawdowns on a credit line, with and without a check, in cases that can be worked out by hand.

use interlock_record::{ActivityKind, Measure, Span};
use interlock_sim::cascade::{LoanTally, RegularTally, Scenario};

use crate::cascade::{row, runs, settings, shipped, value};

const FAST: &str = include_str!("../../../../node-config/policy-fast.toml");
const CAUTIOUS: &str = include_str!("../../../../node-config/policy-cautious.toml");
const UNCHECKED: &str = "platforms.checks_drawdowns=false";

/// A customer borrows 1 from each of three other lenders, and then draws 100 on the line.
const SCENARIO: &str = r#"version = 1
name = "line"
horizon = "60d"
policy = "policy.toml"
platforms = { count = 4, checks_drawdowns = true }
effects = { proof_stops_ppm = 1_000_000, reduced_ppm = 0 }

[[applicants]]
name = "customer"
count = 1
onset = "0d"
lenders = 3
within = "4d"
amount = 1
repays = "never"
line = { drawdowns = 1, after = "6d", amount = 100 }
"#;

fn read(policy: &str, set: &[&str]) -> Result<Scenario, String> {
    let load = |_: &str, _: usize| Ok(policy.to_owned());
    Scenario::parse("line.toml", SCENARIO, &settings(set), &load).map_err(|it| it.to_string())
}

fn loans(policy: &str, set: &[&str]) -> LoanTally {
    runs(&read(policy, set).expect("it is valid"), 1, 1, 1)
        .remove(0)
        .tally
        .loans
}

#[test]
fn only_a_check_under_the_cautious_policy_stops_the_drawdown() {
    let checked = loans(CAUTIOUS, &[]);
    assert_eq!((checked.alone.lent, checked.together.lent), (103, 3));
    assert_eq!(loans(CAUTIOUS, &[UNCHECKED]).together.lent, 103);
    assert_eq!(loans(FAST, &[]).together.lent, 103);
    assert_eq!(
        loans(CAUTIOUS, &["applicants.0.line.after=31d"])
            .together
            .lent,
        103
    );
}

#[test]
fn a_drawdown_counts_as_a_loan_but_not_as_an_application() {
    let four_applications = loans(FAST, &["policy.activity.0.measure=REVIEW"]);
    assert_eq!(
        (
            four_applications.applications,
            four_applications.together.lent
        ),
        (3, 103)
    );
    // The early drawdown is one of three loans, so the last application is refused.
    assert_eq!(
        loans(CAUTIOUS, &[UNCHECKED, "applicants.0.line.after=0d"])
            .together
            .lent,
        102
    );
}

#[test]
fn an_honest_customer_is_questioned_only_while_three_loans_are_running() {
    let honest = "applicants.0.repays=30d";
    assert_eq!(loans(CAUTIOUS, &[honest]).honest_asked, 1);
    assert_eq!(loans(CAUTIOUS, &[honest, UNCHECKED]).honest_asked, 0);
    assert_eq!(loans(CAUTIOUS, &["applicants.0.repays=5d"]).honest_asked, 0);
}

#[test]
fn a_drawdown_is_not_one_of_the_offers_that_are_compared() {
    assert_eq!(
        loans(CAUTIOUS, &["applicants.0.takes=1"]).together.lent,
        101
    );
    assert_eq!(loans(CAUTIOUS, &["applicants.0.lenders=4"]).alone.lent, 104);
}

/// A regular draws on three lines every 27 days, ten times on each.
fn regular(policy: &str, set: &[&str]) -> RegularTally {
    let habit = ["horizon=270d", "regulars.count=1", "regulars.every=27d"];
    loans(policy, &[&habit, set].concat()).regulars
}

#[test]
fn a_regular_needs_proof_for_every_drawdown_once_three_lines_are_in_use() {
    let expected = RegularTally {
        persons: 1,
        asked: 1,
        refused: 0,
        drawdowns: 30,
        proofs: 27,
    };
    assert_eq!(regular(CAUTIOUS, &[]), expected);
    assert_eq!(regular(CAUTIOUS, &["regulars.lines=2"]).proofs, 0);
    assert_eq!(regular(CAUTIOUS, &[UNCHECKED]).proofs, 0);
}

#[test]
fn a_regular_who_fails_a_proof_counts_as_refused() {
    let failing = regular(CAUTIOUS, &["review.confirms_false_ppm=1000000"]);
    assert_eq!((failing.asked, failing.refused), (1, 1));
}

#[test]
fn a_shorter_window_or_a_higher_threshold_spares_only_some_regulars() {
    let shorter = "policy.activity.2.within=21d";
    assert_eq!(regular(CAUTIOUS, &[shorter]).proofs, 0);
    let more_often = regular(CAUTIOUS, &[shorter, "regulars.every=18d"]);
    assert_eq!(more_often.proofs, more_often.drawdowns - 3);

    assert_eq!(regular(FAST, &[]).proofs, 0);
    assert_eq!(regular(FAST, &["regulars.lines=4"]).proofs, 36);
}

#[test]
fn each_lender_accepts_its_own_proof_until_it_is_too_old() {
    // Each of the three lenders would ask nine times, 27 days apart.
    for (validity, proofs) in [("26d", 27), ("28d", 15), ("56d", 9), ("270d", 3)] {
        let accepts = format!("platforms.accepts_proof_for={validity}");
        let tally = regular(CAUTIOUS, &[&accepts, "review.after=1h"]);
        assert_eq!(tally.proofs, proofs, "{validity}");
    }
}

#[test]
fn a_failed_proof_is_not_accepted_later() {
    let set = [
        "platforms.accepts_proof_for=56d",
        "applicants.0.line.drawdowns=5",
        "applicants.0.line.after=['6d','20d']",
    ];
    assert_eq!(loans(CAUTIOUS, &set).together.lent, 3);
}

#[test]
fn regulars_add_their_columns_and_change_nothing_for_other_people() {
    let without = row(&shipped("credit-lines", &[]));
    let with = row(&shipped("credit-lines", &["regulars.count=10"]));
    assert_eq!(without.value("regular_persons"), None);
    assert_eq!(value(&with, "regular_persons"), 10.0);
    assert_eq!(value(&with, "ring_lent"), value(&without, "ring_lent"));
    assert_eq!(
        value(&with, "honest_asked") - value(&with, "regular_asked"),
        value(&without, "honest_asked")
    );
}

#[test]
fn drawdowns_are_bounded_in_number_and_time() {
    for (setting, expected) in [
        (
            "applicants.0.line.after=61d",
            "the last drawdown within the horizon",
        ),
        ("applicants.0.line.drawdowns=65", "line.drawdowns: expected"),
        ("regulars={count=1,every='0s'}", "1 to 64 drawdowns"),
        ("regulars={count=1,every='22h'}", "1 to 64 drawdowns"),
        ("regulars={count=1,every='61d'}", "but it is 61d to 61d"),
        ("regulars={count=1,lines=5}", "regulars.lines: expected"),
    ] {
        let error = read(CAUTIOUS, &[setting]).expect_err(setting);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn the_cautious_sample_differs_from_fast_only_in_the_loans_of_30_days() {
    let [mut fast, cautious] = [FAST, CAUTIOUS].map(|text| {
        let scenario = read(text, &[]).expect("it is valid");
        scenario.policies.at(scenario.start).clone()
    });
    fast.activities
        .retain(|it| (it.kind, it.measure) != (ActivityKind::Granted, Measure::Observe));
    let monthly = fast
        .activities
        .iter_mut()
        .find(|it| it.within == Span::from_secs(30 * 86_400));
    monthly.expect("a rule for 30 days").lenders = 3;
    assert_eq!(fast, cautious);
}
