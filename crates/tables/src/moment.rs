//! Times as people and spreadsheets write them.

use std::fmt;
use std::str::FromStr;

use interlock_record::Time;
use time::{Date, Duration, Month, PrimitiveDateTime};

use crate::Zone;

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
pub enum MomentError {
    /// No date that is known here.
    #[error(
        "expected a time like 2026-01-05T09:00:00Z, 2026-01-05 09:00 or 2026/1/5 (year, month, day), got {0:?}"
    )]
    Unknown(String),
    /// Day and month could be either way round.
    #[error(
        "expected the year first, as in 2026-01-05: {0:?} means another day in other countries"
    )]
    YearLast(String),
    /// Such as 31 February.
    #[error("{0:?} is no day or time that exists")]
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
const SERIALS: std::ops::Range<f64> = 20_000.0..80_000.0;

/// Reads an instant: RFC 3339, or a date with the year first (2026-1-5, 2026/1/5, 2026年1月5日, 20260105 or
/// a spreadsheet's number of days) or with the month's name (5-Jan-26, Jan 5, 2026), alone or with a time.
/// `zone` applies unless the text has an offset.
///
/// # Errors
/// [`MomentError`], also where the order of day and month cannot be known.
pub fn moment(text: &str, zone: impl Into<Zone>) -> Result<Moment, MomentError> {
    if let Ok(at) = text.parse() {
        return Ok(Moment {
            at,
            has_offset: true,
        });
    }

    let unknown = || MomentError::Unknown(text.chars().take(40).collect());
    let impossible = || MomentError::Impossible(text.chars().take(40).collect());
    if let Some(at) = serial(text) {
        return Zone::instant(&zone.into(), at)
            .map(|at| Moment {
                at,
                has_offset: false,
            })
            .ok_or_else(impossible);
    }

    let mut rest = Rest(text);
    let (year, month, day) = if let Some(digits) = compact(text) {
        rest.0 = &text[8..];
        digits
    } else if let Some(date) = rest.named_date() {
        date
    } else {
        let year = rest.number().ok_or_else(unknown)?;
        let between = rest.one_of(&['-', '/', '.', '年']).ok_or_else(unknown)?;
        rest.spaces();
        let month = rest.number().ok_or_else(unknown)?;
        let separator = if between == '年' { '月' } else { between };
        rest.one_of(&[separator]).ok_or_else(unknown)?;
        rest.spaces();
        let day = rest.number().ok_or_else(unknown)?;
        rest.one_of(&['日', '号']);
        if year.digits != 4 {
            let year_last = day.digits == 4 && year.digits <= 2;
            let text = text.chars().take(40).collect();
            return Err(if year_last {
                MomentError::YearLast(text)
            } else {
                MomentError::Unknown(text)
            });
        }
        (year.value, month.value, day.value)
    };

    let date = || {
        let month = Month::try_from(u8::try_from(month).ok()?).ok()?;
        Date::from_calendar_date(i32::try_from(year).ok()?, month, u8::try_from(day).ok()?).ok()
    };
    let date = date().ok_or_else(impossible)?;

    let clock = rest.clock().ok_or_else(unknown)?;
    let written: Option<UtcOffset> = match rest.0 {
        "" => None,
        written => Some(written.parse().map_err(|_| unknown())?),
    };
    let at = clock.on(date).ok_or_else(impossible)?;
    let zone = written.map_or_else(|| zone.into(), Zone::from);
    let at = zone.instant(at).ok_or_else(impossible)?;
    Ok(Moment {
        at,
        has_offset: written.is_some(),
    })
}

