//! A replica's storage: ordered columns of keys and values. The engine reads through [`Ledger`] and
//! returns its [`Changes`] as a value; the owner of the ledger commits them, all or none.

mod changes;
mod decisions;
mod draft;
mod evidence;
mod forecast;
mod format;
mod keys;
mod layers;
mod memory;
mod origin;
pub mod rows;
mod timers;

pub use changes::Changes;
pub use decisions::decision_of;
pub(crate) use decisions::{history_key, with_history};
pub use draft::{Draft, row};
pub(crate) use draft::{decode_all, rows_under};
pub(crate) use evidence::EvidenceSize;
pub use evidence::{evidence_of, is_divided};
pub(crate) use forecast::ForecastLedger;
pub use format::{BASE_FORMAT, Feature, NEWEST_FORMAT, format_of_backup};
pub use keys::{
    APPLICANT_ROWS, APPROVALS, BRAKE_WINDOW, BRAKED, CHECKS, CUSTOMER_CHANGES, CUSTOMERS,
    DisputeOf, EXPIRIES, LOAN_CHECKS, LOANS, MetaKey, PENDING_ERASURES, PURGES, RECALL_TASKS,
    STORE_ID_BYTES, approval_key, brake_window_key, braked_key, branch_key, charter_key,
    customer_key, dispute_day, dispute_day_key, dispute_key, expiry_key, feed_key, feed_of_key,
    fork_key, hole_key, hole_of_key, index_key, loan_key, number_key, number_of_key,
    place_of_target, recall_key, recall_of_task, recall_task_key, record_of_expiry,
    reference_of_key, release_key, seen_key, sequence_of_key, target_key, target_prefix, timer_key,
    timer_of_key, timers_through,
};
pub(crate) use keys::{marker_key, place_of_retained, retained_key, retained_prefix};
pub use layers::Layers;
pub use memory::MemoryLedger;
pub use origin::Origin;
pub(crate) use timers::MAX_BATCHED_TIMERS;
pub use timers::{timer_due, timer_subjects};

stored_names! {
    /// A column of the ledger. Each has its own kind of key and row, see `keys` and [`rows`].
    #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Column {
        /// Every record, by arrival number.
        Log = "log",
        /// Arrival number and id of each record, by issuer and sequence.
        Index = "index",
        /// The head of each feed.
        Heads = "heads",
        /// The statements that concern a subject, by its tag; where there are very many, in several rows whose
        /// keys begin with it.
        Evidence = "evidence",
        /// Where each statement is, by a prefix of its id.
        Targets = "targets",
        /// Statements that refer to one that has not arrived yet, by that one's id.
        Awaited = "awaited",
        /// Recalls, by issuer and position.
        Recalls = "recalls",
        /// Releases, by the record that they name.
        Releases = "releases",
        /// What was decided on a subject, by its tag; where that is very much, in several rows whose keys begin
        /// with it.
        Decisions = "decisions",
        /// When to decide on a subject again, by time.
        Timers = "timers",
        /// What happened, by number.
        Journal = "journal",
        /// Executed requests, by idempotency key.
        Requests = "requests",
        /// Proofs of equivocation, by feed and sequence.
        Forks = "forks",
        /// Records of other branches of a forked feed, by feed, sequence and id.
        Branches = "branches",
        /// Charter versions that enough groups have signed, by version and hash.
        Charters = "charters",
        /// Which heads of a feed a member has named in `Seen` statements, by feed and member.
        Seen = "seen",
        /// Erasures, by the statement to erase.
        Erasures = "erasures",
        /// Disputes, by member and position, for the daily limit.
        DisputeDays = "dispute-days",
        /// Statements whose content is missing and not known to be erased; then the records with activities to destroy, by
        /// day.
        Holes = "holes",
        /// Subjects that wait to be re-evaluated, by tag; then the recalls that are being carried out.
        Revisits = "revisits",
        /// Counters and the like, and manual actions that wait for approval.
        Meta = "meta",
        /// This member's local state on a subject, by its tag; after them its customers, by the platform's references.
        Local = "local",
        /// Measures that wait for a person, by the time since when.
        Queue = "queue",
        /// Open disputes, this member's own flags first, by deadline.
        Disputes = "disputes",
        /// The subject of each simulated flag, by the flag's id.
        Simulated = "simulated",
        /// The audit log: people's acts, by number, each entry chained to the one before.
        Audit = "audit",
        /// How far retention has scanned each feed of this node's member; then its loans, the purge queue, and
        /// the statements that retention waits for.
        Retention = "retention",
    }
}

