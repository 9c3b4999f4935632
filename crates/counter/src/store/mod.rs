//! Where the counter keeps its rows. A store knows nothing of their meaning.

mod memory;
mod postgres;

use interlock_cluster::DatabaseChecks;
use interlock_counter_core::store::{
    Commit, Marks, Query, Question, Settings, Snapshot, StampClock,
};
use interlock_node_transport::system::clock::random;

pub use self::memory::Memory;
pub use self::postgres::Postgres;

/// Why a store has failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum StoreError {
    /// The database has failed. A commit may still have succeeded.
    #[error(transparent)]
    Database(interlock_cluster::Error),
    /// The tables do not exist.
    #[error(
        "the database holds no counter: check `database`, or restore a backup; without one, run `interlock counter init --recover`, and omit `--recover` only for a new counter"
    )]
    NotInitialised,
    /// The rows are damaged, or not this counter's. Nothing has changed.
    #[error("cannot use the database: {0}")]
    Unusable(String),
}

impl From<prost::DecodeError> for StoreError {
    fn from(error: prost::DecodeError) -> Self {
        Self::Unusable(error.to_string())
    }
}

impl StoreError {
    /// Whether another attempt would fail too, until the operator has corrected something.
    pub const fn needs_operator(&self) -> bool {
        use interlock_cluster::Error::{Refused, Unavailable};
        !matches!(self, Self::Database(Unavailable(_) | Refused(_)))
    }
}

/// A store.
#[derive(Clone)]
pub enum Store {
    /// For the sandbox and the demo.
    Memory(Memory),
    /// For production.
    Postgres(Postgres),
}

impl Store {
    /// The same store, with a connection of its own.
    pub(crate) fn reconnected(&self) -> Self {
        match self {
            Self::Memory(it) => Self::Memory(it.clone()),
            Self::Postgres(it) => Self::Postgres(it.reconnected()),
        }
    }

    pub(crate) const fn stamps(&self) -> &StampClock {
        match self {
            Self::Memory(it) => &it.stamps,
            Self::Postgres(it) => &it.stamps,
        }
    }

    /// Whether any table exists, even without settings.
    pub(crate) async fn has_tables(&self) -> Result<bool, StoreError> {
        match self {
            Self::Memory(it) => Ok(it.tables().is_initialised()),
            Self::Postgres(it) => it.has_tables().await,
        }
    }

    /// Migrates schema 1 to the one with history. That changes the settings' revision, so a commit that another
    /// instance has prepared under schema 1 conflicts, and is run again.
    pub(crate) async fn add_history(&self) -> Result<(), StoreError> {
        // A store in memory starts with schema 2.
        if let Self::Postgres(it) = self {
            it.add_history().await?;
            tracing::info!("the database now has schema 2");
        }
        Ok(())
    }

    /// Stores the first settings, unless there are some.
    pub(crate) async fn initialise(&self, settings: Settings) -> Result<(), StoreError> {
        match self {
            Self::Memory(it) => it.tables().initialise(settings),
            Self::Postgres(it) => it.initialise(&settings).await?,
        }
        Ok(())
    }

    pub(crate) async fn read(&self, query: &Query) -> Result<Snapshot, StoreError> {
        match self {
            Self::Memory(it) => it.read(query),
            Self::Postgres(it) => it.read(query).await,
        }
    }

    /// Returns `None` after a conflict, which changes nothing.
    pub(crate) async fn commit(&self, commit: Commit) -> Result<Option<Marks>, StoreError> {
        match self {
            Self::Memory(it) => Ok(it.tables().commit(commit)),
            Self::Postgres(it) => it.commit(&commit).await,
        }
    }

    /// The logged questions about a pseudonym, the oldest first.
    pub(crate) async fn questions(&self, subject: &[u8]) -> Result<Vec<Question>, StoreError> {
        match self {
            Self::Memory(it) => Ok(it.tables().questions(subject)),
            Self::Postgres(it) => it.questions(subject).await,
        }
    }

    pub(crate) async fn checks(&self) -> Result<Option<DatabaseChecks>, StoreError> {
        match self {
            Self::Memory(_) => Ok(None),
            Self::Postgres(it) => it.checks().await.map(Some),
        }
    }

    /// Deletes some of the changes from before a time. The last of a member's stays as an empty row,
    /// because its cursor may name it.
    pub(crate) async fn trim_changes(
        &self,
        members: &[String],
        before: i64,
    ) -> Result<(), StoreError> {
        match self {
            Self::Memory(it) => it.tables().trim_changes(before),
            Self::Postgres(it) => it.trim_changes(members, before).await?,
        }
        Ok(())
    }

    /// Deletes some of the questions that were asked before a time.
    pub(crate) async fn trim_log(&self, before: i64) -> Result<(), StoreError> {
        match self {
            Self::Memory(it) => it.tables().trim_log(before),
            Self::Postgres(it) => it.trim_log(before).await?,
        }
        Ok(())
    }
}

/// A token for the marks of a commit.
pub(crate) fn random_token() -> u64 {
    u64::from_be_bytes(random().expect("the system provides random bytes"))
}
