//! The time zone of times that are written without an offset.

use std::fmt;
use std::str::FromStr;

use interlock_record::{Span, Time};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};

use crate::UtcOffset;

const DAY: Span = Span::from_days(1);

/// A fixed offset from UTC, or a named zone, which may have daylight saving time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone(TimeZone);

impl Zone {
    /// The zone without an offset.
    pub const UTC: Self = Self(TimeZone::UTC);

    /// The calendar day of an instant, counted from 1 January 1970.
    pub fn day_number(&self, at: Time) -> i64 {
        (at.micros() + self.offset_micros(at)).div_euclid(DAY.micros())
    }

    /// The same time of day on the next day, which is 23 or 25 hours later if the clocks change.
    pub fn day_later(&self, at: Time) -> Time {
        let next = || {
            let zoned = timestamp(at)
                .to_zoned_datetime(self.0.clone())
                .tomorrow()
                .ok()?;
            Time::from_micros(zoned.timestamp().as_microsecond())
        };
        next().unwrap_or(at.plus(DAY))
    }

    /// When the clocks show this. Where they change, the offset before the change applies, so that a
    /// row is not lost for the sake of an hour.
    pub(crate) fn instant(&self, clock: DateTime) -> Option<Time> {
        const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);
        let (AmbiguousOffset::Unambiguous { offset }
        | AmbiguousOffset::Gap { before: offset, .. }
        | AmbiguousOffset::Fold { before: offset, .. }) =
            self.0.to_ambiguous_timestamp(clock).offset();
        // A `Timestamp` cannot hold the last day of the year 9999.
        let micros = i64::try_from(clock.duration_since(EPOCH).as_micros()).ok()?;
        Time::from_micros(micros - i64::from(offset.seconds()) * 1_000_000)
    }

    fn offset_micros(&self, at: Time) -> i64 {
        i64::from(self.0.to_offset(timestamp(at)).seconds()) * 1_000_000
    }
}

/// The last day of the year 9999 is out of the time library's range.
fn timestamp(at: Time) -> Timestamp {
    Timestamp::from_microsecond(at.micros()).unwrap_or(Timestamp::MAX)
}

impl From<UtcOffset> for Zone {
    fn from(UtcOffset(minutes): UtcOffset) -> Self {
        let offset = Offset::from_seconds(i32::from(minutes) * 60);
        Self(offset.expect("an offset is below 15 hours").to_time_zone())
    }
}

impl From<&Self> for Zone {
    fn from(zone: &Self) -> Self {
        zone.clone()
    }
}

impl From<TimeZone> for Zone {
    fn from(zone: TimeZone) -> Self {
        Self(zone)
    }
}

impl From<Zone> for TimeZone {
    fn from(zone: Zone) -> Self {
        zone.0
    }
}

impl FromStr for Zone {
    type Err = String;

    /// A name, or an offset, which may follow `UTC`.
    fn from_str(text: &str) -> Result<Self, String> {
        let offset = text.strip_prefix("UTC").unwrap_or(text);
        let named = || TimeZone::get(text).ok().filter(|it| !it.is_unknown());
        let fixed = offset.parse::<UtcOffset>().ok().map(Self::from);
        fixed.or_else(|| named().map(Self)).ok_or_else(|| {
            format!("expected a time zone like Asia/Jakarta or +07:00, got {text:?}")
        })
    }
}

/// Its name, or else its offset in 2026: a copied `/etc/localtime` has no name.
impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const YEAR_2026: Timestamp = Timestamp::constant(1_767_225_600, 0);
        match self.0.iana_name() {
            Some(name) => f.write_str(name),
            None => YEAR_2026
                .to_zoned_datetime(self.0.clone())
                .strftime("%:z")
                .fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::moment;

    fn zone(name: &str) -> Zone {
        name.parse().expect(name)
    }

    fn at(text: &str, name: &str) -> Time {
        moment(text, zone(name)).expect(text).at
    }

    #[test]
    fn each_date_has_the_offset_of_its_season() {
        for (name, text, expected) in [
            ("Europe/Berlin", "2026-01-15", "2026-01-14T23:00:00Z"),
            ("Europe/Berlin", "2026-07-15 12:00", "2026-07-15T10:00:00Z"),
            ("Europe/Berlin", "2026-07-15 12:00Z", "2026-07-15T12:00:00Z"),
            ("Europe/Berlin", "2026-03-29 02:30", "2026-03-29T01:30:00Z"),
            ("Europe/Berlin", "2026-10-25 02:30", "2026-10-25T00:30:00Z"),
            ("Africa/Cairo", "2026-04-24", "2026-04-23T22:00:00Z"),
            ("UTC-06:00", "2026-07-15", "2026-07-15T06:00:00Z"),
            ("Asia/Shanghai", "9999-12-31", "9999-12-30T16:00:00Z"),
        ] {
            assert_eq!(at(text, name).to_string(), expected, "{text} in {name}");
        }
    }

    #[test]
    fn a_day_follows_the_clocks() {
        let berlin = zone("Europe/Berlin");
        for (day, next) in [("2026-03-29", "2026-03-30"), ("2026-10-25", "2026-10-26")] {
            let [day, next] = [day, next].map(|it| at(it, "Europe/Berlin"));
            assert_eq!(berlin.day_later(day), next);
            let numbers = [next.just_before(), next].map(|it| berlin.day_number(it));
            assert_eq!(numbers, [0, 1].map(|it| berlin.day_number(day) + it));
        }
    }

    #[test]
    fn what_is_shown_can_be_read() {
        for text in ["UTC", "+08:00", "-03:30", "America/Mexico_City"] {
            assert_eq!(zone(text).to_string(), text);
        }
        for text in ["", "8", "Mars/Olympus", "Etc/Unknown"] {
            assert!(text.parse::<Zone>().is_err(), "{text}");
        }
    }
}
