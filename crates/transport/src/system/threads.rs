//! Where blocking work runs.
//!
//! A node runs on several threads, and blocking work gets one of its own. On a single-threaded
//! runtime, as a simulation has, it runs in place: virtual time stands still meanwhile, and the
//! order of events is the same in every run.

use std::future::poll_fn;
use std::io;
use std::pin::Pin;

use tokio::runtime::{Builder, Handle, RuntimeFlavor};
use tokio::sync::{Semaphore, oneshot};
use tokio::task::{JoinError, block_in_place};
use tokio_util::sync::CancellationToken;

/// The most items of a request that are processed on an async worker. Each takes some microseconds.
const MAX_INLINE_ITEMS: usize = 32;
/// How many requests may have a thread of their own at once. More would only compete for the cores.
static BATCH_THREADS: Semaphore = Semaphore::const_new(4);

/// Runs a request with this many items. While a large one computes, its worker's other tasks and
/// sockets move to another thread, so that look-ups do not wait for it.
pub fn run_batch<F: Future>(
    items: usize,
    mut request: Pin<&mut F>,
) -> impl Future<Output = F::Output> {
    let is_large = items > MAX_INLINE_ITEMS && !is_single();
    poll_fn(
        move |cx| match is_large.then(|| BATCH_THREADS.try_acquire()) {
            Some(Ok(_thread)) => block_in_place(|| request.as_mut().poll(cx)),
            _ => request.as_mut().poll(cx),
        },
    )
}

/// Runs blocking work off the async tasks.
///
/// # Errors
/// When it panicked, or the node ends.
pub async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, JoinError> {
    if is_single() {
        Ok(work())
    } else {
        tokio::task::spawn_blocking(work).await
    }
}

/// Runs a task that blocks again and again on a thread of its own. The receiver gets its result, or
/// an error if it panicked.
///
/// # Errors
/// When the thread cannot be started.
pub fn spawn_thread<T: Send + 'static>(
    name: &str,
    task: impl Future<Output = T> + Send + 'static,
) -> io::Result<oneshot::Receiver<T>> {
    let (sender, result) = oneshot::channel();
    let task = async move {
        // The receiver may be gone.
        let _ = sender.send(task.await);
    };
    if is_single() {
        tokio::spawn(task);
    } else {
        let runtime = Builder::new_current_thread().enable_time().build()?;
        let thread = std::thread::Builder::new().name(name.to_owned());
        thread.spawn(move || runtime.block_on(task))?;
    }
    Ok(result)
}

/// Runs a task until it ends or the node shuts down, which drops it wherever it is waiting.
pub async fn until_shutdown(shutdown: CancellationToken, task: impl Future<Output = ()>) {
    shutdown.run_until_cancelled(task).await;
}

fn is_single() -> bool {
    Handle::current().runtime_flavor() == RuntimeFlavor::CurrentThread
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::time::Duration;

    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn other_tasks_run_while_a_large_batch_computes() {
        let batch = tokio::spawn(async {
            let computes = pin!(async {
                let (done, answered) = std::sync::mpsc::channel();
                tokio::spawn(async move { done.send(()) });
                answered.recv_timeout(Duration::from_secs(30))
            });
            run_batch(MAX_INLINE_ITEMS + 1, computes).await
        });
        assert_eq!(batch.await.expect("it does not panic"), Ok(()));
    }
}
