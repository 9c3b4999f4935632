//! Time-outs of calls between nodes: whatever the peer does, each call ends.

use std::time::Duration;

use tokio::time::error::Elapsed;
use tokio::time::{Instant, timeout};

/// How long a peer may take for its hello.
pub(super) const HELLO_TIMEOUT: Duration = Duration::from_secs(5);

/// How long an offer of charter versions or drafts may take.
pub(super) const OFFER_TIMEOUT: Duration = Duration::from_secs(30);

/// How long a peer may take to send or to accept the next chunk. While this node pulls a feed from
/// one peer, it asks no other for it.
pub(super) const CHUNK_TIMEOUT: Duration = Duration::from_secs(10);

/// A transfer that is slower than this, after its first [`CHUNK_TIMEOUT`], is broken off. Otherwise
/// a peer that sends a few bytes at a time could hold it for ever.
pub(super) const MIN_BYTES_A_SECOND: u64 = 16 * 1_024;

/// The time-outs of one transfer: one for each chunk, and one for the whole that grows with the
/// bytes transferred.
#[derive(Default)]
pub(super) struct TransferTimeout {
    waited: Duration,
    bytes: u64,
}

impl TransferTimeout {
    /// Waits for the peer's next step.
    ///
    /// # Errors
    /// When it takes too long.
    pub(super) async fn wait<T>(&mut self, step: impl Future<Output = T>) -> Result<T, Elapsed> {
        let begun = Instant::now();
        let result = timeout(self.left().min(CHUNK_TIMEOUT), step).await;
        self.waited += begun.elapsed();
        result
    }

    fn left(&self) -> Duration {
        let earned = Duration::from_millis(self.bytes.saturating_mul(1_000) / MIN_BYTES_A_SECOND);
        (CHUNK_TIMEOUT + earned).saturating_sub(self.waited)
    }

    /// Extends the time for the whole transfer by what these bytes may take.
    pub(super) fn transferred(&mut self, bytes: usize) {
        self.bytes = self.bytes.saturating_add(bytes as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_transfer_that_is_too_slow_ends() {
        let begun = Instant::now();
        let mut transfer = TransferTimeout::default();
        let slow = || tokio::time::sleep(Duration::from_secs(9));
        while transfer.wait(slow()).await.is_ok() {
            transfer.transferred(400);
        }
        assert_eq!(begun.elapsed().as_secs(), CHUNK_TIMEOUT.as_secs());
        // At the least rate it may go on for ever.
        let mut transfer = TransferTimeout::default();
        for _ in 0..1_000 {
            transfer.wait(slow()).await.expect("it is fast enough");
            transfer.transferred(9 * 16 * 1_024);
        }
    }
}
