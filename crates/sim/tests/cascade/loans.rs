//! People who ask many lenders for money: what lenders give them with and without a consortium.

use interlock_sim::cascade::output::{Row, read_rows, write_header, write_lent, write_rows};
use interlock_sim::cascade::{Play, Scenario, Topic};

use crate::cascade::{row, runs, settings, shipped, value};

const SCENARIO: &str = r#"version = 1
name = "evening"
horizon = "2d"
policy = "policy.toml"
platforms = { count = 10 }
delays = { gossip = "1s" }

[[applicants]]
name = "ring"
count = 4
onset = "19h"
lenders = 10
within = "2h"
amount = 100
repays = "never"

[[applicants]]
name = "people"
count = 300
onset = ["0h", "20h"]
lenders = [1, 4]
within = ["0s", "4h"]
amount = [10, 90]
takes = 1
repays = "30d"
"#;

/// An `[[activity]]` rule.
fn rule(kind: &str, within: &str, lenders: u64, measure: &str) -> String {
    format!(
        "[[activity]]\nkind = \"{kind}\"\nwithin = \"{within}\"\nlenders = {lenders}\nmeasure = \"{measure}\"\n"
    )
}

fn read(text: &str, rules: &str, sets: &[&str]) -> Result<Scenario, String> {
    let load = |_: &str, _: usize| Ok(format!("version = 2\n{rules}"));
    Scenario::parse("evening.toml", text, &settings(sets), &load).map_err(|error| error.to_string())
}

