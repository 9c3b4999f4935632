//! A restored node gets the applications back that its backup left out, and says so until it has.

use std::path::Path;

use interlock_node_transport::system::clock::now;
use interlock_record::{Activity, ActivityKind, IdType, Statement};
use interlock_trials::random_statements::hard_flag;
use interlock_wire::v1;
use interlock_wire::v1::DegradedReason::{self, Behind, DataLoss, MissingContent};

use crate::counter::fixture::{StoredActivity, applied};
use crate::eventually;
use crate::loans::applications::{heard, policy};
use crate::support::backups::{back_up, restored};
use crate::support::calls::{subject, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::curl::at_socket;
use crate::support::node::Node;

async fn start(members: &[&str]) -> Consortium {
    Consortium::found_with(members, &policy())
        .without_quota()
        .run(members.len())
        .await
}

async fn store_application(node: &mut Node) {
    let application = StoredActivity {
        subject: subject(tag(1)),
        ..applied("", "A-1")
    };
    node.store_activity(&[application]).await;
}

/// Replaces a running node's store with a backup of it, and leaves the node stopped.
fn restore(node: &mut Node) {
    let file = back_up(node, "one.backup");
    node.kill();
    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    restored(&file, node, &[]);
}

fn reasons(status: &v1::GetStatusResponse) -> Vec<DegradedReason> {
    status
        .readiness
        .as_ref()
        .expect("a verdict")
        .reasons()
        .collect()
}

/// Waits until the node reports one statement as unavailable, and is degraded only by its loss.
async fn raises_the_alarm(node: &Node) {
    node.answers().await;
    eventually("the alarm is raised", async || {
        let status = node.status().await;
        let found = (status.unavailable_statements, reasons(&status));
        (found == (1, vec![DataLoss]))
            .then_some(())
            .ok_or(format!("{found:?}"))
    })
    .await;
    let status = run(&["node", "status", "--node", &node.api()]);
    assert!(
        status.contains("1 statement, which no reachable member has"),
        "{status}"
    );
}

#[tokio::test]
async fn a_lone_member_is_degraded_until_its_loss_is_acknowledged() {
    let mut consortium = start(&["acme"]).await;
    let acme = &mut consortium.nodes[0];
    store_application(acme).await;
    restore(acme);
    acme.start();
    raises_the_alarm(acme).await;
    acme.restart().await;
    raises_the_alarm(acme).await;
    assert_eq!(at_socket(acme, "/readyz", &[]).status, 200);
    run(&[
        "store",
        "acknowledge",
        "--why",
        "entered again",
        "--node",
        &acme.api(),
    ]);
    let status = acme.status().await;
    assert_eq!(reasons(&status), []);
}

#[tokio::test]
async fn content_that_only_a_dead_member_has_raises_an_alarm_and_arrives_when_it_returns() {
    let mut consortium = start(&["acme", "bolt", "coin"]).await;
    let [acme, bolt, coin] = &mut consortium.nodes[..] else {
        unreachable!("three members")
    };
    bolt.kill();
    // It restarts, and need not wait for bolt.
    acme.forced = true;
    store_application(acme).await;
    heard(coin, 1).await;
    acme.kill();
    restore(coin);
    bolt.start();
    coin.start();
    raises_the_alarm(coin).await;
    acme.start();
    for node in [&*coin, &*bolt] {
        heard(node, 1).await;
        let status = node.status().await;
        assert_eq!(
            (status.missing_statements, status.unavailable_statements),
            (0, 0)
        );
    }
}

/// More applications than a pull has ranges: the flags between them keep each a range of its own.
async fn restore_many_applications(program_of_peer: Option<&Path>) {
    let mut consortium = start(&["acme", "bolt"]).await;
    let records = (0..1_100u32).flat_map(|number| {
        let application = Activity {
            subject: tag(1),
            id_type: IdType::IdNumber,
            kind: ActivityKind::Applied,
            observed_at: now(),
            case_ref: Some(format!("A-{number}")),
            journey: None,
        };
        let flag = hard_flag(tag(2 + (number % 250) as u8), now());
        [
            vec![Statement::Activity(application)],
            vec![Statement::Flag(flag)],
        ]
    });
    let records: Vec<_> = records.collect();
    consortium.nodes[0].store_records(&records).await;
    consortium.agreed().await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    restore(bolt);
    if let Some(program) = program_of_peer {
        acme.terminate().await;
        acme.start_program(program);
    }
    bolt.start();
    bolt.answers().await;
    eventually("it has all applications", async || {
        let status = bolt.status().await;
        let (missing, reasons) = (status.missing_statements, reasons(&status));
        let says_so = reasons.contains(&MissingContent) || reasons.contains(&Behind);
        assert!(
            missing == 0 || says_so,
            "{missing} are missing: {reasons:?}"
        );
        (reasons == [DataLoss])
            .then_some(())
            .ok_or(format!("{missing}: {reasons:?}"))
    })
    .await;
    heard(bolt, 1).await;
    assert_eq!(acme.refusals("TOO_MANY_RANGES").await, 0);
}

mod full {
    use crate::released::releases::NEWEST_RELEASE;

    #[tokio::test]
    #[ignore = "2,200 writes: scripts/test full"]
    async fn a_restored_node_fetches_many_applications_from_a_peer_of_the_last_release() {
        let Some(program) = NEWEST_RELEASE.program() else {
            return;
        };
        super::restore_many_applications(Some(&program)).await;
    }
}

#[tokio::test]
#[ignore = "2,200 writes: scripts/test full"]
async fn a_restored_node_fetches_many_applications_from_a_current_peer() {
    restore_many_applications(None).await;
}

#[tokio::test]
#[ignore = "waits for a minute: scripts/test full"]
async fn a_node_whose_only_peer_is_dead_is_degraded_for_a_bounded_time() {
    let mut consortium = start(&["acme", "bolt"]).await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    store_application(acme).await;
    heard(bolt, 1).await;
    acme.kill();
    restore(bolt);
    bolt.start();
    bolt.answers().await;
    let mut poll = tokio::time::interval(std::time::Duration::from_secs(1));
    let mut seconds = 0;
    while reasons(&bolt.status().await).contains(&MissingContent) {
        poll.tick().await;
        seconds += 1;
        assert!(seconds < 120, "one member keeps it degraded");
    }
    assert!(seconds > 30, "it gave up after {seconds} s");
    raises_the_alarm(bolt).await;
    acme.start();
    heard(bolt, 1).await;
}
