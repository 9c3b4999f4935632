//! Journal events: everything that happened at this replica, in order.

mod rows;

use interlock_record::{Digest, FeedId, Measure, StatementId, SubjectTag, Time};
use interlock_types::claims::MissingHead;
use serde::Serialize;

use crate::replica::step::interface::{Ending, WrongfulMeasure};
use crate::replica::step::journal::LogPlace;
use crate::replica::step::journal::local_event::LocalEvent;

pub(crate) use rows::{BATCH, INERT, STATEMENT, kind_of};

/// An event. It serialises as the `detail` of `WatchJournal`, which builds that of the skipped
/// variants itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum JournalEvent {
    /// A statement was accepted.
    Statement {
        /// What kind: a stable name such as `flag`.
        kind: &'static str,
        /// The statement.
        #[serde(rename = "statement")]
        id: StatementId,
        /// The subject, where it names one or its target is known.
        subject: Option<SubjectTag>,
        /// Its issuer's feed.
        feed: FeedId,
        /// Its record's sequence number.
        sequence: u64,
        /// Where it is in this node's log.
        #[serde(skip)]
        place: LogPlace,
    },
    /// A statement was accepted, but is inert.
    Inert {
        /// Why: a stable name.
        code: String,
        /// The statement.
        #[serde(rename = "statement")]
        id: StatementId,
        /// Its issuer's feed.
        feed: FeedId,
        /// Its record's sequence number.
        sequence: u64,
        /// Where it is in this node's log.
        #[serde(skip)]
        place: LogPlace,
    },
    /// A measure was announced.
    #[serde(skip)]
    Announced(DecidedMeasure),
    /// A measure came into force.
    #[serde(skip)]
    Effective(DecidedMeasure),
    /// Earlier entries about the past are no longer right.
    #[serde(skip)]
    Revised {
        /// The decision that holds now.
        decided: DecidedMeasure,
        /// The first entry that is corrected.
        corrects: u64,
    },
    /// The breaker holds a record.
    Tripped {
        /// Its feed.
        feed: FeedId,
        /// Its sequence number.
        sequence: u64,
    },
    /// A feed has two records in one place.
    Equivocation {
        /// The feed.
        feed: FeedId,
        /// The place.
        sequence: u64,
    },
    /// A forked feed became void from some record on, or counts again.
    Void {
        /// The feed.
        feed: FeedId,
        /// The first void record; 0: all records count again.
        from: u64,
    },
    /// Another branch of a forked feed became final, and this node switched to it.
    BranchTaken {
        /// The feed.
        feed: FeedId,
        /// The first record that differs.
        sequence: u64,
    },
    /// Another charter version is in force.
    CharterChanged {
        /// The version.
        version: u32,
        /// Its hash.
        #[serde(rename = "hash")]
        id: Digest,
        /// The version that was in force before.
        #[serde(rename = "before")]
        from: u32,
    },
    /// A charter version has rival versions: none of them is in force.
    CharterForked {
        /// The version.
        version: u32,
        /// The rivals' hashes.
        #[serde(rename = "rivals")]
        ids: Vec<Digest>,
    },
    /// A statement's content was destroyed.
    Erased {
        /// The statement.
        #[serde(rename = "statement")]
        id: StatementId,
        /// Its issuer's feed.
        feed: FeedId,
        /// Its record's sequence number.
        sequence: u64,
    },
    /// An event of this node alone, such as an applied measure or a person's act.
    Local(LocalEvent),
    /// An operator forced the node to sign without asking the other members first.
    SigningForced {
        /// Why, in its operator's words.
        reason: String,
        /// The latest record that its key has signed and that it does without; none: it has all
        /// that it knows of.
        #[serde(skip)]
        given_up: Option<MissingHead>,
    },
    /// A backup was made.
    BackupMade {
        /// SHA-256 of its file.
        backup: Digest,
        /// How many records it has.
        records: u64,
    },
    /// This ledger was restored from a backup.
    Restored {
        /// SHA-256 of its file.
        backup: Digest,
        /// When it was made.
        made_at: Time,
        /// How many of its statements came back erased.
        erased: u64,
    },
    /// This ledger has lost commits.
    CommitsLost {
        /// How many entries the journal has lost, as far as known.
        entries: u64,
        /// How many records the log has lost, as far as known.
        records: u64,
        /// When the affected period begins, if that is known.
        #[serde(skip)]
        since: Option<Time>,
        /// When the last of the commits was made, if that is known.
        committed_at: Option<Time>,
    },
    /// An operator acknowledged that the ledger had lost commits.
    LossAcknowledged {
        /// Why it may go on, in its operator's words.
        reason: String,
    },
    /// A record arrived much later than its time.
    Late {
        /// Its feed.
        feed: FeedId,
        /// Its sequence number.
        sequence: u64,
        /// Its time.
        time: Time,
    },
    /// Many late flags arrived in one feed.
    LateBurst {
        /// The feed.
        feed: FeedId,
        /// The record that exceeded the limit.
        sequence: u64,
        /// How many arrived within the window.
        flags: u64,
    },
}

