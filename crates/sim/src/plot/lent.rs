//! The money that people who never pay back get through an evening, and what stopping them costs others. For
//! readers who know lending and nothing else of this program.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Time;
use itertools::Itertools as _;
use plotters::prelude::{BLACK, Color, Polygon, Text};
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::frame::{Chart, Frame, Look, XLabel, curve_on};
use super::{Drawn, PlotError, SIZE, Sheet, font, records, sheet, short};
use crate::cascade::Point;
use crate::cascade::output::LENT_HEADER;

/// The height of what stands below the picture, in pixels.
const BELOW: u32 = 84;
/// The width of what stands beside the picture, in pixels.
const BESIDE: u32 = 218;
/// The height of a label with its two lines, in pixels.
const LABEL: i32 = 48;
const MINUTE: f64 = 60.0;
const HOUR: f64 = 60.0 * MINUTE;
const DAY: f64 = 24.0 * HOUR;
/// How far apart times stand below the axis, in seconds.
const STEPS: [f64; 12] = [
    5.0 * MINUTE,
    10.0 * MINUTE,
    15.0 * MINUTE,
    30.0 * MINUTE,
    HOUR,
    2.0 * HOUR,
    3.0 * HOUR,
    6.0 * HOUR,
    12.0 * HOUR,
    DAY,
    7.0 * DAY,
    30.0 * DAY,
];
/// The most times below the axis.
const MOST_TIMES: f64 = 9.0;

/// What was lent until some second, with every lender alone and in the consortium.
type Lent = BTreeMap<i64, [f64; 2]>;

/// Draws the money lent to people who never pay back over time, with every lender alone and in the consortium,
/// and writes below it what honest people were asked. `lent` is `lent.csv`, `points` are those of its rows; with
/// several runs everything is the mean.
///
/// # Errors
/// [`PlotError`].
pub fn money_lent(lent: &str, points: &[Point]) -> Result<String, PlotError> {
    let lent = mean(lent)?;
    let (Some((first, _)), Some((last, ends)), Some(point)) = (
        lent.first_key_value(),
        lent.last_key_value(),
        points.first(),
    ) else {
        return Err(PlotError::Nothing(
            "lent.csv: nobody who never pays back got a loan".to_owned(),
        ));
    };

    let [alone, together] = *ends;
    let top = alone.max(together).max(1.0) * 1.14;
    let first = *first as f64;
    let last = *last as f64;
    let step = STEPS
        .into_iter()
        .find(|step| (last - first) / step <= MOST_TIMES);
    let step = step.unwrap_or(365.0 * DAY);
    let from = (first / step).floor() * step;
    let until = ((last / step).ceil() * step).max(from + step);
    let times = (0..).map(|number| from + f64::from(number) * step);
    let words: Vec<(f64, String)> = times
        .take_while(|at| *at <= until)
        .map(|at| (at, clock(at, step)))
        .collect();

    let column = |name: &str| point.mean(name).unwrap_or(0.0);
    let caption = match whole(column("ring_persons")).as_str() {
        "1" => "Money lent to somebody who never pays it back".to_owned(),
        count => format!("Money lent to {count} people who never pay it back"),
    };

    sheet(|sheet| {
        let (upper, lower) = sheet.split_vertically(SIZE.1 - BELOW);
        let frame = Frame {
            caption: &caption,
            x: (from, until),
            y: (0.0, top),
            x_desc: if step < DAY {
                "time of day"
            } else {
                "month and day"
            },
            y_desc: if top >= 1e6 {
                "lent so far, in millions"
            } else {
                "lent so far"
            },
            x_label: XLabel::Words(&words),
            y_label: &|amount| {
                if top >= 1e6 {
                    short(amount / 1e6)
                } else {
                    whole(amount)
                }
            },
        };
        let (left, _) = upper.split_horizontally(SIZE.0 - BESIDE);
        let mut chart = frame.chart(&left)?;

        let curves = [0, 1].map(|which| steps(&lent, which, (from, until)));
        let mut between = curves[0].clone();
        between.extend(curves[1].iter().rev());
        chart.draw_series([Polygon::new(between, BLACK.mix(0.08))])?;
        curve_on(&mut chart, &curves[0], Look::SolidRound)?;
        curve_on(&mut chart, &curves[1], Look::DashedCross)?;
        labels(&upper, &chart, until, (alone, together))?;

        let honest = whole(column("honest_persons"));
        let asked = whole(column("honest_asked"));
        let refused = whole(column("honest_refused"));
        let runs = match point.runs {
            1 => String::new(),
            runs => format!(" (all figures: means of {runs} runs)"),
        };
        let cost = [
            format!("What it cost the {honest} people who do pay back{runs}:"),
            format!(
                "{asked} were asked one question more, {refused} were refused or offered less."
            ),
        ];
        for (row, line) in (0..).zip(cost) {
            lower.draw(&Text::new(line, (96, 6 + row * 30), font(21)))?;
        }
        Ok(())
    })
}

