//! The writer: the one thread that owns the replica.
//!
//! Each step takes what queued up during the step before (`queue.rs`). A second thread commits the
//! step with one fsync and runs what follows from it ([`commit`], `after_commit.rs`), while the
//! writer takes the next. The rest of the node sends commands through a [`WriterHandle`], which
//! refuses the platform's writes while they would wait too long (`backlog.rs`).

mod after_commit;
mod alarms;
mod backlog;
pub mod commit;
mod divided;
mod handle;
pub mod meters;
mod mirror;
mod progress;
pub(crate) mod purge;
mod queue;
mod report;
mod view;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use interlock_engine::ledger::{Column, timer_due};
use interlock_engine::mailbox::DraftResult;
use interlock_engine::replica::{Effect, Input, Replica, SaltedDraft, Seed, Step, WriteResponse};
use interlock_node_transport::system::clock::{Clock, duration, random};
use interlock_node_transport::system::threads;
use interlock_record::{Span, Time};
use interlock_store::Store;
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::charter_watch::CharterWatch;
use crate::custody::unconfirmed::UnconfirmedMarker;
use crate::peers::withholding::WithholdingLog;
use crate::peers::{Links, PeerEffects};
use crate::readiness::sync::SyncTracker;

pub use after_commit::AfterCommit;
use after_commit::{Action, EffectRunner};
use alarms::{log_alarms, log_missing_head, log_new_loss, log_shared_key};
use backlog::{Backlog, Fill};
pub use backlog::{MAX_WAIT, Overloaded};
use commit::{CommitPipeline, Disk};
use divided::DividedWrite;
pub use divided::DivisibleWrite;
use handle::Command;
pub use handle::{CharterResult, NotQueued, PendingCommit, WriterGone, WriterHandle};
use meters::WriterMeters;
pub use mirror::{Delegated, Mirror, MirrorQueue, mirror};
pub use progress::Progress;
use purge::PurgeHandle;
pub use queue::MAX_BATCH_STATEMENTS;
use queue::{Batch, Queue};
pub use report::{Freshness, Report};
use view::Published;
pub use view::WriterView;

/// How often the replica gets a tick.
const TICK: Duration = Duration::from_millis(100);
/// The longest interval between reports of the state, for readers that cannot wait until a step ends.
const REPORT_EVERY: Duration = Duration::from_secs(1);

/// Makes the writer's queue. The handle is made before the writer, because the writer's own parts hold
/// a handle.
pub fn channel(replica: &Replica, clock: &Clock) -> (WriterHandle, WriterQueue) {
    let at = clock.now();
    let (sender, queue) = queue::channel(replica.limits().queued_commands);
    let time = replica.time(at);
    let sync = SyncTracker::new(Instant::now(), &report::observe(replica, clock, time));
    let sync = if replica.is_forced_start() {
        sync.without_waiting()
    } else {
        sync
    };

    let published = Published::new(
        Freshness::of(replica, sync.status(), time),
        Report::of(replica, None, at),
    );
    let view = published.view(sender);
    let queue = WriterQueue {
        queue,
        backlog: view.backlog.clone(),
        published,
        sync,
    };
    (WriterHandle(view), queue)
}

/// What services need of a writer and its peers.
#[derive(Clone)]
pub struct WriterSide {
    /// The way to the writer.
    pub writer: WriterHandle,
    /// Its connections to peers.
    pub links: Arc<Links>,
    /// The charter versions that its replica knows.
    pub charters: CharterWatch,
}

/// The writer's end of its queue, and of what it publishes to the rest of the node.
pub struct WriterQueue {
    queue: Queue,
    backlog: Arc<Backlog>,
    published: Published,
    sync: SyncTracker,
}

/// What the writer works with, beside the replica and the store.
pub struct WriterParts {
    /// Runs the replica's effects on peers.
    pub peers: PeerEffects,
    /// Woken when a step has queued a purge. `None` in a cluster, where each node's local copy does that.
    pub destructions: Option<PurgeHandle>,
    /// Removed once the replica has confirmed the head of its feed.
    pub unconfirmed: Option<UnconfirmedMarker>,
    /// How often the node publishes which heads it has seen, if that is configured.
    pub seen_every: Option<Span>,
    /// Measures steps and commits.
    pub meters: WriterMeters,
    /// The clock.
    pub clock: Clock,
}

