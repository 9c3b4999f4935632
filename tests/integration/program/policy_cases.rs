//! `interlock policy test`: the samples pass the cases that are shipped with them, and a policy that does harm does not.

use std::fs;

use serde_json::{Value, json};

use crate::program::run;

const CONFIG: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../node-config");
const SAMPLES: [&str; 4] = [
    "policy.toml",
    "policy-reviewed.toml",
    "policy-fast.toml",
    "policy-cautious.toml",
];

fn config(name: &str) -> String {
    format!("{CONFIG}/{name}")
}

#[test]
fn the_samples_are_sound_and_pass_their_cases() {
    for sample in SAMPLES {
        let policy = config(sample);
        run(&["policy", "check", "--deny-warnings", &policy]).ended(0);
        let tested = run(&[
            "policy",
            "test",
            "--policy",
            &policy,
            &config("cases.jsonl"),
        ]);
        assert!(tested.ended(0).ends_with(" cases passed\n"), "{tested:?}");
    }
}

#[test]
fn the_samples_are_in_the_program() {
    let listed = run(&["policy", "show"]);
    for (name, sample) in ["automatic", "reviewed", "fast", "cautious"]
        .into_iter()
        .zip(SAMPLES)
    {
        assert!(
            listed.ended(0).contains(&format!("\n{name} ")),
            "{listed:?}"
        );
        let file = fs::read_to_string(config(sample)).expect("it is shipped");
        assert_eq!(run(&["policy", "show", name]).ended(0), file);
    }
    run(&["policy", "show", "policy.toml"]).failed(2, "automatic, reviewed");
}

#[test]
fn a_policy_that_does_harm_fails_and_says_where() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let path = |name: &str| dir.path().join(name).display().to_string();
    let sample = fs::read_to_string(config(SAMPLES[0])).expect("it is shipped");
    let tablet = "[id_type.DEVICE]\nceiling = \"REVIEW\"";
    assert!(sample.contains(tablet), "{sample}");
    let harmful = sample.replace(tablet, "[id_type.DEVICE]\nceiling = \"LOCK\"");
    fs::write(path("harmful.toml"), harmful).expect("written");
    // As a text editor on Windows saves it.
    let cases = fs::read_to_string(config("cases.jsonl")).expect("it is shipped");
    fs::write(
        path("cases.jsonl"),
        format!("\u{feff}{}", cases.replace('\n', "\r\n")),
    )
    .expect("written");
    let words = [
        "policy",
        "test",
        "--policy",
        &path("harmful.toml"),
        &path("cases.jsonl"),
    ];
    let text = run(&words);
    let told = text.ended(1);
    let line = 1 + cases
        .lines()
        .position(|line| line.contains("a shop's tablet"))
        .expect("a case");
    for expected in [
        format!("cases.jsonl:{line}: a shop's tablet"),
        "expected at most REVIEW, got LOCK, since 2026-01-01T00:00:00Z because of f1 f2".to_owned(),
        "LOCK takes 120 points, 2 witnesses: there are 160 points, 2 witnesses".to_owned(),
        "cases.jsonl: 1 of ".to_owned(),
    ] {
        assert!(
            told.contains(&expected),
            "{expected:?} is missing from:\n{told}"
        );
    }
    let json = run(&[&words[..], &["-o", "json"]].concat());
    let outcomes = json
        .ended(1)
        .lines()
        .map(|line| serde_json::from_str(line).expect("JSON"));
    let failed: Vec<Value> = outcomes
        .filter(|outcome: &Value| outcome["passed"] == false)
        .collect();
    let [tablet] = &failed[..] else {
        panic!("{failed:?}")
    };
    assert_eq!(
        (&tablet["case"], &tablet["line"]),
        (&"a shop's tablet".into(), &line.into())
    );
    assert_eq!(tablet["expect"][0]["measure"], "LOCK");

    // From then on, the sample decides again.
    let later = format!("{}@2026-01-01T12:00:00Z", config(SAMPLES[0]));
    run(&[&words[..], &["--policy", &later]].concat()).ended(0);
}

