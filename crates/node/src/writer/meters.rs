//! How long the writer's steps and commits take. `metrics` exports them.

use std::time::Duration;

use interlock_node_transport::metrics::durations;
use prometheus_client::metrics::histogram::Histogram;

/// The writer's durations. All clones share them.
#[derive(Debug, Clone)]
pub struct WriterMeters {
    /// How long the engine's steps take.
    pub step: Histogram,
    /// How long their commits take.
    pub commit: Histogram,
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
