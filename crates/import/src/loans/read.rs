//! The columns of a list of loans, and what its rows mean.

use interlock_record::{Measure, Time};
use interlock_tables::{Column, Row, UtcOffset, term};
use interlock_wire::v1::LoanStatus;

use super::Options;
use super::agreement::{Claim, Fillers};
use super::details::{Amounts, DOUBTFUL_UNIT, buyer};
use super::list_date::{self, OtherDate, check_date_columns, other_date};
use super::unread::UnreadColumns;
use crate::borrower::identifiers;
use crate::checks::titles::{OTHER_DAYS, is_of_interest};
use crate::checks::{Cell, Checks, Stated, caption, contradiction, stated};
use crate::columns::{CONTRACT_COLUMN, LOAN_DATE_TITLES, LOAN_NUMBER_TITLES};
use crate::input::{Reader, Unusable, Usable};
use crate::items::{Text, sort_by_preference};
use crate::rows::RowId;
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
            "已逾期天数",
            "实际逾期天数",
            "连续逾期天数",
            "贷款逾期天数",
            "逾期日数",
            "逾期情况天数",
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
        name: "as_of",
        titles: &["asofdate", "数据日期", "统计日期", "数据截止日期", "统计截止日期", "快照日期"],
        is_required: false,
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
    pub amounts: Amounts,
    /// Whether the buyer in its text is sent.
    pub has_buyer: bool,
}

pub(super) struct LoanReader<'a> {
    pub options: &'a Options,
    pub offset: UtcOffset,
    pub statuses: Statuses,
    pub fillers: Fillers,
    pub unread: UnreadColumns,
    /// How many rows have amounts that may not be in yuan.
    pub doubted_units: usize,
    /// The titles of amounts that do not count against a row's status.
    pub omitted: Vec<String>,
}

impl Loan {
    /// The same state without its amounts and its buyer.
    pub(super) fn without_details(self) -> Self {
        Self { amounts: Amounts::default(), has_buyer: false, ..self }
    }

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

    fn check_caption(&self, row: &Row<'_>) -> Result<Option<String>, String> {
        match other_date(row, self.options.as_of, self.offset) {
            Some(OtherDate { text, is_certain: true }) if !self.options.trust_as_of => {
                Err(format!(
                    "{text:?} is not the date given for this import: use the list's own date, or add --trust-as-of if the caption is wrong"
                ))
            }
            other => Ok(other.map(|it| list_date::warning(&it.text))),
        }
    }

    fn read(&mut self, id: RowId, row: &Row<'_>) -> Result<Usable<Loan>, Unusable> {
        let mut checks = Checks::of(row)?;
        self.fillers.add(&checks);
        let (key, as_of) = (number(row)?, self.options.as_of);
        let status = stated(row, STATUS, self.statuses.read(row, STATUS)?);
        let dated = stated(row, AS_OF, row.moment(AS_OF, self.offset)?);
        if let Some((_, cell)) =
            dated.filter(|(it, _)| it.at.plus(DAY) < as_of || as_of.plus(DAY) < it.at)
        {
            return Err(format!(
                "{cell}: the row is dated more than a day away from the date of this import"
            )
            .into());
        }
        let other_date = check_date_columns(row, self.options, self.offset)?;
        // The loan date is only a cross-check, unless the activity is recorded.
        let granted_at = match row.moment(GRANTED_AT, self.offset) {
            Err(_) if !self.options.record_activity => None,
            moment => moment?.map(|it| it.at),
        };
        if status.is_some() {
            checks.omit(&self.omitted);
        }
        let (status, days_overdue, warning) = self.state(id, row, &checks, status, granted_at)?;
        let is_in_arrears = matches!(status, LoanStatus::Overdue | LoanStatus::WrittenOff);
        self.fillers.has_overdue_row |= is_in_arrears;
        let applied_measure = is_in_arrears.then(|| self.measure(row)).transpose()?;
        let is_running = is_in_arrears || status == LoanStatus::Current;
        let granted_at = match granted_at {
            _ if !(self.options.record_activity && is_running) => None,
            None => return Err("granted_at: expected the loan date, to record the activity".into()),
            Some(at) if at <= self.end_of_day() => Some(at.min(as_of)),
            later => later,
        };
        let (mut identifiers, mut warnings) = identifiers(row)?;
        if identifiers.is_empty() {
            return Err("expected an identity number, or another identifier".into());
        }
        sort_by_preference(&mut identifiers);
        warnings.extend(warning.into_iter().chain(other_date));
        checks.omit(&self.omitted);
        let ((amounts, doubt), buyer) = (Amounts::of(row, &checks, status), buyer(&checks, status));
        let doubt = doubt.filter(|_| is_in_arrears);
        self.doubted_units +=
            usize::from(doubt.as_ref().is_some_and(|it| it.ends_with(DOUBTFUL_UNIT)));
        warnings.extend(doubt);
        let has_buyer = !buyer.is_empty();
        let text = Text { key, note: row.value(NOTICE)?.unwrap_or_default(), buyer, identifiers };
        let data = Loan { status, days_overdue, applied_measure, granted_at, amounts, has_buyer };
        Ok(Usable { text, data, warnings })
    }
}

