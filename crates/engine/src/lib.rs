//! One replica of the consortium as a pure state machine, which applies [`interlock_rules`].
//! No clock, no I/O, no floating point, no unordered iteration.
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

pub mod ledger;
pub mod local;
pub mod mailbox;
pub mod replica;

pub mod proof;
pub mod results;
