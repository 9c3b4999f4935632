//! `interlock key rotate`.

use std::path::Path;

use interlock_wire::v1::{ListFlagsRequest, Measure, Severity};
use serde_json::Value;

use super::SIGNERS;
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::governed::{CommandOutput, said, say, word};
use crate::support::node::Node;
use crate::support::signer::{hand_over, signer};

fn rotate(node: &Node, options: &[&str]) -> CommandOutput {
    say(&[
        &["key", "rotate", "--config", word(&node.path("node.toml"))],
        options,
    ]
    .concat())
}

async fn reach(node: &Node, step: &str) -> Value {
    eventually(step, async || match rotate(node, &[]) {
        output if output.json["step"] == step => Ok(output.json),
        output => Err(format!("{output:?}")),
    })
    .await
}

fn apply(consortium: &Consortium, step: &Value) {
    let draft = Path::new(step["file"].as_str().expect("the step has a draft"));
    let applied = consortium.apply(
        &consortium.nodes[0],
        draft,
        &SIGNERS[..consortium.nodes.len()],
    );
    assert_eq!(applied.code, Some(0), "{applied:?}");
}

#[tokio::test]
async fn writes_during_a_rotation_count() {
    let consortium = Consortium::found_governed(&SIGNERS, |_| ",quota=50/1h".to_owned());
    let mut consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let (first, _) = acme.raise(flag(tag(1), Severity::High)).await;
    let add = reach(acme, "ADD_FEED").await;
    acme.raise(flag(tag(2), Severity::High)).await;
    assert_eq!(
        rotate(acme, &[]).json,
        add,
        "signatures of the draft stay valid"
    );

    // bolt would reject the new key, and could not fetch the version that names it.
    consortium.nodes[1].terminate().await;
    apply(&consortium, &add);
    assert_eq!(rotate(&consortium.nodes[0], &[]).json["step"], "WAIT");
    consortium.nodes[1].start();

    let acme = &mut consortium.nodes[0];
    reach(acme, "RESTART").await;
    assert_eq!(rotate(acme, &[]).json["step"], "RESTART");
    acme.raise(flag(tag(3), Severity::High)).await;
    acme.restart().await;
    let retire = reach(acme, "RETIRE_FEED").await;
    acme.withdraw(first).await;
    apply(&consortium, &retire);

    let acme = &mut consortium.nodes[0];
    reach(acme, "DONE").await;
    std::fs::remove_file(acme.path("feed.key")).expect("the operation succeeds");
    acme.restart().await;
    let status = acme.status().await;
    assert_eq!(
        (status.feed, status.loss, status.quota.is_some()),
        (2, None, true)
    );
    let listed = acme
        .platform()
        .await
        .list_flags(ListFlagsRequest {
            all_feeds: true,
            ..Default::default()
        })
        .await;
    assert_eq!(
        listed
            .expect("the operation succeeds")
            .into_inner()
            .flags
            .len(),
        3
    );
    for node in &consortium.nodes {
        for (number, measure) in [
            (1, Measure::None),
            (2, Measure::Review),
            (3, Measure::Review),
        ] {
            decides(node, number, measure).await;
        }
    }
}

#[tokio::test]
async fn the_new_key_has_the_passphrase_of_the_old_one() {
    let consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let acme = &consortium.nodes[0];
    let [plain, sealed, secret] = ["feed.key", "sealed.key", "secret"].map(|it| acme.path(it));
    std::fs::write(&secret, "a passphrase for this test").expect("the operation succeeds");
    acme.set_mode("secret", 0o600);
    said(&[
        "key",
        "encrypt",
        word(&plain),
        "--out",
        word(&sealed),
        "--new-passphrase-file",
        word(&secret),
    ]);
    acme.edit(
        "node.toml",
        "\"feed.key\"",
        "'sealed.key'\npassphrase.file = 'secret'",
    );
    let mut consortium = consortium.run(1).await;
    apply(&consortium, &reach(&consortium.nodes[0], "ADD_FEED").await);
    let acme = &mut consortium.nodes[0];
    assert_eq!(
        said(&["key", "show", word(&acme.path("feed.2.key"))])["encrypted"],
        true
    );
    reach(acme, "RESTART").await;
    acme.restart().await;
    assert_eq!(acme.status().await.feed, 2);
}

#[tokio::test]
async fn a_key_in_an_external_signer_is_rotated() {
    let consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let mut command = signer(&consortium, &consortium.nodes[0]);
    command.insert(0, env!("CARGO_BIN_EXE_interlock").to_owned());
    command.push("--stdio".to_owned());
    hand_over(&consortium.nodes[0], &format!("command = {command:?}"));
    let mut consortium = consortium.run(1).await;
    let (acme, (fresh, key)) = (&consortium.nodes[0], consortium.enrol("acme"));
    let (raised, _) = acme.raise(flag(tag(1), Severity::High)).await;
    assert!(rotate(acme, &[]).stderr.contains("--public-key"));
    apply(&consortium, &rotate(acme, &["--public-key", &key]).json);
    assert_eq!(
        rotate(acme, &["--public-key", &consortium.enrol("acme").1]).code,
        Some(3)
    );

    let acme = &mut consortium.nodes[0];
    reach(acme, "CONFIGURE").await;
    acme.edit(
        "node.toml",
        word(&acme.path("held.key")),
        word(&fresh.path("feed.key")),
    );
    acme.edit("node.toml", "acme/1", "acme/2");
    acme.edit("node.toml", "member =", "feed = 2\nmember =");
    acme.restart().await;
    acme.withdraw(raised).await;
    let acme = &consortium.nodes[0];
    apply(&consortium, &reach(acme, "RETIRE_FEED").await);
    reach(acme, "DONE").await;
    decides(acme, 1, Measure::None).await;
}
