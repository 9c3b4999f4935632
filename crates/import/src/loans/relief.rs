//! Which fields must be readable in a row without arrears. Refusing such a row leaves its borrower
//! flagged, so an unusable value refuses it only if that value could have shown a debt.

use interlock_tables::{Cause, cause};
use interlock_wire::v1::LoanStatus;

use crate::map::Field;
use crate::read::Fields;

/// Whether a field must be readable in a row with this status, which is not overdue or written off.
pub(super) fn is_needed(field: Field, status: LoanStatus, row: &Fields<'_>) -> bool {
    let is_current = status == LoanStatus::Current;
    let is_settled = status == LoanStatus::Settled;
    match field {
        Field::Contract
        | Field::GrantedAt
        | Field::Notice
        | Field::Measure
        | Field::ReportDate
        | Field::Currency
        | Field::Instalment
        | Field::Recovered
        | Field::Impersonated => false,
        Field::OverdueSince | Field::UnpaidSince | Field::Enforced => is_current,
        Field::NotGranted | Field::ClosedAt => !is_settled,
        Field::Remaining => is_settled,
        Field::Balance if is_settled => true,
        // Together, these show a loan that has matured and still has a balance.
        Field::Balance | Field::MaturesAt | Field::Extended => {
            is_current && row.has(Field::Balance) && row.has(Field::MaturesAt)
        }
        _ => true,
    }
}

/// A warning for each unreadable field that is not needed, except for the loan date and the
/// balance, which have their own warnings.
pub(super) fn unreadable_extras(row: &Fields<'_>, status: LoanStatus) -> Vec<Cause> {
    let is_extra =
        |it| !matches!(it, Field::GrantedAt | Field::Balance) && !is_needed(it, status, row);
    row.unreadable(is_extra)
        .map(|it| cause!(NotNeeded).under(it.name()))
        .collect()
}