fn evening(rules: &str, sets: &[&str]) -> Scenario {
    read(SCENARIO, rules, sets).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn a_mistake_in_applicants_is_told_with_its_place() {
    for (from, to, expected) in [
        (
            "count = 4",
            "count = -1",
            "evening.toml:10: applicants[0].count: expected a whole number",
        ),
        (
            "lenders = 10",
            "lenders = 11",
            "evening.toml:12: applicants[0].lenders: expected",
        ),
        (
            "lenders = [1, 4]",
            "lenders = []",
            "evening.toml:21: applicants[1].lenders: expected",
        ),
        (
            "lenders = [1, 4]",
            "lenders = [{ count = 0, weight = 1 }]",
            "evening.toml:21: applicants[1].lenders[0].count: expected a whole number from 1 to 10",
        ),
        (
            "amount = 100",
            "amount = 0",
            "evening.toml:14: applicants[0].amount: expected",
        ),
        ("repays = \"never\"", "", "applicants[0].repays: required"),
        (
            "repays = \"never\"",
            "repays = \"soon\"",
            "evening.toml:15: applicants[0].repays: expected \"never\", a duration",
        ),
        (
            "repays = \"30d\"",
            "repays = \"0s\"",
            "evening.toml:25: applicants[1].repays: expected",
        ),
        (
            "takes = 1",
            "takes = 0",
            "evening.toml:24: applicants[1].takes: expected",
        ),
        (
            "count = 10 }",
            "count = 10, checks_payout = 1 }",
            "checks_payout: expected true or false",
        ),
        (
            "takes = 1",
            "take = 1",
            "evening.toml:24: applicants[1].take: unknown key",
        ),
        (
            "within = \"2h\"",
            "within = \"2d\"",
            "evening.toml:8: applicants[0]: expected the last application within the horizon of 2d",
        ),
        (
            "\"people\"",
            "\"ring\"",
            "expected applicants with different names, \"ring\" is there",
        ),
        (
            "gossip = \"1s\"",
            "react = \"1s\"",
            "evening.toml:6: delays.react: unknown key",
        ),
        (
            "count = 10 }",
            "count = 10, follows = \"nobody\" }",
            "platforms.follows: unknown key",
        ),
        (
            "horizon = \"2d\"",
            "horizon = \"2d\"\nwatch = \"LOCK\"",
            "evening.toml:4: watch: unknown",
        ),
        (
            "horizon = \"2d\"",
            "horizon = \"2d\"\nborrowers = { count = 1 }",
            "evening.toml:4: borrowers: expected none of these beside applicants",
        ),
    ] {
        assert!(SCENARIO.contains(from), "{from}");
        let found = read(&SCENARIO.replacen(from, to, 1), "", &[]).expect_err(to);
        assert!(
            found.starts_with("evening.toml:") && found.contains(expected),
            "{found}"
        );
    }
    let nobody = ["applicants.ring.count=0", "applicants.people.count=0"];
    let found = read(SCENARIO, "", &nobody).expect_err("nobody");
    assert!(
        found.contains("expected 1 to 100000000 people in all, got 0"),
        "{found}"
    );
}

#[test]
fn without_activity_rules_both_worlds_lend_the_same() {
    for seed in 0..20 {
        let scenario = evening("", &["applicants.ring.takes=[1,10]"]);
        let loans = &runs(&scenario, seed, 1, 1)[0].tally.loans;
        assert_eq!(loans.alone, loans.together);
        assert!(loans.minutes.values().all(|lent| lent[0] == lent[1]));
        assert!(loans.alone.lent > 0);
        let untouched = loans.honest_asked + loans.honest_refused + loans.honest_without;
        assert_eq!(untouched, 0);
    }
}

#[test]
fn lenders_stop_where_the_rule_says() {
    // The third lender hears of two others, an application with its own counted.
    let applied = rule("APPLIED", "1d", 3, "REDUCE_LIMIT");
    let row_of = |rules: &str, sets: &[&str]| row(&evening(rules, sets));
    let stopped = row_of(&applied, &["applicants.people.count=0"]);
    assert_eq!(value(&stopped, "ring_lent_alone"), 4.0 * 1_000.0);
    assert_eq!(value(&stopped, "ring_lent"), 4.0 * 200.0);
    assert_eq!(value(&stopped, "ring_unrefused"), 4.0 * 200.0);
    assert_eq!(value(&stopped, "ring_prevented"), 800.0);
    // Loans count once they are made: the third lender is the first to hear of two.
    let granted = rule("GRANTED", "1d", 2, "REDUCE_LIMIT");
    assert_eq!(value(&row_of(&granted, &[]), "ring_lent"), 4.0 * 200.0);
    // Half of what was asked for is lent where the limit is reduced.
    let half = row_of(&applied, &["platforms.reduced_ppm=500000"]);
    assert_eq!(value(&half, "ring_lent"), 4.0 * (200.0 + 8.0 * 50.0));
    // A question stops those whom it is meant for, and holds up nobody else for good.
    let question = row_of(&rule("APPLIED", "1d", 3, "REVIEW"), &[]);
    assert_eq!(value(&question, "ring_lent"), 4.0 * 200.0);
    assert!(value(&question, "honest_asked") > 50.0);
    assert_eq!(value(&question, "honest_refused"), 0.0);
    assert_eq!(value(&question, "honest_without_loan"), 0.0);
}

#[test]
fn a_ring_that_is_faster_than_gossip_or_slower_than_the_rule_is_not_caught() {
    let lent = |sets: &[&str]| {
        let rules = rule("APPLIED", "10m", 2, "REDUCE_LIMIT");
        value(&row(&evening(&rules, sets)), "ring_lent")
    };
    assert_eq!(lent(&["applicants.ring.within=1m"]), 4.0 * 100.0);
    assert_eq!(
        lent(&["applicants.ring.within=1m", "delays.gossip=2m"]),
        4.0 * 1_000.0
    );
    // Two applications, an hour apart.
    let slow = ["applicants.ring.lenders=2", "applicants.ring.within=1h"];
    assert_eq!(lent(&slow), 4.0 * 200.0);
}

#[test]
fn a_second_check_stops_whoever_collects_offers_first() {
    let rules = rule("GRANTED", "1d", 2, "REDUCE_LIMIT");
    let lent = |sets: &[&str]| {
        let collects = ["applicants.ring.takes=9", "applicants.people.takes=1"];
        row(&evening(&rules, &[&collects, sets].concat()))
    };
    let once = lent(&[]);
    assert_eq!(value(&once, "ring_lent"), value(&once, "ring_lent_alone"));
    let twice = lent(&["platforms.checks_payout=true"]);
    assert_eq!(value(&twice, "ring_lent_alone"), 4.0 * 900.0);
    assert_eq!(value(&twice, "ring_lent"), 4.0 * 200.0);
    assert_eq!(value(&twice, "honest_refused"), 0.0, "they take one loan");
    // What was offered less once is not made less again.
    let rules = rule("APPLIED", "1d", 3, "REDUCE_LIMIT");
    let sets = ["applicants.ring.takes=9", "platforms.checks_payout=true"];
    let half = evening(
        &rules,
        &[&sets[..], &["platforms.reduced_ppm=500000"]].concat(),
    );
    assert_eq!(value(&row(&half), "ring_lent"), 4.0 * 9.0 * 50.0);
}

#[test]
fn whoever_asks_fewer_lenders_than_the_rule_says_is_asked_nothing() {
    for seed in 0..10 {
        for lenders in 2..=6 {
            let rules = rule("APPLIED", "60d", lenders, "REVIEW");
            let asks = format!("applicants.people.lenders=[1,{}]", lenders - 1);
            let scenario = evening(&rules, &[&asks]);
            assert_eq!(
                runs(&scenario, seed, 1, 1)[0].tally.loans.honest_asked,
                0,
                "{lenders}"
            );
            let asks = format!("applicants.people.lenders={lenders}");
            let scenario = evening(&rules, &[&asks, "applicants.people.within=1h"]);
            let asked = runs(&scenario, seed, 1, 1)[0].tally.loans.honest_asked;
            // Two applications may be made within the second that gossip takes.
            assert!((290..=300).contains(&asked), "{lenders}: {asked}");
        }
    }
}

#[test]
fn a_marketplace_that_names_its_journeys_is_one_lender() {
    let rules = rule("APPLIED", "1d", 2, "REVIEW");
    let asked = |ppm: &str| {
        let journeys = format!("applicants.people.marketplace_ppm={ppm}");
        value(&row(&evening(&rules, &[&journeys])), "honest_asked")
    };
    assert_eq!(asked("1000000"), 0.0);
    assert!(asked("0") > 150.0);
}

#[test]
fn the_other_groups_change_nothing_for_a_ring() {
    let rules = rule("GRANTED", "1d", 2, "REVIEW");
    let lent = |sets: &[&str]| {
        runs(&evening(&rules, sets), 5, 1, 1)[0]
            .tally
            .loans
            .minutes
            .clone()
    };
    assert_eq!(lent(&[]), lent(&["applicants.people.count=7"]));
}

#[test]
fn one_thread_and_many_lend_the_same() {
    let scenario = shipped("stacking-ring", &[]);
    let bytes = |jobs: usize| {
        let mut bytes = Vec::new();
        for run in runs(&scenario, 3, 2, jobs) {
            write_rows(&[Row::of(&scenario, &[], &run)], &mut bytes).expect("written");
            write_lent(&run, &mut bytes).expect("written");
            bytes.extend(run.log.map_or_default(|log| log.text.into_bytes()));
        }
        bytes
    };
    let one = bytes(1);
    assert!(one.len() > 1_000_000, "the first run is logged");
    for jobs in [2, 7] {
        assert!(bytes(jobs) == one, "{jobs} threads");
    }
}

#[test]
fn rows_about_loans_have_their_own_columns() {
    let scenario = evening("", &[]);
    let rows = vec![row(&scenario)];
    assert_eq!(rows[0].topic, Topic::Loans);
    assert_eq!(rows[0].value("locks_true"), None);
    let mut csv = Vec::new();
    write_header(&rows[0].columns, &[], &mut csv).expect("written");
    write_rows(&rows, &mut csv).expect("written");
    assert_eq!(read_rows(csv.as_slice()).expect("good rows"), rows);
}

#[cfg(feature = "plots")]
#[test]
fn the_picture_says_what_was_lent_and_whom_it_cost() {
    use interlock_sim::cascade::output::LENT_HEADER;
    use interlock_sim::cascade::points;
    use interlock_sim::plot::money_lent;

    let scenario = evening(&rule("APPLIED", "1d", 3, "REDUCE_LIMIT"), &[]);
    let run = &runs(&scenario, 1, 1, 1)[0];
    let mut lent = format!("{LENT_HEADER}\n").into_bytes();
    write_lent(run, &mut lent).expect("written");
    let lent = String::from_utf8(lent).expect("text");
    let points = points(&[Row::of(&scenario, &[], run)]);
    let svg = money_lent(&lent, &points).expect("drawn");
    let refused = format!("{} were refused", run.tally.loans.honest_refused);
    for text in [
        "to 4 people",
        "4,000",
        "800",
        "3,200 less",
        "(80 %)",
        "the 300 people",
        &refused,
    ] {
        assert!(svg.contains(text), "{text}");
    }
    assert!(money_lent("run,time\n0,now\n", &points).is_err());
    assert!(money_lent(LENT_HEADER, &points).is_err());
}

#[test]
fn real_nodes_do_not_play_applicants() {
    let error = Play::of(&evening("", &[]), 1)
        .expect_err("refused")
        .to_string();
    assert!(
        error.contains("expected a scenario without `applicants`"),
        "{error}"
    );
}

#[test]
fn the_sample_policy_prevents_much_of_the_loss_and_asks_few() {
    let plain = row(&shipped("stacking-ring", &[]));
    assert!(value(&plain, "ring_prevented") > 400.0);
    assert!(value(&plain, "honest_asked_share") < 30.0);
    assert!(value(&plain, "honest_refused_share") < 2.0);
    assert_eq!(value(&plain, "honest_without_loan"), 0.0);

    let without_journeys = ["applicants.marketplace.marketplace_ppm=0"];
    let nameless = row(&shipped("stacking-ring", &without_journeys));
    assert!(value(&nameless, "honest_asked") > 4.0 * value(&plain, "honest_asked"));
}

#[test]
fn a_ring_that_takes_its_time_evades_a_short_window() {
    let rules = rule("GRANTED", "6h", 2, "REDUCE_LIMIT");
    let prevented = |sets: &[&str]| value(&row(&evening(&rules, sets)), "ring_prevented");
    let slow = ["horizon=9d", "applicants.ring.within=7d"];
    assert!(prevented(&slow) < prevented(&[]));
}
