//! Generates where each request has lists. `src/list_limit.rs` counts their entries.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};

use prost_types::field_descriptor_proto::Label;
use prost_types::{DescriptorProto, FileDescriptorSet};

/// Messages by their full names.
type Messages<'a> = BTreeMap<String, &'a DescriptorProto>;

/// The lists of the API that fail a whole call if they have more than about 1,000 items. Other lists
/// must not be counted: a filter may repeat a value, and a batch may get a verdict on each item.
const BATCH_FIELDS: &[&str] = &[
    "activities",
    "add",
    "after",
    "applicants",
    "backfill",
    "close",
    "customers",
    "flags",
    "loans",
    "record",
    "references",
    "remove",
    "statements",
    "subjects",
];

/// The source that implements `CountedLists` for every request and response.
pub(crate) fn generate(descriptors: &FileDescriptorSet) -> Result<String, fmt::Error> {
    let mut messages = Messages::new();
    for file in &descriptors.file {
        index(
            &format!(".{}", file.package()),
            &file.message_type,
            &mut messages,
        );
    }

    let mut bodies = BTreeMap::new();
    for method in descriptors
        .file
        .iter()
        .flat_map(|it| &it.service)
        .flat_map(|it| &it.method)
    {
        let request = method.input_type();
        let is_api = request.starts_with(".interlock.v1.");
        let limit = if is_api {
            "MAX_BATCH_ENTRIES"
        } else {
            "MAX_INTERNAL_LIST_ENTRIES"
        };

        // A decoding error would end a stream, which must stay open after it refuses one look-up.
        let is_counted =
            |name: &str| !is_api || (BATCH_FIELDS.contains(&name) && !method.client_streaming());
        let fields = fields(request, &messages, &is_counted)?;
        let body = format!(
            "const LIMIT: usize = crate::list_limit::{limit};
            const FIELDS: &'static [crate::list_limit::ListField] = &[{fields}];"
        );
        bodies.insert(request, body);
        bodies.entry(method.output_type()).or_default();
    }

    let mut source = String::from("/// The names of the lists that hold the items of a batch.\n");
    writeln!(
        source,
        "pub const BATCH_FIELDS: &[&str] = &{BATCH_FIELDS:?};"
    )?;
    for (name, body) in bodies {
        let path = name
            .trim_start_matches(".interlock.")
            .replace("peer.v1", "peer");
        let path = path.replace('.', "::");
        writeln!(
            source,
            "impl crate::list_limit::CountedLists for {path} {{ {body} }}"
        )?;
    }
    Ok(source)
}

fn index<'a>(scope: &str, declared: &'a [DescriptorProto], messages: &mut Messages<'a>) {
    for message in declared {
        let name = format!("{scope}.{}", message.name());
        index(&name, &message.nested_type, messages);
        messages.insert(name, message);
    }
}

/// The fields of a type that are counted lists or contain any. No request contains its own type.
fn fields(
    type_name: &str,
    messages: &Messages<'_>,
    is_counted: &dyn Fn(&str) -> bool,
) -> Result<String, fmt::Error> {
    let mut source = String::new();
    for field in messages
        .get(type_name)
        .into_iter()
        .flat_map(|message| &message.field)
    {
        let number = field.number();
        let name = field.name();
        let is_list = field.label() == Label::Repeated && is_counted(name);
        let nested = fields(field.type_name(), messages, is_counted)?;
        if is_list || !nested.is_empty() {
            write!(
                source,
                "crate::list_limit::ListField {{ number: {number}, name: {name:?}, "
            )?;
            writeln!(source, "is_list: {is_list}, nested: &[{nested}] }},")?;
        }
    }
    Ok(source)
}
