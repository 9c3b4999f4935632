//! An explanation as text.

use interlock_client::term::Term;
use interlock_client::view::Hint;
use interlock_wire::v1;

use super::*;

pub(super) fn response() -> v1::ExplainResponse {
    let flag = |byte: u8, issuer: &str, points| v1::FlagAccount {
        statement: vec![byte; 32],
        issuer: issuer.to_owned(),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 90,
        standing: v1::Standing::Counts.into(),
        base: 50,
        trust: 100,
        decay: 70,
        cured: 100,
        points,
        supports: v1::Measure::Lock.into(),
        ..Default::default()
    };
    v1::ExplainResponse {
        decision: Some(v1::SubjectDecision {
            subject: vec![0xcd; 32],
            consortium: Some(v1::Decision {
                announced: v1::Measure::Lock.into(),
                effective: v1::Measure::Review.into(),
                effective_until: Some(prost_types::Timestamp {
                    seconds: 60,
                    nanos: 0,
                }),
                ..Default::default()
            }),
            own: Some(v1::Decision {
                announced: v1::Measure::Lock.into(),
                effective: v1::Measure::Lock.into(),
                ..Default::default()
            }),
            apply: v1::Measure::Freeze.into(),
            would_apply: v1::Measure::Freeze.into(),
            applied_because: v1::AppliedBecause::Waits.into(),
            ..Default::default()
        }),
        flags: vec![flag(1, "acme", 31), flag(2, "bolt", 31)],
        measures: vec![v1::MeasureAccount {
            measure: v1::Measure::Lock.into(),
            points: 62,
            issuers: 2,
            peer_permille: 0,
            rules: vec![v1::RuleAccount {
                points: 100,
                issuers: 3,
                peer_permille: 0,
                exit_points: 50,
                entered: false,
                kept: false,
            }],
        }],
        transitions: vec![v1::Transition {
            at: Some(prost_types::Timestamp {
                seconds: 120,
                nanos: 0,
            }),
            from: v1::Measure::Lock.into(),
            to: v1::Measure::None.into(),
            because: vec![vec![2; 32]],
            activities: 0,
        }],
        freshness: Some(v1::Freshness {
            as_of: Some(prost_types::Timestamp {
                seconds: 60,
                nanos: 0,
            }),
            frontier_digest: vec![0; 32],
            members_unheard: vec!["cord".to_owned()],
            ..v1::Freshness::default()
        }),
        at: Some(prost_types::Timestamp {
            seconds: 60,
            nanos: 0,
        }),
        local: Some(v1::LocalPart {
            customers: Vec::new(),
            subject: vec![0xcd; 32],
            acts: vec![v1::LocalAct {
                kind: v1::ActKind::Exemption.into(),
                measure: v1::Measure::Freeze.into(),
                until: Some(prost_types::Timestamp {
                    seconds: 90,
                    nanos: 0,
                }),
                by: "li".to_owned(),
                why: "case 7".to_owned(),
                audit: 3,
                ..Default::default()
            }],
        }),
        ..Default::default()
    }
}

#[test]
fn the_last_check_is_shown() {
    let explained = ExplanationView::from(v1::ExplainResponse {
        last_check: Some(v1::LastCheck::default()),
        ..response()
    });
    let text = explained.shown().to_string();
    assert!(
        text.contains("last check") && !text.contains("too low"),
        "{text}"
    );
}

#[test]
fn the_arithmetic_is_readable() {
    let text = ExplanationView::from(response()).shown().to_string();
    for expected in [
        "LOCK announced, REVIEW in force",
        "flag 2 is 0202",
        "missing 38 points, 1 witnesses",
        "planned  flag 2",
        "apply    FREEZE (WAITS)",
        "local: EXEMPTION FREEZE by li at - until 1970-01-01T00:01:30Z: case 7 (audit 3)",
        "hint: LOCK waits for a person to confirm it; until then FREEZE applies",
        "hint: this member's own decision is LOCK (LOCK in force)",
        "hint: this node may be behind: no recent contact with cord",
    ] {
        assert!(
            text.contains(expected),
            "{expected:?} is missing from:\n{text}"
        );
    }
}

#[test]
fn a_subject_of_whom_nothing_is_known_is_explained_too() {
    let text = ExplanationView::from(v1::ExplainResponse::default())
        .shown()
        .to_string();
    assert!(text.contains("no flag is known"), "{text}");
    assert!(text.contains("no measure was ever announced"), "{text}");
}

#[test]
fn json_has_what_is_missing() {
    let json = serde_json::to_value(ExplanationView::from(response())).expect("it is JSON");
    assert_eq!(json["measures"][0]["rules"][0]["missing"]["points"], 38);
    assert_eq!(json["flags"][0]["standing"], "COUNTS");
}

#[test]
fn hints_use_the_words_of_the_glossary() {
    let hint = Hint::Unheard {
        members: vec!["bolt".to_owned(), "cord".to_owned()],
    };
    assert_eq!(
        hint.to_string(),
        "this node may be behind: no recent contact with bolt, cord"
    );
    let reason = Term::from_wire(v1::Reason::Overdue.into());
    let hint = Hint::CountOnce {
        issuer: "bolt".to_owned(),
        reason,
        flags: 2,
    };
    let expected = "bolt has 2 cases of OVERDUE: only the one with the most points counts";
    assert_eq!(hint.to_string(), expected);
}
