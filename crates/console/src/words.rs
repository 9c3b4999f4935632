//! Terms, lists and numbers as arguments of messages.

use std::fmt::Display;

use interlock_client::Remarks;
use interlock_i18n::{Message, msg};
use interlock_record::hex;
pub(crate) use interlock_report::gain::grouped as number;
use interlock_tables::{has_foreign_number, mask_identifiers};
use interlock_types::identifiers::identifier_in;
use jiff::tz::TimeZone;

pub(crate) fn measure(measure: impl Display) -> Message {
    msg!(ui_measure, measure)
}

/// A measure as an upper limit, where "no restriction" would read as "no limit".
pub(crate) fn ceiling(measure: impl Display) -> Message {
    msg!(ui_ceiling, measure, name = msg!(ui_measure, measure))
}

/// A manual action with its measure, which for an exemption is an upper limit.
pub(crate) fn manual_action(kind: impl Display, measure: impl Display) -> Message {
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

pub(crate) fn reason(reason: impl Display) -> Message {
    msg!(report_reason, reason)
}

pub(crate) fn severity(severity: impl Display) -> Message {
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
    sentences(
        remarks
            .messages(zone)
            .into_iter()
            .map(Message::into_sentence),
    )
}

/// One sentence after the other, or `None` if there are none.
pub(crate) fn sentences(sentences: impl IntoIterator<Item = Message>) -> Option<Message> {
    sentences
        .into_iter()
        .reduce(|first, next| msg!(ui_sentences, first, next))
}

/// A sentence, and any that follow it.
pub(crate) fn followed_by(first: Message, rest: impl IntoIterator<Item = Message>) -> Message {
    rest.into_iter()
        .fold(first, |first, next| msg!(ui_sentences, first, next))
}

/// The details that are present, on one line. `None` if there are none.
pub(crate) fn details(
    details: impl IntoIterator<Item = impl Into<Option<Message>>>,
) -> Option<Message> {
    Message::list(
        details.into_iter().filter_map(Into::into),
        Message::verbatim(" · "),
    )
}

/// A reason as its form shows it again. One that was refused for an identifier is masked.
pub(crate) fn typed_reason(why: &str) -> String {
    if identifier_in(why).is_some() || has_foreign_number(why) {
        mask_identifiers(why)
    } else {
        why.to_owned()
    }
}
