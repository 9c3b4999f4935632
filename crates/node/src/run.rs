//! The node as a whole: what is started, in which order, and how it ends.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use interlock_engine::local::{LocalSettings, Mode};
use interlock_engine::replica::{
    MissingHead, Opening, Replica, SEEN_EVERY, Start, destruction_begun, head_of,
};
use interlock_record::{ConsortiumId, FeedId};
use interlock_store::{ContentKeys, Store};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;

use crate::access::Access;
use crate::charter_watch::CharterWatch;
use crate::clock::{Clock, random};
use crate::config::{Config, Materials};
use crate::custody::TransportKeys;
use crate::custody::file_lock::KeyLock;
use crate::custody::last_commit::LastCommitFile;
use crate::custody::last_signed::LastSigned;
use crate::custody::unconfirmed::UnconfirmedMarker;
use crate::destroyer::{Destructions, destroy_forever};
use crate::disk_space::DiskWatch;
use crate::listeners;
use crate::lookup_log::LookupLog;
use crate::metrics::{self, WriterMeters};
use crate::peers::{FrameClock, Links, PeerContext, PeerEffects, dial_members, run_pulls};
use crate::readiness::Readiness;
use crate::retention::{RETENTION_EVERY, Retention};
use crate::services::Services;
use crate::shutdown::{Shutdown, ShutdownTrigger};
use crate::transport::{Credentials, Network, Transport};
use crate::writer::{self, WriterHandle};

/// How long running calls may take when the node shuts down.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(3);
/// How many pulls are queued at most.
const MAX_WAITING_PULLS: usize = 1_024;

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
    materials: Materials,
    first_signature: FirstSignature,
    network: impl Network,
    stop: impl Future<Output = ()>,
    ready: impl FnOnce(&Services),
) -> anyhow::Result<()> {
    let Materials { config, first, later, feed, signer, peppers, .. } = materials;
    let Materials { placeholders, settings, clock, sandbox, .. } = materials;
    let consortium = ConsortiumId(first.id().0);
    // First of all: a process that signs with the same key may be ending, or must not be disturbed.
    let _key_lock = config.feed_key.as_deref().map(KeyLock::acquire).transpose()?;
    let mut last_signed = LastSigned::open_for_node(&config.last_signed, feed)?;
    let (store, mut last_commit, content_keys) = open_stores(&config, consortium, &clock)?;
    let transport_keys =
        TransportKeys { consortium, feed, signer: signer.clone(), clock: clock.clone() };
    let credentials = Arc::new(Credentials::new(transport_keys.fresh()?));
    let (start, unconfirmed) = start_of(first_signature, &mut last_signed, &store, feed)?;
    let opening = Opening { first, later, feed, signer: signer.clone(), start };
    let replica = open_replica(opening, settings.clone(), &store, &last_commit, &clock)?;
    let replica = if sandbox.unlimited_flags { replica.without_flag_limit() } else { replica };
    last_commit.follow(&store)?;
    warn_of_given_up(&replica);
    config.check_peppers_at_start(&peppers, replica.charters())?;
    warn_of_simulation(&settings, &clock);
    let (writer, queue) = writer::channel(&replica, &clock);
    let links = Arc::new(Links::default());
    let (pulls, pull_tasks) = mpsc::channel(MAX_WAITING_PULLS);
    let (charter_sender, charter_receiver) = watch::channel(replica.charters().clone());
    let charter_watch = CharterWatch::new(charter_receiver);
    let peer_effects = PeerEffects::new(links.clone(), writer.clone(), pulls, charter_sender);
    let destructions = unfinished_destructions(&store)?;
    let (shutdown_trigger, shutdown) = Shutdown::channel();
    let (disk, disk_task) = DiskWatch::begin(&config.data, &shutdown)?;

    let meters = WriterMeters::default();
    let peppers = Arc::new(peppers);
    let services = Services {
        readiness: Readiness::new(
            feed,
            &writer,
            &charter_watch,
            &disk,
            &peppers,
            &clock,
            links.clone(),
        ),
        me: feed.member,
        feed,
        access: Access::open(config.tokens_file())?,
        charters: charter_watch,
        peppers,
        placeholders: Arc::new(placeholders),
        store: store.clone(),
        disk,
        salts: last_commit.salts(),
        lookup_log: LookupLog::open(config.lookups.as_ref())?,
        content_keys,
        writer: writer.clone(),
        links,
        settings: Arc::new(settings),
        sandbox: Arc::new(sandbox),
        views: Arc::default(),
        recent_pages: Arc::default(),
        first_record: Arc::default(),
        summaries: Arc::default(),
        clock: clock.clone(),
        needs_notice: config.local.require_notice,
        restrict_lender_names: config.api.restrict_lender_names,
        started_at: clock.now(),
        time_zone: config.time_zone()?,
        borrower_contact: config.borrower_contact.as_deref().map(Into::into),
        shutdown: shutdown.clone(),
    };
    let (transport, context) = peer_context(network, credentials.clone(), &services);
    let source = metrics::Source::of(&services, &meters, &config.data);
    let earlier_backup = source.earlier_backup.clone();
    let (listeners, listen) =
        listeners::open(&config, &transport, &services, &context, source).await?;
    let parts = writer::WriterParts {
        peers: peer_effects,
        destructions: destructions.clone(),
        last_signed: last_signed.signed_by(signer),
        unconfirmed,
        last_commit,
        seen_every: config.seen_every.unwrap_or(SEEN_EVERY),
        meters,
        clock,
        shutdown: shutdown.clone(),
    };
    let mut peers = JoinSet::new();
    peers.spawn(disk_task);
    peers.spawn(parts.last_commit.sync_forever(&shutdown)?);
    let writer_ended = writer::spawn(replica, store, queue, parts)?;
    peers.spawn(transport_keys.keep_valid(credentials, shutdown));
    peers.spawn(run_pulls(context.clone(), pull_tasks));
    spawn_tasks(&mut peers, &context, &config, destructions, &services);
    peers.spawn(earlier_backup.find(&services));
    tracing::info!(member = %feed.member, listen, %consortium, "ready");
    ready(&services);

    let stop = services.readiness.drain_after(stop, config.api.drain);
    let tasks = Tasks { listeners, lookup_log: services.lookup_log, peers, writer, writer_ended };
    tasks.run_until(stop, &shutdown_trigger).await
}

