//! Keeps a report from the counter if it only repeats what the counter has. Only a default is renewed, because
//! that moves it under the documents that the lender has checked since.
//!
//! Later reports are skipped only once the counter has applied the earlier one. The node checks
//! that in its copy of the entry, before it acknowledges the outbox's item.

use std::ops::RangeInclusive;

use interlock_record::Span;

use crate::ledger::rows::{CopyKey, LoanRow, OutboxRow, PackedLoanRow};
use crate::ledger::{Column, Ledger as _, Result};
use crate::replica::member::outbox::deferred::is_replaying;
use crate::replica::step::interface::CountedLoan;
use crate::replica::step::work::Work;

/// Decides which reports of a batch the counter does not need.
pub(super) struct RepeatFilter {
    interval: Span,
    /// The items of the outbox that the counter has.
    delivered: RangeInclusive<u64>,
    loss_acknowledged_at: Option<i64>,
}

impl RepeatFilter {
    /// `None` if every report must be sent. `interval` is `renew_every`.
    pub(super) fn read(interval: Span, work: &Work<'_>) -> Result<Option<Self>> {
        // A counter with schema 1 returns no copies of its entries. If it loses data, only the
        // next reports repair that, so none may be skipped.
        let has_copies = work.uses_counter
            && work
                .draft
                .get(Column::Retention, CopyKey::Progress.prefix())?
                .is_some();
        if !has_copies || is_replaying(&work.draft)? {
            return Ok(None);
        }

        let outbox = OutboxRow::read(&work.draft)?;
        Ok(Some(Self {
            interval,
            delivered: outbox.doubted_until + 1..=outbox.sent,
            loss_acknowledged_at: work.counters.loss_acknowledged_at,
        }))
    }

    /// Whether the counter has a recent state of the loan, from which `row` differs only in its dates.
    pub(super) fn is_repeat(&self, stored: &LoanRow, row: &LoanRow) -> bool {
        self.is_recently_sent(stored, row.latest.as_of)
            && stored.epoch == row.epoch
            && undated(stored) == undated(row)
    }

    /// Whether the counter has the stored loan, and needs no renewal by `as_of`.
    pub(super) fn is_recently_sent(&self, stored: &LoanRow, as_of: i64) -> bool {
        let counted = stored.counted.unwrap_or_default();
        let Some(sent) = counted.sent else {
            return false;
        };
        let is_renewal_due =
            counted.has_defaulted && as_of.saturating_sub(sent.as_of) >= self.interval.micros();
        self.delivered.contains(&sent.item)
            && !is_renewal_due
            && Some(stored.reported_at) > self.loss_acknowledged_at
    }
}

/// Makes sure that a loan's next report is sent.
pub(super) fn forget_sent(key: Vec<u8>, work: &mut Work<'_>) -> Result<()> {
    if let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
        && let Some(counted) = &mut row.counted
    {
        counted.sent = None;
        work.draft.put(key, &row);
    }
    Ok(())
}

/// The loan state for the counter, without the dates that change with every report.
fn undated(row: &LoanRow) -> CountedLoan {
    CountedLoan {
        as_of: 0,
        reported_at: 0,
        last_run: None,
        ended_until: None,
        ..row.counted()
    }
}
