//! Keeps an in-memory summary of the store up to date, from its first use until shutdown.

use std::sync::{Arc, Once};
use std::time::Duration;

use interlock_engine::ledger::Result;
use interlock_engine::replica::{EntryFilter, JournalEntry, REMEDY_WINDOW, read_retained_journal};
use interlock_node::access::Caller;
use interlock_record::{Span, Time};
use interlock_wire::{ErrorReason, refusal_for_now, v1};
use jiff::Timestamp;
use jiff::civil::Date;
use tokio::sync::{Mutex, OwnedMutexGuard};
use tonic::Status;

use crate::queries::journal_stream::last_recorded_before;
use crate::{CALLS, ReadContext, read_store_in, turn};

/// How far back summaries of the journal reach.
pub(super) const WINDOW: Span = REMEDY_WINDOW;
/// The rows or journal entries that one step reads.
pub(super) const ROWS_PER_STEP: usize = 512;
/// The most steps that a call takes before it settles for an incomplete summary.
const MAX_STEPS_PER_CALL: usize = 8;
/// How often the background task looks for new entries.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Whether a summary covers everything in the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    Behind,
    CaughtUp,
}

impl Progress {
    /// Refuses a write that depends on the whole audit log.
    pub(super) fn require_caught_up(self) -> Result<(), Status> {
        match self {
            Self::CaughtUp => Ok(()),
            Self::Behind => Err(refusal_for_now(
                ErrorReason::StillCounting,
                "the node is still reading its audit log",
                POLL_INTERVAL,
            )),
        }
    }
}

/// State that is derived from a log in the store.
pub(super) trait Summary: Default + Send + 'static {
    /// Reads at most [`ROWS_PER_STEP`] further entries. Blocks.
    fn step(&mut self, context: &ReadContext) -> Result<Progress>;
}

/// A summary and its background task.
pub(super) struct Follower<S> {
    /// The lock is fair, so a call waits for at most one step of the background task.
    summary: Arc<Mutex<S>>,
    started: Once,
}

impl<S: Summary> Default for Follower<S> {
    fn default() -> Self {
        Self {
            summary: Arc::default(),
            started: Once::new(),
        }
    }
}

impl<S: Summary> Follower<S> {
    /// Locks the summary. Unless it is far behind, it covers all commits before this call.
    pub(super) async fn read(
        &self,
        context: &ReadContext,
    ) -> Result<(OwnedMutexGuard<S>, Progress), Status> {
        Caller::require()?;
        self.started.call_once(|| {
            tokio::spawn(follow(self.summary.clone(), context.clone()));
        });
        advance(&self.summary, context, MAX_STEPS_PER_CALL).await
    }
}

async fn follow<S: Summary>(summary: Arc<Mutex<S>>, context: ReadContext) {
    let run = async {
        // After a fault, which is logged, calls continue on their own.
        while let Ok((guard, progress)) = advance(&summary, &context, 1).await {
            drop(guard);
            if progress == Progress::CaughtUp {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
    };
    tokio::select! {
        () = run => {}
        () = context.shutdown.cancelled() => {}
    }
}

async fn advance<S: Summary>(
    summary: &Arc<Mutex<S>>,
    context: &ReadContext,
    steps: usize,
) -> Result<(OwnedMutexGuard<S>, Progress), Status> {
    let mut guard = summary.clone().lock_owned().await;
    let context = context.clone();
    read_store_in(turn(&CALLS).await, move || {
        for _ in 0..steps {
            // A step that failed halfway would count its entries twice.
            let progress = guard
                .step(&context)
                .inspect_err(|_| *guard = S::default())?;
            if progress == Progress::CaughtUp {
                return Ok((guard, progress));
            }
        }
        Ok((guard, Progress::Behind))
    })
    .await
}

/// Reads the next audit entries after the number `last`, and moves that on. Blocks.
pub(super) fn next_audit_entries(
    context: &ReadContext,
    last: &mut u64,
) -> Result<(Vec<v1::AuditEntry>, Progress)> {
    let entries = context.audit_entries(*last + 1, ROWS_PER_STEP)?;
    *last = entries.iter().map(|it| it.number).fold(*last, u64::max);

    let progress = if entries.len() < ROWS_PER_STEP {
        Progress::CaughtUp
    } else {
        Progress::Behind
    };
    Ok((entries, progress))
}

/// A position in the journal. It starts [`WINDOW`] ago.
#[derive(Debug, Default)]
pub(super) struct JournalCursor {
    /// The number of the last entry read.
    last: Option<u64>,
}

impl JournalCursor {
    pub(super) const fn after(last: u64) -> Self {
        Self { last: Some(last) }
    }

    /// Reads the next entries. Blocks.
    pub(super) fn next(
        &mut self,
        context: &ReadContext,
        filter: EntryFilter,
    ) -> Result<(Vec<JournalEntry>, Progress)> {
        let end = context.journal_end();
        let last = match self.last {
            Some(last) => last,
            None => last_recorded_before(&context.store, context.now().minus(WINDOW), end)?,
        };
        // Trimmed entries are older than any summary reaches.
        let page = read_retained_journal(&context.store, last + 1, ROWS_PER_STEP, filter)?;
        self.last = Some(last.max(page.through));
        let is_behind = last < page.through && page.through < end;
        Ok((
            page.entries,
            if is_behind {
                Progress::Behind
            } else {
                Progress::CaughtUp
            },
        ))
    }
}

/// The date in the node's time zone.
pub(super) fn date_of(context: &ReadContext, at: Time) -> Date {
    let at = Timestamp::from_microsecond(at.micros()).unwrap_or(Timestamp::MAX);
    context.time_zone.to_datetime(at).date()
}
