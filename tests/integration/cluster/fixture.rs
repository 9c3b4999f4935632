//! A member with three nodes, made with the program's own commands.

use std::path::Path;

use interlock_test_support::haproxy::{self, Backend};
use interlock_test_support::postgres::Postgres;
use interlock_wire::v1;
use interlock_wire::v1::cluster_client::ClusterClient;
use tempfile::TempDir;
use toml_edit::DocumentMut;

use crate::eventually;
use crate::support::consortium::Consortium;
use crate::support::curl::at_socket;
use crate::support::governed::{CommandOutput, say, word};
use crate::support::node::Node;
use crate::support::process::{Process, reserve_address};

pub(crate) const DATABASE: &str = "interlock";

/// Where a node listens, as `host:port`.
pub(crate) struct Addresses {
    /// Its API over TCP, which needs a token.
    pub(crate) api: String,
    pub(crate) metrics: String,
}

/// The nodes `a`, `b` and `c`, their database and their balancer. All end when this is dropped.
pub(crate) struct Cluster {
    pub(crate) nodes: Vec<Node>,
    pub(crate) addresses: Vec<Addresses>,
    /// The member's address in the charter, at which HAProxy listens.
    pub(crate) members_address: String,
    /// HAProxy's address for the API.
    pub(crate) api_address: String,
    pub(crate) haproxy: Option<Process>,
    pub(crate) postgres: Postgres,
    _postgres_dir: TempDir,
}

impl Node {
    /// Changes its configuration.
    pub(crate) fn reconfigure(&self, change: impl FnOnce(&mut DocumentMut)) {
        let path = self.path("node.toml");
        let text = std::fs::read_to_string(&path).expect("the file exists");
        let mut config = text.parse().expect("valid TOML");
        change(&mut config);
        std::fs::write(path, config.to_string()).expect("the file is writable");
    }

    /// States the settings that the released program must have to share a cluster with this one.
    pub(crate) fn state_safe_settings(&self) {
        self.reconfigure(|config| {
            config["api"]["tokens"] = toml_edit::value("tokens.toml");
            config["loans"]["renew_every"] = toml_edit::value("14d");
            config["brake"]["customers"] = toml_edit::value(200);
            for (table, key) in [
                ("api", "restrict_lender_names"),
                ("imports", "require_map"),
                ("loans", "confirm_reinstatement"),
                ("loans", "strict"),
                ("local", "require_notice"),
                ("local", "strict_four_eyes"),
            ] {
                config[table][key] = toml_edit::value(true);
            }
        });
    }

    /// Runs a command with its configuration file.
    pub(crate) fn offline(&self, words: &[&str]) -> CommandOutput {
        say(&[words, &["--config", word(&self.path("node.toml"))]].concat())
    }

    /// Runs a command against its socket.
    pub(crate) fn online(&self, words: &[&str]) -> CommandOutput {
        say(&[words, &["--node", &self.api()]].concat())
    }

    /// Runs a command against its socket. Its words are separated by spaces.
    pub(crate) fn ask(&self, line: &str) -> CommandOutput {
        self.online(&line.split(' ').collect::<Vec<_>>())
    }

    /// Waits until its cluster status fulfils a condition, and returns it.
    pub(crate) async fn reports(
        &self,
        what: &str,
        holds: impl Fn(&v1::ClusterStatus) -> bool,
    ) -> v1::ClusterStatus {
        self.answers().await;
        eventually(&format!("{} reports {what}", self.name), async || {
            let status = self.cluster_status().await;
            if holds(&status) {
                Ok(status)
            } else {
                Err(format!("{status:?}"))
            }
        })
        .await
    }

    /// Waits until `/readyz` has this status code.
    pub(crate) async fn probes_as(&self, code: u16) {
        eventually(&format!("/readyz of {} is {code}", self.name), async || {
            let answer = at_socket(self, "/readyz", &[]);
            (answer.status == code).then_some(()).ok_or(answer.body)
        })
        .await;
    }

