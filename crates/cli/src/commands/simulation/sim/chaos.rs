//! `interlock sim chaos`: trials of the protocol.

use std::fmt;
use std::num::NonZeroUsize;
use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_record::Span;
use interlock_trials::network::Trace;
use interlock_trials::trial::{Outcome, Plan, State, Tally, Trial, TrialShape, Trials};
use itertools::Itertools as _;
use serde::Serialize;

use super::source::cores;
use super::trials::Rows;
use crate::output::Output;
use crate::progress;
use crate::table::Table;
use crate::version::COMMIT;

/// In so many trials of the usual shape everything worth meeting is met.
const ENOUGH_SEEDS: u64 = 100;

/// Test the protocol's invariants on many nodes in virtual time, with injected faults.
///
/// Each seed is one trial: a consortium of real engine replicas, an hour of member traffic, and a
/// list of faults (partitions, crashes, slow disks, unreliable links, wrong clocks, stale backups,
/// malicious members). At the end, all nodes must have the same records and decisions, among other
/// invariants (docs/internals/invariants.md). A failing trial is shrunk to the shortest list of faults
/// that still fails, and printed with the command to reproduce it. Exits with code 1 if a trial
/// fails, or if a large enough run never reaches a situation it is meant to cover.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock sim chaos --seeds 100000 --jobs 2 --out trials
  interlock sim chaos --seed 17
  interlock sim chaos --seed 17 --trace seed-17.txt")]
pub(crate) struct Chaos {
    /// Number of seeds.
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
    /// The first seed.
    #[arg(long = "first-seed", default_value_t = 1, value_name = "SEED")]
    from: u64,
    /// Run only this seed, and report what goes wrong in it.
    #[arg(long, value_name = "SEED", conflicts_with_all = ["seeds", "from", "out", "jobs"])]
    seed: Option<u64>,
    /// Number of threads; does not affect results. Default: one per core.
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
    /// Write one row per seed to this directory, or resume an interrupted run in it.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Write every step of the --seed run to this file.
    #[arg(long, value_name = "FILE", requires = "seed")]
    trace: Option<PathBuf>,
    #[command(flatten)]
    shape: ShapeArgs,
}

/// What kind of consortium is tried.
#[derive(Debug, Clone, Args)]
struct ShapeArgs {
    /// Number of members.
    #[arg(long, default_value_t = TrialShape::USUAL.members, value_name = "N", value_parser = clap::value_parser!(u32).range(4..=1_000))]
    members: u32,
    /// Number of members that are offline at a time, in turn.
    #[arg(long, default_value_t = TrialShape::USUAL.absent, value_name = "N")]
    absent: u32,
    /// Simulated duration, including the quiet minutes at the end.
    #[arg(long, default_value_t = TrialShape::USUAL.lasts, value_name = "DURATION")]
    lasts: Span,
    /// Number of faults.
    #[arg(long, default_value_t = TrialShape::USUAL.faults, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=10_000))]
    faults: u32,
    /// Statements per member per hour.
    #[arg(long, default_value_t = TrialShape::USUAL.statements, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=100_000))]
    statements: u32,
}

impl ShapeArgs {
    const fn shape(&self) -> TrialShape {
        let Self {
            members,
            absent,
            lasts,
            faults,
            statements,
        } = *self;
        TrialShape {
            members,
            absent,
            lasts,
            faults,
            statements,
        }
    }
}

/// A trial that failed.
#[derive(Debug, Serialize)]
struct Failed {
    commit: &'static str,
    seed: u64,
    wrong: String,
    repeat: String,
    /// The faults that are needed for it to fail.
    faults: Vec<String>,
}

/// What all trials came to.
#[derive(Debug, Serialize)]
struct Report {
    seeds: u64,
    acknowledged: u64,
    deliveries: u64,
    states: Vec<(&'static str, u64)>,
    never: Vec<&'static str>,
}

impl Chaos {
    pub(super) fn run(self, output: &mut Output) -> Result<Exit> {
        let shape = self.shape.shape();
        if shape.absent >= shape.members {
            return Err(Failure::bad_input("--absent must be less than --members").into());
        }
        if let Some(seed) = self.seed {
            return self.one(&Trial { shape, seed }, output);
        }

        let mut rows = self
            .out
            .as_deref()
            .map(|out| Rows::open(out, shape, self.from))
            .transpose()?;
        let done = rows.as_ref().map_or(0, |rows| rows.done).min(self.seeds);
        let mut tally = rows.as_ref().map_or_default(|rows| rows.tally);
        let jobs = self.jobs.unwrap_or_else(cores);
        let trials = Trials {
            shape,
            from: self.from + done,
            seeds: self.seeds - done,
            jobs,
        };

        let bar = progress::bar(self.seeds, done, "trials");
        let mut failed = None;
        let ended = trials.run(|trial, outcome| {
            if let Some(wrong) = outcome.wrong {
                failed = Some((trial, wrong));
                return Err(None);
            }
            tally.merge(&outcome.tally);
            if let Some(rows) = &mut rows {
                rows.write(&trial, &outcome).map_err(Some)?;
            }
            bar.inc(1);
            Ok(())
        });
        bar.finish_and_clear();

        if let Err(Some(error)) = ended {
            return Err(error);
        }
        if let Some((trial, wrong)) = failed {
            return self.tell(&trial, wrong, output);
        }
        self.report(&tally, output)
    }

