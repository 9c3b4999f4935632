//! A new pepper changes no answer, and a missing one is reported.

use interlock_wire::WARNING_CODE_HEADER;
use interlock_wire::v1::{
    CureKind, DiagnosticCode, LookupRequest, Measure, RaiseCureRequest, WatchDecisionsRequest,
};
use serde_json::json;

use super::{
    CUSTOMER, FLAG, ID, NUMBER, assert_applies, attempt, by_tag, cli, found, id_number, length,
    lift, lock, policy, register, set_override, watch, with_one_reviewer,
};
use crate::eventually;
use crate::governance::peppers::rotate;
use crate::support::calls::lookup_request;
use crate::support::curl::{JSON, at_socket};
use crate::support::governed::word;
use crate::support::node::{Node, program};

#[tokio::test]
async fn reads_retries_counts_and_cures_cover_the_old_pepper() {
    let mut consortium = found(&policy()).with_counter().run(2).await;
    let write = [
        "activity record --kind GRANTED --case-ref L-1 --idempotency-key k",
        ID,
    ];
    let first = cli(&consortium.nodes[0], &write);
    for node in &consortium.nodes {
        cli(node, &["activity check --case-ref A-1", ID]);
    }
    lock(&consortium, ID).await;
    rotate(&mut consortium).await;
    let acme = &consortium.nodes[0];

    assert_applies(acme, ID, "LOCK");
    assert_eq!(length(&cli(acme, &["explain", ID])["flags"]), 2);
    assert_eq!(length(&cli(acme, &["flag get", ID])["flags"]), 1);
    let again = cli(acme, &write);
    assert_eq!(
        (&again["statements"], &again["repeated_request"]),
        (&first["statements"], &json!(true))
    );
    let seen = &cli(acme, &["activity check --case-ref A-2", ID])["seen"];
    assert_eq!((&seen["lenders"], &seen["loans"]), (&json!(2), &json!(1)));
    assert_eq!(cli(acme, &["activity dispute", ID])["disputed"], 4);

    let (mut watching, state) = watch(acme, vec![id_number()]).await;
    assert_eq!(state, [Measure::Lock]);
    for node in &consortium.nodes {
        cli(node, &["flag cure --kind REPAID --case-ref L-1", ID]);
    }
    while watching.event().await.to() != Measure::None {}
    assert_applies(acme, ID, "NONE");
}

#[tokio::test]
async fn an_override_by_tag_covers_a_later_pepper() {
    let mut consortium = with_one_reviewer(found(&policy())).run(2).await;
    let old = by_tag(&consortium.nodes[0], ID);
    set_override(&consortium.nodes[0], &old, "NONE");
    rotate(&mut consortium).await;
    lock(&consortium, ID).await;
    let (acme, new) = (&consortium.nodes[0], by_tag(&consortium.nodes[1], ID));
    assert_ne!(new, old);
    assert_applies(acme, ID, "NONE");

    let (mut watching, state) = watch(acme, vec![id_number()]).await;
    assert_eq!(state, [Measure::None]);
    lift(acme, &by_tag(acme, ID));
    assert_eq!(watching.event().await.to(), Measure::Lock);

    // The latest action wins, and the earlier one does not return.
    set_override(acme, &old, "REVIEW");
    set_override(acme, &new, "OBSERVE");
    assert_applies(acme, ID, "OBSERVE");
    lift(acme, &new);
    assert_applies(acme, ID, "LOCK");
}

