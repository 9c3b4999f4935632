//! A scenario as real nodes can play it: what members say about all borrowers, each statement a record
//! of its own, in one order; and what is decided then.
//!
//! It is the run of the scenario and the seed, with some differences, which the decisions here take into
//! account. Platforms do at once what is decided, and people's answers are drawn anew. A record is later than the one before it in its feed, so what one platform says at
//! one instant lies a microsecond apart; and nothing is on its way for long: real gossip takes what it
//! takes while the nodes' clocks stand.

mod answers;
mod layout;
mod overlays;

use interlock_record::{Measure, Receipt, Span, Statement, StatementId, Time};
use interlock_rules::evidence::{PositionedStatement, assemble};
use interlock_rules::timeline::Perspective;
use itertools::Itertools as _;

use super::enforcement::{Change, measure_after, push, without_person};
use super::feedback::{self, ReceiptSent, UsedInstants};
use super::live::{decided_by, viewers};
use super::plan::{Plan, place, statement_id, tag};
use super::run::{RunError, planned};
use super::scenario::{Scenario, Spread};
use super::stories::gravest;
use super::world::World;

pub use answers::Answer;

/// A scenario as real nodes can play it: what is published when, and what they are expected to decide.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Play {
    /// What members say, in the order in which they say it.
    pub lines: Vec<Line>,
    /// What people answer where a measure waits for them, in order of time. Where receipts count, nobody
    /// answers: what is applied there would change what others decide.
    pub answers: Vec<Answer>,
    /// What is decided about each borrower of whom anything is said.
    pub decided: Vec<Decided>,
    /// The overlay of the policy with which each platform's node runs, where it has one.
    pub overlays: Vec<Option<String>>,
    /// When it is over.
    pub end: Time,
}

/// One statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// When. Each platform says one thing at an instant.
    pub at: Time,
    /// Which platform says it.
    pub platform: u32,
    /// Its id in the plan, by which later lines name it.
    pub id: StatementId,
    /// The statement. Ids of others in it are those of the plan.
    pub statement: Statement,
    /// Whether the breaker holds it.
    pub held: bool,
    /// The held statement whose record it releases, where it releases one.
    pub releases: Option<StatementId>,
}

/// What is decided about a borrower.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decided {
    /// The borrower's number.
    pub borrower: u32,
    /// What the consortium announces.
    pub announced: Vec<Announced>,
    /// What the consortium puts in force.
    pub in_force: Vec<Change>,
    /// What each platform applies.
    pub applied: Vec<Vec<Change>>,
}

/// A measure is announced.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Announced {
    /// When.
    pub at: Time,
    /// Which.
    pub measure: Measure,
    /// The flags that brought it about, by their ids in the plan.
    pub because: Vec<StatementId>,
}

impl Play {
    /// The plan of a scenario and a seed.
    ///
    /// # Errors
    /// [`RunError`].
    pub fn of(scenario: &Scenario, seed: u64) -> Result<Self, RunError> {
        if scenario.has_applications() {
            return Err(RunError::Applicants);
        }

        let mut scenario = scenario.clone();
        let at_once = Spread::fixed(Span::ZERO);
        scenario.delays.usual.gossip = at_once;
        scenario
            .delays
            .differing
            .values_mut()
            .for_each(|delay| delay.gossip = at_once);

        let world = World::new(&scenario, seed)?;
        let mut plans = planned(&world)?;
        let mut lines = layout::lay_out(&scenario, &mut plans);
        let mut taken: UsedInstants = lines.iter().map(|line| (line.platform, line.at)).collect();

        let mut decided = Vec::with_capacity(plans.len());
        let mut answers = Vec::new();
        for plan in &plans {
            let (platforms, receipts) = platforms(&world, plan, &taken)?;

            let mut said = plan.acts.iter().map(|act| act.placed.clone()).collect_vec();
            for (index, receipt) in (0..).zip(receipts) {
                let platform = receipt.platform;
                let placed = placed(plan, index, receipt);
                taken.insert((platform, placed.position.time));
                lines.push(Line {
                    at: placed.position.time,
                    platform,
                    id: placed.id,
                    statement: placed.statement.clone(),
                    held: false,
                    releases: None,
                });
                said.push(placed);
            }
            said.sort_by_key(|placed| placed.position);

            decided.push(Decided::of(&world, plan, &said, platforms, &mut answers));
        }

        lines.sort_by_key(|line| line.at);
        answers.sort_by_key(|answer| (answer.at, answer.platform, answer.borrower));
        let overlays = overlays::of(&world);
        Ok(Self {
            lines,
            answers,
            decided,
            overlays,
            end: scenario.end(),
        })
    }

