//! The records that peers have announced and this node lacks.
//!
//! An announcement is not signed, and even a signed head could be withheld by its issuer. A head
//! therefore counts as verified once two members have announced it.

use interlock_record::{FeedId, MemberId, Time};
use interlock_rules::charter::Charters;

use crate::replica::replication::forks::Forks;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::heads::Heads;

/// A feed of which a peer has announced more records than this node has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FeedGap {
    /// The feed.
    pub feed: FeedId,
    /// The sequence number of its last record here.
    pub stored: u64,
    /// That record's time.
    pub stored_at: Option<Time>,
    /// The highest sequence number that two members have announced.
    pub verified: u64,
    /// The highest one announced by a member that has not repeatedly failed to deliver.
    pub claimed: u64,
}

impl Gossip {
    /// Whether a peer is connected and has announced its heads on that connection since `since`.
    pub(crate) fn has_announced(&self, member: MemberId, since: Time) -> bool {
        self.peers
            .get(&member)
            .is_some_and(|peer| peer.heard > 0 && peer.announced_at >= Some(since))
    }

    /// Leaves out records that would not count, and forked feeds, whose branches cannot be compared.
    pub(crate) fn gaps(&self, charters: &Charters, heads: &Heads, forks: &Forks) -> Vec<FeedGap> {
        let feeds = self
            .behind_since
            .keys()
            .copied()
            .filter(|feed| !forks.is_forked(*feed));
        let gaps = feeds.filter_map(|feed| {
            let last = charters
                .feed(feed)?
                .last
                .as_ref()
                .map_or(u64::MAX, |last| last.sequence);

            let mut highest = 0;
            let mut verified = 0;
            let mut claimed = 0;
            for peer in self.peers.values() {
                let sequence = peer.claims.get(&feed).map_or(0, |claim| claim.0.min(last));
                verified = sequence.min(highest).max(verified);
                highest = sequence.max(highest);
                if peer.delivery.delivers() {
                    claimed = sequence.max(claimed);
                }
            }

            let (stored, stored_at) = heads
                .get(feed)
                .map_or((0, None), |it| (it.sequence, it.time));
            (highest > stored).then_some(FeedGap {
                feed,
                stored,
                stored_at,
                verified,
                claimed,
            })
        });
        gaps.collect()
    }
}
