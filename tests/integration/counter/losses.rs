//! Nodes give the counter back what it has lost, and nothing that was erased.

use std::sync::Arc;

use interlock_counter::{Memory, Store};
use interlock_node_transport::system::clock::now;
use interlock_record::{SigningKey, hex};
use interlock_wire::v1::{self, IdType, Outcome};

use super::{
    Backing, Rig, about, all_sent, check, counts, document, found, open_disputes, report, resolve,
};
use crate::eventually;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::doctor::doctor_output;
use crate::support::node::Node;

pub(super) fn database(rig: &Rig) -> Memory {
    let Store::Memory(memory) = &rig.options.store else {
        panic!("a store in memory")
    };
    memory.clone()
}

pub(crate) async fn has_copied(node: &Node) {
    eventually("the node has copied its entries", async || {
        let status = node.status().await.counter.expect("a counter");
        (status.keeps_history && !status.copying)
            .then_some(())
            .ok_or_else(|| format!("{status:?}"))
    })
    .await;
    all_sent(node).await;
}

/// Waits until checks of the first people are complete, and count these lenders and loans.
async fn heals(node: &Node, expected: &[(u32, u32)]) {
    for (who, expected) in (1..).zip(expected) {
        eventually("the counts are right again", async || {
            let answer = check(node, who, &[]).await;
            let got = answer.counts.map(|it| (it.lenders, it.loans));
            (answer.complete && got == Some(*expected))
                .then_some(())
                .ok_or_else(|| format!("person {who}: {answer:?}"))
        })
        .await;
    }
}

