//! A node of a cluster as a whole: what is started, in which order, and how it ends.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use interlock_cluster::{Database, Error, Keys, RENEW_EVERY};
use interlock_engine::replica::with_stored_charters;
use interlock_node::CharterWatch;
use interlock_node::config::NeedsOperator;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::storage::destroyer::{PurgeHandle, Scope};
use interlock_node::writer::meters::WriterMeters;
use interlock_node::writer::{self, Report, WriterSide};
use interlock_node_transport::connection::{Credentials, Network};
use interlock_node_transport::system::Mutex;
use interlock_rules::charter::Charters;
use interlock_wire::sibling::LeaderState;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::admin::is_blank;
use super::discarded::{Backup, Discarded};
use super::election::{BackOff, Candidate};
use super::local_copy::{LocalCopy, SharedCopy};
use super::membership::{Membership, require_unique_name};
use super::siblings::{self, Siblings};
use super::state::{self, ClockOffset};
use super::step::Applied;
use super::view::MAX_LAG;
use super::{Cluster, Leader, delegate, settings, snapshot};
use crate::listeners;
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::{FirstSignature, close};
use crate::runtime::startup::{Node, spawn_local_tasks};

/// How long a starting node waits to be current and to hear a leader before it opens its API.
const SETTLE_TIMEOUT: Duration = RENEW_EVERY.saturating_mul(4);
/// How long a stopping node waits for its term to end.
const RESIGN_TIMEOUT: Duration = Duration::from_secs(3);
/// How long it waits for a leader to store its last application checks.
const CHECKS_TIMEOUT: Duration = Duration::from_secs(1);

/// Runs a node of a cluster until `stop` is done.
pub(crate) async fn run<N: Network>(
    node: Node,
    first_signature: FirstSignature,
    network: N,
    stop: impl Future<Output = ()>,
    ready: impl FnOnce(&NodeHandles),
) -> Result<()> {
    let node = Arc::new(node);
    let config = node.cluster_config()?;
    let (_key_lock, last_signed) = node.lock()?;
    check_peer_address(&node, &network).await?;

    let credentials = Arc::new(Credentials::new(node.transport_keys().fresh()?));
    node.connect_counter(&network, &credentials);
    let transport = siblings::transport(&node, network.clone(), credentials.clone());
    let siblings = Siblings::new(transport.clone(), node.feed);
    let database = node.database()?;
    require_unique_name(config, &database, &siblings).await?;
    let keys = prepare_store(&node, &database, &siblings, &last_signed).await?;

    let shutdown = CancellationToken::new();
    let running = shutdown.clone().drop_guard();
    let mut tasks = JoinSet::new();
    let (handles, cluster, copy, queue) =
        open(&node, keys, database, siblings, &shutdown, &mut tasks)?;
    tasks.spawn(
        node.transport_keys()
            .keep_valid(credentials.clone(), shutdown),
    );

    let mut listeners = JoinSet::new();
    listeners::open_siblings(
        &config.listen,
        &transport,
        (&handles, &cluster),
        &mut listeners,
    )
    .await?;

    let membership = Membership {
        cluster: cluster.clone(),
        handles: handles.clone(),
        address: config.advertise().to_owned(),
        retention: config.log_retention(),
    };
    let resigning = CancellationToken::new();
    let standing = resigning.clone().drop_guard();
    let stop_following = CancellationToken::new();
    let following = stop_following.clone().drop_guard();
    let meters = WriterMeters::default();
    let candidate = Candidate {
        node: node.clone(),
        cluster: cluster.clone(),
        copy: copy.clone(),
        handles: handles.clone(),
        network: network.clone(),
        credentials,
        meters: meters.clone(),
        last_signed,
        first_signature,
        resigning,
        closing: None,
        back_off: BackOff::default(),
    };

    // These outlast the listeners, whose last calls still need a leader.
    let mut background = JoinSet::new();
    background.spawn(delegate::run(queue, cluster.clone(), copy));
    let mut candidate = tokio::spawn(candidate.run(stop_following));

    let serve = async {
        settle(&cluster).await;

        listeners::open_api(&node.config, &network, &handles, &meters, &mut listeners).await?;
        tracing::info!(member = %node.feed.member, node = config.name, consortium = %node.consortium(), "ready");
        ready(&handles);
        handles
            .read
            .readiness
            .drain_after(stop, node.config.api.drain)
            .await;
        anyhow::Ok(())
    };
    let (served, failed) = tokio::select! {
        served = serve => (served, None),
        ended = &mut candidate => (Ok(()), Some(ended)),
        () = membership.run() => (Ok(()), None),
    };

    let store_checks = || {
        timeout(
            CHECKS_TIMEOUT,
            handles.read.checks.flush(&handles.read.writer),
        )
    };
    // Once this node has resigned, there may be no leader to store them.
    let _ = store_checks().await;
    drop(standing);
    let mut leader = cluster.leader.subscribe();
    let _ = timeout(
        RESIGN_TIMEOUT,
        leader.wait_for(|it| !matches!(it, Leader::Local(_))),
    )
    .await;

    drop(running);
    let deregister = timeout(RENEW_EVERY, membership.register(false));
    let _ = tokio::join!(close(listeners, "the listeners"), deregister);
    handles.read.lookup_log.flush().await;
    let _ = store_checks().await;

    drop(following);
    let ended = match failed {
        Some(ended) => ended,
        None => candidate.await,
    };
    close(tasks, "the node's tasks").await;
    background.shutdown().await;
    // Aborting the destroyer does not end its thread, for which the process would wait.
    handles.read.store.cancel_purges(&handles.content_keys);
    served.and(ended.context("the task that follows the log panicked")?)
}

