//! Code that several services use. Code for only one service belongs in that service's folder.
//!
//! `requests.rs` and `responses.rs` convert between the API and the engine, `person.rs` reads who asks, and
//! `journal_stream.rs` follows the journal.

pub(super) mod arrears;
pub(super) mod cached;
pub(super) mod diagnostics;
pub(super) mod disputable;
pub(super) mod disputes;
pub(super) mod effect;
pub(super) mod exposure;
pub(super) mod journal_stream;
pub(super) mod logged_lookups;
mod merged_lookups;
pub(super) mod outcomes;
pub(super) mod person;
pub(super) mod publish;
pub(super) mod requests;
pub(super) mod responses;
pub mod warning;
