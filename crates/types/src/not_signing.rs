//! The reasons for which a replica refuses to sign, and their messages.

use interlock_record::{FeedId, MemberId, Time};

use crate::claims::{MissingHead, SignedHead};
use crate::clock::ClockProblem;

/// The maximum number of groups or members that a message lists.
const MAX_NAMED: usize = 5;

/// The way out if the awaited records never left this node.
const GIVE_UP: &str = ". If every other member is connected and none has them, they are lost: start once with --force-sign";

/// Why a replica refuses to sign.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotSigning {
    /// The charter has retired this node's feed.
    #[error("charter version {charter_version} has ended feed {feed}: it needs a new one")]
    FeedRetired {
        /// This node's feed.
        feed: FeedId,
        /// The newest charter version.
        charter_version: u32,
    },
    /// This node's feed has forked, and neither branch is final.
    #[error(
        "feed {feed} has two records {sequence} and neither is final: its statements no longer count from there on, so the member needs a new feed"
    )]
    FeedForked {
        /// This node's feed.
        feed: FeedId,
        /// The sequence number of the fork.
        sequence: u64,
    },
    /// Another process signed this record with this node's key.
    #[error(
        "another process signs with this node's key: it has signed record {} of this node's feed \
         ({:.12}) since this process signed its last one. Stop one of the two, then restart the other",
        .0.sequence, .0.id
    )]
    KeyInUse(SignedHead),
    /// This node signed this record, but the ledger has a different one in its place.
    #[error(
        "this node signed record {} of its feed as {:.12}, but its store has a different record with that number: its key is in use elsewhere, or the store belongs to another node. It does not sign until an operator has resolved this",
        .0.sequence, .0.id
    )]
    OwnRecordReplaced(SignedHead),
    /// The ledger ends before a record that this node signed.
    #[error(
        "this node has signed record {sequence} of its feed, but its store ends at record {stored}, \
         as after the loss of a store or the restore of an old backup: it signs again once it has \
         got the records between from the other members (record {sequence} is {id:.12}: {source}){remedy}",
        remedy = if .0.shown_by.is_none() { GIVE_UP } else { "" },
        sequence = .0.head.sequence, id = .0.head.id, stored = .0.ledger_ends,
        source = known_from(.0.shown_by)
    )]
    OwnRecordsMissing(MissingHead),
    /// A peer claims later records of this node's feed, without proof.
    #[error(
        "others know record {sequence} of this node's feed, it has only {stored}: catching up \
         ({peer} says so without a signature, which counts until {until} unless more records arrive)"
    )]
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
    #[error(
        "after its start this node asks the others for the head of its own feed: {}, not yet: {}{}",
        progress(*.answered, *.needed), abridged(.groups), otherwise(*.fallback)
    )]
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
    #[error(
        "last-signed was missing and this feed has signed before, so this node asks every active \
         member for its last record: waiting for {}{}",
        abridged(.members), otherwise(*.fallback)
    )]
    AwaitingAllMembers {
        /// The members that have not answered.
        members: Vec<MemberId>,
        /// When it signs without them.
        fallback: Option<RemainingWait>,
    },
    /// The clock is unreliable.
    #[error(transparent)]
    Clock(ClockProblem),
    /// The last record was signed while the clock was ahead.
    #[error(
        "this node's clock says {now}, but its last record is dated {until}, because the clock was ahead: \
         it signs again from then on"
    )]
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

fn otherwise(fallback: Option<RemainingWait>) -> String {
    let Some(RemainingWait {
        more_groups,
        wait_seconds,
    }) = fallback
    else {
        return String::new();
    };
    let groups = match more_groups {
        0 => return format!("; otherwise it signs in {wait_seconds} s"),
        1 => "group",
        _ => "groups",
    };
    format!(
        "; otherwise it signs {wait_seconds} s after all members of {more_groups} more {groups} have answered"
    )
}

fn known_from(peer: Option<MemberId>) -> String {
    peer.map_or_else(
        || "the file last-signed names it".to_owned(),
        |member| format!("{member} has shown it with this node's signature"),
    )
}

fn progress(answered: usize, needed: usize) -> String {
    match needed {
        1 => "no group has answered".to_owned(),
        _ => format!("{answered} of the {needed} groups needed have answered"),
    }
}

fn abridged(names: &[impl ToString]) -> String {
    let more = if names.len() > MAX_NAMED { " ..." } else { "" };
    names
        .iter()
        .take(MAX_NAMED)
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join(", ")
        + more
}
