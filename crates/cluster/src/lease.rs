//! The lease, and the writes that it fences.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::time::timeout_at;

use crate::connection::{Parameters, Session};
use crate::database::{SCHEMA_VERSION, bigint, column, unsigned};
use crate::keys::random;
use crate::log::open_state;
use crate::{Database, Error, Head, Keys, Position, durable};

/// How long a node must see the same [`Head::version`] before it takes over.
pub const LEASE: Duration = Duration::from_secs(3);
/// How often an idle leader renews.
pub const RENEW_EVERY: Duration = Duration::from_millis(500);
/// The largest payload of a step.
pub const MAX_PAYLOAD_BYTES: usize = 256 << 20;
/// The largest state. Up to about 2 kB is cheapest, because it then stays in the head's row.
pub const MAX_STATE_BYTES: usize = 1 << 20;

/// The holder regards its lease as over this much earlier, because clocks run at different rates.
const MARGIN: Duration = Duration::from_millis(250);

const ACQUIRE: &str = concat!(
    "UPDATE interlock_head
    SET term = term + 1, version = version + 1, leader = $5, token = $6, successor = NULL,
        continuous = server IS NOT DISTINCT FROM here.name, server = here.name,
        epoch = greatest(epoch, $7)
    FROM (SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()),
        pg_relation_filepath('interlock_head')) AS name) here
    WHERE id = 1 AND cluster = $1 AND version = $2 AND hash = $3 AND schema_version = $4
        AND halted IS NULL AND ",
    durable!(),
    " RETURNING term, continuous, epoch, state_epoch, state"
);

const APPEND: &str = concat!(
    "WITH head AS (
        UPDATE interlock_head
        SET step = step + 1, version = version + 1, state_epoch = $6, state = $7, hash = $8
        WHERE id = 1 AND cluster = $1 AND term = $2 AND token = $3 AND step = $4 AND hash = $5 AND ",
    durable!(),
    " RETURNING step, epoch
    ), appended AS (
        INSERT INTO interlock_steps (step, term, epoch, previous_hash, payload)
        SELECT step, $2, $6, $5, $9::bytea FROM head
    )
    SELECT epoch FROM head"
);

const RENEW: &str = concat!(
    "UPDATE interlock_head SET version = version + 1, state_epoch = $6, state = $7
    WHERE id = 1 AND cluster = $1 AND term = $2 AND token = $3 AND step = $4 AND hash = $5 AND ",
    durable!(),
    " RETURNING epoch"
);

const RELEASE: &str = concat!(
    "UPDATE interlock_head SET version = version + 1, leader = NULL, token = NULL, successor = $4
    WHERE id = 1 AND cluster = $1 AND term = $2 AND token = $3 AND ",
    durable!(),
    " RETURNING id"
);

/// The right to append to the log, for one term.
pub struct Lease {
    session: Arc<Session>,
    keys: Keys,
    term: u64,
    token: [u8; 16],
    is_continuous: bool,
    position: Position,
    /// The head's key epoch at the last statement.
    epoch: u64,
    /// Encrypted again by every renewal, so that it never keeps an old key in use.
    state: Option<Vec<u8>>,
    valid_until: Instant,
}

impl Database {
    /// Takes the lease if the head is still `seen`. Returns `None` if it has changed or is halted.
    ///
    /// The caller must have applied all steps, and must have seen either a release or the same
    /// version for [`LEASE`].
    ///
    /// # Errors
    /// [`Error::OtherCluster`] if the keys are another cluster's. After [`Error::Unavailable`] the
    /// lease may have been taken, and then expires unused.
    pub async fn acquire(
        &self,
        seen: &Head,
        node: &str,
        keys: &Keys,
    ) -> Result<Option<Lease>, Error> {
        let position = seen.position;
        if keys.cluster() != position.cluster {
            return Err(Error::OtherCluster);
        }

        let token: [u8; 16] = random();
        let parameters: Parameters<'_> = &[
            &&position.cluster[..],
            &bigint(seen.version),
            &&position.hash[..],
            &SCHEMA_VERSION,
            &node,
            &&token[..],
            &bigint(keys.oldest_epoch()),
        ];
        let sent = Instant::now();
        let rows = self.lease.query(ACQUIRE, parameters).await?;
        let Some(row) = rows.first() else {
            return Ok(None);
        };

        Ok(Some(Lease {
            session: Arc::clone(&self.lease),
            keys: keys.clone(),
            term: unsigned(row, "term")?,
            token,
            is_continuous: column(row, "continuous")?,
            position,
            epoch: unsigned(row, "epoch")?,
            state: open_state(row, position, keys)?,
            valid_until: expiry(sent),
        }))
    }
}

