//! Takes a stopped node into a cluster, and out of it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use interlock_cluster::{Database, Error, Head, Keys, LEASE};
use interlock_engine::ledger::MetaKey;
use interlock_engine::replica::{SigningPrecondition, has_unqueued_destruction, head_of};
use interlock_record::hex;
use interlock_store::Store;
use interlock_wire::sibling::{LeaderState, Step};
use prost::Message as _;

use super::membership::require_unique_name;
use super::siblings::{self, Siblings};
use super::snapshot;
use super::step::{Applied, ungroup};
use crate::access::Access;
use crate::config::LoadedConfig;
use crate::custody::unconfirmed::UnconfirmedMarker;
use crate::runtime::start_fault::is_wrong_password;
use crate::runtime::startup::Node;
use crate::storage::destroyer::{Scope, destroy};
use crate::system::clock::random;
use crate::transport::{Credentials, Tcp};

/// How often the head is read to find out whether its leader is alive.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The result of [`init`].
#[derive(Debug, Clone, PartialEq, Eq)]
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
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Joined {
    /// The node whose store was copied.
    pub from: String,
    /// The step that the copy is at.
    pub step: u64,
    /// How many rows it has.
    pub rows: u64,
}

/// The result of [`detach`].
#[derive(Debug, Clone, PartialEq, Eq)]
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
pub async fn init(materials: LoadedConfig, replace: bool) -> anyhow::Result<Initialised> {
    let node = Node::from(materials);
    let config = node.cluster_config()?;
    let (_lock, last_signed) = node.lock()?;
    let database = config.connect(node.config.secret_access())?;
    if let Some(head) = database.exists().await? {
        ensure!(
            replace,
            "the database already holds a cluster: add this node with `interlock cluster join`, or discard that cluster with --replace"
        );
        require_no_leader(&database, head).await?;
    }
    let (mut store, mut last_commit, _) = node.open_stores()?;
    let replaced = store.is_replicated()?;
    let mut needs_purge = has_unqueued_destruction(&store)?;
    if replaced {
        ensure!(
            replace,
            "this node is in a cluster already: start it, or make a new cluster from its store with --replace"
        );
        let mut applied =
            Applied::read(&store)?.context("this node's store is an incomplete copy")?;
        if let Some(keys) = Keys::load(&config.keys)? {
            // Whatever the old log still offers is kept.
            let _ = catch_up(&database, &store, &keys, &mut applied).await;
        }
        needs_purge |= applied.needs_purge;
        UnconfirmedMarker::set(&last_signed)?;
    } else {
        // This completes a restore, whose steps are not for the log.
        node.open_replica(
            SigningPrecondition::Careful { last_signed: last_signed.head() },
            &store,
            None,
        )?;
    }
    let keys = Keys::generate(&config.keys)
        .with_context(|| format!("cannot write {}", config.keys.display()))?;
    let position = database.create(&keys, replace).await?;
    if replaced {
        store.note_possible_loss(random()?, node.clock.now())?;
    }
    let access = Access::open(node.config.tokens_file())?;
    let tokens = access.tokens().map(|tokens| tokens.export()).transpose()?;
    let tokens = store.meta(MetaKey::Tokens)?.or(tokens.map(|(_, text)| text.into_bytes()));
    let (applied, salts) = (Applied { position, needs_purge }.encode(), last_commit.salts());
    let rows = [
        (MetaKey::Position, Some(applied.as_slice())),
        (MetaKey::Tokens, tokens.as_deref()),
        (MetaKey::SaltSecret, Some(salts.secret().as_slice())),
    ];
    store.set_replicated(true, &rows)?;
    last_commit.follow(&store)?;
    let synchronous_replication = database.roster().await?.synchronous_replication;
    let (cluster, step) = (hex(&position.cluster), position.step);
    Ok(Initialised { cluster, step, replaced, synchronous_replication })
}

