//! A member's other writes: flags, customers and manual actions, and their previews and approvals.

mod approvals;
pub(super) mod customers;
mod effects;
pub(super) mod four_eyes;
pub(super) mod manual_actions;
mod outcomes;
pub(super) mod publication;
mod recalls;
