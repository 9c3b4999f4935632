//! What a node and a counter both run on: authenticated [`connection`]s, the clock and the rest of the
//! operating [`system`], the reading of a [`config`] file, and the server of [`metrics`] and probes.
//!
//! It never sees the engine or a store, and does not know what is sent over a connection.

pub mod config;
pub mod connection;
pub mod metrics;
pub mod system;
