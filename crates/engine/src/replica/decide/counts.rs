//! How many subjects have which measure. Counted as they are decided, so that a metric need not
//! read all subjects.

use interlock_record::{Measure, Time};

use crate::ledger::rows::{MeasureCountsRow, ScopeRow};
use crate::ledger::{Draft, Ledger, MetaKey, Result, row};

/// The number of subjects with each announced measure, indexed by the measure's number.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct MeasureCounts([u64; Measure::ALL.len()]);

impl MeasureCounts {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let row: MeasureCountsRow =
            row(ledger, MetaKey::MeasureCounts.bytes())?.unwrap_or_default();
        let mut counts = Self::default();
        for (count, kept) in counts.0.iter_mut().zip(row.subjects) {
            *count = kept;
        }
        Ok(counts)
    }

    /// Indexed by the measure's number. Subjects without any announcement are not counted.
    pub(crate) const fn by_measure(&self) -> [u64; Measure::ALL.len()] {
        self.0
    }

    pub(crate) fn write(&self, draft: &mut Draft<'_>) {
        let row = MeasureCountsRow {
            subjects: self.0.to_vec(),
        };
        draft.put(MetaKey::MeasureCounts.bytes(), &row);
    }

    /// Moves a subject from its old measure to its new one.
    pub(crate) fn update(&mut self, old: &ScopeRow, new: &ScopeRow) {
        if let Some(old) = last_announced(old) {
            // It was counted when that was announced.
            let count = &mut self.0[usize::from(old.number())];
            *count = count.saturating_sub(1);
        }
        if let Some(new) = last_announced(new) {
            self.0[usize::from(new.number())] += 1;
        }
    }
}

/// The announced measure that was journaled last, if there was any.
fn last_announced(scope: &ScopeRow) -> Option<Measure> {
    let at = Time::from_micros(scope.journaled_through)?;
    (!scope.transitions.is_empty()).then(|| scope.announced(at))
}
