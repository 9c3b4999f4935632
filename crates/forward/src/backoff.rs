//! Capped exponential back-off.

use std::time::Duration;

/// The wait after the first failure.
pub(crate) const FIRST_BACKOFF: Duration = Duration::from_millis(250);

/// The waits between consecutive failed attempts.
#[derive(Debug)]
pub(crate) struct Backoff {
    next: Duration,
    max: Duration,
}

impl Backoff {
    pub(crate) const fn up_to(max: Duration) -> Self {
        Self {
            next: FIRST_BACKOFF,
            max,
        }
    }

    /// The wait after one more failure.
    pub(crate) fn failed(&mut self) -> Duration {
        let wait = self.next;
        self.next = (wait * 2).min(self.max);
        wait
    }

    pub(crate) const fn reset(&mut self) {
        self.next = FIRST_BACKOFF;
    }
}
