//! A cluster of three nodes: how long writes pause when the leader goes, and throughput beside an embedded node.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use interlock_torture::cluster::deployment::{Deployment, Layout, Network, Reads};
use interlock_torture::consortium::{Consortium, POLICY, Workspace, own_directory, settled};
use interlock_torture::node::Node;
use interlock_wire::v1::LookupRequest;
use interlock_wire::v1::platform_client::PlatformClient;
use rustix::process::Signal;

use crate::api::{device, hard_flag, raise};
use crate::callers::{call_at_once, channels};
use crate::samples::Row;

/// How many calls warm a node up. Look-ups ask for the subjects of that many flags.
const WARM_UP_CALLS: usize = 5_000;
/// How often each throughput is measured. The nodes take turns.
const ROUNDS: usize = 3;

/// How many look-ups were answered as degraded, which may have spared them the wait for the database.
static DEGRADED: AtomicUsize = AtomicUsize::new(0);

/// Takeover times and throughput of a cluster.
#[derive(Debug, Args)]
pub(crate) struct Cluster {
    /// The program.
    #[arg(long, value_name = "FILE")]
    interlock: PathBuf,
    /// An empty directory on a disk, for the nodes and the database.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
    /// About how long each turn of a throughput measurement lasts.
    #[arg(long, default_value_t = 3)]
    seconds: usize,
    /// How often each kind of takeover is timed.
    #[arg(long, default_value_t = 5)]
    takeovers: usize,
}

#[derive(Debug, Clone, Copy)]
enum Call {
    Flag,
    Lookup,
}

#[derive(Debug, Clone, Copy)]
enum Departure {
    Kill,
    Freeze,
    Stop,
}

