//! Counts are marked for as long as entries that the counter has lost may be missing.

use std::sync::Arc;

use interlock_counter::Memory;
use interlock_record::SigningKey;

use super::fixture::applied;
use super::losses::{database, has_copied};
use super::naming::counts_partial;
use super::{Backing, Rig, all_sent, check, counts, found, mark_switched};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::backups::{back_up, restored, start_from_backup};
use crate::support::doctor::doctor_output;
use crate::support::governed::word;
use crate::support::node::Node;

/// Does what `interlock counter confirm` does.
pub(super) async fn confirm(rig: &Rig, member: &str) {
    let confirmed = rig
        .options
        .confirm_member(member.parse().expect("a member id"))
        .await;
    assert!(
        confirmed.expect("the store works"),
        "{member} had nothing to confirm"
    );
}

async fn gaps(rig: &Rig) -> Vec<String> {
    rig.options.health().await.expect("the store works").gaps
}

async fn doctor_says(node: &Node, text: &str) {
    eventually("doctor has the finding", async || {
        let (_, lines) = doctor_output(node);
        lines.contains(text).then_some(()).ok_or(lines)
    })
    .await;
}

async fn empty_database(rig: &mut Rig) {
    rig.stop_counter().await;
    database(rig).restore(&Memory::default());
    rig.options
        .initialise_after_loss()
        .await
        .expect("the store is set up");
    rig.start_counter().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_node_had_not_copied_stays_marked_until_the_operator_confirms_it() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    for node in &rig.consortium.nodes {
        has_copied(node).await;
    }
    let (backup, dump) = (back_up(rig.node(0), "backup"), database(&rig).dump());
    for node in &mut rig.consortium.nodes {
        check(node, 1, &[]).await;
        node.terminate().await;
    }
    rig.stop_counter().await;
    database(&rig).restore(&dump);
    rig.start_counter().await;
    std::fs::remove_dir_all(rig.node(0).path("data")).expect("the store exists");
    restored(&backup, rig.node(0), &[]);
    // acme finishes its copy before bolt proves the loss.
    for node in &mut rig.consortium.nodes {
        node.start();
        node.answers().await;
        has_copied(node).await;
    }
    counts_partial(rig.node(1), true).await;
    assert_eq!(counts(rig.node(1), 1).await, (1, 0));
    doctor_says(rig.node(0), "this node had no copy").await;
    doctor_says(rig.node(1), "some member has not restored").await;

    empty_database(&mut rig).await;
    counts_partial(rig.node(1), true).await;
    assert_eq!(gaps(&rig).await, ["acme"], "its node remembers the gap");
    confirm(&rig, "acme").await;
    eventually("acme forgets the gap", async || {
        let status = rig.node(0).status().await.counter.expect("a counter");
        if status.own_entries_missing {
            Err(format!("{status:?}"))
        } else {
            Ok(())
        }
    })
    .await;
    assert!(!check(rig.node(1), 1, &[]).await.counts_partial);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_that_has_left_is_a_gap() {
    let mut rig = Rig::new(found(3), Backing::Memory).run().await;
    for node in &rig.consortium.nodes {
        has_copied(node).await;
    }
    let words = ["--remove", "cato", "--effective-from", "+1ms"];
    rig.consortium.amend(rig.node(0), &words, &["acme", "bolt"]);
    rig.consortium.nodes[2].kill();
    // The first recovery learns of the removal from a node, and the second begins with it.
    empty_database(&mut rig).await;
    counts_partial(rig.node(0), true).await;
    confirm(&rig, "cato").await;
    rig.options
        .initialise_after_loss()
        .await
        .expect("the store works");
    assert_eq!(gaps(&rig).await, ["cato"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_marks_a_loss_that_it_cannot_prove() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    check(rig.node(0), 1, &[]).await;
    has_copied(rig.node(0)).await;
    rig.stop_counter().await;
    database(&rig).restore(&Memory::default());
    rig.options.signer = Arc::new(SigningKey::from_seed([1; 32]));
    rig.start_counter().await;
    rig.connect(rig.node(0), 0);
    rig.consortium.nodes[0].restart().await;
    counts_partial(rig.node(0), true).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_covers_the_entries_that_are_still_to_be_resent() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    has_copied(rig.node(0)).await;
    // More than one page of a resend.
    let rows: Vec<_> = (0..300)
        .map(|it| format!("L-{it},{},{}\n", person(it), day(5)))
        .collect();
    let file = rig.consortium.path("book.csv");
    std::fs::write(
        &file,
        format!("case_ref,id_number,observed_at\n{}", rows.concat()),
    )
    .expect("it is writable");
    let import = format!("activity import {}", word(&file));
    let id = rig.node(0).ask(&import).success()["import"].take();
    all_sent(rig.node(0)).await;

    empty_database(&mut rig).await;
    let acme = rig.node(0);
    acme.ask(&format!("imports undo {id}")).success();
    counts_partial(acme, false).await;
    assert_eq!(
        acme.ask(&format!("{import} --dry-run")).success()["known"],
        0
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn activity_that_a_restored_node_gets_back_from_its_peers_awaits_the_move() {
    let mut rig = Rig::with_own_charter(found(2), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let mut backup = back_up(acme, "before");
    acme.store_activity(&[applied(&person(1), "A-1")]).await;
    mark_switched(acme);
    rig.consortium.agreed().await;
    for has_moved in [false, true] {
        let acme = &mut rig.consortium.nodes[0];
        acme.terminate().await;
        start_from_backup(acme, &backup).await;
        acme.signs().await;
        assert_eq!(acme.status().await.awaits_activity_move, !has_moved);
        if !has_moved {
            let moved = acme.ask("activity switch");
            assert!(
                moved.stderr.contains("or content of 1 of your"),
                "{moved:?}"
            );
            moved.success();
            backup = back_up(acme, "after");
        }
    }
}
