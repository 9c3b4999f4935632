//! The daily limit of disputes of one member.

use interlock_record::{MemberId, Position, SubjectTag, Time};
use interlock_rules::charter::{Charters, DAY_MICROS, day_of};

use super::disputes_counted_before;
use crate::ledger::rows::{DisputeDayRow, StoredRow};
use crate::ledger::{Column, Ledger, Result, dispute_day, dispute_day_key};
use crate::replica::step::work::Work;

/// When the member's daily limit of disputes resets, if it is used up at `at`.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn disputes_resume_at(
    ledger: &dyn Ledger,
    charters: &Charters,
    member: MemberId,
    at: Time,
) -> Result<Option<Time>> {
    let midnight = Time::from_micros((day_of(at) + 1) * DAY_MICROS).unwrap_or(Time::MAX);
    // The whole day counts, since records can be dated slightly ahead of the clock.
    let used = disputes_counted_before(
        ledger,
        charters,
        Position::last(member, midnight.just_before()),
    )?;
    Ok((used >= charters.limits_at(at).disputes_a_day).then_some(midnight))
}

/// Marks for evaluation the subjects of all disputes that the member opened later on the same day,
/// and `also`: whether they count depends on the earlier ones.
pub(crate) fn touch_later_disputes(
    also: Option<SubjectTag>,
    position: Position,
    work: &mut Work<'_>,
) -> Result<()> {
    let (_, to) = dispute_day(position.member, position.time);
    let mut from = dispute_day_key(position);
    from.push(0);
    work.touched.extend(also);
    for (_, value) in work
        .draft
        .range(Column::DisputeDays, &from, &to, usize::MAX)?
    {
        work.touched.extend(DisputeDayRow::decode(&value)?.subject);
    }
    Ok(())
}
