//! Missing records of other branches, and which peers were asked for them. The member that named a
//! head may be gone, others may have the record, or it may not exist. So every peer is asked in
//! turn, with a back-off after each round.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{FeedId, MemberId, Span, Time};

use crate::replica::replication::forks::links::RecordRef;
use crate::replica::step::backoff::{backing_off, backoff};

/// The longest back-off after a round in which no peer had the record.
const MAX_WANTED_BACKOFF: Span = Span::from_secs(60);

/// Missing records of other branches.
#[derive(Debug, Default)]
pub(crate) struct WantedRecords(BTreeMap<FeedId, BTreeMap<RecordRef, RequestHistory>>);

/// Which peers were asked for a record.
#[derive(Debug, Default)]
struct RequestHistory {
    /// Peers asked in this round.
    asked_this_round: BTreeSet<MemberId>,
    /// Peers asked in any round: a peer that connects for the first time is asked at once.
    asked_before: BTreeSet<MemberId>,
    /// How many rounds are over.
    rounds: u32,
    retry_at: Option<Time>,
}

impl WantedRecords {
    /// Sets which records of a feed are missing.
    pub(crate) fn set(&mut self, feed: FeedId, records: BTreeSet<RecordRef>) {
        let mut before = self.0.remove(&feed).unwrap_or_default();
        if !records.is_empty() {
            let history = |place| (place, before.remove(&place).unwrap_or_default());
            self.0
                .insert(feed, records.into_iter().map(history).collect());
        }
    }

    /// Whether any record of another branch of the feed is missing.
    pub(crate) fn wants_any(&self, feed: FeedId) -> bool {
        self.0.contains_key(&feed)
    }

    /// Whether this record is missing.
    pub(crate) fn wants(&self, feed: FeedId, place: RecordRef) -> bool {
        self.0
            .get(&feed)
            .is_some_and(|records| records.contains_key(&place))
    }

    /// The feeds with missing records.
    pub(crate) fn feeds(&self) -> Vec<FeedId> {
        self.0.keys().copied().collect()
    }

    /// When the next peer may be asked, at most [`MAX_WANTED_BACKOFF`] after `now`; none if nothing
    /// is missing.
    pub(crate) fn retry_at(&self, now: Time) -> Option<Time> {
        let records = self.0.values().flat_map(BTreeMap::values);
        records
            .map(|history| history.retry_at.unwrap_or(now.plus(MAX_WANTED_BACKOFF)))
            .min()
    }

    /// Chooses the next record of a feed to pull, and the peer to pull it from: one of the `ready`
    /// peers, the last of which is the best. `all` are the connected peers.
    pub(crate) fn next_request(
        &mut self,
        feed: FeedId,
        ready: &[MemberId],
        all: &[MemberId],
        now: Time,
    ) -> Option<(RecordRef, MemberId)> {
        let records = self.0.get_mut(&feed)?;
        for history in records.values_mut() {
            let has_asked_all = !all.is_empty()
                && all
                    .iter()
                    .all(|member| history.asked_this_round.contains(member));
            if has_asked_all {
                history.asked_this_round.clear();
                history.rounds = history.rounds.saturating_add(1);
                history.retry_at = Some(now.plus(backoff(history.rounds, MAX_WANTED_BACKOFF)));
            }
        }

        let (place, history, member) = records
            .iter_mut()
            .filter_map(|(place, history)| {
                let among = |some: &BTreeSet<MemberId>| {
                    ready
                        .iter()
                        .rev()
                        .find(|member| !some.contains(member))
                        .copied()
                };
                let rested = !backing_off(history.retry_at, now, MAX_WANTED_BACKOFF);
                let mut next = among(&history.asked_before);
                if next.is_none() && rested {
                    next = among(&history.asked_this_round);
                }
                next.map(|next| (*place, history, next))
            })
            .min_by_key(|(place, history, _)| {
                (history.rounds, history.asked_this_round.len(), *place)
            })?;

        history.asked_this_round.insert(member);
        history.asked_before.insert(member);
        Some((place, member))
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{FeedNumber, RecordId};

    use super::*;

    fn at(secs: i64) -> Time {
        Time::from_micros(secs * 1_000_000).expect("in range")
    }

    #[test]
    fn every_peer_is_asked_in_turn_with_a_growing_back_off() {
        let members = ["a1", "b1", "c1"].map(|id| id.parse::<MemberId>().expect("a member id"));
        let feed = FeedId {
            member: members[0],
            number: FeedNumber(1),
        };
        let place = (7, RecordId([1; 32]));
        let mut wanted = WantedRecords::default();
        assert_eq!(wanted.next_request(feed, &members, &members, at(0)), None);
        wanted.set(feed, BTreeSet::from([place]));
        let mut asked = Vec::new();
        for second in 0..10_000 {
            while let Some((what, whom)) = wanted.next_request(feed, &members, &members, at(second))
            {
                assert_eq!(what, place);
                asked.push((second, whom));
            }
            // The record is still missing.
            wanted.set(feed, BTreeSet::from([place]));
        }
        let first: Vec<_> = asked[..3].iter().map(|(_, whom)| *whom).collect();
        assert_eq!(first, [members[2], members[1], members[0]]);
        let rounds: Vec<i64> = asked.iter().step_by(3).map(|(second, _)| *second).collect();
        let rests: Vec<i64> = rounds.windows(2).map(|two| two[1] - two[0]).collect();
        assert!(
            rests.is_sorted() && rests[0] == 1 && rests.last() == Some(&60),
            "{rests:?}"
        );
        // A peer that is not connected is not waited for, and is asked once it connects.
        let other = (9, RecordId([2; 32]));
        wanted.set(feed, BTreeSet::from([other]));
        let there = &members[..2];
        let whom = |wanted: &mut WantedRecords| wanted.next_request(feed, there, there, at(20_000));
        assert_eq!(whom(&mut wanted), Some((other, members[1])));
        assert_eq!(whom(&mut wanted), Some((other, members[0])));
        assert_eq!(whom(&mut wanted), None);
        // A new peer need not wait for the next round.
        assert_eq!(
            wanted.next_request(feed, &members, &members, at(20_000)),
            Some((other, members[2]))
        );
        assert_eq!(
            wanted.next_request(feed, &members, &members, at(20_000)),
            None
        );
        // A clock that was set back does not prolong a back-off.
        assert!(
            wanted
                .next_request(feed, &members, &members, at(10_000))
                .is_some()
        );
        wanted.set(feed, BTreeSet::new());
        assert!(!wanted.wants_any(feed) && wanted.feeds().is_empty());
    }
}
