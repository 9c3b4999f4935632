//! Stored erasures that are in no index: today's program finishes them, and what they erased stays erased.

use std::path::Path;

use interlock_client::{IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::v1;

use super::counter::{Counter, has_drained};
use super::fixture::Released;
use super::releases::{ERASURES_0AC3781C, UNFINISHED_C1959F6};
use crate::counter::losses::has_copied;
use crate::eventually;
use crate::storage::erasure::holders;
use crate::support::commands::json;
use crate::support::node::{Node, PROGRAM};
use crate::support::stepped_clock::step;

/// The rule version of the flag whose erasure acme requested while the other members were unavailable.
const MARK: &[u8] = b"Rj5Mc8Gp3Fu0Ea7Ko2Wi";

/// Recorded in the feeds and at the counter, and erased at the counter.
const RECORDED: (&str, &str) = ("recorded", "--passport USA-recorded1");
/// Erased, and then recorded again.
const RETURNED: (&str, &str) = ("returned", "--passport USA-returned1");
/// Erased under a passport, and then reported with this document too.
const RENAMED: (&str, &str) = ("renamed", "--id-number 11010519491231002X");
/// Closed as an error, but not erased.
const CLOSED: (&str, &str) = ("closed", "--passport USA-closed1");

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_that_was_not_final_is_carried_out() {
    let release = &UNFINISHED_C1959F6;
    let released = Released::unpack(release);
    let data = released.path("acme/data");
    assert_ne!(holders(&data, MARK).len(), 0, "else this test sees nothing");

    let nodes = released.start().await;
    // The erasure becomes final with the other members' next records.
    let mut now: Time = release.now.parse().expect("a time");
    eventually("the flag is in no file", async || {
        now = now.plus(Span::from_secs(1));
        for node in &nodes {
            let stepped = step(&node.node, &now.to_string()).await;
            stepped.expect("the clock moves");
        }
        let held = holders(&data, MARK);
        held.is_empty()
            .then_some(())
            .ok_or_else(|| format!("{held:?}"))
    })
    .await;
}

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn what_only_the_audit_log_shows_as_erased_stays_erased() {
        Box::pin(super::what_only_the_audit_log_shows_as_erased_stays_erased()).await;
    }
}

async fn what_only_the_audit_log_shows_as_erased_stays_erased() {
    let release = &ERASURES_0AC3781C;
    let released = Released::unpack(release);
    let _counter = Counter::start(&released, Path::new(PROGRAM), release.now).await;
    let nodes = released.start().await;
    let acme = &nodes[0].node;
    eventually("the loans that had returned are erased again", async || {
        let loans = [RETURNED, RENAMED].map(|(_, who)| running_loans(acme, who));
        (loans == [0, 0])
            .then_some(())
            .ok_or_else(|| format!("{loans:?}"))
    })
    .await;

    // The application `applied` has the same history as the loan `recorded`.
    has_copied(acme).await;
    assert_eq!(json(acme, "activity switch")["skipped"], 2);
    for case in ["applied", "recorded"] {
        assert_withdrawn_from_feeds(acme, case).await;
    }
    let check = "activity check --passport USA-applied1 --case-ref applied";
    assert_eq!(json(acme, check)["known"], false);

    for (loan, running) in [(RECORDED, 0), (RETURNED, 0), (RENAMED, 0), (CLOSED, 1)] {
        assert_eq!(
            report_warns(acme, loan, release.now, ""),
            running == 0,
            "{loan:?}"
        );
        has_drained(&nodes[0]).await;
        assert_eq!(running_loans(acme, loan.1), running, "{loan:?}");
    }

    let later = "2090-01-01T03:00:02Z";
    step(acme, later).await.expect("the clock moves");
    report_warns(acme, RECORDED, "2090-01-01T03:00:01Z", "--correction");
    assert!(!report_warns(acme, RECORDED, later, ""));
    has_drained(&nodes[0]).await;
    assert_eq!(running_loans(acme, RECORDED.1), 1);
}

fn running_loans(node: &Node, who: &str) -> u64 {
    let found = json(node, &format!("activity check {who} --case-ref A-1"));
    found["seen"]["loans"].as_u64().expect("a count")
}

/// Reports a running loan. Returns whether the node warns that it was erased.
fn report_warns(node: &Node, (number, who): (&str, &str), as_of: &str, options: &str) -> bool {
    let report = format!(
        "loan report {number} {who} --as-of {as_of} --status CURRENT \
        --record-activity --granted-at 2089-12-27T00:00:00Z {options}"
    );
    let why = json(node, &report)["why"].to_string();
    why.contains("erased at the counter")
}

/// The preview of closing a case that has no entry shows its state in the feeds.
async fn assert_withdrawn_from_feeds(node: &Node, case: &str) {
    let request = v1::PreviewActivityRequest {
        close: vec![v1::ActivityCase {
            subject: Some(identifier(IdType::Passport, format!("USA-{case}1"))),
            case_ref: case.to_owned(),
            ..Default::default()
        }],
        ..Default::default()
    };
    let answer = node.activities().await.preview_activity(request).await;
    let found = answer.expect("it answers").into_inner().previews.remove(0);
    assert_eq!(
        (found.state(), found.history),
        (v1::ActivityState::Withdrawn, false),
        "{case}"
    );
}
