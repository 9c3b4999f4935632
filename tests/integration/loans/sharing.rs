//! A new loan is shared or private by its lender's choice.

use interlock_client::{Borrower, IdType, PreviewLoans, identifier};
use interlock_node_transport::system::clock::now;
use interlock_test_support::program::without_activity_rules;
use interlock_wire::{timestamp, v1};

use super::reports::{ID, OVERDUE, POLICY, call};
use crate::eventually;
use crate::support::approvals::{approval, owner, pending, staff};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

const SHARED: &str = "--record-activity --granted-at 9d";

/// The result and the code of a report, which its preview must have too.
#[track_caller]
fn report(node: &Node, loan: &str, rest: &str) -> String {
    let [preview, outcome] = [" --dry-run", ""].map(|option| {
        let json = call(node, &format!("loan report {loan} {ID} {rest}{option}")).json;
        let parts = [&json["result"], &json["why_diagnostic"]["code"]];
        let parts: Vec<_> = parts.iter().filter_map(|it| it.as_str()).collect();
        parts.join(" ")
    });
    assert_eq!(preview, outcome);
    outcome
}

async fn unshared_loans(node: &Node) -> Option<(u64, u64)> {
    let answer = owner(node).call(&v1::GetReportingStatusRequest {}).await;
    let sharing = answer.expect("it answers").status?.sharing?;
    Some((sharing.unshared_loans, sharing.running_loans))
}

#[tokio::test(flavor = "multi_thread")]
async fn with_a_counter_a_new_current_loan_must_be_shared_or_private() {
    let consortium = Consortium::found_with(&["acme"], POLICY).with_counter();
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    let current = |rest: &str| format!("--status CURRENT --as-of {rest}");

    let refused = call(acme, &format!("loan report L-1 {ID} {}", current("3d")));
    assert_eq!(refused.code, Some(5));
    assert!(refused.stderr.contains("--keep-private"), "{refused:?}");
    for (loan, rest, expected) in [
        ("L-1", current("3d"), "REFUSED LOAN_NOT_SHARED"),
        ("L-1", current("3d --keep-private"), "APPLIED"),
        ("L-1", current("2d"), "APPLIED"),
        ("L-2", current(&format!("3d {SHARED}")), "APPLIED"),
        (
            "L-2",
            current("2d --keep-private"),
            "APPLIED LOAN_STAYS_SHARED",
        ),
        (
            "L-3",
            format!("--as-of 3d {OVERDUE}"),
            "APPLIED LOAN_NOT_SHARED",
        ),
        ("L-3", current("2d"), "APPLIED"),
        ("L-4", current("3d --keep-private"), "APPLIED"),
        (
            "L-4",
            "--status REPORTED_IN_ERROR --as-of 2d".to_owned(),
            "APPLIED",
        ),
        ("L-4", current("1d"), "REFUSED LOAN_NOT_SHARED"),
    ] {
        assert_eq!(report(acme, loan, &rest), expected, "{loan} {rest}");
    }

    // Only L-3 is neither shared nor private.
    eventually("the loans are counted", async || {
        let counts = unshared_loans(acme).await;
        (counts == Some((1, 3)))
            .then_some(())
            .ok_or(format!("{counts:?}"))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_that_another_call_has_shared_needs_no_choice() {
    let consortium = Consortium::found_with(&["acme"], POLICY).with_counter();
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    call(
        acme,
        &format!("activity record {ID} --kind GRANTED --case-ref L-1"),
    )
    .success();

    assert_eq!(
        report(acme, "L-1", "--status CURRENT --as-of 2d"),
        "APPLIED"
    );
    assert_eq!(
        report(acme, "L-1", "--status CURRENT --as-of 1d --keep-private"),
        "APPLIED LOAN_STAYS_SHARED"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_approval_finds_the_entry_that_spares_a_loan_the_choice() {
    let consortium = Consortium::found_with(&["acme"], POLICY).with_counter();
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    let record = format!("activity record {ID} --kind GRANTED --case-ref L-1");
    call(acme, &record).success();

    let borrower = Borrower::new([identifier(IdType::IdNumber, "11010519491231002X")]);
    let request = v1::ReportLoansRequest {
        loans: vec![v1::LoanReport {
            loan: "L-1".to_owned(),
            borrower: Some(borrower.into()),
            as_of: Some(timestamp(now())),
            status: v1::LoanStatus::Current.into(),
            ..Default::default()
        }],
        ..Default::default()
    };
    let id = pending(staff(acme, "li", "flag").call(&request).await);

    let approved = staff(acme, "wang", "review").call(&approval(id)).await;
    approved.expect("the report is applied");
    call(acme, "loan show L-1").success();
}

#[tokio::test]
async fn a_loan_that_only_waits_for_a_counter_needs_no_choice_and_can_become_private() {
    let consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    for (loan, rest) in [
        ("L-1", "3d"),
        ("L-2", &format!("3d {SHARED}")),
        ("L-2", "2d --keep-private"),
    ] {
        let rest = format!("--status CURRENT --as-of {rest}");
        assert_eq!(
            report(&consortium.nodes[0], loan, &rest),
            "APPLIED",
            "{rest}"
        );
    }
}

#[tokio::test]
async fn without_a_counter_no_choice_is_needed_but_both_are_refused() {
    let consortium = Consortium::found_with(&["acme"], &without_activity_rules(POLICY));
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    assert_eq!(
        report(acme, "L-1", "--status CURRENT --as-of 1d"),
        "APPLIED"
    );
    let shared = call(
        acme,
        &format!("loan report L-2 {ID} --as-of 1d {OVERDUE} {SHARED}"),
    );
    let statements = shared.success()["statements"].clone();
    assert!(
        statements[0]["kind"] == "FLAG" && statements[1].is_null(),
        "{statements}"
    );

    let borrower = Borrower::new([identifier(IdType::IdNumber, "11010519491231002X")]);
    let both = v1::LoanReport {
        loan: "L-3".to_owned(),
        borrower: Some(borrower.into()),
        as_of: Some(timestamp(now())),
        status: v1::LoanStatus::Current.into(),
        record_activity: true,
        granted_at: Some("2026-01-01T00:00:00Z".parse().expect("a time")),
        keep_private: true,
        ..Default::default()
    };
    let request = PreviewLoans(v1::ReportLoansRequest {
        loans: vec![both],
        ..Default::default()
    });
    let outcome = owner(acme)
        .call(&request)
        .await
        .expect("it answers")
        .outcomes
        .remove(0);
    assert_eq!(outcome.result(), v1::LoanResult::Refused);
    assert!(
        outcome.why.starts_with("loans[0].keep_private"),
        "{outcome:?}"
    );
}
