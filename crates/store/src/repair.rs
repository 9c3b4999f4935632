//! Checks a store that no node uses, and repairs its files.
//!
//! A repair first saves every file of the store in a directory inside it. If the store cannot be
//! opened afterwards, all files are put back. An erasure deletes what was saved.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use interlock_engine::ledger::rows::{CharterRow, StoredRow};
use interlock_engine::ledger::{Column, Feature, MetaKey};
use interlock_record::Time;
use interlock_rules::charter::SignedCharter;
use interlock_types::loss::LossRow;
use rocksdb::{DB, IteratorMode, Options, ReadOptions};
use rustix::fs::FlockOperation;

use crate::files::{CURRENT, Damage, Repair, find_damage, is_table, names};
use crate::purge::logs;
use crate::{DEFAULT_CACHE_BYTES, LastCommit, STORE_ID_BYTES, Store, StoreError};

/// How the name of a directory with saved files begins; a number follows.
const SAVED: &str = "before-repair-";
/// A store with more damaged files is not repaired.
const MAX_DAMAGED_FILES: usize = 16;

/// What a store without damage has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Checked {
    /// How many rows.
    pub rows: u64,
    /// How many of them are records.
    pub records: u64,
    /// The commits that it has lost, until an operator acknowledges it.
    pub loss: Option<LossRow>,
}

/// What a repair has done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Repaired {
    /// Each damaged file, and what was wrong with it.
    pub files: Vec<(PathBuf, String)>,
    /// Where the files are as they were before.
    pub saved: PathBuf,
    /// The commits that the store has lost, until an operator acknowledges it.
    pub loss: Option<LossRow>,
}

/// Reads every row of a store, which verifies all checksums, and changes nothing.
///
/// # Errors
/// [`StoreError`]; it names the damaged file.
pub fn check(path: &Path) -> Result<Checked, StoreError> {
    let _lock = lock(path)?;
    if let Some(damage) = find_damage(path)? {
        return Err(damage.into());
    }
    let failed = StoreError::opening(path);
    if !path.join(CURRENT).exists() {
        return Err(StoreError::damaged(path, "there is no store"));
    }

    let db = open_read_only(path)?;
    let mut found = Checked {
        rows: 0,
        records: 0,
        loss: None,
    };

    for column in Column::ALL {
        let handle = db
            .cf_handle(column.name())
            .ok_or_else(|| lacks_column(path))?;
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        for row in db.iterator_cf_opt(handle, options, IteratorMode::Start) {
            let (key, value) = row.map_err(failed)?;
            found.rows += 1;
            found.records += u64::from(*column == Column::Log);
            if *column == Column::Meta && *key == *MetaKey::Loss.bytes() {
                found.loss = Some(StoredRow::decode(&value)?);
            }
        }
    }
    Ok(found)
}

/// Reads a store's charter versions without changing or locking it. A missing store has none.
///
/// # Errors
/// [`StoreError`].
pub fn stored_charters(path: &Path) -> Result<Vec<SignedCharter>, StoreError> {
    if !path.join(CURRENT).exists() {
        return Ok(Vec::new());
    }
    let db = open_column(path, Column::Charters)?;
    let handle = db
        .cf_handle(Column::Charters.name())
        .ok_or_else(|| lacks_column(path))?;
    db.iterator_cf(handle, IteratorMode::Start)
        .map(|row| {
            let (_, value) = row.map_err(StoreError::opening(path))?;
            <CharterRow as StoredRow>::decode(&value)
                .and_then(CharterRow::signed)
                .map_err(StoreError::Unreadable)
        })
        .collect()
}

/// Whether the store at `path` has used a counter. A node may be running on it.
///
/// # Errors
/// [`StoreError`].
pub fn has_used_counter(path: &Path) -> Result<bool, StoreError> {
    if !path.join(CURRENT).exists() {
        return Ok(false);
    }
    let db = open_column(path, Column::Meta)?;
    let handle = db
        .cf_handle(Column::Meta.name())
        .ok_or_else(|| lacks_column(path))?;
    let format = db
        .get_cf(handle, MetaKey::Format.bytes())
        .map_err(StoreError::opening(path))?
        .and_then(|bytes| bytes.try_into().ok());
    Ok(format.is_some_and(|bytes| Feature::Counter.is_in(u32::from_be_bytes(bytes))))
}

/// Opens one column for reading. Neither the files nor the logged rows of the others are loaded.
fn open_column(path: &Path, column: Column) -> Result<DB, StoreError> {
    DB::open_cf_for_read_only(&crate::database_options(), path, [column.name()], false)
        .map_err(StoreError::opening(path))
}

/// Keeps others from opening the store. RocksDB locks the same file. The lock ends when the file is
/// closed.
fn lock(path: &Path) -> Result<File, StoreError> {
    let file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(path.join("LOCK"))
        .map_err(StoreError::listing(path))?;
    match rustix::fs::fcntl_lock(&file, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(file),
        Err(_) => Err(StoreError::InUse {
            path: path.to_owned(),
        }),
    }
}

fn open_read_only(path: &Path) -> Result<DB, StoreError> {
    let failed = StoreError::opening(path);
    let known = DB::list_cf(&Options::default(), path).map_err(failed)?;
    if Column::ALL
        .iter()
        .any(|column| !known.iter().any(|name| name == column.name()))
    {
        return Err(lacks_column(path));
    }
    let columns = crate::options::columns(DEFAULT_CACHE_BYTES);
    let mut options = crate::database_options();
    options.create_if_missing(false);
    DB::open_cf_descriptors_read_only(&options, path, columns, false).map_err(failed)
}

fn lacks_column(path: &Path) -> StoreError {
    StoreError::damaged(path, "its MANIFEST lacks a column")
}

