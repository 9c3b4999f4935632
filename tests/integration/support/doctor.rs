//! Runs `interlock node doctor`, and reads its findings.

use std::process::Output;

use serde_json::Value;

use crate::support::node::{Node, program};

/// A user that owns nothing here.
pub(crate) const NOBODY: u32 = 65_534;

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("text")
}

pub(crate) fn config(node: &Node) -> String {
    node.path("node.toml").display().to_string()
}

/// The exit code and the JSON lines of `doctor`, including its notes.
pub(crate) fn doctor_output(node: &Node) -> (Option<i32>, String) {
    let output = program()
        .args(["node", "doctor", "--config", &config(node), "-o", "json"])
        .output();
    let output = output.expect("the program starts");
    (output.status.code(), text(&output.stdout))
}

/// What the doctor says is wrong or worth a look, and its exit code.
pub(crate) fn doctor(node: &Node) -> (Option<i32>, Vec<Value>) {
    let (code, lines) = doctor_output(node);
    let findings = lines
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    // Disks and limits are those of the machine that runs the tests.
    let of_the_node = |finding: &Value| {
        let check = finding["check"].as_str().unwrap_or_default();
        let is_bad = ["WRONG", "WARNING"].contains(&finding["state"].as_str().unwrap_or_default());
        // Most tests have a few lone nodes without a counter. `protection.rs` tests those warnings.
        let is_expected = ["STACKING", "LONE_NODE", "ACTIVITY"].contains(&check);
        is_bad && !is_expected && !check.starts_with("DISK") && check != "OPEN_FILES"
    };
    (code, findings.filter(of_the_node).collect())
}

/// The finding of this name, which is there once.
pub(crate) fn found<'a>(findings: &'a [Value], check: &str) -> &'a Value {
    let all: Vec<_> = findings
        .iter()
        .filter(|finding| finding["check"] == check)
        .collect();
    assert_eq!(all.len(), 1, "{check}: {findings:?}");
    all[0]
}

pub(crate) fn check(node: &Node) -> Output {
    let command = program()
        .args(["node", "run", "--check", "--config", &config(node)])
        .output();
    command.expect("the program starts")
}
