//! The parts that a node is started from, whether it runs alone or in a cluster.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use interlock_cluster::Database;
use interlock_engine::local::{LocalSettings, Mode};
use interlock_engine::replica::{Replica, ReplicaConfig, SigningPrecondition, head_of};
use interlock_node::CharterWatch;
use interlock_node::access::Sso;
use interlock_node::checks::{CheckLog, write_checks};
use interlock_node::config::sandbox::Sandbox;
use interlock_node::config::{ClusterConfig, Config, LoadedConfig};
use interlock_node::counter::monitor::{compare_members, watch_counter};
use interlock_node::counter::{
    Counter, CounterState, forward_copies, keep_connected, sync_with_counter,
};
use interlock_node::custody::external::ExternalSigner;
use interlock_node::custody::file_lock::KeyLock;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::custody::peppers::Peppers;
use interlock_node::custody::salts::Salts;
use interlock_node::custody::unconfirmed::UnconfirmedMarker;
use interlock_node::peers::{
    FrameClock, Links, PeerContext, PeerEffects, PullTask, dial_members, run_pulls,
};
use interlock_node::readiness::Readiness;
use interlock_node::readiness::cluster::ClusterNode;
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::storage::destroyer::{PurgeHandle, destroy_forever};
use interlock_node::storage::lookup_log::LookupLog;
use interlock_node::storage::retention::{RETENTION_EVERY, Retention};
use interlock_node::storage::tag_filter::maintain_tag_filter;
use interlock_node::writer::commit::Disk;
use interlock_node::writer::meters::WriterMeters;
use interlock_node::writer::{self, AfterCommit, WriterParts, WriterQueue, WriterSide, WriterView};
use interlock_node_api::{
    ArrearsMonitor, ProtectionMonitor, ReadContext, ReadState, ServiceHandles,
};
use interlock_node_transport::connection::TransportKeys;
use interlock_node_transport::connection::{Credentials, Network, Transport};
use interlock_node_transport::system::clock::{Clock, duration};
use interlock_node_transport::system::threads::until_shutdown;
use interlock_record::{ConsortiumId, FeedId, Placeholders, Signer, Time};
use interlock_rules::charter::{Charter, SignedCharter};
use interlock_store::{ContentKeys, Store};
use interlock_types::claims::MissingHead;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::cluster::Cluster;
use crate::runtime::handles::NodeHandles;
use crate::runtime::run::FirstSignature;

/// How many pulls are queued at most.
const MAX_WAITING_PULLS: usize = 1_024;

/// A node's [`LoadedConfig`], ready to be shared.
pub(crate) struct Node {
    pub config: Config,
    pub first: Charter,
    pub later: Vec<SignedCharter>,
    pub feed: FeedId,
    pub signer: Arc<dyn Signer>,
    pub external_signer: Option<Arc<ExternalSigner>>,
    pub peppers: Arc<Peppers>,
    pub counter: Option<Arc<Counter>>,
    placeholders: Arc<Placeholders>,
    pub settings: Arc<LocalSettings>,
    pub clock: Clock,
    sandbox: Arc<Sandbox>,
}

impl From<LoadedConfig> for Node {
    fn from(materials: LoadedConfig) -> Self {
        let LoadedConfig {
            config,
            first,
            later,
            feed,
            signer,
            clock,
            ..
        } = materials;
        let counter = config.counter.clone().zip(materials.counter_key);
        let counter = counter.map(|(config, key)| Arc::new(Counter::new(config, key)));

        Self {
            config,
            first,
            later,
            feed,
            signer,
            external_signer: materials.external_signer,
            peppers: materials.peppers.into(),
            counter,
            placeholders: materials.placeholders.into(),
            settings: materials.settings.into(),
            clock,
            sandbox: materials.sandbox.into(),
        }
    }
}

impl Node {
    pub(crate) fn consortium(&self) -> ConsortiumId {
        ConsortiumId(self.first.id().0)
    }

    pub(crate) fn cluster_config(&self) -> Result<&ClusterConfig> {
        self.config
            .cluster
            .as_ref()
            .context("the configuration has no [cluster]")
    }

    /// The cluster's database, which is connected to with its first use.
    pub(crate) fn database(&self) -> Result<Database> {
        self.cluster_config()?.connect(self.config.secret_access())
    }

