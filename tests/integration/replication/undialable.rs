//! Nodes that nobody can dial exchange records over their outbound connections.

use interlock_test_support::relay::Relay;
use interlock_wire::v1::{self, Severity};

use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{doctor, found};
use crate::support::governed::{alike, all_at, said};
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// Makes a node listen on an address that the charter does not name, and returns it.
pub(crate) fn hide(node: &Node) -> String {
    let address = reserve_address();
    node.edit(
        "node.toml",
        "charter = ",
        &format!("listen = \"{address}\"\ncharter = "),
    );
    address
}

async fn launch(node: &mut Node) {
    node.start();
    node.answers().await;
}

async fn await_peer(node: &Node, member: &str, condition: impl Fn(&v1::Peer) -> bool) {
    eventually(
        &format!("{} has the expected link to {member}", node.name),
        async || {
            let peers = node.peers().await.peers;
            let holds = peers
                .iter()
                .any(|peer| peer.member == member && condition(peer));
            holds.then_some(()).ok_or_else(|| format!("{peers:?}"))
        },
    )
    .await;
}

#[tokio::test]
async fn records_and_charters_flow_and_are_repaired_in_both_directions() {
    let consortium = Consortium::found_governed(&["acme", "bolt"], |_| String::new());
    hide(&consortium.nodes[1]);
    let mut consortium = consortium.run(2).await;
    for (up, down, version) in [(1, 0, 2), (0, 1, 3)] {
        consortium.nodes[up]
            .raise(flag(tag(version), Severity::High))
            .await;
        consortium.agreed().await;
        consortium.nodes[down].kill();
        let node = &consortium.nodes[up];
        node.raise(flag(tag(10 + version), Severity::High)).await;
        let limit = format!("disputes_a_day={version}");
        consortium.amend(node, &["--limit", &limit], &["acme", "bolt"]);
        launch(&mut consortium.nodes[down]).await;
        all_at(&[&consortium.nodes[down]], version.into()).await;
        consortium.connected(2).await;
        consortium.agreed().await;
    }
    for (node, other) in consortium.nodes.iter().zip(["bolt", "acme"]) {
        await_peer(node, other, |peer| peer.clock_ahead_micros.is_some()).await;
    }
}

#[tokio::test]
async fn a_callback_is_reported_and_ends_when_the_firewall_opens() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    let hidden = hide(&consortium.nodes[1]);
    let consortium = consortium.run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two members")
    };
    let peer = &said(&["node", "peers", "--node", &acme.api()])["peers"][0];
    assert_eq!(peer["callback_feeds"], serde_json::json!([1]));
    assert_eq!(peer["last_error_diagnostic"]["code"], "PEER_UNREACHABLE");
    for (node, remark) in [
        (acme, "bolt: the node of feed 1 cannot be dialled"),
        (bolt, "acme: cannot dial this node"),
    ] {
        let text = run(&["node", "peers", "--node", &node.api()]);
        assert!(text.contains(remark), "{text}");
    }
    assert_eq!(found(&doctor(bolt).1, "REACHABLE")["state"], "WARNING");

    let [public, hidden] = [&bolt.address, &hidden].map(|it| it.parse().expect("an address"));
    let _forwarding = Relay::start(public, &[hidden])
        .await
        .expect("the address is reserved");
    await_peer(acme, "bolt", |peer| {
        peer.dialled && peer.callback_feeds.is_empty()
    })
    .await;
    await_peer(bolt, "acme", |peer| peer.heard && !peer.heard_by_callback).await;
    acme.raise(flag(tag(1), Severity::High)).await;
    consortium.agreed().await;
}

/// Starts the node of a member's second feed, which has no address in the charter.
async fn launch_second_feed(consortium: &Consortium, node: &mut Node) {
    let charters = consortium.export(&consortium.nodes[0]);
    std::fs::copy(charters, node.path("charter.toml")).expect("the directory is writable");
    node.configure(&node.name, "feed = 2\n");
    hide(node);
    launch(node).await;
    node.signs().await;
}

#[tokio::test]
async fn a_second_feed_runs_beside_the_first() {
    let mut consortium = Consortium::start_governed(&["acme", "bolt"], 2).await;
    let (mut second, key) = consortium.enrol("bolt");
    let feed = format!("bolt/2={key}");
    consortium.amend(
        &consortium.nodes[0],
        &["--add-feed", &feed],
        &["acme", "bolt"],
    );
    all_at(&[&consortium.nodes[1]], 2).await;
    launch_second_feed(&consortium, &mut second).await;
    let [acme, first] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    acme.raise(flag(tag(1), Severity::High)).await;
    alike(&[acme, first, &second]).await;

    // Each of these records can be pulled from only one of the two nodes.
    acme.kill();
    first.raise(flag(tag(2), Severity::High)).await;
    second.raise(flag(tag(3), Severity::High)).await;
    launch(acme).await;
    alike(&[acme, first, &second]).await;

    first.kill();
    await_peer(acme, "bolt", |peer| {
        !peer.last_error.is_empty() && peer.dialled && peer.callback_feeds == [2]
    })
    .await;
    acme.raise(flag(tag(4), Severity::High)).await;
    alike(&[acme, &second]).await;
}

#[tokio::test]
async fn a_trustee_needs_no_address() {
    let mut consortium = Consortium::start_governed(&["acme", "bolt", "cato"], 3).await;
    let (raised, _) = consortium.nodes[2]
        .raise(flag(tag(1), Severity::High))
        .await;
    consortium.agreed().await;
    consortium.nodes[2].terminate().await;
    let (mut trustee, key) = consortium.enrol("cato");
    let [acme, bolt, _] = &consortium.nodes[..] else {
        unreachable!("three members")
    };
    alike(&[acme, bolt]).await;
    let feed = format!("cato/2=bolt:{key}");
    consortium.amend(
        acme,
        &["--remove", "cato", "--trustee", &feed],
        &["acme", "bolt"],
    );
    all_at(&[acme, bolt], 2).await;
    launch_second_feed(&consortium, &mut trustee).await;
    alike(&[acme, bolt, &trustee]).await;
    trustee.withdraw(raised).await;
    alike(&[acme, bolt, &trustee]).await;
}
