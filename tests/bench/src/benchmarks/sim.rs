//! The simulator's speed: a cascade counted by the engine's own rule, beside the plainest search over
//! the same graph, and trials of the protocol beside real time. CPU time of one thread.

use std::hint::black_box;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use clap::Args;
use interlock_record::{Flag, Severity, Span, Statement, SubjectTag};
use interlock_rules::policy::Policy;
use interlock_sim::graph::{Chance, Graph, erdos_renyi};
use interlock_sim::plain;
use interlock_sim::spread::{Spread, Thresholds};
use interlock_trials::consortium::{self, Consortium};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Network};
use interlock_trials::random_statements::hard_flag;
use interlock_trials::trial::{Tally, Trial, TrialShape};
use rustix::time::{ClockId, clock_gettime};

use crate::harness::population::{POLICY, SENDERS};
use crate::harness::samples::Row;

/// Members, and how many peers each has on average.
const MEMBERS: u32 = 10_000;
const PEERS: u32 = 4;
/// More peers than any of them has.
const MOST_PEERS: u32 = 64;
/// The longest that one cascade may take, in milliseconds.
const LONGEST_MS: f64 = 1.0;

/// How many flags a full record has, and how many such records each member signs.
const MAX_STATEMENTS: usize = 256;
const RECORDS_EACH: usize = 4;

/// A cascade over ten thousand members, decided by the engine's own rule, and trials of the protocol; no node
/// runs.
#[derive(Debug, Args)]
pub(crate) struct Sim {
    /// How many cascades, each over a graph of its own.
    #[arg(long, default_value_t = 300)]
    cascades: usize,
    /// How many trials, each of another seed.
    #[arg(long, default_value_t = 5)]
    trials: u64,
    /// The same seed makes the same graphs.
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

impl Sim {
    pub(crate) fn run(self) -> anyhow::Result<Vec<Row>> {
        let text = plain::policy("peer_receipts = \"count\"", &["peer_permille = 180"]);
        let policy = Policy::from_toml("policy", &text)?;
        let thresholds = Thresholds::of_receipts(&policy, MOST_PEERS);
        let mut dice = Dice::new(self.seed);

        let mut spread = Spread::default();
        let mut cascade = Vec::new();
        let mut asking = Vec::new();
        let mut with_graph = Vec::new();
        let mut floor = Vec::new();
        while cascade.len() < self.cascades {
            let joined = Chance::of(u64::from(PEERS), u64::from(MEMBERS - 1));
            let (graph, drawn) = timed(|| erdos_renyi(MEMBERS, joined, &mut dice))?;
            let graph = graph?;
            let first = u32::try_from(dice.below(u64::from(MEMBERS)))?;
            let needed = |member| thresholds.of_peers(graph.degree(member));
            let (locked, took) = timed(|| spread.run(&graph, needed, &[first]))?;
            // Those that come to nothing would take next to no time.
            if locked < MEMBERS as usize / 10 {
                continue;
            }
            cascade.push(took);
            with_graph.push(drawn + took);

            let (again, took) = timed(|| {
                let thresholds = Thresholds::of_receipts(black_box(&policy), MOST_PEERS);
                spread.run(
                    &graph,
                    |member| thresholds.of_peers(graph.degree(member)),
                    &[first],
                )
            })?;
            asking.push(took);

            let needed: Vec<u32> = (0..MEMBERS).map(needed).collect();
            let (searched, took) = timed(|| search(black_box(&graph), &needed, first))?;
            floor.push(took);
            ensure!(
                locked == again && locked == searched,
                "they differ: {locked} {again} {searched}"
            );
        }

        let floor = Row::spans("floor: a search with an array of thresholds", floor);
        let cascade = Row::spans("cascade of 10,000 members, z = 4", cascade);
        ensure!(
            cascade.value() <= LONGEST_MS,
            "a cascade takes {} ms of CPU",
            cascade.value()
        );
        let once = floor.value();
        let mut rows = vec![
            cascade.over(once),
            Row::spans("the same, the engine asked anew", asking).over(once),
            Row::spans("the same, the graph drawn anew", with_graph).over(once),
            floor,
        ];
        rows.extend(self.trials()?);
        rows.push(self.deliveries()?);
        Ok(rows)
    }

