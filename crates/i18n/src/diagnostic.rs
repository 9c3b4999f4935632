//! The message for a diagnostic of the API. `diagnostic.proto` documents the codes and their arguments.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::argument::{Count, Value};
use crate::kind::Kind;
use crate::{Message, msg};

/// The maximum number of groups or members that a message lists.
const MAX_NAMES: usize = 5;

pub(crate) const ENTRIES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/codes.rs"));

/// The catalogue's entry for a code.
pub(crate) struct Entry {
    pub code: i32,
    pub key: &'static str,
    pub parameters: &'static [Parameter],
}

/// An argument that an entry uses.
pub(crate) struct Parameter {
    pub name: &'static str,
    pub kind: Kind,
    pub is_optional: bool,
}

/// The message for a diagnostic. Its times are exact in UTC, and to the second in any other `zone`.
///
/// Invalid input can have a `description` in English, with details such as the expected format. Then
/// [`Message::text_with_advice`] gives that, after the name of the `field`.
///
/// `None` if the code is unknown, or if an argument is missing or malformed. That happens with a node
/// of another version: show its sentence instead.
pub fn diagnostic(code: i32, args: &BTreeMap<String, String>, zone: &TimeZone) -> Option<Message> {
    let entry = ENTRIES.iter().find(|entry| entry.code == code)?;
    let arguments = entry.parameters.iter().map(|parameter| {
        let value = match args.get(parameter.name).map(String::as_str) {
            None | Some("") if parameter.is_optional => Value::Absent,
            text => value(parameter.kind, text?, zone)?,
        };
        Some((parameter.name, value))
    });
    let message = Message::entry(entry.key, arguments.collect::<Option<_>>()?);

    let description = match (args.get("field"), args.get("description")) {
        (_, None) => return Some(message),
        (None, Some(description)) => description.clone(),
        (Some(field), Some(description)) => format!("{field}: {description}"),
    };
    Some(message.described(description))
}

fn value(kind: Kind, text: &str, zone: &TimeZone) -> Option<Value> {
    let message = match kind {
        Kind::Count => return Some(Count::from(&text.parse::<u64>().ok()?).0),
        Kind::Text => Message::verbatim(text),
        Kind::Time => time(text, zone)?,
        Kind::Offset => offset(text.parse().ok()?),
        Kind::Names => names(text)?,
        Kind::Cases => cases(text)?,
        Kind::Id => Message::verbatim(format!("{text:.12}")),
        Kind::Measure => msg!(measure, measure = text),
        Kind::Action => msg!(manual_action_kind, kind = text),
    };
    Some(Value::Text(message))
}

fn time(text: &str, zone: &TimeZone) -> Option<Message> {
    let local = text
        .parse::<Timestamp>()
        .ok()?
        .to_zoned_datetime(zone.clone());
    let exact = if *zone == TimeZone::UTC {
        text.to_owned()
    } else if local.offset().is_zero() {
        local.strftime("%FT%TZ").to_string()
    } else {
        local.strftime("%FT%T%:::z").to_string()
    };
    Some(Message::time(exact, local.strftime("%F %R").to_string()))
}

fn offset(ahead_micros: i64) -> Message {
    let ms = ahead_micros.unsigned_abs() / 1_000;
    let seconds = format!("{}.{:03}", ms / 1_000, ms % 1_000);
    if ahead_micros < 0 {
        msg!(clock_behind, seconds)
    } else {
        msg!(clock_ahead, seconds)
    }
}

fn names(text: &str) -> Option<Message> {
    let mut names: Vec<&str> = text.split(',').collect();
    if names.len() > MAX_NAMES {
        names.truncate(MAX_NAMES);
        names.push("...");
    }
    let names = names.into_iter().map(Message::verbatim);
    Message::list(names, msg!(separator_items))
}

fn cases(text: &str) -> Option<Message> {
    let cases = text.split(", ").map(|case| match case {
        "\"\"" => msg!(case_without_number),
        _ => Message::verbatim(case),
    });
    // A case number may contain the separator, so it must not be translated.
    Message::list(cases, Message::verbatim(", "))
}

#[cfg(test)]
mod tests;
