//! What a value usually means in a column of a given field.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use interlock_record::ActivityKind;
use interlock_tables::{FileColumn, document_type, folded, has_word, term};

use super::hints::{Hints, Topic, is_currency};
use super::role;
use super::titles::recognise_value;
use crate::Status;
use crate::map::{BLANK, CellReading, CodeMeaning, Fact, Field, Grade, REFUSE, Role};
use crate::read::prose::caption::unit_note;
use crate::read::prose::remarks::{
    SOLD, WRITTEN_OFF, compact, says_disposed, says_enforced, says_impersonated, says_repaid,
};

/// Values that have one meaning at every lender. `closed`, `paid` and 已还 do not.
const VALUES: [(Status, &str); 8] = [
    (
        Status::Running,
        "running active open outstanding repaying disbursed granted unsettled 未结清 未还清 还款中 在贷 已放款 放款成功 使用中",
    ),
    (
        Status::Current,
        "current normal performing uptodate m0 正常 正常还款 正常还款中 未逾期",
    ),
    (
        Status::Overdue,
        "overdue pastdue delinquent late inarrears 逾期 已逾期 逾期中 逾期未还 逾期未结清 催收中",
    ),
    (
        Status::Settled,
        "settled repaid paidoff paidinfull fullypaid 结清 已结清 还清 已还清 提前结清 正常结清 逾期结清 逾期已结清",
    ),
    (Status::WrittenOff, WRITTEN_OFF),
    (Status::Sold, SOLD),
    (Status::ReportedInError, "reportedinerror 误报"),
    (
        Status::Skip,
        "rejected declined 拒绝 已拒绝 审批拒绝 审批中 审核中 待放款 未放款 放款失败",
    ),
];

static USUAL: LazyLock<BTreeMap<&str, Status>> = LazyLock::new(|| {
    VALUES
        .iter()
        .flat_map(|(status, all)| all.split(' ').map(|it| (it, *status)))
        .collect()
});

const KINDS: [(ActivityKind, [&str; 4]); 2] = [
    (
        ActivityKind::Applied,
        ["applied", "application", "申请", "进件"],
    ),
    (ActivityKind::Granted, ["granted", "loan", "放款", "贷款"]),
];

/// What a value seems to say in a column that is read as this field.
pub(crate) fn guess(column: &FileColumn, field: Field, text: &str) -> CellReading {
    let reading = match field {
        Field::Status | Field::Role if text == BLANK => CellReading::default(),
        Field::Role if column.named_by.is_some() => of_assigned_role(&column.title, text),
        _ => of_recognised(field, &column.title, text),
    };
    // Under our own title, our own codes need no map. To a collector, SKIP is a debtor who has vanished.
    let may_be_own = column.title == field.name() && ![REFUSE, Status::Skip.name()].contains(&text);
    if may_be_own
        && reading.in_map(field).is_none()
        && let Some(own) = field.codes().into_iter().find(|it| *it == text)
    {
        return CellReading::of(CodeMeaning::of(own));
    }
    reading
}

/// What a value says in a column that the map assigns to the role.
fn of_assigned_role(title: &str, text: &str) -> CellReading {
    // The Chinese words for other people are known, so any other is a type of customer, such as 农户.
    let is_type = text
        .chars()
        .filter(|it| matches!(it, '\u{4e00}'..='\u{9fff}'))
        .count()
        > 1;
    CellReading {
        role: role::of_value(title, text, is_type.then_some(Role::Unstated)),
        ..CellReading::default()
    }
}

/// What a value says in a column whose title suggests this field.
fn of_recognised(field: Field, title: &str, text: &str) -> CellReading {
    let none = CellReading::default();
    match field {
        Field::Status | Field::ClosedAt => CellReading {
            status: usual_meaning(text),
            ..none
        },
        Field::Measure => CellReading {
            measure: term(text).ok(),
            ..none
        },
        Field::Kind => {
            let found = KINDS
                .iter()
                .find(|(_, names)| names.contains(&&*text.to_lowercase()));
            CellReading {
                kind: found.map(|it| it.0),
                ..none
            }
        }
        Field::DocumentType => {
            let found = document_type(text);
            CellReading {
                document: found.flatten(),
                ..none
            }
            .with([(Fact::Unsupported, found == Some(None))])
        }
        Field::Role => CellReading {
            role: role::of_value(title, text, Some(Role::Unstated)),
            ..none
        },
        Field::Classification => CellReading {
            status: usual_meaning(text),
            grade: grade(text),
            ..none
        }
        .with([(Fact::Disposed, says_disposed(text))]),
        Field::Currency => {
            let is_other = unit_note(text).map(|_| true);
            CellReading {
                mark: is_yuan(text).then_some(false).or(is_other),
                ..none
            }
        }
        Field::Arrears => CellReading {
            grade: grade(text),
            ..of_mark(title, text)
        }
        .with([(Fact::Repaid, says_repaid(text))]),
        Field::NotGranted | Field::PaidByOther if recognise_value(title, text) == Some(field) => {
            CellReading {
                mark: Some(true),
                ..none
            }
        }
        Field::Enforced if is_enforced(Topic::Lawsuit, text) => CellReading {
            mark: Some(true),
            ..none
        },
        _ => of_mark(title, text),
    }
}

