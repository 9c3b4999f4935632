//! One borrower of a run in detail.

use interlock_record::{Measure, Time};

use super::applications::Applicant;
use super::circle::Fate;
use super::enforcement::{Change, measure_at, puts};
use super::feedback::alone_of;
use super::live::{in_force, viewers};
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
                ..Plan::new(borrower, Vec::new())
            },
            None => Plan::of(scenario, &world.members, seed, borrower, &held(&world, 1)),
        };
        let Fate { plan, stories, .. } = Fate::of(&world, plan)?;
        // A run leaves out the platforms that apply only mild measures.
        let viewers = viewers(&world, &plan);
        let decided = in_force(&world, &plan, &viewers);
        let decided = (0..).zip(alone_of(&world, &viewers, &decided));
        let mut applied: Vec<_> = decided
            .map(|(platform, it)| {
                if world.eyes.is_none() {
                    puts(&world, &plan, platform, it)
                } else {
                    Vec::new()
                }
            })
            .collect();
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
