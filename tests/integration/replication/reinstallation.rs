//! Which members a node waits for before it signs, after a restart and after a reinstallation.

use interlock_wire::v1::{DegradedReason, DiagnosticCode, Severity};

use crate::eventually;
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{alike, said};
use crate::support::hostile::{Mask, feed, reason};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const MEMBERS: [&str; 3] = ["acme", "bolt", "cato"];

async fn restart(node: &mut Node) {
    node.kill();
    node.start();
    node.answers().await;
}

fn lose_disk(node: &mut Node) {
    node.kill();
    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    for file in ["last-signed", "last-signed.commit"] {
        std::fs::remove_file(node.path(file)).expect("the file exists");
    }
}

async fn waits_for(node: &Node, code: DiagnosticCode, members: &[&str]) {
    eventually("the node names the awaited members", async || {
        let status = node.status().await;
        let has_code = status
            .not_signing_diagnostic
            .is_some_and(|why| why.code() == code);
        (has_code && status.awaited_members == members)
            .then_some(())
            .ok_or(status.not_signing)
    })
    .await;
    let status = ["node", "status", "--node", &node.api()];
    assert_eq!(said(&status)["awaited_members"], serde_json::json!(members));
    let text = run(&status);
    assert!(
        text.contains(&format!("\nwaiting for  {}\n", members.join(", "))),
        "{text}"
    );
    let raised = node
        .platform()
        .await
        .raise_flags(raising(flag(tag(9), Severity::High)))
        .await;
    assert_eq!(
        reason(&raised.expect_err("the node is not signing")),
        "NOT_SIGNING"
    );
}