impl Cluster {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        let mut rows = self.takeovers().await?;
        rows.extend(self.throughput().await?);
        Ok(rows)
    }

    /// The nodes a and b have linearizable reads, and c has local ones.
    async fn deploy(&self, name: &str, other_members: usize) -> anyhow::Result<Deployment> {
        let deployment = Deployment::start(&Layout {
            program: self.interlock.clone(),
            peers: None,
            other_members,
            reads: [Reads::Linearizable, Reads::Linearizable, Reads::Local],
            network: Network::Direct,
            dir: own_directory(&self.directory.join(name))?,
        })
        .await?;
        deployment.database().primary().set("fsync", "on")?;
        Ok(deployment)
    }

    async fn takeovers(&self) -> anyhow::Result<Vec<Row>> {
        let deployment = self.deploy("takeovers", 2).await?;
        let mut rows = Vec::new();
        for (departure, name, aim) in [
            (Departure::Kill, "pause of writes, leader killed", "5000 ms"),
            (Departure::Freeze, "pause of writes, leader frozen", "5000 ms"),
            (Departure::Stop, "pause of writes, planned stop", "1000 ms"),
        ] {
            let mut pauses = Vec::new();
            for _ in 0..self.takeovers {
                pauses.push(pause_after(&deployment, departure).await?);
            }
            rows.push(Row::spans(name, pauses).aim(aim));
        }
        Ok(rows)
    }

    /// Both members are alone in their consortia, so that no peer competes for the cores.
    async fn throughput(&self) -> anyhow::Result<Vec<Row>> {
        let deployment = self.deploy("throughput", 0).await?;
        let embedded = start_embedded(&self.interlock, &self.directory.join("embedded")).await?;
        let [embedded, leader, standby, local] = [
            &embedded.nodes[0],
            &deployment.nodes()[0],
            &deployment.nodes()[1],
            &deployment.nodes()[2],
        ];
        for node in [embedded, leader] {
            Call::Flag.make(node, 0, WARM_UP_CALLS).await?;
        }
        let flags = [
            ("flags, 256 callers: embedded", embedded, ""),
            ("  at the leader", leader, "0.6"),
            ("  through a standby", standby, "0.6"),
        ];
        let lookups = [
            ("look-ups, 16 callers: embedded", embedded, ""),
            ("  at the leader", leader, "0.9"),
            ("  at a standby, local", local, "0.9"),
            ("  at a standby, linearizable", standby, ""),
        ];
        let mut rows = self.compare(&deployment, Call::Lookup, &lookups).await?;
        rows.push(Row::of(
            "  answered as degraded",
            DEGRADED.load(Ordering::Relaxed) as f64,
            "calls",
        ));
        rows.extend(self.compare(&deployment, Call::Flag, &flags).await?);
        Ok(rows)
    }

    /// Each node's rate, with that of the first as its floor.
    async fn compare(
        &self,
        deployment: &Deployment,
        call: Call,
        nodes: &[(&str, &Node, &'static str)],
    ) -> anyhow::Result<Vec<Row>> {
        let mut first = WARM_UP_CALLS;
        let mut turn = async |node: &Node, calls: usize| {
            let begun = Instant::now();
            call.make(node, first, calls).await?;
            first += calls;
            // The standbys' work belongs to this turn, not to the next node's.
            replicated(deployment).await?;
            anyhow::Ok(begun.elapsed())
        };
        replicated(deployment).await?;
        let mut totals = Vec::new();
        for (_, node, _) in nodes {
            let millis = usize::try_from(turn(node, WARM_UP_CALLS).await?.as_millis())?;
            totals.push((WARM_UP_CALLS * self.seconds * 1_000 / millis.max(1), Duration::ZERO));
        }
        for _ in 0..ROUNDS {
            for ((_, node, _), (calls, took)) in nodes.iter().zip(&mut totals) {
                *took += turn(node, *calls).await?;
            }
        }
        let mut floor = None;
        let rows = nodes.iter().zip(totals).map(|((name, _, aim), (calls, took))| {
            let row = Row::rate(*name, calls * ROUNDS, took, "calls/s").aim(aim);
            let floor = *floor.get_or_insert(row.value());
            row.over(floor)
        });
        Ok(rows.collect())
    }
}

impl Call {
    /// Makes so many calls at a node. Flags are on new subjects, numbered from `first`.
    async fn make(self, node: &Node, first: usize, calls: usize) -> anyhow::Result<()> {
        let callers = match self {
            Self::Flag => 256,
            Self::Lookup => 16,
        };
        let subject = |number: usize| device(format!("cluster-{number}"));
        let call = move |channel, number: usize| async move {
            let mut client = PlatformClient::new(channel);
            if matches!(self, Self::Flag) {
                return raise(&mut client, hard_flag(subject(first + number))).await;
            }
            let subjects = vec![subject(1 + number % WARM_UP_CALLS)];
            let answer = client.lookup(LookupRequest { subjects, ..Default::default() }).await?;
            if !answer.into_inner().freshness.and_then(|it| it.readiness).is_some_and(|it| it.ready)
            {
                DEGRADED.fetch_add(1, Ordering::Relaxed);
            }
            Ok(())
        };
        call_at_once(channels(&node.url(), callers).await?, calls, call).await.map(drop)
    }
}

async fn pause_after(deployment: &Deployment, departure: Departure) -> anyhow::Result<Duration> {
    let leader = deployment.recovered().await?;
    let depart = async {
        match departure {
            Departure::Kill => deployment.kill(leader),
            Departure::Freeze => deployment.signal(leader, Signal::STOP)?,
            Departure::Stop => deployment.stop(leader).await?,
        }
        Ok(())
    };
    let ((), (pause, _)) = tokio::try_join!(depart, deployment.pause_of_writes(leader))?;
    match departure {
        Departure::Freeze => deployment.signal(leader, Signal::CONT)?,
        Departure::Kill | Departure::Stop => deployment.start_node(leader)?,
    }
    Ok(pause)
}

async fn start_embedded(program: &Path, dir: &Path) -> anyhow::Result<Consortium> {
    let workspace =
        Workspace { program: program.to_owned(), dir: own_directory(dir)?, policy: POLICY };
    let consortium = Consortium::found(&workspace, 1, &[])?;
    consortium.nodes[0].start()?;
    consortium.connected().await?;
    Ok(consortium)
}

/// Waits until the standbys have applied what the leader has.
async fn replicated(deployment: &Deployment) -> anyhow::Result<()> {
    let leader = deployment.nodes()[0].status().await?.cluster.unwrap_or_default();
    ensure!(leader.is_leader, "the leader changed during the measurement");
    for node in deployment.nodes() {
        settled("a standby catches up", async || {
            let step = node.status().await?.cluster.unwrap_or_default().applied_step;
            ensure!(step >= leader.applied_step, "{} is at step {step}", node.name);
            Ok(())
        })
        .await?;
    }
    Ok(())
}
