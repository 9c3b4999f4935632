//! How much room there is on the disk that holds the store.
//!
//! A commit that finds no room ends the node. So the node stops taking new flags, and records of
//! other members, while there is still room for everything else that it writes: decisions that fall
//! due, people's acts, and what the database rewrites by itself. Records that it did not take are
//! pulled once there is room again.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use interlock_node_transport::system::threads::run_blocking;
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::Result;

/// From this use of the disk on, in percent, the node warns.
pub const WARN_FROM_PERCENT: u64 = 90;
/// The node keeps so much free on a large disk: more than its write-ahead logs, and the tables that
/// are written from them.
pub const RESERVED_BYTES: u64 = 1024 * 1024 * 1024;
/// The node keeps so much of a small disk free, in percent.
pub const RESERVED_PERCENT: u64 = 5;
/// Once the disk was full, so much more than the reserve must be free, in percent of the reserve.
/// Otherwise the node would go back and forth.
const MORE_THAN_RESERVED_PERCENT: u64 = 25;
/// How often the node looks.
const CHECK_EVERY: Duration = Duration::from_secs(1);

/// What the node does about the room that is left.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskState {
    /// There is enough.
    Enough,
    /// The node warns.
    Low,
    /// The node takes no flags, and no records of other members.
    Full,
}

impl DiskState {
    /// A stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Enough => "ENOUGH",
            Self::Low => "LOW",
            Self::Full => "FULL",
        }
    }
}

/// The room on a disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DiskSpace {
    /// What this process may still use, in bytes.
    pub free: u64,
    /// The size of the disk, in bytes.
    pub total: u64,
    /// What the node does about it.
    pub state: DiskState,
}

impl DiskSpace {
    /// Asks the system.
    ///
    /// # Errors
    /// When it does not say.
    pub fn read(path: &Path, before: DiskState) -> io::Result<Self> {
        let found = rustix::fs::statvfs(path)?;
        let bytes = |blocks: u64| blocks.saturating_mul(found.f_frsize);
        Ok(Self::new(
            bytes(found.f_bavail),
            bytes(found.f_blocks),
            before,
        ))
    }

    /// How many bytes the node keeps free on a disk of this size.
    pub(crate) fn reserve(total: u64) -> u64 {
        (total / 100 * RESERVED_PERCENT).min(RESERVED_BYTES)
    }

    fn new(free: u64, total: u64, before: DiskState) -> Self {
        let reserved = Self::reserve(total);
        let more = if before == DiskState::Full {
            reserved / 100 * MORE_THAN_RESERVED_PERCENT
        } else {
            0
        };
        let state = if free < reserved + more {
            DiskState::Full
        } else if free < total / 100 * (100 - WARN_FROM_PERCENT) {
            DiskState::Low
        } else {
            DiskState::Enough
        };
        Self { free, total, state }
    }
}

/// Tells how much room there is. Cheap to clone.
#[derive(Debug, Clone)]
pub struct DiskWatch(watch::Receiver<DiskSpace>);

impl DiskWatch {
    /// Looks at the disk that holds `path`, and returns the task that looks again and again until
    /// the node shuts down.
    ///
    /// # Errors
    /// When the system does not say how much room there is.
    pub fn begin(
        path: &Path,
        shutdown: &CancellationToken,
    ) -> io::Result<(Self, impl Future<Output = ()> + Send + use<>)> {
        let space = DiskSpace::read(path, DiskState::Enough)?;
        if space.state != DiskState::Enough {
            log(space);
        }
        let (sender, receiver) = watch::channel(space);
        Ok((
            Self(receiver),
            look_forever(path.to_owned(), sender, shutdown.clone()),
        ))
    }

    /// How much room there was when the node last looked.
    pub fn now(&self) -> DiskSpace {
        *self.0.borrow()
    }

    /// Whether the node takes no flags and no records of other members.
    pub fn is_full(&self) -> bool {
        self.now().state == DiskState::Full
    }

    /// Waits while the disk is full.
    pub async fn has_room(&self) {
        // An error means that nobody looks any more: the node shuts down.
        let _ = self
            .0
            .clone()
            .wait_for(|space| space.state != DiskState::Full)
            .await;
    }

    /// Refuses a write of the platform while the disk is full.
    ///
    /// # Errors
    /// If the disk is full.
    pub fn check(&self) -> Result<()> {
        let DiskSpace { free, total, state } = self.now();
        if state != DiskState::Full {
            return Ok(());
        }
        let why = format!(
            "the node's disk is full ({free} of {total} bytes are free): retry once there is room"
        );
        Err(refusal(ErrorReason::DiskFull, why))
    }
}

async fn look_forever(
    path: PathBuf,
    sender: watch::Sender<DiskSpace>,
    shutdown: CancellationToken,
) {
    loop {
        tokio::select! {
            () = tokio::time::sleep(CHECK_EVERY) => {}
            () = shutdown.cancelled() => return,
        }
        let path = path.clone();
        let before = sender.borrow().state;
        // A disk that does not answer shows elsewhere.
        let Ok(Ok(space)) = run_blocking(move || DiskSpace::read(&path, before)).await else {
            continue;
        };
        if space.state != before {
            log(space);
        }
        sender.send_replace(space);
    }
}

fn log(DiskSpace { free, total, state }: DiskSpace) {
    match state {
        DiskState::Enough => tracing::info!(free, total, "there is room on the disk"),
        DiskState::Low => tracing::warn!(free, total, "the disk is nearly full: make room"),
        DiskState::Full => tracing::error!(
            free,
            total,
            "the disk is full: the node takes no flags and no records of other members until there is room"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: u64 = 1024 * 1024 * 1024;

    #[test]
    fn the_node_warns_first_and_keeps_a_reserve() {
        use DiskState::{Enough, Full, Low};
        let state = |free, total, before| DiskSpace::new(free, total, before).state;
        assert_eq!(state(200 * GIB, 1_000 * GIB, Enough), Enough);
        assert_eq!(state(99 * GIB, 1_000 * GIB, Enough), Low);
        assert_eq!(
            state(GIB, 1_000 * GIB, Low),
            Low,
            "a large disk has a fixed reserve"
        );
        assert_eq!(state(GIB - 1, 1_000 * GIB, Low), Full);
        assert_eq!(
            state(GIB, 1_000 * GIB, Full),
            Full,
            "it does not go back and forth"
        );
        assert_eq!(state(GIB + GIB / 4, 1_000 * GIB, Full), Low);
        assert_eq!(
            state(GIB / 2, 8 * GIB, Enough),
            Low,
            "a small disk has a smaller one"
        );
        assert_eq!(state(GIB / 4, 8 * GIB, Enough), Full);
    }
}
