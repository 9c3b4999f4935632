//! Takes a stopped node into a cluster, and out of it.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use interlock_cluster::{Database, Error, Head, Keys, LEASE};
use interlock_engine::ledger::rows::StoredRow;
use interlock_engine::ledger::{Column, MetaKey};
use interlock_engine::replica::{SigningPrecondition, has_unqueued_destruction, head_of};
use interlock_node::config::{ClusterConfig, Config, LoadedConfig, NeedsOperator};
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::custody::unconfirmed::UnconfirmedMarker;
use interlock_node::storage::destroyer::{Scope, destroy};
use interlock_node_transport::system::clock::random;
use interlock_record::{Time, hex};
use interlock_store::Store;
use interlock_types::loss::LossRow;
use interlock_wire::sibling::{LeaderState, Step};
use prost::Message as _;
use serde::Serialize;

use super::discarded::{Backup, Discarded};
use super::history::{History, Parting};
use super::membership::require_unique_name;
use super::siblings::Siblings;
use super::snapshot;
use super::step::{Applied, ungroup};
use super::view::MAX_IDLE;
use crate::runtime::start_fault::is_wrong_password;
use crate::runtime::startup::Node;

/// How often the head is read to find out whether its leader is alive.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The result of [`init`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Initialised {
    /// The new cluster's id.
    pub cluster: String,
    /// The step that the log is at.
    pub step: u64,
    /// Whether the node was in another cluster, so that its store has a new id and a loss alarm.
    pub replaced: bool,
    /// Whether the database waits for a standby before it acknowledges a commit.
    pub synchronous_replication: bool,
}

/// The result of [`join`].
#[derive(Debug, Clone, PartialEq)]
pub struct Joined {
    /// The node whose store was copied.
    pub from: String,
    /// The step that the copy is at.
    pub step: u64,
    /// How many rows it has.
    pub rows: u64,
    /// The backup of the store that the copy has replaced, if one was made.
    pub kept: Option<PathBuf>,
    /// What that store had and the copy lacks.
    pub discarded: Option<Discarded>,
}

/// The result of [`detach`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Detached {
    /// The last step that the store has.
    pub step: u64,
    /// Whether later steps may exist, so that the store has a new id and a loss alarm.
    pub forced: bool,
}

/// Creates a cluster from this node's store. With `replace`, the database may hold another one.
///
/// # Errors
/// When the node runs, the database cannot be used, or it holds a cluster that must not be replaced.
pub async fn init(materials: LoadedConfig, replace: bool) -> Result<Initialised> {
    let node = Node::from(materials);
    let config = node.cluster_config()?;
    let (_lock, last_signed) = node.lock()?;
    let database = node.database()?;

    if let Some(head) = database.exists().await? {
        if !replace && let Some(reason) = &head.halted {
            bail!(
                "the database holds a cluster that has ended ({reason}): make a new one with --replace"
            );
        }
        ensure!(
            replace,
            "the database already holds a cluster: add this node with `interlock cluster join`, or discard that cluster with --replace"
        );
        require_no_leader(&database, head).await?;
    }

    let (mut store, mut last_commit, _) = node.open_stores()?;
    let replaced = store.is_replicated()?;
    let mut parting = None;
    let needs_purge = if replaced {
        ensure!(
            replace,
            "this node is in a cluster already: start it, or make a new cluster from its store with --replace"
        );
        let mut applied =
            Applied::read(&store)?.context("this node's store is an incomplete copy")?;
        if let Some(keys) = Keys::load(&config.keys)? {
            // Whatever the old log still offers is kept.
            let _ = catch_up(&database, &store, &keys, &mut applied).await;
            let history = History {
                database: &database,
                keys: &keys,
                store: &store,
                position: applied.position,
                node: &config.name,
            };
            parting = history.parting().await.unwrap_or(Some(Parting::Unknown));
        }

        UnconfirmedMarker::set(&last_signed)?;
        applied.needs_purge || has_unqueued_destruction(&store)?
    } else {
        complete(&node, &store, &last_signed)?
    };

    let position = database.create(&generate_keys(config)?, replace).await?;
    if replaced {
        raise_loss_alarm(&mut store, parting, node.clock.now())?;
    }
    adopt(
        &node,
        &store,
        &mut last_commit,
        Applied {
            position,
            needs_purge,
        },
    )?;

    let synchronous_replication = database.roster().await?.synchronous_replication;
    let cluster = hex(&position.cluster);
    let step = position.step;
    Ok(Initialised {
        cluster,
        step,
        replaced,
        synchronous_replication,
    })
}

