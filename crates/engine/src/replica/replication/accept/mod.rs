//! Accepting records: the state of every feed, and what a record changes there.
//!
//! Accepting checks the chain and never reads statements; `statements` reads them afterwards.
//! [`forks`](super::forks) decides which branch of a forked feed this node follows; `branches`
//! switches to it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{FeedId, MemberId, RecordId, Time, VerifiedRecord};
use interlock_rules::charter::{Charters, SignedCharter, UnreadableCharter};

use crate::ledger::{Ledger, Result};
use crate::replica::replication::accept::early::EarlyRecords;
use crate::replica::replication::accept::volumes::Volumes;
use crate::replica::replication::content::ContentSearch;
use crate::replica::replication::daily_limit::FlagsToday;
use crate::replica::replication::erasure::Erasures;
use crate::replica::replication::forks::Forks;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::clock::ClockCheck;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::{ContentAnswer, QuotaUse, WriteMode};
use crate::replica::step::work::Work;

mod branches;
mod charters;
mod clock;
mod early;
mod held;
mod records;
mod retract;
mod statements;
mod volumes;

pub use branches::MAX_BRANCH_RECORDS;
pub(crate) use charters::corrupt_charter;
pub use charters::{CharterReader, signed_charters};
pub use held::latest_held;
pub(crate) use records::Acceptance;

/// The state of all feeds: heads, deferred records, forks, and the claims of peers.
#[derive(Debug)]
pub(crate) struct Feeds {
    /// The feed that this node signs in.
    pub own: FeedId,
    pub charters: Arc<Charters>,
    /// Charter versions from the configuration that are not in the ledger yet.
    unsaved: Vec<SignedCharter>,
    /// The first version after the newest one that this program cannot read, of those seen since the start.
    unreadable: Option<UnreadableCharter>,
    pub heads: Heads,
    /// Recent numbers of flags and statements of each feed, for the breaker and the daily limits.
    volumes: Volumes,
    /// Records that wait for their time or for a charter version, by sequence number, and the peer
    /// that sent each.
    deferred: BTreeMap<FeedId, BTreeMap<u64, (MemberId, VerifiedRecord)>>,
    early: EarlyRecords,
    pub forks: Forks,
    pub gossip: Gossip,
    pub erasures: Erasures,
    pub content: ContentSearch,
    pub clock: ClockCheck,
    /// For the daily limit of flags on one subject.
    pub own_flags: FlagsToday,
}

impl Feeds {
    /// Reads the state of all feeds from a ledger. `unsaved` are charter versions that it lacks.
    pub(crate) fn read(
        ledger: &dyn Ledger,
        own: FeedId,
        charters: Charters,
        unsaved: Vec<SignedCharter>,
    ) -> Result<Self> {
        let (heads, voids) = Heads::read(ledger)?;
        Ok(Self {
            own,
            volumes: Volumes::read(ledger, &charters, &heads)?,
            deferred: BTreeMap::new(),
            early: EarlyRecords::default(),
            forks: Forks::read(ledger, &charters, &heads, voids)?,
            gossip: Gossip::new(charters.newest(), own),
            erasures: Erasures::read(ledger)?,
            content: ContentSearch::open(ledger, own.member)?,
            clock: ClockCheck::read(ledger)?,
            own_flags: FlagsToday::default(),
            charters: Arc::new(charters),
            unsaved,
            unreadable: None,
            heads,
        })
    }

    /// A throwaway copy with enough state to accept this node's next records.
    pub(crate) fn for_preview(&self, ledger: &dyn Ledger, mode: WriteMode) -> Result<Self> {
        let mut clock = ClockCheck::read(ledger)?;
        clock.switch_off();
        clock.is_start_forced = true;
        Ok(Self {
            own: self.own,
            charters: self.charters.clone(),
            unsaved: Vec::new(),
            unreadable: None,
            heads: self.heads.clone(),
            volumes: self.volumes.of_feed(self.own, mode),
            deferred: BTreeMap::new(),
            early: EarlyRecords::default(),
            forks: Forks::default(),
            gossip: Gossip::new(self.charters.newest(), self.own),
            erasures: Erasures::default(),
            content: ContentSearch::default(),
            clock,
            own_flags: self.own_flags.clone(),
        })
    }

    /// Takes the end of a pull of missing content.
    pub(crate) fn content_pulled(
        &mut self,
        from: MemberId,
        answer: &ContentAnswer,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if self
            .content
            .answered(from, answer, (&self.charters, &mut self.gossip), work)?
        {
            self.erasures.request_check();
        }
        Ok(())
    }

