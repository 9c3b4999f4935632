//! Runs of a scenario. A run goes over the borrowers one after another and keeps only what they came
//! to; borrowers do not depend on each other, except through the breaker, which is known beforehand.

use std::convert::Infallible;
use std::num::NonZeroUsize;
use std::ops::Range;

use interlock_record::saturating_u32;
use interlock_rules::text::FileError;
use itertools::Itertools as _;

use super::applications::Applicant;
use super::circle::Fate;
use super::draw::seed_of_run;
use super::events::Log;
use super::feedback::NoConvergence;
use super::gain::GainTally;
use super::harm::Harm;
use super::held::{HeldStatements, seen};
use super::lending::Course;
use super::loan_tally::LoanTally;
use super::output::Row;
use super::plan::Plan;
use super::scenario::{EvidenceScope, Scenario, Setting};
use super::tally::Tally;
use super::world::World;
use super::{Column, Value};
use crate::graph::GraphError;
use interlock_trials::ordered::in_order;

/// So many borrowers are worked on at once by one thread.
const CHUNK: u32 = 512;

/// Why a run came to nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// There is no such graph of who follows whom.
    #[error("platforms.follows: {0}")]
    Graph(#[from] GraphError),
    /// Receipts go to and fro without an end.
    #[error(transparent)]
    NoConvergence(#[from] NoConvergence),
    /// Real nodes cannot play the scenario.
    #[error(
        "expected a scenario without `applicants` or `applies`: which loans are recorded depends on what lenders answer, and only `sim run` models that"
    )]
    Applicants,
}

/// What one run came to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Run {
    /// Its number, from 0.
    pub number: u32,
    /// Its seed.
    pub seed: u64,
    /// What it came to.
    pub tally: Tally,
    /// What happened, one JSON object a line, where it was asked for.
    pub log: Option<Log>,
}

/// Which runs log what happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Logged {
    /// None.
    None,
    /// The first.
    First,
}

/// Several runs of a scenario.
#[derive(Debug, Clone, Copy)]
pub struct Runs {
    /// The seed of the first; the others have seeds made of it.
    pub seed: u64,
    /// How many.
    pub reps: u32,
    /// How many threads work on them. The results are the same for any number.
    pub jobs: NonZeroUsize,
    /// Which of them log what happened.
    pub logged: Logged,
}

impl Run {
    /// The `number`-th of the runs that begin with `first_seed`, on this thread and without a log.
    pub(crate) fn of(scenario: &Scenario, first_seed: u64, number: u32) -> Result<Self, RunError> {
        run(scenario, first_seed, number, 1, false)
    }
}

impl Runs {
    /// Runs a scenario, and gives each run to `take`, in order.
    ///
    /// # Errors
    /// [`RunError`], with no regard to what was taken before; or the first error of `take`.
    pub fn run<E: From<RunError>>(
        &self,
        scenario: &Scenario,
        mut take: impl FnMut(Run) -> Result<(), E>,
    ) -> Result<(), E> {
        let jobs = self.jobs.get();
        // Many small runs go side by side, a large one is divided.
        let chunks = scenario.borrowers.count.div_ceil(CHUNK) as usize;
        let (across, within) = if chunks >= 4 * jobs {
            (1, jobs)
        } else {
            (jobs, 1)
        };
        let one = |(): &mut (), number: usize| {
            let number = saturating_u32(number);
            let logged = self.logged == Logged::First && number == 0;
            run(scenario, self.seed, number, within, logged)
        };
        in_order(across, self.reps as usize, || (), one, |run| take(run?))
    }
}

/// The `number`-th of the runs that begin with `first_seed`, on `jobs` threads.
fn run(
    scenario: &Scenario,
    first_seed: u64,
    number: u32,
    jobs: usize,
    logged: bool,
) -> Result<Run, RunError> {
    let seed = seed_of_run(first_seed, number);
    let world = World::new(scenario, seed)?;
    let held = held(&world, jobs);
    let chunk = |borrowers: Range<u32>| {
        let mut tally = Tally::default();
        let mut log = logged.then(Log::default);
        for borrower in borrowers {
            if let Some(applicant) = Applicant::of(scenario, seed, borrower) {
                let [alone, together] = [EvidenceScope::Own, scenario.scope]
                    .map(|scope| Course::of(&[], &world, &applicant, scope));
                if let Some(log) = &mut log {
                    log.applicant(&world, &applicant, &together);
                }
                let loans = LoanTally::of(&applicant, &alone, &together);
                tally
                    .harm
                    .add(Harm::of_applicant(borrower, &loans, &together));
                tally
                    .gain
                    .add(GainTally::of_applicant(&world, applicant, together, &loans));
                tally.loans.add(loans);
                continue;
            }

            let plan = Plan::of(&world, borrower, &held);
            let fate = Fate::of(&world, plan)?;
            if let Some(log) = &mut log {
                log.borrower(&world, &fate.plan, &fate.stories);
            }
            tally.add(Tally::of(&world, fate));
        }
        Ok::<_, RunError>((tally, log))
    };

    let mut run = Run {
        number,
        seed,
        tally: Tally::default(),
        log: logged.then(Log::default),
    };
    in_chunks(scenario, jobs, chunk, |done| {
        let (tally, log) = done?;
        run.tally.add(tally);
        if let (Some(all), Some(log)) = (&mut run.log, log) {
            all.append(&log);
        }
        Ok::<_, RunError>(())
    })?;

    if scenario.effects.is_some() {
        // Sums over people miss those who took a larger loan after a refusal.
        let Tally {
            amount_contained,
            harm,
            gain,
            ..
        } = &mut run.tally;
        let excess = amount_contained.saturating_sub(gain.prevented);
        *amount_contained -= excess;
        harm.amount_contained = harm.amount_contained.saturating_sub(excess);
    }
    Ok(run)
}

