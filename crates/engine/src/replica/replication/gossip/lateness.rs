//! Late records: those that arrive much later than their time.
//!
//! Record times rise within a feed, so an issuer cannot insert a record before those that others
//! have. But an issuer that was silent can backdate new records into its own silence. Its own
//! announcements reveal that: a node is *level* with a feed while it has every record that the
//! feed's member has announced. A record signed after that must have a later time, give or take
//! [`LATE_AFTER`]. One that does not is journaled as late, and a burst of late flags raises an
//! alarm at this node. No decision depends on it: other nodes may have been level at other times.
//!
//! A node that was offline was not level meanwhile, so the records that it then catches up with are
//! never late.

use std::collections::{BTreeMap, VecDeque};

use interlock_record::{FeedId, Header, MemberId, Span, Time, saturating_usize};
use interlock_rules::charter::Charters;

use crate::replica::replication::gossip::Gossip;
use crate::replica::step::heads::Heads;
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

/// A record is late if its time is earlier than this before the last instant at which this node was
/// level with its feed.
pub const LATE_AFTER: Span = Span::from_secs(3_600);
/// How many late flags of one feed within [`LATE_BURST_WINDOW`] raise an alarm.
pub const LATE_BURST_FLAGS: u64 = 20;
/// The window in which late flags are added up, by their time of arrival; and how long an alarm
/// lasts.
pub const LATE_BURST_WINDOW: Span = Span::from_secs(86_400);

/// The state of lateness checks; lost at a restart.
#[derive(Debug, Default)]
pub(crate) struct Lateness {
    level_at: BTreeMap<FeedId, Time>,
    bursts: BTreeMap<FeedId, Burst>,
}

#[derive(Debug, Default)]
struct Burst {
    /// Arrival times and numbers of late flags.
    came: VecDeque<(Time, u64)>,
    alarmed_at: Option<Time>,
}

impl Lateness {
    /// This node has every record that the feed's member has announced.
    fn level(&mut self, feed: FeedId, now: Time) {
        let at = self.level_at.entry(feed).or_insert(now);
        *at = (*at).max(now);
    }

    fn is_late(&self, feed: FeedId, time: Time) -> bool {
        self.level_at
            .get(&feed)
            .is_some_and(|level| time.plus(LATE_AFTER) < *level)
    }

    /// Adds late flags; returns their number within the window if that starts an alarm.
    fn count(&mut self, feed: FeedId, flags: u64, now: Time) -> Option<u64> {
        if flags == 0 {
            return None;
        }
        let burst = self.bursts.entry(feed).or_default();
        burst.came.push_back((now, flags));
        // Each entry has at least one flag, so older ones cannot matter.
        let most = saturating_usize(LATE_BURST_FLAGS);
        while burst.came.len() > most
            || burst
                .came
                .front()
                .is_some_and(|(at, _)| at.plus(LATE_BURST_WINDOW) <= now)
        {
            burst.came.pop_front();
        }
        let flags = burst
            .came
            .iter()
            .fold(0, |sum: u64, (_, flags)| sum.saturating_add(*flags));
        if flags < LATE_BURST_FLAGS || burst.is_alarmed(now) {
            return None;
        }
        burst.alarmed_at = Some(now);
        Some(flags)
    }
}

impl Burst {
    fn is_alarmed(&self, now: Time) -> bool {
        self.alarmed_at
            .is_some_and(|at| now < at.plus(LATE_BURST_WINDOW))
    }
}

impl Gossip {
    /// Whether the feed's member has announced no record after `head`.
    fn is_level(&self, feed: FeedId, head: u64) -> bool {
        let claim = self
            .peers
            .get(&feed.member)
            .map(|peer| peer.claims.get(&feed));
        claim.is_some_and(|claim| claim.is_none_or(|(sequence, _)| *sequence <= head))
    }

    /// A member has announced its heads: notes with which of its own feeds this node is level.
    pub(crate) fn note_level(
        &mut self,
        member: MemberId,
        charters: &Charters,
        heads: &Heads,
        now: Time,
    ) {
        let Some(named) = charters.newest().members.get(&member) else {
            return;
        };
        for number in named.feeds.keys() {
            let feed = FeedId {
                member,
                number: *number,
            };
            let head = heads.sequence(feed);
            if self.is_level(feed, head) {
                self.lateness.level(feed, now);
            }
        }
    }

    /// Journals a record if it is late.
    pub(crate) fn note_late(&mut self, header: &Header, work: &mut Work<'_>) {
        let feed = header.feed;
        if feed == self.own || !self.lateness.is_late(feed, header.time) {
            return;
        }
        let sequence = header.sequence;
        work.counters.late_records += 1;
        work.events.push(JournalEvent::Late {
            feed,
            sequence,
            time: header.time,
        });
        if let Some(flags) = self.lateness.count(feed, u64::from(header.flags), work.now) {
            work.counters.late_bursts += 1;
            work.events.push(JournalEvent::LateBurst {
                feed,
                sequence,
                flags,
            });
        }
    }

    /// The feeds with an active alarm at `now`.
    pub(crate) fn late_feeds(&self, now: Time) -> Vec<FeedId> {
        let alarmed = self
            .lateness
            .bursts
            .iter()
            .filter(|(_, burst)| burst.is_alarmed(now));
        alarmed.map(|(feed, _)| *feed).collect()
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::FeedNumber;

    use super::*;

    fn at(secs: i64) -> Time {
        Time::from_micros(secs * 1_000_000).expect("in range")
    }

    fn feed(number: u32) -> FeedId {
        FeedId {
            member: "acme".parse().expect("a member id"),
            number: FeedNumber(number),
        }
    }

    #[test]
    fn late_is_more_than_an_hour_before_the_last_time_of_being_level() {
        let mut lateness = Lateness::default();
        assert!(!lateness.is_late(feed(1), at(0)));
        lateness.level(feed(1), at(10_000));
        assert!(lateness.is_late(feed(1), at(6_399)));
        assert!(!lateness.is_late(feed(1), at(6_400)));
        assert!(!lateness.is_late(feed(2), at(0)));
        // A clock that was set back takes nothing back.
        lateness.level(feed(1), at(9_000));
        assert!(lateness.is_late(feed(1), at(6_399)));
    }

    #[test]
    fn an_alarm_is_raised_at_the_limit_once_a_window() {
        let mut lateness = Lateness::default();
        assert_eq!(lateness.count(feed(1), LATE_BURST_FLAGS - 1, at(0)), None);
        assert_eq!(lateness.count(feed(2), 1, at(1)), None);
        assert_eq!(lateness.count(feed(1), 0, at(1)), None);
        assert_eq!(lateness.count(feed(1), 1, at(2)), Some(LATE_BURST_FLAGS));
        assert_eq!(lateness.count(feed(1), 500, at(3)), None);
        assert_eq!(lateness.count(feed(1), 1, at(86_401)), None);
        assert_eq!(lateness.count(feed(1), 1, at(86_402)), Some(502));
    }

    #[test]
    fn late_flags_count_together_within_the_window_only() {
        let mut lateness = Lateness::default();
        for day in 0..100 {
            let flags = LATE_BURST_FLAGS - 1;
            assert_eq!(lateness.count(feed(1), flags, at(day * 86_400)), None);
        }
        // One second less than a day after the last.
        let last = at(99 * 86_400 + 86_399);
        assert_eq!(lateness.count(feed(1), 1, last), Some(LATE_BURST_FLAGS));
        for second in 0..1_000 {
            lateness.count(feed(1), 1, at(200 * 86_400 + second));
        }
        assert!(lateness.bursts[&feed(1)].came.len() <= 20);
    }
}
