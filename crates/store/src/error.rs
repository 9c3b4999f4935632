//! Why a store cannot be used, and what to do about it.

use std::io::ErrorKind as IoErrorKind;
use std::path::{Path, PathBuf};

use interlock_engine::ledger::LedgerError;
use interlock_record::ConsortiumId;
use rocksdb::ErrorKind;

use crate::FORMAT;

/// What to do about a damaged file.
const DAMAGED: &str = "`interlock store check` says what can be done";

/// Whether the disk was full. RocksDB's interface for C only has the message.
fn is_full(error: &rocksdb::Error) -> bool {
    error.kind() == ErrorKind::IOError && error.as_ref().contains("No space left on device")
}

/// Whether this user may not use a file. As above.
fn is_forbidden(error: &rocksdb::Error) -> bool {
    error.kind() == ErrorKind::IOError && error.as_ref().contains("Permission denied")
}

/// What to do, where RocksDB only says what is wrong.
fn advice(error: &rocksdb::Error) -> String {
    match error.kind() {
        ErrorKind::IOError if is_full(error) => ": make room on the disk".to_owned(),
        ErrorKind::Corruption | ErrorKind::InvalidArgument | ErrorKind::NotFound => {
            format!(": {DAMAGED}")
        }
        _ => String::new(),
    }
}

/// Why a store cannot be opened or written.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// Another process has it open, the disk failed, or a file is damaged. Nothing has changed.
    #[error("cannot open the store at {path}: {source}{}", advice(source))]
    Open {
        /// Where.
        path: PathBuf,
        /// Why.
        source: rocksdb::Error,
    },
    /// A newer program wrote it. Nothing has changed.
    #[error(
        "the store at {path} has format {found}; this program knows formats up to {FORMAT}: use a newer one"
    )]
    NewerFormat {
        /// Where.
        path: PathBuf,
        /// Its format.
        found: u32,
    },
    /// A program from before the first release wrote it. Nothing has changed.
    #[error(
        "the store at {path} has format {found}, which was in no release and cannot be read: begin with an empty data directory"
    )]
    OlderFormat {
        /// Where.
        path: PathBuf,
        /// Its format.
        found: u32,
    },
    /// One of the store's files is damaged. Nothing has changed.
    #[error("{file} is damaged: {cause}: {DAMAGED}")]
    DamagedFile {
        /// Which.
        file: PathBuf,
        /// What is wrong with it.
        cause: String,
    },
    /// A file of the content keys is damaged. Nothing has changed.
    #[error(
        "{file} is damaged: {cause}: put your copy of the content keys in the place of this directory. If there is none, move the directory away: the node makes new keys, and backups made until then come back without contents"
    )]
    DamagedContentKeys {
        /// Which.
        file: PathBuf,
        /// What is wrong with it.
        cause: String,
    },
    /// A damaged file cannot be repaired. Nothing has changed.
    #[error(
        "{file} is damaged: {cause}: it cannot be repaired: restore a backup, or begin with an empty data directory and get the records from the other members"
    )]
    Irreparable {
        /// Which.
        file: PathBuf,
        /// What is wrong with it.
        cause: String,
    },
    /// A node has the store open. Nothing has changed.
    #[error("a node uses the store at {path}: stop it first")]
    InUse {
        /// Where.
        path: PathBuf,
    },
    /// Another user's node could not read the repaired files. Nothing has changed.
    #[error("{path} belongs to another user: run this as the user that the node runs as")]
    OtherOwner {
        /// The store's directory.
        path: PathBuf,
    },
    /// The files there are not a store, or are damaged. Nothing has changed.
    #[error("the store at {path} is damaged: {what}")]
    Damaged {
        /// Where.
        path: PathBuf,
        /// What is wrong.
        what: &'static str,
    },
    /// The store belongs to another consortium. Nothing has changed.
    #[error(
        "the store belongs to consortium {found}, but the charter to {expected}: each needs a data directory of its own"
    )]
    OtherConsortium {
        /// The consortium that it belongs to.
        found: ConsortiumId,
        /// The consortium that was expected.
        expected: ConsortiumId,
    },
    /// The changes could not be written; none of them is there.
    #[error("cannot write to the store: {0}")]
    Write(#[source] rocksdb::Error),
    /// A directory cannot be made or read.
    #[error("cannot use the directory {path}: {source}")]
    List {
        /// Where.
        path: PathBuf,
        /// Why.
        source: std::io::Error,
    },
    /// A directory with secrets is readable by others than its owner.
    #[error(
        "{path}: expected a directory that only its owner may look into, its mode is {mode:03o}: run chmod 700"
    )]
    NotPrivate {
        /// Where.
        path: PathBuf,
        /// Its mode.
        mode: u32,
    },
    /// Rows that were overwritten are still on the disk, in this many files.
    #[error("overwritten data remains in {files} files of the store: the purge must be repeated")]
    NotDestroyed {
        /// How many files.
        files: usize,
    },
    /// The store is being closed.
    #[error("the purge was cancelled: it is repeated after the next start")]
    PurgeCancelled,
    /// A row cannot be read.
    #[error(transparent)]
    Unreadable(#[from] LedgerError),
    /// The system has no random bytes to give.
    #[error("cannot get random bytes: {0}")]
    NoRandomness(#[source] std::io::Error),
}

impl StoreError {
    /// Makes [`Self::Open`] of an error of the database at `path`.
    pub(crate) fn opening(path: &Path) -> impl Fn(rocksdb::Error) -> Self + Copy {
        |source| Self::Open {
            path: path.to_owned(),
            source,
        }
    }

    /// Makes [`Self::List`] of an error in the directory `path`.
    pub(crate) fn listing(path: &Path) -> impl Fn(std::io::Error) -> Self + Copy {
        |source| Self::List {
            path: path.to_owned(),
            source,
        }
    }

    pub(crate) fn damaged(path: &Path, what: &'static str) -> Self {
        Self::Damaged {
            path: path.to_owned(),
            what,
        }
    }

    /// Whether the disk was full. The store can be read all the same, and takes writes again some
    /// seconds after there is room.
    pub fn is_disk_full(&self) -> bool {
        matches!(self, Self::Write(source) | Self::Open { source, .. } if is_full(source))
    }

    /// Whether another try finds the same, until somebody has done something about it.
    pub fn is_lasting(&self) -> bool {
        match self {
            Self::Open { source, .. } => self.is_damage() || is_forbidden(source),
            Self::List { source, .. } => source.kind() == IoErrorKind::PermissionDenied,
            Self::Write(source) => is_forbidden(source),
            Self::InUse { .. }
            | Self::NotDestroyed { .. }
            | Self::PurgeCancelled
            | Self::NoRandomness(_) => false,
            _ => true,
        }
    }

    /// Whether a file of the store is damaged.
    pub fn is_damage(&self) -> bool {
        match self {
            Self::Open { source, .. } => {
                !matches!(source.kind(), ErrorKind::IOError | ErrorKind::Busy)
            }
            Self::DamagedFile { .. } | Self::Damaged { .. } | Self::Unreadable(_) => true,
            _ => false,
        }
    }
}
