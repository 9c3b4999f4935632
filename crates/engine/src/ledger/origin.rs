//! What a backup does with each column. The matches here have no wildcard: a new column or key of
//! `meta` must be added to them.

use super::{Column, MetaKey};

/// Where the rows of a column come from when a ledger is restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// Taken from the records: a backup stores each statement's content under a key of its own.
    Log,
    /// Computed from the records alone: a backup omits it, and a restore rebuilds it.
    Rebuilt,
    /// Copied row by row. Such a row must not hold anything that an erasure has to destroy: no
    /// statement's bytes and no salt. Loan rows are the exception, and are sealed.
    Copied,
}

impl Column {
    /// Where the column's rows come from when a ledger is restored.
    pub const fn origin(self) -> Origin {
        match self {
            Self::Log => Origin::Log,
            Self::Evidence
            | Self::Targets
            | Self::Awaited
            | Self::Recalls
            | Self::Releases
            | Self::Seen
            | Self::Erasures
            | Self::DisputeDays
            | Self::Holes => Origin::Rebuilt,
            Self::Index
            | Self::Heads
            | Self::Decisions
            | Self::Timers
            | Self::Journal
            | Self::Requests
            | Self::Forks
            | Self::Branches
            | Self::Charters
            | Self::Revisits
            | Self::Local
            | Self::Queue
            | Self::Disputes
            | Self::Simulated
            | Self::Audit
            | Self::Retention
            | Self::Meta => Origin::Copied,
        }
    }

    /// Whether rows of the column may hold a statement's bytes or salt, so that erasing one must
    /// reach them.
    pub const fn holds_content(self) -> bool {
        match self.origin() {
            Origin::Log | Origin::Rebuilt => true,
            Origin::Copied => false,
        }
    }
}

impl MetaKey {
    /// Whether a backup includes the row. Otherwise it describes this one copy of the store.
    pub const fn travels(self) -> bool {
        match self {
            Self::Counters
            | Self::MeasureCounts
            | Self::Consortium
            | Self::Revisit
            | Self::AuditHead
            | Self::LocalSettings
            | Self::Loss
            | Self::Returned
            | Self::Customers
            | Self::Clock
            | Self::JournalFloor
            | Self::SubjectSweep
            | Self::RequestSweep
            | Self::Brake => true,
            Self::StoreId
            | Self::Format
            | Self::Restore
            | Self::Destroying
            | Self::ShownHead
            | Self::Position
            | Self::Tokens
            | Self::SaltSecret => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_of_meta_is_listed_once() {
        let mut keys: Vec<&[u8]> = MetaKey::ALL.iter().map(|key| key.bytes()).collect();
        keys.sort_unstable();
        keys.dedup();
        assert_eq!(keys.len(), MetaKey::ALL.len());
        for key in MetaKey::ALL {
            assert_eq!(MetaKey::from_bytes(key.bytes()), Some(*key));
        }
        assert_eq!(MetaKey::from_bytes(b"nothing"), None);
    }
}
