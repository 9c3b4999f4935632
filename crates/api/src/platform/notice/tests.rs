//! Notices as borrowers read them.

use std::collections::BTreeSet;

use super::*;

fn at(seconds: i64) -> Timestamp {
    Timestamp { seconds, nanos: 0 }
}

fn part() -> v1::BorrowerPart {
    let reason = |reason: v1::Reason| v1::PrincipalReason {
        reason: reason.into(),
        points: 50,
        last_reported: Some(at(172_800)),
        earlier_arrears: None,
        disputable: true,
        shared_id_types: Vec::new(),
        since: Some(at(86_400)),
        reporters: vec![v1::Reporter {
            name: "Bolt".to_owned(),
            contact: "risk@bolt.example".to_owned(),
        }],
    };
    v1::BorrowerPart {
        measure: v1::Measure::Freeze.into(),
        reasons: vec![
            reason(v1::Reason::Overdue),
            reason(v1::Reason::FraudSuspected),
        ],
        since: Some(at(172_800)),
        // 23:00 in UTC, and the next day in China.
        lasting_change: Some(v1::PlannedMeasure {
            at: Some(at(255_600)),
            measure: v1::Measure::Review.into(),
        }),
        member_name: "Acme".to_owned(),
        contact: "risk@acme.example".to_owned(),
        because: v1::AppliedBecause::Decided.into(),
        answer_days: 20,
        ended: Some(v1::Ending {
            because: v1::EndedBecause::Mistake.into(),
            at: Some(at(172_800)),
            ..Default::default()
        }),
        ..Default::default()
    }
}

fn told(part: &v1::BorrowerPart, language: Language, time_zone: &str) -> String {
    let now = instant(Some(at(100 * 86_400))).expect("a time");
    text(
        part,
        now,
        language,
        &TimeZone::get(time_zone).expect("a time zone"),
    )
}

#[test]
fn a_borrower_is_told_everything_in_english() {
    let text = told(&part(), Language::English, "UTC");
    for expected in [
        "What applies to you at Acme since 1970-01-03: you cannot draw on your credit.",
        "The previous measure ended on 1970-01-03: it was based on a mistake.",
        "  1. a payment is late, first observed on 1970-01-02; reported by Bolt, risk@bolt.example",
        "  2. fraud is suspected",
        "This measure is replaced by a milder one on 1970-01-03,",
        "You may ask for a person to look at it.",
        "Contact: Acme, risk@acme.example",
        "within 20 days",
        "ask that lender to correct it",
    ] {
        assert!(
            text.contains(expected),
            "{expected:?} is missing from:\n{text}"
        );
    }
}

#[test]
fn and_in_chinese_with_the_days_of_china() {
    let text = told(&part(), Language::Chinese, "Asia/Shanghai");
    for expected in [
        "您在Acme的借款服务状态：自 1970-01-03 起，您的额度暂时无法提款。",
        "此前的措施已于 1970-01-03 结束：所依据的信息有误。",
        "  1. 还款逾期（首次记录日 1970-01-02，最近报送日 1970-01-03），报送机构：Bolt，risk@bolt.example",
        "  2. 可疑申请，需核实（首次记录日 1970-01-02，最近报送日 1970-01-03）",
        "将于 1970-01-04 改为较轻的措施：申请借款时补充证明材料。",
        "您可以申请人工复核",
        "请联系：Acme，risk@acme.example",
        "20 天内",
    ] {
        assert!(
            text.contains(expected),
            "{expected:?} is missing from:\n{text}"
        );
    }
    assert!(!text.contains("50"), "points are no borrower's business");
}

#[test]
fn the_next_measure_is_called_milder_only_if_it_is() {
    // The letter words both as a stop on credit, so the reader cannot tell which is milder.
    for (current, next, is_milder) in [
        (v1::Measure::Lock, v1::Measure::Freeze, true),
        (v1::Measure::Freeze, v1::Measure::Lock, false),
    ] {
        let change = v1::PlannedMeasure {
            at: Some(at(255_600)),
            measure: next.into(),
        };
        let part = v1::BorrowerPart {
            measure: current.into(),
            lasting_change: Some(change),
            ..part()
        };
        for (language, milder, neutral) in [
            (
                Language::English,
                "milder",
                "This measure changes on 1970-01-03,",
            ),
            (
                Language::Chinese,
                "较轻",
                "将于 1970-01-03 改为暂停借款服务。",
            ),
        ] {
            let text = told(&part, language, "UTC");
            assert_eq!(text.contains(milder), is_milder, "{text}");
            assert_eq!(text.contains(neutral), !is_milder, "{text}");
        }
    }
}

