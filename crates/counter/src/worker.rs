//! Runs queued calls in batches, each with one commit, and removes what has expired.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::charter::{Charters, file};
use interlock_wire::counter::CallResponse;
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::{mpsc, oneshot};
use tonic::Status;

use crate::operations::Call;
use crate::server::{InstanceState, Options};
use crate::store::{Query, Settings, Store, StoreError};
use crate::transaction::{Consortium, Transaction};

/// How often expired rows are looked for. That also shows whether the database works.
const SWEEP_EVERY: Duration = Duration::from_secs(1);
const MAX_SWEPT: usize = 256;

/// A call, and where its answer goes.
pub(crate) type Queued = (Call, oneshot::Sender<Result<CallResponse, Status>>);

/// A task with its own connection to the store.
pub(crate) struct Worker {
    shared: Arc<InstanceState>,
    store: Store,
}

impl Worker {
    pub(crate) fn new(shared: &Arc<InstanceState>) -> Self {
        Self { shared: shared.clone(), store: shared.options.store.reconnected() }
    }

    /// Whatever has queued up during one commit goes into the next, up to `most` calls.
    pub(crate) async fn serve(self, mut queue: mpsc::Receiver<Queued>, most: usize) {
        let mut batch = Vec::new();
        while queue.recv_many(&mut batch, most).await > 0 {
            let answers = loop {
                // A node that has given up may since have sent a later state of the same loan.
                batch.retain(|(_, answer)| !answer.is_closed());
                let want = |rows: &Transaction, query: &mut Query| {
                    for (call, _) in &batch {
                        call.want(rows, query);
                    }
                };
                match self
                    .attempt(want, |rows| batch.iter().map(|(call, _)| call.run(rows)).collect())
                    .await
                {
                    Ok(Some(answers)) => break answers,
                    Ok(None) => {}
                    Err(error) => {
                        self.shared.note_database(Some(&error));
                        break vec![
                            Err(refusal(
                                ErrorReason::CounterUnavailable,
                                "the counter cannot use its database"
                            ));
                            batch.len()
                        ];
                    }
                }
            };
            for ((_, caller), answer) in batch.drain(..).zip(answers) {
                let _ = caller.send(answer);
            }
        }
    }

    pub(crate) async fn sweep_forever(self) {
        loop {
            let swept = self.sweep().await;
            self.shared.note_database(swept.as_ref().err());
            if !matches!(swept, Ok(MAX_SWEPT)) {
                tokio::time::sleep(SWEEP_EVERY).await;
            }
        }
    }

    /// Returns how many rows were due.
    async fn sweep(&self) -> Result<usize, StoreError> {
        let expire = |rows: &mut Transaction| {
            let due = rows.subjects();
            for subject in &due {
                rows.update(subject, |_| ());
            }
            (due.len(), rows.now)
        };
        let Some((count, now)) = self.attempt(|_, query| query.due = MAX_SWEPT, expire).await?
        else {
            return Ok(0);
        };
        self.store.trim_log(now - self.shared.options.limits.log_retention.micros()).await?;
        Ok(count)
    }

    /// Reads until nothing more is wanted, runs, and commits. Returns `None` after a conflict.
    pub(crate) async fn attempt<T>(
        &self,
        want: impl Fn(&Transaction, &mut Query),
        run: impl FnOnce(&mut Transaction) -> T,
    ) -> Result<Option<T>, StoreError> {
        let InstanceState { options, consortium, .. } = &*self.shared;
        let mut rows = Transaction::new(consortium.borrow().clone());
        for round in 0.. {
            let now = options.clock.stepped().map(|_| options.clock.now());
            let mut query = Query { revision: rows.consortium.revision, now, ..Query::default() };
            want(&rows, &mut query);
            rows.skip_loaded(&mut query);
            if round > 0 && query.subjects.is_empty() && query.ranges.is_empty() {
                break;
            }
            let mut snapshot = self.store.read(&query).await?;
            if let Some(settings) = snapshot.settings.take() {
                rows.consortium = Arc::new(verify(settings, options)?);
                consortium.send_replace(rows.consortium.clone());
            }
            rows.load(query, snapshot)?;
        }
        let result = run(&mut rows);
        let Some(commit) = rows.finish() else { return Ok(Some(result)) };
        Ok(self.store.commit(commit).await?.then_some(result))
    }
}

pub(crate) fn verify(settings: Settings, options: &Options) -> Result<Consortium, StoreError> {
    let Settings { revision, created_at, identity, charters: file } = settings;
    let unusable = |why: String| StoreError::Unusable(why);
    let expected = options.identity().map_err(|error| unusable(error.to_string()))?;
    for (part, why) in [
        (0..1, "its schema needs a newer version of Interlock"),
        (1..33, "it belongs to another consortium"),
        (33..65, "it was set up with another key_check"),
    ] {
        if identity.get(part.clone()) != expected.get(part) {
            return Err(unusable(why.to_owned()));
        }
    }
    let charters = read_charters(&file).map_err(|error| unusable(error.to_string()))?;
    Ok(Consortium { revision, created_at, charters, file })
}

pub(crate) fn read_charters(text: &str) -> anyhow::Result<Charters> {
    let (first, later) = file::read("the charter", text)?;
    Ok(Charters::first(first).with_all("the charter", &later)?)
}
