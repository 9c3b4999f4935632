//! Counts the work that waits for people, for the overview and the metrics.

use interlock_engine::ledger::rows::{DisputeRow, LocalRow};
use interlock_engine::ledger::{Column, DisputeOf, Ledger as _, Result, timer_of_key};
use interlock_record::Time;

use super::queue::document_queued_earlier;
use crate::{ReadContext, decode_row};

/// Only this many disputes are checked for being copies or moot, because that reads their records.
const MAX_DISPUTES_CHECKED: usize = 1_000;
/// Only this many queued measures are checked for being repeats.
const MAX_QUEUED_CHECKED: usize = 10_000;

/// The items of one kind that wait.
#[derive(Debug, Clone, Copy, Default)]
pub struct Waiting {
    /// How many wait.
    pub count: usize,
    /// When the oldest measure was queued, or the earliest deadline of a dispute.
    pub first: Option<Time>,
}

impl ReadContext {
    /// The measures among the first `most` of the review queue, each customer once. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn waiting_measures(&self, most: usize) -> Result<Waiting> {
        let rows = self.store.range_from(Column::Queue, &[], most)?;
        let first = rows
            .first()
            .and_then(|(key, _)| timer_of_key(key))
            .map(|(since, _)| since);

        // One sorted read is much cheaper than thousands of single ones.
        let checked = rows.iter().take(MAX_QUEUED_CHECKED);
        let mut subjects: Vec<_> = checked
            .filter_map(|(key, _)| Some(timer_of_key(key)?.1))
            .collect();
        subjects.sort_unstable();
        let keys: Vec<&[u8]> = subjects.iter().map(|it| it.0.as_slice()).collect();
        let locals = self.store.get_many(Column::Local, &keys)?;

        let mut count = rows.len();
        for (subject, local) in subjects.iter().zip(locals) {
            let local: LocalRow = decode_row(&local.unwrap_or_default())?;
            count -= usize::from(document_queued_earlier(self, *subject, &local)?.is_some());
        }
        Ok(Waiting { count, first })
    }

    /// The disputes among the first `most` that need an answer: no copies, and no moot ones. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn waiting_disputes(&self, whose: DisputeOf, most: usize) -> Result<Waiting> {
        let rows = self
            .store
            .range(Column::Disputes, &[whose as u8], &[whose as u8 + 1], most)?;
        // Evaluations name customers, so they must also expire when no dispute is open.
        self.expire_evaluations();

        let mut waiting = Waiting::default();
        for (index, (_, value)) in rows.iter().enumerate() {
            let row: DisputeRow = decode_row(value)?;
            let deadline = Time::from_micros(row.deadline);
            let evaluation = (index < MAX_DISPUTES_CHECKED)
                .then(|| self.evaluate_dispute(row))
                .transpose()?;
            if evaluation.is_none_or(|it| !it.role.is_copy && !it.role.is_moot) {
                waiting.count += 1;
                waiting.first = waiting.first.or(deadline);
            }
        }
        Ok(waiting)
    }
}
