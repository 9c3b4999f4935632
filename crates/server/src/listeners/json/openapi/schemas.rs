//! The schemas of protobuf's messages in JSON (<https://protobuf.dev/programming-guides/json/>).

use std::collections::{BTreeMap, HashMap};

use prost_reflect::{EnumDescriptor, FieldDescriptor, FileDescriptor, Kind, MessageDescriptor};
use serde_json::{Map, Value, json};

use super::comments::Comments;
use crate::listeners::json::diagnostic_codes::is_diagnostic_code;

/// The schemas that others refer to, by their names.
#[derive(Default)]
pub(super) struct Schemas {
    made: BTreeMap<String, Value>,
    comments: HashMap<String, Comments>,
}

/// The API's own messages go without their package.
pub(super) fn schema_name(full_name: &str) -> &str {
    full_name.strip_prefix("interlock.v1.").unwrap_or(full_name)
}

fn reference(full_name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{}", schema_name(full_name)) })
}

impl Schemas {
    /// All that were asked for, and those that they refer to.
    pub(super) fn finish(self) -> Map<String, Value> {
        self.made.into_iter().collect()
    }

    /// A reference to the schema of a message.
    pub(super) fn message(&mut self, message: &MessageDescriptor) -> Value {
        let name = schema_name(message.full_name());
        if !self.made.contains_key(name) {
            // It may refer to itself.
            self.made.insert(name.to_owned(), Value::Null);
            let schema = self.object(message);
            self.made.insert(name.to_owned(), schema);
        }
        reference(message.full_name())
    }

    fn object(&mut self, message: &MessageDescriptor) -> Value {
        let mut about = vec![self.comment(&message.parent_file(), message.path())];
        about.extend(
            message
                .oneofs()
                .filter(|choice| !choice.is_synthetic())
                .map(|choice| {
                    let fields: Vec<_> = choice
                        .fields()
                        .map(|field| field.json_name().to_owned())
                        .collect();
                    format!("Has at most one of: {}.", fields.join(", "))
                }),
        );
        let properties: Map<String, Value> = message
            .fields()
            .map(|field| (field.json_name().to_owned(), self.property(message, &field)))
            .collect();
        json!({
            "type": "object",
            "description": about.join("\n\n").trim(),
            "properties": properties,
        })
    }

    fn property(&mut self, message: &MessageDescriptor, field: &FieldDescriptor) -> Value {
        let mut schema = if field.is_map() {
            let Kind::Message(entry) = field.kind() else {
                unreachable!("maps have entries")
            };
            let values = self.kind(&entry.map_entry_value_field().kind());
            json!({ "type": "object", "additionalProperties": values })
        } else if field.is_list() {
            json!({ "type": "array", "items": self.kind(&field.kind()) })
        } else {
            self.kind(&field.kind())
        };
        let comment = self.comment(&message.parent_file(), field.path());
        if !comment.is_empty() {
            schema["description"] = comment.into();
        }
        schema
    }

    /// The schema of one value.
    fn kind(&mut self, kind: &Kind) -> Value {
        match kind {
            Kind::Double | Kind::Float => json!({ "type": "number" }),
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => {
                json!({ "type": "integer", "minimum": i32::MIN, "maximum": i32::MAX })
            }
            Kind::Uint32 | Kind::Fixed32 => {
                json!({ "type": "integer", "minimum": 0, "maximum": u32::MAX })
            }
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => {
                json!({ "type": "string", "pattern": "^-?[0-9]+$" })
            }
            Kind::Uint64 | Kind::Fixed64 => json!({ "type": "string", "pattern": "^[0-9]+$" }),
            Kind::Bool => json!({ "type": "boolean" }),
            Kind::String => json!({ "type": "string" }),
            Kind::Bytes => json!({ "type": "string", "contentEncoding": "base64" }),
            Kind::Enum(values) => self.names(values),
            Kind::Message(message) if message.full_name() == "google.protobuf.Timestamp" => {
                json!({ "type": "string", "format": "date-time" })
            }
            Kind::Message(message) if message.full_name() == "google.protobuf.Duration" => {
                json!({ "type": "string", "pattern": r"^-?[0-9]+(\.[0-9]{1,9})?s$" })
            }
            Kind::Message(message) => self.message(message),
        }
    }

    /// A reference to the schema of an enum. Diagnostic codes are an open list, so only the description names them.
    fn names(&mut self, values: &EnumDescriptor) -> Value {
        let name = schema_name(values.full_name());
        if !self.made.contains_key(name) {
            let file = values.parent_file();
            let mut about = vec![self.comment(&file, values.path()), String::new()];
            about.extend(values.values().map(|value| {
                let comment = self.comment(&file, value.path()).replace('\n', " ");
                format!("- `{}`: {comment}", value.name())
            }));
            let mut schema = json!({ "type": "string", "description": about.join("\n").trim() });
            // Each release adds codes, and a generated client rejects a value that is not in the list.
            if !is_diagnostic_code(values) {
                schema["enum"] = values
                    .values()
                    .map(|value| value.name().to_owned())
                    .collect();
            }
            self.made.insert(name.to_owned(), schema);
        }
        reference(values.full_name())
    }

    fn comment(&mut self, file: &FileDescriptor, path: &[i32]) -> String {
        let comments = self.comments.entry(file.name().to_owned());
        comments
            .or_insert_with(|| Comments::of(file))
            .at(path)
            .to_owned()
    }
}
