//! Destroys old versions of rows, so that overwritten content is gone from the disk.
//!
//! RocksDB keeps old versions of a row in write-ahead logs, memtables and table files until it
//! compacts them. This module forces the compaction and verifies the result: on success, every file
//! that had old versions is gone from the directory. Copies that the disk itself keeps of a deleted
//! file (flash cells, file system journals) are out of a program's reach.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use interlock_engine::ledger::{Column, end_of_prefix};
use rocksdb::properties::NUM_RUNNING_COMPACTIONS;
use rocksdb::{
    BottommostLevelCompaction, ColumnFamily, CompactOptions, DB, FlushOptions, LiveFile,
};

use crate::{ContentKeys, Store, StoreError};

mod queue;

/// How long obsolete files may take to disappear. A reader keeps the files that it reads.
const GONE_WITHIN: Duration = Duration::from_secs(120);
/// The first pause between two checks for them. It doubles, because RocksDB lists the directory each time.
const MIN_PAUSE: Duration = Duration::from_millis(20);
/// The longest such pause.
const MAX_PAUSE: Duration = Duration::from_millis(500);
/// How often a range is compacted before the purge fails.
const MAX_ATTEMPTS: usize = 3;

/// The number of files that a purge has removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Purged {
    /// Table files.
    pub tables: usize,
    /// Write-ahead logs.
    pub logs: usize,
}

impl std::ops::AddAssign for Purged {
    fn add_assign(&mut self, other: Self) {
        self.tables += other.tables;
        self.logs += other.logs;
    }
}

/// Whether the purges of a database were cancelled. Clones share the flag.
#[derive(Clone, Default)]
pub(crate) struct Cancellation(Arc<AtomicBool>);

impl Cancellation {
    pub(crate) fn cancel(&self, db: &DB) {
        // First, because a cancelled compaction reports no failure.
        self.0.store(true, Ordering::SeqCst);
        db.cancel_all_background_work(false);
    }

    fn check(&self) -> Result<(), StoreError> {
        if self.0.load(Ordering::SeqCst) {
            Err(StoreError::PurgeCancelled)
        } else {
            Ok(())
        }
    }
}

/// Which rows of a column family to purge: those whose keys begin with one of these.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Prefixes(pub(crate) BTreeSet<Vec<u8>>);

impl Prefixes {
    /// Whether one of the rows can be between two keys.
    fn meet(&self, first: &[u8], last: &[u8]) -> bool {
        (0..first.len()).any(|length| self.0.contains(&first[..length]))
            || self
                .0
                .range(first.to_vec()..)
                .next()
                .is_some_and(|key| key.as_slice() <= last)
    }

    /// Ranges that include all of the rows. A compaction rewrites whole files, so a range ends only
    /// before a file that can stay as it is: `spared` has the first keys of those.
    fn ranges(&self, spared: &BTreeSet<&[u8]>) -> Vec<(&[u8], Vec<u8>)> {
        let mut ranges: Vec<(&[u8], Vec<u8>)> = Vec::new();
        for prefix in &self.0 {
            let end = end_of_prefix(prefix);
            match ranges.last_mut() {
                Some((from, to)) if spared.range(*from..prefix.as_slice()).next().is_none() => {
                    *to = end.max(std::mem::take(to));
                }
                _ => ranges.push((prefix, end)),
            }
        }
        ranges
    }
}

impl Store {
    /// Removes the old versions of all rows that begin with these keys from memtables, write-ahead
    /// logs and table files. Waits for running backups, because they read old versions. Takes long,
    /// but hardly delays commits.
    ///
    /// # Errors
    /// [`StoreError::NotDestroyed`] or [`StoreError::Write`]; the caller must try again.
    pub fn destroy(&self, rows: &[(Column, Vec<u8>)]) -> Result<Purged, StoreError> {
        let mut by_column: BTreeMap<Column, Prefixes> = BTreeMap::new();
        for (column, key) in rows {
            by_column.entry(*column).or_default().0.insert(key.clone());
        }
        self.purge(by_column)
    }

    /// Makes running and later purges fail, until the store and the keys are opened again. Their
    /// entries stay in the queue. Call it after the last commit: it ends all flushes and compactions.
    pub fn cancel_purges(&self, keys: &ContentKeys) {
        self.cancellation.cancel(&self.db);
        keys.cancel_purges();
    }

