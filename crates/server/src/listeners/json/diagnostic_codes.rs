//! Replaces the diagnostic codes that this program lacks with `UNSPECIFIED`. Their messages and arguments stay.
//!
//! The upgraded leader of a cluster may send such a code. JSON would show it as a number where the `OpenAPI` document
//! declares a string, and a generated client would reject the whole response, even if the write has been stored.

use interlock_wire::v1::DiagnosticCode;
use prost_reflect::{DynamicMessage, EnumDescriptor, FieldDescriptor, Value};

pub(super) fn is_diagnostic_code(kind: &EnumDescriptor) -> bool {
    kind.full_name() == "interlock.v1.DiagnosticCode"
}

/// Replaces the unknown codes at any depth of a response.
pub(super) fn replace_in_message(message: &mut DynamicMessage) {
    for (field, value) in message.fields_mut() {
        replace_in_value(&field, value);
    }
}

fn replace_in_value(field: &FieldDescriptor, value: &mut Value) {
    match value {
        Value::Message(message) => replace_in_message(message),
        Value::List(items) => items.iter_mut().for_each(|it| replace_in_value(field, it)),
        Value::Map(entries) => entries
            .values_mut()
            .for_each(|it| replace_in_value(field, it)),
        Value::EnumNumber(number)
            if DiagnosticCode::try_from(*number).is_err()
                && field.kind().as_enum().is_some_and(is_diagnostic_code) =>
        {
            *number = DiagnosticCode::Unspecified.into();
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests;