/// What the curves are, beside their ends, and what lies between them.
fn labels(
    sheet: &Sheet<'_>,
    chart: &Chart<'_>,
    until: f64,
    (alone, together): (f64, f64),
) -> Drawn<()> {
    let place = |y: f64| chart.backend_coord(&(until, y));
    let (right, high) = place(alone);
    let (_, low) = place(together);
    let write = |y: i32, lines: [&str; 2]| {
        for (row, (line, size)) in (0..).zip(lines.into_iter().zip([21, 15])) {
            let side = Pos::new(HPos::Left, VPos::Center);
            let style = font(size).color(&BLACK).pos(side);
            sheet.draw(&Text::new(
                line.to_owned(),
                (right + 14, y - 10 + 20 * row),
                style,
            ))?;
        }
        Drawn::Ok(())
    };

    // Labels of curves that end close together stand one below the other.
    let apart = (LABEL - (low - high)).max(0);
    write(
        high - apart / 2,
        [&money(alone), "if every lender is alone"],
    )?;
    write(
        low + apart / 2,
        [&money(together), "if lenders inform each other"],
    )?;

    if low - high >= 2 * LABEL {
        let share = 100.0 * (alone - together) / alone;
        let less = format!("{} less", money(alone - together));
        write(
            i32::midpoint(low, high),
            [&less, &format!("({share:.0} %)")],
        )?;
    }
    Ok(())
}

/// What was lent until each minute: the mean over runs.
fn mean(text: &str) -> Result<Lent, PlotError> {
    let rows = records(text, LENT_HEADER, |[run, time, alone, together]| {
        let second = time.parse::<Time>().ok()?.micros() / 1_000_000;
        Some((run, second, [alone.parse().ok()?, together.parse().ok()?]))
    })?;
    let mut runs: BTreeMap<&str, Lent> = BTreeMap::new();
    for (run, second, lent) in rows {
        runs.entry(run).or_default().insert(second, lent);
    }

    let times: BTreeSet<i64> = runs.values().flat_map(|run| run.keys().copied()).collect();
    let count = runs.len().max(1) as f64;
    let at = |time: i64| {
        let until = runs
            .values()
            .filter_map(|run| run.range(..=time).next_back());
        until.fold([0.0, 0.0], |sum, (_, lent)| {
            [sum[0] + lent[0] / count, sum[1] + lent[1] / count]
        })
    };
    Ok(times.into_iter().map(|time| (time, at(time))).collect())
}

/// A curve that rises in steps, from one end of the picture to the other.
fn steps(lent: &Lent, which: usize, (from, until): (f64, f64)) -> Vec<(f64, f64)> {
    let mut curve = vec![(from, 0.0)];
    for (time, lent) in lent {
        let before = curve[curve.len() - 1].1;
        curve.extend([(*time as f64, before), (*time as f64, lent[which])]);
    }
    curve.push((until, curve[curve.len() - 1].1));
    curve
}

/// A second since 1970 as it stands below the axis: the time of day, or the day where times are days apart.
#[allow(clippy::cast_possible_truncation)]
fn clock(second: f64, step: f64) -> String {
    let time = Time::from_micros((second * 1e6) as i64).map(|time| time.to_string());
    let text = time.unwrap_or_default();
    let part = if step < DAY {
        text.get(11..16)
    } else {
        text.get(5..10)
    };
    part.unwrap_or_default().to_owned()
}

/// Money as people read it.
fn money(amount: f64) -> String {
    if amount >= 1e6 {
        format!("{:.1} million", amount / 1e6)
    } else {
        whole(amount)
    }
}

/// A whole number with a comma between thousands.
fn whole(number: f64) -> String {
    let digits = format!("{number:.0}");
    let thousands = digits.as_bytes().rchunks(3).rev();
    thousands.map(String::from_utf8_lossy).join(",")
}
