//! RocksDB behind the engine's [`Ledger`]: a column family for each column, and one commit of all
//! of a step's changes with one fsync.
//!
//! Only this crate uses RocksDB. The engine defines the rows.

mod backup;
mod content_keys;
mod error;
mod files;
mod log_file;
mod loss;
mod open_files;
mod private;
mod purge;
mod repair;
mod replication;
mod scratch;

use std::path::Path;
use std::sync::{Arc, RwLock};

use interlock_engine::ledger::{
    BASE_FORMAT, Changes, Column, Layers, Ledger, LedgerFault, MetaKey, NEWEST_FORMAT, Row,
};
use interlock_record::ConsortiumId;
use rocksdb::{
    BlockBasedOptions, Cache, ColumnFamilyDescriptor, DB, Direction, ErrorKind, IteratorMode,
    Options, ReadOptions, ReadTier, WriteBatch, WriteOptions,
};

pub use backup::{BackupError, BackupMade, RestoreError, Restored, restore};
pub use content_keys::ContentKeys;
pub use error::StoreError;
pub use loss::LastCommit;
pub use private::protect;
pub use purge::Purged;
pub use repair::{Checked, Repaired, check, repair, stored_charters};
pub use replication::discard;
pub use scratch::ScratchLedger;

/// The newest version of the format on disk that this program reads.
///
/// History: 1 was in no release, and no program reads it any more. 2: rows no longer repeat what
/// the log has; new stores begin with it. What follows from 3 on is in the engine's `ledger::Feature`.
pub const FORMAT: u32 = NEWEST_FORMAT;

/// Write-ahead logs are flushed before they grow beyond this many bytes in all.
const MAX_WAL_BYTES: u64 = 256 * 1024 * 1024;
/// Blocks read from disk are kept in memory up to this many bytes, for all columns.
const BLOCK_CACHE_BYTES: usize = 256 * 1024 * 1024;
/// A column's newest rows are kept in memory up to this many bytes before they are flushed.
const MEMTABLE_BYTES: usize = 32 * 1024 * 1024;
/// How much of it a filter of the keys in it may take.
const MEMTABLE_BLOOM: f64 = 0.05;
/// Bits of bloom filter for each key: about one in a hundred look-ups of what is not there reads.
const BLOOM_BITS: f64 = 10.0;

/// A ledger in RocksDB. Cheap to clone; all clones are the same store.
#[derive(Clone)]
pub struct Store {
    db: Arc<DB>,
    id: [u8; STORE_ID_BYTES],
    /// Locked for reading by backups, which read old versions of rows, and for writing by whatever
    /// destroys them.
    snapshots: Arc<RwLock<()>>,
    /// See [`Self::with_changes`].
    preview: Option<Arc<Layers<Self>>>,
}

/// The length of a store's random id.
pub const STORE_ID_BYTES: usize = 8;

