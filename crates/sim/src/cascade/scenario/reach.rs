//! How far a scenario's policies can go at all, whatever happens in a run.

use interlock_record::Measure;
use interlock_rules::policy::Policy;

use super::{Cause, Scenario, Topic};

impl Scenario {
    /// An upper bound on the measures at a platform that has not flagged the borrower itself.
    pub fn reach(&self) -> Measure {
        let reaches = self.applied_policies().map(|it| self.reach_of(&it));
        reaches.max().unwrap_or(Measure::None)
    }

    fn reach_of(&self, policy: &Policy) -> Measure {
        let supported = if self.counts_receipts() {
            Some(Measure::Close)
        } else {
            // Applicants have no accounts on which they could fall behind.
            let has_arrears = self.topic() == Topic::Locks
                && self.cut_off.as_ref().is_some_and(|it| it.defaults_ppm > 0);
            let count = self.causes.len() + usize::from(has_arrears);
            self.all_causes()
                .take(count)
                .filter_map(|cause| supported(cause, policy))
                .max()
        };
        let with_rules = Measure::ALL
            .iter()
            .copied()
            .filter(|it| !policy.rules_of(*it).is_empty());
        let by_flags = with_rules.filter(|it| Some(*it) <= supported);
        let by_activity = if self.has_applications() {
            policy.activities.iter().map(|rule| rule.measure).max()
        } else {
            None
        };
        by_flags.chain(by_activity).max().unwrap_or(Measure::None)
    }
}

/// The most severe measure that a cause's flags support at other platforms.
fn supported(cause: &Cause, policy: &Policy) -> Option<Measure> {
    policy
        .reasons
        .get(&cause.reason)
        .filter(|it| it.propagates && cause.seen_ppm > 0)?;
    cause
        .stages
        .iter()
        .map(|it| policy.supported(cause.reason, cause.id_type, it.applied))
        .max()
}
