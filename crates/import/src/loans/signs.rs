//! Checks a loan's state against weaker signs of a debt.

use interlock_i18n::msg;
use interlock_record::Span;
use interlock_tables::{Cause, cause};
use interlock_wire::v1::LoanStatus;

use super::agreement::Claim;
use crate::map::{Field, Qualifier};
use crate::read::{Cell, Fields};

/// For this long after a due date, lenders may still count 0 days overdue.
pub(super) const GRACE: Span = Span::from_days(5);

impl Claim<'_> {
    /// Refuses a row that a weaker sign contradicts, such as a lawsuit or an unpaid due date. Warns
    /// if a repayment may be that of one instalment.
    pub(super) fn check_signs(&self, row: &Fields<'_>) -> Result<Option<Cause>, Cause> {
        match self.status {
            LoanStatus::Overdue | LoanStatus::WrittenOff => {
                self.refuse(
                    row.marked(Field::Impersonated),
                    &msg!(contradiction_impersonated),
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
                    &msg!(contradiction_in_arrears),
                )?;

                let lawsuit = row.marked(Field::Enforced);
                self.refuse(lawsuit, &msg!(contradiction_enforced))?;
            }
            LoanStatus::Settled => {
                let sum = row.all(Field::Remaining).find(|it| it.is_positive());
                self.refuse(sum, &msg!(contradiction_balance))?;

                if !self.basis.is(Qualifier::OfLoan)
                    && let Some(instalment) = row.all(Field::Instalment).next()
                {
                    return Ok(Some(cause!(OneInstalment).under(instalment.title())));
                }
            }
            _ => {}
        }
        Ok(None)
    }
}
