//! One borrower of a run in detail.

use interlock_record::{Measure, Time};

use super::applications::Applicant;
use super::circle::Fate;
use super::enforcement::{Change, measure_at, puts};
use super::live::{decided_by, viewers};
use super::plan::Plan;
use super::run::{RunError, held};
use super::scenario::Scenario;
use super::world::World;

/// What was published about a borrower, and what each platform applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trace {
    /// The statements, including applications and loans.
    pub plan: Plan,
    /// The changes of each platform's measure.
    pub applied: Vec<Vec<Change>>,
}

impl Trace {
    /// The trace of a borrower in the run with this seed.
    ///
    /// # Errors
    /// [`RunError`].
    pub fn of(scenario: &Scenario, seed: u64, borrower: u32) -> Result<Self, RunError> {
        let world = World::new(scenario, seed)?;
        let plan = match Applicant::of(scenario, seed, borrower) {
            Some(applicant) => Plan {
                applicants: vec![applicant],
                ..Plan::new(borrower)
            },
            None => Plan::of(&world, borrower, &held(&world, 1)),
        };
        let Fate { plan, stories, .. } = Fate::of(&world, plan)?;
        // A run leaves out the platforms that apply only mild measures.
        let mut applied = vec![Vec::new(); world.members.len()];
        if world.eyes.is_none() {
            let viewers = viewers(&world, &plan);
            for (platform, changes) in (0..).zip(&mut applied) {
                *changes = puts(
                    &world,
                    &plan,
                    platform,
                    decided_by(&world, &viewers, platform),
                );
            }
        }
        for story in stories.platforms {
            applied[story.platform as usize] = story.done;
        }
        Ok(Self { plan, applied })
    }

    /// Each platform's measure at a time.
    pub fn measures_at(&self, at: Time) -> Vec<Measure> {
        self.applied
            .iter()
            .map(|changes| measure_at(changes, at))
            .collect()
    }
}
