//! Members that run the released program and others that run today's decide alike, and one upgrades.

use std::path::PathBuf;

use interlock_engine::ledger::Feature;
use interlock_rules::charter::NEWEST_CHARTER_RULES;

use super::differences;
use super::mixed_consortium::{MixedConsortium, raise, subject};
use super::releases::{Release, test_each_release};
use crate::eventually;
use crate::operations::health::finding;
use crate::replication::undialable::hide;
use crate::support::doctor::doctor;
use crate::support::node::{program, program_at};
use crate::support::process::reserve_address;

test_each_release!(programs_before_0_2: undialable_nodes_of_both_versions_cause_no_refusals);
test_each_release!(programs_since_0_2: undialable_nodes_of_both_versions_sign_and_exchange_records);
test_each_release!(
    programs: members_of_both_versions_that_the_charter_moves_stay_in_touch,
    members_of_both_versions_decide_alike_and_one_upgrades_in_place
);

async fn members_of_both_versions_that_the_charter_moves_stay_in_touch(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let consortium = MixedConsortium::start(&released, &today).await;
    let [acme, bolt, _, dune] = &consortium.nodes;
    let moved = [acme, dune].map(|node| format!("{}={}", node.node.name, reserve_address()));
    // The released program goes on listening where it was until it is started again.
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

async fn members_of_both_versions_decide_alike_and_one_upgrades_in_place(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let mut consortium = MixedConsortium::start(&released, &today).await;
    let [acme, bolt, coil, dune] = &consortium.nodes;
    assert_eq!(dune.newest_rules_of("acme"), release.newest_rules);
    assert_eq!(dune.newest_rules_of("coil"), NEWEST_CHARTER_RULES);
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
        &["held"],
        &["charter", "show"],
        &["issuers"],
    ];
    let before = kept.map(|query| acme.run(query));
    acme.node
        .edit("node.toml", "charter = ", "batched_rows = true\ncharter = ");
    consortium.nodes[0].upgrade(&today).await;
    consortium.connected().await;
    let [acme, bolt, _, dune] = &consortium.nodes;
    assert_eq!(dune.newest_rules_of("acme"), NEWEST_CHARTER_RULES);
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
    // A backend that was built for the released program still understands the upgraded node.
    let check = ["check", "--tag", &after];
    assert_eq!(
        acme.run_with(&released, &check)["decisions"][0]["apply"],
        "LOCK"
    );

    if Feature::BatchedRows.is_in(release.newest_store) {
        consortium.nodes[0].upgrade(&released).await;
        consortium.connected().await;
        consortium.decides(&all).await;
        return;
    }
    // An older program must not misread batched rows.
    let acme = &mut consortium.nodes[0].node;
    acme.terminate().await;
    acme.edit("node.toml", "batched_rows = true\n", "");
    let ended = program_at(&released)
        .args(["node", "run", "--config"])
        .arg(acme.path("node.toml"))
        .output();
    let stderr = String::from_utf8(ended.expect("the program starts").stderr).expect("text");
    assert!(stderr.contains("use a newer one"), "{stderr}");
}

async fn undialable_nodes_of_both_versions_cause_no_refusals(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let mut consortium = MixedConsortium::start(&released, &today).await;
    hide(&consortium.nodes[3].node);
    consortium.nodes[3].upgrade(&today).await;
    let [acme, bolt, _, dune] = &consortium.nodes;
    dune.node.answers().await;
    // Only coil requests callbacks, so dune gets the others' records from there.
    let locked = subject(0x50);
    raise(acme, &locked, "right");
    raise(bolt, &locked, "right");
    consortium.decides(&[(&locked, "LOCK")]).await;
    let (_, findings) = doctor(&dune.node);
    let one_way = findings
        .iter()
        .filter(|finding| finding["check"] == "PEER_CONNECTED");
    assert_eq!(one_way.count(), 2, "{findings:?}");
    assert_eq!(
        finding(&acme.node, "STALE_LOANS")["skipped"],
        true,
        "an older node has no scan"
    );

    // With one more upgrade, a quorum answers dune.
    consortium.nodes[0].upgrade(&today).await;
    let [acme, bolt, _, dune] = &consortium.nodes;
    acme.connected().await;
    dune.node.signs().await;
    let later = subject(0x51);
    raise(dune, &later, "right");
    raise(bolt, &later, "right");
    consortium.decides(&[(&later, "LOCK")]).await;
    assert!(
        bolt.node
            .peers()
            .await
            .peers
            .iter()
            .all(|peer| peer.refused.is_empty())
    );

    hide(&bolt.node);
    consortium.nodes[1].upgrade(&released).await;
    let [_, bolt, coil, _] = &consortium.nodes;
    bolt.node.answers().await;
    eventually("the released node is heard but not reached", async || {
        let link = crate::support::governed::reach(&coil.node, "bolt").await;
        (link == (false, true))
            .then_some(())
            .ok_or_else(|| format!("{link:?}"))
    })
    .await;
    assert!(
        bolt.node
            .peers()
            .await
            .peers
            .iter()
            .all(|peer| peer.refused.is_empty())
    );
}

/// From 0.2.0 on, both versions send records over connections that the other has opened.
async fn undialable_nodes_of_both_versions_sign_and_exchange_records(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let mut consortium = MixedConsortium::start(&released, &today).await;
    for (index, program) in [(1, &released), (3, &today)] {
        let node = &mut consortium.nodes[index];
        hide(&node.node);
        node.upgrade(program).await;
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
