//! From a flag's acknowledgement at one node to its decision in every node's journal, and how far
//! apart the nodes put it in force.
//!
//! One flag at a time is raised at the first node. Every node journals the announced decision with
//! its own clock, which on one machine is everybody's; the last of them counts.

use std::collections::HashMap;
use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, bail};
use clap::Args;
use interlock_torture::consent::lookup_request;
use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::watch_decisions_response::Kind;
use tonic::Streaming;
use tonic::transport::Channel;

use crate::harness::api::{Backend, Link, connect};
use crate::harness::borrowers::Borrower;
use crate::harness::callers::calling;
use crate::harness::floor;
use crate::harness::load::EmptyCalls;
use crate::harness::measurement::{Budget, Case, Schedule};
use crate::harness::samples::{Latency, Row};

/// How long a decision may take before the bench gives up.
const PATIENCE: Duration = Duration::from_secs(30);

/// From a flag's acknowledgement at one node to its decision in every node's journal.
#[derive(Debug, Args)]
pub(crate) struct Propagation {
    /// A node's Unix socket; may be repeated. Flags are raised at the first.
    #[arg(long = "node", value_name = "ADDR", required = true)]
    nodes: Vec<String>,
    /// A directory on the nodes' disk, for the floor.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
}

struct Node {
    client: PlatformClient<Channel>,
    channel: Channel,
    decisions: Streaming<v1::WatchDecisionsResponse>,
    /// Changes that the node has told of, by subject: when it journaled them.
    seen: HashMap<(Wanted, Vec<u8>), SystemTime>,
}

/// A change of a decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Wanted {
    Announced,
    Effective,
}

impl Propagation {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut nodes = Vec::with_capacity(self.nodes.len());
        for address in &self.nodes {
            nodes.push(
                Node::connect(address)
                    .await
                    .with_context(|| address.clone())?,
            );
        }

        let issuer = Backend::register(&self.nodes[0]).await?.link().await?;
        let empty = calling([EmptyCalls::new(nodes[0].channel.clone())]);
        let mut rounds_apart = Vec::new();
        let flags = Case::new(async |budget: Budget| {
            let mut tags = Vec::new();
            let turn = budget
                .repeat(async || propagate(&issuer, &mut nodes, &mut tags).await)
                .await?;
            rounds_apart.push(Latency::of(in_force_apart(&mut nodes, &tags).await?));
            Ok(turn)
        });
        let cases = [flags, empty, floor::fsyncs(&self.directory)?, late_timers()];
        let [flags, empty, fsync, timers] = schedule.compare(cases).await?;

        let empty = empty.latency("  floor: empty call");
        let fsync = fsync.latency("  floor: fsync");
        let timers = timers.latency("  floor: how late a timer fires");
        let everywhere = flags.latency("from acknowledgement to decision on all nodes");
        // The first round was the warm-up.
        let apart = Row::latencies(
            "from the first node in force to the last",
            &rounds_apart[1..],
        );
        Ok(vec![
            // Reaching the others costs one hop and one fsync.
            everywhere
                .beside(&empty.plus(&fsync))
                .aim("p50 5 ms, p99 20 ms"),
            empty,
            fsync,
            apart.beside(&timers).aim("p99 5 ms"),
            timers,
        ])
    }
}

/// Flags a new borrower at the first node, and adds its tag to `tags`. Returns the time from the
/// acknowledgement until the last node has journaled the decision.
async fn propagate(
    issuer: &Link,
    nodes: &mut [Node],
    tags: &mut Vec<Vec<u8>>,
) -> anyhow::Result<Duration> {
    let borrower = Borrower::next();
    let request = v1::RaiseFlagsRequest {
        flags: vec![borrower.flag()],
        ..Default::default()
    };
    nodes[0].client.raise_flags(issuer.request(request)).await?;
    let acknowledged = SystemTime::now();
    let tag = nodes[0].tag(borrower.subject()).await?;
    let mut last = UNIX_EPOCH;
    for node in nodes {
        last = last.max(node.journaled(&tag, Wanted::Announced).await?);
    }
    tags.push(tag);
    Ok(last.duration_since(acknowledged).unwrap_or_default())
}

/// How far apart in time the nodes put each decision in force.
async fn in_force_apart(nodes: &mut [Node], tags: &[Vec<u8>]) -> anyhow::Result<Vec<Duration>> {
    let mut apart = Vec::with_capacity(tags.len());
    for tag in tags {
        let mut first = None;
        let mut last = UNIX_EPOCH;
        for node in nodes.iter_mut() {
            let at = node.journaled(tag, Wanted::Effective).await?;
            first = Some(first.map_or(at, |first: SystemTime| first.min(at)));
            last = last.max(at);
        }
        apart.push(
            last.duration_since(first.unwrap_or(last))
                .unwrap_or_default(),
        );
    }
    Ok(apart)
}

impl Node {
    async fn connect(address: &str) -> anyhow::Result<Self> {
        let channel = connect(address).await?;
        let mut client = PlatformClient::new(channel.clone());
        let request = v1::WatchDecisionsRequest {
            start: v1::WatchStart::Tail.into(),
            ..v1::WatchDecisionsRequest::default()
        };
        let mut decisions = client.watch_decisions(request).await?.into_inner();
        match decisions.message().await? {
            Some(v1::WatchDecisionsResponse {
                kind: Some(Kind::CaughtUp(_)),
                ..
            }) => {}
            other => bail!("expected the watch to be caught up first, got {other:?}"),
        }
        Ok(Self {
            client,
            channel,
            decisions,
            seen: HashMap::new(),
        })
    }

    /// The subject's tag, to know its decision by.
    async fn tag(&mut self, subject: v1::Subject) -> anyhow::Result<Vec<u8>> {
        let found = self.client.lookup(lookup_request(vec![subject])).await?;
        let decision = found
            .into_inner()
            .decisions
            .pop()
            .context("expected one decision")?;
        Ok(decision.subject)
    }

    /// When the node journaled a change of the decision on a subject.
    async fn journaled(&mut self, tag: &[u8], wanted: Wanted) -> anyhow::Result<SystemTime> {
        loop {
            if let Some(at) = self.seen.remove(&(wanted, tag.to_vec())) {
                return Ok(at);
            }
            let message = tokio::time::timeout(PATIENCE, self.decisions.message()).await;
            let message = message
                .context("no decision within 30 s")??
                .context("the watch ended")?;
            let Some(Kind::Event(event)) = message.kind else {
                continue;
            };
            let change = match event.change() {
                v1::DecisionChange::Announced => Wanted::Announced,
                v1::DecisionChange::Effective => Wanted::Effective,
                _ => continue,
            };
            let at = event.recorded_at.context("expected recorded_at")?;
            let secs = u64::try_from(at.seconds)?;
            let at = UNIX_EPOCH + Duration::new(secs, u32::try_from(at.nanos)?);
            self.seen.insert((change, event.subject), at);
        }
    }
}

/// How much later than asked for a timer fires.
fn late_timers() -> Case<'static> {
    Case::repeating(async || {
        let due = tokio::time::Instant::now() + Duration::from_millis(5);
        tokio::time::sleep_until(due).await;
        Ok(due.elapsed())
    })
}
