//! RocksDB behind the engine's [`Ledger`]: a column family for each column, and one commit of all
//! of a step's changes with one fsync.
//!
//! Only this crate uses RocksDB. The engine defines the rows.

mod backup;
mod content_keys;
mod counts;
mod error;
mod files;
mod log_file;
mod loss;
mod manifest;
mod measure;
mod open_files;
mod options;
mod private;
mod purge;
mod repair;
mod replication;
mod scratch;
mod snapshot;
mod tag_filter;

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, RwLock};

use interlock_engine::ledger::{
    BASE_FORMAT, Changes, Column, Layers, Ledger, LedgerError, MetaKey, NEWEST_FORMAT, Row,
    RowChange,
};
use interlock_record::ConsortiumId;
use rocksdb::{
    DB, Direction, ErrorKind, IteratorMode, ReadOptions, ReadTier, WriteBatch, WriteOptions,
};

use options::database_options;
use tag_filter::TagFilter;

pub use backup::{BackupError, BackupMade, RestoreError, Restored, restore};
pub use content_keys::ContentKeys;
pub use error::StoreError;
pub use interlock_engine::ledger::STORE_ID_BYTES;
pub use loss::LastCommit;
pub use measure::{ColumnSizes, count_reads, measure_columns};
pub use options::DEFAULT_CACHE_BYTES;
pub use private::protect;
pub use purge::Purged;
pub use repair::{Checked, Repaired, check, has_used_counter, repair, stored_charters};
pub use replication::discard;
pub use scratch::ScratchLedger;
pub use tag_filter::TagFilterBuilder;

/// The newest version of the format on disk that this program reads.
///
/// Format 1 is not read. A new store has format 2, to which the engine adds bits: see its `ledger::Feature`.
pub const FORMAT: u32 = NEWEST_FORMAT;

/// Write-ahead logs are flushed before they grow beyond this many bytes in all.
const MAX_WAL_BYTES: u64 = 256 * 1024 * 1024;
/// Fewer keys are read one by one.
const MIN_BATCH_KEYS: usize = 3;

/// Options for reads by key, which RocksDB would otherwise allocate for each read.
static FROM_ANYWHERE: LazyLock<ReadOptions> = LazyLock::new(ReadOptions::default);
static FROM_MEMORY: LazyLock<ReadOptions> = LazyLock::new(|| {
    let mut options = ReadOptions::default();
    options.set_read_tier(ReadTier::BlockCache);
    options
});

/// A ledger in RocksDB. Cheap to clone; all clones are the same store.
#[derive(Clone)]
pub struct Store {
    db: Arc<DB>,
    /// See [`Self::id`]. A commit can replace it.
    id: Arc<AtomicU64>,
    /// Locked for reading by backups, which read old versions of rows, and for writing by whatever
    /// destroys them.
    snapshots: Arc<RwLock<()>>,
    /// Locked for reading by [`Self::with_snapshot`], which must not wait for a purge to end.
    brief_snapshots: Arc<RwLock<()>>,
    cancellation: purge::Cancellation,
    filter: Arc<TagFilter>,
    counts: Arc<counts::CountCache>,
    /// See [`Self::with_changes`].
    preview: Option<Arc<Layers<Self>>>,
}

