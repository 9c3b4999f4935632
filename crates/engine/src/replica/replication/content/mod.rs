//! The search for missing content, as after a restore or for a new member's history.
//!
//! Each connected peer is asked about every [hole](super::erasure), page by page, so that one which fails
//! delays no other. It sends the records that fill holes, and confirms the ranges where it lacks the rest.
//! Where it fills only some holes of a record, its copy shows what it lacks.
//!
//! Peers take turns on a page. After a restore the first one fills it, and the others find nothing left
//! to send. The search lives in memory, and begins again after a start.

mod page;
mod scan;
mod witnesses;

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, Time, VerifiedRecord};
use interlock_rules::charter::Charters;

use crate::ledger::{Column, EXPIRIES, Ledger, Result, pages};
use crate::replica::replication::erasure::note_holes;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::{CONTENT_PULL_INTERVAL, ContentAnswer, Effect, PullEnd};
use crate::replica::step::work::Work;
use scan::{PeerScan, has_passed};

/// The most pages that are read within [`CONTENT_PULL_INTERVAL`], for all peers together. Otherwise a
/// member that leaves content out of every record would cause a pull from each peer each time.
const MAX_PAGES_PER_INTERVAL: usize = 4;
/// The most holes that are read at once to count them.
const COUNTED_AT_ONCE: usize = 4_096;

/// How far the connected peers have answered for the missing content.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ContentProgress {
    /// The number of statements whose content is missing.
    pub missing: u64,
    /// Grows whenever more content is found to be missing.
    pub generation: u64,
    /// The connected peers; empty if nothing is missing.
    pub peers: Vec<PeerProgress>,
}

/// How far one peer has answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PeerProgress {
    /// The peer.
    pub member: MemberId,
    /// It has answered for everything that was missing in this [generation](ContentProgress::generation).
    pub answered: u64,
    /// Whether its last pull failed, or its answer is overdue.
    pub is_stalled: bool,
}

/// See the module's documentation.
#[derive(Debug, Default)]
pub(crate) struct ContentSearch {
    /// This node's member.
    own: Option<MemberId>,
    /// The number of holes.
    count: u64,
    generation: u64,
    scans: BTreeMap<MemberId, PeerScan>,
    tickets: u64,
    /// The peer for which a page was read last. The next turn begins after it.
    last_served: Option<MemberId>,
    /// When the current interval began, and the pages read in it.
    interval: Option<(Time, usize)>,
}

impl ContentSearch {
    pub(crate) fn open(ledger: &dyn Ledger, own: MemberId) -> Result<Self> {
        let mut count = 0;
        for page in pages(
            ledger,
            Column::Holes,
            Vec::new(),
            EXPIRIES.to_vec(),
            COUNTED_AT_ONCE,
        ) {
            count += page?.len() as u64;
        }
        Ok(Self {
            own: Some(own),
            count,
            generation: 1,
            ..Self::default()
        })
    }

    /// How many statements lack their content here.
    pub(crate) const fn count(&self) -> u64 {
        self.count
    }

    /// Notes the missing content of an accepted record; returns whether there is any.
    pub(crate) fn note(
        &mut self,
        arrival: u64,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) -> bool {
        let missing = note_holes(arrival, record, work);
        self.count += missing;
        self.generation += u64::from(missing > 0);
        missing > 0
    }

    /// Takes the holes that the step has closed off the count.
    pub(crate) fn count_closed(&mut self, work: &mut Work<'_>) {
        self.count = self
            .count
            .saturating_sub(std::mem::take(&mut work.closed_holes));
    }

    /// This node has left a branch of the feed, so answers about its records no longer apply.
    pub(crate) fn forget_feed(&mut self, feed: FeedId) {
        self.scans
            .values_mut()
            .for_each(|scan| scan.forget_feed(feed));
    }

    pub(crate) fn dialled(&mut self, peer: MemberId) {
        if let Some(scan) = self.scans.get_mut(&peer) {
            scan.reconnected();
        }
    }

    /// A record from this peer has filled a hole.
    pub(crate) fn delivered(&mut self, peer: MemberId, now: Time) {
        if let Some(scan) = self.scans.get_mut(&peer) {
            scan.delivered(now);
        }
    }

