//! What came of applications: money lent to people who never pay back, and what it cost all others. Each
//! person is counted twice: where every lender is alone, and where lenders share what they see.

use std::collections::BTreeMap;

use interlock_record::Time;

use super::applications::Applicant;
use super::lending::Course;

/// Micros of a minute.
const MINUTE_MICROS: i64 = 60_000_000;

/// What lenders lent to people who never pay back.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Lost {
    /// All of it.
    pub lent: u64,
    /// What each had got when a lender first refused.
    pub before_refusal: u64,
    /// How many persons got a loan.
    pub borrowers: u64,
}

/// What the rules cost regulars, who only draw on their credit lines and always repay.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RegularTally {
    /// How many they are.
    pub persons: u64,
    /// Those whom any lender asked for proof.
    pub asked: u64,
    /// Those whom any lender refused, or offered less.
    pub refused: u64,
    /// The drawdowns that they requested.
    pub drawdowns: u64,
    /// Those for which they were asked for proof.
    pub proofs: u64,
}

/// What came of applications.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LoanTally {
    /// Applications, those at different lenders counted each.
    pub applications: u64,
    /// People who never pay back.
    pub ring: u64,
    /// What was lent to them where every lender is alone.
    pub alone: Lost,
    /// What was lent to them where lenders share what they see.
    pub together: Lost,
    /// People who pay back.
    pub honest: u64,
    /// Of those, the ones who were asked one question more by any lender.
    pub honest_asked: u64,
    /// Those whom any lender refused, or offered less.
    pub honest_refused: u64,
    /// Those who got no loan at all.
    pub honest_without: u64,
    /// The regulars, who also count among the people who pay back.
    pub regulars: RegularTally,
    /// What was lent in each minute to people who never pay back: where every lender is alone, and where they share
    /// what they see. The key is the minute's end.
    pub minutes: BTreeMap<Time, [u64; 2]>,
}

impl LoanTally {
    /// What came of one person's applications.
    pub(super) fn of(applicant: &Applicant, alone: &Course, together: &Course) -> Self {
        let mut tally = Self {
            applications: applicant.new_loans().count() as u64,
            ..Self::default()
        };
        if applicant.repays_after.is_none() {
            tally.ring = 1;
            tally.alone = Lost::by(alone);
            tally.together = Lost::by(together);
            for (which, course) in [alone, together].into_iter().enumerate() {
                for loan in &course.loans {
                    tally.minutes.entry(minute_end(loan.at)).or_default()[which] += loan.amount;
                }
            }
            return tally;
        }
        tally.honest = 1;
        let answers = || applicant.applications.iter().zip(&together.answers);
        tally.honest_asked = u64::from(answers().any(|(_, answer)| answer.is_asked));
        let refused = answers().any(|(asked, answer)| answer.offer < asked.amount);
        tally.honest_refused = u64::from(refused);
        tally.honest_without = u64::from(together.loans.is_empty());

        if applicant.is_regular {
            tally.regulars = RegularTally {
                persons: 1,
                asked: tally.honest_asked,
                refused: tally.honest_refused,
                drawdowns: together.answers.len() as u64,
                proofs: together.answers.iter().filter(|it| it.is_asked).count() as u64,
            };
        }
        tally
    }

    /// Adds what came of others' applications.
    pub(super) fn add(&mut self, other: Self) {
        self.applications += other.applications;
        self.ring += other.ring;
        self.alone.add(other.alone);
        self.together.add(other.together);
        self.honest += other.honest;
        self.honest_asked += other.honest_asked;
        self.honest_refused += other.honest_refused;
        self.honest_without += other.honest_without;
        self.regulars.add(other.regulars);
        for (minute, lent) in other.minutes {
            let sums = self.minutes.entry(minute).or_default();
            sums[0] += lent[0];
            sums[1] += lent[1];
        }
    }
}

impl RegularTally {
    const fn add(&mut self, other: Self) {
        self.persons += other.persons;
        self.asked += other.asked;
        self.refused += other.refused;
        self.drawdowns += other.drawdowns;
        self.proofs += other.proofs;
    }
}

impl Lost {
    fn by(course: &Course) -> Self {
        let lent = |until: Time| {
            let loans = course.loans.iter().filter(|loan| loan.at < until);
            loans.map(|loan| loan.amount).sum()
        };
        Self {
            lent: lent(Time::MAX),
            before_refusal: lent(course.first_refusal().unwrap_or(Time::MAX)),
            borrowers: u64::from(!course.loans.is_empty()),
        }
    }

    const fn add(&mut self, other: Self) {
        self.lent += other.lent;
        self.before_refusal += other.before_refusal;
        self.borrowers += other.borrowers;
    }
}

/// The end of the minute in which something happens.
fn minute_end(at: Time) -> Time {
    let minutes = at.micros().div_euclid(MINUTE_MICROS) + 1;
    Time::from_micros(minutes * MINUTE_MICROS).unwrap_or(Time::MAX)
}
