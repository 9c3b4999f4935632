//! The hourly pass over the loans in default, which finds the defaults that no longer count. Only
//! the first pass after a start reads all loans.

use std::collections::BTreeSet;

use interlock_record::{Span, Time};

use crate::ledger::rows::{LoanRow, PackedLoanRow, StoredRow as _};
use crate::ledger::{Column, LOANS, Ledger as _, Result, Row, end_of_prefix};
use crate::replica::step::work::{DefaultedLoan, Work};

const INTERVAL: Span = Span::from_secs(3_600);
const LOANS_PER_TICK: usize = 512;

#[derive(Debug, Default)]
pub(super) struct DefaultPass {
    began_at: Option<Time>,
    /// Where a pass over all loans continues.
    scan_from: Option<Vec<u8>>,
    /// The loans that any other pass has yet to read.
    due: Vec<DefaultedLoan>,
    /// The loans for the next pass.
    pub defaulted: BTreeSet<DefaultedLoan>,
}

impl DefaultPass {
    /// Begins a pass if one is due, and returns whether it did.
    pub(super) fn begin(&mut self, now: Time) -> bool {
        if self.scan_from.is_some() || !self.due.is_empty() {
            return false;
        }
        // A clock that is set back makes old defaults recent again.
        match self.began_at.filter(|at| *at <= now) {
            Some(at) if now < at.plus(INTERVAL) => return false,
            Some(_) => self.due.extend(std::mem::take(&mut self.defaulted)),
            None => self.scan_from = Some(LOANS.to_vec()),
        }
        self.began_at = Some(now);
        true
    }

    /// The next loans of the pass that have a default.
    pub(super) fn next_page(&mut self, work: &Work<'_>) -> Result<Vec<LoanRow>> {
        let mut loans = Vec::new();
        for (key, value) in self.next_rows(work)? {
            let PackedLoanRow(loan) = PackedLoanRow::decode(&value)?;
            if loan.has_default(work.now) {
                self.defaulted.insert(DefaultedLoan::new(key, &loan));
                loans.push(loan);
            }
        }
        Ok(loans)
    }

    fn next_rows(&mut self, work: &Work<'_>) -> Result<Vec<Row>> {
        if let Some(from) = self.scan_from.take() {
            let end = end_of_prefix(LOANS);
            let mut rows = work
                .draft
                .range(Column::Retention, &from, &end, LOANS_PER_TICK + 1)?;
            if rows.len() > LOANS_PER_TICK {
                self.scan_from = rows.pop().map(|(key, _)| key);
            }
            return Ok(rows);
        }

        let mut rows = Vec::new();
        for DefaultedLoan { key, .. } in self
            .due
            .split_off(self.due.len().saturating_sub(LOANS_PER_TICK))
        {
            if let Some(value) = work.draft.get(Column::Retention, &key)? {
                rows.push((key, value));
            }
        }
        Ok(rows)
    }
}