    /// Plays trials: how fast time passes in them, and how many statements are taken in.
    fn trials(&self) -> anyhow::Result<[Row; 2]> {
        let shape = TrialShape::USUAL;
        let mut tally = Tally::default();
        let mut took = Duration::ZERO;
        for seed in self.seed..self.seed + self.trials {
            let (outcome, cpu) = timed(|| Trial { shape, seed }.run())?;
            if let Some(wrong) = outcome.wrong {
                bail!("the trial of seed {seed} fails: {wrong}");
            }
            tally.merge(&outcome.tally);
            took += cpu;
        }
        let passed = Duration::from_micros(u64::try_from(shape.lasts.micros())?);
        let speed = passed.as_secs_f64() * self.trials as f64 / took.as_secs_f64();
        let deliveries = usize::try_from(tally.deliveries)?;
        Ok([
            Row::of(
                format!("trials, {} members", shape.members),
                speed,
                "x real time",
            )
            .aim(">= 4000 x"),
            Row::rate("statements taken in there", deliveries, took, "/s"),
        ])
    }

    /// Members that flag as fast as the others take it in: full records, on whom nothing is decided yet.
    fn deliveries(&self) -> anyhow::Result<Row> {
        let shape = consortium::Shape {
            members: SENDERS,
            policy: POLICY,
            ..Default::default()
        };
        let mut network = Network::new(Consortium::new(&shape), Faults::NONE, self.seed);
        let mut dice = Dice::new(self.seed);
        let members = network.members();

        let ((), took) = timed(|| {
            for _ in 0..RECORDS_EACH {
                for member in &members {
                    let now = network.clock(*member);
                    let flag = |_| {
                        let mut subject = SubjectTag([0; 32]);
                        subject.0[..8].copy_from_slice(&dice.next().to_le_bytes());
                        let flag = Flag {
                            severity: Severity::Low,
                            ..hard_flag(subject, now)
                        };
                        Statement::Flag(flag)
                    };
                    let flags = (0..MAX_STATEMENTS).map(flag).collect();
                    network.publish(*member, flags, None);
                }
                network.run(Span::from_millis(100));
            }
            network.run(Span::from_secs(1));
        })?;

        let taken = members
            .iter()
            .map(|member| network.replica(*member).counters().statements);
        let taken = usize::try_from(taken.sum::<u64>())?;
        let every = members.len() * members.len() * RECORDS_EACH * MAX_STATEMENTS;
        ensure!(
            taken == every,
            "expected {every} statements to arrive, {taken} did"
        );
        let name = format!("statements taken in, {MAX_STATEMENTS} a record");
        Ok(Row::rate(name, taken, took, "/s").aim(">= 1000000/s"))
    }
}

/// The plainest way to find who locks: no policy, no engine.
fn search(graph: &Graph, needed: &[u32], first: u32) -> usize {
    let mut left = needed.to_vec();
    let mut queue = Vec::with_capacity(left.len());
    left[first as usize] = 0;
    queue.push(first);
    let mut next = 0;
    while next < queue.len() {
        for peer in graph.neighbours(queue[next]) {
            let left = &mut left[*peer as usize];
            if *left > 0 {
                *left -= 1;
                if *left == 0 {
                    queue.push(*peer);
                }
            }
        }
        next += 1;
    }
    queue.len()
}

/// What something gives, and the CPU time that it took in this thread.
fn timed<T>(what: impl FnOnce() -> T) -> anyhow::Result<(T, Duration)> {
    let start = cpu()?;
    let result = black_box(what());
    Ok((result, cpu()?.saturating_sub(start)))
}

fn cpu() -> anyhow::Result<Duration> {
    let now = clock_gettime(ClockId::ThreadCPUTime);
    Duration::try_from(now).context("the clock of this thread's CPU time")
}
