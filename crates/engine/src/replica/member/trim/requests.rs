//! Removes expired idempotency keys.

use interlock_record::Span;

use super::MAX_TRIMMED_PER_STEP;
use super::sweep::Sweep;
use crate::ledger::rows::{ApprovalRow, PendingChangeRow, RequestRow, StoredRow as _};
use crate::ledger::{Column, MetaKey, Result};
use crate::replica::step::work::Work;

const SWEEP: Sweep = Sweep {
    key: MetaKey::RequestSweep,
    scanned: &[Column::Requests],
    // A row may be stored under the caller's key itself, which may name a borrower.
    purged: &[Column::Requests],
    rows_per_step: MAX_TRIMMED_PER_STEP,
};

/// Continues the sweep, or starts one that is due; returns whether it did.
pub(super) fn sweep(keep: Span, work: &mut Work<'_>) -> Result<bool> {
    SWEEP.step(keep, work, |page, _, work| {
        let cutoff = work.horizon().minus(keep).micros();
        let latest = work.now.max(work.trusted.unwrap_or(work.now)).micros();
        for (key, value) in &page.rows {
            let row = RequestRow::decode(value)?;
            match executed_by(&row).filter(|at| *at <= latest) {
                _ if row.kept_until > Some(work.horizon().micros()) => {}
                None => work.draft.put(
                    key,
                    &RequestRow {
                        swept_at: Some(latest),
                        ..row
                    },
                ),
                Some(at) if at < cutoff && !awaits_approval(&row, work)? => {
                    work.draft.remove(Column::Requests, key);
                }
                Some(_) => {}
            }
        }
        Ok(())
    })
}

/// A time by which the request had been executed, µs. The row of an approval has no time, and a
/// request that wrote nothing has the time of the older statement that stands in its place.
fn executed_by(row: &RequestRow) -> Option<i64> {
    row.swept_at
        .or((row.time != 0 && row.outcomes.is_empty()).then_some(row.time))
}

fn awaits_approval(row: &RequestRow, work: &Work<'_>) -> Result<bool> {
    let Some(unapproved) = &row.unapproved else {
        return Ok(false);
    };
    Ok(
        ApprovalRow::find(&work.draft, unapproved.id, work.horizon())?.is_some()
            || PendingChangeRow::find(&work.draft, unapproved.id, work.horizon())?.is_some(),
    )
}
