//! Checks a loan's state against weaker signs of a debt, and against the columns that are not read.
//!
//! No list of known titles is complete, so a column with an unknown title is judged by its numbers.
//! If it is above zero almost only for overdue loans, the current loans that are exceptions get a
//! warning.

use std::collections::BTreeMap;

use interlock_record::Span;
use interlock_tables::{Cause, cause};
use interlock_wire::v1::LoanStatus;

use super::agreement::{Claim, IMPERSONATED};
use crate::Rows;
use crate::code::Fact;
use crate::field::{Field, Qualifier};
use crate::mapping::{Cell, Fields, Title};
use crate::rows::RowId;

/// For this long after a due date, lenders may still count 0 days overdue.
pub(super) const GRACE: Span = Span::from_days(5);
/// How many overdue rows, and how many current ones, must follow a pattern before it counts.
const MIN_PATTERN_ROWS: usize = 5;
/// How many rows must follow a pattern for each one that does not.
const ROWS_PER_EXCEPTION: usize = 5;

/// The unread columns of a list, by title.
#[derive(Debug, Default)]
pub(super) struct UnreadColumns(BTreeMap<Title, Column>);

#[derive(Debug, Default)]
struct Column {
    overdue_with_number: usize,
    overdue_without: usize,
    current_with_number: Vec<RowId>,
    current_without: usize,
}

impl UnreadColumns {
    pub(super) fn count(&mut self, id: RowId, row: &Fields<'_>, status: LoanStatus) {
        for cell in row.all(Field::Unexplained) {
            self.0
                .entry(cell.title().clone())
                .or_default()
                .count(id, cell.text, status);
        }
    }

    /// Warns about current loans that have a number where otherwise only overdue loans have one.
    pub(super) fn warn(&self, rows: &mut Rows) {
        let is_pattern = |rows: usize, exceptions: usize| {
            rows >= MIN_PATTERN_ROWS.max(exceptions * ROWS_PER_EXCEPTION)
        };
        for (title, column) in &self.0 {
            if is_pattern(column.overdue_with_number, column.overdue_without)
                && is_pattern(column.current_without, column.current_with_number.len())
            {
                let warning = cause!(
                    LikeArrears,
                    "this column may hold arrears, and is not zero although nothing is overdue: assign it to arrears or ignore it in a map"
                ).under(title);
                for id in &column.current_with_number {
                    rows.warn(*id, &warning);
                }
            }
        }
    }
}

impl Column {
    fn count(&mut self, id: RowId, text: &str, status: LoanStatus) {
        let has_number = text
            .bytes()
            .all(|it| it.is_ascii_digit() || b",.".contains(&it))
            && text.bytes().any(|it| it > b'0');
        match (status, has_number) {
            (LoanStatus::Overdue, true) => self.overdue_with_number += 1,
            (LoanStatus::Overdue, false) => self.overdue_without += 1,
            (LoanStatus::Current, true) => self.current_with_number.push(id),
            (LoanStatus::Current, false) => self.current_without += 1,
            _ => {}
        }
    }
}

impl Claim<'_> {
    /// Refuses a row that a weaker sign contradicts, such as a lawsuit or an unpaid due date. Warns
    /// if a repayment may be that of one instalment.
    pub(super) fn check_signs(&self, row: &Fields<'_>) -> Result<Option<Cause>, Cause> {
        let stating = |fact| row.all(Field::Unread).find(|it| it.says(fact));
        match self.status {
            LoanStatus::Overdue | LoanStatus::WrittenOff => {
                self.refuse(
                    row.marked(Field::Impersonated)
                        .or(stating(Fact::Impersonated)),
                    IMPERSONATED,
                )?;
            }
            LoanStatus::Current => {
                // If the row states its status, the date may be that of earlier arrears.
                let is_past = |cell: &&Cell<'_>| {
                    (self.rests_on_days() || cell.is(Qualifier::Unpaid))
                        && cell.date().is_some_and(|at| at.plus(GRACE) < self.as_of)
                };
                self.refuse(
                    row.all(Field::UnpaidSince).find(is_past),
                    "the loan is still in arrears",
                )?;

                self.refuse(
                    stating(Fact::Defaulted),
                    "the loan is not classified as performing",
                )?;
                let lawsuit = row.marked(Field::Enforced).or(stating(Fact::Enforced));
                self.refuse(lawsuit, "the lender is enforcing the debt")?;
            }
            LoanStatus::Settled => {
                let sum = row.all(Field::Remaining).find(|it| it.is_positive());
                self.refuse(sum, "a repaid loan has no balance")?;

                if !self.basis.is(Qualifier::OfLoan)
                    && let Some(instalment) = row.all(Field::Instalment).next()
                {
                    let warning = cause!(
                        OneInstalment,
                        "the row may be about one instalment, but the whole loan is reported as repaid"
                    );
                    return Ok(Some(warning.under(instalment.title())));
                }
            }
            _ => {}
        }
        Ok(None)
    }
}
