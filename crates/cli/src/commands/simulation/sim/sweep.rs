//! `interlock sim sweep`: a scenario over a grid of settings.

mod files;
mod report;

use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_sim::cascade::scenario::Setting;
use interlock_sim::cascade::sweep::Axis;
use interlock_sim::cascade::{
    Column, Logged, Runs, SweepError, Topic, columns as basic_columns, run_sweep, scenario_columns,
};

use self::files::SweepFiles;
use self::report::SweepReport;
use super::columns::{TradeOff, column_name, includes, require};
use super::directory::parquet;
use super::manifest::{Make, Manifest};
use super::policy::{OWN, Replacement};
use super::run::Stopped;
use super::source::{RunArgs, Source};
use crate::output::Output;
use crate::progress;

/// Run a scenario at every point of a grid of settings.
///
/// Each --set gives a key and its values: a list (1,2,3) or an inclusive range FROM:TO:STEP.
/// Corresponding runs at all points use the same borrowers and random draws. Rows are written
/// incrementally, so an interrupted sweep resumes when restarted with the same arguments.
/// --frontier shows the Pareto-optimal points: those where no other point has a higher benefit at
/// the same or a lower cost. The benefit is the net: the losses prevented, less those caused.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock sim sweep herding --set policy.peer_receipts=ignore,count \\
      --set policy.measure.LOCK.rule.0.issuers=1:5:1 --reps 20 --frontier --out sweep
  interlock sim plot sweep")]
pub(crate) struct Sweep {
    #[command(flatten)]
    args: RunArgs,
    /// The policy that the settings change: a sample (`interlock policy show`), a file, or
    /// "scenario" for the scenario's own.
    #[arg(long, value_name = "NAME|FILE", default_value = OWN)]
    policy: String,
    /// A key and its values; may be repeated.
    #[arg(long = "set", value_name = "KEY=VALUES", required = true)]
    settings: Vec<Setting>,
    /// Output directory; an interrupted sweep in it is resumed.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Show the Pareto-optimal points.
    #[arg(long)]
    frontier: bool,
    /// The benefit, whose mean is maximised: any figure in docs/reference/scenarios.md#what-a-sweep-weighs. Default: the
    /// net, or the share of losses prevented if the scenario has no `[cut_off]`.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    contained: Option<String>,
    /// The cost, whose mean is minimised: any figure in docs/reference/scenarios.md#what-a-sweep-weighs, which also lists
    /// the default for each kind of scenario.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    wrongful: Option<String>,
}

impl Sweep {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let source = Source::find(&self.args.scenario)?;
        let policy = Replacement::find(&self.policy)?;
        if policy.is_some() {
            Replacement::check_settings(&self.settings)?;
        }
        let read = |point: &[Setting]| source.read_under(policy.as_ref(), point);
        let plain = read(&[])?;
        let grid = self.grid()?;
        let first = read(&grid[0])?;

        let mut modelled: Vec<&Column> = Vec::new();
        // This also reports a mistake at the last point before the first is run.
        for point in &grid {
            let scenario = read(point)?;
            for column in scenario_columns(&first) {
                if column.is_modelled(&scenario) && !modelled.contains(&column) {
                    modelled.push(column);
                }
            }
        }

        let keys: Vec<&str> = self.settings.iter().map(|it| it.key.as_str()).collect();
        let seed = self.args.seed;
        let reps = self.args.reps(&first);
        let mut manifest = Manifest::here(Make::of(&plain, &self.settings, seed, reps));
        self.check_modelled(first.topic(), &modelled)?;
        let weighed = TradeOff::of(&first, &modelled)
            .overridden(self.contained.as_deref(), self.wrongful.as_deref());
        manifest.trade_off = Some(weighed.clone());
        let mut files = SweepFiles::open(&self.out, &manifest, &first, &keys)?;

        let total = grid.len() * reps as usize;
        let done = files.done();
        let bar = progress::bar(total as u64, done as u64, "runs");
        let runs = Runs {
            seed,
            reps,
            jobs: self.args.jobs(),
            logged: Logged::None,
        };
        let columns: Vec<_> = scenario_columns(&first).collect();
        run_sweep(&grid, &columns, &runs, done, read, |rows| {
            files.add(rows)?;
            bar.inc(1);
            Ok::<_, Stopped>(())
        })
        .map_err(|Stopped(error)| error)?;
        bar.finish_and_clear();

        parquet(&self.out, &keys, &files.main.rows)?;
        let mut report = SweepReport::of(&files, &weighed, &modelled);
        if self.frontier {
            report.mark_frontier();
        }

        if output.is_json() {
            report
                .points
                .iter()
                .try_for_each(|point| output.json(point))?;
        } else {
            let lines = report.lines();
            lines.iter().try_for_each(|line| output.line(line))?;
        }
        Ok(Exit::Done)
    }

    /// Every combination of the settings' values; there is at least one.
    fn grid(&self) -> Result<Vec<Vec<Setting>>, Failure> {
        if self.settings.iter().any(|it| it.key == "runs") {
            return Err(Failure::usage(
                "--set runs: all points have the same runs, so use --reps",
            ));
        }
        let axes: Result<Vec<Axis>, _> = self.settings.iter().map(Axis::of).collect();
        axes.and_then(|axes| Axis::points(&axes))
            .map_err(|error| Failure::usage(format!("--set {error}")))
    }

    /// Refuses to weigh a figure that no point models. Basic columns are always accepted.
    fn check_modelled(&self, topic: Topic, modelled: &[&Column]) -> Result<(), Failure> {
        let basic: Vec<_> = basic_columns(topic).iter().collect();
        for name in self.contained.iter().chain(&self.wrongful) {
            if !includes(&basic, name) {
                require(modelled, name)?;
            }
        }
        Ok(())
    }
}

impl From<SweepError> for Stopped {
    fn from(error: SweepError) -> Self {
        match error {
            SweepError::File(error) => Self(error.into()),
            SweepError::Run { .. } => Self(Failure::bad_input(error.to_string()).into()),
        }
    }
}
