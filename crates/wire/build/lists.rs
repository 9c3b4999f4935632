//! Generates where each request has lists. `src/list_limit.rs` counts their entries.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};

use prost_types::field_descriptor_proto::Label;
use prost_types::{DescriptorProto, FileDescriptorSet};

/// Messages by their full names.
type Messages<'a> = BTreeMap<String, &'a DescriptorProto>;

/// The source that implements `Lists` for every request and response.
pub(crate) fn generate(descriptors: &FileDescriptorSet) -> Result<String, fmt::Error> {
    let (mut messages, mut bodies) = (Messages::new(), BTreeMap::new());
    for file in &descriptors.file {
        index(&format!(".{}", file.package()), &file.message_type, &mut messages);
    }
    for method in descriptors.file.iter().flat_map(|it| &it.service).flat_map(|it| &it.method) {
        let request = method.input_type();
        let is_api = request.starts_with(".interlock.v1.");
        let limit = if is_api { "MAX_LIST_ENTRIES" } else { "MAX_INTERNAL_LIST_ENTRIES" };
        let fields = fields(request, &messages)?;
        let body = format!(
            "const LIMIT: usize = crate::list_limit::{limit};
            const FIELDS: &'static [crate::list_limit::Field] = &[{fields}];"
        );
        bodies.insert(request, body);
        bodies.entry(method.output_type()).or_default();
    }
    let mut source = String::new();
    for (name, body) in bodies {
        let path = name.trim_start_matches(".interlock.").replace("peer.v1", "peer");
        let path = path.replace('.', "::");
        writeln!(source, "impl crate::list_limit::Lists for {path} {{ {body} }}")?;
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

/// The fields of a type that are lists or contain any. No request contains its own type.
fn fields(type_name: &str, messages: &Messages<'_>) -> Result<String, fmt::Error> {
    let mut source = String::new();
    for field in messages.get(type_name).into_iter().flat_map(|message| &message.field) {
        let (number, name) = (field.number(), field.name());
        let is_list = field.label() == Label::Repeated;
        let nested = fields(field.type_name(), messages)?;
        if is_list || !nested.is_empty() {
            write!(source, "crate::list_limit::Field {{ number: {number}, name: {name:?}, ")?;
            writeln!(source, "is_list: {is_list}, nested: &[{nested}] }},")?;
        }
    }
    Ok(source)
}
