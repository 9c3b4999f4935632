//! Runs queued calls in batches, each with one commit.
//!
//! A worker reads the rows that all calls of a batch need, runs the calls in memory, and commits unless one
//! of those rows has changed meanwhile. After such a conflict it runs the whole batch again. No call is
//! answered before the commit, so every answer to a check has been charged and logged.

use std::sync::Arc;

use interlock_counter_core::operations::Call;
use interlock_counter_core::store::{HISTORY_SCHEMA, Marks, Query};
use interlock_counter_core::transaction::Transaction;
use interlock_wire::counter::{CallResponse, MAX_MARKS, Mark};
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::{mpsc, oneshot};
use tonic::Result;

use crate::server::InstanceState;
use crate::store::{Store, StoreError, random_token};

/// A call, and where its answer goes.
pub(crate) type Queued = (Call, oneshot::Sender<Result<CallResponse>>);

/// A task with its own connection to the store.
pub(crate) struct Worker {
    pub shared: Arc<InstanceState>,
    pub store: Store,
}

impl Worker {
    pub(crate) fn new(shared: &Arc<InstanceState>) -> Self {
        Self {
            shared: shared.clone(),
            store: shared.options.store.reconnected(),
        }
    }

    /// Answers calls until the queue closes. Whatever has queued up during one commit goes into the next, up
    /// to `most` calls.
    pub(crate) async fn serve(self, mut queue: mpsc::Receiver<Queued>, most: usize) {
        let mut batch = Vec::new();
        while queue.recv_many(&mut batch, most).await > 0 {
            let (answers, marks) = loop {
                // Drop the calls whose node has stopped waiting. It may since have sent a later state of the
                // same loan, which the old call would overwrite.
                batch.retain(|(_, answer)| !answer.is_closed());

                let want = |rows: &Transaction, query: &mut Query| {
                    for (call, _) in &batch {
                        call.want(rows, query);
                    }
                };
                let run = |rows: &mut Transaction| -> Vec<_> {
                    batch.iter().map(|(call, _)| call.run(rows)).collect()
                };
                match self.attempt(want, run).await {
                    Ok(Some(committed)) => break committed,
                    Ok(None) => {}
                    Err(error) => {
                        self.shared.note_database(Some(&error));
                        let why = "the counter cannot use its database";
                        let refused = Err(refusal(ErrorReason::CounterUnavailable, why));
                        break (vec![refused; batch.len()], Marks::new());
                    }
                }
            };

            for ((call, caller), answer) in batch.drain(..).zip(answers) {
                let mark = marks.get(call.feed.member.as_str());
                let _ = caller.send(answer.map(|it| with_mark(it, mark)));
            }
        }
    }

    /// Reads rows until `want` names no new ones, then runs and commits. Returns `None` if the caller must try
    /// again: after a conflict, or if the settings have changed.
    pub(crate) async fn attempt<T>(
        &self,
        want: impl Fn(&Transaction, &mut Query),
        run: impl FnOnce(&mut Transaction) -> T,
    ) -> Result<Option<(T, Marks)>, StoreError> {
        let InstanceState {
            options,
            consortium,
            ..
        } = &*self.shared;
        let mut rows = Transaction::new(consortium.borrow().clone());
        rows.stamps = self.store.stamps().clone();

        for round in 0.. {
            let now = options.clock.stepped().map(|_| options.clock.now());
            let mut query = Query {
                revision: rows.consortium.revision,
                now,
                ..Query::default()
            };
            want(&rows, &mut query);
            rows.skip_loaded(&mut query);
            let has_all_rows =
                query.subjects.is_empty() && query.ranges.is_empty() && query.histories.is_empty();
            // The first round always reads, to get the time and any new settings.
            if round > 0 && has_all_rows {
                break;
            }

            let mut snapshot = self.store.read(&query).await?;
            if let Some(settings) = snapshot.settings.take() {
                let changed = options.verify(settings, Some(&rows.consortium.charters))?;
                if changed.schema == HISTORY_SCHEMA {
                    consortium.send_replace(Arc::new(changed));
                } else {
                    // A backup of schema 1 has been restored.
                    self.store.add_history().await?;
                }
                return Ok(None);
            }
            rows.load(query, snapshot)?;
        }

        let result = run(&mut rows);
        Ok(self.commit(rows).await?.map(|marks| (result, marks)))
    }

    /// Returns each member's mark, its receipt for the commit, or `None` after a conflict.
    async fn commit(&self, mut rows: Transaction) -> Result<Option<Marks>, StoreError> {
        let before = &rows.consortium.recovery;
        let after = &rows.recovery;
        let is_loss = after.detected_at != before.detected_at;
        let has_recovered = after.awaited.is_empty() && !before.awaited.is_empty();
        let restored = std::mem::take(&mut rows.restored);

        let Some(commit) = rows.finish(random_token) else {
            return Ok(Some(Marks::new()));
        };
        let Some(marks) = self.store.commit(commit).await? else {
            return Ok(None);
        };

        if is_loss {
            self.shared.note_loss();
        } else if has_recovered {
            tracing::info!("no member is awaited any longer");
        }
        for (member, count) in restored {
            self.shared.meters.count_restored(member, count);
        }

        // The sweeper looks for these marks later, to detect lost commits. One mark per commit is enough.
        let mut unverified = self.shared.unverified_marks();
        if unverified.len() < MAX_MARKS {
            unverified.extend(
                marks
                    .first_key_value()
                    .map(|(member, it)| (member.clone(), it.clone())),
            );
        }
        Ok(Some(marks))
    }
}

/// Adds the caller's mark, which is known only after the commit.
fn with_mark(mut response: CallResponse, mark: Option<&Mark>) -> CallResponse {
    if response.copies.is_some() {
        response.mark = mark.cloned();
    }
    if let Some(synced) = response.synced.as_mut().filter(|it| it.cursor.is_none()) {
        synced.cursor = mark.cloned();
    }
    response
}
