//! A large call of `ReportLoans` is written in parts, with the outcomes of an undivided call.

use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, LoanResult, LoanStatus};

use crate::support::consortium::Consortium;
use crate::support::tokens::{create, with_token};

const POLICY: &str = include_str!("../../../node-config/policy.toml");

/// A report on a loan whose borrower has no other.
fn report(number: u16, status: LoanStatus) -> v1::LoanReport {
    let by = Some(v1::identifier::By::Tag(
        (number + 1).to_be_bytes().repeat(16),
    ));
    let identifiers = vec![v1::Identifier {
        id_type: v1::IdType::IdNumber.into(),
        by,
    }];
    let is_overdue = status == LoanStatus::Overdue;
    let day = if is_overdue {
        "2026-02-27T00:00:00Z"
    } else {
        "2026-02-28T00:00:00Z"
    };
    v1::LoanReport {
        loan: format!("L-{number}"),
        borrower: Some(v1::Borrower {
            identifiers,
            ..Default::default()
        }),
        as_of: Some(day.parse().expect("a time")),
        status: status.into(),
        days_overdue: if is_overdue { 65 } else { 0 },
        applied_measure: is_overdue.then_some(v1::Measure::Freeze.into()),
        notice_ref: "N-1".to_owned(),
        keep_private: true,
        ..Default::default()
    }
}

#[tokio::test]
async fn parts_keep_related_reports_and_held_flags_together() {
    let config = "seen_every = \"36500d\"\n";
    let consortium =
        Consortium::found_fully(&["acme"], POLICY, config, |_, _| ",quota=60/1h".into());
    let clock = "[clock]\nstands_at = \"2026-03-01T00:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", clock);
    let consortium = consortium.run(1).await;
    let node = &consortium.nodes[0];
    let token = create(node, "job", &["--role", "lookup,flag"]);
    let mut client = LoansClient::new(node.channel().await.expect("the node runs"));

    let status = |number| {
        if number % 10 == 0 {
            LoanStatus::Overdue
        } else {
            LoanStatus::Current
        }
    };
    let mut loans: Vec<_> = (0..1_000)
        .map(|number| report(number, status(number)))
        .collect();
    // A second report on a loan extends the first part, and a borrower's second loan the next.
    loans[199] = report(0, LoanStatus::Settled);
    loans[499].borrower = report(200, LoanStatus::Current).borrower;
    let request = v1::ReportLoansRequest {
        loans,
        ..Default::default()
    };
    let whole = client
        .preview_loans(request.clone())
        .await
        .expect("a preview")
        .into_inner();
    let records = node.status().await.records;
    let divided = client
        .report_loans(with_token(request, &token))
        .await
        .expect("an answer")
        .into_inner();

    let summary = |response: &v1::ReportLoansResponse| -> Vec<_> {
        let outcomes = response.outcomes.iter();
        outcomes
            .map(|it| (it.result(), it.before, it.after, it.statements.len()))
            .collect()
    };
    assert_eq!(summary(&divided), summary(&whole));
    assert_eq!(divided.outcomes[0].result(), LoanResult::Superseded);
    assert_eq!(divided.outcomes[990].result(), LoanResult::Held);
    // One record for each of the three parts, and one for all held flags.
    assert_eq!(divided.sequence, records + 4);
}
