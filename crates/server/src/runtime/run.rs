//! The node as a whole: what is started, in which order, and how it ends.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use interlock_engine::replica::has_unqueued_destruction;
use interlock_node::config::LoadedConfig;
use interlock_node::custody::monitor_signer;
use interlock_node::storage::destroyer::{PurgeHandle, Scope};
use interlock_node::writer::commit::StoreDisk;
use interlock_node::writer::meters::WriterMeters;
use interlock_node_transport::connection::Network;
use interlock_node_transport::system::threads::until_shutdown;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::runtime::handles::NodeHandles;
use crate::runtime::startup::{Node, Writing, spawn_counter_tasks, spawn_local_tasks, start_of};
use crate::{cluster, listeners};

/// How long running calls may take when the node shuts down.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(3);

/// When the node signs its first record after a start.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FirstSignature {
    /// Once it has the record that it signed last, and a quorum of groups has named the head of its
    /// feed.
    Careful,
    /// At once, because its operator says so, for this reason.
    Forced(String),
}

/// Runs a node in a network until `stop` is done. `ready` is called once it answers.
///
/// # Errors
/// When the node cannot start, or its disk fails; says why and where.
pub async fn run(
    materials: LoadedConfig,
    first_signature: FirstSignature,
    network: impl Network,
    stop: impl Future<Output = ()>,
    ready: impl FnOnce(&NodeHandles),
) -> anyhow::Result<()> {
    let node = Node::from(materials);
    if node.config.cluster.is_some() {
        return Box::pin(cluster::run(node, first_signature, network, stop, ready)).await;
    }
    let config = &node.config;
    let (_key_lock, mut last_signed) = node.lock()?;
    let (store, mut last_commit, content_keys) = node.open_stores()?;
    let credentials = Arc::new(node.transport_keys().first_credentials()?);
    node.connect_counter(&network, &credentials);
    let (start, unconfirmed) = start_of(first_signature, &mut last_signed, &store, node.feed)?;
    let replica = node.open_replica(start, &store, last_commit.last_run())?;
    last_commit.follow(&store)?;
    config.check_peppers_at_start(&node.peppers, replica.charters(), node.clock.now())?;
    let (writing, side) = Writing::new(replica, &node.clock);
    let destructions = PurgeHandle::new(Scope::of(has_unqueued_destruction(&store)?));
    let shutdown = CancellationToken::new();
    let _running = shutdown.clone().drop_guard();
    let mut listeners = JoinSet::new();
    let mut peers = JoinSet::new();
    let stores = (store.clone(), content_keys, last_commit.salts());
    let handles = node.handles(stores, side, None, &shutdown, &mut peers)?;
    handles.read.readiness.require_credentials(&credentials);

    let meters = WriterMeters::default();
    let context = node.peer_context(&network, &credentials, &handles);

    listeners::open_api(config, &network, &handles, &meters, &mut listeners).await?;
    let listen = listeners::open_peers(config.listen.as_deref(), &context, &mut listeners).await?;
    spawn_local_tasks(&handles, destructions.clone(), &last_commit, &mut peers)?;
    let disk = StoreDisk {
        store,
        last_signed: last_signed.signed_by(node.signer.clone()),
        last_commit,
        meters: meters.clone(),
        progress: handles.writer.progress().clone(),
        shutdown: shutdown.clone(),
    };
    let parts = (Some(destructions), unconfirmed, meters);
    let mut writer_ended = writing.spawn(&node, &context.1, disk, parts, &mut peers)?;
    if let Some(signer) = node.external_signer.clone() {
        let keys = node.transport_keys();
        peers.spawn(until_shutdown(
            shutdown.clone(),
            monitor_signer(signer, keys, credentials.clone()),
        ));
    }
    peers.spawn(
        node.transport_keys()
            .keep_valid(credentials, shutdown.clone()),
    );
    spawn_counter_tasks(&handles, &mut peers);
    tracing::info!(member = %node.feed.member, listen, consortium = %node.consortium(), "ready");
    ready(&handles);

    let stop = handles.read.readiness.drain_after(stop, config.api.drain);
    // The writer ends by itself only when the disk fails; nothing can go on then.
    let failed = tokio::select! {
        () = stop => None,
        ended = &mut writer_ended => Some(ended),
    };

    // In this order: listeners, peers, writer; the store closes with its last holder.
    shutdown.cancel();
    close(listeners, "the listeners").await;
    handles.read.lookup_log.flush().await;
    handles.read.checks.flush(&handles.read.writer).await;
    close(peers, "the tasks for peers").await;
    handles.writer.shutdown().await;
    let ended = match failed {
        Some(ended) => ended,
        None => writer_ended.await,
    };
    // Aborting the destroyer does not end its thread, for which the process would wait.
    handles.read.store.cancel_purges(&handles.content_keys);
    ended
        .context("the writer panicked")?
        .context("the writer failed")
}

/// Waits for tasks to end, and aborts those that take too long, for example because a client hangs.
pub(crate) async fn close(mut tasks: JoinSet<()>, what: &str) {
    let all = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(SHUTDOWN_GRACE, all).await.is_err() {
        tracing::warn!(what, "aborted at shutdown");
        tasks.shutdown().await;
    }
}
