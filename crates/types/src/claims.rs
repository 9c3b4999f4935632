//! Claims that members exchange: which heads and charter versions they have.

use interlock_record::{Digest, FeedId, MemberId, RecordId};
use interlock_rules::charter::Charters;

/// A record that this node's key has signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SignedHead {
    /// Its sequence number.
    pub sequence: u64,
    /// Its id.
    pub id: RecordId,
}

/// A record that this node's key has signed and its ledger lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingHead {
    /// The record.
    pub head: SignedHead,
    /// The member that has shown it with its signature; none: only the file outside the ledger
    /// names it.
    pub shown_by: Option<MemberId>,
    /// The sequence number at which the ledger ends.
    pub ledger_ends: u64,
}

/// A head that a member claims to have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeadClaim {
    /// The feed.
    pub feed: FeedId,
    /// The sequence number.
    pub sequence: u64,
    /// The record's id.
    pub id: RecordId,
}

/// Whether a list of heads is complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrontierCompleteness {
    /// All its sender's heads: it has no record of a feed that is not listed.
    Complete,
    /// Only heads that changed.
    Changes,
}

/// A range of one feed's records to pull.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PullRange {
    /// The feed.
    pub feed: FeedId,
    /// From this sequence number.
    pub first: u64,
    /// To this one, inclusive.
    pub last: u64,
    /// The branch to pull, by the id of its record `last`; none: the branch that the peer follows.
    pub head: Option<RecordId>,
}

/// A range as it is requested from a peer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestedRange {
    /// The records.
    pub range: PullRange,
    /// Set if the caller has the records, and lacks only some of their content.
    pub missing: Option<MissingContent>,
}

impl From<PullRange> for RequestedRange {
    fn from(range: PullRange) -> Self {
        Self {
            range,
            missing: None,
        }
    }
}

/// The content that is missing from a range of records.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingContent {
    /// The id of the range's last record.
    pub last_id: RecordId,
    /// Each statement's sequence number and index, in ascending order.
    pub statements: Vec<(u64, u32)>,
}

/// The charter versions that a member claims to have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CharterClaim {
    /// The version that is in force there.
    pub version: u32,
    /// Digest of the hashes of all versions that it has.
    pub known: Digest,
}

impl CharterClaim {
    /// The claim of a replica with these charters.
    pub fn of(charters: &Charters) -> Self {
        Self {
            version: charters.newest().version,
            known: charters.known_digest(),
        }
    }
}
