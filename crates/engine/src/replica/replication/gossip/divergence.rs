//! Searching for the record at which the branch that a peer follows leaves this node's. The two
//! different records there have the same predecessor, and so prove the exact place of the fork. The
//! peer is asked for single records: first just below the lowest one that is known to differ, since
//! most forks are young, then in growing steps further down, then by bisection.

use interlock_record::{FeedId, MemberId, Span, Time};

use crate::ledger::rows::IndexRow;
use crate::ledger::{Result, index_key};
use crate::replica::replication::forks::ForkPoint;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::heads::Heads;
use crate::replica::step::work::Work;

/// How long the result is valid: the peer may switch branches.
const RESULT_VALID: Span = Span::from_secs(60);
/// The same for a peer that claims more records than this node has, and may be the only one to have
/// them.
const RESULT_VALID_AHEAD: Span = Span::from_secs(10);

/// The state of the search for one peer and feed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Divergence {
    /// Up to here both nodes have the same records.
    common: u64,
    /// Here the peer has another record.
    differs: u64,
    /// How far below `differs` to ask next; 0: for that very record, which the peer has not sent
    /// yet.
    step: u64,
    /// When the search ended.
    found_at: Option<Time>,
}

impl Divergence {
    const fn at(sequence: u64) -> Self {
        Self {
            common: 0,
            differs: sequence,
            step: 0,
            found_at: None,
        }
    }

    /// The next record to ask for; none once the search has ended.
    fn next(&self) -> Option<u64> {
        if self.found_at.is_some() {
            return None;
        }
        let middle = self.common + (self.differs - self.common) / 2;
        Some(
            self.differs
                .saturating_sub(self.step)
                .max(middle)
                .max(self.common + 1),
        )
    }

    fn narrow(&mut self, sequence: u64, point: ForkPoint, now: Time) {
        if sequence <= self.differs {
            self.differs = sequence;
            self.step = self.step.saturating_mul(2).max(1);
        }
        if point == ForkPoint::Here || self.differs <= self.common + 1 {
            self.found_at.get_or_insert(now);
        }
    }
}

impl Gossip {
    /// A peer has another record than this node at this sequence number.
    pub(crate) fn note_different_record(&mut self, peer: MemberId, feed: FeedId, sequence: u64) {
        if sequence > 0 && self.peers.contains_key(&peer) {
            self.divergences.entry((feed, peer)).or_insert_with(|| {
                self.next_pull_check = None;
                Divergence::at(sequence)
            });
        }
    }

    /// A peer has sent a record that differs from this node's.
    pub(crate) fn note_other_branch(
        &mut self,
        peer: MemberId,
        feed: FeedId,
        sequence: u64,
        point: ForkPoint,
        now: Time,
    ) {
        self.note_different_record(peer, feed, sequence);
        if let Some(divergence) = self.divergences.get_mut(&(feed, peer)) {
            let before = *divergence;
            divergence.narrow(sequence, point, now);
            let news = *divergence != before;
            if news {
                self.next_pull_check = None;
            }
            self.note_news(peer, news);
        }
    }

    /// A peer has the same record as this node at this sequence number.
    pub(crate) fn note_same_record(&mut self, peer: MemberId, feed: FeedId, sequence: u64) {
        let Some(divergence) = self.divergences.get_mut(&(feed, peer)) else {
            return;
        };
        if sequence >= divergence.differs {
            // The peer has switched branches.
            self.divergences.remove(&(feed, peer));
        } else if sequence > divergence.common {
            divergence.common = sequence;
            self.next_pull_check = None;
            self.note_news(peer, true);
        }
    }

    /// Whether a peer is known to follow another branch than this node.
    pub(super) fn follows_other_branch(&self, peer: MemberId, feed: FeedId) -> bool {
        self.divergences
            .get(&(feed, peer))
            .is_some_and(|divergence| divergence.found_at.is_some())
    }

    /// Whether any search is under way.
    pub(super) fn is_searching(&self) -> bool {
        self.divergences
            .values()
            .any(|divergence| divergence.next().is_some())
    }

