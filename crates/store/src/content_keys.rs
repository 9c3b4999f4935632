//! Content keys: each statement in a backup is encrypted under a key of its own, which is stored
//! here and in no backup.
//!
//! A key is made when a backup first needs it. Destroying it destroys the statement's content in
//! every backup ever made. The fact that a key was destroyed is stored, so that no later backup
//! makes another one.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use chacha20poly1305::{ChaCha20Poly1305, KeyInit as _};
use interlock_files::SecretAccess;
use interlock_record::StatementId;
use rocksdb::{ColumnFamilyDescriptor, DB, DEFAULT_COLUMN_FAMILY_NAME, Options, WriteBatch};
use zeroize::{Zeroize as _, Zeroizing};

use crate::files::{Damage, find_damage};
use crate::purge::{Cancellation, Family, Prefixes, Purged, purge};
use crate::{StoreError, database_options, private, write_synced};

/// The length of a content key.
pub(crate) const KEY_BYTES: usize = 32;
/// The version of the format on disk.
const FORMAT: u8 = 1;
/// The row with the format and the name of this set of keys. Its key is shorter than any
/// statement's id.
const NAME: &[u8] = b"name";
/// The length of that name.
pub(crate) const NAME_BYTES: usize = 8;
/// The value of a destroyed key.
const DESTROYED: &[u8] = &[];
/// Newest rows are kept in memory up to this many bytes.
const MEMTABLE_BYTES: usize = 4 * 1024 * 1024;

/// One statement's content key; wiped from memory when dropped.
pub(crate) type Key = Zeroizing<[u8; KEY_BYTES]>;

/// The state of one statement's key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Found {
    /// It exists.
    Key(Key),
    /// It was destroyed, and with it the statement's content in backups.
    Destroyed,
    /// None was ever made.
    Missing,
}

/// The content keys of one node. Cheap to clone; all clones are the same.
#[derive(Clone)]
pub struct ContentKeys {
    db: Arc<DB>,
    name: [u8; NAME_BYTES],
    /// Locked while keys are made or destroyed, so that a destroyed key cannot be made again.
    changing: Arc<Mutex<()>>,
    cancellation: Cancellation,
}

impl ContentKeys {
    /// Opens the content keys at `path`, or creates an empty set. Only the owner may access the
    /// directory.
    ///
    /// # Errors
    /// [`StoreError`], also if others may access the directory.
    pub fn open(path: &Path) -> Result<Self, StoreError> {
        Self::open_with(path, SecretAccess::Owner)
    }

