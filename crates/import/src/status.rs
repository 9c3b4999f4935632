//! What a row says about the state of its loan: the status column and the repayment date.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use interlock_record::{Span, Time};
use interlock_tables::{Column, Row, UtcOffset};
use serde::{Deserialize, Serialize};

use crate::Map;
use crate::checks::{Stated, contradiction};

/// How many different status values are remembered for the map.
const MAX_VALUES: usize = 100;
pub(crate) const DAY: Span = Span::from_days(1);

/// The meaning of a value in the status column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Status {
    /// Not repaid yet; the days overdue tell the rest.
    Running,
    /// Running, with nothing overdue.
    Current,
    /// In arrears.
    Overdue,
    /// Repaid in full.
    Settled,
    /// Written off.
    WrittenOff,
    /// Sold to another creditor.
    Sold,
    /// It should never have been reported.
    ReportedInError,
    /// Not a loan, such as a declined application: the row is skipped.
    Skip,
}

/// Values that have one meaning at every lender. `closed`, `paid` and 已还 do not.
const VALUES: [(Status, &str); 8] = [
    (
        Status::Running,
        "running active open outstanding repaying disbursed granted unsettled 未结清 未还清 还款中 在贷 已放款 放款成功 使用中",
    ),
    (Status::Current, "current normal performing uptodate m0 正常 正常还款 正常还款中 未逾期"),
    (
        Status::Overdue,
        "overdue pastdue delinquent late inarrears 逾期 已逾期 逾期中 逾期未还 逾期未结清 催收中",
    ),
    (
        Status::Settled,
        "settled repaid paidoff paidinfull fullypaid 结清 已结清 还清 已还清 提前结清 正常结清 逾期结清 逾期已结清",
    ),
    (Status::WrittenOff, "writtenoff writeoff chargedoff chargeoff 核销 已核销 呆账 坏账"),
    (Status::Sold, "sold 转让 已转让 债权转让 已出售 转出"),
    (Status::ReportedInError, "reportedinerror 误报"),
    (Status::Skip, "rejected declined 拒绝 已拒绝 审批拒绝 审批中 审核中 待放款 未放款 放款失败"),
];

static USUAL: LazyLock<BTreeMap<&str, Status>> = LazyLock::new(|| {
    VALUES.iter().flat_map(|(status, all)| all.split(' ').map(|it| (it, *status))).collect()
});

pub(crate) const STATUS_COLUMN: Column = Column {
    name: "status",
    titles: &[
        "loanstatus",
        "借据状态",
        "贷款状态",
        "借款状态",
        "账户状态",
        "合同状态",
        "repaymentstatus",
        "还款状态",
        "逾期状态",
        "结清状态",
        "当前状态",
        "状态",
    ],
    is_required: false,
};

pub(crate) const CLOSED_AT_COLUMN: Column = Column {
    name: "closed_at",
    titles: &[
        "实际结清日期",
        "repaidat",
        "repaiddate",
        "closedate",
        "closeddate",
        "settledat",
        "settlementdate",
        "payoffdate",
        "结清日期",
        "结清日",
        "结清时间",
        "还清日期",
    ],
    is_required: false,
};

/// Reads status cells, and remembers the values for the next map.
#[derive(Debug, Default)]
pub(crate) struct Statuses {
    mapped: BTreeMap<String, Status>,
    pub seen: BTreeMap<String, Option<Status>>,
}

/// The cells of a row that say whether its loan has ended.
#[derive(Debug)]
pub(crate) struct Ending<'a> {
    pub status: Stated<'a, Status>,
    pub granted_at: Stated<'a, Time>,
    pub closed_at: Stated<'a, Time>,
}

impl Status {
    /// Every status with its name in a map.
    pub const ALL: [(Self, &str); 8] = [
        (Self::Overdue, "OVERDUE"),
        (Self::Current, "CURRENT"),
        (Self::Running, "RUNNING"),
        (Self::Settled, "SETTLED"),
        (Self::WrittenOff, "WRITTEN_OFF"),
        (Self::Sold, "SOLD"),
        (Self::ReportedInError, "REPORTED_IN_ERROR"),
        (Self::Skip, "SKIP"),
    ];
}

