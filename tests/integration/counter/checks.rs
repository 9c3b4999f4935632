//! The checks that a lender's node keeps, with a counter and without one.

use interlock_record::{Span, Time, hex};
use interlock_test_support::program::complete_policy;
use interlock_wire::v1::{self, IdType, Measure};
use prost_types::Timestamp;
use serde_json::{Value, json};

use super::loan_checks::restore;
use super::{
    Backing, POLICY, Rig, about, application, borrower, check, document, found, identifier, report,
    stores, try_check,
};
use crate::eventually;
use crate::support::approvals::owner;
use crate::support::backups::back_up;
use crate::support::consortium::{Consortium, run};
use crate::support::governed::word;
use crate::support::node::Node;

const DEVICE: [(IdType, &str); 1] = [(IdType::Device, "tablet-7")];

/// These columns of the exported checks of a case.
pub(super) fn exported(node: &Node, case: &str, columns: &[&str]) -> Value {
    let text = run(&[
        "export",
        "checks",
        "--format",
        "jsonl",
        "--node",
        &node.api(),
    ]);
    let rows = text
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let rows = rows.filter(|row| row["case_ref"] == case);
    rows.map(|row| {
        columns
            .iter()
            .map(|name| row[*name].clone())
            .collect::<Value>()
    })
    .collect()
}

/// For how long the first check of a case is kept.
fn kept_for(node: &Node, case: &str) -> Span {
    let first = exported(node, case, &["at", "expires_at"])[0].clone();
    let [at, end]: [Time; 2] = serde_json::from_value(first).expect("two times");
    end.since(at)
}

async fn last_check(node: &Node, who: usize, at: Option<Timestamp>) -> Option<v1::LastCheck> {
    let request = v1::ExplainRequest {
        subject: Some(document(who)),
        at,
        ..Default::default()
    };
    owner(node)
        .call(&request)
        .await
        .expect("it answers")
        .last_check
}

