//! Capped exponential back-off.

use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBackoff, ExponentialBuilder};

/// The wait after the first failure.
pub(crate) const FIRST_BACKOFF: Duration = Duration::from_millis(250);

/// The endless waits between consecutive failed attempts.
pub(crate) fn backoff_up_to(max: Duration) -> ExponentialBackoff {
    ExponentialBuilder::new()
        .with_min_delay(FIRST_BACKOFF)
        .with_max_delay(max)
        .without_max_times()
        .build()
}
