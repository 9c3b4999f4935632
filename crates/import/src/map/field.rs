//! What a column can hold. Rows are read and checked in these terms only.

use std::fmt;
use std::str::FromStr;

use super::named::named;

named! {
    /// What a cell holds. Identifiers are left to the `tables` crate.
    pub(crate) Field {
        Loan "loan",
        CaseRef "case_ref",
        Contract "contract_no",
        Application "application_no",
        /// In a list of loans, the number under which the application was checked.
        LoanApplication "application",
        Reference "reference",
        Group "group",
        DocumentType "document_type",
        Status "status",
        Days "days_overdue",
        Measure "applied_measure",
        Kind "kind",
        Notice "notice_ref",
        ClosedAt "closed_at",
        GrantedAt "granted_at",
        ObservedAt "observed_at",
        AppliedAt "application_date",
        AsOf "as_of",
        /// Days overdue of the principal or the interest. The largest count is reported.
        OtherDays "other_days_overdue",
        /// The whole amount in arrears, or with the qualifier `part`, one of the amounts that add up to it.
        OverdueAmount "overdue_amount",
        Balance "balance",
        /// Any other amount, count or mark that is zero or empty unless the loan is in arrears.
        Arrears "arrears",
        /// A risk grade, or a second status.
        Classification "classification",
        Settled "settled",
        Sold "sold",
        WrittenOff "written_off",
        /// Whether, when or how much of a write-off was paid after all.
        Recovered "recovered",
        Buyer "buyer",
        OverdueSince "overdue_since",
        MaturesAt "matures_at",
        /// Whether the row is about the borrower or, for example, a guarantor.
        Role "role",
        Remark "remark",
        /// A sum that is in arrears at some lenders, and not at others.
        Owed "owed",
        /// Interest that has not been paid, and may not be due yet.
        Interest "interest",
        /// Any other sum that a repaid loan does not have.
        Remaining "remaining",
        /// The oldest due date that has not been paid.
        UnpaidSince "unpaid_since",
        Extended "extended",
        NotGranted "not_granted",
        PaidByOther "paid_by_other",
        Enforced "enforced",
        Impersonated "impersonated",
        /// The number of an instalment.
        Instalment "instalment",
        /// The currency or unit of the row's amounts.
        Currency "currency",
        ListDay "list_day",
        ListMonth "list_month",
        /// A day within a month of the list's, such as that of the export.
        ReportDate "report_date",
        /// What a draft proposes as the role. No map assigns this field or the following ones.
        Relationship "relationship",
        /// The name of a list of loans that were sold or written off.
        DisposedList "disposed_list",
        RepaidList "repaid_list",
        /// The name of a list or section of guarantors and the like.
        OthersList "others_list",
    }
}

named! {
    /// Narrows a field down. The reference on import maps says what each one changes.
    pub(crate) Qualifier {
        Days "days",
        Count "count",
        Mark "mark",
        Overdue "overdue",
        Amount "amount",
        Principal "principal",
        Interest "interest",
        Penalty "penalty",
        Total "total",
        Subtotal "subtotal",
        Part "part",
        Current "current",
        OrAge "or_age",
        Unpaid "unpaid",
        Future "future",
        Maturity "maturity",
        OrCustomer "or_customer",
        OfLoan "of_loan",
        Signed "signed",
        UsualWords "usual_words",
        Bvn "bvn",
    }
}

/// A set of qualifiers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Qualifiers(u32);

impl Field {
    /// Whether the node stores its text, and compares it with that of later lists.
    pub(crate) const fn is_key(self) -> bool {
        matches!(
            self,
            Self::Loan
                | Self::CaseRef
                | Self::Contract
                | Self::Application
                | Self::LoanApplication
                | Self::Reference
                | Self::Group
                | Self::Notice
        )
    }

    /// Whether it tells loans apart.
    pub(crate) const fn is_loan_number(self) -> bool {
        matches!(self, Self::Loan | Self::CaseRef)
    }

    pub(crate) const fn is_days(self) -> bool {
        matches!(self, Self::Days | Self::OtherDays)
    }

    /// Whether it is an amount that the node gets.
    pub(crate) const fn is_sent_amount(self) -> bool {
        matches!(self, Self::OverdueAmount | Self::Balance)
    }

    pub(crate) const fn is_date(self) -> bool {
        matches!(
            self,
            Self::ClosedAt
                | Self::GrantedAt
                | Self::ObservedAt
                | Self::AppliedAt
                | Self::AsOf
                | Self::OverdueSince
                | Self::MaturesAt
                | Self::UnpaidSince
                | Self::ListDay
                | Self::ListMonth
                | Self::ReportDate
        )
    }

    /// Whether it says that something has happened, as a mark, a date or a sum.
    pub(crate) const fn is_event(self) -> bool {
        matches!(
            self,
            Self::Settled | Self::Sold | Self::WrittenOff | Self::Recovered | Self::Extended
        )
    }

    /// Whether it holds money, and not days or instalments.
    pub(crate) const fn is_sum(self, qualifiers: Qualifiers) -> bool {
        match self {
            Self::OverdueAmount | Self::Balance | Self::Interest | Self::Remaining => true,
            Self::Arrears | Self::Owed => {
                !(qualifiers.has(Qualifier::Days)
                    || qualifiers.has(Qualifier::Count)
                    || qualifiers.has(Qualifier::Mark))
            }
            _ => qualifiers.has(Qualifier::Amount),
        }
    }
}

impl Qualifiers {
    pub(crate) const fn has(self, qualifier: Qualifier) -> bool {
        self.0 & (1 << qualifier as u32) != 0
    }

    pub(crate) const fn with(self, qualifier: Qualifier) -> Self {
        Self(self.0 | (1 << qualifier as u32))
    }
}

/// The field's name in a map's entry such as `arrears, interest`.
pub(crate) fn field_of(entry: &str) -> &str {
    entry.split(',').next().unwrap_or_default().trim()
}

/// Reads the rest of such an entry.
impl FromStr for Qualifiers {
    type Err = String;

    fn from_str(entry: &str) -> Result<Self, String> {
        entry
            .split(',')
            .skip(1)
            .map(str::trim)
            .filter(|it| !it.is_empty())
            .try_fold(Self::default(), |all, name| {
                Qualifier::named(name)
                    .map(|it| all.with(it))
                    .ok_or_else(|| {
                        format!(
                            "unknown qualifier {name:?}: expected one of {}",
                            Qualifier::NAMES.join(", ")
                        )
                    })
            })
    }
}

/// Each with a comma before it, to follow a field's name.
impl fmt::Display for Qualifiers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Qualifier::ALL
            .iter()
            .filter(|it| self.has(**it))
            .try_for_each(|it| write!(f, ", {}", it.name()))
    }
}
