//! Compatibility with each released program: today's program opens its data, and members that run either
//! version decide alike.
//!
//! `tests/released/README.md` says what the data holds and how the expected answers were written.

mod added_fields;
mod charter_conflicts;
mod chartered;
mod cluster_data;
mod continuing;
mod counter;
mod counter_data;
mod data;
mod drawdowns;
mod erasures;
mod extending;
mod fixture;
mod large_proofs;
mod loan_history;
mod mailbox;
mod mixed_consortium;
mod mixed_versions;
mod pending_changes;
pub(crate) mod releases;
mod renewals;
mod standing;
mod switching;
mod upgrading_a_cluster;
mod upgrading_under_load;
mod versioned_node;
mod voting;

use serde_json::Value;

/// Where `actual` lacks or changes something of `expected`. New keys are no difference, nor is what
/// `may_differ` names, given its path.
fn differences(expected: &Value, actual: &Value, may_differ: &dyn Fn(&str) -> bool) -> Vec<String> {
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
