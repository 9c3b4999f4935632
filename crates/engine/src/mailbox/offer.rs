//! What one node tells another about its mailbox.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_record::{Digest, FeedId};

use super::{Mailbox, OwnDraft, may_govern};
use crate::charter::{Charter, CharterSignature, Charters, SignerKey};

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

impl Mailbox {
    /// The offer for the node of a feed.
    pub fn offer_for(&self, node: FeedId, charters: &Charters) -> DraftOffer {
        DraftOffer {
            drafts: self.drafts.iter().map(OwnDraft::offered).collect(),
            has_unreadable_draft: false,
            votes: if may_govern(node, charters) {
                self.votes_for(node.member)
            } else {
                Vec::new()
            },
        }
    }

    /// Takes a node's offer. Returns whether it had a new signature for one of this node's drafts.
    ///
    /// Its drafts are checked only when they are listed, since the version that they follow may arrive later.
    pub(crate) fn receive(
        &mut self,
        from: FeedId,
        offer: Option<DraftOffer>,
        charters: &Charters,
    ) -> bool {
        let has_new_signature =
            offer.as_ref().is_some_and(|it| self.collect_signatures(&it.votes, charters));
        self.offers.insert(from, offer.map(Arc::new));
        has_new_signature
    }
}
