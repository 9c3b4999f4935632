//! One member as three nodes on PostgreSQL and behind HAProxy, beside two other members. Faults strike the nodes,
//! their links and the database, and the cluster's guarantees are checked against what callers saw.

pub mod database;
pub mod deployment;

pub mod facts;
pub mod probes;
pub mod requests;
pub mod writers;

pub mod faults;
pub mod procedures;
pub mod rolling;
pub mod schedule;
pub mod upgrade;

pub mod check;

use std::fs::File;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Instant, SystemTime};

use anyhow::{Context as _, ensure};
use interlock_trials::dice::Dice;
use tokio::sync::watch;
use tokio::task::JoinSet;

use self::deployment::{Deployment, Layout, NODES, Network, Reads};
use self::facts::Fact;
use self::faults::Injector;
use self::procedures::{Operator, Procedure};
use self::upgrade::upgrade_node;
use self::writers::Writer;
use crate::figures::{Figure, Figures};
use crate::history::History;
use crate::round::{Load, count_calls, report};

/// How many callers write and then read at all nodes.
const WRITERS: usize = 3;
/// The guaranteed times, in milliseconds. A second is the Python client's timeout, and far less than an election.
const LIMITS: [(Figure, u64); 4] = [
    (Figure::LongestTakeoverMs, 5_000),
    (Figure::LongestHandoverMs, 1_000),
    (Figure::SlowestLookUpMs, 1_000),
    (Figure::SlowestApplicationMs, 1_000),
];

/// One cluster from its creation to its check.
#[derive(Debug, Clone)]
pub struct Round {
    /// Decides the faults, and what callers write.
    pub seed: u64,
    /// How many faults there are.
    pub faults: usize,
    /// What an operator does afterwards.
    pub procedures: &'static [Procedure],
    /// The nodes' setting. With `Local` the checks must fail.
    pub reads: Reads,
    /// The `interlock` program.
    pub program: PathBuf,
    /// The released program that founds the consortium, and that the other members run.
    pub peers: Option<PathBuf>,
    /// The program that the cluster's nodes run at first. They upgrade from it one at a time, with faults after each.
    pub upgrade_from: Option<PathBuf>,
    /// An empty directory.
    pub dir: PathBuf,
}

impl Round {
    /// Runs it. Returns what was counted, and all violations except those of time limits.
    ///
    /// # Errors
    /// When the cluster cannot be set up.
    pub async fn run(&self) -> anyhow::Result<(Figures, Vec<String>)> {
        let layout = Layout {
            program: self.upgrade_from.as_ref().unwrap_or(&self.program).clone(),
            peers: self.peers.clone().or_else(|| self.upgrade_from.clone()),
            other_members: 2,
            reads: [self.reads; NODES],
            network: Network::Faulty,
            dir: self.dir.clone(),
        };
        let deployment = Arc::new(Deployment::start(&layout).await?);
        let history = Arc::new(History::default());
        let mut figures = Figures::default();
        let begun = Instant::now();
        if let Err(error) = self.run_with(&deployment, &history, &mut figures).await {
            history.wrong(timestamped(format!("{error:#}")));
        }
        count_calls(&history, &mut figures);
        figures.add(Figure::Consortia, 1);
        figures.add(Figure::Seconds, begun.elapsed().as_secs());
        history.save(&self.dir.join("history.jsonl"))?;
        Ok((figures, history.all_wrong()))
    }

    /// The violations, and how to repeat the round.
    pub fn report(&self, wrong: &[String]) -> String {
        let Self {
            seed,
            faults,
            reads,
            peers,
            upgrade_from,
            dir,
            ..
        } = self;
        let mut again = format!(
            "scripts/torture --cluster {faults} --round {} --seed {seed}",
            faults.max(&1)
        );
        if *reads == Reads::Local {
            again += " --reads local";
        }
        if let Some(program) = peers {
            again = format!("{again} --peers {}", program.display());
        }
        if let Some(program) = upgrade_from {
            again = format!("{again} --upgrade-from {}", program.display());
        }
        report(*seed, wrong, dir, &again)
    }

