//! The optional parts of a report: its amounts and its buyer.
//!
//! A small overdue amount can lift a flag, so an amount is sent only if the whole row supports it.

use interlock_tables::Row;
use interlock_wire::v1::LoanStatus;

use super::agreement::is_sum;
use crate::checks::titles::{ARREARS, BALANCE, BUYER, OVERDUE_AMOUNT, OWED, WRITTEN_OFF};
use crate::checks::{Cell, Checks, unit_note};

/// What is owed, in hundredths of the currency. Each is set if the row has exactly one such amount.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Amounts {
    /// The outstanding balance.
    pub balance: Option<u64>,
    /// The whole amount in arrears. Columns for only the principal or the interest do not give it.
    pub overdue: Option<u64>,
}

impl Amounts {
    pub(super) fn of(row: &Row<'_>, checks: &Checks<'_>, status: LoanStatus) -> Self {
        if !checks.damaged.is_empty() || has_other_unit(row) {
            return Self::default();
        }
        let sums = |name| checks.all(name).filter(|it| is_sum(it)).filter_map(Cell::amount);
        let exact = |name| {
            let cell = only(checks, name).filter(|it| !it.is_ambiguous())?;
            cell.amount().filter(|it| *it > 0 || cell.is_zero())
        };
        let balance = exact(BALANCE);
        // The node compares a written-off loan's balance with its minimum too, if it is sent.
        let due = sums(WRITTEN_OFF).chain(sums(BALANCE).filter(|_| balance.is_none()));
        let due = due.filter(|_| status == LoanStatus::WrittenOff);
        let largest_part = sums(ARREARS).chain(sums(OWED)).chain(due).max();
        let overdue =
            exact(OVERDUE_AMOUNT).filter(|it| Some(*it) >= largest_part && !may_share_unit(checks));
        // The node refuses an overdue loan of which nothing is overdue.
        Self { balance, overdue: overdue.filter(|it| *it > 0 || status != LoanStatus::Overdue) }
    }
}

/// Whether an overdue amount without a unit would fit the balance if it were in 万元 too.
fn may_share_unit(checks: &Checks<'_>) -> bool {
    let bare = only(checks, OVERDUE_AMOUNT).filter(|it| !it.has_unit() && !it.title.contains('元'));
    let Some(overdue) = bare.and_then(Cell::amount).filter(|it| *it > 0) else { return false };
    let balances = checks.all(BALANCE).filter(|it| it.title.contains('万'));
    // With interest, arrears may exceed the balance.
    balances.filter_map(Cell::amount).any(|it| overdue.saturating_mul(10_000) / 2 <= it)
}

/// Whether a column of the row gives its amounts in a multiple of the yuan, or in another currency.
fn has_other_unit(row: &Row<'_>) -> bool {
    const YUAN: [&str; 8] = ["", "人民币", "人民币元", "元", "CNY", "RMB", "156", "01"];
    row.other_cells().any(|(title, text)| match title {
        "币种" | "币别" | "货币" => !YUAN.iter().any(|it| it.eq_ignore_ascii_case(text)),
        _ => {
            (title.ends_with("单位") || title.eq_ignore_ascii_case("unit"))
                && unit_note(text).is_some()
        }
    })
}

/// Who bought a sold loan; empty if the row does not say.
pub(super) fn buyer(checks: &Checks<'_>, status: LoanStatus) -> String {
    let named = only(checks, BUYER).filter(|it| it.yes_or_no().is_none());
    named.filter(|_| status == LoanStatus::Sold).map(|it| it.text.clone()).unwrap_or_default()
}

/// An amount as the API takes it; empty if there is none.
pub(super) fn decimal(hundredths: Option<u64>) -> String {
    hundredths.map(|it| format!("{}.{:02}", it / 100, it % 100)).unwrap_or_default()
}

fn only<'c, 'a>(checks: &'c Checks<'a>, name: &'static str) -> Option<&'c Cell<'a>> {
    checks.all(name).next().filter(|_| checks.all(name).count() == 1)
}
