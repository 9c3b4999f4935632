//! Keeps this member's copies of its entries and the counter in agreement. The leader asks the counter what
//! has changed, and whether it still has every commit that it acknowledged. If not, the leader sends its
//! copies back. A *mark* is the counter's receipt for a commit, and the *cursor* is the mark up to which this
//! node has copied the changes.

use std::collections::BTreeMap;
use std::mem::take;
use std::sync::atomic::Ordering::Relaxed;

use interlock_engine::ledger::rows::{
    CopyKey, LoanRow, OutboxItem, OutboxRow, QueuedItem, QueuedWrite,
};
use interlock_engine::ledger::{LOANS, Ledger, Result, row};
use interlock_engine::replica::unreadable_writes;
use interlock_record::{ActivityKind, Span, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{self, Copies, Fetch, MAX_BATCH, Mark, Synced, Tombstone, time};
use interlock_wire::{timestamp, v1};
use tokio::time::{Instant, sleep};
use tonic::Status;

use super::buffer::{CopyWriter, STORE_EVERY, STORE_TIMEOUT};
use super::checks::refill_check;
use super::copies::{CopyDraft, StoredMarks};
use super::keys::tags;
use super::outbox::POLL_EVERY;
use super::progress::{ReconcileProgress, ReconcileStage};
use super::{CounterContext, unavailable};

const EXPIRE_EVERY: Span = Span::from_days(1);

/// Gives the standbys time to pass on their marks. It starts when the counter awaits this member after a loss.
#[derive(Default)]
pub(super) struct StandbyMarksTimer(Option<Instant>);

impl StandbyMarksTimer {
    fn follow(&mut self, synced: &Synced, now: Instant) {
        // A further loss starts the wait again.
        let since = if synced.is_lost {
            now
        } else {
            self.0.unwrap_or(now)
        };
        self.0 = synced.is_awaited.then_some(since);
    }

    /// Whether the standbys have had time to pass on their marks from before the loss.
    fn have_standbys_forwarded(&self, now: Instant) -> bool {
        self.0
            .is_some_and(|since| since + STORE_EVERY + STORE_TIMEOUT <= now)
    }
}

/// What this node knows before a `Sync` call.
struct SyncState {
    progress: ReconcileProgress,
    cursor: Option<Mark>,
    /// A page of the marks that the cursor does not cover yet.
    unconfirmed: StoredMarks,
    outbox: OutboxRow,
    /// False while a standby may still have marks that the leader lacks.
    has_all_marks: bool,
}

impl CounterContext {
    /// The part of the status that describes the copies.
    pub(super) fn recovery_status(&self) -> v1::CounterStatus {
        let Some(counter) = &self.configured else {
            return v1::CounterStatus::default();
        };
        let usage = counter.health.borrow().clone().unwrap_or_default();
        let progress = ReconcileProgress::read(&self.store).unwrap_or_default();
        let public_key = counter.config.public_key.to_string();
        v1::CounterStatus {
            keeps_history: usage.keeps_history,
            copying: usage.keeps_history && progress.is_copying(&public_key),
            resending: progress.is_resending(),
            entries_missing: usage.is_partial,
            own_entries_missing: progress.has_gap,
            recovering_until: usage.recovering_until.map(|it| timestamp(time(it))),
            resent_entries: counter.resent.load(Relaxed),
            unreadable_writes: unreadable_writes(&self.store).unwrap_or(0) as u64,
            dropped_copies: counter.buffer.dropped.load(Relaxed),
            ..Default::default()
        }
    }
}

impl CopyWriter<'_> {
    /// Stores, reconciles and expires copies, until it is dropped.
    pub(super) async fn run(self) {
        let store = async {
            loop {
                sleep(STORE_EVERY).await;
                // `reconcile` reports the same failure.
                let _ = self.store_buffer().await;
            }
        };

        let reconcile = async {
            let mut problem = None;
            loop {
                let error = self.reconcile(ReconcileStage::Done).await.err();
                if self.counter.is_new_problem(error, &mut problem) {
                    let why = problem.as_deref();
                    tracing::warn!(why, "cannot compare entries with the counter");
                }
                sleep(POLL_EVERY).await;
            }
        };

        let expire = async {
            let mut due_at = Time::MIN;
            loop {
                sleep(POLL_EVERY).await;
                let now = self.node.clock.now();
                if now >= due_at && self.expire().await.is_ok() {
                    due_at = now.plus(EXPIRE_EVERY);
                }
            }
        };

        tokio::select! {
            () = store => {}
            () = reconcile => {}
            () = expire => {}
        }
    }

    /// Works until the node has copied all changes and has reached the stage `until`. Returns false if the
    /// counter keeps no history.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn reconcile(self, until: ReconcileStage) -> Result<bool, Status> {
        if !Box::pin(self.counter.keeps_history(self.node)).await? {
            return Ok(false);
        }

        loop {
            let mut awaited = self.counter.reconciling.lock().await;
            let (mut progress, has_more) = Box::pin(self.sync(&mut awaited)).await?;
            if has_more {
                continue;
            }
            if progress.stage() >= until {
                return Ok(true);
            }

            let next_sync = Instant::now() + POLL_EVERY;
            while progress.stage() < until && Instant::now() < next_sync {
                progress = Box::pin(self.advance(progress)).await?;
            }
        }
    }

    /// Asks the counter to confirm a page of marks, and copies a page of changes. Returns the new progress,
    /// and whether there are more marks or changes.
    async fn sync(
        self,
        awaited: &mut StandbyMarksTimer,
    ) -> Result<(ReconcileProgress, bool), Status> {
        let mut before = self.read_sync_state(awaited).await?;

        let (mut synced, cursor) = self.call_sync(&mut before).await?;
        awaited.follow(&synced, Instant::now());
        let progress = self.progress_after(&before.progress, &synced);
        self.counter
            .moved_members
            .send_replace(take(&mut synced.moved));

        // The cursor advances only once the changes before it are stored.
        self.copy_changes(synced.changes.take().unwrap_or_default())
            .await?;
        self.save_progress(before, &synced, cursor, &progress)
            .await?;
        Ok((progress, synced.has_more))
    }

    /// Stores the buffered copies and marks, and then reads the cursor and all else that `Sync` needs.
    async fn read_sync_state(self, awaited: &StandbyMarksTimer) -> Result<SyncState, Status> {
        let has_all_marks =
            self.node.cluster.is_none() || awaited.have_standbys_forwarded(Instant::now());
        self.store_buffer().await?;

        self.node
            .read(move |store| {
                let draft = CopyDraft::new(store);
                Ok(SyncState {
                    cursor: draft.get::<Mark>(CopyKey::Cursor.prefix())?,
                    progress: ReconcileProgress::read(store)?,
                    unconfirmed: draft.marks()?,
                    outbox: OutboxRow::read(store)?,
                    has_all_marks,
                })
            })
            .await
    }

    /// Sends the cursor and the marks, which it takes out of `state`. Returns the answer and the next cursor.
    async fn call_sync(self, state: &mut SyncState) -> Result<(Synced, Mark), Status> {
        let progress = &state.progress;
        let has_more_marks = state.unconfirmed.has_more;
        let request = counter::Sync {
            cursor: state.cursor.clone(),
            marks: take(&mut state.unconfirmed.marks),
            is_settled: progress.is_settled(state.outbox) && state.has_all_marks && !has_more_marks,
            // A node with a gap keeps saying that it lacks copies, because a further loss can take the
            // counter's record of that gap.
            copied_at: if progress.has_gap {
                None
            } else {
                progress.copied_at
            },
            has_moved: self.node.has_moved_activity(),
        };
        let response = self
            .counter
            .call(self.node, Operation::Sync(request))
            .await?;

        let mut synced = response.synced.unwrap_or_default();
        let Some(cursor) = synced.cursor.clone() else {
            return Err(unavailable("the counter has answered without its changes"));
        };
        synced.has_more |= has_more_marks;
        Ok((synced, cursor))
    }

    /// The progress that follows from the counter's answer. Logs any loss that the answer reveals.
    fn progress_after(self, before: &ReconcileProgress, synced: &Synced) -> ReconcileProgress {
        let mut progress = before.clone();
        // Rejected copies are offered once more after each start.
        if before.is_rejected && self.counter.resent.load(Relaxed) == 0 {
            progress.begin_resend();
        }
        progress.follow(synced, self.counter.config.public_key.to_string());

        if synced.is_lost {
            tracing::warn!("the counter has lost entries of this member: sending them again");
        }
        if progress.has_gap && !before.has_gap {
            tracing::error!(
                "the counter has lost data that this node had not copied: only reported loans return"
            );
        }
        progress
    }

    /// Stores the new cursor and progress, and removes the marks that are no longer needed.
    async fn save_progress(
        self,
        before: SyncState,
        synced: &Synced,
        cursor: Mark,
        progress: &ReconcileProgress,
    ) -> Result<(), Status> {
        let changed = (*progress != before.progress).then(|| progress.clone());
        let is_first_sync = before.progress == ReconcileProgress::default();
        let is_cursor_reset = synced.is_lost || synced.is_stale;

        self.update(move |draft| {
            draft.changes.doubts_all_loans = is_cursor_reset || is_first_sync;
            for (key, last) in before.unconfirmed.batches {
                // Until the cursor has passed a mark, only that mark would show the loss of its commit.
                if is_cursor_reset || last <= cursor.number {
                    draft.remove(key);
                }
            }

            if let Some(progress) = changed {
                draft.put(CopyKey::Progress.prefix(), &progress);
            }
            if before.cursor.as_ref() != Some(&cursor) {
                draft.put(CopyKey::Cursor.prefix(), &cursor);
            }
            Ok(())
        })
        .await
    }

    /// Stores the tombstones in a page of changes, and fetches the changed entries that the copies lack.
    async fn copy_changes(self, changes: counter::Changes) -> Result<(), Status> {
        let counter::Changes {
            entries,
            tombstones,
        } = changes;
        let uncopied = self.update(move |draft| {
            draft.add(&Copies {
                entries: Vec::new(),
                tombstones,
            })?;
            draft.uncopied(&entries)
        });
        let mut uncopied = uncopied.await?;

        while !uncopied.is_empty() {
            let asked = uncopied.len().min(MAX_BATCH);
            let subjects = uncopied[..asked].to_vec();
            let next = self.fetch(Operation::Fetch(Fetch { subjects })).await?;
            let served = uncopied.iter().position(|it| *it == next).unwrap_or(asked);
            uncopied.drain(..served);
        }
        Ok(())
    }

    /// Stores a page of copies, and the checks that this node lacks. Returns where the next page begins.
    async fn fetch(self, operation: Operation) -> Result<Vec<u8>, Status> {
        let response = Box::pin(self.counter.call(self.node, operation)).await?;
        let node = self.node.clone();
        let answered = response.entries;
        self.update(move |draft| {
            for entry in &answered {
                if draft.deleted_at(entry)?.is_none() {
                    refill_check(&node, entry);
                }
            }
            Ok(())
        })
        .await?;
        Ok(response.next)
    }

    /// Does one page of the current stage.
    async fn advance(self, mut progress: ReconcileProgress) -> Result<ReconcileProgress, Status> {
        let (position, next) = match progress.stage() {
            ReconcileStage::ResendTombstones => (
                self.resend(CopyKey::Tombstone, &mut progress).await?,
                ReconcileStage::ResendEntries,
            ),
            ReconcileStage::ResendEntries => (
                self.resend(CopyKey::Entries, &mut progress).await?,
                ReconcileStage::Copy,
            ),
            ReconcileStage::Copy => {
                let next = if progress.loans_queued.is_some() {
                    ReconcileStage::Done
                } else {
                    ReconcileStage::CompareLoans
                };
                (
                    self.fetch(Operation::CopyFrom(progress.position.clone()))
                        .await?,
                    next,
                )
            }
            ReconcileStage::CompareLoans => (
                self.compare_loans(progress.clone()).await?,
                ReconcileStage::Done,
            ),
            ReconcileStage::Done => return Ok(progress),
        };

        progress.position = position;
        if progress.position.is_empty() {
            progress.begin(next);
        }

        self.update(move |draft| {
            if progress.stage() == ReconcileStage::Done && progress.loans_queued.is_none() {
                progress.loans_queued = Some(OutboxRow::read(draft.ledger)?.last);
            }
            draft.put(CopyKey::Progress.prefix(), &progress);
            Ok(progress)
        })
        .await
    }

    /// Sends one page of copies back to the counter. Returns its last key, which is empty at the end.
    async fn resend(
        self,
        kind: CopyKey,
        progress: &mut ReconcileProgress,
    ) -> Result<Vec<u8>, Status> {
        let after = progress.position.clone();
        let (page, last) = self
            .update(move |draft| draft.resend_page(kind, &after))
            .await?;

        if page != Copies::default() {
            let count = page.entries.len() as u64;
            let rejected = self
                .counter
                .call(self.node, Operation::Resend(page))
                .await?
                .rejected;
            if rejected > 0 && progress.is_after_loss && !progress.is_rejected {
                progress.is_rejected = true;
                tracing::error!(
                    "the counter rejects copies: have accept_unproven set, then restart this node"
                );
            }
            self.counter.resent.fetch_add(count, Relaxed);
        }
        Ok(last)
    }

    /// Compares a page of reported loans with the copies, and queues those that the counter lacks or has in
    /// an older state. Returns the page's last key, which is empty at the end.
    async fn compare_loans(self, progress: ReconcileProgress) -> Result<Vec<u8>, Status> {
        let key = self.counter.key.clone();
        let member = self.node.me;
        let erasures = self.erasure_finder();

        self.update(move |draft| {
            let mut names = draft.page(LOANS, &progress.position)?;
            let mut corrections = None;
            for name in &names {
                let loan_key = [LOANS, name.as_slice()].concat();
                let loan = row::<LoanRow>(draft.ledger, &loan_key)?;
                let Some(loan) = loan.filter(|it| it.counted.is_some()) else {
                    continue;
                };

                let counted = loan.counted();
                let ids = key.ids(
                    member,
                    ActivityKind::Granted,
                    loan.number(),
                    tags(&counted.borrower),
                );
                let held = draft.held(&ids)?;
                let known = progress.loan_known_until(&ids, &held);
                let has_entry = held.read_entries().any(|it| ids.contains(&it.id));
                let barred_since = Tombstone::barred_since(held.tombstones);

                if !has_entry && barred_since.is_some() {
                    if corrections.is_none() {
                        corrections = Some(unsent_corrections(draft.ledger)?);
                    }
                    // The counter decides whether a later correction shares the loan again.
                    let corrected_at = corrections.as_ref().and_then(|it| it.get(&loan_key));
                    if corrected_at.copied() <= barred_since {
                        erasures.note(loan.number(), tags(&counted.borrower), draft)?;
                    }
                } else if known.map_or(counted.has_run, |until| until < loan.latest.as_of) {
                    draft.changes.loans.push(loan_key);
                }
            }
            Ok(names.pop().unwrap_or_default())
        })
        .await
    }

    async fn expire(self) -> Result<(), Status> {
        let now = self.writer.report().await?.horizon.micros();
        for kind in [CopyKey::Entries, CopyKey::Tombstone] {
            let mut next = Some(Vec::new());
            while let Some(after) = next {
                next = self
                    .update(move |draft| draft.expire(kind, &after, now))
                    .await?;
            }
        }
        Ok(())
    }
}

/// When each loan's last correction in the outbox was queued, by the loan's key.
fn unsent_corrections(ledger: &dyn Ledger) -> Result<BTreeMap<Vec<u8>, i64>> {
    let outbox = OutboxRow::read(ledger)?;
    let mut corrections = BTreeMap::new();
    for number in outbox.sent + 1..=outbox.last {
        if let Some(item) = QueuedItem::read(ledger, &OutboxItem::key(number))?
            && let QueuedWrite::Loan(loan) = item.write
            && loan.is_correction
        {
            corrections.insert(loan.key, item.queued_at);
        }
    }
    Ok(corrections)
}

#[cfg(test)]
mod tests;