/// Erases the person's loan. Recording it again returns its id.
pub(super) async fn erase(node: &Node, who: usize, ground: &str) {
    let loan = v1::ActivityDraft {
        subject: Some(document(who)),
        kind: v1::ActivityKind::Granted.into(),
        case_ref: format!("L-{who}"),
        ..Default::default()
    };
    let request = v1::RecordActivityRequest {
        activities: vec![loan],
        ..Default::default()
    };
    let recorded = node
        .activities()
        .await
        .record_activity(request)
        .await
        .expect("it answers");
    node.ask(&format!(
        "flag erase {} --ground {ground}",
        hex(&recorded.get_ref().statements[0])
    ))
    .success();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_reverses_no_loan_repayment_dispute_or_erasure() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    for who in 2..=5 {
        report(acme, who, "CURRENT");
    }
    has_copied(acme).await;
    let dump = database(&rig).dump();
    report(acme, 1, "CURRENT");
    report(acme, 2, "SETTLED");
    about(bolt, 3, "activity dispute");
    resolve(acme, &open_disputes(acme).await[0].flag, Outcome::Upheld)
        .await
        .expect("it is open");
    erase(acme, 4, "LAW").await;
    about(acme, 5, "activity dispute");
    let open = open_disputes(acme).await.remove(0);

    database(&rig).restore(&dump);
    let again = open_disputes(acme).await.remove(0);
    assert_eq!((again.flag, again.deadline), (open.flag, open.deadline));
    heals(bolt, &[(1, 1), (1, 0), (1, 0), (1, 0), (1, 1)]).await;
    assert!(
        acme.status()
            .await
            .counter
            .expect("a counter")
            .resent_entries
            >= 4
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_database_is_refilled_and_a_lost_entry_can_be_closed_at_once() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    let device = [(IdType::Device, "tablet-7")];
    for who in 1..=4 {
        check(rig.node(0), who, &device).await;
    }
    report(rig.node(0), 1, "CURRENT");
    rig.stop_counter().await;
    rig.options.store = Store::Memory(Memory::default());
    rig.start_counter().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    assert_eq!(
        about(acme, 2, "activity close --case-ref A-2 --cause ERROR")["closed"],
        1
    );
    heals(bolt, &[(2, 1), (1, 0), (2, 0), (2, 0)]).await;
    let users = check(bolt, 0, &device).await.shared_identifiers[0].windows[0].counts;
    assert_eq!(users.map(|it| it.people), Some(3));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_node_does_no_harm_and_still_resends_its_reported_loans() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    let dump = database(&rig).dump();
    for who in 1..=3 {
        report(rig.node(0), who, "CURRENT");
    }
    // This advances the cursor, by which the restored node notices the loss.
    let switched = rig.node(0).ask("activity switch");
    assert!(
        !switched.stderr.contains("already switched"),
        "{switched:?}"
    );
    switched.success();
    let backup = back_up(rig.node(0), "backup");
    let before_erasure = now();
    report(rig.node(0), 2, "SETTLED");
    erase(rig.node(0), 3, "LAW").await;
    report(rig.node(0), 4, "CURRENT");
    for (is_lost, expected) in [(false, [1, 0, 0, 1]), (true, [1, 1, 1, 0])] {
        rig.consortium.nodes[0].terminate().await;
        if is_lost {
            database(&rig).restore(&dump);
            eventually("doctor shows the recovery", async || {
                let (_, lines) = doctor_output(rig.node(1));
                lines.contains("COUNTER_COPIES").then_some(()).ok_or(lines)
            })
            .await;
        }
        let acme = &mut rig.consortium.nodes[0];
        start_from_backup(acme, &backup).await;
        has_copied(acme).await;
        acme.signs().await;
        about(
            acme,
            3,
            &format!("loan report L-3 --as-of {before_erasure} --status CURRENT"),
        );
        assert_eq!(acme.log().contains("only reported loans return"), is_lost);
        heals(rig.node(1), &expected.map(|loans| (1, loans))).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_signing_key_renews_the_copies_and_rejected_ones_are_not_confirmed() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    about(
        rig.node(0),
        1,
        "activity record --kind GRANTED --case-ref L-1",
    );
    has_copied(rig.node(0)).await;
    // The key is replaced, then the database is lost, then both, and then the operator accepts old copies.
    for (key, is_lost, accepts, expected) in [
        (1, false, false, 1),
        (1, true, false, 1),
        (2, true, false, 0),
        (2, false, true, 1),
    ] {
        rig.consortium.nodes[0].terminate().await;
        rig.stop_counter().await;
        rig.options.signer = Arc::new(SigningKey::from_seed([key; 32]));
        rig.options.limits.accept_unproven = accepts;
        if is_lost {
            database(&rig).restore(&Memory::default());
            rig.options
                .initialise_after_loss()
                .await
                .expect("the store is set up");
        }
        rig.start_counter().await;
        rig.connect(rig.node(0), 0);
        rig.consortium.nodes[0].start();
        let acme = rig.node(0);
        acme.answers().await;
        // This waits until the node has been through all stages, and has told the counter.
        acme.ask("activity switch").success();
        let answer = check(acme, 1, &[]).await;
        assert_eq!(
            (answer.counts.map(|it| it.loans), answer.complete),
            (Some(expected), expected == 1),
            "key {key}, lost: {is_lost}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn withdrawn_consent_outlasts_a_restore_of_the_counter_and_then_of_the_node() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    report(rig.node(0), 1, "CURRENT");
    let (backup, dump) = (back_up(rig.node(0), "backup"), database(&rig).dump());
    // The backup does not know the second loan, so only its tombstone can bar it.
    for who in [1, 2] {
        erase(rig.node(0), who, "CONSENT_WITHDRAWN").await;
    }
    database(&rig).restore(&dump);
    heals(rig.node(1), &[(1, 0)]).await;
    let acme = &mut rig.consortium.nodes[0];
    acme.terminate().await;
    start_from_backup(acme, &backup).await;
    acme.signs().await;
    has_copied(acme).await;
    assert!(
        report(acme, 1, "CURRENT")
            .to_string()
            .contains("not counted")
    );
    assert!(
        report(acme, 2, "CURRENT")
            .to_string()
            .contains("LOAN_ERASED")
    );
    about(acme, 2, "activity record --kind GRANTED --case-ref L-2");
    for who in [1, 2] {
        assert_eq!(counts(acme, who).await.1, 0);
        report(acme, who, "CURRENT --correction");
        assert_eq!(counts(acme, who).await.1, 1);
        // A later deletion bars nothing.
        about(
            acme,
            who,
            &format!("activity close --case-ref L-{who} --cause ERROR"),
        );
        report(acme, who, "CURRENT");
        assert_eq!(counts(acme, who).await.1, 1);
    }
}

mod ci {
    use super::*;
    use crate::cluster::fixture::Cluster;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn the_leader_resends_what_a_standby_has_checked() {
        let mut rig = Rig::new(found(2), Backing::Memory);
        rig.start_counter().await;
        let cluster = Cluster::start(&mut rig.consortium).await;
        let (leader, standbys) = cluster.roles().await;
        has_copied(&cluster.nodes[leader]).await;
        let dump = database(&rig).dump();
        check(&cluster.nodes[standbys[0]], 1, &[]).await;
        database(&rig).restore(&dump);
        heals(rig.node(0), &[(2, 0)]).await;
    }
}
