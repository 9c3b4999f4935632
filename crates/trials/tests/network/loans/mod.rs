//! Loan reports: what a member stores, derives and signs for them.

mod disputes;
mod documents;
mod echoes;
mod grant_dates;
mod history;
mod import_undo;
mod intent;
mod lists;
mod numbers;
mod packing;
mod quota;
mod recalls;
mod renewals;
mod reports;
mod restores;
mod sharing;
mod standing;
mod steady;
