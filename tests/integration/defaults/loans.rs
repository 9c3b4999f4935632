//! Loan reports and imports.

use interlock_client::{Borrower, IdType, identifier};
use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time, hex};
use interlock_wire::timestamp;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, DiagnosticCode, LoanResult, LoanStatus, Measure};

use super::{assert_refused, borrower, found};
use crate::importing::person;
use crate::support::commands::cli;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

pub(super) fn current(loan: &str, number: usize) -> v1::LoanReport {
    let id_number = identifier(IdType::IdNumber, person(number));
    v1::LoanReport {
        loan: loan.to_owned(),
        borrower: Some(Borrower::new(vec![id_number]).into()),
        as_of: Some(timestamp(now())),
        status: LoanStatus::Current.into(),
        granted_at: Some(timestamp(now().minus(Span::from_secs(3_600)))),
        ..Default::default()
    }
}

fn overdue(loan: &str, number: usize, as_of: Time) -> v1::LoanReport {
    v1::LoanReport {
        as_of: Some(timestamp(as_of)),
        status: LoanStatus::Overdue.into(),
        days_overdue: 95,
        applied_measure: Some(Measure::Lock.into()),
        notice_ref: "N-1".to_owned(),
        granted_at: None,
        ..current(loan, number)
    }
}

fn days_ago(days: u16) -> Time {
    now().minus(Span::from_days(days))
}

async fn client(node: &Node) -> LoansClient<tonic::transport::Channel> {
    LoansClient::new(node.channel().await.expect("the node listens"))
}

pub(super) async fn send(node: &Node, report: v1::LoanReport) -> v1::LoanOutcome {
    let request = v1::ReportLoansRequest {
        loans: vec![report],
        ..Default::default()
    };
    let response = client(node).await.report_loans(request).await;
    response
        .expect("it answers")
        .into_inner()
        .outcomes
        .remove(0)
}

async fn stored(node: &Node, loan: &str) -> Option<v1::Loan> {
    let loans = vec![loan.to_owned()];
    let response = client(node)
        .await
        .get_loans(v1::GetLoansRequest { loans })
        .await;
    response.expect("it answers").into_inner().loans.pop()
}

pub(super) fn code(outcome: &v1::LoanOutcome) -> DiagnosticCode {
    outcome.why_diagnostic.as_ref().expect("a cause").code()
}

#[tokio::test]
async fn a_nightly_report_changes_only_what_has_changed() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let first = send(acme, overdue("L-1", 1, days_ago(3))).await;
    assert_eq!(first.after(), Measure::ReduceLimit);

    let unchanged = send(acme, overdue("L-1", 1, days_ago(2))).await;
    assert_eq!(unchanged.statements, [], "it uses none of the quota");

    let wrong_id = send(acme, overdue("L-1", 2, days_ago(1))).await;
    assert_eq!(wrong_id.result(), LoanResult::Refused);
    assert_eq!(code(&wrong_id), DiagnosticCode::LoanNeedsConfirmation);
}

#[tokio::test]
async fn arrears_need_a_notice_and_one_unit_of_the_currency() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let without_notice = v1::LoanReport {
        notice_ref: String::new(),
        ..overdue("L-1", 1, now())
    };
    let refused = send(acme, without_notice).await;
    assert_eq!(refused.result(), LoanResult::Refused);
    assert!(refused.why.contains("notice"), "{refused:?}");

    for (number, amount, measure) in [(2, "0.99", Measure::None), (3, "1", Measure::ReduceLimit)] {
        let report = v1::LoanReport {
            overdue_amount: amount.to_owned(),
            ..overdue(&format!("L-{number}"), number, now())
        };
        assert_eq!(send(acme, report).await.after(), measure, "{amount}");
    }
}

#[tokio::test]
async fn a_nightly_report_does_not_undo_an_unanswered_dispute() {
    let consortium = found(&["acme"]);
    let start: Time = "2100-01-01T00:00:00Z".parse().expect("a time");
    consortium.nodes[0].set("clock.stands_at", start.to_string());
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    let flagged = send(acme, overdue("L-1", 1, start)).await;
    let open = format!("dispute open {}", hex(&flagged.statements[0].statement));
    cli(acme, "", &open).expect("the dispute opens");

    let later = start.plus(Span::from_days(21));
    step(acme, &later.to_string()).await.expect("a later time");
    let blocked = send(acme, overdue("L-1", 1, later)).await;
    assert_eq!(code(&blocked), DiagnosticCode::LoanDisputeLapsed);
    assert_eq!(blocked.after(), Measure::None);
}

#[tokio::test]
async fn an_import_sends_nothing_that_it_has_guessed() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let list = format!(
        "Loan No,ID Card,Loan Status,Close Date\nL-1,{},Charged Off,2026-01-05\n",
        person(1)
    );
    std::fs::write(acme.path("list.csv"), list).expect("the directory is writable");

    let import = "loan import list.csv --as-of 2026-01-06 --applied-measure LOCK --yes";
    assert_refused(acme, import, "--confirm-map");
    assert_eq!(stored(acme, "L-1").await, None);
}

#[tokio::test]
async fn a_time_without_an_offset_is_in_the_nodes_zone() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let (who, noon) = (borrower(1), "2026-01-05T12:00:00");
    let report = format!("loan report L-1 {who} --status CURRENT --as-of {noon}");
    cli(acme, "", &report).expect("the report is valid");

    let list = format!("loan,id_number,status\nL-2,{},CURRENT\n", person(1));
    std::fs::write(acme.path("list.csv"), list).expect("the directory is writable");
    let import = format!("loan import list.csv --as-of {noon} --yes");
    cli(acme, "", &import).expect("it has our own titles");

    let expected = timestamp("2026-01-05T05:00:00Z".parse().expect("a time"));
    for loan in ["L-1", "L-2"] {
        let as_of = stored(acme, loan).await.and_then(|it| it.as_of);
        assert_eq!(as_of, Some(expected), "{loan}");
    }
}
