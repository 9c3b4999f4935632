//! Which colleague has an item open, so that "next" hands different items to different people.
//!
//! A claim is only advice. The node is what refuses a second decision on the same item.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::pages::action::Task;
use crate::session::lock;
use crate::staff::Staff;

/// How long an item counts as open after its form was shown.
const CLAIM_PERIOD: Duration = Duration::from_mins(5);

/// The item that each token's holder opened last, by the token's name.
#[derive(Clone, Default)]
pub(crate) struct Claims(Arc<Mutex<HashMap<String, (Task, Instant)>>>);

impl Claims {
    /// Claims an item of the work list, and returns the colleague who already has it open.
    pub(crate) fn claim(&self, staff: &Staff, task: &Task) -> Option<String> {
        let is_listed = matches!(
            task,
            Task::Review(_) | Task::Answer(_) | Task::Approval(_) | Task::Remedy(_) | Task::Told(_)
        );
        is_listed.then_some(())?;
        let holder = self.holder(staff, task);
        lock(&self.0).insert(staff.name().to_owned(), (task.clone(), Instant::now()));
        holder
    }

    /// The colleague who has an item open.
    pub(super) fn holder(&self, staff: &Staff, task: &Task) -> Option<String> {
        let mut claims = lock(&self.0);
        claims.retain(|_, (_, since)| since.elapsed() < CLAIM_PERIOD);
        let mut others = claims.iter().filter(|(name, _)| *name != staff.name());
        others
            .find(|(_, (claimed, _))| claimed == task)
            .map(|(name, _)| name.clone())
    }
}
