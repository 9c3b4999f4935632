//! A customer who is registered again with documents that nobody has flagged.

use interlock_wire::v1::Measure;

use super::Model;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::history::Renewal;

impl Model {
    /// Whether the person is a customer under a manual action, and their decision is known exactly.
    pub(super) fn can_renew(&self, lender: Lender, person: Person) -> bool {
        let local = self.between(lender, person);
        // A correction would leave such an override on the wrong passport, for two people to lift.
        let is_guarded = self.has_four_eyes(lender)
            && local
                .overridden
                .is_some_and(|(measure, _)| measure >= Measure::Freeze);
        local.customer.is_some()
            && !is_guarded
            && local.overridden.or(local.exempted).is_some()
            && !self.split.contains(&person)
    }

    /// The measure on a customer who has only the new documents, and the number of actions
    /// that stay behind.
    pub(crate) fn renewed(&self, lender: Lender, person: Person, how: Renewal) -> (Measure, usize) {
        let local = self.between(lender, person);
        let phone = self
            .phone_flagged
            .map_or(Measure::None, |_| Measure::Review);
        let decided = phone.max(*self.decided(person).end());
        let restricts =
            |measure| measure >= Measure::Freeze || (measure > Measure::None && measure >= decided);
        let overridden = local.overridden.map(|(measure, _)| measure);
        if how == Renewal::Overlapping {
            return (overridden.unwrap_or_default(), 0);
        }
        let kept = overridden.filter(|measure| restricts(*measure));
        let left = usize::from(kept != overridden) + usize::from(local.exempted.is_some());
        (kept.unwrap_or_default(), left)
    }
}
