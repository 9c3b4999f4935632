//! The metrics of docs/reference/metrics.md for Prometheus, over HTTP on a loopback address.
//!
//! Labels are members, names of tokens, and stable names that are fixed in the program, so no metric can name a
//! subject. Everything except durations and the results of the background scan is read for each scrape.

mod cluster;
mod counter;
mod export;
mod leader;
mod review_backlog;

pub use export::{MAX_DUE_COUNTED, Source};
pub use review_backlog::MAX_BACKLOG_COUNTED;
