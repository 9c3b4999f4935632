//! The counter: counts applications, loans and shared identifiers under pseudonyms that it cannot reverse.
//!
//! Its logic is in [`interlock_counter_core`]. The `server` validates calls and queues them. A `worker` runs
//! a batch of them in one transaction, and commits the result to the `store` unless another worker has
//! changed the same rows. Nothing is kept between batches.
//!
//! `config`, `health`, `metrics` and [`report`] are for its operator.

mod config;
mod health;
mod metrics;
mod options;
pub mod report;
mod server;
mod store;
mod sweeper;
mod worker;

pub use config::Config;
pub use health::{Health, Monitor};
pub use interlock_counter_core::limits::Limits;
pub use options::Options;
pub use server::Counter;
pub use store::{Memory, Postgres, Store, StoreError};
