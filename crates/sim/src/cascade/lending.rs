//! What lenders answer people who ask for money. The engine decides on each application at once, with
//! the application counted, as a node does that is asked to check it. A drawdown check counts nothing.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use interlock_record::{ActivityKind, IdType, Measure, Position, Span, Time};
use interlock_rules::evidence::{Activity, assemble};
use interlock_rules::timeline::Perspective;
use itertools::Itertools as _;

use super::applications::{Applicant, Application, RequestKind};
use super::enforcement::{measure_at, without_person};
use super::live::own_changes;
use super::plan::{Act, FEED};
use super::scenario::EvidenceScope;
use super::world::World;

/// The journey of somebody who asks through a marketplace: nobody has more than one.
const JOURNEY: &str = "marketplace";

/// Whoever compares offers and takes several takes them so far apart.
const BETWEEN_LOANS: Span = Span::from_secs(60);

/// What came of somebody's applications.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Course {
    /// The answers, in the order of the applications.
    pub answers: Vec<Answer>,
    /// The loans, in order of time.
    pub loans: Vec<Loan>,
    /// The applications and loans as lenders recorded them.
    pub seen: Vec<Seen>,
}

/// A lender's answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Answer {
    /// When the lender has answered for good.
    pub at: Time,
    /// What the engine said.
    pub measure: Measure,
    /// Whether somebody at the lender asked one question more.
    pub is_asked: bool,
    /// How much the lender offers; 0 is a refusal.
    pub offer: u64,
}

/// An offer is taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Loan {
    pub at: Time,
    pub platform: u32,
    pub amount: u64,
}

/// What happens next.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    /// A lender is asked.
    Applies(usize),
    /// Somebody at the lender has looked.
    Answered(usize),
    /// An offer is taken.
    Takes(usize),
    /// The next best of all offers is taken.
    TakesNext,
}

/// What comes of taking an offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Payout {
    Paid,
    Refused,
    /// Somebody at the lender looks first, until then.
    Asked(Time),
}

/// What a lender has seen, and when the others know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Seen {
    pub platform: u32,
    pub arrives: Time,
    pub activity: Activity,
    /// When the others know that it has ended.
    pub end_arrives: Option<Time>,
}

/// The evening of one person.
struct Lending<'a> {
    world: &'a World<'a>,
    applicant: &'a Applicant,
    acts: &'a [Act],
    scope: EvidenceScope,
    queue: BinaryHeap<Reverse<(Time, Event)>>,
    seen: Vec<Seen>,
    answers: Vec<Option<Answer>>,
    /// How many lenders have not answered.
    open: usize,
    /// The offers that were compared, the best first, and how many of them are still wanted.
    compared: VecDeque<usize>,
    wanted: usize,
    loans: Vec<Loan>,
}

impl Course {
    /// What comes of somebody's applications where lenders know so much, and `acts` are published too.
    pub(super) fn of(
        acts: &[Act],
        world: &World<'_>,
        applicant: &Applicant,
        scope: EvidenceScope,
    ) -> Self {
        let count = applicant.applications.len();
        let applications = applicant.applications.iter().enumerate();
        let mut lending = Lending {
            world,
            applicant,
            acts,
            scope,
            queue: applications
                .map(|(index, it)| Reverse((it.at, Event::Applies(index))))
                .collect(),
            seen: Vec::with_capacity(2 * count),
            answers: vec![None; count],
            open: applicant.new_loans().count(),
            compared: VecDeque::new(),
            wanted: applicant.takes,
            loans: Vec::new(),
        };
        while let Some(Reverse((now, event))) = lending.queue.pop() {
            lending.happens(now, event);
        }
        let mut loans = lending.loans;
        loans.sort_by_key(|loan| loan.at);
        Self {
            answers: lending.answers.into_iter().flatten().collect(),
            loans,
            seen: lending.seen,
        }
    }

    /// When a lender first refused.
    pub(super) fn first_refusal(&self) -> Option<Time> {
        self.answers
            .iter()
            .filter(|answer| answer.offer == 0)
            .map(|answer| answer.at)
            .min()
    }
}

