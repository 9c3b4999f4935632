//! What nodes tell each other about charter drafts, and the caveats of a review.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_record::Digest;
use interlock_rules::charter::{Charter, CharterSignature, SignerKey};

/// The most open drafts that one node may have published.
pub const MAX_DRAFTS_PER_NODE: usize = 2;

/// The most votes that a node keeps. A further one replaces the oldest.
pub const MAX_VOTES_PER_NODE: usize = 32;

/// All that a node has for one peer. It replaces the previous offer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DraftOffer {
    /// The sender's own drafts.
    pub drafts: Vec<OfferedDraft>,
    /// Whether the sender has another draft, which this program cannot parse.
    pub has_unreadable_draft: bool,
    /// Signatures of the receiver's drafts, each with the draft's hash.
    pub votes: Vec<(Digest, CharterSignature)>,
}

/// A draft without its signatures.
#[derive(Debug, Clone)]
pub struct OfferedDraft {
    /// The proposed version.
    pub charter: Arc<Charter>,
    /// The keys whose signatures the proposer claims to have.
    pub signers: BTreeSet<SignerKey>,
}

impl PartialEq for OfferedDraft {
    fn eq(&self, other: &Self) -> bool {
        self.charter.id() == other.charter.id() && self.signers == other.signers
    }
}

impl Eq for OfferedDraft {}

/// Something that a review does not cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReviewCaveat {
    /// No customers are registered.
    NoCustomers,
    /// The activity rules could not be applied to this many applicants.
    UnjudgedApplicants(u64),
    /// Recent checks would have had other results.
    ChangedChecks {
        /// How many would have had a more severe measure.
        stricter: u64,
        /// How many would have had a milder one.
        milder: u64,
    },
    /// The node is in simulated mode.
    Simulated,
    /// The draft has a new pepper.
    NewPepper,
    /// Activity goes to a counter.
    Counter,
    /// The draft names a counter, which this member does not use yet.
    NewCounter,
    /// The draft resolves a conflict, or ends a feed at a record that this node lacks.
    RecordsMissing,
}
