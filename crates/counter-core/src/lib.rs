//! The counter's logic, without I/O. Time and randomness are arguments.
//!
//! A call passes [`validate`] and becomes one of the [`operations`]. It names the rows that it needs, which the
//! caller reads from a [`store`] into a [`transaction`]. Running the call gives its response and a commit. All
//! entries on one pseudonym are one row, so concurrent checks of one person conflict. The [`index`] rows are
//! derived from that row.
//!
//! Members keep copies of their entries. `changes` and `tombstones` record what they must learn, [`proof`]
//! authenticates the copies, and [`recovery`] marks the answers while members send them back after a loss.
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

mod changes;
mod counting;
pub mod index;
pub mod key_hash;
pub mod limits;
mod links;
pub mod operations;
pub mod proof;
pub mod recovery;
pub mod retention;
mod stolen;
pub mod store;
pub mod tables;
mod tombstones;
pub mod transaction;
mod users;
pub mod validate;