impl Lease {
    /// The term that this lease began.
    pub fn term(&self) -> u64 {
        self.term
    }

    /// No other node takes over before this instant.
    pub fn valid_until(&self) -> Instant {
        self.valid_until
    }

    /// Whether the server process and the tables are the same as at the previous acquisition, so
    /// that no commit can have been lost in between. False for the first acquisition.
    pub fn is_continuous(&self) -> bool {
        self.is_continuous
    }

    /// Commits one step and the leader's state, and renews the lease, in one round trip.
    ///
    /// # Errors
    /// Every error ends the lease. After [`Error::Unavailable`], which includes the lease running
    /// out, the step may have been committed, or may still be.
    pub async fn append(&mut self, payload: &[u8], state: &[u8]) -> Result<Position, Error> {
        let appended = self.try_append(payload, state).await;
        if appended.is_err() {
            self.expire();
        }
        appended
    }

    /// Renews the lease and replaces the leader's state. `None` keeps the state.
    ///
    /// # Errors
    /// [`Error::Deposed`] ends the lease. After [`Error::Unavailable`] the call may be repeated
    /// until the lease runs out.
    pub async fn renew(&mut self, state: Option<&[u8]>) -> Result<(), Error> {
        let kept = state.or(self.state.as_deref());
        let sealed = kept
            .map(|state| self.seal_state(self.position, state))
            .transpose()?;
        self.write(RENEW, &[&sealed]).await?;
        if let Some(state) = state {
            self.state = Some(state.to_vec());
        }
        Ok(())
    }

    /// Ends the lease, so that another node, preferably `successor`, can take it at once. This
    /// also works after a failed append, which cannot be committed after the release.
    ///
    /// # Errors
    /// [`Error::Deposed`] or [`Error::Unavailable`]. The lease cannot be used again either way.
    pub async fn release(&mut self, successor: Option<&str>) -> Result<(), Error> {
        self.expire();
        let parameters: Parameters<'_> = &[
            &&self.position.cluster[..],
            &bigint(self.term),
            &&self.token[..],
            &successor,
        ];
        let rows = self.session.query(RELEASE, parameters).await?;
        if rows.is_empty() {
            Err(Error::Deposed)
        } else {
            Ok(())
        }
    }

    async fn try_append(&mut self, payload: &[u8], state: &[u8]) -> Result<Position, Error> {
        if payload.len() > MAX_PAYLOAD_BYTES {
            return Err(Error::TooLarge(payload.len()));
        }
        let sealed = self
            .keys
            .seal(self.epoch, self.position.next_step_context(), payload)?;
        let next = self.position.next(&sealed);
        let sealed_state = self.seal_state(next, state)?;
        self.write(APPEND, &[&sealed_state, &&next.hash[..], &sealed])
            .await?;
        self.position = next;
        self.state = Some(state.to_vec());
        Ok(next)
    }

    fn seal_state(&self, at: Position, state: &[u8]) -> Result<Vec<u8>, Error> {
        if state.len() > MAX_STATE_BYTES {
            return Err(Error::TooLarge(state.len()));
        }
        self.keys.seal(self.epoch, at.state_context(), state)
    }

    /// Runs a statement whose first six parameters are the fence and the key epoch.
    async fn write(&mut self, sql: &'static str, rest: Parameters<'_>) -> Result<(), Error> {
        let ran_out = || Error::Unavailable("the lease ran out before it was renewed".to_owned());
        let sent = Instant::now();
        if sent >= self.valid_until {
            return Err(ran_out());
        }
        let fence: Parameters<'_> = &[
            &&self.position.cluster[..],
            &bigint(self.term),
            &&self.token[..],
            &bigint(self.position.step),
            &&self.position.hash[..],
            &bigint(self.epoch),
        ];
        let parameters = [fence, rest].concat();
        let query = self.session.query(sql, &parameters);
        let Ok(rows) = timeout_at(self.valid_until.into(), query).await else {
            self.session.disconnect();
            return Err(ran_out());
        };
        let Some(row) = rows?.pop() else {
            self.expire();
            return Err(Error::Deposed);
        };
        self.epoch = self.epoch.max(unsigned(&row, "epoch")?);
        self.valid_until = expiry(sent);
        Ok(())
    }

    fn expire(&mut self) {
        self.valid_until = self.valid_until.min(Instant::now());
    }
}

impl fmt::Debug for Lease {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Lease")
            .field("term", &self.term)
            .finish_non_exhaustive()
    }
}

/// Other nodes start counting when they see a statement's effect, which is after it was sent.
fn expiry(sent: Instant) -> Instant {
    sent + LEASE.saturating_sub(MARGIN)
}
