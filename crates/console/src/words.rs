//! Terms, lists and numbers as arguments of messages.

use interlock_client::Remarks;
use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Reason, Severity, hex};
use jiff::tz::TimeZone;

pub(crate) fn measure(measure: Measure) -> Message {
    msg!(ui_measure, measure)
}

/// A measure as an upper limit, where "no restriction" would read as "no limit".
pub(crate) fn ceiling(measure: impl std::fmt::Display) -> Message {
    msg!(ui_ceiling, measure, name = msg!(ui_measure, measure))
}

/// A manual action with its measure, which for an exemption is an upper limit.
pub(crate) fn manual_action(
    kind: impl std::fmt::Display,
    measure: impl std::fmt::Display,
) -> Message {
    msg!(
        ui_manual_action,
        kind,
        measure = msg!(ui_measure, measure),
        ceiling = ceiling(&measure)
    )
}

/// The name of an audit entry's action.
pub(crate) fn act(act: &str, is_withdrawn: bool) -> Message {
    if is_withdrawn {
        msg!(ui_request_withdrawn)
    } else {
        msg!(report_act, act)
    }
}

pub(crate) fn reason(reason: Reason) -> Message {
    msg!(report_reason, reason)
}

pub(crate) fn severity(severity: Severity) -> Message {
    msg!(report_severity, severity)
}

/// The start of a statement's id in hexadecimal, as notices give it and the search finds it.
pub(crate) fn record_reference(id: &str) -> String {
    const DIGITS: usize = 8;
    id.chars().take(DIGITS).collect()
}

/// The same with its label; `None` without an id.
pub(crate) fn record_note(id: &[u8]) -> Option<Message> {
    (!id.is_empty()).then(|| msg!(ui_record_note, reference = record_reference(&hex(id))))
}

/// A member's contact from the charter, which may have none.
pub(crate) fn contact(contact: &str) -> Message {
    if contact.is_empty() {
        msg!(ui_no_contact)
    } else {
        Message::verbatim(contact)
    }
}

/// An enumeration, or `None` if there are no items.
pub(crate) fn items(items: impl IntoIterator<Item = Message>) -> Option<Message> {
    Message::list(items, msg!(separator_items))
}

/// A sentence for each of a node's remarks, with the remedy for staff. `None` if there are none.
pub(crate) fn remarks(remarks: &Remarks<'_>, zone: &TimeZone) -> Option<Message> {
    let messages = remarks.messages(zone).into_iter();
    messages
        .map(Message::into_sentence)
        .reduce(|first, next| msg!(ui_sentences, first, next))
}

/// A whole number with thousands separators.
pub(crate) fn number(number: impl std::fmt::Display) -> String {
    let mut text = number.to_string();
    let first = usize::from(text.starts_with('-'));
    for at in (first + 1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}
