//! The open drafts as an operator sees them, and what that list may lack.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Digest, FeedId, MemberId, Time};
use interlock_rules::charter::{Charter, CharterSignature, Charters, SignerKey, Signers, Status};
use interlock_types::drafts::OfferedDraft;

use super::{Mailbox, check_open, expires_at, may_govern};

/// A draft that has not expired, and could be applied if it had enough signatures.
#[derive(Debug, Clone)]
pub struct OpenDraft {
    /// The proposed version.
    pub charter: Arc<Charter>,
    /// The member that published it.
    pub proposer: MemberId,
    /// When it expires.
    pub expires_at: Time,
    /// The verified signatures, if it was published at this node. Otherwise `signers` and `quorums`
    /// are only the proposer's claim.
    pub signatures: Option<Vec<CharterSignature>>,
    /// The members whose signatures the proposer has.
    pub signers: BTreeSet<MemberId>,
    /// Their groups in the version in force, and in the draft.
    pub quorums: [Signers; 2],
    /// Whether this member's signature would count towards an incomplete quorum.
    pub awaits_signature: bool,
    /// Whether the proposer has yet to confirm a vote of this node.
    pub vote_undelivered: bool,
    /// The competing drafts that this member's group is known to have signed.
    pub signed_rivals: BTreeSet<Digest>,
}

impl Mailbox {
    /// The open drafts at a node of the member `me`, sorted by proposer and hash.
    pub fn open_drafts(&self, me: MemberId, charters: &Charters, now: Time) -> Vec<OpenDraft> {
        let newest = charters.newest();

        let mut drafts = BTreeMap::new();
        for (node, offer) in self
            .offers
            .iter()
            .filter(|(node, _)| may_govern(**node, charters))
        {
            for draft in &offer.drafts {
                drafts.insert((node.member, draft.charter.id()), (draft.clone(), None));
            }
        }
        for own in &self.drafts {
            drafts.insert(
                (me, own.charter.id()),
                (own.offered(), Some(own.signatures.clone())),
            );
        }

        let mut open = Vec::new();
        for ((proposer, _), (draft, signatures)) in drafts {
            if check_open(&draft.charter, charters, self.unreadable, now).is_ok() {
                open.push(OpenDraft {
                    signatures,
                    ..self.describe(draft, proposer, me, newest)
                });
            }
        }

        let signed = self.signed_by_group(&open, me, newest);
        for draft in &mut open {
            draft.signed_rivals.clone_from(&signed);
            draft.signed_rivals.remove(&draft.charter.id());
        }
        open
    }

    /// This node's drafts that another version has overtaken.
    pub fn overtaken_drafts(&self, charters: &Charters, now: Time) -> Vec<&Charter> {
        let overtaken = self
            .drafts
            .iter()
            .filter(|it| it.is_overtaken(charters, now));
        overtaken.map(|it| it.charter.as_ref()).collect()
    }

    /// The members that offer a draft that this program cannot parse.
    pub fn members_with_unreadable_drafts(&self, charters: &Charters) -> Vec<MemberId> {
        let nodes = self
            .offers
            .iter()
            .filter(|(node, offer)| may_govern(**node, charters) && offer.has_unreadable_draft);
        let mut members: Vec<MemberId> = nodes.map(|(node, _)| node.member).collect();
        members.dedup();
        members
    }

    /// The active members other than `me` whose drafts and signatures this node may lack: none of their nodes
    /// is connected and has made an offer, or a draft is from one that is not connected.
    pub fn unreachable_members(
        &self,
        me: MemberId,
        charters: &Charters,
        is_connected: impl Fn(FeedId) -> bool,
    ) -> Vec<MemberId> {
        let mut unreachable = Vec::new();
        for (member, state) in charters
            .newest()
            .active()
            .filter(|(member, _)| *member != me)
        {
            let nodes = state.feeds.keys().map(|number| FeedId {
                member,
                number: *number,
            });
            let offers: Vec<_> = nodes
                .filter(|node| may_govern(*node, charters))
                .filter_map(|node| Some((node, self.offers.get(&node)?)))
                .collect();

            let mut unconfirmed = offers
                .iter()
                .filter(|(node, _)| !is_connected(*node))
                .flat_map(|(_, offer)| &offer.drafts);
            let may_be_stale =
                unconfirmed.any(|it| it.charter.previous == Some(charters.newest().id()));

            let has_live_offer = offers.iter().any(|(node, _)| is_connected(*node));
            if may_be_stale || !has_live_offer {
                unreachable.push(member);
            }
        }
        unreachable
    }

    /// An open draft without its signatures and rivals.
    fn describe(
        &self,
        draft: OfferedDraft,
        proposer: MemberId,
        me: MemberId,
        previous: &Charter,
    ) -> OpenDraft {
        let OfferedDraft {
            charter,
            mut signers,
        } = draft;
        signers.retain(|it| it.counts(previous, &charter));

        let votes = self
            .votes_for(proposer)
            .into_iter()
            .filter(|(id, _)| *id == charter.id());
        let with_votes: BTreeSet<SignerKey> = votes
            .map(|(_, it)| it.signer())
            .chain(signers.iter().copied())
            .collect();
        let [before, own] = Signers::of_keys(previous, &charter, &with_votes);

        OpenDraft {
            proposer,
            expires_at: expires_at(&charter),
            signatures: None,
            signers: signers.iter().map(|it| it.member).collect(),
            quorums: Signers::of_keys(previous, &charter, &signers),
            awaits_signature: awaits(me, previous, &before) || awaits(me, &charter, &own),
            vote_undelivered: with_votes.len() > signers.len(),
            signed_rivals: BTreeSet::new(),
            charter,
        }
    }

    /// The successors of `newest` that the group of `me` has signed. The proposers' claims count too,
    /// because a restored node may have lost its votes, and never has those of its group's other members.
    fn signed_by_group(
        &self,
        open: &[OpenDraft],
        me: MemberId,
        newest: &Charter,
    ) -> BTreeSet<Digest> {
        let is_in_group = |member: MemberId| newest.group_of(member) == newest.group_of(me);
        let claimed = open
            .iter()
            .filter(|it| it.signers.iter().copied().any(is_in_group));
        let voted = self
            .votes
            .iter()
            .filter(|it| it.previous == newest.id() && is_in_group(it.signature.member));
        claimed
            .map(|it| it.charter.id())
            .chain(voted.map(|it| it.draft))
            .collect()
    }
}

/// Whether a member can add its group to the incomplete quorum of one version.
fn awaits(member: MemberId, of: &Charter, signers: &Signers) -> bool {
    of.members.get(&member).is_some_and(|it| {
        let can_sign = it.status == Status::Active && it.governance_key.is_some();
        can_sign && !signers.suffice() && signers.missing.contains(&it.group)
    })
}
