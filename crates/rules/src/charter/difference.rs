//! What a signer needs to know about a version: its changed keys, and its policy's warnings.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use toml::Value;

use super::Charter;
use crate::policy::warnings::{Warning, warnings};

/// The keys that differ between any two versions.
const BOOKKEEPING: [&str; 5] = [
    "effective_from",
    "issued_at",
    "previous",
    "resolves",
    "version",
];

/// A key that differs between two versions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct KeyChange {
    /// Its dotted path, in which members are named by id and feeds by number.
    pub key: String,
    /// Its old value; `None` if it is added.
    pub before: Option<String>,
    /// Its new value; `None` if it is removed.
    pub after: Option<String>,
}

impl KeyChange {
    /// Whether the key only places the version in the chain and in time.
    pub fn is_bookkeeping(&self) -> bool {
        BOOKKEEPING.contains(&self.key.as_str())
    }
}

impl Charter {
    /// What `new` changes, in order of key.
    pub fn changes_to(&self, new: &Self) -> Vec<KeyChange> {
        let old = keys(self);
        let new = keys(new);
        let all: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        let change = |key: &String| {
            let before = old.get(key).cloned();
            let after = new.get(key).cloned();
            (before != after).then(|| KeyChange {
                key: key.clone(),
                before,
                after,
            })
        };
        all.into_iter().filter_map(change).collect()
    }

    /// The settings of its policy that are probably unintended.
    pub fn policy_warnings(&self) -> Vec<Warning> {
        let mut found = warnings(&self.policy);
        // A charter fills in the peers itself, and checks the delay against its own clock skew.
        found.retain(|it| !matches!(it, Warning::PeersIgnored | Warning::ShortNoticeDelay(_)));
        found
    }
}

/// Every key with its value. `quorum` is always included, because its default depends on the members.
fn keys(charter: &Charter) -> BTreeMap<String, String> {
    let mut keys = BTreeMap::new();
    let table = charter
        .text
        .parse()
        .expect("a parsed charter is TOML, and its numbers fit in i64");
    flatten(String::new(), &Value::Table(table), &mut keys);
    keys.insert("quorum".to_owned(), charter.quorum.to_string());
    keys
}

fn flatten(path: String, value: &Value, keys: &mut BTreeMap<String, String>) {
    let below = |name: &str| {
        if path.is_empty() {
            name.to_owned()
        } else {
            format!("{path}.{name}")
        }
    };
    match value {
        Value::Table(table) if !table.is_empty() => {
            for (key, value) in table {
                flatten(below(key), value, keys);
            }
        }
        Value::Array(list) if list.iter().any(Value::is_table) => {
            for (index, value) in list.iter().enumerate() {
                flatten(below(&name_of(value, index)), value, keys);
            }
        }
        Value::String(text) => drop(keys.insert(path, text.clone())),
        other => drop(keys.insert(path, other.to_string())),
    }
}

/// A member's id, a feed's number, or the place in the list.
fn name_of(value: &Value, index: usize) -> String {
    match (value.get("id"), value.get("number")) {
        (Some(Value::String(id)), _) => id.clone(),
        (None, Some(Value::Integer(number))) => number.to_string(),
        _ => (index + 1).to_string(),
    }
}
