//! The difference between two decisions on one subject, as journal entries. Whatever caused the new
//! decision, only this module journals it.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{Digest, Measure, StatementId, SubjectTag, Time};

use crate::ledger::rows::{EffectiveRow, ScopeRow, TransitionRow, measure};
use crate::replica::step::clock::MAX_SET_BACK;
use crate::replica::step::journal::{DecidedMeasure, JournalEvent};

/// Journals what changed between two decisions on one subject.
pub(crate) struct DecisionDiff {
    pub subject: SubjectTag,
    pub frontier: Digest,
    pub arrivals: u64,
    pub now: Time,
}

impl DecisionDiff {
    /// Appends what changed from the journaled part of `old` to `new`, as entries from number
    /// `first` on.
    pub(crate) fn append(
        &self,
        own: bool,
        old: &ScopeRow,
        mut new: ScopeRow,
        first: u64,
        events: &mut Vec<JournalEvent>,
    ) -> ScopeRow {
        let base = events.len();
        let now = self.horizon(old, &new);
        let number = |events: &Vec<JournalEvent>| first + (events.len() - base) as u64;

        let journaled: Vec<&TransitionRow> = old
            .transitions
            .iter()
            .filter(|step| step.number > 0)
            .collect();
        // Future transitions are journaled later, when the subject's timer fires.
        let past = new
            .transitions
            .iter()
            .filter(|step| step.at <= now.micros())
            .count();
        let mut same = 0;
        while same < journaled.len().min(past) && journaled[same].same_as(&new.transitions[same]) {
            new.transitions[same].number = journaled[same].number;
            same += 1;
        }

        // Entries about measures are never edited, so a changed past is journaled as a revision.
        if let Some(wrong) = journaled.get(same) {
            let last = journaled
                .last()
                .map_or(Measure::None, |step| measure(step.to));
            let now_is = new.announced(now);
            let because = new.latest(now).map_or_default(|step| ids(&step.because));
            // An entry that was journaled while the clock was ahead may be dated in the future.
            let at = wrong.at.min(now.micros());
            let decided = self.decided(own, last, now_is, at, because);
            if !mutated(Mutant::RevisionNotTold) {
                events.push(JournalEvent::Revised {
                    decided,
                    corrects: wrong.number,
                });
            }
        }

        for step in &mut new.transitions[same..past] {
            step.number = number(events);
            let decided = self.decided(
                own,
                measure(step.from),
                measure(step.to),
                step.at,
                ids(&step.because),
            );
            events.push(JournalEvent::Announced(decided));
        }

        self.append_effective(own, old, &new, now, events);
        new.journaled_measure = u32::from(new.in_force(now).number());
        new.journaled_through = now.micros();
        new
    }

    /// Up to when to journal: now. After time was set back a little: up to the last journaled
    /// instant, if nothing before it has changed; otherwise all of it would be revised, and announced
    /// again within seconds.
    fn horizon(&self, old: &ScopeRow, new: &ScopeRow) -> Time {
        let is_near = |at: &Time| *at > self.now && *at <= self.now.plus(MAX_SET_BACK);
        let Some(settled) = Time::from_micros(old.journaled_through).filter(is_near) else {
            return self.now;
        };
        let announced = |scope: &ScopeRow| -> Vec<(i64, u32)> {
            let steps = scope
                .transitions
                .iter()
                .filter(|step| step.at <= settled.micros());
            steps.map(|step| (step.at, step.to)).collect()
        };
        let in_force = |scope: &ScopeRow| -> Vec<EffectiveRow> {
            let steps = scope
                .effective
                .iter()
                .filter(|step| step.at <= settled.micros());
            steps.copied().collect()
        };
        let same = announced(old) == announced(new) && in_force(old) == in_force(new);
        if same { settled } else { self.now }
    }

    /// Journals every change of the effective measure since the last entry. If the past itself
    /// changed, journals the measure in effect now.
    fn append_effective(
        &self,
        own: bool,
        old: &ScopeRow,
        new: &ScopeRow,
        now: Time,
        events: &mut Vec<JournalEvent>,
    ) {
        let mut last = measure(old.journaled_measure);
        let fresh = old.transitions.is_empty() && old.effective.is_empty();

        let due = new
            .effective
            .iter()
            .filter(|step| (fresh || step.at > old.journaled_through) && step.at <= now.micros());
        for step in due {
            let to = measure(step.measure);
            if to != last {
                self.append_effective_change(own, last, to, step.at, new, events);
                last = to;
            }
        }

        let now_is = new.in_force(now);
        if now_is != last {
            let since = new.effective.iter().rfind(|step| step.at <= now.micros());
            let at = since.map_or(now.micros(), |step| step.at);
            self.append_effective_change(own, last, now_is, at, new, events);
        }
    }

    fn append_effective_change(
        &self,
        own: bool,
        from: Measure,
        to: Measure,
        at: i64,
        new: &ScopeRow,
        events: &mut Vec<JournalEvent>,
    ) {
        let because = Time::from_micros(at)
            .and_then(|at| new.latest(at))
            .map_or_default(|step| ids(&step.because));
        events.push(JournalEvent::Effective(
            self.decided(own, from, to, at, because),
        ));
    }

    fn decided(
        &self,
        own: bool,
        from: Measure,
        to: Measure,
        at: i64,
        because: Vec<StatementId>,
    ) -> DecidedMeasure {
        DecidedMeasure {
            subject: self.subject,
            own,
            from,
            to,
            at: Time::from_micros(at).unwrap_or(self.now),
            because,
            frontier: self.frontier,
            arrivals: self.arrivals,
        }
    }
}

impl TransitionRow {
    pub(super) fn same_as(&self, other: &Self) -> bool {
        (self.at, self.from, self.to) == (other.at, other.from, other.to)
    }
}

fn ids(because: &[Vec<u8>]) -> Vec<StatementId> {
    because
        .iter()
        .filter_map(|id| StatementId::from_slice(id))
        .collect()
}
