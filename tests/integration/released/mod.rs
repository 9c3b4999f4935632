//! Today's program opens the data that each release has written, gives the same answers, and continues its work.
//!
//! `tests/released/README.md` says what the data holds and how the expected answers were written.

mod added_fields;
mod chartered;
mod cluster_data;
mod continuing;
pub(crate) mod counter;
mod counter_data;
mod customers;
mod data;
mod erasures;
mod extending;
pub(crate) mod fixture;
mod loan_history;
mod pending_changes;
mod reinstatements;
pub(crate) mod releases;
mod standing;
mod switching;
pub(crate) mod versioned_node;

use serde_json::Value;

/// Where `actual` lacks or changes something of `expected`. New keys are no difference, nor is what
/// `may_differ` names, given its path.
pub(crate) fn differences(
    expected: &Value,
    actual: &Value,
    may_differ: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let mut found = Vec::new();
    compare("", expected, actual, may_differ, &mut found);
    found
}

fn compare(
    path: &str,
    expected: &Value,
    actual: &Value,
    may_differ: &dyn Fn(&str) -> bool,
    found: &mut Vec<String>,
) {
    if may_differ(path) {
        return;
    }
    match (expected, actual) {
        (Value::Object(expected), Value::Object(actual)) => {
            for (key, expected) in expected {
                let path = format!("{path}/{key}");
                // A key that is gone is not the same as one that is null.
                match actual.get(key) {
                    Some(actual) => compare(&path, expected, actual, may_differ, found),
                    None => found.push(format!("{path} is missing, expected {expected}")),
                }
            }
        }
        (Value::Array(expected), Value::Array(actual)) if expected.len() == actual.len() => {
            for (index, (expected, actual)) in expected.iter().zip(actual).enumerate() {
                compare(
                    &format!("{path}/{index}"),
                    expected,
                    actual,
                    may_differ,
                    found,
                );
            }
        }
        _ if expected == actual => {}
        _ => found.push(format!("{path}: expected {expected}, got {actual}")),
    }
}
