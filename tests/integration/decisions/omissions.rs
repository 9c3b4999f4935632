//! A flag or cure is refused if what it leaves out would cause a wrong result.

use interlock_node_transport::system::clock::now;
use interlock_record::Span;
use interlock_wire::timestamp;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, DiagnosticCode, Measure, Severity, StatementEffect};

use crate::support::approvals::{approval, owner, pending, staff};
use crate::support::calls::{flag, raising, subject, tag};
use crate::support::commands::cli;
use crate::support::consortium::{Consortium, POLICY};
use crate::support::node::Node;

const WRITTEN: (StatementEffect, DiagnosticCode) =
    (StatementEffect::InEffect, DiagnosticCode::Unspecified);
const NO_MEASURE: (StatementEffect, DiagnosticCode) = (
    StatementEffect::Refused,
    DiagnosticCode::AppliedMeasureMissing,
);
const LOWERS: (StatementEffect, DiagnosticCode) =
    (StatementEffect::Refused, DiagnosticCode::WouldLowerFlag);

/// A lone member whose policy has cases and repayments, after these lines.
fn found(settings: &str) -> Consortium {
    let policy = POLICY.replace("version = 1", &format!("version = 2\n{settings}"));
    let cure = "[cure.REPAID]\nreasons = [\"OVERDUE\"]\nscope = \"own\"\npercent = 0\n";
    Consortium::found_with(&["acme"], &(policy + cure))
}

fn unmeasured(number: u8) -> v1::FlagDraft {
    v1::FlagDraft {
        applied_measure: None,
        ..flag(tag(number), Severity::High)
    }
}

fn batch(flags: &[v1::FlagDraft], key: &str) -> v1::RaiseFlagsRequest {
    v1::RaiseFlagsRequest {
        flags: flags.to_vec(),
        idempotency_key: key.to_owned(),
        ..Default::default()
    }
}

async fn raise(node: &Node, flags: &[v1::FlagDraft], key: &str) -> v1::PublishResponse {
    let response = owner(node).call(&batch(flags, key)).await;
    response.expect("a refusal is an outcome")
}

fn results(outcomes: &[v1::StatementOutcome]) -> Vec<(StatementEffect, DiagnosticCode)> {
    let code = |it: &v1::StatementOutcome| it.why_diagnostic.clone().unwrap_or_default().code();
    outcomes.iter().map(|it| (it.effect(), code(it))).collect()
}

#[tokio::test]
async fn a_flag_without_its_measure_is_refused_and_the_others_are_written() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let without_points = v1::FlagDraft {
        reason: v1::Reason::Other.into(),
        ..unmeasured(3)
    };
    let flags = [unmeasured(1), flag(tag(2), Severity::High), without_points];

    let first = raise(acme, &flags, "k-1").await;
    let no_weight = (StatementEffect::InEffect, DiagnosticCode::NoAppliedMeasure);
    assert_eq!(results(&first.outcomes), [NO_MEASURE, WRITTEN, no_weight]);
    assert!(first.statements[0].is_empty());
    assert_eq!(acme.decision(tag(2)).await.announced(), Measure::Review);

    let retry = raise(acme, &flags, "k-1").await;
    assert!(retry.repeated_request);
    assert_eq!(retry.statements, first.statements);
    assert_eq!(results(&retry.outcomes), results(&first.outcomes));

    // A call that writes nothing leaves its key to the corrected one.
    let alone = raise(acme, &[unmeasured(1)], "k-2").await;
    assert_eq!(results(&alone.outcomes), [NO_MEASURE]);
    assert!(!alone.simulated);
    let corrected = raise(acme, &[flag(tag(1), Severity::High)], "k-2").await;
    assert_eq!(results(&corrected.outcomes), [WRITTEN]);
}

#[tokio::test]
async fn a_retry_may_omit_the_none_that_a_stored_request_had() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let explicit = v1::FlagDraft {
        applied_measure: Some(Measure::None.into()),
        ..unmeasured(1)
    };

    let first = raise(acme, &[explicit], "k-1").await;
    let retry = raise(acme, &[unmeasured(1)], "k-1").await;

    assert!(retry.repeated_request);
    assert_eq!(retry.outcomes[0].effect(), StatementEffect::InEffect);
    assert_eq!(retry.statements, first.statements);
}

#[tokio::test]
async fn no_measure_is_needed_without_skin_in_game() {
    let consortium = found("skin_in_game = false").run(1).await;
    let raised = raise(&consortium.nodes[0], &[unmeasured(1)], "").await;
    assert_eq!(results(&raised.outcomes), [WRITTEN]);
}

#[tokio::test]
async fn a_simulated_node_refuses_the_same_flags() {
    let consortium = found("");
    consortium.nodes[0].set("local.simulated", true);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];

    let raised = raise(acme, &[unmeasured(1), flag(tag(2), Severity::High)], "").await;
    assert_eq!(results(&raised.outcomes), [NO_MEASURE, WRITTEN]);
    assert!(raised.simulated);
    let lower = raise(acme, &[flag(tag(2), Severity::Low)], "").await;
    assert_eq!(results(&lower.outcomes), [LOWERS]);
}

