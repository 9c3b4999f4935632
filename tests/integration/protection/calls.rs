//! Callers that fail or hear nothing, and a counter that is down or nearly out of budget.

use interlock_client::Error;
use interlock_wire::v1;

use super::Lender;
use crate::support::approvals::owner;
use crate::support::doctor::doctor_output;
use crate::support::metrics::metric;
use crate::support::tokens::{create, with_token};
use crate::year::book::id_number;

fn application(who: usize) -> v1::CheckApplicationRequest {
    v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers: vec![id_number(who)],
            ..Default::default()
        }),
        case_ref: format!("A-{who}"),
        purpose: "loan application".to_owned(),
        consent: "K-1".to_owned(),
        ..Default::default()
    }
}

fn without_consent() -> v1::CheckApplicationRequest {
    v1::CheckApplicationRequest {
        consent: String::new(),
        ..application(1)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_stream_without_customers_is_listed() {
    let lender = Lender::start().await;
    let watch = async |customers| {
        let request = v1::WatchDecisionsRequest {
            customers,
            ..Default::default()
        };
        let mut platform = lender.node().platform().await;
        let stream = platform
            .watch_decisions(with_token(request, &lender.token))
            .await;
        stream.expect("the stream opens")
    };
    let without_loans = watch(true).await;
    lender.expect(&[]).await;

    assert_eq!(lender.send(&lender.current(0..3)).await, 0);
    lender.expect(&[("NO_CUSTOMERS", 3)]).await;
    let _of_everybody = watch(false).await;
    drop(without_loans);
    lender.expect(&[]).await;

    let _of_customers = watch(true).await;
    lender.expect(&[("NO_CUSTOMERS", 3)]).await;
    let request = v1::AddCustomersRequest {
        customers: vec![v1::Customer {
            reference: "C-1".to_owned(),
            identifiers: vec![id_number(1)],
            ..Default::default()
        }],
        ..Default::default()
    };
    lender
        .backend
        .call(&request)
        .await
        .expect("it is registered");
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_whose_calls_fail_is_named_until_they_succeed_or_stop() {
    let lender = Lender::start().await;
    let node = lender.node();
    let client = |token: &str| owner(node).with_token(token).expect("a well-formed token");
    let clerk = client(&create(
        node,
        "wang",
        &["--person", "wang", "--role", "apply"],
    ));
    for _ in 0..6 {
        clerk
            .call(&without_consent())
            .await
            .expect_err("consent is required");
    }
    lender.expect(&[]).await;

    for _ in 0..6 {
        let answer = lender.backend.call(&without_consent()).await;
        answer.expect_err("consent is required");
    }
    lender.expect(&[("FAILING_CALLS", 1)]).await;
    assert_eq!(lender.finding("FAILING_CALLS")["detail"], "loans");
    lender.wait(3).await;
    lender.expect(&[("FAILING_CALLS", 1)]).await;
    let list = clerk
        .call(&v1::GetProtectionRequest {})
        .await
        .expect("any token may ask");
    assert_eq!(list.conditions[0].tokens, [""; 0]);

    for who in 0..6 {
        lender
            .backend
            .call(&application(who))
            .await
            .expect("it is answered");
    }
    lender.expect(&[]).await;
    let series = "interlock_api_call_seconds_count{method=\"CheckApplication\"}";
    assert_eq!(metric(&lender.metrics, series).await.as_deref(), Some("18"));

    for _ in 0..10 {
        let answer = lender.backend.call(&without_consent()).await;
        answer.expect_err("consent is required");
    }
    lender.expect(&[("FAILING_CALLS", 1)]).await;
    node.ask("token revoke loans").success();
    lender.expect(&[]).await;

    for _ in 0..5 {
        let answer = lender.backend.call(&application(1)).await;
        answer.expect_err("the token is revoked");
    }
    lender.expect(&[("FAILING_CALLS", 1)]).await;
    assert_eq!(
        lender.finding("FAILING_CALLS")["detail"],
        "(no valid token)"
    );
    lender.wait(1).await;
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expiring_token_is_listed_until_it_is_revoked() {
    let lender = Lender::start_with(None, |_| {}).await;
    let options = [
        "--backend",
        "--role",
        "flag",
        "--until",
        "2090-01-04T01:00:00Z",
    ];
    create(lender.node(), "nightly", &options);
    lender.expect(&[]).await;
    lender.wait(49).await;
    lender.expect(&[("TOKEN", 1)]).await;
    lender.node().ask("token revoke nightly").success();
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopped_counter_and_a_low_budget_are_listed() {
    let mut lender = Lender::start().await;
    lender.setup.stop_counter().await;
    let page = lender.expect(&[("COUNTER", 1)]).await;
    assert!(page.contains("since "), "{page}");
    assert_eq!(doctor_output(lender.node()).0, Some(1));
    lender.setup.start_counter(10).await;
    lender.expect(&[]).await;

    let check = async |who| -> Result<_, Error> { lender.backend.call(&application(who)).await };
    for (applicants, expected) in [(0..5, &[][..]), (5..6, &[("COUNTER_BUDGET", 60)])] {
        for who in applicants {
            check(who).await.expect("there is budget");
        }
        lender.expect(expected).await;
    }
    let finding = lender.finding("COUNTER_BUDGET");
    assert_eq!(finding["state"], "WARNING");
    assert!(finding["why"].to_string().contains("drawdown"), "{finding}");

    lender.wait(24).await;
    lender.expect(&[]).await;
}
