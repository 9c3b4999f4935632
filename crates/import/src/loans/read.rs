//! The columns of a list of loans, and what its rows mean.

use interlock_record::{Measure, Time};
use interlock_tables::{Column, Row, UtcOffset, term, whole_number};
use interlock_wire::v1::LoanStatus;

use super::Options;
use crate::columns::{CONTRACT_COLUMN, LOAN_DATE_TITLES, LOAN_NUMBER_TITLES};
use crate::input::{Reader, Unusable};
use crate::items::{Text, sort_by_preference};
use crate::status::{CLOSED_AT_COLUMN, DAY, Ending, STATUS_COLUMN, Statuses, quoted};
use crate::{Error, Kind, Status};

const LOAN: usize = 0;
const STATUS: usize = 1;
const DAYS: usize = 2;
const MEASURE: usize = 3;
const CLOSED_AT: usize = 4;
const GRANTED_AT: usize = 5;
const CONTRACT: usize = 6;
const AS_OF: usize = 7;
const NOTICE: usize = 8;

pub(crate) const COLUMNS: [Column; 9] = [
    Column { name: "loan", titles: LOAN_NUMBER_TITLES, is_required: false },
    STATUS_COLUMN,
    Column {
        name: "days_overdue",
        titles: &[
            "当前逾期天数",
            "overduedays",
            "dayspastdue",
            "dpd",
            "dayslate",
            "daysinarrears",
            "逾期天数",
            "拖欠天数",
        ],
        is_required: false,
    },
    Column {
        name: "applied_measure",
        titles: &["measure", "已采取措施", "采取措施", "处置措施", "措施"],
        is_required: false,
    },
    CLOSED_AT_COLUMN,
    Column { name: "granted_at", titles: LOAN_DATE_TITLES, is_required: false },
    CONTRACT_COLUMN,
    Column {
        name: "as_of", titles: &["asofdate", "数据日期", "统计日期"], is_required: false
    },
    Column { name: "notice_ref", titles: &["告知编号", "通知编号"], is_required: false },
];

/// What a row says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Loan {
    pub status: LoanStatus,
    pub days_overdue: u16,
    /// Set if the loan is in arrears.
    pub applied_measure: Option<Measure>,
    /// Set if the activity is to be recorded.
    pub granted_at: Option<Time>,
}

pub(super) struct LoanReader<'a> {
    pub options: &'a Options,
    pub offset: UtcOffset,
    pub statuses: Statuses,
}

impl Loan {
    pub(super) const fn is_in_arrears(self) -> bool {
        self.applied_measure.is_some()
    }
}

impl Reader for LoanReader<'_> {
    type Data = Loan;
    const ROWS: &'static str = "loans";
    const KIND: Kind = Kind::Loans;

    fn key(&self, row: &Row<'_>) -> Option<String> {
        number(row).ok()
    }

    fn read(&mut self, row: &Row<'_>) -> Result<(Text, Loan), Unusable> {
        let (key, as_of) = (number(row)?, self.options.as_of);
        let status = self.statuses.read(row, STATUS)?;
        let dated = row.moment(AS_OF, self.offset)?;
        if dated.is_some_and(|it| it.at.plus(DAY) < as_of || as_of.plus(DAY) < it.at) {
            return Err(
                "as_of: the row is dated more than a day away from the date of this import".into(),
            );
        }
        // The loan date is only a cross-check, unless the activity is recorded.
        let granted_at = match row.moment(GRANTED_AT, self.offset) {
            Err(_) if !self.options.record_activity => None,
            moment => moment?.map(|it| it.at),
        };
        let closed_at = self.statuses.closed_at(row, CLOSED_AT, self.offset)?;
        let end_of_day = as_of.plus(DAY).just_before();
        let days = days_overdue(row)?;
        let status = reported(Ending { status, granted_at, closed_at }.status(end_of_day)?, days)?;
        let is_in_arrears = matches!(status, LoanStatus::Overdue | LoanStatus::WrittenOff);
        let applied_measure = is_in_arrears.then(|| self.measure(row)).transpose()?;
        let is_running = is_in_arrears || status == LoanStatus::Current;
        let granted_at = match granted_at {
            _ if !(self.options.record_activity && is_running) => None,
            None => return Err("granted_at: expected the loan date, to record the activity".into()),
            Some(at) if at <= end_of_day => Some(at.min(as_of)),
            later => later,
        };
        let mut identifiers = row.identifiers()?;
        if identifiers.is_empty() {
            return Err("expected an identity number, or another identifier".into());
        }
        sort_by_preference(&mut identifiers);
        let text = Text { key, note: row.value(NOTICE)?.unwrap_or_default(), identifiers };
        Ok((
            text,
            Loan { status, days_overdue: days.unwrap_or_default(), applied_measure, granted_at },
        ))
    }
}