/// Starts the writer and the thread that commits. The receiver gets their end, which is an error if
/// the disk fails.
///
/// # Errors
/// When the store cannot be read or a thread cannot be started.
pub fn spawn(
    mut replica: Replica,
    store: Store,
    disk: impl Disk<AfterCommit>,
    queue: WriterQueue,
    parts: WriterParts,
) -> std::io::Result<oneshot::Receiver<Result<()>>> {
    replica.set_seed(Seed::new(random()?));
    let WriterParts {
        peers,
        destructions,
        unconfirmed,
        seen_every,
        meters,
        clock,
    } = parts;
    let WriterQueue {
        queue,
        backlog,
        published,
        sync,
    } = queue;

    let mut effects = EffectRunner {
        published,
        peers,
        destructions,
    };
    let (pipeline, commits) = commit::spawn(store, disk, move |after| effects.run(after))?;

    threads::spawn_thread("writer", async move {
        let due = replica.next_due(pipeline.ledger())?;
        let writer = Writer {
            queue,
            backlog,
            write_callers: HashMap::new(),
            charter_callers: HashMap::new(),
            draft_callers: HashMap::new(),
            divided: None,
            last_ticket: 0,
            unconfirmed,
            seen_every,
            due,
            next_tick: Instant::now(),
            next_report: Instant::now(),
            stepped_at: Instant::now(),
            last_clock: clock.now(),
            replica,
            pipeline,
            withholding: WithholdingLog::default(),
            sync,
            meters,
            clock,
        };
        let ended = writer.run().await;
        // If a commit failed, the writer ended because of it: that error is the one to return.
        commits
            .await
            .context("the disk's thread panicked")?
            .and(ended)
    })
}

struct Writer {
    replica: Replica,
    pipeline: CommitPipeline<Store, AfterCommit>,
    queue: Queue,
    backlog: Arc<Backlog>,
    /// Callers that wait for a result, by the ticket that the replica returns with it.
    write_callers: HashMap<u64, oneshot::Sender<WriteResponse>>,
    charter_callers: HashMap<u64, oneshot::Sender<CharterResult>>,
    draft_callers: HashMap<u64, oneshot::Sender<DraftResult>>,
    /// The write that has a part in the current step, with that part's ticket.
    divided: Option<(u64, DividedWrite)>,
    last_ticket: u64,
    unconfirmed: Option<UnconfirmedMarker>,
    seen_every: Option<Span>,
    /// When the next timer is due.
    due: Option<Time>,
    next_tick: Instant,
    next_report: Instant,
    stepped_at: Instant,
    /// What the clock showed at the last step.
    last_clock: Time,
    withholding: WithholdingLog,
    sync: SyncTracker,
    meters: WriterMeters,
    clock: Clock,
}

impl Writer {
    async fn run(mut self) -> Result<()> {
        let mut fill = Fill::Partial;
        loop {
            self.pipeline.ready().await?;
            // The backlog counts whole writes, so it times all steps of a divided one together.
            if !self.queue.has_unfinished_write() {
                self.backlog.end_step(fill);
            }

            let mut batch = Batch {
                capacity: self.replica.limits().step_commands,
                ..Batch::default()
            };
            let wake = self.next_wake();
            tokio::select! {
                biased;
                command = self.queue.recv() => match command {
                    Some(command) => self.add_to_batch(command, &mut batch),
                    None => return Ok(()),
                },
                () = tokio::time::sleep_until(wake) => {}
            }
            while batch.has_room() {
                let Some(command) = self.queue.try_recv() else {
                    break;
                };
                self.add_to_batch(command, &mut batch);
            }

            fill = match &self.divided {
                Some((_, divided)) if divided.write.items() >= MAX_BATCH_STATEMENTS => Fill::Full,
                _ => batch.fill(),
            };
            self.backlog.begin_step();
            let is_last = batch.is_last;
            self.step(batch).await?;
            if is_last {
                return Ok(());
            }
        }
    }

