//! Sends the counter the charter versions that it lacks, in batches.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::CharterReader;
use interlock_record::Digest;
use interlock_rules::charter::{Charters, SignedCharter, file::ChainFile};
use interlock_store::Store;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{CallRequest, CallResponse, Ids};
use tokio::time::timeout;
use tonic::Result;

use super::batching::InstanceClient;
use super::{CounterContext, is_outage, unavailable};
use crate::storage::reads::shutting_down;

/// A batch ends with the version that reaches this size. JSON at most doubles it, so it fits in a message.
const BATCH_BYTES: usize = 4 << 20;
/// An upper bound on the size of a signature in JSON.
const SIGNATURE_BYTES: usize = 320;
/// A shorter history is sent whole, which is faster than asking what the counter has.
const SHORT_HISTORY_BYTES: usize = 256 << 10;
/// The counter verifies each batch, and then writes its whole history.
const CALL_TIMEOUT: Duration = Duration::from_secs(120);

/// An offer to one instance of the counter.
pub(super) struct CharterOffer {
    pub client: Arc<InstanceClient>,
    pub node: CounterContext,
    pub key_check: Digest,
}

impl CharterOffer {
    /// Makes the offer, or waits for the one that is running. It continues if the caller gives up,
    /// because a long history takes longer than any call may.
    pub(super) async fn run(self) -> Result<()> {
        let Ok(running) = self.client.offering.clone().try_lock_owned() else {
            drop(self.client.offering.lock().await);
            return Ok(());
        };
        let task = tokio::spawn(async move {
            let _running = running;
            tokio::select! {
                biased;
                () = self.node.shutdown.cancelled() => Err(shutting_down()),
                sent = Box::pin(self.send()) => sent,
            }
        });
        task.await.map_err(|_| shutting_down())?
    }

    async fn send(&self) -> Result<()> {
        let charters = self.node.charters.now();
        let mut reader = CharterReader::new(self.first_missing(&charters).await?);
        loop {
            let first = charters.chain()[0].text.clone();
            let read = move |store: &Store| Ok((next_batch(first, &mut reader, store)?, reader));
            let (Some(file), rest) = self.node.read(read).await? else {
                return Ok(());
            };
            reader = rest;
            self.call(charters.newest().id(), Operation::Offer(file))
                .await?;
        }
    }

    /// A version number below which the counter lacks nothing, on any branch.
    async fn first_missing(&self, charters: &Charters) -> Result<u32> {
        if charters.known().map(|it| it.text.len()).sum::<usize>() < SHORT_HISTORY_BYTES {
            return Ok(2);
        }
        let mut versions: Vec<_> = charters.known().collect();
        versions.sort_by_key(|it| it.version);
        let mut first_missing = u32::MAX;
        // The counter has the predecessor of every version that it has.
        let mut implied = BTreeSet::new();
        while let Some(charter) = versions.pop() {
            if implied.contains(&charter.id()) || self.counter_has(charter.id()).await? {
                implied.extend(charter.previous);
            } else {
                first_missing = charter.version;
            }
        }
        Ok(first_missing)
    }

    async fn counter_has(&self, charter: Digest) -> Result<bool> {
        match self.call(charter, Operation::Get(Ids::default())).await {
            Ok(response) => Ok(!response.needs_charters),
            Err(error) if is_outage(&error) => Err(error),
            // It has the version, and its outdated charter does not allow the call.
            Err(_) => Ok(true),
        }
    }

    async fn call(&self, charter: Digest, operation: Operation) -> Result<CallResponse> {
        let request = CallRequest {
            key_check: self.key_check.to_vec(),
            charter: charter.0.to_vec(),
            operation: Some(operation),
            ..CallRequest::default()
        };
        let answer = timeout(CALL_TIMEOUT, Box::pin(self.client.call(request))).await;
        answer.map_err(|_| unavailable("no answer in time"))?
    }
}

/// A charter file with the first version and the next stored ones, if any are left.
fn next_batch(
    first: String,
    reader: &mut CharterReader,
    store: &Store,
) -> Result<Option<String>, LedgerError> {
    let mut versions = vec![SignedCharter {
        document: first,
        signatures: Vec::new(),
    }];
    let mut bytes = 0;
    while bytes < BATCH_BYTES
        && let Some(signed) = reader.next(store)?
    {
        bytes += signed.document.len() + signed.signatures.len() * SIGNATURE_BYTES;
        versions.push(signed);
    }

    if bytes == 0 {
        return Ok(None);
    }
    Ok(Some(
        serde_json::to_string(&ChainFile::of(&versions)).expect("a charter file has only text"),
    ))
}
