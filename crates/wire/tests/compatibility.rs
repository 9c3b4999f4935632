//! Programs that were written against the last release's API go on working: nothing that it had is gone or means something else.
//! What it had is in `tests/released`.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message as _;
use prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};

const RELEASED: &[u8] = include_bytes!("../../../tests/released/bec0c64f/api.binpb");

/// What a program may rely on, by name: methods with their types, fields by number with their name and type, values of
/// vocabularies.
fn promises(descriptors: &[u8]) -> BTreeMap<String, String> {
    let files = FileDescriptorSet::decode(descriptors)
        .expect("descriptors")
        .file;
    let mut promises = BTreeMap::new();
    for file in files.iter().filter(|file| file.package() == "interlock.v1") {
        for service in &file.service {
            for method in &service.method {
                let types = (method.input_type(), method.output_type());
                let streams = (method.client_streaming(), method.server_streaming());
                let name = format!("{}.{}", service.name(), method.name());
                promises.insert(name, format!("{types:?} {streams:?}"));
            }
        }
        file.message_type
            .iter()
            .for_each(|message| of_message("", message, &mut promises));
        file.enum_type
            .iter()
            .for_each(|kind| of_enum("", kind, &mut promises));
    }
    promises
}

fn of_message(within: &str, message: &DescriptorProto, promises: &mut BTreeMap<String, String>) {
    let name = format!("{within}{}", message.name());
    for field in &message.field {
        let kind = (
            field.r#type(),
            field.type_name(),
            field.label(),
            field.proto3_optional(),
        );
        let kind = format!(
            "{} {kind:?} {:?}",
            field.name(),
            field.oneof_index.is_some()
        );
        promises.insert(format!("{name}.{}", field.number()), kind);
    }
    let inner = format!("{name}.");
    message
        .nested_type
        .iter()
        .for_each(|message| of_message(&inner, message, promises));
    message
        .enum_type
        .iter()
        .for_each(|kind| of_enum(&inner, kind, promises));
}

fn of_enum(within: &str, kind: &EnumDescriptorProto, promises: &mut BTreeMap<String, String>) {
    for value in &kind.value {
        let name = format!("{within}{}={}", kind.name(), value.number());
        promises.insert(name, value.name().to_owned());
    }
}

#[test]
fn nothing_of_the_released_api_is_gone_or_changed() {
    let today = promises(interlock_wire::DESCRIPTORS);
    let mut released = promises(RELEASED);
    assert!(released.len() > 300, "{}", released.len());
    // A flag's applied measure has gained presence, and nothing else, so that NONE differs from an omission.
    let measure = released.get_mut("FlagDraft.6").expect("it was released");
    *measure = measure.replace("false", "true");

    let broken: Vec<String> = released
        .iter()
        .filter(|(name, promise)| today.get(*name) != Some(promise))
        .map(|(name, promise)| format!("{name}: {promise}, now {:?}", today.get(name)))
        .collect();
    assert!(
        broken.is_empty(),
        "programs may rely on this:\n{}",
        broken.join("\n")
    );
}

/// Rust programs match on these enums exhaustively, and generated JSON clients reject unknown values.
#[test]
fn only_diagnostic_codes_gain_values() {
    let released = promises(RELEASED);
    let enum_of = |name: &str| name.split_once('=').map(|(kind, _)| kind.to_owned());
    let mut closed: BTreeSet<String> = released.keys().filter_map(|it| enum_of(it)).collect();
    assert!(closed.remove("DiagnosticCode"));

    let added: Vec<String> = promises(interlock_wire::DESCRIPTORS)
        .into_keys()
        .filter(|name| !released.contains_key(name))
        .filter(|name| enum_of(name).is_some_and(|kind| closed.contains(&kind)))
        .collect();
    assert!(
        added.is_empty(),
        "use a new field or a diagnostic code instead of {added:#?}"
    );
}
