//! Mistakes in scenario files are told with file, line and what was expected.

use std::collections::BTreeSet;

use interlock_sim::cascade::{Play, Scenario, Shipped};

use crate::cascade::settings;

const GOOD: &str = r#"version = 1
name = "small"
horizon = "30d"
policy = "policy.toml"

[platforms]
count = 3

[borrowers]
count = 10
lenders = [{ count = 1, weight = 1 }]

[[cause]]
name = "error"
share_ppm = 1_000_000
onset = ["0d", "5d"]
seers = "lenders"
reason = "OTHER"
stages = [{ severity = "LOW", applied = "LOCK", deserves = "NONE" }]
"#;

const POLICY: &str = r#"version = 1
[reason.OTHER]
points = { LOW = 10, MEDIUM = 20, HIGH = 30, CRITICAL = 40 }
max_life = "10d"
ceiling = "LOCK"
[[measure.LOCK.rule]]
points = 10
"#;

/// What is replaced in `GOOD`, by what, and what is said of it.
const MISTAKES: &[(&str, &str, &str)] = &[
    (
        "version = 1",
        "version = 2",
        "small.toml:1: version: expected a whole number from 1 to 1",
    ),
    (
        "horizon = \"30d\"",
        "horizon = \"30 days\"",
        "small.toml:3: horizon: expected a duration",
    ),
    (
        "horizon = \"30d\"",
        "horizon = \"0s\"",
        "small.toml:3: horizon: expected a duration of at least 1s",
    ),
    (
        "policy.toml",
        "other.toml",
        "small.toml:4: policy: cannot read other.toml",
    ),
    (
        "count = 3",
        "count = 0",
        "small.toml:7: platforms.count: expected a whole number from 1 to 1024, got 0",
    ),
    (
        "count = 3",
        "count = 1025",
        "small.toml:7: platforms.count: expected",
    ),
    (
        "count = 3",
        "count = 3\nfollows = \"some\"",
        "small.toml:8: platforms.follows: expected \"everyone\"",
    ),
    (
        "count = 3",
        "count = 3\nfollows = { graph = \"small-world\", degree = 1, rewired_ppm = 0 }",
        "small.toml:8: platforms.follows.degree: expected",
    ),
    (
        "count = 3",
        "count = 3\nfollows = { graph = \"file\", file = \"edges.csv\" }",
        "small.toml:8: platforms.follows.file: expected a graph of platforms p1 to p3, got \"p9\"",
    ),
    ("count = 3", "cuont = 3", "platforms.count: required"),
    (
        "count = 3",
        "count = 3\nflags = 1",
        "small.toml:8: platforms.flags: unknown key",
    ),
    (
        "[borrowers]",
        "[[delays.of]]\nmembers = [\"p1\"]\n[[delays.of]]\nmembers = [\"p2\", \"p1\"]\n[borrowers]",
        "small.toml:12: delays.of[1].members[1]: expected each platform in one group only",
    ),
    (
        "[borrowers]",
        "[[delays.of]]\nreact = \"1h\"\n[borrowers]",
        "delays.of[0]: expected either count or members",
    ),
    (
        "[borrowers]",
        "[[delays.of]]\ncount = 3\n[[delays.of]]\ncount = 1\n[borrowers]",
        "small.toml:12: delays.of[1].count: expected fewer platforms: earlier groups have taken",
    ),
    (
        "[borrowers]",
        "[[delays.of]]\ncount = 1\nreakt = \"1h\"\n[borrowers]",
        "small.toml:11: delays.of[0].reakt: unknown key",
    ),
    (
        "count = 10",
        "count = 100_000_001",
        "small.toml:10: borrowers.count: expected",
    ),
    (
        "{ count = 1, weight = 1 }",
        "{ count = 4, weight = 1 }",
        "small.toml:11: borrowers.lenders[0].count: expected a whole number from 1 to 3",
    ),
    (
        "{ count = 1, weight = 1 }",
        "",
        "small.toml:11: borrowers.lenders: expected at least one",
    ),
    (
        "name = \"error\"",
        "name = \"an error\"",
        "small.toml:14: cause[0].name: expected a name",
    ),
    (
        "share_ppm = 1_000_000",
        "share_ppm = 1_000_001",
        "small.toml:15: cause[0].share_ppm: expected a whole number from 0 to 1000000",
    ),
    (
        "[\"0d\", \"5d\"]",
        "[\"5d\", \"0d\"]",
        "small.toml:16: cause[0].onset[1]: expected at least 5d",
    ),
    (
        "[\"0d\", \"5d\"]",
        "5",
        "small.toml:16: cause[0].onset: expected a duration like",
    ),
    (
        "seers = \"lenders\"",
        "seers = \"p4\"",
        "small.toml:17: cause[0].seers: expected a platform from p1 to p3",
    ),
    (
        "reason = \"OTHER\"",
        "reason = \"LATE\"",
        "small.toml:18: cause[0].reason: expected one of OVERDUE",
    ),
    (
        "deserves = \"NONE\" }]",
        "deserves = \"NONE\" }, { severity = \"LOW\", applied = \"LOCK\", deserves = \"NONE\" }]",
        "small.toml:19: cause[0].stages[1]: expected `after` to rise",
    ),
    (
        "seers = \"lenders\"",
        "seers = \"lenders\"\nepisodes = 2",
        "every: required above 0s",
    ),
    (
        "seers = \"lenders\"",
        "seers = \"lenders\"\nepisodes = [1, 65]",
        "small.toml:18: cause[0].episodes[1]: expected a whole number from 1 to 64",
    ),
];

