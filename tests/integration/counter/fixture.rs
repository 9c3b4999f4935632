//! What tests in other directories need of activity: a counter, or feeds as 0.6.0 wrote them.

use std::sync::{Arc, mpsc};
use std::time::Duration;

use interlock_counter::{Counter, Limits, Memory, Options, Store};
use interlock_engine::ledger::Changes;
use interlock_engine::replica::{ReplicaConfig, SigningPrecondition};
use interlock_node::{Config, CounterKey};
use interlock_node_transport::system::clock::{Clock, now};
use interlock_record::{
    Activity, ActivityKind, IdType, Signer, SigningKey, Statement, SubjectTag, Time,
};
use interlock_trials::feed_activity;
use interlock_wire::v1;
use toml_edit::DocumentMut;

use super::{KEY, SIGNING_KEY, identifier, write_secret};
use crate::support::calls::lookup_request;
use crate::support::consortium::Consortium;
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// The file in the consortium's directory with the address of its counter.
const ADDRESS_FILE: &str = "counter-address";

impl Consortium {
    /// The same with a counter in memory, which runs until the consortium is dropped. Call it after other
    /// changes of the first charter, and before any node runs.
    pub(crate) fn with_counter(self) -> Self {
        let consortium = self.naming_counter();
        let address = reserve_address();
        let file = consortium.path(ADDRESS_FILE);
        std::fs::write(&file, &address).expect("the directory is writable");
        write_secret(&consortium.path("counter.key"), &KEY);

        // A test may block its own runtime while a command runs.
        let options = options(&consortium, Store::Memory(Memory::default()));
        let (started, has_started) = mpsc::channel();
        let serve = async move {
            options.initialise().await.expect("the store is set up");
            let counter = Counter::start(options, &address).await.expect("it starts");
            started.send(()).expect("the test waits");
            let dropped = async {
                while file.exists() {
                    tokio::time::sleep(Duration::from_millis(200)).await;
                }
            };
            counter.run_until(dropped).await.expect("it stops");
        };
        std::thread::spawn(|| {
            let mut runtime = tokio::runtime::Builder::new_multi_thread();
            let runtime = runtime.worker_threads(1).enable_all().build();
            runtime.expect("a runtime").block_on(serve);
        });
        has_started.recv().expect("the counter starts");

        for node in &consortium.nodes {
            consortium.connect_counter(node);
        }
        consortium
    }

    /// Adds the `[counter]` of [`Self::with_counter`] to a node's configuration.
    pub(crate) fn connect_counter(&self, node: &Node) {
        let address = std::fs::read_to_string(self.path(ADDRESS_FILE)).expect("it has a counter");
        self.add_counter_table(node, &[&address], &SigningKey::from_seed(SIGNING_KEY));
    }

    pub(super) fn add_counter_table(&self, node: &Node, addresses: &[&str], signer: &dyn Signer) {
        node.reconfigure(|config| {
            let addresses: toml_edit::Array = addresses.iter().copied().collect();
            config["counter"]["addresses"] = toml_edit::value(addresses);
            config["counter"]["public_key"] = signer.public().to_string().into();
            config["counter"]["key"] = self.path("counter.key").display().to_string().into();
            config["counter"]["timeout"] = "30s".into();
        });
    }

    /// The same with a first charter that names the counter, and so has a policy of at least version 3.
    pub(super) fn naming_counter(self) -> Self {
        let consortium = self.rewrite_charter(|text| {
            let mut charter: DocumentMut = text.parse().expect("a charter is TOML");
            if charter["policy"]["version"].as_integer() < Some(3) {
                charter["policy"]["version"] = 3.into();
            }
            let key_check = CounterKey::new(&KEY).check();
            let from = now();
            format!("{charter}\n[counter]\nkey_check = \"{key_check}\"\nfrom = \"{from}\"\n")
        });
        std::fs::write(consortium.path("charter.toml"), &consortium.charter.text)
            .expect("the directory is writable");
        consortium
    }
}

/// The options of the consortium's counter.
pub(super) fn options(consortium: &Consortium, store: Store) -> Options {
    Options {
        charter: consortium.charter.text.clone(),
        key_check: CounterKey::new(&KEY).check(),
        signer: Arc::new(SigningKey::from_seed(SIGNING_KEY)),
        store,
        limits: Limits::default(),
        clock: Clock::system(),
    }
}

