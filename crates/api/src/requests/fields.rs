//! Checks the kinds of field that many requests have: texts, ids, times, measures and page sizes.

use std::fmt::Display;

use interlock_node::sentences::AddCoded as _;
use interlock_record::{Country, Measure, StatementId, Time, find_identifier_in, saturating_usize};
use interlock_wire::{Violations, time};
use prost_types::Timestamp;
use tonic::Status;

use crate::diagnostics::ContainsIdentifier;

/// How many entries a list has by default, and at most.
pub(crate) type PageSize = (u32, u32);

/// The most statements that one call asks for.
const STATEMENTS_ASKED: usize = 1_000;

/// The status for a request with one wrong field.
pub(crate) fn invalid(field: &str, problem: impl Display) -> Status {
    let mut violations = Violations::default();
    violations.add(field, problem);
    violations.into_status()
}

/// The value of a field that is checked by itself.
pub(crate) fn checked<T>(field: &str, value: Result<T, impl Display>) -> Result<T, Status> {
    value.map_err(|problem| invalid(field, problem))
}

/// Checks a text of the platform's own, which is stored, or signed and sent to every member.
pub(crate) fn free_text(
    country: Country,
    field: impl Into<String>,
    text: &str,
    violations: &mut Violations,
) {
    if let Some(id_type) = find_identifier_in(country, text) {
        violations.add_coded(field, &ContainsIdentifier(id_type));
    }
}

/// The longest reference of the platform's own, in bytes.
const MAX_REFERENCE_BYTES: usize = 128;

/// Checks the length and characters of a reference that stays at this node.
pub(crate) fn reference_format(field: impl Into<String>, text: &str, violations: &mut Violations) {
    if text.len() > MAX_REFERENCE_BYTES || text.chars().any(char::is_control) {
        let expected =
            format!("expected at most {MAX_REFERENCE_BYTES} bytes without control characters");
        violations.add(field, expected);
    }
}

pub(crate) fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

pub(crate) fn statement_id(
    field: impl Into<String>,
    bytes: &[u8],
    violations: &mut Violations,
) -> Option<StatementId> {
    let id = StatementId::from_slice(bytes).ok_or("expected a statement id of 32 bytes");
    violations.check(field, id)
}

/// Up to 1,000 statements.
pub(crate) fn statement_ids(
    ids: &[Vec<u8>],
    violations: &mut Violations,
) -> Option<Vec<StatementId>> {
    if ids.len() > STATEMENTS_ASKED {
        violations.add(
            "statements",
            format!("expected at most {STATEMENTS_ASKED} flags"),
        );
        return None;
    }
    let ids = ids.iter().enumerate();
    let ids = ids.map(|(at, id)| statement_id(format!("statements[{at}]"), id, violations));
    ids.collect::<Vec<_>>().into_iter().collect()
}

/// A time that need not be given.
#[expect(
    clippy::option_option,
    reason = "the outer is none for a wrong value, the inner for a missing one"
)]
pub(crate) fn optional_time(
    field: impl Into<String>,
    timestamp: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<Option<Time>> {
    match timestamp {
        None => Some(None),
        Some(timestamp) => violations.check(field, time(timestamp)).map(Some),
    }
}

/// Times up to this one stand for "unset": year 1 in Go and .NET, 1900 in spreadsheets and databases,
/// and the Unix epoch in any time zone.
const LAST_UNSET_SECOND: i64 = 86_400;

/// The optional time of an event. An unset value is refused: the event would silently never count.
#[expect(clippy::option_option, reason = "as for `optional_time`")]
pub(crate) fn event_time(
    field: impl Into<String>,
    timestamp: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<Option<Time>> {
    if let Some(Ok(unset)) = timestamp
        .filter(|at| at.seconds <= LAST_UNSET_SECOND)
        .map(time)
    {
        violations.add(
            field,
            format!("expected the time of the event, got {unset}, which looks like an unset value"),
        );
        return None;
    }
    optional_time(field, timestamp, violations)
}

/// A measure, whose number may be one that this version does not know.
pub(crate) fn measure(
    field: impl Into<String>,
    number: i32,
    violations: &mut Violations,
) -> Option<Measure> {
    let measure = u32::try_from(number).ok().and_then(Measure::from_number);
    violations.check(field, measure.ok_or("expected a measure"))
}

/// The number of entries that a list may have.
pub(crate) fn page_limit(
    limit: u32,
    (default, most): PageSize,
    violations: &mut Violations,
) -> usize {
    let limit = if limit == 0 { default } else { limit };
    if limit > most {
        violations.add("limit", format!("expected 1 to {most}, got {limit}"));
    }
    saturating_usize(limit)
}