fn read(text: &str, sets: &[&str]) -> Result<Scenario, String> {
    let load = |name: &str, _: usize| match name {
        "policy.toml" => Ok(POLICY.to_owned()),
        "edges.csv" => Ok("p1,p2\np2,p9\n".to_owned()),
        "loans.csv" => Ok("p1 ann\np2 ann\np3 bob\np1 carl\n".to_owned()),
        "wrong.csv" => Ok("p1 ann\nann p2\n".to_owned()),
        other => Err(format!("cannot read {other}")),
    };
    Scenario::parse("small.toml", text, &settings(sets), &load).map_err(|error| error.to_string())
}

/// `GOOD` with `from` replaced.
fn mistake(from: &str, to: &str) -> String {
    assert!(GOOD.contains(from), "{from}");
    read(&GOOD.replace(from, to), &[]).expect_err(to)
}

#[test]
fn a_mistake_is_told_with_its_place() {
    read(GOOD, &[]).expect("it is good");
    for (from, to, expected) in MISTAKES {
        let found = mistake(from, to);
        assert!(found.starts_with("small.toml:"), "{found}");
        assert!(
            found.contains(expected),
            "expected {expected:?} in {found:?}"
        );
    }
    let twice = format!(
        "{GOOD}{}",
        &GOOD[GOOD.find("[[cause]]").expect("a cause")..]
    );
    let found = read(&twice, &[]).expect_err("twice");
    assert!(
        found.contains("small.toml:20") && found.contains("different names"),
        "{found}"
    );
}

#[test]
fn a_mistake_in_the_policy_is_told_with_its_own_place() {
    let load = |_: &str, _: usize| Ok(POLICY.replace("10d", "ten days"));
    let error = Scenario::parse("small.toml", GOOD, &[], &load).expect_err("a bad policy");
    assert!(error.to_string().starts_with("policy.toml:4: "), "{error}");
}

