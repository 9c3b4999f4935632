//! The columns of scenarios in which people ask for money.

use super::{
    BORROWERS, Column, PLATFORMS, Scenario, Value, has_honest_applicants, has_ring, share,
};

macro_rules! loans {
    ($name:literal, $unit:literal, $about:literal, $($field:ident).+) => {
        Column::new($name, $unit, $about, |tally, _| Value::Count(tally.loans.$($field).+))
    };
}

macro_rules! permille {
    ($name:literal, $about:literal, $some:expr, $all:expr) => {
        Column::new($name, "per mille", $about, |tally, _| {
            share($some(&tally.loans), $all(&tally.loans), 1_000.0)
        })
    };
}

type Of = fn(&crate::cascade::LoanTally) -> u64;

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
    .resting_on(|tally| tally.loans.ring)
    .modelled_if(has_ring),
    loans!(
        "ring_lent",
        "currency",
        "lent to them in the consortium",
        together.lent
    )
    .resting_on(|tally| tally.loans.ring)
    .modelled_if(has_ring),
    permille!(
        "ring_prevented",
        "share of that money that the consortium kept",
        (|loans| loans.alone.lent.saturating_sub(loans.together.lent)) as Of,
        (|loans| loans.alone.lent) as Of
    )
    .resting_on(|tally| tally.loans.ring)
    .modelled_if(has_ring),
    loans!(
        "ring_unrefused_alone",
        "currency",
        "what each had got when a lender first refused: every lender alone",
        alone.before_refusal
    )
    .resting_on(|tally| tally.loans.ring)
    .modelled_if(has_ring),
    loans!(
        "ring_unrefused",
        "currency",
        "the same in the consortium",
        together.before_refusal
    )
    .resting_on(|tally| tally.loans.ring)
    .modelled_if(has_ring),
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
    permille!(
        "honest_asked_share",
        "the same as a share",
        (|loans| loans.honest_asked) as Of,
        (|loans| loans.honest) as Of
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
    permille!(
        "honest_refused_share",
        "the same as a share",
        (|loans| loans.honest_refused) as Of,
        (|loans| loans.honest) as Of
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
