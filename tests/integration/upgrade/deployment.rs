//! A consortium with a counter, set up by the released program as its manual says. Its files do not change
//! once the processes run.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use anyhow::{bail, ensure};
use interlock_test_support::haproxy::{self, Backend};
use interlock_test_support::ports::reserve;
use interlock_test_support::postgres::Postgres;
use interlock_test_support::process::{Process, run};
use interlock_torture::consortium::{Consortium, settled};
use interlock_torture::figures::Figures;
use interlock_torture::node::Node;
use interlock_torture::upgrade::upgrade;
use interlock_wire::v1::StepDownRequest;
use interlock_wire::v1::cluster_client::ClusterClient;
use rustix::process::Signal;
use tempfile::TempDir;
use toml_edit::DocumentMut;

use crate::support::governed::{CommandOutput, outcome};
use crate::support::node::{PROGRAM, program_at};

pub(super) const MEMBERS: [&str; 3] = ["acme", "bolt", "coil"];
/// The names of acme's nodes, if it runs a cluster.
const CLUSTER: [&str; 3] = ["a", "b", "c"];
/// The counter's instances, by the stems of their files.
pub(super) const INSTANCES: [&str; 2] = ["counter-1", "counter-2"];
const COUNTER_DATABASE: &str = "counter";
const CLUSTER_DATABASE: &str = "acme";
/// What every member gets from the founder.
const SHARED_FILES: [&str; 3] = ["charter.json", "pepper.key", "counter.key"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    /// The charter names the counter, and acme runs a cluster behind HAProxy.
    Recommended,
    /// Only the nodes' settings name the counter, which keeps no history. Every member has one node.
    CounterWithoutHistory,
}

/// All processes end when this is dropped. After a panic, their files and logs are kept.
pub(super) struct Deployment {
    pub(super) consortium: Arc<Consortium>,
    /// HAProxy, and its address for the cluster's API.
    pub(super) balancer: Option<(Process, SocketAddr)>,
    instances: Vec<Process>,
    postgres: Postgres,
    released: PathBuf,
    dir: TempDir,
    _postgres_dir: TempDir,
}

impl Deployment {
    /// Founds the consortium, and starts every part with the released program.
    pub(super) async fn start(released: &Path, layout: Layout) -> Self {
        let postgres_dir = tempfile::tempdir().expect("a temporary directory");
        let mut this = Self {
            consortium: Arc::new(Consortium { nodes: Vec::new() }),
            balancer: None,
            instances: Vec::new(),
            postgres: Postgres::start(postgres_dir.path()).expect("PostgreSQL starts"),
            released: released.to_owned(),
            dir: tempfile::tempdir().expect("a temporary directory"),
            _postgres_dir: postgres_dir,
        };

        let mut nodes = this.found(layout);
        this.set_up_counter(layout, &nodes);
        for instance in INSTANCES {
            let process = this.start_instance(released, instance).await;
            this.instances.push(process);
        }

        for node in &nodes[1..] {
            node.start().expect("the program starts");
        }
        if layout == Layout::Recommended {
            let acme = nodes.remove(0);
            nodes.extend(this.start_cluster(&acme).await);
        } else {
            nodes[0].start().expect("the program starts");
        }

        this.consortium = Arc::new(Consortium { nodes });
        this.consortium
            .connected()
            .await
            .expect("the nodes connect");
        this
    }

    /// Creates the members' directories and the charter.
    fn found(&self, layout: Layout) -> Vec<Node> {
        self.run_released("key generate --pepper pepper.key");
        self.run_released("counter key --out counter.key");
        self.write("policy.toml", &self.run_released("policy show automatic"));

        let mut charter = "charter init --name north --policy policy.toml --pepper pepper.key \
                           --out charter.json"
            .to_owned();
        if layout == Layout::Recommended {
            charter.push_str(" --counter-key counter.key");
        }
        let mut nodes = Vec::new();
        for member in MEMBERS {
            let address = free_address();
            self.run_released(&format!(
                "init --member {member} --address {address} --quota 1000000/1h"
            ));
            charter = format!("{charter} --member-file {member}/{member}.member");
            nodes.push(Node::new(
                member,
                address,
                self.path(member),
                self.released.clone(),
            ));
        }
        self.run_released(&charter);

        for node in &nodes {
            for file in SHARED_FILES {
                fs::copy(self.path(file), node.home.join(file)).expect("the file exists");
            }
        }
        nodes
    }

