//! Stores the copies of this member's entries at the counter, and what they show about its loans.

use crate::ledger::rows::{CopyChanges, OutboxItem, PackedLoanRow};
use crate::ledger::{Column, LedgerError};
use crate::replica::member::loans::consent::withdraw_consent;
use crate::replica::member::outbox::enqueue;
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

pub(crate) fn store_copies(changes: CopyChanges, work: &mut Work<'_>) -> Result<(), LedgerError> {
    for (key, value) in changes.rows {
        match value {
            Some(value) => work.draft.put_bytes(Column::Retention, key, value),
            None => work.draft.remove(Column::Retention, key),
        }
    }
    for key in changes.purged {
        purge(Column::Retention, &key, work);
    }
    for (key, at) in changes.deleted_loans {
        if let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
            && row.reported_at < at
            && let Some(counted) = &mut row.counted
        {
            counted.closed_at = Some(at);
            work.draft.put(key, &row);
        }
    }
    for key in changes.unshared_loans {
        if let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
            && let Some(tag) = row.borrower().first().map(|it| it.current)
        {
            withdraw_consent(row.number(), tag, work);
            row.counted.get_or_insert_default().is_unshared = true;
            work.draft.put(key, &row);
        }
    }
    for key in changes.loans {
        enqueue(&OutboxItem { loan: Some(key), ..OutboxItem::default() }, work)?;
    }
    Ok(())
}
