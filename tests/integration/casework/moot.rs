//! A dispute in whose scope nothing counts is no open work, and misses no deadline.

use interlock_record::{
    FeedHead, Statement, VerifiedRecord, Withdraw, WithdrawCause, statement_id,
};
use interlock_wire::v1;
use serde_json::json;

use super::Lender;
use super::copies::{DATES, WHO, overview, report, text};
use crate::eventually;
use crate::support::calls::tag;
use crate::support::consortium::Consortium;
use crate::support::hostile::{feed, harm, record, records};
use crate::support::metrics::metric;
use crate::support::process::reserve_address;

#[tokio::test]
async fn a_moot_dispute_is_neither_waiting_nor_lapsed() {
    let metrics = reserve_address();
    let acme = Lender::start("auto", &format!("[metrics]\nlisten = \"{metrics}\"")).await;
    let waiting = async || {
        let deadline = metric(&metrics, "interlock_dispute_deadline_timestamp_seconds").await;
        json!([
            overview(acme.node()).await.own_disputes,
            metric(&metrics, "interlock_disputes_to_answer").await,
            deadline.is_some(),
            acme.run(&format!("explain {WHO}"))["hints"]
                .to_string()
                .contains("must answer"),
            acme.run("dispute list")["disputes"][0]["moot"] == true,
            acme.run(&format!("lookup {WHO} --attributes"))["decisions"][0]["attributes"]["open_disputes"],
        ])
    };
    let month = || {
        let month = acme.run("report month 2090-01 --by li --why regulator");
        json!(["received", "open", "lapsed", "moot"].map(|key| &month["dispute_counts"][key]))
    };
    let letter = || text(acme.node(), &format!("explain {WHO} --borrower --lang en"));
    let flag = report(acme.node(), "L-1", &DATES);
    acme.run(&format!("dispute open {flag}"));

    // The loan's history is still in dispute.
    let withdrawn = acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    assert!(
        !withdrawn.to_string().contains("DISPUTE_MOOT"),
        "{withdrawn}"
    );
    acme.on("01-02").await;
    assert_eq!(waiting().await, json!([1, "1", true, true, false, 1]));
    assert!(letter().contains("The answer is due"));

    let error = acme.run(&format!(
        "loan report L-1 {WHO} --as-of 2090-01-01 --status REPORTED_IN_ERROR"
    ));
    assert!(error.to_string().contains("stays open until"), "{error}");
    acme.on("01-03").await;
    assert_eq!(waiting().await, json!([0, "0", false, false, true, 0]));
    for day in ["01-04", "01-25"] {
        acme.on(day).await;
        assert_eq!(month(), json!([1, 0, 0, 1]), "on {day}");
        let letter = letter();
        assert!(
            letter.contains("no longer counts") && !letter.contains("answer"),
            "{letter}"
        );
    }
}

#[tokio::test]
async fn a_new_flag_makes_a_moot_dispute_wait_again() {
    let acme = Lender::start("auto", "").await;
    let flag = acme.flag("--device device-1", "OVERDUE");
    acme.run(&format!("dispute open {flag}"));
    acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    assert_eq!(overview(acme.node()).await.own_disputes, 0);
    acme.flag("--device device-1", "OVERDUE");
    assert_eq!(overview(acme.node()).await.own_disputes, 1);
    acme.on("01-25").await;
    assert_eq!(
        acme.run("report month 2090-01 --by li --why x")["dispute_counts"]["lapsed"],
        1
    );
}

#[tokio::test]
async fn a_listed_dispute_follows_registrations_expiry_and_its_answer() {
    let acme = Lender::start("auto", "").await;
    let customers = async || {
        let mut review = acme.node().review().await;
        let listed = review.list_disputes(v1::ListDisputesRequest::default());
        let mut disputes = listed.await.expect("a page").into_inner().disputes;
        disputes.remove(0).customers
    };
    let flag = acme.flag("--id-number 11010519491231002X", "ABNORMAL_OPERATION");
    acme.on("03-25").await;
    acme.run(&format!("dispute open {flag}"));
    assert!(customers().await.is_empty());

    acme.register("reference,id_number\nC-1,11010519491231002X\n");
    assert_eq!(customers().await, ["C-1"]);
    assert_eq!(overview(acme.node()).await.own_disputes, 1);

    // The flag has expired after 90 days.
    acme.on("04-02").await;
    assert_eq!(acme.run("dispute list")["disputes"][0]["moot"], true);
    assert_eq!(overview(acme.node()).await.own_disputes, 0);

    acme.run(&format!("dispute resolve {flag} --outcome UPHELD"));
    assert_eq!(acme.run("dispute list")["disputes"], json!([]));
}

#[tokio::test]
async fn a_dispute_waits_again_once_a_fork_voids_the_withdrawal_of_its_flag() {
    let consortium = Consortium::start(&["acme", "bolt", "mallory"], 2).await;
    let acme = &consortium.nodes[0];
    let key = consortium.traitor().key;
    let seal = |head: &FeedHead, statement| {
        record(
            head,
            &key,
            consortium.context(feed("mallory", 1)),
            statement,
        )
    };
    let stream = consortium.meet(acme).await;
    let send = async |record: &VerifiedRecord| {
        stream
            .send(Some(records(&[record.signed().encode()])))
            .await;
    };
    let expect_moot = async |expected: bool| {
        eventually("the list follows", async || {
            let listed = acme.ask("dispute list").success();
            let is_moot = listed["disputes"][0]["moot"] == true;
            (is_moot == expected)
                .then_some(())
                .ok_or(listed.to_string())
        })
        .await;
    };

    let flagged = seal(&FeedHead::empty(), harm(tag(1)));
    let statement = statement_id(&flagged.id(), 0);
    send(&flagged).await;
    eventually("the flag can be disputed", async || {
        let opened = acme.ask(&format!("dispute open {statement}"));
        (opened.code == Some(0)).then_some(()).ok_or(opened.stderr)
    })
    .await;

    let head = FeedHead::empty().next(&flagged).expect("it is the first");
    let cause = WithdrawCause::Error;
    let withdrawal = Statement::Withdraw(Withdraw { statement, cause }).encode();
    send(&seal(&head, withdrawal.expect("it is valid"))).await;
    expect_moot(true).await;
    send(&seal(&head, harm(tag(2)))).await;
    expect_moot(false).await;
}
