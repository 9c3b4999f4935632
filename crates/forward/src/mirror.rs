//! What the destination has for each customer, and which changes bring it in line with the node. No I/O.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use interlock_client::Measure;

use crate::event::Change;
use crate::trust::Trust;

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

/// The destination's contents, including everything that is queued for it.
#[derive(Debug)]
pub(crate) struct Mirror {
    entries: HashMap<String, Entry>,
    /// Records of earlier runs may be missing, so a customer whom this run has not sent may have any measure.
    has_gaps: bool,
    /// Customers who may have a measure that the node was not trusted to ease.
    held: BTreeSet<String>,
    /// Each customer's latest event, if it was withheld. Only an event says why a measure ended.
    withheld_events: HashMap<String, Change>,
    snapshot_trust: Trust,
}

impl Mirror {
    pub(crate) fn new(entries: HashMap<String, Entry>, cursor: Option<&str>) -> Self {
        Self {
            // Kafka's cursor outlives the topic that has the customers.
            has_gaps: cursor.is_none() || entries.is_empty(),
            entries,
            held: BTreeSet::new(),
            withheld_events: HashMap::new(),
            snapshot_trust: Trust::Full,
        }
    }

    pub(crate) const fn held(&self) -> &BTreeSet<String> {
        &self.held
    }

    /// Whether changes are waiting for a snapshot that is trusted further.
    pub(crate) fn needs_snapshot(&self) -> bool {
        self.has_gaps
            || self.snapshot_trust == Trust::Degraded
            || !self.held.is_empty()
            || !self.withheld_events.is_empty()
    }

    /// Returns the change if it must be sent.
    pub(crate) fn on_event(&mut self, change: Change, trust: Trust) -> Option<Change> {
        let entry = self.entries.get(&change.reference);
        let is_repeat = entry.is_some_and(|it| it.status != Status::Stored && it.matches(&change));
        if !is_repeat && self.must_withhold(&change, trust) {
            self.hold(&change.reference);
            let change = self.with_withheld_cause(change);
            self.withheld_events
                .insert(change.reference.clone(), change);
            return None;
        }
        let change = self.record(change);
        (!is_repeat).then_some(change)
    }

    /// Compares the mirror with all of the node's customers. The most urgent changes come first.
    pub(crate) fn on_snapshot(
        &mut self,
        customers: HashMap<String, Change>,
        trust: Trust,
    ) -> Vec<Change> {
        self.held.clear();
        self.entries
            .retain(|_, entry| entry.status != Status::Removed);
        let references = self.entries.keys().chain(self.withheld_events.keys());
        let unknown: BTreeSet<String> = references
            .filter(|reference| !customers.contains_key(*reference))
            .cloned()
            .collect();

        let mut changes = Vec::new();
        for change in customers
            .into_values()
            .chain(unknown.into_iter().map(Change::removal))
        {
            let entry = self.entries.get(&change.reference);
            let event = self.withheld_events.get(&change.reference);
            if event.is_none() && entry.is_some_and(|entry| entry.matches(&change)) {
                continue;
            }

            let severity = entry.map_or(change.measure, |entry| entry.measure.max(change.measure));
            let may_be_lost =
                change.removed && trust != Trust::Full && event.is_none_or(|event| !event.removed);
            if may_be_lost || self.must_withhold(&change, trust) {
                self.hold(&change.reference);
            } else {
                changes.push((severity, self.record(change)));
            }
        }

        self.snapshot_trust = trust;
        self.has_gaps &= trust != Trust::Full;
        changes.sort_by_key(|(severity, _)| Reverse(*severity));
        changes.into_iter().map(|(_, change)| change).collect()
    }

    /// The rule for events and snapshots alike: nothing from a degraded node may ease a measure.
    fn must_withhold(&self, change: &Change, trust: Trust) -> bool {
        // NONE is never urgent, and would lift a measure that an old copy of the state lacks.
        let may_ease = change.measure == Measure::None
            || self
                .known_measure(&change.reference)
                .is_none_or(|known| change.measure < known);
        may_ease && trust == Trust::Degraded
    }

    /// The most severe measure that the destination may have for a customer, if that is known.
    fn known_measure(&self, reference: &str) -> Option<Measure> {
        let entry = self.entries.get(reference);
        let is_known = !self.has_gaps || entry.is_some_and(|entry| entry.status == Status::Sent);
        is_known.then_some(entry.map_or(Measure::None, |entry| entry.measure))
    }

    fn hold(&mut self, reference: &str) {
        if self.known_measure(reference) != Some(Measure::None) {
            self.held.insert(reference.to_owned());
        }
    }

    /// Adds why the previous measure ended, if a withheld event with the same result said so.
    fn with_withheld_cause(&self, change: Change) -> Change {
        let event = self.withheld_events.get(&change.reference);
        let cause = event
            .filter(|it| it.measure == change.measure)
            .and_then(|it| it.ended_because);
        Change {
            ended_because: cause.or(change.ended_because),
            ..change
        }
    }

    /// Records that the destination gets this change, and returns what to send.
    fn record(&mut self, change: Change) -> Change {
        let change = self.with_withheld_cause(change);
        let status = if change.removed {
            Status::Removed
        } else {
            Status::Sent
        };
        self.held.remove(&change.reference);
        self.withheld_events.remove(&change.reference);
        self.entries
            .insert(change.reference.clone(), Entry::new(&change, status));
        change
    }
}

impl Entry {
    pub(crate) fn new(change: &Change, status: Status) -> Self {
        Self {
            group: change.group.clone(),
            measure: change.measure,
            status,
        }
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
