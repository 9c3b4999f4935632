//! Works off the purge queue. The replica only adds entries. Each copy of the store has files and
//! content keys of its own, so it removes an entry itself, once that is purged.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{LogRow, PurgeRow, StoredRow};
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, PURGES, end_of_prefix, pages};
use interlock_record::{StatementId, statement_id};
use rocksdb::WriteBatch;

use super::{Prefixes, Purged};
use crate::{ContentKeys, Store, StoreError};

/// How many entries of the queue, or content keys, are read at once.
const PAGE_ROWS: usize = 256;
/// One purge takes no further entries once it has this many entries, prefixes and content keys.
const MAX_BATCH_ITEMS: usize = 1 << 20;

/// Entries that are purged together.
#[derive(Default)]
struct Batch {
    entries: Vec<Vec<u8>>,
    content_keys: Vec<StatementId>,
    rows: BTreeMap<Column, Prefixes>,
}

impl Batch {
    fn is_full(&self) -> bool {
        let prefixes: usize = self.rows.values().map(|prefixes| prefixes.0.len()).sum();
        self.entries.len() + self.content_keys.len() + prefixes >= MAX_BATCH_ITEMS
    }

    fn add(&mut self, key: Vec<u8>, value: &[u8]) -> Result<(), LedgerError> {
        let PurgeRow {
            content_keys,
            columns,
        } = StoredRow::decode(value)?;
        self.content_keys.extend(
            content_keys
                .iter()
                .filter_map(|id| StatementId::from_slice(id)),
        );
        for rows in columns {
            let column = Column::named(&rows.name).ok_or_else(|| {
                LedgerError::corrupt(
                    Column::Retention,
                    format!("a purge of the unknown column {:?}", rows.name),
                )
            })?;
            self.rows.entry(column).or_default().0.extend(rows.prefixes);
        }
        self.entries.push(key);
        Ok(())
    }
}

impl Store {
    /// Destroys the content keys and old versions of rows that are in the queue now, and removes their
    /// entries. `None`: the queue was empty.
    ///
    /// # Errors
    /// [`StoreError`]; the caller must try again.
    pub fn destroy_queued(&self, keys: &ContentKeys) -> Result<Option<Purged>, StoreError> {
        let mut total = None;
        loop {
            let batch = self.next_batch()?;
            if batch.entries.is_empty() {
                return Ok(total);
            }
            let is_last = !batch.is_full();
            // The keys first: from then on no backup that is made has the content.
            keys.destroy(&batch.content_keys)?;
            *total.get_or_insert_default() += self.purge(batch.rows)?;
            let mut done = WriteBatch::default();
            for key in batch.entries {
                done.delete_cf(self.handle(Column::Retention), key);
            }
            self.write(done)?;
            if is_last {
                return Ok(total);
            }
        }
    }

    /// Destroys all content that was ever erased, whether it is in the queue or not. Reads the whole
    /// log, and rewrites every column that holds content.
    ///
    /// # Errors
    /// [`StoreError`]; the caller must try again.
    pub fn destroy_everything(&self, keys: &ContentKeys) -> Result<Purged, StoreError> {
        let mut erased = Vec::new();
        let mut failed = None;
        self.scan(Column::Log, |_, value| {
            match <LogRow as StoredRow>::decode(value).and_then(|row| row.verified()) {
                Ok(record) => erased.extend(
                    (0..)
                        .zip(&record.signed().body)
                        .filter(|(_, entry)| entry.statement().is_none())
                        .map(|(index, _)| statement_id(&record.id(), index)),
                ),
                Err(error) => failed = Some(StoreError::Unreadable(error)),
            }
            if failed.is_none() && erased.len() >= PAGE_ROWS {
                failed = keys.overwrite_existing(&std::mem::take(&mut erased)).err();
            }
            failed.is_none() && self.cancellation.check().is_ok()
        })?;
        if let Some(error) = failed {
            return Err(error);
        }
        self.cancellation.check()?;
        keys.overwrite_existing(&erased)?;
        keys.purge(Prefixes([Vec::new()].into()))?;
        let mut purged = self.destroy_all()?;
        purged += self.destroy_queued(keys)?.unwrap_or_default();
        Ok(purged)
    }

    /// The ids of the content keys in the queue.
    pub(crate) fn queued_content_keys(&self) -> Result<BTreeSet<StatementId>, LedgerError> {
        let mut all = Batch::default();
        for (key, value) in self.prefix(Column::Retention, PURGES)? {
            all.add(key, &value)?;
        }
        Ok(all.content_keys.into_iter().collect())
    }

    fn next_batch(&self) -> Result<Batch, LedgerError> {
        let mut batch = Batch::default();
        let end = end_of_prefix(PURGES);
        for page in pages(self, Column::Retention, PURGES.to_vec(), end, PAGE_ROWS) {
            for (key, value) in page? {
                batch.add(key, &value)?;
            }
            if batch.is_full() {
                break;
            }
        }
        Ok(batch)
    }
}
