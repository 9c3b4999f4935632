//! Votes among members that run different versions. Releases before 0.4.0 need files.

use std::path::PathBuf;

use serde_json::json;

use super::mixed_consortium::MixedConsortium;
use super::releases::{Release, test_each_release};
use super::versioned_node::run;
use crate::support::governed::{all_at, word};
use crate::support::node::program;
use crate::voting::company::Company;

test_each_release!(programs_0_2_and_0_3: only_members_that_run_a_release_need_files);
test_each_release!(programs_since_0_4: each_version_collects_the_votes_of_the_other);

fn companies(consortium: &MixedConsortium) -> [Company; 4] {
    consortium.nodes.each_ref().map(|it| {
        let key = consortium
            .path("governance")
            .join(&it.node.name)
            .join("governance.key");
        Company::with_key(&it.node, &key)
    })
}

async fn each_version_collects_the_votes_of_the_other(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let consortium = MixedConsortium::start(&released, &today).await;
    let nodes = consortium.nodes.each_ref().map(|it| &it.node);
    let [acme, bolt, coil, dune] = &companies(&consortium);

    let hash = coil.propose("--rules 4");
    coil.adopt(&hash, &[acme, bolt, dune]).await;
    all_at(&nodes, 2).await;

    let hash = acme.propose("--limit disputes_a_day=7");
    acme.adopt(&hash, &[bolt, coil, dune]).await;
    all_at(&nodes, 3).await;
}

async fn only_members_that_run_a_release_need_files(release: &Release) {
    let Some(released) = release.program() else {
        return;
    };
    let today = PathBuf::from(program().get_program());
    let consortium = MixedConsortium::start(&released, &today).await;
    let nodes = consortium.nodes.each_ref().map(|it| &it.node);
    let [acme, _, coil, dune] = &companies(&consortium);
    coil.run("charter propose --rules 4 --allow-outdated --out newer.toml");
    coil.prints(
        "charter review newer.toml",
        "acme (up to 3), bolt (up to 3)",
    );
    coil.attempt("charter publish newer.toml")
        .fails_with("--allow-outdated");

    let hash = coil.propose("--limit disputes_a_day=7");
    coil.vote(&hash).await;
    dune.vote(&hash).await;
    let save = format!("charter review {hash} --plain --out v2.toml");
    coil.until(&save, |it| {
        it["members_needing_files"] == json!(["acme", "bolt"])
            && it["published"]["signers"] == json!(["coil", "dune"])
    })
    .await;
    acme.write("v2.toml", &coil.read("v2.toml"));

    // Today's commands at the released node.
    acme.attempt("charter review")
        .fails_with("too old to exchange drafts");
    acme.attempt("charter propose --publish --out own.toml")
        .fails_with("wrote own.toml, but");
    let reviewed = acme.warns("charter review v2.toml", "too old to show");
    assert!(
        reviewed["changes"].to_string().contains("disputes_a_day"),
        "{reviewed}"
    );

    let [draft, key, out] = ["v2.toml", "governance.key", "v2.sig"].map(|it| nodes[0].path(it));
    let options = ["--member", "acme", "--key", word(&key), "--out", word(&out)];
    run(
        &released,
        &[&["charter", "sign", word(&draft)], &options[..]].concat(),
    );
    coil.write("acme.sig", &acme.read("v2.sig"));
    coil.run(&format!("charter apply {hash} --signature acme.sig"));
    all_at(&nodes, 2).await;
    consortium.connected().await;
}