/// Copies a running node's store to this one. With `replace`, this node's own store is discarded.
///
/// # Errors
/// When the node runs, it has a store, or no other node can be reached.
pub async fn join(materials: LoadedConfig, replace: bool) -> anyhow::Result<Joined> {
    let node = Node::from(materials);
    let (_lock, last_signed) = node.lock()?;
    let database = node.cluster_config()?.connect(node.config.secret_access())?;
    if !replace {
        let store = Store::open(&node.config.data, random()?)?;
        ensure!(
            is_blank(&store)?,
            "{} already has a store: discard it with --replace, or make a new cluster from it with `interlock cluster init`",
            node.config.data.display()
        );
    }
    let credentials = Arc::new(Credentials::new(node.transport_keys().fresh()?));
    let siblings = Siblings::new(siblings::transport(&node, Tcp, credentials), node.feed);
    require_unique_name(node.cluster_config()?, &database, &siblings).await?;
    snapshot::receive(&node, &database, &siblings, &last_signed).await
}

/// Whether a store has nothing to lose: it is new, or an incomplete copy.
pub(super) fn is_blank(store: &Store) -> anyhow::Result<bool> {
    let key = if store.is_replicated()? { MetaKey::Position } else { MetaKey::Consortium };
    Ok(store.meta(key)?.is_none())
}

/// Ends the cluster, and makes this node's store an embedded one. With `force`, that is done even if
/// the log cannot be read.
///
/// # Errors
/// When the node runs, another one leads, or the log cannot be read and `force` is not set.
pub async fn detach(materials: LoadedConfig, force: bool) -> anyhow::Result<Detached> {
    let node = Node::from(materials);
    let config = node.cluster_config()?;
    let (_lock, mut last_signed) = node.lock()?;
    let (mut store, mut last_commit, content_keys) = node.open_stores()?;
    let mut applied = Applied::read(&store)?.context("this node's store is in no cluster")?;
    let database = config.connect(node.config.secret_access())?;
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
    if let Some(tokens) = Access::open(node.config.tokens_file())?.tokens()
        && let Some(row) = store.meta(MetaKey::Tokens)?
    {
        tokens.replace(str::from_utf8(&row)?)??;
    }
    let rows = [MetaKey::Position, MetaKey::Tokens, MetaKey::SaltSecret].map(|key| (key, None));
    store.set_replicated(false, &rows)?;
    last_commit.follow(&store)?;
    // New keys overwrite the old ones in place.
    let deleted = Keys::generate(&config.keys).and_then(|_| std::fs::remove_file(&config.keys));
    deleted.with_context(|| format!("detached, but cannot delete {}", config.keys.display()))?;
    Ok(Detached { step: applied.position.step, forced })
}

/// Applies the rest of the log and halts it. Returns the last leader's state.
async fn close_log(
    node: &Node,
    database: &Database,
    store: &Store,
    applied: &mut Applied,
) -> anyhow::Result<LeaderState> {
    let config = node.cluster_config()?;
    let keys = Keys::load(&config.keys)?;
    let keys = keys.with_context(|| format!("{} is missing", config.keys.display()))?;
    let reason = format!("node {} has been detached, which ends the cluster", config.name);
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
    Ok(if is_last { state } else { LeaderState::default() })
}

/// Applies the log to a stopped node's store. Returns the head and the leader's state.
async fn catch_up(
    database: &Database,
    store: &Store,
    keys: &Keys,
    applied: &mut Applied,
) -> anyhow::Result<(Head, LeaderState)> {
    loop {
        let fetched = database.fetch(applied.position, keys).await?;
        for step in fetched.steps {
            let Step { changes } = Step::decode(step.payload.as_slice())?;
            let next = Applied { position: step.position, ..*applied };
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
async fn require_no_leader(database: &Database, head: Head) -> anyhow::Result<()> {
    let end = Instant::now() + LEASE;
    while head.leader.is_some() && Instant::now() < end {
        tokio::time::sleep(POLL_EVERY).await;
        let later = database.exists().await?.filter(|later| later.version != head.version);
        if let Some(leader) = later.and_then(|later| later.leader) {
            bail!("node {leader} leads the cluster: stop all of its nodes first");
        }
    }
    Ok(())
}
