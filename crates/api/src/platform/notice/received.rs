//! When a dispute was received. One that waits for a second person opens up to three days later, and only
//! the audit log links the two.

use interlock_engine::ledger::LedgerError;
use interlock_record::{Span, Time, hex};
use interlock_wire::{time, v1};
use prost_types::Timestamp;

use crate::ReadContext;

/// How far a statement's audit entry can be from its record's time.
const MAX_DISTANCE: Span = Span::from_secs(60);
/// The most entries that are read in that period.
const MAX_READ: usize = 4_096;

/// The time of this member's request to open a dispute, if there was one. Blocks.
pub(super) fn received_at(
    context: &ReadContext,
    dispute: &v1::BorrowerDispute,
) -> Result<Option<Timestamp>, LedgerError> {
    if dispute.flag.is_empty() {
        return Ok(None);
    }
    let Some(opened) = dispute.since.and_then(|at| time(&at).ok()) else {
        return Ok(None);
    };

    let head = context.audit_head()?.number;
    let first = first_entry_from(context, opened.minus(MAX_DISTANCE), head)?;
    let flag = hex(&dispute.flag);
    for number in (first..=head).take(MAX_READ) {
        let entry = context.audit_entry(number)?;
        if time_of(&entry) > Some(opened.plus(MAX_DISTANCE)) {
            break;
        }
        if entry.act == "DISPUTE" && entry.approval != 0 && entry.detail.contains(&flag) {
            return Ok(context.audit_entry(entry.approval)?.at);
        }
    }
    Ok(None)
}

/// A binary search, since entries are numbered in the order of their times.
fn first_entry_from(context: &ReadContext, start: Time, head: u64) -> Result<u64, LedgerError> {
    let mut low = 1;
    let mut high = head + 1;
    while low < high {
        let middle = low.midpoint(high);
        if time_of(&context.audit_entry(middle)?) < Some(start) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    Ok(low)
}

fn time_of(entry: &v1::AuditEntry) -> Option<Time> {
    time(&entry.at?).ok()
}