pub(super) async fn letter(node: &Node, who: usize, at: Option<Timestamp>) -> String {
    let (subject, language) = (Some(document(who)), "en".to_owned());
    let request = v1::GetNoticeRequest {
        subject,
        language,
        at,
        ..Default::default()
    };
    owner(node).call(&request).await.expect("it answers").text
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_outlasts_new_settings_a_second_check_and_an_outage() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    for who in 1..=7 {
        check(rig.node(0), who, &DEVICE).await;
    }
    rig.node(0)
        .reconfigure(|config| config["counter"]["review_people"] = 10.into());
    rig.consortium.nodes[0].restart().await;
    rig.consortium.connected(2).await;
    let acme = rig.node(0);
    let first = last_check(acme, 7, None).await.expect("it is stored");
    assert_eq!(first.measure(), Measure::Review);

    check(acme, 7, &[]).await;
    assert_eq!(
        last_check(acme, 7, None).await.map(|it| it.measure()),
        Some(Measure::None)
    );
    assert_eq!(
        exported(acme, "A-7", &["apply", "reasons"]),
        json!([["REVIEW", ["DEVICE"]], ["NONE", []]])
    );
    assert_eq!(kept_for(acme, "A-7"), Span::from_days(180));
    let listed = &about(acme, 7, "report person")["checks"];
    assert_eq!(
        [&listed[0]["apply"], &listed[1]["apply"]],
        ["REVIEW", "NONE"]
    );
    assert_eq!(listed[0]["expires_at"], listed[1]["expires_at"]);
    assert!(listed[0]["attributes"].is_object());

    rig.stop_counter().await;
    let text = letter(rig.node(0), 7, first.at).await;
    assert!(
        text.contains("by other people") && text.contains("any disputes"),
        "{text}"
    );
    let request = v1::CheckApplicationRequest {
        allow_unknown_counts: true,
        ..application(7, "B-7", &[])
    };
    try_check(rig.node(0), request)
        .await
        .expect("it is answered");
    assert_eq!(
        exported(rig.node(0), "B-7", &["complete", "lenders"]),
        json!([[false, null]])
    );
    assert!(
        last_check(rig.node(0), 7, None)
            .await
            .is_some_and(|it| it.counts.is_some())
    );

    rig.start_counter().await;
    eventually("the counter answers", async || {
        close_as_error(rig.node(0), borrower(7, &[]), "B-7").await
    })
    .await;
    assert_eq!(exported(rig.node(0), "B-7", &["complete"]), json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ring_counts_as_own_evidence_if_the_lender_has_seen_enough_of_it() {
    let rig = Rig::new(found(2), Backing::Memory);
    rig.node(0)
        .reconfigure(|config| config["counter"]["review_defaulted"] = 1.into());
    let rig = rig.run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    let measures = async |node: &Node, who: usize, device: &str| {
        check(node, who, &[(IdType::Device, device)]).await;
        let rows = exported(node, &format!("A-{who}"), &["apply", "own_measure"]);
        rows.as_array()
            .and_then(|it| it.last().cloned())
            .expect("it is stored")
    };
    for who in 1..=6 {
        check(acme, who, &DEVICE).await;
    }
    about(
        acme,
        9,
        "review exempt --greatest NONE --until 30d --by li --why test",
    );
    for (node, who, expected) in [
        (bolt, 7, ["REVIEW", "NONE"]),
        (acme, 6, ["REVIEW", "NONE"]),
        (acme, 8, ["REVIEW", "REVIEW"]),
        (acme, 9, ["NONE", "NONE"]),
    ] {
        assert_eq!(
            measures(node, who, DEVICE[0].1).await,
            json!(expected),
            "{who}"
        );
    }

    // bolt's applicants displace acme's from the links that the counter reads.
    for who in 100..230 {
        check(bolt, who, &DEVICE).await;
    }
    assert_eq!(
        measures(acme, 10, DEVICE[0].1).await,
        json!(["REVIEW", null])
    );
    assert_eq!(
        measures(bolt, 230, DEVICE[0].1).await,
        json!(["REVIEW", "REVIEW"])
    );

    // In a smaller ring, it depends on who has reported the default.
    for who in 11..=13 {
        check(acme, who, &[(IdType::Device, "tablet-8")]).await;
    }
    for (lender, alone) in [(bolt, "NONE"), (acme, "REVIEW")] {
        report(
            lender,
            11,
            "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
        );
        eventually("the default counts", async || {
            let got = measures(acme, 14, "tablet-8").await;
            if got == json!(["REVIEW", alone]) {
                Ok(())
            } else {
                Err(got.to_string())
            }
        })
        .await;
    }
}

pub(super) async fn close_as_error(
    node: &Node,
    borrower: v1::Borrower,
    case: &str,
) -> Result<(), String> {
    let case = v1::ActivityCase {
        borrower: Some(borrower),
        case_ref: case.to_owned(),
        ..Default::default()
    };
    let (activities, cause) = (vec![case], v1::WithdrawCause::Error.into());
    let request = v1::CloseActivityRequest {
        activities,
        cause,
        ..Default::default()
    };
    node.activities()
        .await
        .close_activity(request)
        .await
        .map(drop)
        .map_err(|it| it.to_string())
}

/// Checks an application under a passport and again with an identity number, and closes it as a mistake.
async fn a_mistake_loses_all_of_its_checks(node: &Node) {
    let passport = (IdType::Passport, "GBR 910239248");
    let applicant = v1::Applicant {
        identifiers: vec![identifier(passport.0, passport.1)],
        ..Default::default()
    };
    let request = v1::CheckApplicationRequest {
        applicant: Some(applicant),
        ..application(9, "A-9", &[])
    };
    try_check(node, request).await.expect("it is answered");
    check(node, 9, &[passport]).await;
    assert_eq!(
        exported(node, "A-9", &["apply"]),
        json!([["NONE"], ["NONE"]])
    );
    assert_eq!(kept_for(node, "A-9"), Span::from_days(90));
    check(node, 9, &[passport]).await;
    close_as_error(node, borrower(9, &[passport]), "A-9")
        .await
        .expect("it is closed");
    assert_eq!(exported(node, "A-9", &["apply"]), json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_leave_the_disk_with_their_application_and_lost_ones_are_rebuilt() {
    const CASE: &str = "Zq8-wXk4-Ju7p";
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    a_mistake_loses_all_of_its_checks(acme).await;

    let id = try_check(acme, application(1, CASE, &[]))
        .await
        .expect("it is answered")
        .activity;
    let is_stored = async |expected: bool| {
        let found = stores(acme, CASE.as_bytes());
        if found == expected {
            Ok(())
        } else {
            Err(format!("stored: {found}"))
        }
    };
    eventually("it is written unasked", async || is_stored(true).await).await;
    run(&[
        "store",
        "backup",
        "--node",
        &acme.api(),
        "--out",
        word(&acme.path("backup")),
    ]);
    acme.ask(&format!("flag erase {} --ground LAW", hex(&id)))
        .success();
    eventually("neither the store nor the backup has it", async || {
        is_stored(false).await
    })
    .await;

    let backup = back_up(acme, "before.backup");
    check(acme, 3, &[]).await;
    about(rig.node(1), 3, "activity dispute");
    close_as_error(acme, borrower(3, &[]), "A-3")
        .await
        .expect("it is closed");
    check(acme, 2, &[]).await;
    restore(&mut rig.consortium.nodes[0], &backup).await;
    rig.consortium.connected(2).await;
    assert!(last_check(rig.node(0), 2, None).await.is_some());
    eventually("it is rebuilt from the counter", async || {
        let rows = exported(rig.node(0), "A-2", &["apply", "lenders"]);
        if rows == json!([[null, 1]]) {
            Ok(())
        } else {
            Err(rows.to_string())
        }
    })
    .await;
    assert_eq!(
        exported(rig.node(0), "A-3", &["apply"]),
        json!([]),
        "a disputed mistake is not"
    );
}

/// What the first member is told about a proposed policy.
async fn review_and_preview(consortium: &Consortium, file: &std::path::Path) -> [Value; 2] {
    let acme = &consortium.nodes[0];
    let (draft, _) = consortium.propose(acme, &["--policy", word(file), "--effective-from", "+1h"]);
    let draft = std::fs::read_to_string(draft).expect("the program wrote it");
    let review = owner(acme)
        .review_charter(draft, |_| ())
        .await
        .expect("a review");
    [
        json!(review),
        acme.ask(&format!("policy preview {}", word(file)))
            .success(),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn previews_and_reviews_apply_the_activity_rules_to_the_last_checks() {
    let policy = complete_policy(POLICY);
    let consortium = Consortium::found_governed_with(&["acme", "bolt"], &policy, |_| String::new());
    let rig = Rig::new(consortium, Backing::Memory).run().await;
    let (acme, file) = (rig.node(0), rig.consortium.path("proposed.toml"));
    check(rig.node(1), 1, &[]).await;
    for who in [1, 2] {
        check(acme, who, &[]).await;
    }
    for (from, to, moves, caveats) in [
        (
            "\"REVIEW\"",
            "\"REDUCE_LIMIT\"",
            json!([["REVIEW", "REDUCE_LIMIT", 1]]),
            0,
        ),
        (
            "lenders = 2",
            "lenders = 3",
            json!([["REVIEW", "NONE", 1]]),
            0,
        ),
        ("\"7d\"", "\"3d\"", json!([]), 1),
    ] {
        std::fs::write(&file, complete_policy(&POLICY.replace(from, to))).expect("it is writable");
        for answer in review_and_preview(&rig.consortium, &file).await {
            let listed = answer["borrowers"].as_array().expect("a list").iter();
            let listed: Value = listed
                .map(|it| json!([it["from"], it["to"], it["count"]]))
                .collect();
            let notes = answer["caveats"].to_string();
            assert_eq!(
                (&listed, notes.matches("flags count: 1").count()),
                (&moves, caveats),
                "{to}"
            );
            assert!(notes.contains("your own applicants"), "{notes}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_counter_a_check_is_kept_with_what_the_lenders_own_flags_gave() {
    let policy = super::flags_only::policy().replace("CRITICAL = 4", "CRITICAL = 60")
        + "[[measure.OBSERVE.rule]]\npoints = 10\n";
    let consortium =
        Consortium::found_governed_with(&["acme", "bolt", "cato"], &policy, |_| String::new());
    consortium.nodes[2].reconfigure(|config| config["local"]["simulated"] = true.into());
    let consortium = consortium.run(3).await;
    let [acme, bolt, simulating] = [0, 1, 2].map(|index| &consortium.nodes[index]);
    a_mistake_loses_all_of_its_checks(acme).await;
    a_mistake_loses_all_of_its_checks(simulating).await;
    for node in [bolt, simulating] {
        report(
            node,
            1,
            "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
        );
    }
    for (node, expected) in [
        (bolt, ["OBSERVE", "OBSERVE"]),
        (acme, ["OBSERVE", "NONE"]),
        (simulating, ["NONE", "OBSERVE"]),
    ] {
        consortium.agreed().await;
        check(node, 1, &[]).await;
        assert_eq!(
            exported(node, "A-1", &["apply", "own_measure"]),
            json!([expected])
        );
    }

    let signed = "--until 30d --by li --why test";
    about(acme, 1, &format!("review override --measure LOCK {signed}"));
    about(bolt, 1, &format!("review exempt --greatest NONE {signed}"));
    for (node, measure) in [(acme, "LOCK"), (bolt, "NONE")] {
        try_check(node, application(1, "B-1", &[]))
            .await
            .expect("it is answered");
        assert_eq!(exported(node, "B-1", &["own_measure"]), json!([[measure]]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn partial_counts_are_stored_as_partial() {
    let rig = Rig::with_own_charter(found(2), Backing::Memory);
    super::mark_switched(rig.node(0));
    let rig = rig.run().await;
    let node = rig.node(0);
    eventually("it notices", async || {
        node.status()
            .await
            .counts_partial
            .then_some(())
            .ok_or_else(String::new)
    })
    .await;
    assert_eq!(
        about(node, 1, "activity check --case-ref A-1")["counts_partial"],
        true
    );
    assert_eq!(
        exported(node, "A-1", &["complete", "counts_partial"]),
        json!([[true, true]])
    );
    let (person, page) = (crate::importing::person(1), node.path("person.html"));
    let explained = about(node, 1, "explain");
    assert_eq!(explained["last_check_partial"], true);
    for language in [&[][..], &["--lang", "en"]] {
        let text = run(&[
            &["explain", "--id-number", &person, "--node", &node.api()],
            language,
        ]
        .concat());
        assert_eq!(text.matches("may be too low").count(), 1, "{text}");
        assert!(text.contains("last check, "), "{text}");
    }
    run(&[
        "report",
        "person",
        "--id-number",
        &person,
        "--lang",
        "en",
        "--out",
        word(&page),
        "--node",
        &node.api(),
    ]);
    let page = std::fs::read_to_string(page).expect("the program wrote it");
    assert!(page.contains("The answer was incomplete."), "{page}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_during_a_recovery_is_stored_as_incomplete_and_partial() {
    let mut rig = Rig::new(found(2), Backing::Memory);
    rig.options
        .initialise_after_loss()
        .await
        .expect("the store is set up");
    rig.start_counter().await;
    // The counter keeps waiting for the second member.
    rig.consortium = rig.consortium.run(1).await;
    assert!(check(rig.node(0), 1, &[]).await.counts_recovering);
    assert_eq!(
        exported(rig.node(0), "A-1", &["complete", "counts_partial"]),
        json!([[false, true]])
    );
}

mod ci {
    use super::*;
    use crate::cluster::fixture::Cluster;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn the_checks_of_every_node_in_a_cluster_are_stored_before_it_stops() {
        let mut rig = Rig::new(found(2), Backing::Memory);
        rig.start_counter().await;
        let mut cluster = Cluster::start(&mut rig.consortium).await;
        let (leader, [first, last]) = cluster.roles().await;
        for index in [first, leader] {
            check(&cluster.nodes[index], 1, &[]).await;
            cluster.nodes[index].terminate().await;
        }
        cluster.settled(&[last]).await;
        cluster.nodes[last].signs().await;
        assert_eq!(
            exported(&cluster.nodes[last], "A-1", &["apply"]),
            json!([["NONE"], ["NONE"]])
        );
    }
}
