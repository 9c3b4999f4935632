//! How much of a feed's flag quota an import may use, and which quota a monthly list needs.

use interlock_record::{Span, Time, saturating_i64};
use interlock_wire::v1;
use serde::Serialize;

use super::Options;
use crate::read::DAY;

/// An import leaves `1 / PARTS` of the quota free, for urgent flags.
const PARTS: u64 = 5;
const HOURS_PER_DAY: u64 = 24;

/// A feed's quota and its use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Quota {
    /// The flags allowed per window.
    pub flags: u64,
    /// The length of the window.
    pub window: Span,
    /// The flags raised in the current window.
    pub used: u64,
    /// Whether the import is a back-fill, for which the node grants only half of the quota.
    #[serde(skip)]
    pub is_backfill: bool,
}

/// The hourly quota that is needed to import this many overdue loans in one day.
pub const fn hourly_quota(loans: u64) -> u64 {
    loans
        .div_ceil(HOURS_PER_DAY)
        .saturating_mul(PARTS)
        .div_ceil(PARTS - 1)
}

impl Quota {
    pub(super) fn from_wire(quota: v1::QuotaUse, options: &Options) -> Self {
        let window = i64::try_from(quota.window_micros)
            .ok()
            .and_then(Span::from_micros);
        Self {
            flags: quota.flags,
            window: window.unwrap_or(Span::MAX),
            used: quota.used,
            is_backfill: options.backfill,
        }
    }

    /// The import's share of the quota: it stops sending when a window has this many flags.
    pub fn share(self) -> u64 {
        let free = if self.is_backfill {
            self.flags / 2
        } else {
            self.flags.div_ceil(PARTS)
        };
        (self.flags - free).max(1)
    }

    /// The hourly quota that this import needs to send this many overdue loans in one day.
    pub(super) const fn hourly_for(self, loans: u64) -> u64 {
        if self.is_backfill {
            loans.div_ceil(HOURS_PER_DAY) * 2
        } else {
            hourly_quota(loans)
        }
    }

    /// How many flags an import may send now.
    pub fn room(self) -> u64 {
        self.share().saturating_sub(self.used)
    }

    /// By when this many flags beyond the current room will have fitted, if no others are raised.
    pub(super) fn fits_by(self, flags: u64, now: Time) -> Time {
        now.plus(self.time_for(flags))
    }

    /// Whether a list of this many overdue loans takes more than a day.
    pub(super) fn is_too_small_for(self, loans: u64) -> bool {
        self.time_for(loans.saturating_sub(self.share())) > DAY
    }

    fn time_for(self, flags: u64) -> Span {
        let windows = saturating_i64(flags.div_ceil(self.share()));
        Span::from_micros(self.window.micros().saturating_mul(windows)).unwrap_or(Span::MAX)
    }
}
