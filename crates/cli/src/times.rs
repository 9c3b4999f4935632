//! Times as people type them, and as a terminal shows them: to the second, in the time zone of whoever
//! reads them. JSON, files and pipes have them as the protocol does.
//!
//! An option holds a [`TypedTime`], which is no instant yet: without an offset it is in the node's
//! time zone. Only a command that has no node reads it in this machine's.

use std::fmt;

use interlock_admin::clock::now;
use interlock_admin::exit::Failure;
use interlock_client::Client;
use interlock_import::NodeContext;
use interlock_record::{Span, Time};
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::screen;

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
pub(crate) enum TypedTime {
    /// The same in every time zone.
    Anywhere(Moment),
    /// The beginning of a day.
    Day(Date),
    /// A day and a time of day.
    Clock(DateTime),
}

/// A way to ask a node for its time zone.
pub(crate) trait NodeZone {
    async fn zone(&self) -> Result<TimeZone, Failure>;
}

impl NodeZone for Client {
    async fn zone(&self) -> Result<TimeZone, Failure> {
        Ok(NodeContext::of(self).await?.zone.into())
    }
}

impl NodeZone for NodeArgs {
    async fn zone(&self) -> Result<TimeZone, Failure> {
        self.connect().await?.zone().await
    }
}

impl TypedTime {
    /// What it means at a node, which is asked only if that depends on its time zone.
    ///
    /// # Errors
    /// [`Failure`] when the node does not answer, or its clocks show the time twice or never.
    pub(crate) async fn at(self, node: &impl NodeZone) -> Result<Moment, Failure> {
        match self {
            Self::Anywhere(moment) => Ok(moment),
            _ => self.in_zone(&Box::pin(node.zone()).await?),
        }
    }

    /// What it means for a command that has no node: the time zone is that of `TZ`, else the machine's.
    ///
    /// # Errors
    /// [`Failure`] when `TZ` names no time zone, or the clocks show the time twice or never.
    pub(crate) fn without_node(self) -> Result<Moment, Failure> {
        match self {
            Self::Anywhere(moment) => Ok(moment),
            _ => self.in_zone(&screen::zone().map_err(Failure::usage)?),
        }
    }

    fn in_zone(self, zone: &TimeZone) -> Result<Moment, Failure> {
        let (text, at) = match self {
            Self::Anywhere(moment) => return Ok(moment),
            Self::Day(day) => {
                let begins = day.to_zoned(zone.clone());
                (day.to_string(), begins.map(|it| it.timestamp()))
            }
            Self::Clock(clock) => (
                clock.to_string(),
                zone.to_ambiguous_timestamp(clock).unambiguous(),
            ),
        };
        at.ok().and_then(time_of).map(Moment::Local).ok_or_else(|| {
            let name = zone.iana_name().unwrap_or("this time zone");
            Failure::usage(format!(
                "{text} comes twice or never in {name}: add an offset such as +08:00"
            ))
        })
    }
}

/// [`TypedTime::at`] for an option that may be left out.
///
/// # Errors
/// As there.
pub(crate) async fn at(
    time: Option<TypedTime>,
    node: &impl NodeZone,
) -> Result<Option<Moment>, Failure> {
    match time {
        Some(time) => time.at(node).await.map(Some),
        None => Ok(None),
    }
}

/// A typed time that needs no time zone any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    /// An instant with its offset from UTC.
    Exact(Time),
    /// What a day or a time of day is in the time zone that applies.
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
pub(crate) fn since(text: &str) -> Result<TypedTime, String> {
    read(
        text,
        Reading {
            duration: Direction::Ago,
            day: Edge::Beginning,
        },
    )
}

/// The end of something past, such as `--until`: 2h is two hours ago, a day is included.
pub(crate) fn before(text: &str) -> Result<TypedTime, String> {
    read(
        text,
        Reading {
            duration: Direction::Ago,
            day: Edge::End,
        },
    )
}

/// The beginning of something to come, such as `--effective-from`: 2h is in two hours, a day is its beginning.
pub(crate) fn from_then(text: &str) -> Result<TypedTime, String> {
    read(
        text,
        Reading {
            duration: Direction::Ahead,
            day: Edge::Beginning,
        },
    )
}

/// The end of something to come, such as `--until`: 2h is in two hours, a day is included.
pub(crate) fn until(text: &str) -> Result<TypedTime, String> {
    read(
        text,
        Reading {
            duration: Direction::Ahead,
            day: Edge::End,
        },
    )
}

fn read(text: &str, reading: Reading) -> Result<TypedTime, String> {
    let wrong = || expected(text);
    if let Some(date) = day(text) {
        let date = match reading.day {
            Edge::Beginning => Ok(date),
            Edge::End => date.tomorrow(),
        };
        return date.map(TypedTime::Day).map_err(|_| wrong());
    }
    if let Some(clock) = time_of_day(text) {
        return Ok(TypedTime::Clock(clock));
    }

    let moment = if let Some(time) = exact(text) {
        Moment::Exact(time)
    } else if let Some(ahead) = text.strip_prefix('+') {
        Moment::Ahead(ahead.parse().map_err(|_| wrong())?)
    } else {
        let span = text.parse().map_err(|_| wrong())?;
        match reading.duration {
            Direction::Ago => Moment::Ago(span),
            Direction::Ahead => Moment::Ahead(span),
        }
    };
    Ok(TypedTime::Anywhere(moment))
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

/// The time zone for the times in a message: the terminal's, or UTC for another program.
pub(crate) fn reader_zone() -> TimeZone {
    screen::time_zone().cloned().unwrap_or(TimeZone::UTC)
}

/// A stored value as a terminal shows it, if it is a time. For other programs it stays as it is.
pub(crate) fn stored_time(value: &str) -> Option<String> {
    let zone = screen::time_zone()?;
    Some(in_zone(value.parse().ok()?, zone))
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