impl Store {
    /// Opens the store at `path`, or creates one with the id `fresh_id`.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn open(path: &Path, fresh_id: [u8; STORE_ID_BYTES]) -> Result<Self, StoreError> {
        Self::open_with_cache(path, fresh_id, DEFAULT_CACHE_BYTES)
    }

    /// As [`Self::open`], with a block cache of this size.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn open_with_cache(
        path: &Path,
        fresh_id: [u8; STORE_ID_BYTES],
        cache_bytes: usize,
    ) -> Result<Self, StoreError> {
        private::make(path)?;
        private::make_private_files();
        if let Some(damage) = files::find_damage(path)? {
            return Err(damage.into());
        }

        let columns = options::columns(cache_bytes);
        let mut options = manifest::always_rewritten(database_options());
        options.create_missing_column_families(true);
        options.set_max_total_wal_size(MAX_WAL_BYTES);
        options.set_max_file_opening_threads(open_files::opening_threads(path));
        let db =
            DB::open_cf_descriptors(&options, path, columns).map_err(StoreError::opening(path))?;
        let (snapshots, brief_snapshots, cancellation, filter, counts) = Default::default();
        let store = Self {
            db: Arc::new(db),
            id: Arc::new(u64::from_be_bytes(fresh_id).into()),
            snapshots,
            brief_snapshots,
            cancellation,
            filter,
            counts,
            preview: None,
        };
        store.check_format(path)?;
        scratch::remove(path)?;
        Ok(store)
    }

    /// Reads the format and the id, or writes them into a new store.
    fn check_format(&self, path: &Path) -> Result<(), StoreError> {
        let damaged = |what| StoreError::damaged(path, what);
        let read = |key: MetaKey| {
            self.db
                .get_cf(self.handle(Column::Meta), key.bytes())
                .map_err(StoreError::opening(path))
        };
        match (read(MetaKey::Format)?, read(MetaKey::StoreId)?) {
            (None, None) => {
                let mut batch = WriteBatch::default();
                let meta = self.handle(Column::Meta);
                batch.put_cf(meta, MetaKey::Format.bytes(), BASE_FORMAT.to_be_bytes());
                batch.put_cf(meta, MetaKey::StoreId.bytes(), self.id());
                self.write(batch)
            }
            (Some(format), Some(id)) => {
                let format = format.try_into().map(u32::from_be_bytes);
                let found = format.map_err(|_| damaged("its format version is malformed"))?;
                known_format(path, found)?;
                let id = id
                    .try_into()
                    .map_err(|_| damaged("its name has the wrong length"))?;
                self.set_id(id);
                Ok(())
            }
            _ => Err(damaged(
                "it has a format but no name, or a name but no format",
            )),
        }
    }

    /// Binds the store to a consortium, for good.
    ///
    /// # Errors
    /// [`StoreError::OtherConsortium`] if it is bound to another one.
    pub fn bind(&self, consortium: ConsortiumId) -> Result<(), StoreError> {
        let meta = self.handle(Column::Meta);
        let bound = self
            .db
            .get_cf(meta, MetaKey::Consortium.bytes())
            .map_err(StoreError::Write)?;
        let Some(bound) = bound else {
            let mut batch = WriteBatch::default();
            batch.put_cf(meta, MetaKey::Consortium.bytes(), consortium.0);
            return self.write(batch);
        };
        match ConsortiumId::from_slice(&bound) {
            Some(found) if found == consortium => Ok(()),
            Some(found) => Err(StoreError::OtherConsortium {
                found,
                expected: consortium,
            }),
            None => Err(StoreError::damaged(
                self.db.path(),
                "the consortium's id has the wrong length",
            )),
        }
    }

    /// The store's random id. Cursors contain it, so that a cursor of another store is detected.
    pub fn id(&self) -> [u8; STORE_ID_BYTES] {
        self.id.load(Ordering::Acquire).to_be_bytes()
    }

    fn set_id(&self, id: [u8; STORE_ID_BYTES]) {
        self.id.store(u64::from_be_bytes(id), Ordering::Release);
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
        Self {
            preview: Some(Arc::new(layers)),
            ..self.clone()
        }
    }

    /// Commits changes: all or none, and on disk when this returns.
    ///
    /// # Errors
    /// [`StoreError::Write`]; none of the changes is there then.
    pub fn commit(&self, changes: &Changes) -> Result<(), StoreError> {
        if changes.is_empty() {
            return Ok(());
        }
        self.write_rows(&changes.iter().collect::<Vec<_>>())
    }

    /// Once a store is in use, all rows with tags are written here, which keeps the filter right.
    fn write_rows(&self, rows: &[RowChange<'_>]) -> Result<(), StoreError> {
        const FRAMING_BYTES: usize = 8;
        let sizes = rows
            .iter()
            .map(|(_, key, value)| FRAMING_BYTES + key.len() + value.map_or(0, <[u8]>::len));
        let mut batch = WriteBatch::with_capacity_bytes(sizes.sum());
        let filter = self.filter.begin_commit();
        let mut last = None;
        let mut new_id = None;
        for &(column, key, value) in rows {
            if column == Column::Meta && key == MetaKey::StoreId.bytes() {
                new_id = value.and_then(|id| id.try_into().ok());
            }
            filter.add(column, key);
            last.take_if(|(other, _)| *other != column);
            let (_, handle) = *last.get_or_insert_with(|| (column, self.handle(column)));
            match value {
                Some(value) => batch.put_cf(handle, key, value),
                None => batch.delete_cf(handle, key),
            }
        }
        self.write(batch)?;

        if let Some(id) = new_id {
            self.set_id(id);
        }
        Ok(())
    }

    fn write(&self, batch: WriteBatch) -> Result<(), StoreError> {
        write_synced(&self.db, batch)
    }

    /// The value at `key`, if the answer is in memory; `None` if the disk would have to be read.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    pub fn cached(
        &self,
        column: Column,
        key: &[u8],
    ) -> Result<Option<Option<Vec<u8>>>, LedgerError> {
        if self.preview.is_some() {
            return Ok(None);
        }
        match self.db.get_cf_opt(self.handle(column), key, &FROM_MEMORY) {
            Err(error) if error.kind() == ErrorKind::Incomplete => Ok(None),
            read => read.map(Some).map_err(fault),
        }
    }

    /// Visits every row of a column, ascending, as of the moment of the call, until `visit` returns
    /// `false`.
    ///
    /// # Errors
    /// [`LedgerError::Storage`].
    pub fn scan(
        &self,
        column: Column,
        mut visit: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), LedgerError> {
        for row in self
            .db
            .iterator_cf(self.handle(column), IteratorMode::Start)
        {
            let (key, value) = row.map_err(fault)?;
            if !visit(&key, &value) {
                break;
            }
        }
        Ok(())
    }

    fn handle(&self, column: Column) -> &rocksdb::ColumnFamily {
        self.db
            .cf_handle(column.name())
            .expect("every column was opened")
    }

    fn handles(&self) -> Vec<&rocksdb::ColumnFamily> {
        Column::ALL
            .iter()
            .map(|column| self.handle(*column))
            .collect()
    }
}

