//! Keys that are not settings, but that existing configuration files may have.
//!
//! A configuration file is stored data, so these keys load with any value, and are ignored.

use std::collections::BTreeSet;

use toml::de::{DeTable, DeValue};
use toml::{Table, Value};

/// A kind of configuration file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfigFile {
    /// `node.toml`.
    Node,
    /// `counter.toml`.
    Counter,
}

impl ConfigFile {
    /// The file's retired keys. A key in a table is written `table.key`.
    pub(super) const fn retired_keys(self) -> &'static [&'static str] {
        match self {
            Self::Node => &["batched_rows", "compact_rows"],
            Self::Counter => &["history"],
        }
    }
}

/// The retired keys that a configuration has set.
#[derive(Debug, Clone, Default)]
pub struct RetiredKeys(BTreeSet<&'static str>);

impl RetiredKeys {
    /// One warning that names them all, if there are any.
    pub fn warning(&self) -> Option<String> {
        if self.0.is_empty() {
            return None;
        }
        let keys = self.0.iter().copied().collect::<Vec<_>>().join(", ");
        Some(format!(
            "retired settings are ignored, and can be removed: {keys}"
        ))
    }

    /// Logs the [warning](Self::warning).
    pub fn log(&self) {
        if let Some(warning) = self.warning() {
            tracing::warn!("{warning}");
        }
    }

    pub(super) fn extend(&mut self, keys: impl IntoIterator<Item = &'static str>) {
        self.0.extend(keys);
    }
}

/// Removes keys from a parsed file, whose other keys keep their positions. Returns those that it had.
pub(super) fn remove_from_file(file: &mut DeTable<'_>, keys: &[&'static str]) -> Vec<&'static str> {
    fn remove(table: &mut DeTable<'_>, key: &str) -> bool {
        let Some((name, rest)) = key.split_once('.') else {
            return table.remove(key).is_some();
        };
        match table.get_mut(name).map(toml::Spanned::get_mut) {
            Some(DeValue::Table(inner)) => remove(inner, rest),
            _ => false,
        }
    }

    let keys = keys.iter().copied();
    keys.filter(|key| remove(file, key)).collect()
}

/// Removes keys from settings. Returns those that they had.
pub(super) fn remove_from_settings(
    settings: &mut Table,
    keys: &[&'static str],
) -> Vec<&'static str> {
    fn remove(table: &mut Table, key: &str) -> bool {
        let Some((name, rest)) = key.split_once('.') else {
            return table.remove(key).is_some();
        };
        match table.get_mut(name) {
            Some(Value::Table(inner)) => remove(inner, rest),
            _ => false,
        }
    }

    let keys = keys.iter().copied();
    keys.filter(|key| remove(settings, key)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_removed_only_from_its_own_table() {
        let text = "old = 1\n[api]\nold = 2\nkept = 3\n";
        let keys = ["api.old", "api.absent", "absent.old", "old.inner"];
        let expected: Table = "old = 1\n[api]\nkept = 3\n".parse().expect("valid TOML");

        let mut settings: Table = text.parse().expect("valid TOML");
        assert_eq!(remove_from_settings(&mut settings, &keys), ["api.old"]);
        assert_eq!(settings, expected);

        let mut file = DeTable::parse(text).expect("valid TOML");
        assert_eq!(remove_from_file(file.get_mut(), &keys), ["api.old"]);
        let rest = serde::Deserialize::deserialize(toml::de::Deserializer::from(file));
        assert_eq!(rest, Ok(expected));
    }
}
