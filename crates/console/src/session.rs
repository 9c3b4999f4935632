//! Sessions. They live in memory only, so a restart of the console signs everybody out.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use axum::http::Extensions;
use interlock_client::{Client, random_key, v1};
use tokio::sync::oneshot;

/// A session ends after this time even if it is in use.
const MAX_AGE: Duration = Duration::from_hours(12);
/// A further sign-in ends the token's least recently used session.
const MAX_SESSIONS_PER_TOKEN: usize = 32;
/// For how long signing in again returns to the open cases.
const RESUMABLE_FOR: Duration = Duration::from_hours(1);
/// How long before a session's end its pages warn.
const WARNING_PERIOD: Duration = Duration::from_mins(2);
const MAX_STATUS_INTERVAL: Duration = Duration::from_secs(5);

/// How a person signed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Credential {
    Token,
    Sso,
}

/// Why a session is no longer open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SessionEnd {
    /// The same account signed in again in the same browser.
    Replaced,
    /// Any other reason, such as signing out or a timeout.
    Closed,
}

/// One person's sign-in.
pub(crate) struct Session {
    /// Calls the node with the person's token.
    pub client: Client,
    /// The node's latest description of the caller, for pages shown while it is unreachable.
    pub caller: Mutex<v1::GetCallerResponse>,
    pub credential: Credential,
    token_id: String,
    address: IpAddr,
    started: Instant,
    last_used: Mutex<Instant>,
    state: Mutex<Extensions>,
    resumable: Mutex<Extensions>,
    on_end: Mutex<Option<oneshot::Sender<SessionEnd>>>,
}

impl Session {
    pub(crate) fn new(
        client: Client,
        caller: v1::GetCallerResponse,
        credential: Credential,
        address: IpAddr,
    ) -> Self {
        let now = Instant::now();
        Self {
            client,
            token_id: caller
                .token
                .as_ref()
                .map_or_default(|token| token.id.clone()),
            caller: Mutex::new(caller),
            credential,
            address,
            started: now,
            last_used: Mutex::new(now),
            state: Mutex::default(),
            resumable: Mutex::default(),
            on_end: Mutex::default(),
        }
    }

    /// This session's value of type `T`. It is created on first use, and dropped with the session.
    pub(crate) fn state<T: Default + Send + Sync + 'static>(&self) -> Arc<T> {
        lock(&self.state).get_or_insert_default::<Arc<T>>().clone()
    }

    /// Like [`Self::state`], but the value survives if the person has to sign in again.
    pub(crate) fn resumable_state<T: Default + Send + Sync + 'static>(&self) -> Arc<T> {
        lock(&self.resumable)
            .get_or_insert_default::<Arc<T>>()
            .clone()
    }

    /// Completes when the session ends. Only the latest caller is told.
    pub(crate) fn ended(&self) -> oneshot::Receiver<SessionEnd> {
        let (sender, receiver) = oneshot::channel();
        *lock(&self.on_end) = Some(sender);
        receiver
    }

    fn announce(&self, end: SessionEnd) {
        if let Some(sender) = lock(&self.on_end).take() {
            let _ = sender.send(end);
        }
    }

    /// Restarts the idle timeout.
    pub(crate) fn touch(&self) {
        *lock(&self.last_used) = Instant::now();
    }
}

/// What remains of a session that timed out or changed its address. It holds no credential.
struct Suspended {
    token_id: String,
    since: Instant,
    state: Extensions,
}

/// All sessions, by the secret in their cookie.
pub(crate) struct Sessions {
    idle_timeout: Duration,
    open: Mutex<HashMap<String, Arc<Session>>>,
    /// Never locked before `open`.
    suspended: Mutex<HashMap<String, Suspended>>,
}

impl Sessions {
    pub(crate) fn new(idle_timeout: Duration) -> Self {
        Self {
            idle_timeout,
            open: Mutex::default(),
            suspended: Mutex::default(),
        }
    }

    /// Starts a session and returns its secret.
    pub(crate) fn start(&self, session: Session) -> String {
        let mut open = lock(&self.open);
        let same_token = || {
            open.iter()
                .filter(|(_, other)| other.token_id == session.token_id)
        };
        if same_token().count() >= MAX_SESSIONS_PER_TOKEN
            && let Some((oldest, _)) = same_token().min_by_key(|(_, it)| *lock(&it.last_used))
        {
            let oldest = oldest.clone();
            close(&mut open, &oldest);
        }
        let secret = secret();
        open.insert(secret.clone(), Arc::new(session));
        secret
    }

