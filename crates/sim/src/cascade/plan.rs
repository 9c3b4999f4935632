//! What is said about a borrower whatever anybody decides: the plan of a scenario and a seed.
//!
//! Flags, withdrawals, recalls, cures, objections and answers do not depend on decisions; receipts
//! do, and are no part of it. The arrears that decisions cause are added afterwards. The same plan can be played through real nodes.

mod cause;
mod loans;

use interlock_record::{
    ActivityKind, FeedId, FeedNumber, Measure, MemberId, Position, Release, Statement, StatementId,
    SubjectTag, Time,
};
use interlock_rules::evidence::PositionedStatement;

use super::applications::Applicant;
use super::draw::{Stream, dice};
use super::held::HeldStatements;
use super::lending::Course;
use super::scenario::{Breaker, Cause, Lenders, Observers, Platforms, Releases, Scenario, Sizes};
use super::world::World;
use interlock_trials::dice::Dice;

/// Every platform signs in one feed.
pub(super) const FEED: FeedNumber = FeedNumber(1);
/// So often a lender that is there already is drawn again before its next neighbour is taken.
const MOST_REDRAWS: u32 = 32;

/// What is said about one borrower, and what is true of it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Plan {
    /// The borrower's number.
    pub borrower: u32,
    /// Its lenders, the first drawn first.
    pub lenders: Vec<u32>,
    /// What is said, in the order of statements.
    pub acts: Vec<Act>,
    /// What the borrower deserves, and when.
    pub truths: Vec<Truth>,
    /// When it draws money that is lost unless a measure stops it.
    pub draws: Vec<Draw>,
    /// When it is behind with its payments because lenders have restricted it.
    pub arrears: Vec<Arrears>,
    /// The share of its usual credit that it needs, in parts per million; 0 if it depends on none.
    pub(super) needs_ppm: u64,
    /// Where it applies for loans, for each cause with `applies`.
    pub(super) applicants: Vec<Applicant>,
    /// The same with the lenders' answers, once they have answered.
    pub(super) answered: Vec<(Applicant, Course)>,
    /// Whether it has draws or real arrears that are never cured, whatever lenders do.
    pub(super) defaults_anyway: bool,
}

/// One statement of the plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Act {
    /// The statement, where it stands, and whether the breaker holds it. Its id is made up; the
    /// statements of the plan name each other by these.
    pub placed: PositionedStatement,
    /// Which platform says it.
    pub platform: u32,
    /// When everybody else has it.
    pub arrives: Time,
    /// What it is, where it is a flag.
    pub flag: Option<FlagTruth>,
    /// Whether it is about [`Plan::arrears`], and so depends on the policy.
    pub is_caused: bool,
}

/// A time in which a borrower is behind with all of its lenders.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Arrears {
    /// The first missed payment.
    pub from: Time,
    /// When it has paid, which may be after the scenario's end; `None` for a default.
    pub until: Option<Time>,
}

/// What is true of a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FlagTruth {
    /// Which of the scenario's causes it comes from.
    pub cause: u32,
    /// Whether its platform did more than the borrower deserved.
    pub is_mistaken: bool,
    /// When its platform takes it back: withdraws or recalls it, or says that an objection is right.
    pub taken_back: Option<Time>,
}

/// For a time, a borrower deserves a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Truth {
    /// From when.
    pub from: Time,
    /// Until when, exclusive.
    pub until: Time,
    /// The greatest measure that it deserves.
    pub deserves: Measure,
}

/// A borrower draws money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Draw {
    /// When.
    pub at: Time,
    /// At which platform.
    pub platform: u32,
    /// How much.
    pub amount: u64,
}

impl Act {
    fn new(
        platform: u32,
        id: StatementId,
        position: Position,
        arrives: Time,
        statement: Statement,
    ) -> Self {
        let placed = PositionedStatement {
            position,
            id,
            statement,
            held: false,
        };
        Self {
            placed,
            platform,
            arrives,
            flag: None,
            is_caused: false,
        }
    }
}

impl Plan {
    /// The plan for one borrower. `held` says what the breaker holds.
    pub(super) fn of(world: &World<'_>, borrower: u32, held: &HeldStatements) -> Self {
        let World { scenario, seed, .. } = *world;
        let plan = Self {
            lenders: lenders(scenario, seed, borrower),
            ..Self::new(borrower)
        };
        let mut script = Script::new(world, plan);

        for (number, cause) in (0u32..).zip(&scenario.causes) {
            let mut dice = dice(seed, Stream::Cause, borrower.into(), number.into());
            script.play(number, cause, &mut dice);
        }

        held.mark(&mut script.plan.acts);
        if let Some(breaker) = &scenario.platforms.breaker
            && breaker.releases != Releases::None
        {
            script.release(
                breaker,
                &mut dice(seed, Stream::Releases, borrower.into(), 0),
            );
        }
        script.plan.end_at(scenario.end());
        script.plan
    }

