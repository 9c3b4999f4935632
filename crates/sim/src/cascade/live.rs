//! What is decided about a borrower as time goes on: at each instant by what had arrived until then,
//! by the engine, with the platform's policy.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Statement, Time};
use interlock_rules::evidence::{Evidence, Hold, PositionedStatement, assemble};
use interlock_rules::timeline::Perspective;
use itertools::Itertools as _;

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
    /// The measures in force for them over time, if receipts count for nothing.
    pub changes: Vec<Change>,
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
        let indexes = 0..plan.acts.len();
        let waiting = indexes
            .sorted_by_key(|index| plan.acts[*index].arrives)
            .rev()
            .collect();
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
        while let Some(index) = self.waiting.pop_if(|it| plan.acts[*it].arrives <= now) {
            let act = &plan.acts[index];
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
            changes: Vec::new(),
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
            changes: Vec::new(),
        });
    }

    decide(world, plan, &mut viewers);
    viewers
}

/// The measures in force by a platform's decisions, if receipts count for nothing.
pub(super) fn decided_by<'a>(
    world: &World<'_>,
    viewers: &'a [Viewer],
    platform: u32,
) -> &'a [Change] {
    let kind = world.kind_of[platform as usize];
    let is_its =
        |viewer: &&Viewer| viewer.kind == kind && viewer.alone.is_none_or(|it| it == platform);
    // Those that stand alone come last.
    viewers
        .iter()
        .rfind(is_its)
        .map_or(&[], |viewer| &viewer.changes)
}

/// Fills in the changes of each viewer.
fn decide(world: &World<'_>, plan: &Plan, viewers: &mut [Viewer]) {
    let end = world.scenario.end();
    let mut known = KnownStatements::nothing(plan);
    while let Some(now) = known.next(plan).filter(|now| *now <= end) {
        known.advance(plan, now);
        let until = known.next(plan).map_or(end, |next| next.min(end));
        let (all, _) = assemble(&known.placed);

        for Viewer {
            kind,
            view,
            changes,
            ..
        } in &mut *viewers
        {
            let schedule = &world.kinds[*kind].schedule;
            let evidence = world.scenario.scope.select(*view, Cow::Borrowed(&all));
            let timeline = world.timeline(schedule, *view, &evidence);

            let measure = timeline.effective(schedule, now);
            push(changes, Change { at: now, measure });
            for (at, measure) in timeline.effective_changes(schedule) {
                if now < at && at < until {
                    push(changes, Change { at, measure });
                }
            }
        }
    }
}

/// What each platform that flagged the borrower does on the ground of its own flags, held or not.
pub(super) fn own(world: &World<'_>, plan: &Plan) -> BTreeMap<u32, Vec<Change>> {
    let flags = plan.acts.iter().filter(|act| is_first_hand(act));
    let platforms: BTreeSet<u32> = flags.map(|act| act.platform).collect();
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
    let timeline = world.timeline(&world.own, view, &evidence);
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