#[test]
fn whoever_applies_everywhere_is_told_at_how_many_lenders_until_when_and_how_to_object() {
    let account = |kind: v1::ActivityKind| v1::ActivityAccount {
        kind: kind.into(),
        within: Some(prost_types::Duration {
            seconds: 7 * 86_400,
            nanos: 0,
        }),
        counted: 5,
        until: Some(at(604_800)),
        ..Default::default()
    };
    let activities = [v1::ActivityKind::Applied, v1::ActivityKind::Granted]
        .map(account)
        .to_vec();
    let part = v1::BorrowerPart {
        activities,
        disputable_kinds: vec![v1::ActivityKind::Applied.into()],
        ..part()
    };
    for (language, expected) in [
        (
            Language::English,
            "Credit was applied for at 5 lenders within 7 days. This counts until 1970-01-08.",
        ),
        (
            Language::English,
            "If an application or a loan is not yours, tell us",
        ),
        (
            Language::English,
            "Within 7 days, 5 lenders gave you loans that are not repaid.",
        ),
        (
            Language::Chinese,
            "7 天内，有 5 家机构收到以您的名义提交的借款申请。该记录的影响将持续至 1970-01-08。",
        ),
        (
            Language::Chinese,
            "如有申请或借款并非您本人办理，请告诉我们",
        ),
        (
            Language::Chinese,
            "7 天内，您名下在 5 家机构新增的借款尚未结清。",
        ),
    ] {
        let text = told(&part, language, "UTC");
        assert!(
            text.contains(expected),
            "{expected:?} is missing from:\n{text}"
        );
    }
}

#[test]
fn every_measure_reason_and_ground_has_its_words() {
    for language in [Language::Chinese, Language::English] {
        let mut texts = BTreeSet::new();
        for measure in 0..8 {
            texts.insert(told(
                &v1::BorrowerPart { measure, ..part() },
                language,
                "UTC",
            ));
        }
        for reason in 1..10 {
            let mut part = part();
            part.reasons.truncate(1);
            part.reasons[0].reason = reason;
            texts.insert(told(&part, language, "UTC"));
        }
        for because in [2, 3, 4, 6, 7, 8] {
            texts.insert(told(
                &v1::BorrowerPart { because, ..part() },
                language,
                "UTC",
            ));
        }
        assert_eq!(texts.len(), 8 + 9 + 6);
    }
}

/// An unrestricted account, whose drawdown check has met a rule of each of these kinds.
fn checked(
    measure: v1::Measure,
    kinds: &[v1::ActivityKind],
    shared: &[v1::IdType],
) -> v1::BorrowerPart {
    let rule = |kind: &v1::ActivityKind| v1::ActivityAccount {
        kind: (*kind).into(),
        measure: measure.into(),
        ..Default::default()
    };
    v1::BorrowerPart {
        because: v1::AppliedBecause::Decided.into(),
        last_check: Some(v1::CheckReasons {
            at: Some(at(0)),
            activities: kinds.iter().map(rule).collect(),
            shared_id_types: shared.iter().copied().map(i32::from).collect(),
            drawdown: true,
            degraded: false,
        }),
        ..Default::default()
    }
}

