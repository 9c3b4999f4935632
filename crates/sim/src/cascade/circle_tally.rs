//! What the arrears that restrictions cause lead to.
//!
//! A lock that would exist without those arrears has generation 0. What the arrears add has generation 1
//! until the time at which the borrower would have caught up, had they had no consequences. From then on only
//! those consequences keep the borrower behind, and what is added has generation 2.

use interlock_record::{Measure, Span, Time};

use super::circle::{Dependent, Fate};
use super::plan::Plan;
use super::scenario::Scenario;
use super::tally::{micros, spans};

/// How many generations are told apart.
pub const GENERATIONS: usize = 3;
/// A lock that grows by less may differ only in its platform's delays, which are drawn for each decision.
const LEAST_ADDED: Span = Span::from_days(1);

/// The figures of a run. A *circle* is the story of a borrower whom a wrongful restriction makes fall behind.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CircleTally {
    /// People who fell behind because of a restriction, whether they deserved it or not.
    pub fell_behind: u64,
    /// The flags on their arrears.
    pub flags_on_arrears: u64,
    /// The defaults in circles, by the generation that the arrears had reached at the end.
    pub defaults: [u64; GENERATIONS],
    /// The flags in circles.
    pub flags: [u64; GENERATIONS],
    /// The locks in circles. One that the arrears prolong counts again.
    pub locks: [u64; GENERATIONS],
    /// For each circle that has added locks, and whose mistake was retracted: how long the last of
    /// them outlasted that, in µs and at most until the end.
    pub outlasted: Vec<u64>,
    /// Those of them that still have such a lock at the end.
    pub still_locked: u64,
}

impl CircleTally {
    /// The figures of one borrower who fell behind. `without` is its fate without any arrears.
    pub(super) fn of(
        dependent: &Dependent<'_>,
        scenario: &Scenario,
        without: &Fate,
        fate: &Fate,
    ) -> Self {
        let plan = &fate.plan;
        let mut tally = Self {
            fell_behind: 1,
            flags_on_arrears: plan.flags().filter(|(act, _)| act.is_caused).count() as u64,
            ..Self::default()
        };
        if !is_circle(&without.plan, plan) {
            return tally;
        }

        let generation = |at: Time| {
            let arrears = plan.arrears.iter().rfind(|it| it.from <= at);
            let spared = arrears.and_then(|it| dependent.catches_up(without, it.from));
            if spared.is_some_and(|spared| spared <= at) {
                2
            } else {
                1
            }
        };
        for (act, _) in plan.flags() {
            let time = act.placed.position.time;
            tally.flags[if act.is_caused { generation(time) } else { 0 }] += 1;
        }
        let end = scenario.end();
        tally.defaults[generation(end)] += u64::from(plan.ends_in_default());

        for story in &without.stories.platforms {
            tally.locks[0] += spans(&story.done, scenario).len() as u64;
        }
        let mut lifted = None;
        for story in &fate.stories.platforms {
            let anyway = spans(without.stories.done_by(story.platform), scenario);
            for lock in spans(&story.done, scenario) {
                if let Some(from) = first_addition(lock, &anyway) {
                    tally.locks[generation(from)] += 1;
                    lifted = lifted.max(Some(lock.1));
                }
            }
        }

        if let Some((lifted, retracted)) = lifted.zip(without.plan.retracted_at())
            && retracted <= end
        {
            tally.outlasted.push(micros(retracted, lifted));
            tally.still_locked = u64::from(lifted >= end);
        }
        tally
    }

    /// The locks that wrongful restrictions have caused in turn.
    pub fn added_locks(&self) -> u64 {
        self.locks[1..].iter().sum()
    }

    pub(super) fn add(&mut self, other: Self) {
        self.fell_behind += other.fell_behind;
        self.flags_on_arrears += other.flags_on_arrears;
        for generation in 0..GENERATIONS {
            self.defaults[generation] += other.defaults[generation];
            self.flags[generation] += other.flags[generation];
            self.locks[generation] += other.locks[generation];
        }
        self.outlasted.extend(other.outlasted);
        self.still_locked += other.still_locked;
    }
}

/// Whether the borrower of `plan` deserved no restriction when it first fell behind. `without` lacks the arrears.
pub(super) fn is_circle(without: &Plan, plan: &Plan) -> bool {
    let first = plan.arrears.first();
    first.is_some_and(|it| without.deserves(it.from) < Measure::ReduceLimit)
}

/// When a lock first leaves the times in `anyway`, which are in order, for at least [`LEAST_ADDED`].
fn first_addition((mut from, until): (Time, Time), anyway: &[(Time, Time)]) -> Option<Time> {
    for &(begin, end) in anyway {
        if from.plus(LEAST_ADDED) <= begin {
            break;
        }
        from = from.max(end);
    }
    (from.plus(LEAST_ADDED) <= until).then_some(from)
}
