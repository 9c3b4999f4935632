//! An explanation as a risk officer reads it.

use interlock_client::explanation::TimeZone;
use interlock_client::view::ExplanationView;
use interlock_i18n::{Language, msg};
use interlock_wire::v1;

use super::super::tests::response;
use super::*;

const LANGUAGES: [Language; 2] = [Language::Chinese, Language::English];

fn told(response: v1::ExplainResponse, language: Language) -> String {
    let zone = TimeZone::get("Asia/Shanghai").expect("a time zone");
    ForStaff(Explanation::new(
        &ExplanationView::from(response),
        language,
        &zone,
    ))
    .to_string()
}

#[test]
fn the_answer_comes_first_and_the_ids_come_last() {
    let chinese = [
        "本机构执行：暂停提款（锁定待人工确认）",
        "  联盟决定：锁定，尚未生效；目前生效：补充证明，1970-01-01 08:01 变化",
        "  注意：本机构自己得出的决定是锁定（目前生效：锁定）",
        "基础分 50 × 机构确信度 90% × 衰减后 70%",
        "  62/100       2/3      50  还差 38 分、1 家独立机构",
        "预计  标记 2",
        "本机构放宽：最高暂停提款，至 1970-01-01 08:01 止；li：case 7（审计日志第 3 条）",
        "  注意：本节点的数据可能不是最新：近期没有收到 cord 的消息",
        "数据截至 1970-01-01 08:01（Asia/Shanghai 时间）",
    ];
    let english = [
        "FREEZE here: no new drawdown (LOCK awaits approval)",
        "  consortium: LOCK, not yet in force; REVIEW until 1970-01-01 08:01",
        "  note: our own decision is LOCK: it also counts our flags that are not shared",
        "base 50 × certainty 90% × decay 70%",
        "  62/100      2/3       50  38 points, 1 lender",
        "planned  flag 2",
        "eased here: FREEZE at most until 1970-01-01 08:01; li: case 7 (entry 3 of the audit log)",
        "  note: this answer may be out of date: no recent contact with cord",
        "as of 1970-01-01 08:01 (Asia/Shanghai time)",
    ];
    for (language, expected) in LANGUAGES.into_iter().zip([chinese, english]) {
        let text = told(response(), language);
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(
            (lines.first(), lines.last()),
            (expected.first(), expected.last()),
            "{text}"
        );
        for expected in expected {
            assert!(
                text.contains(expected),
                "{expected:?} is missing from:\n{text}"
            );
        }
        let id = "02".repeat(32);
        assert!(lines[lines.len() - 3].ends_with(&id), "{text}");
    }
}

#[test]
fn until_when_and_why_are_said_in_one_line_each() {
    let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
    let lock = v1::Decision {
        announced: v1::Measure::Lock.into(),
        effective: v1::Measure::Lock.into(),
        since: at(60),
        until: at(120),
        effective_until: at(120),
        ..Default::default()
    };
    let reason = v1::PrincipalReason {
        reason: v1::Reason::Overdue.into(),
        points: 62,
        ..Default::default()
    };
    let response = v1::ExplainResponse {
        decision: Some(v1::SubjectDecision {
            apply: v1::Measure::Lock.into(),
            would_apply: v1::Measure::Lock.into(),
            applied_because: v1::AppliedBecause::Decided.into(),
            apply_until: at(120),
            consortium: Some(lock.clone()),
            own: Some(lock),
            ..Default::default()
        }),
        borrower: Some(v1::BorrowerPart {
            reasons: vec![reason],
            since: at(60),
            ..Default::default()
        }),
        ..response()
    };
    let chinese = "\
本机构执行：锁定
  时间：自 1970-01-01 08:01 起；如无新情况，1970-01-01 08:02 解除
  原因：还款逾期（acme，bolt）
  联盟决定：锁定，自 1970-01-01 08:01 起
";
    let english = "\
LOCK here: no credit at all
  since 1970-01-01 08:01, until 1970-01-01 08:02, then no restriction
  because of OVERDUE (acme, bolt)
  consortium: LOCK since 1970-01-01 08:01
";
    for (language, answer) in LANGUAGES.into_iter().zip([chinese, english]) {
        let text = told(response.clone(), language);
        assert!(text.starts_with(answer), "{text}");
    }
}

#[test]
fn columns_are_aligned() {
    for (language, titles, title, cell) in [
        (Language::Chinese, "风险分  计算", "计算", "基础分"),
        (
            Language::English,
            "POINTS  CALCULATION",
            "CALCULATION",
            "base",
        ),
    ] {
        let text = told(response(), language);
        let table: Vec<&str> = text
            .lines()
            .skip_while(|line| !line.contains(titles))
            .collect();
        let column = |line: &str, cell: &str| line.find(cell).map(|place| line[..place].width());
        let place = column(table[0], title);
        assert!(place.is_some(), "{text}");
        assert_eq!(column(table[1], cell), place, "{text}");
        assert_eq!(column(table[2], cell), place, "{text}");
    }
}

#[test]
fn tables_fit_80_columns() {
    let mut response = response();
    for flag in &mut response.flags {
        flag.reason = v1::Reason::MultiPlatformBorrowing.into();
        flag.severity = v1::Severity::Critical.into();
        flag.supports = v1::Measure::ReduceLimit.into();
    }
    for account in &mut response.measures {
        account.measure = v1::Measure::ReduceLimit.into();
        account.rules[0].kept = true;
    }
    for language in LANGUAGES {
        let text = told(response.clone(), language);
        let [first, end] = [msg!(explain_flags), msg!(explain_actions)].map(|it| it.text(language));
        let tables = text.lines().skip_while(|line| *line != first);
        let tables: Vec<&str> = tables.take_while(|line| *line != end).collect();
        assert!(
            tables.len() > 10 && tables.iter().all(|line| line.width() <= 80),
            "{text}"
        );
    }
}

#[test]
fn a_person_of_whom_nothing_is_known_is_explained_too() {
    for (language, expected) in [
        (
            Language::Chinese,
            [
                "本机构执行：无\n",
                "没有关于此人的标记",
                "联盟从未对此人作出决定",
            ],
        ),
        (
            Language::English,
            [
                "NONE here: no restriction\n",
                "no flags about",
                "has never decided",
            ],
        ),
    ] {
        let text = told(v1::ExplainResponse::default(), language);
        assert!(text.starts_with(expected[0]), "{text}");
        assert!(
            expected.iter().all(|expected| text.contains(expected)),
            "{text}"
        );
    }
}

#[test]
fn a_suspicion_is_not_called_proof() {
    let reason = v1::PrincipalReason {
        reason: v1::Reason::FraudSuspected.into(),
        ..Default::default()
    };
    let borrower = v1::BorrowerPart {
        reasons: vec![reason],
        ..Default::default()
    };
    let response = v1::ExplainResponse {
        borrower: Some(borrower),
        ..response()
    };
    let text = told(response.clone(), Language::English);
    assert!(
        text.contains("a suspicious application to verify, not proof"),
        "{text}"
    );
    assert!(told(response, Language::Chinese).contains("可疑申请，需核实"));
}
