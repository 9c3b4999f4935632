//! How long a write of the platform would wait, and refusing it when that is too long.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::Instant;

use super::queue::{MAX_BATCH_STATEMENTS, is_bulk};

/// How long a write may wait until the writer takes it. One that would wait longer is refused at
/// once: its caller would probably not be there any more, and would try again. The command line
/// waits for ten seconds, and records of other members may take every other turn.
pub const MAX_WAIT: Duration = Duration::from_secs(5);
/// The shortest and the longest time after which a refused caller is told to try again.
const RETRY_AFTER: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(30)];
/// The assumed duration of a full step, until some have been measured.
const FIRST_FULL_STEP: Duration = Duration::from_millis(25);
/// A step's weight in the estimate of a full step's duration is one divided by this.
const FULL_STEP_PARTS: u64 = 4;
/// The same for a short step that had room for more: it says little about full ones.
const SHORT_STEP_PARTS: u64 = 64;

/// The writer has too much to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "the node's backlog of writes exceeds {} s: nothing of this request was written, try again in {:.1} s",
    MAX_WAIT.as_secs(),
    retry_after.as_secs_f64()
)]
pub struct Overloaded {
    /// When there is probably room again.
    pub retry_after: Duration,
}

/// What the platform's writes have to wait for. Shared by the writer and those who send to it.
#[derive(Debug)]
pub(super) struct Backlog {
    created: Instant,
    /// Statements that wait. More than a full step's in one request count as a full step's.
    statements: AtomicU64,
    /// How many of those are single writes, which do not wait for queued batches.
    single_writes: AtomicU64,
    /// How long a full step takes, in microseconds.
    full_step: AtomicU64,
    /// When the running step began, in microseconds since `created`; [`IDLE`] between steps.
    running_since: AtomicU64,
    /// When the latest step began, even if it continues a divided write.
    part_since: AtomicU64,
    /// Writes refused since the start.
    refused: AtomicU64,
}

const IDLE: u64 = u64::MAX;

/// A write's place in the backlog, until the writer takes it.
#[derive(Debug)]
pub(super) struct Place {
    backlog: Arc<Backlog>,
    statements: u64,
    single_writes: u64,
}

impl Drop for Place {
    fn drop(&mut self) {
        self.backlog
            .statements
            .fetch_sub(self.statements, Ordering::Relaxed);
        self.backlog
            .single_writes
            .fetch_sub(self.single_writes, Ordering::Relaxed);
    }
}

/// What a request with so many statements adds to the backlog.
fn counted(statements: usize) -> u64 {
    statements.clamp(1, MAX_BATCH_STATEMENTS) as u64
}

fn micros(span: Duration) -> u64 {
    u64::try_from(span.as_micros()).unwrap_or(u64::MAX)
}

impl Backlog {
    pub(super) fn new() -> Self {
        Self {
            created: Instant::now(),
            statements: AtomicU64::new(0),
            single_writes: AtomicU64::new(0),
            full_step: AtomicU64::new(micros(FIRST_FULL_STEP)),
            running_since: AtomicU64::new(IDLE),
            part_since: AtomicU64::new(0),
            refused: AtomicU64::new(0),
        }
    }

    /// A place for a request with so many statements. One that finds no other waiting always gets
    /// it, so that a single caller is never refused.
    ///
    /// # Errors
    /// [`Overloaded`] when it would wait too long.
    pub(super) fn admit(self: &Arc<Self>, statements: usize) -> Result<Place, Overloaded> {
        let ahead = if is_bulk(statements) {
            &self.statements
        } else {
            &self.single_writes
        };
        let ahead = ahead.load(Ordering::Relaxed);
        // A single write waits for only one part of a divided write.
        let [part, whole] =
            [&self.part_since, &self.running_since].map(|it| it.load(Ordering::Relaxed));
        let done = Duration::from_micros(if is_bulk(statements) {
            0
        } else {
            part.saturating_sub(whole)
        });
        if ahead > 0 && self.wait_behind(ahead).saturating_sub(done) > MAX_WAIT {
            return Err(self.refuse());
        }
        Ok(self.place(statements))
    }

    /// A place for a request with so many statements, however long it waits.
    pub(super) fn place(self: &Arc<Self>, statements: usize) -> Place {
        let single_writes = u64::from(!is_bulk(statements));
        let statements = counted(statements);

        self.single_writes
            .fetch_add(single_writes, Ordering::Relaxed);
        self.statements.fetch_add(statements, Ordering::Relaxed);
        Place {
            backlog: self.clone(),
            statements,
            single_writes,
        }
    }

    /// Refuses a request that finds no room: it may come back when half of what may wait is done.
    pub(super) fn refuse(&self) -> Overloaded {
        self.refused.fetch_add(1, Ordering::Relaxed);
        let [least, most] = RETRY_AFTER;
        Overloaded {
            retry_after: self.wait().saturating_sub(MAX_WAIT / 2).clamp(least, most),
        }
    }

