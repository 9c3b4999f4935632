//! Retries, paging, following and recalls against a scripted node, on a paused clock.

mod failover;
mod node;
mod proxy;
mod silence;

use std::time::Duration;

use interlock_wire::{refusal, refusal_for_now};
use tonic::{Code, Status};

use self::node::{Call, Node, Reply, reply};
use crate::token::Bearer;
use crate::view::ErrorReason;
use crate::{Error, Followed, IdType, MAX_SUBJECTS, Options, RestoreCounts, identifier, v1};

fn unavailable() -> Reply {
    Reply::Error(Status::unavailable("restarting"))
}

fn busy(seconds: u64) -> Reply {
    Reply::Error(refusal_for_now(
        ErrorReason::Overloaded,
        "busy",
        Duration::from_secs(seconds),
    ))
}

fn waits_ms(calls: &[Call]) -> Vec<u128> {
    calls
        .windows(2)
        .map(|pair| (pair[1].at - pair[0].at).as_millis())
        .collect()
}

/// Web frameworks need futures that can move between threads.
fn send<F: Future + Send>(future: F) -> F {
    future
}

#[tokio::test(start_paused = true)]
async fn a_write_backs_off_with_one_key_and_reports_it() {
    let (node, client) = Node::start((0..5).map(|_| unavailable()));
    let result = send(client.raise_flags(v1::RaiseFlagsRequest::default())).await;
    let Err(Error::Unconfirmed { key, .. }) = result else {
        panic!("{result:?}")
    };
    assert!(!key.is_empty());
    // `backon` doubles in floating point, and the timer rounds up to a millisecond.
    let waits = waits_ms(&node.calls());
    assert!(
        matches!(waits[..], [100, 200..=201, 400..=401]),
        "{waits:?}"
    );
    for call in node.calls() {
        assert_eq!(call.request::<v1::RaiseFlagsRequest>().idempotency_key, key);
    }
}

#[tokio::test(start_paused = true)]
async fn a_requested_delay_is_honoured_unless_it_is_long() {
    let (node, client) = Node::start([busy(10), reply(&()), busy(11)]);
    client.status().await.expect("the second attempt succeeds");
    let error = client.status().await.expect_err("the delay is too long");
    assert_eq!(
        error.refusal().and_then(|it| it.retry_after),
        Some(Duration::from_secs(11))
    );
    assert_eq!(waits_ms(&node.calls()), [10_000, 0]);
}