    /// Configures the counter's instances, creates its tables, and gives its settings to the nodes.
    fn set_up_counter(&self, layout: Layout, nodes: &[Node]) {
        self.postgres
            .create_database(COUNTER_DATABASE)
            .expect("the database is created");
        let database = self.postgres.url(COUNTER_DATABASE);
        let more = match layout {
            Layout::Recommended => String::new(),
            Layout::CounterWithoutHistory => {
                let key_check = self.run_released("counter key --check counter.key");
                format!("key_check = '{}'\nhistory = false\n", key_check.trim())
            }
        };
        let addresses = INSTANCES.map(|_| free_address().to_string());
        for (instance, address) in INSTANCES.iter().zip(&addresses) {
            let config = format!(
                "charter = 'charter.json'\nsigning_key = 'signing.key'\nlisten = '{address}'\n\
                 database = '{database}'\n{more}"
            );
            self.write(&format!("{instance}.toml"), &config);
        }

        let table = self.run_released("counter init --config counter-1.toml");
        let mut table: DocumentMut = table.parse().expect("valid TOML");
        table["counter"]["addresses"] = toml_edit::value(toml_edit::Array::from_iter(&addresses));
        // Tests run side by side, and must not time out under each other's load.
        table["counter"]["timeout"] = "5s".into();
        for node in nodes {
            reconfigure(node, |config| config["counter"] = table["counter"].clone());
        }
    }

    /// Makes a cluster of a member that has not started yet.
    async fn start_cluster(&mut self, member: &Node) -> Vec<Node> {
        self.postgres
            .create_database(CLUSTER_DATABASE)
            .expect("the database is created");
        let mut nodes = Vec::new();
        let mut backends = Vec::new();
        for name in CLUSTER {
            let mut node = Node::new(name, member.address, self.path(name), self.released.clone());
            node.member.clone_from(&member.member);
            fs::create_dir(&node.home).expect("the directory is writable");
            for file in SHARED_FILES.iter().chain(&["node.toml", "feed.key"]) {
                fs::copy(member.home.join(file), node.home.join(file)).expect("the file exists");
            }

            let backend = Backend {
                api: free_address(),
                members: free_address(),
                metrics: free_address(),
            };
            reconfigure(&node, |config| {
                config["listen"] = backend.members.to_string().into();
                config["api"]["listen"] = backend.api.to_string().into();
                config["api"]["tokens"] = "tokens.toml".into();
                config["metrics"]["listen"] = backend.metrics.to_string().into();
                config["imports"]["require_map"] = true.into();
                config["cluster"]["name"] = name.into();
                config["cluster"]["database"] = self.postgres.url(CLUSTER_DATABASE).into();
                config["cluster"]["listen"] = free_address().to_string().into();
                config["cluster"]["read_timeout"] = "5s".into();
            });
            nodes.push(node);
            backends.push(backend);
        }

        let api = free_address();
        let haproxy = haproxy::start(self.dir.path(), api, member.address, &backends);
        self.balancer = Some((haproxy.expect("HAProxy starts"), api));
        for (node, verb) in nodes.iter().zip(["init", "join", "join"]) {
            self.run_released(&format!("cluster {verb} --config {}/node.toml", node.name));
            node.start().expect("the program starts");
            let has_leader = async || {
                let cluster = node.status().await?.cluster.unwrap_or_default();
                ensure!(!cluster.leader.is_empty(), "{cluster:?}");
                Ok(())
            };
            settled("there is a leader", has_leader)
                .await
                .expect("the cluster forms");
        }
        nodes
    }

