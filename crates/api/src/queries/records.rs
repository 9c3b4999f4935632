//! Reads the records of a feed.

use interlock_engine::ledger::rows::HeadRow;
use interlock_engine::ledger::{LedgerError, feed_key, row};
use interlock_engine::replica::record_at;
use interlock_record::{FeedHead, FeedId, VerifiedRecord};
use interlock_store::Store;

/// The number of a feed's last record; 0: it has none. Blocks.
pub(crate) fn last_sequence(store: &Store, feed: FeedId) -> Result<u64, LedgerError> {
    let stored = row::<HeadRow>(store, &feed_key(feed))?;
    let head = stored.and_then(|it| FeedHead::from_bytes(&it.head).ok());
    Ok(head.map_or(0, |it| it.sequence))
}

/// The record with this number, if this node has it. Blocks.
pub(crate) fn verified_record(
    store: &Store,
    feed: FeedId,
    sequence: u64,
) -> Result<Option<VerifiedRecord>, LedgerError> {
    let stored = record_at(store, feed, sequence)?;
    stored.map(|it| it.verified()).transpose()
}
