//! Recognises what a backend resends to a node that has lost commits.
//!
//! A replay takes each loan through states that the counter has already replaced. None of them may count.

use super::{Entry, LostPeriod, Tombstone};

impl LostPeriod {
    /// Whether the entry may already include a loan's state of this date.
    pub fn may_have_applied(self, as_of: i64, entry: &Entry) -> bool {
        match entry.changed_at {
            // A change under schema 1 has no date.
            0 => as_of <= entry.as_of,
            at if at < self.since => false,
            at if at <= self.until => as_of <= entry.as_of.max(at),
            _ => as_of < entry.as_of,
        }
    }

    /// Whether the deletion may have followed a loan's state of this date.
    pub fn may_have_deleted(self, as_of: i64, tombstone: &Tombstone) -> bool {
        (self.since.max(as_of)..=self.until).contains(&tombstone.at)
    }

    /// Whether the loan ran again in this period, so that a resent close may no longer apply.
    pub fn has_resumed(self, entry: &Entry) -> bool {
        entry.resumed_at.is_some_and(|at| self.contains(at))
    }

    /// Whether the node has forgotten what happened at this time.
    pub fn contains(self, at: i64) -> bool {
        (self.since..=self.until).contains(&at)
    }
}