impl LoanReader<'_> {
    fn measure(&self, row: &Row<'_>) -> Result<Measure, Unusable> {
        // 无 and NONE are measures here, not placeholders.
        let text = row.text(MEASURE)?;
        if let Some(measure) = text.as_deref().and_then(|text| term(text).ok()) {
            return Ok(measure);
        }
        match (row.value(MEASURE)?, self.options.applied_measure) {
            (Some(text), _) => Err(format!(
                "applied_measure: expected a measure such as REVIEW, FREEZE or LOCK, got {}",
                quoted(&text)
            )
            .into()),
            (None, Some(measure)) => Ok(measure),
            (None, None) if row.has(MEASURE) => {
                Err("applied_measure: required for an overdue or written-off loan".into())
            }
            (None, None) => Err(Unusable::Stop(Error::MeasureNeeded)),
        }
    }
}

fn number(row: &Row<'_>) -> Result<String, String> {
    match row.value(LOAN)? {
        Some(number) => Ok(number),
        None => Ok(row.value(CONTRACT)?.ok_or("expected the number of the loan (loan, 借据号)")?),
    }
}

fn days_overdue(row: &Row<'_>) -> Result<Option<u16>, String> {
    let Some(text) = row.text(DAYS)? else { return Ok(None) };
    let number =
        ["天", "days", "day"].iter().find_map(|unit| text.strip_suffix(unit)).unwrap_or(&text);
    match whole_number(number.trim_end()).and_then(|days| u16::try_from(days).ok()) {
        None if row.value(DAYS)?.is_some() => {
            Err(format!("days_overdue: expected a whole number of days, got {}", quoted(&text)))
        }
        days => Ok(days),
    }
}

/// The status to report. An empty row never stands for a repayment.
fn reported(status: Option<Status>, days: Option<u16>) -> Result<LoanStatus, Unusable> {
    Ok(match (status, days) {
        (Some(Status::Skip), _) => {
            return Err(Unusable::Skipped("its status says that it is not a loan"));
        }
        (None | Some(Status::Running | Status::Overdue), Some(1..)) => LoanStatus::Overdue,
        (None | Some(Status::Running), Some(0)) | (Some(Status::Current), None | Some(0)) => {
            LoanStatus::Current
        }
        (None | Some(Status::Running | Status::Overdue), None) => {
            return Err("expected the days overdue (days_overdue, 逾期天数)".into());
        }
        (Some(Status::Overdue), Some(0)) => {
            return Err("the status says overdue, but the days overdue are 0".into());
        }
        (Some(Status::Current | Status::Settled), Some(1..)) => {
            return Err(
                "the loan is current or repaid, but has days overdue: correct one of them".into()
            );
        }
        (Some(Status::Settled), _) => LoanStatus::Settled,
        (Some(Status::WrittenOff), _) => LoanStatus::WrittenOff,
        (Some(Status::Sold), _) => LoanStatus::Sold,
        (Some(Status::ReportedInError), _) => LoanStatus::ReportedInError,
    })
}
