//! Checks, and where applications and loans go.

use interlock_wire::v1::{self, DiagnosticCode, LoanResult};

use super::loans::{code, current, send};
use super::{assert_refused, borrower, check, found, found_with, found_with_counter};
use crate::counter::fixture::granted;
use crate::eventually;
use crate::importing::person;
use crate::support::commands::{CONSENT, cli, json};
use crate::support::doctor::{self, text};

#[tokio::test]
async fn without_a_counter_applications_and_loans_stay_out_of_the_feeds() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];

    let answer = check(acme, 1);
    assert_eq!(answer["apply"], "NONE");
    assert_eq!(answer["complete"], true);
    let shared = v1::LoanReport {
        record_activity: true,
        ..current("L-1", 1)
    };
    assert_eq!(send(acme, shared).await.result(), LoanResult::Applied);
    let record = format!(
        "activity record --kind GRANTED --case-ref L-2 {}",
        borrower(1)
    );
    assert_refused(acme, &record, "NO_COUNTER");

    assert_eq!(acme.status().await.records, 0);
}

#[tokio::test]
async fn what_the_feeds_still_have_is_not_passed_off_as_a_current_count() {
    let mut consortium = found(&["acme"]).run(1).await;
    let acme = &mut consortium.nodes[0];
    acme.store_activity(&[granted(&person(1), "L-1")]).await;

    let lookup = json(
        acme,
        &format!("lookup --attributes {} {CONSENT}", borrower(2)),
    );
    assert_eq!(
        lookup["decisions"][0]["attributes"]["activity_unknown"],
        true
    );
    let explained = cli(acme, "", &format!("explain {}", borrower(1))).expect("it answers");
    assert!(explained.contains("may be too low"), "{explained}");
}

#[tokio::test]
async fn activity_rules_without_a_counter_fail_checks_instead_of_passing_everybody() {
    let consortium = found_with(&["acme"], &[]).run(1).await;
    let acme = &consortium.nodes[0];
    let line = format!("activity check {} --case-ref A-1 {CONSENT}", borrower(1));
    assert_refused(acme, &line, "COUNTER_UNAVAILABLE");

    let checked = doctor::check(acme);
    assert!(!checked.status.success());
    assert!(text(&checked.stderr).contains("counter"), "{checked:?}");
}

#[tokio::test]
async fn a_counter_that_the_charter_does_not_name_gets_nothing() {
    let other = found_with_counter(&["acme"]);
    let consortium = found(&["acme"]);
    other.connect_counter(&consortium.nodes[0]);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];

    assert_eq!(check(acme, 1)["complete"], true);
    assert_eq!(acme.status().await.counter, None);
}

#[tokio::test]
async fn a_node_that_is_cut_off_asks_for_proof() {
    let consortium = found(&["acme", "bolt", "coin"]).run(1).await;
    let answer = check(&consortium.nodes[0], 1);
    assert_eq!(answer["apply"], "REVIEW");
    assert_eq!(answer["complete"], false);
}

#[tokio::test]
async fn a_mistyped_document_does_not_pass_on_a_clean_phone() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let check = |who: &str| acme.ask(&format!("activity check {who} --case-ref A-1 {CONSENT}"));

    let mistyped = check("--id-number 999999199001010017 --phone 13912345678");
    assert_eq!(mistyped.json["apply"], "REVIEW", "{mistyped:?}");
    let bad_phone = check(&format!("{} --phone 139", borrower(1)));
    assert_eq!(bad_phone.json["apply"], "NONE", "{bad_phone:?}");
}

#[tokio::test]
async fn a_new_loan_is_either_shared_or_marked_as_private() {
    let consortium = found_with_counter(&["acme", "bolt", "coin"]).run(3).await;
    let [acme, bolt, coin] = &consortium.nodes[..] else {
        unreachable!("there are three");
    };

    let refused = send(acme, current("L-1", 1)).await;
    assert_eq!(refused.result(), LoanResult::Refused);
    assert_eq!(code(&refused), DiagnosticCode::LoanNotShared);

    for (loan, number, is_shared) in [("L-2", 2, false), ("L-1", 1, true)] {
        for node in [acme, bolt] {
            let report = v1::LoanReport {
                record_activity: is_shared,
                keep_private: !is_shared,
                ..current(loan, number)
            };
            assert_eq!(send(node, report).await.result(), LoanResult::Applied);
        }
    }
    eventually("the shared loans count", async || {
        let answer = check(coin, 1);
        let counts = answer["apply"] == "REVIEW" && answer["complete"] == true;
        counts.then_some(()).ok_or_else(|| answer.to_string())
    })
    .await;
    assert_eq!(check(coin, 2)["apply"], "NONE");

    eventually("the counter says that it keeps a history", async || {
        let status = acme.status().await.counter.unwrap_or_default();
        let keeps = status.keeps_history;
        keeps.then_some(()).ok_or_else(|| format!("{status:?}"))
    })
    .await;
}

#[tokio::test]
async fn no_command_passes_a_look_up_off_as_a_check() {
    let consortium = found(&["acme"]);
    let line = format!("check {}", borrower(1));
    assert_refused(&consortium.nodes[0], &line, "unrecognized subcommand");
}
