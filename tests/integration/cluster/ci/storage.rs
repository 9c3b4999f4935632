//! Backups of a cluster, and erasure in its nodes and its database.

use std::path::{Path, PathBuf};

use interlock_wire::v1::{self, Measure, Severity};

use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::governed::{said, word};
use crate::support::needles::{contains, files, forms};
use crate::support::node::Node;

const CASE: &str = "Xq7Zk2Vd9Lw4Tn6Yb1Hs";

fn holders(dir: &Path) -> Vec<PathBuf> {
    let held = files(dir)
        .into_iter()
        .filter(|(_, content)| contains(content, CASE.as_bytes()));
    held.map(|(path, _)| path).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_backup_of_a_standby_restores_the_cluster() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [standby, other]) = cluster.roles().await;
    let overriding =
        "review override --device dev-1 --measure REVIEW --until 1d --by li --why test";
    cluster.nodes[leader]
        .online(&overriding.split(' ').collect::<Vec<_>>())
        .success();
    cluster.nodes[leader]
        .raise(flag(tag(1), Severity::High))
        .await;
    let backup = consortium.path("standby.backup");
    cluster.nodes[standby]
        .online(&["store", "backup", "--out", word(&backup)])
        .success();
    eventually("the backup is journaled", async || {
        let journal = cluster.nodes[other].journal_after("").await;
        journal
            .iter()
            .any(|entry| entry.kind == "BACKUP_MADE")
            .then_some(())
            .ok_or_else(String::new)
    })
    .await;
    cluster.nodes[leader]
        .raise(flag(tag(2), Severity::High))
        .await;
    decides(&consortium.nodes[0], 2, Measure::Review).await;

    cluster.restore(standby, &backup).await;
    cluster.nodes[other]
        .ask("store acknowledge --why restored")
        .success();
    cluster.roles().await;
    cluster.nodes[other]
        .raise(flag(tag(3), Severity::High))
        .await;
    for node in &cluster.nodes {
        let decision = node
            .ask(&format!("lookup --device dev-1 {CONSENT}"))
            .success();
        assert_eq!(decision["decisions"][0]["apply"], "REVIEW");
        for subject in 1..=3 {
            decides(node, subject, Measure::Review).await;
        }
    }
    decides(&consortium.nodes[0], 3, Measure::Review).await;
    assert_eq!(consortium.nodes[0].status().await.equivocations, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn erased_content_leaves_every_node_and_the_backups_of_the_database() {
    let mut consortium = Consortium::found(&["acme", "bolt"])
        .rewrite_charter(|text| {
            text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ")
        })
        .configure("seen_every = \"100ms\"\n");
    consortium.nodes[0].reconfigure(|config| config["cluster"]["log_retention"] = "10s".into());
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, [_, absent]) = cluster.roles().await;
    let draft = v1::FlagDraft {
        rule_version: CASE.to_owned(),
        ..flag(tag(1), Severity::High)
    };
    let (statement, _) = cluster.nodes[leader].raise(draft).await;
    let step = cluster.nodes[leader].cluster_status().await.applied_step;
    let backup = |node: &Node| node.path("old.backup");
    for node in &cluster.nodes {
        node.online(&["store", "backup", "--out", word(&backup(node))])
            .success();
        assert!(
            !holders(&node.path("data")).is_empty(),
            "else this test sees nothing"
        );
    }
    let dump = cluster.dump();
    assert!(
        !forms(CASE)
            .iter()
            .any(|form| contains(dump.as_bytes(), form)),
        "the log is encrypted"
    );
    let epoch = cluster.sql(&format!(
        "SELECT max(epoch) FROM interlock_steps WHERE step <= {step}"
    ));
    let epoch: u64 = epoch.parse().expect("the dump has the flag's step");

    // One node misses the erasure, and must make up for it.
    cluster.nodes[absent].kill();
    cluster.nodes[leader]
        .online(&["flag", "erase", &statement.to_string(), "--ground", "ERROR"])
        .success();
    decides(&cluster.nodes[leader], 1, Measure::None).await;
    cluster.nodes[absent].start();
    for node in &cluster.nodes {
        let (again, keys) = (node.path("restored"), node.path("content-keys"));
        eventually(&format!("nothing is left at {}", node.name), async || {
            let _ = std::fs::remove_dir_all(&again);
            let from = backup(node);
            let restore = [
                "store",
                "restore",
                "--backup",
                word(&from),
                "--data",
                word(&again),
            ];
            let restored = said(&[&restore[..], &["--content-keys", word(&keys)]].concat());
            let held = holders(&node.home);
            (restored["erased_since"] == 1 && held.is_empty())
                .then_some(())
                .ok_or_else(|| format!("{held:?} {restored}"))
        })
        .await;
        eventually(
            &format!("{} cannot decrypt the dump", node.name),
            async || {
                let keys = interlock_cluster::Keys::load(&node.path("cluster.keys"));
                let oldest = keys
                    .expect("the file is valid")
                    .expect("the file exists")
                    .oldest_epoch();
                (oldest > epoch)
                    .then_some(())
                    .ok_or_else(|| format!("it has epoch {oldest}"))
            },
        )
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_stalled_purge_does_not_delay_a_shutdown() {
    let mut consortium = Consortium::found_with(&["acme"], crate::loans::reports::POLICY);
    let mut cluster = Cluster::start(&mut consortium).await;
    let (leader, _) = cluster.roles().await;
    crate::storage::erasure::stop_during_a_purge(&mut cluster.nodes[leader]).await;
}
