//! The summary of its check that a loan keeps: in reports, corrections and backups.

use std::path::Path;

use interlock_node_transport::system::clock::now;
use interlock_record::{Time, hex};

use super::{Backing, Rig, about, application, check, found, stores, try_check};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::backups::{back_up, restored};
use crate::support::governed::word;
use crate::support::node::Node;

const CASE: &str = "Zq8-wXk4-Ju7p";

/// The people whose report lists the answer to a check.
fn answered(node: &Node) -> Vec<usize> {
    let has_answer = |who: &usize| {
        let report = about(node, *who, "report person");
        report["checks"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|it| it["apply"] == "NONE")
    };
    (1..=6).filter(has_answer).collect()
}

fn import(node: &Node, who: usize, as_of: Time, granted_at: Option<Time>) {
    let (file, date) = (node.path("book.csv"), granted_at.map(|it| it.to_string()));
    let row = format!(
        "L-{who},{},{},CURRENT",
        person(who),
        date.unwrap_or_default()
    );
    std::fs::write(&file, format!("loan,id_number,granted_at,status\n{row}\n"))
        .expect("it is writable");
    node.ask(&format!(
        "loan import {} --as-of {as_of} --keep-private",
        word(&file)
    ))
    .success();
}

pub(super) async fn restore(node: &mut Node, backup: &Path) {
    node.terminate().await;
    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    let dropped = restored(backup, node, &[])["loans_dropped"].as_u64();
    assert_eq!(dropped.unwrap_or(0), 0);
    node.start();
    node.answers().await;
    node.signs().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unshared_loan_keeps_its_summary_until_a_correction_or_an_erasure() {
    Box::pin(keep_summaries(Rig::new(found(1), Backing::Memory))).await;
}

mod ci {
    use super::{Rig, found, keep_summaries};

    /// Under schema 1 nothing is rebuilt or sent again, so only the backup can have a summary.
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn an_unshared_loan_keeps_its_summary_without_the_counters_copies() {
        let Some(rig) = Rig::with_schema_1(found(1)) else {
            return;
        };
        Box::pin(keep_summaries(rig)).await;
    }
}

async fn keep_summaries(rig: Rig) {
    let mut rig = rig.run().await;
    let acme = &mut rig.consortium.nodes[0];
    let id = try_check(acme, application(1, CASE, &[]))
        .await
        .expect("it is answered")
        .activity;
    for who in 2..=6 {
        check(acme, who, &[]).await;
    }
    let at = now();
    let report = |node: &Node, who: usize, words: &str| {
        about(
            node,
            who,
            &format!("loan report {words} --as-of {at} --status CURRENT --keep-private"),
        );
    };
    for who in 1..=3 {
        report(acme, who, &format!("L-{who} --granted-at {at}"));
    }
    report(acme, 4, "A-4");
    // A date after `as_of` is ignored, and this loan's number is not its application's.
    report(acme, 5, &format!("L-5 --granted-at {}", now()));
    import(acme, 6, at, Some(at));
    // An import that was stored without the date is still recognised as the same.
    import(acme, 8, at, None);
    import(acme, 8, at, Some(at));
    assert_eq!(
        acme.ask("imports list").success()["imports"]
            .as_array()
            .map(Vec::len),
        Some(2)
    );

    // The daily scan also runs at a start.
    acme.terminate().await;
    acme.start();
    acme.answers().await;
    acme.signs().await;
    assert_eq!(
        about(acme, 1, "report person")["checks"]
            .as_array()
            .map(Vec::len),
        Some(1)
    );
    let backup = back_up(acme, "one.backup");
    restore(acme, &backup).await;
    assert_eq!(answered(acme), [1, 2, 3, 4, 6]);

    acme.ask(&format!("flag erase {} --ground LAW", hex(&id)))
        .success();
    assert_eq!(answered(acme), [2, 3, 4, 6]);
    eventually("it is purged", async || {
        if stores(acme, CASE.as_bytes()) {
            Err("it is stored".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
    restore(acme, &backup).await;
    assert_eq!(
        answered(acme),
        [2, 3, 4, 6],
        "the old backup has lost it too"
    );

    report(
        acme,
        2,
        &format!("L-2 --correction --granted-at {}", day(60)),
    );
    report(acme, 7, &format!("L-3 --correction --granted-at {at}"));
    assert!(!about(acme, 7, "report person").to_string().contains("A-3"));
    // An expired application is as unknown as one that the counter has lost.
    rig.stop_counter().await;
    rig.lose_database();
    rig.start_counter().await;
    let acme = rig.node(0);
    eventually("the counter answers", async || {
        try_check(acme, application(9, "A-9", &[]))
            .await
            .map(drop)
            .map_err(|it| it.to_string())
    })
    .await;
    about(acme, 4, "activity close --case-ref A-4 --cause ERROR");
    assert_eq!(answered(acme), [6]);
}