/// Another history's writes are lost from where the two parted, not from where this store ends.
fn raise_loss_alarm(store: &mut Store, parting: Option<Parting>, now: Time) -> Result<()> {
    let is_undated = store.loss()?.is_some_and(|earlier| earlier.since.is_none());
    store.note_possible_loss(random()?, now)?;
    let Some((parting, loss)) = parting.zip(store.loss()?) else {
        return Ok(());
    };

    let parted = if is_undated {
        None
    } else {
        parting.time().map(Time::micros)
    };
    let since = parted.map(|parted| loss.since.map_or(parted, |since| since.min(parted)));
    let row = StoredRow::encode(&LossRow { since, ..loss });
    Ok(store.apply([(Column::Meta, MetaKey::Loss.bytes(), Some(row.as_slice()))].into_iter())?)
}

pub(super) fn generate_keys(config: &ClusterConfig) -> Result<Keys> {
    Keys::generate(&config.keys).with_context(|| format!("cannot write {}", config.keys.display()))
}

/// Completes a restore of a single node's store, whose steps are not for the log. Returns whether the
/// store needs a purge.
pub(super) fn complete(node: &Node, store: &Store, last_signed: &LastSigned) -> Result<bool> {
    let needs_purge = has_unqueued_destruction(store)?;
    node.open_replica(
        SigningPrecondition::Careful {
            last_signed: last_signed.head(),
        },
        store,
        None,
    )?;
    Ok(needs_purge)
}

/// Makes a store the first copy of a new cluster.
pub(super) fn adopt(
    node: &Node,
    store: &Store,
    last_commit: &mut LastCommitFile,
    applied: Applied,
) -> Result<()> {
    let (_, own_tokens) = node.config.open_access()?.tokens().export()?;
    let tokens = store
        .meta(MetaKey::Tokens)?
        .unwrap_or_else(|| own_tokens.into_bytes());
    let applied = applied.encode();
    let salts = last_commit.salts();
    let rows = [
        (MetaKey::Position, Some(applied.as_slice())),
        (MetaKey::Tokens, Some(tokens.as_slice())),
        (MetaKey::SaltSecret, Some(salts.secret().as_slice())),
    ];
    store.set_replicated(true, &rows)?;
    Ok(last_commit.follow(store)?)
}

/// Removes a node that will not return from the cluster's list, so that nothing waits for it.
///
/// # Errors
/// When the database cannot be used, or the node is unknown or running.
pub async fn remove(config: &Config, name: &str) -> Result<()> {
    let cluster = config.cluster.as_ref().context("there is no [cluster]")?;
    let database = cluster.connect(config.secret_access())?;
    let nodes = database.roster().await?.nodes;
    let Some(node) = nodes.iter().find(|node| node.name == name) else {
        let names: Vec<_> = nodes.iter().map(|node| node.name.as_str()).collect();
        bail!(NeedsOperator(format!(
            "the cluster has no node {name}, only: {}",
            names.join(", ")
        )));
    };
    // A running node registers again within this time.
    tokio::time::sleep(MAX_IDLE.saturating_sub(node.idle)).await;
    let nodes = database.roster().await?.nodes;
    ensure!(
        !nodes
            .iter()
            .any(|node| node.name == name && node.idle < MAX_IDLE),
        NeedsOperator(format!("node {name} is running: stop it first"))
    );
    Ok(database.deregister(name).await?)
}

/// Copies a running node's store to this one. With `replace`, this node's own store is replaced.
///
/// # Errors
/// When the node runs, it has a store, or no other node can be reached.
pub async fn join(materials: LoadedConfig, replace: bool, backup: Backup) -> Result<Joined> {
    let node = Node::from(materials);
    let (_lock, last_signed) = node.lock()?;
    let database = node.database()?;
    if !replace {
        let store = Store::open(&node.config.data, random()?)?;
        ensure!(
            is_blank(&store)?,
            "{} already has a store: discard it with --replace, or make a new cluster from it with `interlock cluster init`",
            node.config.data.display()
        );
    }
    let siblings = Siblings::over_tcp(&node)?;
    require_unique_name(node.cluster_config()?, &database, &siblings).await?;
    snapshot::receive(&node, &database, &siblings, &last_signed, backup).await
}

/// Whether a store has nothing to lose: it is new, or an incomplete copy.
pub(super) fn is_blank(store: &Store) -> Result<bool> {
    let key = if store.is_replicated()? {
        MetaKey::Position
    } else {
        MetaKey::Consortium
    };
    Ok(store.meta(key)?.is_none())
}

