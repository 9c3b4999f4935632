//! Times as people and spreadsheets write them.

mod patterns;

use std::str::FromStr;

use interlock_record::Time;
use jiff::SignedDuration;
use jiff::civil::{self, DateTime};

use crate::Zone;
use crate::digits::{is_digits, is_digits_or};

/// The English names of the months, which spreadsheets read as dates.
pub const MONTH_NAMES: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// How far a clock on the wall is ahead of UTC, in minutes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct UtcOffset(pub(crate) i16);

/// Why a text is no instant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", crate::Cause::from(self))]
pub enum MomentError {
    /// No date that is known here, or a number that is out of range.
    Unknown(String),
    /// Day and month could be either way round.
    YearLast(String),
    /// Such as 31 February.
    Impossible(String),
}

/// An instant that somebody wrote.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Moment {
    /// The instant.
    pub at: Time,
    /// Whether it was written with an offset from UTC.
    pub has_offset: bool,
}

/// The first and last days that a bare number may mean (1954 and 2119).
pub(crate) const SERIALS: std::ops::Range<f64> = 20_000.0..80_000.0;

/// Reads an instant: RFC 3339, or a date with the year first (2026-1-5, 2026/1/5, 2026年1月5日, 20260105 or
/// a spreadsheet's number of days) or with the month's name (5-Jan-26, Jan 5, 2026), alone or with a time.
/// `zone` applies unless the text has an offset.
///
/// # Errors
/// [`MomentError`], also where the order of day and month cannot be known.
pub fn moment(text: &str, zone: impl Into<Zone>) -> Result<Moment, MomentError> {
    // The protocol's own form has a faster parser.
    if text.ends_with('Z')
        && let Ok(at) = text.parse()
    {
        return Ok(Moment {
            at,
            has_offset: true,
        });
    }

    let shown = || text.chars().take(40).collect();
    let impossible = || MomentError::Impossible(shown());

    let (clock, offset) = if let Some(clock) = serial(text) {
        (clock, None)
    } else {
        let text = patterns::normalised(text);
        let Some((date, rest)) = patterns::date(&text) else {
            return Err(if patterns::is_ambiguous(&text) {
                MomentError::YearLast(shown())
            } else {
                MomentError::Unknown(shown())
            });
        };
        let date = date.to_date().map_err(|_| impossible())?;
        let (time, offset) = patterns::time(rest).ok_or_else(|| MomentError::Unknown(shown()))?;
        (date.to_datetime(time), offset)
    };

    let zone = offset.map_or_else(|| zone.into(), Zone::from);
    Ok(Moment {
        at: zone.instant(clock).ok_or_else(impossible)?,
        has_offset: offset.is_some(),
    })
}

/// Whether [`moment`] reads a text.
pub fn is_moment(text: &str) -> bool {
    moment(text, UtcOffset::default()).is_ok()
}

/// The same in a column whose field is not known. There, a small number is more likely an amount than a
/// spreadsheet's number of days.
pub fn looks_like_date(text: &str) -> bool {
    let is_amount = text.parse::<f64>().is_ok_and(|number| number < 1e5);
    !is_amount && is_moment(text)
}

/// Reads a month as its first instant in UTC: 2005-04, 2005/4, 2005年4月, 200504, its first day, or
/// as a spreadsheet abbreviates it (Apr-05, April 2005).
pub fn month(text: &str) -> Option<Time> {
    let read = |text: &str| {
        moment(text, UtcOffset::default())
            .ok()
            .map(|moment| moment.at)
    };
    let starts_with_name = text.starts_with(|letter: char| letter.is_ascii_alphabetic())
        || text.find('月').is_some_and(|at| at <= 2);
    if starts_with_name {
        return read(&format!("1-{text}"));
    }
    let numbers = text.trim_end_matches('月').replace('年', "-");
    let mut separators = numbers.chars().filter(|letter| !letter.is_ascii_digit());
    match (separators.next(), separators.next()) {
        (None, _) => read(&format!("{numbers}01")),
        (Some(separator), None) => read(&format!("{numbers}{separator}1")),
        _ => read(text).filter(|day| day.to_string()[8..].starts_with("01T")),
    }
}

/// Whether a text is what a database or spreadsheet stores for "no date": zero, or the first or last
/// day of its calendar.
pub fn is_no_date(text: &str) -> bool {
    const DAY_MICROS: i64 = 86_400_000_000;
    /// Up to 1905-01-01 and from 2999-01-01, in days since 1970.
    const REAL_DAYS: std::ops::Range<i64> = -23_741..375_835;
    const NO_DAYS: [&str; 7] = [
        "0000",
        "1900-01-00",
        "1900/1/0",
        "1900年1月0日",
        "1/0/1900",
        "0001-01-01",
        "9999-12-31",
    ];
    let is_zero = text.contains('0') && text.bytes().all(|byte| b"0-/.: ".contains(&byte));
    is_zero
        || NO_DAYS.iter().any(|day| text.starts_with(day))
        || moment(text, UtcOffset::default()).is_ok_and(|Moment { at, .. }| {
            let day = at.micros().div_euclid(DAY_MICROS);
            (-1..=0).contains(&day) || !REAL_DAYS.contains(&day)
        })
}

/// Days since 1899-12-30, as spreadsheets count them.
fn serial(text: &str) -> Option<DateTime> {
    if text.split_once('.').map_or(text, |(days, _)| days).len() != 5 {
        return None;
    }
    let is_number = is_digits_or(text, ".");
    let days: f64 = text
        .parse()
        .ok()
        .filter(|days| is_number && SERIALS.contains(days))?;
    let first = civil::date(1899, 12, 30).at(0, 0, 0, 0);
    // Spreadsheets know milliseconds.
    #[expect(clippy::cast_possible_truncation, reason = "at most 80,000 days")]
    let milliseconds = (days * 86_400_000.0).round() as i64;
    first
        .checked_add(SignedDuration::from_millis(milliseconds))
        .ok()
}

impl FromStr for UtcOffset {
    type Err = String;

    /// `Z`, `+08:00`, `+0800` or `+8`.
    fn from_str(text: &str) -> Result<Self, String> {
        if text.eq_ignore_ascii_case("z") {
            return Ok(Self(0));
        }
        let parts = || {
            let sign = match text.chars().next()? {
                '+' => 1,
                '-' => -1,
                _ => return None,
            };
            let rest = &text[1..];
            let (hours, minutes) = match (rest.split_once(':'), rest.len()) {
                (Some(parts), _) => parts,
                (None, 4) => rest.split_at_checked(2)?,
                (None, _) => (rest, "0"),
            };
            let number = |digits: &str, most: i16| {
                let fits = (1..=2).contains(&digits.len()) && is_digits(digits);
                digits
                    .parse::<i16>()
                    .ok()
                    .filter(|number| fits && *number <= most)
            };
            Some(Self(
                sign * (number(hours, 14)? * 60 + number(minutes, 59)?),
            ))
        };
        parts().ok_or_else(|| format!("expected an offset from UTC like +08:00, got {text:?}"))
    }
}

#[cfg(test)]
mod tests;
