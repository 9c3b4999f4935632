//! The mailbox of charter drafts and their signatures. It has no authority: only a version that an
//! operator applies changes the charter.
//!
//! A node offers each peer its own drafts, and its votes for that peer's drafts. Nothing is relayed, so
//! the connection proves who proposed a draft. Signatures go only to the proposer, because they never
//! expire, and whoever holds a quorum of them can apply the draft.

mod list;
mod offer;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Digest, FeedId, MemberId, Span, Time};
use interlock_rules::charter::{
    BadCharter, Charter, CharterSignature, Charters, Status, UnreadableCharter,
};
use interlock_types::drafts::{DraftOffer, MAX_DRAFTS_PER_NODE, MAX_VOTES_PER_NODE, OfferedDraft};

pub use list::OpenDraft;

/// How long after its `effective_from` a draft expires.
pub const DRAFT_EXPIRY: Span = Span::from_days(14);

/// A node's drafts and votes, and what other nodes have offered it.
#[derive(Debug, Clone, Default)]
pub struct Mailbox {
    /// An overtaken draft stays until it expires or is withdrawn, or another one is published.
    pub(crate) drafts: Vec<OwnDraft>,
    /// Oldest first. A vote outlives a withdrawn or expired draft, as the signature does.
    pub(crate) votes: Vec<Vote>,
    /// Each node's last offer, which is never stored.
    pub(crate) offers: BTreeMap<FeedId, Arc<DraftOffer>>,
    /// An adopted version that this program cannot read. It overtakes the drafts that do not resolve it.
    unreadable: Option<UnreadableCharter>,
}

/// A draft that was published at this node.
#[derive(Debug, Clone)]
pub(crate) struct OwnDraft {
    pub charter: Arc<Charter>,
    /// Verified, and at most one for each key and role of a member.
    pub signatures: Vec<CharterSignature>,
}

/// A verified signature that was submitted at this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Vote {
    pub draft: Digest,
    /// The version that the draft follows.
    pub previous: Digest,
    pub proposer: MemberId,
    pub signature: CharterSignature,
}

/// An operator's change of the mailbox.
#[derive(Debug)]
pub enum DraftAction {
    /// Publishes a draft.
    Publish(Arc<Charter>),
    /// Sends a signature to a draft's proposer.
    Vote {
        /// The draft's hash.
        draft: Digest,
        /// The only member that receives the signature.
        proposer: MemberId,
        /// The signature, which may be any member's.
        signature: Box<CharterSignature>,
    },
    /// Withdraws this node's draft with this hash.
    Withdraw(Digest),
}

/// Whether a [`DraftAction`] changed anything. A repeat does not.
pub type DraftResult = Result<bool, DraftRefused>;

/// Why a [`DraftAction`] is refused. Nothing has changed.
#[derive(Debug, thiserror::Error)]
pub enum DraftRefused {
    /// The draft could not be applied even with enough signatures.
    #[error(transparent)]
    Charter(#[from] BadCharter),
    /// The draft expired at this time.
    #[error("the draft expired at {0}: propose the change again with a later effective_from")]
    Expired(Time),
    /// The node already has [`MAX_DRAFTS_PER_NODE`] open drafts.
    #[error(
        "this node already has {} open drafts: withdraw one first",
        MAX_DRAFTS_PER_NODE
    )]
    TooManyDrafts,
    /// The node's feed is retired or a trustee's.
    #[error("this node's feed is retired or a trustee's, so it cannot publish or vote")]
    NotEntitled,
    /// This member has no such open draft.
    #[error("this node knows no open draft from {0} with that hash")]
    UnknownDraft(MemberId),
    /// The signature is not one of the draft.
    #[error("the signature was not made for this draft")]
    InvalidSignature,
    /// The key cannot sign the draft for this member.
    #[error("neither the draft nor the version in force lets that key sign for {0} in that role")]
    WrongKey(MemberId),
}

impl Mailbox {
    /// Performs an action at the node of `feed`.
    pub(crate) fn perform(
        &mut self,
        action: DraftAction,
        feed: FeedId,
        charters: &Charters,
        now: Time,
    ) -> DraftResult {
        let changed = match action {
            DraftAction::Withdraw(id) => {
                let before = self.drafts.len();
                self.drafts.retain(|it| it.charter.id() != id);
                return Ok(self.drafts.len() < before);
            }
            _ if !may_govern(feed, charters) => return Err(DraftRefused::NotEntitled),
            DraftAction::Publish(charter) => self.publish(charter, charters, now)?,
            DraftAction::Vote {
                draft,
                proposer,
                signature,
            } => {
                let open = self.open_drafts(feed.member, charters, now);
                let found = open
                    .iter()
                    .find(|it| it.proposer == proposer && it.charter.id() == draft);
                let found = found.ok_or(DraftRefused::UnknownDraft(proposer))?;
                check_signature(&signature, &found.charter, charters)?;
                self.add_vote(Vote {
                    draft,
                    previous: charters.newest().id(),
                    proposer,
                    signature: *signature,
                })
            }
        };

        // A draft that is published again, as after a restore, regains its earlier votes.
        let mut votes = self.votes_for(feed.member);
        votes.extend(self.offers.values().flat_map(|it| it.votes.iter().copied()));
        Ok(self.collect_signatures(&votes, charters) || changed)
    }

