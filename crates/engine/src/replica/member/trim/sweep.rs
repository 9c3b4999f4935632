//! A periodic scan of whole columns, spread over steps and resumed after a restart.
//!
//! An index by time would cost every write another row. A sweep runs [`SWEEPS_PER_RETENTION`] times
//! per retention period instead, so its cost per row is constant however long rows are kept.

use interlock_record::Span;

use crate::ledger::rows::SweepRow;
use crate::ledger::{Column, Ledger as _, MetaKey, Result, Row};
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

/// How many sweeps start in one retention period.
const SWEEPS_PER_RETENTION: i64 = 16;
/// The shortest time from the start of one sweep to the next.
const MIN_INTERVAL: Span = Span::from_days(1);

/// What a sweep reads and purges.
pub(super) struct Sweep {
    /// Where its progress is stored.
    pub key: MetaKey,
    /// The columns to scan, in order.
    pub scanned: &'static [Column],
    /// The columns whose old versions are purged from the disk at the end.
    pub purged: &'static [Column],
    pub rows_per_step: usize,
}

/// The rows of one step.
pub(super) struct Page {
    pub column: Column,
    pub rows: Vec<Row>,
    /// Whether the sweep starts with this page.
    pub is_first: bool,
}

impl Sweep {
    /// Passes the next rows to `visit`, if a sweep is running or due; returns whether it did.
    pub(super) fn step(
        &self,
        keep: Span,
        work: &mut Work<'_>,
        visit: impl FnOnce(&Page, &mut SweepRow, &mut Work<'_>) -> Result<()>,
    ) -> Result<bool> {
        let key = self.key.bytes().to_vec();
        let horizon = work.horizon();
        let stored = work.draft.row::<SweepRow>(&key)?;
        if stored.is_none() && work.counters.arrivals == 0 && work.counters.journal == 0 {
            // A new ledger has nothing to sweep yet.
            work.draft.put(
                key,
                &SweepRow {
                    started_at: horizon.micros(),
                    ..SweepRow::default()
                },
            );
            return Ok(false);
        }

        let is_due = stored.as_ref().is_none_or(|row| is_due(row, keep, work));
        let mut progress = stored.unwrap_or_default();
        let running = self
            .scanned
            .iter()
            .position(|column| column.name() == progress.column);
        if running.is_none() {
            if !is_due {
                return Ok(false);
            }
            progress.started_at = horizon.micros();
            progress.next = Vec::new();
        }

        let index = running.unwrap_or(0);
        let column = self.scanned[index];
        let rows = work
            .draft
            .range_from(column, &progress.next, self.rows_per_step)?;
        let page = Page {
            column,
            rows,
            is_first: running.is_none(),
        };
        visit(&page, &mut progress, work)?;

        let last = page.rows.get(self.rows_per_step - 1);
        let next = self.scanned.get(index + usize::from(last.is_none()));
        progress.next = last.map_or_default(|(key, _)| [key, &[0][..]].concat());
        progress.column = next.map_or_default(|column| column.name().to_owned());
        work.draft.put(key, &progress);
        if next.is_none() {
            for column in self.purged {
                purge(*column, &[], work);
            }
        }
        Ok(true)
    }
}

/// A start in the future is left over from a wrong clock.
fn is_due(last: &SweepRow, keep: Span, work: &Work<'_>) -> bool {
    let interval = (keep.micros() / SWEEPS_PER_RETENTION).max(MIN_INTERVAL.micros());
    work.horizon().micros() >= last.started_at + interval || work.now.micros() < last.started_at
}
