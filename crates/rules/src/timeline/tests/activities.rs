//! Borrowing everywhere at once: lenders are counted, nobody is accused, and nothing is left behind.

use super::story::{POLICY, day, example};

/// Three lenders within two days make OBSERVE, four within three days REVIEW, two loans `REDUCE_LIMIT`.
const RULES: &str = r#"[[activity]]
kind = "APPLIED"
within = "2d"
lenders = 3
measure = "OBSERVE"
[[activity]]
kind = "APPLIED"
within = "3d"
lenders = 4
measure = "REVIEW"
[[activity]]
kind = "GRANTED"
within = "10d"
lenders = 2
measure = "REDUCE_LIMIT"
"#;

fn policy() -> String {
    POLICY.replace("version = 1", "version = 2") + RULES
}

fn check(cases: &[(&str, (&str, &str), &str, &str)]) {
    for (what, (part, instead), story, expected) in cases {
        assert!(policy().contains(part), "{part:?}");
        let policy = policy().replacen(part, instead, 1);
        assert_eq!(example(&policy, story).transitions(), *expected, "{what}");
    }
}

const AS_IT_IS: (&str, &str) = ("", "");
const THREE: &str =
    "1 acme activity a APPLIED\n 1.1 beta activity b APPLIED\n 1.2 ceto activity c APPLIED\n";

#[test]
fn lenders_are_counted_while_activities_are_young() {
    check(&[
        (
            "three lenders",
            AS_IT_IS,
            THREE,
            "1.2 OBSERVE a+b+c, 3 NONE a+b+c",
        ),
        (
            "a fourth within three days; of the milder rule nothing is told then",
            AS_IT_IS,
            "1 acme activity a APPLIED\n 1.1 beta activity b APPLIED\n 1.2 ceto activity c APPLIED\n 2 dora activity d APPLIED",
            "1.2 OBSERVE a+b+c, 2 REVIEW a+b+c+d, 4 NONE a+b+c+d",
        ),
        (
            "one lender is asked three times",
            AS_IT_IS,
            "1 acme activity a APPLIED\n 1.1 beta activity b APPLIED\n 1.2 acme activity c APPLIED",
            "",
        ),
        (
            "age counts from what was observed, not from when it was said",
            AS_IT_IS,
            "2 acme activity a APPLIED observed_at=1\n 2 beta activity b APPLIED\n 2 ceto activity c APPLIED",
            "2 OBSERVE a+b+c, 3 NONE a+b+c",
        ),
        (
            "loans are another thing",
            AS_IT_IS,
            "1 acme activity a GRANTED\n 1 beta activity b APPLIED\n 2 ceto activity c GRANTED\n 5 acme withdraw a",
            "2 REDUCE_LIMIT a+c, 5 NONE a+c",
        ),
    ]);
}

#[test]
fn groups_and_journeys_are_one_lender() {
    let grouped = (
        "exit_percent",
        "groups = [[\"acme\", \"beta\"]]\nexit_percent",
    );
    check(&[
        ("two members of a group", grouped, THREE, ""),
        (
            "one tap on a marketplace, and two lenders of its own choice",
            AS_IT_IS,
            "1 acme activity a APPLIED journey=tap\n 1 beta activity b APPLIED journey=tap\n 1 ceto activity c APPLIED journey=tap\n 1.5 dora activity d APPLIED\n 1.6 acme activity e APPLIED",
            "1.6 OBSERVE a+b+c+d+e, 3 NONE a+b+c+d+e",
        ),
    ]);
}

#[test]
fn who_is_not_trusted_and_what_is_too_weak_is_not_counted() {
    check(&[
        (
            "trust",
            ("exit_percent", "trust.acme = 0\nexit_percent"),
            THREE,
            "",
        ),
        (
            "trust",
            ("exit_percent", "trust.acme = 1\nexit_percent"),
            THREE,
            "1.2 OBSERVE a+b+c, 3 NONE a+b+c",
        ),
        (
            "a phone's ceiling is below the measure",
            (
                "exit_percent",
                "id_type.PHONE.ceiling = \"OBSERVE\"\nexit_percent",
            ),
            "1 acme activity a APPLIED id_type=PHONE\n 1 beta activity b APPLIED\n 1 ceto activity c APPLIED\n 1 dora activity d APPLIED",
            "1 OBSERVE a+b+c+d, 3 NONE a+b+c+d",
        ),
    ]);
}

