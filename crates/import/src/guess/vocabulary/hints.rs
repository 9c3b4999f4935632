//! What a title says besides its field: qualifiers, a unit, and the checks of a column that is not read.

use interlock_tables::{folded, has_word, names_party};

use super::role::{is_beside_phone, is_own_relationship};
use super::titles::{counts_days, is_of_interest, is_unrelated, recognise, recognise_value};
use crate::map::{Field, Qualifier, Qualifiers, Unit};
use crate::read::Mapping;
use crate::read::prose::caption::multiple;
use crate::read::prose::remarks::says_impersonated;

/// Parts of titles that only a table of granted loans has.
const LOAN_WORDS: [&str; 9] = [
    "loan", "grant", "disburs", "借", "贷", "放", "起息", "start", "contract",
];

/// What a title is about.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Topic {
    /// The oldest due date that has not been paid.
    UnpaidSince,
    /// A sum that has not been paid, and may not be due yet.
    Remaining,
    /// The stage of impairment under IFRS 9, where 3 is default.
    Impairment,
    Lawsuit,
    /// The number of an instalment.
    Instalment,
    /// A mark of identity theft.
    Impersonation,
    /// The past, other people, or the terms of the contract.
    Unrelated,
    #[default]
    Unknown,
}

/// For each topic, in order: groups of words of which its title needs one each, and words that it
/// must not have.
const TOPICS: [(Topic, &[&str], &str); 5] = [
    (
        Topic::Instalment,
        &["期次 期号 instalmentno installmentno"],
        "总 剩余",
    ),
    (
        Topic::UnpaidSince,
        &[
            "未还 欠 逾期 违约 unpaid delinquen arrears default",
            "最早 起 开始 oldest earliest since start",
        ],
        "金额 诉 起息 amount",
    ),
    (
        Topic::Remaining,
        &[
            "余额 未还 未付 待还 剩余 结欠 尚欠 outstanding remaining unpaid balance",
            "本金 利息 本息 罚息 费 欠 还金额 还总额 principal interest fee",
        ],
        "额度 期数 日 结清 原始 还款前 剩余利息 before limit date original opening",
    ),
    (
        Topic::Impairment,
        &["ifrs ecl 减值 三阶段 impairment", "stage 阶段"],
        "金额 amount",
    ),
    (
        Topic::Lawsuit,
        &["诉 法务 司法 案件 仲裁 legal litigat"],
        "投诉",
    ),
];

/// A title, as the vocabulary sees it.
#[derive(Debug, Default)]
pub(crate) struct Hints {
    pub(super) title: String,
    pub(super) topic: Topic,
    /// The checks that a draft proposes if no field is known for the title.
    pub fields: Vec<Field>,
    /// Whether a phone is next to it.
    pub is_beside_phone: bool,
}

impl Hints {
    /// Those of each of [`Mapping::columns`].
    pub(crate) fn of_columns(mapping: &Mapping) -> Vec<Self> {
        let mut all = Vec::new();
        for columns in mapping.sheets() {
            let titles: Vec<_> = columns.map(|it| it.place.title.as_str()).collect();
            all.extend((0..titles.len()).map(|place| Self::new(&titles, place)));
        }
        all
    }

    fn new(titles: &[&str], place: usize) -> Self {
        let title = titles[place];
        let topic = topic(title);
        let of_topic = match topic {
            Topic::UnpaidSince => Some(Field::UnpaidSince),
            Topic::Remaining => Some(Field::Remaining),
            Topic::Instalment => Some(Field::Instalment),
            Topic::Impersonation => Some(Field::Impersonated),
            _ => None,
        };
        let is_beside_period = || {
            titles.iter().any(|it| {
                it.contains("本期") && recognise(&folded(it)) == Some(Field::OverdueAmount)
            })
        };

        let fields = [
            of_topic,
            date_column(&folded(title)),
            is_currency(title).then_some(Field::Currency),
            is_own_relationship(titles, place).then_some(Field::Relationship),
            (is_running_total(title) && is_beside_period()).then_some(Field::Owed),
        ];
        let fields = if title.is_empty() {
            Vec::new()
        } else {
            fields.into_iter().flatten().collect()
        };

        Self {
            title: title.to_owned(),
            topic,
            fields,
            is_beside_phone: is_beside_phone(titles, place),
        }
    }

    /// The field that its title suggests, if its values turn out to be codes.
    pub(crate) const fn coded_field(&self) -> Option<Field> {
        match self.topic {
            Topic::Lawsuit => Some(Field::Enforced),
            Topic::Impairment => Some(Field::Classification),
            _ => None,
        }
    }

    /// Whether its title is that of a count of days in the past or in the contract.
    pub(crate) fn counts_other_days(&self) -> bool {
        self.topic == Topic::Unrelated && counts_days(&self.title)
    }

    /// Whether the size of a number makes a difference to what it says.
    pub(crate) fn tells_numbers_apart(&self) -> bool {
        self.topic == Topic::Impairment || is_currency(&self.title)
    }
}

fn topic(title: &str) -> Topic {
    let is_mark = says_impersonated(title);
    let title = folded(title);
    let fits = |(_, needed, barred): &&(Topic, &[&str], &str)| {
        needed.iter().all(|words| has_word(&title, words)) && !has_word(&title, barred)
    };
    if is_unrelated(&title) || names_party(&title) || has_word(&title, "公证 条款") {
        Topic::Unrelated
    } else if is_mark && !has_word(&title, "分 级 核 查 score check protect") {
        Topic::Impersonation
    } else {
        TOPICS.iter().find(fits).map_or(Topic::Unknown, |it| it.0)
    }
}

