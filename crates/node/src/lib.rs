//! The node: configuration, clock, writer, peers and services around the engine's replica.
//!
//! One thread owns the replica ([`writer`]); everything else sends it commands over bounded
//! channels. [`run`](run()) starts all parts and ends them.

mod access;
pub mod audit;
mod backup;
mod charter_watch;
pub mod clock;
mod clock_watch;
pub mod cluster;
pub mod config;
pub mod custody;
pub mod destroyer;
pub mod disk_space;
pub mod hardening;
pub mod joining;
mod last_backup;
mod listeners;
mod lookup_log;
pub mod metrics;
pub mod open_files;
pub mod peers;
pub mod peppers;
mod private_socket;
pub mod readiness;
pub mod retention;
mod run;
pub mod salts;
mod sandbox;
pub mod service_manager;
pub mod services;
pub mod shutdown;
mod start_fault;
mod startup;
mod store_files;
mod threads;
pub mod transport;
mod withholding;
pub mod writer;

pub use backup::{RestoreOptions, restore};
pub use charter_watch::CharterWatch;
pub use config::{Config, LoadedConfig};
pub use interlock_store::StoreError;
pub use listeners::certificate_end;
pub use run::{FirstSignature, run};
pub use sandbox::{SLOW_LOOKUP, Sandbox};
pub use start_fault::StartFailureKind;
pub use store_files::{check_store, repair_store};
