//! Drawdown checks: who may be asked about, what is counted, and what the node keeps.

use futures_util::future::join_all;
use interlock_node_transport::metrics::Endpoint as _;
use interlock_node_transport::system::clock::now;
use interlock_record::hex;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Put, Update};
use interlock_wire::v1::{self, IdType, Measure};
use serde_json::json;

use super::checks::{exported, letter};
use super::fixture::granted;
use super::losses::{database, has_copied};
use super::members::Caller;
use super::replays::import;
use super::ring_evidence::access_report;
use super::{
    Backing, Rig, about, all_sent, application, borrower, check, counts, found, identifier,
    on_both_stores, report,
};
use crate::eventually;
use crate::importing::{day, person};
use crate::program::terminal::{terminal, typing};
use crate::support::approvals::owner;
use crate::support::commands::CONSENT;
use crate::support::consortium::run;
use crate::support::hostile::reason;
use crate::support::node::Node;

const PASSPORT: &str = "USA910239241";

on_both_stores! {
    full: drawdown_checks_leave_a_fifth_of_the_budget;
}

/// Names the loan that [`report`] shares.
pub(super) fn drawdown(who: usize, more: &[(IdType, &str)]) -> v1::CheckDrawdownRequest {
    v1::CheckDrawdownRequest {
        applicant: application(who, "", more).applicant,
        loan: format!("L-{who}"),
        purpose: "test".to_owned(),
        consent: "K-1".to_owned(),
        ..Default::default()
    }
}

