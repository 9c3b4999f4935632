//! The writes that go to the counter when a loss of commits is acknowledged. Until then a backend may be
//! resending old calls, so the node does not know a loan's final state.

use std::collections::BTreeSet;

use super::{enqueue, take};
use crate::ledger::rows::{
    CounterWrite, CounterWriteItem, ImportRow, LoanRow, LossRow, OutboxItem, OutboxRow,
    StoredRow as _, loss_awaiting_replay,
};
use crate::ledger::{Column, Ledger, LedgerError, Row, loan_key, row};
use crate::replica::step::work::Work;

/// How many items one step releases.
const PAGE: usize = 1_024;
/// This key exists while there are deferred items, which follow it. All keys are in the column `meta`.
const ITEMS: &[u8] = b"outbox-deferred/";

fn key(number: u64) -> Vec<u8> {
    [ITEMS, &number.to_be_bytes()].concat()
}

/// The key by which an entry's deferred update is found. Its value is the item's key.
fn index_key(entry: &[u8], item_key: &[u8]) -> Vec<u8> {
    [b"outbox-deferred-entry/", entry, &item_key[ITEMS.len()..]].concat()
}

/// Whether a loss is unacknowledged, or some of its deferred items are not yet in the outbox.
///
/// # Errors
/// [`LedgerError`].
pub fn is_replaying(ledger: &dyn Ledger) -> Result<bool, LedgerError> {
    Ok(ledger.get(Column::Meta, ITEMS)?.is_some() || loss_awaiting_replay(ledger)?.is_some())
}

/// An entry's deferred updates and barriers, the oldest first.
///
/// # Errors
/// [`LedgerError`].
pub fn deferred_updates(ledger: &dyn Ledger, entry: &[u8]) -> Result<Vec<OutboxItem>, LedgerError> {
    let mut updates = Vec::new();
    for (_, key) in ledger.prefix(Column::Meta, &index_key(entry, ITEMS))? {
        updates.extend(row::<OutboxItem>(ledger, &key)?);
    }
    Ok(updates)
}

/// A page of the deferred items. `from` is empty at first, and `None` after the last page.
///
/// # Errors
/// [`LedgerError`].
pub fn deferred_items(
    ledger: &dyn Ledger,
    from: &mut Option<Vec<u8>>,
) -> Result<Vec<OutboxItem>, LedgerError> {
    next_page(ledger, from)?.iter().map(|(_, value)| OutboxItem::decode(value)).collect()
}

/// Reads a page of items, and sets `from` to the key of the next one.
fn next_page(ledger: &dyn Ledger, from: &mut Option<Vec<u8>>) -> Result<Vec<Row>, LedgerError> {
    let Some(first) = from.take() else { return Ok(Vec::new()) };
    let mut rows = ledger.range(Column::Meta, &first.max(key(0)), &key(u64::MAX), PAGE + 1)?;
    *from = rows.drain(PAGE.min(rows.len())..).next().map(|(key, _)| key);
    Ok(rows)
}

pub(super) fn store(number: u64, item: &OutboxItem, work: &mut Work<'_>) {
    let key = key(number);
    if !item.entry.is_empty() {
        work.draft.put_bytes(Column::Meta, index_key(&item.entry, &key), key.clone());
    }
    work.draft.put_key(Column::Meta, ITEMS.to_vec());
    work.draft.put(key, item);
}

fn remove(key: &[u8], work: &mut Work<'_>) -> Result<OutboxItem, LedgerError> {
    let item = take(key.to_vec(), work)?;
    if !item.entry.is_empty() {
        work.draft.remove(Column::Meta, index_key(&item.entry, key));
    }
    Ok(item)
}

/// Defers an update that asks for it, unless the replay has ended since. Returns whether it did.
pub(crate) fn defer(
    write: &CounterWrite,
    change: &CounterWriteItem,
    work: &mut Work<'_>,
) -> Result<bool, LedgerError> {
    if (change.cancels_deferred || change.releases_deferred) && is_replaying(&work.draft)? {
        let rows = work.draft.prefix(Column::Meta, &index_key(&change.id, ITEMS))?;
        let items = rows.iter().map(|(_, key)| remove(key, work)).collect::<Result<_, _>>()?;
        if change.releases_deferred {
            let undone = release_all(items, work)?;
            for id in undone.iter().filter_map(|it| it.import).collect::<BTreeSet<_>>() {
                enqueue(&repeated_undo(id), work)?;
            }
            if !undone.is_empty() {
                enqueue(&OutboxItem { entry: change.id.clone(), ..OutboxItem::default() }, work)?;
            }
        }
    }
    if !change.is_deferred || !is_replaying(&work.draft)? {
        return Ok(false);
    }
    let loan = change.loan.as_deref().map(loan_key);
    let subject = (loan.is_some() && !change.is_reported).then(|| change.subject.clone());
    let item = OutboxItem {
        update: change.update.clone(),
        entry: change.id.clone(),
        loan,
        tags: subject.into_iter().collect(),
        import: work.import.as_ref().filter(|_| !write.closes).map(|it| it.id),
        is_repeat: change.is_repeat,
        queued_at: work.now.micros(),
        ..OutboxItem::default()
    };
    if let Some(key) = item.loan.clone()
        && let Some(mut row) = work.draft.row::<LoanRow>(&key)?.filter(|it| closes(&item, it))
        && let Some(counted) = &mut row.counted
    {
        // The time of a resent close is unknown, so it covers only the reports that came before it.
        counted.closed_at = counted.closed_at.max(Some(row.latest.as_of));
        work.draft.put(key, &row);
    }
    append(&item, work)?;
    Ok(true)
}

