//! The basic columns of scenarios about locks.

use super::{
    BORROWERS, Column, HOUR_MICROS, PLATFORMS, Scenario, Tally, Value, days, mean_permille, ratio,
    scaled, share,
};

macro_rules! count {
    ($name:literal, $count:ident, $unit:literal, $about:literal) => {
        Column::new($name, $unit, $about, |tally, _| Value::Count(tally.$count))
    };
}

macro_rules! lag {
    ($name:literal, $list:ident, $quantile:literal, $about:literal) => {
        Column::new($name, "h", $about, |tally, _| {
            scaled(&tally.$list, $quantile, HOUR_MICROS)
        })
        .resting_on(|tally| tally.$list.len() as u64)
    };
}

macro_rules! gravest {
    ($name:literal, $number:literal) => {
        Column::new(
            $name,
            "persons",
            "borrowers for whom this was the most severe measure that any platform put in force",
            |tally, _| Value::Count(tally.gravest[$number]),
        )
    };
}

pub(super) const COLUMNS: &[Column] = &[
    PLATFORMS,
    BORROWERS,
    count!("flags", flags, "flags", "flags raised"),
    count!(
        "flags_mistaken",
        flags_mistaken,
        "flags",
        "flags that say more than the borrower deserves"
    ),
    count!(
        "flags_derived",
        flags_derived,
        "flags",
        "flags that repeat others and say so"
    ),
    count!(
        "flags_held",
        flags_held,
        "flags",
        "flags that the breaker held"
    ),
    count!(
        "flags_taken_back",
        flags_taken_back,
        "flags",
        "mistaken flags that their platform retracted"
    ),
    count!("disputes", disputes, "statements", "disputes"),
    count!(
        "persons_flagged",
        persons_flagged,
        "persons",
        "borrowers that were flagged"
    ),
    count!(
        "persons_flagged_mistaken",
        persons_flagged_mistaken,
        "persons",
        "borrowers that were flagged by mistake"
    ),
    count!(
        "locks_true",
        locks_true,
        "locks",
        "times that a platform locked a borrower that deserved it"
    ),
    count!(
        "locks_wrongful",
        locks_wrongful,
        "locks",
        "times that a platform locked a borrower that did not"
    ),
    count!(
        "locks_wrongful_own",
        locks_wrongful_own,
        "locks",
        "of those, by platforms that had flagged it themselves"
    ),
    count!(
        "persons_locked_true",
        persons_locked_true,
        "persons",
        "borrowers locked by anybody, and they deserved it"
    ),
    count!(
        "persons_locked_wrongful",
        persons_locked_wrongful,
        "persons",
        "borrowers locked by anybody that did not deserve it then"
    ),
    count!(
        "persons_locked_elsewhere",
        persons_locked_elsewhere,
        "persons",
        "of those, by a platform that had not flagged them"
    ),
    count!(
        "persons_lock_outlived",
        persons_lock_outlived,
        "persons",
        "borrowers whose lock went on when they did not deserve it any more"
    ),
    Column::new(
        "wrongful_lock_days",
        "platform-days",
        "time of undeserved locks, each platform's counted",
        |tally, _| days(tally.wrongful_micros),
    )
    .resting_on(wrongful_cases),
    Column::new(
        "wrongful_person_days",
        "person-days",
        "time in which a borrower was locked anywhere without deserving it",
        |tally, _| days(tally.wrongful_person_micros),
    )
    .resting_on(wrongful_cases),
    Column::new(
        "wrongful_share_mean",
        "per mille",
        "share of platforms that locked somebody flagged by mistake at once: \
         mean over those persons",
        |tally, _| mean_permille(&tally.shares_ppm),
    )
    .resting_on(|tally| tally.persons_flagged_mistaken),
    Column::new(
        "wrongful_share_p95",
        "per mille",
        "the same, 95 % quantile",
        |tally, _| scaled(&tally.shares_ppm, 0.95, 1_000.0),
    )
    .resting_on(|tally| tally.persons_flagged_mistaken),
    Column::new(
        "wrongful_share_max",
        "per mille",
        "the same, the maximum",
        |tally, _| scaled(&tally.shares_ppm, 1.0, 1_000.0),
    )
    .resting_on(|tally| tally.persons_flagged_mistaken),
    Column::new(
        "collective_true",
        "persons",
        "deserved locks that became collective",
        |tally, _| Value::Count(tally.collective_true.len() as u64),
    ),
    Column::new(
        "collective_wrongful",
        "persons",
        "undeserved locks that became collective",
        |tally, _| Value::Count(tally.collective_wrongful.len() as u64),
    ),
    lag!(
        "collective_true_p50",
        collective_true,
        0.5,
        "from the first flag until a deserved lock was collective: median"
    ),
    lag!(
        "collective_wrongful_p50",
        collective_wrongful,
        0.5,
        "the same of undeserved locks"
    ),
    count!(
        "locks_triggered",
        locks_triggered,
        "locks",
        "where receipts count: locks that another's lock triggered through its receipt"
    ),
    Column::new(
        "branching_ratio",
        "locks per lock",
        "how many further locks a lock triggered directly; none where no receipt counts",
        |tally, _| ratio(tally.locks_triggered, traced_locks(tally)),
    )
    .resting_on(traced_locks),
    Column::new(
        "branching_first",
        "locks per lock",
        "the same of the locks that rest on first-hand evidence",
        |tally, _| {
            let of = |generation: usize| tally.generations.get(generation).copied().unwrap_or(0);
            ratio(of(1), of(0))
        },
    )
    .resting_on(traced_locks),
    Column::new(
        "generations",
        "locks",
        "the longest line of locks of which each triggered the next",
        |tally, _| match tally.generations.len() as u64 {
            0 => Value::Missing,
            longest => Value::Count(longest),
        },
    )
    .resting_on(traced_locks),
    Column::new(
        "locks_per_flag",
        "locks per flag",
        "locks, for each flag",
        |tally, _| ratio(tally.locks_true + tally.locks_wrongful, tally.flags),
    )
    .resting_on(|tally| tally.flags),
    lag!(
        "reopened_p50",
        reopened,
        0.5,
        "from when the last mistaken flag was retracted \
         until no undeserved lock was left: median"
    ),
    lag!("reopened_p95", reopened, 0.95, "the same, 95 % quantile"),
    lag!("reopened_max", reopened, 1.0, "the same, the longest"),
    count!(
        "persons_still_locked",
        persons_still_locked,
        "persons",
        "borrowers still locked at the end though every mistaken flag was retracted"
    ),
    count!(
        "draws",
        draws,
        "draws",
        "times that borrowers tried to draw what would be lost"
    )
    .modelled_if(Scenario::has_draws),
    count!(
        "amount_tried",
        amount_tried,
        "currency",
        "what they tried to draw"
    )
    .of_losses(),
    count!(
        "amount_contained",
        amount_contained,
        "currency",
        "what they could not draw, because of a measure"
    )
    .of_losses(),
    Column::new(
        "contained",
        "per mille",
        "share of fraud losses contained",
        |tally, _| share(tally.amount_contained, tally.amount_tried, 1_000.0),
    )
    .of_losses(),
    gravest!("gravest_observe", 1),
    gravest!("gravest_review", 2),
    gravest!("gravest_reduce_limit", 3),
    gravest!("gravest_zero_limit", 4),
    gravest!("gravest_freeze", 5),
    gravest!("gravest_lock", 6),
    gravest!("gravest_close", 7),
];

const fn wrongful_cases(tally: &Tally) -> u64 {
    tally.persons_locked_wrongful + tally.persons_lock_outlived
}

/// The locks whose generation is known, because receipts count.
fn traced_locks(tally: &Tally) -> u64 {
    tally.generations.iter().sum()
}
