//! Nodes that a benchmark starts itself, with the configuration that the measured program writes.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use clap::Args;
use interlock_test_support::program::{without_activity_rules, without_section};
use interlock_test_support::{ports, process, program};
use interlock_torture::consortium::{Consortium, own_directory, settled};
use interlock_torture::counter;
use interlock_torture::node::Node;
use rcgen::{CertificateParams, KeyPair};
use tonic::transport::{Certificate, ClientTlsConfig, Endpoint};

use crate::benchmarks::start::first_answer;
use crate::harness::api::{Backend, Link, connect};
use crate::harness::callers::{Caller, calling};
use crate::harness::cpu::Processes;
use crate::harness::load::{Flags, flag_borrowers, look_up_borrowers};
use crate::harness::measurement::Case;

/// The notice delay of a node under load. It is near the least that a charter allows, because
/// every turn with flags waits for it twice.
pub(crate) const NOTICE_DELAY: Duration = Duration::from_millis(1_100);
/// The clock skew that such a notice delay allows.
const MAX_CLOCK_SKEW: &str = "100ms";
/// The charter's daily limit, which a benchmark must not reach.
const STATEMENTS_A_DAY: u64 = 1_000_000_000;

/// The program to measure, and where its files go.
#[derive(Debug, Args)]
pub(crate) struct Site {
    /// The program.
    #[arg(long, value_name = "FILE")]
    pub interlock: PathBuf,
    /// An empty directory on a disk, not in memory.
    #[arg(long, value_name = "DIR")]
    pub directory: PathBuf,
}

/// Which charter a consortium has, apart from its daily limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Notice {
    Default,
    /// With [`NOTICE_DELAY`].
    Short,
}

/// How holders of a token reach a node's API over TCP, in addition to its Unix socket.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Tcp {
    Plain,
    Tls,
}

/// A loopback address for a server.
pub(crate) fn reserve_address() -> std::io::Result<SocketAddr> {
    ports::reserve_at(Ipv4Addr::LOCALHOST)
}

/// Creates members with the program's own `init`, and the policy `automatic` without its activity rules. No
/// node runs yet.
pub(crate) fn found(
    program: &Path,
    directory: &Path,
    members: usize,
    notice: Notice,
) -> anyhow::Result<Consortium> {
    let mut options = Vec::new();
    let mut policy = without_activity_rules(&automatic_policy(program)?);
    if notice == Notice::Short {
        let delay = format!("\"{}ms\"", NOTICE_DELAY.as_millis());
        policy = set(&policy, "notice_delay", &delay)?;
        options.extend(["--max-clock-skew", MAX_CLOCK_SKEW]);
    }
    found_under(&policy, &options, program, directory, members)
}

/// Creates one member with the whole policy, and a counter on the database at `url`. Also returns the command
/// that runs the counter.
pub(crate) fn found_with_counter(
    program: &Path,
    directory: &Path,
    url: &str,
) -> anyhow::Result<(Consortium, Command)> {
    let directory = own_directory(directory)?;
    let key = counter::create_key(program, &directory)?;
    let policy = automatic_policy(program)?;
    let consortium = found_under(&policy, &["--counter-key", &key], program, &directory, 1)?;
    let run_counter = counter::set_up(program, &directory, url, &consortium.nodes)?;
    Ok((consortium, run_counter))
}

fn automatic_policy(program: &Path) -> std::io::Result<String> {
    process::run(program::command(program).args(["policy", "show", "automatic"]))
}

/// `options` are those of `charter init`.
fn found_under(
    policy: &str,
    options: &[&str],
    program: &Path,
    directory: &Path,
    members: usize,
) -> anyhow::Result<Consortium> {
    let program = program.canonicalize()?;
    let directory = own_directory(directory)?;

    let mut nodes = Vec::new();
    for number in 1..=members {
        let name = format!("lender-{number}");
        let address = reserve_address()?;
        let line = format!("init --member {name} --address {address} --country CN");
        let mut init = program::command(&program);
        // 0.6.0 accepts `--time-zone` only with `--production`.
        init.env("TZ", "Asia/Shanghai");
        process::run(init.args(line.split(' ')).current_dir(&directory))?;
        let home = directory.join(&name);
        nodes.push(Node::new(&name, address, home, program.clone()));
    }

    let members = nodes
        .iter()
        .map(|node| format!("{}={},quota=none", node.name, node.address));
    let options = [&["--name", "bench"], options].concat();
    program::found(&program, &directory, policy, &options, members)?;
    let file = directory.join("charter.toml");
    let charter = std::fs::read_to_string(&file)?;
    let charter = set(&charter, "statements_a_day", &STATEMENTS_A_DAY.to_string())?;
    std::fs::write(file, &charter)?;
    for node in &nodes {
        // The name that `init` expects. The file may hold a charter or a chain of them.
        std::fs::write(node.home.join("charter.json"), &charter)?;
        std::fs::copy(directory.join("pepper.key"), node.home.join("pepper.key"))?;
        configure_api(node, "")?;
    }
    Ok(Consortium { nodes })
}

