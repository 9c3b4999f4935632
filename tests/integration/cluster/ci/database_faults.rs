//! The database refuses writes, or two of its servers accept them.

use interlock_test_support::postgres::{Postgres, Replication};
use interlock_wire::v1::{DegradedReason, Measure, Severity};

use super::outages::{degraded_by, refuses_writes};
use crate::cluster::fixture::{Cluster, DATABASE};
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::doctor::{doctor, found};
use crate::support::metrics::metric;

/// A sequence counts the attempts, because it is not rolled back.
const FULL_DISK: &str = "
    CREATE SEQUENCE attempts;
    CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        PERFORM nextval('attempts');
        RAISE disk_full USING MESSAGE = 'could not extend file: No space left on device';
    END $$;
    CREATE TRIGGER full_disk BEFORE INSERT ON interlock_steps FOR EACH ROW EXECUTE FUNCTION refuse()";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_full_database_is_reported_by_every_node_and_causes_no_elections() {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = Cluster::start(&mut consortium).await;
    let term = cluster.nodes[0].cluster_status().await.term;
    cluster.sql(FULL_DISK);
    refuses_writes(&cluster.nodes[0]).await;
    for node in &cluster.nodes {
        node.reports("the error", |it| {
            it.database_error.contains("No space left")
        })
        .await;
    }
    eventually("the nodes have tried again", async || {
        let attempts = cluster.sql("SELECT last_value FROM attempts");
        attempts
            .parse()
            .is_ok_and(|count: u32| count >= 6)
            .then_some(())
            .ok_or(attempts)
    })
    .await;
    for (node, addresses) in cluster.nodes.iter().zip(&cluster.addresses) {
        assert_eq!(node.cluster_status().await.term, term);
        let up = metric(&addresses.metrics, "interlock_cluster_database_up").await;
        assert_eq!(up.as_deref(), Some("0"));
        degraded_by(node, DegradedReason::NoDatabase).await;
    }
    assert!(
        found(&doctor(&cluster.nodes[1]).1, "CLUSTER_DATABASE")
            .to_string()
            .contains("No space left")
    );

    cluster.sql("DROP TRIGGER full_disk ON interlock_steps");
    cluster.roles().await;
    cluster.nodes[2].raise(flag(tag(1), Severity::High)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_failed_primary_that_returns_is_not_used() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::configure(consortium.nodes.remove(0));
    let dir = tempfile::tempdir().expect("a temporary directory");
    let standby = cluster
        .postgres
        .standby(dir.path(), Replication::Synchronous)
        .expect("it starts");
    let url = Postgres::url_of(&[cluster.postgres.port(), standby.port()], DATABASE);
    for node in &cluster.nodes {
        node.reconfigure(|config| config["cluster"]["database"] = url.as_str().into());
    }
    cluster.form().await;
    // The old log has all of c's steps, but not all of b's.
    cluster.nodes[2].kill();
    cluster.postgres.kill();
    standby.promote().expect("it is promoted");
    eventually("writes resume", async || {
        let output = cluster.nodes[1]
            .ask("review override --device dev-1 --measure LOCK --until 1d --by li --why test");
        (output.code == Some(0)).then_some(()).ok_or(output.stderr)
    })
    .await;
    cluster.postgres.restart().expect("it starts as a primary");
    cluster
        .postgres
        .set("synchronous_standby_names", "")
        .expect("it is running");
    let old_head = cluster.sql("SELECT version, halted FROM interlock_head");

    cluster.nodes[1].terminate().await;
    cluster.nodes[1..]
        .iter_mut()
        .for_each(crate::support::node::Node::start);
    cluster.roles().await;
    cluster.nodes[2].raise(flag(tag(1), Severity::High)).await;
    for node in &cluster.nodes {
        decides(node, 1, Measure::Review).await;
        assert_eq!(
            node.ask(&format!("lookup --device dev-1 {CONSENT}")).json["decisions"][0]["apply"],
            "LOCK"
        );
    }
    assert_eq!(
        cluster.sql("SELECT version, halted FROM interlock_head"),
        old_head
    );
}

/// A cluster in which the database has refused a write of every node.
async fn with_full_disk(consortium: &mut Consortium) -> Cluster {
    let cluster = Cluster::start(consortium).await;
    cluster.sql(FULL_DISK);
    refuses_writes(&cluster.nodes[0]).await;
    for node in &cluster.nodes {
        node.reports("the error", |it| {
            it.database_error.contains("No space left")
        })
        .await;
    }
    cluster
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_full_database_can_be_moved_with_a_dump_while_the_nodes_run() {
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = with_full_disk(&mut consortium).await;
    let dump = cluster.dump() + "DROP TRIGGER full_disk ON public.interlock_steps;";
    cluster
        .postgres
        .restore(DATABASE, &dump)
        .expect("the dump is restored");
    cluster.roles().await;
    cluster.nodes[2].raise(flag(tag(1), Severity::High)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn a_refusal_ends_beside_a_leader_that_logs_no_step() {
    // What an idle leader does.
    const RENEW: &str = "UPDATE interlock_head SET leader = 'old', version = version + 1";
    let mut consortium = Consortium::found(&["acme"]);
    let cluster = with_full_disk(&mut consortium).await;
    cluster.sql(RENEW);
    cluster.sql("DROP TRIGGER full_disk ON interlock_steps");
    for node in &cluster.nodes {
        eventually("the database is available", async || {
            cluster.sql(RENEW);
            let error = node.cluster_status().await.database_error;
            error.is_empty().then_some(()).ok_or(error)
        })
        .await;
    }
}
