//! A running cluster: its nodes, database, HAProxy and links, the other members and their counter.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use clap::ValueEnum;
use interlock_test_support::haproxy::{self, Backend};
use interlock_test_support::ports::reserve;
use interlock_test_support::process::{Process, run};
use interlock_test_support::program::command;
use interlock_test_support::relay::Relay;
use interlock_wire::v1::cluster_client::ClusterClient;
use interlock_wire::v1::{DegradedReason, StepDownRequest};
use rustix::process::{Signal, kill_process};
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Code, Status};

use super::database::Database;
use super::requests::Fresh;
use crate::consortium::{Consortium, SETTLING, Workspace, configuration, own_directory, settled};
use crate::counter;
use crate::node::{Node, connect};

/// How many nodes the cluster has. They come first in the consortium.
pub const NODES: usize = 3;
/// Short enough for the log to be pruned, and its keys to change, while faults strike.
pub const LOG_RETENTION: Duration = Duration::from_secs(60);
const NAMES: [&str; NODES] = ["a", "b", "c"];
/// The defaults that 0.6.0 has only if they are stated. Without them, a cluster of both versions would be
/// degraded. They begin within the table `[api]`.
const RELEASED_SETTINGS: &str = "restrict_lender_names = true\n\
    [loans]\nrenew_every = '14d'\nstrict = true\nconfirm_reinstatement = true\n\
    [imports]\nrequire_map = true\n\
    [local]\nrequire_notice = true\nstrict_four_eyes = true\n\
    [brake]\ncustomers = 200\n\
    [lookups]\nlog = 'disk/lookups'\nrequire = ['purpose', 'consent']\n";

/// The setting `cluster.reads`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Reads {
    /// A node confirms that it is current before it answers.
    Linearizable,
    /// It answers from what it has.
    Local,
}

/// What lies between the parts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Network {
    /// Nothing, the database is one server, and there is no counter. For benchmarks.
    Direct,
    /// Links can be cut, and the database has a synchronous standby.
    Faulty,
}

/// What to start.
#[derive(Debug, Clone)]
pub struct Layout {
    /// The `interlock` program.
    pub program: PathBuf,
    /// The released program that founds the consortium, and that the other members run.
    pub peers: Option<PathBuf>,
    /// How many other members there are.
    pub other_members: usize,
    /// Each node's setting.
    pub reads: [Reads; NODES],
    /// What lies between the parts.
    pub network: Network,
    /// An empty directory.
    pub dir: PathBuf,
}

/// The surroundings of one node.
#[derive(Debug)]
pub struct Site {
    /// Its API for holders of a token.
    pub api: SocketAddr,
    /// Its links to the database's servers.
    pub to_database: Vec<Relay>,
    /// The link over which the other nodes reach it.
    pub from_siblings: Vec<Relay>,
    /// The links over which HAProxy reaches it.
    pub from_proxy: Vec<Relay>,
    /// How often its process was interrupted or resumed: even while it runs.
    changes: AtomicU64,
}

impl Site {
    /// Identifies the time since the process was last started or resumed. None: it does not run.
    pub fn current_run(&self) -> Option<u64> {
        Some(self.changes.load(Ordering::SeqCst)).filter(|changes| changes % 2 == 0)
    }

    /// A connection to [`Self::api`].
    ///
    /// # Errors
    /// When the node does not answer.
    pub async fn connect(&self) -> Result<Channel, Status> {
        connect(format!("http://{}", self.api)).await
    }

    fn toggle(&self) {
        self.changes.fetch_add(1, Ordering::SeqCst);
    }
}

/// All processes end when this is dropped. It needs a runtime with several threads, since setting up nodes
/// and restarting the database block the caller while relays must go on.
pub struct Deployment {
    /// The cluster's nodes, and then the other members.
    pub consortium: Arc<Consortium>,
    /// One for each of the cluster's nodes.
    pub sites: Vec<Site>,
    /// The API behind HAProxy.
    pub api: SocketAddr,
    database: Mutex<Database>,
    _haproxy: Process,
    /// The counter and its database, which no fault strikes.
    _counter: Option<(Process, Database)>,
}