/// Repairs the files that RocksDB needs to open a store, if any is damaged. `last` is the last
/// commit that is remembered. Commits that cannot be read are lost, and so are those after them: the
/// store gets the id `fresh_id` and a row about the loss then.
///
/// # Errors
/// [`StoreError`]; the files are as they were before.
pub fn repair(
    path: &Path,
    last: Option<&LastCommit>,
    fresh_id: [u8; STORE_ID_BYTES],
    now: Time,
) -> Result<Option<Repaired>, StoreError> {
    let failed = StoreError::listing(path);

    let lock = lock(path)?;
    if find_damage(path)?.is_none() {
        return Ok(None);
    }
    if std::fs::metadata(path).map_err(failed)?.uid() != rustix::process::geteuid().as_raw() {
        return Err(StoreError::OtherOwner {
            path: path.to_owned(),
        });
    }

    let saved = SavedFiles::save(path).map_err(failed)?;
    let repaired = repair_files(path).and_then(|(files, lost)| {
        drop(open_read_only(path)?);
        drop(lock);
        let mut store = Store::open(path, fresh_id)?;

        // A copy gets its lost commits back from the log, and must keep the id that all copies share.
        let is_alone = !store.is_replicated()?;
        if is_alone && let Some(last) = last {
            store.compare(last, fresh_id, now)?;
        }
        if is_alone && lost && store.id() != fresh_id {
            store.note_loss(None, fresh_id, now)?;
        }
        Ok((files, store.loss()?))
    });

    match repaired {
        Ok((files, loss)) => Ok(Some(Repaired {
            files,
            saved: saved.directory,
            loss,
        })),
        Err(error) => {
            saved.put_back(path).map_err(failed)?;
            Err(error)
        }
    }
}

/// Repairs one file after the other. Returns what was damaged, and whether commits were lost.
fn repair_files(path: &Path) -> Result<(Vec<(PathBuf, String)>, bool), StoreError> {
    let failed = StoreError::listing(path);
    let mut files = Vec::new();
    let mut lost = false;
    while let Some(damage) = find_damage(path)? {
        if files.len() == MAX_DAMAGED_FILES || damage.repair == Repair::Impossible {
            return Err(StoreError::Irreparable {
                file: damage.file,
                cause: damage.cause,
            });
        }
        lost |= matches!(damage.repair, Repair::CutLogs(_));
        repair_file(path, &damage).map_err(failed)?;
        files.push((damage.file, damage.cause));
    }
    Ok((files, lost))
}

fn repair_file(path: &Path, damage: &Damage) -> io::Result<()> {
    let cut = |length: u64| {
        let file = OpenOptions::new().write(true).open(&damage.file)?;
        file.set_len(length)?;
        file.sync_all()
    };
    match &damage.repair {
        Repair::Name(manifest) => {
            interlock_files::replace(&damage.file, 0o600, |file| writeln!(file, "{manifest}"))?;
        }
        Repair::Cut(length) => cut(*length)?,
        Repair::CutLogs(length) => {
            cut(*length)?;
            for later in logs(path)?.into_iter().filter(|log| *log > damage.file) {
                std::fs::remove_file(later)?;
            }
        }
        Repair::Impossible => {}
    }
    File::open(path)?.sync_all()
}

/// The files of a store, as they were before its repair.
struct SavedFiles {
    directory: PathBuf,
    names: Vec<String>,
}

impl SavedFiles {
    /// Links table files, which never change, and copies all others.
    fn save(path: &Path) -> io::Result<Self> {
        let mut names = names(path)?;
        let earlier = names
            .iter()
            .filter_map(|name| name.strip_prefix(SAVED)?.parse().ok());
        let number = earlier.max().unwrap_or(0_u32) + 1;
        let directory = path.join(format!("{SAVED}{number}"));
        std::fs::DirBuilder::new().mode(0o700).create(&directory)?;
        names.retain(|name| path.join(name).is_file());
        let this = Self { directory, names };
        if let Err(error) = this.fill(path) {
            let _ = std::fs::remove_dir_all(&this.directory);
            return Err(error);
        }
        Ok(this)
    }

    fn fill(&self, path: &Path) -> io::Result<()> {
        for name in &self.names {
            let from = path.join(name);
            let to = self.directory.join(name);
            let linked = is_table(name) && std::fs::hard_link(&from, &to).is_ok();
            if !linked {
                std::fs::copy(&from, &to)?;
                File::open(&to)?.sync_all()?;
            }
        }
        File::open(&self.directory)?.sync_all()
    }

    /// Makes the store's directory what it was.
    fn put_back(self, path: &Path) -> io::Result<()> {
        for name in names(path)?.iter().filter(|name| path.join(name).is_file()) {
            if !self.names.contains(name) {
                std::fs::remove_file(path.join(name))?;
            }
        }
        for name in &self.names {
            let from = self.directory.join(name);
            let to = path.join(name);
            if !(is_table(name) && to.exists()) {
                std::fs::copy(&from, &to)?;
                File::open(&to)?.sync_all()?;
            }
        }
        std::fs::remove_dir_all(&self.directory)?;
        File::open(path)?.sync_all()
    }
}

/// Deletes the files that repairs have saved: they may hold what was erased since.
pub(crate) fn remove_saved_files(path: &Path) -> Result<(), StoreError> {
    let remove = || -> io::Result<()> {
        for name in names(path)?.iter().filter(|name| name.starts_with(SAVED)) {
            std::fs::remove_dir_all(path.join(name))?;
        }
        Ok(())
    };
    remove().map_err(StoreError::listing(path))
}

#[cfg(test)]
mod tests;
