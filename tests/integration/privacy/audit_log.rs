//! Sensitive actions reach the audit log whether or not the request names a person.

use interlock_wire::v1::Severity;

use crate::support::calls::{flag, tag};
use crate::support::commands::{audit_log, cli};
use crate::support::tokens::{create, guarded};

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
        (&token, &format!("flag erase {id} --ground RETENTION")),
        (&token, "store backup --out copy"),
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
            .filter(|entry| entry.act != "APPROVAL_BYPASSED")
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
