//! The charter: the members, their keys, and the policy by which all decide.
//!
//! A charter is a TOML document. Its id is the hash of its bytes, so it is stored and exchanged as
//! the original text and never re-encoded.

mod chain;
mod conflicts;
mod counter;
mod difference;
mod effect;
pub mod file;
mod protection;
mod read;
mod sign;
mod signers;
mod succession;
mod unreadable;

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    Digest, Domain, FeedId, FeedNumber, MemberId, PublicKey, RecordId, Span, Time,
};

use crate::text::FileError;
pub use chain::{Charters, ConflictingCharters, MAX_RIVALS};
pub use counter::{COUNTER_RULES, CounterTerms};
pub use difference::KeyChange;
pub use protection::ProtectionGap;
pub use read::{MAX_TEXT_BYTES, check_text};
pub use sign::{
    BadCharter, CharterSignature, MAX_SIGNATURES, MissingSignatures, Role, SignedCharter, SignerKey,
};
pub use signers::Signers;
pub use succession::NotASuccessor;
pub use unreadable::UnreadableCharter;

use crate::policy::Policy;

/// The largest charter, in bytes.
pub const MAX_CHARTER_BYTES: usize = 1024 * 1024;
/// The version of the charter's format.
pub const CHARTER_FORMAT: u64 = 1;
/// The newest version of the rules that this program knows: the highest `rules` of a charter that it
/// can read. A new consortium is founded under it.
pub const NEWEST_CHARTER_RULES: u32 = 4;
/// The first rules under which a version can supersede pending ones.
pub const SUPERSEDE_RULES: u32 = 4;
/// The first rules under which a member can have a `borrower_contact`.
pub const BORROWER_CONTACT_RULES: u32 = 3;
/// How far ahead of this node's clock a record may be, unless the charter says otherwise.
pub const DEFAULT_MAX_CLOCK_SKEW: Span = Span::from_millis(500);
/// A policy's notice delay is at least the clock skew and this.
pub const NOTICE_MARGIN: Span = Span::from_secs(1);
/// How many groups release a held record, unless the charter says otherwise.
pub const DEFAULT_RELEASE_K: u32 = 2;
/// The shortest time for which evidence is kept, unless the charter says otherwise: five years.
pub const DEFAULT_MIN_KEEP: Span = Span::from_days(5 * 365);
/// How long evidence is kept after it ended, unless the charter says otherwise: five years, as the
/// 征信业管理条例 (State Council decree 631, 2013), art. 16, says of negative records.
pub const DEFAULT_RETENTION: Span = Span::from_days(5 * 365);
/// How many statements a feed may make in a day, unless the charter says otherwise.
pub const DEFAULT_STATEMENTS_A_DAY: u64 = 1_000_000;
/// How many disputes a member may open in a day, unless the charter says otherwise.
pub const DEFAULT_DISPUTES_A_DAY: u64 = 1_000;

/// The length of a day, µs.
pub const DAY_MICROS: i64 = 86_400_000_000;

/// The day (UTC) of an instant, counted from 1970-01-01.
pub const fn day_of(at: Time) -> i64 {
    at.micros().div_euclid(DAY_MICROS)
}

/// One version of the consortium's charter.
#[derive(Debug, Clone)]
pub struct Charter {
    id: Digest,
    /// The document as it was written.
    pub text: String,
    /// The consortium's name, for people.
    pub name: String,
    /// The version, from 1.
    pub version: u32,
    /// The version of the rules by which statements are read.
    pub rules: u32,
    /// The hash of the version before this one; none only for version 1.
    pub previous: Option<Digest>,
    /// How many groups sign a new version.
    pub quorum: u32,
    /// How many groups release a held record.
    pub release_k: u32,
    /// The epoch of the pepper for tags.
    pub pepper_epoch: u32,
    /// What [`interlock_record::Pepper::check`] returns for the right pepper.
    pub pepper_check: Digest,
    /// The counter that it names. [`Charters::counter`] says which terms apply.
    pub counter: Option<CounterTerms>,
    /// When it was written, by its author's clock; none for the first version.
    pub issued_at: Option<Time>,
    /// From which record time its policy and limits are in force, never before `issued_at`; none
    /// for the first version, which was always in force.
    pub effective_from: Option<Time>,
    /// The conflicting versions that its signers have agreed to discard.
    pub resolves: BTreeSet<Digest>,
    /// What members may do how often, and how long what is kept.
    pub limits: Limits,
    /// The members, by id. Removed members stay listed, so that no id is used twice.
    pub members: BTreeMap<MemberId, Member>,
    /// Its policy, with the members' groups.
    pub policy: Policy,
}

