//! Runs commands against a node, and reads its audit log.

use interlock_wire::v1;

use crate::support::node::{Node, program};

/// The options that a look-up or check needs.
pub(crate) const CONSENT: &str = "--purpose test --consent K-1";

/// Runs a command, with a token unless that is empty. Returns its output or its error message.
pub(crate) fn cli(node: &Node, token: &str, line: &str) -> Result<String, String> {
    let mut command = program();
    command
        .args(line.split_whitespace())
        .current_dir(&node.home)
        .env("INTERLOCK_NODE", node.api());
    command.envs((!token.is_empty()).then_some(("INTERLOCK_TOKEN", token)));
    let output = command.output().expect("the program starts");
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if output.status.success() {
        Ok(text(&output.stdout))
    } else {
        Err(text(&output.stderr))
    }
}

/// The JSON output of a command that must succeed.
#[track_caller]
pub(crate) fn json(node: &Node, line: &str) -> serde_json::Value {
    serde_json::from_str(&cli(node, "", &format!("-o json {line}")).expect(line)).expect(line)
}

pub(crate) async fn audit_log(node: &Node) -> Vec<v1::AuditEntry> {
    let log = node
        .review()
        .await
        .list_audit(v1::ListAuditRequest::default())
        .await;
    log.expect("the node answers").into_inner().entries
}
