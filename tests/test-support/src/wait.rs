//! Waits for a condition by polling it.

use std::time::Duration;

use tokio::time::{Instant, sleep};

/// How long a test waits for something that must happen.
pub const DEADLINE: Duration = Duration::from_secs(30);
/// The interval between the first attempts.
pub const POLL: Duration = Duration::from_millis(10);
/// Long waits poll less often, which leaves the cores to the tests that run beside them.
pub const MAX_POLL: Duration = Duration::from_millis(200);

/// Repeats `check` until it succeeds, at intervals that grow up to `max_interval`.
///
/// # Errors
/// Its last error, once `limit` has passed.
pub async fn retry<T, E>(
    limit: Duration,
    max_interval: Duration,
    mut check: impl AsyncFnMut() -> Result<T, E>,
) -> Result<T, E> {
    let start = Instant::now();
    loop {
        match check().await {
            Err(_) if start.elapsed() <= limit => {}
            result => return result,
        }
        sleep((start.elapsed() / 2).max(POLL).min(max_interval)).await;
    }
}

/// Repeats `check` until it succeeds.
///
/// # Panics
/// With its last error, after [`DEADLINE`].
pub async fn eventually<T>(what: &str, check: impl AsyncFnMut() -> Result<T, String>) -> T {
    let result = retry(DEADLINE, MAX_POLL, check).await;
    result.unwrap_or_else(|saw| panic!("{what}: not within {DEADLINE:?}, at last {saw}"))
}
