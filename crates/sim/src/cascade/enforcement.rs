//! What a platform's people and systems make of a decision: they put it in force after a while, and
//! a measure that waits for a person only when one has confirmed it.

use interlock_record::{Measure, Time};
use interlock_rules::policy::{Confirm, Policy};
use itertools::Itertools as _;

use super::draw::{Stream, dice, happens};
use super::plan::Plan;
use super::world::World;
use interlock_trials::dice::Dice;

/// From some instant on, a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Change {
    /// From when.
    pub at: Time,
    /// Which measure.
    pub measure: Measure,
}

/// What is going to be done, unless a later decision comes before it.
#[derive(Debug, Clone, Copy)]
struct Due {
    change: Change,
    task: Task,
    /// By which decision, counted from 0.
    decision: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Task {
    PutInForce,
    Confirm,
}

/// One platform's people and systems, and one borrower.
#[derive(Debug)]
pub(super) struct Enforcement {
    dice: Dice,
    /// What is in force, or will be when all that is due is done.
    intended: Measure,
    due: Vec<Due>,
    /// How many decisions there were.
    decisions: usize,
}

impl Enforcement {
    pub(super) fn new(seed: u64, borrower: u32, platform: u32) -> Self {
        let dice = dice(seed, Stream::Enforcement, borrower.into(), platform.into());
        Self {
            dice,
            intended: Measure::None,
            due: Vec::new(),
            decisions: 0,
        }
    }

    /// A decision takes effect. What was due before it has been done by then.
    pub(super) fn decided(&mut self, world: &World<'_>, plan: &Plan, platform: u32, new: Change) {
        let Change { at, measure } = new;
        let policy = world.kind(platform).schedule.at(at);
        let free = without_person(policy, measure);
        let delays = world.scenario.delays.of(platform);
        let delay = if free >= self.intended {
            delays.react
        } else {
            delays.reopen
        };
        let put = at.plus(delay.draw(&mut self.dice));

        let decision = self.decisions;
        self.decisions += 1;
        self.due
            .retain(|due| due.task == Task::PutInForce && due.change.at < put);
        let change = Change {
            at: put,
            measure: free,
        };
        self.due.push(Due {
            change,
            task: Task::PutInForce,
            decision,
        });
        self.intended = free;

        if measure > free {
            let (answer, confirms) = answer(world, plan, new, &mut self.dice);
            if confirms {
                let change = Change {
                    at: answer.max(put),
                    measure,
                };
                self.due.push(Due {
                    change,
                    task: Task::Confirm,
                    decision,
                });
            }
        }
    }

    /// When something is to be done next.
    pub(super) fn next(&self) -> Option<Time> {
        self.due.iter().map(|due| due.change.at).min()
    }

    /// Does the first thing that is due at `until` or before; says by which decision, counted from 0.
    pub(super) fn act(&mut self, until: Time) -> Option<(Change, usize)> {
        let first = self.due.iter().position_min_by_key(|due| due.change.at)?;
        if self.due[first].change.at > until {
            return None;
        }
        let Due {
            change, decision, ..
        } = self.due.remove(first);
        self.intended = change.measure;
        Some((change, decision))
    }
}

/// When somebody answers a measure that waits for a person since then, and whether the answer is yes.
pub(super) fn answer(
    world: &World<'_>,
    plan: &Plan,
    Change { at, measure }: Change,
    dice: &mut Dice,
) -> (Time, bool) {
    let review = &world.scenario.review;
    let deserved = plan.deserves(at) >= measure;
    let chance = if deserved {
        review.confirms_true_ppm
    } else {
        review.confirms_false_ppm
    };
    (at.plus(review.after.draw(dice)), happens(dice, chance))
}

/// The greatest measure up to `measure` that needs no person.
pub(super) fn without_person(policy: &Policy, measure: Measure) -> Measure {
    let is_free =
        |lesser: &Measure| *lesser <= measure && policy.confirm_of(*lesser) == Confirm::Auto;
    Measure::ALL
        .iter()
        .copied()
        .rfind(is_free)
        .unwrap_or(Measure::None)
}

/// What a platform does about a borrower on the ground of decisions, all of which are known.
pub(super) fn puts(
    world: &World<'_>,
    plan: &Plan,
    platform: u32,
    decided: &[Change],
) -> Vec<Change> {
    let mut enforcement = Enforcement::new(world.seed, plan.borrower, platform);
    let mut done = Vec::new();
    for change in decided {
        while let Some((act, _)) = enforcement.act(change.at) {
            push(&mut done, act);
        }
        enforcement.decided(world, plan, platform, *change);
    }
    while let Some((act, _)) = enforcement.act(Time::MAX) {
        push(&mut done, act);
    }
    done
}

/// Adds a change, unless it changes nothing.
pub(super) fn push(changes: &mut Vec<Change>, new: Change) {
    if measure_after(changes) != new.measure {
        match changes.last_mut() {
            Some(last) if last.at == new.at => last.measure = new.measure,
            _ => changes.push(new),
        }
    }
}

/// The measure after all changes.
pub(super) fn measure_after(changes: &[Change]) -> Measure {
    changes
        .last()
        .map_or(Measure::None, |change| change.measure)
}

/// The measure at an instant.
pub(super) fn measure_at(changes: &[Change], at: Time) -> Measure {
    let next = changes.partition_point(|change| change.at <= at);
    measure_after(&changes[..next])
}

/// The greater of two at every instant.
pub(super) fn greater(one: &[Change], other: &[Change]) -> Vec<Change> {
    if one.is_empty() || other.is_empty() {
        return [one, other].concat();
    }

    let instants = one.iter().chain(other).map(|change| change.at);
    let mut both = Vec::new();
    for at in instants.sorted_unstable().dedup() {
        let measure = measure_at(one, at).max(measure_at(other, at));
        push(&mut both, Change { at, measure });
    }
    both
}
