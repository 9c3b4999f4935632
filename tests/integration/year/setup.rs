//! The recommended set-up, on stepped clocks: `init --production`, the policy `cautious` and a counter in the charter.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use interlock_cluster::{Database, Settings};
use interlock_counter::{Counter, Limits, Memory, Options, Store};
use interlock_node::CounterKey;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{SigningKey, Span, Time, hex, unhex};
use interlock_test_support::postgres::Postgres;
use interlock_test_support::process;
use interlock_test_support::program::write_secret;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::stepping_client::SteppingClient;
use interlock_wire::{timestamp, v1};
use serde_json::Value;
use tempfile::TempDir;
use toml_edit::DocumentMut;
use tonic::transport::Channel;

use crate::importing::person;
use crate::support::consortium::all_connected;
use crate::support::needles::{contains, files};
use crate::support::node::{Node, program, program_at};
use crate::support::process::reserve_address;
use crate::{eventually, soon};

pub(super) const LENDERS: [&str; 5] = ["acme", "bolt", "coin", "dune", "echo"];

const COUNTER_KEY: [u8; 32] = [5; 32];
const COUNTER_SIGNING_KEY: [u8; 32] = [6; 32];

/// Who takes part.
pub(crate) struct Plan {
    pub(crate) lenders: &'static [&'static str],
    /// Without it there is no counter, and the policy has no activity rules.
    pub(crate) database: Option<CounterDatabase>,
    /// A lender that runs a released program, and that program.
    pub(crate) released: Option<(usize, PathBuf)>,
}

/// The counter's database, and its last backup.
pub(crate) enum CounterDatabase {
    Memory {
        live: Memory,
        backup: Memory,
    },
    Postgres {
        server: Box<Postgres>,
        backup: String,
    },
}

impl CounterDatabase {
    pub(crate) fn in_memory() -> Self {
        Self::Memory {
            live: Memory::default(),
            backup: Memory::default(),
        }
    }

    fn create(&self) -> Store {
        match self {
            Self::Memory { live, .. } => Store::Memory(live.clone()),
            Self::Postgres { server, .. } => {
                server
                    .create_database("counter")
                    .expect("the database is created");
                let settings = Settings {
                    url: server.url("counter"),
                    password: None,
                    ca_pem: None,
                };
                Store::Postgres(
                    Database::new(&settings)
                        .expect("the URL is valid")
                        .session()
                        .into(),
                )
            }
        }
    }

    fn back_up(&mut self) {
        match self {
            Self::Memory { live, backup } => *backup = live.dump(),
            Self::Postgres { server, backup } => *backup = server.dump("counter").expect("a dump"),
        }
    }

    fn restore(&self) {
        match self {
            Self::Memory { live, backup } => live.restore(backup),
            Self::Postgres { server, backup } => {
                server
                    .restore("counter", backup)
                    .expect("the dump is restored");
            }
        }
    }
}

pub(crate) struct Setup {
    pub(crate) nodes: Vec<Node>,
    channels: Vec<Channel>,
    /// The counter's clock, which the nodes' clocks follow.
    clock: Clock,
    /// It runs in this process, because the program cannot step a counter's clock.
    counter: Option<Counter>,
    counter_address: String,
    database: Option<CounterDatabase>,
    dir: TempDir,
}

impl Setup {
    pub(crate) async fn start(now: Time, plan: Plan) -> Self {
        Self::start_with(now, plan, |_, _| {}).await
    }

    /// `adjust` changes the configuration of the lender with that index.
    pub(crate) async fn start_with(
        now: Time,
        plan: Plan,
        adjust: impl Fn(usize, &mut DocumentMut),
    ) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let mut nodes = found(dir.path(), &plan);
        let clock = Clock::standing_at(now);
        let address = reserve_address();
        let counter = match &plan.database {
            Some(database) => {
                let options = counter_options(dir.path(), database, &clock);
                Some(start_counter(options, &address, &nodes).await)
            }
            None => None,
        };

        for (index, node) in nodes.iter_mut().enumerate() {
            node.reconfigure(|config| {
                configure(config, now);
                adjust(index, config);
            });
            match &plan.released {
                Some((lender, program)) if *lender == index => node.start_program(program),
                _ => node.start(),
            }
        }