impl Store {
    /// Opens the store at `path`, or creates one with the id `fresh_id`.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn open(path: &Path, fresh_id: [u8; STORE_ID_BYTES]) -> Result<Self, StoreError> {
        private::make(path)?;
        private::make_private_files();
        if let Some(damage) = files::find_damage(path)? {
            return Err(damage.into());
        }
        let failed = |source| StoreError::Open { path: path.to_owned(), source };
        let cache = Cache::new_lru_cache(BLOCK_CACHE_BYTES);
        let columns = Column::ALL
            .iter()
            .map(|column| ColumnFamilyDescriptor::new(column.name(), column_options(&cache)));
        let mut options = database_options();
        options.create_missing_column_families(true);
        options.set_max_total_wal_size(MAX_WAL_BYTES);
        let db = DB::open_cf_descriptors(&options, path, columns).map_err(failed)?;
        let mut store =
            Self { db: Arc::new(db), id: fresh_id, snapshots: Arc::default(), preview: None };
        store.check_format(path)?;
        scratch::remove(path)?;
        Ok(store)
    }

    /// Reads the format and the id, or writes them into a new store.
    fn check_format(&mut self, path: &Path) -> Result<(), StoreError> {
        let damaged = |what| StoreError::Damaged { path: path.to_owned(), what };
        let read = |key: MetaKey| {
            self.db
                .get_cf(self.handle(Column::Meta), key.bytes())
                .map_err(|source| StoreError::Open { path: path.to_owned(), source })
        };
        match (read(MetaKey::Format)?, read(MetaKey::StoreId)?) {
            (None, None) => {
                let mut batch = WriteBatch::default();
                let meta = self.handle(Column::Meta);
                batch.put_cf(meta, MetaKey::Format.bytes(), BASE_FORMAT.to_be_bytes());
                batch.put_cf(meta, MetaKey::StoreId.bytes(), self.id);
                self.write(batch)
            }
            (Some(format), Some(id)) => {
                let format = format.try_into().map(u32::from_be_bytes);
                let found = format.map_err(|_| damaged("its format is no number"))?;
                known_format(path, found)?;
                self.id = id.try_into().map_err(|_| damaged("its name has the wrong length"))?;
                Ok(())
            }
            _ => Err(damaged("it has a format but no name, or a name but no format")),
        }
    }

    /// Binds the store to a consortium, for good.
    ///
    /// # Errors
    /// [`StoreError::OtherConsortium`] if it is bound to another one.
    pub fn bind(&self, consortium: ConsortiumId) -> Result<(), StoreError> {
        let meta = self.handle(Column::Meta);
        let bound = self.db.get_cf(meta, MetaKey::Consortium.bytes()).map_err(StoreError::Write)?;
        let Some(bound) = bound else {
            let mut batch = WriteBatch::default();
            batch.put_cf(meta, MetaKey::Consortium.bytes(), consortium.0);
            return self.write(batch);
        };
        match ConsortiumId::from_slice(&bound) {
            Some(found) if found == consortium => Ok(()),
            Some(found) => Err(StoreError::OtherConsortium { found, expected: consortium }),
            None => Err(StoreError::Damaged {
                path: self.db.path().to_owned(),
                what: "the consortium's id has the wrong length",
            }),
        }
    }

    /// The store's random id. Cursors contain it, so that a cursor of another store is detected.
    pub fn id(&self) -> [u8; STORE_ID_BYTES] {
        self.id
    }

    /// The store's directory.
    pub fn path(&self) -> &Path {
        self.db.path()
    }

    /// A view for previews, in which reads by key and by range see `changes` as if they were committed.
    #[must_use]
    pub fn with_changes(&self, changes: Changes) -> Self {
        let mut layers = Layers::new(self.clone());
        layers.push(Arc::new(changes));
        Self { preview: Some(Arc::new(layers)), ..self.clone() }
    }

    /// Commits changes: all or none, and on disk when this returns.
    ///
    /// # Errors
    /// [`StoreError::Write`]; none of the changes is there then.
    pub fn commit(&self, changes: &Changes) -> Result<(), StoreError> {
        if changes.is_empty() {
            return Ok(());
        }
        let mut batch = WriteBatch::default();
        for (column, key, value) in changes.iter() {
            match value {
                Some(value) => batch.put_cf(self.handle(column), key, value),
                None => batch.delete_cf(self.handle(column), key),
            }
        }
        self.write(batch)
    }

    fn write(&self, batch: WriteBatch) -> Result<(), StoreError> {
        let mut options = WriteOptions::default();
        options.set_sync(true);
        self.db.write_opt(batch, &options).map_err(StoreError::Write)
    }

    /// The values at `keys`, in their order.
    ///
    /// # Errors
    /// [`LedgerFault::Storage`].
    pub fn get_many(
        &self,
        column: Column,
        keys: &[&[u8]],
    ) -> Result<Vec<Option<Vec<u8>>>, LedgerFault> {
        if let Some(layers) = &self.preview {
            return keys.iter().map(|key| layers.get(column, key)).collect();
        }
        let column = self.handle(column);
        self.db
            .multi_get_cf(keys.iter().map(|key| (column, *key)))
            .into_iter()
            .map(|value| value.map_err(fault))
            .collect()
    }

    /// The values at `keys`, in their order, if all of them are in memory; `None` if the disk would
    /// have to be read.
    ///
    /// # Errors
    /// [`LedgerFault::Storage`].
    pub fn cached_many(
        &self,
        column: Column,
        keys: &[&[u8]],
    ) -> Result<Option<Vec<Option<Vec<u8>>>>, LedgerFault> {
        if self.preview.is_some() {
            return Ok(None);
        }
        let column = self.handle(column);
        let mut options = ReadOptions::default();
        options.set_read_tier(ReadTier::BlockCache);
        let mut values = Vec::with_capacity(keys.len());
        for key in keys {
            match self.db.get_cf_opt(column, key, &options) {
                Ok(value) => values.push(value),
                Err(error) if error.kind() == ErrorKind::Incomplete => return Ok(None),
                Err(error) => return Err(fault(error)),
            }
        }
        Ok(Some(values))
    }

    /// Visits every row of a column, ascending, as of the moment of the call, until `visit` returns
    /// `false`.
    ///
    /// # Errors
    /// [`LedgerFault::Storage`].
    pub fn scan(
        &self,
        column: Column,
        mut visit: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), LedgerFault> {
        for row in self.db.iterator_cf(self.handle(column), IteratorMode::Start) {
            let (key, value) = row.map_err(fault)?;
            if !visit(&key, &value) {
                break;
            }
        }
        Ok(())
    }

    fn handle(&self, column: Column) -> &rocksdb::ColumnFamily {
        self.db.cf_handle(column.name()).expect("every column was opened")
    }
}

