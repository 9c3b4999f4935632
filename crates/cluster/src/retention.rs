//! Starting key epochs, and deleting the steps of expired ones.

use std::time::{Duration, Instant};

use interlock_record::Time;

use crate::database::column;
use crate::{Database, Error, durable};

/// An epoch is due slightly more often than 24 times per retention period, so that a caller with
/// that interval never misses one.
const EPOCHS_PER_RETENTION: u32 = 25;
const MAX_STEPS_PER_DELETE: i64 = 500;
/// What is left after this long is deleted by the next call.
const MAX_DELETE_TIME: Duration = Duration::from_secs(10);

/// An epoch has expired once its successor is older than the retention period. The epoch of the
/// leader's last write never expires, because the leader may still encrypt under it. The head is
/// locked only if it changes.
const ADVANCE: &str = concat!(
    "WITH due AS (
        SELECT coalesce(max(started_at) <= now() - make_interval(secs => $1), true)::integer AS new,
            coalesce(max(epoch) FILTER (WHERE started_at <= now() - make_interval(secs => $2)), 0)
                AS oldest
        FROM interlock_epochs
    ), head AS (
        UPDATE interlock_head
        SET epoch = epoch + due.new,
            oldest_epoch = greatest(oldest_epoch, least(due.oldest, state_epoch))
        FROM due
        WHERE id = 1 AND halted IS NULL
            AND (due.new = 1 OR least(due.oldest, state_epoch) > oldest_epoch) AND ",
    durable!(),
    " RETURNING epoch, oldest_epoch, due.new
    ), expired AS (
        DELETE FROM interlock_epochs WHERE epoch < (SELECT oldest_epoch FROM head)
    )
    INSERT INTO interlock_epochs (epoch) SELECT epoch FROM head WHERE new = 1"
);

/// Epochs never decrease along the log, so this deletes a prefix.
const DELETE: &str = concat!(
    "WITH deleted AS (
        DELETE FROM interlock_steps
        WHERE step >= (SELECT min(step) FROM interlock_steps)
            AND step < (SELECT min(step) FROM interlock_steps) + $1::bigint
            AND epoch < (SELECT oldest_epoch FROM interlock_head WHERE id = 1) AND ",
    durable!(),
    " RETURNING step
    )
    SELECT count(*) FROM deleted"
);

const STARTED_AT: &str =
    "SELECT (extract(epoch FROM min(started_at)) * 1e6)::bigint AS micros FROM interlock_epochs";

impl Database {
    /// When the oldest key epoch started, by the database's clock. No step in the log is older.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn log_started_at(&self) -> Result<Option<Time>, Error> {
        let rows = self.housekeeping.query(STARTED_AT, &[]).await?;
        let micros = rows.first().map_or(Ok(None), |row| column(row, "micros"))?;
        Ok(micros.and_then(Time::from_micros))
    }

    /// Starts a new key epoch if one is due, raises [`crate::Head::oldest_epoch`], and deletes the
    /// steps of earlier epochs. Ages are measured by the database's clock.
    ///
    /// The leader calls this every `retention / 24`, and at least every 30 s.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NotInitialised`]. The next call continues the work.
    pub async fn prune(&self, retention: Duration) -> Result<(), Error> {
        let epoch = retention / EPOCHS_PER_RETENTION;
        self.housekeeping
            .query(ADVANCE, &[&epoch.as_secs_f64(), &retention.as_secs_f64()])
            .await?;
        let deadline = Instant::now() + MAX_DELETE_TIME;
        loop {
            let rows = self
                .housekeeping
                .query(DELETE, &[&MAX_STEPS_PER_DELETE])
                .await?;
            let deleted: i64 = rows.first().map_or(Ok(0), |row| column(row, "count"))?;
            if deleted < MAX_STEPS_PER_DELETE || Instant::now() >= deadline {
                return Ok(());
            }
        }
    }
}
