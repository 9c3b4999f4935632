//! The catalogue's coverage of the API's enums, durations, and the clock warning.

use interlock_record::{Reason, Severity};
use interlock_wire::v1;

use super::*;
use crate::view::{ActKind, AppliedBecause, EndedBecause, Hint, Standing};

#[test]
fn every_api_name_has_its_wording() {
    let lock = name(Measure::Lock.into());
    // The skipped values are UNSPECIFIED and the ordinary case, which needs no remark.
    let standings = Standing::ALL[2..]
        .iter()
        .map(|it| (it.name(), msg!(explain_not_counted, standing = it)));
    let endings = EndedBecause::ALL
        .iter()
        .map(|it| (it.name(), msg!(explain_end_cause, cause = it)));
    let grounds = AppliedBecause::ALL[2..]
        .iter()
        .map(|it| (it.name(), msg!(explain_how, because = it, decided = lock)));
    let actions = ActKind::ALL[1..].iter().map(|it| {
        (
            it.name(),
            msg!(explain_action_kind, kind = it, measure = lock),
        )
    });
    let all: Vec<_> = standings
        .chain(endings)
        .chain(grounds)
        .chain(actions)
        .collect();
    assert_eq!(all.len(), 9 + 11 + 7 + 4, "{all:?}");
    for (name, message) in all {
        for language in Language::ALL {
            let text = message.text(language);
            let is_chinese = !text.contains(|c: char| c.is_ascii_alphabetic());
            assert_eq!(is_chinese, language == Language::Chinese, "{text}");
            assert!(!text.contains(name), "{text}");
        }
    }
    for measure in Measure::ALL {
        let mut account = ExplanationView::from(v1::ExplainResponse::default());
        account.decision.apply = Term::Known(*measure);
        let text = Explanation::new(&account, Language::English, &TimeZone::UTC).headline;
        assert!(text.contains("here: "), "{text}");
    }
}

#[test]
fn terms_of_a_newer_node_are_shown_untranslated() {
    for message in [
        name(Term::Unknown(99)),
        msg!(reason, reason = Term::<Reason>::Unknown(99)),
        msg!(severity, severity = Term::<Severity>::Unknown(99)),
    ] {
        assert_eq!(
            Language::ALL.map(|language| message.text(language)),
            ["UNKNOWN_99"; 2]
        );
    }
}

#[test]
fn durations_use_the_largest_whole_unit() {
    for (span, expected) in [
        ("48h", ["2 天", "2 days"]),
        ("36h", ["36 小时", "36 hours"]),
        ("60s", ["1 分钟", "1 minute"]),
        ("0s", ["0 秒", "0 seconds"]),
        ("1500ms", ["1500ms", "1500ms"]),
    ] {
        let message = duration(span.parse().expect(span));
        assert_eq!(
            Language::ALL.map(|language| message.text(language)),
            expected
        );
    }
}

#[test]
fn a_clock_problem_is_translated_if_it_has_a_code() {
    let skewed = v1::DiagnosticCode::ClockSkewed.with("ahead_micros", 90_000_000);
    for (problem_diagnostic, expected) in [(Some(skewed), "快 90.000 秒"), (None, "the sentence")]
    {
        let problem = "the sentence".to_owned();
        let clock = v1::ClockStatus {
            problem,
            problem_diagnostic,
            ..Default::default()
        };
        let mut account = ExplanationView::from(v1::ExplainResponse::default());
        account.freshness.clock = Some(clock.into());
        let explanation = Explanation::new(&account, Language::Chinese, &TimeZone::UTC);
        let warning = explanation.clock_warning.expect(expected);
        assert!(warning.contains(expected), "{warning}");
    }
}

#[test]
fn absent_members_are_shortened_only_with_periods() {
    let mut account = ExplanationView::from(v1::ExplainResponse::default());
    let members = ["bolt", "cord", "dune", "echo", "fern"]
        .map(str::to_owned)
        .into();
    account.hints = vec![Hint::Unheard { members }];

    let full = Explanation::new(&account, Language::English, &TimeZone::UTC);
    assert!(
        full.notes[0].ends_with("bolt, cord, dune, echo, fern"),
        "{full:?}"
    );
    let short = Explanation::with_periods(&account, Language::English, &TimeZone::UTC);
    assert!(
        short.notes[0].contains("dune") && !short.notes[0].contains("echo"),
        "{short:?}"
    );
}

/// The explanation in Chinese and in English, in the format of `Debug`.
fn with_counter(problem: &str, last_check: Option<v1::LastCheck>) -> [String; 2] {
    let counter = Some(v1::CounterPart {
        problem: problem.to_owned(),
        last_check: last_check.clone(),
    });
    let account = ExplanationView::from(v1::ExplainResponse {
        counter,
        last_check,
        ..Default::default()
    });
    assert_eq!(account.counts, None);
    Language::ALL.map(|it| format!("{:?}", Explanation::new(&account, it, &TimeZone::UTC)))
}