    /// When to take a step without a command: at the next tick, or the next timer if that comes
    /// first.
    fn next_wake(&self) -> Instant {
        if self.replica.is_revisiting() {
            return Instant::now();
        }
        let Some(due) = self.due else {
            return self.next_tick;
        };
        let wait = due.since(self.replica.time(self.clock.now()));
        self.next_tick.min(Instant::now() + duration(wait))
    }

    fn add_to_batch(&mut self, command: Command, batch: &mut Batch) {
        if command.is_abandoned() {
            return;
        }

        let mut statements = command.statements();
        match command {
            Command::Submit(input) => batch.inputs.push(input),
            Command::Commit(input, caller) => {
                batch.inputs.push(input);
                batch.committed.push(caller);
            }
            Command::Write(request, caller) => {
                let ticket = self.next_ticket();
                self.write_callers.insert(ticket, caller);
                batch.inputs.push(Input::Write { ticket, request });
            }
            Command::Divided(mut divided) => {
                let ticket = self.next_ticket();
                let quota = self.replica.quota_use(self.clock.now());
                let request = Box::new(divided.write.next_part(quota));
                statements = request.write.items();
                self.divided = Some((ticket, divided));
                batch.inputs.push(Input::Write { ticket, request });
            }
            Command::ApplyCharter(charter, caller) => {
                let ticket = self.next_ticket();
                self.charter_callers.insert(ticket, caller);
                batch.inputs.push(Input::ApplyCharter { ticket, charter });
            }
            Command::ChangeDrafts(action, person, caller) => {
                let ticket = self.next_ticket();
                self.draft_callers.insert(ticket, caller);
                batch.inputs.push(Input::ChangeDrafts {
                    ticket,
                    action,
                    person: Box::new(person),
                });
            }
            Command::Report(caller) => batch.report_callers.push(caller),
            Command::Shutdown => batch.is_last = true,
        }
        batch.statements += statements;
    }

    fn next_ticket(&mut self) -> u64 {
        self.last_ticket += 1;
        self.last_ticket
    }

    /// Lets the replica take a step, and hands the result to the thread that commits.
    async fn step(&mut self, batch: Batch) -> Result<()> {
        let Batch {
            mut inputs,
            committed,
            report_callers,
            ..
        } = batch;
        let clock = self.clock.now();
        let at = self.replica.time(clock);

        let ticks = Instant::now() >= self.next_tick || self.due.is_some_and(|due| due <= at);
        if ticks {
            inputs.push(Input::Tick);
            self.next_tick = Instant::now() + TICK;
            inputs.extend(self.seen_heads(clock)?);
            self.withholding.update(&self.replica, clock);
        }

        // Subjects that wait to be re-evaluated need a step even without input.
        let idle = inputs.is_empty() && !self.replica.is_revisiting();
        if idle && committed.is_empty() && report_callers.is_empty() {
            return Ok(());
        }

        let before = self.replica.counters();
        let loss_before = self.replica.loss();
        let was_braked = self.replica.brake().engaged_at;
        let key_was_shared = self.replica.signed_elsewhere().is_some();
        let begun = Instant::now();
        self.note_elapsed(begun, clock);
        let Step {
            changes,
            effects,
            journal,
            signed,
        } = self.replica.step(self.pipeline.ledger(), clock, inputs)?;
        // The step may have found that the clock is wrong.
        let at = self.replica.time(clock);
        self.meters.stepped(begun.elapsed());

        log_alarms(before, self.replica.counters());
        log_new_loss(loss_before, self.replica.loss());
        if was_braked.is_none() && self.replica.brake().engaged_at.is_some() {
            tracing::warn!(
                "the brake makes further measures wait for a person: see `interlock review brake --help`"
            );
        }
        if signed.is_some() {
            log_missing_head(&self.replica);
        }
        if !key_was_shared {
            log_shared_key(&self.replica);
        }

        let reports = !report_callers.is_empty() || begun >= self.next_report;
        if reports {
            self.next_report = begun + REPORT_EVERY;
        }
        if ticks {
            self.sync.update(
                Instant::now(),
                &report::observe(&self.replica, &self.clock, at),
                || self.replica.gaps(),
            );
        }

        let changes = Arc::new(changes);
        let after = AfterCommit {
            changes: changes.clone(),
            obsolete_marker: if self.replica.is_head_confirmed() {
                self.unconfirmed.take()
            } else {
                None
            },
            actions: effects
                .into_iter()
                .filter_map(|effect| self.with_caller(effect))
                .collect(),
            journal,
            freshness: (ticks || reports || !changes.is_empty())
                .then(|| Freshness::of(&self.replica, self.sync.status(), at)),
            committed,
            report: reports.then(|| Arc::new(Report::of(&self.replica, self.due, clock))),
            report_callers,
        };
        self.pipeline.commit(changes.clone(), signed, after).await?;

        // Once the earliest timer is due, only the ledger knows the next. Until then, only a timer set in this
        // step can be earlier, and the first key is the earliest because keys sort by time.
        if self.due.is_some_and(|due| due <= at) {
            self.due = self.replica.next_due(self.pipeline.ledger())?;
        } else {
            let set = changes.all(Column::Timers);
            let set = set.filter(|(_, value)| value.is_some());
            let set = set.filter_map(|(key, _)| timer_due(key));
            self.due = set.take(1).chain(self.due).min();
        }
        Ok(())
    }