    /// Locks the key and what it has signed. This comes first: a process with the same key may be
    /// ending, or must not be disturbed.
    pub(crate) fn lock(&self) -> Result<(Option<KeyLock>, LastSigned)> {
        let lock = self
            .config
            .feed_key
            .as_deref()
            .map(KeyLock::acquire)
            .transpose()?;
        Ok((
            lock,
            LastSigned::open_for_node(&self.config.last_signed, self.feed)?,
        ))
    }

    pub(crate) fn transport_keys(&self) -> TransportKeys {
        TransportKeys {
            consortium: self.consortium(),
            feed: self.feed,
            signer: self.signer.clone(),
            clock: self.clock.clone(),
        }
    }

    pub(crate) fn connect_counter(&self, network: &impl Network, credentials: &Arc<Credentials>) {
        if let Some(counter) = &self.counter {
            counter.connect(self.consortium(), network, credentials, &self.clock);
        }
    }

    /// Opens the replica. After a restore it first rebuilds everything that is derived from the log.
    pub(crate) fn open_replica(
        &self,
        start: SigningPrecondition,
        store: &Store,
        last_run: Option<Time>,
    ) -> Result<Replica> {
        let opening = ReplicaConfig {
            first: self.first.clone(),
            later: self.later.clone(),
            feed: self.feed,
            signer: self.signer.clone(),
            start,
        };

        let settings = LocalSettings::clone(&self.settings);
        let mut replica = Replica::open(store, opening)?
            .with_settings(store, settings)?
            .with_limits(*self.sandbox.limits)
            .with_last_run(last_run);
        if !self.clock.is_compared() {
            replica = replica.without_clock_check();
        }

        let mut steps = 0u64;
        while let Some(changes) = replica.rebuild(store, self.clock.now())? {
            store.commit(&changes)?;
            steps += 1;
        }
        if steps > 0 {
            tracing::info!("the restored ledger is whole again");
        }

        warn_of_given_up(&replica);
        Ok(if self.sandbox.unlimited_flags {
            replica.without_flag_limit()
        } else {
            replica
        })
    }

    /// Makes the handles, and starts watching the disk.
    pub(crate) fn handles(
        &self,
        (store, content_keys, salts): (Store, ContentKeys, Salts),
        side: WriterSide,
        cluster: Option<Arc<Cluster>>,
        shutdown: &CancellationToken,
        tasks: &mut JoinSet<()>,
    ) -> Result<NodeHandles> {
        let Self {
            config,
            feed,
            peppers,
            clock,
            ..
        } = self;
        config.retired_keys.log();
        warn_of_simulation(&self.settings, clock);
        let (disk, disk_task) = DiskWatch::begin(&config.data, shutdown)?;
        tasks.spawn(disk_task);

        let in_cluster = cluster.clone().map(|it| it as Arc<dyn ClusterNode>);
        let sso = config.sso.as_ref().map(Sso::new).transpose()?;
        if let Some(sso) = &sso {
            tasks.spawn(until_shutdown(shutdown.clone(), sso.clone().reload_keys()));
        }
        let access = config.open_access()?.with_sso(sso);

        let checks = Arc::new(CheckLog::new(disk.clone()));
        let counter = CounterState {
            configured: self.counter.clone(),
            monitor: Arc::default(),
            me: feed.member,
            charters: side.charters.clone(),
            store: store.clone(),
            cluster: in_cluster.clone(),
            checks: checks.clone(),
            writer: WriterView::clone(&side.writer),
            settings: self.settings.clone(),
            clock: clock.clone(),
            shutdown: shutdown.clone(),
        };

        let read = ReadState {
            readiness: Readiness::new(
                *feed,
                side.clone(),
                &disk,
                peppers,
                clock,
                in_cluster.clone(),
            ),
            cluster: in_cluster,
            counter_context: counter.into(),
            external_signer: self.external_signer.clone(),
            me: feed.member,
            feed: *feed,
            charters: side.charters,
            peppers: peppers.clone(),
            placeholders: self.placeholders.clone(),
            store,
            lookup_log: LookupLog::open(&config.lookups)?,
            checks,
            writer: WriterView::clone(&side.writer),
            settings: self.settings.clone(),
            sandbox: self.sandbox.clone(),
            views: Arc::default(),
            recent_pages: Arc::default(),
            customer_streams: watch::Sender::default(),
            first_record: Arc::default(),
            disputes: Arc::default(),
            clock: clock.clone(),
            country: config.country,
            time_zone: config.time_zone.clone(),
            borrower_contact: config.borrower_contact.as_deref().map(Into::into),
            shutdown: shutdown.clone(),
        };
        let read = ReadContext::from(read);
        watch_counter(&read.counter_context, config.counter_marker(), tasks);

        let arrears = ArrearsMonitor::new(config.loans.report_interval);
        let services = ServiceHandles {
            protection: ProtectionMonitor::new(&access, arrears, clock.now()),
            read,
            writer: side.writer,
            access,
            disk,
            salts,
            content_keys,
            links: side.links,
            needs_notice: config.local.require_notice,
            loans: config.loans,
            started_at: clock.now(),
        };
        Ok(NodeHandles { services, cluster })
    }