/// acme is reinstalled. bolt has its first record; only cato, which is down, has the second.
async fn reinstalled() -> Consortium {
    let mut consortium = Consortium::start(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &mut consortium.nodes[..] else {
        unreachable!("three members")
    };
    acme.raise(flag(tag(1), Severity::High)).await;
    alike(&[acme, bolt, cato]).await;
    bolt.kill();
    acme.raise(flag(tag(2), Severity::High)).await;
    alike(&[acme, cato]).await;
    cato.kill();
    lose_disk(acme);
    bolt.start();
    acme.start();
    acme.answers().await;
    waits_for(acme, DiagnosticCode::AwaitingAllMembers, &["cato"]).await;
    consortium
}

#[tokio::test]
async fn a_reinstalled_node_waits_for_the_only_member_with_its_last_record() {
    let mut consortium = reinstalled().await;
    let [acme, bolt, cato] = &mut consortium.nodes[..] else {
        unreachable!("three members")
    };
    restart(acme).await;
    waits_for(acme, DiagnosticCode::AwaitingAllMembers, &["cato"]).await;
    cato.start();
    cato.answers().await;
    acme.signs().await;
    let loss = acme
        .status()
        .await
        .loss
        .expect("the old store's local data is gone");
    assert!(loss.kinds.contains(&"CUSTOMERS".to_owned()), "{loss:?}");

    // From now on a quorum is enough.
    cato.kill();
    restart(acme).await;
    acme.signs().await;
    acme.raise(flag(tag(3), Severity::High)).await;
    cato.start();
    cato.answers().await;
    alike(&[acme, bolt, cato]).await;
    for node in &consortium.nodes {
        assert_eq!(node.status().await.equivocations, 0, "{}", node.name);
    }
}

fn snapshot_path(node: &Node) -> std::path::PathBuf {
    node.home.with_file_name(format!("snapshot-{}", node.name))
}

/// Copies all files of a stopped node, including `last-signed`, as a machine's snapshot does.
pub(crate) fn take_snapshot(node: &Node) {
    let mut copy = std::process::Command::new("cp");
    copy.arg("-a").arg(&node.home).arg(snapshot_path(node));
    assert!(copy.status().expect("cp runs").success());
}

pub(crate) fn roll_back(node: &Node) {
    std::fs::remove_dir_all(&node.home).expect("the directory exists");
    std::fs::rename(snapshot_path(node), &node.home).expect("a snapshot exists");
}

async fn hears_half(node: &Node) {
    node.answers().await;
    eventually("half of the others have answered", async || {
        let why = node.status().await.not_signing;
        (why.is_empty() || why.contains("otherwise it signs in"))
            .then_some(())
            .ok_or(why)
    })
    .await;
}

/// Steps the clocks once the first node counts down or signs, and has it sign its next record.
async fn signs_at(nodes: &[Node], time: &str, sequence: u8) {
    hears_half(&nodes[0]).await;
    for node in nodes {
        step(node, time).await.expect("the clock is stepped");
    }
    nodes[0].signs().await;
    nodes[0].raise(flag(tag(sequence), Severity::High)).await;
    alike(&nodes.iter().collect::<Vec<_>>()).await;
    let status = nodes[1].status().await;
    assert_eq!(
        (status.records, status.equivocations),
        (u64::from(sequence), 0)
    );
}

#[tokio::test]
async fn half_of_the_others_are_enough_after_a_restart_a_rollback_and_a_lost_disk() {
    let mut consortium = Consortium::found(&["acme", "bolt", "cato", "dune", "echo"])
        .configure("seen_every = '36500d'\nclock.stands_at = '2026-03-01T00:00:00Z'\n");
    let nodes = &mut consortium.nodes[..3];
    for node in nodes.iter_mut().rev() {
        node.start();
        node.answers().await;
    }
    signs_at(nodes, "2026-03-01T00:00:10Z", 1).await;

    nodes[0].terminate().await;
    nodes[0].edit("node.toml", "00:00:00Z", "00:00:10Z");
    take_snapshot(&nodes[0]);
    nodes[0].start();
    signs_at(nodes, "2026-03-01T00:00:20Z", 2).await;

    nodes[0].kill();
    roll_back(&nodes[0]);
    nodes[0].edit("node.toml", "00:00:10Z", "00:00:20Z");
    nodes[0].start();
    signs_at(nodes, "2026-03-01T00:00:30Z", 3).await;

    lose_disk(&mut nodes[0]);
    nodes[0].edit("node.toml", "00:00:20Z", "00:00:30Z");
    nodes[0].start();
    hears_half(&nodes[0]).await;
    step(&nodes[0], "2026-03-01T00:05:00Z")
        .await
        .expect("the clock is stepped");
    waits_for(
        &nodes[0],
        DiagnosticCode::AwaitingAllMembers,
        &["dune", "echo"],
    )
    .await;
    signs_at(nodes, "2026-03-01T00:10:30Z", 4).await;
    eventually("the node logs the end of its wait", async || {
        let log = nodes[0].log();
        log.contains("no longer waits for the absent members")
            .then_some(())
            .ok_or(log)
    })
    .await;
    assert!(!nodes[0].path("last-signed.unconfirmed").exists());
}

#[tokio::test]
async fn one_forced_start_ends_the_wait() {
    let mut consortium = reinstalled().await;
    let acme = &mut consortium.nodes[0];
    for (number, forced) in [(3, true), (4, false)] {
        acme.forced = forced;
        restart(acme).await;
        acme.signs().await;
        acme.raise(flag(tag(number), Severity::High)).await;
    }
}

#[tokio::test]
async fn founding_and_restarting_need_only_a_quorum() {
    let mut consortium = Consortium::start(&MEMBERS, 2).await;
    let [acme, bolt, _] = &mut consortium.nodes[..] else {
        unreachable!("three members")
    };
    for number in [1, 2] {
        acme.raise(flag(tag(number), Severity::High)).await;
    }
    bolt.kill();
    restart(acme).await;
    waits_for(acme, DiagnosticCode::AwaitingPeers, &["bolt", "cato"]).await;
    bolt.start();
    acme.signs().await;
    assert!(acme.status().await.awaited_members.is_empty());
}

#[tokio::test]
async fn an_empty_founder_that_unknown_members_dial_is_behind_and_does_not_sign() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    acme.ready().await;
    let later_member = Mask {
        feed: feed("bolt", 1),
        ..consortium.traitor()
    };
    let _connection = consortium.dial(acme, &later_member).await;
    acme.degraded(&[DegradedReason::Behind]).await;
    let raised = acme
        .platform()
        .await
        .raise_flags(raising(flag(tag(1), Severity::High)))
        .await;
    assert!(
        raised
            .expect_err("it could fork the feed")
            .message()
            .contains("charter export")
    );
    assert!(acme.status().await.not_signing.contains("charter export"));
}
