//! Keys that are not settings, but that existing configuration files may have.
//!
//! A configuration file is stored data, so these keys load, unless they ask for behaviour that does
//! not exist.

use std::collections::BTreeMap;

use toml::de::{DeTable, DeValue};

/// A kind of configuration file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfigFile {
    /// `node.toml`.
    Node,
    /// `counter.toml`.
    Counter,
}

/// What to do before removing a key that is not `true`; `None`: it loads with any value.
type Step = Option<&'static str>;

const NODE_KEYS: &[(&str, Step)] = &[
    ("batched_rows", None),
    ("compact_rows", None),
    (
        "api.restrict_lender_names",
        Some("Give the role disclose to those who export proofs that name lenders"),
    ),
    (
        "api.strict_input",
        Some("Correct the calls that have an identifier in a reference, or an unset time"),
    ),
    (
        "counter.wait_for_charter",
        Some("Have the charter name the counter, unless this node already uses it"),
    ),
    (
        "imports.require_map",
        Some(
            "Confirm the map of each scripted import with --dry-run --confirm-map, and pass --map",
        ),
    ),
    (
        "loans.confirm_reinstatement",
        Some("Give the role flag to an employee, who reinstates loans after disputes"),
    ),
    (
        "loans.strict",
        Some("Send correction or new_facts with a report that contradicts earlier ones"),
    ),
];

impl ConfigFile {
    /// The file's retired keys. A key in a table is written `table.key`.
    const fn retired_keys(self) -> &'static [(&'static str, Step)] {
        match self {
            Self::Node => NODE_KEYS,
            Self::Counter => &[("history", None)],
        }
    }
}

/// The retired keys that a configuration has set, each with the step that its value requires.
#[derive(Debug, Clone, Default)]
pub struct RetiredKeys(BTreeMap<&'static str, Step>);

impl RetiredKeys {
    /// Removes the retired keys from a parsed file, whose other keys keep their positions.
    pub(super) fn take(file: ConfigFile, settings: &mut DeTable<'_>) -> Self {
        let found =
            file.retired_keys()
                .iter()
                .filter_map(|&(key, step)| match remove(settings, key)? {
                    DeValue::Boolean(true) => Some((key, None)),
                    _ => Some((key, step)),
                });
        let found = Self(found.collect());

        // This table has no other key.
        let imports = settings.get("imports").map(toml::Spanned::get_ref);
        if file == ConfigFile::Node && matches!(imports, Some(DeValue::Table(it)) if it.is_empty())
        {
            settings.remove("imports");
        }
        found
    }

    /// One warning that names those that load, if there are any.
    pub fn warning(&self) -> Option<String> {
        let loaded = self.0.iter().filter(|(_, step)| step.is_none());
        let keys: Vec<_> = loaded.map(|(key, _)| *key).collect();
        (!keys.is_empty()).then(|| {
            format!(
                "retired settings are ignored, and can be removed: {}",
                keys.join(", ")
            )
        })
    }

    /// Logs the [warning](Self::warning).
    pub fn log(&self) {
        if let Some(warning) = self.warning() {
            tracing::warn!("{warning}");
        }
    }

    /// A sentence for each key whose value stops the start.
    pub(super) fn faults(&self) -> impl Iterator<Item = String> {
        self.0.iter().filter_map(|(key, step)| {
            step.map(|step| format!("{key}: cannot be turned off. {step}, and remove the key"))
        })
    }

    /// The steps of the keys that the configuration lacks, and whose behaviour 0.6.0 therefore had off.
    pub fn unstated(&self) -> impl Iterator<Item = String> {
        // Without the key `counter.wait_for_charter`, a node has already switched, and keeps its counter.
        let absent = NODE_KEYS
            .iter()
            .filter(|(key, _)| !self.0.contains_key(key) && !key.starts_with("counter."));
        absent.filter_map(|(key, step)| step.map(|step| format!("{key}: always on. {step}")))
    }

    /// Adds those of a variable, whose values override the file's.
    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }
}

fn remove<'a>(table: &mut DeTable<'a>, key: &str) -> Option<DeValue<'a>> {
    let Some((name, rest)) = key.split_once('.') else {
        return table.remove(key).map(toml::Spanned::into_inner);
    };
    match table.get_mut(name)?.get_mut() {
        DeValue::Table(inner) => remove(inner, rest),
        _ => None,
    }
}