    /// As [`Self::open`], for a directory whose mode allows no more than `access`. The group's rights
    /// are removed if the system permits it.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_with(path: &Path, access: SecretAccess) -> Result<Self, StoreError> {
        private::make(path)?;
        // What others could read so far is not secret any more, which only an operator can judge.
        private::check(path, access)?;
        private::restrict(path, access)?;
        private::make_private_files();
        if let Some(Damage { file, cause, .. }) = find_damage(path)? {
            return Err(StoreError::DamagedContentKeys { file, cause });
        }
        let db = DB::open_cf_descriptors(&database_options(), path, [family()])
            .map_err(StoreError::opening(path))?;
        let mut name = [0; NAME_BYTES];
        if db.get(NAME).map_err(StoreError::opening(path))?.is_none() {
            getrandom::fill(&mut name).map_err(no_randomness)?;
            let mut batch = WriteBatch::default();
            batch.put(NAME, [&[FORMAT], name.as_slice()].concat());
            write_synced(&db, batch)?;
        }
        Self::named(db, path)
    }

    /// Opens the content keys at `path` without changing anything there.
    ///
    /// # Errors
    /// [`StoreError`], also where there are none.
    pub fn open_read_only(path: &Path) -> Result<Self, StoreError> {
        // Otherwise RocksDB would create the directory for its own log.
        std::fs::metadata(path.join("CURRENT")).map_err(StoreError::listing(path))?;
        let db = DB::open_cf_descriptors_read_only(&database_options(), path, [family()], false);
        Self::named(db.map_err(StoreError::opening(path))?, path)
    }

    fn named(db: DB, path: &Path) -> Result<Self, StoreError> {
        let damaged = |what| StoreError::damaged(path, what);
        let value = db
            .get(NAME)
            .map_err(StoreError::opening(path))?
            .ok_or_else(|| damaged("it holds no content keys"))?;
        let (format, name) = value
            .split_first()
            .ok_or_else(|| damaged("its name is empty"))?;
        if *format > FORMAT {
            return Err(StoreError::NewerFormat {
                path: path.to_owned(),
                found: u32::from(*format),
            });
        }
        let name = name
            .try_into()
            .map_err(|_| damaged("its name has the wrong length"))?;
        let (changing, cancellation) = Default::default();
        Ok(Self {
            db: Arc::new(db),
            name,
            changing,
            cancellation,
        })
    }

    /// The random name of this set of keys. A backup contains the name of the set that it needs.
    pub(crate) const fn name(&self) -> [u8; NAME_BYTES] {
        self.name
    }

    /// The state of the keys of these statements, in their order.
    pub(crate) fn find(&self, statements: &[StatementId]) -> Result<Vec<Found>, StoreError> {
        let found = self
            .db
            .multi_get(statements.iter().map(|id| id.0))
            .into_iter();
        found
            .map(|value| match value.map_err(StoreError::Write)? {
                None => Ok(Found::Missing),
                Some(value) if value == DESTROYED => Ok(Found::Destroyed),
                Some(mut value) => {
                    let key = value.as_slice().try_into().map(Zeroizing::new);
                    value.zeroize();
                    key.map(Found::Key).map_err(|_| {
                        StoreError::damaged(self.db.path(), "a content key has the wrong length")
                    })
                }
            })
            .collect()
    }

    /// The keys of these statements. Missing ones are made, and are on disk when this returns.
    /// `None` for a destroyed key.
    pub(crate) fn for_backup(
        &self,
        statements: &[StatementId],
    ) -> Result<Vec<Option<Key>>, StoreError> {
        let _changing = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let mut fresh = WriteBatch::default();
        let mut keys = Vec::with_capacity(statements.len());
        for (id, found) in statements.iter().zip(self.find(statements)?) {
            keys.push(match found {
                Found::Key(key) => Some(key),
                Found::Destroyed => None,
                Found::Missing => {
                    let mut key = Key::default();
                    getrandom::fill(key.as_mut()).map_err(no_randomness)?;
                    fresh.put(id.0, key.as_slice());
                    Some(key)
                }
            });
        }
        if !fresh.is_empty() {
            write_synced(&self.db, fresh)?;
        }
        Ok(keys)
    }

    /// Destroys the keys of these statements on the disk too: their content in existing backups is
    /// lost for good, and later backups do not have it.
    ///
    /// # Errors
    /// [`StoreError`]; the caller must try again.
    pub fn destroy(&self, statements: &[StatementId]) -> Result<Purged, StoreError> {
        if statements.is_empty() {
            return Ok(Purged::default());
        }
        let mut rows = Prefixes::default();
        {
            let _changing = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
            // A key that is marked as destroyed may still be in the files, after a crash.
            let found = statements.iter().zip(self.find(statements)?);
            let made = found.filter(|(_, found)| *found != Found::Missing);
            rows.0.extend(made.map(|(id, _)| id.0.to_vec()));
            let mut batch = WriteBatch::default();
            for id in statements {
                batch.put(id.0, DESTROYED);
            }
            write_synced(&self.db, batch)?;
        }
        if rows.0.is_empty() {
            Ok(Purged::default())
        } else {
            self.purge(rows)
        }
    }

    /// Marks those of these keys as destroyed that exist. They stay in the files until a purge.
    pub(crate) fn overwrite_existing(&self, statements: &[StatementId]) -> Result<(), StoreError> {
        let _changing = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let mut batch = WriteBatch::default();
        for (id, found) in statements.iter().zip(self.find(statements)?) {
            if matches!(found, Found::Key(_)) {
                batch.put(id.0, DESTROYED);
            }
        }
        if batch.is_empty() {
            Ok(())
        } else {
            write_synced(&self.db, batch)
        }
    }

    /// Removes the old versions of rows from the files.
    pub(crate) fn purge(&self, rows: Prefixes) -> Result<Purged, StoreError> {
        let name = DEFAULT_COLUMN_FAMILY_NAME;
        let handle = self.db.cf_handle(name).expect("it was opened by name");
        purge(
            &self.db,
            &[handle],
            &[Family { name, handle, rows }],
            &self.cancellation,
        )
    }

    pub(crate) fn cancel_purges(&self) {
        self.cancellation.cancel(&self.db);
    }
}

impl std::fmt::Debug for ContentKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ContentKeys")
            .field("path", &self.db.path())
            .finish_non_exhaustive()
    }
}

/// The only column family, opened by name so that a handle to it can be got.
fn family() -> ColumnFamilyDescriptor {
    let mut options = Options::default();
    options.set_write_buffer_size(MEMTABLE_BYTES);
    // Random keys cannot be compressed.
    options.set_compression_type(rocksdb::DBCompressionType::None);
    ColumnFamilyDescriptor::new(DEFAULT_COLUMN_FAMILY_NAME, options)
}

pub(crate) fn no_randomness(error: getrandom::Error) -> StoreError {
    StoreError::NoRandomness(std::io::Error::other(error))
}

pub(crate) fn cipher(key: &[u8; KEY_BYTES]) -> ChaCha20Poly1305 {
    ChaCha20Poly1305::new(key.into())
}

#[cfg(test)]
mod tests;
