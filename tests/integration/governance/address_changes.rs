//! Members whose address changes: they are reached again, whoever learns first of the version that says
//! so.

use std::net::TcpListener;

use interlock_wire::v1::Severity;

use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::governed::{SEEN_SOON, alike, all_at};
use crate::support::node::Node;
use crate::support::process::reserve_address;

const FOUR: [&str; 4] = ["acme", "bolt", "cato", "dune"];

/// Waits until a node reaches a member at this address.
async fn reaches(node: &Node, member: &str, address: &str) {
    eventually(
        &format!("{} reaches {member} at {address}", node.name),
        async || {
            let peers = node.peers().await.peers;
            let peer = peers
                .into_iter()
                .find(|peer| peer.member == member)
                .expect("it is listed");
            let at = if peer.reached_at.is_empty() {
                &peer.address
            } else {
                &peer.reached_at
            };
            if peer.dialled && peer.callback_feeds.is_empty() && at == address {
                Ok(())
            } else {
                Err(format!("{peer:?}"))
            }
        },
    )
    .await;
}

#[tokio::test]
async fn a_member_that_the_charter_moves_is_there_without_a_restart() {
    let consortium = Consortium::start_governed(&FOUR, 4).await;
    let new = reserve_address();
    let [acme, bolt, cato, dune] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    let moved = format!("dune={new}");
    consortium.amend(acme, &["--address", &moved], &["acme", "bolt", "cato"]);
    all_at(&[acme, bolt, cato, dune], 2).await;
    // They leave the connections to its earlier address, which still work.
    for node in [acme, bolt, cato] {
        reaches(node, "dune", &new).await;
    }
    assert_eq!(dune.status().await.not_listening, "");
    dune.raise(flag(tag(1), Severity::High)).await;
    alike(&[acme, bolt, cato, dune]).await;
}

#[tokio::test]
async fn a_member_that_moved_before_the_charter_did_tells_the_others() {
    let mut consortium = Consortium::start_governed(&FOUR, 4).await;
    let new = reserve_address();
    let dune = &mut consortium.nodes[3];
    dune.terminate().await;
    dune.configure("dune", &format!("listen = \"{new}\"\n{SEEN_SOON}"));
    dune.start();
    dune.answers().await;
    let [acme, bolt, cato, dune] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    // Only dune knows the version, and nobody reaches dune to fetch it.
    let moved = format!("dune={new}");
    consortium.amend(dune, &["--address", &moved], &["acme", "bolt", "dune"]);
    all_at(&[acme, bolt, cato, dune], 2).await;
    for node in [acme, bolt, cato] {
        reaches(node, "dune", &new).await;
    }
    dune.signs().await;
}

#[tokio::test]
async fn a_member_that_cannot_listen_at_its_new_address_says_so_and_stays_reachable() {
    let mut consortium = Consortium::start_governed(&FOUR, 4).await;
    let new = reserve_address();
    let taken = TcpListener::bind(&new).expect("it is free");
    let old = consortium.nodes[3].address.clone();
    let [acme, bolt, cato, dune] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    let moved = format!("dune={new}");
    consortium.amend(acme, &["--address", &moved], &["acme", "bolt", "cato"]);
    all_at(&[acme, bolt, cato, dune], 2).await;
    eventually("dune says why", async || {
        let why = dune.status().await.not_listening;
        if why.contains(&new) && why.contains("in use") {
            Ok(())
        } else {
            Err(why)
        }
    })
    .await;
    let diagnostic = dune
        .status()
        .await
        .not_listening_diagnostic
        .expect("a code");
    assert_eq!(diagnostic.code().name(), "CANNOT_LISTEN");
    assert_eq!(diagnostic.arg("address"), Some(new.as_str()));
    consortium.nodes[0].terminate().await;
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    reaches(&consortium.nodes[0], "dune", &old).await;
    drop(taken);
    eventually("dune listens there once it can", async || {
        let why = consortium.nodes[3].status().await.not_listening;
        if why.is_empty() { Ok(()) } else { Err(why) }
    })
    .await;
}
