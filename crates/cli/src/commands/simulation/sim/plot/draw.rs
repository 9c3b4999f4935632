//! Draws the plots of a directory of results.

use std::fmt;
use std::fs::{self, DirEntry, File};
use std::io::{BufReader, ErrorKind};
use std::path::Path;

use anyhow::{Context as _, Result};
use interlock_admin::exit::{Exit, Failure};
use interlock_sim::cascade::output::{Row, read_rows};
use interlock_sim::cascade::{Point, Topic, points};
use interlock_sim::plot::{PlotError, frontier, lags, locks_over_time, money_lent, phase};
use itertools::Itertools as _;
use serde::Serialize;

use super::Plot;
use crate::commands::simulation::sim::columns::{TradeOff, require};
use crate::commands::simulation::sim::directory::{DAILY, LAGS, LENT, ROWS, SHARING};
use crate::commands::simulation::sim::manifest::Manifest;
use crate::output::Output;

fn read_series(path: &Path) -> Result<String> {
    match interlock_files::read_to_string_within(path, interlock_tables::MAX_BYTES) {
        Err(error)
            if matches!(
                error.kind(),
                ErrorKind::InvalidData | ErrorKind::FileTooLarge
            ) =>
        {
            Err(Failure::bad_input(format!("{}: {error}", path.display())).into())
        }
        text => text.with_context(|| format!("cannot read {}", path.display())),
    }
}

/// What was drawn.
#[derive(Debug, Default, Serialize)]
struct Drawn {
    written: Vec<String>,
    left_out: Vec<String>,
}

impl fmt::Display for Drawn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let written = self.written.iter().map(|path| format!("wrote {path}"));
        let left_out = self.left_out.iter().map(|why| format!("left out {why}"));
        f.write_str(&written.chain(left_out).join("\n"))
    }
}

impl Plot {
    pub(in super::super) fn run(self, output: &mut Output) -> Result<Exit> {
        let mut drawn = Drawn::default();
        let rows = self.rows(ROWS)?;
        let points = points(&rows);
        let mut series =
            |data: &str, picture: &str, draw: &dyn Fn(&str) -> Result<String, PlotError>| {
                let path = self.directory.join(data);
                if path.exists() {
                    self.picture(picture, draw(&read_series(&path)?), &mut drawn)?;
                }
                anyhow::Ok(())
            };
        series(DAILY, "locks-over-time.svg", &locks_over_time)?;
        series(LAGS, "lags.svg", &lags)?;
        series(LENT, "money-lent.svg", &|text| money_lent(text, &points))?;

        if points.len() > 1 {
            self.sweep(rows[0].topic, points, &mut drawn)?;
        }
        output.result(&drawn)?;
        Ok(Exit::Done)
    }

    fn rows(&self, name: &str) -> Result<Vec<Row>, Failure> {
        let rows = self.directory.join(name);
        let file = File::open(&rows).map_err(|error| {
            let hint = "a comparison of policies has its results in subdirectories, so name one";
            let has_parts = |entry: DirEntry| entry.path().join(ROWS).exists();
            let is_comparison = self
                .directory
                .read_dir()
                .is_ok_and(|it| it.flatten().any(has_parts));
            let why = if is_comparison {
                hint.to_owned()
            } else {
                error.to_string()
            };
            Failure::bad_input(format!("cannot read {}: {why}", rows.display()))
        })?;
        read_rows(BufReader::new(file))
            .map_err(|error| Failure::bad_input(format!("{}: {error}", rows.display())))
    }

    fn sweep(&self, topic: Topic, mut grid: Vec<Point>, drawn: &mut Drawn) -> Result<()> {
        let stored = Manifest::read(&self.directory)?.and_then(|it| it.trade_off);
        // Sweeps of 0.6.0 and earlier may have stored none.
        let default = stored.unwrap_or_else(|| TradeOff::basic(topic));
        let column = self.column.as_deref().unwrap_or(&default.wrongful);
        let weighed = default.overridden(self.contained.as_deref(), self.wrongful.as_deref());
        let check = |grid: &[Point]| {
            grid.iter().try_for_each(|it| {
                require(&it.columns, column)?;
                weighed.check(&it.columns)
            })
        };
        if check(&grid).is_err() && self.directory.join(SHARING).exists() {
            grid = points(&self.rows(SHARING)?);
        }
        check(&grid)?;
        self.picture("phase.svg", phase(&grid, column), drawn)?;
        let svg = frontier(&grid, &weighed.contained, &weighed.wrongful);
        self.picture("frontier.svg", svg, drawn)
    }

    fn picture(&self, name: &str, svg: Result<String, PlotError>, drawn: &mut Drawn) -> Result<()> {
        let path: &Path = &self.directory.join(name);
        match svg {
            Ok(svg) => {
                fs::write(path, svg).with_context(|| format!("cannot write {}", path.display()))?;
                drawn.written.push(path.display().to_string());
            }
            Err(PlotError::Nothing(why)) => drawn.left_out.push(format!("{name}: {why}")),
            Err(error) => return Err(Failure::bad_input(format!("{name}: {error}")).into()),
        }
        Ok(())
    }
}
