//! Trials of the protocol: consortia of the engine's replicas in virtual time, over a network with faults
//! and with hostile members, and what must hold all the same. Everything comes from a seed; nothing here
//! reads a clock or touches a disk.
#![deny(clippy::float_arithmetic)]

pub mod dice;
pub mod ordered;

pub mod backup;
pub mod consortium;
pub mod limits;
pub mod random_statements;

pub mod checks;
pub mod feed_activity;
pub mod network;
pub mod raw_signer;
pub mod trial;