    async fn run_with(
        &self,
        deployment: &Arc<Deployment>,
        history: &Arc<History>,
        figures: &mut Figures,
    ) -> anyhow::Result<()> {
        let begun = Instant::now();
        let first_key = check::oldest_key(deployment)?;
        let mut dice = Dice::new(self.seed);
        let mut load = Load::start(&deployment.consortium, history, 1, &mut dice);
        let writers = start_writers(deployment, history, &mut dice, &load.stopped());
        for node in 0..NODES {
            load.add(probes::probe(
                deployment.clone(),
                history.clone(),
                node,
                load.stopped(),
            ));
        }

        let log = File::create(self.dir.join("faults.log"))?;
        let mut injector = Injector {
            deployment,
            history,
            log,
            leader: 0,
        };
        let schedule = schedule::schedule(self.seed, self.faults);
        for node in 0..NODES {
            if self.upgrade_from.is_some() {
                upgrade_node(&self.program, node, deployment, history).await?;
            }
            let part = |node: usize| schedule.len() * node / NODES;
            for planned in &schedule[part(node)..part(node + 1)] {
                injector.inject(*planned).await?;
            }
        }
        deployment.recovered().await?;
        load.stop().await?;
        let mut facts = writers.join_all().await.concat();

        let journals = load.check(figures).await?;
        check::journals_are_equal(deployment, history, &journals);
        check::facts_hold(deployment, history, &facts).await?;
        check::stores_are_equal(deployment, history).await?;
        let counted = history.figures();
        let reads = counted.of(Figure::ReadsAfterWrites);
        let degraded = counted.of(Figure::ReadsDegraded);
        // Otherwise a cluster could pass by marking every answer.
        ensure!(
            degraded * 10 < reads * 9,
            "{degraded} of {reads} answers were degraded"
        );
        check::keys_are_forgotten(deployment, history, first_key, begun.elapsed())?;

        // These come last, and without followers, because a restore invalidates cursors.
        let operator = Operator {
            deployment,
            history,
            program: &self.program,
            dir: &self.dir,
        };
        for procedure in self.procedures {
            operator.prepare(*procedure).await?;
            let (stop, stopped) = watch::channel(false);
            let writers = start_writers(deployment, history, &mut dice, &stopped);
            operator
                .perform(*procedure)
                .await
                .with_context(|| format!("{procedure:?}"))?;
            stop.send_replace(true);
            facts.extend(writers.join_all().await.concat());
        }
        if !self.procedures.is_empty() {
            deployment.consortium.agreed().await?;
            check::facts_hold(deployment, history, &facts).await?;
            check::stores_are_equal(deployment, history).await?;
            check::no_feed_has_forked(deployment, history).await?;
        }
        check::database_is_unreadable(deployment, history)
    }
}

fn start_writers(
    deployment: &Arc<Deployment>,
    history: &Arc<History>,
    dice: &mut Dice,
    stopped: &watch::Receiver<bool>,
) -> JoinSet<Vec<Fact>> {
    let writer = |_| Writer::new(deployment.clone(), history.clone(), Dice::new(dice.next()));
    (0..WRITERS)
        .map(writer)
        .map(|writer| writer.run(stopped.clone()))
        .collect()
}

/// The time limits that were exceeded. They depend on the machine, so tests only print them.
pub fn exceeded_limits(figures: &Figures) -> Vec<String> {
    let exceeded = LIMITS
        .into_iter()
        .filter(|(figure, limit)| figures.of(*figure) > *limit);
    exceeded
        .map(|(figure, limit)| format!("{}: {}, limit {limit}", figure.text(), figures.of(figure)))
        .collect()
}

/// Prefixes the time, in the format of the nodes' logs.
fn timestamped(what: impl std::fmt::Display) -> String {
    format!("{} {what}", prost_types::Timestamp::from(SystemTime::now()))
}
