//! The columns of a loan book or a list of applications, and what its rows mean.

use interlock_record::{ActivityKind, NEWEST_RULES, Time, WithdrawCause, normalise};
use interlock_tables::{Column, Row, UtcOffset};

use crate::borrower::identifiers;
use crate::checks::{Checks, stated};
use crate::columns::{CONTRACT_COLUMN, DATE_TITLES, LOAN_NUMBER_TITLES};
use crate::input::{Reader, Unusable, Usable};
use crate::items::{Identifier, Text, sort_by_preference};
use crate::rows::RowId;
use crate::status::{CLOSED_AT_COLUMN, Ending, STATUS_COLUMN, Statuses, quoted};
use crate::{Error, Kind, Status};

const CASE: usize = 0;
const KIND: usize = 1;
const OBSERVED_AT: usize = 2;
const CLOSED_AT: usize = 3;
const STATUS: usize = 4;
const CONTRACT: usize = 5;
const APPLICATION: usize = 6;
const APPLIED_AT: usize = 7;

pub(crate) const COLUMNS: [Column; 8] = [
    Column { name: "case_ref", titles: LOAN_NUMBER_TITLES, is_required: false },
    Column { name: "kind", titles: &["activity", "type", "类型"], is_required: false },
    Column { name: "observed_at", titles: DATE_TITLES, is_required: false },
    CLOSED_AT_COLUMN,
    STATUS_COLUMN,
    CONTRACT_COLUMN,
    Column {
        name: "application_no",
        titles: &[
            "applicationid",
            "applicationnumber",
            "申请编号",
            "申请号",
            "申请单号",
            "进件编号",
        ],
        is_required: false,
    },
    Column {
        name: "application_date",
        titles: &[
            "appliedat",
            "applieddate",
            "applicationtime",
            "申请日期",
            "申请时间",
            "进件日期",
            "进件时间",
        ],
        is_required: false,
    },
];

/// Parts of titles that only a table of granted loans has.
const LOAN_WORDS: [&str; 9] =
    ["loan", "grant", "disburs", "借", "贷", "放", "起息", "start", "contract"];

const KINDS: [(ActivityKind, [&str; 4]); 2] = [
    (ActivityKind::Applied, ["applied", "application", "申请", "进件"]),
    (ActivityKind::Granted, ["granted", "loan", "放款", "贷款"]),
];

/// What a row says.
#[derive(Debug, Clone, Copy)]
pub(super) struct Activity {
    pub kind: ActivityKind,
    /// [`Time::MIN`] if the row has no date; an `Option` would double the size of every row.
    pub observed_at: Time,
    /// Why it has ended; `None` while it runs.
    pub end: Option<WithdrawCause>,
    /// Whether the node has never recorded it for this borrower. Planning finds that out.
    pub is_unknown: bool,
}

pub(super) struct ActivityReader {
    pub kind: Option<ActivityKind>,
    pub offset: UtcOffset,
    pub now: Time,
    pub statuses: Statuses,
}

impl Reader for ActivityReader {
    type Data = Activity;
    const ROWS: &'static str = "loans or applications";
    const KIND: Kind = Kind::Activity;

    fn key(&self, row: &Row<'_>) -> Option<String> {
        number(row, self.kind(row).unwrap_or(ActivityKind::Granted)).ok()
    }

