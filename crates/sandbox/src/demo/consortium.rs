//! The lenders of the demo: a new consortium in a directory that goes with it.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use interlock_admin::charter::FirstCharter;
use interlock_client::{Client, Options};
use interlock_node::{Config, LoadedConfig};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Country, Time};
use interlock_wire::v1;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use crate::counter::LocalCounter;
use crate::founding::{configure, found};
use crate::nodes::Nodes;
use interlock_admin::samples;

/// The lenders.
pub(super) const LENDERS: [&str; 5] = ["lender-1", "lender-2", "lender-3", "lender-4", "lender-5"];

/// The time zone of all lenders.
pub(super) const TIME_ZONE: &str = "Asia/Shanghai";
/// The reference to every synthetic notice and consent.
pub(super) const REFERENCE: &str = "demo";

/// The policy that the manual recommends for so few lenders.
const POLICY: &str = samples::CAUTIOUS;

/// How long the nodes may take until they are connected.
const START_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(20);

/// A piece of text for each of [`LENDERS`].
pub(super) type PerLender = [String; LENDERS.len()];

/// The files of five lenders.
pub(super) struct Consortium {
    directory: TempDir,
}

/// The ways to their nodes.
pub(super) struct Members {
    directory: PathBuf,
    /// In the order of [`LENDERS`].
    pub clients: Vec<Client>,
}

impl Consortium {
    /// Founds it, with a counter that starts at `start`. `terms` are appended to each `--member` of `charter init`.
    pub(super) fn found(terms: &PerLender, start: Time) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("interlock-demo-").tempdir();
        let directory = directory.context("cannot make a directory for the demo")?;
        let members: Vec<_> = LENDERS.into_iter().zip(terms.clone()).collect();
        let first = FirstCharter {
            counter: Some(LocalCounter::create_key(directory.path(), start)?),
            ..FirstCharter::named("demo")
        };
        found(directory.path(), None, first, POLICY, &members)?;
        Ok(Self { directory })
    }

    /// Writes a file into each lender's directory, for its settings to name.
    pub(super) fn write_for_each(&self, name: &str, text: &str) -> Result<()> {
        for lender in LENDERS {
            let path = self.directory.path().join(lender).join(name);
            fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    /// Starts a counter in memory, which keeps its entries while the nodes restart.
    pub(super) async fn start_counter(&self, clock: Clock) -> Result<LocalCounter> {
        LocalCounter::start(self.directory.path(), clock).await
    }

    /// Starts the nodes with these further `settings`, does `work` once they are connected, and
    /// stops them. Returns `None` if `stop` completes first.
    pub(super) async fn run<T>(
        &self,
        settings: &str,
        stop: impl Future<Output = ()>,
        work: impl AsyncFnOnce(&Members) -> Result<T>,
    ) -> Result<Option<T>> {
        let materials = LENDERS
            .into_iter()
            .map(|member| anyhow::Ok((member, self.materials(member, settings)?)));
        let mut nodes = Nodes::start(materials.collect::<Result<_, _>>()?);
        let ended = tokio::select! {
            biased;
            () = stop => Ok(None),
            error = nodes.failed() => Err(error),
            done = async { work(&self.connect().await?).await } => done.map(Some),
        };
        nodes.stop().await;
        ended
    }

    fn materials(&self, member: &str, settings: &str) -> Result<LoadedConfig> {
        let directory = self.directory.path();
        configure(directory, member, Country::CHINA, TIME_ZONE, settings)?;
        Config::load_file(&directory.join(member).join("node.toml"))?.materials()
    }

    /// Waits until all nodes are connected and sign.
    async fn connect(&self) -> Result<Members> {
        let mut members = Members {
            directory: self.directory.path().into(),
            clients: Vec::new(),
        };
        let give_up = Instant::now() + START_LIMIT;
        for member in LENDERS {
            let address = members.address(member).parse()?;
            let client = loop {
                let options = Options {
                    timeout: START_LIMIT,
                    ..Options::default()
                };
                match Client::connect(&address, options).await {
                    Ok(client) if is_connected(&client).await => break client,
                    _ => ensure!(
                        Instant::now() < give_up,
                        "the node of {member} does not answer"
                    ),
                }
                sleep(POLL).await;
            };
            members.clients.push(client);
        }
        Ok(members)
    }
}

/// Whether a node signs, is not degraded, and has connections with all others.
async fn is_connected(client: &Client) -> bool {
    let Ok(status) = client.call(&v1::GetStatusRequest {}).await else {
        return false;
    };
    let Ok(peers) = client.peers().await else {
        return false;
    };
    status.not_signing.is_empty()
        && status.readiness.is_some_and(|it| it.ready)
        && peers.peers.iter().all(|peer| peer.dialled && peer.heard)
}

impl Members {
    /// A member's node, as `--node` takes it.
    pub(super) fn address(&self, member: &str) -> String {
        format!(
            "unix:{}",
            self.directory.join(member).join("interlock.sock").display()
        )
    }
}
