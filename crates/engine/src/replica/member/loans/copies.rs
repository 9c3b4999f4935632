//! Stores the copies of this member's entries at the counter, and what they show about its loans.

use super::erased::bar_loan;
use super::repeats::forget_sent;
use crate::ledger::rows::{CopyChanges, ErasedLoan, OutboxItem, QueuedWrite};
use crate::ledger::{Column, Result};
use crate::replica::member::outbox::{enqueue, unreadable, update_outbox};
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

pub(crate) fn store_copies(changes: CopyChanges, work: &mut Work<'_>) -> Result<()> {
    for (key, value) in changes.rows {
        match value {
            Some(value) => work.draft.put_bytes(Column::Retention, key, value),
            None => work.draft.remove(Column::Retention, key),
        }
    }
    for key in changes.purged {
        purge(Column::Retention, &key, work);
    }

    for ErasedLoan {
        number,
        tag,
        at,
        updates,
    } in changes.erased_loans
    {
        if ErasedLoan::known_until(&work.draft, &number, tag)? < Some(at) {
            bar_loan(&number, tag, at, work)?;
            for update in updates {
                enqueue(QueuedWrite::update(update), work)?;
            }
        }
    }

    for key in changes.loans {
        enqueue(QueuedWrite::loan(key), work)?;
    }
    for key in changes.unapplied_loans {
        forget_sent(key, work)?;
    }
    if changes.doubts_all_loans || !changes.unreadable.is_empty() {
        // Every loan's next report must be sent.
        update_outbox(work, |it| it.doubted_until = it.last)?;
    }
    for number in changes.unreadable {
        unreadable::set_aside(&OutboxItem::key(number), work)?;
    }
    Ok(())
}
