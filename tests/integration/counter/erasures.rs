//! An erased entry does not return through a report, the switch or a restored node.

use interlock_engine::ledger::rows::CopyKey;
use interlock_engine::ledger::{Column, Ledger as _, Row};
use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_store::Store;
use interlock_wire::v1;

use super::loan_checks::restore;
use super::losses::{erase, has_copied};
use super::{Backing, Rig, about, all_sent, counts, document, found, report};
use crate::importing::{day, person};
use crate::support::backups::{back_up, restored};
use crate::support::node::Node;

async fn preview(node: &Node, request: v1::PreviewActivityRequest) -> v1::ActivityPreview {
    let answer = node.activities().await.preview_activity(request).await;
    answer.expect("it answers").into_inner().previews.remove(0)
}

/// The preview of closing a case that has no entry shows its state in the feeds.
pub(super) async fn assert_withdrawn_from_feeds(node: &Node, who: usize, case: &str) {
    let (subject, case_ref) = (Some(document(who)), case.to_owned());
    let close = vec![v1::ActivityCase {
        subject,
        case_ref,
        ..Default::default()
    }];
    let found = preview(
        node,
        v1::PreviewActivityRequest {
            close,
            ..Default::default()
        },
    )
    .await;
    assert_eq!(
        (found.state(), found.history),
        (v1::ActivityState::Withdrawn, false),
        "{case}"
    );
}

fn record(node: &Node, who: usize) -> serde_json::Value {
    about(
        node,
        who,
        &format!("activity record --kind GRANTED --case-ref L-{who}"),
    )
}

fn warns(answer: &serde_json::Value) -> bool {
    answer
        .to_string()
        .contains("erased at the counter, for withdrawn consent")
}