#[test]
fn a_line_without_effect_and_a_retracted_flag_are_named() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let path = |name: &str| dir.path().join(name).display().to_string();
    let withdrawal = |issuer: &str| {
        json!({
            "kind": "withdraw", "target": "f1", "issuer": issuer, "cause": "ERROR",
            "time": "2026-01-02T00:00:00Z",
        })
    };
    let flag = json!({
        "kind": "flag", "id": "f1", "issuer": "acme", "subject": "p", "id_type": "DEVICE",
        "reason": "FRAUD_SUSPECTED", "severity": "HIGH", "confidence": 100,
        "applied_measure": "LOCK", "time": "2026-01-01T00:00:00Z",
    });
    let evidence = [flag, withdrawal("bolt"), withdrawal("acme")];
    let expect = json!([{"at": "2026-01-03T00:00:00Z", "at_least": "LOCK"}]);
    let case = json!({"case": "withdrawn", "evidence": evidence, "expect": expect});
    fs::write(path("cases"), case.to_string()).expect("it is writable");
    fs::write(
        path("evidence"),
        evidence.map(|it| it.to_string()).join("\n"),
    )
    .expect("it is writable");
    let eval = ["eval", "--evidence", &path("evidence")];
    let test = ["test", &path("cases")];
    for (command, expected) in [
        (&eval[..], "this line has no effect"),
        (&test, "this has no effect"),
        (&test, "no points, retracted"),
    ] {
        let policy = config(SAMPLES[0]);
        let words = [&["policy"], command, &["--policy", &policy]].concat();
        let read = run(&words);
        assert!(
            read.stdout.contains(expected) || read.stderr.contains(expected),
            "{read:?}"
        );
    }
}

#[test]
fn what_cannot_be_tested_is_no_failed_case() {
    let (policy, cases) = (config(SAMPLES[0]), config("cases.jsonl"));
    run(&["policy", "test", &cases]).failed(2, "--policy");
    run(&["policy", "test", "--policy", &policy]).failed(2, "<FILE>");
    run(&[
        "policy",
        "test",
        "--policy",
        &policy,
        &config("absent.jsonl"),
    ])
    .failed(3, "absent.jsonl");
    run(&["policy", "test", "--policy", &policy, &policy]).failed(3, "policy.toml:");
}

#[test]
fn the_manual_has_the_number_of_cases() {
    let tested = run(&[
        "policy",
        "test",
        "--policy",
        &config(SAMPLES[0]),
        &config("cases.jsonl"),
    ]);
    let count = tested.ended(0).rsplit(' ').nth(2).expect("a number");
    let page = include_str!("../../../docs/guides/policy.md");
    assert!(
        page.contains(&format!("has {count} ordinary cases")),
        "there are {count}"
    );
}

/// Each table of a policy with its required keys. `?` marks the place for an unknown key.
const TABLES: [&str; 9] = [
    "?",
    "id_type.PHONE = { ceiling = 'LOCK', ? }",
    "reason.OTHER = { points = { POINTS }, max_life = '1d', ceiling = 'LOCK', ? }",
    "reason.OTHER.points = { POINTS, ? }",
    "[reason.OTHER]\npoints = { POINTS }\nmax_life = '1d'\nceiling = 'LOCK'\n\
     decay = [{ after = '1h', percent = 1, ? }]",
    "measure.LOCK = { ? }",
    "measure.LOCK.rule = [{ points = 1, ? }]",
    "activity = [{ kind = 'APPLIED', within = '1d', lenders = 2, measure = 'REVIEW', ? }]",
    "cure.REPAID = { reasons = [], scope = 'own', percent = 0, ? }",
];

#[test]
fn the_reference_lists_every_policy_key() {
    let page = include_str!("../../../docs/guides/policy.md");
    let section = page
        .split("\n## ")
        .find(|it| it.starts_with("Keys\n"))
        .expect("a Keys section");
    let code_spans = section.split('`').skip(1).step_by(2);
    let documented: Vec<&str> = code_spans
        .flat_map(|span| span.split(['.', '[', ']']))
        .collect();
    let dir = tempfile::tempdir().expect("a temporary directory");
    let path = dir.path().join("policy.toml").display().to_string();
    for table in TABLES {
        let table = table
            .replace("POINTS", "LOW = 1, MEDIUM = 1, HIGH = 1, CRITICAL = 1")
            .replace('?', "unknown = 1");
        fs::write(&path, format!("version = 2\n{table}\n")).expect("the directory is writable");
        let checked = run(&["policy", "check", &path]);
        let Some((_, keys)) = checked.stderr.split_once("unknown key, expected one of ") else {
            panic!("{table}: {checked:?}")
        };
        for key in keys.trim_end().split(", ") {
            assert!(
                documented.contains(&key),
                "docs/guides/policy.md does not list {key}"
            );
        }
    }
}
