//! From starting a node on a store with many subjects until it answers a look-up. Beside it the floor: how
//! long the store alone takes to open.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use interlock_node::Config;
use interlock_store::Store;
use interlock_test_support::wait::retry;
use interlock_torture::consent::lookup_request;
use interlock_wire::v1::platform_client::PlatformClient;

use crate::benchmarks::heal::start_node;
use crate::harness::api::connect;
use crate::harness::cpu::resident_bytes;
use crate::harness::fill::subject;
use crate::harness::measurement::{Case, Schedule};
use crate::harness::samples::Row;

/// How long a node may take before the bench gives up.
const PATIENCE: Duration = Duration::from_secs(120);
/// How often it is tried.
const POLL: Duration = Duration::from_millis(1);

/// How long a node takes until it answers.
#[derive(Debug, Args)]
pub(crate) struct Start {
    /// The node's configuration; it must not run.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// The program.
    #[arg(long, value_name = "FILE")]
    interlock: PathBuf,
}

impl Start {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let config = Config::load_file(&self.config)?;
        let address = format!("unix:{}", config.api.socket.display());
        let mut memory = 0;
        let served = Case::repeating(async || {
            let begun = Instant::now();
            let node = start_node(&self.interlock, &self.config)?;
            first_answer(&address).await?;
            let took = begun.elapsed();
            memory = memory.max(resident_bytes(node.id())?);
            Ok(took)
        });
        let opened = Case::repeating(async || {
            let begun = Instant::now();
            let _store = Store::open(&config.data, [0; 8])?;
            Ok(begun.elapsed())
        });
        let [served, opened] = schedule.compare([served, opened]).await?;
        let floor = opened.latency("  floor: opening the store");
        let served = served
            .latency("from start to first answer")
            .beside(&floor)
            .aim("<= 1.5");
        let memory = Row::of(
            "memory of the node then",
            memory as f64 / 1_048_576.0,
            "MiB",
        );
        Ok(vec![served, floor, memory])
    }
}

/// Waits until a starting node answers a look-up.
pub(crate) async fn first_answer(address: &str) -> anyhow::Result<()> {
    let decisions = retry(PATIENCE, POLL, async || look_up(address).await).await?;
    ensure!(decisions == 1, "expected one decision, got {decisions}");
    Ok(())
}

async fn look_up(address: &str) -> anyhow::Result<usize> {
    let mut client = PlatformClient::new(connect(address).await?);
    let request = lookup_request(vec![subject(0)]);
    Ok(client.lookup(request).await?.into_inner().decisions.len())
}
