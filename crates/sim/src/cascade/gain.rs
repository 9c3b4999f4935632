//! What lenders gain from their measures, and what these cost good borrowers. The figures mean the
//! same in every scenario, with and without sharing.

use std::collections::BTreeSet;

use interlock_record::{Measure, Time};

use super::applications::Applicant;
use super::circle::Dependent;
use super::draw::{Stream, dice, happens};
use super::enforcement::{Change, measure_after, measure_at};
use super::lending::Course;
use super::loan_tally::LoanTally;
use super::plan::{Draw, Plan};
use super::stories::Stories;
use super::tally::has_flagged;
use super::world::World;

/// The gains and costs of a run. A *warning* is `REVIEW` or a more severe measure, and amounts are in
/// the smallest unit of a currency.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GainTally {
    /// What draws, and applicants who never repay, would take if there were no measures.
    pub at_risk: u64,
    /// What they took.
    pub lost: u64,
    /// The difference between the two, or zero if they took more.
    pub prevented: u64,
    /// People with any money at risk.
    pub bad_people: u64,
    /// Draws, and applications for loans that are never repaid.
    pub bad_attempts: u64,
    /// Those of them that met a warning.
    pub bad_warned: u64,
    /// Other people who got a warning while they deserved none, on an account or an application.
    pub good_troubled: u64,
    /// Those of them for whom such a warning was exactly `REVIEW`.
    pub good_questioned: u64,
    /// Measures from `REDUCE_LIMIT` upwards that were undeserved when they were imposed on an account
    /// or an application, counted once for each person and lender.
    pub wrongful_measures: u64,
    /// People who would have paid, but defaulted because restrictions left them short of credit.
    pub induced_defaults: u64,
    /// What those defaults cost. It is not part of `lost`.
    pub induced_amount: u64,
}

impl GainTally {
    /// The figures of one borrower.
    pub(super) fn of(world: &World<'_>, plan: &Plan, stories: &Stories, loans: &LoanTally) -> Self {
        let mut gain = Self {
            at_risk: loans.alone.lent,
            lost: loans.together.lent,
            ..Self::default()
        };

        for draw in &plan.draws {
            gain.at_risk += draw.amount;
            gain.lost += paid(world, plan, stories, draw);
            gain.count_bad_attempt(measure_at(stories.done_by(draw.platform), draw.at));
        }
        gain.prevented = gain.at_risk.saturating_sub(gain.lost);
        gain.bad_people = u64::from(gain.at_risk > 0);

        let end = world.scenario.end();
        let mut imposed = imposed_on_accounts(plan, stories, end);
        for (applicant, course) in &plan.answered {
            for (application, answer) in applicant.applications.iter().zip(&course.answers) {
                if applicant.repays_after.is_none() {
                    gain.count_bad_attempt(answer.measure);
                } else if answer.measure >= Measure::Review {
                    let change = Change {
                        at: application.at,
                        measure: answer.measure,
                    };
                    imposed.push((application.platform, change));
                }
            }
        }
        gain.count_undeserved(plan, &imposed);

        // The debts of an applicant without accounts lie outside the scenario, so nobody reports them.
        let is_refused = loans.ring == 0 && is_refused_everywhere(plan);
        if (is_refused || plan.ends_in_default())
            && let Some(dependent) = Dependent::of(world, plan.borrower)
            && (plan.ends_in_default() || dependent.recovers_after.is_none())
        {
            gain.induced_defaults = 1;
            gain.induced_amount = dependent.amount;
        }
        gain
    }

    /// The figures of one person of a scenario with applicants, which has no flags or accounts.
    pub(super) fn of_applicant(
        world: &World<'_>,
        applicant: Applicant,
        course: Course,
        loans: &LoanTally,
    ) -> Self {
        let mut plan = Plan::new(applicant.borrower);
        plan.answered.push((applicant, course));
        Self::of(world, &plan, &Stories::nothing(), loans)
    }

    pub(super) const fn add(&mut self, other: Self) {
        self.at_risk += other.at_risk;
        self.lost += other.lost;
        // Not a sum: an applicant who is refused one loan may take a larger one instead.
        self.prevented = self.at_risk.saturating_sub(self.lost);
        self.bad_people += other.bad_people;
        self.bad_attempts += other.bad_attempts;
        self.bad_warned += other.bad_warned;
        self.good_troubled += other.good_troubled;
        self.good_questioned += other.good_questioned;
        self.wrongful_measures += other.wrongful_measures;
        self.induced_defaults += other.induced_defaults;
        self.induced_amount += other.induced_amount;
    }

    fn count_bad_attempt(&mut self, measure: Measure) {
        self.bad_attempts += 1;
        self.bad_warned += u64::from(measure >= Measure::Review);
    }

    /// Judges the warnings that platforms imposed on one borrower.
    fn count_undeserved(&mut self, plan: &Plan, imposed: &[(u32, Change)]) {
        let mut wrongful = BTreeSet::new();
        for &(platform, Change { at, measure }) in imposed {
            let deserved = plan.deserves(at);
            if self.bad_people == 0 && deserved < Measure::Review {
                self.good_troubled = 1;
                self.good_questioned |= u64::from(measure == Measure::Review);
            }
            if measure >= Measure::ReduceLimit && measure > deserved {
                wrongful.insert(platform);
            }
        }
        self.wrongful_measures = wrongful.len() as u64;
    }
}

/// How much of a draw its platform pays. Trying again does not change the result of a request for proof.
pub(super) fn paid(world: &World<'_>, plan: &Plan, stories: &Stories, draw: &Draw) -> u64 {
    let scenario = world.scenario;
    let measure = measure_at(stories.done_by(draw.platform), draw.at);
    if scenario.effects.is_none() {
        return if measure >= Measure::Freeze {
            0
        } else {
            draw.amount
        };
    }
    let mut dice = dice(
        world.seed,
        Stream::Proof,
        plan.borrower.into(),
        draw.platform.into(),
    );
    if scenario.asks_for_proof(measure) && happens(&mut dice, scenario.proof_stops_ppm()) {
        return 0;
    }
    scenario.payable(measure, draw.amount)
}

/// What lenders that had flagged the borrower themselves refused of loans that are never repaid.
pub(super) fn refused_by_issuers(plan: &Plan) -> u64 {
    let bad = plan
        .answered
        .iter()
        .filter(|(applicant, _)| applicant.repays_after.is_none());
    bad.flat_map(|(applicant, course)| applicant.applications.iter().zip(&course.answers))
        .filter(|(application, _)| has_flagged(plan, application.platform, application.at))
        .map(|(application, answer)| application.amount - answer.offer)
        .sum()
}

/// Each rise to a warning on one of the borrower's accounts before `end`, with its platform.
fn imposed_on_accounts(plan: &Plan, stories: &Stories, end: Time) -> Vec<(u32, Change)> {
    let mut imposed = Vec::new();
    for (platform, opened) in plan.accounts() {
        let done = stories.done_by(platform);
        for (index, change) in done.iter().enumerate() {
            let before = measure_after(&done[..index]);
            if change.measure > before.max(Measure::Observe) && (opened..end).contains(&change.at) {
                imposed.push((platform, *change));
            }
        }
    }
    imposed
}

/// Whether somebody without any account has applied, and got no loan.
fn is_refused_everywhere(plan: &Plan) -> bool {
    let mut courses = plan.answered.iter().map(|(_, course)| course);
    plan.lenders.is_empty() && courses.any(|it| it.loans.is_empty() && !it.answers.is_empty())
}
