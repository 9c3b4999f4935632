//! Destroys loan rows, and drops their past states, once their retention has passed.
//! The same scan links new loans to their checks.

use interlock_record::{Span, StatementId, Time};

use crate::ledger::rows::{LoanRow, PackedLoanRow, StoredRow as _};
use crate::ledger::{Column, LOANS, Ledger as _, Result, end_of_prefix};
use crate::replica::replication::erasure::checks::link_check;
use crate::replica::replication::erasure::queue::{destroy_key, purge};
use crate::replica::step::rematch::TagPrefixes;
use crate::replica::step::work::Work;

/// The most rows that one step examines.
const MAX_ROWS_PER_STEP: usize = 256;
/// Expired rows are destroyed at the end of a scan, or when there are this many: each purge rewrites
/// nearly all loan rows.
const MAX_EXPIRED: usize = 4_096;
/// The longest pause between two scans. Readers ignore an expired row at once.
const SCAN_INTERVAL: Span = Span::from_days(1);

/// A periodic scan of all loan rows, spread over steps.
#[derive(Debug, Default)]
pub(super) struct LoanExpiry {
    /// When the last scan started.
    started_at: Option<Time>,
    /// Where a running scan continues.
    next_key: Option<Vec<u8>>,
    /// The keys of the expired rows that it has found.
    expired: Vec<Vec<u8>>,
    /// What has changed since the last scan started.
    pub changed: TagPrefixes,
    /// What had changed before that; `None` if that is unknown.
    changed_before: Option<TagPrefixes>,
}

impl LoanExpiry {
    pub(super) const fn is_running(&self) -> bool {
        self.next_key.is_some()
    }

    /// `checked` has the tags that may have checks.
    pub(super) fn step(
        &mut self,
        retention: Span,
        checked: &TagPrefixes,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let now = work.horizon();
        let is_due = |at: Time| now < at || now >= at.plus(SCAN_INTERVAL.min(retention));
        if self.next_key.is_none() && self.started_at.is_none_or(is_due) {
            let changed = std::mem::take(&mut self.changed);
            // A clock that is set back makes expired checks and older loans eligible again.
            self.changed_before = self
                .started_at
                .is_some_and(|at| at <= now)
                .then_some(changed);
            self.started_at = Some(now);
            self.next_key = Some(LOANS.to_vec());
        }

        let Some(from) = self.next_key.take() else {
            return Ok(());
        };
        let end = end_of_prefix(LOANS);
        let rows = work
            .draft
            .range(Column::Retention, &from, &end, MAX_ROWS_PER_STEP)?;
        for (key, value) in &rows {
            let PackedLoanRow(mut row) = PackedLoanRow::decode(value)?;
            if row.expires_at(retention) <= now {
                self.expired.push(key.clone());
                continue;
            }

            let changed_before = self.changed_before.as_ref();
            let may_have_changed = || {
                changed_before.is_none_or(|it| it.concerns(&row))
                    || self.changed.concerns(&row)
                    || work.rematch.concerns(&row)
            };
            if checked.concerns(&row) && may_have_changed() {
                link_check(key, &row, work)?;
            }
            if row.drop_expired_states(retention, now) {
                work.rematch.insert_loan(&row);
                work.draft.put(key, &row);
            }
        }

        self.next_key = rows
            .get(MAX_ROWS_PER_STEP - 1)
            .map(|(key, _)| [key, &[0][..]].concat());
        // Rows are destroyed in bulk, because each purge rewrites nearly all loan rows.
        if self.next_key.is_none() || self.expired.len() >= MAX_EXPIRED {
            for key in std::mem::take(&mut self.expired) {
                // A report may have renewed it meanwhile.
                let row = work.draft.row::<LoanRow>(&key)?;
                if let Some(row) = row.filter(|row| row.expires_at(retention) <= now) {
                    destroy_loan(&key, &row, work);
                }
            }
        }
        Ok(())
    }
}

/// Removes a row, and has its content key and its old versions on disk destroyed.
pub(crate) fn destroy_loan(key: &[u8], row: &LoanRow, work: &mut Work<'_>) {
    work.draft.remove(Column::Retention, key);
    purge(Column::Retention, key, work);
    if let Some(id) = StatementId::from_slice(&row.content_id) {
        destroy_key(id, work);
    }
}
