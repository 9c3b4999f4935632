//! The columns about the net, and about the arrears that restrictions cause.

use super::{Column, HOUR_MICROS, Scenario, Topic, Value, scaled};

/// The column of the losses prevented, less those caused.
pub const NET: &str = "net_amount";

macro_rules! circle {
    ($name:literal, $unit:literal, $about:literal, |$circle:ident| $count:expr) => {
        Column::new($name, $unit, $about, |tally, _| {
            let $circle = &tally.circle;
            Value::Count($count)
        })
        .modelled_if(has_circles)
    };
}

#[expect(clippy::cast_precision_loss, reason = "amounts are only averaged")]
pub(super) const COLUMNS: &[Column] = &[
    Column::new(
        NET,
        "currency",
        "the losses prevented, less the losses caused",
        |tally, _| Value::Real(tally.gain.prevented as f64 - tally.gain.induced_amount as f64),
    )
    .resting_on(|tally| tally.gain.bad_people)
    .modelled_if(|scenario| scenario.cut_off.is_some()),
    circle!(
        "induced_arrears",
        "persons",
        "people who would have paid, but were restricted and fell behind",
        |it| it.fell_behind
    ),
    circle!("induced_flags", "flags", "flags on those arrears", |it| it
        .flags_on_arrears),
    circle!(
        "circle_locks",
        "locks",
        "locks that wrongful restrictions caused in turn, through arrears",
        |it| it.added_locks()
    ),
    circle!(
        "circle_locks_0",
        "locks",
        "locks of people who fell behind because of a mistake: on that mistake",
        |it| it.locks[0]
    ),
    circle!(
        "circle_locks_1",
        "locks",
        "the same, on the arrears that it caused",
        |it| it.locks[1]
    ),
    circle!(
        "circle_locks_2",
        "locks",
        "the same, on arrears that only their own consequences prolonged",
        |it| it.locks[2]
    ),
    Column::new(
        "circle_outlasted_p50",
        "h",
        "from the mistake's retraction until the last lock that it caused ended: median",
        |tally, _| scaled(&tally.circle.outlasted, 0.5, HOUR_MICROS),
    )
    .resting_on(|tally| tally.circle.outlasted.len() as u64)
    .modelled_if(has_circles),
    circle!(
        "circle_still_locked",
        "persons",
        "people who still had such a lock at the end",
        |it| it.still_locked
    ),
];

fn has_circles(scenario: &Scenario) -> bool {
    scenario.cut_off.is_some() && scenario.topic() == Topic::Locks
}
