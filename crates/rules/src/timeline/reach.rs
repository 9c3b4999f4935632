//! What evidence can come to at most. Of most subjects there is a flag or two that no rule will ever be
//! met by: that is seen without going from instant to instant.

use crate::evidence::{Evidence, Flag};
use crate::policy::{PeerReceipts, Policy, Schedule};

/// Whether the flags can ever bring any measure about. That one is not said to be out of reach does not mean that
/// it is entered.
pub(super) fn can_announce(policies: &Schedule, evidence: &Evidence) -> bool {
    policies.all().any(|policy| {
        // No group is a witness without a flag that has points.
        let mut points = 0_u64;
        let mut issuers = 0;
        for most in evidence.flags.iter().map(|flag| most_points(policy, flag)) {
            points = points.saturating_add(most);
            issuers += u64::from(most > 0);
        }
        let peers = policy.peer_receipts == PeerReceipts::Count && !evidence.receipts.is_empty();
        policy
            .measures
            .values()
            .flat_map(|measure| &measure.rules)
            .any(|rule| {
                rule.points <= points
                    && rule.issuers <= issuers
                    && (rule.peer_permille == 0 || peers)
            })
    })
}

/// The points of a flag that is neither old nor cured: neither age nor a cure ever adds any.
fn most_points(policy: &Policy, flag: &Flag) -> u64 {
    let base = policy
        .reasons
        .get(&flag.reason)
        .map_or(0, |reason| reason.base(flag.severity));
    base * u64::from(flag.confidence) * policy.trust_in(flag.position.member) / 10_000
}

#[cfg(test)]
mod tests;