    /// Compacts every column, which drops old versions. Takes long.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub fn compact(&self) -> Result<(), StoreError> {
        for column in Column::ALL {
            let column = self.handle(*column);
            self.db.flush_cf(column).map_err(StoreError::Write)?;
            self.db
                .compact_range_cf(column, None::<&[u8]>, None::<&[u8]>);
        }
        Ok(())
    }

    /// The bytes in a column's table files, and the number of those files.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub fn table_sizes(&self, column: Column) -> Result<(u64, usize), StoreError> {
        let files = files_of(&self.db, column.name())?;
        Ok((files.iter().map(|file| file.size as u64).sum(), files.len()))
    }

    /// Sets the size of table files and scales the levels with it, until the store is closed. For
    /// tests and benchmarks, in which a small store has to behave like a large one.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub fn set_table_size(&self, bytes: u64) -> Result<(), StoreError> {
        let set = |column: &Column| {
            // By default, the first level has four files.
            let files = [1, 4, crate::options::compaction_files(*column)];
            let [file, level, compaction] = files.map(|files| (files * bytes).to_string());
            let options = [
                ("target_file_size_base", file.as_str()),
                ("max_bytes_for_level_base", &level),
                ("max_compaction_bytes", &compaction),
            ];
            self.db.set_options_cf(self.handle(*column), &options)
        };
        Column::ALL
            .iter()
            .try_for_each(set)
            .map_err(StoreError::Write)
    }

    /// As [`Store::destroy`], for every row that can hold a statement's content.
    ///
    /// # Errors
    /// As [`Store::destroy`].
    pub fn destroy_all(&self) -> Result<Purged, StoreError> {
        let columns = Column::ALL.iter().filter(|column| column.holds_content());
        self.destroy(
            &columns
                .map(|column| (*column, Vec::new()))
                .collect::<Vec<_>>(),
        )
    }

    pub(crate) fn purge(&self, rows: BTreeMap<Column, Prefixes>) -> Result<Purged, StoreError> {
        // Not during a backup, whose snapshot keeps old versions alive.
        let _alone = self
            .snapshots
            .write()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        self.wait_for_brief_snapshots();
        crate::repair::remove_saved_files(self.db.path())?;
        let rows: Vec<Family<'_>> = rows
            .into_iter()
            .map(|(column, rows)| Family {
                name: column.name(),
                handle: self.handle(column),
                rows,
            })
            .collect();
        let purged = purge(&self.db, &self.handles(), &rows, &self.cancellation)?;
        if purged.tables > 0 {
            self.rewrite_manifest()?;
        }
        Ok(purged)
    }
}

/// Rows of one column family.
pub(crate) struct Family<'a> {
    /// Its name.
    pub(crate) name: &'static str,
    /// The family.
    pub(crate) handle: &'a ColumnFamily,
    /// The rows.
    pub(crate) rows: Prefixes,
}

