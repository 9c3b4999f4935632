//! The cells of a row that are not reported, but must agree with what is.
//!
//! This module has the checks that loans and activity share: the person's role, and whether the
//! loan has ended.

pub(crate) mod caption;
mod cell;
mod role;
pub(crate) mod titles;

use interlock_record::Time;
use interlock_tables::{Row, UtcOffset, clean, folded};

pub(crate) use self::cell::{Cell, Stated, contradiction, stated, unit_note};
use self::titles::{
    ARREARS, BUYER, CLASSIFICATION, NOT_GRANTED, OTHER_DAYS, REMARK, ROLE, SETTLED, SOLD,
    WRITTEN_OFF,
};
use crate::Status;
use crate::input::Unusable;
use crate::status::usual_meaning;

/// The filled cells of a row's check columns.
pub(crate) struct Checks<'a> {
    cells: Vec<(&'static str, Cell<'a>)>,
    /// The checks whose cells cannot be read, and why.
    pub damaged: Vec<(&'static str, String)>,
}

impl<'a> Checks<'a> {
    /// # Errors
    /// When the row is not about a borrower, or a count of days cannot be read.
    pub(crate) fn of(row: &Row<'a>) -> Result<Self, Unusable> {
        let mut checks = Self { cells: Vec::new(), damaged: Vec::new() };
        for (name, title, value) in row.checks() {
            // Beside 未核销金额, 核销 may mean that a payment has been applied.
            let is_ambiguous = name == WRITTEN_OFF
                && title.contains("金额")
                && row.titles().iter().any(|it| it.contains("未核销"));
            let name = if is_ambiguous { ARREARS } else { name };
            match value {
                Ok(text) => checks.cells.extend(text.map(|text| (name, Cell { title, text }))),
                Err(cause) if name == OTHER_DAYS || name == ROLE => return Err(cause.into()),
                // Remarks may be long, and have several lines.
                Err(_) if name == REMARK => {
                    let raw = row.titles().iter().zip(row.cells()).find(|it| it.0 == title);
                    checks.cells.extend(
                        raw.map(|it| (name, Cell { title, text: clean(it.1).into_owned() })),
                    );
                }
                Err(cause) => checks.damaged.push((name, cause)),
            }
        }
        for (title, text) in row.other_cells() {
            let name = titles::recognise_value(title, text);
            checks.cells.extend(name.map(|name| (name, Cell { title, text: text.to_owned() })));
        }
        let heading = row.heading.map(|text| Cell { title: "the heading", text: text.to_owned() });
        checks.cells.extend(heading.map(|cell| (REMARK, cell)));
        role::check(row, checks.all(ROLE))?;
        Ok(checks)
    }

    pub(crate) fn all(&self, name: &'static str) -> impl Iterator<Item = &Cell<'a>> + Clone {
        self.cells.iter().filter(move |(it, _)| *it == name).map(|(_, cell)| cell)
    }

    /// Leaves out the cells under these titles.
    pub(crate) fn omit(&mut self, titles: &[String]) {
        self.cells.retain(|(_, cell)| titles.iter().all(|title| title != cell.title));
    }

    /// The status column's value, completed by the marks of a repayment, a write-off and a sale.
    pub(crate) fn status(
        &self,
        mut status: Stated<'a, Status>,
        offset: UtcOffset,
        until: Time,
    ) -> Result<Stated<'a, Status>, String> {
        if matches!(status, Some((Status::Skip | Status::ReportedInError, _))) {
            return Ok(status);
        }
        // A loan may be written off and then sold, so the order matters.
        for (name, event) in [
            (SETTLED, Status::Settled),
            (WRITTEN_OFF, Status::WrittenOff),
            (SOLD, Status::Sold),
            (BUYER, Status::Sold),
        ] {
            for cell in self.all(name) {
                let has_happened = match name {
                    BUYER => Some(self.is_sold_to(cell, offset, until)?),
                    SETTLED => cell.has_happened(offset, until),
                    _ => cell.has_happened(offset, until).or(cell.is_pending().then_some(false)),
                };
                match has_happened {
                    Some(true) => status = Some(after(status, event, cell)?),
                    Some(false) => check_denial(status.as_ref(), event, cell)?,
                    None => {
                        return Err(format!(
                            "{cell}: expected yes or no (是 or 否): correct it, or ignore the column in a map"
                        ));
                    }
                }
            }
        }
        Ok(status)
    }

