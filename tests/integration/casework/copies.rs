//! A loan that is flagged under two documents and in its history is shown and counted as one.

use interlock_wire::v1;
use interlock_wire::v1::casework_client::CaseworkClient;
use serde_json::{Value, json};

use super::{Lender, SAMPLE};
use crate::eventually;
use crate::support::commands::{cli, json};
use crate::support::consortium::Consortium;
use crate::support::metrics::metric;
use crate::support::node::Node;
use crate::support::process::reserve_address;
use crate::support::stepped_clock::step;

pub(super) const WHO: &str = "--id-number 11010519491231002X --travel-permit H76543210";

/// Reports a loan as overdue on each date, and returns the first flag.
pub(super) fn report(node: &Node, loan: &str, dates: &[&str]) -> String {
    for date in dates {
        let state = "--status OVERDUE --days-overdue 95 --applied-measure LOCK --notice-ref N-1";
        json(
            node,
            &format!("loan report {loan} {WHO} --as-of {date} {state}"),
        );
    }
    let flags = json(node, &format!("flag get --case-ref {loan}"))["flags"].clone();
    let first = flags
        .as_array()
        .and_then(|flags| flags.last())
        .expect("a flag");
    first["statement"].as_str().expect("an id").to_owned()
}

/// A current report, and two that arrive late and become history.
pub(super) const DATES: [&str; 3] = ["2089-12-20", "2089-11-20", "2089-10-20"];

pub(super) fn text(node: &Node, line: &str) -> String {
    cli(node, "", line).expect("the command succeeds")
}

fn length(list: &Value) -> usize {
    list.as_array().expect("a list").len()
}

pub(super) async fn overview(node: &Node) -> v1::GetOverviewResponse {
    let mut casework = CaseworkClient::new(node.channel().await.expect("the node answers"));
    casework
        .get_overview(v1::GetOverviewRequest {})
        .await
        .expect("an overview")
        .into_inner()
}

/// The disputes of the first member's flags, and how many it has upheld.
async fn member_disputes(node: &Node) -> (u64, u64) {
    let casework = CaseworkClient::new(node.channel().await.expect("the node answers"));
    eventually("the members are counted", async || {
        let listed = casework
            .clone()
            .list_members(v1::ListMembersRequest {})
            .await;
        let listed = listed.expect("a list").into_inner();
        let counts = (listed.members[0].disputes, listed.members[0].upheld);
        (!listed.counting)
            .then_some(counts)
            .ok_or_else(|| "still counting".to_owned())
    })
    .await
}

#[tokio::test]
async fn explanations_name_the_documents_and_the_history() {
    let acme = Lender::start("auto", "").await;
    let flag = report(acme.node(), "L-1", &DATES);
    acme.run(&format!("dispute open {flag}"));
    acme.on("01-02").await;
    for command in [format!("explain {WHO}"), "flag list".to_owned()] {
        let shown = text(acme.node(), &command);
        let rows = |word: &str| {
            shown
                .lines()
                .filter(|it| it.contains("OVERDUE") && it.contains(word))
                .count()
        };
        assert_eq!(
            ["ID_NUMBER", "TRAVEL_PERMIT", "HISTORY"].map(rows),
            [3, 3, 4],
            "{shown}"
        );
    }
    let shown = text(acme.node(), &format!("explain {WHO} --lang en"));
    assert!(
        shown.contains("Travel permit") && shown.contains("past arrears"),
        "{shown}"
    );

    let hints = |word: &str| {
        let hints = acme.run(&format!("explain {WHO}"))["hints"].to_string();
        hints.matches(word).count()
    };
    assert_eq!(["is disputed", "cases of OVERDUE"].map(hints), [1, 0]);
    report(acme.node(), "L-2", &DATES[..1]);
    acme.on("01-03").await;
    assert_eq!(["is disputed", "has 2 cases of OVERDUE"].map(hints), [1, 1]);
}

