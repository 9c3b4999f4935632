//! The log of look-ups: who asked for whom, when, what for, and what the answer was. A task of its own writes it, so
//! that a look-up only hands over plain values; how many wait for it is bounded.

mod config;
mod files;
mod members;
mod read;
mod write;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use interlock_node_transport::system::Mutex;
use interlock_node_transport::system::threads::spawn_thread;
use interlock_record::{SubjectTag, Time, saturating_u32};
use interlock_wire::{ErrorReason, refusal_for_now};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tonic::Result;

pub use config::{LookupsConfig, RequiredField};
pub use files::LogLine;
pub use read::{LogQuery, LogReader};

use crate::access::Caller;
use crate::writer::WriterHandle;
use files::LogFiles;

/// The most subjects whose look-ups wait to be written: some seconds of a busy node, and tens of MiB.
const MAX_WAITING: usize = 200_000;
/// A batch is written early once it has this many subjects.
const FULL_BATCH: usize = 50_000;
/// When to try again where they are refused.
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// How long to wait until everything is written. A disk that takes longer does not work.
const FLUSH_LIMIT: Duration = Duration::from_secs(2);
/// How often to look for expired files.
const EXPIRE_EVERY: Duration = Duration::from_secs(10);

/// The log. Cheap to clone.
#[derive(Debug, Clone)]
pub struct LookupLog(Arc<OpenLog>);

#[derive(Debug)]
struct OpenLog {
    directory: PathBuf,
    require: Vec<RequiredField>,
    queue: mpsc::Sender<Message>,
    batch: Arc<Mutex<Batch>>,
    /// A permit for each subject that may still wait.
    room: Arc<Semaphore>,
    missing: AtomicU64,
}

/// The look-ups that the writing task takes next. Waking the task for every look-up would be expensive.
#[derive(Debug, Default)]
struct Batch {
    lookups: Vec<AnsweredLookup>,
    subjects: usize,
}

impl Batch {
    /// Returns what the writing task must be told.
    fn add(&mut self, lookup: AnsweredLookup) -> Option<Message> {
        let before = self.subjects;
        self.subjects += lookup.answers.len();
        match self.lookups.last_mut() {
            Some(last) if last.header == lookup.header => {
                last.answers.extend(lookup.answers);
                last.room.merge(lookup.room);
            }
            _ => self.lookups.push(lookup),
        }
        if before < FULL_BATCH && self.subjects >= FULL_BATCH {
            return Some(Message::Full);
        }
        (before == 0).then_some(Message::Begun)
    }
}

/// What the writing task is told.
#[derive(Debug)]
enum Message {
    /// The batch has its first look-up.
    Begun,
    /// The batch has reached [`FULL_BATCH`].
    Full,
    /// Remove the files that had expired by this time.
    Expire {
        horizon: Time,
        _room: OwnedSemaphorePermit,
    },
    /// Write what came before, and say when that is done.
    Flush(oneshot::Sender<()>),
}

/// What the lines of one look-up have in common.
#[derive(Debug, PartialEq, Eq)]
struct LookupHeader {
    at: Time,
    caller: String,
    purpose: String,
    consent: String,
}

/// A look-up that was answered, or several with the same header.
#[derive(Debug)]
struct AnsweredLookup {
    header: LookupHeader,
    /// The subjects' tags, and the measure to apply to each. A malformed identifier has no tag, and no line.
    answers: Vec<(Option<SubjectTag>, i32)>,
    /// Given back once it is written.
    room: OwnedSemaphorePermit,
}

/// A look-up that will be in the log, once it is answered.
#[derive(Debug)]
#[must_use]
pub struct PendingLookup(Option<(Arc<OpenLog>, AnsweredLookup)>);

/// What is known of the log's state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LookupLogState {
    /// How many look-ups wait to be written.
    pub waiting: u64,
    /// How many were answered and are not in the log.
    pub missing: u64,
}

impl LookupLog {
    /// Opens the log, and starts the task that writes it.
    ///
    /// # Errors
    /// When its files cannot be used.
    pub fn open(config: &LookupsConfig) -> anyhow::Result<Self> {
        let files = LogFiles::open(&config.log, config.keep)?;
        let (queue, messages) = mpsc::channel(MAX_WAITING);
        let batch = Arc::<Mutex<Batch>>::default();
        let _ended = spawn_thread(
            "lookup-log",
            write::write_forever(files, messages, batch.clone()),
        )?;
        Ok(Self(Arc::new(OpenLog {
            directory: config.log.clone(),
            require: config.require.clone(),
            queue,
            batch,
            room: Arc::new(Semaphore::new(MAX_WAITING)),
            missing: AtomicU64::new(0),
        })))
    }

