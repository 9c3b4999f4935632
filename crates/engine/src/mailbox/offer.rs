//! What one node tells another about its mailbox.

use std::sync::Arc;

use interlock_record::FeedId;
use interlock_rules::charter::Charters;
use interlock_types::drafts::DraftOffer;

use super::{Mailbox, OwnDraft, may_govern};

impl Mailbox {
    /// The offer for the node of a feed.
    pub fn offer_for(&self, node: FeedId, charters: &Charters) -> DraftOffer {
        let open = self.drafts.iter().filter(|it| it.follows_newest(charters));
        DraftOffer {
            drafts: open.map(OwnDraft::offered).collect(),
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
    pub(crate) fn receive(&mut self, from: FeedId, offer: DraftOffer, charters: &Charters) -> bool {
        let has_new_signature = self.collect_signatures(&offer.votes, charters);
        self.offers.insert(from, Arc::new(offer));
        has_new_signature
    }
}