/// The transport, and what the tasks for peers share.
fn peer_context<N: Network>(
    network: N,
    credentials: Arc<Credentials>,
    services: &Services,
) -> (Transport<N>, PeerContext) {
    let Services { me, feed, writer, store, disk, links, clock, charters, shutdown, .. } =
        services.clone();
    let transport = Transport {
        network,
        credentials,
        roster: Arc::new(charters.clone()),
        clock: clock.clone(),
    };
    let context = PeerContext {
        me,
        feed,
        retired_admission: Arc::default(),
        consortium: charters.now().consortium(),
        dialler: Arc::new(transport.clone()),
        roster: transport.roster.clone(),
        writer,
        store,
        disk,
        links,
        clock: Arc::new(FrameClock::new(clock)),
        charters,
        shutdown,
    };
    (transport, context)
}

/// What runs as long as the node does.
struct Tasks {
    listeners: JoinSet<()>,
    lookup_log: LookupLog,
    peers: JoinSet<()>,
    writer: WriterHandle,
    writer_ended: oneshot::Receiver<anyhow::Result<()>>,
}

impl Tasks {
    /// Waits until `stop` is done, and ends all of them.
    async fn run_until(
        self,
        stop: impl Future<Output = ()>,
        shutdown: &ShutdownTrigger,
    ) -> anyhow::Result<()> {
        let Self { listeners, lookup_log, peers, writer, mut writer_ended } = self;
        // The writer ends by itself only when the disk fails; nothing can go on then.
        let failed = tokio::select! {
            () = stop => None,
            ended = &mut writer_ended => Some(ended),
        };
        // In this order: listeners, peers, writer; the store closes with its last holder.
        shutdown.shut_down();
        close(listeners, "the listeners").await;
        lookup_log.flush().await;
        close(peers, "the tasks for peers").await;
        writer.shutdown().await;
        let ended = match failed {
            Some(ended) => ended,
            None => writer_ended.await,
        };
        ended.context("the writer panicked")?.context("the writer failed")
    }
}

/// Says what is lost by a forced start.
fn warn_of_given_up(replica: &Replica) {
    let Some(MissingHead { head, shown_by, ledger_ends }) = replica.given_up() else { return };
    let shown_by = shown_by.map_or_else(|| "last-signed".to_owned(), |member| member.to_string());
    tracing::warn!(
        first = ledger_ends + 1,
        last = head.sequence,
        record = %head.id,
        shown_by,
        "gives up these records of its own feed, which its key has signed and its store lacks: it signs their numbers again. If any member has one of them, the feed is forked for good: what the given-up records say is lost, or what this node signs from now on, or both"
    );
}

/// Warns about settings that are for simulations and tests only.
fn warn_of_simulation(settings: &LocalSettings, clock: &Clock) {
    if settings.mode == Mode::Simulated {
        tracing::warn!("simulated mode: nothing is applied, and no flag leaves this node");
    }
    if clock.stepped().is_some() {
        tracing::warn!(
            "time stands still until it is stepped from outside: for plays and tests only"
        );
    }
}

/// The destroyer's queue, with the destructions that were not finished before the last shutdown.
fn unfinished_destructions(store: &Store) -> anyhow::Result<Destructions> {
    let destructions = Destructions::default();
    if let Some(number) = destruction_begun(store)? {
        destructions.add_all(number);
    }
    Ok(destructions)
}

