//! Whether the writer is making progress, for a watchdog that would otherwise restart the node.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Counts the writer's commits. They come several times a second, also where there is nothing to
/// write. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Progress(Arc<AtomicU64>);

impl Progress {
    /// A commit begins, or is tried again on a full disk: a restart would not help there.
    pub fn note(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    /// How many commits have begun since the start.
    pub fn count(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}
