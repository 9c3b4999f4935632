//! A node that has nothing catches up with one that has it all: bytes on the wire and time, for two real
//! processes. The first is reached through a proxy of this bench that counts every byte, TLS and all.
//!
//! Beside it the floor: the missing records' own bytes, and the time that the same records take where
//! they are at hand.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use clap::Args;
use interlock_node::Config;
use interlock_test_support::process::Process;
use interlock_test_support::program;
use interlock_test_support::relay::Relay;
use interlock_wire::v1;
use interlock_wire::v1::operator_client::OperatorClient;

use crate::benchmarks::ingest::Frames;
use crate::harness::api::connect;
use crate::harness::fill::{fill, open};
use crate::harness::measurement::{Case, Schedule, Turn};
use crate::harness::own_node::reserve_address;
use crate::harness::samples::Row;

/// A message of a pull has so many bytes of records, at most.
const STEP_BYTES: usize = 256 * 1024;
/// How long a node may take before the bench gives up.
const PATIENCE: Duration = Duration::from_secs(900);
/// How often it is asked how far it is.
const POLL: Duration = Duration::from_millis(5);

/// What it takes to catch up.
#[derive(Debug, Args)]
pub(crate) struct Heal {
    /// The configuration of the node that has it all; it must not run.
    #[arg(long, value_name = "FILE")]
    from: PathBuf,
    /// The configuration of the node that catches up; it must not run.
    #[arg(long, value_name = "FILE")]
    to: PathBuf,
    /// The program.
    #[arg(long, value_name = "FILE")]
    interlock: PathBuf,
    /// How many statements are missing; may be repeated, ascending.
    #[arg(long = "missing", default_values_t = [10_000, 1_000_000])]
    missing: Vec<u64>,
}

impl Heal {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let proxy = CountingProxy::open(&self.from).await?;
        let mut rows = Vec::new();
        let mut steps: Vec<Frames> = Vec::new();
        let mut done = 0;
        let mut records = 0;
        let mut bytes = 0;
        for missing in self.missing {
            for record in fill(&self.from, done..missing, 0)? {
                records += 1;
                bytes += record.len();
                match steps.last_mut() {
                    Some(step) if size(step) + record.len() <= STEP_BYTES => step.push(record),
                    _ => steps.push(vec![record]),
                }
            }
            done = missing;
            let mut wire = 0;
            let healing = Case::new(async |_| {
                let took;
                (took, wire) = proxy.heal(&self.interlock, &self.to, records).await?;
                Ok(Turn::of(1, took))
            });
            let alone =
                Case::new(async |_| Ok(Turn::of(1, at_hand(&self.to, steps.clone()).await?)));
            let [healing, alone] = schedule.compare([healing, alone]).await?;
            let alone = alone.millis("  floor: the same records without a network", "ms");
            let took = healing.millis(format!("catching up on {missing} statements"), "ms");
            let wire = Row::of(
                "  on the wire, beside the records' bytes",
                wire as f64,
                "bytes",
            );
            let wire = wire.over(bytes as f64).aim("<= 1.05, plus 20 kB");
            rows.extend([took.beside(&alone).aim("<= 1.2"), alone, wire]);
        }
        Ok(rows)
    }
}

fn size(step: &Frames) -> usize {
    step.iter().map(Vec::len).sum()
}

/// How long records take that need not be fetched, in a store of their own.
async fn at_hand(config: &Path, steps: Vec<Frames>) -> anyhow::Result<Duration> {
    let mut materials = Config::load_file(config)?.materials()?;
    let home = materials.config.data.with_file_name("at-hand");
    materials.config.data = home.join("data");
    let feed = materials.feed;
    let charter = Arc::new(materials.first.clone());
    let mut node = open(materials)?;
    let disk = node.disk(&home.join("last-signed"), feed)?;
    let took = node.ingest(&charter, disk, steps, None).await?;
    drop(node);
    std::fs::remove_dir_all(home)?;
    Ok(took)
}

/// The address at which the charter has a node, and through which it is reached.
struct CountingProxy {
    bytes: Arc<AtomicU64>,
    /// The node's configuration with an address behind the proxy.
    config: PathBuf,
    feed: (String, u32),
    _relay: Relay,
}

impl CountingProxy {
    /// Opens the proxy of a node that does not run yet.
    async fn open(config: &Path) -> anyhow::Result<Self> {
        let materials = Config::load_file(config)?.materials()?;
        let member = &materials.first.members[&materials.feed.member];
        let behind = reserve_address()?;
        let text = std::fs::read_to_string(config)?;
        let moved = config.with_file_name("behind-the-proxy.toml");
        std::fs::write(&moved, format!("listen = '{behind}'\n{text}"))?;
        let bytes = Arc::new(AtomicU64::new(0));
        let counted = bytes.clone();
        let count =
            move |passed: &[u8]| _ = counted.fetch_add(passed.len() as u64, Ordering::Relaxed);
        let relay = Relay::observed(member.address.parse()?, &[behind], count).await;
        let relay = relay.context("cannot open the proxy")?;
        let feed = (materials.feed.member.to_string(), materials.feed.number.0);
        Ok(Self {
            bytes,
            config: moved,
            feed,
            _relay: relay,
        })
    }

    /// Starts both nodes, the second with nothing; says how long it takes to catch up once it has begun,
    /// and how many bytes went through the proxy.
    async fn heal(
        &self,
        interlock: &Path,
        to: &Path,
        records: u64,
    ) -> anyhow::Result<(Duration, u64)> {
        let config = Config::load_file(to)?;
        if config.data.exists() {
            std::fs::remove_dir_all(&config.data)?;
        }

        self.bytes.store(0, Ordering::Relaxed);
        let _from = start_node(interlock, &self.config)?;
        let _to = start_node(interlock, to)?;
        let given_up = Instant::now() + PATIENCE;
        let address = format!("unix:{}", config.api.socket.display());
        let mut client = loop {
            match connect(&address).await {
                Ok(channel) => break OperatorClient::new(channel),
                Err(error) if Instant::now() > given_up => return Err(error),
                Err(_) => tokio::time::sleep(POLL).await,
            }
        };

        let mut begun = None;
        while Instant::now() < given_up {
            let status = client
                .get_status(v1::GetStatusRequest {})
                .await?
                .into_inner();
            let head = status
                .frontier
                .iter()
                .find(|head| (&*head.member, head.feed) == (&*self.feed.0, self.feed.1));
            let known = head.map_or(0, |head| head.sequence);
            if known > 0 || self.bytes.load(Ordering::Relaxed) > 0 {
                begun.get_or_insert_with(Instant::now);
            }
            if let Some(begun) = begun
                && known >= records
            {
                return Ok((begun.elapsed(), self.bytes.load(Ordering::Relaxed)));
            }
            tokio::time::sleep(POLL).await;
        }
        bail!("it does not catch up within {} s", PATIENCE.as_secs())
    }
}

/// Starts a node, which logs beside its configuration.
pub(crate) fn start_node(interlock: &Path, config: &Path) -> std::io::Result<Process> {
    Process::start(
        &mut program::node(interlock, config),
        config.with_extension("log"),
    )
}
