//! The node's clock: the system's, or one that tests and simulations step.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::ensure;
use interlock_record::{Span, Time, saturating_i64};
use interlock_rules::charter::{Charter, Member};
use serde::Deserialize;
use tokio::sync::watch;

/// A clock that stands still until it is stepped from outside: for simulations and tests, in which
/// a year passes in minutes.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClockConfig {
    /// Its time when the node starts.
    pub stands_at: Time,
    /// Whether it is compared with the clocks of the other members. In a play it is not: there the
    /// clocks are stepped one after another.
    #[serde(default)]
    pub compared: bool,
}

impl ClockConfig {
    /// The clock.
    ///
    /// # Errors
    /// If a member is on another machine, because then the consortium is real.
    pub fn clock(&self, charter: &Charter) -> anyhow::Result<Clock> {
        for (id, Member { address, .. }) in &charter.members {
            ensure!(
                is_loopback(address),
                "clock: expected all members on this machine, since time is stepped in plays and tests only, got {id} at {address}"
            );
        }
        let clock = SteppedClock(Arc::new(watch::Sender::new(self.stands_at)));
        let compared = self.compared;
        Ok(Clock(TimeSource::Stepped { clock, compared }))
    }
}

/// Whether an address, `host:port`, is on this machine.
fn is_loopback(address: &str) -> bool {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    ip.map_or(host == "localhost", |ip| ip.is_loopback())
}

/// The only source of time in a node. Cheap to clone.
#[derive(Clone)]
pub struct Clock(TimeSource);

#[derive(Clone)]
enum TimeSource {
    Reading(Arc<dyn Fn() -> Time + Send + Sync>),
    Stepped { clock: SteppedClock, compared: bool },
}

/// A clock that stands still until it is moved.
#[derive(Debug, Clone)]
pub struct SteppedClock(Arc<watch::Sender<Time>>);

impl Clock {
    /// The system's clock.
    pub fn system() -> Self {
        Self::reading(now)
    }

    /// A clock whose time is what `read` returns.
    pub fn reading(read: impl Fn() -> Time + Send + Sync + 'static) -> Self {
        Self(TimeSource::Reading(Arc::new(read)))
    }

    /// A clock that stands at `at`.
    pub fn standing_at(at: Time) -> Self {
        let clock = SteppedClock(Arc::new(watch::Sender::new(at)));
        Self(TimeSource::Stepped {
            clock,
            compared: false,
        })
    }

    /// The current time.
    pub fn now(&self) -> Time {
        match &self.0 {
            TimeSource::Reading(read) => read(),
            TimeSource::Stepped { clock, .. } => clock.now(),
        }
    }

    /// For a stepped clock, the handle that moves it.
    pub const fn stepped(&self) -> Option<&SteppedClock> {
        match &self.0 {
            TimeSource::Reading(_) => None,
            TimeSource::Stepped { clock, .. } => Some(clock),
        }
    }

    /// Whether the node compares it with the clocks of the other members.
    pub const fn is_compared(&self) -> bool {
        matches!(
            self.0,
            TimeSource::Reading(_) | TimeSource::Stepped { compared: true, .. }
        )
    }

    /// Waits for this long; a stepped clock has to be moved that far.
    pub async fn sleep(&self, wait: Duration) {
        self.sleep_from(self.now(), wait).await;
    }

    /// The same, but a stepped clock's moves since `start` count.
    pub(crate) async fn sleep_from(&self, start: Time, wait: Duration) {
        match &self.0 {
            TimeSource::Reading(_) => tokio::time::sleep(wait).await,
            TimeSource::Stepped { clock, .. } => {
                let micros = saturating_i64(wait.as_micros());
                let until = start.plus(Span::from_micros(micros).unwrap_or(Span::MAX));
                // The sender is this clock's own: it is there.
                let _ = clock.0.subscribe().wait_for(|now| *now >= until).await;
            }
        }
    }
}

impl SteppedClock {
    /// The current time.
    pub fn now(&self) -> Time {
        *self.0.borrow()
    }

    /// Moves it forward; it never goes back.
    pub fn move_to(&self, at: Time) {
        self.0.send_if_modified(|now| {
            let moves = *now < at;
            *now = at.max(*now);
            moves
        });
    }
}

impl std::fmt::Debug for Clock {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Clock").field(&self.now()).finish()
    }
}

/// A span as timers take it.
pub const fn duration(span: Span) -> Duration {
    Duration::from_micros(span.micros().unsigned_abs())
}

/// The system's time. A clock before 1970 or after 9999 counts as 1970.
///
/// # Panics
/// Never: the epoch is an instant.
pub fn now() -> Time {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .ok()
        .and_then(|since| i64::try_from(since.as_micros()).ok())
        .and_then(Time::from_micros)
        .unwrap_or_else(|| Time::from_micros(0).expect("the epoch is an instant"))
}

/// Fresh random bytes from the system.
///
/// # Errors
/// When the system has none to give.
pub fn random<const N: usize>() -> std::io::Result<[u8; N]> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(std::io::Error::other)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_this_machine_is_loopback() {
        for address in [
            "127.0.0.1:7100",
            "127.9.8.7:1",
            "[::1]:7100",
            "localhost:7100",
        ] {
            assert!(is_loopback(address), "{address}");
        }
        for address in [
            "10.0.0.1:7100",
            "node.example:7100",
            "[2001:db8::1]:7100",
            "",
        ] {
            assert!(!is_loopback(address), "{address}");
        }
    }

    #[tokio::test]
    async fn who_sleeps_by_a_standing_clock_wakes_when_it_has_been_moved() {
        let start: Time = "2026-01-01T00:00:00Z".parse().expect("a time");
        let clock = Clock::standing_at(start);
        let sleeper = clock.clone();
        let slept = tokio::spawn(async move {
            sleeper.sleep(Duration::from_secs(60)).await;
            sleeper.now()
        });
        // It has to have begun: it sleeps from what the clock shows then.
        tokio::task::yield_now().await;
        let stepped = clock.stepped().expect("it stands");
        stepped.move_to(start.plus(Span::from_secs(59)));
        tokio::task::yield_now().await;
        assert!(!slept.is_finished());
        stepped.move_to(start.plus(Span::from_secs(60)));
        assert_eq!(
            slept.await.expect("it wakes"),
            start.plus(Span::from_secs(60))
        );
        stepped.move_to(start);
        assert_eq!(
            clock.now(),
            start.plus(Span::from_secs(60)),
            "it never goes back"
        );
    }
}