#[test]
fn without_a_last_check_borrowing_is_unknown() {
    for problem in ["", "the counter is down"] {
        let [chinese, english] = with_counter(problem, None);
        assert!(
            chinese.contains("未知") && english.contains("unknown"),
            "{chinese}{english}"
        );
        assert_eq!(
            english.contains("no application check"),
            problem.is_empty(),
            "{english}"
        );
    }
}

#[test]
fn hidden_and_capped_counts_are_shown_as_bounds() {
    let counts = v1::SharedCounts {
        people: 30,
        lenders: 4,
        defaulted: 2,
        capped: true,
    };
    let windows =
        [(1, None), (7, Some(counts))].map(|(days, counts)| v1::SharedWindow { days, counts });
    let id_type = v1::IdType::Device.into();
    let shared = v1::SharedIdentifier {
        index: 0,
        id_type,
        windows: windows.into(),
        review: true,
    };
    let check = v1::LastCheck {
        measure: v1::Measure::Review.into(),
        shared_identifiers: vec![shared],
        ..Default::default()
    };
    let text = with_counter("", Some(check)).concat();
    for expected in [
        "called for REVIEW, because of a device that other applicants have used",
        r#"["Device", "1 day", "fewer than 3", "-", "-"]"#,
        r#"["Device", "7 days", "at least 30", "at least 4", "at least 2"]"#,
        "原因：设备曾被其他申请人使用",
        r#"["设备", "1 天", "少于 3", "-", "-"]"#,
    ] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
}

#[test]
fn a_shared_identifier_is_named_once_and_only_as_a_reason_for_review() {
    let shared = [v1::IdType::Device, v1::IdType::Phone, v1::IdType::Device].map(|it| {
        v1::SharedIdentifier {
            id_type: it.into(),
            review: true,
            ..Default::default()
        }
    });
    for (measure, mentions) in [(v1::Measure::Review, 1), (v1::Measure::ReduceLimit, 0)] {
        let check = v1::LastCheck {
            measure: measure.into(),
            shared_identifiers: shared.to_vec(),
            ..Default::default()
        };
        let [_, english] = with_counter("", Some(check));
        assert_eq!(
            english.matches("a device that other applicants").count(),
            mentions,
            "{english}"
        );
    }
}

#[test]
fn a_check_is_past_once_its_last_finding_has_ended() {
    const DAY: i64 = 86_400;
    let day = |number: i64| {
        Some(prost_types::Timestamp {
            seconds: number * DAY,
            nanos: 0,
        })
    };
    let rule = |measure: v1::Measure, until| v1::ActivityAccount {
        measure: measure.into(),
        until: day(until),
        ..Default::default()
    };
    let device = v1::SharedIdentifier {
        review: true,
        windows: vec![v1::SharedWindow {
            days: 180,
            counts: None,
        }],
        ..Default::default()
    };
    let loans = v1::LastCheck {
        at: day(0),
        measure: v1::Measure::ReduceLimit.into(),
        activities: vec![
            rule(v1::Measure::ReduceLimit, 7),
            rule(v1::Measure::Review, 30),
        ],
        ..Default::default()
    };
    let ring = v1::LastCheck {
        shared_identifiers: vec![device],
        ..loans.clone()
    };

    for (check, today, expected) in [
        (&loans, 6, "REDUCE_LIMIT"),
        (&loans, 7, "REVIEW"),
        (&loans, 30, "NONE"),
        (&ring, 179, "REVIEW"),
        (&ring, 180, "NONE"),
    ] {
        let account = ExplanationView::from(v1::ExplainResponse {
            at: day(today),
            counter: Some(v1::CounterPart::default()),
            last_check: Some(check.clone()),
            ..Default::default()
        });
        let view = crate::view::LastCheckView::from(check.clone());
        let measure = view.measure_at(account.at.expect("it is set"));
        assert_eq!(measure.to_string(), expected, "day {today}");

        let explained = Explanation::new(&account, Language::ALL[1], &TimeZone::UTC);
        let text = format!("{explained:?}");
        assert_eq!(
            text.contains("stopped counting"),
            expected == "NONE",
            "{text}"
        );
    }
}

#[test]
fn a_degraded_check_names_the_nodes_fault() {
    for (raised_by_degradation, expected) in [
        (
            true,
            "only because the node was degraded: it has not caught up",
        ),
        (
            false,
            "wrong, because the node was degraded: it has not caught up",
        ),
    ] {
        let check = v1::LastCheck {
            degraded_reasons: vec![v1::DegradedReason::Behind.into()],
            raised_by_degradation,
            ..Default::default()
        };
        let [chinese, english] = with_counter("", Some(check));
        assert!(english.contains(expected), "{english}");
        assert!(chinese.contains("尚未同步完毕"), "{chinese}");
    }
}
