//! How costs grow, on logarithmic scales.

use interlock_sim::plot::frame::{Frame, Look, XLabel, above_legend, curve_on, legend};
use interlock_sim::plot::{PlotError, sheet};

/// What grows, and what something costs then.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Growing {
    /// What there is more of.
    pub what: &'static str,
    /// How many there are, and the cost in microseconds; both above 0.
    pub costs: Vec<(f64, f64)>,
}

/// The costs of up to three things that grow, as curves over how many there are.
///
/// # Errors
/// [`PlotError`]: there must be some cost.
pub(crate) fn growth(curves: &[Growing]) -> Result<String, PlotError> {
    let all: Vec<(f64, f64)> = curves
        .iter()
        .flat_map(|curve| curve.costs.clone())
        .collect();
    if all.is_empty() {
        return Err(PlotError::Nothing("expected at least one cost".to_owned()));
    }

    let most = |which: fn(&(f64, f64)) -> f64| all.iter().map(which).fold(1.0, f64::max).log10();
    let x = most(|at| at.0);
    let y = most(|at| at.1);
    let powers = (0..=12_u8)
        .map(f64::from)
        .filter(|power| *power <= x.ceil());
    let words: Vec<(f64, String)> = powers.map(|power| (power, count(power))).collect();

    sheet(|sheet| {
        let (upper, lower) = sheet.split_vertically(above_legend(curves.len()));
        let frame = Frame {
            caption: "What taking in a flag costs",
            x: (0.0, x * 1.04),
            y: (0.0, y.ceil().max(1.0)),
            x_desc: "how many there are",
            y_desc: "microseconds a flag",
            x_label: XLabel::Words(&words),
            y_label: &|power| {
                if power.fract().abs() < 1e-9 {
                    count(power)
                } else {
                    String::new()
                }
            },
        };
        let mut chart = frame.chart(&upper)?;

        let looks = [Look::SolidRound, Look::DashedCross, Look::DottedTriangle];
        for (row, (curve, look)) in (0..).zip(curves.iter().zip(looks)) {
            let costs: Vec<_> = curve
                .costs
                .iter()
                .map(|(x, y)| (x.log10(), y.log10()))
                .collect();
            curve_on(&mut chart, &costs, look)?;
            legend(&lower, row, curve.what, look)?;
        }
        Ok(())
    })
}

/// A power of ten, as people read it.
fn count(power: f64) -> String {
    let count = 10_f64.powf(power).round();
    match count {
        big if big >= 1e6 => format!("{} M", big / 1e6),
        some if some >= 1e3 => format!("{} k", some / 1e3),
        few => format!("{few}"),
    }
}
