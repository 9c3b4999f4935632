//! The ways to write a date and a time of day, as patterns for `jiff`.
//!
//! A space in a pattern stands for any number of spaces, including none. A number may have fewer digits
//! than its directive allows, so the digits of a year are counted here.

use std::borrow::Cow;

use jiff::civil;
use jiff::fmt::strtime::BrokenDownTime;

use super::UtcOffset;
use crate::digits::leading_digits;
use crate::english_month;

const YEAR_FIRST: [&str; 6] = [
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%Y.%m.%d",
    "%Y年%m月%d",
    "%Y%b%d",
    "%Y-%m月 -%d",
];
/// [`normalised`] has abbreviated an English month, and removed the punctuation around it.
const YEAR_LAST: [&str; 10] = [
    "%d%b%Y",
    "%b%d,%Y",
    "%b%d - %Y",
    "%b%d/%Y",
    "%b%d.%Y",
    "%b%d %Y",
    "%d-%m月 -%Y",
    "%d/%m月/%Y",
    "%d.%m月.%Y",
    "%d %m月 %Y",
];
/// Either number could be the month.
const AMBIGUOUS: [&str; 3] = ["%d/%d/%Y", "%d.%d.%Y", "%d-%d-%Y"];

const TIMES: [&str; 7] = [
    "%H:%M:%S%.f",
    "%H:%M",
    "%I:%M:%S%.f %p",
    "%I:%M %p",
    "%H.%M.%S%.f",
    "%I.%M.%S%.f %p",
    // DB2 writes 2026-01-05-09.00.00.
    "-%H.%M.%S%.f",
];
const COMPACT_TIMES: [&str; 2] = ["%H%M%S%.f", "%I%M%S%.f %p"];

/// A text with ASCII spaces, an English month as in `5Jan26`, and 上午 or 下午 as AM or PM after the time.
pub(super) fn normalised(text: &str) -> Cow<'_, str> {
    const GAPS: [char; 5] = [' ', '-', '/', '.', ','];
    let mut text = Cow::Borrowed(text);
    if !text.is_ascii() {
        text = text.replace(char::is_whitespace, " ").into();
        for (chinese, english) in [("上午", "AM"), ("下午", "PM")] {
            if let Some((date, time)) = text.split_once(chinese) {
                let (time, offset) =
                    time.split_at(time.find(['+', '-', 'Z']).unwrap_or(time.len()));
                text = format!("{date} {time} {english}{offset}").into();
            }
        }
    }

    let is_letter = |letter: char| letter.is_ascii_alphabetic();
    let (before, rest) = text.split_at(text.find(is_letter).unwrap_or_default());
    let after = rest.trim_start_matches(is_letter);
    let word = &rest[..rest.len() - after.len()];
    if word.len() < 3 || english_month(&word.to_ascii_lowercase()).is_none() {
        return text;
    }
    let before = before.trim_end_matches(GAPS);
    let after = after.trim_start_matches(GAPS);
    [before, &word[..3], after].concat().into()
}

/// The date that a [`normalised`] text begins with, and the rest. Its month may lack that day.
pub(super) fn date(text: &str) -> Option<(BrokenDownTime, &str)> {
    let has_time = || ["19", "20", "9999"].iter().any(|it| text.starts_with(it));
    match leading_digits(text) {
        0..=2 => year_last(&YEAR_LAST, text),
        4 => YEAR_FIRST
            .iter()
            .find_map(|pattern| prefix(pattern, text))
            .filter(|(_, rest)| leading_digits(rest) == 0),
        8 => prefix("%Y%m%d", text),
        14 if has_time() => prefix("%Y%m%d", text),
        _ => None,
    }
}

/// Whether a text begins with a date whose day and month could be either way round.
pub(super) fn is_ambiguous(text: &str) -> bool {
    year_last(&AMBIGUOUS, text).is_some()
}

/// The time of day and the offset that follow a date; midnight if nothing does.
pub(super) fn time(text: &str) -> Option<(civil::Time, Option<UtcOffset>)> {
    let text = text.trim_start_matches(['日', '号']);
    let text = text.strip_prefix(['T', 't']).unwrap_or(text).trim_start();
    if text.is_empty() {
        return Some((civil::Time::midnight(), None));
    }

    let patterns: &[&str] = if leading_digits(text) == 6 {
        &COMPACT_TIMES
    } else {
        &TIMES
    };
    patterns.iter().find_map(|pattern| {
        let (time, rest) = prefix(pattern, text)?;
        let offset = match rest.trim_start() {
            "" => None,
            written => Some(written.parse().ok()?),
        };
        Some((time.to_time().ok()?, offset))
    })
}

/// A date that ends with a year of two or four digits.
fn year_last<'a>(patterns: &[&str], text: &'a str) -> Option<(BrokenDownTime, &'a str)> {
    /// As in Excel, years of two digits are from 1930 to 2029.
    const PIVOT: i16 = 30;
    let (mut date, rest) = patterns.iter().find_map(|pattern| prefix(pattern, text))?;
    let written = &text[..text.len() - rest.len()];
    let written = written.rsplit(|it: char| !it.is_ascii_digit()).next()?;
    let year: i16 = written.parse().ok()?;
    // "Jan 2026" would otherwise be the 20th of January 26.
    if date.year() != Some(year) || leading_digits(rest) > 0 {
        return None;
    }

    let century = match written.len() {
        2 if year < PIVOT => 2000,
        2 => 1900,
        4 => 0,
        _ => return None,
    };
    date.set_year(Some(century + year)).ok()?;
    Some((date, rest))
}

fn prefix<'a>(pattern: &str, text: &'a str) -> Option<(BrokenDownTime, &'a str)> {
    let (fields, length) = BrokenDownTime::parse_prefix(pattern, text).ok()?;
    Some((fields, text.get(length..)?))
}
