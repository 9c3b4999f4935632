//! When this node acknowledges other members' records in `Seen` statements. This is a local choice:
//! nodes with different schedules decide alike.

use std::collections::BTreeMap;

use interlock_record::{
    EraseGround, FeedId, MAX_LIST, Seen, SeenHead, Span, Statement, Time, saturating_u32,
};
use interlock_rules::charter::Charter;
use interlock_types::claims::HeadClaim;

use crate::replica::replication::forks::Forks;
use crate::replica::step::heads::Heads;

/// The default interval with up to ten members, and for urgent records with any number.
pub const SEEN_EVERY: Span = Span::from_secs(60);
/// The longest default interval.
const MAX_SEEN_EVERY: Span = Span::from_secs(3_600);
/// The most `Seen` statements that are published at once.
const MAX_SEEN_STATEMENTS: usize = 64;

/// The default interval between acknowledgements: (members / 10)² minutes, from a minute to an hour.
/// Every member names every feed, so the size of a round grows with the same square.
pub fn default_seen_every(active_members: usize) -> Span {
    let members = saturating_u32(active_members);
    let secs = members.saturating_pow(2).saturating_mul(60) / 100;
    Span::from_secs(secs).clamp(SEEN_EVERY, MAX_SEEN_EVERY)
}

/// How soon a statement's record should be acknowledged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    /// Acknowledgements are not acknowledged, or they would never end.
    Never,
    /// In the next regular round.
    Regular,
    /// Somebody is waiting for content to be destroyed, which requires finality.
    Urgent,
}

impl Urgency {
    pub(crate) fn of(statement: &Statement) -> Self {
        match statement {
            Statement::Seen(_) => Self::Never,
            Statement::Erase(erase) if erase.ground != EraseGround::Retention => Self::Urgent,
            _ => Self::Regular,
        }
    }
}

/// The feeds with records that this node has yet to acknowledge.
#[derive(Debug, Default)]
pub(crate) struct SeenSchedule {
    /// Since when each feed has been waiting.
    waiting: BTreeMap<FeedId, Time>,
    /// Since when some of these feeds have had an urgent record.
    urgent: BTreeMap<FeedId, Time>,
    /// The feeds that were waiting before a restart, until the current time is known.
    restored: Vec<(FeedId, Time)>,
}

impl SeenSchedule {
    /// Notes that a record of another member was accepted.
    pub(crate) fn note(&mut self, feed: FeedId, urgency: Urgency, now: Time) {
        if urgency != Urgency::Never {
            self.waiting.entry(feed).or_insert(now);
        }
        if urgency == Urgency::Urgent {
            self.urgent.entry(feed).or_insert(now);
        }
    }

    /// Continues after a takeover. A start does not read all of the waiting records, so it assumes
    /// that they are urgent.
    pub(crate) fn resume(&mut self, feeds: Vec<(FeedId, Time)>) {
        for (feed, since) in feeds {
            self.note(feed, Urgency::Urgent, since);
        }
    }

    /// The same after a restart, but the node first has up to a minute to catch up.
    pub(crate) fn restart(&mut self, feeds: Vec<(FeedId, Time)>) {
        self.restored = feeds;
    }

    /// Counts the time before a restart, so that frequent restarts cannot prevent every round.
    fn schedule_restored(&mut self, now: Time, every: Span) {
        let earliest = now.plus(SEEN_EVERY).minus(every);
        for (feed, since) in std::mem::take(&mut self.restored) {
            self.waiting.insert(feed, since.max(earliest).min(now));
            self.urgent.insert(feed, now);
        }
    }
}

impl Forks {
    /// The feeds to acknowledge now. A `configured` interval also applies to urgent records.
    pub(crate) fn feeds_to_acknowledge(
        &mut self,
        now: Time,
        configured: Option<Span>,
        charter: &Charter,
    ) -> Vec<FeedId> {
        let every = configured.unwrap_or_else(|| default_seen_every(charter.active().count()));
        self.schedule.schedule_restored(now, every);
        let urgent_every = configured.unwrap_or(SEEN_EVERY);
        let rounds = [
            (&self.schedule.waiting, every),
            (&self.schedule.urgent, urgent_every),
        ];
        for (feeds, interval) in rounds {
            // A void feed keeps waiting, because a vote may make its records count again.
            let feeds = feeds
                .iter()
                .filter(|(feed, _)| self.void_from(**feed).is_none());
            if feeds.clone().any(|(_, since)| now >= since.plus(interval)) {
                return feeds
                    .map(|(feed, _)| *feed)
                    .take(MAX_SEEN_STATEMENTS * MAX_LIST)
                    .collect();
            }
        }
        Vec::new()
    }

    /// Removes these feeds from the schedule, and returns the `Seen` statements for their heads.
    pub(crate) fn take_seen(&mut self, feeds: Vec<FeedId>, heads: &Heads) -> Vec<Statement> {
        for feed in &feeds {
            self.schedule.waiting.remove(feed);
            self.schedule.urgent.remove(feed);
        }
        let seen: Vec<SeenHead> = heads
            .claims(feeds.into_iter())
            .into_iter()
            .map(|HeadClaim { feed, sequence, id }| SeenHead { feed, sequence, id })
            .collect();
        seen.chunks(MAX_LIST)
            .map(|heads| {
                Statement::Seen(Seen {
                    heads: heads.to_vec(),
                })
            })
            .collect()
    }
}