    /// The borrower whose story shows most: the most severe measure in force, the most members that apply
    /// it, and a measure that is lifted.
    pub fn example(&self) -> Option<&Decided> {
        self.decided.iter().rev().max_by_key(|it| {
            let severest = gravest(&it.in_force);
            let members = it
                .applied
                .iter()
                .filter(|changes| gravest(changes) >= severest)
                .count();
            (severest, members, measure_after(&it.in_force) < severest)
        })
    }

    /// Whether a line is about this borrower. A recall is one line for all borrowers.
    pub fn concerns(&self, line: &Line, borrower: u32) -> bool {
        let is_about = |line: &Line| place(&line.id).0 == borrower;
        let Statement::Recall(recall) = &line.statement else {
            return is_about(line);
        };
        self.lines.iter().filter(|it| is_about(it) && it.platform == line.platform).any(
            |it| matches!(&it.statement, Statement::Flag(flag) if flag.rule_version == recall.rule_version),
        )
    }
}

/// What each platform decides about the borrower of a plan, and what it says that it does where receipts
/// count.
fn platforms(
    world: &World<'_>,
    plan: &Plan,
    taken: &UsedInstants,
) -> Result<(Vec<Vec<Change>>, Vec<ReceiptSent>), RunError> {
    if let Some(eyes) = &world.eyes {
        return Ok(feedback::decisions(world, eyes, plan, taken)?);
    }
    let viewers = viewers(world, plan);
    let decided = |platform| decided_by(world, &viewers, platform).to_vec();
    let platforms = 0..world.scenario.platforms.count;
    Ok((platforms.map(decided).collect(), Vec::new()))
}

/// A receipt as a statement of the plan; `index` counts them.
fn placed(plan: &Plan, index: u32, said: ReceiptSent) -> PositionedStatement {
    let receipt = Receipt {
        subject: tag(plan.borrower),
        measure: said.measure,
        caused_by: said.flags,
    };
    // Plans number what is in them from 0, and have far fewer statements than that.
    let id = statement_id(plan.borrower, u32::MAX - index);
    let statement = Statement::Receipt(receipt);
    PositionedStatement {
        position: said.position,
        id,
        statement,
        held: false,
    }
}

impl Decided {
    fn of(
        world: &World<'_>,
        plan: &Plan,
        said: &[PositionedStatement],
        platforms: Vec<Vec<Change>>,
        answers: &mut Vec<Answer>,
    ) -> Self {
        let end = world.scenario.end();
        let (evidence, ids) = assemble(said);

        let policies = &world.scenario.policies;
        let timeline = world.timeline(policies, Perspective::Consortium, &evidence);

        let steps = timeline.transitions.iter().filter(|step| step.at <= end);
        let announced = steps.map(|step| Announced {
            at: step.at,
            measure: step.to,
            because: step.named(&evidence, &ids).into_iter().copied().collect(),
        });
        let mut in_force = Vec::new();
        for (at, measure) in timeline.effective_changes(policies) {
            if at <= end {
                push(&mut in_force, Change { at, measure });
            }
        }

        let applied = (0u32..).zip(platforms).map(|(platform, decided)| {
            let kind = world.kind(platform);
            if world.eyes.is_none() && kind.needs_people {
                let known = (&evidence, &ids);
                return answers::applied(world, plan, platform, known, answers);
            }
            let mut applied = Vec::new();
            for Change { at, measure } in decided {
                let measure = without_person(kind.schedule.at(at), measure);
                push(&mut applied, Change { at, measure });
            }
            applied
        });

        Self {
            borrower: plan.borrower,
            announced: announced.collect(),
            in_force,
            applied: applied.collect(),
        }
    }
}
