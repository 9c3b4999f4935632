//! Loan reports and loan applications.

mod applicants;
pub(crate) mod applications;
mod batches;
pub(crate) mod exposure;
pub(crate) mod reports;
mod sharing;

/// A policy without its activity rules, for a consortium without a counter.
pub(crate) fn flags_only(policy: &str) -> String {
    let mut policy: toml::Table = policy.parse().expect("a policy is TOML");
    policy.remove("activity");
    policy.to_string()
}
