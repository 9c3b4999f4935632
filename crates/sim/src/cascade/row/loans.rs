//! The columns of scenarios in which people ask for money.

use super::{
    BORROWERS, Column, PLATFORMS, Scenario, Value, has_honest_applicants, has_ring, share,
};

macro_rules! loans {
    ($name:literal, $unit:literal, $about:literal, $($field:ident).+) => {
        Column::new($name, $unit, $about, |tally, _| Value::Count(tally.loans.$($field).+))
    };
}

/// The columns of a run, in their order.
pub(super) const COLUMNS: &[Column] = &[
    PLATFORMS,
    BORROWERS,
    loans!(
        "applications",
        "applications",
        "applications, at all lenders",
        applications
    )
    .modelled_if(Scenario::has_applications),
    loans!("ring_persons", "persons", "people who never pay back", ring).modelled_if(has_ring),
    loans!(
        "ring_lent_alone",
        "currency",
        "lent to them if every lender knows only what it sees itself",
        alone.lent
    )
    .of_ring(),
    loans!(
        "ring_lent",
        "currency",
        "lent to them in the consortium",
        together.lent
    )
    .of_ring(),
    Column::new(
        "ring_prevented",
        "per mille",
        "share of that money that the consortium kept",
        |tally, _| {
            let alone = tally.loans.alone.lent;
            share(
                alone.saturating_sub(tally.loans.together.lent),
                alone,
                1_000.0,
            )
        },
    )
    .of_ring(),
    loans!(
        "ring_unrefused_alone",
        "currency",
        "what each had got when a lender first refused: every lender alone",
        alone.before_refusal
    )
    .of_ring(),
    loans!(
        "ring_unrefused",
        "currency",
        "the same in the consortium",
        together.before_refusal
    )
    .of_ring(),
    loans!(
        "ring_borrowers_alone",
        "persons",
        "how many of them got a loan: every lender alone",
        alone.borrowers
    )
    .modelled_if(has_ring),
    loans!(
        "ring_borrowers",
        "persons",
        "the same in the consortium",
        together.borrowers
    )
    .modelled_if(has_ring),
    loans!("honest_persons", "persons", "people who pay back", honest)
        .modelled_if(has_honest_applicants),
    loans!(
        "honest_asked",
        "persons",
        "of those, asked one question more by any lender",
        honest_asked
    )
    .modelled_if(has_honest_applicants),
    Column::new(
        "honest_asked_share",
        "per mille",
        "the same as a share",
        |tally, _| share(tally.loans.honest_asked, tally.loans.honest, 1_000.0),
    )
    .resting_on(|tally| tally.loans.honest_asked)
    .modelled_if(has_honest_applicants),
    loans!(
        "honest_refused",
        "persons",
        "people who pay back whom any lender refused, or offered less",
        honest_refused
    )
    .modelled_if(has_honest_applicants),
    Column::new(
        "honest_refused_share",
        "per mille",
        "the same as a share",
        |tally, _| share(tally.loans.honest_refused, tally.loans.honest, 1_000.0),
    )
    .resting_on(|tally| tally.loans.honest_refused)
    .modelled_if(has_honest_applicants),
    loans!(
        "honest_without_loan",
        "persons",
        "people who pay back and got no loan at all",
        honest_without
    )
    .modelled_if(has_honest_applicants),
];

/// The further columns of a scenario with `[regulars]`.
pub(super) const REGULAR_COLUMNS: &[Column] = &[
    loans!(
        "regular_persons",
        "persons",
        "people who regularly draw on credit lines and pay back",
        regulars.persons
    ),
    loans!(
        "regular_asked",
        "persons",
        "of those, asked for proof by any lender",
        regulars.asked
    ),
    loans!(
        "regular_refused",
        "persons",
        "of those, refused or offered less by any lender",
        regulars.refused
    ),
    loans!(
        "regular_drawdowns",
        "drawdowns",
        "the drawdowns that they requested",
        regulars.drawdowns
    ),
    loans!(
        "regular_proofs",
        "drawdowns",
        "of those, the ones that needed proof",
        regulars.proofs
    ),
];