#[test]
fn the_greater_of_flags_and_activities_is_announced() {
    check(&[
        (
            "flags go on as if there were no activity, and the two are not added up",
            AS_IT_IS,
            "1 acme activity a GRANTED\n 2 beta activity b GRANTED\n 3 acme flag f HIGH\n 4 beta flag g HIGH\n 6 acme withdraw f",
            "2 REDUCE_LIMIT a+b, 4 LOCK f+g, 6 REDUCE_LIMIT f, 11 REVIEW a+b, 34 NONE g",
        ),
        (
            "where both bring it about, both are named",
            AS_IT_IS,
            "1 dora activity d APPLIED\n 1 acme activity a APPLIED\n 1 beta activity b APPLIED\n 2 ceto activity c APPLIED\n 2 acme flag f MEDIUM expires_at=4",
            "1 OBSERVE a+b+d, 2 REVIEW a+b+d+f+c, 4 NONE a+b+d+f+c",
        ),
    ]);
}

#[test]
fn an_objection_is_settled_once_and_for_all() {
    let granted =
        |rest: &str| format!("1 acme activity a GRANTED\n 1 beta activity b GRANTED\n {rest}");
    for (what, rest, expected) in [
        (
            "it goes on counting meanwhile, and ends unanswered at the deadline",
            "3 ceto dispute d a",
            "8",
        ),
        (
            "upheld",
            "3 ceto dispute d a\n 4 acme resolve a UPHELD",
            "4",
        ),
        (
            "corrected",
            "3 ceto dispute d a\n 4 acme resolve a CORRECTED",
            "4",
        ),
        (
            "rejected, for good",
            "3 ceto dispute d a\n 4 acme resolve a REJECTED\n 5 ceto dispute e a",
            "11",
        ),
        (
            "the first answer counts",
            "3 ceto dispute d a\n 4 acme resolve a REJECTED\n 5 acme resolve a UPHELD",
            "11",
        ),
        (
            "at the deadline it is too late",
            "3 ceto dispute d a\n 8 acme resolve a REJECTED",
            "8",
        ),
        (
            "nobody else answers",
            "3 ceto dispute d a\n 4 beta resolve a UPHELD",
            "8",
        ),
        (
            "an answer before the objection is none",
            "2 acme resolve a UPHELD\n 3 ceto dispute d a",
            "8",
        ),
        (
            "the lender itself may note the objection",
            "3 acme dispute d a",
            "8",
        ),
    ] {
        let expected = format!("1 REDUCE_LIMIT a+b, {expected} NONE a+b");
        assert_eq!(
            example(&policy(), &granted(rest)).transitions(),
            expected,
            "{what}"
        );
    }
}

#[test]
fn a_receipt_that_names_only_activities_never_counts() {
    let counting = policy()
        .replace("exit_percent", "peer_receipts = \"count\"\nexit_percent")
        .replace("points = 100\nissuers = 2", "peer_permille = 1");
    for (story, expected) in [
        ("1 acme receipt LOCK", "1 LOCK "),
        ("1 acme activity a APPLIED\n 1 acme receipt LOCK for=a", ""),
    ] {
        assert_eq!(example(&counting, story).transitions(), expected, "{story}");
    }
}

#[test]
fn a_policy_counts_from_its_own_instant_on() {
    let story = "1 acme activity a GRANTED\n 2 beta activity b GRANTED";
    let switched = example(POLICY, story)
        .then("4", &policy())
        .then("6", POLICY);
    assert_eq!(switched.transitions(), "4 REDUCE_LIMIT a+b, 6 NONE a+b");
    assert_eq!(switched.timeline().until(day("4")), Some(day("6")));
}

#[test]
fn under_version_3_one_lender_reached_through_several_journeys_counts_once() {
    let story = "1 beta activity a APPLIED\n 1.1 acme activity b APPLIED journey=x
        1.2 acme activity c APPLIED journey=y\n 1.3 ceto activity d APPLIED";
    for (version, lenders, until, transitions) in [
        (
            "version = 2",
            4,
            "3.1",
            "1.2 OBSERVE a+b+c, 1.3 REVIEW a+b+c+d, 4 NONE a+b+c+d",
        ),
        ("version = 3", 3, "3", "1.3 OBSERVE a+b+c+d, 3 NONE a+b+c+d"),
    ] {
        let example = example(&policy().replace("version = 2", version), story);
        assert_eq!(example.transitions(), transitions);
        let shown = crate::timeline::explain(&example.setting(), &example.evidence, day("2"));
        assert_eq!(
            (shown.counts.lenders, shown.activities[0].until),
            (lenders, Some(day(until)))
        );
    }
}
