//! The released API's types. Its enums and oneofs are exhaustive enums in Rust, so they must gain no variants.
//! `crates/wire/tests` checks that nothing is removed.

use std::collections::{BTreeMap, BTreeSet};

use prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};
use serde_json::{Value, json};
use tonic_prost::prost::Message as _;

const RELEASED: &[u8] = include_bytes!("../../released/4a2fdde6/api.binpb");
const PACKAGE: &str = "interlock.v1";
/// The one enum that may grow, as its released comment says.
const OPEN_ENUM: &str = ".interlock.v1.DiagnosticCode";

#[derive(Default)]
pub(super) struct Api {
    /// Each method's HTTP path and response type.
    methods: BTreeMap<String, (String, String)>,
    messages: BTreeMap<String, DescriptorProto>,
    /// The variants of each enum and oneof.
    variants: BTreeMap<String, BTreeSet<String>>,
}

impl Api {
    pub(super) fn released() -> Self {
        Self::decode(RELEASED)
    }

    pub(super) fn path(&self, method: &str) -> Option<&str> {
        self.methods.get(method).map(|(path, _)| path.as_str())
    }

    /// Adds the released fields that a response omits, so that setting one does not pass for a new field.
    pub(super) fn add_unset_fields(&self, method: &str, response: &mut Value) {
        self.fill(&self.methods[method].1, response);
    }

    fn fill(&self, type_name: &str, value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|it| self.fill(type_name, it)),
            Value::Object(fields) => {
                for field in self
                    .messages
                    .get(type_name)
                    .into_iter()
                    .flat_map(|it| &it.field)
                {
                    self.fill(
                        field.type_name(),
                        fields.entry(field.json_name()).or_insert(Value::Null),
                    );
                }
            }
            _ => {}
        }
    }

    fn decode(descriptors: &[u8]) -> Self {
        let mut api = Self::default();
        let files = FileDescriptorSet::decode(descriptors)
            .expect("valid descriptors")
            .file;
        for file in files.iter().filter(|file| file.package() == PACKAGE) {
            for service in &file.service {
                for method in &service.method {
                    let path = format!("/{PACKAGE}.{}/{}", service.name(), method.name());
                    api.methods.insert(
                        method.name().to_owned(),
                        (path, method.output_type().to_owned()),
                    );
                }
            }
            api.add_types(&format!(".{PACKAGE}"), &file.message_type, &file.enum_type);
        }
        api
    }

    fn add_types(
        &mut self,
        scope: &str,
        messages: &[DescriptorProto],
        enums: &[EnumDescriptorProto],
    ) {
        for kind in enums {
            let values = kind.value.iter().map(|it| it.name().to_owned());
            self.variants
                .insert(format!("{scope}.{}", kind.name()), values.collect());
        }
        for message in messages {
            let name = format!("{scope}.{}", message.name());
            for (index, oneof) in (0..).zip(&message.oneof_decl) {
                let fields = message
                    .field
                    .iter()
                    .filter(|it| it.oneof_index == Some(index));
                let fields = fields.map(|it| it.name().to_owned());
                self.variants
                    .insert(format!("{name}.{}", oneof.name()), fields.collect());
            }
            self.add_types(&name, &message.nested_type, &message.enum_type);
            if message.options.as_ref().is_none_or(|it| !it.map_entry()) {
                self.messages.insert(name, message.clone());
            }
        }
    }

    fn variants_added_since(&self, older: &Self) -> Vec<String> {
        let mut added = Vec::new();
        for (name, variants) in older.variants.iter().filter(|(name, _)| *name != OPEN_ENUM) {
            let newer = self
                .variants
                .get(name)
                .unwrap_or_else(|| panic!("{name} is gone"));
            added.extend(newer.difference(variants).map(|it| format!("{name}.{it}")));
        }
        added
    }
}

#[test]
fn released_enums_and_oneofs_gain_no_variants() {
    let added = Api::decode(interlock_wire::DESCRIPTORS).variants_added_since(&Api::released());
    assert!(
        added.is_empty(),
        "use a new field or a diagnostic code instead of {added:#?}"
    );
}

#[test]
fn an_added_variant_is_found() {
    let mut older = Api::released();
    for name in [
        ".interlock.v1.Outcome",
        ".interlock.v1.Subject.by",
        OPEN_ENUM,
    ] {
        older
            .variants
            .get_mut(name)
            .expect("it was released")
            .pop_last();
    }
    assert_eq!(
        Api::released().variants_added_since(&older),
        [
            ".interlock.v1.Outcome.OUTCOME_UPHELD",
            ".interlock.v1.Subject.by.tag"
        ]
    );
}

#[test]
fn unset_fields_are_added_at_any_depth() {
    let mut response = json!({ "outcomes": [{}] });
    Api::released().add_unset_fields("RaiseFlags", &mut response);
    assert_eq!(
        response.pointer("/outcomes/0/whyDiagnostic"),
        Some(&Value::Null)
    );
}
