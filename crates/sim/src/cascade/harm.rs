//! What a policy does to people at platforms that have not flagged them, and whose story shows that best.
//! These figures are no columns: a row's keys are fixed.

use std::cmp::Reverse;

use interlock_record::{Measure, Time};

use super::lending::Course;
use super::loan_tally::LoanTally;
use super::plan::Plan;
use super::scenario::Scenario;
use super::stories::{Stories, gravest};
use super::tally::{Tally, has_flagged, spans};

/// The figures of a run. Times are in µs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Harm {
    /// People by their most severe measure at such a platform: those who deserved it at some time, and the others.
    pub elsewhere: [[u64; 2]; Measure::ALL.len()],
    /// People whom such a platform locked while they deserved it.
    pub rightly_locked_elsewhere: u64,
    /// The time of all undeserved locks at such platforms.
    pub wrongful_micros: u128,
    /// The most platforms that locked one person without its deserving it when they did.
    pub widest_mistake: u64,
    /// For each person whom such a platform locked wrongly: the time from the last flag before that.
    pub spread_after: Vec<u64>,
    /// For each person who was locked wrongly: for how long any undeserved lock was in force.
    pub lasted: Vec<u64>,
    /// The best example of a borrower who was affected rightly, and of one who was affected by mistake.
    pub examples: [Option<Example>; 2],
}

/// A borrower to follow. The greater example shows more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Example {
    /// How many platforms locked or refused it.
    platforms: usize,
    /// Its most severe measure at a platform that had not flagged it.
    elsewhere: Measure,
    /// Whether every lock was lifted in the end, after a retraction if it was a mistake.
    is_lifted: bool,
    borrower: Reverse<u32>,
}

impl Example {
    /// The borrower's number.
    pub const fn borrower(self) -> u32 {
        self.borrower.0
    }
}

impl Harm {
    /// The figures of one borrower, whose other figures are in `tally`.
    pub(super) fn of(scenario: &Scenario, plan: &Plan, stories: &Stories, tally: &Tally) -> Self {
        let mut harm = Self::default();
        if plan.acts.is_empty() {
            return harm;
        }
        let (mut elsewhere, mut platforms, mut is_lifted) = (stories.shared, 0, true);
        let mut first_wrongful = None::<Time>;
        let is_deserved = |at| plan.deserves(at) >= scenario.watch;
        for story in &stories.platforms {
            let unasked =
                story.done.iter().take_while(|it| !has_flagged(plan, story.platform, it.at));
            elsewhere = elsewhere.max(gravest(&story.done[..unasked.count()]));
            let locks = spans(&story.done, scenario);
            platforms += usize::from(!locks.is_empty());
            harm.widest_mistake += u64::from(locks.iter().any(|(from, _)| !is_deserved(*from)));
            for (from, until) in locks {
                is_lifted &= until < scenario.end();
                if has_flagged(plan, story.platform, from) {
                    continue;
                }
                if is_deserved(from) {
                    harm.rightly_locked_elsewhere = 1;
                } else {
                    first_wrongful = Some(first_wrongful.map_or(from, |it| it.min(from)));
                }
            }
        }
        let deserved = plan.truths.iter().map(|it| it.deserves).max().unwrap_or(Measure::None);
        harm.elsewhere[usize::from(elsewhere.number())][usize::from(deserved < elsewhere)] += 1;
        harm.spread_after.extend(first_wrongful.and_then(|locked| {
            let flags = plan.flags().map(|(act, _)| act.placed.position.time);
            u64::try_from(locked.since(flags.filter(|at| *at <= locked).max()?).micros()).ok()
        }));
        if tally.persons_locked_wrongful > 0 {
            harm.lasted.push(u64::try_from(tally.wrongful_person_micros).unwrap_or(u64::MAX));
        }
        let is_mistake = tally.persons_locked_true == 0
            && (tally.persons_flagged_mistaken > 0 || deserved < elsewhere);
        is_lifted &= tally.flags_taken_back == tally.flags_mistaken;
        let example = Example { platforms, elsewhere, is_lifted, borrower: Reverse(plan.borrower) };
        harm.examples[usize::from(is_mistake)] = Some(example);
        harm
    }

    /// The example that one person of a scenario with applicants gives.
    pub(super) fn of_applicant(borrower: u32, loans: &LoanTally, course: &Course) -> Self {
        let mut harm = Self::default();
        let elsewhere = course.answers.iter().map(|it| it.measure).max().unwrap_or(Measure::None);
        let platforms = course.answers.iter().filter(|it| it.offer == 0).count();
        let example =
            Example { platforms, elsewhere, is_lifted: false, borrower: Reverse(borrower) };
        harm.examples[usize::from(loans.honest > 0)] = Some(example);
        harm
    }

    pub(super) fn add(&mut self, other: Self) {
        let sums = self.elsewhere.as_flattened_mut().iter_mut();
        sums.zip(other.elsewhere.as_flattened()).for_each(|(sum, more)| *sum += more);
        self.rightly_locked_elsewhere += other.rightly_locked_elsewhere;
        self.wrongful_micros += other.wrongful_micros;
        self.widest_mistake = self.widest_mistake.max(other.widest_mistake);
        self.spread_after.extend(other.spread_after);
        self.lasted.extend(other.lasted);
        self.examples = [0, 1].map(|index| self.examples[index].max(other.examples[index]));
    }
}
