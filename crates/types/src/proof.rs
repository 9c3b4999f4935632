//! The size of a proof, and what recomputing a ledger can find.

use interlock_record::{FeedId, SubjectTag};

/// The largest file, in bytes: only charters can take up so much.
pub const MAX_BUNDLE_BYTES: usize = 64 * 1024 * 1024;

/// A difference between the ledger and what follows from its log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Difference {
    /// A record in the log is not valid.
    Record {
        /// Its arrival number.
        arrival: u64,
        /// What is wrong.
        why: String,
    },
    /// A feed's head.
    Head {
        /// The feed.
        feed: FeedId,
        /// The stored sequence number.
        kept: u64,
        /// The recomputed one.
        recomputed: u64,
    },
    /// The statements on a subject.
    Evidence {
        /// The subject.
        subject: SubjectTag,
    },
    /// The consortium's decision on a subject.
    Decision {
        /// The subject.
        subject: SubjectTag,
        /// The stored one.
        kept: String,
        /// The recomputed one.
        recomputed: String,
    },
}

impl Difference {
    /// The subject whose decision or evidence differs; none: a record or a feed differs.
    pub const fn subject(&self) -> Option<SubjectTag> {
        match self {
            Self::Decision { subject, .. } | Self::Evidence { subject } => Some(*subject),
            Self::Record { .. } | Self::Head { .. } => None,
        }
    }
}
