//! Times in messages, and times relative to now.
//!
//! A person at a terminal sees times to the second, in their own time zone, which the program sets
//! once. JSON, files and pipes have them as the protocol does.

use std::fmt;
use std::sync::OnceLock;

use interlock_record::{Span, Time};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::clock::now;
use crate::exit::Failure;

/// How far ahead of this machine's clock a time has come all the same.
const LEEWAY: Span = Span::from_secs(60);

static ZONE: OnceLock<TimeZone> = OnceLock::new();

/// From now on, messages are for a person in this time zone. Only the first call has an effect.
pub fn set_terminal_zone(zone: TimeZone) {
    let _ = ZONE.set(zone);
}

/// The time zone of the person who reads the messages; `None` if another program reads them.
pub fn terminal_zone() -> Option<&'static TimeZone> {
    ZONE.get()
}

/// A typed time that needs no time zone any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Moment {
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
    pub const fn from(self, now: Time) -> Time {
        match self {
            Self::Exact(time) | Self::Local(time) => time,
            Self::Ago(span) => now.minus(span),
            Self::Ahead(span) => now.plus(span),
        }
    }

    /// The instant, seen from now.
    pub fn time(self) -> Time {
        self.from(now())
    }

    /// The instant from which on something is shown.
    ///
    /// # Errors
    /// [`Failure`] when it has not come yet: there is nothing to show.
    pub fn come(self, option: &str) -> Result<Time, Failure> {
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
}

/// An instant as a view has it: JSON has all of it, in UTC, and so has text for another program. A
/// terminal shows it to the second, with the offset of its time zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct LocalTime(pub Time);

impl LocalTime {
    /// How many columns most times take.
    pub fn columns() -> usize {
        match terminal_zone() {
            Some(_) => "2026-12-24T18:30:00+08".len(),
            None => "2026-12-24T10:30:00.123456Z".len(),
        }
    }
}

impl fmt::Display for LocalTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match terminal_zone() {
            Some(zone) => f.pad(&in_zone(self.0, zone)),
            None => self.0.fmt(f),
        }
    }
}

/// The time in a message of the API, if it is set and in range.
pub fn time(at: Option<prost_types::Timestamp>) -> Option<LocalTime> {
    interlock_client::view::time(at).map(LocalTime)
}

/// The time zone for the times in a message: the terminal's, or UTC for another program.
pub fn reader_zone() -> TimeZone {
    terminal_zone().cloned().unwrap_or(TimeZone::UTC)
}

/// A stored value as a terminal shows it, if it is a time. For other programs it stays as it is.
pub fn stored_time(value: &str) -> Option<String> {
    let zone = terminal_zone()?;
    Some(in_zone(value.parse().ok()?, zone))
}

/// Text that has no arguments, such as an error's message, with each word that is a time as a terminal shows it.
pub fn with_local_times(text: &str) -> String {
    let word = |word: &str| {
        let value = word.trim_matches(|c: char| !c.is_ascii_alphanumeric());
        match stored_time(value) {
            Some(time) => word.replacen(value, &time, 1),
            None => word.to_owned(),
        }
    };
    text.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// To the second, as RFC 3339 has it but for minutes of the offset that are zero.
pub fn in_zone(time: Time, zone: &TimeZone) -> String {
    // The years 1 and 9999 may have other numbers elsewhere.
    let Ok(at) = Timestamp::from_microsecond(time.micros()) else {
        return time.to_string();
    };
    let at = at.to_zoned_datetime(zone.clone());
    let offset = if at.offset().is_zero() { "Z" } else { "%:::z" };
    at.strftime(&format!("%Y-%m-%dT%H:%M:%S{offset}"))
        .to_string()
}
