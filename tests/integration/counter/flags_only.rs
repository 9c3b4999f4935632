//! A consortium without a counter shares only flags, and keeps what its feeds have of activity.

use interlock_test_support::program::without_activity_rules;
use interlock_wire::v1::{self, Measure, Outcome};
use serde_json::{Value, json};

use super::checks::exported;
use super::drawdowns::{ask, drawdown};
use super::fixture::{applied, granted};
use super::{
    Backing, LENDERS, POLICY, Rig, about, application, check, mark_switched, open_disputes, report,
    resolve, try_check, write_book,
};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::approvals::owner;
use crate::support::commands::{CONSENT, cli};
use crate::support::consortium::Consortium;
use crate::support::governed::word;
use crate::support::hostile::reason;
use crate::support::node::Node;

/// [`POLICY`] without its activity rules.
pub(super) fn policy() -> String {
    without_activity_rules(POLICY)
}

pub(super) fn found(members: usize) -> Consortium {
    Consortium::found_with(&LENDERS[..members], &policy())
}

/// The error of `node run --check`, if it fails.
fn check_start(node: &Node) -> Option<String> {
    cli(node, "", "node run --check --config node.toml").err()
}

/// Shares a loan in each way that there is, and asserts that nothing is signed.
async fn assert_nothing_is_published(node: &Node) {
    report(node, 1, "CURRENT");
    let record = "activity record --kind GRANTED --case-ref L-2";
    node.ask(&format!("{record} --id-number {}", person(2)))
        .fails_with("NO_COUNTER");

    let file = node.path("book.csv");
    write_book(&file, 3, "activity");
    let refused = node.ask(&format!("activity import {}", word(&file)));
    assert_ne!(refused.code, Some(0));
    assert!(
        format!("{refused:?}").contains("only through a counter"),
        "{refused:?}"
    );
    write_book(&file, 3, "loan");
    let import = format!("loan import {} --record-activity", word(&file));
    node.ask(&format!("{import} --as-of {}", day(1))).success();

    assert_eq!(node.status().await.records, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_answer_from_flags_and_are_complete() {
    let policy = policy().replace("CRITICAL = 4", "CRITICAL = 100");
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy);
    assert_eq!(check_start(&consortium.nodes[0]), None);
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let bolt = &consortium.nodes[1];
    check(acme, 1, &[]).await;
    assert_nothing_is_published(acme).await;

    report(
        bolt,
        1,
        "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
    );
    consortium.agreed().await;
    let drawn = ask(acme, drawdown(1, &[])).await.expect("it is answered");
    for answer in [&check(acme, 1, &[]).await, &drawn] {
        assert_eq!(answer.apply(), Measure::Lock);
        assert!(answer.complete && answer.counts_unknown, "{answer:?}");
        assert_eq!((answer.counts, answer.recorded), (None, Some(false)));
        assert_eq!(answer.not_recorded_reason, "");
    }
    assert_eq!(
        exported(acme, "A-1", &["apply", "complete", "lenders"]),
        json!([["NONE", true, null], ["LOCK", true, null]])
    );

    let attributes = check(acme, 1, &[]).await.attributes.expect("a document");
    assert!(attributes.activity_unknown && attributes.risk_points > 0);
    assert_eq!(about(acme, 1, "explain")["seen"], Value::Null);
    let command = format!(
        "activity check --case-ref A-2 {CONSENT} --id-number {}",
        person(2)
    );
    let output = acme.ask(&command);
    assert!(!output.stderr.contains("warning"), "{output:?}");
    assert_eq!(output.success()["seen"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn activity_rules_without_a_counter_fail_checks_but_flags_are_exchanged() {
    let consortium = super::found(2);
    let refused = check_start(&consortium.nodes[0]).expect("it fails");
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let bolt = &consortium.nodes[1];

    let request = v1::CheckApplicationRequest {
        allow_unknown_counts: true,
        ..application(1, "A-1", &[])
    };
    let error = try_check(acme, request).await.expect_err("it is refused");
    assert_eq!(reason(&error), "COUNTER_UNAVAILABLE");
    for text in [error.message(), &refused] {
        for remedy in ["switch to a counter", "out of the policy", "0.6.0"] {
            assert!(text.contains(remedy), "{text}");
        }
    }
    assert_nothing_is_published(acme).await;

    report(
        acme,
        1,
        "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
    );
    consortium.agreed().await;
    assert_eq!(about(bolt, 1, "explain")["flags"][0]["issuer"], "acme");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_store_has_used_a_counter_keeps_it_without_the_marker() {
    let rig = Rig::with_own_charter(super::found(1), Backing::Memory);
    mark_switched(rig.node(0));
    assert_eq!(check_start(rig.node(0)), None);
    let mut rig = rig.run().await;
    let acme = &mut rig.consortium.nodes[0];
    check(acme, 1, &[]).await;

    acme.terminate().await;
    std::fs::remove_file(acme.path("acme.uses-counter")).expect("it exists");
    assert_eq!(check_start(acme), None);
    acme.start();
    acme.answers().await;
    assert!(check(acme, 1, &[]).await.known);
}

#[tokio::test(flavor = "multi_thread")]
async fn activity_in_the_feeds_counts_until_it_is_ended() {
    let mut consortium = super::found(2).run(2).await;
    let loans = [1, 2, 3, 4].map(|who| granted(&person(who), &format!("L-{who}")));
    for node in &mut consortium.nodes {
        node.store_activity(&loans).await;
    }
    let application = applied(&person(5), "A-5");
    consortium.nodes[0].store_activity(&[application]).await;
    let acme = &consortium.nodes[0];
    let bolt = &consortium.nodes[1];
    let announces = async |who: usize, measure: &str| {
        eventually("the measure follows", async || {
            let found = about(bolt, who, &format!("lookup {CONSENT}"));
            let announced = &found["decisions"][0]["consortium"]["announced"];
            (announced == measure)
                .then_some(())
                .ok_or(found.to_string())
        })
        .await;
    };
    for who in 1..=4 {
        announces(who, "REDUCE_LIMIT").await;
    }
    let listed = owner(acme).call(&v1::ListActivityRequest::default()).await;
    let listed = listed.expect("it is answered").activities;
    let numbers: Vec<_> = listed.iter().map(|it| it.case_ref.as_str()).collect();
    assert_eq!(numbers, ["L-1", "L-2", "L-3", "L-4", "A-5"]);

    assert_eq!(about(acme, 1, "activity close --case-ref L-1")["closed"], 1);
    report(acme, 2, "SETTLED");
    assert_eq!(about(bolt, 3, "activity dispute")["disputed"], 2);
    consortium.agreed().await;
    let dispute = open_disputes(acme).await.remove(0);
    resolve(acme, &dispute.flag, Outcome::Upheld)
        .await
        .expect("it is open");
    for who in 1..=3 {
        announces(who, "NONE").await;
    }

    // A report with a further document leaves the loan where it counts.
    report(acme, 4, "CURRENT --passport USA910239241");
    about(acme, 5, "activity close --case-ref A-5 --cause ERROR");
    consortium.agreed().await;
    assert_eq!(about(bolt, 4, "explain")["seen"]["loans"], 2);
    assert_eq!(about(bolt, 5, "explain")["seen"]["lenders"], 0);
}

mod ci {
    use super::*;
    use crate::released::releases::NEWEST_RELEASE;
    use crate::released::versioned_node::run;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs the released program"]
    async fn imports_that_a_released_node_has_published_can_be_undone() {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        let mut consortium = crate::counter::found(2);
        consortium.nodes[0].start_program(&released);
        consortium.nodes[1].start();
        consortium.connected(2).await;

        let loan_import = format!("loan import --record-activity --as-of {}", day(1));
        let imports = [(1, "activity import"), (2, &loan_import)].map(|(who, command)| {
            let file = consortium.path(&format!("book-{who}.csv"));
            write_book(&file, who, command);
            let api = consortium.nodes[0].api();
            let words = command.split(' ').chain([word(&file), "--node", &api]);
            run(&released, &words.collect::<Vec<_>>())["import"].take()
        });
        consortium.agreed().await;
        consortium.nodes[0].restart().await;

        let acme = &consortium.nodes[0];
        let bolt = &consortium.nodes[1];
        for (who, import) in (1..).zip(imports) {
            let loans = || about(bolt, who, "explain")["seen"]["loans"].take();
            assert_eq!(loans(), 1);
            acme.ask(&format!("imports undo {import}")).success();
            eventually("the loan is withdrawn", async || {
                (loans() == 0).then_some(()).ok_or_else(String::new)
            })
            .await;
        }
    }
}
