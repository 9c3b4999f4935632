//! Times as people type them, and as a terminal shows them: to the second, in the time zone of whoever
//! reads them. JSON, files and pipes have them as the protocol does.

use std::fmt;

use interlock_record::{Span, Time};
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::clock::now;
use crate::exit::{Failure, say};
use crate::screen::{self, zone};

/// What a duration and a day mean for an option.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Reading {
    duration: Direction,
    day: Edge,
}

/// Where a duration without a sign leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Direction {
    Ago,
    Ahead,
}

/// Which instant of a day is meant. Its end is the beginning of the next day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Edge {
    Beginning,
    End,
}

/// How far ahead of this machine's clock a time has come all the same.
const LEEWAY: Span = Span::from_secs(60);

/// A time that somebody typed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    /// An instant with its offset from UTC.
    Exact(Time),
    /// What a day or a time of day is in the time zone of whoever typed it.
    Local(Time),
    /// So long before now.
    Ago(Span),
    /// So long after now.
    Ahead(Span),
}

impl Moment {
    /// The instant, seen from `now`.
    pub(crate) const fn from(self, now: Time) -> Time {
        match self {
            Self::Exact(time) | Self::Local(time) => time,
            Self::Ago(span) => now.minus(span),
            Self::Ahead(span) => now.plus(span),
        }
    }

    /// The instant, seen from now.
    pub(crate) fn time(self) -> Time {
        self.from(now())
    }

    /// The instant from which on something is shown.
    ///
    /// # Errors
    /// [`Failure`] when it has not come yet: there is nothing to show.
    pub(crate) fn come(self, option: &str) -> Result<Time, Failure> {
        let now = now();
        let time = self.time();
        // The node's clock may be a little ahead of this one.
        if time > now.plus(LEEWAY) {
            let message = format!(
                "{option}: expected a time that is not in the future, got {}",
                LocalTime(time)
            );
            return Err(Failure::usage(message));
        }
        Ok(time)
    }

    /// The instant, for a command that acts on it: one that was not given exactly is shown.
    pub(crate) fn told(self, option: &str) -> Time {
        let time = self.time();
        if !matches!(self, Self::Exact(_)) {
            say(&format!("{option} is {}", LocalTime(time)));
        }
        time
    }
}

/// The beginning of something past, such as `--since`: 2h is two hours ago, a day is its beginning.
pub(crate) fn since(text: &str) -> Result<Moment, String> {
    read(
        text,
        Reading {
            duration: Direction::Ago,
            day: Edge::Beginning,
        },
        zone,
    )
}

/// The end of something past, such as `--until`: 2h is two hours ago, a day is included.
pub(crate) fn before(text: &str) -> Result<Moment, String> {
    read(
        text,
        Reading {
            duration: Direction::Ago,
            day: Edge::End,
        },
        zone,
    )
}

/// The beginning of something to come, such as `--effective-from`: 2h is in two hours, a day is its beginning.
pub(crate) fn from_then(text: &str) -> Result<Moment, String> {
    read(
        text,
        Reading {
            duration: Direction::Ahead,
            day: Edge::Beginning,
        },
        zone,
    )
}

/// The end of something to come, such as `--until`: 2h is in two hours, a day is included.
pub(crate) fn until(text: &str) -> Result<Moment, String> {
    read(
        text,
        Reading {
            duration: Direction::Ahead,
            day: Edge::End,
        },
        zone,
    )
}

fn read(
    text: &str,
    reading: Reading,
    zone: impl FnOnce() -> Result<TimeZone, String>,
) -> Result<Moment, String> {
    let wrong = || expected(text);
    if let Some(time) = exact(text) {
        return Ok(Moment::Exact(time));
    }
    if let Some(ahead) = text.strip_prefix('+') {
        return ahead.parse().map(Moment::Ahead).map_err(|_| wrong());
    }
    if let Ok(span) = text.parse() {
        return Ok(match reading.duration {
            Direction::Ago => Moment::Ago(span),
            Direction::Ahead => Moment::Ahead(span),
        });
    }

    let at = if let Some(date) = day(text) {
        let date = match reading.day {
            Edge::Beginning => Ok(date),
            Edge::End => date.tomorrow(),
        };
        let zone = zone()?;
        let begins = date.and_then(|date| date.to_zoned(zone));
        begins.map_err(|_| wrong())?.timestamp()
    } else {
        let clock = time_of_day(text).ok_or_else(wrong)?;
        let zone = zone()?;
        let once = zone.to_ambiguous_timestamp(clock).unambiguous();
        once.map_err(|_| {
            let name = zone.iana_name().unwrap_or("this time zone");
            format!("{text:?} comes twice or never in {name}, where clocks change then: add an offset such as +08:00")
        })?
    };
    time_of(at).map(Moment::Local).ok_or_else(wrong)
}

