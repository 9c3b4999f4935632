//! Charters, members, keys and peppers.

mod address_changes;
mod amendments;
pub(crate) mod charter_history;
mod charter_mistakes;
mod collusion;
pub(crate) mod mailbox;
mod new_members;
mod newer_rules;
pub(crate) mod peppers;
pub(crate) mod protection;
mod succession;
mod suspension;
mod trustee;