#[tokio::test]
async fn a_refused_flag_is_previewed_and_never_approved() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let li = staff(acme, "li", "flag");
    acme.raise(flag(tag(1), Severity::Critical)).await;
    let lower = raising(flag(tag(1), Severity::Low));

    let preview = v1::PreviewActionRequest {
        action: Some(Action::RaiseFlags(lower.clone())),
        ..Default::default()
    };
    let previewed = owner(acme).call(&preview).await.expect("a preview");
    assert_eq!(results(&previewed.outcomes), [LOWERS]);
    let alone = li.call(&lower).await.expect("there is nothing to approve");
    assert_eq!(results(&alone.outcomes), [LOWERS]);

    let mixed = batch(&[unmeasured(1), flag(tag(2), Severity::High)], "k-1");
    let id = pending(li.call(&mixed).await);
    let approved = staff(acme, "wu", "review").call(&approval(id)).await;
    approved.expect("the other flag is valid");
    let retry = li.call(&mixed).await.expect("it is approved");
    assert_eq!(results(&retry.outcomes), [NO_MEASURE, WRITTEN]);
    assert_eq!(acme.decision(tag(1)).await.announced(), Measure::Review);
}

#[tokio::test]
async fn only_a_flag_that_would_lower_another_needs_a_case() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let (live, _) = acme.raise(flag(tag(1), Severity::High)).await;
    let high = flag(tag(1), Severity::High);
    let low = flag(tag(1), Severity::Low);

    let refused = raise(acme, std::slice::from_ref(&low), "").await;
    assert_eq!(results(&refused.outcomes), [LOWERS]);
    assert_eq!(refused.outcomes[0].stands, live.0);

    let milder_measure = v1::FlagDraft {
        applied_measure: Some(Measure::Review.into()),
        ..high.clone()
    };
    let numbered = v1::FlagDraft {
        case_ref: "L-1".to_owned(),
        ..low
    };
    let more_points = v1::FlagDraft {
        confidence: 90,
        ..flag(tag(1), Severity::Critical)
    };
    for (draft, expected) in [
        (milder_measure, LOWERS),
        (numbered, WRITTEN),
        (high, WRITTEN),
        (more_points, WRITTEN),
    ] {
        let raised = raise(acme, &[draft], "").await;
        assert_eq!(results(&raised.outcomes), [expected]);
    }

    let line = format!(
        "flag raise --tag {} --id-type ID_NUMBER --reason OVERDUE --severity LOW --confidence 100 \
         --applied-measure LOCK --notice-ref N-1",
        tag(1)
    );
    let error = cli(acme, "", &line).expect_err("a refusal is no success");
    assert!(error.contains("send a case_ref"), "{error}");
}

#[tokio::test]
async fn a_flag_without_a_case_is_not_replaced_by_one_that_has_faded_or_expires_sooner() {
    let decay = "max_life = \"180d\"\ndecay = [{ after = \"90d\", percent = 25 }]";
    let policy = POLICY.replacen("max_life = \"180d\"", decay, 1);
    let consortium = Consortium::found_with(&["acme"], &policy).run(1).await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;

    let faded = v1::FlagDraft {
        observed_at: Some(timestamp(now().minus(Span::from_days(100)))),
        ..flag(tag(1), Severity::Critical)
    };
    let expiring = |days| v1::FlagDraft {
        expires_at: Some(timestamp(now().plus(Span::from_days(days)))),
        ..flag(tag(1), Severity::High)
    };
    for (draft, expected) in [
        (faded, LOWERS),
        (expiring(1), LOWERS),
        (expiring(180), WRITTEN),
    ] {
        let raised = raise(acme, &[draft], "").await;
        assert_eq!(results(&raised.outcomes), [expected]);
    }
}

#[tokio::test]
async fn neither_a_batch_nor_concurrent_calls_lower_a_flag() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let pair = |number| [Severity::High, Severity::Low].map(|it| flag(tag(number), it));

    let raised = raise(acme, &pair(0), "").await;
    assert_eq!(results(&raised.outcomes), [WRITTEN, LOWERS]);

    let mut calls = tokio::task::JoinSet::new();
    let client = owner(acme);
    for draft in (1..40).flat_map(pair) {
        let client = client.clone();
        calls.spawn(async move { client.call(&raising(draft)).await });
    }
    for response in calls.join_all().await {
        response.expect("a refusal is an outcome");
    }
    for number in 0..40 {
        let announced = acme.decision(tag(number)).await.announced();
        assert_eq!(announced, Measure::Review, "{number}");
    }
}

#[tokio::test]
async fn a_cure_needs_a_case_only_while_several_are_open() {
    let consortium = found("").run(1).await;
    let acme = &consortium.nodes[0];
    let client = owner(acme);
    let open = async |number, case: &str| {
        let draft = v1::FlagDraft {
            case_ref: case.to_owned(),
            ..flag(tag(number), Severity::High)
        };
        acme.raise(draft).await;
    };
    let cure = |number, case: &str| v1::RaiseCureRequest {
        subject: Some(subject(tag(number))),
        kind: v1::CureKind::Repaid.into(),
        case_ref: case.to_owned(),
        idempotency_key: format!("{number}/{case}"),
        ..Default::default()
    };
    for number in [1, 2] {
        open(number, "").await;
        open(number, "L-1").await;
    }

    let refused = client.call(&cure(1, "")).await.expect_err("two are open");
    let message = refused.to_string();
    for part in ["all_cases", "a flag without a case number, \"L-1\""] {
        assert!(message.contains(part), "{message}");
    }
    assert_eq!(acme.decision(tag(1)).await.announced(), Measure::Review);

    let all_cases = v1::RaiseCureRequest {
        all_cases: true,
        ..cure(2, "")
    };
    for request in [cure(1, "L-1"), cure(1, ""), all_cases] {
        client.call(&request).await.expect("it is unambiguous");
    }
    for number in [1, 2] {
        assert_eq!(acme.decision(tag(number)).await.announced(), Measure::None);
    }

    open(1, "L-2").await;
    open(1, "L-3").await;
    let retry = client.call(&cure(1, "")).await.expect("it is a retry");
    assert!(retry.repeated_request);
}
