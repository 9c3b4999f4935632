//! A member: a host with a directory of its own, a node, and a backend that uses it.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::future::pending;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::time::Duration;

use interlock_engine::local::LocalSettings;
use interlock_node::custody::peppers::Peppers;
use interlock_node::{Config, LoadedConfig, RestoreOptions, Sandbox, restore};
use interlock_node_server::FirstSignature;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Pepper, Placeholders, Span, Time, hex};
use interlock_store::{ContentKeys, Restored, Store};
use interlock_trials::consortium::{self, Consortium};
use interlock_trials::dice::Dice;
use sha2::{Digest as _, Sha256};
use tokio::sync::oneshot;

use crate::backend::{self, API, Book, TOKEN};
use crate::wires::Wires;

/// How far two members' clocks are apart at most, in milliseconds.
const APART_MS: u64 = 400;

/// Everything of a member that outlives its node.
pub(crate) struct Member {
    number: u32,
    consortium: Rc<Consortium>,
    directory: PathBuf,
    clock: Clock,
    /// By how many seconds its clock has been set ahead.
    set_ahead: Arc<AtomicU64>,
    /// The port on which it listens for peers. The charter names port 1.
    port: u16,
    pub(crate) wires: Wires,
    pub(crate) book: Book,
}

impl Member {
    pub(crate) fn new(
        number: u32,
        consortium: Rc<Consortium>,
        parent: &Path,
        dice: &mut Dice,
    ) -> Self {
        let directory = parent.join(number.to_string());
        std::fs::create_dir(&directory).expect("the directory is new");
        let ahead = i64::try_from(dice.below(APART_MS)).expect("less than a second");
        let ahead = Span::from_micros(ahead * 1_000).expect("less than a second");
        let set_ahead = Arc::<AtomicU64>::default();
        Self {
            number,
            consortium,
            directory,
            clock: clock(ahead, set_ahead.clone()),
            set_ahead,
            port: 1,
            wires: Wires::default(),
            book: Book::new(number, Dice::new(dice.next())),
        }
    }

    /// The same member, which no other can dial.
    pub(crate) fn undialable(self) -> Self {
        Self { port: 3, ..self }
    }

    /// Deletes all of its node's files. The new store has a journal of its own.
    pub(crate) fn wipe(&self) {
        std::fs::remove_dir_all(&self.directory).expect("the directory exists");
        std::fs::create_dir(&self.directory).expect("the directory was removed");
        self.book.open().journal.clear();
        self.book.open().expects_new_store_id = true;
    }

    /// Opens the store of its node, which is down.
    pub(crate) fn open_store(&self) -> Store {
        Store::open(&self.materials("").config.data, [1; 8]).expect("the node has left its store")
    }

    /// Backs up the store of its node, which is down.
    pub(crate) fn back_up(&self) {
        let config = self.materials("").config;
        let store = self.open_store();
        let keys = ContentKeys::open(&config.content_keys()).expect("a directory for the keys");
        let mut file = std::fs::File::create(self.directory.join("backup")).expect("a new file");
        store
            .back_up(&keys, self.clock.now(), &mut file)
            .expect("a backup");
    }

    /// Replaces the store with that backup. The new store has a journal of its own.
    pub(crate) fn restore(&self) -> Restored {
        let config = self.materials("").config;
        std::fs::remove_dir_all(&config.data).expect("the directory exists");
        let (from, content_keys) = (self.directory.join("backup"), Some(config.content_keys()));
        self.book.open().journal.clear();
        restore(&RestoreOptions {
            from,
            data: config.data,
            content_keys,
        })
        .expect("a restore")
    }

    pub(crate) fn set_clock_ahead(&self, by: Duration) {
        self.set_ahead.store(by.as_secs(), Ordering::Relaxed);
    }

    pub(crate) fn set_ahead(&self) -> Duration {
        Duration::from_secs(self.set_ahead.load(Ordering::Relaxed))
    }

