//! The counter: counts applications, loans and shared identifiers under pseudonyms that it cannot reverse.
//!
//! The `server` validates calls and queues them. A `worker` reads what a batch of them needs into a
//! `transaction`, runs the `operations` in memory, and commits the result to the `store` unless another
//! worker has changed the same rows. All entries on one pseudonym are one row, so checks of one person are
//! serialised across instances. Nothing else is kept between batches.
//!
//! Members keep copies of their entries. `changes` and `tombstones` record what they must learn, `proof`
//! authenticates the copies, and `recovery` marks the answers while they send them back after a loss.
//!
//! `config`, `health`, `metrics` and [`report`] are for its operator.

mod changes;
mod config;
mod counting;
mod health;
mod index;
mod links;
mod metrics;
mod operations;
mod options;
mod proof;
mod recovery;
pub mod report;
mod retention;
mod server;
mod stolen;
mod store;
mod sweeper;
mod tombstones;
mod transaction;
mod users;
mod validate;
mod worker;

pub use config::Config;
pub use health::{Health, Monitor};
pub use options::{Limits, Options};
pub use server::Counter;
pub use store::{Memory, Postgres, Store, StoreError};