/// What members may do how often, and how long what is kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// How far ahead of a node's clock a record may be; one further ahead is deferred.
    pub max_clock_skew: Span,
    /// How long evidence is kept before its issuer may erase it.
    pub min_keep: Span,
    /// How long evidence is kept after it ended.
    pub retention: Span,
    /// How many statements of one feed count per day of record time (UTC).
    pub statements_a_day: u64,
    /// How many disputes of one member count per day of record time (UTC).
    pub disputes_a_day: u64,
}

impl Limits {
    /// Up to which statement of its feed and day an activity counts: the last tenth is for what flags need.
    pub const fn activities_a_day(&self) -> u64 {
        (self.statements_a_day * 9).div_ceil(10)
    }
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            max_clock_skew: DEFAULT_MAX_CLOCK_SKEW,
            min_keep: DEFAULT_MIN_KEEP,
            retention: DEFAULT_RETENTION,
            statements_a_day: DEFAULT_STATEMENTS_A_DAY,
            disputes_a_day: DEFAULT_DISPUTES_A_DAY,
        }
    }
}

/// Whether a member takes part.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    /// It does.
    Active,
    /// Not at present: its feeds have ended, and it needs new ones to come back.
    Suspended,
    /// No longer: it has left for good.
    Removed,
}

impl Status {
    /// The status as the document has it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Suspended => "suspended",
            Self::Removed => "removed",
        }
    }
}

/// A member of the consortium.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// Its name, for people.
    pub name: String,
    /// The group of members that are not independent of each other.
    pub group: String,
    /// Whom to ask.
    pub contact: String,
    /// The contact that notices give to borrowers; from rules 3 on.
    pub borrower_contact: Option<String>,
    /// Where its node listens for other members, `host:port`.
    pub address: String,
    /// Whether it takes part.
    pub status: Status,
    /// The key with which its group signs charters; kept off the node.
    pub governance_key: Option<PublicKey>,
    /// A key that can sign only a version that replaces the governance key.
    pub recovery_key: Option<PublicKey>,
    /// Its feeds, by number.
    pub feeds: BTreeMap<FeedNumber, Feed>,
}

/// A feed of a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Feed {
    /// The key under which it is signed.
    pub key: PublicKey,
    /// How many flags it may raise before the breaker holds them; none: no limit.
    pub quota: Option<Quota>,
    /// Flags that it may raise once in addition to the quota.
    pub allowance: Option<Allowance>,
    /// The last record that counts, if the feed has ended; later ones are kept, but inert.
    pub last: Option<LastHead>,
    /// The member that signs in this feed on behalf of one that has left; it may only withdraw,
    /// recall and resolve.
    pub trustee: Option<MemberId>,
}

/// The last record of a feed that counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastHead {
    /// Its sequence number; 0: none counts.
    pub sequence: u64,
    /// Its id; none only where no record counts.
    pub id: Option<RecordId>,
}

/// Flags that a feed may raise once in addition to its quota: when it joins with a backlog, or for
/// a new tag epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Allowance {
    /// How many.
    pub flags: u64,
    /// From this record time on.
    pub from: Time,
    /// Before this record time.
    pub until: Time,
}

/// At most so many flags in any window of record time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quota {
    /// The flags.
    pub flags: u64,
    /// The window's length.
    pub window: Span,
}