    /// The plan with these arrears too, which the lenders in `creditors` report as `cause` says.
    pub(super) fn with_arrears(
        &self,
        world: &World<'_>,
        (cause, arrears): (&Cause, Arrears),
        creditors: &[u32],
    ) -> Self {
        let mut script = Script::new(world, self.clone());
        script.fall_behind(cause, arrears, creditors);
        for act in &mut script.plan.acts[self.acts.len()..] {
            act.is_caused = true;
        }
        script.plan.arrears.push(arrears);
        script.plan.end_at(world.scenario.end());
        script.plan
    }

    /// The ordinal after those of all its statements.
    fn next_ordinal(&self) -> u32 {
        let ordinals = self.acts.iter().map(|act| place(&act.placed.id).1 + 1);
        ordinals.max().unwrap_or(0)
    }

    pub(super) fn new(borrower: u32) -> Self {
        Self {
            borrower,
            ..Self::default()
        }
    }

    /// Leaves out the statements after `end`, and puts the others in order.
    pub(super) fn end_at(&mut self, end: Time) {
        self.acts.retain(|act| act.placed.position.time <= end);
        self.acts.sort_by_key(|act| act.placed.position);
    }

    /// Whether nothing is said about the borrower, and it applies nowhere.
    pub(super) const fn is_uneventful(&self) -> bool {
        self.acts.is_empty() && self.applicants.is_empty()
    }

    /// Whether the borrower defaults whatever lenders do.
    pub(super) fn would_never_pay(&self) -> bool {
        let mut applicants = self.applicants.iter();
        self.defaults_anyway || applicants.any(|it| it.repays_after.is_none())
    }

    /// Whether the borrower never pays the arrears that restrictions have caused.
    pub(super) fn ends_in_default(&self) -> bool {
        self.arrears.last().is_some_and(|it| it.until.is_none())
    }

    /// When the last mistaken flag is retracted; `None` if there is none, or if one stays.
    pub fn retracted_at(&self) -> Option<Time> {
        let flags = self.flags().map(|(_, truth)| truth);
        let mistaken = flags.filter(|it| it.is_mistaken);
        let ends: Option<Vec<Time>> = mistaken.map(|it| it.taken_back).collect();
        ends?.into_iter().max()
    }

    /// What the borrower deserves at `at`.
    pub fn deserves(&self, at: Time) -> Measure {
        let then = self
            .truths
            .iter()
            .filter(|truth| truth.from <= at && at < truth.until);
        then.map(|truth| truth.deserves)
            .max()
            .unwrap_or(Measure::None)
    }

    /// The platforms at which the borrower has an account, and since when. A loan opens one.
    pub(super) fn accounts(&self) -> impl Iterator<Item = (u32, Time)> {
        let loans = self.acts.iter().filter(|act| {
            matches!(&act.placed.statement, Statement::Activity(it) if it.kind == ActivityKind::Granted)
        });
        let existing = self.lenders.iter().map(|platform| (*platform, Time::MIN));
        existing.chain(loans.map(|act| (act.platform, act.placed.position.time)))
    }

    /// The flags, with what is true of them.
    pub fn flags(&self) -> impl Iterator<Item = (&Act, FlagTruth)> {
        self.acts
            .iter()
            .filter_map(|act| act.flag.map(|truth| (act, truth)))
    }
}

/// The tag of a borrower of a scenario: its number. No pepper and no identifier is behind it.
pub fn tag(borrower: u32) -> SubjectTag {
    let mut bytes = [0; 32];
    bytes[28..].copy_from_slice(&borrower.to_be_bytes());
    SubjectTag(bytes)
}

/// The id of the `ordinal`-th statement about a borrower.
pub(super) fn statement_id(borrower: u32, ordinal: u32) -> StatementId {
    let mut bytes = [0; 32];
    bytes[24..28].copy_from_slice(&borrower.to_be_bytes());
    bytes[28..].copy_from_slice(&ordinal.to_be_bytes());
    StatementId(bytes)
}

/// Whose `ordinal`-th statement an id is: borrower and ordinal.
pub(super) fn place(id: &StatementId) -> (u32, u32) {
    let (numbers, _) = id.0.as_chunks();
    (
        u32::from_be_bytes(numbers[6]),
        u32::from_be_bytes(numbers[7]),
    )
}

