//! The checks of a server that clusters and counters share.

use crate::database::{column, unsigned};
use crate::{Error, Session};

/// The columns `synchronous` and `snapshot_age`. Aurora replicates its storage instead of using standbys.
macro_rules! server_columns {
    () => {
        "current_setting('synchronous_standby_names') <> ''
            OR to_regproc('aurora_version') IS NOT NULL AS synchronous,
        (SELECT coalesce(max(greatest(age(backend_xmin), 0)), 0)::bigint FROM pg_stat_activity
            WHERE datname IS NULL OR datname = current_database()) AS snapshot_age"
    };
}
pub(crate) use server_columns;

const CHECKS: &str = concat!(
    "SELECT current_setting('fsync')::bool AS has_fsync, ",
    server_columns!()
);

/// The properties of a server that affect durability and speed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DatabaseChecks {
    /// Whether commits wait for a standby.
    pub is_synchronous: bool,
    /// How many transactions have begun since the oldest snapshot that is still open.
    pub snapshot_age: u64,
    /// Whether the server flushes its writes to disk.
    pub has_fsync: bool,
    /// False if a transaction pooler was detected.
    pub keeps_session: bool,
}

impl Session {
    /// Examines the server. The first call briefly opens a second connection, to detect a pooler.
    ///
    /// # Errors
    /// As [`Self::query`].
    pub async fn checks(&self) -> Result<DatabaseChecks, Error> {
        let is_pooled = self
            .is_pooled
            .get_or_try_init(|| Box::pin(self.detect_pooler()))
            .await?;
        let mut checks = DatabaseChecks {
            keeps_session: !*is_pooled,
            ..DatabaseChecks::default()
        };
        for row in self.query(CHECKS, &[]).await? {
            checks.is_synchronous = column(&row, "synchronous")?;
            checks.snapshot_age = unsigned(&row, "snapshot_age")?;
            checks.has_fsync = column(&row, "has_fsync")?;
        }
        Ok(checks)
    }

    /// A transaction pooler gives two clients the same server process, or one client several.
    async fn detect_pooler(&self) -> Result<bool, Error> {
        let own = self.process_id().await?;
        let other = self.another();
        // A server without a spare connection is still usable.
        Ok(other.process_id().await == Ok(own) || self.process_id().await? != own)
    }

    async fn process_id(&self) -> Result<Option<i32>, Error> {
        let rows = self.query("SELECT pg_backend_pid() AS id", &[]).await?;
        rows.first().map(|row| column(row, "id")).transpose()
    }
}