impl Lending<'_> {
    fn happens(&mut self, now: Time, event: Event) {
        match event {
            Event::Applies(index) => {
                let answer = self.applies(index, now);
                self.answers[index] = Some(answer);
                if answer.is_asked {
                    self.then(answer.at, Event::Answered(index));
                } else {
                    self.answered(index, now);
                }
            }
            Event::Answered(index) => self.answered(index, now),
            Event::Takes(index) => {
                if let Payout::Asked(until) = self.take(index, now) {
                    self.then(until, Event::Takes(index));
                }
            }
            Event::TakesNext => self.take_next(now),
        }
    }

    fn then(&mut self, at: Time, event: Event) {
        self.queue.push(Reverse((at, event)));
    }

    /// A lender is asked, records the request if it is an application, and decides.
    fn applies(&mut self, index: usize, now: Time) -> Answer {
        let Application {
            kind,
            platform,
            amount,
            gossip,
            ..
        } = self.applicant.applications[index];
        let measure = match kind {
            RequestKind::NewLoan => {
                self.see(platform, ActivityKind::Applied, now, gossip.0);
                self.decides(platform, now)
            }
            RequestKind::Drawdown if self.world.scenario.platforms.checks_drawdowns => {
                self.decides(platform, now)
            }
            // With a counter only checks see activity, and scenarios with credit lines have no flags.
            RequestKind::Drawdown => Measure::None,
        };
        let offer = self.world.scenario.payable(measure, amount);
        if self.world.scenario.asks_for_proof(measure) && !self.has_recent_proof(index, now) {
            return self.asks(index, measure, offer, now);
        }
        Answer {
            at: now,
            is_asked: false,
            measure,
            offer,
        }
    }

    /// Whether this is a drawdown for which its lender still accepts an earlier proof.
    fn has_recent_proof(&self, index: usize, now: Time) -> bool {
        let Some(validity) = self.world.scenario.platforms.accepts_proof_for else {
            return false;
        };
        let requests = &self.applicant.applications;
        if requests[index].kind != RequestKind::Drawdown {
            return false;
        }

        requests
            .iter()
            .zip(&self.answers)
            .filter(|(earlier, _)| earlier.platform == requests[index].platform)
            .filter_map(|(_, answer)| *answer)
            .filter(|answer| answer.is_asked && answer.offer > 0)
            .any(|proof| (proof.at..proof.at.plus(validity)).contains(&now))
    }

    /// Somebody at a lender looks before it offers so much.
    fn asks(&self, index: usize, measure: Measure, offer: u64, now: Time) -> Answer {
        let (after, is_refused) = self.applicant.applications[index].review;
        let offer = if is_refused { 0 } else { offer };
        Answer {
            at: now.plus(after),
            measure,
            is_asked: true,
            offer,
        }
    }

    /// A lender's answer is there.
    fn answered(&mut self, index: usize, now: Time) {
        if self.applicant.applications[index].kind == RequestKind::Drawdown {
            self.then(now, Event::Takes(index));
            return;
        }
        self.open -= 1;
        if self.applicant.takes >= self.applicant.new_loans().count() {
            self.then(now, Event::Takes(index));
        } else if self.open == 0 {
            // Whoever wants fewer loans than it asks for compares the offers once it has them all.
            let rank = |index: &usize| self.applicant.applications[*index].rank;
            self.compared = self.applicant.new_loans().sorted_by_key(rank).collect();
            self.then(now, Event::TakesNext);
        }
    }

    /// Takes the best offer that is left, if another loan is wanted.
    fn take_next(&mut self, now: Time) {
        if self.wanted == 0 {
            return;
        }
        let Some(&index) = self.compared.front() else {
            return;
        };

        let next = match self.take(index, now) {
            Payout::Asked(until) => until,
            Payout::Refused => {
                self.compared.pop_front();
                now
            }
            Payout::Paid => {
                self.compared.pop_front();
                self.wanted -= 1;
                now.plus(BETWEEN_LOANS)
            }
        };
        self.then(next, Event::TakesNext);
    }

    /// Takes what a lender offers, if it still offers anything.
    fn take(&mut self, index: usize, now: Time) -> Payout {
        let Application {
            at,
            platform,
            amount,
            gossip,
            ..
        } = self.applicant.applications[index];
        let Some(mut answer) = self.answers[index].filter(|answer| answer.offer > 0) else {
            return Payout::Refused;
        };

        if self.world.scenario.platforms.checks_payout && now > at {
            let measure = self.decides(platform, now);
            if self.world.scenario.asks_for_proof(measure) && !answer.is_asked {
                answer = self.asks(index, measure, answer.offer, now);
                self.answers[index] = Some(answer);
                return Payout::Asked(answer.at);
            }

            let lends = self
                .world
                .scenario
                .payable(measure, amount)
                .min(answer.offer);
            if lends < answer.offer {
                answer = Answer {
                    at: now,
                    measure,
                    offer: lends,
                    ..answer
                };
                self.answers[index] = Some(answer);
            }
            if lends == 0 {
                return Payout::Refused;
            }
        }

        self.loans.push(Loan {
            at: now,
            platform,
            amount: answer.offer,
        });
        self.see(platform, ActivityKind::Granted, now, gossip.1);
        Payout::Paid
    }

    /// A lender records what it sees.
    fn see(&mut self, platform: u32, kind: ActivityKind, now: Time, gossip: Span) {
        let is_loan = kind == ActivityKind::Granted;
        let ends = match self.applicant.repays_after {
            Some(after) if is_loan => Some(now.plus(after)),
            _ => None,
        };
        let position = Position {
            time: now,
            member: self.world.members[platform as usize],
            feed: FEED,
            sequence: self.seen.len() as u64 + 1,
            index: 0,
        };
        let journey = (self.applicant.is_one_journey && !is_loan).then(|| JOURNEY.to_owned());
        let activity = Activity {
            position,
            id_type: IdType::IdNumber,
            kind,
            observed_at: now,
            journey,
            withdrawn_at: ends,
            retracted_at: None,
            disputes: Vec::new(),
            answers: Vec::new(),
        };
        let end_arrives = ends.map(|ends| ends.plus(gossip));
        self.seen.push(Seen {
            platform,
            arrives: now.plus(gossip),
            activity,
            end_arrives,
        });
    }

    /// The measure that a lender enforces on an application: what is announced at once, as far as it needs no
    /// confirmation. With `[effects]`, its own measure counts too, as it does for draws.
    fn decides(&self, platform: u32, now: Time) -> Measure {
        let known = self.seen.iter().filter_map(|seen| {
            let own = seen.platform == platform;
            if !own && now < seen.arrives {
                return None;
            }
            let mut activity = seen.activity.clone();
            let knows_end = own || seen.end_arrives.is_some_and(|arrives| arrives <= now);
            if !knows_end {
                activity.withdrawn_at = None;
            }
            Some(activity)
        });

        let own_view = Perspective::Member(self.world.members[platform as usize]);
        let is_known = |act: &&Act| {
            let is_own = act.platform == platform && act.placed.position.time <= now;
            is_own || act.arrives <= now
        };
        let acts: Vec<_> = self
            .acts
            .iter()
            .filter(is_known)
            .map(|it| it.placed.clone())
            .collect();
        let (mut evidence, _) = assemble(&acts);
        let has_others = !evidence.activities.is_empty();
        evidence.activities.extend(known);
        if has_others {
            evidence
                .activities
                .sort_by_key(|activity| activity.position);
        }
        let evidence = self.scope.select(own_view, Cow::Owned(evidence));

        let policies = &self.world.kind(platform).schedule;
        let (view, own) = match self.world.scenario.effects {
            Some(_) => (
                own_view,
                measure_at(&own_changes(self.world, self.acts, platform), now),
            ),
            None => (Perspective::Consortium, Measure::None),
        };
        let announced = self
            .world
            .timeline(policies, view, &evidence)
            .announced(now);
        without_person(policies.at(now), announced).max(own)
    }
}
