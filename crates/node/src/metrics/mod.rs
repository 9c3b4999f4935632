//! The metrics of docs/reference/metrics.md for Prometheus, over HTTP on a loopback address.
//!
//! Labels are members, names of tokens, and stable names that are fixed in the program, so no metric can name a
//! subject. Everything except the writer's durations and the unreported arrears is read for each scrape.

mod builder;
mod cluster;
mod counter;
mod export;
mod last_backup;
mod leader;
mod review_backlog;
mod serve;

use std::time::Duration;

use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};

pub use builder::{Labels, MetricsBuilder};
pub use export::{MAX_DUE_COUNTED, Source};
pub use review_backlog::MAX_BACKLOG_COUNTED;
pub use serve::{Endpoint, MAX_SCRAPES, Probe, serve};

/// Seconds: 50 µs and twice as much each time, up to 1.6 s.
pub fn durations() -> Histogram {
    Histogram::new(exponential_buckets(0.000_05, 2.0, 16))
}

/// The writer's durations. All clones share them.
#[derive(Debug, Clone)]
pub struct WriterMeters {
    step: Histogram,
    commit: Histogram,
}

impl Default for WriterMeters {
    fn default() -> Self {
        Self { step: durations(), commit: durations() }
    }
}

impl WriterMeters {
    /// Records the duration of a step.
    pub fn stepped(&self, took: Duration) {
        self.step.observe(took.as_secs_f64());
    }

    /// Records the duration of a commit with its fsync.
    pub fn committed(&self, took: Duration) {
        self.commit.observe(took.as_secs_f64());
    }
}
