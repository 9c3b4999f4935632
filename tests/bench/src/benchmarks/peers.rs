//! A node beside what a lender would use otherwise: a blacklist in PostgreSQL, Redis or CrowdSec.
//!
//! All four listen on loopback TCP without TLS, hold the same borrowers, and take turns.

mod crowdsec;
pub(crate) mod postgres;
mod redis;

use std::ops::Range;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, ensure};
use clap::{Args, ValueEnum};
use interlock_client::{Client, Options};
use interlock_test_support::process::{Process, open_log};
use interlock_torture::consortium::settled;

use self::crowdsec::CrowdSec;
use self::postgres::PostgreSql;
use self::redis::Redis;
use crate::benchmarks::lookup::{CALLERS, PER_MESSAGE};
use crate::harness::borrowers::{Applicants, Borrower};
use crate::harness::callers::{Caller, calling};
use crate::harness::cpu::Processes;
use crate::harness::load::{
    BATCH, BATCH_CALLERS, ClientLookups, IN_FLIGHT, Lookups, Questions, StreamedLookups,
};
use crate::harness::measurement::{Case, Measured, Schedule};
use crate::harness::own_node::{OwnNode, Site, Tcp};
use crate::harness::samples::Row;

/// How many callers write single entries at the same time.
pub(crate) const WRITERS: usize = 256;

/// What the figures leave out.
const CAVEATS: &str = "\
None of the three signs entries, sends them to other lenders, hides identifiers or evaluates a policy.
Redis keeps all entries in memory. CrowdSec does not sync each commit, and cannot pipeline requests.";

/// Look-ups and durable writes at a node and at three other servers.
#[derive(Debug, Args)]
pub(crate) struct Peers {
    #[command(flatten)]
    site: Site,
    /// The number of flagged borrowers in each server.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
    subjects: u64,
    /// Measure only this part; may be repeated.
    #[arg(long = "only", value_enum)]
    parts: Vec<Part>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Part {
    Single,
    Stream,
    Writes,
}

/// A server that holds a blacklist.
trait Server {
    type Connection: Connection;

    async fn connect(&self) -> anyhow::Result<Self::Connection>;

    fn processes(&self) -> Processes;
}

trait Connection: Send + 'static {
    /// Returns a bit for each borrower that is listed, the first borrower's lowest.
    fn look_up(
        &mut self,
        borrowers: &[Borrower],
    ) -> impl Future<Output = anyhow::Result<u64>> + Send;

    /// Lists the borrowers with one request.
    fn add(&mut self, borrowers: Range<u64>) -> impl Future<Output = anyhow::Result<()>> + Send;
}

struct Servers {
    node: OwnNode,
    /// For the node's API over TCP.
    postgres: PostgreSql,
    redis: Redis,
    crowdsec: CrowdSec,
    subjects: u64,
}

impl Peers {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let directory = self.site.directory.canonicalize()?;
        let subjects = self.subjects;
        let node = OwnNode::fresh(&self.site, Tcp::Plain).await?;
        let servers = Servers {
            node,
            postgres: PostgreSql::start(&directory.join("postgres"), postgres::TABLE)?,
            redis: Redis::start(&directory.join("redis")).await?,
            crowdsec: CrowdSec::start(&directory.join("crowdsec")).await?,
            subjects,
        };
        servers.node.fill(subjects).await?;
        fill(&servers.postgres, subjects).await?;
        servers.postgres.analyze()?;
        fill(&servers.redis, subjects).await?;
        fill(&servers.crowdsec, subjects).await?;
        let mut rows = Vec::new();
        for part in if self.parts.is_empty() {
            Part::value_variants()
        } else {
            &self.parts
        } {
            rows.extend(match part {
                Part::Single => servers.single_lookups(schedule).await?,
                Part::Stream => servers.pipelined_lookups(schedule).await?,
                Part::Writes => servers.writes(schedule).await?,
            });
        }
        eprintln!("{CAVEATS}");
        Ok(rows)
    }
}

impl Servers {
    fn questions(&self) -> Questions {
        Questions::new(Applicants::mixed(self.subjects))
    }