fn expected(text: &str) -> String {
    format!(
        "expected a time such as 2026-12-24, \"2026-12-24 18:30\" or 2026-12-24T18:30:00Z, or a duration such as 2h or +30d, got {text:?}"
    )
}

/// An instant with its offset: as everywhere in the protocol, or as a terminal shows it. Nanoseconds are cut.
fn exact(text: &str) -> Option<Time> {
    const MICROSECONDS: usize = "2026-01-01T00:00:00.000000".len();
    if let Some(digits) = text.strip_suffix('Z') {
        let decimals = digits.get(MICROSECONDS..).unwrap_or_default();
        let is_finer = decimals.len() <= 3 && decimals.bytes().all(|digit| digit.is_ascii_digit());
        let cut = if is_finer {
            digits.get(..MICROSECONDS)
        } else {
            None
        };
        return format!("{}Z", cut.unwrap_or(digits)).parse().ok();
    }
    // The parser takes the second 60 for 59.
    let is_plain = text
        .bytes()
        .all(|byte| byte.is_ascii_digit() || b"-+:. T".contains(&byte));
    if !is_plain || text.contains(":60") {
        return None;
    }
    text.parse().ok().and_then(time_of)
}

fn day(text: &str) -> Option<Date> {
    let is_day = text.len() == "2026-12-24".len() && text.as_bytes().get(4) == Some(&b'-');
    if is_day { text.parse().ok() } else { None }
}

/// A day and a time of day, without an offset.
fn time_of_day(text: &str) -> Option<DateTime> {
    let (day_text, clock) = text.split_once([' ', 'T'])?;
    let is_clock = clock
        .bytes()
        .all(|byte| byte.is_ascii_digit() || b":.".contains(&byte));
    let is_full = clock.len() >= "18:30".len() && !clock.contains(":60") && is_clock;
    day(day_text)?;
    if is_full { text.parse().ok() } else { None }
}

fn time_of(at: Timestamp) -> Option<Time> {
    Time::from_micros(at.as_microsecond())
}

/// An instant as a view has it: JSON has all of it, in UTC, and so has text for another program. A
/// terminal shows it to the second, with the offset of its time zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub(crate) struct LocalTime(pub(crate) Time);

impl LocalTime {
    /// How many columns most times take.
    pub(crate) fn columns() -> usize {
        match screen::time_zone() {
            Some(_) => "2026-12-24T18:30:00+08".len(),
            None => "2026-12-24T10:30:00.123456Z".len(),
        }
    }
}

impl fmt::Display for LocalTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match screen::time_zone() {
            Some(zone) => f.pad(&in_zone(self.0, zone)),
            None => self.0.fmt(f),
        }
    }
}

/// A text of the node's with its times as a terminal shows them; for other programs it stays as it is.
pub(crate) fn localised(text: &str) -> String {
    match screen::time_zone() {
        Some(zone) => with_times_in(text, zone),
        None => text.to_owned(),
    }
}

/// The text with each word that is an instant in UTC in another time zone.
fn with_times_in(text: &str, zone: &TimeZone) -> String {
    let word = |word: &str| {
        let core = word.trim_matches(|c: char| !c.is_ascii_alphanumeric());
        if core.ends_with('Z')
            && let Ok(at) = core.parse()
        {
            word.replacen(core, &in_zone(at, zone), 1)
        } else {
            word.to_owned()
        }
    };
    text.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// To the second, as RFC 3339 has it but for minutes of the offset that are zero.
fn in_zone(time: Time, zone: &TimeZone) -> String {
    // The years 1 and 9999 may have other numbers elsewhere.
    let Ok(at) = Timestamp::from_microsecond(time.micros()) else {
        return time.to_string();
    };
    let at = at.to_zoned(zone.clone());
    let offset = if at.offset().is_zero() { "Z" } else { "%:::z" };
    at.strftime(&format!("%Y-%m-%dT%H:%M:%S{offset}"))
        .to_string()
}

#[cfg(test)]
mod tests;
