//! A cache for feeds without forks, as nearly all are: the next `Seen` statement updates their
//! finality without reading the earlier ones.

use interlock_record::{FeedId, MemberId, SeenHead};
use interlock_rules::charter::{Charters, Status};

use crate::replica::replication::forks::Forks;
use crate::replica::replication::forks::finality::NamedHeads;

impl NamedHeads {
    /// Adds a named head on the line; returns whether it could. If a member names a lower head than
    /// before, its earlier one may no longer count, and all must be read again.
    fn add_head(&mut self, member: MemberId, group: &str, sequence: u64) -> bool {
        let last = self.members.entry(member).or_default();
        if *last > sequence {
            return false;
        }
        *last = sequence;
        self.line.name(group, sequence);
        true
    }
}

impl Forks {
    /// Drops the cache: after a charter change other members may count.
    pub(crate) fn clear_line_cache(&mut self) {
        self.finality.line_cache.clear();
    }

    /// Whether all heads that a member has named of a feed are known to be on the line.
    pub(super) fn is_line_cached(&self, feed: FeedId, by: MemberId) -> bool {
        let line = self.finality.line_cache.get(&feed);
        line.is_some_and(|line| line.members.contains_key(&by))
    }

    /// A member has named one more head on the line of a feed. Updates the feed's finality from the
    /// cache; returns false if it must be recomputed instead.
    pub(crate) fn advance_cached_line(
        &mut self,
        charters: &Charters,
        head: &SeenHead,
        by: MemberId,
    ) -> bool {
        let newest = charters.newest();
        let Some(named) = self.finality.line_cache.get_mut(&head.feed) else {
            return false;
        };
        let witness = newest
            .members
            .get(&by)
            .filter(|member| member.status == Status::Active);
        let issuer = newest.group_of(head.feed.member);
        let Some(witness) = witness.filter(|member| Some(&*member.group) != issuer) else {
            // This member's `Seen` statements do not count for this feed.
            return true;
        };
        if !named.add_head(by, &witness.group, head.sequence) {
            return false;
        }
        let height = named.line.final_height(named.needed);
        if self.finality.heights.insert(head.feed, height).unwrap_or(0) < height {
            self.finality.height_rose = true;
        }
        true
    }

    /// Caches the named heads of a feed, if it has no fork and no end.
    pub(super) fn cache_line(&mut self, charters: &Charters, feed: FeedId, named: &NamedHeads) {
        let ends = charters.feed(feed).is_none_or(|feed| feed.last.is_some());
        let alone = charters.newest().groups().len() <= 1;
        if ends || alone || !named.others.is_empty() || !self.has_only_line(feed) {
            self.finality.line_cache.remove(&feed);
            return;
        }
        self.finality.line_cache.insert(feed, named.clone());
    }
}
