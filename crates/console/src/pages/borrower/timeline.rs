//! The picture of flags and measures over time. Positions are percentages, so text keeps its size at any width.

use std::collections::BTreeSet;

use askama::Template;
use interlock_client::view::{ActKind, Term};
use interlock_client::{Measure, Time};
use interlock_i18n::{Message, msg};
use interlock_record::Span;

use super::case::Case;
use super::lanes::LenderLane;
use crate::filters;
use crate::words;

/// The most changes that are listed on each side of the present.
const MAX_STEPS: usize = 4;
/// The shortest period that the picture covers on each side of the present.
const MIN_PERIOD: Span = Span::from_days(1);
/// Where the present is. Each side has its own scale, so that months of plans do not squeeze days of flags.
/// `borrower.css` starts the lanes' captions here.
const NOW_X: f64 = 60.0;
/// Bars are at least this wide, so that a measure of minutes is visible beside one of months.
const MIN_WIDTH: f64 = 0.6;
/// The width of a letter at the narrowest layout that has labels. A Chinese character counts as two.
const LETTER_WIDTH: f64 = 1.25;

#[derive(Template)]
#[template(path = "borrower/timeline.html")]
pub(super) struct Timeline {
    axis: Axis,
    lenders: Vec<LenderLane>,
    /// The consortium's decision, and then each lasting manual action.
    lanes: Vec<(Message, Vec<Bar>)>,
    steps: Vec<Step>,
}

struct Bar {
    x: f64,
    width: f64,
    measure: Term<Measure>,
    is_planned: bool,
    /// Whether it is the wider part of its period.
    is_main: bool,
}

struct Step {
    at: Time,
    measure: Term<Measure>,
    is_planned: bool,
    is_current: bool,
}

/// Maps times to percentages.
struct Axis {
    from: Time,
    to: Time,
    now: Time,
}

impl Timeline {
    /// `None` if the person never had a flag or a measure.
    pub(super) fn new(case: &Case) -> Option<Self> {
        let now = case.account.at?;
        let changes: Vec<(Time, Term<Measure>)> = case
            .account
            .transitions
            .iter()
            .filter_map(|it| Some((it.at?, it.to)))
            .collect();
        let past = changes.partition_point(|(at, _)| *at <= now);
        let first = past.saturating_sub(MAX_STEPS);
        let shown = &changes[first..changes.len().min(past + MAX_STEPS)];
        let manual = case.account.local.iter().filter_map(|action| {
            let is_lasting = matches!(action.kind, ActKind::Exemption | ActKind::Override);
            is_lasting.then_some((action, action.at?, action.until?))
        });
        let starts = shown
            .iter()
            .map(|(at, _)| *at)
            .chain(manual.clone().map(|(_, at, _)| at));
        let lenders = LenderLane::all(case, now);
        let starts = starts.chain(lenders.iter().filter_map(LenderLane::start));
        let axis = Axis::new(starts.clone().min()?, starts.max()?, now);

        let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([Time::MAX]);
        let periods = changes
            .iter()
            .zip(ends)
            .filter(|((_, measure), _)| *measure != Measure::None);
        let decided = periods.flat_map(|((at, measure), end)| axis.bars(*at, end, *measure));
        let mut lanes = vec![(msg!(report_consortium), by_severity(decided.collect()))];
        lanes.extend(manual.map(|(action, at, until)| {
            (
                words::manual_action(action.kind, action.measure),
                axis.bars(at, until, action.measure),
            )
        }));
        let steps = (first..).zip(shown).map(|(index, &(at, measure))| Step {
            at,
            measure,
            is_planned: index >= past,
            is_current: index + 1 == past,
        });
        Some(Self {
            axis,
            lenders,
            lanes,
            steps: steps.collect(),
        })
    }

    /// The measures for the legend, since short bars have no label.
    fn measures(&self) -> BTreeSet<Term<Measure>> {
        self.lanes
            .iter()
            .flat_map(|(_, bars)| bars)
            .map(|bar| bar.measure)
            .collect()
    }
}

/// Severe measures are drawn last, so that a short one is not hidden by its neighbour.
fn by_severity(mut bars: Vec<Bar>) -> Vec<Bar> {
    bars.sort_by_key(|bar| bar.measure);
    bars
}

impl Bar {
    fn has_room_for(&self, label: &str) -> bool {
        let letters: f64 = label
            .chars()
            .map(|it| if it.is_ascii() { 1.0 } else { 2.0 })
            .sum();
        self.is_main && self.width >= (letters + 2.0) * LETTER_WIDTH
    }
}

impl Axis {
    fn new(first: Time, last: Time, now: Time) -> Self {
        let first = first.min(now.minus(MIN_PERIOD));
        let last = last.max(now.plus(MIN_PERIOD));
        let margin = |side: Span| Span::from_micros(side.micros() / 12).unwrap_or(MIN_PERIOD);
        Self {
            from: first.minus(margin(now.since(first))),
            to: last.plus(margin(last.since(now))),
            now,
        }
    }

    #[allow(clippy::cast_precision_loss, reason = "the result has two decimals")]
    fn x(&self, at: Time) -> f64 {
        let offset = at.clamp(self.from, self.to).micros() - self.now.micros();
        let (length, width) = if at < self.now {
            (self.now.since(self.from), NOW_X)
        } else {
            (self.to.since(self.now), 100.0 - NOW_X)
        };
        let share = offset as f64 / length.micros() as f64;
        (share.mul_add(width, NOW_X) * 100.0).round() / 100.0
    }

    /// The past and the planned part of a period, as far as they are in the picture.
    fn bars(&self, from: Time, to: Time, measure: Term<Measure>) -> Vec<Bar> {
        let from = from.max(self.from);
        let to = to.min(self.to);
        let parts = [
            (from, to.min(self.now), false),
            (from.max(self.now), to, true),
        ];
        let parts = parts.into_iter().filter(|(from, to, _)| from < to);
        let bar = |(from, to, is_planned)| {
            let width = (self.x(to) - self.x(from)).max(MIN_WIDTH);
            let x = if is_planned {
                self.x(from)
            } else {
                self.x(to) - width
            };
            Bar {
                x,
                width,
                measure,
                is_planned,
                is_main: false,
            }
        };
        let mut bars: Vec<Bar> = parts.map(bar).collect();
        if let Some(widest) = bars.iter_mut().max_by(|a, b| a.width.total_cmp(&b.width)) {
            widest.is_main = true;
        }
        bars
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_is_split_at_the_present_and_stays_inside_the_picture() {
        let day = |days| {
            Time::from_micros(0)
                .expect("a time")
                .plus(Span::from_days(days))
        };
        let axis = Axis::new(day(100), day(220), day(160));
        let bars = |from, to| -> Vec<_> {
            let bars = axis.bars(from, to, Measure::Lock.into());
            bars.iter()
                .map(|it| (it.x.round(), it.width.round(), it.is_planned))
                .collect()
        };
        assert_eq!(
            bars(day(0), Time::MAX),
            [(0.0, 60.0, false), (60.0, 40.0, true)]
        );
        assert_eq!(bars(day(0), day(10)), []);
        assert_eq!(
            bars(day(160), day(160).plus(Span::from_secs(1))),
            [(60.0, 1.0, true)]
        );
    }
}
