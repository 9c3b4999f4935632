//! Reads of the store on an async task, which must not wait for the disk.

use interlock_engine::ledger::{Column, Ledger, LedgerFault, Row};
use interlock_store::Store;

/// The most bytes of evidence that are evaluated on the task itself.
const MAX_INLINE_BYTES: usize = 8 * 1_024;

/// The store's small rows that are in memory. Reading anything else fails.
pub(super) struct Cached<'a>(pub &'a Store);

impl Ledger for Cached<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerFault> {
        let row = self.0.cached_many(column, &[key])?.and_then(|mut rows| rows.pop());
        let is_small =
            |bytes: &Vec<u8>| column != Column::Evidence || bytes.len() <= MAX_INLINE_BYTES;
        row.filter(|row| row.as_ref().is_none_or(is_small)).ok_or_else(cache_miss)
    }

    fn range(&self, _: Column, _: &[u8], _: &[u8], _: usize) -> Result<Vec<Row>, LedgerFault> {
        Err(cache_miss())
    }
}

/// A row cannot be read from memory. Reading it from disk also reports any fault.
fn cache_miss() -> LedgerFault {
    LedgerFault::Storage("the row is not cached".into())
}
