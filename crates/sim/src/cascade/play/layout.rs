//! The times of what members say, so that each can be a record of its own.

use std::collections::BTreeMap;

use interlock_record::{Statement, StatementId, Time};
use itertools::Itertools as _;

use super::Line;
use crate::cascade::held::{HeldStatements, seen};
use crate::cascade::plan::{Act, Plan, place, statement_id};
use crate::cascade::scenario::Scenario;
use crate::cascade::tally::ONE_MICRO;

/// What is said already.
#[derive(Default)]
struct UsedTimes {
    /// What each platform said last.
    last: BTreeMap<u32, Time>,
    /// When something was last said about each borrower.
    last_about: BTreeMap<u32, Time>,
    /// Recalls name no borrower: one stands for all. By platform, rule version and time in the plan.
    recalls: BTreeMap<(u32, Option<String>, Time), Time>,
}

/// Moves what is said to times that feeds can have, here and in the plans, and gives it in order.
pub(super) fn lay_out(scenario: &Scenario, plans: &mut [Plan]) -> Vec<Line> {
    let acts = plans.iter_mut().flat_map(|plan| &mut plan.acts);
    // What names another statement was written after it, and so has a greater id.
    let acts = acts.sorted_by_key(|act| (act.placed.position.time, act.placed.id));

    let mut said = UsedTimes::default();
    let mut lines = Vec::new();
    for act in acts {
        let (borrower, _) = place(&act.placed.id);
        let planned = act.placed.position.time;
        let recall = match &act.placed.statement {
            Statement::Recall(recall) => Some((act.platform, recall.rule_version.clone(), planned)),
            _ => None,
        };
        if let Some(at) = recall.as_ref().and_then(|key| said.recalls.get(key)) {
            act.placed.position.time = *at;
            act.arrives = *at;
            continue;
        }

        let at = said.next(borrower, act);
        act.placed.position.time = at;
        act.arrives = at;
        said.recalls.extend(recall.map(|key| (key, at)));
        lines.push(Line {
            at,
            platform: act.platform,
            id: act.placed.id,
            statement: act.placed.statement.clone(),
            held: false,
            releases: released(borrower, &act.placed.statement),
        });
    }

    let end = scenario.end();
    for plan in plans.iter_mut() {
        plan.end_at(end);
    }
    lines.retain(|line| line.at <= end);
    hold(scenario, plans, &mut lines);
    lines
}

impl UsedTimes {
    /// The first time at which a platform can say this: after what it said before, and after all that was
    /// said about the borrower. Nodes decide on each record by itself, even if the next has the same time.
    fn next(&mut self, borrower: u32, act: &Act) -> Time {
        let before = self
            .last
            .get(&act.platform)
            .max(self.last_about.get(&borrower));
        let at = act
            .placed
            .position
            .time
            .max(before.map_or(Time::MIN, |at| at.plus(ONE_MICRO)));
        self.last.insert(act.platform, at);
        self.last_about.insert(borrower, at);
        at
    }
}

/// The statement whose record a statement releases: a plan has one in each.
fn released(borrower: u32, statement: &Statement) -> Option<StatementId> {
    let Statement::Release(release) = statement else {
        return None;
    };
    let ordinal = u32::try_from(release.sequence.checked_sub(1)?).ok()?;
    Some(statement_id(borrower, ordinal))
}

/// Has the breaker look again, at the new times.
fn hold(scenario: &Scenario, plans: &mut [Plan], lines: &mut [Line]) {
    let Some(breaker) = &scenario.platforms.breaker else {
        return;
    };
    let held = HeldStatements::of(breaker, plans.iter().flat_map(seen).collect());
    for plan in plans {
        held.mark(&mut plan.acts);
    }
    for line in lines {
        line.held = held.holds(&line.id);
    }
}
