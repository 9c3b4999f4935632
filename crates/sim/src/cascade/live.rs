//! What is decided about a borrower as time goes on: at each instant by what had arrived until then,
//! by the engine, with the platform's policy.

use std::borrow::Cow;
use std::collections::BTreeSet;

use interlock_record::{Statement, Time};
use interlock_rules::evidence::{Evidence, Hold, PositionedStatement, assemble};
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{EvaluationContext, Perspective, Timeline, timeline};

use super::enforcement::{Change, push};
use super::plan::{Act, Plan};
use super::scenario::EvidenceScope;
use super::world::World;

/// Some platforms that see a borrower alike.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Viewer {
    /// Their kind of policy.
    pub kind: usize,
    /// How they ask the engine.
    pub view: Perspective,
    /// Which platform it is, where it stands alone.
    pub alone: Option<u32>,
}

/// What is known at some instant, in the order of statements.
#[derive(Debug, Default)]
pub(super) struct KnownStatements {
    pub placed: Vec<PositionedStatement>,
    /// The acts of the plan that have not arrived, the next one last.
    waiting: Vec<usize>,
}

impl EvidenceScope {
    /// The part of the evidence that a viewer has.
    pub(super) fn select(self, view: Perspective, all: Cow<'_, Evidence>) -> Cow<'_, Evidence> {
        match (self, view) {
            (Self::Shared, _) => all,
            (Self::Own, Perspective::Member(member)) => Cow::Owned(all.alone(member)),
            (Self::Own, Perspective::Consortium) => Cow::default(),
        }
    }
}

impl KnownStatements {
    /// Nothing has arrived.
    pub(super) fn nothing(plan: &Plan) -> Self {
        let mut waiting: Vec<usize> = (0..plan.acts.len()).collect();
        waiting.sort_by_key(|index| std::cmp::Reverse((plan.acts[*index].arrives, *index)));
        Self {
            placed: Vec::with_capacity(plan.acts.len()),
            waiting,
        }
    }

    /// When something arrives next.
    pub(super) fn next(&self, plan: &Plan) -> Option<Time> {
        self.waiting.last().map(|index| plan.acts[*index].arrives)
    }

    /// Takes in what has arrived at `now`; says whether anything has.
    pub(super) fn advance(&mut self, plan: &Plan, now: Time) -> bool {
        let before = self.waiting.len();
        while let Some(index) = self.waiting.last().copied() {
            let act = &plan.acts[index];
            if act.arrives > now {
                break;
            }
            self.waiting.pop();
            let place = self
                .placed
                .partition_point(|other| other.position < act.placed.position);
            self.placed.insert(place, act.placed.clone());
        }
        self.waiting.len() < before
    }
}

/// The viewers of a plan: one for each kind of policy, and one for each platform whose own flags
/// count for itself alone.
pub(super) fn viewers(world: &World<'_>, plan: &Plan) -> Vec<Viewer> {
    let kinds = world.kinds.iter().enumerate();
    let mut viewers: Vec<Viewer> = kinds
        .filter(|(_, kind)| !kind.platforms.is_empty())
        .map(|(kind, _)| Viewer {
            kind,
            view: Perspective::Consortium,
            alone: None,
        })
        .collect();
    let private: BTreeSet<u32> = plan
        .acts
        .iter()
        .filter(|act| match &act.placed.statement {
            Statement::Flag(flag) => {
                world.scenario.scope == EvidenceScope::Own
                    || world.kind(act.platform).private.contains(&flag.reason)
            }
            _ => false,
        })
        .map(|act| act.platform)
        .collect();
    for platform in private {
        let view = Perspective::Member(world.members[platform as usize]);
        let kind = world.kind_of[platform as usize];
        viewers.push(Viewer {
            kind,
            view,
            alone: Some(platform),
        });
    }
    viewers
}

/// The measures in force for each viewer over time, if receipts count for nothing.
pub(super) fn in_force(world: &World<'_>, plan: &Plan, viewers: &[Viewer]) -> Vec<Vec<Change>> {
    let end = world.scenario.end();
    let mut changes = vec![Vec::new(); viewers.len()];
    let mut known = KnownStatements::nothing(plan);
    while let Some(now) = known.next(plan).filter(|now| *now <= end) {
        known.advance(plan, now);
        let until = known.next(plan).unwrap_or(Time::MAX);
        let (all, _) = assemble(&known.placed);
        for (viewer, changes) in viewers.iter().zip(&mut changes) {
            let schedule = &world.kinds[viewer.kind].schedule;
            let setting = EvaluationContext {
                policies: schedule,
                members: &world.all,
                view: viewer.view,
            };
            let evidence = world
                .scenario
                .scope
                .select(viewer.view, Cow::Borrowed(&all));
            let timeline = timeline(&setting, &evidence);
            within(&timeline, schedule, (now, until.min(end)), changes);
        }
    }
    changes
}

/// Adds what is in force from `now` until the other instant, exclusive.
fn within(
    timeline: &Timeline,
    schedule: &Schedule,
    (now, until): (Time, Time),
    changes: &mut Vec<Change>,
) {
    if timeline.transitions.is_empty() {
        push(
            changes,
            Change {
                at: now,
                measure: interlock_record::Measure::None,
            },
        );
        return;
    }
    push(
        changes,
        Change {
            at: now,
            measure: timeline.effective(schedule, now),
        },
    );
    for (at, measure) in timeline.effective_changes(schedule) {
        if now < at && at < until {
            push(changes, Change { at, measure });
        }
    }
}

/// What each platform that flagged the borrower does on the ground of its own flags, held or not.
pub(super) fn own(world: &World<'_>, plan: &Plan) -> Vec<(u32, Vec<Change>)> {
    let mut platforms: Vec<u32> = plan
        .acts
        .iter()
        .filter(|act| is_first_hand(act))
        .map(|act| act.platform)
        .collect();
    platforms.sort_unstable();
    platforms.dedup();
    platforms
        .into_iter()
        .map(|it| (it, own_changes(world, &plan.acts, it)))
        .collect()
}

/// The measures that one platform applies because of its own flags among `acts`.
pub(super) fn own_changes(world: &World<'_>, acts: &[Act], platform: u32) -> Vec<Change> {
    if !acts
        .iter()
        .any(|act| act.platform == platform && is_first_hand(act))
    {
        return Vec::new();
    }
    let view = Perspective::Member(world.members[platform as usize]);
    let acts: Vec<PositionedStatement> = acts
        .iter()
        .filter(|act| act.platform == platform || act.flag.is_none())
        .map(|act| act.placed.clone())
        .collect();
    let all = Cow::Owned(assemble(&acts).0);
    let mut evidence = world.scenario.scope.select(view, all).into_owned();
    for flag in &mut evidence.flags {
        flag.hold = Hold::Free;
    }
    let setting = EvaluationContext {
        policies: &world.own,
        members: &world.all,
        view,
    };
    let timeline = timeline(&setting, &evidence);
    let end = world.scenario.end();
    let changes = timeline.transitions.iter().filter(|step| step.at <= end);
    changes
        .map(|step| Change {
            at: step.at,
            measure: step.to,
        })
        .collect()
}

fn is_first_hand(act: &Act) -> bool {
    matches!(&act.placed.statement, Statement::Flag(flag) if flag.derived_from.is_empty())
}
