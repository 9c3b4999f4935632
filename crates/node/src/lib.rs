//! The node: configuration, clock, writer, peers and services around the engine's replica.
//!
//! One thread owns the replica ([`writer`]); everything else sends it commands over bounded
//! channels. [`run`](run()) starts all parts and ends them.

mod access;
mod charter_watch;
mod checks;
pub mod cluster;
pub mod config;
mod counter;
pub mod custody;
mod listeners;
pub mod metrics;
pub mod peers;
pub mod protection;
pub mod readiness;
pub mod runtime;
mod sentences;
mod services;
pub mod storage;
pub mod writer;

pub use access::certificate::certificate_end;
pub use charter_watch::CharterWatch;
pub use config::sandbox::{SLOW_LOOKUP, Sandbox};
pub use config::{Config, LoadedConfig};
pub use counter::CounterKey;
pub use interlock_store::StoreError;
pub use listeners::certificate_hosts;
pub use runtime::handles::NodeHandles;
pub use runtime::run::{FirstSignature, run};
pub use runtime::start_fault::StartFailureKind;
pub use runtime::store_files::{check_store, repair_store};
pub use storage::backup::{RestoreOptions, restore};
