//! A consortium with a counter, set up by the released program as its "Go live" and "Run a cluster" say.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{bail, ensure};
use interlock_test_support::haproxy::{self, Backend};
use interlock_test_support::ports::HOST;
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

use super::directory::{Directory, free_address, reconfigure};
use super::nightly_import::{MAP, MAP_FILE};
use crate::support::governed::CommandOutput;
use crate::support::node::PROGRAM;

pub(super) const MEMBERS: [&str; 3] = ["acme", "bolt", "coil"];
/// The names of acme's nodes, if it runs a cluster.
const CLUSTER: [&str; 3] = ["a", "b", "c"];
/// The counter's instances, by the stems of their files.
pub(super) const INSTANCES: [&str; 2] = ["counter-1", "counter-2"];
const COUNTER_DATABASE: &str = "counter";
const CLUSTER_DATABASE: &str = "acme";
/// What a further node of a cluster gets from the first.
const COPIED_FILES: [&str; 7] = [
    "node.toml",
    "charter.json",
    "feed.key",
    "pepper.key",
    "counter.key",
    "api.crt",
    "api.key",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    /// The charter names the counter, and acme runs a cluster behind HAProxy.
    Recommended,
    /// Only the nodes' settings name the counter, which keeps no history. Every member has one node.
    CounterWithoutHistory,
}

