//! How a commit tells `storage/destroyer.rs` that the purge queue has grown.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::timeout;

/// A purge starts when the queue has not grown for this long. Erasures and ageing take many steps, and
/// a purge after each would rewrite the same files again and again.
const QUIET: Duration = Duration::from_millis(500);
/// How long a purge is put off at most.
const MAX_DELAY: Duration = Duration::from_secs(300);

/// What a purge covers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scope {
    /// What is in the queue.
    #[default]
    Queued,
    /// All content that was ever erased, because the queue lacks some of it. Takes long.
    Everything,
}

impl Scope {
    /// The scope that is needed if some erased content is, or is not, missing from the queue.
    pub const fn of(has_unqueued: bool) -> Self {
        if has_unqueued {
            Self::Everything
        } else {
            Self::Queued
        }
    }
}

/// A handle to the destroyer. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct PurgeHandle {
    /// The scope of the purge with which it starts.
    pub first: Scope,
    queued: Arc<Notify>,
}

impl PurgeHandle {
    /// A handle to a destroyer that starts with a purge of this scope.
    pub fn new(first: Scope) -> Self {
        Self {
            first,
            queued: Arc::default(),
        }
    }

    /// Tells the destroyer that a commit has added to the queue.
    pub fn wake(&self) {
        self.queued.notify_one();
    }

    /// Waits until the queue has grown, and has then stopped growing.
    pub(crate) async fn settled(&self) {
        self.queued.notified().await;
        let quiet = async { while timeout(QUIET, self.queued.notified()).await.is_ok() {} };
        let _ = timeout(MAX_DELAY, quiet).await;
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_purge_waits_for_the_end_of_a_burst_but_not_for_ever() {
        let tick = Duration::from_millis(100);
        for (steps, expected) in [(1, QUIET), (11, tick * 10 + QUIET), (u32::MAX, MAX_DELAY)] {
            let (destructions, start) = (PurgeHandle::default(), Instant::now());
            let burst = async {
                for _ in 0..steps {
                    destructions.wake();
                    sleep(tick).await;
                }
                std::future::pending::<()>().await;
            };
            tokio::select! {
                () = burst => {}
                () = destructions.settled() => {}
            }
            assert_eq!(start.elapsed(), expected);
        }
    }
}