    /// Tells the replica how much time has passed since its last step. The steps of a test clock count too.
    fn note_elapsed(&mut self, now: Instant, clock: Time) {
        let real = now.duration_since(std::mem::replace(&mut self.stepped_at, now));
        let real = i64::try_from(real.as_micros())
            .ok()
            .and_then(Span::from_micros)
            .unwrap_or(Span::MAX);
        let shown = clock.since(std::mem::replace(&mut self.last_clock, clock));
        let absent = self.replica.awaited_members().len();
        self.replica.note_elapsed(if self.clock.is_compared() {
            real
        } else {
            real.max(shown)
        });
        if absent > 0 && self.replica.awaited_members().is_empty() {
            tracing::warn!(absent, "signing no longer waits for the absent members");
        }
    }

    /// Finds the caller that waits for an effect. A divided write is answered after its last part.
    fn with_caller(&mut self, effect: Effect) -> Option<Action> {
        Some(match effect {
            Effect::Written { ticket, response } => {
                if let Some((_, divided)) = self.divided.take_if(|it| it.0 == ticket) {
                    return self.finish_part(divided, response);
                }
                Action::ReplyToWrite(self.write_callers.remove(&ticket), response)
            }
            Effect::CharterApplied { ticket, result } => {
                Action::ReplyToCharter(self.charter_callers.remove(&ticket), result)
            }
            Effect::DraftsChanged { ticket, result } => {
                Action::ReplyToDrafts(self.draft_callers.remove(&ticket), result)
            }
            effect => Action::Run(effect),
        })
    }

    fn finish_part(&mut self, mut divided: DividedWrite, part: WriteResponse) -> Option<Action> {
        let Some(response) = divided.write.finish_part(part) else {
            self.queue.resume(divided);
            return None;
        };
        Some(Action::ReplyToWrite(Some(divided.caller), response))
    }

    /// Publishes which heads this node has seen, when that is due.
    fn seen_heads(&mut self, clock: Time) -> Result<Option<Input>> {
        let seen = self.replica.seen_due(clock, self.seen_every);
        if seen.is_empty() {
            return Ok(None);
        }
        let statements = seen
            .into_iter()
            .map(|statement| Ok(SaltedDraft::new(random()?, statement)))
            .collect::<Result<Vec<_>>>()?;
        // Ticket 0 has no caller.
        Ok(Some(Input::publish(0, statements, None)))
    }
}

#[cfg(test)]
pub(crate) mod testutils;