#[tokio::test]
async fn missing_peppers_and_outdated_customers_are_reported() {
    let mut consortium = found(&policy()).run(2).await;
    register(&consortium.nodes[0], CUSTOMER);
    cli(&consortium.nodes[1], &[FLAG, ID]);
    rotate(&mut consortium).await;
    consortium.nodes[1].edit("node.toml", "1 = \"pepper.key\", ", "");
    consortium.nodes[1].restart().await;
    let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
    let doctor = |node: &Node| {
        let done = program()
            .args([
                "node",
                "doctor",
                "-o",
                "json",
                "--config",
                word(&node.path("node.toml")),
            ])
            .output();
        String::from_utf8(done.expect("the program starts").stdout).expect("text")
    };

    for command in [
        "lookup",
        "explain",
        "explain --borrower",
        "flag cure --kind REPAID",
        "flag get",
        "flag protect --end",
        &format!("proof export --out {}", word(&bolt.path("decision.proof"))),
        "activity dispute",
        "activity close --case-ref L-1 --cause REPAID",
    ] {
        let done = attempt(bolt, &[command, ID]);
        assert!(
            done.stderr.contains("lacks the pepper of epoch 1"),
            "{command}: {done:?}"
        );
    }
    assert_eq!(
        cli(bolt, &["lookup --person", ID])["person"]["complete"],
        false
    );
    assert_eq!(
        cli(bolt, &["node", "status"])["missing_old_peppers"],
        json!([1])
    );
    bolt.degraded(&[interlock_wire::v1::DegradedReason::MissingPepper])
        .await;
    assert_only_warns(bolt).await;
    assert_cure_has_both_warnings(bolt).await;
    assert!(doctor(bolt).contains("earlier epoch 1 is missing"));
    assert!(!doctor(bolt).contains("cannot start"));
    let request = WatchDecisionsRequest {
        subjects: vec![id_number()],
        ..Default::default()
    };
    let stream = bolt
        .platform()
        .await
        .watch_decisions(request)
        .await
        .expect("a valid request");
    let code = stream
        .metadata()
        .get(WARNING_CODE_HEADER)
        .expect("a warning");
    assert_eq!(code, "DIAGNOSTIC_CODE_OLD_PEPPER_MISSING");
    let identifier = json!({"idType": "ID_TYPE_ID_NUMBER", "value": NUMBER});
    let body = json!({"subject": {"identifier": identifier}}).to_string();
    let answer = at_socket(
        bolt,
        "/interlock.v1.Platform/GetFlags",
        &["-H", JSON, "-d", &body],
    );
    assert!(
        answer.headers.contains_key(WARNING_CODE_HEADER),
        "{answer:?}"
    );
    assert!(
        attempt(acme, &["flag get", ID])
            .stderr
            .contains("register the customer again")
    );

    assert_eq!(
        cli(acme, &["lookup --customer C-1"])["person"]["complete"],
        false
    );
    assert!(doctor(acme).contains("registered without a required pepper: 1"));
    let record = ["loan report L-1 --customer C-1 --as-of 1d --status CURRENT"];
    let refused = format!("{:?}", attempt(acme, &record));
    assert!(refused.contains("register the customer again"), "{refused}");
    register(acme, CUSTOMER);
    assert_eq!(
        cli(acme, &["lookup --customer C-1"])["person"]["complete"],
        true
    );
    cli(acme, &record);
    assert!(!attempt(acme, &["flag get", ID]).stderr.contains("warning"));
}

/// Asserts that a node without an earlier pepper reports no problem with the identifier, and no unheard member.
async fn assert_only_warns(node: &Node) {
    let request = LookupRequest {
        subjects: vec![id_number()],
        ..lookup_request()
    };
    let answer = eventually("every member is heard", async || {
        let answer = node.platform().await.lookup(request.clone()).await;
        let answer = answer.expect("a valid request").into_inner();
        let freshness = answer.freshness.as_ref().expect("always set");
        if freshness.members_unheard.is_empty() {
            Ok(answer)
        } else {
            Err(format!("{freshness:?}"))
        }
    })
    .await;

    let readiness = answer.freshness.and_then(|it| it.readiness);
    assert!(!readiness.expect("always set").ready);
    let decision = &answer.decisions[0];
    assert_eq!(decision.apply(), Measure::None);
    assert!(
        decision.warning.contains("lacks the pepper"),
        "{decision:?}"
    );
    assert_eq!(
        (&*decision.problem, &decision.problem_diagnostic),
        ("", &None)
    );
}

/// A cure that matches no flag, at a node that lacks an old pepper.
async fn assert_cure_has_both_warnings(node: &Node) {
    let request = RaiseCureRequest {
        subject: Some(id_number()),
        kind: CureKind::Repaid.into(),
        ..Default::default()
    };
    let answer = node.platform().await.raise_cure(request).await;
    let outcome = &answer.expect("a valid request").into_inner().outcomes[0];

    let gap = DiagnosticCode::OldPepperMissing.with("epoch", 1);
    let unmatched = DiagnosticCode::NoFlagToCure.into();
    assert_eq!(outcome.diagnostics, [gap.clone(), unmatched]);
    assert_eq!(outcome.why_diagnostic, Some(gap));
    assert_eq!(outcome.why.split("; also, ").count(), 2, "{}", outcome.why);
}