/// Only a leader listens for other members. A wrong address must show now, and not in an emergency.
async fn check_peer_address(node: &Node, network: &impl Network) -> Result<()> {
    let Some(address) = &node.config.listen else {
        return Ok(());
    };
    match network.listen(address).await {
        // Perhaps by the leader, on the same machine.
        Err(error) if error.kind() == ErrorKind::AddrInUse => Ok(()),
        bound => bound
            .map(drop)
            .with_context(|| format!("cannot listen at {address} for other members")),
    }
}

/// Copies another node's store if this one cannot follow the log. Returns the keys of the log.
async fn prepare_store(
    node: &Node,
    database: &Database,
    siblings: &Siblings,
    last_signed: &LastSigned,
) -> Result<Keys> {
    let path = &node.cluster_config()?.keys;
    let keys = || {
        let keys = Keys::load(path).with_context(|| format!("cannot read {}", path.display()))?;
        keys.ok_or_else(|| {
            let why = format!(
                "{} is missing: run `interlock cluster join --replace`",
                path.display()
            );
            anyhow::Error::from(NeedsOperator(why))
        })
    };
    let store = node.config.open_store()?;

    if !is_blank(&store)? {
        let applied = Applied::read(&store)?.ok_or_else(|| {
            NeedsOperator(format!(
                "the store at {} is in no cluster: make one from it with `interlock cluster init`, or discard it with `interlock cluster join --replace`",
                node.config.data.display()
            ))
        })?;
        let keys = keys()?;
        database.note_position(applied.position);
        // Without the database the node starts anyway, degraded.
        if !matches!(
            database.fetch(applied.position, &keys).await,
            Err(Error::Pruned)
        ) {
            return Ok(keys);
        }
        tracing::warn!(
            step = applied.position.step,
            "the store is older than the log"
        );
    }
    drop(store);
    let joined =
        snapshot::receive(node, database, siblings, last_signed, Backup::IfPossible).await?;
    match (joined.kept, joined.discarded) {
        (Some(backup), None) => std::fs::remove_file(backup)?,
        (Some(backup), Some(_)) => {
            tracing::error!(backup = %backup.display(), "the old store had writes that the cluster lacks");
        }
        (None, Some(_)) => tracing::error!("the old store had writes that the cluster lacks"),
        (None, None) => {}
    }
    keys()
}

/// Opens the store, and starts what a node does in either role.
fn open(
    node: &Node,
    keys: Keys,
    database: Database,
    siblings: Siblings,
    shutdown: &CancellationToken,
    tasks: &mut JoinSet<()>,
) -> Result<(NodeHandles, Arc<Cluster>, SharedCopy, writer::MirrorQueue)> {
    let (store, last_commit, content_keys) = node.open_stores()?;
    let applied = Applied::read(&store)?.context("the store is an incomplete copy")?;
    ensure!(
        applied.position.cluster == keys.cluster(),
        "cluster.keys and the store belong to different clusters: run `interlock cluster join --replace`, or repeat `interlock cluster init --replace` if that was interrupted"
    );
    database.note_position(applied.position);

    let cluster = Cluster::new(
        node,
        keys,
        database,
        siblings,
        store.clone(),
        applied.position.step,
    )?;
    cluster.view_mut().discarded = Discarded::find(node, &store)?;

    let mut charters = with_stored_charters(Charters::first(node.first.clone()), &store)?;
    // Other versions in this node's charter file count once a leader has logged them.
    for signed in &node.later {
        if charters.feed(node.feed).is_none() {
            charters = charters.with("charter", signed)?.unwrap_or(charters);
        }
    }
    node.config
        .check_peppers_at_start(&node.peppers, &charters, node.clock.now())?;
    let (charters, watched) = watch::channel(Arc::new(charters));

    // Until a leader is heard, the store is as of this node's last commit.
    let at = last_commit.last_run().unwrap_or_else(|| node.clock.now());
    let at = at.min(node.clock.now()).micros();
    let unknown = LeaderState {
        at,
        ..LeaderState::default()
    };
    let fresh = state::freshness(&unknown, store.loss()?, 0, Instant::now());
    let report = Report::of_store(&store, &fresh)?;
    let (writer, mirror, queue) = writer::mirror(fresh, report);
    let side = WriterSide {
        writer,
        links: Arc::default(),
        charters: CharterWatch::new(watched),
    };

    let stores = (store.clone(), content_keys, last_commit.salts());
    let handles = node.handles(stores, side, Some(cluster.clone()), shutdown, tasks)?;
    let destructions = PurgeHandle::new(Scope::of(applied.needs_purge));
    spawn_local_tasks(&handles, destructions.clone(), &last_commit, tasks)?;

    let copy = LocalCopy {
        cluster: cluster.clone(),
        store,
        applied,
        last_commit,
        mirror,
        charters,
        access: handles.access.clone(),
        destructions,
        clock: node.clock.clone(),
        settings: settings::digest(&node.config, &node.settings)?,
        state: None,
        offset: ClockOffset::default(),
        are_charters_stale: false,
        are_tokens_stale: false,
    };
    copy.load_tokens()?;
    Ok((handles, cluster, Arc::new(Mutex::new(copy)), queue))
}

/// Waits a moment, so that a restarted node's first answers are not degraded without need.
async fn settle(cluster: &Cluster) {
    let end = Instant::now() + SETTLE_TIMEOUT;
    let is_settled = || {
        let view = cluster.view();
        !view.has_log()
            || (view.is_current_within(MAX_LAG) && view.has_leader() && view.roster.is_some())
    };
    while !is_settled() && Instant::now() < end {
        sleep(Duration::from_millis(10)).await;
    }
}
