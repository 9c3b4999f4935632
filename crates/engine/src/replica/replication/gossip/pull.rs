//! Pulling missing records from peers.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MemberId, RecordId, Time};
use interlock_rules::charter::Charters;
use interlock_types::claims::PullRange;

use crate::replica::replication::forks::Forks;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::Effect;
use crate::replica::step::work::Work;

impl Gossip {
    /// Pulls missing records, if a check is due. `is_deferred` tells which records wait in memory.
    pub(crate) fn pull_missing(
        &mut self,
        (charters, heads): (&Charters, &Heads),
        forks: &mut Forks,
        is_deferred: impl Fn(FeedId, u64, RecordId) -> bool,
        work: &mut Work<'_>,
    ) {
        if self.is_pull_check_waiting(work.now) {
            return;
        }

        let mut pulls: BTreeMap<MemberId, Vec<PullRange>> = BTreeMap::new();
        for (peer, feed, sequence) in self.records_to_compare(work.now) {
            let range = PullRange {
                feed,
                first: sequence,
                last: sequence,
                head: None,
            };
            pulls.entry(peer).or_default().push(range);
        }
        self.pull_branches(forks, work.now, &mut pulls);

        let waiting: Vec<FeedId> = self.behind_since.keys().copied().collect();
        for feed in waiting {
            let own = heads.sequence(feed);
            // A rival charter version may have removed the feed.
            let named = charters.feed(feed).is_some();
            if !named || !self.is_ahead_of(feed, own) {
                self.behind_since.remove(&feed);
                continue;
            }
            if self.is_pulled(feed) || !self.may_pull_now(feed, own, work.now) {
                continue;
            }

            // A deferred record need not be pulled. But if it has a time far in the future, it must
            // not keep this node from pulling another record with the same sequence number.
            let wanted = |sequence, id| sequence > own && !is_deferred(feed, sequence, id);
            let Some((peer, last)) = self.source(feed, work.now, wanted) else {
                continue;
            };
            pulls.entry(peer).or_default().push(PullRange {
                feed,
                first: own + 1,
                last,
                head: None,
            });
        }

        for (from, mut ranges) in pulls {
            // The check after this pull asks for the rest.
            ranges.truncate(work.limits.pull_ranges);
            if let Some(peer) = self.peers.get_mut(&from) {
                let head = |feed| heads.sequence(feed);
                // Records of another branch may not fit this node's own, so a pull without result
                // is no fault of the peer.
                let more = |range: &PullRange| {
                    range.last > head(range.feed) && !forks.is_forked(range.feed)
                };
                peer.delivery.asked(ranges.iter().any(more));
                peer.pulling
                    .extend(ranges.iter().map(|range| (range.feed, head(range.feed))));
            }
            work.effects.push(Effect::Pull { from, ranges });
        }

        self.pull_check_done(work.now, forks.wanted.retry_at(work.now));
    }

    /// Pulls missing records of branches that may be final.
    fn pull_branches(
        &mut self,
        forks: &mut Forks,
        now: Time,
        pulls: &mut BTreeMap<MemberId, Vec<PullRange>>,
    ) {
        for feed in forks.wanted.feeds() {
            if self.is_pulled(feed) {
                continue;
            }
            let (ready, all) = self.holders(feed, now);
            if let Some(((last, head), peer)) = forks.wanted.next_request(feed, &ready, &all, now) {
                // Below the lowest fork all branches are the same.
                let first = forks.lowest_fork(feed).unwrap_or(1).min(last);
                let range = PullRange {
                    feed,
                    first,
                    last,
                    head: Some(head),
                };
                pulls.entry(peer).or_default().push(range);
            }
        }
    }
}