/// Reads a month as its first instant in UTC: 2005-04, 2005/4, 2005年4月, 200504, its first day, or
/// as a spreadsheet abbreviates it (Apr-05, April 2005).
pub fn month(text: &str) -> Option<Time> {
    let read = |text: &str| {
        moment(text, UtcOffset::default())
            .ok()
            .map(|moment| moment.at)
    };
    if Rest(text).month_name().is_some() {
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
    const NO_DAYS: [&str; 6] = [
        "0000",
        "1900-01-00",
        "1900/1/0",
        "1900年1月0日",
        "1/0/1900",
        "0001-01-01",
    ];
    let is_zero = text.contains('0') && text.bytes().all(|byte| b"0-/.: ".contains(&byte));
    is_zero
        || NO_DAYS.iter().any(|day| text.starts_with(day))
        || text.starts_with("9999-12-31")
        || moment(text, UtcOffset::default()).is_ok_and(|Moment { at, .. }| {
            let day = at.micros().div_euclid(DAY_MICROS);
            (-1..=0).contains(&day) || !REAL_DAYS.contains(&day)
        })
}

/// Days since 1899-12-30, as spreadsheets count them.
fn serial(text: &str) -> Option<PrimitiveDateTime> {
    if text.split_once('.').map_or(text, |(days, _)| days).len() != 5 {
        return None;
    }
    let is_number = text
        .bytes()
        .all(|byte| byte.is_ascii_digit() || byte == b'.');
    let days: f64 = text
        .parse()
        .ok()
        .filter(|days| is_number && SERIALS.contains(days))?;
    let first = Date::from_calendar_date(1899, Month::December, 30)
        .ok()?
        .midnight();
    // Spreadsheets know milliseconds.
    #[expect(clippy::cast_possible_truncation, reason = "at most 80,000 days")]
    let milliseconds = (days * 86_400_000.0).round() as i64;
    first.checked_add(Duration::milliseconds(milliseconds))
}

/// Eight digits without anything between them, alone or before a time, which may be six more.
fn compact(text: &str) -> Option<(u32, u32, u32)> {
    let digits = text.get(..8)?;
    let more = text[8..].bytes().take_while(u8::is_ascii_digit).count();
    let ends =
        more == 0 || (more == 6 && ["19", "20", "9999"].iter().any(|it| text.starts_with(it)));
    if !ends || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    Some((
        digits[..4].parse().ok()?,
        digits[4..6].parse().ok()?,
        digits[6..].parse().ok()?,
    ))
}

#[derive(Debug, Clone, Copy)]
struct Number {
    value: u32,
    digits: usize,
}

#[derive(Debug, Clone, Copy, Default)]
struct ClockTime {
    hour: u32,
    minute: u32,
    second: u32,
    micros: u32,
}

impl ClockTime {
    fn on(self, date: Date) -> Option<PrimitiveDateTime> {
        let Self {
            hour,
            minute,
            second,
            micros,
        } = self;
        let small = |number: u32| u8::try_from(number).ok();
        date.with_hms_micro(small(hour)?, small(minute)?, small(second)?, micros)
            .ok()
    }
}

/// What has not been read yet.
struct Rest<'a>(&'a str);