    fn read(&mut self, _: RowId, row: &Row<'_>) -> Result<Usable<Activity>, Unusable> {
        let checks = Checks::of(row)?;
        let kind = self.kind(row)?;
        let key = number(row, kind)?;
        let date = match kind {
            ActivityKind::Applied if row.has(APPLIED_AT) => APPLIED_AT,
            _ if row.has(OBSERVED_AT) => OBSERVED_AT,
            _ => APPLIED_AT,
        };
        let granted_at = row.moment(date, self.offset)?.map(|it| it.at);
        let closed_at = self.statuses.closed_at(row, CLOSED_AT, self.offset)?;
        // An application counts whatever became of it.
        let status = match kind {
            ActivityKind::Applied => None,
            ActivityKind::Granted => {
                let status = stated(row, STATUS, self.statuses.read(row, STATUS)?);
                checks.status(status, self.offset, self.now)?
            }
        };
        let closed_at = stated(row, CLOSED_AT, closed_at);
        let ending = Ending { status, granted_at: stated(row, date, granted_at), closed_at };
        let status = ending.status(self.now)?;
        if kind == ActivityKind::Granted {
            let granted = ending.granted_at.as_ref().map(|it| &it.1);
            if let Some(basis) = status.as_ref().map(|it| &it.1).or(granted) {
                checks.check_end(status.as_ref().map(|it| it.0), basis)?;
            }
        }
        let end = match status.map(|it| it.0) {
            Some(Status::Skip) => {
                return Err(Unusable::Skipped("its status says that it is not a loan".to_owned()));
            }
            Some(Status::Settled) => Some(WithdrawCause::Repaid),
            Some(Status::Sold) => Some(WithdrawCause::Other),
            Some(Status::ReportedInError) => Some(WithdrawCause::Error),
            Some(Status::Running | Status::Current | Status::Overdue | Status::WrittenOff)
            | None => None,
        };
        // Only one identifier is recorded, so a cell that is left out is no loss.
        let identifiers = recorded_under(identifiers(row)?.0)?;
        let observed_at = granted_at.unwrap_or(Time::MIN);
        Ok(Usable {
            text: Text { key, identifiers, ..Text::default() },
            data: Activity { kind, observed_at, end, is_unknown: false },
            warnings: Vec::new(),
        })
    }
}

impl ActivityReader {
    fn kind(&self, row: &Row<'_>) -> Result<ActivityKind, Unusable> {
        if let Some(text) = row.value(KIND)? {
            let plain = text.to_lowercase();
            let found = KINDS.iter().find(|(_, names)| names.contains(&plain.as_str()));
            let unknown = || format!("kind: expected APPLIED or GRANTED, got {}", quoted(&text));
            return Ok(found.ok_or_else(unknown)?.0);
        }
        if let Some(kind) = self.kind {
            return Ok(kind);
        }
        let is_of_loans = |column| {
            row.title(column)
                .is_some_and(|it| LOAN_WORDS.iter().any(|word| it.to_lowercase().contains(word)))
        };
        match row.title(APPLICATION).or(row.title(APPLIED_AT)) {
            Some(title)
                if !(is_of_loans(CASE) || is_of_loans(OBSERVED_AT) || row.has(CLOSED_AT)) =>
            {
                Err(Unusable::Stop(Error::KindNeeded(title.to_owned())))
            }
            _ => Ok(ActivityKind::Granted),
        }
    }
}

fn number(row: &Row<'_>, kind: ActivityKind) -> Result<String, String> {
    let column = match kind {
        ActivityKind::Applied if row.has(APPLICATION) => APPLICATION,
        _ if row.has(CASE) => CASE,
        _ => APPLICATION,
    };
    match row.value(column)? {
        Some(number) => Ok(number),
        None => {
            Ok(row.value(CONTRACT)?.ok_or("expected the number of the loan (case_ref, 借据号)")?)
        }
    }
}

/// All valid identity documents, since the loan may be recorded under any of them; else the preferred identifier.
fn recorded_under(mut identifiers: Vec<Identifier>) -> Result<Vec<Identifier>, &'static str> {
    sort_by_preference(&mut identifiers);
    let is_valid_document = |(id_type, value): &Identifier| {
        id_type.is_document() && normalise(*id_type, value, NEWEST_RULES).is_ok()
    };
    match &identifiers[..] {
        [] => return Err("expected an identity number, or another identifier"),
        [first, second, ..] if second.0.is_document() && is_valid_document(first) => {
            identifiers.retain(is_valid_document);
        }
        // A mistyped preferred identifier is sent alone, so that the node refuses the row.
        _ => identifiers.truncate(1),
    }
    Ok(identifiers)
}
