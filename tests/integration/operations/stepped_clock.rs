//! A clock that stands still until it is stepped: for plays and tests, and for nothing else.

use interlock_wire::{time, v1};
use tonic::Code;

use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::stepped_clock::step;

const START: &str = "2026-03-01T00:00:00Z";

#[tokio::test]
async fn time_stands_until_it_is_stepped_and_never_goes_back() {
    // It says nothing of itself that would stand between the flags.
    let consortium = Consortium::found(&["a", "b"]).configure("seen_every = \"36500d\"\n");
    let node = &consortium.nodes[0];
    node.edit(
        "node.toml",
        "[api]",
        &format!("[clock]\nstands_at = \"{START}\"\n[api]"),
    );
    let consortium = consortium.run(1).await;
    let node = &consortium.nodes[0];
    let status = node.status().await;
    assert!(status.stepped_clock, "it says so");
    assert_eq!(
        time(&status.started_at.expect("it is told")),
        Ok(START.parse().expect("a time"))
    );
    let flag = |borrower| raising(flag(tag(borrower), v1::Severity::High));
    let mut platform = node.platform().await;
    let mut raise = async |borrower| {
        let published = platform
            .raise_flags(flag(borrower))
            .await
            .expect("it is taken");
        let at = time(&published.into_inner().time.expect("it is told")).expect("a time");
        at.to_string()
    };
    assert_eq!(raise(1).await, START);
    step(node, "2026-03-02T00:00:00Z")
        .await
        .expect("it goes on");
    assert_eq!(raise(2).await, "2026-03-02T00:00:00Z");
    // What fell due on the way has happened, each at its own instant: the flag's measure came into force.
    let mut operator = node.operator().await;
    let told = operator
        .watch_journal(v1::WatchJournalRequest::default())
        .await;
    let mut entries = told.expect("it tells").into_inner();
    let effective = loop {
        let entry = entries
            .message()
            .await
            .expect("it goes on")
            .expect("it is there");
        if entry.kind == "DECISION_EFFECTIVE" {
            break entry;
        }
    };
    let at = time(&effective.recorded_at.expect("it is told"))
        .expect("a time")
        .to_string();
    assert_eq!(at, "2026-03-01T00:00:01.05Z");
    let back = step(node, START).await.expect_err("time does not go back");
    assert_eq!(back.code(), Code::InvalidArgument);
    assert!(
        back.message()
            .contains("expected a time from 2026-03-02T00:00:00Z on"),
        "{back}"
    );
}

#[tokio::test]
async fn a_node_that_is_meant_for_work_has_a_clock_of_its_own() {
    let consortium = Consortium::start(&["a", "b"], 1).await;
    let node = &consortium.nodes[0];
    assert!(!node.status().await.stepped_clock);
    let refused = step(node, "2099-01-01T00:00:00Z")
        .await
        .expect_err("nobody moves its time");
    assert_eq!(refused.code(), Code::Unimplemented);
    // Nor can a node be told to stand still that others reach from elsewhere.
    let apart = Consortium::found(&["a", "b"]).rewrite_charter(|text| {
        let (before, after) = text.split_once("address = \"127.").expect("a member");
        format!("{before}address = \"10.{after}")
    });
    let node = &apart.nodes[1];
    node.edit(
        "node.toml",
        "[api]",
        &format!("[clock]\nstands_at = \"{START}\"\n[api]"),
    );
    let ended = node.refused().await;
    assert_eq!(ended.code, Some(3), "{ended:?}");
    assert!(
        ended
            .stderr
            .contains("clock: expected all members on this machine"),
        "{ended:?}"
    );
}
