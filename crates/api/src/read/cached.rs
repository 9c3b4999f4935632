//! Reads of the store on an async task, which must not wait for the disk.

use interlock_engine::ledger::{Column, Ledger, LedgerError, Result, Row};
use interlock_store::Store;
use tonic::Status;

use crate::{ReadContext, read_store};

/// The most tags or statements of one call that are read on the task itself: more would delay other calls.
const MAX_INLINE_ITEMS: usize = 16;

/// The most bytes of evidence that are evaluated on the task itself.
const MAX_INLINE_BYTES: usize = 8 * 1_024;

/// Where an attempt of [`ReadContext::read_memory_first`] may read.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Source {
    /// It runs on the task, and fails rather than wait for the disk.
    Memory,
    /// It runs on a thread that may block.
    Disk,
}

impl ReadContext {
    /// Reads the rows of `items` tags or statements: from memory if they are few, and from disk if that fails.
    /// `read` gets the view of the store that belongs to its [`Source`].
    pub(crate) async fn read_memory_first<T: Send + 'static>(
        &self,
        items: usize,
        read: impl Fn(&Self, &dyn Ledger, Source) -> Result<T> + Send + 'static,
    ) -> Result<T, Status> {
        if items <= MAX_INLINE_ITEMS
            && let Ok(value) = read(self, &Cached(&self.store), Source::Memory)
        {
            return Ok(value);
        }
        // Boxed to keep the future small for calls that memory answers.
        Box::pin(read_store(self, move |this| {
            read(&this, &this.store, Source::Disk)
        }))
        .await
    }
}

/// The store's small rows that are in memory. Reading anything else fails.
struct Cached<'a>(&'a Store);

impl Ledger for Cached<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let row = self.0.cached(column, key)?;
        let is_small =
            |bytes: &Vec<u8>| column != Column::Evidence || bytes.len() <= MAX_INLINE_BYTES;
        row.filter(|row| row.as_ref().is_none_or(is_small))
            .ok_or_else(cache_miss)
    }

    fn range(&self, _: Column, _: &[u8], _: &[u8], _: usize) -> Result<Vec<Row>> {
        Err(cache_miss())
    }
}

/// A row cannot be read from memory. Reading it from disk also reports any fault.
pub(crate) fn cache_miss() -> LedgerError {
    LedgerError::Storage("the row is not cached".into())
}
