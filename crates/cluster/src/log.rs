//! Reading the log, and its hash chain.

use sha2::{Digest as _, Sha256};
use tokio_postgres::Row;

use crate::database::{SCHEMA_VERSION, array, bigint, column, unsigned};
use crate::keys::Context;
use crate::{Database, Error, Keys};

const MAX_STEPS_PER_FETCH: i64 = 512;
/// The step that crosses this limit is the last of a fetch.
const MAX_BYTES_PER_FETCH: i64 = 4 << 20;

/// One row per step, or a single row without a step. Only the first row carries the state.
const FETCH: &str = "
    SELECT h.schema_version, h.cluster, h.step, h.hash, h.term, h.version, h.leader, h.successor,
        h.oldest_epoch, h.halted, h.state_epoch,
        CASE WHEN s.step IS NULL OR s.step = $1::bigint + 1 THEN h.state END AS state,
        s.step AS number, s.epoch, s.previous_hash, s.payload
    FROM interlock_head h LEFT JOIN (
        SELECT step, epoch, previous_hash, payload,
            sum(octet_length(payload)) OVER (ORDER BY step ROWS UNBOUNDED PRECEDING)
                - octet_length(payload) AS bytes_before
        FROM interlock_steps WHERE step > $1 AND step <= $2
    ) s ON s.bytes_before < $3::bigint
    WHERE h.id = 1 ORDER BY s.step";

/// The steps before `$1`, newest first.
const STEPS_BEFORE: &str = "
    SELECT step, epoch, previous_hash, payload FROM (
        SELECT *, sum(octet_length(payload)) OVER (ORDER BY step DESC ROWS UNBOUNDED PRECEDING)
            - octet_length(payload) AS bytes_before
        FROM interlock_steps WHERE step < $1 AND step >= $2
    ) s WHERE bytes_before < $3::bigint ORDER BY step DESC";

/// A place in a cluster's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// The number of the last step, or 0 before the first.
    pub step: u64,
    /// The hash of the log up to and including that step.
    pub hash: [u8; 32],
}

/// The end of the log and the state of the lease.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Head {
    /// The last step.
    pub position: Position,
    /// Grows with every acquisition.
    pub term: u64,
    /// Grows with every append, renewal, acquisition and release.
    pub version: u64,
    /// The holder of the lease, or `None` if it is released.
    pub leader: Option<String>,
    /// The node that the release named.
    pub successor: Option<String>,
    /// Why the log is halted, if it is.
    pub halted: Option<String>,
    /// Nodes must destroy the keys of all earlier epochs, with [`Keys::forget_before`].
    pub oldest_epoch: u64,
}

/// A decrypted and verified step.
pub struct Step {
    /// The position after this step.
    pub position: Position,
    /// What the leader appended.
    pub payload: Vec<u8>,
}

/// The answer to [`Database::fetch`], read from one snapshot.
pub struct Fetched {
    /// The head, which may be beyond the last of `steps`.
    pub head: Head,
    /// The next steps in order, bounded in number and size.
    pub steps: Vec<Step>,
    /// The state given with the last append or renewal. It outlasts releases and acquisitions.
    pub state: Option<Vec<u8>>,
}

impl Position {
    pub(crate) fn from_row(row: &Row) -> Result<Self, Error> {
        Ok(Self {
            cluster: array(row, "cluster")?,
            step: unsigned(row, "step")?,
            hash: array(row, "hash")?,
        })
    }

    pub(crate) fn start(cluster: [u8; 16]) -> Self {
        Self {
            cluster,
            step: 0,
            hash: Sha256::digest(cluster).into(),
        }
    }

    /// The chain covers ciphertext only, so it cannot confirm a guess at erased content.
    pub(crate) fn next(&self, sealed: &[u8]) -> Self {
        let hash = Sha256::new()
            .chain_update(self.hash)
            .chain_update(sealed)
            .finalize()
            .into();
        Self {
            cluster: self.cluster,
            step: self.step + 1,
            hash,
        }
    }

    /// The context of the step that follows this position.
    pub(crate) fn next_step_context(&self) -> Context {
        Context::Step(self.step + 1, self.hash)
    }

    pub(crate) fn state_context(&self) -> Context {
        Context::State(self.step, self.hash)
    }
}