    /// Whether a buyer's cell shows that the loan had been sold by `until`.
    fn is_sold_to(&self, buyer: &Cell<'_>, offset: UtcOffset, until: Time) -> Result<bool, String> {
        // In a list of purchases on credit, the "buyer" is the customer.
        let may_be_customer = folded(buyer.title) == BUYER
            && buyer.text.contains(|it: char| it == ' ' || !it.is_ascii());
        let is_later =
            |it: &Cell<'_>| it.is_pending() || it.date(offset).is_some_and(|at| at > until);
        if buyer.yes_or_no() == Some(false) || may_be_customer || self.all(SOLD).any(is_later) {
            return Ok(false);
        }
        match self.all(SOLD).find(|it| it.amount().is_none() && it.yes_or_no() == Some(false)) {
            Some(denial) => {
                Err(contradiction(denial, buyer, "they disagree on whether the loan has been sold"))
            }
            None => Ok(true),
        }
    }

    /// Checks that the other cells agree on whether the loan is repaid. `basis` is the cell that says so.
    pub(crate) fn check_end(&self, status: Option<Status>, basis: &Cell<'_>) -> Result<(), String> {
        if let Some(cell) = self.all(NOT_GRANTED).next()
            && !matches!(status, Some(Status::Skip | Status::ReportedInError | Status::Settled))
        {
            return Err(contradiction(basis, cell, "the loan was not paid out"));
        }
        let is_settled = status == Some(Status::Settled);
        let denial = self.all(SETTLED).find(|it| is_settled && it.yes_or_no() == Some(false));
        let other = self.all(CLASSIFICATION).find(|cell| match usual_meaning(&cell.text) {
            Some(Status::Settled | Status::Skip | Status::ReportedInError) => {
                matches!(
                    status,
                    None | Some(Status::Running | Status::Overdue | Status::WrittenOff)
                )
            }
            Some(Status::Running | Status::Overdue | Status::WrittenOff | Status::Sold) => {
                is_settled
            }
            Some(Status::Current) | None => false,
        });
        denial.or(other).map_or(Ok(()), |cell| {
            Err(contradiction(basis, cell, "they disagree on whether the loan has been repaid"))
        })
    }
}

/// The status after an event that a cell states.
fn after<'a>(
    status: Stated<'a, Status>,
    event: Status,
    cell: &Cell<'a>,
) -> Result<(Status, Cell<'a>), String> {
    use Status::{Current, Settled, Sold, WrittenOff};
    let why = match (status.as_ref().map(|it| it.0), event) {
        (Some(Settled), Sold | WrittenOff) | (Some(Sold | WrittenOff), Settled) => {
            "a sale or write-off is not a repayment"
        }
        (Some(Current), WrittenOff) => "a current loan is not written off",
        (Some(before), Settled) if before != Settled && before != Current => {
            "they disagree on whether the loan has been repaid"
        }
        (Some(Sold), _) => return Ok(status.unwrap_or((event, cell.clone()))),
        _ => return Ok((event, cell.clone())),
    };
    Err(contradiction(status.as_ref().map_or(cell, |it| &it.1), cell, why))
}

/// Checks that the status does not claim an event that a cell denies. A sum of zero denies nothing.
fn check_denial(
    status: Option<&(Status, Cell<'_>)>,
    event: Status,
    cell: &Cell<'_>,
) -> Result<(), String> {
    match status {
        Some((claimed, basis))
            if *claimed == event && cell.amount().is_none() && cell.yes_or_no().is_some() =>
        {
            Err(contradiction(basis, cell, "they disagree on how the loan has ended"))
        }
        _ => Ok(()),
    }
}
