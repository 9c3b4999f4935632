//! Where a feed is proven to be forked.
//!
//! Two records with the same predecessor prove a fork at their own sequence number. Two with
//! different predecessors only prove a fork somewhere below: the lowest such proof counts until a
//! lower fork is known. So the set of proofs alone decides which places count, not the order in
//! which the proofs arrived.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{FeedId, ForkProof, Header};

use crate::ledger::rows::{ForkRow, StoredRow as _};
use crate::ledger::{Column, Ledger, LedgerError, feed_of_key, sequence_of_key};

/// The most proofs that are kept of one feed. For a feed with so many forks, only final records
/// count, and none of its `Seen` statements; further proofs would change nothing.
pub const MAX_FORKS_PER_FEED: usize = 64;

/// Where a proof of equivocation shows a fork.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ForkPoint {
    /// At the sequence number of its two records.
    Here,
    /// Somewhere below it.
    Below,
}

impl ForkPoint {
    pub(crate) fn proven_by(proof: &ForkProof) -> Self {
        let previous = |header: &[u8]| Header::decode(header).map(|header| header.previous);
        match (previous(&proof.a.0), previous(&proof.b.0)) {
            (Ok(a), Ok(b)) if a == b => Self::Here,
            _ => Self::Below,
        }
    }
}

/// The places at which one feed is proven to be forked.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ForkPoints {
    here: BTreeSet<u64>,
    below: BTreeSet<u64>,
}

impl ForkPoints {
    /// Reads the proofs of all feeds from a ledger, as far as `count` accepts them.
    pub(crate) fn read(
        ledger: &dyn Ledger,
        count: impl Fn(FeedId, u64) -> bool,
    ) -> Result<BTreeMap<FeedId, Self>, LedgerError> {
        let mut all: BTreeMap<FeedId, Self> = BTreeMap::new();
        for (key, value) in ledger.all(Column::Forks)? {
            let (Some(feed), Some(sequence)) = (feed_of_key(&key), sequence_of_key(&key)) else {
                continue;
            };
            if count(feed, sequence) {
                let proof = ForkProof::decode(&ForkRow::decode(&value)?.proof)
                    .map_err(|error| LedgerError::corrupt(Column::Forks, error))?;
                all.entry(feed)
                    .or_default()
                    .note_proof(sequence, ForkPoint::proven_by(&proof));
            }
        }
        Ok(all)
    }

    /// Notes a proof; returns whether it was new.
    pub(crate) fn note_proof(&mut self, sequence: u64, forked: ForkPoint) -> bool {
        if self.is_full() {
            return false;
        }
        match forked {
            ForkPoint::Here => {
                self.below.remove(&sequence);
                self.here.insert(sequence)
            }
            ForkPoint::Below => !self.here.contains(&sequence) && self.below.insert(sequence),
        }
    }

    /// Whether no more proofs are kept.
    fn is_full(&self) -> bool {
        self.here.len() + self.below.len() >= MAX_FORKS_PER_FEED
    }

    /// Whether a proof of this exact place would change nothing.
    pub(crate) fn needs_no_proof(&self, sequence: u64) -> bool {
        self.here.contains(&sequence) || self.is_full()
    }

    /// The places that count, ascending.
    fn all(&self) -> impl Iterator<Item = u64> {
        let first = self.here.first().copied().unwrap_or(u64::MAX);
        let below = self.below.first().copied().filter(|below| *below < first);
        below.into_iter().chain(self.here.iter().copied())
    }

    /// The lowest place that counts.
    pub(crate) fn lowest(&self) -> Option<u64> {
        if self.is_full() {
            Some(1)
        } else {
            self.all().next()
        }
    }

    /// The lowest place that counts above `height`, up to which the line is final.
    pub(crate) fn lowest_above(&self, height: u64) -> Option<u64> {
        if self.is_full() {
            return Some(height.saturating_add(1));
        }
        self.all().find(|place| *place > height)
    }

    /// The places that must be final for the line to count up to `height`.
    pub(crate) fn up_to(&self, height: u64) -> Vec<u64> {
        if self.is_full() {
            return vec![height];
        }
        self.all().take_while(|place| *place <= height).collect()
    }

    /// The sequence numbers of the proofs that show this for the line up to `height`.
    pub(crate) fn proven_up_to(&self, height: u64) -> BTreeSet<u64> {
        if self.is_full() {
            return self.here.union(&self.below).copied().collect();
        }
        self.up_to(height).into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replica::replication::forks::ForkPoint::{Below, Here};

    fn places(proofs: &[(u64, ForkPoint)]) -> ForkPoints {
        let mut places = ForkPoints::default();
        for (sequence, forked) in proofs {
            places.note_proof(*sequence, *forked);
        }
        places
    }

    #[test]
    fn the_order_of_proofs_does_not_matter() {
        let proofs = [
            (9, Below),
            (5, Below),
            (5, Here),
            (7, Here),
            (6, Below),
            (12, Below),
        ];
        let expected = places(&proofs);
        assert_eq!(expected.all().collect::<Vec<_>>(), [5, 7]);
        for first in 0..proofs.len() {
            for second in 0..proofs.len() {
                let mut other = proofs;
                other.swap(0, first);
                other.swap(1, second);
                assert_eq!(places(&other), expected, "{other:?}");
            }
        }
    }

    #[test]
    fn two_records_that_follow_different_ones_count_while_nothing_lower_is_known() {
        let mut places = places(&[(9, Below), (12, Here)]);
        assert_eq!(
            (
                places.lowest(),
                places.lowest_above(9),
                places.lowest_above(12)
            ),
            (Some(9), Some(12), None)
        );
        assert!(places.note_proof(8, Below) && !places.note_proof(8, Below));
        assert_eq!(places.up_to(20), [8, 12]);
        assert!(
            places.note_proof(8, Here)
                && !places.note_proof(8, Here)
                && !places.note_proof(8, Below)
        );
        assert!(places.note_proof(3, Here));
        assert_eq!(
            (places.up_to(8), places.lowest_above(8)),
            (vec![3, 8], Some(12))
        );
        assert!(places.needs_no_proof(3) && !places.needs_no_proof(9));
        assert_eq!(places.proven_up_to(8), BTreeSet::from([3, 8]));
    }

    #[test]
    fn of_a_feed_that_has_forked_too_often_only_what_is_final_counts() {
        let most = MAX_FORKS_PER_FEED as u64;
        let mut places = places(&(11..most + 10).map(|at| (at, Here)).collect::<Vec<_>>());
        assert_eq!(
            (places.lowest(), places.lowest_above(2 * most)),
            (Some(11), None)
        );
        assert!(!places.needs_no_proof(500) && places.note_proof(500, Below));
        assert_eq!(
            (places.lowest(), places.lowest_above(2 * most)),
            (Some(1), Some(2 * most + 1))
        );
        assert!(
            places.needs_no_proof(501)
                && !places.note_proof(501, Here)
                && !places.note_proof(2, Here)
        );
        assert_eq!(
            (places.up_to(7), places.proven_up_to(7).len()),
            (vec![7], MAX_FORKS_PER_FEED)
        );
    }
}
