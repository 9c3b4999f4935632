//! Files of cases as people write them, and mistakes in them.

use interlock_record::Measure;
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::Perspective;

use super::file::{Case, Stage, read};
use super::outcome::outcome;

const FLAG: &str = r#"{"kind":"flag","id":"f1","issuer":"acme","subject":"p","reason":"OVERDUE","severity":"HIGH","confidence":100,"applied_measure":"LOCK","time":"2026-01-01T00:00:00Z"}"#;
const EXPECT: &str = r#"{"at":"2026-01-02T00:00:00Z","at_most":"REVIEW"}"#;

fn case(name: &str, evidence: &str, expect: &str) -> String {
    format!(
        "{{\"case\": \"{name}\",\n \"evidence\": [\n{evidence}],\n \"expect\": [\n{expect}]}}\n"
    )
}

fn one(text: &str) -> Case {
    let cases = read("c.jsonl", text, None).expect(text);
    cases.into_iter().next().expect("there is one")
}

fn errors(text: &str) -> String {
    read("c.jsonl", text, None).expect_err(text).to_string()
}

#[test]
fn mistakes_are_told_with_line_and_case() {
    let good = case("good", FLAG, EXPECT);
    let flag = |part: &str, instead: &str| {
        assert!(FLAG.contains(part), "{part}");
        case("late", &FLAG.replace(part, instead), EXPECT)
    };
    let expect = |expect: &str| case("late", FLAG, expect);
    let at = r#""at":"2026-01-02T00:00:00Z""#;
    for (text, expected) in [
        (
            flag("\"HIGH\"", "\"SEVERE\""),
            "9: case \"late\": \"severity\": expected one of LOW",
        ),
        (
            flag("\"kind\":\"flag\",", ""),
            "9: case \"late\": \"kind\": required, but not given",
        ),
        (
            case("late", "", EXPECT),
            "7: case \"late\": \"evidence\": expected at least one entry",
        ),
        (case("late", "3", EXPECT), "9: case \"late\": column 1: "),
        (
            expect(""),
            "7: case \"late\": \"expect\": expected at least one time",
        ),
        (
            expect(&format!("{{{at}}}")),
            "11: case \"late\": expected \"exactly\", or",
        ),
        (
            expect(&format!(
                "{{{at},\"exactly\":\"LOCK\",\"at_most\":\"LOCK\"}}"
            )),
            "11: case \"late\": expected \"exactly\", or",
        ),
        (
            expect(&format!(
                "{{{at},\"at_least\":\"LOCK\",\"at_most\":\"REVIEW\"}}"
            )),
            "11: case \"late\": expected \"at_least\" to be no more severe than \"at_most\", got LOCK and REVIEW",
        ),
        (
            expect(&format!("{{{at},\n\"at_most\":\"BAN\"}}")),
            "12: case \"late\": expected one of NONE",
        ),
        (
            expect("{\"at_most\":\"LOCK\"}"),
            "11: case \"late\": missing field `at`",
        ),
        (
            expect("{\"at\":\"2 January\"}"),
            "11: case \"late\": expected a time like 2026-01-01T00:00:00Z",
        ),
        (
            expect(&format!("{{{at},\"most\":\"LOCK\"}}")),
            "11: case \"late\": unknown field `most`, expected one of",
        ),
        (
            expect(&format!("{{{at},\"at_most\":\"LOCK\",\"as\":\"bolt\"}}")),
            "11: case \"late\": \"as\": expected a member, got \"bolt\"",
        ),
        (
            expect(&format!("{{{at},\"at_most\":\"LOCK\",\"subject\":\"q\"}}")),
            "11: case \"late\": \"subject\": expected one that the evidence names (p), got \"q\"",
        ),
        (
            good.clone(),
            "7: case \"good\": expected a unique name, but line 1 has the same one",
        ),
        (case(" ", FLAG, EXPECT), "7: \"case\": expected a name"),
        (
            FLAG.to_owned(),
            "7: unknown field `kind`, expected one of `case`",
        ),
        (
            "{\"case\": \"late\"}".to_owned(),
            "7: missing field `evidence`",
        ),
        (
            format!("[{}]", case("late", FLAG, EXPECT)),
            "7: expected one case after the other",
        ),
        (format!(",{good}"), "7: column 1: "),
        (
            case("late", FLAG, EXPECT).replace("]}", "]"),
            "7: the case that begins here has no end",
        ),
        (
            case("late", FLAG, EXPECT).replace("\"evidence\"", "“evidence”"),
            "8: column 2: expected a straight quote (\"), got “",
        ),
    ] {
        let errors = errors(&(good.clone() + "\n" + &text));
        assert!(
            errors.starts_with(&format!("c.jsonl:{expected}")),
            "{text}\n{errors}"
        );
    }
    assert!(errors("\n# nothing\n").starts_with("c.jsonl:1: expected at least one case"));
}

#[test]
fn all_mistakes_are_told_at_once() {
    let wrong = |name: &str| case(name, &FLAG.replace("HIGH", "high"), EXPECT);
    let errors = errors(&(wrong("one") + &case("two", FLAG, EXPECT) + &wrong("three")));
    assert_eq!(errors.lines().count(), 2, "{errors}");
    assert!(errors.contains("c.jsonl:13: case \"three\": "), "{errors}");
}

#[test]
fn comments_and_empty_lines_are_left_out_and_still_counted() {
    let text = format!(
        "\r\n# Late\r\n\r\n  // one\r\n{}",
        case("late", FLAG, EXPECT).replace('\n', "\r\n")
    );
    assert_eq!(one(&text).line, 5);
    let text = text.replace("\"at_most\":\"REVIEW\"", "\"at_most\":\"\"");
    assert!(
        errors(&text).starts_with("c.jsonl:9: "),
        "{}",
        errors(&text)
    );
}