        let channels = connect(&nodes).await;
        Self {
            nodes,
            channels,
            clock,
            counter,
            counter_address: address,
            database: plan.database,
            dir,
        }
    }

    pub(crate) fn now(&self) -> Time {
        self.clock.now()
    }

    /// Lets the notice delay pass.
    pub(crate) async fn settle(&self) {
        self.advance(self.now().plus(Span::from_secs(10))).await;
    }

    /// Waits until the counter and all nodes have every write, and then sets the clocks.
    pub(crate) async fn advance(&self, to: Time) {
        let mut after = Vec::new();
        for (node, channel) in self.nodes.iter().zip(&self.channels) {
            let mut client = OperatorClient::new(channel.clone());
            let frontier = eventually("the outbox is sent", async || {
                let status = client.get_status(v1::GetStatusRequest {}).await;
                let status = status.expect("the node answers").into_inner();
                let counter = status.counter.unwrap_or_default();
                if counter.unsent == 0 {
                    Ok(status.frontier)
                } else {
                    Err(format!("{counter:?}"))
                }
            });
            for v1::FeedHead {
                member,
                feed,
                sequence,
                ..
            } in frontier.await
            {
                if member == node.name && sequence > 0 {
                    after.push(v1::KnownRecord {
                        member,
                        feed,
                        sequence,
                    });
                }
            }
        }
        self.clock
            .stepped()
            .expect("the clock is stepped")
            .move_to(to);
        for channel in &self.channels {
            let mut client = SteppingClient::new(channel.clone());
            let request = v1::StepRequest {
                to: Some(timestamp(to)),
                after: after.clone(),
            };
            soon("the clock moves", client.step(request))
                .await
                .expect("the time is later");
        }
    }

    /// Makes a node fetch the changes of its entries, which saves the wait for its next poll.
    pub(crate) async fn poll_counter(&self, lender: usize) {
        if self.database.is_some() {
            let mut client = ActivitiesClient::new(self.channels[lender].clone());
            let moved = client
                .move_activity(v1::MoveActivityRequest::default())
                .await;
            moved.expect("the counter answers");
        }
    }

    pub(crate) async fn stop_counter(&mut self) {
        let counter = self.counter.take().expect("the counter runs");
        counter.run_until(async {}).await.expect("it stops");
    }

    /// Starts the stopped counter, whose database must be in memory.
    pub(crate) async fn start_counter(&mut self, daily_budget: u64) {
        let database = self.database.as_ref().expect("a counter");
        let mut options = counter_options(self.dir.path(), database, &self.clock);
        options.limits.daily_budget = daily_budget;
        let counter = Counter::start(options, &self.counter_address).await;
        self.counter = Some(counter.expect("the counter starts"));
    }

    pub(super) fn back_up_counter(&mut self) {
        self.database.as_mut().expect("a counter").back_up();
    }

    /// Restores the counter's backup, and waits until the nodes have resent their entries.
    pub(super) async fn restore_counter(&self) {
        self.database.as_ref().expect("a counter").restore();
        eventually("a node notices the loss", async || {
            let mut resent = 0;
            for node in &self.nodes {
                resent += node
                    .status()
                    .await
                    .counter
                    .expect("a counter")
                    .resent_entries;
            }
            if resent > 0 {
                Ok(())
            } else {
                Err("nothing was resent".to_owned())
            }
        })
        .await;
        for lender in 0..self.nodes.len() {
            self.poll_counter(lender).await;
        }
        self.settle().await;
    }

    /// Whether any file of a lender has the borrower's tag.
    pub(super) fn has_trace(&self, lender: usize, who: usize) -> bool {
        let report = self.nodes[0]
            .ask(&format!("report person --id-number {}", person(who)))
            .success();
        let text = report["identifiers"][0]["tags"][0].as_str().expect("a tag");
        let tag = unhex(text).expect("hexadecimal digits");
        files(&self.nodes[lender].home)
            .iter()
            .any(|(_, it)| contains(it, &tag) || contains(it, text.as_bytes()))
    }

    pub(crate) async fn back_up(&self, lender: usize) {
        let name = &self.nodes[lender].name;
        let api = self.nodes[lender].api();
        run(
            self.dir.path(),
            &format!("store backup --out {name}.backup --node {api}"),
        );
        self.settle().await;
    }

    /// Restores a node from its backup, which lacks at least its latest record. The loss is not acknowledged yet.
    pub(crate) async fn restore(&mut self, lender: usize) {
        let unrelated_flag = "flag raise --device dev-1 --reason FRAUD_SUSPECTED --severity LOW \
                              --confidence 50 --applied-measure REVIEW --notice-ref N-0";
        self.nodes[lender].ask(unrelated_flag).success();
        self.settle().await;

        let node = &mut self.nodes[lender];
        node.kill();
        let name = &node.name;
        std::fs::remove_dir_all(node.path("state/data")).expect("the store exists");
        run(
            self.dir.path(),
            &format!("store restore --backup {name}.backup --data {name}/state/data"),
        );
        self.start_again(lender).await;
    }

    pub(crate) async fn start_again(&mut self, lender: usize) {
        let now = self.now();
        let node = &mut self.nodes[lender];
        node.reconfigure(|config| config["clock"]["stands_at"] = now.to_string().into());
        node.start();
        self.channels = connect(&self.nodes).await;
    }
}

