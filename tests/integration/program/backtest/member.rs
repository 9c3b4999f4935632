//! `--member`: acting alone beside sharing.

use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{LOANS, backtest, directory, evidence, with_lists};

/// For bad loans warned of, and good borrowers troubled and questioned: all loans, and how many
/// count alone, with sharing, and only with sharing.
fn figures(directory: &TempDir, arguments: &str) -> [[u64; 4]; 3] {
    let done = backtest(directory, &format!("{arguments} -o json"));
    let result: Value = serde_json::from_str(done.ended(0)).expect("JSON");
    ["bad_warned", "good_troubled", "good_questioned"].map(|figure| {
        ["of", "alone", "sharing", "only_sharing"]
            .map(|it| result["member"][figure][it].as_u64().expect("a count"))
    })
}

/// Its id is the issuer's name followed by the subject's.
fn flag(issuer: &str, subject: &str, severity: &str) -> Value {
    json!({"kind": "flag", "id": format!("{issuer}-{subject}"), "issuer": issuer, "subject": subject,
           "reason": "OVERDUE", "severity": severity, "confidence": 100, "applied_measure": "LOCK"})
}

/// The lines are dated one per day, from 1 January. Everyone applies on the 20th.
fn files(lines: &[Value], loans: &[(&str, &str)]) -> TempDir {
    let dated = lines.iter().cloned().zip(1..).map(|(mut line, day)| {
        line["time"] = json!(format!("2026-01-{day:02}T00:00:00Z"));
        line.to_string()
    });
    let rows = loans
        .iter()
        .map(|(subject, outcome)| format!("{subject},2026-01-20,1,{outcome}"));
    let loans = format!(
        "subject,applied_at,amount,outcome\n{}\n",
        rows.collect::<Vec<_>>().join("\n")
    );
    directory(&[
        ("e.jsonl", &dated.collect::<Vec<_>>().join("\n")),
        ("loans.csv", &loans),
    ])
}

#[test]
fn a_warning_is_a_gain_only_if_the_member_would_not_have_had_it() {
    let lines = [
        flag("acme", "own", "HIGH"),
        flag("bolt", "other", "HIGH"),
        flag("acme", "sum", "MEDIUM"),
        flag("bolt", "sum", "MEDIUM"),
        flag("acme", "frozen", "HIGH"),
        flag("bolt", "frozen", "HIGH"),
        flag("bolt", "asked", "HIGH"),
        flag("bolt", "observed", "MEDIUM"),
    ];
    let bad = ["own", "other", "sum", "unseen"].map(|it| (it, "bad"));
    let good = ["frozen", "asked", "observed", "clean"].map(|it| (it, "good"));
    let directory = files(&lines, &[bad, good].concat());
    let of = |member| figures(&directory, &format!("--evidence e.jsonl --member {member}"));
    assert_eq!(of("acme"), [[4, 1, 3, 2], [4, 1, 2, 1], [4, 1, 1, 1]]);
    assert_eq!(of("bolt"), [[4, 1, 3, 2], [4, 2, 2, 0], [4, 2, 1, 0]]);
    backtest(&directory, "--evidence e.jsonl --member acne").failed(2, "(acme, bolt), got acne");
    assert!(
        !backtest(&directory, "--evidence e.jsonl -o json")
            .ended(0)
            .contains("member")
    );
}

#[test]
fn a_member_alone_answers_its_own_disputes_and_has_no_breaker() {
    let disputed = |id: &str, issuer: &str, forwarder: &str| {
        vec![
            flag("bolt", "ann", "HIGH"),
            flag("acme", "ann", "HIGH"),
            json!({"kind": "dispute", "id": "d", "issuer": forwarder, "flag": id}),
            json!({"kind": "resolve", "issuer": issuer, "flag": id, "outcome": "UPHELD"}),
        ]
    };
    let mut held = flag("acme", "ann", "HIGH");
    held["held"] = json!(true);
    for (lines, expected) in [
        (disputed("acme-ann", "acme", "bolt"), [1, 0, 1, 1]),
        (disputed("bolt-ann", "bolt", "acme"), [1, 1, 1, 0]),
        (vec![held, flag("bolt", "ann", "HIGH")], [1, 1, 1, 0]),
    ] {
        let directory = files(&lines, &[("ann", "bad")]);
        assert_eq!(
            figures(&directory, "--evidence e.jsonl --member acme")[0],
            expected,
            "{lines:?}"
        );
    }
}

#[test]
fn a_debt_that_the_member_has_sold_is_no_gain() {
    let (directory, arguments) = with_lists(&[
        ("acme@2026-09-30", "OVERDUE,95,,"),
        ("acme@2026-10-31", "SOLD,,,bolt"),
        ("bolt@2026-10-31", "OVERDUE,126,,"),
        ("cedar@2026-10-31", "CURRENT,0,,"),
    ]);
    let arguments = arguments.replace("--rows rows.csv", "");
    assert_eq!(
        figures(&directory, &format!("{arguments} --member acme"))[0],
        [1, 1, 1, 0]
    );
    assert_eq!(
        figures(&directory, &format!("{arguments} --member cedar"))[0],
        [1, 0, 1, 1]
    );
}

#[test]
fn the_only_lender_gains_nothing_and_its_report_says_why() {
    let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", LOANS)]);
    let arguments = "--evidence e.jsonl --member acme --compare p.toml --html r.html --lang zh";
    // Ann's loans from before the flag and after the repayment have no warning.
    assert_eq!(
        figures(&directory, arguments),
        [[2, 1, 1, 0], [4, 0, 0, 0], [4, 0, 0, 0]]
    );
    let page = fs::read_to_string(directory.path().join("r.html")).expect("a report");
    for part in [
        "共享不会带来增益",
        "事先预警的不良贷款",
        "<svg",
        "不使用对比规则",
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
}

#[test]
fn a_member_with_fewer_months_of_lists_is_warned() {
    let lists = [
        "acme@2026-09-30",
        "acme@2026-10-25",
        "bolt@2026-09-30",
        "cedar@2026-10-31",
    ];
    let (directory, arguments) = with_lists(&lists.map(|it| (it, "CURRENT,0,,")));
    let arguments = arguments.replace("--rows rows.csv", "");
    for (member, warns) in [("acme", false), ("bolt", true), ("cedar", true)] {
        let done = backtest(&directory, &format!("{arguments} --member {member}"));
        assert_eq!(
            done.ended(0).contains("cover fewer months"),
            warns,
            "{member}"
        );
    }
}
