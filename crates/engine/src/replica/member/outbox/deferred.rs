//! The writes that go to the counter only when a loss of commits is acknowledged. The time until
//! then is the *replay*: a backend may be resending old calls, so the node does not know a loan's
//! final state.

use std::collections::BTreeSet;

use interlock_types::loss::LossRow;

use super::{enqueue, take};
use crate::ledger::rows::{
    CounterWrite, CounterWriteItem, ImportRow, LoanRow, OutboxRow, QueuedItem, QueuedUpdate,
    QueuedWrite, loss_awaiting_replay,
};
use crate::ledger::{Column, Ledger, Result, Row, loan_key, row};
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
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn is_replaying(ledger: &dyn Ledger) -> Result<bool> {
    Ok(ledger.get(Column::Meta, ITEMS)?.is_some() || loss_awaiting_replay(ledger)?.is_some())
}

/// An entry's deferred updates and barriers, the oldest first. An unreadable one is reported on its release.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn deferred_updates(ledger: &dyn Ledger, entry: &[u8]) -> Result<Vec<QueuedItem>> {
    let mut updates = Vec::new();
    for (_, key) in ledger.prefix(Column::Meta, &index_key(entry, ITEMS))? {
        updates.extend(QueuedItem::read(ledger, &key)?);
    }
    Ok(updates)
}

/// A page of the deferred items. `from` is empty at first, and `None` after the last page.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn deferred_items(ledger: &dyn Ledger, from: &mut Option<Vec<u8>>) -> Result<Vec<QueuedItem>> {
    Ok(next_page(ledger, from)?
        .iter()
        .filter_map(|(_, value)| QueuedItem::decode(value))
        .collect())
}

/// Reads a page of items, and sets `from` to the key of the next one.
fn next_page(ledger: &dyn Ledger, from: &mut Option<Vec<u8>>) -> Result<Vec<Row>> {
    let Some(first) = from.take() else {
        return Ok(Vec::new());
    };
    let mut rows = ledger.range(Column::Meta, &first.max(key(0)), &key(u64::MAX), PAGE + 1)?;
    *from = rows
        .drain(PAGE.min(rows.len())..)
        .next()
        .map(|(key, _)| key);
    Ok(rows)
}

/// Stores a deferred write under the number of its item in the outbox.
pub(super) fn store(number: u64, write: QueuedWrite, work: &mut Work<'_>) {
    let key = key(number);
    if let Some(entry) = write.entry() {
        work.draft
            .put_bytes(Column::Meta, index_key(entry, &key), key.clone());
    }
    let is_dated = matches!(write, QueuedWrite::Update(_) | QueuedWrite::Loan(_));
    let queued_at = if is_dated { work.now.micros() } else { 0 };
    work.draft.put_key(Column::Meta, ITEMS);
    work.draft.put(key, &write.into_row(queued_at));
}

fn remove_all(keys: impl Iterator<Item = Vec<u8>>, work: &mut Work<'_>) -> Result<Vec<QueuedItem>> {
    let mut items = Vec::new();
    for key in keys {
        let Some(item) = take(&key, work)? else {
            continue;
        };
        if let Some(entry) = item.write.entry() {
            work.draft.remove(Column::Meta, index_key(entry, &key));
        }
        items.push(item);
    }
    Ok(items)
}

/// Defers an update that asks for it, unless the replay has ended since. Returns whether it did.
/// Before that, it cancels or releases the entry's earlier deferred updates if the change asks for
/// that.
pub(crate) fn defer(
    write: &CounterWrite,
    change: &CounterWriteItem,
    work: &mut Work<'_>,
) -> Result<bool> {
    if (change.cancels_deferred || change.releases_deferred) && is_replaying(&work.draft)? {
        let rows = work
            .draft
            .prefix(Column::Meta, &index_key(&change.id, ITEMS))?;
        let items = remove_all(rows.into_iter().map(|(_, key)| key), work)?;
        if change.releases_deferred {
            let undone = release_all(items, work)?;
            for import in undone
                .iter()
                .filter_map(QueuedWrite::import)
                .collect::<BTreeSet<_>>()
            {
                enqueue(
                    QueuedWrite::Undo {
                        import,
                        is_deferred: true,
                    },
                    work,
                )?;
            }
            if !undone.is_empty() {
                enqueue(
                    QueuedWrite::Barrier {
                        entry: change.id.clone(),
                        import: None,
                    },
                    work,
                )?;
            }
        }
    }

    if !change.is_deferred || !is_replaying(&work.draft)? {
        return Ok(false);
    }
    let loan = change.loan.as_deref().map(loan_key);
    let subject = (loan.is_some() && !change.is_reported).then(|| change.subject.clone());
    let item = QueuedUpdate {
        update: change.update.clone().unwrap_or_default(),
        entry: change.id.clone(),
        loan,
        tags: subject.into_iter().collect(),
        import: if write.closes {
            None
        } else {
            work.import.as_ref().map(|it| it.id)
        },
        is_repeat: change.is_repeat,
    };

    if let Some(key) = item.loan.clone()
        && let Some(mut row) = work
            .draft
            .row::<LoanRow>(&key)?
            .filter(|it| closes(&item, it))
        && let Some(counted) = &mut row.counted
    {
        // The time of a resent close is unknown, so it covers only the reports that came before it.
        counted.closed_at = counted.closed_at.max(Some(row.latest.as_of));
        // The node knows of the close again, so a later correction may resume the loan.
        counted.closed_until = counted.closed_until.max(Some(work.now.micros()));
        work.draft.put(key, &row);
    }

    append(QueuedWrite::Update(item), work)?;
    Ok(true)
}

