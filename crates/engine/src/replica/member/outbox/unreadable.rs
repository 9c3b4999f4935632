//! Keeps the items of the outbox that cannot be read, so that they are reported and block nothing.

use interlock_record::{Span, Time};

use crate::ledger::{Column, Ledger, Result};
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

/// A key in `meta` has this prefix, the time when its item was set aside, and the item's former key.
const PREFIX: &[u8] = b"outbox-unreadable/";
/// An item may name a borrower, and no erasure can find it, so it must expire.
const KEPT: Span = Span::from_days(30);

/// How many items have been set aside in the last 30 days.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn unreadable_writes(ledger: &dyn Ledger) -> Result<usize> {
    Ok(ledger.prefix(Column::Meta, PREFIX)?.len())
}

pub(crate) fn set_aside(key: &[u8], work: &mut Work<'_>) -> Result<()> {
    if let Some(bytes) = work.draft.get(Column::Meta, key)? {
        work.draft
            .put_bytes(Column::Meta, key_at(work.now, key), bytes);
        work.draft.remove(Column::Meta, key);
        purge(Column::Meta, key, work);
    }
    Ok(())
}

pub(crate) fn expire(work: &mut Work<'_>) -> Result<()> {
    let end = key_at(work.now.minus(KEPT), &[]);
    for (key, _) in work.draft.range(Column::Meta, PREFIX, &end, usize::MAX)? {
        purge(Column::Meta, &key, work);
        work.draft.remove(Column::Meta, key);
    }
    Ok(())
}

fn key_at(time: Time, former_key: &[u8]) -> Vec<u8> {
    [PREFIX, &time.micros().to_be_bytes(), former_key].concat()
}
