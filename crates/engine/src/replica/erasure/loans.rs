//! Destroys loan rows once their retention has passed.

use interlock_record::{Span, Time};

use crate::ledger::rows::{LoanRow, StoredRow as _};
use crate::ledger::{Column, DESTROYED_LOANS, LOANS, Ledger as _, LedgerFault, end_of_prefix};
use crate::replica::interface::{Destruction, Effect};
use crate::replica::work::Work;

/// The most rows that one step examines.
const MAX_ROWS_PER_STEP: usize = 256;
/// The longest pause between two scans. Readers ignore an expired row at once.
const SCAN_INTERVAL: Span = Span::from_days(1);

/// A periodic scan of all loan rows, spread over steps.
#[derive(Debug, Default)]
pub(crate) struct LoanExpiry {
    /// When the last scan started.
    started_at: Option<Time>,
    /// Where a running scan continues.
    next_key: Option<Vec<u8>>,
}

impl LoanExpiry {
    pub(crate) fn step(&mut self, retention: Span, work: &mut Work<'_>) -> Result<(), LedgerFault> {
        let now = work.horizon();
        let is_due = |at: Time| now < at || now >= at.plus(SCAN_INTERVAL.min(retention));
        if self.next_key.is_none() && self.started_at.is_none_or(is_due) {
            (self.started_at, self.next_key) = (Some(now), Some(LOANS.to_vec()));
        }
        let Some(from) = self.next_key.take() else { return Ok(()) };
        let end = end_of_prefix(LOANS);
        let rows = work.draft.range(Column::Retention, &from, &end, MAX_ROWS_PER_STEP)?;
        for (key, value) in &rows {
            let row = LoanRow::decode(value)?;
            if row.expires_at(retention) <= now {
                destroy_loan(key, &row, work);
            }
        }
        self.next_key = rows.get(MAX_ROWS_PER_STEP - 1).map(|(key, _)| [key, &[0][..]].concat());
        Ok(())
    }
}

/// Removes a row. A tombstone tells the node, also after a crash, to destroy its content key and its
/// old versions on disk.
pub(crate) fn destroy_loan(key: &[u8], row: &LoanRow, work: &mut Work<'_>) {
    work.draft.remove(Column::Retention, key.to_vec());
    let tombstone = [DESTROYED_LOANS, &row.content_id].concat();
    work.draft.put_bytes(Column::Retention, tombstone, key.to_vec());
    if !matches!(work.effects.last(), Some(Effect::Destroy(_))) {
        work.effects.push(Effect::Destroy(Destruction::default()));
    }
}
