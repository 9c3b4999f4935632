//! The kinds of list, and the fields that each has and needs.

use interlock_record::IdType;
use interlock_tables::identifier_column;

use crate::map::field::Field;

/// The fields that a row is checked against. A table may have several of each.
pub(crate) const LOAN_CHECKS: &[&str] = &[
    Field::OtherDays.name(),
    Field::OverdueAmount.name(),
    Field::Balance.name(),
    Field::Arrears.name(),
    Field::Classification.name(),
    Field::Settled.name(),
    Field::Sold.name(),
    Field::WrittenOff.name(),
    Field::Recovered.name(),
    Field::Buyer.name(),
    Field::OverdueSince.name(),
    Field::MaturesAt.name(),
    Field::Role.name(),
    Field::Remark.name(),
    Field::Owed.name(),
    Field::Interest.name(),
    Field::Remaining.name(),
    Field::UnpaidSince.name(),
    Field::Extended.name(),
    Field::NotGranted.name(),
    Field::PaidByOther.name(),
    Field::Enforced.name(),
    Field::Impersonated.name(),
    Field::Instalment.name(),
    Field::Currency.name(),
    Field::ListDay.name(),
    Field::ListMonth.name(),
    Field::ReportDate.name(),
    // Not in `columns`, because a repeated or similar title of one of those stops the import.
    Field::LoanApplication.name(),
];
const ACTIVITY_CHECKS: &[&str] = &[
    Field::Classification.name(),
    Field::Settled.name(),
    Field::Sold.name(),
    Field::WrittenOff.name(),
    Field::Role.name(),
    Field::NotGranted.name(),
];

/// What a file lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// See [`loans`](crate::loans).
    Loans,
    /// See [`customers`](crate::customers).
    Customers,
    /// See [`activity`](crate::activity).
    Activity,
}

impl Kind {
    /// The fields that its rows are checked against.
    pub(crate) const fn check_names(self) -> &'static [&'static str] {
        match self {
            Self::Loans => LOAN_CHECKS,
            Self::Customers => &[],
            Self::Activity => ACTIVITY_CHECKS,
        }
    }

    /// The columns without which no row is usable, each with its alternatives.
    pub(crate) fn missing(self, reads: impl Fn(&str) -> bool) -> Vec<&'static [&'static str]> {
        // These give a state too, but are not what people look for.
        let has_state = [Field::OtherDays, Field::OverdueSince, Field::Settled]
            .iter()
            .any(|it| reads(it.name()));
        let is_there = |name: &&str| reads(name) || (*name == "days_overdue" && has_state);
        let essential = self.essential().iter().copied();
        let mut missing: Vec<_> = essential
            .filter(|names| !names.iter().any(is_there))
            .collect();
        if !IdType::ALL
            .iter()
            .any(|id_type| reads(identifier_column(*id_type).name))
        {
            missing.push(&["id_number", "phone"]);
        }
        missing
    }

    /// Besides an identifier, the columns that every row needs, each with its alternatives.
    const fn essential(self) -> &'static [&'static [&'static str]] {
        match self {
            Self::Loans => &[
                &["loan", "contract_no"],
                &["days_overdue", "status", "closed_at"],
            ],
            Self::Customers => &[&["reference"]],
            Self::Activity => &[&["case_ref", "contract_no", "application_no"]],
        }
    }
}
