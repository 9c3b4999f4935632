//! Destruction: erased content is overwritten in the ledger, and its old bytes are purged from the
//! disk.
//!
//! Rewriting a row is not enough: the storage keeps old versions for a while. So a step that
//! overwrites erased content names the rows and statements ([`Destruction`]). The ledger keeps the
//! destruction as pending until the node reports it done, so that a node that crashes in between
//! repeats it after its next start.

use interlock_record::StatementId;

use crate::ledger::rows::{DestroyingRow, IndexRow, JournalRow, LogRow, StoredRow};
use crate::ledger::{
    Column, DESTROYED_LOANS, Ledger, LedgerFault, MetaKey, dispute_day_key, evidence_keys,
    hole_key, index_key, number_key, number_of_key, row,
};
use crate::replica::index::Target;
use crate::replica::interface::{Destruction, Effect};
use crate::replica::journal::{JournalEvent, LogPlace};
use crate::replica::work::Work;

/// How many journal entries are read at once. The right one is nearly always the first.
const ENTRIES_AT_ONCE: usize = 256;

/// Numbers the destructions among a step's effects, and marks them as pending.
pub(crate) fn number_destructions(work: &mut Work<'_>) -> Result<(), LedgerFault> {
    let mut number = None;
    for effect in &mut work.effects {
        if let Effect::Destroy(destruction) = effect {
            let last = match number {
                Some(last) => last,
                None => destruction_begun(&work.draft)?.unwrap_or(0),
            };
            destruction.number = last + 1;
            number = Some(destruction.number);
        }
    }
    if let Some(number) = number {
        let key = MetaKey::Destroying.bytes().to_vec();
        work.draft.put(key, &DestroyingRow { number });
    }
    Ok(())
}

/// A destruction, and all before it, is done: clears the mark, unless a later one is pending.
pub(crate) fn destruction_done(number: u64, work: &mut Work<'_>) -> Result<(), LedgerFault> {
    if destruction_begun(&work.draft)? == Some(number) {
        work.draft.remove(Column::Meta, MetaKey::Destroying.bytes().to_vec());
        for (tombstone, _) in work.draft.prefix(Column::Retention, DESTROYED_LOANS)? {
            work.draft.remove(Column::Retention, tombstone);
        }
    }
    Ok(())
}

/// The number of the last pending destruction, if there is one.
///
/// # Errors
/// [`LedgerFault`].
pub fn destruction_begun(ledger: &dyn Ledger) -> Result<Option<u64>, LedgerFault> {
    let row = row::<DestroyingRow>(ledger, MetaKey::Destroying.bytes())?;
    Ok(row.map(|row| row.number))
}

/// Destroys the content of a statement in the ledger, and adds to `destruction` what must be purged
/// from the disk.
pub(super) fn destroy(
    id: StatementId,
    target: &Target,
    destruction: &mut Destruction,
    work: &mut Work<'_>,
) -> Result<(), LedgerFault> {
    destruction.statements.push(id);
    let mut overwritten = |column: Column, key: &[u8]| {
        destruction.rows.push((column, key.to_vec()));
    };
    let (feed, position) = (target.feed(), target.position);
    let sequence = position.sequence;
    let index = work.draft.row::<IndexRow>(&index_key(feed, sequence))?;
    // The record's log row, and any earlier rows of it, from before this node switched branches.
    let mut arrival = index.map_or(0, |index| index.arrival);
    while let Some(mut row) = work.draft.row::<LogRow>(&number_key(arrival))? {
        let mut record = row.verified()?;
        record.erase(position.index);
        row.record = record.signed().encode();
        work.draft.put(number_key(arrival), &row);
        overwritten(Column::Log, &number_key(arrival));
        let place = LogPlace { arrival, index: position.index };
        if let Some(key) = remove_journaled_subject(place, row.journaled, work)? {
            overwritten(Column::Journal, &key);
        }
        arrival = row.earlier;
    }
    overwritten(Column::DisputeDays, &dispute_day_key(position));
    work.draft.remove(Column::DisputeDays, dispute_day_key(position));
    work.draft.remove(Column::Holes, hole_key(feed, sequence, position.index));
    if let Some(subject) = target.subject {
        overwritten(Column::Evidence, subject.as_bytes());
        let mut keys = work.draft.remove_evidence(subject, (position, id))?;
        if keys.is_empty() {
            // It was retracted before, from any of them.
            keys = evidence_keys(&work.draft, subject)?;
        }
        for key in &keys {
            overwritten(Column::Evidence, key);
        }
        if work.draft.drop_empty_evidence(subject)? {
            // The subject is evaluated once more and then dropped.
            work.touched.insert(subject);
        }
    }
    // For a dispute the row has the subject.
    overwritten(Column::Targets, &target.key);
    work.draft.put_key(Column::Targets, target.key.clone());
    // Statements that refer to it need not wait any more.
    overwritten(Column::Awaited, id.as_bytes());
    work.draft.remove(Column::Awaited, id.0.to_vec());
    work.events.push(JournalEvent::Erased { id, feed, sequence });
    Ok(())
}

/// Removes the subject from the journal entry of a statement, if the entry has one: only entries of
/// disputes and the like do.
fn remove_journaled_subject(
    place: LogPlace,
    from: u64,
    work: &mut Work<'_>,
) -> Result<Option<Vec<u8>>, LedgerFault> {
    let mut from = from;
    loop {
        let (first, end) = (number_key(from), number_key(u64::MAX));
        let rows = work.draft.range(Column::Journal, &first, &end, ENTRIES_AT_ONCE)?;
        for (key, value) in &rows {
            let mut entry = JournalRow::decode(value)?;
            if !entry.covers(place) {
                continue;
            }
            if entry.subject.is_empty() {
                return Ok(None);
            }
            entry.subject.clear();
            work.draft.put(key.clone(), &entry);
            return Ok(Some(key.clone()));
        }
        match rows.last().and_then(|(key, _)| number_of_key(key)) {
            Some(last) if rows.len() == ENTRIES_AT_ONCE => from = last + 1,
            _ => return Ok(None),
        }
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::Time;

    use super::*;
    use crate::ledger::MemoryLedger;
    use crate::ledger::rows::CountersRow;
    use crate::local::Mode;

    fn work(ledger: &MemoryLedger) -> Work<'_> {
        Work::new(ledger, Time::MIN, CountersRow::default(), false, Mode::Real)
    }

    #[test]
    fn a_destruction_is_remembered_until_the_last_is_done() {
        let mut ledger = MemoryLedger::default();
        let mut step = work(&ledger);
        step.effects.extend([(); 2].map(|()| Effect::Destroy(Destruction::default())));
        number_destructions(&mut step).expect("memory does not fail");
        let numbers: Vec<u64> = step
            .effects
            .iter()
            .map(|effect| match effect {
                Effect::Destroy(destruction) => destruction.number,
                _ => 0,
            })
            .collect();
        assert_eq!(numbers, [1, 2]);
        let changes = step.draft.into_changes();
        ledger.commit(&changes);
        assert_eq!(destruction_begun(&ledger).expect("memory does not fail"), Some(2));
        for (number, left) in [(1, Some(2)), (2, None)] {
            let mut step = work(&ledger);
            destruction_done(number, &mut step).expect("memory does not fail");
            let changes = step.draft.into_changes();
            ledger.commit(&changes);
            assert_eq!(destruction_begun(&ledger).expect("memory does not fail"), left);
        }
    }
}
