//! Events to those who follow: all of a journal's past to many followers at once, with and without
//! one that does not read.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use clap::Args;
use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::watch_decisions_response::Kind;
use tonic::transport::Channel;

use crate::harness::api::connect;
use crate::harness::cpu::{Processes, resident_bytes};
use crate::harness::load::flag_borrowers;
use crate::harness::measurement::{Budget, Case, Schedule, Turn};
use crate::harness::samples::Row;

/// How many followers share a connection: below the streams that a node allows on one.
const FOLLOWERS_A_CONNECTION: usize = 50;
/// How long all may take before the bench gives up.
const PATIENCE: Duration = Duration::from_secs(120);

/// Events to those who follow.
#[derive(Debug, Args)]
pub(crate) struct Follow {
    /// The node.
    #[arg(long, value_name = "ADDR")]
    node: String,
    /// How many followers; may be repeated.
    #[arg(long = "followers", default_values_t = [1, 100, 1_000])]
    followers: Vec<usize>,
    /// How many flags are raised, each of which announces a measure.
    #[arg(long, default_value_t = 2_000, value_parser = clap::value_parser!(u64).range(1..))]
    flags: u64,
    /// The node's process, whose memory is looked at.
    #[arg(long)]
    pid: u32,
}

impl Follow {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let start = self.tail().await?;
        flag_borrowers(&self.node, self.flags).await?;
        let mut rows = Vec::new();
        for &followers in &self.followers {
            let case = |stuck| {
                let this = &self;
                let start = &start;
                let case = Case::new(async move |budget: Budget| {
                    let mut turn = Turn::default();
                    while !budget.is_spent(turn.took, turn.operations) {
                        turn.took += this.followed(followers, start, stuck).await?;
                        turn.operations += followers as u64 * this.flags;
                    }
                    Ok(turn)
                });
                case.served_by(Processes::one(self.pid))
            };
            let before = resident_bytes(self.pid)?;
            let [stuck, free] = schedule
                .compare([Stuck::One, Stuck::None].map(case))
                .await?;
            let grown =
                resident_bytes(self.pid)?.saturating_sub(before) as f64 / f64::from(1 << 20);
            let free = free.rate("  floor: none stalled", "events/s");
            let stuck = stuck.rate(
                format!("{followers} followers, another stalled"),
                "events/s",
            );
            rows.extend([
                stuck.beside(&free).aim("1"),
                free,
                Row::of("  memory grown", grown, "MiB"),
            ]);
        }
        Ok(rows)
    }

    /// The cursor of now.
    async fn tail(&self) -> anyhow::Result<String> {
        let mut client = PlatformClient::new(connect(&self.node).await?);
        let request = v1::WatchDecisionsRequest {
            start: v1::WatchStart::Tail.into(),
            ..v1::WatchDecisionsRequest::default()
        };
        let mut watch = client.watch_decisions(request).await?.into_inner();
        match watch.message().await? {
            Some(first) if matches!(first.kind, Some(Kind::CaughtUp(_))) => Ok(first.cursor),
            other => bail!("expected the watch to be caught up first, got {other:?}"),
        }
    }

    /// How long it takes until every follower has every announcement.
    async fn followed(
        &self,
        followers: usize,
        start: &str,
        stuck: Stuck,
    ) -> anyhow::Result<Duration> {
        let mut channels: Vec<Channel> = Vec::new();
        for _ in 0..followers.div_ceil(FOLLOWERS_A_CONNECTION) {
            channels.push(connect(&self.node).await?);
        }
        let held = match stuck {
            Stuck::None => None,
            Stuck::One => {
                let mut client = PlatformClient::new(connect(&self.node).await?);
                // Opened, and never read from.
                Some(client.watch_decisions(from(start)).await?)
            }
        };
        let begun = Instant::now();
        let tasks: Vec<_> = (0..followers)
            .map(|follower| {
                let channel = channels[follower / FOLLOWERS_A_CONNECTION].clone();
                tokio::spawn(one_follower(channel, start.to_owned(), self.flags))
            })
            .collect();
        for task in tasks {
            tokio::time::timeout(PATIENCE, task)
                .await
                .context("no events within 120 s")???;
        }
        let took = begun.elapsed();
        drop(held);
        Ok(took)
    }
}

/// Whether one more follower is there that does not read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stuck {
    None,
    One,
}

fn from(cursor: &str) -> v1::WatchDecisionsRequest {
    v1::WatchDecisionsRequest {
        cursor: cursor.to_owned(),
        ..v1::WatchDecisionsRequest::default()
    }
}

async fn one_follower(channel: Channel, start: String, expected: u64) -> anyhow::Result<()> {
    let mut client = PlatformClient::new(channel);
    let mut watch = client.watch_decisions(from(&start)).await?.into_inner();
    let mut announced = 0;
    let mut last = 0;
    while announced < expected {
        let message = watch.message().await?.context("the watch ended")?;
        if let Some(Kind::Event(event)) = message.kind {
            ensure!(event.number > last, "expected numbers that rise");
            last = event.number;
            announced += u64::from(event.change() == v1::DecisionChange::Announced);
        }
    }
    Ok(())
}
