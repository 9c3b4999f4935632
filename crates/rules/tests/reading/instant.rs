//! Instants and spans of time as people write them, in microseconds.

use std::fmt;
use std::ops::{Add, Sub};

use serde::Deserialize;

const SECOND: i64 = 1_000_000;
const DAY: i64 = 86_400 * SECOND;

/// Microseconds since 1970-01-01T00:00:00Z.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Time(pub(crate) i64);

/// A number of microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Span(pub(crate) i64);

impl Span {
    pub(crate) const fn days(days: i64) -> Self {
        Self(days * DAY)
    }

    pub(crate) const fn seconds(seconds: i64) -> Self {
        Self(seconds * SECOND)
    }
}

impl Time {
    /// Time is a whole number of microseconds, so this is the instant before.
    pub(crate) fn just_before(self) -> Self {
        self - Span(1)
    }
}

impl Add<Span> for Time {
    type Output = Self;
    fn add(self, span: Span) -> Self {
        Self(self.0 + span.0)
    }
}

impl Sub<Span> for Time {
    type Output = Self;
    fn sub(self, span: Span) -> Self {
        Self(self.0 - span.0)
    }
}

impl Sub for Time {
    type Output = Span;
    fn sub(self, earlier: Self) -> Span {
        Span(self.0 - earlier.0)
    }
}

fn days_of_month(year: i64, month: i64) -> i64 {
    match month {
        2 if year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

fn days_of_year(year: i64) -> i64 {
    (1..=12).map(|month| days_of_month(year, month)).sum()
}

/// `2026-01-01T00:00:00Z`, with up to six decimals; from 1970 on.
impl TryFrom<String> for Time {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        let wrong = || format!("not a time: {text}");
        let (whole, decimals) = text
            .strip_suffix('Z')
            .map(|text| text.split_once('.').unwrap_or((text, "")))
            .ok_or_else(wrong)?;
        let numbers: Vec<i64> = whole
            .split(['-', 'T', ':'])
            .map(str::parse)
            .collect::<Result<_, _>>()
            .map_err(|_| wrong())?;
        let [year, month, day, hour, minute, second] = numbers[..] else {
            return Err(wrong());
        };
        let micros: i64 = format!("{decimals:0<6}").parse().map_err(|_| wrong())?;
        let days = (1970..year).map(days_of_year).sum::<i64>()
            + (1..month)
                .map(|month| days_of_month(year, month))
                .sum::<i64>()
            + (day - 1);
        Ok(Self(
            days * DAY + ((hour * 60 + minute) * 60 + second) * SECOND + micros,
        ))
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (mut days, micros) = (self.0.div_euclid(DAY), self.0.rem_euclid(DAY));
        let mut year = 1970;
        while days >= days_of_year(year) {
            days -= days_of_year(year);
            year += 1;
        }
        let mut month = 1;
        while days >= days_of_month(year, month) {
            days -= days_of_month(year, month);
            month += 1;
        }
        let (seconds, micros) = (micros / SECOND, micros % SECOND);
        let (hour, minute, second) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
        write!(
            f,
            "{year}-{month:02}-{:02}T{hour:02}:{minute:02}:{second:02}",
            days + 1
        )?;
        if micros > 0 {
            write!(f, ".{}", format!("{micros:06}").trim_end_matches('0'))?;
        }
        write!(f, "Z")
    }
}

/// One whole number and one unit: `20d`.
impl TryFrom<String> for Span {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        let wrong = || format!("not a duration: {text}");
        let digits = text.find(|c: char| !c.is_ascii_digit()).ok_or_else(wrong)?;
        let unit = match &text[digits..] {
            "us" => 1,
            "ms" => 1_000,
            "s" => SECOND,
            "m" => 60 * SECOND,
            "h" => 3_600 * SECOND,
            "d" => DAY,
            _ => return Err(wrong()),
        };
        text[..digits]
            .parse::<i64>()
            .map(|number| Self(number * unit))
            .map_err(|_| wrong())
    }
}
