//! Records that members' own nodes may lack, as after the loss of a store: a member is shown the
//! signed header of its feed's head, which proves to it what its key has signed. And what peers
//! claim of this node's own feed without such a proof.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MemberId, SignedHeader, Span, Time, VerifiedHeader};
use interlock_rules::charter::Charters;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim};

use crate::ledger::{Ledger, Result};
use crate::replica::replication::gossip::{Gossip, HEARTBEAT};
use crate::replica::step::heads::{Heads, record_at};
use crate::replica::step::interface::Effect;
use crate::replica::step::work::Work;

/// How long the replica does not sign because a peer claims records of its own feed without showing
/// a signature, counted from the first claim or from the last record of the feed that arrived. Long
/// enough for a slow peer to send a whole frame and be asked again, and for others to get the
/// records from a peer that this node cannot reach.
pub const OWN_FEED_TIMEOUT: Span = Span::from_secs(60);

/// A peer's claim, without a signature, to have records of this node's own feed that are missing
/// here.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct UnprovenClaim {
    pub peer: MemberId,
    /// The sequence number of the last of them.
    pub sequence: u64,
    /// When the claim lapses, unless more records arrive.
    pub lapses_at: Time,
}

impl Gossip {
    /// Shows a member the heads of its own feeds if it has just announced less than this node has,
    /// or none in a complete list. Not again within [`HEARTBEAT`].
    pub(crate) fn show_missing_heads(
        &mut self,
        member: MemberId,
        (claims, extent): (&[HeadClaim], FrontierCompleteness),
        (charters, heads): (&Charters, &Heads),
        work: &mut Work<'_>,
    ) -> Result<()> {
        let lacks = |feed: FeedId, sequence: u64| {
            let claim = claims.iter().find(|claim| claim.feed == feed);
            claim.map_or(extent == FrontierCompleteness::Complete, |claim| {
                claim.sequence < sequence
            })
        };
        let missing: Vec<FeedId> = feeds_of(member, heads)
            .filter(|(feed, sequence)| lacks(*feed, *sequence))
            .map(|(feed, _)| feed)
            .collect();
        if missing.is_empty() {
            return Ok(());
        }

        let Some(peer) = self.peers.get_mut(&member) else {
            return Ok(());
        };
        let rests = |at: Time| at <= work.now && work.now < at.plus(HEARTBEAT);
        if peer.shown_heads_at.is_some_and(rests) {
            return Ok(());
        }

        peer.shown_heads_at = Some(work.now);
        work.effects.push(Effect::Announce {
            to: Some(member),
            heads: heads.claims(missing.into_iter()),
            extent: FrontierCompleteness::Changes,
            signed: signed_heads_of(member, charters, heads, &work.draft)?,
            charters: CharterClaim::of(charters),
        });
        Ok(())
    }

    /// A peer has sent a record of this node's own feed: there may be more.
    pub(crate) fn own_feed_progressed(&mut self, now: Time) {
        for since in self
            .peers
            .values_mut()
            .filter_map(|peer| peer.own_ahead_since.as_mut())
        {
            *since = now;
        }
    }

    /// The peer's claim to the most records of this node's own feed after `head`, of those that have
    /// not lapsed.
    pub(crate) fn claimed_own_head(&self, head: u64, now: Time) -> Option<UnprovenClaim> {
        let claims = self.peers.iter().filter_map(|(member, peer)| {
            let lapses_at = peer.own_ahead_since?.plus(OWN_FEED_TIMEOUT);
            let (sequence, _) = *peer.claims.get(&self.own)?;
            Some(UnprovenClaim {
                peer: *member,
                sequence,
                lapses_at,
            })
        });
        claims
            .filter(|claim| claim.sequence > head && now < claim.lapses_at)
            .max_by_key(|claim| claim.sequence)
    }
}

/// The feeds of a member that have records, each with the sequence number of its head.
fn feeds_of(member: MemberId, heads: &Heads) -> impl Iterator<Item = (FeedId, u64)> {
    let from = FeedId::new(member, 0);
    let to = FeedId::new(member, u32::MAX);
    heads
        .all()
        .range(from..=to)
        .map(|(feed, head)| (*feed, head.sequence))
}

/// The signed headers of the heads of a member's own feeds, without those that have ended.
pub(super) fn signed_heads_of(
    member: MemberId,
    charters: &Charters,
    heads: &Heads,
    ledger: &dyn Ledger,
) -> Result<BTreeMap<FeedId, SignedHeader>> {
    let mut signed = BTreeMap::new();
    for (feed, sequence) in feeds_of(member, heads) {
        if charters
            .feed(feed)
            .is_some_and(|named| named.last.is_none())
            && let Some(row) = record_at(ledger, feed, sequence)?
        {
            signed.insert(
                feed,
                VerifiedHeader::from(&row.verified()?).signed().clone(),
            );
        }
    }
    Ok(signed)
}
