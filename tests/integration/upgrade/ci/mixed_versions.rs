//! Members that run the released program and others that run today's decide alike, and one upgrades.

use std::path::Path;

use crate::released::differences;
use crate::replication::undialable::hide;
use crate::support::node::PROGRAM;
use crate::support::process::reserve_address;
use crate::upgrade::mixed_consortium::{MixedConsortium, raise, subject};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program"]
async fn members_of_both_versions_that_the_charter_moves_stay_in_touch() {
    let Some(consortium) = MixedConsortium::start().await else {
        return;
    };
    let [acme, bolt, _, dune] = &consortium.nodes;
    let moved = [acme, dune].map(|node| format!("{}={}", node.node.name, reserve_address()));
    let change = ["--address", &moved[0], "--address", &moved[1]];
    consortium.change_charter(dune, bolt, &change).await;
    let (one, other) = (subject(0x40), subject(0x41));
    for (node, subject) in [(acme, &one), (dune, &one), (bolt, &other), (dune, &other)] {
        raise(node, subject, "right");
    }
    consortium
        .decides(&[(&one, "LOCK"), (&other, "LOCK")])
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program"]
async fn members_of_both_versions_decide_alike_and_one_upgrades_in_place() {
    let Some(mut consortium) = MixedConsortium::start().await else {
        return;
    };
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let (of_released, of_today) = tokio::join!(
        consortium.flag_and_correct(acme, coil, 0x10),
        consortium.flag_and_correct(dune, bolt, 0x20),
    );
    consortium
        .change_charter(coil, bolt, &["--limit", "disputes_a_day=7"])
        .await;

    let kept: [&[&str]; 6] = [
        &["flag", "list"],
        &["audit"],
        &["dispute", "list"],
        &["breaker", "list"],
        &["charter", "show"],
        &["issuers"],
    ];
    let before = kept.map(|query| acme.run(query));
    consortium.nodes[0].upgrade(Path::new(PROGRAM)).await;
    consortium.connected().await;
    let [acme, bolt, ..] = &consortium.nodes;
    for (query, before) in kept.iter().zip(&before) {
        // The one time that depends on when it is asked.
        let found = differences(before, &acme.run(query), &|path| path == "/as_of");
        assert!(found.is_empty(), "{query:?}: {found:?}");
    }
    let after = subject(0x30);
    raise(acme, &after, "right");
    raise(bolt, &after, "right");
    let mut all = vec![(&after, "LOCK")];
    all.extend(
        of_released
            .iter()
            .chain(&of_today)
            .map(|(subject, measure)| (subject, *measure)),
    );
    consortium.decides(&all).await;
}

/// Both versions send records over connections that the other has opened.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program"]
async fn undialable_nodes_of_both_versions_sign_and_exchange_records() {
    let Some(mut consortium) = MixedConsortium::start().await else {
        return;
    };
    for index in [1, 3] {
        let node = &mut consortium.nodes[index];
        hide(&node.node);
        node.upgrade(&node.program.clone()).await;
        node.node.answers().await;
    }
    let [_, bolt, _, dune] = &consortium.nodes;
    let locked = subject(0x60);
    for node in [bolt, dune] {
        node.node.signs().await;
        raise(node, &locked, "right");
    }
    consortium.decides(&[(&locked, "LOCK")]).await;
}
