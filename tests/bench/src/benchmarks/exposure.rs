//! The export of the loans at risk, beside the report on results over the same book.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use interlock_torture::consortium::settled;
use interlock_wire::v1;
use interlock_wire::v1::reports_client::ReportsClient;
use tonic::transport::Channel;

use crate::benchmarks::results::{self, Results};
use crate::harness::api::Link;
use crate::harness::callers::Caller as _;
use crate::harness::cpu::resident_bytes;
use crate::harness::load::{Applications, flag_borrowers, look_up_borrowers};
use crate::harness::measurement::{Case, Schedule};
use crate::harness::samples::{Latency, Row};

/// Another member has flagged the borrower of one in so many loans.
const LOANS_PER_FLAG: u64 = 20;
/// The pause between two timed checks.
const CHECK_INTERVAL: Duration = Duration::from_millis(10);

/// `ExportExposure`, and application checks meanwhile.
#[derive(Debug, Args)]
pub(crate) struct Exposure {
    #[command(flatten)]
    book: Results,
}

impl Exposure {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let loans = self.book.subjects;
        let flagged = loans.div_ceil(LOANS_PER_FLAG);
        let (node, _) = self.book.start(2).await?;
        let link = node.socket.link().await?;
        let channel = link.channel.clone();
        flag_borrowers(&node.peers()[0].url(), flagged).await?;
        node.process().idle().await?;
        let in_force = async || look_up_borrowers(channel.clone(), flagged).await;
        settled("all measures take effect", in_force).await?;

        let memory_before = resident_bytes(node.process_id())?;
        let mut most_memory = memory_before;
        let mut during = Vec::new();
        let export = Case::repeating(async || {
            let fetching = tokio::spawn(fetch(channel.clone(), loans, flagged));
            while during.is_empty() || !fetching.is_finished() {
                during.push(timed_check(link.clone()).await?);
                most_memory = most_memory.max(resident_bytes(node.process_id())?);
            }
            fetching.await?
        });
        let results = Case::repeating(async || Ok(results::fetch(channel.clone()).await?.1));
        let idle = Case::repeating(async || timed_check(link.clone()).await);
        let [export, results, idle] = schedule.compare([export, results, idle]).await?;

        let results = results.latency("  floor: results");
        let export = export.latency(format!("exposure of {loans} loans, {flagged} listed"));
        let idle = idle.p99("  floor: without an export");
        let during = Latency::of(during).p99;
        let growth = (most_memory - memory_before) as f64 / f64::from(1 << 20);
        Ok(vec![
            export.beside(&results).aim("<= 1"),
            results,
            Row::of("p99 of checks meanwhile", during, "ms").beside(&idle),
            idle,
            Row::of("growth of resident memory", growth, "MiB"),
        ])
    }
}

/// Reads all rows, and returns how long that took.
async fn fetch(channel: Channel, loans: u64, flagged: u64) -> anyhow::Result<Duration> {
    let begun = Instant::now();
    let mut parts = ReportsClient::new(channel)
        .export_exposure(v1::ExportExposureRequest::default())
        .await?
        .into_inner();
    let mut rows = 0;
    let totals = loop {
        let part = parts.message().await?.context("the export is incomplete")?;
        rows += part.exposed_loans.len() as u64;
        if let Some(totals) = part.exposure {
            break totals;
        }
    };

    let book = totals.book.unwrap_or_default().loans;
    ensure!(
        (rows, book) == (flagged, loans),
        "expected {flagged} of {loans} loans, got {rows} of {book}"
    );
    Ok(begun.elapsed())
}

async fn timed_check(link: Link) -> anyhow::Result<Duration> {
    tokio::time::sleep(CHECK_INTERVAL).await;
    let begun = Instant::now();
    Applications::new(link).call().await?;
    Ok(begun.elapsed())
}
