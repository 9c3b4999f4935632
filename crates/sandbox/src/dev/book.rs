//! The loan book of the sandbox, so that its list of loans at risk has rows from the start.
//!
//! Every loan is current and old, so that it changes no outcome that the sandbox promises.

use interlock_admin::clock::now;
use interlock_client::identifier;
use interlock_record::{IdType, Span};
use interlock_wire::v1;

use super::home::{Home, OWN_MEMBER};
use super::nodes::connect;
use crate::drafts;

/// Older than any activity rule of the policy counts.
const LOAN_AGE: Span = Span::from_days(200);
/// Each loan's borrower and balance. The first three passports are those of `dev-locked`,
/// `dev-review` and `dev-reduced`.
const LOANS: [(IdType, &str, &str); 8] = [
    (IdType::Passport, "UTO 100000001", "12000"),
    (IdType::Passport, "UTO 100000002", "8500"),
    (IdType::Passport, "UTO 100000004", "4200"),
    (IdType::Passport, "UTO 100000002", ""),
    (IdType::Passport, "UTO 300000001", "30000"),
    (IdType::Passport, "UTO 300000002", "17600"),
    (IdType::Passport, "UTO 300000003", "25000"),
    (IdType::Phone, "+99930000004", "2700"),
];

/// Reports the loans as the developer's backend would.
///
/// # Errors
/// When the developer's node does not accept the call.
pub(super) async fn report(home: &Home, backend_token: &str) -> anyhow::Result<()> {
    let report = |((id_type, value, balance), number): ((_, &str, &str), u32)| {
        let borrower = identifier(id_type, value);
        let granted_at = now().minus(LOAN_AGE);
        v1::LoanReport {
            balance: balance.to_owned(),
            ..drafts::loan(
                &format!("BOOK-{number}"),
                borrower,
                v1::LoanStatus::Current,
                granted_at,
            )
        }
    };
    let request = drafts::loans(LOANS.into_iter().zip(1..).map(report).collect());
    let backend = connect(home, OWN_MEMBER).await?.with_token(backend_token)?;
    backend.call(&request).await?;
    Ok(())
}