impl std::fmt::Debug for Store {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Store")
            .field("path", &self.db.path())
            .finish_non_exhaustive()
    }
}

/// Whether this program reads a format.
fn known_format(path: &Path, found: u32) -> Result<(), StoreError> {
    match found {
        ..BASE_FORMAT => Err(StoreError::OlderFormat {
            path: path.to_owned(),
            found,
        }),
        BASE_FORMAT..=FORMAT => Ok(()),
        _ => Err(StoreError::NewerFormat {
            path: path.to_owned(),
            found,
        }),
    }
}

fn fault(error: rocksdb::Error) -> LedgerError {
    LedgerError::Storage(Box::new(error))
}

/// Writes a batch, and returns when it is on disk.
fn write_synced(db: &DB, batch: WriteBatch) -> Result<(), StoreError> {
    let mut options = WriteOptions::default();
    options.set_sync(true);
    db.write_opt(batch, &options).map_err(StoreError::Write)
}

impl Ledger for Store {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        if let Some(layers) = &self.preview {
            return layers.get(column, key);
        }
        self.db
            .get_cf_opt(self.handle(column), key, &FROM_ANYWHERE)
            .map_err(fault)
    }

    fn get_many(
        &self,
        column: Column,
        keys: &[&[u8]],
    ) -> Result<Vec<Option<Vec<u8>>>, LedgerError> {
        if let Some(layers) = &self.preview {
            return layers.get_many(column, keys);
        }
        let mut values = vec![None; keys.len()];
        let wanted = keys
            .iter()
            .zip(&mut values)
            .filter(|(key, _)| !self.filter.excludes(column, key));
        let (keys, slots): (Vec<&[u8]>, Vec<_>) = wanted.unzip();
        if keys.len() < MIN_BATCH_KEYS {
            for (key, slot) in keys.iter().zip(slots) {
                *slot = self.get(column, key)?;
            }
        } else {
            let column = self.handle(column);
            let is_sorted = keys.is_sorted();
            let read = self
                .db
                .batched_multi_get_cf_opt(column, &keys, is_sorted, &FROM_ANYWHERE);
            for (value, slot) in read.into_iter().zip(slots) {
                *slot = value.map_err(fault)?.map(|it| it.to_vec());
            }
        }
        Ok(values)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        if let Some(layers) = &self.preview {
            return layers.range(column, from, to, most);
        }
        self.read_range(column, (from, to), most, ReadOptions::default())
    }

    fn count(&self, column: Column, from: &[u8], to: &[u8]) -> Result<u64, LedgerError> {
        if let Some(layers) = &self.preview {
            return layers.count(column, from, to);
        }
        if from >= to {
            return Ok(0);
        }
        // Read first, so that a write during the count makes it outdated.
        let sequence = self.db.latest_sequence_number();
        self.counts
            .get_or_count(sequence, (column, from, to), |from| {
                let mut options = ReadOptions::default();
                let mut count = 0;
                options.set_iterate_upper_bound(to);
                let mut rows = self.db.raw_iterator_cf_opt(self.handle(column), options);
                rows.seek(from);
                while rows.valid() {
                    count += 1;
                    rows.next();
                }
                rows.status().map(|()| count).map_err(fault)
            })
    }
}

impl Store {
    fn read_range(
        &self,
        column: Column,
        (from, to): (&[u8], &[u8]),
        most: usize,
        mut options: ReadOptions,
    ) -> Result<Vec<Row>, LedgerError> {
        if from >= to {
            return Ok(Vec::new());
        }
        options.set_iterate_upper_bound(to);
        let start = IteratorMode::From(from, Direction::Forward);
        self.db
            .iterator_cf_opt(self.handle(column), options, start)
            .take(most)
            .map(|row| {
                row.map(|(key, value)| (key.into_vec(), value.into_vec()))
                    .map_err(fault)
            })
            .collect()
    }
}

#[cfg(test)]
mod tests;
