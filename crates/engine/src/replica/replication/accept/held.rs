//! An index of the records that the breaker has held, so that listing them does not read the whole log.
//!
//! A stored ledger may lack it. If the counters show that it is incomplete, the index
//! is rebuilt from the log, some records at each tick.

use interlock_record::{FeedId, Header};

use crate::ledger::rows::{CountersRow, LogRow, StoredRow as _};
use crate::ledger::{Column, Ledger, Result, end_of_prefix, feed_key, number_key, number_of_key};
use crate::replica::step::heads::record_at;
use crate::replica::step::work::Work;

/// The key prefix in the column `meta`.
const HELD: &[u8] = b"held/";
/// The most records that one tick reads to rebuild the index.
const MAX_SCANNED_PER_TICK: usize = 256;

/// The latest held record of a feed with a sequence number up to `last`, which must not be beyond the
/// feed's head.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn latest_held(
    ledger: &dyn Ledger,
    feed: FeedId,
    mut last: u64,
) -> Result<Option<(u64, LogRow)>> {
    let counters = CountersRow::read(ledger)?;
    let end = end_of_prefix(&prefix(feed));
    while last > 0 {
        if counters.held_indexed == counters.held {
            let next = ledger
                .range(Column::Meta, &key(feed, last), &end, 1)?
                .pop()
                .and_then(|(key, _)| key.last_chunk().copied());
            let Some(next) = next else { break };
            last = !u64::from_be_bytes(next);
        }
        // An entry may be from a branch that this node has left.
        if let Some(row) = record_at(ledger, feed, last)?.filter(|row| row.held) {
            return Ok(Some((last, row)));
        }
        last -= 1;
    }
    Ok(None)
}

/// Counts and indexes a record that the breaker holds.
pub(super) fn note_held(header: &Header, work: &mut Work<'_>) {
    work.counters.held_indexed += u64::from(work.counters.held_indexed == work.counters.held);
    work.counters.held += 1;
    work.draft
        .put_key(Column::Meta, key(header.feed, header.sequence));
}

/// Continues to rebuild the index, if it is incomplete.
pub(super) fn index_held(work: &mut Work<'_>) -> Result<()> {
    if work.counters.held_indexed == work.counters.held {
        return Ok(());
    }
    let from = number_key(work.counters.held_scanned + 1);
    let rows = work
        .draft
        .range_from(Column::Log, &from, MAX_SCANNED_PER_TICK)?;
    for (arrival, value) in &rows {
        let row = LogRow::decode(value)?;
        if row.held {
            let Header { feed, sequence, .. } = *row.verified()?.header();
            work.draft.put_key(Column::Meta, key(feed, sequence));
        }
        work.counters.held_scanned = number_of_key(arrival).unwrap_or(work.counters.held_scanned);
    }
    if rows.len() < MAX_SCANNED_PER_TICK {
        work.counters.held_indexed = work.counters.held;
    }
    Ok(())
}

fn prefix(feed: FeedId) -> Vec<u8> {
    [HELD, &feed_key(feed)].concat()
}

/// Later records sort first.
fn key(feed: FeedId, sequence: u64) -> Vec<u8> {
    [prefix(feed), number_key(!sequence)].concat()
}
