//! What the destination has for each customer, and which changes bring it in line with the node. No I/O.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use interlock_client::Measure;

use crate::event::Change;

/// What the destination has for one customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Entry {
    pub group: String,
    /// If the entry is uncertain, the most severe measure that the destination may have.
    pub measure: Measure,
    pub status: Status,
}

/// How far an entry can be relied on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Status {
    /// A delivery was interrupted, so the customer must be sent again.
    Uncertain,
    /// Left by an earlier run. That state may be an old copy, so it never suppresses an event.
    Stored,
    /// Queued or delivered by this run.
    Sent,
    /// The removal was queued or delivered by this run.
    Removed,
}

/// Which of the node's answers may ease a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trust {
    /// The node may lack flags: none.
    Degraded,
    /// The node may have lost customers: only those about customers that it knows.
    KnownCustomers,
    /// All. A customer that the node does not know was removed.
    Full,
}

/// The destination's contents, including everything that is queued for it.
#[derive(Debug)]
pub(crate) struct Mirror {
    entries: HashMap<String, Entry>,
    /// Customers whose measure the last snapshot was not trusted to ease.
    held: BTreeSet<String>,
}

impl Mirror {
    pub(crate) const fn new(entries: HashMap<String, Entry>) -> Self {
        Self { entries, held: BTreeSet::new() }
    }

    pub(crate) const fn held(&self) -> &BTreeSet<String> {
        &self.held
    }

    /// Returns the change if it must be sent.
    pub(crate) fn on_event(&mut self, change: Change, trust: Trust) -> Option<Change> {
        if let Some(entry) = self.entries.get(&change.reference) {
            // A rebuilt node passes through milder measures while it catches up.
            let is_held = trust == Trust::Degraded && self.held.contains(&change.reference);
            if is_held && change.measure < entry.measure && !change.removed {
                return None;
            }
            if entry.status != Status::Stored && entry.matches(&change) {
                self.held.remove(&change.reference);
                return None;
            }
        }
        self.record(&change);
        Some(change)
    }

    /// Compares the mirror with all of the node's customers. The most urgent changes come first.
    pub(crate) fn on_snapshot(
        &mut self,
        customers: HashMap<String, Change>,
        trust: Trust,
    ) -> Vec<Change> {
        self.held.clear();
        self.entries.retain(|_, entry| entry.status != Status::Removed);
        let unknown = self.entries.keys().filter(|reference| !customers.contains_key(*reference));
        let removals: Vec<Change> = unknown.cloned().map(Change::removal).collect();
        let mut changes = Vec::new();
        for change in customers.into_values().chain(removals) {
            let entry = self.entries.get(&change.reference);
            if entry.is_some_and(|entry| entry.matches(&change)) {
                continue;
            }
            let before = entry.map_or(Measure::None, |entry| entry.measure);
            let is_trusted = match trust {
                // Without an entry, the destination may have any measure: the state may have been lost.
                Trust::Degraded => change.measure >= before.max(Measure::Observe),
                Trust::KnownCustomers => !change.removed,
                Trust::Full => true,
            };
            if is_trusted {
                self.record(&change);
                changes.push((before.max(change.measure), change));
            } else if before > Measure::None {
                self.held.insert(change.reference);
            }
        }
        changes.sort_by_key(|(severity, _)| Reverse(*severity));
        changes.into_iter().map(|(_, change)| change).collect()
    }

    fn record(&mut self, change: &Change) {
        let status = if change.removed { Status::Removed } else { Status::Sent };
        self.held.remove(&change.reference);
        self.entries.insert(change.reference.clone(), Entry::new(change, status));
    }
}

impl Entry {
    pub(crate) fn new(change: &Change, status: Status) -> Self {
        Self { group: change.group.clone(), measure: change.measure, status }
    }

    fn matches(&self, change: &Change) -> bool {
        match self.status {
            Status::Uncertain => false,
            Status::Removed => change.removed,
            Status::Stored | Status::Sent => {
                !change.removed && self.measure == change.measure && self.group == change.group
            }
        }
    }
}

#[cfg(test)]
mod tests;
