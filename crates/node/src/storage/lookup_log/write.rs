//! The task that writes the log: a batch each second, or more often where there is much.

use std::borrow::Cow;
use std::time::Duration;

use interlock_record::{Measure, hex};
use interlock_wire::v1;
use tokio::sync::mpsc::Receiver;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout_at};

use super::files::{Batches, LogFiles, LogLine, add};
use super::{AnsweredLookup, Message};

/// How long a look-up waits for others to be written with.
const WRITE_EVERY: Duration = Duration::from_secs(1);
/// The most subjects of a batch.
const MAX_BATCH: usize = 50_000;
/// When to try again where a batch cannot be written.
const RETRY: Duration = Duration::from_secs(1);

/// Writes until nobody can look anybody up any more.
pub(super) async fn write_forever(mut files: LogFiles, mut queue: Receiver<Message>) {
    while let Some(first) = queue.recv().await {
        let (lookups, flushed) = gather(first, &mut queue, &files).await;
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
                tracing::error!(missing = lookups.len(), "the last look-ups are not in their log");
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

/// Look-ups to be written together, and who waits for that.
async fn gather(
    first: Message,
    queue: &mut Receiver<Message>,
    files: &LogFiles,
) -> (Vec<AnsweredLookup>, Option<oneshot::Sender<()>>) {
    let until = Instant::now() + WRITE_EVERY;
    let (mut lookups, mut subjects) = (Vec::new(), 0);
    let mut next = Some(first);
    while let Some(message) = next {
        match message {
            Message::Flush(flushed) => return (lookups, Some(flushed)),
            Message::Expire { horizon, .. } => {
                if let Err(error) = files.remove_old(horizon) {
                    tracing::warn!(%error, "cannot remove old look-ups");
                }
            }
            Message::Answered(lookup) => {
                subjects += lookup.answers.len();
                lookups.push(lookup);
            }
        }
        if subjects >= MAX_BATCH {
            break;
        }
        next = timeout_at(until, queue.recv()).await.ok().flatten();
    }
    (lookups, None)
}

fn add_lookup(batches: &mut Batches, lookup: &AnsweredLookup) {
    let AnsweredLookup { caller, purpose, consent, at, answers, .. } = lookup;
    let time = at.to_string();
    for (subject, apply) in answers {
        let Some(subject) = subject else { continue };
        let apply = v1::Measure::try_from(*apply).ok().and_then(|it| Measure::try_from(it).ok());
        let line = LogLine {
            at: Cow::Borrowed(&time),
            caller: Cow::Borrowed(caller),
            purpose: Cow::Borrowed(purpose),
            consent: Cow::Borrowed(consent),
            subject: Cow::Owned(hex(subject.as_bytes())),
            apply: Cow::Borrowed(apply.unwrap_or(Measure::None).name()),
        };
        add(batches, *at, &line);
    }
}
