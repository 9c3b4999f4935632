//! Commands that speak to a node.

use std::process::Stdio;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::Child;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::program::fake::{FakeNode, Shared};
use crate::program::{ProgramExit, command, run};

/// Runs the program while the fake node serves.
pub(crate) async fn ask(node: &FakeNode, words: &[&str]) -> ProgramExit {
    let mut words: Vec<String> = words.iter().map(ToString::to_string).collect();
    words.extend(["--node".to_owned(), node.url()]);
    let run = move || run(&words.iter().map(String::as_str).collect::<Vec<_>>());
    spawn_blocking(run).await.expect("it ran")
}

pub(crate) const RAISE: [&str; 12] = [
    "flag",
    "raise",
    "--device",
    "d1",
    "--reason",
    "overdue",
    "--severity",
    "HIGH",
    "--confidence",
    "90",
    "--applied-measure",
    "LOCK",
];

#[test]
fn a_node_that_is_not_there_is_told_in_one_line() {
    run(&["node", "status", "--node", "http://127.0.0.1:1"])
        .failed(4, "no node at http://127.0.0.1:1");
    run(&["node", "peers", "--node", "unix:/nowhere.sock"])
        .failed(4, "no node at unix:/nowhere.sock");
    run(&["node", "peers", "--node", "127.0.0.1:1"]).failed(2, "expected http://HOST:PORT");
}

/// A node records the time of the last backup only if its call succeeded.
#[tokio::test]
async fn a_backup_does_not_cancel_its_call_after_the_last_message() {
    let (shared, dir) = (Shared::default(), tempfile::tempdir().expect("a directory"));
    let acme = FakeNode::start(&shared, "acme").await;
    ask(
        &acme,
        &[
            "store",
            "backup",
            "--out",
            &dir.path().join("copy").display().to_string(),
        ],
    )
    .await
    .ended(0);
    assert_eq!(shared.memory().backups, 1);
}

#[tokio::test]
async fn a_lock_of_two_flags_is_seen_by_a_script() {
    let shared = Shared::default();
    let (acme, bolt) = (
        FakeNode::start(&shared, "acme").await,
        FakeNode::start(&shared, "bolt").await,
    );
    let raised = ask(&acme, &RAISE).await;
    assert_eq!(
        raised.ended(0).lines().next().map(str::len),
        Some(64),
        "{raised:?}"
    );
    let lookup = [
        "lookup",
        "--device",
        "d1",
        "--device",
        "d2",
        "--at-least",
        "FREEZE",
        "-o",
        "json",
    ];
    ask(&acme, &lookup).await.ended(0);
    ask(&bolt, &RAISE).await.ended(0);
    let found = ask(&acme, &lookup).await;
    let json: serde_json::Value = serde_json::from_str(found.ended(1)).expect("one document");
    assert_eq!(json["decisions"][0]["apply"], "LOCK");
    assert_eq!(json["decisions"][1]["consortium"]["announced"], "NONE");
    let explained = ask(&acme, &["explain", "--device", "d1"]).await;
    assert!(
        explained.ended(0).contains("LOCK announced, LOCK in force"),
        "{explained:?}"
    );
    ask(&acme, &["node", "status"]).await.ended(0);
    ask(&acme, &["node", "peers"]).await.ended(0);
    ask(&acme, &["flag", "list"]).await.ended(0);
}

#[tokio::test]
async fn a_refusal_names_the_fields() {
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let refused = ask(&node, &[&RAISE[..], &["--rule-version", "wrong"]].concat()).await;
    refused.failed(
        5,
        "refused: the request is wrong; flags[0].rule_version: expected another [BAD_FIELD]",
    );
    ask(&node, &["watch", "--cursor", "x"])
        .await
        .failed(5, "the cursor belongs to another store");
    let absent = "ab".repeat(32);
    ask(&node, &["flag", "withdraw", &absent, "--cause", "ERROR"])
        .await
        .failed(5, "no such flag");
}

#[tokio::test]
async fn a_write_that_is_tried_again_is_one_write() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    shared.memory().unavailable = 2;
    ask(&node, &RAISE).await.ended(0);
    assert_eq!(shared.memory().publishes, 1);
    let with_key = [&RAISE[..], &["--idempotency-key", "k"]].concat();
    ask(&node, &with_key).await.ended(0);
    let again = ask(&node, &with_key).await;
    assert!(
        again.ended(0).contains("written by an earlier call"),
        "{again:?}"
    );
    assert_eq!(shared.memory().publishes, 2);
    shared.memory().unavailable = 100;
    ask(&node, &with_key)
        .await
        .failed(4, "try again with --idempotency-key k");
}

#[tokio::test]
async fn a_busy_node_gets_the_write_again_when_it_says() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    shared.memory().busy = 3;
    ask(&node, &RAISE).await.ended(0);
    {
        let mut memory = shared.memory();
        assert_eq!((memory.busy, memory.publishes), (0, 1));
        memory.busy = 100;
    }
    ask(&node, &RAISE)
        .await
        .failed(5, "refused: later [OVERLOADED]");
}

/// Follows a node that goes away and comes back; the numbers of the four events that were told.
async fn followed(words: &[&str]) -> (Vec<u64>, Child) {
    let shared = Shared::default();
    let (acme, bolt) = (
        FakeNode::start(&shared, "acme").await,
        FakeNode::start(&shared, "bolt").await,
    );
    let url = acme.url();
    let mut watch =
        tokio::process::Command::from(command(&[words, &["-o", "json", "--node", &url]].concat()))
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .expect("the program starts");
    let mut lines = BufReader::new(watch.stdout.take().expect("it is piped")).lines();
    let begun = async {
        while shared.memory().watches == 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    timeout(Duration::from_secs(60), begun)
        .await
        .expect("it follows");

    let lock = async |device| {
        let raise: Vec<&str> = RAISE
            .iter()
            .map(|word| if *word == "d1" { device } else { *word })
            .collect();
        ask(&bolt, &raise).await.ended(0);
        let other = FakeNode::start(&shared, "cord").await;
        ask(&other, &raise).await.ended(0);
    };
    lock("d1").await;
    let mut numbers = Vec::new();
    while numbers.len() < 2 {
        numbers.extend(event_number(
            &lines.next_line().await.expect("text").expect("more"),
        ));
    }
    let address = acme.address;
    acme.stop().await;
    lock("d2").await;
    interlock_test_support::ports::closed(&address.to_string()).await;
    let _acme = FakeNode::start_at(&shared, "acme", address).await;
    while numbers.len() < 4 {
        numbers.extend(event_number(
            &lines.next_line().await.expect("text").expect("more"),
        ));
    }
    (numbers, watch)
}

#[tokio::test]
async fn what_follows_a_node_goes_on_after_its_cursor_when_the_node_is_back() {
    let (numbers, mut watch) = followed(&["watch", "--tail", "--limit", "4"]).await;
    assert_eq!(numbers, [1, 2, 3, 4]);
    assert!(watch.wait().await.expect("it ends").success());
    assert_eq!(
        followed(&["node", "journal", "--follow"]).await.0,
        [1, 2, 3, 4]
    );
}

fn event_number(line: &str) -> Option<u64> {
    let json: serde_json::Value = serde_json::from_str(line).expect("a line of JSON");
    // What a watch says between events has no number.
    json["number"].as_u64()
}
