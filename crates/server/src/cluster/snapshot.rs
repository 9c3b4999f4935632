//! Copies a whole store from one node to another. Backups would not do: they omit activities, and a
//! restore changes the store's id and with it every cursor.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use interlock_cluster::{Database, Keys};
use interlock_engine::ledger::{Column, MetaKey};
use interlock_node::config::ClusterConfig;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::custody::unconfirmed::UnconfirmedMarker;
use interlock_node_transport::system::clock::random;
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::Store;
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::{CopyStoreRequest, CopyStoreResponse};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use super::Joined;
use super::admin::is_blank;
use super::discarded::{self, Backup, Discarded};
use super::membership::current_status;
use super::siblings::Siblings;
use super::step::{Applied, push, ungroup};
use crate::runtime::startup::Node;

/// The size from which a part is sent, in bytes.
const PART_BYTES: usize = 2 * 1_024 * 1_024;
/// How many parts are queued for the receiver.
const MAX_WAITING: usize = 2;
/// How long another node has to say whether it can be copied from.
const STATUS_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a part may wait. The sender destroys no erased content during a copy.
const MAX_STALL: Duration = Duration::from_secs(60);

/// No other node can be copied from at the moment.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct NoSource(String);

/// The parts of a copy of `store`.
pub(crate) fn send(store: Store, keys: &Keys) -> ReceiverStream<Result<CopyStoreResponse, Status>> {
    let (sender, parts) = mpsc::channel(MAX_WAITING);
    let mut part = CopyStoreResponse {
        keys: keys.export().to_vec(),
        rows: Vec::new(),
    };
    let runtime = Handle::current();
    tokio::task::spawn_blocking(move || {
        let send = |part| {
            runtime
                .block_on(sender.send_timeout(part, MAX_STALL))
                .is_ok()
        };

        let mut bytes = 0;
        let mut position = Vec::new();
        let mut is_received = true;
        let visited = store.visit_all(|column, key, value| {
            if is_position(column, key) {
                position = value.to_vec();
                return true;
            }
            push(&mut part.rows, (column, key, Some(value)));
            bytes += key.len() + value.len();
            if bytes >= PART_BYTES {
                bytes = 0;
                is_received = send(Ok(std::mem::take(&mut part)));
            }
            is_received
        });

        // Last, because it marks the copy as complete.
        push(
            &mut part.rows,
            (Column::Meta, MetaKey::Position.bytes(), Some(&position)),
        );
        if is_received {
            send(
                visited
                    .map(|()| part)
                    .map_err(|error| Status::internal(error.to_string())),
            );
        }
    });
    ReceiverStream::new(parts)
}

fn is_position(column: Column, key: &[u8]) -> bool {
    column == Column::Meta && key == MetaKey::Position.bytes()
}

/// Replaces this node's store and keys with those of a node that follows the log.
pub(super) async fn receive(
    node: &Node,
    database: &Database,
    siblings: &Siblings,
    last_signed: &LastSigned,
    backup: Backup,
) -> Result<Joined> {
    let config = node.cluster_config()?;
    let (from, channel) = source(config, database, siblings).await?;
    let kept = keep_old_store(node, database, backup).await?;

    tracing::info!(from, "copying another node's store");
    let mut client = SiblingClient::new(channel).max_decoding_message_size(usize::MAX);
    let copy = async {
        let mut parts = client.copy_store(CopyStoreRequest {}).await?.into_inner();
        let first = parts.message().await?.context("it is empty")?;
        // Until a leader confirms it, this node does not know what the others have signed.
        UnconfirmedMarker::set(last_signed)?;

        // A damaged store cannot tell, and one of another origin has backups that are not the cluster's.
        let old = Store::open(&node.config.data, random()?).ok();
        let old = old.filter(|old| old.is_replicated().unwrap_or(false));
        let loans = old
            .and_then(|old| old.loan_content_ids().ok())
            .unwrap_or_default();

        interlock_store::discard(&node.config.data)?;
        let store = Store::open(&node.config.data, random()?)?;
        store.set_replicated(true, &[])?;
        // The copy has no trace of loans that were destroyed meanwhile, but this node's backups do.
        store.bury_loans(&loans)?;
        Keys::import(&config.keys, &first.keys)
            .with_context(|| format!("cannot write {}", config.keys.display()))?;
        let written = write(store.clone(), first, parts).await?;
        anyhow::Ok((written, Discarded::find(node, &store)?))
    };

    let ((step, rows), discarded) = copy
        .await
        .with_context(|| format!("cannot copy the store of {from}"))?;
    Ok(Joined {
        from,
        step,
        rows,
        kept,
        discarded,
    })
}