impl Statuses {
    pub(crate) fn new(map: &Map) -> Self {
        let mapped = map.status.iter().map(|(value, status)| (folded(value), *status)).collect();
        Self { mapped, seen: BTreeMap::new() }
    }

    pub(crate) fn read(&mut self, row: &Row<'_>, column: usize) -> Result<Option<Status>, String> {
        let Some(text) = row.text(column)? else { return Ok(None) };
        let status = self.meaning(&text);
        if status.is_none() && row.value(column)?.is_none() {
            return Ok(None);
        }
        if self.seen.len() < MAX_VALUES && !self.seen.contains_key(&text) && is_harmless(&text) {
            self.seen.insert(text.clone(), status);
        }
        status.map(Some).ok_or_else(|| {
            format!(
                "status: {} is unknown: give its meaning under [status] in a map file",
                quoted(&text)
            )
        })
    }

    /// A repayment date. People also write a status such as 未结清 there.
    pub(crate) fn closed_at(
        &self,
        row: &Row<'_>,
        column: usize,
        offset: UtcOffset,
    ) -> Result<Option<Time>, String> {
        row.moment(column, offset).map(|moment| moment.map(|it| it.at)).or_else(|error| {
            match row.text(column)?.and_then(|text| self.meaning(&text)) {
                Some(Status::Running | Status::Current) => Ok(None),
                _ => Err(error),
            }
        })
    }

    fn meaning(&self, text: &str) -> Option<Status> {
        self.mapped.get(&folded(text)).copied().or_else(|| usual_meaning(text))
    }
}

/// What a status means at every lender.
pub(crate) fn usual_meaning(text: &str) -> Option<Status> {
    let text = folded(text);
    // M1, M2, M3+ and so on are months in arrears.
    let months = || text.strip_prefix('m')?.trim_end_matches('+').parse::<u8>().ok();
    USUAL.get(&*text).copied().or_else(|| months().filter(|it| *it > 0).map(|_| Status::Overdue))
}

impl<'a> Ending<'a> {
    /// The status that the cells agree on. Repayments after `until` have not happened yet.
    pub(crate) fn status(&self, until: Time) -> Result<Stated<'a, Status>, String> {
        let Some((closed_at, closed)) = &self.closed_at else { return Ok(self.status.clone()) };
        // A date without a time stands for its whole day.
        if let Some((_, granted)) =
            self.granted_at.as_ref().filter(|it| closed_at.plus(DAY) <= it.0)
        {
            return Err(contradiction(
                closed,
                granted,
                "the repayment date is before the loan date",
            ));
        }
        let (cell, why) = match (&self.status, *closed_at <= until) {
            (None, true) => return Ok(Some((Status::Settled, closed.clone()))),
            (Some((Status::Running | Status::Current | Status::Overdue, cell)), true) => {
                (cell, "the status says that the loan runs, but it has a repayment date")
            }
            (Some((Status::Settled, cell)), false) => (
                cell,
                "the status says that the loan is repaid, but its repayment date has not been reached",
            ),
            (status, _) => return Ok(status.clone()),
        };
        Err(contradiction(cell, closed, why))
    }
}

fn folded(text: &str) -> String {
    text.to_lowercase().replace(|it: char| it.is_whitespace() || matches!(it, '_' | '-'), "")
}

/// Whether a cell is too short, and has too few digits, to be an identifier in the wrong column.
fn is_harmless(text: &str) -> bool {
    text.chars().count() <= 24 && text.bytes().filter(u8::is_ascii_digit).count() < 7
}

/// A cell for a message.
pub(crate) fn quoted(text: &str) -> String {
    if is_harmless(text) { format!("{text:?}") } else { "the value".to_owned() }
}
