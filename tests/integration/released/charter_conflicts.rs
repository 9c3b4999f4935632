//! Conflicting charter versions and rules 4, beside nodes of releases before 0.4.0.

use std::path::PathBuf;

use super::mixed_consortium::MixedConsortium;
use super::releases::{Release, test_each_release};
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::governed::{all_at, outcome, word};
use crate::support::node::{program, program_at};

test_each_release!(programs_0_2_and_0_3: only_a_released_node_forks_the_charter_and_all_resolve_it);

/// Drafts a version with today's program and signs it; returns the command that applies it.
fn draft(consortium: &MixedConsortium, name: &str, change: &[&str]) -> Vec<String> {
    let [acme, _, coil, dune] = &consortium.nodes;
    let file = consortium.path(name);
    coil.run(&[&["charter", "propose", "--out", word(&file)], change].concat());
    consortium.signed(&file, [acme, coil, dune])
}

async fn only_a_released_node_forks_the_charter_and_all_resolve_it(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let mut consortium = MixedConsortium::start(&released, &today).await;
    let [acme, _, coil, _] = &consortium.nodes;
    let nodes = consortium.nodes.each_ref().map(|it| &it.node);
    let stale = draft(&consortium, "stale.toml", &[]);
    coil.run(&draft(
        &consortium,
        "adopted.toml",
        &["--limit", "disputes_a_day=7"],
    ));
    all_at(&nodes, 2).await;

    let apply = |client: &VersionedNode, at: &VersionedNode| {
        let options = ["-o", "json", "--node", &at.node.api()];
        outcome(program_at(&client.program).args(&stale).args(options))
    };
    for refused in [apply(acme, coil), apply(coil, acme)] {
        assert!(
            refused.json["refused"].to_string().contains("overtaken"),
            "{refused:?}"
        );
    }
    assert_eq!(apply(acme, acme).json["newest"], 1);
    all_at(&nodes, 1).await;
    assert_eq!(
        coil.node
            .status()
            .await
            .charters
            .map(|it| it.unresolved.len()),
        Some(2)
    );
    coil.run(&draft(&consortium, "resolving.toml", &["--resolves"]));
    all_at(&nodes, 2).await;

    // The released program cannot sign rules 4.
    consortium.nodes[0].upgrade(&today).await;
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let rival = draft(&consortium, "rival.toml", &[]);
    let change = ["--supersede", "--rules", "4", "--allow-outdated"];
    let mut superseding = draft(&consortium, "superseding.toml", &change);
    superseding.push("--allow-outdated".to_owned());
    consortium.connected().await;
    coil.run(&superseding);
    all_at(&[&acme.node, &dune.node], 3).await;
    eventually("the released node asks for an upgrade", async || {
        let status = bolt.node.status().await;
        status
            .unreadable_charter
            .map(drop)
            .ok_or_else(|| bolt.node.log())
    })
    .await;

    // The outdated node adopts a rival, and then a version that resolves both.
    bolt.run(&rival);
    let hash = |node: &VersionedNode| node.run(&["charter", "show"])["hash"].to_string();
    let text = std::fs::read_to_string(consortium.path("rival.toml")).expect("the draft exists");
    let partial = consortium.path("resolving-one.toml");
    let previous = bolt.run(&["charter", "show"])["previous"].to_string();
    std::fs::write(
        &partial,
        format!("resolves = [{previous}, {}]\n{text}", hash(bolt)),
    )
    .expect("the directory is writable");
    let words = consortium.signed(&partial, [acme, coil, dune]);
    let refused = outcome(
        program()
            .args(words)
            .args(["-o", "json", "--node", &bolt.node.api()]),
    );
    assert!(
        refused.json["refused"].to_string().contains("overtaken"),
        "{refused:?}"
    );
    let file = consortium.path("resolving-both.toml");
    std::fs::write(
        &file,
        format!("resolves = [{}, {}]\n{text}", hash(coil), hash(bolt)),
    )
    .expect("the directory is writable");
    bolt.run_with(&today, &consortium.signed(&file, [acme, coil, dune]));
    eventually("old and new nodes follow the resolution", async || {
        (hash(coil) == hash(bolt))
            .then_some(())
            .ok_or_else(|| coil.node.log())
    })
    .await;
}