    /// Each connection looks up `at_once` borrowers, and waits for their answers.
    fn reading<S: Server>(
        &self,
        server: &S,
        connections: Vec<S::Connection>,
        at_once: u64,
    ) -> Case<'static> {
        let callers = connections.into_iter().map(|connection| Reads {
            connection,
            applicants: Applicants::mixed(self.subjects),
            borrowers: (0..at_once).map(Borrower).collect(),
        });
        calling(callers).served_by(server.processes())
    }

    async fn single_lookups(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let link = self.node.tcp.link().await?;
        let address = self
            .node
            .tcp
            .node
            .uri()
            .to_string()
            .trim_end_matches('/')
            .parse()?;
        let options = Options {
            token: Some(self.node.tcp.token.clone()),
            ..Options::default()
        };
        let client = Client::connect(&address, options).await?;
        let cases = [
            self.node
                .case((0..CALLERS).map(|_| ClientLookups(client.clone(), self.questions()))),
            self.reading(
                &self.postgres,
                connections(&self.postgres, CALLERS).await?,
                1,
            ),
            self.reading(&self.redis, connections(&self.redis, CALLERS).await?, 1),
            self.reading(
                &self.crowdsec,
                connections(&self.crowdsec, CALLERS).await?,
                1,
            ),
            self.node
                .case((0..CALLERS).map(|_| Lookups::new(&link, self.questions()))),
        ];
        let measured = schedule.compare(cases).await?;
        Ok(beside_postgres(
            &format!("look-ups, {CALLERS} callers"),
            &measured,
            "look-ups/s",
            ">= 2",
        ))
    }

    async fn pipelined_lookups(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let link = self.node.tcp.link().await?;
        let stream = async |questions| {
            anyhow::Ok(
                self.node
                    .case([StreamedLookups::open(&link, questions, IN_FLIGHT).await?]),
            )
        };
        let singles = usize::try_from(IN_FLIGHT)?;
        let groups = usize::try_from(PER_MESSAGE)?;
        // Queries that share a connection are pipelined.
        let postgres = self.postgres.connect().await?;
        let redis = self.redis.connect().await?.keys_per_command(groups);

        let cases = [
            stream(self.questions()).await?,
            stream(self.questions().brief()).await?,
            self.reading(&self.postgres, vec![postgres.clone(); singles], 1),
            self.reading(&self.redis, vec![self.redis.connect().await?], IN_FLIGHT),
            self.reading(
                &self.crowdsec,
                connections(&self.crowdsec, singles).await?,
                1,
            ),
            stream(self.questions().brief().per_request(PER_MESSAGE)).await?,
            self.reading(
                &self.postgres,
                vec![postgres; singles / groups],
                PER_MESSAGE,
            ),
            self.reading(&self.redis, vec![redis], IN_FLIGHT),
        ];
        let [
            full,
            brief,
            postgres,
            redis,
            crowdsec,
            grouped,
            postgres_any,
            redis_mget,
        ] = schedule.compare(cases).await?;

        let rate = |measured: &Measured, per_request: u64, name: &str| {
            let name = format!("{IN_FLIGHT} in flight, {per_request} per request: {name}");
            measured.rate(name, "look-ups/s")
        };
        let floor = rate(&redis, 1, "Redis");
        let row = |measured, per_request, name| rate(measured, per_request, name).beside(&floor);
        let floor = rate(&redis_mget, PER_MESSAGE, "Redis");
        let grouped_row = |measured, name| rate(measured, PER_MESSAGE, name).beside(&floor);
        let aim = ">= 0.5";
        Ok(vec![
            row(&full, 1, "Interlock").aim(aim),
            row(&brief, 1, "Interlock, brief").aim(aim),
            row(&postgres, 1, "PostgreSQL"),
            row(&redis, 1, "Redis"),
            row(&crowdsec, 1, "CrowdSec"),
            grouped_row(&grouped, "Interlock, brief").aim(">= 0.8"),
            grouped_row(&postgres_any, "PostgreSQL"),
            grouped_row(&redis_mget, "Redis"),
        ])
    }

    async fn writes(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut cases = Vec::new();
        for (callers, per_call) in [(WRITERS, 1), (BATCH_CALLERS, BATCH)] {
            let links = self.node.tcp.links(callers).await?;
            cases.extend([
                self.node.flags(&links, per_call),
                writing(&self.postgres, callers, per_call).await?,
                writing(&self.redis, callers, per_call).await?,
                writing(&self.crowdsec, callers, per_call).await?,
            ]);
        }
        let measured = schedule.compare_all(cases).await?;
        let (singly, batched) = measured.split_at(measured.len() / 2);
        let name = format!("writes, {WRITERS} callers");
        let mut rows = beside_postgres(&name, singly, "writes/s", ">= 2");
        let name = format!("writes, {BATCH_CALLERS} callers, batches of {BATCH}");
        rows.extend(beside_postgres(&name, batched, "writes/s", ">= 0.3"));
        Ok(rows)
    }
}