/// All processes end when this is dropped.
pub(super) struct Deployment {
    pub(super) consortium: Arc<Consortium>,
    /// HAProxy, and its address for the cluster's API.
    pub(super) balancer: Option<(Process, SocketAddr)>,
    instances: Vec<Process>,
    pub(super) postgres: Postgres,
    pub(super) dir: Directory,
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
            dir: Directory::new(released),
            _postgres_dir: postgres_dir,
        };

        let mut nodes = this.found(layout);
        this.set_up_counter(layout, &nodes);
        for instance in INSTANCES {
            let process = this.start_instance(released, instance).await;
            this.instances.push(process);
        }

        this.start_nodes(&nodes);
        this.dir.write(MAP_FILE, MAP);
        if layout == Layout::Recommended {
            let acme = nodes.remove(0);
            nodes.extend(this.start_cluster(&acme).await);
        }

        this.consortium = Arc::new(Consortium { nodes });
        this.consortium
            .connected()
            .await
            .expect("the nodes connect");
        this
    }

    /// Creates the members' directories and the charter. acme is the founder.
    fn found(&self, layout: Layout) -> Vec<Node> {
        let dir = &self.dir;
        let nodes = MEMBERS.map(|member| {
            let mut options = format!(
                "--production --country CN --time-zone Asia/Shanghai --quota 1000000/1h \
                 --borrower-contact help@{member}.example --metrics-listen {}",
                free_address()
            );
            for kind in ["governance", "recovery"] {
                let offline = format!("offline/{member}/{kind}");
                dir.run_released(&format!("key generate --governance {offline}"));
                options = format!("{options} --{kind}-key {offline}/governance.pub");
            }
            dir.init(member, &options)
        });

        dir.run_released("key generate --pepper acme/pepper.key");
        dir.run_released("counter key --out acme/counter.key");
        dir.write("policy.toml", &dir.run_released("policy show cautious"));
        let counter = match layout {
            Layout::Recommended => "--counter-key acme/counter.key",
            Layout::CounterWithoutHistory => "",
        };
        let files = MEMBERS.map(|member| format!("{member}/{member}.member"));
        dir.run_released(&format!(
            "charter init --name north --policy policy.toml --pepper acme/pepper.key {counter} \
             --member-file {} --out charter.json",
            files.join(" ")
        ));

        for node in &nodes {
            let charter = node.home.join("charter.json");
            fs::copy(dir.path("charter.json"), charter).expect("the file exists");
        }
        if layout == Layout::CounterWithoutHistory {
            // `join` fetches only a key that the charter names.
            for node in &nodes[1..] {
                let key = node.home.join("counter.key");
                fs::copy(dir.path("acme/counter.key"), key).expect("the file exists");
            }
        }
        nodes.into()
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
                let key_check = self
                    .dir
                    .run_released("counter key --check acme/counter.key");
                format!("key_check = '{}'\nhistory = false\n", key_check.trim())
            }
        };
        let addresses = INSTANCES.map(|_| free_address().to_string());
        for (instance, address) in INSTANCES.iter().zip(&addresses) {
            let config = format!(
                "charter = 'charter.json'\nsigning_key = 'signing.key'\nlisten = '{address}'\n\
                 database = '{database}'\n{more}"
            );
            self.dir.write(&format!("{instance}.toml"), &config);
        }

        let table = self
            .dir
            .run_released("counter init --config counter-1.toml");
        let mut table: DocumentMut = table.parse().expect("valid TOML");
        table["counter"]["addresses"] = toml_edit::value(toml_edit::Array::from_iter(&addresses));
        // Tests run side by side, and must not time out under each other's load.
        table["counter"]["timeout"] = "5s".into();
        for node in nodes {
            reconfigure(node, |config| config["counter"] = table["counter"].clone());
        }
    }

    /// Gives each node's API a certificate. The founder starts, and the others fetch the secrets from it.
    fn start_nodes(&self, nodes: &[Node]) {
        for node in nodes {
            let name = &node.name;
            let request = format!(
                "req -x509 -newkey rsa:2048 -nodes -days 365 -keyout {name}/api.key \
                 -out {name}/api.crt -subj /CN={name} -addext subjectAltName=IP:{HOST}"
            );
            run(&mut self.dir.command(Path::new("openssl"), &request)).expect("OpenSSL runs");
            reconfigure(node, |config| {
                config["api"]["listen"] = free_address().to_string().into();
                config["api"]["certificate"] = "api.crt".into();
                config["api"]["key"] = "api.key".into();
            });

            if name != MEMBERS[0] {
                self.dir
                    .run_released(&format!("join --dir {name} --wait 1m"));
            }
            node.start().expect("the program starts");
        }
    }

    /// Stops a member's node, and makes it the first of a cluster.
    async fn start_cluster(&mut self, member: &Node) -> Vec<Node> {
        member.stop().await.expect("the node stops");
        self.postgres
            .create_database(CLUSTER_DATABASE)
            .expect("the database is created");
        let mut nodes = Vec::new();
        let mut backends = Vec::new();
        for name in CLUSTER {
            let mut home = member.home.clone();
            if name != CLUSTER[0] {
                home = self.dir.path(name);
                fs::create_dir(&home).expect("the directory is writable");
                for file in COPIED_FILES {
                    fs::copy(member.home.join(file), home.join(file)).expect("the file exists");
                }
            }
            let mut node = Node::new(name, member.address, home, self.dir.released.clone());
            node.member.clone_from(&member.member);

            let backend = Backend {
                api: free_address(),
                members: free_address(),
                metrics: free_address(),
            };
            reconfigure(&node, |config| {
                config["listen"] = backend.members.to_string().into();
                config["api"]["listen"] = backend.api.to_string().into();
                config["metrics"]["listen"] = backend.metrics.to_string().into();
                config["cluster"]["name"] = name.into();
                config["cluster"]["database"] = self.postgres.url(CLUSTER_DATABASE).into();
                config["cluster"]["listen"] = free_address().to_string().into();
                config["cluster"]["read_timeout"] = "5s".into();
            });
            nodes.push(node);
            backends.push(backend);
        }

        let api = free_address();
        let haproxy = haproxy::start(&self.dir.path(""), api, member.address, &backends);
        self.balancer = Some((haproxy.expect("HAProxy starts"), api));
        for (node, verb) in nodes.iter().zip(["init", "join", "join"]) {
            self.dir.run_released(&format!(
                "cluster {verb} --config {}/node.toml",
                node.home.display()
            ));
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
        let mut command = self
            .dir
            .command(program, &format!("counter run --config {instance}.toml"));
        let process = Process::spawn(&mut command, self.dir.path(&format!("{instance}.log")));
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

    /// Checks a running instance of the counter with today's program, and restarts it with that.
    pub(super) async fn upgrade_instance(&mut self, index: usize) {
        let config = self.dir.path(&format!("{}.toml", INSTANCES[index]));
        let checked = self.dir.check("counter", &config);
        checked.expect("the configuration needs no change");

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

        run(&mut self
            .dir
            .command(program, "counter init --recover --config counter-1.toml"))
        .expect("the tables are created");
        for (index, instance) in INSTANCES.into_iter().enumerate() {
            self.instances[index] = self.start_instance(program, instance).await;
        }
    }

    /// Checks a running node with today's program, restarts it with that, and waits until it has caught up.
    pub(super) async fn upgrade_node(&self, name: &str) {
        let config = self.node(name).home.join("node.toml");
        let checked = self.dir.check("node", &config);
        checked.expect("the configuration needs no change");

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
        self.dir.ask_released(self.node(node), line)
    }

    /// The contents of every configuration, charter and map.
    pub(super) fn files(&self) -> BTreeMap<PathBuf, String> {
        let mut paths = vec![self.dir.path("charter.json"), self.dir.path(MAP_FILE)];
        paths.extend(INSTANCES.map(|it| self.dir.path(&format!("{it}.toml"))));
        for node in &self.consortium.nodes {
            paths.extend(["node.toml", "charter.json"].map(|it| node.home.join(it)));
        }
        let read = |path: PathBuf| {
            let text = fs::read_to_string(&path).expect("the file exists");
            (path, text)
        };
        paths.into_iter().map(read).collect()
    }
}