/// During a replay, defers a repeat of an undo. It then follows the deferred recordings, which may
/// take over the entries of lost imports.
pub(crate) fn defer_undo(import: u64, work: &mut Work<'_>) -> Result<()> {
    if is_replaying(&work.draft)? {
        append(
            QueuedWrite::Undo {
                import,
                is_deferred: true,
            },
            work,
        )?;
    }
    Ok(())
}

/// Defers a write. A placeholder in the outbox gives it its number.
fn append(write: QueuedWrite, work: &mut Work<'_>) -> Result<()> {
    enqueue(QueuedWrite::Placeholder, work)?;
    store(OutboxRow::read(&work.draft)?.last, write, work);
    Ok(())
}

/// Whether a deferred close is for the reported loan, and not for a co-borrower's entry with its number.
fn closes(item: &QueuedUpdate, loan: &LoanRow) -> bool {
    loan.identifiers.is_empty() || item.tags.iter().all(|tag| loan.has_tag(tag))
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
    /// Moves one page of items, unless the loss is still unacknowledged.
    pub(crate) fn step(&mut self, loss: Option<LossRow>, work: &mut Work<'_>) -> Result<()> {
        if loss.is_some_and(|it| it.degrades) {
            *self = Self::default();
        } else if self.from.is_some() {
            let rows = next_page(&work.draft, &mut self.from)?;
            let items = remove_all(rows.into_iter().map(|(key, _)| key), work)?;

            // A check of an undone recording must also wait for the undo, which may be on a later page.
            for undone in release_all(items, work)? {
                let QueuedWrite::Update(QueuedUpdate { entry, import, .. }) = undone else {
                    continue;
                };
                let barrier = QueuedWrite::Barrier { entry, import };
                if self.from.is_some() {
                    append(barrier, work)
                } else {
                    enqueue(barrier, work)
                }?;
            }

            if self.from.is_none() && is_replaying(&work.draft)? {
                work.draft.remove(Column::Meta, ITEMS);
            }
        }
        Ok(())
    }
}

/// Moves these items to the outbox, and returns those that an undo covers.
fn release_all(items: Vec<QueuedItem>, work: &mut Work<'_>) -> Result<Vec<QueuedWrite>> {
    let has_imports = items.iter().any(|it| it.write.import().is_some());
    let imports = if has_imports {
        ImportRow::list(&work.draft, u64::MAX, usize::MAX)?
    } else {
        Vec::new()
    };

    let mut undone = Vec::new();
    for item in items {
        let Some(write) = item.released(&imports, &work.draft)? else {
            continue;
        };
        if write.import().is_some() {
            undone.push(write.clone());
        }
        enqueue(write, work)?;
    }
    Ok(undone)
}

impl QueuedItem {
    /// The write that this deferred item becomes in the outbox, unless a later report has overruled it.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn released(
        mut self,
        imports: &[ImportRow],
        ledger: &dyn Ledger,
    ) -> Result<Option<QueuedWrite>> {
        match &mut self.write {
            QueuedWrite::Update(update) => {
                if let Some(key) = update.loan.take()
                    && let Some(loan) = row::<LoanRow>(ledger, &key)?
                    && loan.counted.and_then(|it| it.resumed_at) > Some(self.queued_at)
                    && closes(update, &loan)
                {
                    return Ok(None);
                }
                update.import = undone_by(update, imports);
                update.is_repeat = false;
                update.tags.clear();
            }
            QueuedWrite::Loan(loan) => {
                let row = row::<LoanRow>(ledger, &loan.key)?.unwrap_or_default();
                // The loan is sent in its final state, which may no longer be a correction, and
                // may name a former borrower again.
                loan.is_correction &= row.reported_at <= self.queued_at;
                // The end of an unshared loan restores no entry, so a retraction before it still applies.
                let state = row.counted();
                if state.granted_at.is_some() || state.end.is_none() {
                    loan.former.retain(|tag| !row.has_tag(tag));
                }
            }
            _ => {}
        }
        Ok(Some(self.write))
    }
}

/// The import whose undo covers a deferred recording: its own, or one that it only repeats.
fn undone_by(update: &QueuedUpdate, imports: &[ImportRow]) -> Option<u64> {
    let own = imports.iter().find(|it| Some(it.id) == update.import)?;
    if own.undo.is_some() {
        return Some(own.id);
    }
    imports
        .iter()
        .find(|it| update.is_repeat && own.is_undone_with(it))
        .map(|it| it.id)
}
