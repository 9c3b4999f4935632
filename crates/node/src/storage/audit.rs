//! Replays a node's log into a temporary ledger in its data directory, and compares the two.

use std::io;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use interlock_engine::ledger::{Column, Ledger, LedgerError, Result, Row, RowChange};
use interlock_engine::proof::{Recomputed, Scratch, recompute};
use interlock_node_transport::system::clock::{now, random};
use interlock_record::{ConsortiumId, Time};
use interlock_rules::charter::Charter;
use interlock_store::{ScratchLedger, Store, StoreError};
use tokio_util::sync::CancellationToken;

use crate::readiness::disk_space::{DiskSpace, DiskState};

/// A replay stops when less than this many times the node's reserve is free, so that it never makes
/// the node refuse writes.
const RESERVES_LEFT_FREE: u64 = 2;

/// Why a replay ended without a result. Its temporary files are removed, and the store is unchanged.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// The disk is nearly full.
    #[error(
        "not enough disk space in {0}: the replay needs a temporary copy of the store there. Free some space and run it again"
    )]
    DiskFull(PathBuf),
    /// The temporary ledger cannot be created or written.
    #[error("cannot write the replay's temporary files: {0}")]
    Scratch(Box<dyn std::error::Error + Send + Sync>),
    /// The caller no longer waits for the result.
    #[error("the replay was cancelled")]
    Cancelled,
    /// A row cannot be read.
    #[error(transparent)]
    Unreadable(LedgerError),
}

/// Recomputes the decision on every subject from the log of the stopped node in `data`, and compares
/// it with the stored one.
///
/// # Errors
/// When there is no store, a node has it open, or it is another consortium's; and [`ReplayError`].
pub fn replay(
    data: &Path,
    first: Charter,
    cancel: &CancellationToken,
) -> anyhow::Result<Recomputed> {
    // Opening a store that does not exist creates one.
    ensure!(
        data.join("CURRENT").is_file(),
        "{}: expected the data directory of a node, found no store in it",
        data.display()
    );
    let store = Store::open(data, random()?)?;
    store.bind(ConsortiumId(first.id().0))?;
    let replayed = replay_store(&store, first, now(), cancel);
    replayed.with_context(|| format!("cannot replay {}", data.display()))
}

/// As [`replay`], on an open store, which can have one replay at a time.
///
/// # Errors
/// As [`replay`].
pub fn replay_store(
    store: &Store,
    first: Charter,
    now: Time,
    cancel: &CancellationToken,
) -> Result<Recomputed, ReplayError> {
    let path = store.path();
    let ledger = ScratchLedger::create(store).map_err(|error| unwritable(path, error))?;
    let space = |path: &Path| DiskSpace::read(path, DiskState::Enough);
    let mut scratch = GuardedScratch {
        ledger,
        path,
        cancel,
        space,
    };
    recompute(store, &mut scratch, first, now).map_err(ReplayError::from)
}

/// A scratch ledger that fails once the replay is cancelled or the disk is nearly full.
struct GuardedScratch<'a> {
    ledger: ScratchLedger,
    path: &'a Path,
    cancel: &'a CancellationToken,
    space: fn(&Path) -> io::Result<DiskSpace>,
}

impl GuardedScratch<'_> {
    fn check_cancelled(&self) -> Result<(), ReplayError> {
        if self.cancel.is_cancelled() {
            Err(ReplayError::Cancelled)
        } else {
            Ok(())
        }
    }

    fn check_space(&self) -> Result<(), ReplayError> {
        let space = (self.space)(self.path).map_err(|error| ReplayError::Scratch(error.into()))?;
        if space.free < RESERVES_LEFT_FREE * DiskSpace::reserve(space.total) {
            return Err(ReplayError::DiskFull(self.path.to_owned()));
        }
        Ok(())
    }
}

impl Ledger for GuardedScratch<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.ledger.get(column, key)
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        // The comparison at the end only reads.
        self.check_cancelled()?;
        self.ledger.range(column, from, to, most)
    }
}

impl Scratch for GuardedScratch<'_> {
    fn write(&mut self, rows: &mut dyn Iterator<Item = RowChange<'_>>) -> Result<()> {
        self.check_cancelled()?;
        self.check_space()?;
        Ok(self
            .ledger
            .write(rows)
            .map_err(|error| unwritable(self.path, error))?)
    }
}

fn unwritable(path: &Path, error: StoreError) -> ReplayError {
    if error.is_disk_full() {
        ReplayError::DiskFull(path.to_owned())
    } else {
        ReplayError::Scratch(error.into())
    }
}

// The engine knows only `LedgerError`, so a `ReplayError` passes through it inside one.
impl From<ReplayError> for LedgerError {
    fn from(error: ReplayError) -> Self {
        match error {
            ReplayError::Unreadable(fault) => fault,
            error => Self::Storage(Box::new(error)),
        }
    }
}

impl From<LedgerError> for ReplayError {
    fn from(fault: LedgerError) -> Self {
        let LedgerError::Storage(cause) = fault else {
            return Self::Unreadable(fault);
        };
        cause
            .downcast()
            .map_or_else(|it| Self::Unreadable(LedgerError::Storage(it)), |it| *it)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use crate::readiness::disk_space::RESERVED_BYTES;

    #[expect(clippy::unnecessary_wraps, reason = "it stands in for a system call")]
    fn disk<const FREE: u64>(_: &Path) -> io::Result<DiskSpace> {
        Ok(DiskSpace {
            free: FREE,
            total: 1_000 * RESERVED_BYTES,
            state: DiskState::Low,
        })
    }

    #[test]
    fn a_replay_stops_before_the_disk_is_full_and_when_it_is_cancelled() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(directory.path(), [1; 8]).unwrap();
        let cancel = CancellationToken::new();
        let mut scratch = GuardedScratch {
            ledger: ScratchLedger::create(&store).unwrap(),
            path: store.path(),
            cancel: &cancel,
            space: disk::<{ 2 * RESERVED_BYTES }>,
        };
        let write = |scratch: &mut GuardedScratch<'_>| {
            scratch
                .write(&mut std::iter::empty())
                .map_err(ReplayError::from)
        };
        write(&mut scratch).unwrap();
        scratch.space = disk::<{ 2 * RESERVED_BYTES - 1 }>;
        assert!(matches!(write(&mut scratch), Err(ReplayError::DiskFull(_))));
        cancel.cancel();
        assert!(matches!(write(&mut scratch), Err(ReplayError::Cancelled)));
        let read = scratch.all(Column::Log).map_err(ReplayError::from);
        assert!(matches!(read, Err(ReplayError::Cancelled)));
    }
}
