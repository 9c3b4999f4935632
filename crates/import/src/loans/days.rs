//! A row's days overdue: from a count, a status, the date when the arrears began, or an overdue amount of zero.

use interlock_i18n::msg;
use interlock_record::{Span, Time};
use interlock_tables::{Cause, cause};

use super::read::MONTH;
use super::signs::GRACE;
use crate::map::{Field, Qualifier};
use crate::read::{Cell, Fields, Stated, contradiction, quoted};
use crate::{Map, Status};

/// The days overdue on `as_of`. `stated` is the status column's value, and `status` that of the whole row.
pub(super) fn days_overdue<'a>(
    row: &Fields<'a>,
    stated: Stated<'a, Status>,
    status: Option<Status>,
    as_of: Time,
    map: &Map,
) -> Result<Stated<'a, u16>, Cause> {
    let days = with_days_of_status(largest_count(row)?, stated)?;
    if days.is_none() && map.has_due_dates() && status == Some(Status::Current) {
        // A due date that has passed contradicts the status.
        let late = days_since_start(row, as_of, map)?;
        return Ok(late.filter(|it| Span::from_days(it.0) > GRACE));
    }
    if days.is_some() || !matches!(status, None | Some(Status::Running | Status::Overdue)) {
        return Ok(days);
    }

    let zero = if status == Some(Status::Overdue) {
        None
    } else {
        row.nothing_overdue().map(|cell| (0, cell))
    };
    if row.has(Field::Days) || row.has(Field::OtherDays) {
        return Ok(zero);
    }

    let Some(title) = row.start_of_arrears() else {
        return Ok(None);
    };
    let missing = || cause!(NoStartOfArrears).under(title);
    days_since_start(row, as_of, map)?
        .or(zero)
        .ok_or_else(missing)
        .map(Some)
}

/// The days since the earliest date on which arrears began.
fn days_since_start<'a>(
    row: &Fields<'a>,
    as_of: Time,
    map: &Map,
) -> Result<Stated<'a, u16>, Cause> {
    row.date(Field::OverdueSince)?;
    row.check_readable(|it| it == Field::OverdueSince)?;
    let counts = row
        .all(Field::OverdueSince)
        .filter_map(|it| Some((it.days_until(as_of)?, *it)));

    let Some((days, cell)) = counts.max_by_key(|it| it.0) else {
        return Ok(None);
    };
    if days <= 0 && map.has_due_dates() {
        return Ok(Some((0, cell)));
    }

    let days = u16::try_from(days).map_err(|_| cell.blame(cause!(FutureArrears)))?;
    // With 0 days, arrears that begin on the list's date would count as a repayment.
    Ok(Some((days.max(1), cell)))
}

/// The largest of the row's counts of days overdue.
fn largest_count<'a>(row: &Fields<'a>) -> Result<Stated<'a, u16>, Cause> {
    row.get(Field::OtherDays)?;
    let count = |cell: Cell<'a>, name: &dyn std::fmt::Display| {
        if let Some(days) = cell.days()
            && !row.may_be_grouped(&cell)
        {
            return Ok((days, cell));
        }
        let mut cause = cause!(BadDays)
            .under(name.to_string())
            .got(quoted(cell.text));
        if cell.is_negative() {
            cause = cause.advise(msg!(advice_signed_days));
        }
        Err(cause)
    };

    let mut largest = row
        .get(Field::Days)?
        .map(|it| count(it, &Field::Days.name()))
        .transpose()?;
    for cell in row.all(Field::OtherDays) {
        let (days, cell) = count(*cell, cell.title())?;
        // A count of 0 for the interest does not show that the principal is not overdue.
        let is_complete = !row.has(Field::Days) && !cell.is(Qualifier::Interest);
        if largest.map_or(days > 0 || is_complete, |it| days > it.0) {
            largest = Some((days, cell));
        }
    }
    Ok(largest)
}

/// The counted days, or else those that the map gives for the status. Refuses a count that is much
/// lower than those.
fn with_days_of_status<'a>(
    counted: Stated<'a, u16>,
    status: Stated<'a, Status>,
) -> Result<Stated<'a, u16>, Cause> {
    match (
        counted,
        status.and_then(|(_, cell)| Some((cell.reading.days()?, cell))),
    ) {
        (Some((days, count)), Some((least, status)))
            if Span::from_days(least.saturating_sub(days)) > MONTH || (days == 0 && least > 0) =>
        {
            Err(contradiction(&count, &status, &msg!(contradiction_days)))
        }
        (counted, least) => Ok(counted.or(least)),
    }
}