impl std::fmt::Debug for Store {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Store").field("path", &self.db.path()).finish_non_exhaustive()
    }
}

/// Whether this program reads a format.
fn known_format(path: &Path, found: u32) -> Result<(), StoreError> {
    match found {
        ..BASE_FORMAT => Err(StoreError::OlderFormat { path: path.to_owned(), found }),
        BASE_FORMAT..=FORMAT => Ok(()),
        _ => Err(StoreError::NewerFormat { path: path.to_owned(), found }),
    }
}

fn database_options() -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_atomic_flush(true);
    // Only the writer's thread writes, so inserts need no synchronisation.
    options.set_allow_concurrent_memtable_write(false);
    options.set_keep_log_file_num(4);
    // At its default level, RocksDB's own log contains the keys of compacted ranges.
    options.set_log_level(rocksdb::LogLevel::Warn);
    // Write-ahead logs are deleted as soon as they are not needed, and their files are not reused.
    options.set_wal_ttl_seconds(0);
    options.set_wal_size_limit_mb(0);
    options.set_recycle_log_file_num(0);
    options.set_max_open_files(open_files::max_open_files());
    options
}

fn column_options(cache: &Cache) -> Options {
    let mut blocks = BlockBasedOptions::default();
    blocks.set_block_cache(cache);
    blocks.set_bloom_filter(BLOOM_BITS, false);
    blocks.set_cache_index_and_filter_blocks(true);
    blocks.set_pin_l0_filter_and_index_blocks_in_cache(true);
    let mut options = Options::default();
    options.set_block_based_table_factory(&blocks);
    options.set_write_buffer_size(MEMTABLE_BYTES);
    // Most rows that a step reads are not in the memtable, which the filter shows cheaply.
    options.set_memtable_whole_key_filtering(true);
    options.set_memtable_prefix_bloom_ratio(MEMTABLE_BLOOM);
    options.set_compression_type(rocksdb::DBCompressionType::Lz4);
    options
}

fn fault(error: rocksdb::Error) -> LedgerFault {
    LedgerFault::Storage(Box::new(error))
}

impl Ledger for Store {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerFault> {
        if let Some(layers) = &self.preview {
            return layers.get(column, key);
        }
        self.db.get_cf(self.handle(column), key).map_err(fault)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerFault> {
        if let Some(layers) = &self.preview {
            return layers.range(column, from, to, most);
        }
        if from >= to {
            return Ok(Vec::new());
        }
        let mut options = ReadOptions::default();
        options.set_iterate_upper_bound(to);
        let start = IteratorMode::From(from, Direction::Forward);
        self.db
            .iterator_cf_opt(self.handle(column), options, start)
            .take(most)
            .map(|row| row.map(|(key, value)| (key.into_vec(), value.into_vec())).map_err(fault))
            .collect()
    }
}

#[cfg(test)]
mod tests;