    /// How much of its quota this node's feed has used; none: it has no quota.
    pub(crate) fn quota_use(&self, now: Time) -> Option<QuotaUse> {
        self.volumes.quota_use(&self.charters, self.own, now)
    }

    /// How many flags this node's feed may still raise now.
    pub(crate) fn quota_left(&self, now: Time) -> u64 {
        self.quota_use(now)
            .map_or(u64::MAX, |quota| quota.flags.saturating_sub(quota.used))
    }

    /// Whether the day of this node's feed has room for so many more statements that can wait.
    pub(crate) fn has_room_for_waiting(&self, now: Time, more: usize) -> bool {
        let limit = self.charters.limits_at(now).activities_a_day();
        self.statements_today(now) + more as u64 <= limit
    }

    /// How many statements this node's feed has made on the day of `now`.
    pub(crate) fn statements_today(&self, now: Time) -> u64 {
        self.volumes.of_day(self.own, now)
    }

    /// When this node's feed has room for so many more flags, beside those that are pending; none: never.
    pub(crate) fn room_at(&self, now: Time, flags: (u64, u64)) -> Option<Time> {
        self.volumes.room_at(&self.charters, self.own, now, flags)
    }

    /// Time has passed: accepts deferred records that are due, and announces changed heads.
    pub(crate) fn tick(&mut self, work: &mut Work<'_>) -> Result<()> {
        self.retry_all_deferred(work)?;
        self.resolve_postponed(work)?;
        held::index_held(work)?;
        self.gossip.restart_old_searches(&self.heads, work)?;
        self.gossip.announce(&self.charters, &self.heads, work);
        self.exchange_charters(work);
        Ok(())
    }

    /// Whether the next record of a feed, and so all after it, was made under a charter version that this
    /// program cannot read.
    fn awaits_upgrade(&self, feed: FeedId) -> bool {
        let next = self.heads.sequence(feed) + 1;
        let next = self
            .deferred
            .get(&feed)
            .and_then(|waiting| waiting.get(&next));
        next.zip(self.unreadable_charter())
            .is_some_and(|((_, record), charter)| {
                record.header().charter_version >= charter.version
            })
    }

    /// Pulls missing records from peers, and missing content from those that are still free.
    pub(crate) fn pull_missing(&mut self, work: &mut Work<'_>) -> Result<()> {
        self.early.retain(|feed| self.gossip.is_pulled(feed));
        let blocked: BTreeSet<FeedId> = self
            .deferred
            .keys()
            .copied()
            .filter(|feed| self.awaits_upgrade(*feed))
            .collect();
        let Self {
            charters,
            heads,
            forks,
            gossip,
            deferred,
            ..
        } = self;
        let is_deferred = |feed: FeedId, sequence: u64, id: RecordId| {
            if blocked.contains(&feed) {
                return true;
            }
            let waiting = deferred
                .get(&feed)
                .and_then(|waiting| waiting.get(&sequence));
            waiting.is_some_and(|(_, record)| record.id() == id)
        };
        gossip.pull_missing((charters, heads), forks, is_deferred, work);
        self.content.ask(&self.heads, &mut self.gossip, work)
    }

    /// The feeds with deferred records: the sequence number of the first, and how many there are.
    pub(crate) fn waiting(&self) -> impl Iterator<Item = (FeedId, u64, usize)> + '_ {
        self.deferred.iter().filter_map(|(feed, waiting)| {
            let first = waiting.keys().next()?;
            Some((*feed, *first, waiting.len()))
        })
    }

    /// The time of each feed's last record: accepted, or deferred.
    pub(crate) fn last_times(&self) -> impl Iterator<Item = (FeedId, Time)> + '_ {
        let accepted = self
            .heads
            .all()
            .iter()
            .filter_map(|(feed, head)| Some((*feed, head.time?)));
        let deferred = self.deferred.iter().filter_map(|(feed, waiting)| {
            let (_, (_, record)) = waiting.last_key_value()?;
            Some((*feed, record.header().time))
        });
        accepted.chain(deferred)
    }

    /// When the next deferred record is due, not counting times before `after`: a record whose time
    /// has passed waits for a charter version, not for the clock.
    pub(crate) fn next_deferred(&self, after: Time) -> Option<Time> {
        let skew = self.charters.newest().limits.max_clock_skew;
        let first = |waiting: &BTreeMap<u64, (MemberId, VerifiedRecord)>| {
            waiting
                .values()
                .next()
                .map(|(_, record)| record.header().time.minus(skew))
        };
        self.deferred
            .values()
            .filter_map(first)
            .filter(|due| *due >= after)
            .min()
    }
}
