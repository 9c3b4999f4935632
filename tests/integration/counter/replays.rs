//! New and resent writes at a restored node. `crates/server/tests/simulated` replays every short history.

use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_wire::v1;

use super::loan_checks::restore;
use super::losses::{database, erase, has_copied};
use super::{Backing, Rig, about, all_sent, counts, document, found, open_disputes, report};
use crate::eventually;
use crate::importing::day;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::governed::word;
use crate::support::node::Node;

#[tokio::test(flavor = "multi_thread")]
async fn new_writes_count_during_a_replay_and_ambiguous_ones_after_it() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let send = |node: &Node, who: usize, as_of: Time, status: &str| {
        let shared = format!("--record-activity --granted-at {}", day(5));
        about(
            node,
            who,
            &format!("loan report L-{who} --as-of {as_of} {shared} --status {status}"),
        );
    };
    let (backup, first) = (back_up(acme, "backup"), now());
    let close = |node: &Node, who: usize| {
        about(
            node,
            who,
            &format!("activity close --case-ref L-{who} --cause REPAID"),
        );
    };
    let lost_calls = |node: &Node| {
        for who in 1..=4 {
            send(node, who, first, "CURRENT");
        }
        for who in [6, 7, 9] {
            send(node, who, first.minus(Span::from_secs(60)), "CURRENT");
            send(node, who, first, "SETTLED");
        }
        send(node, 7, first, "CURRENT --correction");
    };
    lost_calls(acme);
    has_copied(acme).await;
    let during_outage = now();
    restore(acme, &backup).await;
    lost_calls(acme);
    send(acme, 1, first, "SETTLED --correction");
    send(acme, 2, during_outage, "SETTLED");
    report(acme, 3, "SETTLED");
    close(acme, 4);
    let late = format!(
        "--as-of {during_outage} --record-activity --granted-at {}",
        day(5)
    );
    let answer = about(acme, 4, &format!("loan report L-4 --status CURRENT {late}")).to_string();
    assert!(answer.contains("not counted"), "{answer}");
    send(acme, 5, first, "CURRENT");
    // One close follows a correction that waits, and the other might be a repeat.
    send(acme, 6, first, "CURRENT --correction");
    close(acme, 6);
    close(acme, 7);
    send(acme, 9, first, "CURRENT --correction");
    about(
        acme,
        9,
        "activity close --case-ref L-9 --cause DISPUTE_UPHELD",
    );
    // A correction of the past resumes nothing.
    send(
        acme,
        7,
        first.minus(Span::from_secs(60)),
        "CURRENT --correction --balance 5",
    );
    // A correction resumes this loan, although another old report follows it.
    send(acme, 8, first.minus(Span::from_secs(60)), "CURRENT");
    close(acme, 8);
    send(acme, 8, first, "CURRENT --correction");
    send(acme, 8, during_outage, "CURRENT");
    assert_eq!(counted(acme).await, [1, 0, 0, 0, 1, 0, 1]);
    acme.restart().await;
    acme.ask("store acknowledge --why resent").success();
    assert_eq!(counted(acme).await, [0, 0, 0, 0, 1, 0, 0, 1, 0]);
}

/// How many loans count for each of the first people.
async fn counted<const N: usize>(node: &Node) -> [u32; N] {
    all_sent(node).await;
    let mut found = [0; N];
    for (who, loans) in (1..).zip(&mut found) {
        *loans = counts(node, who).await.1;
    }
    found
}