impl Charter {
    /// Reads a charter. `file` is its name, for errors only.
    ///
    /// # Errors
    /// [`FileError`] with line and what was expected, for anything that is not understood.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        if text.len() > MAX_CHARTER_BYTES {
            let message = format!(
                "expected at most {MAX_CHARTER_BYTES} bytes of charter, got {}",
                text.len()
            );
            return Err(FileError::new(file, 1, message));
        }
        crate::text::parse_toml(file, text, |table| read::charter(table, text))
    }

    /// The hash of this document.
    pub const fn id(&self) -> Digest {
        self.id
    }

    /// The ids of all members.
    pub fn member_ids(&self) -> BTreeSet<MemberId> {
        self.members.keys().copied().collect()
    }

    /// A feed, if the charter names it.
    pub fn feed(&self, feed: FeedId) -> Option<&Feed> {
        self.members.get(&feed.member)?.feeds.get(&feed.number)
    }

    /// The group of a member, the same text for all members of a group.
    pub fn group_of(&self, member: MemberId) -> Option<&str> {
        self.members
            .get(&member)
            .map(|member| member.group.as_str())
    }

    /// The members that take part.
    pub fn active(&self) -> impl Iterator<Item = (MemberId, &Member)> {
        let active = self
            .members
            .iter()
            .filter(|(_, member)| member.status == Status::Active);
        active.map(|(id, member)| (*id, member))
    }

    /// Whether a node speaks for a member: one of the member's feeds has not ended. That is so for
    /// a removed member too if it has a trustee.
    pub fn has_active_feed(&self, member: MemberId) -> bool {
        let feeds = self.members.get(&member).map(|member| &member.feeds);
        feeds.is_some_and(|feeds| feeds.values().any(|feed| feed.last.is_none()))
    }

    /// The retired feeds, each with the sequence number of its last valid record.
    pub fn retired_feeds(&self) -> impl Iterator<Item = (FeedId, u64)> {
        self.members.iter().flat_map(|(id, member)| {
            member.feeds.iter().filter_map(|(number, feed)| {
                Some((
                    FeedId {
                        member: *id,
                        number: *number,
                    },
                    feed.last?.sequence,
                ))
            })
        })
    }

    /// Those of [`Self::retired_feeds`] that do not end at the same record in `previous`.
    ///
    /// A feed that only `previous` names ends at 0: a conflicting version has displaced the one that added it.
    pub fn retired_since(&self, previous: &Self) -> impl Iterator<Item = (FeedId, u64)> {
        let retired = self.retired_feeds().filter(move |(feed, sequence)| {
            previous
                .feed(*feed)
                .and_then(|it| it.last)
                .is_none_or(|it| it.sequence != *sequence)
        });
        retired.chain(
            previous
                .feeds()
                .filter(|feed| self.feed(*feed).is_none())
                .map(|feed| (feed, 0)),
        )
    }

    /// A policy as this version would hold it: with its groups, peers and `release_k`.
    pub fn adopt(&self, mut policy: Policy) -> Policy {
        policy.groups.clone_from(&self.policy.groups);
        policy.release_k = self.release_k;
        if policy.peers.is_empty() {
            policy.peers = self.active().map(|(member, _)| member).collect();
        }
        policy
    }

    /// Every feed, retired ones included.
    pub fn feeds(&self) -> impl Iterator<Item = FeedId> {
        self.members.iter().flat_map(|(member, state)| {
            state.feeds.keys().map(|number| FeedId {
                member: *member,
                number: *number,
            })
        })
    }

    /// Checks that this version may follow `previous`; signatures are not checked.
    ///
    /// # Errors
    /// [`NotASuccessor`] with the first thing that keeps it from that.
    pub fn may_follow(&self, previous: &Self) -> Result<(), NotASuccessor> {
        succession::check(previous, self)
    }

    /// The groups that take part.
    pub fn groups(&self) -> BTreeSet<&str> {
        self.active()
            .map(|(_, member)| member.group.as_str())
            .collect()
    }
}

/// The hash of a charter's document. It is needed for every record that is signed, so a charter
/// stores it.
fn id_of(text: &str) -> Digest {
    Digest::of(&[Domain::Charter.bytes(), &[0], text.as_bytes()])
}

#[cfg(test)]
mod tests;
