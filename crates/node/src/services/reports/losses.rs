//! Finds past losses of data that may affect a report, whether or not they have been acknowledged.

use interlock_engine::replica::JournalEvent;
use interlock_record::Time;
use interlock_wire::v1;

use super::Period;

/// Ends the audit entry of an acknowledgement if the store itself had lost nothing.
pub(in crate::services) const STORE_INTACT: &str = " (voided records only)";

/// Whether an audit entry acknowledges lost history. Unlike the journal, that log is never trimmed.
pub(super) fn acknowledges_loss(entry: &v1::AuditEntry) -> bool {
    entry.act == "LOSS_ACKNOWLEDGED" && !entry.detail.ends_with(STORE_INTACT)
}

/// Reads the journal from the start of a period until now.
pub(super) struct PeriodLosses {
    period: Period,
    /// The time of the first entry after the period.
    next_entry: Option<Time>,
    /// Whether the journal has nothing from before the period, as in a store that replaced a lost one.
    is_new_store: bool,
    /// Whether a restored backup was made after the period.
    is_in_backup: bool,
    pub is_affected: bool,
}

impl PeriodLosses {
    /// `first` is the number of the first entry to be read.
    pub(super) const fn new(period: Period, first: u64) -> Self {
        let is_new_store = first == 1;
        Self { period, next_entry: None, is_new_store, is_in_backup: false, is_affected: false }
    }

    pub(super) fn note(&mut self, recorded_at: Time, event: &JournalEvent) {
        let period = self.period;
        if recorded_at >= period.to {
            self.next_entry.get_or_insert(recorded_at);
        }
        match *event {
            JournalEvent::Restored { made_at, .. } if made_at < period.to => {
                self.is_affected = true;
            }
            JournalEvent::Restored { .. } => self.is_in_backup = true,
            JournalEvent::CommitsLost { entries, records, committed_at } if !self.is_in_backup => {
                let overlaps = match committed_at {
                    // An entry from before the last lost commit has survived, and so has all before it.
                    Some(end) => period.from <= end && self.next_entry.is_none_or(|at| end < at),
                    None => self.is_new_store || period.contains(recorded_at),
                };
                // A charter version that voids records leaves the journal complete.
                self.is_affected |= overlaps && (entries > 0 || records == 0);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_affects_every_period_since_the_last_surviving_entry() {
        let at = |micros| Time::from_micros(micros).expect("a valid time");
        let other = JournalEvent::LossAcknowledged { reason: String::new() };
        for (entries, expected) in [(4, [false, true, true, true, false]), (0, [false; 5])] {
            let lost =
                JournalEvent::CommitsLost { entries, records: 1, committed_at: Some(at(35)) };
            let journal = [(15, &other), (44, &other), (45, &lost)];
            let affected = [1, 11, 21, 31, 41].map(|from| {
                let mut losses = PeriodLosses::new(Period { from: at(from), to: at(from + 10) }, 2);
                for (time, event) in journal.into_iter().filter(|(time, _)| *time >= from) {
                    losses.note(at(time), event);
                }
                losses.is_affected
            });
            assert_eq!(affected, expected, "{entries} entries lost");
        }
    }
}