#[tokio::test]
async fn the_issuer_counts_each_loan_and_dispute_once() {
    let metrics = reserve_address();
    let acme = Lender::start("auto", &format!("[metrics]\nlisten = \"{metrics}\"")).await;
    let flags = ["L-1", "L-2", "L-3"].map(|loan| report(acme.node(), loan, &DATES));
    for flag in &flags[..2] {
        acme.run(&format!("dispute open {flag}"));
    }
    acme.on("01-02").await;
    assert_eq!(
        metric(&metrics, "interlock_disputes_to_answer")
            .await
            .as_deref(),
        Some("2")
    );
    assert_eq!(overview(acme.node()).await.own_disputes, 2);
    for who in [WHO, "--travel-permit H76543210"] {
        for command in ["explain --borrower", "report person --by li --why access"] {
            assert_eq!(
                length(&acme.run(&format!("{command} {who}"))["disputes"]),
                2,
                "{command}"
            );
        }
    }

    acme.run(&format!("dispute resolve {} --outcome UPHELD", flags[0]));
    acme.run(&format!(
        "loan report L-3 {WHO} --as-of 2090-01-01 --status SETTLED"
    ));
    acme.on("01-03").await;
    let month = acme.run("report month 2090-01 --by li --why regulator");
    let counts = ["received", "upheld", "open"].map(|key| &month["dispute_counts"][key]);
    assert_eq!(json!([counts, month["repayments"]]), json!([[2, 1, 1], 1]));
    assert_eq!(
        (length(&month["disputes"]), length(&month["mistakes"])),
        (2, 1)
    );
    assert_eq!(member_disputes(acme.node()).await, (2, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn another_member_counts_each_dispute_once() {
    let consortium = Consortium::found_with(&["acme", "bolt"], SAMPLE)
        .run(2)
        .await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two members")
    };
    let [here, there] = ["L-1", "L-2"].map(|loan| report(acme, loan, &["10d", "40d"]));
    consortium.agreed().await;
    json(bolt, &format!("dispute open {there}"));
    json(acme, &format!("dispute open {here}"));
    eventually("all copies are disputed", async || {
        let flags = json(bolt, &format!("explain {WHO}"))["flags"].clone();
        let mut all = flags.as_array().into_iter().flatten();
        all.all(|it| it["disputed_since"].is_string())
            .then_some(())
            .ok_or(flags.to_string())
    })
    .await;
    assert_eq!(length(&json(bolt, "dispute list")["disputes"]), 2);
    assert_eq!(overview(bolt).await.other_disputes, 2);
    assert_eq!(
        length(&json(bolt, &format!("explain {WHO} --borrower"))["disputes"]),
        2
    );
    assert_eq!(member_disputes(bolt).await, (2, 0));
}

#[tokio::test]
async fn a_customer_is_queued_once_for_all_documents() {
    let metrics = reserve_address();
    let acme = Lender::start("manual", &format!("[metrics]\nlisten = \"{metrics}\"")).await;
    acme.register("reference,id_number,travel_permit\nC-1,11010519491231002X,H76543210\n");
    report(acme.node(), "L-1", &DATES);
    acme.on("01-02").await;
    assert_eq!(length(&acme.run("review list")["items"]), 1);
    assert_eq!(overview(acme.node()).await.queued, 1);
    assert_eq!(
        metric(&metrics, "interlock_review_waiting")
            .await
            .as_deref(),
        Some("1")
    );

    // A tag stands only for itself, so the other document is next.
    for _ in 0..2 {
        let item = acme.run("review list")["items"][0].clone();
        let tag = item["subject"].as_str().expect("a tag");
        acme.run(&format!(
            "review confirm --tag {tag} --measure LOCK --by li --why checked"
        ));
    }
    assert_eq!(length(&acme.run("review list")["items"]), 0);
}

#[tokio::test]
async fn a_later_copy_waits_as_soon_as_its_original_has_lapsed() {
    let acme = Lender::start("auto", "").await;
    let state = "--status OVERDUE --days-overdue 95 --applied-measure LOCK";
    acme.run(&format!(
        "loan report L-1 --id-number 11010519491231002X --as-of 2089-12-01 {state}"
    ));
    let flag = report(acme.node(), "L-1", &[]);
    acme.run(&format!("dispute open {flag}"));

    // The second document gets a copy of the dispute, with a later deadline.
    acme.on("01-02").await;
    report(acme.node(), "L-1", &["2090-01-01"]);
    for at in ["2090-01-20T23:59:00Z", "2090-01-21T00:01:00Z"] {
        step(acme.node(), at).await.expect("a later time");
        assert_eq!(overview(acme.node()).await.own_disputes, 1, "at {at}");
    }
}