    /// How many requests were refused since the start.
    pub(super) fn refused(&self) -> u64 {
        self.refused.load(Ordering::Relaxed)
    }

    /// How long a batch that is queued now would wait.
    pub(super) fn wait(&self) -> Duration {
        self.wait_behind(self.statements.load(Ordering::Relaxed))
    }

    /// Estimates the wait. The running step's end is unknown, so it is assumed to be half done.
    fn wait_behind(&self, statements: u64) -> Duration {
        let running = self.running().unwrap_or(0);
        let full_step = self.full_step.load(Ordering::Relaxed);
        let waiting = statements.saturating_mul(full_step);
        let full = counted(MAX_BATCH_STATEMENTS);
        Duration::from_micros(running.saturating_add(waiting / full))
    }

    /// How long the running step has lasted, in microseconds.
    fn running(&self) -> Option<u64> {
        let since = self.running_since.load(Ordering::Relaxed);
        (since != IDLE).then(|| micros(self.created.elapsed()).saturating_sub(since))
    }

    /// Notes that the writer begins a step. All steps until [`Self::end_step`] count as one.
    pub(super) fn begin_step(&self) {
        let now = micros(self.created.elapsed());
        self.part_since.store(now, Ordering::Relaxed);
        self.running_since.fetch_min(now, Ordering::Relaxed);
    }

    /// Notes that the writer can take the next step, and how long the last one lasted.
    pub(super) fn end_step(&self, fill: Fill) {
        let Some(took) = self.running() else { return };
        self.running_since.store(IDLE, Ordering::Relaxed);
        // One step that took minutes, for example because the disk hung, is soon forgotten.
        let took = took.min(micros(MAX_WAIT));
        let known = self.full_step.load(Ordering::Relaxed);
        let learned = if took >= known {
            known + (took - known) / FULL_STEP_PARTS
        } else {
            let parts = if fill == Fill::Full {
                FULL_STEP_PARTS
            } else {
                SHORT_STEP_PARTS
            };
            known - (known - took) / parts
        };
        self.full_step.store(learned, Ordering::Relaxed);
    }
}

/// Whether a step had room for more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fill {
    Full,
    Partial,
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    const MILLI: Duration = Duration::from_millis(1);

    async fn step(backlog: &Backlog, fill: Fill, took: Duration) {
        backlog.begin_step();
        advance(took).await;
        backlog.end_step(fill);
    }

    #[tokio::test(start_paused = true)]
    async fn as_much_may_wait_as_is_done_in_time() {
        for full_step in [10 * MILLI, 100 * MILLI, 700 * MILLI] {
            let backlog = Arc::new(Backlog::new());
            for _ in 0..40 {
                step(&backlog, Fill::Full, full_step).await;
            }
            let mut places: Vec<Place> = std::iter::from_fn(|| backlog.admit(1_000).ok())
                .take(10_000)
                .collect();
            assert_eq!(backlog.refused(), 1);
            let time = full_step * u32::try_from(places.len()).expect("a small number");
            assert!(
                time + full_step > MAX_WAIT && time < MAX_WAIT + 2 * full_step,
                "{time:?}"
            );
            drop([1, 1].map(|it| backlog.admit(it).expect("single writes overtake batches")));
            // There is room for whoever comes back when told.
            let Overloaded { retry_after } = backlog.admit(2).expect_err("it is full");
            let done = retry_after.as_millis().div_ceil(full_step.as_millis());
            places.drain(..usize::try_from(done).expect("a small number"));
            backlog.admit(2).expect("there is room");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn nobody_waits_for_a_step_without_end() {
        let backlog = Arc::new(Backlog::new());
        backlog.begin_step();
        advance(MAX_WAIT + MILLI).await;
        let place = backlog.admit(1).expect("it is the only one");
        let refused = backlog.admit(1).expect_err("the step lasts too long");
        assert!(refused.retry_after > MAX_WAIT / 2, "{refused:?}");
        drop(backlog.place(1));
        backlog.begin_step();
        backlog
            .admit(1)
            .expect("only the next part of a divided write is ahead");
        backlog.end_step(Fill::Partial);
        backlog.admit(1).expect("it has ended");
        drop(place);
    }

    #[tokio::test(start_paused = true)]
    async fn many_callers_with_one_flag_each_are_never_refused() {
        let backlog = Arc::new(Backlog::new());
        // Even if the disk is slow.
        for _ in 0..1_000 {
            let places: Vec<Place> = (0..256)
                .map(|_| backlog.admit(1).expect("this is normal use"))
                .collect();
            drop(places);
            step(&backlog, Fill::Partial, 300 * MILLI).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn one_long_step_is_soon_forgotten() {
        let backlog = Arc::new(Backlog::new());
        step(&backlog, Fill::Partial, Duration::from_secs(60)).await;
        let admitted = |most| (0..most).map_while(|_| backlog.admit(1_000).ok()).count();
        assert!(admitted(16) > 2);
        for _ in 0..8 {
            step(&backlog, Fill::Full, 30 * MILLI).await;
        }
        assert_eq!(admitted(16), 16);
    }
}