    /// The name of its host.
    pub(crate) fn host(number: usize) -> String {
        format!("m{number}.invalid")
    }

    /// `settings` are further lines of the configuration file.
    pub(crate) fn materials(&self, settings: &str) -> LoadedConfig {
        let feed = consortium::feed(self.number, 1);
        let (directory, port) = (self.directory.display(), self.port);
        let config = format!(
            "charter = ''\npepper = ''\nmember = '{}'\ndata = '{directory}/data'\n\
             last_signed = '{directory}/last-signed'\nlisten = '0.0.0.0:{port}'\n\
             country = 'CN'\ntime_zone = 'UTC'\nlookups.log = '{directory}/lookups'\n\
             api.listen = '{API}'\napi.socket = '{directory}/api.sock'\n\
             api.tokens = '{directory}/tokens.toml'\n{settings}",
            feed.member
        );
        let config: Config = toml::from_str(&config).expect("a configuration");
        LoadedConfig {
            counter_key: None,
            external_signer: None,
            config,
            first: self.consortium.charter.as_ref().clone(),
            later: Vec::new(),
            feed,
            signer: Arc::new(self.consortium.key(feed)),
            peppers: Peppers::new(BTreeMap::from([(1, Pepper::from_bytes([7; 32]))])),
            placeholders: Placeholders::default(),
            settings: LocalSettings::default(),
            clock: self.clock.clone(),
            sandbox: Sandbox {
                limits: self.consortium.limits.into(),
                ..Sandbox::default()
            },
        }
    }

    pub(crate) async fn run_node(
        &self,
        materials: LoadedConfig,
        ready: oneshot::Sender<()>,
    ) -> anyhow::Result<()> {
        write_token(&materials.config.api.tokens)?;
        let node = interlock_node_server::run(
            materials,
            FirstSignature::Careful,
            self.wires.clone(),
            pending(),
            |_| ready.send(()).expect("the backend waits"),
        );
        Box::pin(node).await
    }

    /// Runs the node and, once that is ready, its backend.
    pub(crate) async fn live(self: Rc<Self>) -> turmoil::Result {
        let (ready, up) = oneshot::channel();
        let node = self.run_node(self.materials("seen_every = '5s'"), ready);
        let backend = async {
            up.await?;
            backend::work(&self.book).await
        };
        tokio::select! {
            biased;
            ended = Box::pin(node) => {
                Err(format!("the node of m{} ended: {ended:?}", self.number).into())
            }
            ended = Box::pin(backend) => ended,
        }
    }
}

/// Writes a tokens file with the backend's token.
fn write_token(path: &Path) -> std::io::Result<()> {
    let sha256 = hex(&Sha256::digest(TOKEN));
    let text = format!(
        "version = 1\n#:backend backend 01\n[[token]]\nid = '01'\nname = 'backend'\n\
         roles = ['LOOKUP', 'WATCH', 'FLAG', 'DISPUTE', 'REVIEW', 'OPERATE', 'APPLY']\n\
         sha256 = '{sha256}'\ncreated_at = '2026-01-01T00:00:00Z'\n"
    );
    std::fs::write(path, text)?;
    std::fs::set_permissions(path, Permissions::from_mode(0o600))
}

/// Virtual time, `ahead` of everybody else's.
pub(crate) fn clock(ahead: Span, set_ahead: Arc<AtomicU64>) -> Clock {
    let last = AtomicI64::new(0);
    Clock::reading(move || {
        // Outside of a host, while a crashed one is cleared away, time stands still.
        if let Some(since) = turmoil::since_epoch() {
            let since = since + Duration::from_secs(set_ahead.load(Ordering::Relaxed));
            let micros = i64::try_from(since.as_micros()).expect("a time of this century");
            last.store(micros, Ordering::Relaxed);
        }
        let now = Time::from_micros(last.load(Ordering::Relaxed)).expect("a time of this century");
        now.plus(ahead)
    })
}
