//! Logs when a peer begins to look as if it withheld records, and when it no longer does.

use std::collections::BTreeMap;

use interlock_engine::replica::{Replica, Withholding, WithholdingSign};
use interlock_record::{MemberId, Span, Time};

/// How often peers are checked.
const CHECK_INTERVAL: Span = Span::from_secs(2);

/// For how many seconds a peer could have announced the oldest record that it has not announced.
pub fn lag_seconds(view: &Withholding, now: Time) -> u64 {
    let lag = view
        .lag_since
        .map_or(0, |since| now.since(since).micros() / 1_000_000);
    lag.unsigned_abs()
}

/// The signs that each peer showed at the last check.
#[derive(Debug, Default)]
pub(crate) struct WithholdingLog {
    checked_at: Option<Time>,
    signs: BTreeMap<MemberId, Vec<WithholdingSign>>,
}

impl WithholdingLog {
    /// Checks all peers if that is due when the node's clock shows `clock`, and logs what has changed.
    pub(crate) fn update(&mut self, replica: &Replica, clock: Time) {
        let now = replica.time(clock);
        let due = self
            .checked_at
            .is_none_or(|last| now >= last.plus(CHECK_INTERVAL) || now < last);
        if !due {
            return;
        }
        self.checked_at = Some(now);

        for view in replica.withholding(clock) {
            let before = self
                .signs
                .insert(view.member, view.signs.clone())
                .unwrap_or_default();
            for sign in view.signs.iter().filter(|sign| !before.contains(sign)) {
                let hidden: Vec<String> = view.hidden.iter().map(ToString::to_string).collect();
                tracing::warn!(
                    peer = %view.member,
                    sign = sign.name(),
                    lag_records = view.lag_records,
                    lag_seconds = lag_seconds(&view, now),
                    undelivered = view.undelivered,
                    hidden = hidden.join(" "),
                    "a peer seems to withhold records"
                );
            }
            for sign in before.iter().filter(|sign| !view.signs.contains(sign)) {
                let sign = sign.name();
                tracing::info!(peer = %view.member, sign, "a peer no longer seems to withhold records");
            }
        }
    }
}