/// Ends the cluster, and makes this node's store an embedded one. With `force`, that is done even if
/// the log cannot be read.
///
/// # Errors
/// When the node runs, another one leads, or the log cannot be read and `force` is not set.
pub async fn detach(materials: LoadedConfig, force: bool) -> Result<Detached> {
    let node = Node::from(materials);
    let config = node.cluster_config()?;
    let (_lock, mut last_signed) = node.lock()?;
    let (mut store, mut last_commit, content_keys) = node.open_stores()?;
    let mut applied = Applied::read(&store)?.context("this node's store is in no cluster")?;
    let database = node.database()?;

    let head = database.exists().await.ok().flatten();
    let head = head.filter(|head| head.position.cluster == applied.position.cluster);
    if let Some(head) = head {
        require_no_leader(&database, head).await?;
    }

    let closed = close_log(&node, &database, &store, &mut applied).await;
    let forced = closed.is_err();
    match closed {
        Ok(state) if state.complete_feed == Some(node.feed.number.0) => {
            last_signed.catch_up(head_of(&store, node.feed)?)?;
            UnconfirmedMarker::clear(&last_signed);
        }
        Ok(_) => UnconfirmedMarker::set(&last_signed)?,
        // The log is there, so --force would be bad advice.
        Err(error) if !force && error.chain().any(is_wrong_password) => return Err(error),
        Err(error) => {
            ensure!(
                force,
                "{error:#}: without the log, stop all nodes and use --force on the one that has applied the most steps"
            );
            let reason = format!("node {} was detached with --force", config.name);
            let _ = database.halt(applied.position.cluster, &reason).await;
            UnconfirmedMarker::set(&last_signed)?;
            store.note_possible_loss(random()?, node.clock.now())?;
        }
    }

    destroy(&store, &content_keys, Scope::of(applied.needs_purge))?;
    if let Some(row) = store.meta(MetaKey::Tokens)? {
        let access = node.config.open_access()?;
        access.tokens().replace(str::from_utf8(&row)?)??;
    }

    let rows = [MetaKey::Position, MetaKey::Tokens, MetaKey::SaltSecret].map(|key| (key, None));
    store.set_replicated(false, &rows)?;
    last_commit.follow(&store)?;

    // New keys overwrite the old ones in place.
    let deleted = Keys::generate(&config.keys).and_then(|_| std::fs::remove_file(&config.keys));
    deleted.with_context(|| format!("detached, but cannot delete {}", config.keys.display()))?;
    Ok(Detached {
        step: applied.position.step,
        forced,
    })
}

/// Applies the rest of the log and halts it. Returns the last leader's state.
async fn close_log(
    node: &Node,
    database: &Database,
    store: &Store,
    applied: &mut Applied,
) -> Result<LeaderState> {
    let config = node.cluster_config()?;
    let keys = Keys::load(&config.keys)?;
    let keys = keys.with_context(|| format!("{} is missing", config.keys.display()))?;
    let reason = format!(
        "node {} has been detached, which ends the cluster",
        config.name
    );

    let (head, state) = match catch_up(database, store, &keys, applied).await {
        Ok(last) => last,
        // An earlier attempt got this far.
        Err(error) if matches!(error.downcast_ref(), Some(Error::Halted(why)) if *why == reason) => {
            return Ok(LeaderState::default());
        }
        Err(error) => return Err(error),
    };

    let lease = database.acquire(&head, &config.name, &keys).await?;
    let lease = lease.context("another node has just taken over")?;
    database.halt(applied.position.cluster, &reason).await?;
    let is_last = lease.is_continuous() && state.term == head.term;
    Ok(if is_last {
        state
    } else {
        LeaderState::default()
    })
}

/// Applies the log to a stopped node's store. Returns the head and the leader's state.
async fn catch_up(
    database: &Database,
    store: &Store,
    keys: &Keys,
    applied: &mut Applied,
) -> Result<(Head, LeaderState)> {
    loop {
        let fetched = database.fetch(applied.position, keys).await?;
        for step in fetched.steps {
            let Step { changes } = Step::decode(step.payload.as_slice())?;
            let next = Applied {
                position: step.position,
                ..*applied
            };
            next.commit(store, &ungroup(&changes)?)?;
            *applied = next;
        }
        if applied.position == fetched.head.position {
            let state = LeaderState::decode(fetched.state.unwrap_or_default().as_slice())?;
            return Ok((fetched.head, state));
        }
    }
}

/// Waits until the lease in `head` has run out, and fails if anybody renews or takes it.
async fn require_no_leader(database: &Database, head: Head) -> Result<()> {
    let end = Instant::now() + LEASE;
    while head.leader.is_some() && Instant::now() < end {
        tokio::time::sleep(POLL_EVERY).await;
        let later = database
            .exists()
            .await?
            .filter(|later| later.version != head.version);
        if let Some(leader) = later.and_then(|later| later.leader) {
            bail!("node {leader} leads the cluster: stop all of its nodes first");
        }
    }
    Ok(())
}
