//! A writer that a test starts when it chooses. The tests of `interlock-node-api` include this file too.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use interlock_engine::replica::{Replica, SigningPrecondition};
use interlock_node::CharterWatch;
use interlock_node::checks::CheckLog;
use interlock_node::counter::CounterState;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::peers::{Links, PeerEffects};
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::storage::destroyer::PurgeHandle;
use interlock_node::writer::commit::StoreDisk;
use interlock_node::writer::meters::WriterMeters;
use interlock_node::writer::{self, WriterHandle, WriterParts, WriterQueue, WriterView};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{FeedId, Signer};
use interlock_rules::charter::Charters;
use interlock_store::Store;
use interlock_trials::consortium::{Consortium, Shape, feed};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

/// A writer whose thread has not started. Its commands wait in its queue.
pub(crate) struct StoppedWriter {
    pub handle: WriterHandle,
    /// The store, the clock, the charters and the other parts that go with the writer.
    pub state: CounterState,
    pub feed: FeedId,
    pub links: Arc<Links>,
    replica: Replica,
    queue: WriterQueue,
    charters: watch::Sender<Arc<Charters>>,
    signer: Arc<dyn Signer>,
    directory: PathBuf,
}

impl StoppedWriter {
    pub(crate) fn new(store: Store, directory: &Path) -> Self {
        let feed = feed(0, 1);
        let reason = "there are no others".to_owned();
        let start = SigningPrecondition::Forced {
            reason,
            last_signed: None,
        };
        let opening = Consortium::new(&Shape::default()).opening(feed, start);
        let signer = opening.signer.clone();
        let replica = Replica::open(&store, opening).expect("it opens");
        let clock = Clock::system();
        let (writer, queue) = writer::channel(&replica, &clock);
        let (charters, charter_receiver) = watch::channel(replica.charters().clone());
        let shutdown = CancellationToken::new();
        shutdown.cancel();
        let (disk, _) = DiskWatch::begin(directory, &shutdown).expect("the disk has a size");
        let watched = CharterWatch::new(charter_receiver);
        let state = CounterState {
            configured: None,
            monitor: Arc::default(),
            me: feed.member,
            charters: watched,
            store,
            cluster: None,
            checks: Arc::new(CheckLog::new(disk.clone())),
            writer: WriterView::clone(&writer),
            settings: Arc::default(),
            clock,
            shutdown,
        };
        Self {
            handle: writer,
            state,
            feed,
            links: Arc::default(),
            replica,
            queue,
            charters,
            signer,
            directory: directory.to_owned(),
        }
    }

    pub(crate) fn start(self) {
        let Self {
            handle: writer,
            state,
            feed,
            links,
            replica,
            queue,
            charters,
            signer,
            directory,
        } = self;
        let CounterState {
            store,
            clock,
            shutdown,
            ..
        } = state;
        let last_signed = LastSigned::open(&directory.join("last-signed"), feed);
        let last_commit = LastCommitFile::open(&directory.join("last-commit"), clock.clone());
        let disk = StoreDisk {
            store: store.clone(),
            last_signed: last_signed.expect("there is none yet").signed_by(signer),
            last_commit: last_commit.expect("there is none yet"),
            meters: WriterMeters::default(),
            progress: writer.progress().clone(),
            shutdown,
        };
        let parts = WriterParts {
            peers: PeerEffects {
                links,
                writer,
                pulls: mpsc::channel(1).0,
                charters,
            },
            destructions: Some(PurgeHandle::default()),
            unconfirmed: None,
            seen_every: None,
            meters: WriterMeters::default(),
            clock,
        };
        let _ended = writer::spawn(replica, store, disk, queue, parts).expect("it starts");
    }
}
