//! A consortium that was founded under rules 1 or 2 switches to the newest rules, and loses nothing.

use interlock_record::{Span, Time};
use interlock_rules::charter::NEWEST_CHARTER_RULES;
use serde_json::Value;

use super::continuing::answer;
use super::differences;
use super::fixture::{MEMBERS, Released, amend, own_addresses, wrong_clock};
use super::releases::{RELEASE_6E89E7C, RELEASE_C1959F6, Release};
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::node::{Node, program};
use crate::support::stepped_clock::step;

#[tokio::test(flavor = "multi_thread")]
async fn from_rules_1() {
    switch(&RELEASE_6E89E7C, 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn from_rules_2() {
    switch(&RELEASE_C1959F6, 2).await;
}

/// What a node has stored, and what it has decided about a flagged borrower.
fn stored(release: &Release, node: &Node) -> Value {
    let lookup = format!("lookup --id-number {}", release.id_number);
    let decision = &answer(node, "", &lookup)["decisions"][0];
    Value::Array(vec![
        decision["subject"].clone(),
        decision["consortium"]["effective"].clone(),
        answer(node, "", "flag list --limit 1000"),
        answer(node, "", "dispute list"),
    ])
}

async fn switch(release: &Release, founding_rules: u32) {
    let released = Released::unpack(release);
    let mut nodes = MEMBERS.map(|member| released.node(member));
    nodes.iter_mut().for_each(VersionedNode::start);
    for node in &nodes {
        node.node.answers().await;
        assert_eq!(node.run(&["charter", "show"])["rules"], founding_rules);
    }

    // The commands refuse a time that has passed, so they get the nodes' time.
    let now: Time = release.now.parse().expect("a time");
    let clock = wrong_clock(&released.path(""), now);
    let command = || {
        let mut command = program();
        clock.set_for(&mut command);
        command
    };
    let change = async |options: String, minutes: u32| {
        let from = now.plus(Span::from_secs(60 * minutes));
        let options = format!("{options} --effective-from {from}");
        amend(&released, &nodes, &options, command);
        for node in &nodes {
            node.connected().await;
        }
        for node in &nodes {
            let later = from.plus(Span::from_secs(1)).to_string();
            step(&node.node, &later).await.expect("the clock moves");
        }
    };
    change(own_addresses(&nodes), 10).await;
    let before = nodes.each_ref().map(|it| stored(release, &it.node));
    change(format!("--rules {NEWEST_CHARTER_RULES}"), 11).await;

    for (node, before) in nodes.iter().zip(&before) {
        let rules = &node.run(&["charter", "show"])["rules"];
        assert_eq!(*rules, NEWEST_CHARTER_RULES);
        let after = stored(release, &node.node);
        let found = differences(before, &after, &|path| {
            path.ends_with("/as_of") || path.ends_with("/left_seconds")
        });
        assert!(found.is_empty(), "at {}: {found:?}", node.node.name);
    }

    let borrower = "--id-number 932682198501010017";
    let raise =
        "flag raise --reason OVERDUE --severity CRITICAL --confidence 100 --applied-measure LOCK";
    for node in &nodes[1..] {
        answer(&node.node, "", &format!("{raise} {borrower}"));
    }
    for node in &nodes {
        eventually("flags under the new rules lock a borrower", async || {
            let found = answer(&node.node, "", &format!("lookup {borrower}"));
            (found["decisions"][0]["consortium"]["announced"] == "LOCK")
                .then_some(())
                .ok_or_else(|| found.to_string())
        })
        .await;
        // It exits with code 1 if it finds a difference.
        answer(&node.node, "", "audit recompute");
    }
}
