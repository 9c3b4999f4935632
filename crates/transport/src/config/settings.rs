//! Separates a configuration's valid settings from its faults, so that all faults can be named at once.

use std::collections::BTreeSet;
use std::mem::take;

use anyhow::bail;
use serde::Deserialize as _;
use serde::de::DeserializeOwned;
use toml::de::{DeString, DeTable, DeValue, Deserializer, Error};
use toml::{Spanned, Table};

use super::retired::{ConfigFile, RetiredKeys};

/// The settings of a file and the variables.
#[derive(Default)]
pub struct Settings {
    /// Those that are valid, each taken alone.
    pub table: Table,
    /// The retired keys that were set.
    pub retired: RetiredKeys,
    /// What is wrong. Each fault names its source.
    pub faults: Vec<String>,
    /// The last parts of the invalid settings' names. These settings are not reported as missing too.
    pub invalid: BTreeSet<String>,
}

impl Settings {
    /// Reads a TOML document. `describe` turns the error of an invalid setting into a fault.
    ///
    /// # Errors
    /// When it is not TOML.
    pub(super) fn parse<T: DeserializeOwned>(
        file: ConfigFile,
        text: &str,
        describe: impl Fn(&Error) -> String,
    ) -> Result<Self, Error> {
        let mut document = DeTable::parse(text)?;
        let retired = RetiredKeys::take(file, document.get_mut());
        let mut invalid = remove_invalid::<T>(document.get_mut());
        invalid.sort_by_key(|(_, error)| error.span().map(|span| span.start));
        Ok(Self {
            table: Table::deserialize(Deserializer::from(document))?,
            retired,
            faults: invalid.iter().map(|(_, error)| describe(error)).collect(),
            invalid: invalid.into_iter().map(|(name, _)| name).collect(),
        })
    }

    /// The configuration that the valid settings make up; `None`: one is missing, which is then a fault.
    pub fn build<T: DeserializeOwned>(&mut self, source: &str) -> Option<T> {
        let error: Error = match self.table.clone().try_into() {
            Ok(config) => return Some(config),
            Err(error) => error,
        };
        if missing_field(&error).is_none_or(|name| !self.invalid.contains(name)) {
            let message = error.to_string().trim().replace('\n', " ");
            self.faults.push(format!("{source}: {message}"));
        }
        None
    }

    /// Whether a setting such as `api.listen` has a valid value.
    pub fn states(&self, name: &str) -> bool {
        self.value(name).is_some()
    }

    /// The valid value of such a setting.
    pub fn value(&self, name: &str) -> Option<&toml::Value> {
        let mut keys = name.split('.');
        let first = self.table.get(keys.next()?)?;
        keys.try_fold(first, |value, key| value.get(key))
    }
}

/// What was loaded, or an error with one line for each fault.
///
/// # Errors
/// When there is a fault.
pub fn accept<T>(loaded: Option<T>, faults: &[String]) -> anyhow::Result<T> {
    match loaded {
        Some(loaded) if faults.is_empty() => Ok(loaded),
        _ => bail!(faults.join("\n")),
    }
}

/// Tries each setting as a configuration's only one, so that no second list of settings is needed.
/// Returns the names and errors of those that it has removed.
fn remove_invalid<'a, T: DeserializeOwned>(document: &mut DeTable<'a>) -> Vec<(String, Error)> {
    let mut invalid = Vec::new();
    let mut is_valid = |name: &str, key: &Spanned<DeString<'a>>, value| {
        let alone = Spanned::new(key.span(), DeTable::from_iter([(key.clone(), value)]));
        match T::deserialize(Deserializer::from(alone)) {
            Err(error) if missing_field(&error).is_none() => {
                invalid.push((name.to_owned(), error));
                false
            }
            _ => true,
        }
    };

    for (key, mut value) in take(document) {
        let span = value.span();
        let table = |entries| Spanned::new(span.clone(), DeValue::Table(entries));
        if let DeValue::Table(entries) = value.get_mut() {
            if !is_valid(key.get_ref(), &key, table(DeTable::new())) {
                continue;
            }
            let valid = take(entries).into_iter().filter(|entry| {
                let alone = DeTable::from_iter([entry.clone()]);
                is_valid(entry.0.get_ref(), &key, table(alone))
            });
            *entries = valid.collect();
        } else if !is_valid(key.get_ref(), &key, value.clone()) {
            continue;
        }
        document.insert(key, value);
    }
    invalid
}

/// Serde reports a missing field only after it has accepted the table's other fields.
fn missing_field(error: &Error) -> Option<&str> {
    let name = error.message().strip_prefix("missing field ")?;
    Some(name.trim_matches('`'))
}