#[test]
fn repayment_is_advised_only_if_it_would_ease_the_check() {
    use v1::ActivityKind::{Applied, Granted};
    use v1::IdType::Device;
    use v1::Measure::{Lock, ReduceLimit, Review};

    let loans = || checked(Review, &[Granted], &[]);
    let reported_measure = Some(v1::ReportedMeasure {
        measure: Lock.into(),
        reported_at: None,
    });
    let disputes = vec![v1::BorrowerDispute {
        activities: 3,
        ..Default::default()
    }];
    let because = v1::AppliedBecause::Overridden.into();
    for (part, helps) in [
        (loans(), true),
        (checked(ReduceLimit, &[Granted], &[Device]), true),
        (checked(Review, &[Granted], &[Device]), false),
        (checked(Review, &[Granted, Applied], &[]), false),
        (checked(Review, &[], &[Device]), false),
        (
            v1::BorrowerPart {
                measure: Review.into(),
                ..loans()
            },
            false,
        ),
        (
            v1::BorrowerPart {
                reported_measure,
                ..loans()
            },
            false,
        ),
        (
            v1::BorrowerPart {
                disputes,
                ..loans()
            },
            false,
        ),
        (v1::BorrowerPart { because, ..loans() }, false),
    ] {
        for (language, advice) in [
            (Language::English, "Repaying helps"),
            (Language::Chinese, "还款有助于"),
        ] {
            let text = told(&part, language, "UTC");
            assert_eq!(text.contains(advice), helps, "{text}");
        }
    }
}

#[test]
fn a_check_whose_loans_have_left_the_window_is_told_as_past() {
    let mut part = checked(v1::Measure::Review, &[v1::ActivityKind::Granted], &[]);
    part.last_check.as_mut().expect("it is set").activities[0].until = Some(at(86_400));
    let now = Time::from_micros(2 * 86_400_000_000).expect("a valid time");
    let text = text(&part, now, Language::English, &TimeZone::UTC);
    assert!(text.contains("stopped counting on 1970-01-02"), "{text}");
    assert!(!text.contains("Repaying helps"), "{text}");
}

#[test]
fn an_unrestricted_borrower_is_offered_a_review_of_the_check() {
    let part = checked(v1::Measure::Review, &[v1::ActivityKind::Granted], &[]);
    for (language, offer, absent) in [
        (
            Language::English,
            "review the result of this check",
            ["this decision", "limit"],
        ),
        (Language::Chinese, "不认可本次核查结果", ["该决定", "额度"]),
    ] {
        let text = told(&part, language, "UTC");
        assert!(
            text.contains(offer) && !absent.iter().any(|it| text.contains(it)),
            "{text}"
        );
    }
}

#[test]
fn the_latest_result_opens_the_letter_until_it_is_old_or_something_new_happens() {
    let day = |number: i64| Some(at(number * 86_400));
    let closed = |number| v1::BorrowerDispute {
        activities: 1,
        closed_at: day(number),
        outcome: v1::Outcome::Upheld.into(),
        ..Default::default()
    };
    let open = v1::BorrowerDispute {
        activities: 2,
        since: day(90),
        ..Default::default()
    };
    let with = |disputes| v1::BorrowerPart { disputes, ..part() };
    let mut reported_later = with(vec![closed(95)]);
    reported_later.reasons[0].since = day(96);
    let mut checked_later = with(vec![closed(95)]);
    checked_later.last_check = Some(v1::CheckReasons {
        at: day(96),
        ..Default::default()
    });
    for (part, start) in [
        (
            with(vec![open.clone(), closed(95)]),
            "Your dispute of 1 application",
        ),
        (
            with(vec![open, closed(80)]),
            "On 1970-04-01 we received your dispute",
        ),
        (with(vec![closed(9)]), "What applies"),
        (reported_later, "What applies"),
        (checked_later, "What applies"),
    ] {
        let text = told(&part, Language::English, "UTC");
        assert!(text.starts_with(start), "{text}");
        assert_eq!(text.matches("was upheld").count(), 1, "{text}");
    }
}

#[test]
fn a_degraded_check_is_the_lenders_fault() {
    let part = v1::BorrowerPart {
        last_check: Some(v1::CheckReasons {
            at: Some(at(0)),
            degraded: true,
            ..Default::default()
        }),
        ..Default::default()
    };

    let english = told(&part, Language::English, "UTC");
    assert!(english.contains("your application on"), "{english}");
    assert!(english.contains("This says nothing about you"), "{english}");
    assert!(!english.contains("a program found"), "{english}");
    let chinese = told(&part, Language::Chinese, "UTC");
    assert!(chinese.contains("与您本人的情况无关"), "{chinese}");
}