    /// The transport, and what the tasks for peers share.
    pub(crate) fn peer_context<N: Network>(
        &self,
        network: &N,
        credentials: &Arc<Credentials>,
        handles: &NodeHandles,
    ) -> (Transport<N>, PeerContext) {
        let ServiceHandles {
            read,
            writer,
            disk,
            links,
            ..
        } = handles.services.clone();
        let ReadState {
            me,
            feed,
            store,
            clock,
            charters,
            shutdown,
            ..
        } = ReadState::clone(&read);

        let transport = Transport {
            network: network.clone(),
            credentials: credentials.clone(),
            roster: Arc::new(charters.clone()),
            clock: clock.clone(),
        };

        links.announce(read.counter_context.capabilities());
        let context = PeerContext {
            me,
            feed,
            retired_admission: Arc::default(),
            peppers: self.peppers.clone(),
            counter_key: self.counter.as_ref().map(|it| Arc::new(it.key.clone())),
            consortium: self.consortium(),
            dialler: Arc::new(transport.clone()),
            roster: transport.roster.clone(),
            writer,
            store,
            disk,
            links,
            clock: Arc::new(FrameClock::new(clock)),
            charters,
            limits: *self.sandbox.limits,
            shutdown,
        };
        (transport, context)
    }
}

/// A replica whose writer has not started yet.
pub(crate) struct Writing {
    replica: Replica,
    queue: WriterQueue,
    effects: PeerEffects,
    pulls: mpsc::Receiver<PullTask>,
    /// How long to wait before other members are dialled.
    pub dial_after: Duration,
}

impl Writing {
    pub(crate) fn new(replica: Replica, clock: &Clock) -> (Self, WriterSide) {
        let (writer, queue) = writer::channel(&replica, clock);
        let links = Arc::new(Links::default());
        links.mailbox.send_replace(replica.mailbox().clone());
        let (pull_sender, pulls) = mpsc::channel(MAX_WAITING_PULLS);
        let (charter_sender, charters) = watch::channel(replica.charters().clone());
        let effects = PeerEffects {
            links: links.clone(),
            writer: writer.clone(),
            pulls: pull_sender,
            charters: charter_sender,
        };
        let side = WriterSide {
            writer,
            links,
            charters: CharterWatch::new(charters),
        };
        (
            Self {
                replica,
                queue,
                effects,
                pulls,
                dial_after: Duration::ZERO,
            },
            side,
        )
    }

    /// Starts the writer and the tasks that feed it. The receiver gets the writer's end.
    pub(crate) fn spawn(
        self,
        node: &Node,
        context: &PeerContext,
        disk: impl Disk<AfterCommit>,
        (destructions, unconfirmed, meters): (
            Option<PurgeHandle>,
            Option<UnconfirmedMarker>,
            WriterMeters,
        ),
        tasks: &mut JoinSet<()>,
    ) -> std::io::Result<oneshot::Receiver<Result<()>>> {
        let Self {
            replica,
            queue,
            effects,
            pulls,
            dial_after,
        } = self;
        let parts = WriterParts {
            peers: effects,
            destructions,
            unconfirmed,
            seen_every: node.config.seen_every,
            meters,
            clock: node.clock.clone(),
        };
        let ended = writer::spawn(replica, context.store.clone(), disk, queue, parts)?;

        tasks.spawn(run_pulls(context.clone(), pulls));
        let dialling = dial_members(context.clone());
        tasks.spawn(async move {
            if !dial_after.is_zero() {
                tokio::time::sleep(dial_after).await;
            }
            dialling.await;
        });

        let retention = Retention {
            feed: context.feed,
            charters: context.charters.clone(),
            store: context.store.clone(),
            writer: context.writer.clone(),
            every: node
                .config
                .retention_every
                .map_or(RETENTION_EVERY, duration),
            clock: node.clock.clone(),
        };
        tasks.spawn(retention.keep(context.shutdown.clone()));
        Ok(ended)
    }
}