/// Repeats an undo after the recordings that wait, which may take over the entries of lost imports.
pub(crate) fn defer_undo(id: u64, work: &mut Work<'_>) -> Result<(), LedgerError> {
    if is_replaying(&work.draft)? {
        append(&repeated_undo(id), work)?;
    }
    Ok(())
}

fn repeated_undo(id: u64) -> OutboxItem {
    OutboxItem { undo: Some(id), import: Some(id), ..OutboxItem::default() }
}

fn append(item: &OutboxItem, work: &mut Work<'_>) -> Result<(), LedgerError> {
    // An empty item reserves its place among the reports.
    enqueue(&OutboxItem::default(), work)?;
    store(OutboxRow::read(&work.draft)?.last, item, work);
    Ok(())
}

/// Whether a deferred close is for the reported loan, and not for a co-borrower's entry with its number.
fn closes(item: &OutboxItem, loan: &LoanRow) -> bool {
    let is_named = |tag| loan.identifiers.iter().any(|it| it.tags.contains(tag));
    loan.identifiers.is_empty() || item.tags.iter().all(is_named)
}

/// Moves the deferred items to the outbox, in order.
#[derive(Debug)]
pub(crate) struct DeferredItems {
    /// Where to continue; `None` if no items are left.
    from: Option<Vec<u8>>,
}

impl Default for DeferredItems {
    fn default() -> Self {
        Self { from: Some(key(0)) }
    }
}

impl DeferredItems {
    pub(crate) fn step(
        &mut self,
        loss: Option<LossRow>,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        if loss.is_some_and(|it| it.degrades) {
            *self = Self::default();
        } else if self.from.is_some() {
            let rows = next_page(&work.draft, &mut self.from)?;
            let items = rows.iter().map(|(key, _)| remove(key, work));
            let undone = release_all(items.collect::<Result<_, _>>()?, work)?;
            // A check of an undone recording must also wait for the undo, which may be on a later page.
            let recordings = undone.into_iter().filter(|it| it.update.is_some());
            for OutboxItem { entry, import, .. } in recordings {
                let barrier = OutboxItem { entry, import, ..OutboxItem::default() };
                if self.from.is_some() { append(&barrier, work) } else { enqueue(&barrier, work) }?;
            }
            if self.from.is_none() && is_replaying(&work.draft)? {
                work.draft.remove(Column::Meta, ITEMS.to_vec());
            }
        }
        Ok(())
    }
}

/// Moves these items to the outbox, and returns those that an undo covers.
fn release_all(
    items: Vec<OutboxItem>,
    work: &mut Work<'_>,
) -> Result<Vec<OutboxItem>, LedgerError> {
    let has_imports = items.iter().any(|it| it.import.is_some());
    let imports =
        if has_imports { ImportRow::list(&work.draft, u64::MAX, usize::MAX)? } else { Vec::new() };
    let mut undone = Vec::new();
    for mut item in items {
        item.import = item.undone_by(&imports);
        undone.extend(item.import.map(|_| item.clone()));
        release(item, work)?;
    }
    Ok(undone)
}

fn release(mut item: OutboxItem, work: &mut Work<'_>) -> Result<(), LedgerError> {
    let row = item.loan.as_ref().map(|key| work.draft.row::<LoanRow>(key)).transpose()?;
    let row = row.flatten().unwrap_or_default();
    if item.update.is_some() {
        if row.counted.and_then(|it| it.resumed_at) > Some(item.queued_at) && closes(&item, &row) {
            return Ok(());
        }
        let OutboxItem { update, entry, import, .. } = item;
        return enqueue(&OutboxItem { update, entry, import, ..OutboxItem::default() }, work);
    }
    // The loan is sent in its final state, which may be no correction, and may name a former borrower again.
    item.is_correction &= row.reported_at <= item.queued_at;
    item.former.retain(|tag| row.identifiers.iter().all(|it| !it.tags.contains(tag)));
    enqueue(&item, work)
}
