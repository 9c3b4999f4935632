//! The node itself: the writer around the engine's replica, its peers, custody of keys, storage and configuration.
//!
//! One thread owns the replica ([`writer`]); everything else sends it commands over bounded channels.
//! `interlock-node-api` has the gRPC services, and `interlock-node-server` starts and stops all parts.

// `writer/testutils.rs` is compiled in another crate too, so it names this one.
#[cfg(test)]
extern crate self as interlock_node;

pub mod access;
mod charter_watch;
pub mod checks;
pub mod config;
pub mod counter;
pub mod custody;
pub mod peers;
pub mod protection;
pub mod readiness;
pub mod sentences;
pub mod storage;
pub mod writer;

pub use access::certificate::certificate_end;
pub use charter_watch::CharterWatch;
pub use config::sandbox::{SLOW_LOOKUP, Sandbox};
pub use config::{Config, LoadedConfig};
pub use counter::CounterKey;
pub use interlock_store::StoreError;
pub use storage::backup::{RestoreOptions, restore};
