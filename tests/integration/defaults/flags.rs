//! Flags, cures, and the stream that a follower enforces.

use interlock_wire::v1::{self, DiagnosticCode, Measure, Severity, StatementEffect};

use super::found;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::calls::{flag, raising, subject, tag};
use crate::support::commands::cli;
use crate::support::node::Node;

fn case(number: u8, case_ref: &str) -> v1::FlagDraft {
    v1::FlagDraft {
        case_ref: case_ref.to_owned(),
        ..flag(tag(number), Severity::Critical)
    }
}

/// The effect of each flag, and the cause of a refusal.
async fn raise(node: &Node, flags: Vec<v1::FlagDraft>) -> Vec<Result<(), DiagnosticCode>> {
    let request = v1::RaiseFlagsRequest {
        flags,
        ..Default::default()
    };
    let response = node.platform().await.raise_flags(request).await;
    let outcomes = response.expect("it answers").into_inner().outcomes;
    let result = |it: v1::StatementOutcome| match it.effect() {
        StatementEffect::InEffect => Ok(()),
        StatementEffect::Refused => Err(it.why_diagnostic.unwrap_or_default().code()),
        _ => panic!("{it:?}"),
    };
    outcomes.into_iter().map(result).collect()
}

#[tokio::test]
async fn a_flag_that_would_restrict_nobody_is_refused() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let fraud = v1::FlagDraft {
        reason: v1::Reason::FraudSuspected.into(),
        applied_measure: None,
        ..flag(tag(1), Severity::Critical)
    };
    let outcomes = raise(acme, vec![fraud, flag(tag(2), Severity::Critical)]).await;
    assert_eq!(
        outcomes,
        [Err(DiagnosticCode::AppliedMeasureMissing), Ok(())]
    );
    assert_eq!(
        acme.decision(tag(2)).await.announced(),
        Measure::ReduceLimit
    );
}

#[tokio::test]
async fn without_a_case_number_nothing_clears_another_case() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    raise(acme, vec![case(1, ""), case(2, "L-1"), case(2, "L-2")]).await;

    let milder = raise(acme, vec![flag(tag(1), Severity::Low)]).await;
    assert_eq!(milder, [Err(DiagnosticCode::WouldLowerFlag)]);
    let cure = v1::RaiseCureRequest {
        subject: Some(subject(tag(2))),
        kind: v1::CureKind::Repaid.into(),
        ..Default::default()
    };
    let refusal = acme
        .platform()
        .await
        .raise_cure(cure)
        .await
        .expect_err("two cases");
    assert!(refusal.message().contains("L-2"), "{refusal}");

    for number in [1, 2] {
        let measure = acme.decision(tag(number)).await.announced();
        assert_eq!(measure, Measure::ReduceLimit);
    }
}

#[tokio::test]
async fn a_follower_gets_no_easing_from_a_node_that_has_lost_data() {
    let mut consortium = found(&["acme"]).run(1).await;
    let acme = &mut consortium.nodes[0];
    let set = |node: &Node, number: u8, measure: &str| {
        let line = format!("review override --tag {} --measure {measure}", tag(number));
        cli(node, "", &format!("{line} --until +1d --by li --why test")).expect("it is valid");
    };
    set(acme, 1, "LOCK");
    let backup = back_up(acme, "backup");
    set(acme, 3, "LOCK");
    acme.terminate().await;
    start_from_backup(acme, &backup).await;

    let request = v1::WatchDecisionsRequest {
        cursor: acme.status().await.cursor,
        changes: vec![v1::DecisionChange::Applied.into()],
        ..Default::default()
    };
    let (mut stream, _) = acme.watch(request).await;
    set(acme, 1, "OBSERVE");
    set(acme, 2, "LOCK");
    let restriction = stream.event().await;
    assert_eq!(
        (&restriction.subject[..], restriction.to()),
        (&tag(2).0[..], Measure::Lock)
    );

    cli(acme, "", "store acknowledge --why reviewed").expect("there is a loss");
    let easing = stream.event().await;
    assert_eq!(
        (&easing.subject[..], easing.to()),
        (&tag(1).0[..], Measure::Observe)
    );
}

#[tokio::test]
async fn a_phone_number_is_not_stored_as_a_reference() {
    let consortium = found(&["acme"]).run(1).await;
    let phone = "13912345678";
    let draft = v1::FlagDraft {
        subject: Some(interlock_client::identifier(
            interlock_client::IdType::Phone,
            phone,
        )),
        id_type: v1::IdType::Phone.into(),
        ..case(1, phone)
    };
    let refusal = consortium.nodes[0]
        .platform()
        .await
        .raise_flags(raising(draft))
        .await;
    let refusal = refusal.expect_err("the case number is the phone");
    assert!(refusal.message().contains("case_ref"), "{refusal}");
}
