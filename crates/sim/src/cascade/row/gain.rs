//! The columns by which acting alone is compared with sharing.

use super::{Column, Value, has_losses, share};

macro_rules! gain {
    ($name:literal, $field:ident, $unit:literal, $about:literal) => {
        Column::new($name, $unit, $about, |tally, _| {
            Value::Count(tally.gain.$field)
        })
    };
}

pub(super) const COLUMNS: &[Column] = &[
    Column::new(
        "loss_prevented",
        "percent",
        "share of the money at risk that was not paid out",
        |tally, _| share(tally.gain.prevented, tally.gain.at_risk, 100.0),
    )
    .of_losses(),
    gain!(
        "amount_prevented",
        prevented,
        "currency",
        "the same as an amount"
    )
    .of_losses(),
    gain!(
        "bad_persons",
        bad_people,
        "persons",
        "borrowers with money at risk"
    )
    .modelled_if(has_losses),
    gain!(
        "bad_attempts",
        bad_attempts,
        "attempts",
        "their draws and applications"
    )
    .modelled_if(has_losses),
    gain!(
        "bad_warned",
        bad_warned,
        "attempts",
        "of those, the ones that met REVIEW or more"
    )
    .modelled_if(has_losses),
    gain!(
        "good_troubled",
        good_troubled,
        "persons",
        "good borrowers who met REVIEW or more"
    ),
    gain!(
        "good_questioned",
        good_questioned,
        "persons",
        "good borrowers who met REVIEW"
    ),
    gain!(
        "wrongful_measures",
        wrongful_measures,
        "measures",
        "undeserved REDUCE_LIMIT or more, once per borrower and lender"
    ),
    gain!(
        "induced_defaults",
        induced_defaults,
        "persons",
        "people who would have paid, but were restricted and defaulted"
    )
    .modelled_if(|scenario| scenario.cut_off.is_some()),
    gain!(
        "induced_amount",
        induced_amount,
        "currency",
        "what those defaults cost"
    )
    .resting_on(|tally| tally.gain.induced_defaults)
    .modelled_if(|scenario| scenario.cut_off.is_some()),
];
