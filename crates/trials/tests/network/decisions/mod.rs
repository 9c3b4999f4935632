//! Which statements count, what is decided from them, and how a decision is proven.

pub(super) mod activities;
mod cases;
mod disputes;
mod large_subjects;
mod late_statements;
mod limits;
mod proofs;
mod revisits;
pub(super) mod simulation;
