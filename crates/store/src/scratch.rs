//! A temporary ledger on disk with a fixed memory budget, for replaying a store's log.
//!
//! Erasure does not purge these files, so values are encrypted under a key that exists only in memory.
//! Row keys, which include subjects' tags, must stay ordered and are not encrypted. The directory is
//! removed on drop or, if the process was killed, when the store is next opened.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use chacha20poly1305::aead::Aead as _;
use chacha20poly1305::{ChaCha20Poly1305, Nonce};
use interlock_engine::ledger::{Column, Ledger, LedgerError, Row, RowChange};
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, ColumnFamily, ColumnFamilyDescriptor, DB,
    DBCompressionType, IteratorMode, Options, ReadOptions, WriteBatch, WriteOptions,
};

use crate::content_keys::{Key, cipher, no_randomness};
use crate::{Store, StoreError, database_options, fault, private};

/// The directory's name inside the store's.
const DIRECTORY: &str = "scratch";
/// The budget for unflushed rows, and again for cached blocks.
const BUFFER_BYTES: usize = 64 * 1024 * 1024;
const BLOOM_BITS: f64 = 10.0;

/// An encrypted ledger whose files are deleted when it is dropped.
pub struct ScratchLedger {
    db: DB,
    cipher: ChaCha20Poly1305,
    /// How many values have been encrypted. Each is stored with its number, which is its nonce.
    sealed: u64,
    /// Declared after `db`, so that it is dropped after RocksDB has closed its files.
    _directory: Directory,
}

impl ScratchLedger {
    /// Creates an empty ledger in the directory of `store`, which can have one at a time.
    ///
    /// # Errors
    /// [`StoreError`], also if the store has one already.
    pub fn create(store: &Store) -> Result<Self, StoreError> {
        Self::with_buffers(store.path(), BUFFER_BYTES)
    }

    fn with_buffers(store: &Path, buffer_bytes: usize) -> Result<Self, StoreError> {
        let mut key = Key::default();
        getrandom::fill(key.as_mut()).map_err(no_randomness)?;

        let path = store.join(DIRECTORY);
        if path.exists() {
            return Err(StoreError::List {
                path,
                source: ErrorKind::AlreadyExists.into(),
            });
        }
        private::make(&path)?;
        let directory = Directory(store.to_owned());
        let mut options = database_options();
        options.create_missing_column_families(true);
        options.set_atomic_flush(false);
        options.set_db_write_buffer_size(buffer_bytes);
        let cache = Cache::new_lru_cache(buffer_bytes);
        let columns = Column::ALL.iter().map(|column| {
            ColumnFamilyDescriptor::new(column.name(), column_options(&cache, buffer_bytes))
        });
        let db = DB::open_cf_descriptors(&options, &path, columns)
            .map_err(|source| StoreError::Open { path, source })?;
        Ok(Self {
            db,
            cipher: cipher(&key),
            sealed: 0,
            _directory: directory,
        })
    }

    /// Writes rows, without a write-ahead log.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub fn write<'a>(
        &mut self,
        rows: impl Iterator<Item = RowChange<'a>>,
    ) -> Result<(), StoreError> {
        let mut batch = WriteBatch::default();
        for (column, key, value) in rows {
            match value.map(|value| self.seal(value)) {
                Some(value) => batch.put_cf(self.handle(column), key, value),
                None => batch.delete_cf(self.handle(column), key),
            }
        }
        let mut options = WriteOptions::default();
        options.disable_wal(true);
        self.db
            .write_opt(batch, &options)
            .map_err(StoreError::Write)
    }

    fn seal(&mut self, value: &[u8]) -> Vec<u8> {
        self.sealed += 1;
        let number = self.sealed.to_be_bytes();
        let sealed = self.cipher.encrypt(&nonce(number), value);
        [
            &number[..],
            &sealed.expect("a row is shorter than the cipher's limit"),
        ]
        .concat()
    }

    fn unseal(&self, stored: &[u8]) -> Result<Vec<u8>, LedgerError> {
        let parts = stored.split_first_chunk();
        let value = parts.and_then(|(number, it)| self.cipher.decrypt(&nonce(*number), it).ok());
        value.ok_or_else(|| LedgerError::Storage("a temporary file is damaged".into()))
    }

    fn handle(&self, column: Column) -> &ColumnFamily {
        self.db
            .cf_handle(column.name())
            .expect("every column was opened")
    }
}

impl Ledger for ScratchLedger {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        let stored = self
            .db
            .get_pinned_cf(self.handle(column), key)
            .map_err(fault)?;
        stored.map(|stored| self.unseal(&stored)).transpose()
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        if from >= to {
            return Ok(Vec::new());
        }
        let mut options = ReadOptions::default();
        options.set_iterate_range(from..to);
        self.db
            .iterator_cf_opt(self.handle(column), options, IteratorMode::Start)
            .take(most)
            .map(|row| {
                let (key, stored) = row.map_err(fault)?;
                Ok((key.into_vec(), self.unseal(&stored)?))
            })
            .collect()
    }
}

/// Removes the scratch ledger of the store at this path when dropped.
struct Directory(PathBuf);

impl Drop for Directory {
    fn drop(&mut self) {
        // The next use of the store, or of a scratch ledger, reports what is left.
        let _ = remove(&self.0);
    }
}

/// Deletes the scratch ledger in a store's directory, if there is one.
pub(crate) fn remove(store: &Path) -> Result<(), StoreError> {
    let path = store.join(DIRECTORY);
    match std::fs::remove_dir_all(&path) {
        Err(source) if source.kind() != ErrorKind::NotFound => {
            Err(StoreError::List { path, source })
        }
        _ => Ok(()),
    }
}

fn nonce(number: [u8; 8]) -> Nonce {
    let mut nonce = Nonce::default();
    nonce[..number.len()].copy_from_slice(&number);
    nonce
}

fn column_options(cache: &Cache, buffer_bytes: usize) -> Options {
    let mut blocks = BlockBasedOptions::default();
    blocks.set_block_cache(cache);
    blocks.set_bloom_filter(BLOOM_BITS, false);
    // Indexes and filters grow with the data, so they are cached in small parts like other blocks.
    blocks.set_cache_index_and_filter_blocks(true);
    blocks.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    blocks.set_partition_filters(true);
    let mut options = Options::default();
    options.set_block_based_table_factory(&blocks);
    options.set_write_buffer_size(buffer_bytes / 2);
    // Encrypted values cannot be compressed.
    options.set_compression_type(DBCompressionType::None);
    options
}

#[cfg(test)]
mod tests;
