//! What staff are told about a loan's flags when its activity in the feeds is disputed.

use interlock_wire::v1;

use super::{Lender, WHO};
use crate::program::terminal::{terminal, typing};
use crate::support::approvals::owner;

#[tokio::test(flavor = "multi_thread")]
async fn a_dispute_as_repaid_points_to_the_flags_that_stay() {
    let acme = Lender::with_loan_in_feed("L-1").await;
    acme.overdue(
        WHO,
        "2089-12-31",
        "--record-activity --granted-at 2089-06-01T00:00:00Z",
    );
    acme.on("01-02").await;
    let dispute = format!("activity dispute {WHO} --ground REPAID --by li --why receipt");
    acme.run(&dispute);
    acme.on("01-03").await;

    let node = &acme.0.nodes[0];
    let list = v1::ListDisputesRequest {
        own_only: true,
        limit: 10,
        ..Default::default()
    };
    let flag = owner(node)
        .call(&list)
        .await
        .expect("it answers")
        .disputes
        .remove(0)
        .flag;
    let outcome = v1::Outcome::Upheld.into();
    let answer = v1::ResolveDisputeRequest {
        flag,
        outcome,
        ..Default::default()
    };
    let action = Some(v1::preview_action_request::Action::ResolveDispute(answer));
    let request = v1::PreviewActionRequest {
        action,
        ..Default::default()
    };
    let preview = owner(node).call(&request).await.expect("it answers");
    let warning = preview.effect.expect("an effect").warnings.remove(0);
    assert_eq!(
        warning.why_diagnostic,
        Some(v1::DiagnosticCode::LoanFlagsStay.into())
    );

    let again = format!("{dispute} --node {}", node.api());
    let shown = typing(terminal(&again.split(' ').collect::<Vec<_>>()), "").stdout;
    let shown = shown.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(shown.contains("dispute its flag"), "{shown}");
}