/// Backs up this node's store, unless it is empty or the log has all of it. Returns the backup.
async fn keep_old_store(
    node: &Node,
    database: &Database,
    backup: Backup,
) -> Result<Option<PathBuf>> {
    let store = match Store::open(&node.config.data, random()?) {
        Ok(store) if is_blank(&store).unwrap_or(false) => return Ok(None),
        Ok(store) => store,
        Err(error) => {
            tracing::warn!(%error, "the old store cannot be opened, and is not kept");
            return Ok(None);
        }
    };
    let position = Applied::read(&store)
        .ok()
        .flatten()
        .map(|applied| applied.position);
    let keys = Keys::load(&node.cluster_config()?.keys).ok().flatten();
    if let Some((position, keys)) = position.zip(keys)
        && database.fetch(position, &keys).await.is_ok()
    {
        return Ok(None);
    }
    discarded::keep(
        node,
        &store,
        position.map_or(0, |position| position.step),
        backup,
    )
}

/// The node to copy from, preferably a standby.
pub(super) async fn source(
    config: &ClusterConfig,
    database: &Database,
    siblings: &Siblings,
) -> Result<(String, Channel)> {
    let Some(head) = database.exists().await? else {
        bail!("the database has no cluster: run `interlock cluster init` on the first node");
    };
    let mut nodes = database.roster().await?.nodes;
    nodes.sort_by_key(|node| Some(&node.name) == head.leader.as_ref());
    let mut tried = Vec::new();
    for node in nodes.into_iter().filter(|node| node.name != config.name) {
        let channel = siblings.channel(&node.address);
        let why = match current_status(channel.clone(), STATUS_TIMEOUT).await {
            Ok(status) if status.id == head.position.cluster => return Ok((node.name, channel)),
            Ok(_) => "it is in another cluster".to_owned(),
            Err(error) => error.to_string(),
        };
        tried.push(format!("{} at {}: {why}", node.name, node.address));
    }
    if tried.is_empty() {
        bail!(NoSource(
            "there is no other node to copy from: start the node that created the cluster, and give each node its own cluster.name".to_owned()
        ));
    }
    bail!(NoSource(format!(
        "no node to copy from ({}): one must be running and have the same feed key",
        tried.join("; ")
    )))
}

/// Writes the parts. Returns the step that the copy is at, and the number of rows.
async fn write(
    store: Store,
    first: CopyStoreResponse,
    mut parts: Streaming<CopyStoreResponse>,
) -> Result<(u64, u64)> {
    let mut next = Some(first);
    let mut count = 0;
    while let Some(part) = next {
        let store = store.clone();
        let write = move || {
            let mut rows = ungroup(&part.rows)?;
            let last = rows.pop_if(|(column, key, _)| is_position(*column, key));
            let applied = last.and_then(|(.., value)| Applied::decode(value?));
            store.apply(rows.iter().copied())?;
            if let Some(applied) = applied {
                store.spare_live_loans()?;
                // This node may have content keys of statements that were erased while it was away.
                Applied {
                    needs_purge: true,
                    ..applied
                }
                .commit(&store, &[])?;
            }
            anyhow::Ok((rows.len() as u64, applied))
        };

        let (rows, applied) = run_blocking(write).await??;
        count += rows;
        if let Some(applied) = applied {
            return Ok((applied.position.step, count));
        }
        next = parts.message().await?;
    }
    bail!("the copy ended early")
}
