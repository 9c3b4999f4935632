//! Charter drafts in a network. Offers travel only when a test says so, which lets it delay any of them.

use interlock_engine::local::Actor;
use interlock_engine::mailbox::{DraftAction, DraftResult, OpenDraft};
use interlock_engine::replica::Input;
use interlock_record::{FeedId, MemberId};

use super::{FIRST_FEED, Network};

impl Network {
    /// Publishes, votes or withdraws at a member, at once.
    ///
    /// # Errors
    /// Why it is refused.
    ///
    /// # Panics
    /// When the member's node is down, or its disk is slow.
    pub fn change_drafts(&mut self, member: MemberId, action: DraftAction) -> DraftResult {
        let person = Box::new(Actor::account("operator".to_owned(), None));
        self.step(
            self.seat(member),
            [Input::ChangeDrafts {
                ticket: 0,
                action,
                person,
            }],
        );
        self.draft_result.take().expect("the node answers at once")
    }

    /// Delivers a member's current offer to another, if it reaches it.
    pub fn offer_drafts(&mut self, from: MemberId, to: MemberId) {
        if from != to && self.reaches(self.seat(from), self.seat(to)) {
            let node = |member| FeedId {
                member,
                number: FIRST_FEED,
            };
            let sender = self.replica(from);
            let offer = sender.mailbox().offer_for(node(to), sender.charters());
            self.step(
                self.seat(to),
                [Input::Drafts {
                    from: node(from),
                    offer,
                }],
            );
        }
    }

    /// Delivers all offers, and then those with which proposers confirm new votes.
    pub fn exchange_drafts(&mut self) {
        let members = self.members();
        for from in members.iter().chain(&members) {
            for to in &members {
                self.offer_drafts(*from, *to);
            }
        }
    }

    /// The drafts that a member's node lists.
    pub fn open_drafts(&self, member: MemberId) -> Vec<OpenDraft> {
        let replica = self.replica(member);
        replica
            .mailbox()
            .open_drafts(member, replica.charters(), self.clock(member))
    }
}
