//! What a day's acknowledgements take on a node's disk if every member is always active.
//!
//! The nodes keep their default interval, and their clocks are stepped. A round fails unless they
//! acknowledge when that interval ends.

use std::path::Path;
use std::time::{Duration, SystemTime};

use anyhow::ensure;
use interlock_engine::ledger::Column;
use interlock_engine::replica::{SEEN_EVERY, default_seen_every};
use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_store::measure_columns;
use interlock_torture::node::Node;
use interlock_wire::v1::StepRequest;
use interlock_wire::v1::stepping_client::SteppingClient;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::mesh;
use crate::harness::borrowers::Borrower;
use crate::harness::own_node::{Notice, Site, found};
use crate::harness::samples::Row;

const ROUNDS: u32 = 3;
/// The clocks pause this long before and after the end of an interval, within the permitted clock skew.
const MARGIN: Span = Span::from_millis(100);

pub(super) async fn run(site: &Site, members: usize) -> anyhow::Result<Vec<Row>> {
    let every = default_seen_every(members);
    let directory = site.directory.join("seen");
    let round = bytes_per_round(&site.interlock, &directory, members, every).await?;
    let daily = |every: Span| Span::from_days(1).micros() as f64 / every.micros() as f64;
    let name = "a day's acknowledgements, beside a round a minute";
    Ok(vec![
        Row::of(name, round * daily(every) / 1e6, "MB")
            .over(round * daily(SEEN_EVERY) / 1e6)
            .aim("<= 0.02"),
        Row::of("  one round", round / 1e3, "kB"),
        Row::of("  rounds in a day", daily(every), "rounds").over(daily(SEEN_EVERY)),
    ])
}

async fn bytes_per_round(
    program: &Path,
    directory: &Path,
    members: usize,
    every: Span,
) -> anyhow::Result<f64> {
    let nodes = found(program, directory, members, Notice::Default)?.nodes;
    let mut at = now();
    for node in &nodes {
        let file = node.home.join("node.toml");
        let config = std::fs::read_to_string(&file)?;
        std::fs::write(file, format!("{config}\n[clock]\nstands_at = \"{at}\"\n"))?;
    }
    mesh::start(&nodes).await?;

    let mut records = 0;
    let mut bytes = 0.0;
    for round in 1..=ROUNDS {
        mesh::for_each(&nodes, async |it| {
            mesh::raise(it, Borrower::next().flag()).await
        })
        .await?;
        records += members as u64;
        mesh::have_records(&nodes, records).await?;

        at = at.plus(every);
        step(&nodes, at.minus(MARGIN)).await?;
        sleep(Duration::from_secs(1)).await;
        let before = stored_bytes(&nodes[0])?;
        ensure!(
            nodes[0].status().await?.records == records,
            "acknowledged before {every}"
        );

        at = at.plus(MARGIN);
        step(&nodes, at).await?;
        records += members as u64;
        mesh::have_records(&nodes, records).await?;
        let added = stored_bytes(&nodes[0])? - before;
        eprintln!("round {round} of acknowledgements: {added} bytes");
        bytes += added;
    }
    Ok(bytes / f64::from(ROUNDS))
}

async fn step(nodes: &[Node], to: Time) -> anyhow::Result<()> {
    let to = SystemTime::UNIX_EPOCH + Duration::from_micros(to.micros().try_into()?);
    let mut steps = JoinSet::new();
    for node in nodes {
        let mut client = SteppingClient::new(node.connect_to_follow().await?);
        let request = StepRequest {
            to: Some(to.into()),
            after: Vec::new(),
        };
        steps.spawn(async move { client.step(request).await });
    }
    for stepped in steps.join_all().await {
        stepped?;
    }
    Ok(())
}

/// The compacted size of a copy of an idle node's store, without the rows that each round overwrites.
fn stored_bytes(node: &Node) -> anyhow::Result<f64> {
    let copy = node.home.join("copy");
    std::fs::create_dir(&copy)?;
    for entry in std::fs::read_dir(node.home.join("state/data"))? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            std::fs::copy(entry.path(), copy.join(entry.file_name()))?;
        }
    }
    let mut columns = measure_columns(&copy)?.compacted;
    std::fs::remove_dir_all(copy)?;
    columns.remove(Column::Seen.name());
    Ok(columns.values().sum::<u64>() as f64)
}