/// The order of the cases in a comparison. Only look-ups have the last.
const NAMES: [&str; 5] = [
    "Interlock",
    "PostgreSQL",
    "Redis",
    "CrowdSec",
    "Interlock, unary calls",
];

fn beside_postgres(
    what: &str,
    measured: &[Measured],
    unit: &'static str,
    mut aim: &'static str,
) -> Vec<Row> {
    let floor = measured[1].rate("", unit);
    let rows = NAMES
        .iter()
        .zip(measured)
        .map(|(name, it)| it.rate(format!("{what}: {name}"), unit));
    rows.map(|row| row.beside(&floor).aim(std::mem::take(&mut aim)))
        .collect()
}

async fn connections<S: Server>(server: &S, count: usize) -> anyhow::Result<Vec<S::Connection>> {
    let mut connections = Vec::with_capacity(count);
    for _ in 0..count {
        connections.push(server.connect().await?);
    }
    Ok(connections)
}

/// Lists the first `count` borrowers. The look-ups thus also check the writes that are measured.
async fn fill(server: &impl Server, count: u64) -> anyhow::Result<()> {
    let mut connection = server.connect().await?;
    for first in (0..count).step_by(usize::try_from(BATCH)?) {
        connection.add(first..count.min(first + BATCH)).await?;
    }
    Ok(())
}

async fn writing(
    server: &impl Server,
    callers: usize,
    per_call: u64,
) -> anyhow::Result<Case<'static>> {
    let connections = connections(server, callers).await?.into_iter();
    let callers = connections.map(|connection| Writes {
        connection,
        per_call,
    });
    Ok(calling(callers).served_by(server.processes()))
}

struct Reads<C> {
    connection: C,
    applicants: Applicants,
    /// Those of the latest call.
    borrowers: Vec<Borrower>,
}

impl<C: Connection> Caller for Reads<C> {
    async fn call(&mut self) -> anyhow::Result<u64> {
        self.borrowers.fill_with(|| self.applicants.pick());
        let listed = self.connection.look_up(&self.borrowers).await?;
        let expected = bits(self.borrowers.iter().map(|it| it.is_flagged()));
        ensure!(
            listed == expected,
            "wrong answers: expected {expected:b}, got {listed:b}"
        );
        Ok(self.borrowers.len() as u64)
    }
}

struct Writes<C> {
    connection: C,
    per_call: u64,
}

impl<C: Connection> Caller for Writes<C> {
    async fn call(&mut self) -> anyhow::Result<u64> {
        self.connection.add(Borrower::fresh(self.per_call)).await?;
        Ok(self.per_call)
    }
}

/// The first is the lowest.
fn bits(values: impl Iterator<Item = bool>) -> u64 {
    values
        .enumerate()
        .fold(0, |bits, (place, value)| bits | u64::from(value) << place)
}

/// Starts a server that logs to `server.log` in its directory.
fn spawn(command: &mut Command, directory: &Path) -> anyhow::Result<Process> {
    let log = directory.join("server.log");
    command
        .current_dir(directory)
        .stdin(Stdio::null())
        .stdout(open_log(&log)?);
    Ok(Process::start(command, log)?)
}

/// Waits until a server that was just spawned accepts a connection.
async fn listening(server: &impl Server, directory: &Path) -> anyhow::Result<()> {
    let connected = settled("the server starts", async || server.connect().await).await;
    let log = || std::fs::read_to_string(directory.join("server.log")).unwrap_or_default();
    connected.map(drop).with_context(log)
}
