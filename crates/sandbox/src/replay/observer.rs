//! One node watched during a replay: when it put which lock in force.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::follow::{next_message, next_or_outage};
use interlock_admin::times::time;
use interlock_admin::wording::Say;
use interlock_client::term::wire;
use interlock_client::{Client, Follower, Start, decisions_from};
use interlock_record::Measure;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, DecisionEvent, WatchDecisionsRequest, WatchDecisionsResponse};
use tokio::task::JoinHandle;
use tokio::time::Instant;

/// From this measure on it is a lock.
pub(super) const LOCKED: Measure = Measure::Lock;
/// How long a node may take to tell its state.
const STATE_LIMIT: Duration = Duration::from_secs(60);

/// A lock by subject and by the instant from which it is in force, in µs since the epoch.
pub(super) type LockKey = (Vec<u8>, i64);
/// When a node wrote down that each lock is in force, in µs since the epoch.
pub(super) type Locks = BTreeMap<LockKey, i64>;

/// A node that is watched.
#[derive(Debug)]
pub(super) struct Observer {
    pub node: Client,
    /// Which member's node it is.
    pub member: String,
    /// The consortium's id.
    pub consortium: Vec<u8>,
    seen: Arc<Mutex<Seen>>,
    task: JoinHandle<()>,
}

/// What came over the watch so far.
#[derive(Debug)]
struct Seen {
    locks: Locks,
    last_message_at: Instant,
    /// `None` after an outage, until the missed events have arrived.
    caught_up_at: Option<Instant>,
    refused: Option<String>,
}

impl Observer {
    /// Starts to watch; returns when everything from now on will be seen.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses, is gone, or does not tell its state in time.
    pub(super) async fn start(node: Client, say: Say) -> Result<Self, Failure> {
        let status = node.call(&v1::GetStatusRequest {}).await?;
        let request = WatchDecisionsRequest {
            at_least: wire(LOCKED),
            ..Default::default()
        };
        let mut follower = node.follow(decisions_from(Start::State, request)).await?;
        let address = node.address().clone();
        let caught_up = async {
            while !matches!(
                next_message(&mut follower, say).await?.kind,
                Some(Kind::CaughtUp(_))
            ) {}
            Ok::<(), Failure>(())
        };
        tokio::time::timeout(STATE_LIMIT, caught_up)
            .await
            .map_err(|_| {
                let message = format!(
                    "the node at {address} did not report its state within {STATE_LIMIT:?}"
                );
                Failure::new(Exit::Unreachable, message)
            })??;
        let seen = Arc::new(Mutex::new(Seen::new(Instant::now())));
        let task = tokio::spawn(observe(follower, Arc::clone(&seen), say));
        Ok(Self {
            node,
            member: status.member,
            consortium: status.consortium,
            seen,
            task,
        })
    }

    /// Whether everything that the node wrote before `since` has come: it said so, or was quiet
    /// for so long.
    ///
    /// # Errors
    /// [`Failure`] when the node ended the watch for good.
    pub(super) fn has_all(&self, since: Instant, quiet: Duration) -> Result<bool, Failure> {
        let seen = lock(&self.seen);
        if let Some(refused) = &seen.refused {
            return Err(Failure::new(Exit::Refused, refused.clone()));
        }
        Ok(seen.has_all(since, quiet))
    }

    /// The locks that the node put in force since the watch began.
    pub(super) fn locks(&self) -> Locks {
        lock(&self.seen).locks.clone()
    }
}

impl Drop for Observer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn observe(mut follower: Follower<WatchDecisionsRequest>, seen: Arc<Mutex<Seen>>, say: Say) {
    loop {
        match next_or_outage(&mut follower, say).await {
            Ok(message) => lock(&seen).take(message, follower.is_caught_up(), Instant::now()),
            Err(failure) => {
                lock(&seen).refused = Some(failure.to_string());
                return;
            }
        }
    }
}

/// Nothing panics while it holds the lock; if it did, what was seen is still right.
fn lock(seen: &Mutex<Seen>) -> MutexGuard<'_, Seen> {
    seen.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Seen {
    const fn new(now: Instant) -> Self {
        Self {
            locks: Locks::new(),
            last_message_at: now,
            caught_up_at: Some(now),
            refused: None,
        }
    }

    fn has_all(&self, since: Instant, quiet: Duration) -> bool {
        self.caught_up_at
            .is_some_and(|at| at > since || self.last_message_at.max(since).elapsed() >= quiet)
    }

    fn take(&mut self, message: Option<WatchDecisionsResponse>, is_caught_up: bool, now: Instant) {
        let Some(message) = message else {
            self.caught_up_at = None;
            return;
        };
        self.last_message_at = now;
        match message.kind {
            Some(Kind::CaughtUp(_)) if is_caught_up => self.caught_up_at = Some(now),
            Some(Kind::Event(event)) => {
                if let Some((key, recorded_at)) = lock_of(event) {
                    // The same message may come twice, and a revision may say it again.
                    self.locks.entry(key).or_insert(recorded_at);
                }
            }
            _ => {}
        }
    }
}

/// The lock that an event puts in force, if it does.
fn lock_of(event: DecisionEvent) -> Option<(LockKey, i64)> {
    let puts_in_force = event.change() == v1::DecisionChange::Effective
        && event.scope() == v1::Scope::Consortium
        && event.to >= wire(LOCKED)
        && event.to > event.from;
    let at = time(event.at)?;
    let recorded_at = time(event.recorded_at)?;
    puts_in_force.then(|| ((event.subject, at.0.micros()), recorded_at.0.micros()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(change: v1::DecisionChange, from: v1::Measure, to: v1::Measure) -> DecisionEvent {
        let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        DecisionEvent {
            change: change.into(),
            scope: v1::Scope::Consortium.into(),
            from: from.into(),
            to: to.into(),
            subject: vec![7; 32],
            at: at(1),
            recorded_at: at(2),
            ..Default::default()
        }
    }

    #[test]
    fn silence_ends_no_backlog_after_an_outage() {
        let now = Instant::now();
        let mut seen = Seen::new(now);
        assert!(seen.has_all(now, Duration::ZERO));
        let end = || {
            Some(WatchDecisionsResponse {
                kind: Some(Kind::CaughtUp(v1::StateEnd::default())),
                cursor: String::new(),
            })
        };
        for (message, is_caught_up) in [(None, false), (end(), false), (end(), true)] {
            seen.take(message, is_caught_up, now);
            assert_eq!(seen.has_all(now, Duration::ZERO), is_caught_up);
        }
    }

    #[test]
    fn only_a_lock_that_comes_into_force_counts() {
        use v1::DecisionChange as Change;
        let lock = lock_of(event(
            Change::Effective,
            v1::Measure::Review,
            v1::Measure::Lock,
        ));
        assert_eq!(lock, Some(((vec![7; 32], 1_000_000), 2_000_000)));
        for (change, from, to) in [
            (Change::Announced, v1::Measure::None, v1::Measure::Lock),
            (Change::Effective, v1::Measure::None, v1::Measure::Freeze),
            (Change::Effective, v1::Measure::Close, v1::Measure::Lock),
            (Change::Revised, v1::Measure::None, v1::Measure::Lock),
        ] {
            assert_eq!(lock_of(event(change, from, to)), None);
        }
        let own = DecisionEvent {
            scope: v1::Scope::Own.into(),
            ..event(Change::Effective, v1::Measure::None, v1::Measure::Lock)
        };
        assert_eq!(lock_of(own), None);
    }
}
