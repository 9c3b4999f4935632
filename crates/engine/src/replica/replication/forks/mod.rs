//! Forks and finality: which branch of a feed this node follows (its *line*), up to where it is
//! final, and from where on it is void.
//!
//! A member names heads that it has in `Seen` statements; a head that more than half of the other
//! groups have named is final. From a fork on, a branch that is not final is void, and if neither
//! or both are final, both are void. The records of a void branch are not needed. So this node
//! pulls another branch only where enough members have named its heads, or the charter names one as
//! the feed's last.
//!
//! This module decides; [`accept`](super::accept) moves the records.

mod branches;
mod finality;
mod fork_points;
mod lineage;
mod links;
mod schedule;
mod unnamed;
mod wanted;

pub(crate) use branches::FeedBranches;
pub(crate) use finality::SeenOrder;
pub use finality::{MAX_HEADS_NAMED, final_heights};
pub use fork_points::MAX_FORKS_PER_FEED;
pub(crate) use fork_points::{ForkPoint, ForkPoints};
pub use lineage::BranchReader;
pub(crate) use lineage::{branch_record, head_at};
pub(crate) use links::{Lineage, RecordRef};
pub(crate) use schedule::Urgency;
pub use schedule::{SEEN_EVERY, default_seen_every};
pub(crate) use unnamed::unnamed_feeds;

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::FeedId;
use interlock_record::mutants::{Mutant, mutated};
use interlock_rules::charter::Charters;

use crate::ledger::{Draft, Ledger, LedgerError};
use crate::replica::replication::forks::finality::Finality;
use crate::replica::replication::forks::links::Links;
use crate::replica::replication::forks::schedule::SeenSchedule;
use crate::replica::replication::forks::wanted::WantedRecords;
use crate::replica::step::heads::{Heads, on_line};

/// The state of forks and finality.
#[derive(Debug, Default)]
pub(crate) struct Forks {
    /// Where feeds are proven to be forked.
    fork_points: BTreeMap<FeedId, ForkPoints>,
    /// The first void sequence number on this node's line of each void feed.
    voids: BTreeMap<FeedId, u64>,
    /// Records of other branches that this node has.
    pub links: Links,
    /// Records of other branches that this node needs.
    pub wanted: WantedRecords,
    /// The feed that is being switched to another branch: its fork is not resolved halfway.
    pub switching: Option<FeedId>,
    /// Feeds whose forks are resolved at the next tick: all forked or ended feeds after a start,
    /// and those where a record of the branch to switch to must wait for its time.
    pub unresolved: BTreeSet<FeedId>,
    /// Whether forks are resolved at all.
    pub resolution: ForkResolution,
    /// A record of this node's own feed that its key has signed and the ledger lacks. If the feed has
    /// forked, only the records before it show on which branch it is.
    pub awaited: Option<(FeedId, RecordRef)>,
    /// Up to where feeds are final.
    finality: Finality,
    /// What this node has yet to acknowledge.
    pub schedule: SeenSchedule,
}

/// Whether forks are resolved. Off while a restored ledger is rebuilt: not all `Seen` statements
/// are read yet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ForkResolution {
    #[default]
    On,
    Off,
}

impl Forks {
    /// Reads the state of forks and finality from a ledger.
    pub(crate) fn read(
        ledger: &dyn Ledger,
        charters: &Charters,
        heads: &Heads,
        voids: BTreeMap<FeedId, u64>,
    ) -> Result<Self, LedgerError> {
        let fork_points = ForkPoints::read(ledger, |_, _| true)?;
        let unresolved = fork_points.keys().chain(voids.keys()).copied().collect();
        let links = Links::read(ledger)?;
        let mut forks = Self {
            fork_points,
            voids,
            links,
            unresolved,
            ..Self::default()
        };
        forks.read_finality(ledger, charters, heads)?;
        Ok(forks)
    }

    /// Whether the feed's fork may be resolved now.
    pub(crate) fn may_resolve(&self, feed: FeedId) -> bool {
        self.switching != Some(feed) && self.resolution == ForkResolution::On
    }

