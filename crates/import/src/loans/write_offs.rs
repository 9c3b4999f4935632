//! What is left of a write-off: the written-off sum, less what has been recovered.

use interlock_i18n::msg;
use interlock_record::Time;
use interlock_tables::{Cause, cause};

use super::details::exact;
use crate::Status;
use crate::map::{Fact, Field};
use crate::read::{Cell, Fields, Stated, contradiction};

/// The unpaid part of the written-off sum, in hundredths: 0 if the row has none, and `None` if it is unclear.
pub(super) fn unpaid_sum(row: &Fields<'_>) -> Option<u64> {
    if lacks_unit(row).is_some() {
        return None;
    }

    let recovered = total(row, Field::Recovered).unwrap_or(0);
    Some(total(row, Field::WrittenOff)?.saturating_sub(recovered))
}

/// The row's status, which is SETTLED if its write-off has been recovered in full. The cells that
/// only describe that write-off are then left out of the row.
pub(super) fn after_recovery<'a>(
    row: &mut Fields<'a>,
    status: Stated<'a, Status>,
    until: Time,
) -> Result<Stated<'a, Status>, Cause> {
    let Some(recovery) = full_recovery(row, until)? else {
        return Ok(status);
    };

    match &status {
        Some((Status::Sold | Status::Skip | Status::ReportedInError, _)) => return Ok(status),
        _ if is_written_off(row, &status, until) => {}
        Some((Status::Current, _)) => return Ok(status),
        Some((Status::Running | Status::Overdue, cell)) => {
            let why = msg!(contradiction_repaid);
            return Err(contradiction(cell, &recovery, &why));
        }
        None => return Err(recovery.blame(cause!(NotWrittenOff))),
        _ => {}
    }

    // Books keep the grade, the days and the arrears that a loan had when it was written off.
    let written_off = total(row, Field::WrittenOff);
    row.omit(|cell| match cell.field() {
        Field::OverdueAmount | Field::Arrears if cell.is_sum() => {
            written_off == Some(0) || cell.amount() == written_off
        }
        Field::WrittenOff | Field::Classification | Field::Arrears => true,
        Field::Remark => cell.says(Fact::Disposed),
        _ => cell.counts_days(),
    });
    Ok(Some((Status::Settled, recovery)))
}

/// A warning if the map keeps a write-off's sums from deciding whether it is flagged.
pub(super) fn unused_sum(row: &Fields<'_>) -> Option<Cause> {
    if let Some(cell) = lacks_unit(row) {
        return Some(cause!(AmountWithoutUnit).under(cell.title()));
    }

    let recovered = sums(row, Field::Recovered).next()?;
    (total(row, Field::WrittenOff) <= Some(0))
        .then(|| cause!(NoWrittenOffSum).under(recovered.title()))
}

/// Adds the remedy to the refusal of a write-off that a column marks as repaid.
pub(super) fn with_advice(
    refusal: Cause,
    row: &Fields<'_>,
    status: &Stated<'_, Status>,
    until: Time,
) -> Cause {
    let is_marked = row
        .all(Field::Settled)
        .any(|it| it.has_happened(until) == Some(true));
    if is_marked && is_written_off(row, status, until) {
        return refusal.advise(msg!(advice_map_recovered));
    }
    refusal
}

fn is_written_off(row: &Fields<'_>, status: &Stated<'_, Status>, until: Time) -> bool {
    matches!(status, Some((Status::WrittenOff, _)))
        || row
            .all(Field::WrittenOff)
            .any(|it| it.has_happened(until) == Some(true))
}

/// The cell that shows a recovery in full. A mark or a date decides, and otherwise the sums.
fn full_recovery<'a>(row: &Fields<'a>, until: Time) -> Result<Option<Cell<'a>>, Cause> {
    if let Some(mark) = row.all(Field::Recovered).find(|it| !it.is_sum()) {
        let is_recovered = mark
            .has_happened(until)
            .ok_or_else(|| mark.blame(cause!(BadRecovery)))?;

        let is_partial = total(row, Field::Recovered) < total(row, Field::WrittenOff);
        if is_recovered
            && is_partial
            && let Some(sum) = sums(row, Field::Recovered).next()
        {
            let why = msg!(contradiction_recovered);
            return Err(contradiction(mark, sum, &why));
        }
        return Ok(is_recovered.then_some(*mark));
    }

    let Some(first) = sums(row, Field::Recovered).next() else {
        return Ok(None);
    };
    let written_off = total(row, Field::WrittenOff);
    let is_recovered = written_off > Some(0) && total(row, Field::Recovered) >= written_off;
    Ok(is_recovered.then_some(*first))
}

/// A written-off sum whose unit the map does not give. It may be in thousands.
fn lacks_unit<'c, 'a>(row: &'c Fields<'a>) -> Option<&'c Cell<'a>> {
    sums(row, Field::WrittenOff).find(|it| it.unit().is_none())
}

/// The total of a field's sums, such as principal and interest; `None` if one is unclear.
fn total(row: &Fields<'_>, field: Field) -> Option<u64> {
    sums(row, field).try_fold(0, |total: u64, it| total.checked_add(exact(it)?))
}

/// A field's sums, other than zeros.
fn sums<'c, 'a>(row: &'c Fields<'a>, field: Field) -> impl Iterator<Item = &'c Cell<'a>> {
    row.all(field).filter(|it| it.is_sum() && it.has_figure())
}