#[test]
fn statements_about_one_borrower_are_bounded() {
    // 8 statements a flag, so that 64 episodes x 16 stages x 8 make 8,192 a seer.
    let stages: Vec<String> = (0..16)
        .map(|day| {
            format!("{{ after = \"{day}d\", severity = \"LOW\", applied = \"LOCK\", deserves = \"NONE\" }}")
        })
        .collect();
    let many = |platforms: u64| {
        let text = GOOD
            .replace(
                "stages = [{ severity = \"LOW\", applied = \"LOCK\", deserves = \"NONE\" }]",
                &format!("stages = [{}]", stages.join(", ")),
            )
            .replace(
                "seers = \"lenders\"",
                "seers = \"platforms\"\nepisodes = 64\nevery = \"20d\"",
            )
            .replace("count = 3", &format!("count = {platforms}"));
        read(&text, &[])
    };
    assert!(many(7).is_ok(), "below");
    assert!(many(8).is_ok(), "at");
    let above = many(9).expect_err("above");
    assert!(
        above.contains("at most 65536 statements about one borrower, got 73728"),
        "{above}"
    );
}

#[test]
fn settings_take_the_place_of_values() {
    let count = |sets: &[&str]| read(GOOD, sets).map(|scenario| scenario.borrowers.count);
    assert_eq!(count(&["borrowers.count=7"]), Ok(7));
    let scenario = read(GOOD, &["cause.error.share_ppm=5", "cause.0.expires=2d"]).expect("good");
    assert_eq!(scenario.causes[0].share_ppm, 5);
    assert!(scenario.causes[0].expires.is_some());
    let policy = |sets: &[&str]| read(GOOD, sets).map(|scenario| scenario.policies);
    let changed = policy(&[
        "policy.measure.LOCK.rule.0.issuers=2",
        "policy.issuer_cap=7",
    ]);
    let policies = changed.expect("good");
    let policy = policies.at(interlock_record::Time::MIN);
    assert_eq!(policy.issuer_cap, 7);
    assert_eq!(
        policy.rules_of(interlock_record::Measure::Lock)[0].issuers,
        2
    );
    for (set, expected) in [
        ("borrowers.cuont=7", "borrowers.cuont: unknown key"),
        (
            "cause.other.share_ppm=1",
            "expected one of the 1 entries of cause, got \"other\"",
        ),
        (
            "cause.1.share_ppm=1",
            "expected one of the 1 entries of cause",
        ),
        ("no.such.key=1", "expected a key of the file, got \"no\""),
        (
            "borrowers.count.more=1",
            "expected borrowers.count to be a table or a list",
        ),
        ("borrowers.lenders.0.count=1", "give the whole list"),
        ("policy.nothing=1", "nothing: unknown key"),
        (
            "borrowers.count=many",
            "borrowers.count: expected a whole number",
        ),
    ] {
        let error = read(GOOD, &[set]).expect_err(set);
        assert!(
            error.contains(expected),
            "{set}: expected {expected:?} in {error:?}"
        );
    }
    assert!(
        "novalue"
            .parse::<interlock_sim::cascade::scenario::Setting>()
            .is_err()
    );
    assert!(
        "a..b=1"
            .parse::<interlock_sim::cascade::scenario::Setting>()
            .is_err()
    );
}

#[test]
fn who_lends_to_whom_can_be_given() {
    let with = |file: &str| {
        let loans = format!("loans = {file:?}");
        let lenders = "count = 10\nlenders = [{ count = 1, weight = 1 }]";
        read(&GOOD.replace(lenders, &loans), &[])
    };
    let scenario = with("loans.csv").expect("good");
    assert_eq!(scenario.borrowers.count, 3);
    // Every lender flags: ann has two, bob and carl have one each.
    let play = Play::of(&scenario, 1).expect("a world");
    let flags: BTreeSet<(u32, u32)> = play
        .lines
        .iter()
        .map(|line| (line.id.0[27].into(), line.platform))
        .collect();
    assert_eq!(flags, BTreeSet::from([(0, 0), (0, 1), (1, 2), (2, 0)]));
    let error = with("wrong.csv").expect_err("the wrong way round");
    let expected = "small.toml:10: borrowers.loans: expected loans from platforms p1 to p3 to borrowers, got one from \"ann\" to \"p2\"";
    assert_eq!(error, expected);
}

#[test]
fn shipped_scenarios_are_found_by_their_name() {
    assert!(Shipped::named("herding").is_some());
    assert!(Shipped::named("herdin").is_none());
}
