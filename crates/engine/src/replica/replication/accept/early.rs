//! Records that arrive while the ones before them are being pulled. Refused, they would be pulled too, and what
//! is pushed meanwhile after them: a node that was away would run after busy members for ever.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MemberId, VerifiedRecord};

/// These records by sequence number, with the peer that sent each.
#[derive(Debug, Default)]
pub(super) struct EarlyRecords(BTreeMap<FeedId, BTreeMap<u64, (MemberId, VerifiedRecord)>>);

impl EarlyRecords {
    pub(super) fn count(&self, feed: FeedId) -> usize {
        self.0.get(&feed).map_or(0, BTreeMap::len)
    }

    /// Keeps a record; of two with one sequence number, the first.
    pub(super) fn keep(&mut self, from: MemberId, record: VerifiedRecord) {
        let header = record.header();
        self.0
            .entry(header.feed)
            .or_default()
            .entry(header.sequence)
            .or_insert((from, record));
    }

    /// Takes the record with this sequence number out.
    pub(super) fn take(
        &mut self,
        feed: FeedId,
        sequence: u64,
    ) -> Option<(MemberId, VerifiedRecord)> {
        self.0.get_mut(&feed)?.remove(&sequence)
    }

    /// Forgets the records of all other feeds.
    pub(super) fn retain(&mut self, is_pulled: impl Fn(FeedId) -> bool) {
        self.0.retain(|feed, _| is_pulled(*feed));
    }
}
