//! Starts a node whatever its state: it creates the cluster, joins it, or just runs.

use std::pin::pin;
use std::time::Duration;

use anyhow::ensure;
use interlock_cluster::{Database, Error, Keys};
use interlock_node::config::LoadedConfig;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node_transport::connection::Tcp;
use tokio::time::sleep;

use super::admin::{adopt, complete, generate_keys, is_blank};
use super::siblings::Siblings;
use super::snapshot::{self, NoSource};
use super::step::Applied;
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::FirstSignature;
use crate::runtime::startup::Node;

/// The pause while the database or the other nodes are not there yet.
const RETRY_AFTER: Duration = Duration::from_millis(500);

/// The database has no cluster, and this node has lost the store that it once had.
#[derive(Debug, thiserror::Error)]
#[error(
    "the database has no cluster, and this node has lost its store, so it does not create an empty one: check cluster.database, or run `interlock cluster init --replace` on a node that has the data. To begin without data, stop this node and run `interlock cluster init`"
)]
struct LostStore;

/// Runs a node until `stop` is done. If it is in no cluster yet, it first creates one if the database
/// has none, or else joins if it has no store. For that it waits for the database and the other nodes.
///
/// # Errors
/// As [`interlock_node::run`]. In particular if the database has a cluster, and the node a store from outside it.
pub async fn start(
    materials: LoadedConfig,
    stop: impl Future<Output = ()>,
    ready: impl FnOnce(&NodeHandles),
) -> anyhow::Result<()> {
    let node = Node::from(materials);
    let mut stop = pin!(stop);
    let database = node.database()?;

    let mut logged = String::new();
    let mut new_keys = None;
    while let Err(error) = enter(&node, &database, &mut new_keys).await {
        let is_passing = error.is::<NoSource>()
            || error.is::<LostStore>()
            || matches!(
                error.downcast_ref(),
                Some(Error::Unavailable(_) | Error::AlreadyInitialised { .. })
            );
        if !is_passing {
            return Err(error);
        }

        let why = format!("{error:#}");
        if why != logged {
            tracing::warn!("waiting to enter the cluster: {why}");
            logged = why;
        }
        tokio::select! {
            () = sleep(RETRY_AFTER) => {}
            () = &mut stop => return Ok(()),
        }
    }

    drop(database);
    Box::pin(super::run(node, FirstSignature::Careful, Tcp, stop, ready)).await
}

/// Creates the cluster, or finds a node to copy from. Running the node does the rest.
///
/// All attempts use the same `new_keys`, because one that has timed out may still create the tables.
async fn enter(
    node: &Node,
    database: &Database,
    new_keys: &mut Option<Keys>,
) -> anyhow::Result<()> {
    let config = node.cluster_config()?;
    let (_lock, last_signed) = node.lock()?;
    let store = node.config.open_store()?;
    let is_blank = is_blank(&store)?;
    let is_replicated = store.is_replicated()?;
    drop(store);
    if is_replicated && !is_blank {
        return Ok(());
    }

    let own = Keys::load(&config.keys)?.map(|keys| keys.cluster());
    let position = match database.exists().await? {
        // The store is not touched before the tables exist, so a node that loses the race can join.
        None if !is_replicated => {
            let has_run = (own.is_some() && new_keys.is_none())
                || last_signed.head().is_some()
                || LastCommitFile::look(&node.config.last_commit())?.is_some();
            ensure!(!(is_blank && has_run), LostStore);
            let keys = new_keys.take().map_or_else(|| generate_keys(config), Ok)?;
            let created = database.create(new_keys.insert(keys), false).await;
            if matches!(created, Err(Error::Refused(_))) {
                // The next start would take them for those of an earlier cluster.
                std::fs::remove_file(&config.keys)?;
            }
            created?
        }
        // An earlier attempt was interrupted after it had created the tables.
        Some(head) if !is_replicated && head.term == 0 && own == Some(head.position.cluster) => {
            head.position
        }
        // An incomplete copy.
        None => return Err(LostStore.into()),
        Some(_) if is_blank => {
            let siblings = Siblings::over_tcp(node)?;
            return snapshot::source(config, database, &siblings)
                .await
                .map(drop);
        }
        Some(_) => return Ok(()),
    };

    tracing::info!("this node has created the cluster");
    let (store, mut last_commit, _) = node.open_stores()?;
    let needs_purge = complete(node, &store, &last_signed)?;
    adopt(
        node,
        &store,
        &mut last_commit,
        Applied {
            position,
            needs_purge,
        },
    )
}
