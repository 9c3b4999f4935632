//! The writes that go to the counter when a loss of commits is acknowledged. Until then a backend may be
//! resending old reports and closes, so the node does not know a loan's final state.

use super::{enqueue, take};
use crate::ledger::rows::{CounterWriteItem, LoanRow, LossRow, OutboxItem, OutboxRow};
use crate::ledger::{Column, Ledger, LedgerError, loan_key};
use crate::replica::step::work::Work;

/// How many items one step releases.
const PAGE: usize = 4_096;

/// The key of a deferred item, in the column `meta`.
pub(super) fn key(number: u64) -> Vec<u8> {
    [b"outbox-deferred/", &number.to_be_bytes()[..]].concat()
}

/// Whether a loss is unacknowledged, or some of its deferred items are not yet in the outbox.
///
/// # Errors
/// [`LedgerError`].
pub fn is_replaying(ledger: &dyn Ledger) -> Result<bool, LedgerError> {
    Ok(LossRow::awaiting_replay(ledger)?.is_some()
        || !ledger.range(Column::Meta, &key(0), &key(u64::MAX), 1)?.is_empty())
}

/// Defers a close that asks for it, unless the replay has ended since. Returns whether it did.
pub(crate) fn defer_close(
    close: &CounterWriteItem,
    work: &mut Work<'_>,
) -> Result<bool, LedgerError> {
    if !close.is_deferred || !is_replaying(&work.draft)? {
        return Ok(false);
    }
    // An empty item reserves the close's place among the reports.
    enqueue(&OutboxItem::default(), work)?;
    let item = OutboxItem {
        update: close.update.clone(),
        loan: close.loan.as_deref().map(loan_key),
        queued_at: work.now.micros(),
        ..OutboxItem::default()
    };
    let number = OutboxRow::read(&work.draft)?.last;
    work.draft.put(key(number), &item);
    if let Some(key) = item.loan
        && let Some(mut row) = work.draft.row::<LoanRow>(&key)?
        && let Some(counted) = &mut row.counted
    {
        // The time of a resent close is unknown, so it covers only the reports that came before it.
        counted.closed_at = counted.closed_at.max(Some(row.latest.as_of));
        work.draft.put(key, &row);
    }
    Ok(true)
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
        } else if let Some(from) = self.from.take() {
            let mut rows = work.draft.range(Column::Meta, &from, &key(u64::MAX), PAGE + 1)?;
            self.from = rows.drain(PAGE.min(rows.len())..).next().map(|(key, _)| key);
            for (key, _) in rows {
                release(take(key, work)?, work)?;
            }
        }
        Ok(())
    }
}

fn release(mut item: OutboxItem, work: &mut Work<'_>) -> Result<(), LedgerError> {
    let row = item.loan.as_ref().map(|key| work.draft.row::<LoanRow>(key)).transpose()?;
    let row = row.flatten().unwrap_or_default();
    if item.update.is_some() {
        if row.counted.and_then(|it| it.resumed_at) > Some(item.queued_at) {
            return Ok(());
        }
        item.loan = None;
    }
    // The loan is sent in its final state, which may be no correction, and may name a former borrower again.
    item.is_correction &= row.reported_at <= item.queued_at;
    item.former.retain(|tag| row.identifiers.iter().all(|it| !it.tags.contains(tag)));
    enqueue(&item, work)
}