/// Starts the tasks that need nothing but the shared parts.
fn spawn_tasks(
    tasks: &mut JoinSet<()>,
    context: &PeerContext,
    config: &Config,
    destructions: Destructions,
    services: &Services,
) {
    tasks.spawn(dial_members(context.clone()));
    let peppers = services.peppers.clone();
    tasks.spawn(peppers.warn_of_missing(context.charters.clone(), context.shutdown.clone()));
    let every = config.retention_every.map(|every| every.micros().unsigned_abs());
    let retention = Retention {
        me: context.me,
        charters: context.charters.clone(),
        store: context.store.clone(),
        writer: context.writer.clone(),
        every: every.map_or(RETENTION_EVERY, Duration::from_micros),
        clock: services.clock.clone(),
    };
    tasks.spawn(retention.keep(context.shutdown.clone()));
    let lookup_log = services.lookup_log.clone();
    tasks.spawn(lookup_log.expire_forever(context.writer.clone(), context.shutdown.clone()));
    tasks.spawn(destroy_forever(
        destructions,
        context.store.clone(),
        services.content_keys.clone(),
        context.writer.clone(),
        context.shutdown.clone(),
    ));
}

/// How the replica starts, given what the file `last-signed` remembers.
fn start_of(
    first: FirstSignature,
    last_signed: &mut LastSigned,
    store: &Store,
    feed: FeedId,
) -> anyhow::Result<(Start, Option<UnconfirmedMarker>)> {
    let marker = UnconfirmedMarker::open(last_signed)?;
    if let FirstSignature::Forced(reason) = first {
        tracing::warn!(reason, "signs without having asked the others first");
        return Ok((Start::Forced { reason, last_signed: last_signed.head() }, marker));
    }
    if last_signed.head().is_none()
        && let Some(head) = head_of(store, feed)?
    {
        tracing::warn!(
            sequence = head.sequence,
            "nothing was remembered of what this node signed last: it signs once every active member has reported the head of its feed"
        );
        last_signed.remember(head)?;
    }
    let start = match last_signed.head() {
        Some(head) if marker.is_some() => Start::Unconfirmed { head },
        last_signed => Start::Careful { last_signed },
    };
    Ok((start, marker))
}

/// Opens the store and the content keys, two databases, at the same time. New content keys are made
/// only after the store has been opened and checked.
fn open_stores(
    config: &Config,
    consortium: ConsortiumId,
    clock: &Clock,
) -> anyhow::Result<(Store, LastCommitFile, ContentKeys)> {
    let path = config.content_keys();
    if config.allow_group_secrets && config.state_access().check(&path).is_ok() {
        interlock_store::protect(&path)?;
    }
    let open = || ContentKeys::open(&path);
    std::thread::scope(|scope| {
        let content_keys = path.exists().then(|| scope.spawn(open));
        let store = open_store(config, consortium, clock);
        let content_keys = content_keys.map(std::thread::ScopedJoinHandle::join);
        let (store, last_commit) = store?;
        let content_keys = match content_keys {
            Some(opened) => opened.map_err(|_| anyhow!("a thread panicked"))?,
            None => open(),
        };
        Ok((store, last_commit, content_keys?))
    })
}

/// Opens the consortium's store, or creates one. Finds out whether it has lost commits.
fn open_store(
    config: &Config,
    consortium: ConsortiumId,
    clock: &Clock,
) -> anyhow::Result<(Store, LastCommitFile)> {
    let mut store = Store::open(&config.data, random()?)?;
    let mut last_commit = LastCommitFile::open(&config.last_commit(), clock.clone())?;
    if let Some(last) = last_commit.last() {
        store.compare(&last, random()?, clock.now())?;
    }
    store.bind(consortium)?;
    store.note_restore(last_commit.last().as_ref(), clock.now())?;
    last_commit.follow(&store)?;
    if let Some(loss) = store.loss()? {
        tracing::error!(
            entries = loss.entries,
            records = loss.records,
            "the store has lost commits: `interlock status` names the period and the data"
        );
    }
    if let Err(error) = interlock_store::protect(&config.data) {
        tracing::warn!(%error, "others than the node's user can look into the store");
    }
    Ok((store, last_commit))
}

/// Opens the replica. After a restore it first rebuilds everything that is derived from the log.
fn open_replica(
    opening: Opening,
    settings: LocalSettings,
    store: &Store,
    last_commit: &LastCommitFile,
    clock: &Clock,
) -> anyhow::Result<Replica> {
    let replica = Replica::open(store, opening)?.with_settings(store, settings)?;
    let replica = replica.with_last_run(last_commit.last_run());
    let mut replica = if clock.is_compared() { replica } else { replica.without_clock_check() };
    let mut steps = 0u64;
    while let Some(changes) = replica.rebuild(store, clock.now())? {
        store.commit(&changes)?;
        steps += 1;
    }
    if steps > 0 {
        tracing::info!("the restored ledger is whole again");
    }
    Ok(replica)
}

/// Waits for tasks to end, and aborts those that take too long, for example because a client hangs.
async fn close(mut tasks: JoinSet<()>, what: &str) {
    let all = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(SHUTDOWN_GRACE, all).await.is_err() {
        tracing::warn!(what, "broken off at the end");
        tasks.shutdown().await;
    }
}
