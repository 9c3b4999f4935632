//! Curves: locks over time, and the distribution of lags.

use std::collections::BTreeMap;

use itertools::Itertools as _;

use super::frame::{Frame, Look, XLabel, above_legend, curve_on, legend, thin_on};
use super::{PlotError, records, sheet, short};
use crate::cascade::output::{DAILY_HEADER, LAGS_HEADER};
use crate::cascade::{QUANTILES, quantile};

/// Where the scale of lags begins, in seconds.
const FIRST_SECONDS: f64 = 1.0;
/// What stands below that scale: seconds, and how they are read.
const DURATIONS: [(f64, &str); 10] = [
    (1.0, "1 s"),
    (10.0, "10 s"),
    (60.0, "1 min"),
    (600.0, "10 min"),
    (3_600.0, "1 h"),
    (21_600.0, "6 h"),
    (86_400.0, "1 d"),
    (604_800.0, "7 d"),
    (2_592_000.0, "30 d"),
    (15_552_000.0, "180 d"),
];

/// Locks in force at the end of each day, deserved and not: the median over runs, and the 5 % and 95 %
/// quantiles as thin lines. `daily` is `daily.csv`.
///
/// # Errors
/// [`PlotError`].
pub fn locks_over_time(daily: &str) -> Result<String, PlotError> {
    let rows = records(daily, DAILY_HEADER, |[_, day, deserved, undeserved]| {
        Some((
            day.parse().ok()?,
            [deserved.parse().ok()?, undeserved.parse().ok()?],
        ))
    })?;
    // The deserved and the undeserved locks of each day, run by run.
    let mut days: BTreeMap<u64, Vec<[f64; 2]>> = BTreeMap::new();
    for (day, locks) in rows {
        days.entry(day).or_default().push(locks);
    }
    if days.is_empty() {
        return Err(PlotError::Nothing(
            "daily.csv: expected at least one day".to_owned(),
        ));
    }

    let curve = |which: usize, q: f64| -> Vec<(f64, f64)> {
        days.iter()
            .map(|(day, runs)| {
                let locks = runs.iter().map(|run| run[which]);
                let sorted = locks.sorted_by(f64::total_cmp).collect_vec();
                (*day as f64, quantile(&sorted, q).unwrap_or(0.0))
            })
            .collect()
    };
    let [deserved, undeserved] = [0, 1].map(|which| QUANTILES.map(|q| curve(which, q)));
    let top = deserved
        .iter()
        .chain(&undeserved)
        .flatten()
        .map(|(_, y)| *y)
        .fold(1.0, f64::max);
    let last = days.keys().next_back().copied().unwrap_or(1) as f64;

    sheet(|sheet| {
        let (upper, lower) = sheet.split_vertically(above_legend(2));
        let frame = Frame {
            caption: "Locks in force, platform by platform",
            x: (0.0, last),
            y: (0.0, top * 1.08),
            x_desc: "day",
            y_desc: "locks in force at the end of the day",
            x_label: XLabel::Numbers(&short),
            y_label: &short,
        };
        let mut chart = frame.chart(&upper)?;

        let kinds = [
            (
                &deserved,
                "deserved (median of runs; thin: 5 % and 95 %)",
                Look::SolidRound,
            ),
            (&undeserved, "undeserved (the same)", Look::DashedCross),
        ];
        for (row, (curves, label, look)) in (0..).zip(kinds) {
            for thin in [&curves[0], &curves[2]] {
                thin_on(&mut chart, thin, look)?;
            }
            curve_on(&mut chart, &curves[1], look)?;
            legend(&lower, row, label, look)?;
        }
        Ok(())
    })
}

/// The distribution of lags: which share of them was over after how long. `lags` is `lags.csv`.
///
/// # Errors
/// [`PlotError`].
pub fn lags(lags: &str) -> Result<String, PlotError> {
    let rows = records(lags, LAGS_HEADER, |[_, kind, lag]| {
        Some((kind, lag.parse().ok()?))
    })?;
    let mut kinds: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for (kind, lag) in rows {
        kinds.entry(kind).or_default().push(lag);
    }
    if kinds.is_empty() {
        return Err(PlotError::Nothing(
            "lags.csv: no lock became collective, and none opened after a withdrawal".to_owned(),
        ));
    }

    let most = kinds
        .values()
        .flatten()
        .fold(FIRST_SECONDS * 10.0, |most: f64, lag| most.max(*lag));
    let words = DURATIONS.map(|(seconds, word): (f64, &str)| (seconds.log10(), word.to_owned()));
    let least = FIRST_SECONDS.log10();

    sheet(|sheet| {
        let (upper, lower) = sheet.split_vertically(above_legend(kinds.len()));
        let frame = Frame {
            caption: "How long it took",
            x: (least, (most * 1.5).log10()),
            y: (0.0, 1.03),
            x_desc: "what was over within a second stands at the left",
            y_desc: "share that was over by then",
            x_label: XLabel::Words(&words),
            y_label: &|y| format!("{y:.1}"),
        };
        let mut chart = frame.chart(&upper)?;

        for (row, (kind, mut lags)) in (0..).zip(kinds) {
            lags.sort_unstable_by(f64::total_cmp);
            let (label, look) = match kind {
                "collective_true" => ("first flag to collective lock, deserved", Look::SolidRound),
                "collective_wrongful" => (
                    "first flag to collective lock, undeserved",
                    Look::DashedCross,
                ),
                _ => ("last mistake taken back to all open", Look::DottedTriangle),
            };
            let count = lags.len() as f64;
            let steps = lags.iter().enumerate().flat_map(|(index, seconds)| {
                let at = seconds.log10().max(least);
                [(at, index as f64 / count), (at, (index + 1) as f64 / count)]
            });
            let label = format!("{label} (n = {})", lags.len());
            let mut curve = vec![(least, 0.0)];
            curve.extend(steps);
            curve_on(&mut chart, &curve, look)?;
            legend(&lower, row, &label, look)?;
        }
        Ok(())
    })
}
