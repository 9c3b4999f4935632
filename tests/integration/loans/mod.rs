//! Loan reports and loan applications.

mod applicants;
pub(crate) mod applications;
mod batches;
pub(crate) mod exposure;
pub(crate) mod reports;
mod sharing;
