//! Converts single values: times, counts, ids and tags.

use interlock_record::{IdType, Measure, StatementId, SubjectTag, Time};
use interlock_types::effects::MeasureChangeRow;
use interlock_wire::{time, timestamp, v1};
use jiff::civil::Date;
use jiff::tz::TimeZone;
use prost_types::Timestamp;

use super::measure_number;

/// A time that a row has in microseconds.
pub(crate) fn stored_time(micros: i64) -> Option<Timestamp> {
    Time::from_micros(micros).map(timestamp)
}

/// The time in a message's field, if that is set and valid.
pub(crate) fn instant(at: Option<Timestamp>) -> Option<Time> {
    time(&at?).ok()
}

pub(crate) fn start_of_day(day: Date, zone: &TimeZone) -> Option<Time> {
    let start = day.to_zoned_datetime(zone.clone()).ok()?;
    Time::from_micros(start.timestamp().as_microsecond())
}

/// A count, or `u32::MAX` if it does not fit.
pub(crate) fn saturated(count: impl TryInto<u32>) -> u32 {
    count.try_into().unwrap_or(u32::MAX)
}

pub(crate) fn id_bytes<'a>(ids: impl IntoIterator<Item = &'a StatementId>) -> Vec<Vec<u8>> {
    ids.into_iter().map(|id| id.to_vec()).collect()
}

pub(crate) fn id_type_number(id_type: Option<IdType>) -> i32 {
    id_type.map_or_default(v1::IdType::from).into()
}

pub(crate) fn tag_identifier(id_type: Option<IdType>, tag: SubjectTag) -> v1::Identifier {
    v1::Identifier {
        id_type: id_type_number(id_type),
        by: Some(v1::identifier::By::Tag(tag.to_vec())),
    }
}

pub(crate) fn tag_subject(tag: SubjectTag) -> v1::Subject {
    v1::Subject {
        by: Some(v1::subject::By::Tag(tag.to_vec())),
    }
}

pub(crate) fn measure_change(
    ((from, to), subjects): ((Measure, Measure), u64),
) -> v1::MeasureChange {
    v1::MeasureChange {
        from: measure_number(from),
        to: measure_number(to),
        subjects,
    }
}

pub(crate) fn measure_changes(rows: &[MeasureChangeRow]) -> Vec<v1::MeasureChange> {
    let change = |it: &MeasureChangeRow| v1::MeasureChange {
        from: it.from,
        to: it.to,
        subjects: it.subjects,
    };
    rows.iter().map(change).collect()
}

/// The authenticated person behind an audit entry, or else its account.
pub(crate) fn person_or_account(entry: &v1::AuditEntry) -> String {
    if entry.person.is_empty() {
        entry.by.clone()
    } else {
        entry.person.clone()
    }
}
