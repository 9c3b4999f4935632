//! How flags become decisions, and what staff do about them.

mod approvals;
mod breaker;
mod customers;
mod degraded;
pub(crate) mod disputes;
mod explanations;
mod held_easings;
mod independence;
mod omissions;
mod outcomes;
mod previews;
mod proofs;
mod propagation;
pub(crate) mod reviews;
mod scenarios;
mod timers;
