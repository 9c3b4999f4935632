//! A node that is not set up well does not start, says why in one line, and makes nothing.

use std::net::TcpListener;

use interlock_engine::ledger::rows::StoredRow;
use interlock_engine::ledger::{Column, Draft, LedgerError, MetaKey};
use interlock_store::{FORMAT, Store};
use interlock_wire::v1::Severity;

use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::node::{Node, ProgramExit};

/// Asserts that it failed with one line on stderr that has all of `expected`.
fn failed(what: &str, ended: &ProgramExit, expected: &[&str]) {
    assert!(
        ended.code.is_some_and(|code| code != 0),
        "{what}: {ended:?}"
    );
    assert_eq!(ended.stderr.lines().count(), 1, "{what}: {ended:?}");
    for expected in expected {
        assert!(
            ended.stderr.contains(expected),
            "{what}: expected {expected:?} in {ended:?}"
        );
    }
    assert!(!ended.stderr.contains("panicked"), "{what}: {ended:?}");
}

type Mutant = (
    &'static str,
    &'static [&'static str],
    fn(&Consortium, &Node),
);

/// What can be wrong, what the line says of it, and how it comes about.
const MISTAKES: &[Mutant] = &[
    (
        "the API for everybody",
        &["node.toml", "api.listen", "loopback", "0.0.0.0:7200"],
        |_, node| {
            node.edit(
                "node.toml",
                "socket = ",
                "listen = \"0.0.0.0:7200\"\nsocket = ",
            );
        },
    ),
    (
        "the API for the network",
        &["api.listen", "loopback"],
        |_, node| {
            node.edit(
                "node.toml",
                "socket = ",
                "listen = \"192.0.2.1:7200\"\nsocket = ",
            );
        },
    ),
    (
        "the API for everybody on IPv6",
        &["api.listen", "loopback"],
        |_, node| {
            node.edit(
                "node.toml",
                "socket = ",
                "listen = \"[::]:7200\"\nsocket = ",
            );
        },
    ),
    (
        "no country",
        &["node.toml", "`country`", "CN"],
        |_, node| {
            node.edit("node.toml", "country = \"CN\"\n", "");
        },
    ),
    ("no time zone", &["node.toml", "`time_zone`"], |_, node| {
        node.edit("node.toml", "time_zone = \"UTC\"\n", "");
    }),
    (
        "a safeguard that is turned off",
        &["node.toml", "loans.strict", "new_facts"],
        |_, node| node.set("loans.strict", false),
    ),
    (
        "a file in place of the API's socket",
        &["node.toml", "api.socket", "feed.pub", "found a file"],
        |_, node| node.edit("node.toml", "interlock.sock", "feed.pub"),
    ),
    (
        "a key that others may read",
        &["feed.key", "644", "chmod 600"],
        |_, node| {
            node.set_mode("feed.key", 0o644);
        },
    ),
    (
        "a pepper that the group may read",
        &["pepper.key", "640", "chmod 600"],
        |_, node| {
            node.set_mode("pepper.key", 0o640);
        },
    ),
    (
        "a pepper of somebody else",
        &["pepper.key", "epoch 1"],
        |consortium, node| {
            let other = consortium.path("other.key");
            run(&["key", "generate", "--pepper", &other.display().to_string()]);
            std::fs::copy(other, node.path("pepper.key")).expect("both are ours");
        },
    ),
    (
        "a key that is not in the charter",
        &["feed.key", "acme/1"],
        |consortium, node| {
            let other = consortium.path("other");
            run(&["key", "generate", "--out", &other.display().to_string()]);
            std::fs::copy(other.join("feed.key"), node.path("feed.key")).expect("both are ours");
        },
    ),
    (
        "a key that is none",
        &["feed.key", "64 hexadecimal digits"],
        |_, node| {
            std::fs::write(node.path("feed.key"), "no key\n").expect("it is ours");
        },
    ),
    (
        "neither a key nor a signer",
        &["node.toml", "feed_key or signer", "neither"],
        |_, node| {
            node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
        },
    ),
    (
        "a key and a signer",
        &["node.toml", "feed_key or signer", "both"],
        |_, node| {
            node.edit("node.toml", "[api]", "[signer]\nsocket = \"x\"\n[api]");
        },
    ),
    (
        "a signer that is reached in two ways",
        &["command or socket", "both"],
        |_, node| {
            node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
            node.edit(
                "node.toml",
                "[api]",
                "[signer]\nsocket = \"x\"\ncommand = [\"y\"]\n[api]",
            );
        },
    ),
    (
        "a signer that is reached in no way",
        &["command or socket", "neither"],
        |_, node| {
            node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
            node.edit("node.toml", "[api]", "[signer]\n[api]");
        },
    ),
    (
        "a signer that is no program",
        &["the signer /no/program"],
        |_, node| {
            node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
            node.edit(
                "node.toml",
                "[api]",
                "[signer]\ncommand = [\"/no/program\"]\n[api]",
            );
        },
    ),
    (
        "two passphrases",
        &["passphrase: expected file or env"],
        |_, node| {
            node.edit(
                "node.toml",
                "[api]",
                "[passphrase]\nfile = \"x\"\nenv = \"Y\"\n[api]",
            );
        },
    ),
    ("no key at all", &["feed.key", "No such file"], |_, node| {
        std::fs::remove_file(node.path("feed.key")).expect("it is ours");
    }),
    (
        "a member that is not in the charter",
        &["charter.toml", "nobody/1"],
        |_, node| {
            node.edit("node.toml", "member = \"acme\"", "member = \"nobody\"");
        },
    ),
    (
        "a feed that is not in the charter",
        &["charter.toml", "acme/2"],
        |_, node| {
            node.edit("node.toml", "feed_key", "feed = 2\nfeed_key");
        },
    ),
    (
        "an unknown key in the configuration",
        &["node.toml:5: ", "dta"],
        |_, node| {
            node.edit("node.toml", "data = ", "dta = 1\ndata = ");
        },
    ),
    (
        "a configuration that is no TOML",
        &["node.toml:2: "],
        |_, node| {
            node.edit("node.toml", "member = \"acme\"", "member = acme");
        },
    ),
    (
        "content keys among what they protect",
        &["content_keys", "outside of data"],
        |_, node| {
            node.edit(
                "node.toml",
                "data = ",
                "content_keys = \"data/keys\"\ndata = ",
            );
        },
    ),
    (
        "no charter",
        &["charter.toml", "No such file"],
        |_, node| {
            std::fs::remove_file(node.path("charter.toml")).expect("it is ours");
        },
    ),
    (
        "a charter with a wrong number",
        &["charter.toml:1: ", "format"],
        |_, node| {
            node.edit("charter.toml", "format = 1", "format = 2");
        },
    ),
    (
        "a charter with an unknown key",
        &["charter.toml:2: ", "nane"],
        |_, node| {
            node.edit("charter.toml", "name = ", "nane = 1\nname = ");
        },
    ),
    (
        "a charter whose notice is too short",
        &["charter.toml:", "notice_delay"],
        |_, node| {
            node.edit("charter.toml", "1050ms", "1049ms");
        },
    ),
];

