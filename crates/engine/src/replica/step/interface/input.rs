//! The inputs of a replica.

use interlock_record::{
    Digest, FeedId, MemberId, StatementId, SubjectTag, Time, VerifiedFork, VerifiedHeader,
    VerifiedRecord,
};
use interlock_rules::charter::SignedCharter;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim};
use interlock_types::drafts::DraftOffer;

use crate::ledger::rows::{CheckRow, CopyChanges, DisputeRow, MovedActivity, RefusedReports};
use crate::local::{Actor, AuditDetail};
use crate::mailbox::DraftAction;
use crate::replica::step::clock::ClockSample;
use crate::replica::step::interface::publishing::{IdempotencyKey, SaltedDraft};
use crate::replica::step::interface::upkeep::RetentionMark;
use crate::replica::step::interface::writes::WriteRequest;

/// An input of the replica.
#[derive(Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "a step has few inputs, and moves each once"
)]
pub enum Input {
    /// A write of this member, to commit or to preview.
    Write {
        /// Names the caller; comes back in [`Effect::Written`](crate::replica::Effect::Written).
        ticket: u64,
        /// The write.
        request: Box<WriteRequest>,
    },
    /// A peer has connected to this node and identified itself.
    Heard(MemberId),
    /// A peer's connection to this node has ended.
    Unheard(MemberId),
    /// This node has connected to a peer.
    Dialled(MemberId),
    /// A peer to which this node is connected has named its charter versions.
    CharterNamed {
        /// The peer.
        from: MemberId,
        /// The version in force there.
        version: u32,
        /// Digest of the hashes of all versions that it has.
        known: Digest,
    },
    /// This node's connection to a peer has ended.
    DialLost(MemberId),
    /// A peer has announced its heads.
    Frontier {
        /// The peer.
        from: MemberId,
        /// The heads.
        heads: Vec<HeadClaim>,
        /// Its charter versions.
        charters: CharterClaim,
        /// Whether the list of heads is complete.
        extent: FrontierCompleteness,
        /// The headers of records of this node's own feed, where the peer has sent them: their
        /// signatures are verified.
        signed: Vec<VerifiedHeader>,
    },
    /// This node's clock was compared with a peer's.
    ClockCompared {
        /// The peer.
        with: MemberId,
        /// The result.
        sample: ClockSample,
    },
    /// Records have arrived; their signatures are verified.
    Records {
        /// The peer that sent them.
        from: MemberId,
        /// The records, in the order they came.
        records: Vec<VerifiedRecord>,
    },
    /// A pull that [`Effect::Pull`](crate::replica::Effect::Pull) requested has ended.
    PullEnded {
        /// The peer.
        from: MemberId,
        /// How.
        ended: PullEnd,
    },
    /// A pull that [`Effect::PullContent`](crate::replica::Effect::PullContent) requested has ended.
    ContentPulled {
        /// The peer.
        from: MemberId,
        /// What it said beside the records, which came before this.
        answer: ContentAnswer,
    },
    /// The platform looked somebody up for whom a measure waits, and who is not in the queue.
    LookedUp(SubjectTag),
    /// Application checks that this member has answered.
    Checks(Vec<CheckRow>),
    /// Applications and loans that no longer exist, each with the time up to which its checks are removed.
    ForgetChecks(Vec<(SubjectTag, StatementId, Time)>),
    /// Loan reports were refused, by the engine or before they reached it.
    RefusedReports(RefusedReports),
    /// Proofs of equivocation have arrived, verified.
    Forks {
        /// The peer that sent them.
        from: MemberId,
        /// The proofs.
        forks: Vec<VerifiedFork>,
    },
    /// Charter versions have arrived from a peer.
    Charters {
        /// The peer that sent them.
        from: MemberId,
        /// The versions, lower ones first.
        charters: Vec<SignedCharter>,
    },
    /// An operator applies a charter version.
    ApplyCharter {
        /// Names the caller; comes back in [`Effect::CharterApplied`](crate::replica::Effect::CharterApplied).
        ticket: u64,
        /// The version.
        charter: SignedCharter,
    },
    /// An operator publishes, votes for or withdraws a charter draft.
    ChangeDrafts {
        /// Names the caller; comes back in [`Effect::DraftsChanged`](crate::replica::Effect::DraftsChanged).
        ticket: u64,
        /// The change.
        action: DraftAction,
        /// The operator, for the audit log.
        person: Box<Actor>,
    },
    /// Another node has offered its charter drafts and votes.
    Drafts {
        /// That node's feed.
        from: FeedId,
        /// The offer.
        offer: DraftOffer,
    },
    /// The destruction with this number ([`destruction_begun`](crate::replica::destruction_begun)), and
    /// all before it, is done on disk.
    Destroyed(u64),
    /// A part of a retention round has ended.
    Retained(RetentionMark),
    /// Appends an audit entry for an action that publishes no statement.
    Audit {
        /// Who and why.
        person: Actor,
        /// The action's stable name.
        act: &'static str,
        /// The subject that it concerns.
        subject: Option<SubjectTag>,
        /// A short description.
        detail: AuditDetail,
    },
    /// A backup was made.
    BackedUp {
        /// SHA-256 of its file.
        backup: Digest,
        /// How many records it has.
        records: u64,
    },
    /// The counter has the items of the outbox up to this number.
    SentToCounter(u64),
    /// Queues applications and loans in this member's feeds for the counter.
    MoveActivity(Vec<MovedActivity>),
    /// No more of them are to be moved.
    ActivityMoved,
    /// Changes the copies of this member's entries at the counter.
    CounterCopies(CopyChanges),
    /// The open disputes of this member's entries at the counter.
    CounterDisputes(Vec<DisputeRow>),
    /// An operator acknowledges that the ledger has lost commits, for this reason.
    AcknowledgeLoss(String),
    /// An operator confirms that the clock is right after a jump. Includes a tick.
    ConfirmClock,
    /// Time has passed: the node sends this several times a second.
    Tick,
}

impl Input {
    /// Short for [`Self::Write`].
    pub fn write(ticket: u64, request: impl Into<WriteRequest>) -> Self {
        Self::Write {
            ticket,
            request: Box::new(request.into()),
        }
    }

    /// A write of statements that needs no audit entry.
    pub fn publish(ticket: u64, drafts: Vec<SaltedDraft>, key: Option<IdempotencyKey>) -> Self {
        Self::write(
            ticket,
            WriteRequest {
                key,
                ..drafts.into()
            },
        )
    }
}

/// The end of a pull of missing content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContentAnswer {
    /// The ticket of the pull.
    pub ticket: u64,
    /// How it ended.
    pub ended: PullEnd,
    /// The feed and the last sequence number of each range that the peer confirmed: it has those records,
    /// and lacks the missing content that it did not send.
    pub confirmed: Vec<(FeedId, u64)>,
}

/// How a pull ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PullEnd {
    /// The peer sent all that it has of the ranges.
    Complete,
    /// The connection failed, or the peer gave up.
    Failed,
}
