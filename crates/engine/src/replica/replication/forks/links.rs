//! The predecessor of each record of another branch, in memory: branches are walked whenever a
//! member names a head of a forked feed.

use std::collections::BTreeMap;

use interlock_record::{FeedId, Header, RecordId};

use crate::ledger::rows::{BranchRow, LogRow, StoredRow as _};
use crate::ledger::{Column, Ledger, Result, feed_of_key, number_key, row, sequence_of_key};
use crate::replica::step::heads::on_line;

/// A record by its sequence number and id.
pub(crate) type RecordRef = (u64, RecordId);

/// The predecessor of every first record.
const ORIGIN: RecordId = RecordId([0; 32]);

/// The predecessors of the records of other branches.
#[derive(Debug, Default)]
pub(crate) struct Links(BTreeMap<FeedId, BTreeMap<RecordRef, RecordId>>);

/// The records that lead from this node's line to a head.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Lineage {
    /// All of them, the latest first, without those on the line.
    Known(Vec<RecordRef>),
    /// One of them is missing: the latest that is.
    Missing(RecordRef),
}

impl Links {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let mut links = Self::default();
        for (key, value) in ledger.all(Column::Branches)? {
            let id = key
                .len()
                .checked_sub(32)
                .and_then(|at| RecordId::from_slice(&key[at..]));
            let (Some(feed), Some(sequence), Some(id)) =
                (feed_of_key(&key), sequence_of_key(&key), id)
            else {
                continue;
            };
            let arrival = BranchRow::decode(&value)?.arrival;
            let Some(row) = row::<LogRow>(ledger, &number_key(arrival))? else {
                continue;
            };
            links.insert((sequence, id), row.verified()?.header(), feed);
        }
        Ok(links)
    }

    pub(crate) fn insert(&mut self, place: RecordRef, header: &Header, feed: FeedId) {
        self.0
            .entry(feed)
            .or_default()
            .insert(place, header.previous.unwrap_or(ORIGIN));
    }

    /// Removes a record that moves onto the line; returns whether it was there.
    pub(crate) fn remove(&mut self, feed: FeedId, place: RecordRef) -> bool {
        self.0
            .get_mut(&feed)
            .is_some_and(|records| records.remove(&place).is_some())
    }

    pub(crate) fn count(&self, feed: FeedId) -> usize {
        self.0.get(&feed).map_or(0, BTreeMap::len)
    }

    /// The predecessor of a record of another branch, if this node has the record.
    pub(crate) fn parent(&self, feed: FeedId, (sequence, id): RecordRef) -> Option<RecordRef> {
        let previous = self.0.get(&feed)?.get(&(sequence, id))?;
        Some((sequence - 1, *previous))
    }

    /// Whether a record is on the line, or is the origin of all branches.
    pub(crate) fn is_on_line(
        &self,
        ledger: &dyn Ledger,
        feed: FeedId,
        place: RecordRef,
    ) -> Result<bool> {
        if place.0 == 0 {
            return Ok(true);
        }
        Ok(self.parent(feed, place).is_none() && on_line(ledger, feed, place.0, place.1)?)
    }

    /// The records that lead from the line to a head.
    pub(crate) fn lineage(
        &self,
        ledger: &dyn Ledger,
        feed: FeedId,
        head: RecordRef,
    ) -> Result<Lineage> {
        let mut steps = Vec::new();
        let mut at = head;
        while !self.is_on_line(ledger, feed, at)? {
            let Some(parent) = self.parent(feed, at) else {
                return Ok(Lineage::Missing(at));
            };
            steps.push(at);
            at = parent;
        }
        Ok(Lineage::Known(steps))
    }
}
