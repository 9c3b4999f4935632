//! What a row says about the state of its loan: the status column and the repayment date.

use interlock_i18n::msg;
use interlock_record::{Span, Time};
use interlock_tables::{Cause, Detail, Place, cause, digit_count};
use unicode_normalization::char::is_combining_mark;

use crate::Status;
use crate::map::Field;
use crate::read::{Fields, Stated, contradiction};

pub(crate) const DAY: Span = Span::from_days(1);
/// The day on which daylight saving time ends.
pub(crate) const LONGEST_DAY: Span = Span::from_secs(25 * 3_600);
/// A longer value is free text.
pub(crate) const MAX_CODE_CHARS: usize = 64;

impl<'a> Fields<'a> {
    /// What the status column says.
    pub(crate) fn stated_status(&self) -> Result<Stated<'a, Status>, Cause> {
        let Some(cell) = self.get(Field::Status)? else {
            return Ok(None);
        };
        let unknown = || {
            let shown = format!("status {}", quoted(cell.text));
            cause!(BadStatus)
                .at(Place::Cell("status".into()))
                .with(Detail::Cell(shown.into()))
        };
        Ok(Some((cell.reading.status.ok_or_else(unknown)?, cell)))
    }

    /// The repayment date. People also write a status such as 未结清 there.
    pub(crate) fn closed_at(&self) -> Result<Stated<'a, Time>, Cause> {
        match self.get(Field::ClosedAt)?.and_then(|it| it.reading.status) {
            Some(Status::Running | Status::Current) => Ok(None),
            _ => self.date(Field::ClosedAt),
        }
    }
}

/// The status that these cells agree on. Repayments after `until` have not happened yet.
pub(crate) fn agreed_status<'a>(
    status: Stated<'a, Status>,
    granted_at: Stated<'a, Time>,
    closed_at: Stated<'a, Time>,
    until: Time,
) -> Result<Stated<'a, Status>, Cause> {
    let Some((closed_at, closed)) = closed_at else {
        return Ok(status);
    };
    // A date without a time stands for its whole day.
    if let Some((_, granted)) = granted_at.filter(|it| closed_at.plus(DAY) <= it.0) {
        return Err(contradiction(
            &closed,
            &granted,
            &msg!(contradiction_repaid_before_loan),
        ));
    }
    let (cell, why) = match (status, closed_at <= until) {
        (None, true) => return Ok(Some((Status::Settled, closed))),
        (Some((Status::Running | Status::Current | Status::Overdue, cell)), true) => {
            (cell, msg!(contradiction_running_but_closed))
        }
        (Some((Status::Settled, cell)), false) => (cell, msg!(contradiction_repaid_but_open)),
        _ => return Ok(status),
    };
    Err(contradiction(&cell, &closed, &why))
}

/// Whether a cell is too short, and has too few digits, to be an identifier in the wrong column.
pub(crate) fn is_harmless(text: &str) -> bool {
    text.chars().count() <= MAX_CODE_CHARS && digit_count(text) < 7
}

/// A cell for a message.
pub(crate) fn quoted(text: &str) -> String {
    if is_harmless(text) {
        in_quotes(text)
    } else {
        "the value".to_owned()
    }
}

/// A text in quotation marks. `{:?}` would escape the vowel signs of Indian scripts.
pub(crate) fn in_quotes(text: &str) -> String {
    let mut quoted = String::from('"');
    for letter in text.chars() {
        if letter == '\'' || is_combining_mark(letter) {
            quoted.push(letter);
        } else {
            quoted.extend(letter.escape_debug());
        }
    }
    quoted + "\""
}
