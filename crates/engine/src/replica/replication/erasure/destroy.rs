//! Destruction: erased content is overwritten in the ledger, and its old bytes are purged from the
//! disk.
//!
//! Rewriting a row is not enough: the storage keeps old versions for a while. So a step that
//! overwrites erased content adds the rows and statements to the purge queue (`queue`).

use std::ops::RangeInclusive;

use interlock_record::{Entry, StatementId};

use crate::ledger::rows::{IndexRow, JournalRow, LogRow, StoredRow};
use crate::ledger::{
    Column, Ledger, Result, dispute_day_key, hole_key, index_key, number_key, number_of_key,
};
use crate::replica::evidence::index::{Target, TargetKind};
use crate::replica::replication::erasure::holes::close_any_hole;
use crate::replica::replication::erasure::queue::{destroy_key, purge};
use crate::replica::step::journal::{JournalEvent, LogPlace, journal_floor};
use crate::replica::step::work::{ErasedStatement, Work};

/// How many journal rows are read at first, and at most. The right one is nearly always the first.
const ROWS_AT_ONCE: RangeInclusive<usize> = 4..=256;

/// Destroys the content of a statement in the ledger, and queues what must be purged from the disk.
pub(super) fn destroy(id: StatementId, target: &Target, work: &mut Work<'_>) -> Result<()> {
    destroy_key(id, work);
    let feed = target.feed();
    let position = target.position;
    let sequence = position.sequence;
    let index = work.draft.row::<IndexRow>(&index_key(feed, sequence))?;

    // The record's log row, and any earlier rows of it, from before this node switched branches.
    let mut arrival = index.map_or(0, |index| index.arrival);
    while let Some(mut row) = work.draft.row::<LogRow>(&number_key(arrival))? {
        let mut record = row.verified()?;
        let entry = record.signed().body.get(position.index as usize);
        let is_hole = !matches!(entry, Some(Entry::Kept { .. }));
        if let (Some(subject), Some(Entry::Kept { salt, .. })) = (target.subject, entry) {
            work.erased.push(ErasedStatement {
                subject,
                salt: *salt,
            });
        }

        record.erase(position.index);
        if let Some(case) = row.cases.get_mut(position.index as usize) {
            case.clear();
        }
        row.record = record.signed().encode();
        work.draft.put(number_key(arrival), &row);
        purge(Column::Log, &number_key(arrival), work);

        let place = LogPlace {
            arrival,
            index: position.index,
        };
        if let Some(key) = remove_journaled_subject(place, row.journaled, is_hole, work)? {
            purge(Column::Journal, &key, work);
        }
        arrival = row.earlier;
    }

    if !matches!(target.kind, TargetKind::Flag | TargetKind::Cure) {
        // It may be a dispute, whose target row has the subject.
        purge(Column::Targets, &target.key, work);
        work.draft.put_key(Column::Targets, &target.key);
        purge(Column::DisputeDays, &dispute_day_key(position), work);
        remove_existing(Column::DisputeDays, dispute_day_key(position), work)?;
    }
    close_any_hole(hole_key(feed, sequence, position.index), work)?;

    if let Some(subject) = target.subject {
        purge(Column::Evidence, subject.as_bytes(), work);
        work.draft.remove_evidence(subject, (position, id))?;
        if work.draft.drop_empty_evidence(subject)? {
            // The subject is evaluated once more and then dropped.
            work.touched.insert(subject);
        }
    }

    // Statements that refer to it need not wait any more. It may itself have waited, under another id.
    remove_existing(Column::Awaited, id.to_vec(), work)?;
    purge(Column::Awaited, &[], work);
    work.events
        .push(JournalEvent::Erased { id, feed, sequence });
    Ok(())
}

/// Removes a row if it exists. Needless tombstones would slow down every scan of the column.
fn remove_existing(column: Column, key: Vec<u8>, work: &mut Work<'_>) -> Result<()> {
    if work.draft.get(column, &key)?.is_some() {
        work.draft.remove(column, key);
    }
    Ok(())
}

/// Removes the subject from the journal entry of a statement, if the entry has one: only entries of
/// disputes and the like do. A hole usually has no entry at all, so its search ends at the next record.
fn remove_journaled_subject(
    place: LogPlace,
    from: u64,
    is_hole: bool,
    work: &mut Work<'_>,
) -> Result<Option<Vec<u8>>> {
    // The entry is trimmed, or will be with the rest of its record's. A search would read the whole journal.
    if (1..=journal_floor(&work.draft)?.through).contains(&from) {
        return Ok(None);
    }

    let stops_early = is_hole && from > 0;
    let mut from = from;
    let mut wanted = *ROWS_AT_ONCE.start();
    loop {
        let first = number_key(from);
        let end = number_key(u64::MAX);
        let rows = work.draft.range(Column::Journal, &first, &end, wanted)?;
        for (key, value) in &rows {
            let mut entry = JournalRow::decode(value)?;
            if stops_early && entry.arrivals > place.arrival {
                return Ok(None);
            }
            if !entry.covers(place) {
                continue;
            }
            if entry.subject.is_empty() {
                return Ok(None);
            }
            entry.subject.clear();
            work.draft.put(key, &entry);
            return Ok(Some(key.clone()));
        }

        match rows.last().and_then(|(key, _)| number_of_key(key)) {
            Some(last) if rows.len() == wanted => from = last + 1,
            _ => return Ok(None),
        }
        wanted = (4 * wanted).min(*ROWS_AT_ONCE.end());
    }
}
