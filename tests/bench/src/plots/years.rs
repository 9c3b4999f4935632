//! Quantities over years, each in a chart of its own.

use interlock_sim::plot::frame::{Frame, Look, XLabel, curve_on};
use interlock_sim::plot::{PlotError, sheet_of, short};

/// The size of one chart in pixels.
const CHART: (u32, u32) = (460, 380);
/// How many charts are in a row.
const COLUMNS: usize = 3;

/// One quantity over time.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Series {
    /// What it is.
    pub name: &'static str,
    /// The unit of its values.
    pub unit: &'static str,
    /// Years, and the value then.
    pub points: Vec<(f64, f64)>,
}

/// Draws each series on a scale from zero, so that a flat curve looks flat.
///
/// # Errors
/// [`PlotError`]: there must be some series.
pub(crate) fn over_years(all: &[Series]) -> Result<String, PlotError> {
    if all.is_empty() {
        return Err(PlotError::Nothing(
            "expected at least one series".to_owned(),
        ));
    }
    let rows = all.len().div_ceil(COLUMNS);
    let pixels = |charts: usize, each: u32| u32::try_from(charts).unwrap_or(1) * each;
    sheet_of((pixels(COLUMNS, CHART.0), pixels(rows, CHART.1)), |sheet| {
        for (area, series) in sheet.split_evenly((rows, COLUMNS)).iter().zip(all) {
            let most =
                |of: fn(&(f64, f64)) -> f64| series.points.iter().map(of).fold(1e-9, f64::max);
            let frame = Frame {
                caption: series.name,
                x: (0.0, most(|point| point.0)),
                y: (0.0, most(|point| point.1) * 1.15),
                x_desc: "years",
                y_desc: series.unit,
                x_label: XLabel::Numbers(&|x| {
                    if x.fract() == 0.0 {
                        short(x)
                    } else {
                        String::new()
                    }
                }),
                y_label: &short,
            };
            curve_on(&mut frame.chart(area)?, &series.points, Look::SolidRound)?;
        }
        Ok(())
    })
}
