//! What the journal says about recently affected borrowers: one lane of steps for each. Drawing is in `live`.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};

use interlock_client::view::{
    AcceptedView, AppliedBecause, AppliedView, JournalEntryView, JournalEventView,
    MeasureChangeView, RecordView, StatementKind,
};
use interlock_record::{Measure, Time};

/// The borrowers that are remembered between two updates.
const MAX_LANES: usize = 500;
/// The steps that are remembered for one borrower.
const MAX_STEPS: usize = 32;
/// The held records that are remembered.
const MAX_HELD: usize = 500;

/// The lanes, built from consecutive journal entries.
#[derive(Debug, Default)]
pub(super) struct Cascade {
    /// Each member's group.
    pub groups: BTreeMap<String, String>,
    /// By tag, which never leaves this module.
    lanes: HashMap<String, Lane>,
    held: VecDeque<RecordView>,
    erased: BTreeSet<String>,
    labels: u64,
}

/// One borrower's steps, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Lane {
    /// The number by which the page calls the borrower; 0 until it is first shown.
    pub label: u64,
    pub steps: Vec<Step>,
    /// Whether earlier steps are known to be missing.
    pub is_partial: bool,
    /// What this member enforces, if an entry has said so.
    pub enforced: Option<Measure>,
    /// The consortium's measure, unless it is NONE or no entry has given it.
    pub in_force: Option<InForce>,
    /// The number of its latest entry.
    latest: u64,
}

/// A measure of the consortium that has taken effect.
#[derive(Debug, Clone)]
pub(super) struct InForce {
    pub measure: Measure,
    /// The number of the entry with which it took effect.
    pub number: u64,
    /// The members that have sent a receipt since. The journal does not give a receipt's measure.
    pub receipts: BTreeSet<String>,
}

#[derive(Debug, Clone)]
pub(super) struct Step {
    /// The number of the entry that last changed it.
    pub number: u64,
    /// When the node recorded its first entry.
    pub at: Time,
    pub kind: StepKind,
    /// The number of steps that it represents. A full lane merges consecutive receipts.
    pub count: usize,
}

#[derive(Debug, Clone)]
pub(super) enum StepKind {
    Statement(Statement),
    Decision(Decision),
    /// Late evidence changed the consortium's measure to this one.
    Revised(Measure),
    /// This member's measure changed other than by following a decision.
    Local(Measure, String),
}

#[derive(Debug, Clone)]
pub(super) struct Statement {
    pub kind: StatementKind,
    /// Whether a decision counted it together with an earlier flag of another group.
    pub corroborates: bool,
    /// Whether the breaker held its record when it arrived.
    pub is_held: bool,
    pub record: RecordView,
    id: String,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Decision {
    pub from: Measure,
    pub to: Measure,
    pub announced: Option<Time>,
    pub effective: Option<Time>,
}

impl Cascade {
    /// Adds the next entry. Call [`Self::settle`] after a series of them.
    pub(super) fn add(&mut self, entry: JournalEntryView) {
        let JournalEntryView {
            number,
            recorded_at: at,
            event: Some(event),
            ..
        } = entry
        else {
            return;
        };

        let subject = match &event {
            JournalEventView::Accepted(_, accepted) => accepted.subject.clone(),
            JournalEventView::Announced(change)
            | JournalEventView::Effective(change)
            | JournalEventView::Revised(change) => Some(change.subject.clone()),
            JournalEventView::Applied(applied) => Some(applied.subject.clone()),
            JournalEventView::Held(record) => return self.held.push_back(record.clone()),
            JournalEventView::Erased(id) => return self.erased.extend([id.clone()]),
        };
        // Statements about applications and loans have none, so their lenders never appear.
        let Some(subject) = subject else { return };

        let lane = self.lanes.entry(subject).or_default();
        lane.latest = number;
        let kind = match event {
            JournalEventView::Accepted(kind, accepted) => Some(lane.accept(kind, accepted)),
            JournalEventView::Announced(change) => Some(lane.announce(&change, &self.groups)),
            JournalEventView::Effective(change) => lane.take_effect(&change),
            JournalEventView::Revised(change) => Some(StepKind::Revised(change.to)),
            JournalEventView::Applied(applied) => lane.enforce(applied),
            JournalEventView::Held(_) | JournalEventView::Erased(_) => None,
        };

        lane.steps.extend(kind.map(|kind| Step {
            number,
            at,
            kind,
            count: 1,
        }));
        if lane.steps.len() > MAX_STEPS {
            lane.shorten();
        }
    }

    /// Drops erased statements and the oldest lanes, and marks held flags.
    pub(super) fn settle(&mut self) {
        let erased = std::mem::take(&mut self.erased);
        let held: BTreeSet<&RecordView> = self.held.iter().collect();
        for lane in self.lanes.values_mut() {
            lane.steps
                .retain(|step| step.statement().is_none_or(|it| !erased.contains(&it.id)));
            lane.flags()
                .for_each(|flag| flag.is_held |= held.contains(&flag.record));
        }
        self.held.drain(..self.held.len().saturating_sub(MAX_HELD));
        let mut latest: Vec<u64> = self.lanes.values().map(|lane| lane.latest).collect();
        latest.sort_unstable();
        let oldest = latest.iter().rev().nth(MAX_LANES - 1).copied().unwrap_or(0);
        self.lanes
            .retain(|_, lane| lane.latest >= oldest && !lane.steps.is_empty());
    }