/// What a value says in a column that is not read, and the field that it has under any title.
pub(crate) fn of_unread(hints: &Hints, text: &str) -> (CellReading, Option<Field>) {
    let Hints { title, topic, .. } = hints;
    let is_unit = || {
        (title.ends_with("单位") || title.eq_ignore_ascii_case("unit")) && unit_note(text).is_some()
    };
    let field = recognise_value(title, text).or_else(|| is_unit().then_some(Field::Currency));
    let mut reading = field.map_or_default(|it| of_recognised(it, title, text));

    if is_currency(title) {
        reading.mark = Some(!is_yuan(text));
    } else if *topic == Topic::Impersonation {
        reading.mark = yes_or_no(title, text);
    }

    let has_words = text.contains(char::is_alphabetic);
    let is_third = || {
        let stage = text.chars().find(|it| "123一二三".contains(*it));
        text.contains("III") || stage.is_some_and(|it| "3三".contains(it))
    };
    let field = match field {
        Some(_) => field,
        None if has_words && is_enforced(*topic, text) => Some(Field::Enforced),
        None if *topic == Topic::Impairment && is_third() => Some(Field::Classification),
        None if has_words && *topic != Topic::Impersonation && says_impersonated(text) => {
            Some(Field::Remark)
        }
        None => None,
    };
    (reading, field)
}

fn of_mark(title: &str, text: &str) -> CellReading {
    let is_pending = text.starts_with(['待', '拟'])
        || text.ends_with('中')
        || text.eq_ignore_ascii_case("pending");
    CellReading {
        mark: yes_or_no(title, text),
        ..CellReading::default()
    }
    .with([
        (Fact::Pending, is_pending),
        (Fact::Normal, text.starts_with("正常")),
    ])
}

/// A value that repeats a part of its title means yes.
pub(crate) fn yes_or_no(title: &str, text: &str) -> Option<bool> {
    let text = text.to_lowercase();
    let is = |words: &str| words.split(' ').any(|word| word == text);
    if is("是 有 y yes t true 1 √ ✓") {
        Some(true)
    } else if is("否 n no f false 0 × 自持 表内 应计") || text.starts_with(['未', '不']) {
        Some(false)
    } else {
        let is_title = |word: &str| !word.is_empty() && folded(title).contains(word);
        is_title(text.trim_start_matches('已')).then_some(true)
    }
}

fn is_enforced(topic: Topic, text: &str) -> bool {
    (matches!(topic, Topic::Lawsuit | Topic::Unknown) && says_enforced(text))
        || (topic == Topic::Lawsuit && has_word(text, "执行中 审理中 已起诉 已立案 已判决"))
}

fn is_yuan(text: &str) -> bool {
    ["人民币", "人民币元", "元", "CNY", "RMB", "156", "01"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(text))
}

/// What a status means at every lender.
fn usual_meaning(text: &str) -> Option<Status> {
    let text = compact(text);
    // M1, M2, M3+ and so on are months in arrears.
    let months = || {
        text.strip_prefix('m')?
            .trim_end_matches('+')
            .parse::<u8>()
            .ok()
    };
    USUAL
        .get(&*text)
        .copied()
        .or_else(|| months().filter(|it| *it > 0).map(|_| Status::Overdue))
}

fn grade(text: &str) -> Option<Grade> {
    const GRADES: [(Grade, &str); 4] = [
        (
            Grade::Bad,
            "逾期贷款 已回购 损失 呆账 呆滞 坏账 已出表 已理赔 已代偿 抵债 loss baddebt",
        ),
        (
            Grade::Impaired,
            "次级 可疑 不良 substandard doubtful nonperforming",
        ),
        (Grade::Neutral, "关注 specialmention watch"),
        (Grade::Normal, "正常 pass normal"),
    ];
    let usual = usual_meaning(text).map(Grade::of);
    usual.or_else(|| {
        GRADES
            .iter()
            .find(|(_, words)| has_word(&folded(text), words))
            .map(|it| it.0)
    })
}
