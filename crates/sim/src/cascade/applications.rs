//! Who asks which lenders for money, and when: drawn person by person, whatever the lenders answer. So
//! the same people ask for the same money with a consortium and without one.

use interlock_record::{Span, Time, saturating_usize};

use super::draw::{Stream, dice, happens};
use super::plan::different_lenders;
use super::scenario::{Applicants, Numbers, Scenario, Spread};
use interlock_trials::dice::Dice;

/// A regular repays a drawdown this long after the next one, so that the line is never empty.
const OVERLAP: Span = Span::from_days(1);

/// Somebody who asks for money.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Applicant {
    pub borrower: u32,
    /// The index of its group, or of the cause for which it applies.
    pub group: usize,
    /// Whether it is one of the scenario's `[regulars]`.
    pub is_regular: bool,
    /// Its applications and drawdowns, in order of time.
    pub applications: Vec<Application>,
    /// Whether it reaches all its lenders through one marketplace, which tells them so.
    pub is_one_journey: bool,
    /// How many offers it takes.
    pub takes: usize,
    /// How long after a loan it pays back; none: never.
    pub repays_after: Option<Span>,
}

/// One lender is asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Application {
    pub kind: RequestKind,
    pub at: Time,
    pub platform: u32,
    pub amount: u64,
    /// How long it takes until the other lenders know of the application, and of the loan.
    pub gossip: (Span, Span),
    /// If somebody at the lender has to look: how long that takes, and whether the answer is no.
    pub review: (Span, bool),
    /// Whoever takes only some of the offers takes those with the least of these.
    pub rank: u64,
}

/// What a lender is asked for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RequestKind {
    NewLoan,
    /// Money from an existing credit line. No activity rule counts it as an application.
    Drawdown,
}

impl Applicant {
    /// The indexes of its applications, without the drawdowns.
    pub(super) fn new_loans(&self) -> impl Iterator<Item = usize> {
        let indexes = 0..self.applications.len();
        indexes.filter(|index| self.applications[*index].kind == RequestKind::NewLoan)
    }

    /// One of the scenario's people.
    pub(super) fn of(scenario: &Scenario, seed: u64, borrower: u32) -> Option<Self> {
        let mut in_group = borrower;
        for (number, group) in scenario.applicants.iter().enumerate() {
            if in_group >= group.count {
                in_group -= group.count;
                continue;
            }

            // Whoever is in other groups changes nothing for this one.
            let dice = dice(seed, Stream::Applicant, number as u64, in_group.into());
            return Some(match group.draws_every {
                Some(every) => Self::regular(scenario, borrower, (number, group), every, dice),
                None => Self::draw(scenario, borrower, (number, group), scenario.start, dice),
            });
        }
        None
    }

    /// Somebody who draws on each of their credit lines at a fixed interval, until the scenario ends.
    fn regular(
        scenario: &Scenario,
        borrower: u32,
        (number, group): (usize, &Applicants),
        every: Spread,
        mut dice: Dice,
    ) -> Self {
        let every = every.draw(&mut dice);
        let lines = dice.weighted(&group.lenders);

        let mut applications = Vec::new();
        for platform in different_lenders(&scenario.platforms, lines, &mut dice) {
            let gossip = scenario.delays.of(platform).gossip;
            // Trying again does not change the result of a request for proof.
            let review = (
                scenario.review.after.draw(&mut dice),
                happens(&mut dice, scenario.review.confirms_false_ppm),
            );
            let mut at = scenario.start.plus(part_of(every, &mut dice));
            while at <= scenario.end() && at < Time::MAX {
                applications.push(Application {
                    kind: RequestKind::Drawdown,
                    at,
                    platform,
                    amount: group.amount.draw(&mut dice),
                    gossip: (gossip.draw(&mut dice), gossip.draw(&mut dice)),
                    review,
                    rank: 0,
                });
                at = at.plus(every);
            }
        }

        applications.sort_by_key(|application| application.at);
        let repays_after = Span::from_micros(every.micros() + OVERLAP.micros());
        Self {
            borrower,
            group: number,
            is_regular: true,
            applications,
            is_one_journey: false,
            takes: 0,
            repays_after: Some(repays_after.unwrap_or(Span::MAX)),
        }
    }

    /// Somebody who applies as `group` says, whose onset is counted from `start`.
    pub(super) fn draw(
        scenario: &Scenario,
        borrower: u32,
        (number, group): (usize, &Applicants),
        start: Time,
        mut dice: Dice,
    ) -> Self {
        let asked = dice.weighted(&group.lenders);
        let takes = group.takes.map_or(asked, |takes| takes.draw(&mut dice));
        let repays_after = group.repays_after.map(|after| after.draw(&mut dice));
        let is_one_journey = happens(&mut dice, group.marketplace_ppm);
        let begins = start.plus(group.onset.draw(&mut dice));
        let within = group.within.draw(&mut dice);

        // The last lender holds the credit line, and gets an application only if all lenders do.
        let needed = (asked + u64::from(group.line.is_some())).min(scenario.platforms.count.into());
        let lenders = different_lenders(&scenario.platforms, needed, &mut dice);
        let refused_ppm = match repays_after {
            None => scenario.proof_stops_ppm(),
            Some(_) => scenario.review.confirms_false_ppm,
        };

        let request = |platform, after, amount: Numbers, dice: &mut Dice| {
            let gossip = scenario.delays.of(platform).gossip;
            Application {
                kind: RequestKind::NewLoan,
                at: begins.plus(after),
                platform,
                amount: amount.draw(dice),
                gossip: (gossip.draw(dice), gossip.draw(dice)),
                review: (scenario.review.after.draw(dice), happens(dice, refused_ppm)),
                rank: dice.next(),
            }
        };

        let mut applications = Vec::new();
        for (number, &platform) in (0..asked).zip(&lenders) {
            let after = match number {
                0 => Span::ZERO,
                1 => within,
                _ => part_of(within, &mut dice),
            };
            applications.push(request(platform, after, group.amount, &mut dice));
        }

        if let Some(line) = group.line
            && let Some(&platform) = lenders.last()
        {
            // Trying again does not change the result of a request for proof.
            let review = (
                scenario.review.after.draw(&mut dice),
                happens(&mut dice, refused_ppm),
            );
            for _ in 0..line.drawdowns.draw(&mut dice) {
                let after = line.after.draw(&mut dice);
                let drawn = request(platform, after, line.amount, &mut dice);
                applications.push(Application {
                    kind: RequestKind::Drawdown,
                    review,
                    ..drawn
                });
            }
        }

        applications.sort_by_key(|application| application.at);
        let takes = saturating_usize(takes);
        Self {
            borrower,
            group: number,
            is_regular: false,
            applications,
            is_one_journey,
            takes,
            repays_after,
        }
    }
}

/// Any part of a span.
fn part_of(most: Span, dice: &mut Dice) -> Span {
    let least = Span::ZERO;
    Spread { least, most }.draw(dice)
}
