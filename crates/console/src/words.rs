//! Terms, lists and numbers as arguments of messages.

use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Reason, Severity};

pub(crate) fn measure(measure: Measure) -> Message {
    msg!(ui_measure, measure)
}

pub(crate) fn reason(reason: Reason) -> Message {
    msg!(report_reason, reason)
}

pub(crate) fn severity(severity: Severity) -> Message {
    msg!(report_severity, severity)
}

/// An enumeration, or `None` if there are no items.
pub(crate) fn items(items: impl IntoIterator<Item = Message>) -> Option<Message> {
    Message::list(items, msg!(separator_items))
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
