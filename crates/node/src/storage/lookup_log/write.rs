//! The task that writes the log: a batch each second, or more often where there is much.

use std::sync::Arc;
use std::time::Duration;

use interlock_node_transport::system::Mutex;
use interlock_record::Measure;
use interlock_wire::v1;
use tokio::sync::mpsc::Receiver;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout_at};

use super::files::{Batches, LogFiles, add};
use super::{AnsweredLookup, Batch, Message};

/// How long a look-up waits for others to be written with.
const WRITE_EVERY: Duration = Duration::from_secs(1);
/// When to try again where a batch cannot be written.
const RETRY: Duration = Duration::from_secs(1);

/// Writes until nobody can look anybody up any more.
pub(super) async fn write_forever(
    mut files: LogFiles,
    mut queue: Receiver<Message>,
    batch: Arc<Mutex<Batch>>,
) {
    while let Some(first) = queue.recv().await {
        let flushed = wait_for_batch(first, &mut queue, &files).await;
        let Batch { lookups, subjects } = std::mem::take(&mut *batch.lock());
        let mut batches = Batches::new();
        for lookup in &lookups {
            add_lookup(&mut batches, lookup);
        }

        let mut is_told = false;
        while let Err(error) = files.append(&mut batches) {
            if !std::mem::replace(&mut is_told, true) {
                tracing::error!(%error, "cannot write the log of look-ups: tries again until it can");
            }
            if queue.is_closed() {
                tracing::error!(missing = subjects, "the last look-ups are not in their log");
                return;
            }
            sleep(RETRY).await;
        }
        if is_told {
            tracing::info!("writes the log of look-ups again");
        }

        // Only now there is room for others.
        drop(lookups);
        if let Some(flushed) = flushed {
            let _ = flushed.send(());
        }
    }
}

/// Waits until the batch is to be written, and returns who has asked for that.
async fn wait_for_batch(
    first: Message,
    queue: &mut Receiver<Message>,
    files: &LogFiles,
) -> Option<oneshot::Sender<()>> {
    let until = Instant::now() + WRITE_EVERY;
    let mut message = first;
    loop {
        match message {
            Message::Begun => {}
            Message::Full => return None,
            Message::Flush(flushed) => return Some(flushed),
            Message::Expire { horizon, .. } => {
                if let Err(error) = files.remove_old(horizon) {
                    tracing::warn!(%error, "cannot remove old look-ups");
                }
            }
        }
        message = timeout_at(until, queue.recv()).await.ok()??;
    }
}

fn add_lookup(
    batches: &mut Batches,
    AnsweredLookup {
        header, answers, ..
    }: &AnsweredLookup,
) {
    let answers = answers.iter().filter_map(|(subject, apply)| {
        let apply = v1::Measure::try_from(*apply)
            .ok()
            .and_then(|it| Measure::try_from(it).ok());
        Some(((*subject)?, apply.unwrap_or(Measure::None)))
    });
    add(batches, header, answers);
}
