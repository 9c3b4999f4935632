//! Sessions. They live in memory only, so a restart of the console signs everybody out.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use axum::http::Extensions;
use interlock_client::{Client, random_key, v1};

/// A session ends after this time even if it is in use.
const MAX_AGE: Duration = Duration::from_secs(12 * 60 * 60);
/// A further sign-in ends the token's least recently used session.
const MAX_SESSIONS_PER_TOKEN: usize = 32;

/// One person's sign-in.
pub(crate) struct Session {
    /// Calls the node with the person's token.
    pub client: Client,
    /// The node's latest description of the caller, for pages shown while it is unreachable.
    pub caller: Mutex<v1::GetCallerResponse>,
    token_id: String,
    started: Instant,
    last_used: Mutex<Instant>,
    state: Mutex<Extensions>,
}

impl Session {
    /// This session's value of type `T`. It is created on first use, and dropped with the session.
    pub(crate) fn state<T: Default + Send + Sync + 'static>(&self) -> Arc<T> {
        lock(&self.state).get_or_insert_default::<Arc<T>>().clone()
    }

    /// Restarts the idle timeout.
    pub(crate) fn touch(&self) {
        *lock(&self.last_used) = Instant::now();
    }
}

/// All sessions, by the secret in their cookie.
pub(crate) struct Sessions {
    idle_timeout: Duration,
    open: Mutex<HashMap<String, Arc<Session>>>,
}

impl Sessions {
    pub(crate) fn new(idle_timeout: Duration) -> Self {
        Self { idle_timeout, open: Mutex::default() }
    }

    /// Starts a session and returns its secret.
    pub(crate) fn start(&self, client: Client, caller: v1::GetCallerResponse) -> String {
        let token_id = caller.token.as_ref().map(|token| token.id.clone()).unwrap_or_default();
        let mut open = lock(&self.open);
        let same_token = || open.iter().filter(|(_, session)| session.token_id == token_id);
        if same_token().count() >= MAX_SESSIONS_PER_TOKEN
            && let Some((oldest, _)) = same_token().min_by_key(|(_, it)| *lock(&it.last_used))
        {
            let oldest = oldest.clone();
            open.remove(&oldest);
        }
        let (secret, now) = (secret(), Instant::now());
        let session = Session {
            client,
            caller: Mutex::new(caller),
            token_id,
            started: now,
            last_used: Mutex::new(now),
            state: Mutex::default(),
        };
        open.insert(secret.clone(), Arc::new(session));
        secret
    }

    /// The session with this secret, unless it has expired.
    pub(crate) fn find(&self, secret: &str) -> Option<Arc<Session>> {
        lock(&self.open).get(secret).filter(|session| self.is_live(session)).cloned()
    }

    pub(crate) fn end(&self, secret: &str) {
        lock(&self.open).remove(secret);
    }

    /// Frees the tokens, identifiers and uploads of expired sessions.
    pub(crate) fn drop_expired(&self) {
        lock(&self.open).retain(|_, session| self.is_live(session));
    }

    fn is_live(&self, session: &Session) -> bool {
        lock(&session.last_used).elapsed() < self.idle_timeout
            && session.started.elapsed() < MAX_AGE
    }
}

/// 128 random bits, in hexadecimal.
pub(crate) fn secret() -> String {
    random_key().expect("the system provides randomness")
}

/// Locks a mutex. A panic in another request does not make its data unusable.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