#[test]
fn an_expectation_says_whose_measure_is_meant() {
    let other = FLAG.replace("\"f1\"", "\"f2\"").replace("\"p\"", "\"q\"");
    let expect = r#"{"at":"2026-01-02T00:00:00Z","exactly":"REVIEW","as":"acme","effective":true}"#;
    let named = expect.replace("{\"at\"", "{\"subject\":\"q\",\"at\"");
    let case = one(&case(
        "two",
        &format!("{FLAG},\n{other}"),
        &format!("{expect},\n{named}"),
    ));
    let subjects: Vec<&str> = case
        .expectations
        .iter()
        .map(|it| it.subject.as_str())
        .collect();
    assert_eq!(subjects, ["p", "q"]);
    let first = &case.expectations[0];
    assert_eq!(
        (first.least, first.most),
        (Measure::Review, Measure::Review)
    );
    assert_eq!(
        (first.view, first.stage),
        (
            Perspective::Member("acme".parse().expect("an id")),
            Stage::Effective
        )
    );
}

#[test]
fn what_is_repeated_has_times_and_ids_of_its_own() {
    let repeat = |repeat: &str| {
        let observed = "\"observed_at\":\"2025-12-31T00:00:00Z\"";
        FLAG.replace(
            "\"kind\"",
            &format!("\"repeat\":{repeat},{observed},\"kind\""),
        )
    };
    let case_of = |entry: &str| case("monthly", entry, EXPECT);
    let known = one(&case_of(&repeat("{\"every\":\"30d\",\"times\":3}")));
    let known = &known.subjects["p"];
    assert_eq!(known.ids.flags, ["f1", "f1/2", "f1/3"]);
    let times: Vec<String> = known
        .evidence
        .flags
        .iter()
        .map(|flag| format!("{} {}", flag.observed_at, flag.position.time))
        .collect();
    assert_eq!(
        times,
        [
            "2025-12-31T00:00:00Z 2026-01-01T00:00:00Z",
            "2026-01-30T00:00:00Z 2026-01-31T00:00:00Z",
            "2026-03-01T00:00:00Z 2026-03-02T00:00:00Z"
        ]
    );
    for wrong in [
        "{\"every\":\"30d\",\"times\":1}",
        "{\"every\":\"30d\",\"times\":1001}",
        "{\"every\":\"0d\",\"times\":3}",
        "{\"every\":\"monthly\",\"times\":3}",
        "{\"every\":\"30d\"}",
        "3",
    ] {
        let errors = errors(&case_of(&repeat(wrong)));
        assert!(
            errors.starts_with("c.jsonl:3: case \"monthly\": \"repeat\": "),
            "{errors}"
        );
    }
}

#[test]
fn a_case_that_fails_says_why() {
    let policy = "version = 2
        [reason.OVERDUE]
        points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
        max_life = \"180d\"
        ceiling = \"LOCK\"
        decay = [{ after = \"30d\", percent = 50 }]
        [[measure.REVIEW.rule]]
        points = 40
        [[measure.LOCK.rule]]
        points = 100
        issuers = 2
        [[activity]]
        kind = \"APPLIED\"
        within = \"7d\"
        lenders = 3
        measure = \"REDUCE_LIMIT\"";
    let policies = Schedule::constant(Policy::from_toml("p.toml", policy).expect("a good policy"));
    let explained = |expect: &str| {
        let case = one(&case("late", FLAG, expect));
        let outcome = outcome("c.jsonl", &case, &policies);
        let passed = outcome.passed;
        let lines = outcome.expect[0]
            .explanation
            .iter()
            .map(String::as_str)
            .collect::<Vec<_>>();
        (passed, lines.join("\n"))
    };
    let at = |day: &str, more: &str| format!("{{\"at\":\"2026-{day}T00:00:00Z\",{more}}}");
    let flag = "f1: OVERDUE HIGH of acme: 50 points, for measures up to LOCK";
    let faded = "f1: OVERDUE HIGH of acme: 25 points (50 x 50 % for age), for measures up to LOCK";
    for (expect, expected) in [
        (at("01-02", "\"exactly\":\"REVIEW\""), (true, String::new())),
        (
            at("01-02", "\"at_most\":\"OBSERVE\""),
            (false, format!("REVIEW takes 40 points: there are 50 points\n{flag}")),
        ),
        (
            at("01-02", "\"at_least\":\"FREEZE\""),
            (false, format!("LOCK takes 100 points, 2 witnesses: there are 50 points, 1 witness\n{flag}")),
        ),
        (
            at("01-02", "\"at_least\":\"REDUCE_LIMIT\""),
            (false, format!("REDUCE_LIMIT takes 3 lenders with APPLIED within 7d: there are 0\n{flag}")),
        ),
        (
            at("01-02", "\"at_least\":\"CLOSE\""),
            (false, format!("no rule of the policy brings CLOSE or more about\n{flag}")),
        ),
        (
            at("02-01", "\"at_least\":\"REVIEW\""),
            (false, format!("REVIEW takes 40 points: there are 25 points\n{faded}")),
        ),
        (
            at("01-01", "\"at_least\":\"REVIEW\",\"effective\":true"),
            (false, format!("REVIEW is announced, and not yet in force\nREVIEW takes 40 points: there are 50 points\n{flag}")),
        ),
        (
            at("08-01", "\"at_least\":\"REVIEW\""),
            (false, "REVIEW takes 40 points: there are 0 points\nf1: OVERDUE HIGH of acme: no points, too old".to_owned()),
        ),
    ] {
        assert_eq!(explained(&expect), expected, "{expect}");
    }
}