    /// Plays one trial, and tells all about it.
    fn one(&self, trial: &Trial, output: &mut Output) -> Result<Exit> {
        let trace = if self.trace.is_some() {
            Trace::in_words()
        } else {
            Trace::default()
        };
        let plan = trial.plan();
        let Outcome {
            wrong,
            tally,
            trace,
            ..
        } = trial.run_with(&plan, trace);
        if let Some(file) = &self.trace {
            std::fs::write(file, trace.text().unwrap_or_default())?;
        }
        match wrong {
            Some(wrong) => self.tell(trial, wrong, output),
            None if output.is_json() => {
                output.json(&Report::of(1, &tally))?;
                Ok(Exit::Done)
            }
            None => {
                output.line(format!(
                    "{plan}\n{tally}\n{} steps, digest {:032x}",
                    trace.steps(),
                    trace.digest()
                ))?;
                Ok(Exit::Done)
            }
        }
    }

    /// Finds the fewest faults with which a trial fails, and tells them.
    fn tell(&self, trial: &Trial, wrong: String, output: &mut Output) -> Result<Exit> {
        let (plan, wrong) = trial
            .shrink(&trial.plan())
            .unwrap_or_else(|| (Plan::default(), wrong));
        let failed = Failed {
            commit: COMMIT,
            seed: trial.seed,
            wrong,
            repeat: self.shape.repeats(trial.seed),
            faults: plan.faults.iter().map(ToString::to_string).collect(),
        };
        output.result(&failed)?;
        Ok(Exit::No)
    }

    fn report(&self, tally: &Tally, output: &mut Output) -> Result<Exit> {
        let report = Report::of(self.seeds, tally);
        let enough = self.shape.shape() == TrialShape::USUAL && self.seeds >= ENOUGH_SEEDS;
        let exit = if enough && !report.never.is_empty() {
            Exit::No
        } else {
            Exit::Done
        };
        if output.is_json() {
            output.json(&report)?;
            return Ok(exit);
        }
        let mut table = Table::new(&["what was met", "times"]).right(&["times"]);
        for (name, times) in &report.states {
            table.row([(*name).to_owned(), times.to_string()]);
        }
        output.line(&table)?;
        output.line(format!(
            "{} without a failure; {} acknowledged, {} taken in by all nodes together",
            counted(report.seeds, "seed"),
            counted(report.acknowledged, "write"),
            counted(report.deliveries, "statement"),
        ))?;
        if !report.never.is_empty() {
            output.line(format!("never met: {}", report.never.join(", ")))?;
        }
        Ok(exit)
    }
}

impl fmt::Display for Failed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "seed {} fails at {COMMIT}: {}", self.seed, self.wrong)?;
        writeln!(f, "repeat it with: {}", self.repeat)?;
        write!(f, "it takes {}:", counted(self.faults.len(), "fault"))?;
        self.faults.iter().try_for_each(|it| write!(f, "\n  {it}"))
    }
}

impl Report {
    fn of(seeds: u64, tally: &Tally) -> Self {
        Self {
            seeds,
            acknowledged: tally.acknowledged,
            deliveries: tally.deliveries,
            states: State::ALL
                .iter()
                .map(|state| (state.name(), tally.of(*state)))
                .collect(),
            never: tally.never().map(State::name).collect(),
        }
    }
}

impl ShapeArgs {
    /// The command that repeats a seed.
    fn repeats(&self, seed: u64) -> String {
        let options = |shape: TrialShape| {
            [
                format!(" --members {}", shape.members),
                format!(" --absent {}", shape.absent),
                format!(" --lasts {}", shape.lasts),
                format!(" --faults {}", shape.faults),
                format!(" --statements {}", shape.statements),
            ]
        };
        let usual = options(TrialShape::USUAL);
        let mut changed = options(self.shape())
            .into_iter()
            .filter(|it| !usual.contains(it));
        format!("interlock sim chaos --seed {seed}{}", changed.join(""))
    }
}
