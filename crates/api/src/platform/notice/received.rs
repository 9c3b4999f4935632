//! When a dispute was received. One that waits for a second person opens up to three days later, and only
//! the audit log links the two.

use interlock_engine::ledger::Result;
use interlock_record::{Span, hex};
use interlock_wire::v1;
use prost_types::Timestamp;

use crate::responses::instant;
use crate::{ReadContext, last_early};

/// How far a statement's audit entry can be from its record's time.
const MAX_DISTANCE: Span = Span::from_secs(60);
/// The most entries that are read in that period.
const MAX_READ: usize = 4_096;

/// The time of this member's request to open a dispute, if there was one. Blocks.
pub(super) fn received_at(
    context: &ReadContext,
    dispute: &v1::BorrowerDispute,
) -> Result<Option<Timestamp>> {
    if dispute.flag.is_empty() {
        return Ok(None);
    }
    let Some(opened) = instant(dispute.since) else {
        return Ok(None);
    };

    let head = context.audit_head()?.number;
    // Entries are numbered in the order of their times.
    let start = Some(opened.minus(MAX_DISTANCE));
    let is_early = |number| Ok(instant(context.audit_entry(number)?.at) < start);
    let first = last_early(0, head, is_early)? + 1;
    let flag = hex(&dispute.flag);
    for number in (first..=head).take(MAX_READ) {
        let entry = context.audit_entry(number)?;
        if instant(entry.at) > Some(opened.plus(MAX_DISTANCE)) {
            break;
        }
        if entry.act == "DISPUTE" && entry.approval != 0 && entry.detail.contains(&flag) {
            return Ok(context.audit_entry(entry.approval)?.at);
        }
    }
    Ok(None)
}
