//! How far the node is believed while it is degraded or recovers from a loss. No I/O.

use std::time::Duration;

use tokio::time::Instant;

use crate::snapshot::Health;

/// Which of the node's answers may ease a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trust {
    /// The node may lack flags or overrides: none.
    Degraded,
    /// The node may have lost customers: only those about customers that it knows.
    KnownCustomers,
    /// All. A customer that the node does not know was removed.
    Full,
}

/// The node's progress after it has reported a loss or rejected the cursor.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Recovery {
    /// The node has not been ready since, or the loss is not acknowledged.
    Pending,
    /// `forget_unknown_after` runs from this time.
    ReadySince(Instant),
    /// No customer is in doubt.
    Complete,
}

impl Recovery {
    pub(crate) fn on_health(&mut self, health: &Health, now: Instant) {
        if health.has_lost_data {
            *self = Self::Pending;
        } else if matches!(self, Self::Pending) && !health.is_degraded() {
            *self = Self::ReadySince(now);
        }
    }

    /// Called once for each acknowledgement, because the forwarder may never have seen the loss.
    pub(crate) fn on_acknowledgement(&mut self, age_seconds: i64, now: Instant) {
        // The age is negative if the node's clock is ahead.
        let age = Duration::from_secs(age_seconds.try_into().unwrap_or(0));
        let at = now.checked_sub(age).unwrap_or(now);
        *self = match *self {
            Self::Pending => Self::Pending,
            Self::ReadySince(since) => Self::ReadySince(since.max(at)),
            Self::Complete => Self::ReadySince(at),
        };
    }

    /// Called when the node knows every customer who has a measure.
    pub(crate) const fn on_nothing_held(&mut self) {
        if matches!(self, Self::ReadySince(_)) {
            *self = Self::Complete;
        }
    }

    /// The trust in a node that is not degraded.
    pub(crate) fn trust(self, forget_unknown_after: Duration, now: Instant) -> Trust {
        match self {
            Self::Pending => Trust::KnownCustomers,
            Self::ReadySince(at) if now - at < forget_unknown_after => Trust::KnownCustomers,
            Self::ReadySince(_) | Self::Complete => Trust::Full,
        }
    }
}

#[cfg(test)]
mod tests {
    use interlock_client::view::{DegradedReason, ReadinessView};

    use super::*;

    const HOUR: Duration = Duration::from_secs(3_600);

    fn health(reasons: &[DegradedReason]) -> Health {
        let readiness = ReadinessView {
            ready: reasons.is_empty(),
            reasons: reasons.to_vec(),
        };
        Health {
            readiness,
            has_lost_data: false,
            loss_acknowledged_at: None,
            outdated_customers: 0,
        }
    }

    #[test]
    fn a_missed_loss_leaves_the_rest_of_the_wait() {
        let now = Instant::now();
        for (mut recovery, age_seconds, rest) in [
            (Recovery::Complete, 1_800, HOUR / 2),
            (Recovery::Complete, 100_000_000, Duration::ZERO),
            (Recovery::Complete, -7_200, HOUR),
            // A rejected cursor may have a later cause than that loss.
            (Recovery::Pending, 7_200, HOUR),
            (Recovery::ReadySince(now), 7_200, HOUR),
        ] {
            recovery.on_acknowledgement(age_seconds, now);
            recovery.on_health(&health(&[]), now);
            assert_eq!(
                recovery.trust(HOUR, now + rest * 9 / 10) == Trust::Full,
                rest.is_zero()
            );
            assert_eq!(recovery.trust(HOUR, now + rest), Trust::Full);
        }
    }

    #[test]
    fn the_wait_for_unknown_customers_starts_when_the_node_has_recovered() {
        let lost = Health {
            has_lost_data: true,
            ..health(&[])
        };
        let behind = health(&[DegradedReason::Behind]);
        for (mut recovery, before) in [(Recovery::Complete, lost), (Recovery::Pending, behind)] {
            let start = Instant::now();
            recovery.on_health(&before, start);
            recovery.on_nothing_held();
            let recovered = start + HOUR * 5;
            assert_eq!(recovery.trust(HOUR, recovered), Trust::KnownCustomers);
            for now in [recovered, recovered + HOUR / 2] {
                recovery.on_health(&health(&[]), now);
                assert_eq!(recovery.trust(HOUR, now), Trust::KnownCustomers);
            }
            assert_eq!(recovery.trust(HOUR, recovered + HOUR), Trust::Full);
            recovery.on_nothing_held();
            assert_eq!(recovery.trust(HOUR, recovered), Trust::Full);
        }
    }
}