    /// The feeds with a proof of equivocation.
    pub(crate) fn forked_feeds(&self) -> impl Iterator<Item = FeedId> + '_ {
        self.fork_points.keys().copied()
    }

    pub(crate) fn is_forked(&self, feed: FeedId) -> bool {
        self.fork_points.contains_key(&feed)
    }

    /// The first record of a branch whose fork is not proven at that exact place yet.
    pub(crate) fn unproven_branch(
        &self,
        feed: FeedId,
        head: u64,
        branches: &FeedBranches,
    ) -> Option<RecordRef> {
        let places = self.fork_points.get(&feed);
        let unproven_branch = branches.branch_starts.iter().find(|(sequence, _)| {
            *sequence <= head && !places.is_some_and(|places| places.needs_no_proof(*sequence))
        });
        unproven_branch.copied()
    }

    /// Sets from where on this node's line of a feed is void. Returns the first and the last record
    /// whose meaning changes, if any.
    pub(crate) fn set_void(&mut self, feed: FeedId, from: Option<u64>) -> Option<(u64, u64)> {
        let before = match from {
            Some(from) => self.voids.insert(feed, from),
            None => self.voids.remove(&feed),
        };
        // Only records between the old and the new limit change their meaning.
        let before = before.unwrap_or(u64::MAX);
        let from = from.unwrap_or(u64::MAX);
        (before != from).then(|| (before.min(from), before.max(from) - 1))
    }

    /// Whether the feed has neither a fork nor any open question about one.
    pub(crate) fn has_only_line(&self, feed: FeedId) -> bool {
        !self.fork_points.contains_key(&feed)
            && !self.voids.contains_key(&feed)
            && self.switching != Some(feed)
            && !self.wanted.wants_any(feed)
    }

    /// The lowest sequence number at which the feed is known to have forked.
    pub(crate) fn lowest_fork(&self, feed: FeedId) -> Option<u64> {
        self.fork_points.get(&feed)?.lowest()
    }

    /// Notes a proof; see [`ForkPoints::note_proof`].
    pub(crate) fn note_proof(&mut self, feed: FeedId, sequence: u64, point: ForkPoint) -> bool {
        self.fork_points
            .entry(feed)
            .or_default()
            .note_proof(sequence, point)
    }

    /// The record to pull next to find out on which branch of a forked feed the awaited record is.
    pub(crate) fn missing_before_awaited(
        &self,
        feed: FeedId,
        draft: &Draft<'_>,
    ) -> Result<Option<RecordRef>, LedgerError> {
        let Some((_, place)) = self
            .awaited
            .filter(|(own, _)| *own == feed && self.is_forked(feed))
        else {
            return Ok(None);
        };
        Ok(match self.links.lineage(draft, feed, place)? {
            Lineage::Known(_) => None,
            Lineage::Missing(place) => Some(place),
        })
    }

    /// Resolves a feed's fork by the heads that members have named and by the charter; `head` is
    /// the last sequence number of this node's line.
    pub(crate) fn resolve(
        &self,
        feed: FeedId,
        branches: FeedBranches,
        (charters, head): (&Charters, u64),
        draft: &Draft<'_>,
    ) -> Result<ForkOutcome, LedgerError> {
        let FeedBranches {
            height,
            final_branches,
            missing,
            ..
        } = branches;

        let places = self.fork_points.get(&feed);
        let mut outcome = ForkOutcome::default();
        if let Some(places) = places {
            if !mutated(Mutant::OneBranchVoid) {
                outcome.void_from = places.lowest_above(height);
            }
            outcome.missing = missing;
        }
        if let Some((branch_start, head)) = final_branches.first_key_value() {
            let lower = outcome.void_from.filter(|from| from < branch_start);
            outcome.void_from = lower.or(Some(*branch_start));
            outcome.switch_to = (*branch_start > height).then_some(*head);
        }

        // If the charter ends the feed with a certain record, that record's branch is the right
        // one.
        let Some(last) = charters.feed(feed).and_then(|feed| feed.last) else {
            return Ok(outcome);
        };
        let Some(id) = last.id else {
            // No record of the feed counts, so there is no branch to choose.
            return Ok(ForkOutcome::default());
        };
        if on_line(draft, feed, last.sequence, id)? {
            return Ok(ForkOutcome::default());
        }
        if head < last.sequence && places.is_none() {
            // The record will arrive in the usual way.
            return Ok(ForkOutcome::default());
        }

        match self.links.lineage(draft, feed, (last.sequence, id))? {
            Lineage::Known(steps) => {
                outcome.void_from = steps.last().map(|(branch_start, _)| *branch_start);
                outcome.switch_to = Some((last.sequence, id));
                outcome.missing.clear();
            }
            Lineage::Missing(place) => {
                let wrong = (head >= last.sequence).then_some(last.sequence);
                outcome.void_from = outcome.void_from.into_iter().chain(wrong).min();
                outcome.switch_to = None;
                outcome.missing = BTreeSet::from([place]);
            }
        }
        Ok(outcome)
    }

    /// The first void sequence number on this node's line of a feed.
    pub(crate) fn void_from(&self, feed: FeedId) -> Option<u64> {
        self.voids.get(&feed).copied()
    }
}

/// How a feed's fork is resolved.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ForkOutcome {
    pub void_from: Option<u64>,
    /// The head of another branch that this node must switch to; it has all records of that branch.
    pub switch_to: Option<RecordRef>,
    /// Missing records that may change this outcome.
    pub missing: BTreeSet<RecordRef>,
}
