//! `interlock sim sweep`: a scenario over a grid of settings.

mod notes;

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::Args;
use interlock_sim::cascade::output::{Row, read_rows, write_rows};
use interlock_sim::cascade::scenario::Setting;
use interlock_sim::cascade::sweep::Axis;
use interlock_sim::cascade::{
    Column, Logged, Point, Runs, Scenario, SweepError, Topic, all_columns, best,
    columns as basic_columns, points, row_columns, run_sweep,
};
use serde::Serialize;

use super::columns::{TradeOff, column_name, includes, require};
use super::directory::{ROWS, begin_rows, check_unused, parquet};
use super::manifest::{Make, Manifest};
use super::policy::{OWN, Replacement};
use super::run::{Stopped, progress};
use super::source::{RunArgs, Source};
use super::summary::number;
use crate::exit::{Exit, Failure, say};
use crate::output::Output;
use crate::screen;
use crate::table::Table;

/// Run a scenario at every point of a grid of settings.
///
/// Each --set gives a key and its values: a list (1,2,3) or an inclusive range FROM:TO:STEP.
/// Corresponding runs at all points use the same borrowers and random draws. Rows are written
/// incrementally, so an interrupted sweep resumes when restarted with the same arguments.
/// --frontier shows the Pareto-optimal points: those where no other point contains more risk at the
/// same or lower cost.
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
    /// The benefit, whose mean is maximised: any figure in docs/reference/figures.md. Default: the
    /// share of losses prevented.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    contained: Option<String>,
    /// The cost, whose mean is minimised: any figure in docs/reference/figures.md, which also lists
    /// the default for each kind of scenario.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    wrongful: Option<String>,
}