    /// Makes the backup of its store fail, if that has this id and is at one of these steps.
    pub(crate) fn block_backup(&self, cursor: &str, steps: std::ops::RangeInclusive<u64>) {
        let (store, _) = cursor
            .split_once('.')
            .expect("a cursor starts with the store's id");
        for step in steps {
            let path = self.path(&format!("discarded-{store}-{step}.backup"));
            std::fs::create_dir(path).expect("directory is writable");
        }
    }

    pub(crate) async fn cluster_status(&self) -> v1::ClusterStatus {
        let channel = self
            .channel()
            .await
            .unwrap_or_else(|_| panic!("{}", self.log()));
        let status = ClusterClient::new(channel)
            .get_cluster_status(v1::GetClusterStatusRequest {})
            .await;
        status.expect("it answers").into_inner()
    }
}

impl CommandOutput {
    /// The JSON of a command that must have succeeded.
    #[track_caller]
    pub(crate) fn success(self) -> serde_json::Value {
        assert_eq!(self.code, Some(0), "{self:?}");
        self.json
    }

    /// Asserts that the command failed with this in its message.
    #[track_caller]
    pub(crate) fn fails_with(self, text: &str) {
        assert!(
            self.code != Some(0) && self.stderr.contains(text),
            "expected {text:?}: {self:?}"
        );
    }
}

impl Cluster {
    /// Runs the consortium's first member as a cluster, and the others as single nodes. Only those
    /// stay in `consortium.nodes`.
    pub(crate) async fn start(consortium: &mut Consortium) -> Self {
        let mut cluster = Self::configure(consortium.nodes.remove(0));
        consortium.nodes.iter_mut().for_each(Node::start);
        cluster.form().await;
        for node in &consortium.nodes {
            node.answers().await;
            node.signs().await;
        }
        cluster
    }

