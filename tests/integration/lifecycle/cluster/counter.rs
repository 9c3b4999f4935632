//! The consortium's counter, which runs inside the test process on a stepped clock.

use std::path::Path;
use std::sync::Arc;

use interlock_cluster::Settings;
use interlock_counter::{Counter, Limits, Memory, Options, Store};
use interlock_node::CounterKey;
use interlock_node_transport::system::clock::Clock;
use interlock_record::SigningKey;
use interlock_torture::cluster::database::Database;
use interlock_torture::cluster::deployment::Network;
use prost_types::Timestamp;
use tokio::runtime::{Builder, Runtime};

use super::{Cluster, LENDERS, Lender, Target, timestamp};
use crate::eventually;
use crate::support::process::reserve_address;

/// The lenders' counter key.
pub(super) const SECRET: [u8; 32] = [5; 32];

pub(super) struct LocalCounter {
    options: Options,
    address: String,
    running: Option<Counter>,
    /// The test's own thread blocks while it runs a command, which may need the counter.
    runtime: Option<Runtime>,
    _database: Option<Database>,
}

impl LocalCounter {
    async fn new(target: &Target, dir: &Path, now: Timestamp) -> Self {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build();
        let runtime = runtime.expect("a thread starts");
        let start = || Database::start(dir, Network::Direct).expect("PostgreSQL starts");
        let database = target.has_counter_database.then(start);
        let store = database
            .as_ref()
            .map_or(Store::Memory(Memory::default()), |it| {
                let (_context, url) = (runtime.enter(), Database::url(&it.addresses()));
                let client = interlock_cluster::Database::new(&Settings {
                    url,
                    password: None,
                    ca_pem: None,
                });
                Store::Postgres(client.expect("the URL is valid").session().into())
            });
        let options = Options {
            charter: std::fs::read_to_string(dir.join("charter.toml")).expect("the charter exists"),
            key_check: CounterKey::new(&SECRET).check(),
            signer: Arc::new(SigningKey::from_seed([6; 32])),
            store,
            limits: Limits::default(),
            clock: Clock::standing_at(interlock_wire::time(&now).expect("the time is valid")),
        };
        let (address, runtime) = (reserve_address(), Some(runtime));
        let mut this = Self {
            options,
            address,
            running: None,
            runtime,
            _database: database,
        };
        this.start().await;
        this
    }

    async fn start(&mut self) {
        let runtime = self.runtime.as_ref().expect("only `drop` takes it");
        let started = eventually("the counter starts", async || {
            let (options, address) = (self.options.clone(), self.address.clone());
            let task = runtime.spawn(async move {
                options.initialise().await?;
                Counter::start(options, &address).await
            });
            task.await
                .expect("the counter does not panic")
                .map_err(|error| format!("{error:#}"))
        });
        self.running = Some(started.await);
    }

    /// Its line in a node's configuration.
    pub(super) fn setting(&self) -> String {
        let (address, key) = (&self.address, self.options.signer.public());
        format!(
            "counter = {{ addresses = ['{address}'], public_key = '{key}', key = '../counter.key', timeout = '30s' }}\n"
        )
    }

    pub(super) fn set_clock(&self, to: Timestamp) {
        let clock = self.options.clock.stepped().expect("the clock is stepped");
        clock.move_to(interlock_wire::time(&to).expect("the time is valid"));
    }
}

impl Drop for LocalCounter {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

impl Cluster<'_> {
    /// Starts a counter, which nodes use from their next start.
    pub(in super::super) async fn add_counter(&mut self) {
        self.counter =
            Some(LocalCounter::new(self.target, self.dir.path(), timestamp(self.now)).await);
    }

    pub(in super::super) async fn stop_counter(&mut self) {
        let running = self.counter.as_mut().and_then(|it| it.running.take());
        running
            .expect("the counter runs")
            .run_until(async {})
            .await
            .expect("no task has failed");
    }

    pub(in super::super) async fn start_counter(&mut self) {
        self.counter
            .as_mut()
            .expect("there is a counter")
            .start()
            .await;
    }

    /// Restarts the counter on an empty store, as after `counter init --recover`.
    pub(in super::super) async fn empty_counter(&mut self) {
        self.stop_counter().await;
        let counter = self.counter.as_mut().expect("there is a counter");
        counter.options.store = Store::Memory(Memory::default());
        counter
            .options
            .initialise_after_loss()
            .await
            .expect("the store is set up");
        counter.start().await;
    }

    /// Does what `counter confirm` does. Returns whether the counter was waiting for the lender.
    pub(in super::super) async fn confirm(&self, lender: Lender) -> bool {
        let options = &self.counter.as_ref().expect("there is a counter").options;
        let member = lender.name().parse().expect("a member id");
        options
            .confirm_member(member)
            .await
            .expect("the store works")
    }

    /// Has these nodes compare their entries with the counter's now, instead of at their next poll.
    pub(in super::super) fn reconcile(&self, lenders: &[Lender]) -> tonic::Result<()> {
        lenders
            .iter()
            .try_for_each(|it| self.cli(*it, "activity switch").map(drop))
    }

    /// Waits until a running counter has every node's queued writes.
    pub(super) async fn outboxes_sent(&self) {
        if self.counter.as_ref().is_none_or(|it| it.running.is_none()) {
            return;
        }
        for lender in LENDERS {
            eventually("the outbox is sent", async || {
                match self.status(lender).await.map(|it| it.counter) {
                    Ok(Some(status)) if status.unsent == 0 => Ok(()),
                    other => Err(format!("{other:?} at {lender:?}")),
                }
            })
            .await;
        }
    }
}