    /// Removes expired files until the node shuts down. The time is the writer's, which checks the clock.
    pub async fn expire_forever(self, writer: WriterHandle, shutdown: CancellationToken) {
        let log = self.0;
        while let Ok(report) = writer.report().await {
            // If the queue is full, the next round makes up for this one.
            if let Ok(room) = log.room.clone().try_acquire_owned() {
                let _ = log.queue.try_send(Message::Expire {
                    horizon: report.horizon,
                    _room: room,
                });
            }
            if timeout(EXPIRE_EVERY, shutdown.cancelled()).await.is_ok() {
                return;
            }
        }
    }

    /// The directory of the log's files.
    pub fn directory(&self) -> PathBuf {
        self.0.directory.clone()
    }

    /// The fields without which nobody is looked up.
    pub fn required(&self) -> &[RequiredField] {
        &self.0.require
    }

    /// Finds room for a look-up by `caller`.
    ///
    /// # Errors
    /// When there is none, and the log must be complete.
    pub fn begin(
        &self,
        caller: &Caller,
        (purpose, consent): (String, String),
        subjects: impl Iterator<Item = Option<SubjectTag>>,
    ) -> Result<PendingLookup> {
        let log = &self.0;
        let answers: Vec<_> = subjects.map(|subject| (subject, 0)).collect();
        let permits = saturating_u32(answers.len());
        let room = match log.room.clone().try_acquire_many_owned(permits) {
            Ok(room) if !log.queue.is_closed() => Some(room),
            _ => None,
        };
        let Some(room) = room else {
            if log.require.is_empty() {
                log.miss(answers.len());
                return Ok(PendingLookup(None));
            }
            let why = "the log of look-ups cannot be written fast enough, so look-ups are refused until it catches up";
            return Err(refusal_for_now(
                ErrorReason::LookupLogFull,
                why,
                RETRY_AFTER,
            ));
        };

        let name = caller.name().unwrap_or_default();
        let person = caller.person().filter(|person| !name.contains(person));
        let caller = person.map_or_else(|| name.to_owned(), |person| format!("{name}: {person}"));
        let header = LookupHeader {
            at: Time::MIN,
            caller,
            purpose,
            consent,
        };
        let lookup = AnsweredLookup {
            header,
            answers,
            room,
        };
        Ok(PendingLookup(Some((log.clone(), lookup))))
    }

    /// Waits until everything that was answered so far is on disk, but not for long.
    pub async fn flush(&self) {
        let (done, written) = oneshot::channel();
        let flushed = async {
            self.0.queue.send(Message::Flush(done)).await.ok()?;
            written.await.ok()
        };
        if timeout(FLUSH_LIMIT, flushed).await.ok().flatten().is_none() {
            tracing::error!(
                waiting = self.state().waiting,
                "the last look-ups are not in their log yet"
            );
        }
    }

    /// The current state of the log.
    pub fn state(&self) -> LookupLogState {
        let log = &self.0;
        let waiting = MAX_WAITING.saturating_sub(log.room.available_permits());
        LookupLogState {
            waiting: waiting as u64,
            missing: log.missing.load(Ordering::Relaxed),
        }
    }
}

impl OpenLog {
    /// Counts look-ups that are not in the log, and warns of the first and of every ten thousandth.
    fn miss(&self, subjects: usize) {
        const WARN_EVERY: u64 = 10_000;
        let subjects = subjects as u64;
        let before = self.missing.fetch_add(subjects, Ordering::Relaxed);
        let missing = before.saturating_add(subjects);
        if before == 0 || before / WARN_EVERY != missing / WARN_EVERY {
            tracing::warn!(
                missing,
                "look-ups were answered and are not in their log: it cannot be written fast enough"
            );
        }
    }
}

impl PendingLookup {
    /// False if the log had no room.
    pub const fn will_be_logged(&self) -> bool {
        self.0.is_some()
    }

    /// Hands it over with its answers: which measure to apply to each subject.
    pub fn answered(self, at: Time, apply: impl Iterator<Item = i32>) {
        let Some((log, mut lookup)) = self.0 else {
            return;
        };
        lookup.header.at = at;
        for ((_, measure), apply) in lookup.answers.iter_mut().zip(apply) {
            *measure = apply;
        }
        if log.queue.is_closed() {
            return log.miss(lookup.answers.len());
        }
        let message = log.batch.lock().add(lookup);
        if let Some(message) = message {
            // If the queue is full, any of its messages makes the task take the batch.
            _ = log.queue.try_send(message);
        }
    }
}

#[cfg(test)]
mod tests;
