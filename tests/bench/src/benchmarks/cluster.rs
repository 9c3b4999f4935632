//! A cluster of three nodes: how long writes pause when the leader goes, and throughput beside an embedded node.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use interlock_torture::cluster::deployment::{Deployment, Layout, Network, Reads};
use interlock_torture::consent::lookup_request;
use interlock_torture::consortium::{Consortium, Workspace, own_directory, settled};
use interlock_torture::node::Node;
use interlock_wire::v1::platform_client::PlatformClient;
use rustix::process::Signal;

use crate::harness::api::{Backend, Link};
use crate::harness::borrowers::{Applicants, MEASURE, check_answer};
use crate::harness::callers::{Caller, drive};
use crate::harness::cpu::Processes;
use crate::harness::load::{Flags, flag_borrowers};
use crate::harness::measurement::{Case, Schedule};
use crate::harness::own_node::process_id;
use crate::harness::samples::Row;

/// How many borrowers are flagged before look-ups are measured.
const FLAGGED: u64 = 10_000;
/// Flags per second that arrive during look-ups, each in a commit of its own.
const ARRIVING_FLAGS: u32 = 100;
/// That of the sample policy.
const NOTICE_DELAY: Duration = Duration::from_secs(2);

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
    /// How often each kind of takeover is timed.
    #[arg(long, default_value_t = 5)]
    takeovers: usize,
}

#[derive(Debug, Clone, Copy)]
enum Departure {
    Kill,
    Freeze,
    Stop,
}

impl Cluster {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut rows = self.takeovers().await?;
        rows.extend(self.throughput(schedule).await?);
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
            (
                Departure::Freeze,
                "pause of writes, leader frozen",
                "5000 ms",
            ),
            (Departure::Stop, "pause of writes, planned stop", "1000 ms"),
        ] {
            let mut pauses = Vec::new();
            for _ in 0..self.takeovers {
                pauses.push(pause_after(&deployment, departure).await?.as_secs_f64() * 1_000.0);
            }
            rows.push(Row::rounds(name, pauses, "ms").aim(aim));
        }
        Ok(rows)
    }

    /// Both members are alone in their consortia, so that no peer competes for the cores.
    async fn throughput(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let deployment = self.deploy("throughput", 0).await?;
        let embedded = start_embedded(&self.interlock, &self.directory.join("embedded")).await?;
        let [embedded, leader, standby, local] = [
            &embedded.nodes[0],
            &deployment.nodes()[0],
            &deployment.nodes()[1],
            &deployment.nodes()[2],
        ];
        for node in [embedded, leader] {
            flag_borrowers(&node.url(), FLAGGED).await?;
        }

        let flags = [
            ("flags, 256 callers, embedded", embedded, ""),
            ("flags at the leader", leader, ">= 0.6"),
            ("flags through a standby", standby, ">= 0.6"),
        ];
        let lookups = [
            ("look-ups, 16 callers, embedded", embedded, ""),
            ("look-ups at the leader", leader, ">= 0.9"),
            ("look-ups at a standby, local", local, ">= 0.9"),
            ("look-ups at a standby, linearizable", standby, ""),
        ];
        let lookup = |link| Lookups(link, Applicants::mixed(FLAGGED));
        let busy = [
            ("look-ups while flags arrive, embedded", embedded, ""),
            ("look-ups while flags arrive, leader", leader, ""),
            ("look-ups while flags arrive, standby", standby, ""),
        ];

        let mut rows = Vec::new();
        for (nodes, flags_arrive, deferral) in [
            (&lookups[..], false, Duration::ZERO),
            (&busy[..], true, NOTICE_DELAY),
        ] {
            let load = Load {
                callers: 16,
                caller: lookup,
                flags_arrive,
                deferral,
            };
            rows.extend(load.compare(schedule, &deployment, nodes).await?);
            let degraded = DEGRADED.swap(0, Ordering::Relaxed) as f64;
            rows.push(Row::of("  answered as degraded", degraded, "calls"));
        }

        let flag = |link| Flags::new(link, 1);
        let load = Load {
            callers: 256,
            caller: flag,
            flags_arrive: false,
            deferral: NOTICE_DELAY,
        };
        rows.extend(load.compare(schedule, &deployment, &flags).await?);
        Ok(rows)
    }
}

struct Load<C> {
    callers: usize,
    caller: fn(Link) -> C,
    /// Whether each node also gets [`ARRIVING_FLAGS`].
    flags_arrive: bool,
    /// See [`Case::deferring`].
    deferral: Duration,
}

impl<C: Caller> Load<C> {
    /// Each node's rate, with that of the first as its floor. The CPU time is that of the called node.
    async fn compare(
        &self,
        schedule: Schedule,
        deployment: &Deployment,
        nodes: &[(&str, &Node, &'static str)],
    ) -> anyhow::Result<Vec<Row>> {
        let mut cases = Vec::new();
        for (_, node, _) in nodes {
            let backend = Backend::register(&node.url()).await?;
            replicated(deployment).await?;
            let links = backend.links(self.callers).await?;
            let mut callers = links.into_iter().map(self.caller).collect();
            let case = Case::new(async move |budget| {
                let calls = drive(&mut callers, budget);
                let mut turn = if self.flags_arrive {
                    Flags::during(backend.clone(), (1, ARRIVING_FLAGS), calls)
                        .await?
                        .0
                } else {
                    calls.await?
                };
                // The standbys' work belongs to this turn, not to the next node's.
                let ended = Instant::now();
                replicated(deployment).await?;
                turn.took += ended.elapsed();
                Ok(turn)
            });
            cases.push(
                case.served_by(Processes::one(process_id(node)?))
                    .deferring(self.deferral),
            );
        }
        let measured = schedule.compare_all(cases).await?;
        let floor = measured[0].rate("", "calls/s");
        let rows = nodes.iter().zip(&measured);
        Ok(rows
            .map(|((name, _, aim), it)| it.rate(*name, "calls/s").beside(&floor).aim(aim))
            .collect())
    }
}

/// Look-ups that also count degraded answers.
struct Lookups(Link, Applicants);

impl Caller for Lookups {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let borrower = self.1.pick();
        let request = self.0.request(lookup_request(vec![borrower.subject()]));
        let mut client = PlatformClient::new(self.0.channel.clone());
        let answer = client.lookup(request).await?.into_inner();
        if !answer
            .freshness
            .and_then(|it| it.readiness)
            .is_some_and(|it| it.ready)
        {
            DEGRADED.fetch_add(1, Ordering::Relaxed);
        }
        check_answer(
            borrower.is_flagged(),
            answer.decisions.iter().any(|it| it.apply() == MEASURE),
        )?;
        Ok(1)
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
    let workspace = Workspace {
        program: program.to_owned(),
        dir: own_directory(dir)?,
    };
    let consortium = Consortium::found(&workspace, 1, &[])?;
    consortium.nodes[0].start()?;
    consortium.connected().await?;
    Ok(consortium)
}

/// Waits until the standbys have applied what the leader has.
async fn replicated(deployment: &Deployment) -> anyhow::Result<()> {
    let leader = deployment.nodes()[0]
        .status()
        .await?
        .cluster
        .unwrap_or_default();
    ensure!(
        leader.is_leader,
        "the leader changed during the measurement"
    );
    for node in deployment.nodes() {
        settled("a standby catches up", async || {
            let step = node
                .status()
                .await?
                .cluster
                .unwrap_or_default()
                .applied_step;
            ensure!(
                step >= leader.applied_step,
                "{} is at step {step}",
                node.name
            );
            Ok(())
        })
        .await?;
    }
    Ok(())
}
