//! What a sweep's table of means does not show: chance, few events, and other kinds of harm.

use interlock_report::gain::FEW_EVENTS;
use interlock_sim::cascade::{Point, column};

use super::super::summary::number;

/// How uncertain a figure is at the points where it is least certain, or `None` if no run has it.
pub(super) fn uncertainty(points: &[Point], name: &str) -> Option<String> {
    let summaries = || points.iter().filter_map(|point| point.summary(name));
    let margin = summaries().map(|it| it.mean.high - it.mean.value).reduce(f64::max)?;
    let interval = if summaries().all(|it| it.runs > 1) {
        format!("95% intervals of up to ±{}", number(margin))
    } else {
        "no interval from a single run".to_owned()
    };
    Some(if points.iter().any(|point| has_few_events(point, name)) {
        format!("{name}: {interval}; under {FEW_EVENTS} events at some points")
    } else {
        format!("{name}: {interval}")
    })
}

/// Says if a point that is ruled out does less of another kind of harm than all that are `kept`.
pub(super) fn other_costs(points: &[Point], kept: &[usize]) -> Option<String> {
    let costs = [
        "honest_refused",
        "wrongful_days_elsewhere",
        "wrongful_measures",
        "induced_defaults",
        "good_troubled",
    ];
    let cost = costs.into_iter().find(|cost| {
        let mean = |point: &Point| Some(point.summary(cost)?.mean.value);
        let least = kept.iter().filter_map(|it| mean(&points[*it])).reduce(f64::min);
        least.is_some_and(|least| points.iter().filter_map(mean).any(|it| it < least))
    })?;
    Some(format!("A point that is ruled out does less harm by --wrongful {cost}."))
}

/// Stored rows have the events behind counts and behind the loss prevented, but not behind other figures.
#[expect(clippy::cast_precision_loss, reason = "there are at most a million runs")]
fn has_few_events(point: &Point, name: &str) -> bool {
    let events = match column(name).map(|it| it.unit) {
        Some("persons" | "measures" | "attempts") => point.summary(name),
        Some("percent") => point.summary("bad_persons"),
        _ => None,
    };
    events.is_some_and(|it| (it.mean.value * it.runs as f64).round() < FEW_EVENTS as f64)
}
