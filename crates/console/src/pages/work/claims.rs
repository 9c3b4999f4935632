//! Which colleague has an item open, so that "next" hands different items to different people.
//!
//! A claim is only advice. The node is what refuses a second decision on the same item.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use crate::pages::action::Task;
use crate::session::lock;
use crate::staff::Staff;

/// How long an item counts as open after its form was shown.
const CLAIM_PERIOD: Duration = Duration::from_mins(5);

/// The item that each token's holder opened last, by the token's name.
#[derive(Default)]
pub(crate) struct Claims(Mutex<HashMap<String, (Task, Instant)>>);

impl Staff {
    /// Claims an item of the work list, and returns the colleague who already has it open.
    pub(crate) fn claim(&self, task: &Task) -> Option<String> {
        let is_listed = matches!(
            task,
            Task::Review(_) | Task::Answer(_) | Task::Approval(_) | Task::Remedy(_) | Task::Told(_)
        );
        is_listed.then_some(())?;
        let holder = self.holder(task);
        lock(&self.app.claims.0).insert(self.name().to_owned(), (task.clone(), Instant::now()));
        holder
    }

    /// The colleague who has an item open.
    pub(super) fn holder(&self, task: &Task) -> Option<String> {
        let mut claims = lock(&self.app.claims.0);
        claims.retain(|_, (_, since)| since.elapsed() < CLAIM_PERIOD);
        claims
            .iter()
            .filter(|(name, _)| *name != self.name())
            .find(|(_, (claimed, _))| claimed == task)
            .map(|(name, _)| name.clone())
    }
}
