//! Where the counter keeps its rows. A store knows nothing of their meaning.

mod memory;
mod postgres;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

use interlock_cluster::DatabaseChecks;
use interlock_node::system::clock::random;
use interlock_record::Time;
use interlock_wire::counter::Mark;

pub use self::memory::Memory;
pub use self::postgres::Postgres;

/// A keyed hash of a tag.
pub(crate) type Pseudonym = Vec<u8>;

/// The schema that adds the members' lists of changes to the first.
pub(crate) const HISTORY_SCHEMA: u8 = 2;
/// The key of the index row that is read with the settings. Writing it changes their revision.
pub(crate) const RECOVERY_KEY: &[u8] = b"r";
/// A page of changes ends after this many rows or bytes.
const MAX_PAGE_ROWS: usize = 256;
const MAX_PAGE_BYTES: usize = 192 << 10;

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

/// At most `limit` index rows whose keys begin with `prefix`, from `prefix` followed by `from`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Range {
    pub prefix: Vec<u8>,
    pub from: Vec<u8>,
    pub limit: usize,
}

impl Range {
    pub(crate) fn start(&self) -> Vec<u8> {
        [&self.prefix[..], &self.from].concat()
    }

    /// The least key after all that begin with the prefix.
    pub(crate) fn end(&self) -> Vec<u8> {
        let mut end = self.prefix.clone();
        while end.pop_if(|last| *last == u8::MAX).is_some() {}
        end.iter_mut().rev().take(1).for_each(|last| *last += 1);
        end
    }
}

/// Keys and values, in any order.
pub(crate) type IndexRows = Vec<(Vec<u8>, Vec<u8>)>;

/// Asks about a member's list of changes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct HistoryQuery {
    pub member: String,
    /// The rows whose marks to read.
    pub numbers: Vec<u64>,
    /// The row after which to read a page.
    pub after: Option<u64>,
}

/// The answer to a [`HistoryQuery`], as of one instant.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// The numbers of the member's first and last rows; 0 if it has none.
    pub oldest: u64,
    pub newest: u64,
    /// The marks of the named rows and of the page, without proofs.
    pub marks: BTreeMap<u64, Mark>,
    pub page: BTreeMap<u64, Vec<u8>>,
}

/// Gives out times that increase even if the clock stands still. Clones share the last one.
#[derive(Debug, Clone, Default)]
pub(crate) struct StampClock(Arc<AtomicI64>);

impl StampClock {
    pub(crate) fn next(&self, now: i64) -> i64 {
        self.0.fetch_max(now, Relaxed);
        self.0.fetch_add(1, Relaxed)
    }
}

/// What to read in one round trip, and one more for each history.
#[derive(Debug, Default)]
pub(crate) struct Query {
    pub subjects: BTreeSet<Pseudonym>,
    pub ranges: BTreeSet<Range>,
    pub histories: BTreeSet<HistoryQuery>,
    /// How many of the rows that are due to read as well.
    pub due: usize,
    /// The revision of the settings that the reader has.
    pub revision: i64,
    /// The time of a stepped clock, in place of the store's.
    pub now: Option<Time>,
}

/// The answer to a [`Query`].
#[derive(Debug, Default)]
pub(crate) struct Snapshot {
    pub now: i64,
    /// Only if their revision differs from the reader's.
    pub settings: Option<Settings>,
    /// The versions and values of the rows that exist.
    pub subjects: BTreeMap<Pseudonym, (i64, Vec<u8>)>,
    /// The keys and values in each range, in the query's order.
    pub ranges: Vec<IndexRows>,
    /// In the query's order. They may be missing if the settings have changed.
    pub histories: Vec<History>,
    /// The last day on which each account was charged, and the total of that day.
    pub usage: BTreeMap<String, (i64, i64)>,
}

/// What all instances must agree on.
#[derive(Debug, Clone, Default)]
pub(crate) struct Settings {
    pub revision: i64,
    pub created_at: i64,
    /// The schema version, the consortium's id and the counter key's check value.
    pub identity: Vec<u8>,
    /// A charter file.
    pub charters: String,
    /// The value under [`RECOVERY_KEY`].
    pub recovery: Option<Vec<u8>>,
}

/// Follows the name of a logged call whose subject is a phone, card or device.
pub(crate) const SHARED_SUFFIX: &str = "_SHARED";

/// A row of the question log.
#[derive(Debug, Clone)]
pub(crate) struct Question {
    pub at: i64,
    pub member: String,
    pub call: String,
    pub subject: Pseudonym,
}

/// Changes that are committed together, if nothing that they rest on has changed.
#[derive(Debug, Default)]
pub(crate) struct Commit {
    pub day: i64,
    pub revision: i64,
    /// The versions that were read; 0 for a missing row.
    pub read: Vec<(Pseudonym, i64)>,
    /// Each row's value, or none to delete it, and when it is next due.
    pub subjects: Vec<(Pseudonym, Option<Vec<u8>>, i64)>,
    pub index: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    pub questions: Vec<Question>,
    /// The amount to charge to each account, and its daily limit.
    pub charges: BTreeMap<String, (i64, i64)>,
    pub charters: Option<String>,
    /// Set under [`HISTORY_SCHEMA`].
    pub changes: Option<ChangeRows>,
}

impl Commit {
    fn changes_settings(&self) -> bool {
        self.charters.is_some() || self.index.contains_key(RECOVERY_KEY)
    }
}

/// The rows that a commit adds to the members' lists of changes.
#[derive(Debug, Default)]
pub(crate) struct ChangeRows {
    pub token: u64,
    pub at: i64,
    pub by_member: BTreeMap<String, Vec<u8>>,
}

/// The marks of a commit by member, without proofs.
pub(crate) type Marks = BTreeMap<String, Mark>;

const fn mark(number: u64, token: u64, at: i64) -> Mark {
    Mark { number, token, at, proof: Vec::new() }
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

    /// Raises the first schema to [`HISTORY_SCHEMA`].
    pub(crate) async fn add_history(&self) -> Result<(), StoreError> {
        match self {
            Self::Memory(it) => it.tables().add_history(),
            Self::Postgres(it) => it.add_history().await?,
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