/// Imports a list with one person's loan, and returns the command that undoes it.
pub(super) fn import(node: &Node, who: usize, command: &str) -> String {
    let file = node.path("book.csv");
    super::write_book(&file, who, command);
    format!(
        "imports undo {}",
        node.ask(&format!("{command} {}", word(&file))).success()["import"]
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recorded_loan_that_waits_can_be_closed_erased_or_undone() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let record = |node: &Node, who: usize| {
        let answer = about(
            node,
            who,
            &format!("activity record --kind GRANTED --case-ref L-{who}"),
        );
        answer["statements"][0].as_str().expect("an id").to_owned()
    };
    let lost_calls = |node: &Node| {
        for who in 1..=7 {
            record(node, who);
            about(
                node,
                who,
                &format!("activity close --case-ref L-{who} --cause ERROR"),
            );
        }
        record(node, 1);
        record(node, 2);
        import(node, 3, "activity import");
        node.ask(&import(node, 8, "activity import")).success();
    };
    let backup = back_up(acme, "backup");
    lost_calls(acme);
    about(acme, 1, "activity dispute");
    let dispute = open_disputes(acme).await.remove(0);
    restore(acme, &backup).await;
    lost_calls(acme);

    for who in [2, 4] {
        acme.ask(&format!(
            "flag withdraw {} --cause REPAID",
            record(acme, who)
        ))
        .success();
    }
    record(acme, 5);
    let case = v1::ActivityCase {
        subject: Some(document(5)),
        case_ref: "L-5".into(),
        ..Default::default()
    };
    let request = v1::PreviewActivityRequest {
        close: vec![case],
        ..Default::default()
    };
    let preview = acme
        .activities()
        .await
        .preview_activity(request)
        .await
        .expect("it answers");
    assert_eq!(
        preview.get_ref().previews[0].state(),
        v1::ActivityState::Open
    );
    erase(acme, 6, "LAW").await;
    record(acme, 7);
    about(
        acme,
        7,
        "activity close --case-ref L-7 --cause DISPUTE_UPHELD",
    );
    record(acme, 9);
    // The first report of that number is for a co-borrower, so it does not cancel the close.
    let shared = format!(
        "--as-of {} --record-activity --granted-at {}",
        now(),
        day(5)
    );
    about(
        acme,
        10,
        &format!("loan report L-2 --status CURRENT {shared}"),
    );
    assert_eq!(counted(acme).await, [1, 1, 1, 0, 0, 0, 0, 0, 1]);
    acme.ask("store acknowledge --why resent").success();
    assert_eq!(counted(acme).await, [1, 0, 1, 0, 1, 0, 0, 0, 1]);
    assert_eq!(open_disputes(acme).await[0].deadline, dispute.deadline);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resent_import_takes_the_place_of_the_lost_one() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    // An import that the node still knows keeps its entry.
    import(acme, 5, "activity import");
    let lost_calls = |node: &Node| {
        for who in [2, 3, 4] {
            node.ask(&import(node, who, "activity import")).success();
        }
        [1, 2, 3, 4, 5].map(|who| import(node, who, "activity import"))
    };
    let backup = back_up(acme, "backup");
    lost_calls(acme);
    acme.ask(&import(acme, 6, "activity import")).success();
    let applications = |node: &Node| {
        node.ask(&import(node, 7, "activity import --kind APPLIED"))
            .success();
        import(node, 7, "activity import --kind APPLIED");
    };
    applications(acme);
    for who in [2, 4, 7] {
        about(acme, who, "activity dispute");
    }
    all_sent(acme).await;
    restore(acme, &backup).await;
    let [first, second, third, _, fifth] = lost_calls(acme);
    applications(acme);
    for undo in [second, import(acme, 6, "activity import")] {
        let undone = acme.ask(&undo).success()["effect"].take();
        assert_eq!(
            (&undone["items"], &undone["kept"]),
            (&1.into(), &0.into()),
            "{undone}"
        );
    }
    assert_eq!(counted(acme).await, [1, 1, 1, 1, 1, 0]);
    for command in [&*first, &fifth, "store acknowledge --why resent", &third] {
        acme.ask(command).success();
    }
    assert_eq!(counted(acme).await, [0, 0, 0, 1, 1, 0]);
    let disputed: Vec<_> = open_disputes(acme)
        .await
        .into_iter()
        .map(|it| it.case_ref)
        .collect();
    assert_eq!(disputed, ["L-4", "L-7"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_under_a_document_is_no_duplicate_of_one_under_a_phone() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let (acme, phone) = (rig.node(0), "--phone 13912345678");
    let (record, both) = (
        "record --kind GRANTED --case-ref L-1",
        format!("{phone} --passport DE:CF1X00001"),
    );
    for (command, named) in [(record, phone), ("dispute", phone), (record, &both)] {
        acme.ask(&format!("activity {command} {named}")).success();
    }
    report(acme, 1, &format!("CURRENT {both}"));
    assert_eq!(counted(acme).await, [1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn corrections_that_the_node_and_the_counter_have_both_lost_can_be_repeated() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let (database, as_of) = (database(&rig), now());
    let acme = &mut rig.consortium.nodes[0];
    let shared = format!("--record-activity --as-of {as_of}");
    let report = format!(
        "loan report L-1 {shared} --granted-at {} --status CURRENT",
        day(5)
    );
    let mistakes = |node: &Node| {
        about(node, 1, &report);
        import(node, 3, &format!("loan import {shared}"))
    };
    let correction = format!("{report} --correction");
    let undo = mistakes(acme);
    has_copied(acme).await;
    let (backup, dump) = (back_up(acme, "backup"), database.dump());
    acme.ask(&undo).success();
    eventually("the undone loan's key is destroyed", async || {
        acme.log()
            .contains("destroyed erased content")
            .then_some(())
            .ok_or_else(|| acme.log())
    })
    .await;
    about(acme, 2, &correction);
    assert_eq!(counted(acme).await, [0, 1, 0]);

    acme.terminate().await;
    database.restore(&dump);
    start_from_backup(acme, &backup).await;
    acme.signs().await;
    // A loan whose key is destroyed is missing from the backup, so the node needs its first report too.
    acme.ask(&mistakes(acme)).success();
    about(acme, 2, &correction);
    acme.ask("store acknowledge --why resent").success();
    assert_eq!(counted(acme).await, [0, 1, 0]);
}
