//! Exponential back-off for peers that could not deliver what this node asked for.

use interlock_record::{Span, Time};

/// The back-off after `failures` failures in a row: one second, doubled with each further failure,
/// at most `most`.
pub(crate) fn backoff(failures: u32, most: Span) -> Span {
    Span::from_secs(1 << failures.saturating_sub(1).min(16)).min(most)
}

/// Whether a back-off that ends at `until` is still running. One that seems to last longer than
/// `most` was set before the clock was set back, and is ignored.
pub(crate) fn backing_off(until: Option<Time>, now: Time, most: Span) -> bool {
    until.is_some_and(|until| now < until && until <= now.plus(most))
}