/// A decided measure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecidedMeasure {
    /// The subject.
    pub subject: SubjectTag,
    /// Whether it is this member's own decision; else the consortium's.
    pub own: bool,
    /// The measure before.
    pub from: Measure,
    /// The measure from then on.
    pub to: Measure,
    /// When, by the timeline: the same instant at every member.
    pub at: Time,
    /// The flags that brought it about.
    pub because: Vec<StatementId>,
    /// Digest of the frontier on which it was taken.
    pub frontier: Digest,
    /// The arrival number of the last record that had arrived; 0 in old entries, which did not
    /// store it.
    pub arrivals: u64,
}

/// A journal entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalEntry {
    /// Its number.
    pub number: u64,
    /// When it was written.
    pub recorded_at: Time,
    /// What happened.
    pub event: JournalEvent,
    /// Whether the node was in simulated mode then: nothing of it was applied.
    pub simulated: bool,
    /// Why a measure ended, if the event ends one and whoever read the entry has looked.
    pub ended: Option<Ending>,
    /// In the first entry of a decision: the wrongful measures that its evidence showed.
    pub wrongful: Vec<(SubjectTag, WrongfulMeasure)>,
}

/// The names of events that are no accepted statements.
const NAMES: [&str; 35] = [
    "STATEMENT_INERT",
    "DECISION_ANNOUNCED",
    "DECISION_EFFECTIVE",
    "DECISION_REVISED",
    "DECISION_APPLIED",
    "DECISION_SIMULATED",
    "PROPOSED",
    "CONFIRMED",
    "REFUSED",
    "EXEMPTED",
    "OVERRIDDEN",
    "LIFTED",
    "LOCAL_EXPIRED",
    "DISPUTE_OPENED",
    "DISPUTE_CLOSED",
    "FLAG_SIMULATED",
    "CUSTOMER_ADDED",
    "CUSTOMER_REMOVED",
    "CUSTOMER_APPLIED",
    "BRAKE_ENGAGED",
    "BREAKER_TRIPPED",
    "EQUIVOCATION",
    "FEED_VOID",
    "FEED_COUNTS_AGAIN",
    "BRANCH_TAKEN",
    "CHARTER_CHANGED",
    "CHARTER_FORKED",
    "STATEMENT_ERASED",
    "RECORD_LATE",
    "LATE_BURST",
    "COMMITS_LOST",
    "LOSS_ACKNOWLEDGED",
    "SIGNING_FORCED",
    "BACKUP_MADE",
    "RESTORED",
];

fn name_of_accepted(kind: &str) -> String {
    format!("{}_ACCEPTED", kind.to_ascii_uppercase())
}

impl JournalEvent {
    /// All names that [`Self::name`] gives.
    pub fn names() -> impl Iterator<Item = String> {
        let others = NAMES.into_iter().map(str::to_owned);
        others.chain(rows::STATEMENT_KINDS.into_iter().map(name_of_accepted))
    }

    /// A stable name of what happened.
    pub fn name(&self) -> String {
        let name = match self {
            Self::Statement { kind, .. } => return name_of_accepted(kind),
            Self::Inert { .. } => "STATEMENT_INERT",
            Self::Announced(_) => "DECISION_ANNOUNCED",
            Self::Effective(_) => "DECISION_EFFECTIVE",
            Self::Revised { .. } => "DECISION_REVISED",
            Self::Tripped { .. } => "BREAKER_TRIPPED",
            Self::Equivocation { .. } => "EQUIVOCATION",
            Self::Void { from: 0, .. } => "FEED_COUNTS_AGAIN",
            Self::Void { .. } => "FEED_VOID",
            Self::BranchTaken { .. } => "BRANCH_TAKEN",
            Self::CharterChanged { .. } => "CHARTER_CHANGED",
            Self::CharterForked { .. } => "CHARTER_FORKED",
            Self::Erased { .. } => "STATEMENT_ERASED",
            Self::Local(event) => event.name(),
            Self::SigningForced { .. } => "SIGNING_FORCED",
            Self::CommitsLost { .. } => "COMMITS_LOST",
            Self::LossAcknowledged { .. } => "LOSS_ACKNOWLEDGED",
            Self::BackupMade { .. } => "BACKUP_MADE",
            Self::Restored { .. } => "RESTORED",
            Self::Late { .. } => "RECORD_LATE",
            Self::LateBurst { .. } => "LATE_BURST",
        };
        name.to_owned()
    }
}