impl Head {
    pub(crate) fn from_row(row: &Row) -> Result<Self, Error> {
        let schema: i32 = column(row, "schema_version")?;
        if schema > SCHEMA_VERSION {
            return Err(Error::NewerSchema(schema.unsigned_abs()));
        }
        Ok(Self {
            position: Position::from_row(row)?,
            term: unsigned(row, "term")?,
            version: unsigned(row, "version")?,
            leader: column(row, "leader")?,
            successor: column(row, "successor")?,
            halted: column(row, "halted")?,
            oldest_epoch: unsigned(row, "oldest_epoch")?,
        })
    }
}

impl Database {
    /// Reads the head and the steps after `after`, in one statement.
    ///
    /// # Errors
    /// In this order: [`Error::Unavailable`], [`Error::NotInitialised`], [`Error::NewerSchema`],
    /// [`Error::OtherCluster`], [`Error::Halted`], [`Error::LostCommits`], [`Error::Pruned`] and
    /// [`Error::Unreadable`].
    pub async fn fetch(&self, after: Position, keys: &Keys) -> Result<Fetched, Error> {
        let first = bigint(after.step);
        let last = first.saturating_add(MAX_STEPS_PER_FETCH);
        let rows = self
            .reads
            .query(FETCH, &[&first, &last, &MAX_BYTES_PER_FETCH])
            .await?;
        let row = rows.first().ok_or(Error::NotInitialised)?;
        let head = Head::from_row(row)?;
        if head.position.cluster != after.cluster || keys.cluster() != after.cluster {
            return Err(Error::OtherCluster);
        }
        if let Some(reason) = head.halted {
            return Err(Error::Halted(reason));
        }
        let lost = Error::LostCommits {
            node: after.step,
            database: head.position.step,
        };
        let steps = if after == head.position {
            Vec::new()
        } else if after.step >= head.position.step {
            return Err(lost);
        } else if column::<Option<i64>>(row, "number")? != Some(first + 1) {
            return Err(Error::Pruned);
        } else if array(row, "previous_hash")? != after.hash {
            return Err(lost);
        } else {
            open_steps(&rows, after, &head, keys)?
        };
        let state = open_state(row, head.position, keys)?;
        Ok(Fetched { head, steps, state })
    }

    /// Reads some of the steps before number `step`, newest first, even if the log is halted. Returns
    /// none where the log or its keys begin.
    ///
    /// # Errors
    /// [`Error::Unavailable`], [`Error::NotInitialised`] or [`Error::Unreadable`].
    pub async fn steps_before(&self, step: u64, keys: &Keys) -> Result<Vec<Step>, Error> {
        let end = bigint(step);
        let first = (bigint(step) - MAX_STEPS_PER_FETCH).max(1);
        let mut steps = Vec::new();
        for row in self
            .housekeeping
            .query(STEPS_BEFORE, &[&end, &first, &MAX_BYTES_PER_FETCH])
            .await?
        {
            let step = unsigned(&row, "step")? - 1;
            let hash = array(&row, "previous_hash")?;
            let before = Position {
                cluster: keys.cluster(),
                step,
                hash,
            };
            let sealed = column(&row, "payload")?;
            match keys.open(unsigned(&row, "epoch")?, before.next_step_context(), sealed) {
                Err(Error::Pruned) => break,
                payload => steps.push(Step {
                    position: before.next(sealed),
                    payload: payload?,
                }),
            }
        }
        Ok(steps)
    }
}

/// Each step's associated data holds its number and its predecessor's hash, so decrypting the
/// steps also verifies the chain.
fn open_steps(
    rows: &[Row],
    mut position: Position,
    head: &Head,
    keys: &Keys,
) -> Result<Vec<Step>, Error> {
    let mut steps = Vec::with_capacity(rows.len());
    for row in rows {
        let sealed = column(row, "payload")?;
        let payload = keys.open(
            unsigned(row, "epoch")?,
            position.next_step_context(),
            sealed,
        )?;
        position = position.next(sealed);
        steps.push(Step { position, payload });
    }
    if position.step >= head.position.step && position != head.position {
        return Err(Error::Unreadable(
            "the head does not match the last step".to_owned(),
        ));
    }
    Ok(steps)
}

pub(crate) fn open_state(row: &Row, at: Position, keys: &Keys) -> Result<Option<Vec<u8>>, Error> {
    let Some(sealed) = column(row, "state")? else {
        return Ok(None);
    };
    match keys.open(unsigned(row, "state_epoch")?, at.state_context(), sealed) {
        // The database was restored from a backup that is older than the keys.
        Err(Error::Pruned) => Ok(None),
        opened => opened.map(Some),
    }
}
