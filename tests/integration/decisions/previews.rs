//! `PreviewAction` changes nothing, and foretells the real call.

use interlock_client::view::ErrorReason;
use interlock_client::{Client, Error};
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, DecisionChange, Measure, Severity};

use crate::decisions::reviews::REVIEWED;
use crate::support::approvals::{approval, overriding, owner, pending, reason, staff};
use crate::support::calls::{flag, lookup_request, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

fn borrower() -> v1::Borrower {
    let by = Some(v1::identifier::By::Tag(tag(1).0.to_vec()));
    let identifiers = vec![v1::Identifier {
        id_type: v1::IdType::IdNumber.into(),
        by,
    }];
    v1::Borrower {
        identifiers,
        customer: String::new(),
    }
}

async fn preview(client: &Client, action: &Action) -> Result<v1::PreviewActionResponse, Error> {
    client
        .call(&v1::PreviewActionRequest {
            action: Some(action.clone()),
            ..Default::default()
        })
        .await
}

async fn perform(client: &Client, action: &Action) -> Result<Vec<v1::StatementOutcome>, Error> {
    let none = |_| Vec::new();
    match action {
        Action::Confirm(request) => client.call(request).await.map(none),
        Action::Refuse(request) => client.call(request).await.map(none),
        Action::Exempt(request) => client.call(request).await.map(none),
        Action::Override(request) => client.call(request).await.map(none),
        Action::Lift(request) => client.call(request).await.map(none),
        Action::Approve(request) => client.call(request).await.map(none),
        Action::DisputeActivity(request) => client.call(request).await.map(|_| Vec::new()),
        Action::OpenDispute(request) => Ok(client.call(request).await?.outcomes),
        Action::ResolveDispute(request) => Ok(client.call(request).await?.outcomes),
        Action::Protect(request) => Ok(client.call(request).await?.outcomes),
        Action::RaiseFlags(request) => Ok(client.call(request).await?.outcomes),
        Action::RaiseCure(request) => Ok(client.call(request).await?.outcomes),
        Action::Withdraw(request) => Ok(client.call(request).await?.outcomes),
    }
}

/// What is applied and why, and what is announced.
fn summary(decision: Option<&v1::SubjectDecision>) -> (Measure, v1::AppliedBecause, Measure) {
    let decision = decision.expect("a decision");
    let announced = decision
        .own
        .as_ref()
        .map_or(Measure::None, v1::Decision::announced);
    (decision.apply(), decision.applied_because(), announced)
}

async fn current(client: &Client) -> (Measure, v1::AppliedBecause, Measure) {
    let request = v1::LookupRequest {
        subjects: vec![subject(tag(1))],
        ..lookup_request()
    };
    summary(
        client
            .call(&request)
            .await
            .expect("it answers")
            .decisions
            .first(),
    )
}

/// Previews and performs an action, and returns the measure that applies afterwards.
async fn check(client: &Client, action: Action) -> Result<Measure, Error> {
    let head = async || {
        client
            .call(&v1::ListAuditRequest::default())
            .await
            .expect("a log")
            .head_number
    };
    let before = (current(client).await, head().await);
    let previewed = preview(client, &action).await;
    assert_eq!((current(client).await, head().await), before, "{action:?}");
    let done = perform(client, &action).await;
    let refusals = (
        previewed.as_ref().err().map(Error::refusal),
        done.as_ref().err().map(Error::refusal),
    );
    assert_eq!(refusals.0, refusals.1, "{action:?}");
    let (previewed, outcomes) = (previewed?, done?);
    let effects = |all: &[v1::StatementOutcome]| -> Vec<_> {
        all.iter()
            .map(|it| (it.effect, it.before, it.after, it.not_opened))
            .collect()
    };
    assert_eq!(
        effects(&previewed.outcomes),
        effects(&outcomes),
        "{action:?}"
    );
    assert_eq!(summary(previewed.before.as_ref()), before.0, "{action:?}");
    assert_eq!(
        summary(previewed.after.as_ref()),
        current(client).await,
        "{action:?}"
    );
    Ok(current(client).await.0)
}

/// A consortium in which a lock awaits confirmation, and the flags of `acme` and `bolt`.
async fn locked() -> (Consortium, [Vec<u8>; 2]) {
    let consortium = Consortium::found_with(&["acme", "bolt"], REVIEWED);
    let consortium = consortium.run(2).await;
    let raise = async |node: &Node| {
        node.raise(flag(tag(1), Severity::Critical))
            .await
            .0
            .0
            .to_vec()
    };
    let flags = [
        raise(&consortium.nodes[0]).await,
        raise(&consortium.nodes[1]).await,
    ];
    for node in &consortium.nodes {
        node.told(tag(1), DecisionChange::Effective, Measure::Lock)
            .await;
    }
    (consortium, flags)
}

fn confirm(if_unchanged_since: Option<u64>) -> Action {
    let v1::OverrideRequest {
        borrower,
        measure,
        by,
        why,
        ..
    } = overriding(borrower(), Measure::Lock);
    Action::Confirm(v1::ConfirmRequest {
        borrower,
        measure,
        by,
        why,
        if_unchanged_since,
        ..Default::default()
    })
}

#[tokio::test]
async fn previews_of_manual_actions_match_the_real_calls() {
    let (consortium, _) = locked().await;
    let bolt = owner(&consortium.nodes[1]);
    let request = overriding(borrower(), Measure::Lock);
    let v1::OverrideRequest {
        borrower,
        measure,
        until,
        by,
        why,
        ..
    } = request;
    let refuse = |if_unchanged_since| {
        let (borrower, by, why) = (borrower.clone(), by.clone(), why.clone());
        Action::Refuse(v1::RefuseRequest {
            borrower,
            measure,
            by,
            why,
            if_unchanged_since,
            ..Default::default()
        })
    };
    assert!(
        check(&bolt, refuse(Some(0)))
            .await
            .expect("the first answer")
            < Measure::Lock
    );
    assert_eq!(
        reason(check(&bolt, confirm(Some(0))).await),
        ErrorReason::ActionConflict
    );
    assert_eq!(
        check(&bolt, confirm(Some(2))).await.expect("up to date"),
        Measure::Lock
    );
    assert_eq!(
        reason(check(&bolt, refuse(Some(2))).await),
        ErrorReason::ActionConflict
    );

    let lift = |kind: v1::ActKind| {
        let (borrower, by, why) = (borrower.clone(), by.clone(), why.clone());
        Action::Lift(v1::LiftRequest {
            borrower,
            kind: kind.into(),
            by,
            why,
            ..Default::default()
        })
    };
    let (lift_override, lift_exemption) =
        (lift(v1::ActKind::Override), lift(v1::ActKind::Exemption));
    let greatest = Measure::Review.into();
    let exempt = v1::ExemptRequest {
        borrower,
        greatest,
        until,
        by,
        why,
        ..Default::default()
    };
    for (action, expected) in [
        (Action::Exempt(exempt), Measure::Review),
        (
            Action::Override(overriding(self::borrower(), Measure::None)),
            Measure::None,
        ),
        (lift_override.clone(), Measure::Review),
        (lift_exemption, Measure::Lock),
    ] {
        assert_eq!(check(&bolt, action).await.expect("valid"), expected);
    }
    assert_eq!(
        reason(check(&bolt, lift_override).await),
        ErrorReason::NothingToLift
    );
}

#[tokio::test]
async fn previews_of_statements_match_the_real_calls_and_sign_nothing() {
    let (consortium, [own, other]) = locked().await;
    let acme = owner(&consortium.nodes[0]);
    assert_eq!(
        check(&acme, confirm(None)).await.expect("it waits"),
        Measure::Lock
    );
    let withdraw = |statement| {
        let cause = v1::WithdrawCause::Error.into();
        Action::Withdraw(v1::WithdrawRequest {
            statement,
            cause,
            ..Default::default()
        })
    };
    assert_eq!(
        reason(check(&acme, withdraw(other.clone())).await),
        ErrorReason::NotEntitled
    );
    assert_eq!(
        reason(check(&acme, withdraw(vec![7; 32])).await),
        ErrorReason::UnknownStatement
    );
    let dispute = Action::OpenDispute(v1::OpenDisputeRequest {
        flag: other.clone(),
        ..Default::default()
    });
    assert!(check(&acme, dispute.clone()).await.expect("it opens") < Measure::Lock);
    check(&acme, dispute)
        .await
        .expect("a duplicate succeeds with `not_opened`");
    consortium.agreed().await;

    let bolt = owner(&consortium.nodes[1]);
    let answer = |outcome: v1::Outcome| {
        let (flag, outcome) = (other.clone(), outcome.into());
        Action::ResolveDispute(v1::ResolveDisputeRequest {
            flag,
            outcome,
            ..Default::default()
        })
    };
    check(&bolt, answer(v1::Outcome::Upheld))
        .await
        .expect("the first answer");
    assert_eq!(
        reason(check(&bolt, answer(v1::Outcome::Rejected)).await),
        ErrorReason::NoSuchDispute
    );
    consortium.agreed().await;
    assert_eq!(
        check(&acme, withdraw(own)).await.expect("its own flag"),
        Measure::None
    );
    consortium.agreed().await;
}

#[tokio::test]
async fn the_preview_of_a_dispute_says_when_the_issuer_may_extend_it() {
    let (consortium, [own, other]) = locked().await;
    let acme = owner(&consortium.nodes[0]);
    let mut person = borrower();
    let by = Some(v1::identifier::By::Tag(tag(2).0.to_vec()));
    person.identifiers.push(v1::Identifier {
        id_type: v1::IdType::IdNumber.into(),
        by,
    });
    let may_extend = async |flag: &[u8]| {
        let dispute = v1::OpenDisputeRequest {
            flag: flag.to_vec(),
            ..Default::default()
        };
        let (borrower, action) = (Some(person.clone()), Some(Action::OpenDispute(dispute)));
        let request = v1::PreviewActionRequest {
            borrower,
            action,
            ..Default::default()
        };
        acme.call(&request)
            .await
            .expect("a preview")
            .issuer_may_extend
    };
    assert!(!may_extend(&other).await);
    for node in &consortium.nodes {
        node.raise(flag(tag(2), Severity::Critical)).await;
    }
    consortium.agreed().await;
    assert!(may_extend(&other).await);
    assert!(
        !may_extend(&own).await,
        "the preview includes this member's own copies"
    );
}

#[tokio::test]
async fn a_preview_needs_the_role_of_its_action_and_foretells_an_approval() {
    let (consortium, [own, _]) = locked().await;
    let node = &consortium.nodes[0];
    let (li, wang) = (staff(node, "li", "review"), staff(node, "wang", "review"));
    let backend = staff(node, "backend", "flag");
    let cause = v1::WithdrawCause::Error.into();
    let withdraw = Action::Withdraw(v1::WithdrawRequest {
        statement: own,
        cause,
        ..Default::default()
    });
    let action = Action::Override(overriding(borrower(), Measure::Observe));
    assert_eq!(
        reason(preview(&li, &withdraw).await),
        ErrorReason::MissingRole
    );
    assert_eq!(
        reason(preview(&backend, &action).await),
        ErrorReason::MissingRole
    );
    let hidden = preview(&backend, &withdraw).await.expect("its role");
    assert_eq!(
        (hidden.before, hidden.after, hidden.outcomes[0].before),
        (None, None, 0)
    );

    let previewed = preview(&li, &action).await.expect("valid");
    assert_eq!(
        (
            previewed.needs_approval,
            summary(previewed.after.as_ref()).0
        ),
        (true, Measure::Observe)
    );
    assert_eq!(
        li.call(&v1::ListApprovalsRequest::default())
            .await
            .expect("a list")
            .total,
        0
    );
    let approve = Action::Approve(approval(pending(perform(&li, &action).await)));
    preview(&li, &approve)
        .await
        .expect("the requester may preview it");
    assert_eq!(
        check(&wang, approve).await.expect("a second person"),
        Measure::Observe
    );
    // Lifting it would bring back a lock that still awaits confirmation.
    let (kind, why) = (v1::ActKind::Override.into(), "case closed".to_owned());
    pending(
        li.lift(v1::LiftRequest {
            borrower: Some(borrower()),
            kind,
            why,
            ..Default::default()
        })
        .await,
    );
}