impl Deployment {
    /// Founds a consortium whose first member is a cluster, and waits until all nodes are connected.
    ///
    /// # Errors
    /// When PostgreSQL or HAProxy is missing, or a node does not start.
    pub async fn start(layout: &Layout) -> anyhow::Result<Self> {
        let Layout { program, dir, .. } = layout;
        let founder = Workspace {
            program: layout.peers.as_ref().unwrap_or(program).clone(),
            dir: dir.clone(),
        };
        let members = 1 + layout.other_members;
        let has_counter = layout.network == Network::Faulty;
        let mut others = if has_counter {
            Consortium::found_with_counter(&founder, members)?.nodes
        } else {
            Consortium::found(&founder, members, &[])?.nodes
        };
        let member = others.remove(0);

        let database = Database::start(dir, layout.network)?;
        let mut nodes = Vec::new();
        let mut sites = Vec::new();
        let mut backends = Vec::new();
        for (name, reads) in NAMES.into_iter().zip(layout.reads) {
            let node = member.sibling(name, program.clone())?;
            let (site, backend) = configure(&node, reads, layout.network, &database).await?;
            nodes.push(node);
            sites.push(site);
            backends.push(backend);
        }
        nodes.extend(others);

        let api = reserve()?;
        let this = Self {
            _haproxy: haproxy::start(dir, api, member.address, &backends)?,
            _counter: has_counter
                .then(|| start_counter(&founder, &nodes))
                .transpose()?,
            consortium: Arc::new(Consortium { nodes }),
            sites,
            api,
            database: Mutex::new(database),
        };

        for (index, node) in this.consortium.nodes.iter().enumerate() {
            if index < NODES {
                let verb = if index == 0 { "init" } else { "join" };
                run(command(program)
                    .args(["cluster", verb, "--config"])
                    .arg(node.home.join("node.toml")))?;
            }
            node.start()?;
            // The others copy its store.
            if index == 0 {
                settled("the first node leads", async || {
                    if node.has_ended()? {
                        return Ok(Err(anyhow::anyhow!("{}", node.log_end())));
                    }
                    ensure!(node.status().await?.cluster.is_some_and(|it| it.is_leader));
                    Ok(Ok(()))
                })
                .await??;
            }
        }

        this.consortium.connected().await?;
        this.recovered().await?;
        Ok(this)
    }

    /// The cluster's nodes.
    pub fn nodes(&self) -> &[Node] {
        &self.consortium.nodes[..NODES]
    }

    /// The database's servers.
    pub fn database(&self) -> MutexGuard<'_, Database> {
        self.database.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until all nodes are ready and follow one leader, which signs and has heard from all other members.
    /// Returns that leader.
    ///
    /// # Errors
    /// When that takes too long, or a node exits.
    pub async fn recovered(&self) -> anyhow::Result<usize> {
        let check = async || {
            let mut leaders = Vec::new();
            for node in self.nodes() {
                let status = node.status().await?;
                let name = &node.name;
                let cluster = status.cluster.unwrap_or_default();
                let readiness = status.readiness;
                // On a busy machine, some read has nearly always just timed out.
                let keeps_up = cluster.lag.is_some_and(|lag| lag.seconds == 0);
                let is_harmless = |reason| keeps_up && reason == DegradedReason::ReplicationLag;
                let is_ready = readiness
                    .as_ref()
                    .is_some_and(|it| it.reasons().all(is_harmless));
                ensure!(is_ready, "{name}: {readiness:?}, {cluster:?}");

                ensure!(
                    cluster.is_leader == (cluster.leader == *name),
                    "{name}: {cluster:?}"
                );
                if cluster.is_leader {
                    ensure!(
                        status.not_signing.is_empty(),
                        "{name}: {}",
                        status.not_signing
                    );
                    let peers = node.peers().await?;
                    ensure!(
                        peers.iter().all(|peer| peer.heard || peer.dialled),
                        "{peers:?}"
                    );
                }
                leaders.push(cluster.leader);
            }

            ensure!(
                leaders.iter().all(|it| *it == leaders[0]),
                "the leaders are {leaders:?}"
            );
            NAMES
                .iter()
                .position(|name| *name == leaders[0])
                .context("there is no leader")
        };

        self.consortium
            .until_settled("the cluster recovers", check)
            .await
    }

    /// Raises flags at another node until the leader has been replaced. Returns the longest time without an
    /// acknowledgement, and the new leader.
    ///
    /// # Errors
    /// When writes do not resume under another leader.
    pub async fn pause_of_writes(&self, leader: usize) -> anyhow::Result<(Duration, usize)> {
        let node = &self.nodes()[(leader + 1) % NODES];
        let begun = Instant::now();
        let mut last = Instant::now();
        let mut longest = Duration::ZERO;
        while begun.elapsed() < SETTLING {
            let name = node.status().await?.cluster.unwrap_or_default().leader;
            let successor = NAMES
                .iter()
                .position(|it| *it == name)
                .filter(|it| *it != leader);
            let request = Fresh::next().flag();
            let raise = async || Ok(node.platform().await?.raise_flags(request.clone()).await?);
            settled("writes resume", raise).await?;
            longest = longest.max(last.elapsed());
            last = Instant::now();
            if let Some(successor) = successor {
                return Ok((longest, successor));
            }
        }
        anyhow::bail!("{} still leads", NAMES[leader])
    }

