//! How long the writer's steps and commits take. `metrics` exports them.

use std::time::Duration;

use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};

/// Seconds: 50 µs and twice as much each time, up to 1.6 s.
pub fn durations() -> Histogram {
    Histogram::new(exponential_buckets(0.000_05, 2.0, 16))
}

/// The writer's durations. All clones share them.
#[derive(Debug, Clone)]
pub struct WriterMeters {
    pub(crate) step: Histogram,
    pub(crate) commit: Histogram,
}

impl Default for WriterMeters {
    fn default() -> Self {
        Self {
            step: durations(),
            commit: durations(),
        }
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
