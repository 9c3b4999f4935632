//! What people answer where a measure waits for them, and what their platform applies then, by the
//! engine's own rule for both.

use interlock_engine::ledger::rows::{ActRow, LocalRow};
use interlock_engine::local::{ApplyInputs, ManualAction, Proposal};
use interlock_engine::replica::scope_row;
use interlock_record::{Measure, StatementId, Time};
use interlock_rules::evidence::{Evidence, Ids};
use interlock_rules::timeline::Perspective;

use crate::cascade::draw::{Stream, dice};
use crate::cascade::enforcement::{Change, answer, push};
use crate::cascade::plan::Plan;
use crate::cascade::world::World;

/// Somebody at a platform answers a measure that waits for a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answer {
    /// When.
    pub at: Time,
    /// At which platform.
    pub platform: u32,
    /// About which borrower.
    pub borrower: u32,
    /// The measure.
    pub measure: Measure,
    /// Since when it is announced.
    pub since: Time,
    /// Yes or no.
    pub confirms: bool,
}

/// What a platform applies to a borrower, with what its people answer on the way added to `answers`.
/// `known` is all that is ever said.
pub(super) fn applied(
    world: &World<'_>,
    plan: &Plan,
    platform: u32,
    known: (&Evidence, &Ids<StatementId>),
    answers: &mut Vec<Answer>,
) -> Vec<Change> {
    let policies = &world.kind(platform).schedule;
    let view = Perspective::Member(world.members[platform as usize]);
    let scope = scope_row(&world.timeline(policies, view, known.0), known.1, policies);
    let mut dice = dice(
        world.seed,
        Stream::Enforcement,
        plan.borrower.into(),
        platform.into(),
    );

    let mut local = LocalRow::default();
    let mut applied = Vec::new();

    let mut waits = None;
    let mut due: Option<Answer> = None;
    let mut now = world.scenario.start;
    loop {
        let proposal = ApplyInputs {
            scope: &scope,
            policies,
            local: &local,
        }
        .proposal(now);
        if proposal != waits {
            waits = proposal;
            due = proposal.map(|Proposal { measure, since }| {
                let (at, confirms) = answer(world, plan, Change { at: now, measure }, &mut dice);
                Answer {
                    at,
                    platform,
                    borrower: plan.borrower,
                    measure,
                    since,
                    confirms,
                }
            });
        }
        if let Some(answer) = due.take_if(|answer| answer.at <= now) {
            note(&answer, &mut local);
            answers.push(answer);
        }

        let ground = ApplyInputs {
            scope: &scope,
            policies,
            local: &local,
        };
        push(
            &mut applied,
            Change {
                at: now,
                measure: ground.apply(now).measure,
            },
        );

        let next = ground
            .next_change(now)
            .into_iter()
            .chain(due.map(|answer| answer.at))
            .min();
        match next.filter(|next| *next <= world.scenario.end()) {
            Some(next) => now = next,
            None => return applied,
        }
    }
}

/// Keeps an answer as a node does.
fn note(answer: &Answer, local: &mut LocalRow) {
    let row = ActRow {
        measure: u32::from(answer.measure.number()),
        at: answer.at.micros(),
        announced_since: Some(answer.since.micros()),
        ..ActRow::default()
    };
    let measure = answer.measure;
    let seen_since = Some(answer.since);
    let act = if answer.confirms {
        ManualAction::Confirm {
            measure,
            seen_since,
        }
    } else {
        ManualAction::Refuse {
            measure,
            seen_since,
        }
    };
    act.keep(row, local);
}