/// The index of erasures in a stopped node's store.
fn erasure_index(node: &Node) -> Vec<Row> {
    let store = Store::open(&node.path("data"), [0; 8]).expect("the store opens");
    let (from, to) = (CopyKey::Erasure.prefix(), CopyKey::Erasure.of(&[0xff; 33]));
    store
        .range(Column::Retention, from, &to, 100)
        .expect("the store is readable")
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_loan_stays_unshared_until_a_later_correction() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    report(acme, 1, "CURRENT");
    let earlier = format!(
        "--as-of {} --record-activity --granted-at {}",
        now(),
        day(5)
    );
    for (who, ground) in (1..).zip(["CONSENT_WITHDRAWN", "LAW", "RETENTION", "ERROR", "OTHER"]) {
        erase(acme, who, ground).await;
        let old = format!("loan report L-{who} {earlier} --status CURRENT --correction");
        for answer in [
            about(acme, who, &old),
            report(acme, who, "CURRENT"),
            record(acme, who),
        ] {
            assert!(warns(&answer), "{ground}: {answer}");
        }
        assert_eq!(counts(acme, who).await.1, 0);
    }
    let overdue = report(
        acme,
        3,
        "OVERDUE --days-overdue 40 --applied-measure NONE --notice-ref N-1",
    );
    assert!(
        warns(&overdue),
        "another remark does not hide it: {overdue}"
    );
    let record = vec![v1::ActivityDraft {
        subject: Some(document(1)),
        kind: v1::ActivityKind::Granted.into(),
        case_ref: "L-1".into(),
        ..Default::default()
    }];
    let found = preview(
        acme,
        v1::PreviewActivityRequest {
            record,
            ..Default::default()
        },
    )
    .await;
    assert!(found.state() == v1::ActivityState::Ended && warns(&found.why.as_str().into()));
    let file = acme.path("book.csv");
    for import in [
        "activity import".to_owned(),
        format!("loan import --record-activity --as-of {}", now()),
    ] {
        super::write_book(&file, 4, &import);
        let output = acme.ask(&format!("{import} {}", file.display()));
        assert!(warns(&format!("{output:?}").into()), "{output:?}");
    }
    for who in [1, 2] {
        report(acme, who, "CURRENT --correction");
        assert!(!warns(&report(acme, who, "CURRENT")));
        assert_eq!(counts(acme, who).await.1, 1);
    }

    // The restored node is not started, because it could rebuild the index from its audit log.
    let backup = back_up(acme, "backup");
    let acme = &mut rig.consortium.nodes[0];
    acme.terminate().await;
    let index = erasure_index(acme);
    assert_ne!(index.len(), 0);
    std::fs::remove_dir_all(acme.path("data")).expect("the store exists");
    restored(&backup, acme, &[]);
    assert_eq!(erasure_index(acme), index);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_close_covers_a_report_from_a_clock_that_is_ahead_and_ends_with_a_correction() {
    // The notice delay must exceed the clock skew.
    let consortium = found(1).rewrite_charter(|text| {
        text.replace("max_clock_skew = \"50ms\"", "max_clock_skew = \"1h\"")
            .replace("notice_delay = \"1050ms\"", "notice_delay = \"2h\"")
    });
    let rig = Rig::new(consortium, Backing::Memory).run().await;
    let acme = rig.node(0);
    let send = |who: usize, as_of: Time, words: &str| {
        about(
            acme,
            who,
            &format!("loan report L-{who} --as-of {as_of} --status CURRENT {words}"),
        );
    };
    let (shared, at) = (format!("--record-activity --granted-at {}", day(5)), now());
    for (who, as_of) in [
        (6, at.plus(Span::from_secs(1_800))),
        (7, at.minus(Span::from_secs(3))),
    ] {
        send(who, as_of, &shared);
        assert_eq!(counts(acme, who).await.1, 1);
        about(
            acme,
            who,
            &format!("activity close --case-ref L-{who} --cause ERROR"),
        );
        assert_eq!(counts(acme, who).await.1, 0);
    }
    send(7, at.minus(Span::from_secs(3)), "--correction");
    send(7, at, &shared);
    assert_eq!(counts(acme, 7).await.1, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_node_sends_only_the_writes_that_never_arrived() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    rig.stop_counter().await;
    for who in 1..=3 {
        report(rig.node(0), who, "CURRENT --correction");
    }
    let backup = back_up(rig.node(0), "backup");
    rig.start_counter().await;
    all_sent(rig.node(0)).await;
    erase(rig.node(0), 1, "LAW").await;
    about(
        rig.node(0),
        2,
        "activity close --case-ref L-2 --cause ERROR",
    );
    report(rig.node(0), 3, "SETTLED");
    rig.stop_counter().await;

    let acme = &mut rig.consortium.nodes[0];
    restore(acme, &backup).await;
    // This write gets a number that the counter has seen.
    report(acme, 4, "CURRENT");
    acme.restart().await;
    rig.start_counter().await;
    has_copied(rig.node(0)).await;
    for (who, loans) in (1..).zip([0, 0, 0, 1]) {
        assert_eq!(counts(rig.node(0), who).await.1, loans, "person {who}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_that_is_resent_to_a_restored_node_revives_no_mistake() {
    resend_to_restored_node(Rig::new(found(1), Backing::Memory)).await;
}

mod ci {
    use super::{Rig, found, resend_to_restored_node};

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn a_resent_report_revives_no_mistake_with_a_backup_from_before_history() {
        if let Some(rig) = Rig::with_schema_1(found(1)) {
            resend_to_restored_node(rig).await;
        }
    }
}

async fn resend_to_restored_node(rig: Rig) {
    let mut rig = rig.run().await;
    let shared = format!("--record-activity --granted-at {}", day(5));
    about(
        rig.node(0),
        7,
        &format!(
            "loan report L-7 --as-of {} --status CURRENT --keep-private",
            now()
        ),
    );
    let (file, imported_at) = (rig.node(0).path("book.csv"), now());
    let book = format!(
        "loan,id_number,granted_at,status\nL-7,{},{},CURRENT\n",
        person(7),
        day(5)
    );
    std::fs::write(&file, book).expect("it is writable");
    let import = format!(
        "loan import --record-activity --as-of {imported_at} {}",
        file.display()
    );
    let imported = rig.node(0).ask(&import).success();
    report(rig.node(0), 1, "CURRENT");
    report(rig.node(0), 6, "CURRENT");
    all_sent(rig.node(0)).await;
    // The backup lacks loans 2 to 5.
    let backup = back_up(rig.node(0), "backup");
    rig.upgrade_counter().await;
    let acme = rig.node(0);
    has_copied(acme).await;
    let first = now();
    erase(acme, 6, "LAW").await;
    acme.ask(&format!("imports undo {}", imported["import"]))
        .success();
    let second = now();
    let send = |node: &Node, who: usize, as_of: Time, is_correction: bool| {
        let status = if is_correction {
            "CURRENT --correction"
        } else {
            "CURRENT"
        };
        about(
            node,
            who,
            &format!("loan report L-{who} {shared} --as-of {as_of} --status {status}"),
        );
    };
    for who in 1..=4 {
        send(acme, who, first, who == 3);
        about(
            acme,
            who,
            &format!("activity close --case-ref L-{who} --cause ERROR"),
        );
    }
    send(acme, 5, first, false);
    about(
        acme,
        5,
        &format!(
            "loan report L-5 --as-of {} --status REPORTED_IN_ERROR",
            now()
        ),
    );
    let later = now();
    all_sent(acme).await;
    rig.stop_counter().await;

    let acme = &mut rig.consortium.nodes[0];
    restore(acme, &backup).await;
    for who in 1..=5 {
        send(acme, who, first, who == 3);
    }
    send(acme, 4, second, false);
    report(acme, 6, "CURRENT --correction");
    rig.start_counter().await;
    let acme = rig.node(0);
    has_copied(acme).await;
    acme.ask("store acknowledge --why resent").success();
    all_sent(acme).await;
    for who in 1..=7 {
        assert_eq!(
            counts(acme, who).await.1,
            u32::from(who == 6),
            "person {who}"
        );
    }
    for (who, as_of) in [(1, later), (2, later), (3, later), (5, later), (7, first)] {
        send(acme, who, as_of, [2, 3].contains(&who));
        assert_eq!(counts(acme, who).await.1, 1, "person {who}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resent_correction_reopens_no_loan_and_warns() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let (backup, first) = (back_up(acme, "backup"), now());
    let correct = |node: &Node, who: usize, words: &str| {
        let shared = format!("--record-activity --granted-at {} --correction", day(5));
        about(
            node,
            who,
            &format!("loan report L-{who} --as-of {first} {shared} --status {words}"),
        )
        .to_string()
    };
    let causes = [Some("REPAID"), Some("OTHER"), Some("ERROR"), None];
    for (who, cause) in (1..).zip(causes) {
        correct(acme, who, "CURRENT");
        if let Some(cause) = cause {
            about(
                acme,
                who,
                &format!("activity close --case-ref L-{who} --cause {cause}"),
            );
        } else {
            correct(acme, who, "SETTLED");
        }
    }
    all_sent(acme).await;
    restore(acme, &backup).await;
    has_copied(acme).await;
    for who in 1..=causes.len() {
        for words in ["CURRENT --dry-run", "CURRENT"] {
            let answer = correct(acme, who, words);
            assert!(
                answer.contains("not counted") && !answer.contains("ACTIVITY"),
                "{answer}"
            );
        }
        all_sent(acme).await;
        assert_eq!(counts(acme, who).await.1, 0, "person {who}");
        assert!(
            !report(acme, who, "CURRENT --correction")
                .to_string()
                .contains("not counted")
        );
        all_sent(acme).await;
        assert_eq!(counts(acme, who).await.1, 1, "person {who}");
    }
}
