//! The keys of this member's copies of its entries at the counter, in the column `retention`. The values
//! are in the counter's protocol, so only the node reads them.

use std::collections::BTreeMap;

use interlock_record::SubjectTag;

/// Changes of the copies that are committed together.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CopyChanges {
    /// The new values by key. `None` removes a row.
    pub rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The keys whose old values must leave the disk.
    pub purged: Vec<Vec<u8>>,
    /// The keys of the loans to send again.
    pub loans: Vec<Vec<u8>>,
    /// The keys of the loans whose next report must be sent, because the counter has not applied the last one.
    pub unapplied_loans: Vec<Vec<u8>>,
    /// Whether the next report of every loan must be sent.
    pub doubts_all_loans: bool,
    /// The loans that only a correction may share again.
    pub erased_loans: Vec<ErasedLoan>,
    /// The numbers of the outbox's items that the node has skipped because it cannot read them.
    pub unreadable: Vec<u64>,
}

/// An erasure that the replica does not know, because only the audit log has it or it was made after a backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ErasedLoan {
    /// The loan's number.
    pub number: String,
    /// The tag of its entry.
    pub tag: SubjectTag,
    /// When it was erased, µs.
    pub at: i64,
    /// The updates that erase it again, in case it has returned.
    pub updates: Vec<Vec<u8>>,
}

/// The kinds of rows.
#[derive(Debug, Clone, Copy)]
pub enum CopyKey {
    /// The copies under a pseudonym.
    Entries,
    /// The pseudonym of an entry, by its id.
    Subject,
    /// How far copying and resending have come.
    Progress,
    /// A batch of marks that the counter has yet to confirm.
    Marks,
    /// Set for a loan's entry that has ever been disputed, by its id.
    Disputed,
    /// When an entry was last erased, by its id.
    Erasure,
    /// The last audit entry that has been searched for erasures that only the audit log has.
    AuditPosition,
    /// Set until the loans have been compared with the erasures that this search has found.
    ErasuresPending,
    /// When an entry was deleted, by its id.
    Tombstone,
    /// The mark up to which the node has all changes.
    Cursor,
}

impl CopyKey {
    /// What the keys begin with, or the whole key of a single row.
    pub const fn prefix(self) -> &'static [u8] {
        match self {
            Self::Entries => &[0xff, 6],
            Self::Subject => &[0xff, 7],
            Self::Progress => &[0xff, 8, 0],
            Self::Marks => &[0xff, 8, 1],
            Self::Disputed => &[0xff, 8, 2],
            Self::Erasure => &[0xff, 11, 0],
            Self::AuditPosition => &[0xff, 11, 1],
            Self::ErasuresPending => &[0xff, 11, 2],
            Self::Tombstone => &[0xff, 9],
            Self::Cursor => &[0xff, 10],
        }
    }

    /// The key of one row.
    pub fn of(self, name: &[u8]) -> Vec<u8> {
        [self.prefix(), name].concat()
    }
}
