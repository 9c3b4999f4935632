//! Replaces the diagnostic codes that 0.4.0 lacks with `UNSPECIFIED`. Their messages and arguments stay.
//!
//! That release's `OpenAPI` document has the codes as a closed list. A client that was generated from it rejects a whole
//! response with any other code, even if the write has been stored.

use hyper::header::{HeaderMap, HeaderValue};
use interlock_wire::v1::DiagnosticCode;
use interlock_wire::{CODE_KEY, WARNING_CODE_HEADER};
use prost::Message as _;
use prost_reflect::{DynamicMessage, EnumDescriptor, FieldDescriptor, Value};
use prost_types::Any;
use tonic_types::pb::ErrorInfo;

pub(super) fn is_diagnostic_code(kind: &EnumDescriptor) -> bool {
    kind.full_name() == "interlock.v1.DiagnosticCode"
}

/// Whether 0.4.0 has a code with this number. This list never changes.
pub(super) const fn is_sent_in_json(number: i32) -> bool {
    matches!(
        number,
        0..=18 | 20..=33 | 40..=43 | 50..=57 | 70..=79 | 90..=93 | 100..=125
            | 130..=137 | 139..=146 | 150..=154 | 160..=163 | 190 | 210 | 220..=221
            | 230..=231 | 240..=249 | 280 | 310 | 315..=316 | 340..=344 | 350
            | 360 | 365 | 380 | 396 | 399..=400
    )
}

/// Replaces the newer codes at any depth of a response.
pub(super) fn replace_in_message(message: &mut DynamicMessage) {
    for (field, value) in message.fields_mut() {
        replace_in_value(&field, value);
    }
}

/// Replaces a newer code of a warning.
pub(super) fn replace_in_headers(headers: &mut HeaderMap) {
    if let Some(value) = headers.get_mut(WARNING_CODE_HEADER)
        && is_newer(value.to_str().ok().and_then(DiagnosticCode::from_str_name))
    {
        *value = HeaderValue::from_static(DiagnosticCode::Unspecified.as_str_name());
    }
}

/// Replaces a newer code of an invalid field.
pub(super) fn replace_in_error_detail(detail: &mut Any) {
    if detail.type_url == tonic_types::ErrorInfo::TYPE_URL
        && let Ok(mut info) = ErrorInfo::decode(detail.value.as_slice())
        && let Some(name) = info.metadata.get_mut(CODE_KEY)
        && is_newer(DiagnosticCode::from_name(name))
    {
        DiagnosticCode::Unspecified.name().clone_into(name);
        detail.value = info.encode_to_vec();
    }
}

/// `None` is a code that this program lacks, which the upgraded leader of its cluster may send.
fn is_newer(code: Option<DiagnosticCode>) -> bool {
    code.is_none_or(|code| !is_sent_in_json(code.into()))
}

fn replace_in_value(field: &FieldDescriptor, value: &mut Value) {
    match value {
        Value::Message(message) => replace_in_message(message),
        Value::List(items) => items.iter_mut().for_each(|it| replace_in_value(field, it)),
        Value::Map(entries) => entries
            .values_mut()
            .for_each(|it| replace_in_value(field, it)),
        Value::EnumNumber(number)
            if !is_sent_in_json(*number)
                && field.kind().as_enum().is_some_and(is_diagnostic_code) =>
        {
            *number = DiagnosticCode::Unspecified.into();
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests;
