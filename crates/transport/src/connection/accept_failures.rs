//! What a listener does when the system fails to accept a connection: it pauses, and says so once.

use std::io;
use std::time::Duration;

/// How long to wait after the system failed to accept a connection, for example with too many open
/// files. Without it a listener would try again at once, for ever.
pub const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Logs when a listener begins to fail, and when it accepts again.
#[derive(Debug)]
pub struct AcceptFailures {
    listener: &'static str,
    failing: bool,
}

impl AcceptFailures {
    /// For a listener that the log calls so.
    pub const fn of(listener: &'static str) -> Self {
        Self {
            listener,
            failing: false,
        }
    }

    /// The system gave an error instead of a connection. Returns how long to wait, which is nothing
    /// if only that one connection broke.
    pub fn failed(&mut self, error: &io::Error) -> Duration {
        if is_of_the_connection(error) {
            return Duration::ZERO;
        }
        if !std::mem::replace(&mut self.failing, true) {
            let listener = self.listener;
            tracing::error!(
                listener,
                %error,
                "cannot accept connections: retrying, and open connections are unaffected"
            );
        }
        ACCEPT_PAUSE
    }

    /// A connection was accepted.
    pub fn accepted(&mut self) {
        if std::mem::take(&mut self.failing) {
            tracing::info!(listener = self.listener, "accepts connections again");
        }
    }
}

fn is_of_the_connection(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::ConnectionAborted
            | io::ErrorKind::ConnectionReset
            | io::ErrorKind::ConnectionRefused
            | io::ErrorKind::Interrupted
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listener_pauses_only_when_the_system_has_no_room() {
        let mut failures = AcceptFailures::of("test");
        let broken = io::Error::from(io::ErrorKind::ConnectionAborted);
        assert!(failures.failed(&broken).is_zero() && !failures.failing);
        // "Too many open files", which has no kind of its own.
        let none_left = io::Error::from_raw_os_error(24);
        assert_eq!(failures.failed(&none_left), ACCEPT_PAUSE);
        assert!(failures.failing);
        failures.accepted();
        assert!(!failures.failing);
    }
}