    /// Forgets all lanes, because entries were skipped that may have changed them.
    pub(super) fn clear(&mut self) {
        self.lanes.clear();
    }

    pub(super) fn len(&self) -> usize {
        self.lanes.len()
    }

    /// The most recently changed lanes, the latest first.
    pub(super) fn latest(&mut self, count: usize) -> Vec<Lane> {
        let mut lanes: Vec<&mut Lane> = self.lanes.values_mut().collect();
        lanes.sort_unstable_by_key(|lane| std::cmp::Reverse(lane.latest));
        lanes.truncate(count);
        for lane in lanes.iter_mut().rev().filter(|lane| lane.label == 0) {
            self.labels += 1;
            lane.label = self.labels;
        }
        lanes.into_iter().map(|lane| lane.clone()).collect()
    }
}

impl Step {
    pub(super) fn is_receipt(&self) -> bool {
        self.statement()
            .is_some_and(|it| it.kind == StatementKind::Receipt)
    }

    pub(super) const fn statement(&self) -> Option<&Statement> {
        match &self.kind {
            StepKind::Statement(statement) => Some(statement),
            _ => None,
        }
    }
}

impl Lane {
    /// Removes one step. Receipts go first, so that those of many members do not displace the flags.
    fn shorten(&mut self) {
        let receipts = self
            .steps
            .windows(2)
            .position(|pair| pair.iter().all(Step::is_receipt));
        if let Some(index) = receipts {
            let merged = self.steps.remove(index);
            self.steps[index].count += merged.count;
        } else {
            self.steps.remove(0);
            self.is_partial = true;
        }
    }

    fn flags(&mut self) -> impl Iterator<Item = &mut Statement> {
        self.steps
            .iter_mut()
            .filter_map(|step| match &mut step.kind {
                StepKind::Statement(it) if it.kind == StatementKind::Flag => Some(it),
                _ => None,
            })
    }

    fn last_decision(&self) -> Option<&Decision> {
        self.steps.iter().rev().find_map(|step| match &step.kind {
            StepKind::Decision(decision) => Some(decision),
            _ => None,
        })
    }

    fn accept(&mut self, kind: StatementKind, accepted: AcceptedView) -> StepKind {
        self.is_partial |= self.steps.is_empty() && kind != StatementKind::Flag;
        let AcceptedView {
            statement: id,
            record,
            ..
        } = accepted;
        if kind == StatementKind::Receipt
            && let Some(in_force) = &mut self.in_force
        {
            in_force.receipts.extend(record.member().map(str::to_owned));
        }
        StepKind::Statement(Statement {
            kind,
            corroborates: false,
            is_held: false,
            record,
            id,
        })
    }

    fn announce(
        &mut self,
        change: &MeasureChangeView,
        groups: &BTreeMap<String, String>,
    ) -> StepKind {
        let MeasureChangeView { from, to, at, .. } = *change;
        self.is_partial |= from != Measure::None && self.last_decision().is_none();
        if to > from {
            let mut witnesses = BTreeSet::new();
            for flag in self
                .flags()
                .filter(|flag| change.because.contains(&flag.id))
            {
                if let Some(group) = flag.record.member().and_then(|member| groups.get(member)) {
                    flag.corroborates |= witnesses.insert(group) && witnesses.len() > 1;
                }
            }
        }
        StepKind::Decision(Decision {
            from,
            to,
            announced: Some(at),
            effective: None,
        })
    }

    /// Completes the step that announced the measure, or returns a new one.
    fn take_effect(&mut self, change: &MeasureChangeView) -> Option<StepKind> {
        let MeasureChangeView { from, to, at, .. } = *change;
        let in_force = InForce {
            measure: to,
            number: self.latest,
            receipts: BTreeSet::new(),
        };
        self.in_force = (to > Measure::None).then_some(in_force);
        for step in self.steps.iter_mut().rev() {
            match &mut step.kind {
                StepKind::Decision(decision) if decision.effective.is_some() => break,
                StepKind::Decision(decision) if decision.to == to => {
                    decision.from = from;
                    decision.effective = Some(at);
                    step.number = self.latest;
                    return None;
                }
                _ => {}
            }
        }
        self.is_partial |= self.last_decision().is_none();
        Some(StepKind::Decision(Decision {
            from,
            to,
            announced: None,
            effective: Some(at),
        }))
    }

    fn enforce(&mut self, AppliedView { to, because, .. }: AppliedView) -> Option<StepKind> {
        self.enforced = Some(to);
        let in_force = self.steps.iter().rev().find_map(|step| match step.kind {
            StepKind::Decision(decision) => decision.effective.map(|_| Some(decision.to)),
            StepKind::Local(..) => Some(None),
            StepKind::Statement(_) | StepKind::Revised(_) => None,
        });
        let follows = because == AppliedBecause::Decided.name() && in_force.flatten() == Some(to);
        (!follows).then_some(StepKind::Local(to, because))
    }
}

#[cfg(test)]
mod tests;
