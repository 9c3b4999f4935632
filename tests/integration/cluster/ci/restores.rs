//! The database is restored from a dump while the node with the latest writes is down.

use interlock_record::Time;
use interlock_test_support::postgres::Replication;
use interlock_wire::v1::{DegradedReason, Severity};
use serde_json::Value;

use super::outages::{degraded_by, refuses_writes};
use crate::borrowers::policy;
use crate::cluster::fixture::{Cluster, DATABASE};
use crate::eventually;
use crate::support::calls::{flag, instant, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::doctor::{doctor, found};
use crate::support::governed::{said, word};
use crate::support::node::Node;

/// It derives no statement, and so writes neither to the journal nor to the audit log.
const REPORT_LOAN: &str =
    "loan report L-1 --id-number 999999199001010016 --as-of 1d --status CURRENT";
const WRITES: [&str; 3] = [
    "review override --device dev-1 --measure LOCK --until 1d --by li --why fraud",
    "token revoke leaked",
    REPORT_LOAN,
];

/// Stops b and c, takes a dump, runs these commands at a, stops a, restores the dump and starts b.
/// Returns an instant just before a's writes.
async fn restore_without_a(cluster: &mut Cluster, writes: &[&str]) -> Time {
    cluster.nodes[0]
        .ask("token create --name leaked --role lookup --backend")
        .success();
    for index in [1, 2] {
        cluster.nodes[index].ask("token list").success();
        cluster.nodes[index].terminate().await;
    }
    cluster.settled(&[0]).await;
    let (dump, before) = (
        cluster.dump(),
        interlock_node_transport::system::clock::now(),
    );
    let a = &mut cluster.nodes[0];
    for write in writes {
        a.ask(write).success();
    }
    a.terminate().await;
    cluster
        .postgres
        .restore(DATABASE, &dump)
        .expect("the dump is restored");
    cluster.nodes[1].start();
    cluster.nodes[1]
        .reports("whom it awaits", |it| it.awaited_nodes == ["a", "c"])
        .await;
    before
}

fn applied(node: &Node) -> Value {
    node.ask(&format!("lookup --device dev-1 {CONSENT}")).json["decisions"][0]["apply"].clone()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_stale_node_waits_for_the_others_and_nothing_is_lost() {
    let mut consortium = Consortium::found_with(&["acme"], &policy());
    let mut cluster = Cluster::start(&mut consortium).await;
    restore_without_a(&mut cluster, &WRITES).await;
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    degraded_by(b, DegradedReason::NoLeader).await;
    let term = b.cluster_status().await.term;
    refuses_writes(b).await;
    assert!(
        found(&doctor(b).1, "CLUSTER_LEADER")
            .to_string()
            .contains("a, c")
    );
    a.offline(&["cluster", "remove", "b"])
        .fails_with("is running");
    b.offline(&["cluster", "remove", "c"]).success();
    assert_eq!(
        b.reports("that a is left", |it| it.awaited_nodes == ["a"])
            .await
            .term,
        term
    );

    a.start();
    let writes = "reports on 1 loan and these audit entries: 2 APPROVAL_BYPASSED, 1 OVERRIDDEN, 1 TOKEN_REVOKED";
    a.reports("its writes", |it| it.diverged.contains(writes))
        .await;
    b.reports("that it has none", |it| {
        it.diverged
            .contains("Since then, node b holds 0 journal entries and no audit")
    })
    .await;
    for node in [&mut *a, &mut *b] {
        node.terminate().await;
    }
    a.offline(&["cluster", "init", "--replace"]).success();
    a.start();
    a.reports("that it leads", |it| it.is_leader && !it.nodes.is_empty())
        .await;
    assert_eq!(
        b.offline(&["cluster", "join", "--replace"]).success()["discarded"],
        Value::Null
    );
    b.start();
    b.answers().await;
    assert_eq!(applied(b), "LOCK");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn after_a_restore_of_the_servers_files_a_node_that_outlived_the_backup_waits() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut backup = cluster
        .postgres
        .standby(dir.path(), Replication::Asynchronous)
        .expect("it starts");
    backup.stop();
    for index in [1, 2] {
        cluster.nodes[index].terminate().await;
    }
    cluster.settled(&[0]).await;
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    a.ask(WRITES[0]).success();
    a.terminate().await;
    cluster.postgres.kill();
    backup
        .restart()
        .and_then(|()| backup.promote())
        .expect("it is the primary");
    for node in [&*a, &*b] {
        node.reconfigure(|config| config["cluster"]["database"] = backup.url(DATABASE).into());
    }
    for _ in 0..2 {
        b.start();
        b.answers().await;
        b.reports("whom it waits for", |it| it.awaited_nodes == ["a", "c"])
            .await;
        degraded_by(b, DegradedReason::NoLeader).await;
        b.terminate().await;
    }
    a.start();
    a.answers().await;
    a.reports("its write", |it| it.diverged.contains("1 OVERRIDDEN"))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn after_two_histories_the_alarm_is_dated_from_their_parting_and_the_discarded_one_is_kept() {
    let mut consortium = Consortium::found_with(&["acme"], &policy());
    let mut cluster = Cluster::start(&mut consortium).await;
    let before = restore_without_a(&mut cluster, &WRITES).await;
    for lost in ["a", "c"] {
        cluster.nodes[1]
            .offline(&["cluster", "remove", lost])
            .success();
    }
    cluster.settled(&[1]).await;
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    for number in 1..=8 {
        b.raise(flag(tag(number), Severity::High)).await;
    }
    b.ask("token create --name later --role lookup --backend")
        .success();

    a.start();
    let of_a = a
        .reports("its writes", |it| {
            it.diverged.contains("1 OVERRIDDEN, 1 TOKEN_REVOKED")
        })
        .await;
    let of_b = b
        .reports("its writes", |it| {
            it.diverged
                .contains("entries: 8 APPROVAL_BYPASSED, 1 TOKEN_CREATED.")
        })
        .await;
    assert!(
        of_a.applied_step < of_b.applied_step,
        "steps would point to the wrong node"
    );
    assert!(
        of_b.diverged.contains("parted after") && !of_b.diverged.contains("step"),
        "{of_b:?}"
    );
    for node in [&mut *a, &mut *b] {
        node.terminate().await;
        node.edit(
            "node.toml",
            "member =",
            "allow_group_secrets = true\nmember =",
        );
        crate::operations::containers::mount_with_fs_group(node);
    }
    b.offline(&["cluster", "init", "--replace"]).success();
    b.start();
    b.reports("that it leads", |it| it.is_leader && !it.nodes.is_empty())
        .await;
    let loss = b.status().await.loss.expect("the alarm is raised");
    assert!(
        instant(loss.since) <= before && loss.kinds.contains(&"TOKENS".to_owned()),
        "{loss:?}"
    );
    b.ask("store acknowledge --why hasty").success();

    let joined = a.offline(&["cluster", "join", "--replace"]).success();
    let audit = joined["discarded"]["audit"].as_array().expect("a list");
    assert!(
        audit
            .iter()
            .map(|entry| &entry["act"])
            .filter(|act| *act != "APPROVAL_BYPASSED")
            .eq(["OVERRIDDEN", "TOKEN_REVOKED"]),
        "{joined}"
    );
    let (kept, data, keys) = (
        joined["kept"].as_str().expect("a path"),
        a.path("kept"),
        a.path("content-keys"),
    );
    said(&[
        "store",
        "restore",
        "--backup",
        kept,
        "--data",
        word(&data),
        "--content-keys",
        word(&keys),
    ]);
    assert!(
        found(&doctor(a).1, "CLUSTER_DISCARDED")["fix"]
            .to_string()
            .contains(kept)
    );
    a.start();
    let loss = eventually("the alarm is raised again", async || {
        b.status().await.loss.ok_or_else(String::new)
    })
    .await;
    assert!(
        instant(loss.since) <= before && instant(loss.committed_at) > before,
        "{loss:?}"
    );
    eventually("it is raised only once", async || {
        (!a.path("last-signed.discarded").exists())
            .then_some(())
            .ok_or_else(String::new)
    })
    .await;
    a.answers().await;
    assert_eq!(applied(a), "NONE");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_discarded_loan_report_raises_the_alarm_even_without_a_backup() {
    let discarded = discard(REPORT_LOAN).await;
    assert!(
        discarded["loans"] == 1 && discarded["customers"] == false,
        "{discarded}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_discarded_removal_of_a_customer_raises_the_alarm() {
    let discarded = discard("customers remove C-1").await;
    assert!(
        discarded["loans"] == 0 && discarded["customers"] == true,
        "{discarded}"
    );
}

/// Replaces the only store that has the write `lost`, and returns what the command says about it.
async fn discard(lost: &str) -> Value {
    let mut consortium = Consortium::found_with(&["acme"], &policy());
    let mut cluster = Cluster::start(&mut consortium).await;
    cluster.nodes[0]
        .ask(&REPORT_LOAN.replace("L-1", "shared"))
        .success();
    let list = cluster.nodes[0].path("customers.csv");
    std::fs::write(&list, "reference,device\nC-1,dev-1\n").expect("the directory is writable");
    cluster.nodes[0]
        .online(&["customers", "import", word(&list)])
        .success();
    restore_without_a(&mut cluster, &[lost]).await;
    for name in ["a", "c"] {
        cluster.nodes[1]
            .offline(&["cluster", "remove", name])
            .success();
    }
    cluster.settled(&[1]).await;
    let [a, b, _] = &mut cluster.nodes[..] else {
        unreachable!("three nodes")
    };
    a.block_backup(
        &b.status().await.cursor,
        0..=b.cluster_status().await.applied_step + 10,
    );
    a.offline(&["cluster", "join", "--replace"])
        .fails_with("--no-backup");
    let joined = a
        .offline(&["cluster", "join", "--replace", "--no-backup"])
        .success();
    assert!(
        joined["kept"].is_null() && joined["discarded"]["journal_entries"] == 0,
        "{joined}"
    );
    a.start();
    cluster
        .settled_except(&[0, 1], &[DegradedReason::DataLoss])
        .await;
    joined["discarded"].clone()
}
