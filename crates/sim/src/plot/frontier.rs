//! The frontier: what containment costs in wrongful locks, policy by policy.

use itertools::Itertools as _;
use plotters::prelude::{BLACK, Circle, Color, DashedLineSeries, PathElement, Text};

use super::frame::{Frame, XLabel, above_legend};
use super::{Drawn, PlotError, Sheet, bottom, font, sheet, short, unit};
use crate::cascade::{Point, best};

/// The most points that are named below the picture.
const MOST_NAMED: usize = 16;
/// Points that are no further apart than this have one mark, in pixels.
const NEAR: i32 = 14;
/// How high a line of names is, in pixels.
const NAME_LINE: i32 = 18;

/// Draws containment against wrongful locks: each point with its confidence intervals and its number,
/// the best ones filled and joined by a line.
///
/// # Errors
/// [`PlotError`].
pub fn frontier(points: &[Point], contained: &str, wrongful: &str) -> Result<String, PlotError> {
    let places: Vec<_> = points
        .iter()
        .enumerate()
        .filter_map(|(index, point)| {
            Some((
                index,
                point.summary(wrongful)?.mean,
                point.summary(contained)?.mean,
            ))
        })
        .collect();
    if places.is_empty() {
        return Err(PlotError::Nothing(format!(
            "expected points with both {contained} and {wrongful}, found none"
        )));
    }

    let most = |values: &mut dyn Iterator<Item = f64>| values.fold(0.0, f64::max).max(1e-9) * 1.1;
    let x = most(&mut places.iter().map(|(_, x, _)| x.high));
    let y = most(&mut places.iter().map(|(_, _, y)| y.high));
    let bottom = bottom(contained, places.iter().map(|(_, _, y)| y));
    let best = best(points, contained, wrongful);

    sheet(|sheet| {
        let named = points.len().min(MOST_NAMED);
        let (upper, lower) = sheet.split_vertically(above_legend(named.div_ceil(2)));
        let frame = Frame {
            caption: "What containment costs",
            x: (0.0, x),
            y: (bottom, y),
            x_desc: &format!("{wrongful} ({}, mean)", unit(wrongful)),
            y_desc: &format!("{contained} ({}, mean)", unit(contained)),
            x_label: XLabel::Numbers(&short),
            y_label: &short,
        };
        let mut chart = frame.chart(&upper)?;

        let line = places
            .iter()
            .filter(|(index, ..)| best.contains(index))
            .map(|(_, x, y)| (x.value, y.value))
            .sorted_unstable_by(|one, other| one.0.total_cmp(&other.0));
        chart.draw_series(DashedLineSeries::new(line, 6, 4, BLACK.stroke_width(1)))?;

        for (index, x, y) in &places {
            let bars = [
                vec![(x.low.max(0.0), y.value), (x.high, y.value)],
                vec![(x.value, y.low.max(bottom)), (x.value, y.high)],
            ];
            chart.draw_series(bars.map(|bar| PathElement::new(bar, BLACK.mix(0.4))))?;
            let style = if best.contains(index) {
                BLACK.filled()
            } else {
                BLACK.stroke_width(1)
            };
            chart.draw_series([Circle::new((x.value, y.value), 5, style)])?;
        }

        let spots = places
            .iter()
            .map(|(index, x, y)| (*index, chart.backend_coord(&(x.value, y.value))));
        for ((x, y), names) in marks(spots) {
            // Below and to the right: the best points' line runs up from left to right.
            upper.draw(&Text::new(names, (x + 9, y + 5), font(14)))?;
        }
        names(&lower, points, &best)
    })
}

/// Where numbers stand, in pixels, and which: points that lie close together share a mark.
fn marks(spots: impl Iterator<Item = (usize, (i32, i32))>) -> Vec<((i32, i32), String)> {
    let mut marks: Vec<((i32, i32), String)> = Vec::new();
    for (index, at) in spots {
        let number = (index + 1).to_string();
        let near = |mark: &&mut ((i32, i32), String)| {
            (mark.0.0 - at.0).abs() < NEAR && (mark.0.1 - at.1).abs() < NEAR
        };
        match marks.iter_mut().find(near) {
            Some((_, names)) => {
                names.push_str(", ");
                names.push_str(&number);
            }
            None => marks.push((at, number)),
        }
    }
    marks
}

/// Writes which number is which point.
fn names(sheet: &Sheet<'_>, points: &[Point], best: &[usize]) -> Drawn<()> {
    let differs = |key: &str| !points.iter().map(|it| it.setting(key)).all_equal();
    for (index, point) in points.iter().enumerate().take(MOST_NAMED) {
        let row = i32::try_from(index / 2)?;
        let column = i32::try_from(index % 2)?;
        let mark = if best.contains(&index) { " (best)" } else { "" };
        let more = if index + 1 == MOST_NAMED && points.len() > MOST_NAMED {
            format!(" ... and {} more", points.len() - MOST_NAMED)
        } else {
            String::new()
        };
        let text = format!("{}  {}{mark}{more}", index + 1, point.label(differs));
        let at = (60 + column * 440, row * NAME_LINE + 4);
        sheet.draw(&Text::new(text, at, font(14)))?;
    }
    Ok(())
}
