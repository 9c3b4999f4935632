//! The lenders of the demo: a new consortium in a directory that goes with it.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_client::{Client, Options};
use interlock_node::{Config, Materials};
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use crate::commands::simulation::policy::show::Sample;
use crate::founding::nodes::Nodes;
use crate::founding::{free_ports, host, interlock};

/// The lenders.
pub(super) const LENDERS: [&str; 5] = ["lender-1", "lender-2", "lender-3", "lender-4", "lender-5"];

/// How long the nodes may take until they are connected.
const START_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(20);

/// Five lenders, each with a node.
pub(super) struct Consortium {
    pub nodes: Nodes,
    pub members: Members,
}

/// The ways to their nodes.
pub(super) struct Members {
    directory: TempDir,
    /// In the order of [`LENDERS`].
    pub clients: Vec<Client>,
}

impl Consortium {
    /// Founds it, and waits until all nodes are connected and sign.
    pub(super) async fn found() -> anyhow::Result<Self> {
        let directory = tempfile::Builder::new().prefix("interlock-demo-").tempdir();
        let directory = directory.context("cannot make a directory for the demo")?;
        let path = |name: &str| directory.path().join(name).display().to_string();
        let (pepper, policy, charter) =
            (path("pepper.key"), path("policy.toml"), path("charter.toml"));
        interlock(&["keygen", "--pepper", &pepper]).await?;
        std::fs::write(&policy, Sample::Automatic.text())?;
        let mut words = vec!["charter", "init", "--name", "demo", "--policy", &policy];
        words.extend(["--pepper", &pepper, "--out", &charter]);
        let mut lines = Vec::new();
        for (member, port) in LENDERS.into_iter().zip(free_ports(5)?) {
            let key = interlock(&["keygen", "--out", &path(member)]).await?;
            lines.push(format!("{member}={}:{port}={}", host(), key.trim()));
        }
        words.extend(lines.iter().flat_map(|line| ["--member", line.as_str()]));
        interlock(&words).await?;
        let materials = |member: &'static str| -> anyhow::Result<(&'static str, Materials)> {
            let config = directory.path().join(member).join("node.toml");
            std::fs::write(
                &config,
                format!(
                    "charter = \"../charter.toml\"\nmember = \"{member}\"\nfeed_key = \"feed.key\"\npepper = \"../pepper.key\"\ndata = \"data\"\n[api]\nsocket = \"api.sock\"\n"
                ),
            )?;
            Ok((member, Config::load_file(&config)?.materials()?))
        };
        let materials = LENDERS.into_iter().map(materials).collect::<anyhow::Result<Vec<_>>>()?;
        let nodes = Nodes::start(materials);
        let mut members = Members { directory, clients: Vec::new() };
        let give_up = Instant::now() + START_LIMIT;
        for member in LENDERS {
            let address = members.address(member).parse()?;
            let client = loop {
                let options = Options { timeout: START_LIMIT, ..Options::default() };
                match Client::connect(&address, options).await {
                    Ok(client) if is_connected(&client).await => break client,
                    _ => ensure!(Instant::now() < give_up, "the node of {member} does not answer"),
                }
                sleep(POLL).await;
            };
            members.clients.push(client);
        }
        Ok(Self { nodes, members })
    }
}

/// Whether a node signs, and has connections with all others.
async fn is_connected(client: &Client) -> bool {
    let Ok(status) = client.status().await else { return false };
    let Ok(peers) = client.peers().await else { return false };
    status.not_signing.is_none() && peers.peers.iter().all(|peer| peer.dialled && peer.heard)
}

impl Members {
    /// A member's node, as `--node` takes it.
    pub(super) fn address(&self, member: &str) -> String {
        format!("unix:{}", self.path(member).join("api.sock").display())
    }

    /// A file that goes with the demo.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }
}