impl Rest<'_> {
    fn number(&mut self) -> Option<Number> {
        let digits = self.0.bytes().take_while(u8::is_ascii_digit).count();
        if digits > 9 {
            return None;
        }
        let value = self.0[..digits].parse().ok()?;
        self.0 = &self.0[digits..];
        Some(Number { value, digits })
    }

    fn one_of(&mut self, letters: &[char]) -> Option<char> {
        let next = self
            .0
            .chars()
            .next()
            .filter(|next| letters.contains(next))?;
        self.0 = &self.0[next.len_utf8()..];
        Some(next)
    }

    fn spaces(&mut self) {
        self.0 = self.0.trim_start();
    }

    fn word(&mut self, words: &[&str]) -> Option<usize> {
        let starts = |word: &&str| -> bool {
            self.0
                .get(..word.len())
                .is_some_and(|start| start.eq_ignore_ascii_case(word))
        };
        let found = words.iter().position(starts)?;
        self.0 = &self.0[words[found].len()..];
        Some(found)
    }

    /// A month's number, from its English name or abbreviation, or from 1月.
    fn month_name(&mut self) -> Option<u32> {
        let letters = self.0.bytes().take_while(u8::is_ascii_alphabetic).count();
        if letters < 3 {
            let number = self.number()?;
            return self.one_of(&['月']).map(|_| number.value);
        }
        let (word, rest) = self.0.split_at(letters);
        self.0 = rest;
        crate::english_month(&word.to_ascii_lowercase()).map(u32::from)
    }

    /// Year, month and day of a date whose month has a name. Nothing is consumed if it is none.
    fn named_date(&mut self) -> Option<(u32, u32, u32)> {
        /// As in Excel, years of two digits are from 1930 to 2029.
        const PIVOT: u32 = 30;
        let mut rest = Rest(self.0);
        let gap =
            |rest: &mut Rest<'_>| rest.0 = rest.0.trim_start_matches([' ', '-', '/', '.', ',']);
        let before = rest.number();
        gap(&mut rest);
        let month = rest.month_name()?;
        gap(&mut rest);
        let first = before.or_else(|| rest.number())?;
        gap(&mut rest);
        let last = rest.number()?;
        let date = match (first.digits, last.digits) {
            (4, 1..=2) if before.is_some() => (first.value, month, last.value),
            (1..=2, 4) => (last.value, month, first.value),
            (1..=2, 2) => (
                last.value + if last.value < PIVOT { 2000 } else { 1900 },
                month,
                first.value,
            ),
            _ => return None,
        };
        self.0 = rest.0;
        Some(date)
    }

    /// 9:00, 09:00:00, 09.00.00 or 090000; seconds may have a fraction.
    fn clock_digits(&mut self) -> Option<ClockTime> {
        let Number { value, digits } = self.number()?;
        let (hour, minute, second) = if digits == 6 {
            (value / 10_000, value / 100 % 100, value % 100)
        } else {
            let separator = self.one_of(&[':', '.'])?;
            let minute = self.number()?.value;
            if self.one_of(&[separator]).is_none() {
                let clock = ClockTime {
                    hour: value,
                    minute,
                    ..ClockTime::default()
                };
                return (separator == ':').then_some(clock);
            }
            (value, minute, self.number()?.value)
        };
        let mut micros = 0;
        if self.one_of(&['.']).is_some() {
            let Number { value, digits } = self.number()?;
            let nanos = value.checked_mul(10_u32.checked_pow(u32::try_from(9 - digits).ok()?)?)?;
            micros = nanos / 1_000;
        }
        Some(ClockTime {
            hour,
            minute,
            second,
            micros,
        })
    }

    /// Midnight where nothing follows the date. None: it is not understood.
    fn clock(&mut self) -> Option<ClockTime> {
        // DB2 writes 2026-01-05-09.00.00.
        if self.0.matches('.').count() >= 2 {
            self.one_of(&['-']);
        }
        if self.one_of(&['T', 't']).is_none() {
            self.spaces();
        }
        let mut half = self.word(&["上午", "下午"]);
        self.spaces();
        if self.0.is_empty() && half.is_none() {
            return Some(ClockTime::default());
        }
        let mut clock = self.clock_digits()?;
        self.spaces();
        half = half.or_else(|| self.word(&["AM", "PM"]));
        self.spaces();
        if let Some(half) = half {
            if !(1..=12).contains(&clock.hour) {
                return None;
            }
            clock.hour = clock.hour % 12 + if half == 1 { 12 } else { 0 };
        }
        Some(clock)
    }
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
                let fits = (1..=2).contains(&digits.len())
                    && digits.bytes().all(|byte| byte.is_ascii_digit());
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

impl fmt::Display for UtcOffset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(minutes) = self;
        let sign = if *minutes < 0 { '-' } else { '+' };
        write!(
            f,
            "{sign}{:02}:{:02}",
            minutes.abs() / 60,
            minutes.abs() % 60
        )
    }
}

#[cfg(test)]
mod tests;