/// The field of a column that dates its rows, by its folded title.
fn date_column(title: &str) -> Option<Field> {
    const DAYS: &str = "snapshotdate datadate datadt asat asatdate 数据时点 统计时点 数据基准日";
    const MONTHS: &str = "数据月份 统计月份 报表月份 报告月份 数据年月 统计年月 datamonth reportmonth reportingmonth";
    const LOOSE: &str = "reportdate reportingdate businessdate bizdate statdate cutoffdate etldate etldt dt 报告日期 \
        报表日期 会计日期 业务日期 账务日期 跑批日期 截止日期 截至日期 截止日 基准日 基准日期 数据时间 统计时间 报告期 月份 年月";
    let all = [
        (Field::ListDay, DAYS),
        (Field::ListMonth, MONTHS),
        (Field::ReportDate, LOOSE),
    ];
    all.into_iter()
        .find(|(_, titles)| titles.split(' ').any(|it| it == title))
        .map(|it| it.0)
}

/// The field of a column, once the other titles are considered.
pub(crate) fn in_context(field: Field, title: &str, titles: &[&str]) -> Field {
    // Beside 未核销金额, 核销 may mean that a payment has been applied.
    let is_ambiguous = field == Field::WrittenOff
        && title.contains("金额")
        && titles.iter().any(|it| it.contains("未核销"));
    if is_ambiguous { Field::Arrears } else { field }
}

/// The qualifiers that a title gives its field.
pub(crate) fn qualifiers(field: Field, title: &str, titles: &[&str]) -> Qualifiers {
    use Qualifier as Is;
    const PARTS: &str = "表内 表外";
    let name = folded(title).replace("信息", "");
    let has = |words| has_word(&name, words);

    let mut all = match field {
        Field::Days | Field::OtherDays => {
            vec![
                (Is::Interest, is_of_interest(title)),
                (Is::Current, has("当前 current")),
            ]
        }
        Field::OverdueAmount => {
            vec![
                (Is::Total, has("总 合计 total")),
                (Is::Interest, has("本息")),
            ]
        }
        Field::Arrears | Field::Owed => vec![
            (Is::Days, counts_days(title)),
            (Is::Count, has("期数 月数 period instal")),
            (Is::Mark, has("是否 flag")),
            (
                Is::Overdue,
                has("是否逾期 逾期标志 逾期标识 isoverdue overdueflag"),
            ),
            (Is::OrAge, has("账龄 帐龄") && !has("逾期")),
            (Is::Principal, has("本金 欠本 principal")),
            (Is::Interest, is_of_interest(title)),
            (Is::Penalty, has("罚 违约金 滞纳金 费 penalt fee")),
            (Is::Part, has(PARTS)),
            (
                Is::Subtotal,
                has("欠息") && !has(PARTS) && titles.iter().any(|it| has_word(it, PARTS)),
            ),
            (Is::Total, is_running_total(title)),
        ],
        Field::Interest => {
            vec![
                (Is::Unpaid, has("未 欠")),
                (Is::Future, has("剩余 待还 应还 remaining")),
            ]
        }
        Field::Remaining if recognise_value(title, "1") == Some(Field::Interest) => {
            return qualifiers(Field::Interest, title, titles).with(Is::Interest);
        }
        Field::Remark => vec![(Is::UsualWords, true)],
        Field::UnpaidSince => vec![(Is::Unpaid, has("未还 unpaid"))],
        Field::Extended => vec![
            (Is::Maturity, has("到期 maturity")),
            (Is::Count, has("次数")),
        ],
        // In a list of purchases on credit, the "buyer" is the customer.
        Field::Buyer => vec![(Is::OrCustomer, name == field.name())],
        Field::Status | Field::Settled | Field::ClosedAt => {
            let matters = titles.iter().any(|it| topic(it) == Topic::Instalment);
            vec![(Is::OfLoan, matters && has("借据 贷款 借款 合同 账户 loan"))]
        }
        Field::CaseRef | Field::ObservedAt => vec![(Is::OfLoan, LOAN_WORDS.into_iter().any(has))],
        _ => Vec::new(),
    };

    all.push((Is::Amount, field.is_event() && has("金额 本金 amount amt")));
    all.into_iter()
        .filter(|it| it.1)
        .fold(Qualifiers::default(), |all, it| all.with(it.0))
}

/// The unit that a title gives its amounts.
pub(crate) fn unit(title: &str) -> Option<Unit> {
    if has_unknown_unit(title) {
        return Some(Unit::Unknown);
    }
    multiple(title)
        .or(title.contains('元').then_some(1))
        .map(Unit::Times)
}

/// Whether a title gives a multiple or a currency that is not converted.
fn has_unknown_unit(title: &str) -> bool {
    const UNITS: &str = "w wan k 10k m mn 000 000s million millions usd hkd eur gbp";
    let mut words = title.split(|it: char| !it.is_ascii_alphanumeric());
    has_word(title, "美元 港元 港币 欧元 (千) /千 千万 (分)")
        || words.any(|word| UNITS.split(' ').any(|it| it.eq_ignore_ascii_case(word)))
}

pub(super) fn is_currency(title: &str) -> bool {
    [
        "币种",
        "币别",
        "货币",
        "CCY",
        "ccy",
        "Currency",
        "currency",
        "Currency Code",
    ]
    .contains(&title)
}

fn is_running_total(title: &str) -> bool {
    title.starts_with("累计逾期金额")
}