    async fn start_instance(&self, program: &Path, instance: &str) -> Process {
        let mut command = self.command(program, &format!("counter run --config {instance}.toml"));
        let process = Process::spawn(&mut command, self.path(&format!("{instance}.log")));
        process
            .wait_for("the counter is ready", || process.log().find("is ready"))
            .await;
        process
    }

    async fn stop_instance(&self, index: usize) {
        let process = &self.instances[index];
        process.signal(Signal::TERM);
        let status = process.exited().await;
        assert!(status.success(), "{status}: {}", process.log());
    }

    /// Restarts an instance of the counter with today's program.
    pub(super) async fn upgrade_instance(&mut self, index: usize) {
        self.stop_instance(index).await;
        self.instances[index] = self
            .start_instance(Path::new(PROGRAM), INSTANCES[index])
            .await;
    }

    /// Restarts the counter with this program on an empty database, as its operator does after a total loss.
    pub(super) async fn lose_counter_database(&mut self, program: &Path) {
        for index in 0..INSTANCES.len() {
            self.stop_instance(index).await;
        }
        self.postgres
            .sql(
                COUNTER_DATABASE,
                "DROP SCHEMA public CASCADE; CREATE SCHEMA public",
            )
            .expect("the tables are dropped");

        run(&mut self.command(program, "counter init --recover --config counter-1.toml"))
            .expect("the tables are created");
        for (index, instance) in INSTANCES.into_iter().enumerate() {
            self.instances[index] = self.start_instance(program, instance).await;
        }
    }

    /// Restarts a node with today's program, and waits until it has caught up.
    pub(super) async fn upgrade_node(&self, name: &str) {
        let today = Path::new(PROGRAM);
        let upgraded = upgrade(self.node(name), today, &mut Figures::default()).await;
        upgraded.expect("the node is upgraded");
    }

    /// Makes a node the leader of its cluster.
    pub(super) async fn hand_over_to(&self, name: &str) {
        let node = self.node(name);
        let leads = async || {
            let cluster = node.status().await?.cluster.unwrap_or_default();
            if !cluster.is_leader {
                let request = StepDownRequest {
                    to: name.to_owned(),
                };
                ClusterClient::new(node.connect().await?)
                    .step_down(request)
                    .await?;
                bail!("{cluster:?}");
            }
            Ok(())
        };
        settled("the node leads", leads)
            .await
            .expect("the leader hands over");
    }

    pub(super) fn node(&self, name: &str) -> &Node {
        let node = self.consortium.nodes.iter().find(|it| it.name == name);
        node.expect("there is such a node")
    }

    /// Runs a command of the released program against a node. Its words are separated by spaces.
    pub(super) fn ask_released(&self, node: &str, line: &str) -> CommandOutput {
        let mut command = self.command(&self.released, line);
        command.env("INTERLOCK_NODE", self.node(node).url());
        outcome(command.args(["-o", "json"]))
    }

    #[track_caller]
    fn run_released(&self, line: &str) -> String {
        run(&mut self.command(&self.released, line)).expect("the command succeeds")
    }

    fn command(&self, program: &Path, line: &str) -> Command {
        let mut command = program_at(program);
        command
            .current_dir(self.dir.path())
            .args(line.split_whitespace());
        command
    }

    /// Writes a file in the commands' working directory.
    pub(super) fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).expect("the directory is writable");
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }
}

impl Drop for Deployment {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.dir.disable_cleanup(true);
            eprintln!("the files and logs are in {}", self.dir.path().display());
        }
    }
}

fn free_address() -> SocketAddr {
    reserve().expect("a port is available")
}

fn reconfigure(node: &Node, change: impl FnOnce(&mut DocumentMut)) {
    let path = node.home.join("node.toml");
    let text = fs::read_to_string(&path).expect("the file exists");
    let mut config = text.parse().expect("valid TOML");
    change(&mut config);
    fs::write(path, config.to_string()).expect("the file is writable");
}
