//! Erasure of statements, and retention of a member's own data.

mod erased_repayments;
pub(super) mod erasure;
mod forgotten_borrowers;
mod journal_and_keys;
mod rounds;
