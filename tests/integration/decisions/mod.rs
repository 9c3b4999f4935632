//! How flags become decisions, and what staff do about them.

mod approvals;
mod breaker;
mod customers;
pub(crate) mod disputes;
mod explanations;
mod independence;
mod outcomes;
mod previews;
mod proofs;
mod propagation;
pub(crate) mod reviews;
mod scenarios;
mod timers;
