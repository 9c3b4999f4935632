//! Encrypts a node's key, or hands it to a signer.

use crate::support::consortium::{Consortium, run};
use crate::support::node::{Node, program};
use crate::support::process::Process;

pub(crate) fn write_secret(node: &Node, name: &str, text: &str) {
    interlock_test_support::program::write_secret(&node.path(name), text);
}

/// Puts a node's key under a passphrase.
pub(crate) fn encrypt(node: &Node, passphrase: &str) {
    write_secret(node, "passphrase", passphrase);
    let path = |name: &str| node.path(name).display().to_string();
    let (key, new, file) = (path("feed.key"), path("new.key"), path("passphrase"));
    let shown = run(&[
        "key",
        "encrypt",
        &key,
        "--out",
        &new,
        "--new-passphrase-file",
        &file,
    ]);
    assert!(
        shown.contains("a passphrase (Argon2id, 65536 KiB, 3 passes, 4 lanes)"),
        "{shown}"
    );
    std::fs::rename(&new, &key).expect("both are ours");
    let text = std::fs::read_to_string(&key).expect("it is there");
    assert!(
        text.starts_with("interlock key, encrypted, version 1\n"),
        "{text}"
    );
}

/// The words that start a signer for a node's key.
pub(crate) fn signer(consortium: &Consortium, node: &Node) -> Vec<String> {
    let path = |name: &str| node.path(name).display().to_string();
    let (feed, id) = (format!("{}/1", node.name), consortium.id().to_string());
    [
        "key",
        "signer",
        "--key",
        &path("held.key"),
        "--feed",
        &feed,
        "--consortium",
        &id,
    ]
    .map(str::to_owned)
    .to_vec()
}

/// Takes the key away from a node; its configuration names a signer instead.
pub(crate) fn hand_over(node: &Node, way: &str) {
    std::fs::rename(node.path("feed.key"), node.path("held.key")).expect("both are ours");
    node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
    node.edit("node.toml", "[api]", &format!("[signer]\n{way}\n[api]"));
}

pub(crate) async fn start_signer(consortium: &Consortium, node: &Node) -> Process {
    let socket = node.path("signer.sock");
    let mut command = program();
    command
        .args(signer(consortium, node))
        .arg("--socket")
        .arg(&socket);
    let started = Process::spawn(&mut command, node.path("signer.log"));
    let connect = || std::os::unix::net::UnixStream::connect(&socket).ok();
    started.wait_for("the signer listens", connect).await;
    started
}