#[derive(Debug, Serialize)]
struct PointReport<'a> {
    set: Vec<String>,
    runs: usize,
    contained: Option<f64>,
    wrongful: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    best: Option<bool>,
    contained_column: &'a str,
    wrongful_column: &'a str,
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
            for column in all_columns(first.topic()) {
                if column.is_modelled(&scenario) && !modelled.contains(&column) {
                    modelled.push(column);
                }
            }
        }
        let keys: Vec<&str> = self.settings.iter().map(|it| it.key.as_str()).collect();
        let (seed, reps) = (self.args.seed, self.args.reps(&first));
        let mut manifest = Manifest::here(Make::of(&plain, &self.settings, seed, reps));
        let mut rows = earlier_rows(&self.out, &manifest.make)?;
        let default = TradeOff::of(&first, &modelled);
        self.check_modelled(first.topic(), &modelled)?;
        let (weighed, columns) = self.figures(&first, &default, rows.first())?;
        let is_basic = columns.iter().copied().eq(basic_columns(first.topic()));
        manifest.trade_off = (!is_basic).then(|| weighed.clone());
        if rows.is_empty() {
            begin_rows(&self.out, &columns, &keys)?.flush()?;
        }
        if rows.is_empty() || manifest.trade_off.is_some() {
            manifest.write(&self.out)?;
        }
        let total = grid.len() * reps as usize;
        let path = self.out.join(ROWS);
        let mut file = OpenOptions::new()
            .append(true)
            .open(&path)
            .with_context(|| format!("cannot open {}", path.display()))?;
        let bar = progress(total as u64, rows.len() as u64, "runs");
        let runs = Runs { seed, reps, jobs: self.args.jobs(), logged: Logged::None };
        let done = rows.len();
        run_sweep(&grid, &columns, &runs, done, read, |row| {
            let mut line = Vec::new();
            write_rows(std::slice::from_ref(&row), &mut line).map_err(anyhow::Error::from)?;
            file.write_all(&line).map_err(anyhow::Error::from)?;
            rows.push(row);
            bar.inc(1);
            Ok::<_, Stopped>(())
        })
        .map_err(|Stopped(error)| error)?;
        bar.finish_and_clear();
        parquet(&self.out, &keys, &rows)?;
        let points = points(&rows);
        self.report(output, &points, &weighed)?;
        if screen::is_for_people() || (first.effects.is_some() && !output.is_json()) {
            self.notes(&points, &weighed).iter().try_for_each(|note| output.line(note))?;
        }
        Ok(Exit::Done)
    }

    /// Every combination of the settings' values; there is at least one.
    fn grid(&self) -> Result<Vec<Vec<Setting>>, Failure> {
        if self.settings.iter().any(|it| it.key == "runs") {
            return Err(Failure::usage("--set runs: all points have the same runs, so use --reps"));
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

    /// The figures to weigh, and the columns to write. A resumed sweep keeps those of its `earlier` rows.
    fn figures(
        &self,
        scenario: &Scenario,
        default: &TradeOff,
        earlier: Option<&Row>,
    ) -> Result<(TradeOff, Vec<&'static Column>), Failure> {
        let chosen =
            |it: &TradeOff| it.overridden(self.contained.as_deref(), self.wrongful.as_deref());
        let weighed = chosen(default);
        let Some(Row { columns, .. }) = earlier else {
            let mut columns = row_columns(scenario);
            if weighed.check(&columns).is_err() {
                columns = all_columns(scenario.topic()).collect();
            }
            return Ok((weighed, columns));
        };
        if weighed.check(columns).is_ok() {
            return Ok((weighed, columns.clone()));
        }
        let lacking = format!(
            "{} has only the basic columns; to weigh {} against {}, use a new --out",
            self.out.display(),
            weighed.contained,
            weighed.wrongful
        );
        let basic = chosen(&TradeOff::basic(scenario.topic()));
        if basic.check(columns).is_err() {
            return Err(Failure::usage(lacking));
        }
        say(&format!("interlock: {lacking}"));
        Ok((basic, columns.clone()))
    }

    fn notes(&self, points: &[Point], TradeOff { contained, wrongful }: &TradeOff) -> Vec<String> {
        let mut lines = Vec::new();
        lines.extend(notes::uncertainty(points, contained));
        lines.extend(notes::uncertainty(points, wrongful));
        if self.frontier {
            lines.extend(notes::other_costs(points, &best(points, contained, wrongful)));
        }
        lines
    }

    fn report(
        &self,
        output: &mut Output,
        points: &[Point],
        TradeOff { contained, wrongful }: &TradeOff,
    ) -> anyhow::Result<()> {
        let best = best(points, contained, wrongful);
        let mean = |point: &Point, name: &str| Some(point.summary(name)?.mean.value);
        let mut table = Table::new(&["point", "runs", "contained", "wrongful", "best"]).right(&[
            "runs",
            "contained",
            "wrongful",
        ]);
        for (index, point) in points.iter().enumerate() {
            let report = PointReport {
                set: point.settings.iter().map(ToString::to_string).collect(),
                runs: point.runs,
                contained: mean(point, contained),
                wrongful: mean(point, wrongful),
                best: self.frontier.then(|| best.contains(&index)),
                contained_column: contained,
                wrongful_column: wrongful,
            };
            if output.is_json() {
                output.json(&report)?;
                continue;
            }
            let cell = |value: Option<f64>| value.map_or("-".to_owned(), number);
            let mark = if report.best == Some(true) { "best" } else { "" };
            table.row([
                report.set.join(" "),
                report.runs.to_string(),
                cell(report.contained),
                cell(report.wrongful),
                mark.to_owned(),
            ]);
        }
        if !output.is_json() {
            output.line(&table)?;
            output
                .line(format!("(contained: {contained}, wrongful: {wrongful}; means over runs)"))?;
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

/// The rows of an interrupted sweep with the same inputs, if the directory has one.
fn earlier_rows(out: &Path, make: &Make) -> anyhow::Result<Vec<Row>> {
    let Some(earlier) = Manifest::read(out)? else {
        check_unused(out)?;
        return Ok(Vec::new());
    };
    if earlier.make != *make {
        return Err(Failure::bad_input(format!(
            "{}: expected results of the same scenario, settings, seed and runs, to go on with; \
             for another policy or other inputs, use a new --out",
            out.display()
        ))
        .into());
    }
    let path = out.join(ROWS);
    let text = fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
    // A row that was being written when the sweep was stopped is written again.
    let Some(end) = text.iter().rposition(|byte| *byte == b'\n') else { return Ok(Vec::new()) };
    OpenOptions::new().write(true).open(&path)?.set_len(end as u64 + 1)?;
    read_rows(&text[..=end]).with_context(|| format!("{}: cannot go on", path.display()))
}
