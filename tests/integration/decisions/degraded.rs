//! A degraded node's checks give at least REVIEW, and say why.

use interlock_client::{IdType, identifier};
use interlock_wire::v1::{self, DegradedReason, Measure, Severity};
use serde_json::json;

use crate::importing::person;
use crate::support::approvals::owner;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::calls::{check_request, flag, tag};
use crate::support::commands::{CONSENT, cli, json};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

/// Restores a node from a new backup, which degrades it until the loss is acknowledged.
pub(super) async fn lose_data(node: &mut Node) {
    let backup = back_up(node, "one.backup");
    node.terminate().await;
    start_from_backup(node, &backup).await;
    node.degraded(&[DegradedReason::DataLoss]).await;
}

pub(super) async fn acknowledge(node: &Node) {
    run(node, "store acknowledge --why restored");
    node.ready().await;
}

#[track_caller]
pub(super) fn run(node: &Node, line: &str) -> String {
    cli(node, "", line).expect(line)
}

fn who(number: usize) -> String {
    format!("--id-number {}", person(number))
}

/// The measure, `decided_by` and `complete` for an applicant with a device that all of them use.
async fn check(node: &Node, number: usize) -> (Measure, Option<u32>, bool) {
    let identifiers = vec![
        identifier(IdType::IdNumber, person(number)),
        identifier(IdType::Device, "kiosk-1"),
    ];
    let request = v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers,
            ..Default::default()
        }),
        case_ref: format!("A-{number}"),
        ..check_request()
    };
    let answer = owner(node).call(&request).await.expect("it answers");
    (answer.apply(), answer.decided_by, answer.complete)
}

#[tokio::test]
async fn only_the_lenders_own_decisions_prevail() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    let acme = &mut consortium.nodes[0];
    for (number, severity) in [(2, Severity::Medium), (3, Severity::High)] {
        let subject = Some(identifier(IdType::IdNumber, person(number)));
        let draft = v1::FlagDraft {
            subject,
            ..flag(tag(0), severity)
        };
        acme.raise(draft).await;
    }
    for action in [
        format!("override {} --measure NONE", who(4)),
        format!("exempt {} --greatest OBSERVE", who(5)),
        format!("override {} --measure LOCK", who(6)),
        "exempt --device kiosk-1 --greatest NONE".to_owned(),
    ] {
        run(acme, &format!("review {action} --until 9d --by li --why x"));
    }
    lose_data(acme).await;

    for (number, apply, decided_by) in [
        (1, Measure::Review, None),
        (2, Measure::Review, None),
        (3, Measure::Review, Some(0)),
        (4, Measure::None, None),
        (5, Measure::Observe, None),
        (6, Measure::Lock, Some(0)),
    ] {
        assert_eq!(
            check(acme, number).await,
            (apply, decided_by, false),
            "{number}"
        );
    }
    let drawdown = json(acme, &format!("loan check L-1 {} {CONSENT}", who(1)));
    assert_eq!(drawdown["apply"], "REVIEW");
    run(
        acme,
        &format!("lookup {} {CONSENT} --at-least OBSERVE", who(1)),
    );

    acknowledge(acme).await;
    assert_eq!(check(acme, 1).await, (Measure::None, None, true));
}

#[tokio::test]
async fn a_simulated_node_still_enforces_nothing() {
    let consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].set("local.simulated", true);
    let mut consortium = consortium.run(1).await;
    let acme = &mut consortium.nodes[0];
    lose_data(acme).await;
    assert_eq!(check(acme, 1).await, (Measure::None, None, false));
}

/// Checks one applicant twice and another only while the node is degraded, and reads every account of that.
async fn assert_explained(mut consortium: Consortium) {
    let acme = &mut consortium.nodes[0];
    lose_data(acme).await;
    let line = format!("activity check {} --case-ref A-1 {CONSENT}", who(1));
    let printed = run(acme, &line);
    assert!(
        printed.contains("apply REVIEW, only because the node is degraded"),
        "{printed}"
    );
    cli(acme, "", &format!("{line} --at-least REVIEW")).expect_err("it is not cleared");
    check(acme, 2).await;
    acknowledge(acme).await;
    assert_eq!(check(acme, 2).await, (Measure::None, None, true));

    let explained = run(acme, &format!("explain {}", who(1)));
    assert!(
        explained.contains("only because the node was degraded"),
        "{explained}"
    );
    let letter = |number| {
        run(
            acme,
            &format!("explain {} --borrower --lang en", who(number)),
        )
    };
    assert!(
        letter(1).contains("This says nothing about you"),
        "{}",
        letter(1)
    );
    assert!(!letter(2).contains("our own system"), "{}", letter(2));

    let report = json(acme, &format!("report person {}", who(1)));
    let stored = &report["checks"][0];
    assert_eq!(
        json!([stored["apply"], stored["degraded"], stored["own_measure"]]),
        json!(["REVIEW", true, null])
    );
    assert_eq!(report["lookups"][0]["apply"], "REVIEW");

    let results = json(acme, "report results");
    assert_eq!(results["degraded_applications"], 1);
    assert_eq!(results["measures"].as_array().map(Vec::len), Some(1));
    assert_eq!(results["measures"][0]["sharing"], "NONE");
    let page = run(acme, "report results --lang en");
    assert!(page.contains("degraded when it checked them: 1"), "{page}");
}

#[tokio::test]
async fn the_cause_is_stored_and_explained_without_a_counter() {
    assert_explained(Consortium::start(&["acme"], 1).await).await;
}

#[tokio::test]
async fn the_cause_is_stored_and_explained_with_a_counter() {
    assert_explained(Consortium::found(&["acme"]).with_counter().run(1).await).await;
}
