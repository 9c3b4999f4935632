//! JSON that other programs read: what was once in it stays, keys and values. More may come to it.

use std::fs;
use std::path::Path;

use interlock_wire::v1;
use prost_types::Timestamp;
use serde_json::Value;

use crate::program::fake::{FakeNode, Shared};
use crate::program::online::ask;
use crate::program::run;

/// Asserts that everything in the stored document is in what was printed.
fn assert_keeps(stored: &str, printed: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/formats")
        .join(stored);
    let text =
        fs::read_to_string(&path).unwrap_or_else(|error| panic!("{stored}: {error}\n{printed}"));
    let stored: Value = serde_json::from_str(&text).expect("stored as JSON");
    let printed = serde_json::from_str(printed).expect("one document");
    assert_has(&stored, &printed, "");
}

fn assert_has(stored: &Value, printed: &Value, place: &str) {
    match (stored, printed) {
        (Value::Object(stored), Value::Object(printed)) => {
            for (key, value) in stored {
                let found = printed
                    .get(key)
                    .unwrap_or_else(|| panic!("{place}.{key} is gone"));
                assert_has(value, found, &format!("{place}.{key}"));
            }
        }
        (Value::Array(stored), Value::Array(printed)) => {
            assert_eq!(stored.len(), printed.len(), "{place}");
            for (index, (value, found)) in stored.iter().zip(printed).enumerate() {
                assert_has(value, found, &format!("{place}[{index}]"));
            }
        }
        _ => assert_eq!(stored, printed, "{place}"),
    }
}

const fn at(seconds: i64) -> Timestamp {
    Timestamp { seconds, nanos: 0 }
}

/// An explanation that uses every field.
fn explanation() -> v1::ExplainResponse {
    let flag = |byte: u8, issuer: &str, standing: v1::Standing| v1::FlagAccount {
        cured_at: None,
        statement: vec![byte; 32],
        issuer: issuer.to_owned(),
        subject: vec![0xcd; 32],
        id_type: v1::IdType::Device.into(),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 90,
        applied_measure: v1::Measure::Freeze.into(),
        time: Some(at(10)),
        observed_at: Some(at(9)),
        expires_at: Some(at(999)),
        standing: standing.into(),
        base: 50,
        trust: 100,
        decay: 70,
        cured: 80,
        points: 25,
        supports: v1::Measure::Lock.into(),
        case_ref: "C-7".to_owned(),
        disputed_since: Some(at(11)),
        dispute_deadline: Some(at(500)),
        notice_ref: String::new(),
    };
    let rule = |points, entered, kept| v1::RuleAccount {
        points,
        issuers: 3,
        peer_permille: 250,
        exit_points: 20,
        entered,
        kept,
    };
    let held = v1::Decision {
        announced: v1::Measure::Lock.into(),
        effective: v1::Measure::Review.into(),
        since: Some(at(12)),
        until: Some(at(900)),
        effective_until: Some(at(60)),
        because: vec![vec![1; 32]],
        activities: 0,
    };
    v1::ExplainResponse {
        decision: Some(v1::SubjectDecision {
            subject: vec![0xcd; 32],
            consortium: Some(held.clone()),
            own: Some(held),
            apply: v1::Measure::Freeze.into(),
            would_apply: v1::Measure::Lock.into(),
            applied_because: v1::AppliedBecause::Waits.into(),
            apply_until: Some(at(70)),
            simulated: false,
            problem: String::new(),
            problem_diagnostic: None,
            customers: Vec::new(),
            ..Default::default()
        }),
        flags: vec![
            flag(1, "acme", v1::Standing::Counts),
            flag(2, "bolt", v1::Standing::TakenBack),
        ],
        measures: vec![
            v1::MeasureAccount {
                measure: v1::Measure::Lock.into(),
                points: 25,
                issuers: 1,
                peer_permille: 100,
                rules: vec![rule(100, false, true), rule(20, true, true)],
            },
            v1::MeasureAccount {
                measure: v1::Measure::Review.into(),
                points: 25,
                issuers: 1,
                peer_permille: 100,
                rules: vec![rule(40, false, false)],
            },
        ],
        transitions: vec![v1::Transition {
            at: Some(at(120)),
            from: v1::Measure::Lock.into(),
            to: v1::Measure::None.into(),
            because: vec![vec![2; 32]],
            activities: 0,
        }],
        freshness: Some(v1::Freshness {
            as_of: Some(at(60)),
            frontier_digest: vec![7; 32],
            members_unheard: vec!["cord".to_owned()],
            ..v1::Freshness::default()
        }),
        at: Some(at(60)),
        local: None,
        borrower: None,
        ..Default::default()
    }
}

#[tokio::test]
async fn an_explanation_keeps_its_keys_and_values() {
    let shared = Shared::default();
    shared.memory().explanation = Some(explanation());
    let node = FakeNode::start(&shared, "acme").await;
    let explained = ask(&node, &["explain", "--device", "d1", "-o", "json"]).await;
    assert_keeps("explain.json", explained.ended(0));
}

#[test]
fn a_verdict_on_a_proof_keeps_its_keys_and_values() {
    let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/fuzzing/corpus/bundle");
    let consortium = "1ce23dfbdedb21b7858d0ab673e3934931b2c70baf8c605d46bcdcdc1b1e8083";
    for (file, stored) in [
        ("lock", "decision-verify-lock.json"),
        ("entry", "decision-verify-entry.json"),
    ] {
        let file = corpus.join(file).display().to_string();
        assert_keeps(
            stored,
            run(&[
                "proof",
                "verify",
                &file,
                "--consortium",
                consortium,
                "-o",
                "json",
            ])
            .ended(0),
        );
    }
}

#[test]
fn results_of_simulations_keep_their_columns() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let out = dir.path().join("out");
    let words = [
        "sim",
        "run",
        "herding",
        "--set",
        "borrowers.count=50",
        "--out",
    ];
    run(&[&words[..], &[&out.display().to_string()]].concat()).ended(0);
    let rows = fs::read_to_string(out.join("rows.csv")).expect("written");
    assert_eq!(
        rows.lines().next(),
        include_str!("../../../crates/cli/tests/formats/rows-header.csv")
            .lines()
            .next()
    );
}
