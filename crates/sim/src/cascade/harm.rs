//! What a policy does to people at platforms that have not flagged them, and whose story shows that best.

use std::cmp::Reverse;

use interlock_record::{Measure, Statement, Time};

use super::lending::Course;
use super::loan_tally::LoanTally;
use super::plan::Plan;
use super::scenario::Scenario;
use super::stories::{Stories, gravest};
use super::tally::{Tally, has_flagged, micros, spans};

/// The figures of a run. Times are in µs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Harm {
    /// People by their most severe measure at such a platform: those who deserved it at some time, and the others.
    pub elsewhere: [[u64; 2]; Measure::ALL.len()],
    /// People whom such a platform locked while they deserved it.
    pub rightly_locked_elsewhere: u64,
    /// The time of all undeserved locks at such platforms.
    pub wrongful_micros: u128,
    /// The part of it that belongs to locks which were deserved when they began.
    pub outlasting_micros: u128,
    /// The people who had such locks.
    pub outlasted: u64,
    /// What borrowers could not draw at such platforms, and what they were lent less than by isolated ones.
    pub amount_contained: u64,
    /// The most platforms that locked one person without its deserving it when they did.
    pub widest_mistake: u64,
    /// For each person whom such a platform locked wrongly: the time from the last flag, or activity that can lock.
    pub spread_after: Vec<u64>,
    /// For each of them whose wrongful locks there have all ended: the time from the first lock until then.
    pub lifted_after: Vec<u64>,
    /// The others, who still have such a lock at the end.
    pub never_lifted: u64,
    /// The best example of a borrower who was restricted rightly, and of one who was restricted by mistake.
    pub examples: [Option<Example>; 2],
}

/// A borrower to follow. The greater example shows more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Example {
    /// Whether a mistake made it fall behind, and the arrears brought further locks.
    is_circle: bool,
    /// How many platforms locked or refused it.
    platforms: usize,
    /// Its most severe measure at a platform that had not flagged it.
    elsewhere: Measure,
    /// In a circle, the credit that it needs, if it has several accounts. With less, the policy matters more.
    needs_ppm: Option<Reverse<u64>>,
    /// Whether every lock was lifted in the end, after a retraction if it was a mistake.
    is_lifted: bool,
    borrower: Reverse<u32>,
}

impl Example {
    /// The borrower's number.
    pub const fn borrower(self) -> u32 {
        self.borrower.0
    }

    /// Whether a mistake made the borrower fall behind, and the arrears brought further locks.
    pub const fn is_circle(self) -> bool {
        self.is_circle
    }

    /// None if nothing happened that the borrower would notice.
    fn if_restricted(self) -> Option<Self> {
        (self.platforms > 0 || self.elsewhere > Measure::Observe).then_some(self)
    }
}

impl Harm {
    /// The figures of one borrower. `tally` has its times and amounts already.
    pub(super) fn of(scenario: &Scenario, plan: &Plan, stories: &Stories, tally: &Tally) -> Self {
        let mut harm = tally.harm.clone();
        harm.outlasted = u64::from(harm.outlasting_micros > 0);
        if plan.acts.is_empty() {
            return harm;
        }

        let mut elsewhere = stories.shared;
        let mut platforms = 0;
        let mut is_lifted = true;
        let mut wrongful = None::<(Time, Time)>;
        let is_deserved = |at| plan.deserves(at) >= scenario.watch;
        for story in &stories.platforms {
            let unasked = story
                .done
                .iter()
                .take_while(|it| !has_flagged(plan, story.platform, it.at));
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
                    let (first, last) = wrongful.unwrap_or((from, until));
                    wrongful = Some((first.min(from), last.max(until)));
                }
            }
        }

        let deserved = plan
            .truths
            .iter()
            .map(|it| it.deserves)
            .max()
            .unwrap_or(Measure::None);
        harm.elsewhere[usize::from(elsewhere.number())][usize::from(deserved < elsewhere)] += 1;

        if let Some((locked, lifted)) = wrongful {
            let rules = &scenario.policies.at(locked).activities;
            let is_evidence = |statement: &Statement| match statement {
                Statement::Activity(activity) => rules
                    .iter()
                    .any(|rule| rule.kind == activity.kind && rule.measure >= scenario.watch),
                other => matches!(other, Statement::Flag(_)),
            };
            let evidence = plan
                .acts
                .iter()
                .map(|act| &act.placed)
                .filter(|it| is_evidence(&it.statement));
            let flagged = evidence
                .map(|it| it.position.time)
                .filter(|at| *at <= locked)
                .max();
            harm.spread_after
                .extend(flagged.map(|at| micros(at, locked)));
            if lifted < scenario.end() {
                harm.lifted_after.push(micros(locked, lifted));
            } else {
                harm.never_lifted = 1;
            }
        }

        let is_circle = tally.circle.added_locks() > 0;
        let is_mistake = tally.persons_locked_true == 0
            && (tally.persons_flagged_mistaken > 0 || deserved < elsewhere);
        is_lifted &= tally.flags_taken_back == tally.flags_mistaken;
        let example = Example {
            is_circle,
            platforms,
            elsewhere,
            needs_ppm: (is_circle && plan.lenders.len() > 1).then_some(Reverse(plan.needs_ppm)),
            is_lifted,
            borrower: Reverse(plan.borrower),
        };
        harm.examples[usize::from(is_mistake || is_circle)] = example.if_restricted();
        harm
    }

    /// The example that one person of a scenario with applicants gives.
    pub(super) fn of_applicant(borrower: u32, loans: &LoanTally, course: &Course) -> Self {
        let mut harm = Self::default();
        let elsewhere = course
            .answers
            .iter()
            .map(|it| it.measure)
            .max()
            .unwrap_or(Measure::None);
        let platforms = course.answers.iter().filter(|it| it.offer == 0).count();
        let example = Example {
            is_circle: false,
            platforms,
            elsewhere,
            needs_ppm: None,
            is_lifted: false,
            borrower: Reverse(borrower),
        };
        harm.examples[usize::from(loans.honest > 0)] = example.if_restricted();
        harm
    }

    pub(super) fn add(&mut self, other: Self) {
        let sums = self.elsewhere.as_flattened_mut().iter_mut();
        sums.zip(other.elsewhere.as_flattened())
            .for_each(|(sum, more)| *sum += more);
        self.rightly_locked_elsewhere += other.rightly_locked_elsewhere;
        self.wrongful_micros += other.wrongful_micros;
        self.outlasting_micros += other.outlasting_micros;
        self.outlasted += other.outlasted;
        self.amount_contained += other.amount_contained;
        self.widest_mistake = self.widest_mistake.max(other.widest_mistake);
        self.spread_after.extend(other.spread_after);
        self.lifted_after.extend(other.lifted_after);
        self.never_lifted += other.never_lifted;
        self.examples = [0, 1].map(|index| self.examples[index].max(other.examples[index]));
    }
}
