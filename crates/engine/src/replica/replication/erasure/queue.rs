//! The purge queue: what the node has yet to remove from its files.
//!
//! A step that overwrites erased content adds an entry in the same commit, so the work survives a
//! crash and reaches every copy of the ledger. It also sets the row `destroying` until the node
//! reports the purge as done. Where that row is not marked as queued, the node purges everything.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::StatementId;

use crate::ledger::rows::{DestroyingRow, PurgeRow, PurgedColumnRow};
use crate::ledger::{Column, EXPIRIES, LOANS, Ledger, MetaKey, PURGES, Result, row};
use crate::replica::step::interface::{Destruction, Effect};
use crate::replica::step::work::Work;

/// How much of a tag, id or digest the queue keeps: enough to find its files, and too little to
/// identify a borrower.
const HASH_PREFIX_BYTES: usize = 2;
/// The same for a number or a time. One prefix covers 256 consecutive rows.
const NUMBER_PREFIX_BYTES: usize = 7;

/// The number of the last pending destruction, if there is one.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn destruction_begun(ledger: &dyn Ledger) -> Result<Option<u64>> {
    Ok(pending(ledger)?.map(|row| row.number))
}

/// Whether the ledger has an unfinished destruction that is in no queue.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn has_unqueued_destruction(ledger: &dyn Ledger) -> Result<bool> {
    Ok(pending(ledger)?.is_some_and(|row| !row.is_queued))
}

fn pending(ledger: &dyn Ledger) -> Result<Option<DestroyingRow>> {
    row(ledger, MetaKey::Destroying.bytes())
}

/// Has the old versions of all rows that begin with `key` purged from the disk.
pub(crate) fn purge(column: Column, key: &[u8], work: &mut Work<'_>) {
    work.destruction.rows.push((column, key.to_vec()));
}

/// Has a content key destroyed.
pub(super) fn destroy_key(id: StatementId, work: &mut Work<'_>) {
    work.destruction.statements.push(id);
}

/// Adds what a step has destroyed to the queue.
pub(crate) fn queue_destruction(work: &mut Work<'_>) -> Result<()> {
    let destruction = std::mem::take(&mut work.destruction);
    if destruction == Destruction::default() {
        return Ok(());
    }
    let earlier = pending(&work.draft)?;
    // The stored counter may be behind the row of an unfinished purge.
    let number = work
        .counters
        .destructions
        .max(earlier.map_or(0, |row| row.number))
        + 1;
    work.counters.destructions = number;
    let is_queued = earlier.is_none_or(|row| row.is_queued);
    work.draft.put(
        MetaKey::Destroying.bytes(),
        &DestroyingRow { number, is_queued },
    );
    work.draft.put(
        [PURGES, &number.to_be_bytes()].concat(),
        &entry(&destruction),
    );
    work.effects.push(Effect::Destroy(destruction));
    Ok(())
}

/// A destruction, and all before it, is done: clears the mark, unless a later one is pending.
pub(crate) fn destruction_done(number: u64, work: &mut Work<'_>) -> Result<()> {
    let key = MetaKey::Destroying.bytes().to_vec();
    match pending(&work.draft)? {
        Some(row) if row.number == number => work.draft.remove(Column::Meta, key),
        // After a start, the node's first purge covers what was in no queue.
        Some(row) if !row.is_queued => {
            work.draft.put(
                key,
                &DestroyingRow {
                    is_queued: true,
                    ..row
                },
            );
        }
        _ => {}
    }
    Ok(())
}

fn entry(destruction: &Destruction) -> PurgeRow {
    let mut columns: BTreeMap<Column, BTreeSet<&[u8]>> = BTreeMap::new();
    for (column, key) in &destruction.rows {
        let prefix = &key[..prefix_bytes(*column).min(key.len())];
        columns.entry(*column).or_default().insert(prefix);
    }
    let columns = columns
        .into_iter()
        .map(|(column, prefixes)| PurgedColumnRow {
            name: column.name().to_owned(),
            prefixes: prefixes.into_iter().map(<[u8]>::to_vec).collect(),
        });
    let content_keys = destruction
        .statements
        .iter()
        .map(|id| id.to_vec())
        .collect();
    PurgeRow {
        content_keys,
        columns: columns.collect(),
    }
}

/// How many bytes of a column's keys the queue keeps.
const fn prefix_bytes(column: Column) -> usize {
    match column {
        Column::Log | Column::Journal | Column::Timers | Column::DisputeDays => NUMBER_PREFIX_BYTES,
        Column::Holes => EXPIRIES.len() + size_of::<i64>(),
        Column::Retention => LOANS.len() + HASH_PREFIX_BYTES,
        _ => HASH_PREFIX_BYTES,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use interlock_record::Time;

    use super::*;
    use crate::ledger::MemoryLedger;
    use crate::ledger::rows::{CountersRow, StoredRow};
    use crate::local::Mode;

    fn step(ledger: &mut MemoryLedger, destructions: u64, change: impl FnOnce(&mut Work<'_>)) {
        let counters = CountersRow {
            destructions,
            ..CountersRow::default()
        };
        let mut work = Work::new(ledger, Time::MIN, counters, false, Mode::Real);
        change(&mut work);
        queue_destruction(&mut work).unwrap();
        let changes = work.draft.into_changes();
        ledger.commit(&changes);
    }

    fn erase(work: &mut Work<'_>) {
        purge(Column::Evidence, &[7; 32], work);
    }

    #[test]
    fn a_destruction_is_pending_until_the_last_is_done_and_its_number_is_not_reused() {
        let mut ledger = MemoryLedger::default();
        step(&mut ledger, 0, erase);
        step(&mut ledger, 1, erase);
        for (number, left) in [(1, Some(2)), (2, None)] {
            step(&mut ledger, 2, |work| {
                destruction_done(number, work).unwrap();
            });
            assert_eq!(destruction_begun(&ledger).unwrap(), left);
        }
        step(&mut ledger, 2, erase);
        let queue = ledger.prefix(Column::Retention, PURGES).unwrap();
        assert_eq!(queue.len(), 3, "a standby may still have the first two");
        let entry = <PurgeRow as StoredRow>::decode(&queue[0].1).unwrap();
        assert_eq!(
            entry.columns[0].prefixes,
            [[7, 7]],
            "the queue holds no tag"
        );
    }

    #[test]
    fn an_unfinished_destruction_in_no_queue_is_not_hidden_by_a_later_one() {
        let mut ledger = MemoryLedger::default();
        let unqueued = DestroyingRow {
            number: 5,
            is_queued: false,
        };
        step(&mut ledger, 0, |work| {
            work.draft.put(MetaKey::Destroying.bytes(), &unqueued);
        });
        step(&mut ledger, 0, erase);
        assert!(has_unqueued_destruction(&ledger).unwrap());
        step(&mut ledger, 6, |work| destruction_done(5, work).unwrap());
        assert!(!has_unqueued_destruction(&ledger).unwrap());
        assert_eq!(destruction_begun(&ledger).unwrap(), Some(6));
    }
}
