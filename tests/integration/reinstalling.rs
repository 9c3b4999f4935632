//! Which members a node waits for before it signs, after a restart and after a reinstallation.

use interlock_wire::v1::{DegradedReason, DiagnosticCode, Severity};

use crate::calls::{flag, raising, tag};
use crate::consortium::{Consortium, run};
use crate::eventually;
use crate::governed::{alike, said};
use crate::hostile::{Mask, feed, reason};
use crate::node::Node;

const MEMBERS: [&str; 3] = ["acme", "bolt", "cato"];

async fn restart(node: &mut Node) {
    node.kill();
    node.start();
    node.answers().await;
}

async fn waits_for(node: &Node, code: DiagnosticCode, members: &[&str]) {
    eventually("the node names the awaited members", async || {
        let status = node.status().await;
        let has_code = status.not_signing_diagnostic.is_some_and(|why| why.code() == code);
        (has_code && status.awaited_members == members).then_some(()).ok_or(status.not_signing)
    })
    .await;
    let status = ["status", "--node", &node.api()];
    assert_eq!(said(&status)["awaited_members"], serde_json::json!(members));
    let text = run(&status);
    assert!(text.contains(&format!("\nwaiting for  {}\n", members.join(", "))), "{text}");
    let raised = node.platform().await.raise_flags(raising(flag(tag(9), Severity::High))).await;
    assert_eq!(reason(&raised.expect_err("the node is not signing")), "NOT_SIGNING");
}

/// acme is reinstalled. bolt has its first record; only cato, which is down, has the second.
async fn reinstalled() -> Consortium {
    let mut consortium = Consortium::start(&MEMBERS, 3).await;
    let [acme, bolt, cato] = &mut consortium.nodes[..] else { unreachable!("three members") };
    acme.raise(flag(tag(1), Severity::High)).await;
    alike(&[acme, bolt, cato]).await;
    bolt.kill();
    acme.raise(flag(tag(2), Severity::High)).await;
    alike(&[acme, cato]).await;
    cato.kill();
    acme.kill();
    std::fs::remove_dir_all(acme.path("data")).expect("the store exists");
    for file in ["last-signed", "last-signed.commit"] {
        std::fs::remove_file(acme.path(file)).expect("the file exists");
    }
    bolt.start();
    acme.start();
    acme.answers().await;
    waits_for(acme, DiagnosticCode::AwaitingAllMembers, &["cato"]).await;
    consortium
}

#[tokio::test]
async fn a_reinstalled_node_waits_for_the_only_member_with_its_last_record() {
    let mut consortium = reinstalled().await;
    let [acme, bolt, cato] = &mut consortium.nodes[..] else { unreachable!("three members") };
    restart(acme).await;
    waits_for(acme, DiagnosticCode::AwaitingAllMembers, &["cato"]).await;
    cato.start();
    cato.answers().await;
    acme.signs().await;
    let loss = acme.status().await.loss.expect("the old store's local data is gone");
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
    let [acme, bolt, _] = &mut consortium.nodes[..] else { unreachable!("three members") };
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
    let later_member = Mask { feed: feed("bolt", 1), ..consortium.traitor() };
    let _connection = consortium.dial(acme, &later_member).await;
    acme.degraded(&[DegradedReason::Behind]).await;
    let raised = acme.platform().await.raise_flags(raising(flag(tag(1), Severity::High))).await;
    assert!(raised.expect_err("it could fork the feed").message().contains("charter export"));
    assert!(acme.status().await.not_signing.contains("charter export"));
}