/// The answer, or the reason of the refusal.
pub(super) async fn ask(
    node: &Node,
    request: v1::CheckDrawdownRequest,
) -> Result<v1::CheckApplicationResponse, String> {
    let answer = node.activities().await.check_drawdown(request).await;
    answer
        .map(tonic::Response::into_inner)
        .map_err(|it| reason(&it))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_shared_loan_is_required() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    let phone = [(IdType::Phone, "13912345678")];
    report(acme, 1, "CURRENT --phone 13912345678");
    about(acme, 2, "activity record --kind GRANTED --case-ref L-2");
    for who in [1, 2, 1] {
        let answer = ask(acme, drawdown(who, &[])).await.expect("the loan runs");
        assert_eq!(answer.counts.map(|it| (it.lenders, it.loans)), Some((0, 1)));
        assert!(answer.complete && answer.recorded == Some(false) && answer.activity.is_empty());
    }
    assert_eq!(
        counts(bolt, 1).await.0,
        1,
        "only bolt's own application counts"
    );

    about(acme, 2, "activity close --case-ref L-2");
    report(acme, 3, "CURRENT");
    report(acme, 3, "SETTLED");
    let current = format!("--as-of {} --status CURRENT", now());
    about(
        acme,
        4,
        &format!("loan report L-4 {current} --keep-private"),
    );
    about(
        acme,
        5,
        &format!(
            "loan report L-5 {current} --record-activity --granted-at {}",
            day(1_200)
        ),
    );
    report(bolt, 6, "CURRENT");
    check(acme, 7, &[]).await;
    for (what, who, loan, expected) in [
        ("unknown", 1, "L-0", "NO_SUCH_ENTRY"),
        ("closed", 2, "L-2", "NO_SUCH_ENTRY"),
        ("settled", 3, "L-3", "NO_SUCH_ENTRY"),
        ("unshared", 4, "L-4", "NO_SUCH_ENTRY"),
        ("too old", 5, "L-5", "NO_SUCH_ENTRY"),
        ("another lender's", 6, "L-6", "NO_SUCH_ENTRY"),
        ("an application", 7, "A-7", "NO_SUCH_ENTRY"),
        ("of another user of the phone", 7, "L-1", "NO_SUCH_ENTRY"),
        ("empty", 1, "", "BAD_REQUEST"),
        ("too long", 1, "L".repeat(300).as_str(), "BAD_REQUEST"),
    ] {
        let request = v1::CheckDrawdownRequest {
            loan: loan.to_owned(),
            allow_unknown_counts: true,
            ..drawdown(who, &phone)
        };
        assert_eq!(
            ask(acme, request).await.expect_err(what),
            expected,
            "{what}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_identifiers_that_belong_to_the_borrower_are_counted() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    let more = [(IdType::Device, "tablet-7"), (IdType::Passport, PASSPORT)];
    for who in 2..=8 {
        check(bolt, who, &more[..1]).await;
    }
    bolt.ask(&format!(
        "activity record --kind GRANTED --case-ref P --passport {PASSPORT}"
    ))
    .success();
    report(acme, 1, "CURRENT");
    let seen = async || {
        let it = ask(acme, drawdown(1, &more)).await.expect("the loan runs");
        (
            it.apply(),
            it.counts.expect("counts").loans,
            it.shared_identifiers.len(),
            it.counts_partial,
        )
    };
    assert_eq!(seen().await, (Measure::None, 1, 0, true));
    let command = format!(
        "loan check L-1 --id-number {} --passport {PASSPORT} {CONSENT}",
        person(1)
    );
    assert!(
        acme.ask(&command)
            .stderr
            .contains("a document that the loan does not name")
    );
    check(acme, 1, &more[..1]).await;
    report(acme, 1, &format!("CURRENT --passport {PASSPORT}"));
    assert_eq!(seen().await, (Measure::Review, 2, 1, false));

    // The loan's entry is under the identity number.
    report(bolt, 1, "CURRENT");
    let mut request = drawdown(1, &[]);
    request.applicant.get_or_insert_default().identifiers =
        vec![identifier(IdType::Passport, PASSPORT)];
    assert_eq!(
        ask(acme, request).await.map(|it| it.apply()),
        Ok(Measure::ReduceLimit)
    );
}

async fn drawdown_checks_leave_a_fifth_of_the_budget(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    rig.options.limits.daily_budget = 50;
    let rig = rig.run().await;
    let acme = rig.node(0);
    report(acme, 1, "CURRENT");
    ask(acme, drawdown(1, &[])).await.expect("the loan runs");
    let answers = join_all((0..45).map(|_| ask(acme, drawdown(1, &[])))).await;
    let refusals: Vec<_> = answers.into_iter().filter_map(Result::err).collect();
    assert_eq!(refusals, ["COUNTER_BUDGET_USED"; 6]);
    for who in 0..10 {
        check(acme, who, &[]).await;
    }
    assert_eq!(super::refusal(acme).await, "COUNTER_BUDGET_USED");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unknown_loan_costs_one_call_to_the_counter() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let monitor = rig.instances[0]
        .monitor(None)
        .await
        .expect("it binds no address");
    let acme = rig.node(0);
    has_copied(acme).await;
    assert_eq!(
        ask(acme, drawdown(1, &[]))
            .await
            .expect_err("it is unknown"),
        "NO_SUCH_ENTRY"
    );

    let metrics = monitor.text().await.expect("metrics");
    assert!(
        metrics.contains(r#"call_seconds_count{operation="Drawdown"} 1"#),
        "{metrics}"
    );
    assert!(!metrics.contains(r#"operation="Get""#), "{metrics}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_terminal_and_a_pipe_name_the_threshold() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    report(rig.node(0), 1, "CURRENT");
    report(rig.node(1), 1, "CURRENT");
    let borrower = person(1);
    let api = rig.node(0).api();
    let words = [
        "loan",
        "check",
        "L-1",
        "--id-number",
        &borrower,
        "--purpose=test",
        "--consent=K-1",
        "--node",
        &api,
    ];
    let shown = typing(terminal(&words), "").stdout;
    assert!(shown.contains("LENDERS  THRESHOLD  UNTIL"), "{shown}");
    let piped = run(&words);
    assert!(piped.contains("LENDERS  THRESHOLD  UNTIL"), "{piped}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_that_has_ended_without_its_node_is_not_taken_for_an_outage() {
    let rig = Rig::new(found(2), Backing::Memory).stepped().run().await;
    let acme = rig.node(0);
    has_copied(acme).await;
    report(acme, 2, "CURRENT");
    ask(acme, drawdown(2, &[])).await.expect("the loan runs");

    // This stands for another node of acme's cluster.
    let sibling = Box::pin(Caller::connect(&rig, 0)).await;
    let page = Box::pin(sibling.try_call(Operation::CopyFrom(Vec::new())))
        .await
        .expect("a page");
    let id = page.copies.expect("copies").entries[0]
        .read()
        .expect("the loan")
        .id;
    let updates = vec![Update {
        id,
        action: Some(Action::Erase(true)),
        queued_at: 0,
    }];
    let erase = Operation::Put(Put {
        updates,
        ..Put::default()
    });
    Box::pin(sibling.try_call(erase))
        .await
        .expect("it is erased");
    assert_eq!(
        ask(acme, drawdown(2, &[])).await.expect_err("it is erased"),
        "NO_SUCH_ENTRY"
    );

    // Only the counter's clock moves, so the node's copy never shows that the dispute has lapsed.
    report(acme, 1, "CURRENT");
    all_sent(acme).await;
    about(rig.node(1), 1, "activity dispute --kind GRANTED");
    ask(acme, drawdown(1, &[]))
        .await
        .expect("a disputed loan runs");
    rig.wait_days(20);
    assert_eq!(
        ask(acme, drawdown(1, &[]))
            .await
            .expect_err("it has lapsed"),
        "NO_SUCH_ENTRY"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_that_the_counter_lacks_for_now_is_not_refused_as_unknown() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    has_copied(rig.node(0)).await;
    let dump = database(&rig).dump();
    rig.stop_counter().await;
    report(rig.node(0), 1, "CURRENT");
    assert_eq!(
        ask(rig.node(0), drawdown(1, &[]))
            .await
            .expect_err("an outage"),
        "COUNTER_UNAVAILABLE"
    );
    let answer = about(rig.node(0), 1, "loan check L-1 --allow-unknown-counts");
    assert_eq!(
        json!([answer["counts_unknown"], answer["complete"], answer["seen"]]),
        json!([true, false, null])
    );

    rig.start_counter().await;
    let is_answered = async || {
        let answer = ask(rig.node(0), drawdown(1, &[])).await;
        answer
            .map(drop)
            .inspect_err(|it| assert_eq!(it, "COUNTER_UNAVAILABLE"))
    };
    eventually("the outbox is sent", is_answered).await;
    has_copied(rig.node(0)).await;
    database(&rig).restore(&dump);
    eventually("the loan is sent again", is_answered).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_borrower_gets_the_reasons_and_results_have_no_application() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    report(acme, 1, "CURRENT");
    report(rig.node(1), 1, "CURRENT");
    assert_eq!(about(acme, 1, "loan check L-1")["apply"], "REDUCE_LIMIT");
    let text = letter(acme, 1, None).await;
    assert!(
        text.contains("When we checked your drawdown") && text.contains("dispute"),
        "{text}"
    );
    assert!(
        text.contains("Repaying helps") && !text.contains("this decision"),
        "{text}"
    );
    assert_eq!(about(acme, 1, "explain")["last_check"]["drawdown"], true);
    assert_eq!(
        about(acme, 1, "report person")["checks"][0]["drawdown"],
        true
    );
    assert_eq!(
        exported(acme, "L-1", &["reasons"]),
        json!([[["DRAWDOWN", "GRANTED"]]])
    );

    // The next loan belongs to this application, although the drawdown check is later.
    check(acme, 1, &[]).await;
    about(acme, 1, "loan check L-1");
    about(
        acme,
        1,
        &format!(
            "loan report L-2 --status CURRENT --as-of {0} --granted-at {0} --keep-private",
            now()
        ),
    );
    let mut client =
        v1::reports_client::ReportsClient::new(acme.channel().await.expect("it listens"));
    let mut parts = client
        .report_results(v1::ReportResultsRequest::default())
        .await
        .expect("it answers")
        .into_inner();
    let mut results = v1::LenderResults::default();
    while let Some(part) = parts.message().await.expect("a part") {
        results = part.results.unwrap_or_default();
    }
    let applications: u64 = results.measures.iter().map(|it| it.applications).sum();
    let matched: u64 = results
        .measures
        .iter()
        .filter_map(|it| Some(it.loans.as_ref()?.immature.as_ref()?.count))
        .sum();
    assert_eq!(
        (applications, results.unusable_applications, matched),
        (1, 0, 1)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drawdown_ends_the_reasons_of_only_what_it_has_counted() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    let device = [(IdType::Device, "tablet-7")];
    for who in 3..=8 {
        check(bolt, who, &device).await;
    }
    for (who, more) in [(1, &device[..]), (2, &[])] {
        report(acme, who, "CURRENT");
        report(bolt, who, "CURRENT");
        assert_eq!(check(acme, who, more).await.apply(), Measure::ReduceLimit);
        report(bolt, who, "SETTLED");
        assert_eq!(
            about(acme, who, &format!("loan check L-{who}"))["apply"],
            "NONE"
        );
    }
    let text = letter(acme, 1, None).await;
    assert!(
        text.contains("by other people") && !text.contains("2 lenders"),
        "{text}"
    );
    assert_eq!(about(acme, 1, "explain")["last_check"]["measure"], "REVIEW");
    assert!(!letter(acme, 2, None).await.contains("When we checked"));

    for who in 3..=8 {
        about(
            bolt,
            who,
            &format!("activity close --case-ref A-{who} --cause ERROR"),
        );
    }
    let answer = ask(
        acme,
        drawdown(1, &[(IdType::Device, "new-tablet"), device[0]]),
    )
    .await;
    let counted = answer.expect("the loan runs").shared_identifiers;
    assert_eq!(
        counted
            .iter()
            .map(|it| (it.index, it.review))
            .collect::<Vec<_>>(),
        [(1, false)]
    );
    assert!(!letter(acme, 1, None).await.contains("When we checked"));
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_are_destroyed_with_their_loan_at_the_counter() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    a_mistaken_loan_loses_its_checks(acme).await;

    let loan = v1::ActivityDraft {
        kind: v1::ActivityKind::Granted.into(),
        case_ref: "L-7".to_owned(),
        borrower: Some(borrower(7, &[])),
        ..Default::default()
    };
    let request = v1::RecordActivityRequest {
        activities: vec![loan],
        ..Default::default()
    };
    let recorded = acme
        .activities()
        .await
        .record_activity(request)
        .await
        .expect("it is recorded");
    about(acme, 7, "loan check L-7");
    acme.ask(&format!(
        "flag erase {} --ground LAW",
        hex(&recorded.get_ref().statements[0])
    ))
    .success();
    assert_eq!(exported(acme, "L-7", &["apply"]), json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_are_destroyed_with_their_loan_in_the_feeds() {
    let mut consortium = super::flags_only::found(1).run(1).await;
    let loans = [1, 2, 3, 4, 5].map(|who| granted(&person(who), &format!("L-{who}")));
    consortium.nodes[0].store_activity(&loans).await;
    a_mistaken_loan_loses_its_checks(&consortium.nodes[0]).await;
}

async fn a_mistaken_loan_loses_its_checks(node: &Node) {
    for (who, named, command, kept) in [
        (
            1,
            1,
            "activity close --case-ref L-1 --kind GRANTED --cause ERROR",
            0,
        ),
        (
            2,
            2,
            "loan report L-2 --as-of NOW --status REPORTED_IN_ERROR",
            0,
        ),
        (
            3,
            9,
            "loan report L-3 --as-of NOW --status CURRENT --correction",
            0,
        ),
        (
            4,
            4,
            "loan report L-4 --as-of NOW --status CURRENT --correction",
            2,
        ),
        (5, 5, "activity close --case-ref L-5", 2),
    ] {
        let loan = format!("L-{who}");
        report(node, who, "CURRENT");
        ask(node, drawdown(who, &[])).await.expect("the loan runs");
        // The export stores the first check. The second may still be queued.
        assert_eq!(exported(node, &loan, &["apply"]), json!([["NONE"]]));
        ask(node, drawdown(who, &[])).await.expect("the loan runs");
        about(node, named, &command.replace("NOW", &now().to_string()));
        assert_eq!(
            exported(node, &loan, &["apply"]),
            json!(vec![["NONE"]; kept]),
            "{command}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_undone_loans_lose_their_checks() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    has_copied(rig.node(0)).await;
    let node = rig.node(0);

    // A new grant date also withdraws an activity as a mistake.
    report(node, 3, "CURRENT");
    about(node, 3, "loan check L-3");
    let dates = format!("--as-of {} --granted-at {}", now(), day(9));
    about(
        node,
        3,
        &format!("loan report L-3 --status CURRENT --record-activity --correction {dates}"),
    );

    // This application has the number of a loan.
    about(node, 4, "activity record --kind GRANTED --case-ref L-4");
    about(node, 4, "loan check L-4");
    node.ask(&import(node, 4, "activity import --kind APPLIED"))
        .success();

    let loan_import = format!("loan import --record-activity --as-of {}", now());
    for (who, command) in [(1, "activity import"), (2, loan_import.as_str())] {
        let loan = format!("L-{who}");
        let undo = import(node, who, command);
        ask(node, drawdown(who, &[])).await.expect("the loan runs");
        // The export stores the first check. The second may still be queued.
        assert_eq!(exported(node, &loan, &["apply"]), json!([["NONE"]]));
        ask(node, drawdown(who, &[])).await.expect("the loan runs");
        node.ask(&undo).success();
        eventually("the checks are destroyed", async || {
            let left = exported(node, &loan, &["apply"]);
            if left == json!([]) {
                Ok(())
            } else {
                Err(format!("{command}: {left}"))
            }
        })
        .await;
    }
    for loan in ["L-3", "L-4"] {
        assert_eq!(
            exported(node, loan, &["apply"]),
            json!([["NONE"]]),
            "{loan}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_node_and_the_counter_log_a_drawdown_check() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    report(acme, 1, "CURRENT");
    let request = v1::CheckDrawdownRequest {
        purpose: "pay-out".to_owned(),
        ..drawdown(1, &[])
    };
    let tag = ask(acme, request)
        .await
        .expect("the loan runs")
        .identifiers
        .remove(0)
        .subject;

    let request = v1::ListLookupsRequest {
        borrower: Some(borrower(1, &[])),
        ..Default::default()
    };
    let mut parts = owner(acme).call(&request).await.expect("it begins");
    let mut purposes = Vec::new();
    while let Some(part) = parts.message().await.expect("it continues") {
        purposes.extend(part.lookups.into_iter().map(|it| it.purpose));
    }
    assert_eq!(purposes, ["pay-out"]);
    let logged = access_report(&rig, &tag).await.questions;
    assert_eq!(
        logged.iter().map(|it| it.call.as_str()).collect::<Vec<_>>(),
        ["DRAWDOWN"]
    );
}
