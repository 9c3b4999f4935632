//! The reasons for which a replica refuses to sign.

use interlock_record::{FeedId, MemberId, Time};

use crate::claims::{MissingHead, SignedHead};
use crate::clock::ClockProblem;

/// Why a replica refuses to sign.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotSigning {
    /// The charter has retired this node's feed.
    FeedRetired {
        /// This node's feed.
        feed: FeedId,
        /// The newest charter version.
        charter_version: u32,
    },
    /// This node's feed has forked, and neither branch is final.
    FeedForked {
        /// This node's feed.
        feed: FeedId,
        /// The sequence number of the fork.
        sequence: u64,
    },
    /// Another process signed this record with this node's key.
    KeyInUse(SignedHead),
    /// This node signed this record, but the ledger has a different one in its place.
    OwnRecordReplaced(SignedHead),
    /// The ledger ends before a record that this node signed.
    OwnRecordsMissing(MissingHead),
    /// A peer claims later records of this node's feed, without proof.
    OwnRecordsClaimed {
        /// The peer that makes the claim.
        peer: MemberId,
        /// The claimed sequence number.
        sequence: u64,
        /// The last sequence number in the ledger.
        stored: u64,
        /// When the claim lapses.
        until: Time,
    },
    /// Too few groups have reported the head of this node's feed since startup.
    AwaitingPeers {
        /// The number of groups that have answered.
        answered: usize,
        /// The number of answers required.
        needed: usize,
        /// The groups that have not answered.
        groups: Vec<String>,
        /// When it signs without a quorum.
        fallback: Option<RemainingWait>,
    },
    /// The record that this node signed last is unknown, and these members may hold it.
    AwaitingAllMembers {
        /// The members that have not answered.
        members: Vec<MemberId>,
        /// When it signs without them.
        fallback: Option<RemainingWait>,
    },
    /// The clock is unreliable.
    Clock(ClockProblem),
    /// The last record was signed while the clock was ahead.
    LastRecordInFuture {
        /// The current time.
        now: Time,
        /// The record's time.
        until: Time,
    },
}

/// When a node stops waiting for absent members after its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RemainingWait {
    /// The number of further groups whose members must all answer first.
    pub more_groups: usize,
    /// The remaining wait from then on.
    pub wait_seconds: u64,
}