#[tokio::test]
async fn mistakes_are_told_in_one_line_and_leave_nothing() {
    for (what, expected, mistake) in MISTAKES {
        let consortium = Consortium::found(&["acme", "bolt"]);
        let acme = &consortium.nodes[0];
        mistake(&consortium, acme);
        failed(what, &acme.refused().await, expected);
        assert!(!acme.path("data").exists(), "{what}: it made a store");
        assert!(
            !acme.path("interlock.sock").exists(),
            "{what}: it made a socket"
        );
        assert!(acme.path("feed.pub").exists(), "{what}: it removed a file");
    }
}

#[tokio::test]
async fn what_another_uses_is_not_taken() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let port = TcpListener::bind(&consortium.nodes[0].address).expect("it was free");
    let address = consortium.nodes[0].address.clone();
    failed(
        "a port in use",
        &consortium.nodes[0].refused().await,
        &[&address, "in use"],
    );
    drop(port);
    interlock_test_support::ports::closed(&address).await;
    consortium.nodes[0].forced = true;
    consortium.nodes[0].start();
    consortium.nodes[0].forced = false;
    consortium.nodes[0].answers().await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    let before = acme.status().await;

    let in_use = format!("process {} (interlock node run)", acme.process_id());
    failed(
        "a key in use",
        &acme.refused().await,
        &["feed.key", &in_use],
    );
    let bolt = &consortium.nodes[1];
    bolt.edit("node.toml", "\"data\"", "\"../acme/data\"");
    failed("a store in use", &bolt.refused().await, &["acme/data"]);
    bolt.edit("node.toml", "\"../acme/data\"", "\"data\"");
    bolt.edit(
        "node.toml",
        "\"interlock.sock\"",
        "\"../acme/interlock.sock\"",
    );
    failed(
        "a socket in use",
        &bolt.refused().await,
        &["interlock.sock", "in use"],
    );
    let after = acme.status().await;
    assert_eq!(
        (after.started_at, after.records),
        (before.started_at, before.records),
        "it runs on"
    );
}

/// The mark of a format that is not there yet.
struct Newer;

impl StoredRow for Newer {
    const COLUMN: Column = Column::Meta;

    fn encode(&self) -> Vec<u8> {
        (FORMAT + 1).to_be_bytes().to_vec()
    }

    fn decode(_: &[u8]) -> Result<Self, LedgerError> {
        Ok(Self)
    }
}

#[tokio::test]
async fn a_store_of_a_newer_program_is_refused_and_left_alone() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    let store = Store::open(&acme.path("data"), [7; 8]).expect("a new store");
    let mut draft = Draft::new(&store);
    draft.put(MetaKey::Format.bytes(), &Newer);
    let changes = draft.into_changes();
    store.commit(&changes).expect("it is ours");
    drop(store);
    for _ in 0..2 {
        let expected = ["data", &format!("format {}", FORMAT + 1), "use a newer one"];
        failed("a newer store", &acme.refused().await, &expected);
    }
}
