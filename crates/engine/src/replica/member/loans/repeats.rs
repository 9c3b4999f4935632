//! With `renew_every`, a report goes to the counter only if it has news, or if a renewal is due.
//!
//! An earlier report stands for later ones only once the counter has applied it. The node checks that in
//! its copy of the entry, before it acknowledges the outbox's item.

use std::ops::RangeInclusive;

use interlock_record::Span;

use crate::ledger::rows::{CopyKey, LoanRow, OutboxRow, PackedLoanRow};
use crate::ledger::{Column, Ledger as _, LedgerError};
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
    pub(super) fn read(
        interval: Option<Span>,
        work: &Work<'_>,
    ) -> Result<Option<Self>, LedgerError> {
        let Some(interval) = interval else {
            return Ok(None);
        };
        // A counter without `history` returns no copies, so only the next reports repair its losses.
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
        let Some(sent) = stored.counted.and_then(|it| it.sent) else {
            return false;
        };
        self.delivered.contains(&sent.item)
            && row.latest.as_of.saturating_sub(sent.as_of) < self.interval.micros()
            && Some(stored.reported_at) > self.loss_acknowledged_at
            && stored.epoch == row.epoch
            && undated(stored) == undated(row)
    }
}

/// Has the next report of a loan sent.
pub(super) fn forget_sent(key: Vec<u8>, work: &mut Work<'_>) -> Result<(), LedgerError> {
    if let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
        && let Some(counted) = &mut row.counted
    {
        counted.sent = None;
        work.draft.put(key, &row);
    }
    Ok(())
}

/// Has the next report of every loan sent.
pub(super) fn doubt_all_sent(work: &mut Work<'_>) -> Result<(), LedgerError> {
    let outbox = OutboxRow::read(&work.draft)?;
    work.draft.put(
        OutboxRow::KEY.to_vec(),
        &OutboxRow {
            doubted_until: outbox.last,
            ..outbox
        },
    );
    Ok(())
}

fn undated(row: &LoanRow) -> CountedLoan {
    CountedLoan {
        as_of: 0,
        reported_at: 0,
        last_run: None,
        ended_until: None,
        ..row.counted()
    }
}