impl LoanReader<'_> {
    fn end_of_day(&self) -> Time {
        self.options.as_of.plus(DAY).just_before()
    }

    /// The status and the days overdue that all cells agree on, and a warning.
    fn state<'a>(
        &mut self,
        id: RowId,
        row: &Row<'a>,
        checks: &Checks<'a>,
        status: Stated<'a, Status>,
        granted_at: Option<Time>,
    ) -> Result<(LoanStatus, u16, Option<String>), Unusable> {
        let (offset, has_status) = (self.offset, status.is_some());
        let ending = Ending {
            status: checks.status(status, offset, self.end_of_day())?,
            granted_at: stated(row, GRANTED_AT, granted_at),
            closed_at: stated(row, CLOSED_AT, self.statuses.closed_at(row, CLOSED_AT, offset)?),
        };
        let days = days_overdue(row, checks)?;
        let ended = ending.status(self.end_of_day())?;
        let (status, basis) = reported(&ended, &days)?;
        if ended.is_none() {
            check_name(row, status, basis)?;
        }
        let meaning = if status == LoanStatus::Current {
            Some(Status::Current)
        } else {
            ended.as_ref().map(|it| it.0)
        };
        checks.check_end(meaning, basis)?;
        let Options { as_of, .. } = *self.options;
        let claim =
            Claim { status, basis, days: &days, granted_at: &ending.granted_at, as_of, offset };
        let warning =
            claim.check(checks).inspect_err(|_| self.fillers.has_refused_row |= has_status)?;
        let warning = warning.or(self.unread.check(id, row, &claim)?);
        Ok((status, days.as_ref().map_or(0, |it| it.0), warning))
    }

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

/// Checks a state that rests on the days overdue alone against the name of the list.
fn check_name(row: &Row<'_>, status: LoanStatus, days: &Cell<'_>) -> Result<(), String> {
    let (subject, why) = if status == LoanStatus::Current {
        (caption::DISPOSED, "a sale, write-off or payment by a guarantor is not a repayment")
    } else {
        (caption::REPAID, "they disagree on whether the loan has been repaid")
    };
    caption::about_loans(row, subject).map_or(Ok(()), |name| Err(contradiction(days, &name, why)))
}

fn number(row: &Row<'_>) -> Result<String, String> {
    match row.value(LOAN)? {
        Some(number) => Ok(number),
        None => Ok(row.value(CONTRACT)?.ok_or("expected the number of the loan (loan, 借据号)")?),
    }
}

/// The largest of the row's counts of days overdue.
fn days_overdue<'a>(row: &Row<'a>, checks: &Checks<'a>) -> Result<Stated<'a, u16>, String> {
    let count = |cell: Cell<'a>, name: &str| match cell.days() {
        Some(days) => Ok((days, cell)),
        None => Err(format!("{name}: expected a whole number of days, got {}", quoted(&cell.text))),
    };
    let own = stated(row, DAYS, row.value(DAYS)?);
    let mut largest = own.map(|(_, cell)| count(cell, "days_overdue")).transpose()?;
    for cell in checks.all(OTHER_DAYS) {
        let (days, cell) = count(cell.clone(), cell.title)?;
        // No overdue interest does not mean no overdue principal.
        let is_complete = !row.has(DAYS) && !is_of_interest(cell.title);
        if largest.as_ref().map_or(days > 0 || is_complete, |it| days > it.0) {
            largest = Some((days, cell));
        }
    }
    Ok(largest)
}

/// The status to report, and the cell that it rests on. An empty row never stands for a repayment.
fn reported<'r, 'a>(
    status: &'r Stated<'a, Status>,
    days: &'r Stated<'a, u16>,
) -> Result<(LoanStatus, &'r Cell<'a>), Unusable> {
    Ok(match (status, days) {
        (Some((Status::Skip, _)), _) => {
            return Err(Unusable::Skipped("its status says that it is not a loan".to_owned()));
        }
        (None | Some((Status::Running | Status::Overdue, _)), Some((1.., cell))) => {
            (LoanStatus::Overdue, cell)
        }
        (None | Some((Status::Running, _)), Some((0, cell)))
        | (Some((Status::Current, cell)), None | Some((0, _))) => (LoanStatus::Current, cell),
        (None | Some((Status::Running | Status::Overdue, _)), None) => {
            return Err("expected the days overdue (days_overdue, 逾期天数)".into());
        }
        (Some((Status::Overdue, status)), Some((0, days))) => {
            let why = "the status says overdue, but the days overdue are 0";
            return Err(contradiction(status, days, why).into());
        }
        (Some((Status::Current | Status::Settled, status)), Some((1.., days))) => {
            let why = "the loan is current or repaid, but has days overdue";
            return Err(contradiction(status, days, why).into());
        }
        (Some((Status::Settled, cell)), _) => (LoanStatus::Settled, cell),
        (Some((Status::WrittenOff, cell)), _) => (LoanStatus::WrittenOff, cell),
        (Some((Status::Sold, cell)), _) => (LoanStatus::Sold, cell),
        (Some((Status::ReportedInError, cell)), _) => (LoanStatus::ReportedInError, cell),
    })
}