    /// Ends a browser's previous session. If it had the same account, `new` inherits its resumable
    /// state, and the result is true.
    pub(crate) fn resume(&self, previous: &str, new: &Session) -> bool {
        let mut open = lock(&self.open);
        if let Some(old) = open
            .get(previous)
            .filter(|old| old.token_id == new.token_id)
        {
            old.announce(SessionEnd::Replaced);
        }
        self.suspend(&mut open, previous);
        let old = lock(&self.suspended).remove(previous);
        let Some(old) = old.filter(|old| old.token_id == new.token_id) else {
            return false;
        };
        *lock(&new.resumable) = old.state;
        true
    }

    /// The session with this secret. It is suspended instead if it has expired, or began at another address.
    pub(crate) fn find(&self, secret: &str, address: IpAddr) -> Option<Arc<Session>> {
        let mut open = lock(&self.open);
        let session = open.get(secret)?;
        if session.address != address {
            tracing::warn!(from = %session.address, to = %address, "a session ended because its address changed");
        } else if self.is_live(session) {
            return Some(session.clone());
        }
        self.suspend(&mut open, secret);
        None
    }

    pub(crate) fn end_all(&self) {
        for (_, session) in lock(&self.open).drain() {
            session.announce(SessionEnd::Closed);
        }
    }

    /// Ends a session, and keeps nothing of it.
    pub(crate) fn end(&self, secret: &str) {
        close(&mut lock(&self.open), secret);
        lock(&self.suspended).remove(secret);
    }

    /// Frees the tokens and uploads of expired sessions, and later their identifiers.
    pub(crate) fn drop_expired(&self) {
        let mut open = lock(&self.open);
        let expired = open.iter().filter(|(_, session)| !self.is_live(session));
        for secret in expired
            .map(|(secret, _)| secret.clone())
            .collect::<Vec<_>>()
        {
            self.suspend(&mut open, &secret);
        }
        lock(&self.suspended).retain(|_, it| it.since.elapsed() < RESUMABLE_FOR);
    }

    /// The limit that a session is about to reach, as the page's script names it.
    pub(crate) fn nearing_limit(&self, session: &Session) -> Option<&'static str> {
        if session.started.elapsed() + WARNING_PERIOD >= MAX_AGE {
            return Some("age");
        }
        let period = WARNING_PERIOD.min(self.idle_timeout / 2);
        (lock(&session.last_used).elapsed() + period >= self.idle_timeout).then_some("idle")
    }

    /// How often a page asks for its status: often enough to warn in time.
    pub(crate) fn status_interval(&self) -> Duration {
        MAX_STATUS_INTERVAL.min(self.idle_timeout / 10)
    }

    fn suspend(&self, open: &mut HashMap<String, Arc<Session>>, secret: &str) {
        let Some(session) = close(open, secret) else {
            return;
        };
        let token_id = session.token_id.clone();
        let state = lock(&session.resumable).clone();
        let mut suspended = lock(&self.suspended);
        if suspended
            .values()
            .filter(|it| it.token_id == token_id)
            .count()
            < MAX_SESSIONS_PER_TOKEN
        {
            suspended.insert(
                secret.to_owned(),
                Suspended {
                    token_id,
                    since: Instant::now(),
                    state,
                },
            );
        }
    }

    fn is_live(&self, session: &Session) -> bool {
        lock(&session.last_used).elapsed() < self.idle_timeout
            && session.started.elapsed() < MAX_AGE
    }
}

fn close(open: &mut HashMap<String, Arc<Session>>, secret: &str) -> Option<Arc<Session>> {
    open.remove(secret)
        .inspect(|session| session.announce(SessionEnd::Closed))
}

/// 128 random bits, in hexadecimal.
pub(crate) fn secret() -> String {
    random_key().expect("the system provides randomness")
}

/// Locks a mutex. A panic in another request does not make its data unusable.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use interlock_client::Options;

    use super::*;

    #[tokio::test]
    async fn an_active_session_is_warned_before_its_maximum_age() {
        let node = "http://127.0.0.1:1".parse().expect("a valid address");
        let client =
            Client::connect_lazy(&node, Options::default()).expect("it does not connect yet");
        let caller = v1::GetCallerResponse::default();
        let mut session = Session::new(client, caller, Credential::Token, [127, 0, 0, 1].into());
        let sessions = Sessions::new(Duration::from_mins(15));
        for (minutes, warning, is_live) in [
            (717, None, true),
            (718, Some("age"), true),
            (720, Some("age"), false),
        ] {
            let age = Duration::from_secs(minutes * 60);
            session.started = Instant::now()
                .checked_sub(age)
                .expect("instants can precede the boot");
            session.touch();
            assert_eq!(
                (sessions.nearing_limit(&session), sessions.is_live(&session)),
                (warning, is_live)
            );
        }
    }
}
