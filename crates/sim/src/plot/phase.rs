//! Phase diagrams: how one column depends on one or two settings.

use itertools::Itertools as _;
use plotters::prelude::{BLACK, Color, PathElement, Rectangle, Text, WHITE};
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::frame::{Frame, Look, XLabel, curve_on};
use super::{PlotError, SIZE, bottom, font, sheet, short, unit};
use crate::cascade::Point;

/// The most values of a setting that a diagram shows.
const MOST_VALUES: usize = 40;
/// The darkest cell's share of black: numbers in it are written in white.
const DARKEST: f64 = 0.75;
/// From this share of the greatest value on a cell is dark.
const DARK: f64 = 0.6;

/// A setting that varies.
struct Axis<'a> {
    key: &'a str,
    values: Vec<&'a str>,
}

/// Draws the mean of a column over the values of one or two settings. With one it is a curve with its
/// confidence interval, with two a field of cells, each with its number.
///
/// # Errors
/// [`PlotError`], also where not one or two settings take more than one value.
pub fn phase(points: &[Point], column: &str) -> Result<String, PlotError> {
    let settings = points.iter().take(1).flat_map(|point| &point.settings);
    let axes = settings
        .map(|setting| Axis::of(points, &setting.key))
        .filter(|axis| axis.values.len() > 1)
        .collect_vec();
    if axes.iter().any(|axis| axis.values.len() > MOST_VALUES) {
        return Err(PlotError::Nothing(format!(
            "expected at most {MOST_VALUES} values of a setting"
        )));
    }
    match axes.as_slice() {
        [axis] => curve(points, column, axis),
        [down, across] => field(points, column, down, across),
        _ => Err(PlotError::Nothing(format!(
            "a phase diagram needs one or two settings with several values, there are {}",
            axes.len()
        ))),
    }
}

impl<'a> Axis<'a> {
    fn of(points: &'a [Point], key: &'a str) -> Self {
        let values = points.iter().filter_map(|point| point.setting(key));
        Self {
            key,
            values: values.unique().collect(),
        }
    }

    fn place(&self, point: &Point) -> Option<usize> {
        let value = point.setting(self.key)?;
        self.values.iter().position(|it| *it == value)
    }
}

fn curve(points: &[Point], column: &str, axis: &Axis<'_>) -> Result<String, PlotError> {
    let found: Vec<_> = points
        .iter()
        .filter_map(|point| Some((axis.place(point)? as f64, point.summary(column)?.mean)))
        .collect();
    if found.is_empty() {
        return Err(PlotError::Nothing(format!(
            "no run has a value of {column}"
        )));
    }

    let top = found.iter().map(|(_, mean)| mean.high).fold(1e-9, f64::max) * 1.1;
    let bottom = bottom(column, found.iter().map(|(_, mean)| mean));
    let last = (axis.values.len() - 1) as f64;
    let names: Vec<(f64, String)> = axis
        .values
        .iter()
        .enumerate()
        .map(|(index, name)| (index as f64, (*name).to_owned()))
        .collect();

    sheet(|sheet| {
        let frame = Frame {
            caption: &format!("{column} by {}", axis.key),
            x: (-0.3, last + 0.3),
            y: (bottom, top),
            x_desc: axis.key,
            y_desc: &format!("{column} ({}, mean and 95 % interval)", unit(column)),
            x_label: XLabel::Words(&names),
            y_label: &short,
        };
        let mut chart = frame.chart(sheet)?;

        let bars = found.iter().map(|(x, mean)| {
            PathElement::new(
                vec![(*x, mean.low.max(bottom)), (*x, mean.high)],
                BLACK.mix(0.5),
            )
        });
        chart.draw_series(bars)?;
        let curve: Vec<(f64, f64)> = found.iter().map(|(x, mean)| (*x, mean.value)).collect();
        curve_on(&mut chart, &curve, Look::SolidRound)
    })
}

fn field(
    points: &[Point],
    column: &str,
    down: &Axis<'_>,
    across: &Axis<'_>,
) -> Result<String, PlotError> {
    let found: Vec<(usize, usize, f64)> = points
        .iter()
        .filter_map(|point| {
            let value = point.mean(column)?;
            Some((down.place(point)?, across.place(point)?, value))
        })
        .collect();
    if found.is_empty() {
        return Err(PlotError::Nothing(format!(
            "no run has a value of {column}"
        )));
    }

    let most = found.iter().map(|(.., value)| *value).fold(1e-9, f64::max);
    let least = found.iter().map(|(.., value)| *value).fold(0.0, f64::min);
    let left = 170;
    let top = 60;
    let right = pixels(SIZE.0) - 30;
    let bottom = pixels(SIZE.1) - 80;

    let xs = edges(left, right, across.values.len());
    let ys = edges(top, bottom, down.values.len());
    let between = |edges: &[i32], index: usize| i32::midpoint(edges[index], edges[index + 1]);
    let middle = Pos::new(HPos::Center, VPos::Center);

    sheet(|sheet| {
        let caption = format!("{column} ({}, mean): darker is more", unit(column));
        sheet.draw(&Text::new(caption, (left, 20), font(22)))?;

        for &(row, at, value) in &found {
            let corners = [(xs[at], ys[row]), (xs[at + 1], ys[row + 1])];
            let share = (value - least) / (most - least);
            sheet.draw(&Rectangle::new(
                corners,
                BLACK.mix(share * DARKEST).filled(),
            ))?;
            sheet.draw(&Rectangle::new(corners, BLACK.stroke_width(1)))?;
            let ink = if share > DARK { WHITE } else { BLACK };
            let style = font(15).color(&ink).pos(middle);
            let center = (between(&xs, at), between(&ys, row));
            sheet.draw(&Text::new(short(value), center, style))?;
        }

        for (row, value) in down.values.iter().enumerate() {
            let y = between(&ys, row);
            let style = font(15)
                .color(&BLACK)
                .pos(Pos::new(HPos::Right, VPos::Center));
            sheet.draw(&Text::new((*value).to_owned(), (left - 8, y), style))?;
        }
        for (at, value) in across.values.iter().enumerate() {
            let x = between(&xs, at);
            let style = font(15).color(&BLACK).pos(middle);
            sheet.draw(&Text::new((*value).to_owned(), (x, bottom + 16), style))?;
        }

        sheet.draw(&Text::new(
            format!("down: {}", down.key),
            (left, bottom + 34),
            font(15),
        ))?;
        sheet.draw(&Text::new(
            format!("across: {}", across.key),
            (left, bottom + 54),
            font(15),
        ))?;
        Ok(())
    })
}

fn pixels(size: u32) -> i32 {
    i32::try_from(size).unwrap_or(i32::MAX)
}

/// Where each of `count` equal cells begins, and where the last one ends, in pixels.
#[allow(clippy::cast_possible_truncation)]
fn edges(from: i32, to: i32, count: usize) -> Vec<i32> {
    let shares = (0..=count).map(|index| index as f64 / count as f64);
    shares
        .map(|share| from + (f64::from(to - from) * share).round() as i32)
        .collect()
}
