//! Commits steps to RocksDB on a thread of its own, while the writer takes the next step on top of
//! the changes that are not on disk yet.
//!
//! What follows from a step runs only once it is on disk, in the order of the steps. When a commit
//! fails, nothing later is written and nothing of it has left the node.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use interlock_engine::ledger::{Changes, Layers, Ledger};
use interlock_node_transport::system::threads;
use interlock_store::{Store, StoreError};
use interlock_types::claims::SignedHead;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;

use super::meters::WriterMeters;
use crate::custody::last_commit::LastCommitFile;
use crate::custody::last_signed::LastSigned;
use crate::writer::Progress;

/// How many steps may be uncommitted when the next one is taken.
pub const MAX_UNCOMMITTED: usize = 1;
/// How often a commit is tried on a full disk.
const TRY_EVERY: Duration = Duration::from_millis(500);

/// The thread that commits has ended; [`CommitThreadResult`] has the reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the node has stopped writing")]
pub struct WriterStopped;

/// Where steps are committed. `T` is what follows from a step.
pub trait Disk<T>: Send + 'static {
    /// Writes a step's changes, all or none, and the head that was signed in it. Everything is on
    /// disk when this returns.
    ///
    /// # Errors
    /// When it is not. Nothing is written after that.
    fn commit(
        &mut self,
        changes: &Changes,
        signed: Option<SignedHead>,
        after: &T,
    ) -> impl Future<Output = Result<()>> + Send;

    /// How many steps may be uncommitted when the next one is taken: at most [`MAX_UNCOMMITTED`].
    fn max_uncommitted(&self) -> usize {
        MAX_UNCOMMITTED
    }
}

/// A node's disk: the store, and what is remembered outside of it.
pub struct StoreDisk {
    /// The store.
    pub store: Store,
    /// The record that was signed last.
    pub last_signed: LastSigned,
    /// What the store had after its last commit.
    pub last_commit: LastCommitFile,
    /// Measures the commits.
    pub meters: WriterMeters,
    /// Tells a watchdog that the node is making progress.
    pub progress: Progress,
    /// Tells when to give up on a full disk.
    pub shutdown: CancellationToken,
}

impl StoreDisk {
    /// Commits changes to the store. While the disk is full it tries again: look-ups need no room,
    /// so the node must not end.
    fn commit_when_there_is_room(&self, changes: &Changes) -> Result<(), StoreError> {
        let mut is_waiting = false;
        loop {
            match self.store.commit(changes) {
                Err(error) if error.is_disk_full() && !self.shutdown.is_cancelled() => {
                    if !is_waiting {
                        tracing::error!(%error, "nothing is written until there is room on the disk");
                    }
                    is_waiting = true;
                    self.progress.note();
                    std::thread::sleep(TRY_EVERY);
                }
                done => return done,
            }
        }
    }
}

impl<T: Sync> Disk<T> for StoreDisk {
    async fn commit(&mut self, changes: &Changes, signed: Option<SignedHead>, _: &T) -> Result<()> {
        self.progress.note();
        if !changes.is_empty() {
            let begun = Instant::now();
            self.commit_when_there_is_room(changes)?;
            self.meters.committed(begun.elapsed());
            self.last_commit.note(&self.store, changes);
        }
        if let Some(signed) = signed {
            // Before the signature leaves the node: it shows later whether the store is an older
            // copy.
            self.last_signed.remember(signed)?;
        }
        Ok(())
    }

    fn max_uncommitted(&self) -> usize {
        // A signer that remembers its last record signs only that record's successor, so the record must
        // be on disk first.
        if self.last_signed.signer_remembers() {
            0
        } else {
            MAX_UNCOMMITTED
        }
    }
}

/// A step that is not on disk yet, and what follows from it.
struct Uncommitted<T> {
    changes: Arc<Changes>,
    signed: Option<SignedHead>,
    after: T,
}

/// The result of the thread that commits: `Ok` once every step is on disk.
pub type CommitThreadResult = oneshot::Receiver<Result<()>>;

/// The writer's end: hands steps to the thread that commits.
pub struct CommitPipeline<L, T> {
    ledger: Layers<L>,
    steps: mpsc::Sender<Uncommitted<T>>,
    committed: mpsc::Receiver<()>,
    max_uncommitted: usize,
}

/// Starts the thread that commits. It ends when its [`CommitPipeline`] is dropped, or with an error
/// when the disk fails. `ledger` reads what is on disk; `after_commit` runs for each step once that
/// step is on disk.
///
/// # Errors
/// When the thread cannot be started.
pub fn spawn<L: Ledger, T: Send + 'static>(
    ledger: L,
    disk: impl Disk<T>,
    after_commit: impl FnMut(T) + Send + 'static,
) -> std::io::Result<(CommitPipeline<L, T>, CommitThreadResult)> {
    let (steps, uncommitted) = mpsc::channel(MAX_UNCOMMITTED);
    let (on_disk, committed) = mpsc::channel(MAX_UNCOMMITTED + 1);
    let max_uncommitted = disk.max_uncommitted();
    let commits = commit_steps(disk, uncommitted, on_disk, after_commit);
    let end = threads::spawn_thread("disk", commits)?;
    Ok((
        CommitPipeline {
            ledger: Layers::new(ledger),
            steps,
            committed,
            max_uncommitted,
        },
        end,
    ))
}

async fn commit_steps<T>(
    mut disk: impl Disk<T>,
    mut steps: mpsc::Receiver<Uncommitted<T>>,
    on_disk: mpsc::Sender<()>,
    mut after_commit: impl FnMut(T),
) -> Result<()> {
    while let Some(Uncommitted {
        changes,
        signed,
        after,
    }) = steps.recv().await
    {
        disk.commit(&changes, signed, &after).await?;
        // First, since the next step may wait for it. The channel has room for every uncommitted
        // step, and is closed where the writer has ended.
        let _ = on_disk.try_send(());
        after_commit(after);
    }
    Ok(())
}

impl<L: Ledger, T> CommitPipeline<L, T> {
    /// Waits until the next step may be taken.
    ///
    /// # Errors
    /// [`WriterStopped`].
    pub async fn ready(&mut self) -> Result<(), WriterStopped> {
        while self.committed.try_recv().is_ok() {
            self.ledger.committed();
        }
        while self.ledger.uncommitted() > self.max_uncommitted {
            self.committed.recv().await.ok_or(WriterStopped)?;
            self.ledger.committed();
        }
        Ok(())
    }

    /// The ledger for the next step: the disk, and the uncommitted changes on top.
    pub const fn ledger(&self) -> &Layers<L> {
        &self.ledger
    }

    /// Hands a step to the thread that commits.
    ///
    /// # Errors
    /// [`WriterStopped`].
    pub async fn commit(
        &mut self,
        changes: Arc<Changes>,
        signed: Option<SignedHead>,
        after: T,
    ) -> Result<(), WriterStopped> {
        self.ledger.push(changes.clone());
        self.steps
            .send(Uncommitted {
                changes,
                signed,
                after,
            })
            .await
            .map_err(|_| WriterStopped)
    }
}

#[cfg(test)]
mod tests;