    /// Pulls the next page from the peers that are free.
    pub(crate) fn ask(
        &mut self,
        heads: &Heads,
        gossip: &mut Gossip,
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.count_closed(work);
        // Otherwise every step would read the tombstones of closed holes.
        if self.count == 0 {
            return Ok(());
        }

        let now = work.now;
        let interval = self
            .interval
            .filter(|(at, _)| !has_passed(*at, CONTENT_PULL_INTERVAL, now));
        let (began, mut pages) = interval.unwrap_or((now, 0));

        let mut peers: Vec<MemberId> = gossip.connected().collect();
        if mutated(Mutant::OnlyOnePeerAsked) {
            peers.truncate(1);
        }
        // Pages are limited per interval, so a fixed order could starve the last peers.
        let served = peers.partition_point(|peer| Some(*peer) <= self.last_served);
        peers.rotate_left(served);

        for peer in peers {
            let scan = self.scans.entry(peer).or_default();
            if !scan.wants_page(self.generation, gossip.can_pull(peer, now), now)
                || pages == MAX_PAGES_PER_INTERVAL
            {
                continue;
            }
            let Some(end) = self.end_of_page(peer, now) else {
                continue;
            };
            let Some(scan) = self.scans.get_mut(&peer) else {
                continue;
            };

            self.tickets += 1;
            let ticket = self.tickets;
            pages += 1;
            self.last_served = Some(peer);
            if let Some(ranges) = scan.next_page(ticket, &end, heads, work)? {
                gossip.content_pull_began(peer);
                work.effects.push(Effect::PullContent {
                    from: peer,
                    ticket,
                    ranges,
                });
            }
        }

        self.interval = Some((began, pages));
        Ok(())
    }

    /// Where a peer's next page ends at the latest: before any page that another peer is working on.
    /// `None` if it would begin in such a page.
    fn end_of_page(&self, peer: MemberId, now: Time) -> Option<Vec<u8>> {
        let from = self.scans.get(&peer)?.position()?;
        let mut end = EXPIRIES;
        for (first, after) in self
            .scans
            .values()
            .filter_map(|scan| scan.claimed_page(now))
        {
            if from < after {
                end = end.min(first);
            }
        }
        (from < end).then(|| end.to_vec())
    }

    /// Takes a peer's answer, after its records. Returns whether that has closed any hole.
    pub(crate) fn answered(
        &mut self,
        from: MemberId,
        answer: &ContentAnswer,
        (charters, gossip): (&Charters, &mut Gossip),
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let Some(scan) = self.scans.get_mut(&from) else {
            return Ok(false);
        };
        let Some(request) = scan.request.take_if(|it| it.ticket == answer.ticket) else {
            return Ok(false);
        };
        gossip.content_pull_ended(from, answer.ended, work.now);
        if answer.ended == PullEnd::Failed {
            scan.failed();
            return Ok(false);
        }
        let mut has_closed = false;
        for (feed, sequences) in scan.answered(request, &answer.confirmed, work.now) {
            has_closed |= self.close_confirmed(feed, &sequences, charters, work)?;
        }
        Ok(has_closed)
    }

    /// Whether a connected peer has holes to answer for.
    pub(crate) fn is_busy(&self, gossip: &Gossip) -> bool {
        let is_busy = |peer| {
            self.scans
                .get(&peer)
                .is_none_or(|it| it.is_busy(self.generation))
        };
        self.count > 0 && gossip.connected().any(is_busy)
    }

    pub(crate) fn progress(&self, gossip: &Gossip, now: Time) -> ContentProgress {
        let progress_of = |member| {
            let scan = self.scans.get(&member);
            let answered = scan.map_or(0, |it| it.answered);
            PeerProgress {
                member,
                answered,
                is_stalled: scan.is_some_and(|it| it.is_stalled(now)),
            }
        };
        let peers = if self.count > 0 {
            gossip.connected().map(progress_of).collect()
        } else {
            Vec::new()
        };
        ContentProgress {
            missing: self.count,
            generation: self.generation,
            peers,
        }
    }
}
