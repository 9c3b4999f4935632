//! Locks while three in ten nodes are stopped, and how those catch up.

use std::collections::BTreeSet;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, ensure};
use interlock_torture::node::Node;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, DecisionChange, Measure};
use tokio::time::{sleep, timeout};

use super::mesh::{self, PATIENCE};
use crate::harness::borrowers::Borrower;
use crate::harness::samples::Row;

/// Lets the running nodes' first attempts to reconnect end, and is longer than the notice delay.
const PAUSE: Duration = Duration::from_secs(4);

/// A lock as one node has journaled it.
struct Lock {
    announced_at: SystemTime,
    enforced_at: SystemTime,
    /// The time from which it applies, which must be the same at all nodes.
    effective: SystemTime,
}

pub(super) async fn run(nodes: &[Node]) -> anyhow::Result<Vec<Row>> {
    let (stopped, running) = nodes.split_at(nodes.len() * 3 / 10);
    let mut cursors = Vec::new();
    for node in nodes {
        cursors.push(node.status().await?.cursor);
    }
    let (stopped_cursors, running_cursors) = cursors.split_at(stopped.len());
    stopped.iter().for_each(Node::kill);
    let flag = v1::FlagDraft {
        severity: v1::Severity::Critical.into(),
        applied_measure: Some(Measure::Lock.into()),
        ..Borrower::next().flag()
    };
    // A lock needs two lenders.
    mesh::raise(&running[0], flag.clone()).await?;
    sleep(PAUSE).await;
    let sent = SystemTime::now();
    mesh::raise(&running[1], flag).await?;
    sleep(PAUSE).await;

    let mut times = BTreeSet::new();
    let mut announced = Vec::new();
    let mut enforced = Vec::new();
    for (node, cursor) in running.iter().zip(running_cursors) {
        let lock = Lock::read(node, cursor).await?;
        times.insert(lock.effective);
        announced.push(lock.announced_at.duration_since(sent).unwrap_or_default());
        enforced.push(
            lock.enforced_at
                .duration_since(lock.effective)
                .unwrap_or_default(),
        );
    }

    let records = running[1].status().await?.records;
    let begun = Instant::now();
    let starts = mesh::launch(stopped).await?;
    mesh::have_records(stopped, records).await?;
    let all_caught_up = begun.elapsed();
    let mut caught_up = Vec::new();
    for ((node, cursor), started) in stopped.iter().zip(stopped_cursors).zip(starts) {
        let lock = Lock::read(node, cursor).await?;
        times.insert(lock.effective);
        caught_up.push(lock.enforced_at.duration_since(started)?);
    }
    ensure!(
        times.len() == 1,
        "the lock has several effective times: {times:?}"
    );

    let name = format!(
        "effective times of a lock, {} of {} stopped",
        stopped.len(),
        nodes.len()
    );
    Ok(vec![
        Row::of(name, times.len() as f64, "times").aim("1"),
        Row::spans(
            "  running nodes: from the flag to the announcement",
            announced,
        ),
        Row::spans(
            "  running nodes: from the effective time to the lock",
            enforced,
        ),
        Row::spans("  stopped nodes: from the start to the lock", caught_up),
        Row::of(
            "  until all have started and caught up",
            all_caught_up.as_secs_f64(),
            "s",
        ),
    ])
}

impl Lock {
    /// The first lock in a node's journal after `cursor`.
    async fn read(node: &Node, cursor: &str) -> anyhow::Result<Self> {
        let read = timeout(PATIENCE, Box::pin(Self::watch(node, cursor))).await;
        read.with_context(|| format!("{} does not lock the borrower", node.name))?
    }

    async fn watch(node: &Node, cursor: &str) -> anyhow::Result<Self> {
        let request = v1::WatchDecisionsRequest {
            cursor: cursor.to_owned(),
            ..Default::default()
        };
        let mut client = PlatformClient::new(node.connect_to_follow().await?);
        let mut events = client.watch_decisions(request).await?.into_inner();
        let mut first = None;
        loop {
            let message = events.message().await?.context("the watch ended")?;
            let Some(Kind::Event(event)) = message.kind else {
                continue;
            };
            if event.to() != Measure::Lock {
                continue;
            }
            let recorded = SystemTime::try_from(event.recorded_at.context("expected a time")?)?;
            let announced_at = *first.get_or_insert(recorded);
            if event.change() == DecisionChange::Effective {
                let effective = event.at.context("expected a time")?.try_into()?;
                return Ok(Self {
                    announced_at,
                    enforced_at: recorded,
                    effective,
                });
            }
        }
    }
}
