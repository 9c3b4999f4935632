//! Current and repaid loans whose rows still show an amount.
//!
//! Only the node knows whether such a *remainder* is below the lender's minimum. So the row is
//! refused as a contradiction, but keeps its report, and counts after all if the node accepts that.

use std::collections::BTreeMap;

use interlock_client::Client;
use interlock_tables::Cause;
use interlock_wire::v1::{LoanResult, LoanStatus};

use super::details::exact;
use super::write_offs::unpaid_sum;
use super::{Amounts, LoanList, Plan};
use crate::map::Field;
use crate::node::{MAX_BATCH, one_each};
use crate::read::{Cell, Fields, ItemId, RowId, Stated};
use crate::{Error, RowOutcome, Status};

/// The row without the sums that the node would judge in a report with this status; `None` if it
/// would get no such sum.
pub(super) fn without_remainder<'a>(row: &Fields<'a>, status: LoanStatus) -> Option<Fields<'a>> {
    let (amounts, _) = Amounts::of(row, status);
    // A current loan may have any balance, so the node does not judge that.
    let judged = match status {
        LoanStatus::Settled => amounts.overdue.max(amounts.balance),
        _ => amounts.overdue,
    };
    let judged = judged.filter(|it| *it > 0)?;

    let is_covered = |cell: &Cell<'_>| {
        cell.is_sum() && exact(cell).is_some_and(|sum| (1..=judged).contains(&sum))
    };
    // The date or the mark of a write-off goes with its sum.
    let covers_write_off = row.all(Field::WrittenOff).any(is_covered)
        && unpaid_sum(row).is_some_and(|it| it <= amounts.overdue.unwrap_or(0));

    let mut rest = row.clone();
    rest.omit(|cell| match cell.field() {
        Field::WrittenOff => covers_write_off,
        Field::OverdueAmount | Field::Balance | Field::Arrears | Field::Remaining => {
            is_covered(cell)
        }
        _ => false,
    });
    Some(rest)
}

/// The row without its overdue amount, and that amount, if the balance is zero. A ledger may leave
/// the part that it has waived in the overdue amount of a repaid loan.
pub(super) fn without_waived_arrears<'a>(row: &Fields<'a>) -> Option<(Fields<'a>, Cell<'a>)> {
    let mut balances = row.all(Field::Balance).peekable();
    let is_paid = balances.peek().is_some() && balances.all(Cell::is_zero);
    let overdue = row.all(Field::OverdueAmount);
    let first = *overdue.clone().find(|it| is_paid && it.is_positive())?;
    let waived = overdue
        .filter_map(Cell::amount)
        .fold(0, u64::saturating_add);

    let mut rest = row.clone();
    rest.omit(|cell| match cell.field() {
        Field::OverdueAmount => true,
        Field::Arrears => cell.is_sum() && cell.amount().is_some_and(|it| it <= waived),
        _ => false,
    });
    Some((rest, first))
}

/// The row and its status without the arrears, if those may be an instalment on its due date.
pub(super) fn without_due_instalment<'a>(
    row: &Fields<'a>,
    status: Stated<'a, Status>,
) -> Option<(Fields<'a>, Stated<'a, Status>)> {
    if !row.shows_due_instalment() {
        return None;
    }
    let mut rest = row.clone();
    rest.omit(|it| it.is_sum() && matches!(it.field(), Field::OverdueAmount | Field::Arrears));

    let status = match status {
        Some((Status::Overdue, cell)) => Some((Status::Running, cell)),
        other => other,
    };
    Some((rest, status))
}

impl LoanList {
    /// Refuses the rows with a remainder, and notes those that have nothing else against them.
    pub(super) fn refuse_remainders(&mut self, causes: &BTreeMap<RowId, Cause>) {
        for id in self.items.ids() {
            let item = self.items.get(id);
            let Some(cause) = causes.get(&item.row) else {
                continue;
            };

            let is_usable = self.input.rows.fate(item.row) == RowOutcome::Applied
                && item.data.amounts != Amounts::default();
            self.remainders.extend(is_usable.then_some(id));
            self.input.rows.set(item.row, RowOutcome::Refused, cause);
        }
    }

    /// Without a node: accepts the remainders that a node with this `min_overdue_amount` would.
    pub fn accept_remainders(&mut self, minimum: u64) {
        for id in std::mem::take(&mut self.remainders) {
            let state = self.state(id).reported(self.options.as_of);
            if !state.has_contradicting_arrears(minimum)
                && !state.has_contradicting_balance(minimum)
            {
                let row = self.items.get(id).row;
                self.input.rows.set(row, RowOutcome::Applied, &Cause::NONE);
            }
        }
    }
}

impl Plan {
    /// Accepts the remainders that the node does.
    pub(super) async fn accept_remainders(
        &mut self,
        node: &Client,
        remainders: &[ItemId],
    ) -> Result<(), Error> {
        for batch in remainders.chunks(MAX_BATCH) {
            let answer = self.preview_batch(node, batch).await?;
            for (id, outcome) in batch.iter().zip(one_each(answer.outcomes, batch.len())?) {
                // Any other refusal comes after the amounts are checked, and the plan will show it.
                let problem = outcome.why_diagnostic.as_ref();
                let is_invalid = outcome.result() == LoanResult::Refused
                    && problem.is_none_or(|it| it.arg("field").is_some());
                if !is_invalid {
                    self.set(*id, RowOutcome::Applied, &Cause::NONE);
                }
            }
        }
        Ok(())
    }
}
