//! The output of a step: changes to commit, and effects to run after that.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_record::{FeedId, MemberId, SignedHeader};
use interlock_rules::charter::{BadCharter, Charters, UnreadableCharter};
use interlock_types::claims::{
    CharterClaim, FrontierCompleteness, HeadClaim, PullRange, RequestedRange, SignedHead,
};

use crate::ledger::Changes;
use crate::mailbox::{DraftResult, Mailbox};
use crate::replica::step::interface::upkeep::Destruction;
use crate::replica::step::interface::writes::WriteResponse;

/// An effect: the node runs it after the step's changes are committed.
#[derive(Debug)]
pub enum Effect {
    /// Answer a write or its preview.
    Written {
        /// The caller.
        ticket: u64,
        /// The answer.
        response: WriteResponse,
    },
    /// Push a record of this node's own feed to every connected peer.
    Push(Arc<Vec<u8>>),
    /// Send this node's heads and charter claim.
    Announce {
        /// The peer, or every peer.
        to: Option<MemberId>,
        /// The heads.
        heads: Vec<HeadClaim>,
        /// Whether these are all.
        extent: FrontierCompleteness,
        /// Of the heads of the peer's own feeds, the signed headers. They prove to it what its keys
        /// have signed.
        signed: BTreeMap<FeedId, SignedHeader>,
        /// This node's charter versions.
        charters: CharterClaim,
    },
    /// Pull records from a peer.
    Pull {
        /// The peer.
        from: MemberId,
        /// Which.
        ranges: Vec<PullRange>,
    },
    /// Pull missing content from a peer, and report the end with
    /// [`Input::ContentPulled`](crate::replica::Input::ContentPulled).
    PullContent {
        /// The peer.
        from: MemberId,
        /// Identifies the pull in its answer.
        ticket: u64,
        /// What is missing.
        ranges: Vec<RequestedRange>,
    },
    /// Report to a peer that something it sent is refused.
    Refuse {
        /// The peer.
        peer: MemberId,
        /// The feed of the refused record: a peer is not to blame for what another member signed.
        feed: FeedId,
        /// A stable name.
        code: &'static str,
        /// Details, for people.
        detail: String,
    },
    /// Send proofs of equivocation, before anything else.
    SpreadForks {
        /// The peer, or every peer.
        to: Option<MemberId>,
        /// The proofs.
        proofs: Vec<Arc<Vec<u8>>>,
    },
    /// Answer the operator who applied a charter version.
    CharterApplied {
        /// The caller.
        ticket: u64,
        /// The version in force now, or why the new one is refused.
        result: Result<u32, BadCharter>,
    },
    /// Answer the operator who published, voted for or withdrew a charter draft.
    DraftsChanged {
        /// The caller.
        ticket: u64,
        /// The answer.
        result: DraftResult,
    },
    /// Show this mailbox to operators, and send peers the offers that have changed.
    MailboxChanged(Arc<Mailbox>),
    /// Fetch a peer's charter versions.
    FetchCharters {
        /// The peer.
        from: MemberId,
        /// The lowest version that may be missing here.
        version: u32,
    },
    /// Send a peer charter versions that it lacks: it does not reach this node to fetch them.
    OfferCharters {
        /// The peer.
        to: MemberId,
        /// The lowest version that it lacks.
        version: u32,
    },
    /// A new charter version is in force: members, keys and addresses may have changed.
    CharterChanged(Arc<Charters>),
    /// A quorum has signed a charter version that this program cannot read: an operator must upgrade it.
    CharterUnreadable(UnreadableCharter),
    /// The purge queue has a new entry: purge its rows from the disk, then report it with
    /// [`Input::Destroyed`](crate::replica::Input::Destroyed).
    Destroy(Destruction),
    /// Rate what a peer sent, for its admission budget.
    RatePeer {
        /// The peer.
        peer: MemberId,
        /// Records that were accepted or deferred.
        new: u64,
        /// Records and heads that this node already had.
        stale: u64,
    },
}

/// The output of a step.
#[derive(Debug)]
pub struct Step {
    /// To commit first, all or none.
    pub changes: Changes,
    /// To run after the commit, in order.
    pub effects: Vec<Effect>,
    /// The number of the latest journal entry.
    pub journal: u64,
    /// The last record that was signed in this step, or that a peer has shown to be signed by this
    /// node's key though the ledger lacks it. The caller must store it outside the ledger before it
    /// runs any effect.
    pub signed: Option<SignedHead>,
}