/// What the breaker holds in this world.
pub(super) fn held(world: &World<'_>, jobs: usize) -> HeldStatements {
    let nothing = HeldStatements::default();
    let Some(breaker) = &world.scenario.platforms.breaker else {
        return nothing;
    };

    let chunk = |borrowers: Range<u32>| {
        let plans = borrowers.map(|borrower| Plan::of(world, borrower, &nothing));
        plans
            .flat_map(|plan| seen(&plan).collect_vec())
            .collect_vec()
    };
    let mut flags = Vec::new();
    let Ok(()) = in_chunks(world.scenario, jobs, chunk, |some| {
        flags.extend(some);
        Ok::<_, Infallible>(())
    });
    HeldStatements::of(breaker, flags)
}

/// Has `jobs` threads work on chunks of the borrowers, and gives the results to `take`, in order.
fn in_chunks<T: Send, E>(
    scenario: &Scenario,
    jobs: usize,
    work: impl Fn(Range<u32>) -> T + Sync,
    take: impl FnMut(T) -> Result<(), E>,
) -> Result<(), E> {
    let count = scenario.borrowers.count;
    let chunk = |(): &mut (), number: usize| {
        let first = saturating_u32(number).saturating_mul(CHUNK);
        work(first..count.min(first.saturating_add(CHUNK)))
    };
    in_order(jobs, count.div_ceil(CHUNK) as usize, || (), chunk, take)
}

/// What is said in a world other than receipts, for each borrower about whom anything is.
pub(super) fn planned(world: &World<'_>) -> Result<Vec<Plan>, NoConvergence> {
    let held = held(world, 1);
    let plan = |borrower| Plan::of(world, borrower, &held);
    (0..world.scenario.borrowers.count)
        .map(plan)
        .filter(|plan| !plan.is_uneventful())
        .map(|plan| Ok(Fate::of(world, plan)?.plan))
        .collect()
}

/// Why a sweep ended before its time.
#[derive(Debug, thiserror::Error)]
pub enum SweepError {
    /// The scenario of a point cannot be read.
    #[error(transparent)]
    File(#[from] FileError),
    /// A run came to nothing.
    #[error("{point}: {error}")]
    Run {
        /// The settings of the point.
        point: String,
        /// Why.
        error: RunError,
    },
}

/// The figures of one run of a sweep.
#[derive(Debug)]
pub struct SweepRows {
    /// Their values when lenders share.
    pub sharing: Row,
    /// How many events each of those values rests on.
    pub sharing_events: Row,
    /// Their values when lenders act alone, with the same seed.
    pub alone: Row,
    /// How many events each of those values rests on.
    pub alone_events: Row,
}

/// Runs every point of a sweep, all its runs one after another, and gives each run's rows to `take`,
/// in order. The first `done` runs are left out. `read` reads the scenario of a point.
///
/// # Errors
/// The first [`SweepError`], or the first error of `take`.
pub fn sweep<E: From<SweepError>>(
    points: &[Vec<Setting>],
    columns: &[&'static Column],
    runs: &Runs,
    done: usize,
    read: impl Fn(&[Setting]) -> Result<Scenario, FileError> + Sync,
    mut take: impl FnMut(SweepRows) -> Result<(), E>,
) -> Result<(), E> {
    let reps = runs.reps as usize;
    let one = |(): &mut (), piece: usize| {
        let piece = done + piece;
        let point = &points[piece / reps];
        let number = saturating_u32(piece % reps);
        let rows = |scenario: &Scenario| {
            let run = Run::of(scenario, runs.seed, number);
            let run = run.map_err(|error| SweepError::Run {
                point: point.iter().join(" "),
                error,
            })?;
            let row = Row::with_columns(columns.to_vec(), scenario, point, &run);
            let counts = columns
                .iter()
                .map(|it| Value::Count(it.events(&run.tally, scenario)));
            let events = Row {
                values: counts.collect(),
                ..row.clone()
            };
            Ok::<_, SweepError>((row, events))
        };

        let scenario = read(point)?;
        let (sharing, sharing_events) = rows(&scenario)?;
        let (alone, alone_events) = rows(&scenario.alone())?;
        Ok::<_, SweepError>(SweepRows {
            sharing,
            sharing_events,
            alone,
            alone_events,
        })
    };

    let left = (points.len() * reps).saturating_sub(done);
    in_order(runs.jobs.get(), left, || (), one, |rows| take(rows?))
}