    /// The single records to pull from peers for these searches.
    pub(super) fn records_to_compare(&self, now: Time) -> Vec<(MemberId, FeedId, u64)> {
        let open = self
            .divergences
            .iter()
            .filter(|((_, peer), _)| self.can_pull(*peer, now));
        open.filter_map(|((feed, peer), divergence)| Some((*peer, *feed, divergence.next()?)))
            .collect()
    }

    /// Restarts the search for every peer after this node has switched to another branch of the
    /// feed.
    pub(crate) fn restart_searches(&mut self, feed: FeedId, work: &Work<'_>) -> Result<()> {
        // The new branch may be shorter, so that the peers' unchanged claims are now ahead of it.
        // The next pull check forgets this if none is.
        self.behind_since.entry(feed).or_insert(work.now);
        self.next_pull_check = None;
        let peers: Vec<MemberId> = self.peers.keys().copied().collect();
        peers
            .into_iter()
            .try_for_each(|peer| self.restart_search(peer, feed, work))
    }

    /// Restarts the search for one peer, from the head that it announced last.
    fn restart_search(&mut self, peer: MemberId, feed: FeedId, work: &Work<'_>) -> Result<()> {
        self.divergences.remove(&(feed, peer));
        let claim = self
            .peers
            .get(&peer)
            .and_then(|peer| peer.claims.get(&feed))
            .copied();
        let Some((sequence, id)) = claim else {
            return Ok(());
        };
        let known = work.draft.row::<IndexRow>(&index_key(feed, sequence))?;
        if known.is_some_and(|known| known.id != id.0) {
            self.note_different_record(peer, feed, sequence);
        }
        Ok(())
    }

    /// Restarts searches whose results are too old.
    pub(crate) fn restart_old_searches(&mut self, heads: &Heads, work: &Work<'_>) -> Result<()> {
        let is_old = |(feed, peer): &(FeedId, MemberId), divergence: &Divergence| {
            let Some(at) = divergence.found_at else {
                return false;
            };
            let own = heads.sequence(*feed);
            let claim = self.peers.get(peer).and_then(|peer| peer.claims.get(feed));
            let ahead = claim.is_some_and(|(sequence, _)| *sequence > own);
            let valid_for = if ahead {
                RESULT_VALID_AHEAD
            } else {
                RESULT_VALID
            };
            at.plus(valid_for) <= work.now || work.now < at
        };
        let divergences = self
            .divergences
            .iter()
            .filter(|(key, divergence)| is_old(key, divergence));
        let old: Vec<(FeedId, MemberId)> = divergences.map(|(key, _)| *key).collect();
        old.into_iter()
            .try_for_each(|(feed, peer)| self.restart_search(peer, feed, work))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates a search for a fork at `fork`; returns how many records it takes.
    fn search(fork: u64, known_to_differ: u64) -> u64 {
        let mut divergence = Divergence::at(known_to_differ);
        let mut asked = 0;
        while let Some(next) = divergence.next() {
            assert!((1..=known_to_differ).contains(&next), "{divergence:?}");
            asked += 1;
            if next < fork {
                divergence.common = next.max(divergence.common);
            } else {
                let forked = if next == fork {
                    ForkPoint::Here
                } else {
                    ForkPoint::Below
                };
                divergence.narrow(next, forked, Time::MIN);
            }
        }
        assert_eq!(divergence.differs, fork);
        asked
    }

    #[test]
    fn the_fork_is_found_with_few_records_and_fewest_for_a_young_fork() {
        for fork in 1..=40 {
            for differs in fork..=40 {
                assert!(search(fork, differs) <= 12, "{fork} {differs}");
            }
        }
        assert_eq!(search(1_000_000, 1_000_000), 1);
        assert!(search(999_990, 1_000_000) <= 10);
        assert!(search(1, 1_000_000) <= 42 && search(500_000, 1_000_000) <= 42);
    }
}
