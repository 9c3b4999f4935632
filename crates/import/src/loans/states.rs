//! The loans of a list, for use without a node.

use interlock_record::{IdType, Measure, Time};
use interlock_types::loans;
use interlock_wire::v1::LoanStatus;

use super::{Amounts, LoanList};
use crate::RowOutcome;
use crate::read::ItemId;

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

impl LoanState {
    /// The state that a node gets from an import of the list.
    pub fn reported(&self, as_of: Time) -> loans::LoanState {
        let ten_thousandths = |hundredths: u64| hundredths.saturating_mul(100);
        loans::LoanState {
            as_of: as_of.micros(),
            status: self.status.into(),
            days_overdue: self.days_overdue.into(),
            applied_measure: self
                .applied_measure
                .unwrap_or(Measure::None)
                .number()
                .into(),
            buyer: self.buyer.clone(),
            balance: self.amounts.balance.map(ten_thousandths),
            overdue_amount: self.amounts.overdue.map(ten_thousandths),
            ..loans::LoanState::default()
        }
    }
}

impl LoanList {
    /// The loans whose rows were neither skipped nor refused, in file order.
    pub fn states(&self) -> impl Iterator<Item = LoanState> {
        let is_used =
            |id: &ItemId| self.input.rows.fate(self.items.get(*id).row) == RowOutcome::Applied;
        self.items.ids().filter(is_used).map(|id| self.state(id))
    }

    pub(super) fn state(&self, id: ItemId) -> LoanState {
        let item = self.items.get(id);
        let text = self.items.text(id);
        LoanState {
            line: self.input.rows.line(item.row).unwrap_or_default(),
            loan: text.key,
            borrower: text.identifiers,
            status: item.data.status,
            days_overdue: item.data.days_overdue,
            applied_measure: item.data.applied_measure,
            amounts: item.data.amounts,
            buyer: item.data.has_buyer.then_some(text.buyer),
        }
    }
}

/// Omits the borrower's identifier.
impl std::fmt::Debug for LoanState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("LoanState")
            .field("line", &self.line)
            .finish_non_exhaustive()
    }
}
