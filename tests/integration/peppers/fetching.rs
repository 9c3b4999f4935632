//! `interlock key fetch-pepper`, and nodes that lack the pepper that a version names.

use interlock_wire::v1::{DegradedReason, Measure};
use serde_json::json;

use super::{applies, comes, draft, look_up};
use crate::consortium::{Consortium, run};
use crate::custody::{hand_over, signer};
use crate::doctoring::{doctor, found};
use crate::governed::{CommandOutput, all_at, outcome, say, word};
use crate::hostile::reason;
use crate::node::{Node, program};

pub(super) fn fetch(node: &Node, options: &[&str]) -> CommandOutput {
    say(&[&["key", "fetch-pepper", "--config", word(&node.path("node.toml"))], options].concat())
}

/// Generates a pepper in a node's directory, and returns its path.
fn generate(node: &Node, name: &str) -> String {
    let file = word(&node.path(name)).to_owned();
    run(&["keygen", "--pepper", &file]);
    file
}

async fn install(node: &mut Node) {
    let fetched = fetch(node, &[]);
    assert_eq!(fetched.code, Some(0), "{fetched:?}");
    node.restart().await;
    let status = node.status().await;
    assert_eq!((status.missing_pepper, status.missing_old_peppers.len()), (0, 0));
}

#[tokio::test]
async fn a_node_restarts_without_a_pending_pepper_and_fetches_it_from_whoever_has_it() {
    let members = ["acme", "bolt", "cato"];
    let mut consortium = Consortium::start_governed(&members, 3).await;
    let file = generate(&consortium.nodes[2], "pepper.2");
    consortium.amend(&consortium.nodes[2], &["--pepper", &file], &members);
    let [acme, bolt, cato] = &mut consortium.nodes[..] else { unreachable!("three nodes") };
    all_at(&[acme, bolt], 2).await;
    bolt.restart().await;
    look_up(bolt, 7).await.expect("the first pepper is still in force");
    assert!(run(&["status", "--node", &bolt.api()]).contains("key fetch-pepper"));
    assert!(found(&doctor(bolt).1, "PEPPER").to_string().contains("key fetch-pepper"));
    assert!(bolt.log().contains("key fetch-pepper"));
    let (api, out) = (bolt.api(), bolt.path("removal.toml"));
    let removal =
        say(&["charter", "propose", "--remove", "acme", "--node", &api, "--out", word(&out)]);
    assert!(removal.stderr.contains("acme may already have fetched"), "{removal:?}");
    let early = fetch(bolt, &[]);
    assert_eq!((early.code, &early.json["missing"]), (Some(1), &json!([2])), "{early:?}");

    // `join` waits for the newest pepper, and passes over bolt, which lacks it.
    std::fs::remove_file(acme.path("pepper.key")).expect("the file exists");
    let join = || say(&["join", "--dir", word(&acme.path(""))]);
    assert!(join().stderr.contains("has the newest pepper yet"));
    install(cato).await;
    let joined = join();
    assert!(acme.path("pepper.2").exists(), "{joined:?}");

    let config = bolt.path("node.toml");
    let words = ["key", "fetch-pepper", "--config", word(&config)];
    let overridden = outcome(program().args(words).env("INTERLOCK__PEPPER", "pepper.key"));
    assert!(overridden.stderr.contains("use --out"), "{overridden:?}");
    let out = tempfile::tempdir().expect("a temporary directory");
    assert_eq!(fetch(bolt, &["--out", word(out.path())]).json["configured"], false);
    assert!(out.path().join("pepper.2").exists());
    install(bolt).await;
    assert_eq!(fetch(bolt, &[]).json["added"], json!({}));
}

#[tokio::test]
async fn a_node_with_another_pepper_for_the_epoch_refuses_identifiers_until_it_has_fetched() {
    let members = ["acme", "bolt"];
    let consortium = Consortium::found_governed(&members, |_| String::new());
    for node in &consortium.nodes {
        generate(node, "pepper.2");
        node.edit("node.toml", "\"pepper.key\"", "{ 1 = 'pepper.key', 2 = 'pepper.2' }");
    }
    let mut command = signer(&consortium, &consortium.nodes[1]);
    command.insert(0, env!("CARGO_BIN_EXE_interlock").to_owned());
    command.push("--stdio".to_owned());
    hand_over(&consortium.nodes[1], &format!("command = {command:?}"));
    let mut consortium = consortium.run(2).await;
    let file = consortium.nodes[0].path("pepper.2");
    let words = ["--pepper", word(&file), "--effective-from", "+0s"];
    comes(consortium.amend(&consortium.nodes[0], &words, &members)).await;
    let [acme, bolt] = &mut consortium.nodes[..] else { unreachable!("two nodes") };
    all_at(&[bolt], 2).await;
    acme.raise(draft(7)).await;
    let refused = look_up(bolt, 7).await.expect_err("its tags would match no flag");
    assert_eq!(reason(&refused), "NO_PEPPER");
    assert!(refused.message().contains("key fetch-pepper"), "{refused:?}");
    let readiness = bolt.status().await.readiness.expect("the node reports it");
    assert!(readiness.reasons().any(|it| it == DegradedReason::MissingPepper), "{readiness:?}");

    assert!(fetch(bolt, &[]).stderr.contains("stop the node first"));
    bolt.terminate().await;
    let fetched = fetch(bolt, &[]);
    assert!(fetched.json["added"]["2"].to_string().contains("pepper.2."), "{fetched:?}");
    assert!(fetched.stderr.contains("had a wrong pepper"), "{fetched:?}");
    bolt.start();
    bolt.answers().await;
    applies(bolt, 7, Measure::Review).await;
}

#[tokio::test]
async fn a_pending_pepper_cannot_be_cancelled_but_a_superseded_one_is_never_needed() {
    let mut consortium = Consortium::start_governed(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    acme.raise(draft(7)).await;
    consortium.amend(acme, &["--rules", "4", "--pepper", &generate(acme, "lost")], &["acme"]);
    let (api, out) = (acme.api(), consortium.path("draft.toml"));
    let supersede = ["charter", "propose", "--supersede", "--node", &api, "--out", word(&out)];
    let refused = say(&[&supersede[..], &["--pepper", word(&acme.path("pepper.key"))]].concat());
    assert!(refused.code == Some(3) && refused.stderr.contains("be cancelled"), "{refused:?}");
    assert!(say(&supersede).stderr.contains("epoch 2 still takes effect"));

    let file = generate(acme, "pepper.3");
    let words = ["--supersede", "--pepper", &file, "--effective-from", "+0s"];
    comes(consortium.amend(acme, &words, &["acme"])).await;
    install(&mut consortium.nodes[0]).await;
    applies(&consortium.nodes[0], 7, Measure::Review).await;
}
