//! Sensitive actions reach the audit log whether or not the request names a person.

use interlock_wire::v1::{self, Severity};

use crate::api::tokens::{create, guarded};
use crate::support::calls::{flag, tag};
use crate::support::node::{Node, program};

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

#[tokio::test]
async fn actions_without_a_person_are_audited_under_the_account() {
    let (consortium, _) = guarded().await;
    let acme = &consortium.nodes[0];
    let token = create(acme, "desk", &["--role", "flag,govern,operate"]);
    let (id, _) = acme.raise(flag(tag(1), Severity::High)).await;
    acme.raise(flag(tag(2), Severity::High)).await;
    let withdraw = format!("flag withdraw {id} --cause ERROR --idempotency-key once");
    for (token, line) in [
        (&*token, &*withdraw),
        (&token, &withdraw),
        ("", "flag recall --reason OVERDUE --cause SYSTEM_FAULT"),
        (&token, &format!("erase {id} --ground RETENTION")),
        (&token, "backup --out copy"),
        ("", "token revoke desk"),
        ("", "audit --verify"),
    ] {
        cli(acme, token, line).expect(line);
    }
    let uid = nix::unistd::geteuid();
    let user = nix::unistd::User::from_uid(uid).expect("users can be looked up");
    let user = &*user.map_or(format!("uid {uid}"), |user| user.name);
    let log = audit_log(acme).await;
    assert_eq!(
        log.iter()
            .map(|entry| (&*entry.act, &*entry.by))
            .collect::<Vec<_>>(),
        [
            ("TOKEN_CREATED", user),
            ("WITHDRAW", "desk"),
            ("RECALL", user),
            ("ERASE", "desk"),
            ("BACKUP", "desk"),
            ("TOKEN_REVOKED", user)
        ]
    );
}