/// Replaces a node's `[api]` with a Unix socket, tokens and these further keys. 0.6.0 has no tokens by default.
fn configure_api(node: &Node, keys: &str) -> std::io::Result<()> {
    let file = node.home.join("node.toml");
    let config = without_section(&std::fs::read_to_string(&file)?, "[api]");
    let api = "[api]\nsocket = \"interlock.sock\"\ntokens = \"tokens.toml\"";
    std::fs::write(file, format!("{config}\n{api}\n{keys}"))
}

/// Replaces the first line of a TOML text that sets `key`.
pub(crate) fn set(text: &str, key: &str, value: &str) -> anyhow::Result<String> {
    let line = text
        .lines()
        .find(|line| line.starts_with(&format!("{key} = ")));
    let line = line.with_context(|| format!("expected a line that sets {key}"))?;
    Ok(text.replacen(line, &format!("{key} = {value}"), 1))
}

/// The first node of a running consortium.
pub(crate) struct OwnNode {
    consortium: Consortium,
    /// A backend on its Unix socket.
    pub socket: Backend,
    /// The same backend over TCP.
    pub tcp: Backend,
    process_id: u32,
}

impl OwnNode {
    /// Creates and starts a node with an empty store.
    pub(crate) async fn fresh(site: &Site, tcp: Tcp) -> anyhow::Result<Self> {
        let directory = site.directory.join("interlock");
        Self::start(found(&site.interlock, &directory, 1, Notice::Short)?, tcp).await
    }

    /// Starts the nodes of a consortium, and waits until they sign.
    pub(crate) async fn start(consortium: Consortium, tcp: Tcp) -> anyhow::Result<Self> {
        let node = &consortium.nodes[0];
        let address = reserve_address()?;
        let (keys, tcp) = match tcp {
            Tcp::Plain => ("", Endpoint::from_shared(format!("http://{address}"))?),
            Tcp::Tls => {
                let key = KeyPair::generate()?;
                let certificate = CertificateParams::new(vec![address.ip().to_string()])?;
                let certificate = certificate.self_signed(&key)?.pem();
                std::fs::write(node.home.join("api.crt"), &certificate)?;
                std::fs::write(node.home.join("api.key"), key.serialize_pem())?;
                let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(certificate));
                (
                    "certificate = \"api.crt\"\nkey = \"api.key\"\n",
                    Endpoint::from_shared(format!("https://{address}"))?.tls_config(tls)?,
                )
            }
        };
        configure_api(node, &format!("listen = \"{address}\"\n{keys}"))?;
        consortium.nodes.iter().try_for_each(Node::start)?;
        consortium.connected().await?;
        // A store that is not empty at its first ticks is swept for retention, which is otherwise rare.
        tokio::time::sleep(Duration::from_millis(500)).await;
        let process_id = process_id(node)?;
        let socket = Backend::register(&node.url()).await?;
        Ok(Self {
            consortium,
            tcp: socket.at(tcp),
            socket,
            process_id,
        })
    }

    /// Stops the node, and times a start until it answers a look-up. [`Self::process`] is outdated afterwards.
    pub(crate) async fn restart(&self) -> anyhow::Result<Duration> {
        let node = &self.consortium.nodes[0];
        node.stop().await?;
        let begun = Instant::now();
        node.start()?;
        first_answer(&node.url()).await?;
        Ok(begun.elapsed())
    }

    pub(crate) fn peers(&self) -> &[Node] {
        &self.consortium.nodes[1..]
    }

    pub(crate) fn home(&self) -> &Path {
        &self.consortium.nodes[0].home
    }

    /// Its Unix socket, as clients name it.
    pub(crate) fn url(&self) -> String {
        self.consortium.nodes[0].url()
    }

    pub(crate) const fn process_id(&self) -> u32 {
        self.process_id
    }

    pub(crate) fn process(&self) -> Processes {
        Processes::one(self.process_id)
    }

    /// A case in which these callers call this node.
    pub(crate) fn case<C: Caller>(&self, callers: impl IntoIterator<Item = C>) -> Case<'static> {
        calling(callers).served_by(self.process())
    }

    /// A case in which each link has a caller that raises flags.
    pub(crate) fn flags(&self, links: &[Link], per_call: u64) -> Case<'static> {
        let callers = links.iter().map(|link| Flags::new(link.clone(), per_call));
        self.case(callers).deferring(NOTICE_DELAY)
    }

    /// Flags the first `count` borrowers, waits until their measures are in force, and looks each up.
    pub(crate) async fn fill(&self, count: u64) -> anyhow::Result<()> {
        flag_borrowers(&self.url(), count).await?;
        self.process().idle().await?;
        let channel = connect(&self.url()).await?;
        let warm_up = async || look_up_borrowers(channel.clone(), count).await;
        settled("all measures take effect", warm_up).await
    }
}

/// The process id of a running node.
pub(crate) fn process_id(node: &Node) -> anyhow::Result<u32> {
    let pid = node
        .process_id()
        .with_context(|| format!("{} is not running", node.name))?;
    Ok(u32::try_from(pid.as_raw_nonzero().get())?)
}