    /// Whether [`Self::drop_closed`] has work although the known versions are unchanged.
    pub(crate) fn is_outdated(&self, unreadable: Option<UnreadableCharter>, now: Time) -> bool {
        self.unreadable != unreadable || self.drafts.iter().any(|it| expires_at(&it.charter) <= now)
    }

    /// Drops the drafts that are no longer listed, and overtaken votes. Returns whether there were any.
    pub(crate) fn drop_closed(
        &mut self,
        charters: &Charters,
        unreadable: Option<UnreadableCharter>,
        now: Time,
    ) -> bool {
        let before = self.drafts.len() + self.votes.len();
        self.unreadable = unreadable;
        self.drafts.retain(|it| {
            it.is_overtaken(charters, now)
                || check_open(&it.charter, charters, unreadable, now).is_ok()
        });
        self.votes
            .retain(|it| it.previous == charters.newest().id());
        self.drafts.len() + self.votes.len() < before
    }

    fn publish(&mut self, charter: Arc<Charter>, charters: &Charters, now: Time) -> DraftResult {
        check_open(&charter, charters, self.unreadable, now)?;
        if self.drafts.iter().any(|it| it.charter.id() == charter.id()) {
            return Ok(false);
        }
        self.drafts
            .retain(|it| check_open(&it.charter, charters, self.unreadable, now).is_ok());
        if self.drafts.len() >= MAX_DRAFTS_PER_NODE {
            return Err(DraftRefused::TooManyDrafts);
        }
        self.drafts.push(OwnDraft {
            charter,
            signatures: Vec::new(),
        });
        Ok(true)
    }

    fn add_vote(&mut self, vote: Vote) -> bool {
        if self.votes.contains(&vote) {
            return false;
        }
        if self.votes.len() >= MAX_VOTES_PER_NODE {
            self.votes.remove(0);
        }
        self.votes.push(vote);
        true
    }

    /// This node's votes for one member's drafts, each with the draft's hash.
    fn votes_for(&self, proposer: MemberId) -> Vec<(Digest, CharterSignature)> {
        let votes = self.votes.iter().filter(|it| it.proposer == proposer);
        votes.map(|it| (it.draft, it.signature)).collect()
    }

    /// Adds the valid signatures to this node's drafts. Returns whether any was new.
    fn collect_signatures(
        &mut self,
        votes: &[(Digest, CharterSignature)],
        charters: &Charters,
    ) -> bool {
        let mut changed = false;
        for OwnDraft {
            charter,
            signatures,
        } in &mut self.drafts
        {
            for (draft, signature) in votes {
                if *draft == charter.id()
                    && signatures
                        .iter()
                        .all(|it| it.signer() != signature.signer())
                    && check_signature(signature, charter, charters).is_ok()
                {
                    signatures.push(*signature);
                    changed = true;
                }
            }
        }
        changed
    }
}

impl OwnDraft {
    fn follows_newest(&self, charters: &Charters) -> bool {
        self.charter.previous == Some(charters.newest().id())
    }

    /// Whether it would still be open, had no other version been adopted.
    fn is_overtaken(&self, charters: &Charters, now: Time) -> bool {
        !self.follows_newest(charters)
            && now < expires_at(&self.charter)
            && charters.known().all(|it| it.id() != self.charter.id())
    }

    /// The draft as other members see it.
    fn offered(&self) -> OfferedDraft {
        let signers: BTreeSet<_> = self
            .signatures
            .iter()
            .map(CharterSignature::signer)
            .collect();
        OfferedDraft {
            charter: self.charter.clone(),
            signers,
        }
    }
}

/// Whether the node of a feed may publish drafts and handle signatures for its member.
fn may_govern(feed: FeedId, charters: &Charters) -> bool {
    let member = charters.newest().members.get(&feed.member);
    member.is_some_and(|it| it.status == Status::Active)
        && charters
            .feed(feed)
            .is_some_and(|it| it.last.is_none() && it.trustee.is_none())
}

/// It depends only on the document, so publishing it again does not extend the life of its votes.
fn expires_at(draft: &Charter) -> Time {
    draft.effective_from.unwrap_or(Time::MIN).plus(DRAFT_EXPIRY)
}

fn check_open(
    draft: &Charter,
    charters: &Charters,
    unreadable: Option<UnreadableCharter>,
    now: Time,
) -> Result<(), DraftRefused> {
    if let Some(newer) = unreadable.filter(|it| it.overtakes(draft, charters)) {
        return Err(BadCharter::from(newer).into());
    }
    charters.with_draft(draft.clone())?;
    let expiry = expires_at(draft);
    if now < expiry {
        Ok(())
    } else {
        Err(DraftRefused::Expired(expiry))
    }
}

fn check_signature(
    signature: &CharterSignature,
    draft: &Charter,
    charters: &Charters,
) -> Result<(), DraftRefused> {
    if !signature.signer().counts(charters.newest(), draft) {
        return Err(DraftRefused::WrongKey(signature.member));
    }
    if signature.is_valid(&draft.text) {
        Ok(())
    } else {
        Err(DraftRefused::InvalidSignature)
    }
}
