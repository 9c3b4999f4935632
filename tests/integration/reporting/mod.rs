//! `interlock export` and `interlock report`.

mod exports;
mod exposure;
mod month;
mod person;
mod progress;
mod results;
mod stale_loans;

use interlock_test_support::program::without_activity_rules;
use serde_json::Value;

use crate::support::commands::{cli, json};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

const POLICY: &str = include_str!("../../../node-config/policy.toml");
const ANN: &str = "--id-number 11010519491231002X";
const BOB: &str = "--id-number 999999199001010016";

/// A consortium that shares only flags, in China's time zone.
fn found(members: &[&str]) -> Consortium {
    found_with(members, &without_activity_rules(POLICY))
}

fn found_with(members: &[&str], policy: &str) -> Consortium {
    let config = "seen_every = \"36500d\"\ntime_zone = \"Asia/Shanghai\"\n";
    Consortium::found_fully(members, policy, config, |_, _| String::new())
}

#[track_caller]
fn text(node: &Node, line: &str) -> String {
    cli(node, "", line).expect(line)
}

/// Raises an OVERDUE flag, and returns its id.
#[track_caller]
fn flag(node: &Node, who: &str, severity: &str, case: &str) -> String {
    let line = format!(
        "flag raise {who} --reason OVERDUE --severity {severity} --case-ref={case} \
         --confidence 100 --applied-measure LOCK --notice-ref N-1"
    );
    json(node, &line)["statements"][0]
        .as_str()
        .expect("an id")
        .to_owned()
}

#[track_caller]
fn register(node: &Node, rows: &str) {
    let table = format!("reference,id_number,phone\n{rows}");
    std::fs::write(node.path("customers.csv"), table).expect("the directory is ours");
    text(node, "customers import customers.csv");
}

/// The given fields of each item of a list.
fn fields(list: &Value, names: &[&str]) -> Value {
    let items = list.as_array().expect("a list").iter();
    items
        .map(|item| {
            names
                .iter()
                .map(|name| item[name].clone())
                .collect::<Value>()
        })
        .collect()
}
