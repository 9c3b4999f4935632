//! The ages at which arrears count as unreported. They follow from the policy.

use interlock_engine::local::LoanSettings;
use interlock_record::{Reason, Span, Time};
use interlock_rules::policy::Policy;

/// The longest normal gap between two monthly reports: a month and a long weekend.
const MONTHLY_GAP: Span = Span::from_days(34);
/// How long before the decay a lender is warned, at most.
const MAX_NOTICE: Span = Span::from_days(7);
/// The same, at least.
const MIN_NOTICE: Span = Span::from_days(1);

#[derive(Debug, Clone, Copy)]
pub(super) struct FlagAgeThresholds {
    /// The age at which an OVERDUE flag first loses points.
    pub decay: Span,
    /// The age at which it expires.
    pub max_life: Span,
    /// The longest effective `renew_every`.
    max_renewal: Span,
}

impl FlagAgeThresholds {
    /// `None` if the policy does not support loan reports.
    pub(super) fn of(policy: &Policy) -> Option<Self> {
        if !policy.has_cases() {
            return None;
        }
        let overdue = policy.reasons.get(&Reason::Overdue)?;
        let decay = overdue.first_decay();
        let max_life = overdue.max_life;
        Some(Self {
            decay,
            max_life,
            max_renewal: LoanSettings::max_renewal(policy),
        })
    }

    /// Whether a flag has not expired, and is old enough for either warning.
    pub(super) fn is_old(self, observed_at: Time, now: Time) -> bool {
        let from = self
            .before_decay(observed_at, MAX_NOTICE)
            .min(self.silent_at(observed_at));
        (from..observed_at.plus(self.max_life)).contains(&now)
    }

    /// Whether a report is so recent that its flag must be old for another reason, such as the quota.
    pub(super) fn is_recent(self, as_of: Time, now: Time) -> bool {
        now.since(as_of) < fraction(self.decay, 2)
    }

    /// When to warn a lender. A monthly list arrives days after its date, so the warning waits for the
    /// next list as long as it still comes before the decay.
    pub(super) fn warn_at(self, observed_at: Time, reported_at: Time) -> Time {
        let [earliest, latest] =
            [MAX_NOTICE, MIN_NOTICE].map(|it| self.before_decay(observed_at, it));
        reported_at.plus(MONTHLY_GAP).clamp(earliest, latest)
    }

    /// When a member that reports monthly would have signed its next flag, whatever its `renew_every`.
    pub(super) const fn silent_at(self, last_flag: Time) -> Time {
        last_flag.plus(MONTHLY_GAP).plus(self.max_renewal)
    }

    /// Whether a member left a flag out of a whole month of later reports, as it does after a sale.
    pub(super) fn was_dropped(signed_at: Time, last_flag: Time) -> bool {
        last_flag.since(signed_at) > MONTHLY_GAP
    }

    /// Shortens the notice under a policy whose flags decay quickly.
    fn before_decay(self, observed_at: Time, notice: Span) -> Time {
        observed_at
            .plus(self.decay)
            .minus(notice.min(fraction(self.decay, 6)))
    }
}

fn fraction(span: Span, divisor: i64) -> Span {
    Span::from_micros(span.micros() / divisor).expect("a fraction of a span is in range")
}