/// The lenders of a borrower, all different.
fn lenders(scenario: &Scenario, seed: u64, borrower: u32) -> Vec<u32> {
    let numbers = match &scenario.borrowers.lenders {
        Lenders::Given(lending) => return lending.lenders_of(borrower).to_vec(),
        Lenders::Drawn(numbers) => numbers,
    };
    let mut dice = dice(seed, Stream::Lenders, u64::from(borrower), 0);
    let count = dice.weighted(numbers);
    different_lenders(&scenario.platforms, count, &mut dice)
}

/// So many lenders, all different.
pub(super) fn different_lenders(all: &Platforms, count: u64, dice: &mut Dice) -> Vec<u32> {
    let mut lenders = Vec::new();
    for _ in 0..count {
        let mut drawn = lender(all, dice);
        let mut redraws = 0;
        while lenders.contains(&drawn) {
            redraws += 1;
            drawn = if redraws < MOST_REDRAWS {
                lender(all, dice)
            } else {
                (drawn + 1) % all.count
            };
        }
        lenders.push(drawn);
    }
    lenders
}

fn lender(all: &Platforms, dice: &mut Dice) -> u32 {
    let mut drawn = dice.below(all.count.into());
    // Refused with a chance of k in k + 1: what is left has the weight 1 / (k + 1).
    while all.sizes == Sizes::Zipf && dice.below(drawn + 1) != 0 {
        drawn = dice.below(all.count.into());
    }
    u32::try_from(drawn).unwrap_or(0)
}

/// The plan while it is written.
struct Script<'a> {
    scenario: &'a Scenario,
    members: &'a [MemberId],
    seed: u64,
    borrower: u32,
    /// The platforms at which the borrower applies in the current cause, and when.
    asked: Vec<(u32, Time)>,
    /// How many ordinals the plan has skipped, because their statements came after the scenario's end.
    unused_ordinals: usize,
    plan: Plan,
}

impl<'a> Script<'a> {
    /// A script that continues `plan`.
    fn new(world: &'a World<'a>, plan: Plan) -> Self {
        Self {
            scenario: world.scenario,
            members: &world.members,
            seed: world.seed,
            borrower: plan.borrower,
            asked: Vec::new(),
            unused_ordinals: plan.next_ordinal() as usize - plan.acts.len(),
            plan,
        }
    }

    /// Adds what a platform says; returns its index and id.
    fn say(
        &mut self,
        platform: u32,
        time: Time,
        statement: Statement,
        dice: &mut Dice,
    ) -> (usize, StatementId) {
        let index = self.plan.acts.len();
        let ordinal = u32::try_from(index + self.unused_ordinals)
            .expect("a scenario's statements are bounded");
        let id = statement_id(self.borrower, ordinal);
        let position = Position {
            time,
            member: self.members[platform as usize],
            feed: FEED,
            sequence: u64::from(ordinal) + 1,
            index: 0,
        };
        let arrives = time.plus(self.scenario.delays.of(platform).gossip.draw(dice));
        self.plan
            .acts
            .push(Act::new(platform, id, position, arrives, statement));
        (index, id)
    }

    /// The platforms that may see something.
    fn candidates(&self, seers: Observers, dice: &mut Dice) -> Vec<u32> {
        let lenders = || match &self.asked[..] {
            [] => self.plan.lenders.clone(),
            asked => asked.iter().map(|(platform, _)| *platform).collect(),
        };
        match seers {
            Observers::Lenders => lenders(),
            Observers::OneLender => {
                let lenders = lenders();
                let pick = dice.below(lenders.len() as u64);
                lenders
                    .get(usize::try_from(pick).unwrap_or(0))
                    .copied()
                    .into_iter()
                    .collect()
            }
            Observers::Platforms => (0..self.scenario.platforms.count).collect(),
            Observers::One(platform) => vec![platform],
        }
    }

    /// Releases held records, as other groups do.
    fn release(&mut self, breaker: &Breaker, dice: &mut Dice) {
        let held: Vec<(Position, u32)> = self
            .plan
            .flags()
            .filter(|(act, _)| act.placed.held)
            .filter(|(_, truth)| breaker.releases == Releases::All || !truth.is_mistaken)
            .map(|(act, _)| (act.placed.position, act.platform))
            .collect();

        for (position, platform) in held {
            let time = position.time.plus(breaker.released_after.draw(dice));
            let feed = FeedId {
                member: position.member,
                number: FEED,
            };

            let policy = self.scenario.policies.at(time);
            let mut groups = vec![policy.group_of(position.member)];
            for step in 1..self.scenario.platforms.count {
                if groups.len() > breaker.release_k as usize {
                    break;
                }
                let other = (platform + step) % self.scenario.platforms.count;
                let group = policy.group_of(self.members[other as usize]);
                if !groups.contains(&group) {
                    groups.push(group);
                    let release = Release {
                        feed,
                        sequence: position.sequence,
                    };
                    self.say(other, time, Statement::Release(release), dice);
                }
            }
        }
    }
}