    /// Starts a database, and configures a stopped node and two more for it.
    pub(crate) fn configure(first: Node) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let postgres = Postgres::start(dir.path()).expect("PostgreSQL starts");
        postgres
            .create_database(DATABASE)
            .expect("the database is created");
        let homes = [
            first.home.clone(),
            first.home.with_extension("b"),
            first.home.with_extension("c"),
        ];
        for home in &homes[1..] {
            std::fs::create_dir(home).expect("directory is writable");
            for file in ["node.toml", "charter.toml", "feed.key", "pepper.key"] {
                std::fs::copy(first.path(file), home.join(file)).expect("the file exists");
            }
        }
        let members_address = first.address.clone();
        drop(first);
        let (mut nodes, mut addresses) = (Vec::new(), Vec::new());
        for (name, home) in ["a", "b", "c"].into_iter().zip(homes) {
            let node = Node::new(name, home, reserve_address());
            let (api, metrics) = (reserve_address(), reserve_address());
            node.reconfigure(|config| {
                config["listen"] = node.address.as_str().into();
                config["api"]["listen"] = api.as_str().into();
                config["metrics"]["listen"] = metrics.as_str().into();
                config["cluster"]["name"] = name.into();
                config["cluster"]["database"] = postgres.url(DATABASE).into();
                config["cluster"]["listen"] = reserve_address().into();
                // Tests run side by side, and must not be degraded by each other's load.
                config["cluster"]["read_timeout"] = "1s".into();
            });
            nodes.push(node);
            addresses.push(Addresses { api, metrics });
        }
        Self {
            nodes,
            addresses,
            members_address,
            api_address: reserve_address(),
            haproxy: None,
            postgres,
            _postgres_dir: dir,
        }
    }

    /// Creates the cluster from the first node, joins the others, and waits until all are ready.
    pub(crate) async fn form(&mut self) {
        self.haproxy = Some(self.start_haproxy().await);
        for (node, command) in self.nodes.iter_mut().zip(["init", "join", "join"]) {
            node.offline(&["cluster", command]).success();
            node.start();
            node.answers().await;
            eventually("there is a leader", async || {
                let status = node.cluster_status().await;
                if status.leader.is_empty() {
                    Err(format!("{status:?}"))
                } else {
                    Ok(())
                }
            })
            .await;
        }
        self.settled(&[0, 1, 2]).await;
    }

    pub(crate) async fn start_haproxy(&self) -> Process {
        let parse = |address: &str| address.parse().expect("a reserved address is valid");
        let backend = |(node, it): (&Node, &Addresses)| Backend {
            api: parse(&it.api),
            members: parse(&node.address),
            metrics: parse(&it.metrics),
        };
        let backends: Vec<_> = self
            .nodes
            .iter()
            .zip(&self.addresses)
            .map(backend)
            .collect();
        let (api, members) = (parse(&self.api_address), parse(&self.members_address));
        let haproxy =
            haproxy::start(&self.nodes[0].home, api, members, &backends).expect("HAProxy starts");
        haproxy
            .wait_for("HAProxy listens", || std::net::TcpStream::connect(api).ok())
            .await;
        haproxy
    }

    /// Waits until these nodes are ready and eligible, and one of them leads and signs. Returns its index.
    pub(crate) async fn settled(&self, running: &[usize]) -> usize {
        self.settled_except(running, &[]).await
    }

    /// As [`Self::settled`], but each node must be degraded for exactly these reasons.
    pub(crate) async fn settled_except(
        &self,
        running: &[usize],
        reasons: &[v1::DegradedReason],
    ) -> usize {
        let is_expected = |verdict: &v1::Readiness| {
            verdict.ready == reasons.is_empty() && verdict.reasons().eq(reasons.iter().copied())
        };
        let nodes = || running.iter().map(|index| (*index, &self.nodes[*index]));
        for (_, node) in nodes() {
            node.answers().await;
        }
        eventually("the cluster settles", async || {
            let mut leaders = Vec::new();
            for (_, node) in nodes() {
                let status = node.status().await;
                let cluster = status.cluster.clone().unwrap_or_default();
                let is_eligible = |name: &str| {
                    name == cluster.leader
                        || cluster
                            .nodes
                            .iter()
                            .any(|it| it.name == name && it.eligible)
                };
                let is_settled = status.not_signing.is_empty()
                    && status.readiness.as_ref().is_some_and(is_expected)
                    && nodes().all(|(_, node)| is_eligible(&node.name));
                if !is_settled {
                    return Err(format!(
                        "{:?} {:?} {cluster:?}",
                        status.not_signing, status.readiness
                    ));
                }
                leaders.push(cluster.leader);
            }
            let leader = nodes().find(|(_, node)| leaders.iter().all(|name| *name == node.name));
            leader
                .map(|(index, _)| index)
                .ok_or_else(|| format!("{leaders:?}"))
        })
        .await
    }

    pub(crate) fn sql(&self, query: &str) -> String {
        self.postgres
            .sql(DATABASE, query)
            .expect("the query succeeds")
    }

    /// Rebuilds all nodes from one's backup, and returns the leader. The loss is not yet acknowledged.
    pub(crate) async fn restore(&mut self, first: usize, backup: &Path) -> usize {
        for node in &mut self.nodes {
            node.kill();
            std::fs::remove_dir_all(node.path("data")).expect("the store exists");
        }
        let node = &mut self.nodes[first];
        crate::support::backups::restored(backup, node, &[]);
        assert!(node.refused().await.stderr.contains("--replace"));
        node.offline(&["cluster", "init", "--replace"]).success();
        node.start();
        self.settled_except(&[first], &[v1::DegradedReason::DataLoss])
            .await;
        for index in (0..3).filter(|it| *it != first) {
            self.nodes[index]
                .offline(&["cluster", "join", "--replace"])
                .success();
            self.nodes[index].start();
        }
        self.settled_except(&[0, 1, 2], &[v1::DegradedReason::DataLoss])
            .await
    }

    pub(crate) fn dump(&self) -> String {
        self.postgres.dump(DATABASE).expect("pg_dump succeeds")
    }

    /// The leader's index and the standbys', once all three nodes have settled.
    pub(crate) async fn roles(&self) -> (usize, [usize; 2]) {
        let leader = self.settled(&[0, 1, 2]).await;
        (leader, [(leader + 1) % 3, (leader + 2) % 3])
    }
}