#[tokio::test(start_paused = true)]
async fn refusals_timeouts_and_new_tokens_are_not_retried() {
    let refused = Reply::Error(refusal(ErrorReason::NotProposed, "no"));
    let (node, client) = Node::start([refused, Reply::Silence, unavailable()]);
    let error = send(client.confirm(v1::ConfirmRequest::default()))
        .await
        .expect_err("refused");
    assert!(matches!(error, Error::Refused { .. }));
    assert_eq!(error.reason(), Some(&ErrorReason::NotProposed));
    assert!(matches!(
        send(client.verify_audit()).await,
        Err(Error::TimedOut { .. })
    ));
    let created = client.call(&v1::CreateTokenRequest::default()).await;
    assert!(matches!(created, Err(Error::Unavailable { .. })));
    assert_eq!(node.calls().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn users_share_a_connection_but_not_a_token() {
    let (node, shared) = Node::start((0..3).map(|_| reply(&())));
    let [one, two] = ["secret-1", "secret-2"].map(|it| shared.with_token(it).expect("a token"));
    for client in [&one, &two, &shared] {
        client.status().await.expect("an answer");
        assert!(!format!("{client:?}").contains("secret"));
    }
    let calls = node.calls();
    let sent: Vec<_> = calls
        .iter()
        .map(|call| call.authorization.as_deref())
        .collect();
    assert_eq!(
        sent,
        [Some("Bearer secret-1"), Some("Bearer secret-2"), None]
    );
    assert!(matches!(
        shared.with_token("a\nb"),
        Err(Error::InvalidToken)
    ));
}

#[test]
fn a_token_is_neither_logged_nor_sent_unencrypted() {
    let options = Options {
        token: Some("secret".to_owned()),
        ..Options::default()
    };
    assert!(!format!("{options:?}").contains("secret"));
    let remote = "http://node.example:7200".parse().expect("an address");
    assert!(matches!(
        Bearer::new(&remote, Some("secret")),
        Err(Error::InsecureToken(_))
    ));
    let mixed = format!("https://node.example:7200,{remote}")
        .parse()
        .expect("a list");
    let refused = Bearer::new(&mixed, Some("secret"));
    assert!(matches!(refused, Err(Error::InsecureToken(exposed)) if exposed == remote));
}

#[tokio::test(start_paused = true)]
async fn an_explanation_joins_all_pages_of_one_instant() {
    let at = Some(prost_types::Timestamp {
        seconds: 60,
        nanos: 0,
    });
    let page = |points, next: &str| {
        reply(&v1::ExplainResponse {
            at,
            flags: vec![v1::FlagAccount {
                points,
                ..Default::default()
            }],
            next_page_token: next.to_owned(),
            ..Default::default()
        })
    };
    let (node, client) = Node::start([page(1, "b"), page(2, "c"), page(3, "")]);
    let account = send(client.explain(identifier(IdType::Device, "d"), None))
        .await
        .expect("pages");
    assert_eq!(
        account
            .flags
            .iter()
            .map(|flag| flag.points)
            .collect::<Vec<_>>(),
        [1, 2, 3]
    );
    let requests: Vec<v1::ExplainRequest> = node.calls().iter().map(Call::request).collect();
    let asked: Vec<_> = requests
        .iter()
        .map(|it| (it.page_token.as_str(), it.at))
        .collect();
    assert_eq!(asked, [("", None), ("b", at), ("c", at)]);
}

#[tokio::test(start_paused = true)]
async fn a_failed_page_is_not_skipped() {
    let first = v1::ListQueueResponse {
        next_page: "b".to_owned(),
        ..Default::default()
    };
    let (node, client) = Node::start([reply(&first), Reply::Silence, reply(&())]);
    let mut pages = client.pages(v1::ListQueueRequest::default());
    assert!(matches!(pages.next().await, Ok(Some(_))));
    assert!(pages.next().await.is_err());
    assert!(matches!(pages.next().await, Ok(Some(_))));
    assert!(matches!(pages.next().await, Ok(None)));
    let page = |call: &Call| call.request::<v1::ListQueueRequest>().page;
    assert_eq!(
        node.calls().iter().map(page).collect::<Vec<_>>(),
        ["", "b", "b"]
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_resumes_after_its_last_cursor_until_it_is_refused() {
    let message = |cursor: &str| v1::WatchDecisionsResponse {
        kind: None,
        cursor: cursor.to_owned(),
    };
    let refused = Reply::Error(Status::out_of_range("too old"));
    let (node, client) = Node::start([
        reply(&message("c1")),
        unavailable(),
        reply(&message("")),
        refused,
    ]);
    let mut follower = send(client.follow(v1::WatchDecisionsRequest::default()))
        .await
        .expect("open");
    for expected in [
        Followed::Message(message("c1")),
        Followed::Disconnected,
        Followed::Reconnected,
        Followed::Message(message("")),
        Followed::Disconnected,
    ] {
        assert_eq!(send(follower.next()).await.expect("it continues"), expected);
    }
    assert_eq!(
        follower.next().await.expect_err("refused").code(),
        Some(Code::OutOfRange)
    );
    let cursor = |call: &Call| call.request::<v1::WatchDecisionsRequest>().cursor;
    assert_eq!(
        node.calls().iter().map(cursor).collect::<Vec<_>>(),
        ["", "c1", "c1", "c1"]
    );
    assert_eq!(waits_ms(&node.calls()), [250, 500, 250]);
}

#[tokio::test(start_paused = true)]
async fn neither_a_greeting_nor_a_warning_ends_the_backlog_on_any_connection() {
    use prost::Message as _;
    use v1::watch_decisions_response::Kind;

    let encode = |kind| {
        v1::WatchDecisionsResponse {
            kind: Some(kind),
            cursor: "c".to_owned(),
        }
        .encode_to_vec()
    };
    let caught_up = |early| {
        encode(Kind::CaughtUp(v1::StateEnd {
            early,
            ..Default::default()
        }))
    };
    let event = encode(Kind::Event(v1::DecisionEvent::default()));
    let messages = vec![
        caught_up(None),
        caught_up(Some(true)),
        event,
        caught_up(None),
    ];
    let (node, client) =
        Node::start([Reply::Messages(messages.clone()), Reply::Messages(messages)]);
    let request = v1::WatchDecisionsRequest::default();
    let mut follower = client.follow(request).await.expect("open");
    // Four messages, `Disconnected`, `Reconnected`, and the same four again.
    for read in 1..=10 {
        let followed = follower.next().await.expect("it continues");
        assert_eq!(
            follower.is_caught_up(),
            matches!(read, 4 | 10),
            "{read}: {followed:?}"
        );
    }
    for call in node.calls() {
        assert!(call.request::<v1::WatchDecisionsRequest>().early_warnings);
    }
}

#[tokio::test(start_paused = true)]
async fn replaced_flags_are_restored_in_batches_after_the_recall() {
    let preview = v1::PreviewRecallResponse {
        replaced: vec![v1::FlagDraft::default(); MAX_SUBJECTS + 1],
        summary: Some(v1::RecallSummary::default()),
    };
    let written = |effect: v1::StatementEffect, count| {
        let outcome = v1::StatementOutcome {
            effect: effect.into(),
            ..Default::default()
        };
        reply(&v1::PublishResponse {
            outcomes: vec![outcome; count],
            ..Default::default()
        })
    };
    let (node, client) = Node::start([
        reply(&preview),
        reply(&()),
        written(v1::StatementEffect::InEffect, MAX_SUBJECTS),
        written(v1::StatementEffect::Refused, 1),
    ]);
    let request = v1::RecallRequest {
        idempotency_key: "k".to_owned(),
        ..Default::default()
    };
    let (_, counts) = send(client.recall_and_restore(request))
        .await
        .expect("restored");
    assert_eq!(
        counts,
        RestoreCounts {
            raised: MAX_SUBJECTS,
            settled: 0,
            refused: 1
        }
    );
    let calls = node.calls();
    let methods: Vec<_> = calls
        .iter()
        .filter_map(|call| call.path.rsplit('/').next())
        .collect();
    assert_eq!(
        methods,
        ["PreviewRecall", "Recall", "RaiseFlags", "RaiseFlags"]
    );
    for (call, expected) in calls[2..].iter().zip([("k-0", MAX_SUBJECTS), ("k-1", 1)]) {
        let request: v1::RaiseFlagsRequest = call.request();
        assert_eq!(
            (request.idempotency_key.as_str(), request.flags.len()),
            expected
        );
        assert_eq!(request.over_quota(), v1::OverQuota::Refuse);
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_recalled_after_an_incomplete_preview() {
    let (node, client) = Node::start([reply(&v1::PreviewRecallResponse::default())]);
    let result = client
        .recall_and_restore(v1::RecallRequest::default())
        .await;
    assert!(matches!(result, Err(Error::IncompletePreview(None))));
    assert_eq!(node.calls().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_restore_gives_the_node_time_to_search_a_large_recall() {
    for (restore, seconds) in [(false, 10), (true, 300)] {
        let (node, client) = Node::start([Reply::Silence]);
        let request = v1::RecallRequest {
            restore,
            ..Default::default()
        };
        let begun = tokio::time::Instant::now();
        assert!(matches!(
            client.send_recall(request).await,
            Err(Error::Unconfirmed { .. })
        ));
        assert_eq!(
            (node.calls().len(), begun.elapsed().as_secs()),
            (1, seconds)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_effect_of_a_restore_gets_the_same_time() {
    let (_node, client) = Node::start([Reply::Silence]);
    let recall = Some(v1::RecallRequest {
        restore: true,
        ..Default::default()
    });
    let begun = tokio::time::Instant::now();
    let effect = client
        .effect_of(&v1::PreviewActionRequest {
            recall,
            ..Default::default()
        })
        .await;
    assert!(matches!(effect, Err(Error::TimedOut { .. })), "{effect:?}");
    assert_eq!(begun.elapsed().as_secs(), 300);
}

#[tokio::test(start_paused = true)]
async fn the_country_is_never_assumed() {
    let caller = |country: &str| {
        reply(&v1::GetCallerResponse {
            country: country.to_owned(),
            ..Default::default()
        })
    };
    let denied = Reply::Error(Status::permission_denied("not allowed"));
    let (_node, client) = Node::start([denied, caller(""), caller("KEN")]);

    let error = client.country().await.expect_err("the call is refused");
    assert_eq!(error.code(), Some(Code::PermissionDenied));
    let error = client.country().await.expect_err("the field is empty");
    assert!(matches!(error, Error::InvalidResponse(_)), "{error:?}");
    let country = client.country().await.expect("a country");
    assert_eq!(country.to_string(), "KEN");
}

#[tokio::test(start_paused = true)]
async fn a_call_that_the_node_lacks_is_an_error() {
    let (_node, client) = Node::start([Reply::Error(Status::unimplemented(""))]);
    let preview = client.effect_of(&v1::PreviewActionRequest::default()).await;
    let error = preview.expect_err("the node lacks the call").to_string();
    assert!(
        error.ends_with("does not support this call: upgrade it"),
        "{error}"
    );
}
