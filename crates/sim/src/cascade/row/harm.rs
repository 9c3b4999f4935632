//! The columns about other lenders: those that had not flagged the borrower.

use interlock_record::Measure;

use super::{Column, HOUR_MICROS, Value, days, scaled, share};

macro_rules! most_severe {
    ($name:literal, $measure:ident, deserved) => {
        most_severe!(
            $name,
            $measure,
            0,
            "most severe measure at other lenders, deserved"
        )
    };
    ($name:literal, $measure:ident, undeserved) => {
        most_severe!(
            $name,
            $measure,
            1,
            "most severe measure at other lenders, undeserved"
        )
    };
    ($name:literal, $measure:ident, $side:literal, $about:literal) => {
        Column::new($name, "persons", $about, |tally, _| {
            Value::Count(tally.harm.elsewhere[usize::from(Measure::$measure.number())][$side])
        })
    };
}

pub(super) const COLUMNS: &[Column] = &[
    Column::new(
        "loss_prevented_elsewhere",
        "percent",
        "share of losses prevented at other lenders",
        |tally, _| share(tally.harm.amount_contained, tally.amount_tried, 100.0),
    )
    .of_losses(),
    Column::new(
        "persons_locked_elsewhere_true",
        "persons",
        "borrowers rightly locked by other lenders",
        |tally, _| Value::Count(tally.harm.rightly_locked_elsewhere),
    ),
    Column::new(
        "wrongful_days_elsewhere",
        "platform-days",
        "time of undeserved locks at other lenders",
        |tally, _| days(tally.harm.wrongful_micros),
    )
    .resting_on(|tally| tally.persons_locked_elsewhere + tally.harm.outlasted),
    Column::new(
        "outlasting_days_elsewhere",
        "platform-days",
        "of that, the time after a deserved lock had outlasted its reason",
        |tally, _| days(tally.harm.outlasting_micros),
    )
    .resting_on(|tally| tally.harm.outlasted),
    Column::new(
        "widest_mistake",
        "platforms",
        "the most lenders that wrongly locked one borrower",
        |tally, _| Value::Count(tally.harm.widest_mistake),
    )
    .resting_on(|tally| tally.persons_locked_wrongful),
    Column::new(
        "spread_p50",
        "h",
        "from the latest evidence until a wrongful lock at another lender: median",
        |tally, _| scaled(&tally.harm.spread_after, 0.5, HOUR_MICROS),
    )
    .resting_on(|tally| tally.harm.spread_after.len() as u64),
    Column::new(
        "lifted_p50",
        "h",
        "from then until the last such lock was lifted: median",
        |tally, _| scaled(&tally.harm.lifted_after, 0.5, HOUR_MICROS),
    )
    .resting_on(|tally| tally.harm.lifted_after.len() as u64),
    Column::new(
        "persons_never_lifted",
        "persons",
        "borrowers who still had such a lock at the end",
        |tally, _| Value::Count(tally.harm.never_lifted),
    ),
    most_severe!("elsewhere_observe_true", Observe, deserved),
    most_severe!("elsewhere_observe_wrongful", Observe, undeserved),
    most_severe!("elsewhere_review_true", Review, deserved),
    most_severe!("elsewhere_review_wrongful", Review, undeserved),
    most_severe!("elsewhere_reduce_limit_true", ReduceLimit, deserved),
    most_severe!("elsewhere_reduce_limit_wrongful", ReduceLimit, undeserved),
    most_severe!("elsewhere_zero_limit_true", ZeroLimit, deserved),
    most_severe!("elsewhere_zero_limit_wrongful", ZeroLimit, undeserved),
    most_severe!("elsewhere_freeze_true", Freeze, deserved),
    most_severe!("elsewhere_freeze_wrongful", Freeze, undeserved),
    most_severe!("elsewhere_lock_true", Lock, deserved),
    most_severe!("elsewhere_lock_wrongful", Lock, undeserved),
    most_severe!("elsewhere_close_true", Close, deserved),
    most_severe!("elsewhere_close_wrongful", Close, undeserved),
];
