//! What runs came to, as SVG: readable without colour, by kinds of lines and marks and by labels.
#![allow(clippy::float_arithmetic, clippy::cast_precision_loss)]

mod curves;
pub mod frame;
mod frontier;
mod lent;
mod phase;

pub use curves::{lags, locks_over_time};
pub use frontier::frontier;
pub use lent::money_lent;
pub use phase::phase;

use itertools::Itertools as _;
use plotters::coord::Shift;
use plotters::drawing::DrawingArea;
use plotters::prelude::{FontDesc, IntoDrawingArea, IntoFont, SVGBackend, WHITE};

use crate::cascade::{Estimate, NET, column};

/// Why there is no picture.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlotError {
    /// There is nothing to draw.
    #[error("{0}")]
    Nothing(String),
    /// A file is not what it should be.
    #[error("line {line}: expected {expected}")]
    Line {
        /// The line, from 1.
        line: usize,
        /// What would have been right.
        expected: &'static str,
    },
    /// The drawing failed.
    #[error("cannot draw: {0}")]
    Drawing(String),
}

/// Width and height in pixels.
const SIZE: (u32, u32) = (960, 600);

/// An area to draw on.
pub type Sheet<'a> = DrawingArea<SVGBackend<'a>, Shift>;
/// The result of drawing.
pub type Drawn<T> = Result<T, Box<dyn std::error::Error>>;

/// Draws on a sheet and gives the SVG.
///
/// # Errors
/// [`PlotError::Drawing`].
pub fn sheet(draw: impl FnOnce(&Sheet<'_>) -> Drawn<()>) -> Result<String, PlotError> {
    sheet_of(SIZE, draw)
}

/// The same on a sheet of another size.
///
/// # Errors
/// [`PlotError::Drawing`].
pub fn sheet_of(
    size: (u32, u32),
    draw: impl FnOnce(&Sheet<'_>) -> Drawn<()>,
) -> Result<String, PlotError> {
    let mut svg = String::new();
    let render = |svg| -> Drawn<()> {
        let sheet = SVGBackend::with_string(svg, size).into_drawing_area();
        sheet.fill(&WHITE)?;
        draw(&sheet)?;
        Ok(sheet.present()?)
    };
    render(&mut svg).map_err(|error| PlotError::Drawing(error.to_string()))?;
    Ok(svg)
}

/// The font of everything, in this size.
fn font(size: i32) -> FontDesc<'static> {
    ("sans-serif", size).into_font()
}

/// A number as it is read best: without needless decimals.
pub fn short(number: f64) -> String {
    let size = number.abs();
    if size >= 100_000.0 {
        format!("{number:.1e}")
    } else if size >= 100.0 || number.fract() == 0.0 {
        format!("{number:.0}")
    } else if size >= 1.0 {
        format!("{number:.1}")
    } else {
        format!("{number:.3}")
    }
}

/// Where the axis of a column's means begins: at 0, unless it is the net and an interval reaches below that.
fn bottom<'a>(column: &str, means: impl Iterator<Item = &'a Estimate>) -> f64 {
    if column != NET {
        return 0.0;
    }
    means.map(|it| it.low).fold(0.0, f64::min) * 1.1
}

/// The unit of a column.
fn unit(name: &str) -> &'static str {
    column(name).map_or("", |column| column.unit)
}

/// What `parse` makes of each line of a CSV file without quotes, after its header, which is `expected`.
fn records<'a, T, const N: usize>(
    text: &'a str,
    expected: &'static str,
    parse: impl Fn([&'a str; N]) -> Option<T>,
) -> Result<Vec<T>, PlotError> {
    let lines = text.lines().zip(1..).skip(1);
    lines
        .filter(|(text, _)| !text.is_empty())
        .map(|(text, line)| {
            let record = text.split(',').collect_array().and_then(&parse);
            record.ok_or(PlotError::Line { line, expected })
        })
        .collect()
}
