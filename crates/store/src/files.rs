//! The files of a store, as RocksDB finds them when it opens it, and what is wrong with them.
//!
//! `CURRENT` names the `MANIFEST`, which lists the table files. What is in no table file yet is in
//! the write-ahead logs. RocksDB makes a new store where `CURRENT` is missing, and passes over much
//! damage in silence: so these files are checked before it reads them.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use rocksdb::{DB, DBRecoveryMode};

use crate::StoreError;
use crate::log_file::{Content, Ending, LogFile};
use crate::purge::logs;

/// The file that names the `MANIFEST`.
pub(crate) const CURRENT: &str = "CURRENT";
/// How the name of a `MANIFEST` begins; a number follows.
const MANIFEST: &str = "MANIFEST-";
/// The ending of table files.
const TABLE: &str = "sst";

/// A file that is damaged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Damage {
    pub file: PathBuf,
    /// What is wrong with it.
    pub cause: String,
    pub repair: Repair,
}

/// What would make a damaged file readable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Repair {
    /// `CURRENT` has to name this `MANIFEST`.
    Name(String),
    /// The file has to end at this byte.
    Cut(u64),
    /// As `Cut`, and later logs have to go: their commits build on the ones that cannot be read.
    CutLogs(u64),
    /// Nothing.
    Impossible,
}

impl From<Damage> for StoreError {
    fn from(Damage { file, cause, .. }: Damage) -> Self {
        Self::DamagedFile { file, cause }
    }
}

/// Finds the first damaged file of a store, in the order in which RocksDB reads them. There is none
/// where there is no store yet. The contents of table files are not checked.
pub(crate) fn find_damage(path: &Path) -> Result<Option<Damage>, StoreError> {
    let find = || {
        let logs = logs(path)?;
        let manifest = match read_current(path, &logs)? {
            Current::None => return Ok(None),
            Current::Damaged(damage) => return Ok(Some(damage)),
            Current::Names(manifest) => manifest,
        };
        if let Some(damage) = manifest_damage(manifest)? {
            return Ok(Some(damage));
        }
        match log_damage(logs)? {
            Some(damage) if !has_every_commit(path) => Ok(Some(damage)),
            _ => Ok(None),
        }
    };
    find().map_err(StoreError::listing(path))
}

enum Current {
    /// There is no store yet.
    None,
    Names(PathBuf),
    Damaged(Damage),
}

fn read_current(path: &Path, logs: &BTreeSet<PathBuf>) -> io::Result<Current> {
    let file = path.join(CURRENT);
    let cause = match std::fs::read(&file) {
        Ok(text) => {
            let name = std::str::from_utf8(&text)
                .ok()
                .and_then(|text| text.strip_suffix('\n'));
            match name.filter(|name| is_manifest(name)) {
                Some(name) if path.join(name).is_file() => {
                    return Ok(Current::Names(path.join(name)));
                }
                Some(name) => format!("it names {name}, which is missing"),
                None => "it names no MANIFEST".to_owned(),
            }
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let has_tables = names(path)?.iter().any(|name| is_table(name));
            if logs.is_empty() && !has_tables {
                return Ok(Current::None);
            }
            "it is missing, and other files of a store are there".to_owned()
        }
        Err(error) => return Err(error),
    };

    let manifests = names(path)?.into_iter().filter(|name| is_manifest(name));
    // Their numbers may have different lengths.
    let newest = manifests.max_by_key(|name| (name.len(), name.clone()));
    let repair = newest.map_or(Repair::Impossible, Repair::Name);
    Ok(Current::Damaged(Damage {
        file,
        cause,
        repair,
    }))
}

pub(crate) fn is_manifest(name: &str) -> bool {
    let number = name.strip_prefix(MANIFEST).unwrap_or_default();
    !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())
}

pub(crate) fn is_table(name: &str) -> bool {
    Path::new(name)
        .extension()
        .is_some_and(|extension| extension == TABLE)
}

/// The names of all files that have a name in UTF-8: RocksDB's all do.
pub(crate) fn names(path: &Path) -> io::Result<Vec<String>> {
    let entries = std::fs::read_dir(path)?;
    let names = entries.map(|entry| Ok(entry?.file_name().into_string().ok()));
    names.filter_map(io::Result::transpose).collect()
}

/// A `MANIFEST` may end in the middle of a record: nothing was done yet that depends on it.
fn manifest_damage(file: PathBuf) -> io::Result<Option<Damage>> {
    let found = LogFile::read(&file, Content::FileLists)?;
    let cause = match found.ending {
        Ending::Whole | Ending::Cut => return Ok(None),
        Ending::Zeros => format!("zeros stand from byte {} on to its end", found.whole),
        Ending::Unreadable => format!("its end cannot be read, from byte {} on", found.whole),
        Ending::Damaged => format!("a record cannot be read, from byte {} on", found.whole),
    };
    Ok(Some(Damage {
        file,
        cause,
        repair: Repair::Cut(found.whole),
    }))
}

/// The last log may end in anything: that is the commit during which the machine stopped. So may an
/// earlier one, if the next log goes on after the last commit that can be read: then the store was
/// opened before, and the machine stopped again.
fn log_damage(logs: BTreeSet<PathBuf>) -> io::Result<Option<Damage>> {
    let mut last_row = None;
    let mut unfinished: Option<(PathBuf, LogFile)> = None;
    for file in logs {
        let found = match LogFile::read(&file, Content::Batches) {
            Ok(found) => found,
            // Another process has the store open. RocksDB will say so.
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            Err(error) => return Err(error),
        };
        if let Some((first, last)) = found.rows {
            if let Some((file, found)) = unfinished.take()
                && last_row.is_some_and(|last| first > last + 1)
            {
                return Ok(Some(lost_commits(file, &found)));
            }
            last_row = Some(last);
        }
        match found.ending {
            Ending::Whole => {}
            Ending::Damaged => return Ok(Some(lost_commits(file, &found))),
            Ending::Cut | Ending::Zeros | Ending::Unreadable => unfinished = Some((file, found)),
        }
    }
    Ok(None)
}

/// Whether RocksDB finds every commit that is in no table file yet. Then the damaged log is one that
/// it no longer reads, and deletes at the next start.
fn has_every_commit(path: &Path) -> bool {
    let mut options = crate::database_options();
    options.create_if_missing(false);
    options.set_wal_recovery_mode(DBRecoveryMode::AbsoluteConsistency);
    let columns = DB::list_cf(&options, path);
    columns
        .and_then(|names| DB::open_cf_for_read_only(&options, path, names, false))
        .is_ok()
}

fn lost_commits(file: PathBuf, found: &LogFile) -> Damage {
    let cause = format!(
        "a commit cannot be read, from byte {} on, and later ones follow",
        found.whole
    );
    Damage {
        file,
        cause,
        repair: Repair::CutLogs(found.whole),
    }
}
