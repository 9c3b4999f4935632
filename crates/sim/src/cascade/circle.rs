//! The circle: a restriction leaves a borrower short of credit, the borrower falls behind, lenders report
//! the arrears, and those bring further restrictions.
//!
//! No decision depends on a later statement. So arrears are first played as if no new credit ever paid
//! them. That shows when it does, and they are then played again up to that time.

use std::collections::BTreeSet;

use interlock_record::{Measure, Span, Time};

use super::circle_tally::{CircleTally, is_circle};
use super::draw::{Stream, dice, happens};
use super::enforcement::measure_at;
use super::feedback::NoConvergence;
use super::loan_tally::LoanTally;
use super::plan::{Arrears, Plan};
use super::scenario::{CutOff, MAX_EPISODES, PPM, Scenario};
use super::stories::{self, Stories};
use super::world::World;

/// What is said and done about one borrower.
pub(super) struct Fate {
    pub plan: Plan,
    pub loans: LoanTally,
    pub stories: Stories,
    pub circle: CircleTally,
}

/// A borrower who depends on new credit, with its own values of the fields of [`CutOff`].
pub(super) struct Dependent<'a> {
    scenario: &'a Scenario,
    cut_off: &'a CutOff,
    needs_ppm: u64,
    /// `None` if it finds no money elsewhere.
    pub recovers_after: Option<Span>,
    pub amount: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Credit {
    Short,
    Enough,
}

impl Fate {
    /// Follows a plan, and the arrears that the decisions on it cause.
    ///
    /// # Errors
    /// [`NoConvergence`].
    pub(super) fn of(world: &World<'_>, mut plan: Plan) -> Result<Self, NoConvergence> {
        if plan.is_uneventful() || plan.would_never_pay() {
            return Self::decided(world, plan);
        }
        let Some(dependent) = Dependent::of(world, plan.borrower) else {
            return Self::decided(world, plan);
        };

        plan.needs_ppm = dependent.needs_ppm;
        let without_arrears = Self::decided(world, plan.clone())?;
        let mut latest = None;
        let mut since = Time::MIN;
        for _ in 0..MAX_EPISODES {
            let known = latest.as_ref().unwrap_or(&without_arrears);
            let Some(from) = dependent.falls_behind(known, since) else {
                break;
            };
            let creditors = known.creditors(from);
            let behind = |until| {
                let arrears = (&dependent.cut_off.arrears, Arrears { from, until });
                plan.with_arrears(world, arrears, &creditors)
            };

            let recovered = dependent.recovers_after.map(|after| from.plus(after));
            let unaided = Self::decided(world, behind(recovered))?;
            let caught_up = dependent.catches_up(&unaided, from);
            let Some(until) = caught_up.filter(|at| *at < recovered.unwrap_or(Time::MAX)) else {
                // The borrower defaults, or has found money elsewhere and no longer depends on credit.
                latest = Some(unaided);
                break;
            };

            plan = behind(Some(until));
            latest = Some(Self::decided(world, plan.clone())?);
            since = until;
        }

        let Some(mut fate) = latest else {
            return Ok(without_arrears);
        };
        fate.circle = CircleTally::of(&dependent, world.scenario, &without_arrears, &fate);
        // Reviewers have seen true arrears. But what rests on a wrongful restriction is counted as wrongful too.
        if is_circle(&without_arrears.plan, &fate.plan) {
            fate.plan.truths = without_arrears.plan.truths;
        }
        Ok(fate)
    }

    /// What lenders make of exactly the plan's statements.
    fn decided(world: &World<'_>, mut plan: Plan) -> Result<Self, NoConvergence> {
        let loans = plan.lend(world);
        Ok(Self {
            stories: stories::of(world, &plan)?,
            plan,
            loans,
            circle: CircleTally::default(),
        })
    }

    /// The platforms at which the borrower has an account at `at`.
    fn creditors(&self, at: Time) -> Vec<u32> {
        let open = self.plan.accounts().filter(|(_, opened)| *opened <= at);
        let platforms: BTreeSet<u32> = open.map(|(platform, _)| platform).collect();
        platforms.into_iter().collect()
    }
}

impl<'a> Dependent<'a> {
    /// `None` for a borrower who does not depend on credit. A greater share only adds people.
    pub(super) fn of(world: &World<'a>, borrower: u32) -> Option<Self> {
        let cut_off = world.scenario.cut_off.as_ref()?;
        let mut dice = dice(world.seed, Stream::CutOff, borrower.into(), 0);
        if !happens(&mut dice, cut_off.defaults_ppm) {
            return None;
        }

        let amount = cut_off.amount.draw(&mut dice);
        let needs_ppm = cut_off.needs_ppm.draw(&mut dice);
        let recovers = happens(&mut dice, cut_off.recovers_ppm);
        Some(Self {
            scenario: world.scenario,
            cut_off,
            needs_ppm,
            recovers_after: recovers.then(|| cut_off.recovers_after.draw(&mut dice)),
            amount,
        })
    }

    /// The first missed payment from `since` on.
    fn falls_behind(&self, fate: &Fate, since: Time) -> Option<Time> {
        self.has_had(Credit::Short, self.cut_off.after, fate, since)
    }

    /// When new credit has paid the arrears that began at `from`.
    pub(super) fn catches_up(&self, fate: &Fate, from: Time) -> Option<Time> {
        self.has_had(Credit::Enough, self.cut_off.catches_up, fate, from)
    }

    /// When the borrower has first had such credit for `duration` without a break, counting from `since`.
    fn has_had(&self, credit: Credit, duration: Span, fate: &Fate, since: Time) -> Option<Time> {
        let end = self.scenario.end();
        let mut instants = BTreeSet::from([since, end]);
        for (platform, opened) in fate.plan.accounts() {
            instants.insert(opened);
            instants.extend(fate.stories.done_by(platform).iter().map(|it| it.at));
        }

        let mut due = None;
        for &at in instants.range(since..=end) {
            if due.is_some_and(|due| due <= at) {
                return due;
            }
            if self.credit(fate, at) == credit {
                due.get_or_insert(at.plus(duration));
            } else {
                due = None;
            }
        }
        None
    }

    fn credit(&self, fate: &Fate, at: Time) -> Credit {
        // An honest borrower can always give proof.
        let paid_ppm = |platform: &u32| match measure_at(fate.stories.done_by(*platform), at) {
            Measure::ReduceLimit => self.scenario.effects.map_or(PPM, |it| it.reduced_ppm),
            other => self.scenario.payable(other, PPM),
        };
        let creditors = fate.creditors(at);
        let available: u64 = creditors.iter().map(paid_ppm).sum();
        if available < self.needs_ppm * creditors.len() as u64 {
            Credit::Short
        } else {
            Credit::Enough
        }
    }
}
