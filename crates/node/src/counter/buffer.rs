//! Takes the copies and marks in the counter's responses to the store, in batches, so that no check waits
//! for the disk. What a crash or a full buffer loses is fetched again by `reconcile`.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use interlock_engine::ledger::rows::{CheckRow, CopyChanges};
use interlock_engine::ledger::{Ledger, LedgerError};
use interlock_engine::replica::Input;
use interlock_node_transport::system::Mutex;
use interlock_record::StatementId;
use interlock_wire::counter::{CallResponse, Copies, Entry, time};
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::{SubmitRequest, submit_request};
use interlock_wire::v1::ActivityKind;
use prost::Message as _;
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;
use tonic::{Code, Result, Status};

use super::copies::CopyDraft;
use super::{Counter, CounterContext};
use crate::writer::WriterHandle;

pub(super) const STORE_EVERY: Duration = Duration::from_millis(250);
/// How long a standby waits for its leader, and a stopping node for its writer.
pub(super) const STORE_TIMEOUT: Duration = Duration::from_secs(1);
const MAX_BUFFERED: usize = 65_536;
/// A commit, or a message to the leader, takes no further responses once it has this size.
const MAX_BATCH_BYTES: usize = 1 << 20;

/// The responses that are not stored yet, the oldest first.
#[derive(Default)]
pub struct CopyBuffer {
    queue: Mutex<VecDeque<Arc<Buffered>>>,
    pub(super) dropped: AtomicU64,
}

/// A length-delimited response with only `copies` and `mark`.
type Buffered = [u8];
type Batch = Vec<Arc<Buffered>>;

fn decode(buffered: &Buffered) -> CallResponse {
    CallResponse::decode_length_delimited(buffered).expect("`push` has encoded it")
}

impl CopyBuffer {
    /// Moves a response's copies and mark into the buffer.
    pub(super) fn push(&self, response: &mut CallResponse) {
        let copies = response.copies.take();
        let mark = response.mark.take();
        if copies.is_some() || mark.is_some() {
            let response = CallResponse {
                copies,
                mark,
                ..CallResponse::default()
            };
            let encoded = response.encode_length_delimited_to_vec().into();
            self.queue.lock().push_back(encoded);
        }
    }

    /// For checks, which go on while the store is unavailable. Other calls wait for it.
    pub(super) fn push_unless_full(&self, response: &mut CallResponse) {
        let is_full = self.queue.lock().len() >= MAX_BUFFERED;
        if is_full {
            self.dropped.fetch_add(1, Relaxed);
        } else {
            self.push(response);
        }
    }

    /// Takes over a standby's batch.
    ///
    /// # Errors
    /// If the batch cannot be decoded.
    pub fn push_forwarded(&self, mut encoded: &[u8]) -> Result<()> {
        while !encoded.is_empty() {
            let mut response = CallResponse::decode_length_delimited(&mut encoded)
                .map_err(|error| Status::invalid_argument(error.to_string()))?;
            self.push_unless_full(&mut response);
        }
        Ok(())
    }

    /// What this node has of these entries, whether stored or not. Blocks.
    pub(super) fn held(
        &self,
        ledger: &dyn Ledger,
        ids: &BTreeSet<Vec<u8>>,
    ) -> Result<Copies, LedgerError> {
        // The buffer is read first, because a response leaves it only once it is stored.
        let buffered = self.queue.lock().clone();
        let mut draft = CopyDraft::new(ledger);
        for copies in buffered.iter().filter_map(|it| decode(it).copies) {
            let mut entries = copies.read_entries();
            if entries.any(|it| ids.contains(&it.id))
                || copies.tombstones.iter().any(|it| ids.contains(&it.id))
            {
                draft.add(&copies)?;
            }
        }
        draft.held(ids)
    }

    fn batches(&self) -> Vec<Batch> {
        let buffered = self.queue.lock().clone();
        let mut batches = Vec::<Batch>::new();
        let mut bytes = 0;
        for next in buffered {
            let size = next.len();
            bytes += size;
            if bytes <= MAX_BATCH_BYTES
                && let Some(batch) = batches.last_mut()
            {
                batch.push(next);
            } else {
                batches.push(vec![next]);
                bytes = size;
            }
        }
        batches
    }

    /// During an election, one batch can be both forwarded and stored.
    fn remove(&self, batch: &[Arc<Buffered>]) {
        let mut queue = self.queue.lock();
        for done in batch {
            if queue.front().is_some_and(|it| Arc::ptr_eq(it, done)) {
                queue.pop_front();
            }
        }
    }

    async fn forward(&self, leader: Option<Channel>) {
        let Some(mut leader) = leader.map(SiblingClient::new) else {
            return;
        };
        for batch in self.batches() {
            let input = Some(submit_request::Input::CounterCopies(batch.concat()));
            match timeout(STORE_TIMEOUT, leader.submit(SubmitRequest { input })).await {
                Ok(Ok(_)) => {}
                // The leader cannot use the batch, or it is too large. Sending it again would block the queue.
                Ok(Err(error))
                    if matches!(error.code(), Code::InvalidArgument | Code::OutOfRange) =>
                {
                    self.dropped.fetch_add(batch.len() as u64, Relaxed);
                }
                _ => return,
            }
            self.remove(&batch);
        }
    }
}

/// Runs on every node of a cluster, and passes the buffer on while another node leads.
pub async fn forward_copies(node: CounterContext, leader: impl Fn() -> Option<Channel>) {
    let Some(counter) = &node.configured else {
        return;
    };
    let mut is_running = true;
    while is_running {
        is_running = tokio::select! {
            () = node.shutdown.cancelled() => false,
            () = sleep(STORE_EVERY) => true,
        };
        counter.buffer.forward(leader()).await;
    }
}

