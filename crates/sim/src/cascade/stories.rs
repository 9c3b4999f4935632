//! What each platform did about a borrower: its own action on its own flags, and what it made of
//! decisions, whichever is graver.

use std::collections::BTreeSet;

use interlock_record::{Measure, Time};

use super::enforcement::{Change, greater, puts};
use super::feedback;
use super::live::{own, viewers};
use super::plan::Plan;
use super::world::World;

/// What was done about a borrower.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Stories {
    /// What each platform did, of those of which it matters, by number.
    pub platforms: Vec<Story>,
    /// The other platforms that had a warning, if the borrower has an account or draws there.
    pub warned: Vec<Story>,
    /// The gravest measure that came into force outside `platforms`.
    pub others: Measure,
    /// The same without platforms whose decision differs because of their own flags.
    pub shared: Measure,
    /// The decisions, for the log: the first of the platforms concerned, how many, and changes.
    pub decisions: Vec<(u32, usize, Vec<Change>)>,
}

impl Stories {
    /// Nothing was done.
    pub(super) const fn nothing() -> Self {
        Self {
            platforms: Vec::new(),
            warned: Vec::new(),
            others: Measure::None,
            shared: Measure::None,
            decisions: Vec::new(),
        }
    }

    /// The measures of a platform at which the borrower has an account or draws. They may be left
    /// out if all are below `REVIEW`.
    pub(super) fn done_by(&self, platform: u32) -> &[Change] {
        let story = self
            .platforms
            .iter()
            .chain(&self.warned)
            .find(|it| it.platform == platform);
        story.map_or(&[][..], |it| it.done.as_slice())
    }
}

/// What one platform did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Story {
    pub platform: u32,
    /// What was in force there over time.
    pub done: Vec<Change>,
    /// How each of its locks began; none where receipts count for nothing.
    pub begun: Vec<LockOrigin>,
}

/// How a lock began, where receipts count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LockOrigin {
    pub at: Time,
    /// How many locks stand between it and first-hand evidence: 0 where it rests on that, and one more
    /// than that of the lock whose receipt tipped it.
    pub generation: u32,
    /// Whose lock tipped it.
    pub after: Option<u32>,
}

impl Story {
    /// How the lock began that the platform put in force at `at`.
    pub(super) fn begun_at(&self, at: Time) -> Option<&LockOrigin> {
        self.begun.iter().rfind(|begun| begun.at == at)
    }
}

/// What was done about the borrower of a plan.
///
/// # Errors
/// [`feedback::NoConvergence`] where receipts go to and fro without an end.
pub(super) fn of(world: &World<'_>, plan: &Plan) -> Result<Stories, feedback::NoConvergence> {
    if plan.acts.is_empty() {
        return Ok(Stories::nothing());
    }

    if let Some(eyes) = &world.eyes {
        return feedback::stories(world, eyes, plan);
    }

    let viewers = viewers(world, plan);
    let own = own(world, plan);
    let mut stories = Stories::nothing();
    let accounts = plan.accounts().map(|(platform, _)| platform);
    let used: BTreeSet<u32> = accounts
        .chain(plan.draws.iter().map(|it| it.platform))
        .collect();
    let lone: BTreeSet<u32> = viewers.iter().filter_map(|viewer| viewer.alone).collect();

    for viewer in viewers {
        let changes = viewer.changes;
        let kind = &world.kinds[viewer.kind];
        let platforms: &[u32] = match &viewer.alone {
            Some(platform) => std::slice::from_ref(platform),
            None => &kind.platforms,
        };
        let gravest = gravest(&changes);
        for platform in platforms {
            if viewer.alone.is_none() && lone.contains(platform) {
                continue;
            }
            let own = own.get(platform).map_or(&[][..], Vec::as_slice);
            let list = if gravest >= kind.floor || !own.is_empty() {
                &mut stories.platforms
            } else if gravest >= Measure::Review && used.contains(platform) {
                &mut stories.warned
            } else {
                continue;
            };
            let put = puts(world, plan, *platform, &changes);
            list.push(Story {
                platform: *platform,
                done: greater(&put, own),
                begun: Vec::new(),
            });
        }

        if gravest < kind.floor {
            stories.others = stories.others.max(gravest);
            let has_not_flagged =
                |platform: &u32| plan.flags().all(|(act, _)| act.platform != *platform);
            if platforms.iter().any(has_not_flagged) {
                stories.shared = stories.shared.max(gravest);
            }
        }
        stories
            .decisions
            .push((platforms[0], platforms.len(), changes));
    }

    stories.platforms.sort_by_key(|story| story.platform);
    Ok(stories)
}

/// The gravest of all measures.
pub(super) fn gravest(changes: &[Change]) -> Measure {
    changes
        .iter()
        .map(|change| change.measure)
        .max()
        .unwrap_or(Measure::None)
}