    /// Asks a node to have the leader hand over to the node named `to`, or to any if that is empty.
    ///
    /// # Errors
    /// When it refuses.
    pub async fn step_down(&self, node: usize, to: &str) -> anyhow::Result<()> {
        let mut cluster = ClusterClient::new(self.nodes()[node].connect().await?);
        settled("a standby can take over", async || {
            match cluster
                .step_down(StepDownRequest { to: to.to_owned() })
                .await
            {
                // A node that has just started has yet to register as eligible.
                Err(status) if status.code() == Code::FailedPrecondition => Err(status.into()),
                answer => Ok(answer.map(drop).context("step-down")),
            }
        })
        .await?
    }

    /// Sends a node SIGKILL.
    pub fn kill(&self, node: usize) {
        self.sites[node].toggle();
        self.nodes()[node].kill();
    }

    /// Sends a node SIGTERM, and waits until it has exited.
    ///
    /// # Errors
    /// When it does not, or exits with an error.
    pub async fn stop(&self, node: usize) -> anyhow::Result<()> {
        self.sites[node].toggle();
        self.nodes()[node].stop().await
    }

    /// Starts a node that was killed or stopped.
    ///
    /// # Errors
    /// When the program cannot be started.
    pub fn start_node(&self, node: usize) -> anyhow::Result<()> {
        self.sites[node].toggle();
        self.nodes()[node].start()
    }

    /// Freezes a node with SIGSTOP, or resumes it with SIGCONT.
    ///
    /// # Errors
    /// When it has no process.
    pub fn signal(&self, node: usize, signal: Signal) -> anyhow::Result<()> {
        self.sites[node].toggle();
        let process = self.nodes()[node]
            .process_id()
            .context("the node does not run")?;
        Ok(kill_process(process, signal)?)
    }
}

/// Starts the counter with the founder's program, and adds it to the nodes' configurations.
fn start_counter(founder: &Workspace, nodes: &[Node]) -> anyhow::Result<(Process, Database)> {
    let Workspace { program, dir } = founder;
    let logs = own_directory(&dir.join("counter"))?;
    let database = Database::start(&logs, Network::Direct)?;
    let url = Database::url(&database.addresses());
    let mut command = counter::set_up(program, dir, &url, nodes)?;
    let process = Process::start(&mut command, logs.join("counter.log"))?;
    Ok((process, database))
}

/// Writes a node's configuration, and starts the relays around it.
async fn configure(
    node: &Node,
    reads: Reads,
    network: Network,
    database: &Database,
) -> anyhow::Result<(Site, Backend)> {
    let route = async |target: SocketAddr, relays: &mut Vec<Relay>| {
        if network == Network::Direct {
            return anyhow::Ok(target);
        }
        let address = reserve()?;
        relays.push(Relay::start(address, &[target]).await?);
        Ok(address)
    };

    let api = reserve()?;
    let members = reserve()?;
    let metrics = reserve()?;
    let siblings = reserve()?;
    let mut to_database = Vec::new();
    let mut from_siblings = Vec::new();
    let mut from_proxy = Vec::new();
    let mut servers = Vec::new();
    for server in database.addresses() {
        servers.push(route(server, &mut to_database).await?);
    }
    let advertise = route(siblings, &mut from_siblings).await?;
    let backend = Backend {
        api: route(api, &mut from_proxy).await?,
        members: route(members, &mut from_proxy).await?,
        metrics: route(metrics, &mut from_proxy).await?,
    };

    // With the default, most answers on a busy machine would be degraded, and so not be checked.
    let read_timeout = if network == Network::Faulty {
        "read_timeout = '200ms'\n"
    } else {
        ""
    };
    let text = format!(
        "listen = '{members}'\n{}listen = '{api}'\ntokens = 'disk/tokens.toml'\ndrain = '1s'\n\
         {RELEASED_SETTINGS}[metrics]\nlisten = '{metrics}'\n\
         [cluster]\nname = '{}'\ndatabase = '{}'\nlisten = '{siblings}'\nadvertise = '{advertise}'\n\
         reads = '{}'\nlog_retention = '{}s'\n{read_timeout}",
        configuration(&node.member),
        node.name,
        Database::url(&servers),
        format!("{reads:?}").to_lowercase(),
        LOG_RETENTION.as_secs(),
    );
    std::fs::write(node.home.join("node.toml"), text)?;

    Ok((
        Site {
            api,
            to_database,
            from_siblings,
            from_proxy,
            changes: AtomicU64::new(0),
        },
        backend,
    ))
}