/// Starts the tasks that look after this node's own files.
pub(crate) fn spawn_local_tasks(
    handles: &NodeHandles,
    destructions: PurgeHandle,
    last_commit: &LastCommitFile,
    tasks: &mut JoinSet<()>,
) -> std::io::Result<()> {
    let ServiceHandles {
        read,
        content_keys,
        writer,
        ..
    } = handles.services.clone();
    let ReadState {
        peppers,
        charters,
        lookup_log,
        store,
        shutdown,
        ..
    } = ReadState::clone(&read);

    tasks.spawn(until_shutdown(
        shutdown.clone(),
        keep_connected(read.counter_context.clone()),
    ));
    tasks.spawn(last_commit.sync_forever(&shutdown)?);
    tasks.spawn(until_shutdown(
        shutdown.clone(),
        peppers.warn_of_missing(charters),
    ));
    tasks.spawn(lookup_log.expire_forever(writer.clone(), shutdown.clone()));
    if let Some(cluster) = handles.cluster.clone() {
        tasks.spawn(forward_copies(read.counter_context.clone(), move || {
            cluster.leader_channel()
        }));
    }
    tasks.spawn(maintain_tag_filter(store.clone(), shutdown.clone()));
    tasks.spawn(destroy_forever(
        destructions,
        store,
        content_keys,
        writer,
        shutdown,
    ));
    tasks.spawn(until_shutdown(
        read.shutdown.clone(),
        write_checks(read.checks.clone(), read.writer.clone()),
    ));
    Ok(())
}

/// Starts the tasks for the counter that run wherever the writer does.
pub(crate) fn spawn_counter_tasks(handles: &NodeHandles, tasks: &mut JoinSet<()>) {
    let counter = &handles.read.counter_context;
    tasks.spawn(compare_members(counter.clone(), handles.links.clone()));
    tasks.spawn(sync_with_counter(counter.clone(), handles.writer.clone()));
}

/// Says what is lost by a forced start.
fn warn_of_given_up(replica: &Replica) {
    let Some(MissingHead {
        head,
        shown_by,
        ledger_ends,
    }) = replica.given_up()
    else {
        return;
    };
    let shown_by = shown_by.map_or_else(|| "last-signed".to_owned(), |member| member.to_string());
    tracing::warn!(
        first = ledger_ends + 1,
        last = head.sequence,
        record = %head.id,
        shown_by,
        "the node gives up these records, which it has signed but no longer stores, and reuses their sequence numbers. If any member has one of them, the feed forks permanently: those records, the new ones or both become void"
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

/// How the replica starts, given what the file `last-signed` remembers.
pub(crate) fn start_of(
    first: FirstSignature,
    last_signed: &mut LastSigned,
    store: &Store,
    feed: FeedId,
) -> Result<(SigningPrecondition, Option<UnconfirmedMarker>)> {
    let marker = UnconfirmedMarker::open(last_signed)?;
    if let FirstSignature::Forced(reason) = first {
        tracing::warn!(reason, "signs without having asked the others first");
        return Ok((
            SigningPrecondition::Forced {
                reason,
                last_signed: last_signed.head(),
            },
            marker,
        ));
    }

    if last_signed.head().is_none()
        && let Some(head) = head_of(store, feed)?
    {
        tracing::warn!(
            sequence = head.sequence,
            "last-signed is missing or empty: the node signs once every active member has reported the head of its feed, or ten minutes after half of the other groups have"
        );
        last_signed.remember(head)?;
    }

    let start = match last_signed.head() {
        Some(head) if marker.is_some() => SigningPrecondition::Unconfirmed { head },
        last_signed => SigningPrecondition::Careful { last_signed },
    };
    Ok((start, marker))
}
