//! What a transaction reads from a store and commits to it. A store knows nothing of the rows' meaning.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

use interlock_record::Time;
use interlock_wire::counter::Mark;

/// A keyed hash of a tag.
pub type Pseudonym = Vec<u8>;

/// The schema that adds the members' lists of changes to the first.
pub const HISTORY_SCHEMA: u8 = 2;

/// The key of the index row that is read with the settings. Writing it changes their revision.
pub const RECOVERY_KEY: &[u8] = b"r";

/// A page of changes ends after this many rows.
pub const MAX_PAGE_ROWS: usize = 256;

/// A page of changes also ends after this many bytes.
pub const MAX_PAGE_BYTES: usize = 192 << 10;

/// At most `limit` index rows whose keys begin with `prefix`, from `prefix` followed by `from`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Range {
    /// The start of every key.
    pub prefix: Vec<u8>,
    /// The least remainder of a key.
    pub from: Vec<u8>,
    /// The most rows to return.
    pub limit: usize,
}

impl Range {
    /// The first `limit` rows whose keys begin with `prefix`.
    pub(crate) const fn first(prefix: Vec<u8>, limit: usize) -> Self {
        Self {
            prefix,
            from: Vec::new(),
            limit,
        }
    }

    /// The least key.
    pub fn start(&self) -> Vec<u8> {
        [&self.prefix[..], &self.from].concat()
    }

    /// The least key after all that begin with the prefix.
    pub fn end(&self) -> Vec<u8> {
        let mut end = self.prefix.clone();
        while end.pop_if(|last| *last == u8::MAX).is_some() {}
        end.iter_mut().rev().take(1).for_each(|last| *last += 1);
        end
    }
}

/// Keys and values, in any order.
pub type IndexRows = Vec<(Vec<u8>, Vec<u8>)>;

/// Asks about a member's list of changes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HistoryQuery {
    /// Whose list it is.
    pub member: String,
    /// The rows whose marks to read.
    pub numbers: Vec<u64>,
    /// The row after which to read a page.
    pub after: Option<u64>,
}

/// The answer to a [`HistoryQuery`], as of one instant.
#[derive(Debug, Default)]
pub struct History {
    /// The number of the member's first row; 0 if it has none.
    pub oldest: u64,
    /// The number of its last row; 0 if it has none.
    pub newest: u64,
    /// The marks of the named rows and of the page, without proofs.
    pub marks: BTreeMap<u64, Mark>,
    /// The encoded changes, by number.
    pub page: BTreeMap<u64, Vec<u8>>,
}

/// Gives out times that increase even if the clock stands still. Clones share the last one.
#[derive(Debug, Clone, Default)]
pub struct StampClock(Arc<AtomicI64>);

impl StampClock {
    /// A new stamp, which is at least `now`.
    pub fn next(&self, now: i64) -> i64 {
        self.0.fetch_max(now, Relaxed);
        self.0.fetch_add(1, Relaxed)
    }
}

/// What to read in one round trip, and one more for each history.
#[derive(Debug, Default)]
pub struct Query {
    /// The people whose rows to read.
    pub subjects: BTreeSet<Pseudonym>,
    /// The index rows to read.
    pub ranges: BTreeSet<Range>,
    /// The lists of changes to read.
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
pub struct Snapshot {
    /// The store's time, in microseconds.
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
pub struct Settings {
    /// Changes whenever the settings do.
    pub revision: i64,
    /// When the counter was first set up, in microseconds.
    pub created_at: i64,
    /// The schema version, the consortium's id and the counter key's check value.
    pub identity: Vec<u8>,
    /// A charter file.
    pub charters: String,
    /// The value under [`RECOVERY_KEY`].
    pub recovery: Option<Vec<u8>>,
}

/// Follows the name of a logged call whose subject is a phone, card or device.
pub const SHARED_SUFFIX: &str = "_SHARED";

/// A row of the question log.
#[derive(Debug, Clone)]
pub struct Question {
    /// When it was asked, in microseconds.
    pub at: i64,
    /// Who asked.
    pub member: String,
    /// The name of the call.
    pub call: String,
    /// Whom it was about.
    pub subject: Pseudonym,
}

/// Changes that are committed together, if nothing that they rest on has changed.
#[derive(Debug, Default)]
pub struct Commit {
    /// The day of the charges, counted from 1970.
    pub day: i64,
    /// The revision of the settings that was read.
    pub revision: i64,
    /// The versions that were read; 0 for a missing row.
    pub read: Vec<(Pseudonym, i64)>,
    /// Each row's value, or none to delete it, and when it is next due.
    pub subjects: Vec<(Pseudonym, Option<Vec<u8>>, i64)>,
    /// The changed index rows. `None` deletes one.
    pub index: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The new rows of the question log.
    pub questions: Vec<Question>,
    /// The amount to charge to each account, and its daily limit.
    pub charges: BTreeMap<String, (i64, i64)>,
    /// A charter file that replaces the stored one.
    pub charters: Option<String>,
    /// `None` in the empty commit of a health check, which must also work on a database of schema 1.
    pub changes: Option<ChangeRows>,
}

impl Commit {
    /// Whether the settings need a new revision.
    pub fn changes_settings(&self) -> bool {
        self.charters.is_some() || self.index.contains_key(RECOVERY_KEY)
    }
}

/// The rows that a commit adds to the members' lists of changes.
#[derive(Debug, Default)]
pub struct ChangeRows {
    /// A random value, which shows if the number of a lost row is used again.
    pub token: u64,
    /// The commit's stamp.
    pub at: i64,
    /// Each member's encoded changes.
    pub by_member: BTreeMap<String, Vec<u8>>,
}

/// The marks of a commit by member, without proofs.
pub type Marks = BTreeMap<String, Mark>;

/// A mark without its proof.
pub const fn mark(number: u64, token: u64, at: i64) -> Mark {
    Mark {
        number,
        token,
        at,
        proof: Vec::new(),
    }
}