/// Creates the nodes' directories and their charter.
fn found(dir: &Path, plan: &Plan) -> Vec<Node> {
    let mut nodes = Vec::new();
    let mut members = Vec::new();
    for (index, name) in plan.lenders.iter().enumerate() {
        let address = reserve_address();
        run(dir, &format!("key generate --governance {name}-governance"));
        run(dir, &format!("key generate --governance {name}-recovery"));
        let init = format!(
            "init -o json --production --member {name} --address {address} --metrics-listen {} \
             --governance-key {name}-governance/governance.pub --recovery-key {name}-recovery/governance.pub \
             --country CN --time-zone Asia/Shanghai --borrower-contact help@{name}.example",
            reserve_address()
        );
        let created = match &plan.released {
            Some((lender, path)) if *lender == index => run_program(program_at(path), dir, &init),
            _ => run(dir, &init),
        };
        let created: Value = serde_json::from_str(&created).expect("the output is JSON");
        members.push(format!(
            "--member {}",
            created["line"].as_str().expect("the member's line")
        ));
        nodes.push(Node::new(name, dir.join(name), address));
    }
    run(dir, "key generate --pepper pepper.key");
    write_secret(&dir.join("counter.key"), &hex(&COUNTER_KEY));
    let mut files = "--policy policy.toml --pepper pepper.key".to_owned();
    let policy = if plan.database.is_some() {
        files.push_str(" --counter-key counter.key");
        run(dir, "policy show cautious")
    } else {
        run(dir, "policy show cautious --flags-only")
    };
    std::fs::write(dir.join("policy.toml"), policy).expect("it is writable");
    run(
        dir,
        &format!(
            "charter init --name north {files} {} --out charter.json",
            members.join(" ")
        ),
    );
    for node in &nodes {
        for file in ["charter.json", "pepper.key", "counter.key"] {
            std::fs::copy(dir.join(file), node.path(file)).expect("the directory is writable");
        }
    }
    nodes
}

fn counter_options(dir: &Path, database: &CounterDatabase, clock: &Clock) -> Options {
    Options {
        charter: std::fs::read_to_string(dir.join("charter.json")).expect("it exists"),
        key_check: CounterKey::new(&COUNTER_KEY).check(),
        signer: Arc::new(SigningKey::from_seed(COUNTER_SIGNING_KEY)),
        store: database.create(),
        limits: Limits::default(),
        clock: clock.clone(),
    }
}

/// Starts the counter, and adds it to the nodes' configurations.
async fn start_counter(options: Options, address: &str, nodes: &[Node]) -> Counter {
    let public_key = SigningKey::from_seed(COUNTER_SIGNING_KEY).public();
    for node in nodes {
        node.reconfigure(|config| {
            config["counter"]["addresses"] =
                toml_edit::value(toml_edit::Array::from_iter([address]));
            config["counter"]["public_key"] = public_key.to_string().into();
            config["counter"]["key"] = "counter.key".into();
            config["counter"]["timeout"] = "30s".into();
        });
    }

    options.initialise().await.expect("the store is set up");
    Counter::start(options, address)
        .await
        .expect("the counter starts")
}

/// Adds the stepped clock.
fn configure(config: &mut DocumentMut, now: Time) {
    config["clock"]["stands_at"] = now.to_string().into();
    // A stepped clock stops at every timer, and by default these are due every minute and every hour.
    config["seen_every"] = "7d".into();
    config["retention_every"] = "7d".into();
}

/// Waits until the nodes reach each other, and connects to each.
async fn connect(nodes: &[Node]) -> Vec<Channel> {
    all_connected(nodes).await;
    let mut channels = Vec::new();
    for node in nodes {
        channels.push(node.channel().await.expect("the node listens"));
    }
    channels
}

fn run(dir: &Path, line: &str) -> String {
    run_program(program(), dir, line)
}

fn run_program(mut program: Command, dir: &Path, line: &str) -> String {
    process::run(program.current_dir(dir).args(line.split_whitespace())).expect(line)
}
