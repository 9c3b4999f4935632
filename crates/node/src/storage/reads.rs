//! Reads the store on blocking threads, and limits how many do so at once.

use std::any::Any;

use interlock_engine::ledger::{LedgerError, Result};
use interlock_node_transport::system::threads::run_blocking;
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::Status;

use crate::writer::WriterGone;

/// How many calls read the store at once. Each does so on a thread, which keeps about a MiB of
/// memory for itself.
pub static CALLS: Semaphore = Semaphore::const_new(32);
/// The same for streams, of which there may be hundreds that all wait for the next journal entry.
pub static STREAMS: Semaphore = Semaphore::const_new(4);

/// A read of the store with its types hidden. Tokio's task code is compiled once for each type of closure
/// and result, and there are about 150 different reads.
pub struct BoxedRead(Box<dyn FnOnce() -> Result<BoxedValue> + Send>);

/// The result of a [`BoxedRead`].
pub struct BoxedValue(Box<dyn Any + Send>);

impl BoxedRead {
    /// Erases the types of a read.
    pub fn new<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Self {
        Self(Box::new(move || Ok(BoxedValue(Box::new(work()?)))))
    }

    /// Blocks.
    ///
    /// # Errors
    /// If the read fails.
    pub fn run(self) -> Result<BoxedValue> {
        (self.0)()
    }
}

impl BoxedValue {
    /// # Panics
    /// If `T` is not the type that the read has returned.
    pub fn unbox<T: 'static>(self) -> T {
        *self.0.downcast().expect("the value has its read's type")
    }
}

/// Reads the store for a stream or a background task. Calls do not wait for these reads.
///
/// # Errors
/// If the read fails, or the node is shutting down.
pub async fn read_for_stream<T: Send + 'static>(
    work: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T, Status> {
    let value = read_boxed_for_stream(BoxedRead::new(work)).await?;
    Ok(value.unbox())
}

async fn read_boxed_for_stream(read: BoxedRead) -> Result<BoxedValue, Status> {
    read_store_in(turn(&STREAMS).await, move || read.run()).await
}

/// Waits for a permit to read the store.
///
/// # Panics
/// If `readers` is closed.
pub async fn turn(readers: &'static Semaphore) -> SemaphorePermit<'static> {
    readers.acquire().await.expect("it is never closed")
}

/// Reads the store, in the turn of a caller who may go away before the thread is done.
/// It is compiled again for each `work`, so a generic caller should pass a [`BoxedRead`] through it.
///
/// # Errors
/// If the read fails, or the node is shutting down.
pub async fn read_store_in<T: Send + 'static>(
    turn: SemaphorePermit<'static>,
    work: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T, Status> {
    let read = move || {
        let _turn = turn;
        work()
    };
    match run_blocking(read).await {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(error @ LedgerError::JournalTrimmed { .. })) => {
            Err(refusal(ErrorReason::JournalCut, error))
        }
        Ok(Err(error)) => {
            tracing::error!(%error, "cannot read the store");
            Err(refusal(
                ErrorReason::StoreFailed,
                "the store cannot be read, see the node's log",
            ))
        }
        Err(_) => Err(shutting_down()),
    }
}

/// The error for a call that the node's shutdown has interrupted.
pub fn shutting_down() -> Status {
    refusal(ErrorReason::ShuttingDown, WriterGone)
}

impl From<WriterGone> for Status {
    fn from(_: WriterGone) -> Self {
        shutting_down()
    }
}