/// Removes old versions of rows. `all` are the database's column families.
pub(crate) fn purge(
    db: &DB,
    all: &[&ColumnFamily],
    families: &[Family<'_>],
    cancellation: &Cancellation,
) -> Result<Purged, StoreError> {
    cancellation.check()?;
    if families.is_empty() {
        return Ok(Purged::default());
    }

    // A running compaction may still keep old versions for a backup that has just ended.
    let was_idle = matches!(db.property_int_value(NUM_RUNNING_COMPACTIONS), Ok(Some(0)));
    let logs = old_logs(db, all)?;

    let mut options = CompactOptions::default();
    // By default the lowest level, which has most rows, is not compacted. `Force` writes it twice.
    options.set_bottommost_level_compaction(if was_idle {
        BottommostLevelCompaction::ForceOptimized
    } else {
        BottommostLevelCompaction::Force
    });
    // A compaction that began before the rows were overwritten might still write old versions.
    options.set_exclusive_manual_compaction(true);

    let held = tables(db, families)?;
    for family in families {
        compact(db, family, &held, &options)?;
        cancellation.check()?;
    }

    let files = tables(db, families)?.intersection(&held).count();
    if files > 0 {
        return Err(StoreError::NotDestroyed { files });
    }
    wait_until_gone(db, held.union(&logs).cloned().collect(), cancellation)?;
    Ok(Purged {
        tables: held.len(),
        logs: logs.len(),
    })
}

/// Waits until RocksDB has deleted these obsolete files.
pub(crate) fn wait_until_gone(
    db: &DB,
    mut files: Vec<PathBuf>,
    cancellation: &Cancellation,
) -> Result<(), StoreError> {
    let deadline = Instant::now() + GONE_WITHIN;
    let mut pause = MIN_PAUSE;
    loop {
        cancellation.check()?;
        files.retain(|file| file.exists());
        if files.is_empty() {
            return Ok(());
        }
        if Instant::now() > deadline {
            return Err(StoreError::NotDestroyed { files: files.len() });
        }
        std::thread::sleep(pause);
        pause = MAX_PAUSE.min(pause * 2);
        // If a read by key was the last user of a table file, RocksDB keeps the file until the next
        // flush or compaction, which may be hours away. Enabling deletions makes it look at once.
        db.disable_file_deletions().map_err(StoreError::Write)?;
        db.enable_file_deletions().map_err(StoreError::Write)?;
    }
}

/// Compacts the rows of one family until none of its files is among `held`, or attempts run out.
fn compact(
    db: &DB,
    family: &Family<'_>,
    held: &BTreeSet<PathBuf>,
    options: &CompactOptions,
) -> Result<(), StoreError> {
    let mut rows = family.rows.clone();
    let mut files = files_of(db, family.name)?;
    for _ in 0..MAX_ATTEMPTS {
        let lowest = files.iter().map(|file| file.level).max();
        let spared = files
            .iter()
            .filter(|file| Some(file.level) == lowest)
            .map(bounds);
        let spared = spared.filter(|(first, last)| !rows.meet(first, last));
        for (from, to) in rows.ranges(&spared.map(|(first, _)| first).collect()) {
            db.compact_range_cf_opt(family.handle, Some(from), Some(to), options);
        }
        files = files_of(db, family.name)?;
        let left: Vec<_> = files
            .iter()
            .filter(|file| held.contains(&path_of(db, file)))
            .collect();
        if left.is_empty() {
            break;
        }
        // RocksDB skips a file that has no key in the range, but also reports no failure. Only
        // rewriting the file proves that it is clean.
        rows.0
            .extend(left.into_iter().map(|file| bounds(file).0.to_vec()));
    }
    Ok(())
}

/// The table files that may have versions of these rows.
fn tables(db: &DB, families: &[Family<'_>]) -> Result<BTreeSet<PathBuf>, StoreError> {
    let files = db.live_files().map_err(StoreError::Write)?;
    let holds = |file: &&LiveFile| {
        let (first, last) = bounds(file);
        let family = families
            .iter()
            .find(|family| family.name == file.column_family_name);
        family.is_some_and(|family| family.rows.meet(first, last))
    };
    Ok(files
        .iter()
        .filter(holds)
        .map(|file| path_of(db, file))
        .collect())
}

fn files_of(db: &DB, family: &str) -> Result<Vec<LiveFile>, StoreError> {
    let mut files = db.live_files().map_err(StoreError::Write)?;
    files.retain(|file| file.column_family_name == family);
    Ok(files)
}

/// A table file's first and last key.
fn bounds(file: &LiveFile) -> (&[u8], &[u8]) {
    (
        file.start_key.as_deref().unwrap_or_default(),
        file.end_key.as_deref().unwrap_or_default(),
    )
}

fn path_of(db: &DB, file: &LiveFile) -> PathBuf {
    db.path().join(file.name.trim_start_matches('/'))
}

/// Flushes the columns, and returns the write-ahead logs that this makes obsolete.
fn old_logs(db: &DB, all: &[&ColumnFamily]) -> Result<BTreeSet<PathBuf>, StoreError> {
    let logs = || logs(db.path()).map_err(StoreError::listing(db.path()));
    let mut before = logs()?;
    flush(db, all)?;
    // If the memtables were empty, no new log was started, and the latest has no rows.
    if logs()?.last() == before.last() {
        before.pop_last();
    }
    Ok(before)
}

/// Flushes the memtables of these columns, and waits for it.
pub(crate) fn flush(db: &DB, columns: &[&ColumnFamily]) -> Result<(), StoreError> {
    let mut options = FlushOptions::default();
    options.set_wait(true);
    db.flush_cfs_opt(columns, &options)
        .map_err(StoreError::Write)
}

/// The write-ahead logs in a directory, in order, because their names are numbers of one length.
pub(crate) fn logs(path: &Path) -> std::io::Result<BTreeSet<PathBuf>> {
    let mut logs = BTreeSet::new();
    for entry in std::fs::read_dir(path)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "log") {
            logs.insert(path);
        }
    }
    Ok(logs)
}

#[cfg(test)]
mod tests;
