//! The rule by which heads of feeds become final. Members name the heads that they have in `Seen`
//! statements. A head is final once more than half of the groups other than its issuer's have named
//! it or a later one of its branch.
//!
//! Both the replica and the proof of a decision use this rule.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MemberId};

use crate::charter::{Charter, Charters, Member};

/// The members whose `Seen` statements count for a feed: all active ones outside its issuer's
/// group.
pub fn witnesses(charter: &Charter, feed: FeedId) -> impl Iterator<Item = (MemberId, &Member)> {
    let issuer = charter.group_of(feed.member);
    charter
        .active()
        .filter(move |(_, member)| Some(member.group.as_str()) != issuer)
}

/// How many groups there are beside the issuer's.
pub fn other_groups(charter: &Charter, feed: FeedId) -> usize {
    let issuer = charter.group_of(feed.member);
    charter
        .groups()
        .into_iter()
        .filter(|group| Some(*group) != issuer)
        .count()
}

/// How many of them must name a head of the feed to make it final.
pub fn needed(charter: &Charter, feed: FeedId) -> usize {
    other_groups(charter, feed) / 2 + 1
}

/// The last record of a feed whose `Seen` statements count: those after the feed's own lowest fork
/// or after its end do not. This way finality depends only on the set of records, even where two
/// forked feeds name each other's heads.
pub fn last_counted(charters: &Charters, feed: FeedId, lowest_fork: Option<u64>) -> u64 {
    let before_fork = lowest_fork.map_or(u64::MAX, |fork| fork - 1);
    let end = charters.feed(feed).and_then(|feed| feed.last);
    end.map_or(before_fork, |end| end.sequence.min(before_fork))
}

/// The highest record of one branch that each group has named.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NamedHeights(BTreeMap<String, u64>);

impl NamedHeights {
    /// Notes that a group has named a head at this height.
    pub fn name(&mut self, group: &str, height: u64) {
        match self.0.get_mut(group) {
            Some(known) => *known = height.max(*known),
            None => {
                self.0.insert(group.to_owned(), height);
            }
        }
    }

    /// The groups that have named a head above a height.
    pub fn above(&self, height: u64) -> impl Iterator<Item = &str> {
        self.0
            .iter()
            .filter(move |(_, at)| **at > height)
            .map(|(group, _)| group.as_str())
    }

    /// How many groups have named a head of this height or a later one.
    pub fn groups_at(&self, height: u64) -> usize {
        self.0.values().filter(|at| **at >= height).count()
    }

    /// Up to which height the branch is final, if `needed` groups must have named it.
    pub fn final_height(&self, needed: usize) -> u64 {
        let mut heights: Vec<u64> = self.0.values().copied().collect();
        heights.sort_unstable_by(|a, b| b.cmp(a));
        needed
            .checked_sub(1)
            .and_then(|last| heights.get(last))
            .copied()
            .unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_height_is_final_once_enough_groups_have_named_it_or_a_later_one() {
        let mut named = NamedHeights::default();
        for (group, height) in [("a", 5), ("b", 9), ("c", 7), ("a", 3), ("b", 8)] {
            named.name(group, height);
        }
        for needed in 1..=4 {
            let last = named.final_height(needed);
            for height in 1..=10 {
                assert_eq!(
                    height <= last,
                    named.groups_at(height) >= needed,
                    "{needed} {height}"
                );
            }
        }
        assert_eq!(named.above(5).collect::<Vec<_>>(), ["b", "c"]);
    }
}
