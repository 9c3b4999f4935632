//! Concurrent look-ups through the Rust client share a stream, and behave as single calls do.

use std::path::Path;

use futures_util::future::try_join_all;
use interlock_client::{Client, Error};
use interlock_wire::v1::{self, Measure, Severity};
use tonic::Code;

use crate::eventually;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::approvals::owner;
use crate::support::calls::{flag, lookup_request, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::metrics::{http, metric};
use crate::support::process::reserve_address;
use crate::support::tokens::create;

const PROGRAM: &str = env!("CARGO_BIN_EXE_interlock");

/// A node on which subject 3 is flagged, and the address of its metrics.
async fn start(program: &Path) -> (Consortium, String) {
    let (mut consortium, metrics) = (Consortium::found(&["acme"]), reserve_address());
    consortium.nodes[0].reconfigure(|config| {
        // The last release needs this.
        config["api"]["tokens"] = "tokens.toml".into();
        config["metrics"]["listen"] = metrics.clone().into();
    });
    consortium.nodes[0].start_program(program);
    consortium.connected(1).await;
    consortium.nodes[0]
        .raise(flag(tag(3), Severity::High))
        .await;
    (consortium, metrics)
}

/// Makes concurrent look-ups, and checks that each caller gets its own answer.
async fn look_up_together(client: &Client) -> Result<Vec<()>, Error> {
    try_join_all((1..=20).map(async |number| {
        let request = v1::LookupRequest {
            subjects: vec![subject(tag(number))],
            ..lookup_request()
        };
        let decision = client.call(&request).await?.decisions.remove(0);
        assert_eq!(decision.subject, tag(number).0);
        assert_eq!(
            decision.consortium.expect("a full answer").announced() != Measure::None,
            number == 3
        );
        Ok(())
    }))
    .await
}

async fn unary_calls(metrics: &str, token: &str) -> Option<String> {
    let labels = format!(r#"method="Lookup",token="{token}",code="OK""#);
    metric(metrics, &format!("interlock_api_calls_total{{{labels}}}")).await
}

async fn until_streamed(client: &Client, metrics: &str, token: &str) {
    eventually("look-ups need no unary call", async || {
        let before = unary_calls(metrics, token).await;
        look_up_together(client).await.expect("all are answered");
        let after = unary_calls(metrics, token).await;
        if before.is_some() && before == after {
            Ok(())
        } else {
            Err(format!("{after:?} calls"))
        }
    })
    .await;
}

#[tokio::test]
async fn the_stream_keeps_errors_and_tokens_apart_and_survives_a_crash() {
    let (mut consortium, metrics) = start(PROGRAM.as_ref()).await;
    let node = &mut consortium.nodes[0];
    let [first, second, third] =
        ["first", "second", "third"].map(|it| create(node, it, &["--role=lookup"]));
    let client = owner(node).with_token(&first).expect("a valid token");
    until_streamed(&client, &metrics, "first").await;

    let error = client
        .call(&v1::LookupRequest::default())
        .await
        .expect_err("it names nobody");
    assert_eq!(
        error.refusal().expect("the node refuses").violations[0].0,
        "subjects"
    );
    let code = async |client: &Client| {
        look_up_together(client)
            .await
            .expect_err("it is refused")
            .code()
    };
    let other = client
        .with_token(&create(node, "other", &["--role=flag"]))
        .expect("a valid token");
    assert_eq!(code(&other).await, Some(Code::PermissionDenied));

    client
        .clone()
        .replace_token(&second)
        .expect("a valid token");
    until_streamed(&client, &metrics, "second").await;
    owner(node)
        .call(&v1::RevokeTokenRequest {
            name: "second".to_owned(),
        })
        .await
        .expect("it exists");
    assert_eq!(code(&client).await, Some(Code::Unauthenticated));

    client.replace_token(&third).expect("a valid token");
    until_streamed(&client, &metrics, "third").await;
    node.kill();
    node.start();
    node.answers().await;
    look_up_together(&client).await.expect("all are answered");
}

#[tokio::test]
async fn a_token_with_limited_streams_keeps_them_for_its_followers() {
    for program in [PROGRAM.into()].into_iter().chain(NEWEST_RELEASE.program()) {
        let (consortium, metrics) = start(&program).await;
        let node = &consortium.nodes[0];
        let token = create(node, "backend", &["--role=lookup,watch", "--streams=1"]);
        let client = owner(node).with_token(&token).expect("a valid token");
        eventually("the shared stream has ended", async || {
            look_up_together(&client).await.expect("all are answered");
            let (_, ended) = http(&metrics, "GET /metrics").await;
            ended
                .find(r#"calls_total{method="StreamLookup""#)
                .ok_or("it is open".to_owned())
        })
        .await;
        client
            .call(&v1::WatchDecisionsRequest::default())
            .await
            .expect("its stream is free");
    }
}