/// An application or a loan for [`Node::store_activity`].
#[derive(Clone)]
pub(crate) struct StoredActivity {
    /// A tag stands for an identity number.
    pub(crate) subject: v1::Subject,
    pub(crate) kind: ActivityKind,
    pub(crate) case_ref: Option<String>,
    pub(crate) observed_at: Time,
    pub(crate) journey: Option<String>,
}

/// An application of now.
pub(crate) fn applied(id_number: &str, case: &str) -> StoredActivity {
    StoredActivity {
        subject: identifier(v1::IdType::IdNumber, id_number),
        kind: ActivityKind::Applied,
        case_ref: Some(case.to_owned()),
        observed_at: now(),
        journey: None,
    }
}

/// A loan of now.
pub(crate) fn granted(id_number: &str, case: &str) -> StoredActivity {
    StoredActivity {
        kind: ActivityKind::Granted,
        ..applied(id_number, case)
    }
}

impl Node {
    /// Gives the feed of this running node one record with these activities, as 0.6.0 signed it, and
    /// restarts the node. Returns their ids.
    pub(crate) async fn store_activity(&mut self, activities: &[StoredActivity]) -> Vec<Vec<u8>> {
        let statements = self.activity_statements(activities).await;
        self.store_records(&[statements]).await
    }

    /// The same with a record of this time, for a node whose clock is stepped.
    pub(crate) async fn store_activity_at(
        &mut self,
        at: Time,
        activities: &[StoredActivity],
    ) -> Vec<Vec<u8>> {
        let statements = self.activity_statements(activities).await;
        self.restart_with(&[statements], || at).await
    }

    /// The same with several records, whose statements name their tags.
    pub(crate) async fn store_records(&mut self, records: &[Vec<Statement>]) -> Vec<Vec<u8>> {
        self.restart_with(records, now).await
    }

    async fn restart_with(
        &mut self,
        records: &[Vec<Statement>],
        clock: impl Fn() -> Time,
    ) -> Vec<Vec<u8>> {
        self.terminate().await;
        let config = Config::load_file(&self.path("node.toml")).expect("it is valid");
        let loaded = config.materials().expect("its files are valid");
        let mut store =
            interlock_store::Store::open(&loaded.config.data, [0; 8]).expect("the store opens");
        let commit = |store: &mut interlock_store::Store, changes: &Changes| {
            store.commit(changes).expect("the store is writable");
        };
        let mut ids = Vec::new();
        for statements in records {
            let opening = ReplicaConfig {
                first: loaded.first.clone(),
                later: loaded.later.clone(),
                feed: loaded.feed,
                signer: loaded.signer.clone(),
                start: SigningPrecondition::Careful { last_signed: None },
            };
            ids.extend(feed_activity::append(
                &mut store,
                commit,
                opening,
                clock(),
                statements,
            ));
        }
        drop(store);

        self.start();
        self.answers().await;
        self.signs().await;
        self.caught_up().await;
        ids.iter().map(|id| id.0.to_vec()).collect()
    }

    async fn activity_statements(&self, activities: &[StoredActivity]) -> Vec<Statement> {
        let request = v1::LookupRequest {
            subjects: activities.iter().map(|it| it.subject.clone()).collect(),
            ..lookup_request()
        };
        let answer = self.platform().await.lookup(request).await;
        let decisions = answer.expect("it answers").into_inner().decisions;

        let statement = |(activity, decision): (&StoredActivity, v1::SubjectDecision)| {
            let id_type = match &activity.subject.by {
                Some(v1::subject::By::Identifier(raw)) => {
                    raw.id_type().try_into().expect("a type of identifier")
                }
                _ => IdType::IdNumber,
            };
            Statement::Activity(Activity {
                subject: SubjectTag::from_slice(&decision.subject).expect("a tag"),
                id_type,
                kind: activity.kind,
                observed_at: activity.observed_at,
                case_ref: activity.case_ref.clone(),
                journey: activity.journey.clone(),
            })
        };
        activities.iter().zip(decisions).map(statement).collect()
    }
}
