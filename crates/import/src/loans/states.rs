//! The loans of a list, for use without a node.

use interlock_record::{IdType, Measure};
use interlock_wire::v1::LoanStatus;

use super::{Amounts, LoanList};
use crate::RowOutcome;

/// What a list says about one loan.
pub struct LoanState {
    /// The line of its row.
    pub line: u64,
    /// The loan number.
    pub loan: String,
    /// The borrower's identifiers, the preferred one first. They are not validated.
    pub borrower: Vec<(IdType, String)>,
    /// The status.
    pub status: LoanStatus,
    /// The days overdue.
    pub days_overdue: u16,
    /// Set if the loan is in arrears.
    pub applied_measure: Option<Measure>,
    /// What is owed.
    pub amounts: Amounts,
    /// Who bought a sold loan, as the file names them.
    pub buyer: Option<String>,
}

impl LoanList {
    /// The loans whose rows were neither skipped nor refused, in file order.
    pub fn states(&self) -> impl Iterator<Item = LoanState> {
        self.items.ids().filter_map(|id| {
            let (item, text) = (self.items.get(id), self.items.text(id));
            (self.input.rows.fate(item.row) == RowOutcome::Applied).then_some(LoanState {
                line: self.input.rows.line(item.row)?,
                loan: text.key,
                borrower: text.identifiers,
                status: item.data.status,
                days_overdue: item.data.days_overdue,
                applied_measure: item.data.applied_measure,
                amounts: item.data.amounts,
                buyer: item.data.has_buyer.then_some(text.buyer),
            })
        })
    }
}

/// Omits the borrower's identifier.
impl std::fmt::Debug for LoanState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("LoanState").field("line", &self.line).finish_non_exhaustive()
    }
}