impl Column {
    /// The column with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|column| column.name() == name)
    }
}

/// The ledger cannot be read: the disk failed, or the data on it is damaged. Nothing has changed;
/// the caller must stop.
#[derive(Debug, thiserror::Error)]
pub enum LedgerError {
    /// The storage below failed.
    #[error("cannot read the ledger: {0}")]
    Storage(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// A row does not decode.
    #[error("the ledger's column {column} has a row that does not decode: {what}")]
    Corrupt {
        /// The column.
        column: &'static str,
        /// What is wrong.
        what: String,
    },
    /// Retention has removed journal entries that a reader asked for. Unlike the other faults, this
    /// is no damage, and a step never meets it.
    #[error("retention has removed the journal's entries before entry {first}")]
    JournalTrimmed {
        /// The first entry that is kept.
        first: u64,
    },
}

/// The result of an operation that reads the ledger.
pub type Result<T, E = LedgerError> = std::result::Result<T, E>;

impl LedgerError {
    /// A row of `column` does not decode.
    pub fn corrupt(column: Column, what: impl std::fmt::Display) -> Self {
        Self::Corrupt {
            column: column.name(),
            what: what.to_string(),
        }
    }
}

/// Key and value of one row.
pub type Row = (Vec<u8>, Vec<u8>);

/// A row to write, or to delete if it has no value.
pub type RowChange<'a> = (Column, &'a [u8], Option<&'a [u8]>);

/// Greater than every key.
pub const KEYS_END: [u8; 128] = [0xff; 128];

/// The end of the range of keys that begin with `prefix`.
pub fn end_of_prefix(prefix: &[u8]) -> Vec<u8> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return end;
        }
    }
    KEYS_END.to_vec()
}

/// The rows from `from` up to `to`, in pages of at most `size` rows. No page is empty, and each is read
/// only when it is asked for. The caller must stop at an error.
pub fn pages(
    ledger: &dyn Ledger,
    column: Column,
    mut from: Vec<u8>,
    to: Vec<u8>,
    size: usize,
) -> impl Iterator<Item = Result<Vec<Row>>> {
    std::iter::from_fn(move || {
        let page = ledger.range(column, &from, &to, size);
        if let Ok(rows) = &page {
            from = [rows.last()?.0.as_slice(), &[0]].concat();
        }
        Some(page)
    })
}

/// Read access to committed rows.
pub trait Ledger {
    /// The value at `key`.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>>;

    /// The values at `keys`, in their order.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn get_many(&self, column: Column, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>> {
        keys.iter().map(|key| self.get(column, key)).collect()
    }

    /// At most `most` rows with `from <= key < to`, ascending.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>>;

    /// The number of rows with `from <= key < to`.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn count(&self, column: Column, from: &[u8], to: &[u8]) -> Result<u64> {
        Ok(self.range(column, from, to, usize::MAX)?.len() as u64)
    }

    /// At most `most` rows of a column from the key `from` on, ascending.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn range_from(&self, column: Column, from: &[u8], most: usize) -> Result<Vec<Row>> {
        self.range(column, from, &KEYS_END, most)
    }

    /// Every row of a column, ascending.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn all(&self, column: Column) -> Result<Vec<Row>> {
        self.range_from(column, &[], usize::MAX)
    }

    /// Every row whose key begins with `prefix`, ascending.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    fn prefix(&self, column: Column, prefix: &[u8]) -> Result<Vec<Row>> {
        self.range(column, prefix, &end_of_prefix(prefix), usize::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_finds_the_rows_that_begin_with_it() {
        let mut ledger = MemoryLedger::default();
        let mut draft = Draft::new(&ledger);
        let keys: [&[u8]; 6] = [&[], &[7], &[7, 0], &[7, 255, 255, 1], &[8], &[255, 255, 3]];
        for key in keys {
            draft.put_key(Column::Timers, key);
        }
        let changes = draft.into_changes();
        ledger.commit(&changes);
        for prefix in [&[][..], &[7], &[7, 255], &[255], &[255, 255], &[9]] {
            let found = ledger
                .prefix(Column::Timers, prefix)
                .expect("memory does not fail");
            let found: Vec<&[u8]> = found.iter().map(|(key, _)| key.as_slice()).collect();
            let expected: Vec<&[u8]> = keys
                .into_iter()
                .filter(|key| key.starts_with(prefix))
                .collect();
            assert_eq!(found, expected, "{prefix:?}");
        }
        assert_eq!(
            ledger
                .all(Column::Timers)
                .expect("memory does not fail")
                .len(),
            keys.len()
        );
    }
}
