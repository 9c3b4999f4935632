//! The cells of a row that are not reported, but must agree with what is.
//!
//! This module has the checks that loans and activity share: the person's role, and whether the
//! loan has ended.

use interlock_i18n::msg;
use interlock_record::Time;
use interlock_tables::{Cause, cause};

use crate::Status;
use crate::map::{Fact, Field, Qualifier, Role};
use crate::read::reader::Unusable;
use crate::read::{Cell, Fields, Stated, contradiction};

impl<'a> Fields<'a> {
    /// Skips or refuses a row that is not the borrower's.
    pub(crate) fn check_role(&self) -> Result<(), Unusable> {
        self.get(Field::Role)?;

        let is_borrower = |it: &Cell<'_>| it.reading.role == Some(Role::Borrower);
        let skipped = |cell: &Cell<'_>| Unusable::Skipped(cell.blame(cause!(OtherRole)));

        for cell in self.all(Field::Role) {
            let cause = match cell.reading.role {
                Some(Role::Borrower | Role::Unstated) => continue,
                Some(Role::Other) => return Err(skipped(cell)),
                Some(Role::Company) => cause!(NotAPerson),
                None => cause!(BadRole),
            };
            return Err(cell.blame(cause).into());
        }

        match self.all(Field::OthersList).next() {
            Some(name) if !self.all(Field::Role).any(is_borrower) => Err(skipped(name)),
            _ => Ok(()),
        }
    }

    /// The status column's value, completed by the marks of a repayment, a write-off and a sale.
    pub(crate) fn status(
        &self,
        mut status: Stated<'a, Status>,
        until: Time,
    ) -> Result<Stated<'a, Status>, Cause> {
        if matches!(status, Some((Status::Skip | Status::ReportedInError, _))) {
            return Ok(status);
        }

        // A loan may be written off and then sold, so the order matters.
        for (field, event) in [
            (Field::Settled, Status::Settled),
            (Field::WrittenOff, Status::WrittenOff),
            (Field::Sold, Status::Sold),
            (Field::Buyer, Status::Sold),
        ] {
            for cell in self.all(field) {
                let has_happened = match field {
                    Field::Buyer => Some(self.is_sold_to(cell, until)?),
                    Field::Settled => cell.has_happened(until),
                    _ => cell
                        .has_happened(until)
                        .or(cell.says(Fact::Pending).then_some(false)),
                };
                match has_happened {
                    Some(true) => status = Some(after(status, event, cell)?),
                    Some(false) => check_denial(status.as_ref(), event, cell)?,
                    None => return Err(cell.blame(cause!(BadMark))),
                }
            }
        }
        Ok(status)
    }

    /// Whether a buyer's cell shows that the loan had been sold by `until`.
    fn is_sold_to(&self, buyer: &Cell<'_>, until: Time) -> Result<bool, Cause> {
        let may_be_customer = buyer.is(Qualifier::OrCustomer)
            && buyer.text.contains(|it: char| it == ' ' || !it.is_ascii());
        let is_later =
            |it: &Cell<'_>| it.says(Fact::Pending) || it.date().is_some_and(|at| at > until);
        if buyer.reading.mark == Some(false)
            || may_be_customer
            || self.all(Field::Sold).any(is_later)
        {
            return Ok(false);
        }
        match self
            .all(Field::Sold)
            .find(|it| it.amount().is_none() && it.reading.mark == Some(false))
        {
            Some(denial) => Err(contradiction(denial, buyer, &msg!(contradiction_sold))),
            None => Ok(true),
        }
    }

    /// Checks that the other cells agree on whether the loan is repaid. `basis` is the cell that says so.
    pub(crate) fn check_end(&self, status: Option<Status>, basis: &Cell<'_>) -> Result<(), Cause> {
        if let Some(cell) = self.marked(Field::NotGranted)
            && !matches!(
                status,
                Some(Status::Skip | Status::ReportedInError | Status::Settled)
            )
        {
            return Err(contradiction(basis, cell, &msg!(contradiction_not_granted)));
        }

        let is_settled = status == Some(Status::Settled);
        let denial = self
            .all(Field::Settled)
            .find(|it| is_settled && it.reading.mark == Some(false));
        let other = self
            .all(Field::Classification)
            .find(|cell| match cell.reading.status {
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
            Err(contradiction(basis, cell, &msg!(contradiction_repaid)))
        })
    }
}

/// The status after an event that a cell states.
fn after<'a>(
    status: Stated<'a, Status>,
    event: Status,
    cell: &Cell<'a>,
) -> Result<(Status, Cell<'a>), Cause> {
    use Status::{Current, Settled, Sold, WrittenOff};
    let why = match (status.map(|it| it.0), event) {
        (Some(Settled), Sold | WrittenOff) | (Some(Sold | WrittenOff), Settled) => {
            msg!(contradiction_disposed)
        }
        (Some(Current), WrittenOff) => msg!(contradiction_current_write_off),
        (Some(before), Settled) if before != Settled && before != Current => {
            msg!(contradiction_repaid)
        }
        (Some(Sold), _) => return Ok(status.unwrap_or((event, *cell))),
        _ => return Ok((event, *cell)),
    };
    Err(contradiction(
        status.as_ref().map_or(cell, |it| &it.1),
        cell,
        &why,
    ))
}

/// Checks that the status does not claim an event that a cell denies. A sum of zero denies nothing.
fn check_denial(
    status: Option<&(Status, Cell<'_>)>,
    event: Status,
    cell: &Cell<'_>,
) -> Result<(), Cause> {
    match status {
        Some((claimed, basis))
            if *claimed == event && cell.amount().is_none() && cell.reading.mark.is_some() =>
        {
            Err(contradiction(basis, cell, &msg!(contradiction_ending)))
        }
        _ => Ok(()),
    }
}