/// What the leader needs to change its copies.
#[derive(Clone, Copy)]
pub struct CopyWriter<'a> {
    /// The counter whose entries are copied.
    pub counter: &'a Counter,
    /// The node that keeps the copies.
    pub node: &'a CounterContext,
    /// Commits the changes.
    pub writer: &'a WriterHandle,
}

impl CopyWriter<'_> {
    pub(super) async fn store_buffer(self) -> Result<()> {
        self.update(|_| Ok(())).await
    }

    /// Stores the buffer, and with it whatever `change` writes.
    pub(super) async fn update<T: Send + 'static>(
        self,
        change: impl FnOnce(&mut CopyDraft<'_>) -> Result<T, LedgerError> + Send + 'static,
    ) -> Result<T> {
        let mut is_interrupted = self.counter.updating_copies.lock().await;
        if std::mem::replace(&mut *is_interrupted, true) {
            // The commit of a cancelled update may still be in the writer's queue.
            self.commit(vec![Input::CounterCopies(CopyChanges::default())])
                .await?;
        }
        let mut batches = self.counter.buffer.batches();
        let last = batches.pop().unwrap_or_default();
        for batch in batches {
            Box::pin(self.store_batch(batch, |_| Ok(()))).await?;
        }
        let result = Box::pin(self.store_batch(last, change)).await?;
        *is_interrupted = false;
        Ok(result)
    }

    async fn store_batch<T: Send + 'static>(
        self,
        batch: Batch,
        change: impl FnOnce(&mut CopyDraft<'_>) -> Result<T, LedgerError> + Send + 'static,
    ) -> Result<T> {
        let buffered = batch.clone();
        let (result, changes, deleted, sent) = self
            .node
            .read(move |store| {
                let mut draft = CopyDraft::new(store);
                let mut marks = Vec::new();
                for response in buffered.iter().map(|it| decode(it)) {
                    draft.add(&response.copies.unwrap_or_default())?;
                    marks.extend(response.mark);
                }
                draft.add_marks(marks);
                let result = change(&mut draft)?;
                Ok((result, draft.changes, draft.deleted, draft.sent))
            })
            .await?;

        let mut inputs: Vec<_> = self.forget_checks(&deleted).into_iter().collect();
        if !inputs.is_empty() {
            self.node.checks.flush(&self.node.writer).await;
        }
        if changes != CopyChanges::default() {
            inputs.push(Input::CounterCopies(changes));
        }
        inputs.extend(sent.map(Input::SentToCounter));

        self.commit(inputs).await?;
        self.counter.buffer.remove(&batch);
        Ok(result)
    }

    /// The input that removes the checks of deleted applications and loans, if there are any.
    fn forget_checks(self, deleted: &[(Entry, i64)]) -> Option<Input> {
        let forgotten = deleted.iter().filter_map(|(entry, at)| {
            let opened = self.counter.key.open(self.node.me, entry)?;
            let id = match entry.kind() {
                ActivityKind::Applied => StatementId::from_slice(&entry.id)?,
                ActivityKind::Granted => CheckRow::loan_id(&opened.subject.0, &opened.case_ref),
                ActivityKind::Unspecified => return None,
            };
            Some((opened.subject, id, time(*at)))
        });
        let forgotten: Vec<_> = forgotten.collect();
        (!forgotten.is_empty()).then_some(Input::ForgetChecks(forgotten))
    }

    /// Commits in order, and usually in one step.
    async fn commit(self, inputs: Vec<Input>) -> Result<()> {
        let mut begun = Vec::new();
        for input in inputs {
            begun.push(self.writer.begin_commit(input).await?);
        }
        for commit in begun {
            commit.committed().await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use interlock_engine::ledger::MemoryLedger;
    use interlock_wire::counter::Tombstone;

    use super::*;

    fn response() -> CallResponse {
        let tombstones = vec![Tombstone {
            id: vec![1; 32],
            at: 1,
            ..Tombstone::default()
        }];
        CallResponse {
            copies: Some(Copies {
                tombstones,
                ..Copies::default()
            }),
            ..CallResponse::default()
        }
    }

    #[test]
    fn a_full_buffer_drops_only_checks_and_removes_each_batch_once() {
        let buffer = CopyBuffer::default();
        for _ in 0..=MAX_BUFFERED {
            buffer.push_unless_full(&mut response());
        }
        buffer.push(&mut response());
        assert_eq!(buffer.dropped.load(Relaxed), 1);
        let batches = buffer.batches();
        assert_eq!(batches.len(), 3);
        for _ in 0..2 {
            buffer.remove(&batches[0]);
            assert_eq!(
                buffer.queue.lock().len(),
                MAX_BUFFERED + 1 - batches[0].len()
            );
        }
    }

    #[test]
    fn a_forwarded_response_is_held_before_it_is_stored() {
        let (buffer, encoded) = (
            CopyBuffer::default(),
            response().encode_length_delimited_to_vec(),
        );
        buffer
            .push_forwarded(&encoded[..9])
            .expect_err("it is truncated");
        buffer
            .push_forwarded(&encoded.repeat(2))
            .expect("it is valid");
        let held = buffer.held(&MemoryLedger::default(), &BTreeSet::from([vec![1; 32]]));
        assert_eq!(
            (held.ok(), buffer.queue.lock().len()),
            (response().copies, 2)
        );
    }
}
