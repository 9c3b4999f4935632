//! Times as people type them.
//!
//! An option holds a [`TypedTime`], which is no instant yet: without an offset it is in the node's
//! time zone. Only a command that has no node reads it in this machine's.

use interlock_admin::exit::Failure;
use interlock_admin::times::{LocalTime, Moment};
use interlock_client::Client;
use interlock_import::NodeContext;
use interlock_record::Time;
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::screen;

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
                let begins = day.to_zoned_datetime(zone.clone());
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

/// Shows a time that an option does not give exactly.
pub(crate) trait Told {
    /// The instant, for a command that acts on it.
    fn told(self, option: &str) -> Time;
}

impl Told for Moment {
    fn told(self, option: &str) -> Time {
        let time = self.time();
        if !matches!(self, Self::Exact(_)) {
            say(&format!("{option} is {}", LocalTime(time)));
        }
        time
    }
}

/// The beginning of something past, such as `--since`: 2h is two hours ago, a day is its beginning.
pub(crate) fn since(text: &str) -> Result<TypedTime, String> {
    read(text, Direction::Ago, Edge::Beginning)
}

/// The end of something past, such as `--until`: 2h is two hours ago, a day is included.
pub(crate) fn before(text: &str) -> Result<TypedTime, String> {
    read(text, Direction::Ago, Edge::End)
}

/// The beginning of something to come, such as `--effective-from`: 2h is in two hours, a day is its beginning.
pub(crate) fn from_then(text: &str) -> Result<TypedTime, String> {
    read(text, Direction::Ahead, Edge::Beginning)
}

/// The end of something to come, such as `--until`: 2h is in two hours, a day is included.
pub(crate) fn until(text: &str) -> Result<TypedTime, String> {
    read(text, Direction::Ahead, Edge::End)
}

fn read(text: &str, duration: Direction, edge: Edge) -> Result<TypedTime, String> {
    let wrong = || expected(text);
    if let Some(date) = day(text) {
        let date = match edge {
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
        match duration {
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

#[cfg(test)]
mod tests;
