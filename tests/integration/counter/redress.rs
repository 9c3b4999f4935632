//! Explaining and disputing what a check has found, and the safeguards on these writes.

use interlock_record::hex;
use interlock_wire::v1::{self, Measure, Outcome};
use serde_json::Value;

use super::{
    Backing, Rig, about, application, borrower, check, counts, document, found, on_both_stores,
    open_disputes, report, resolve, try_check,
};
use crate::support::approvals::{owner, pending};
use crate::support::calls::lookup_request;
use crate::support::node::Node;
use crate::support::tokens::create;

on_both_stores! {
    ci:
        a_review_is_explained_and_disputed_and_unanswered_entries_end;
    full:
        upholding_the_dispute_of_a_loan_needs_approval_and_bars_its_flag,
        a_letter_follows_a_blocked_loan_until_it_is_reinstated,
        a_resumed_loan_keeps_the_record_of_its_disputes,
        a_corrected_application_keeps_its_dispute_and_loses_its_old_links,
        deleting_a_duplicate_application_leaves_the_earlier_explanation,
        the_monthly_report_names_a_disputed_identifier_and_its_missed_deadline;
}

fn monthly_disputes(node: &Node, dispute: &v1::OpenDispute) -> Vec<Value> {
    let since = jiff::Timestamp::from_second(dispute.since.expect("a time").seconds);
    let month = since
        .expect("a time")
        .to_zoned_datetime(jiff::tz::TimeZone::system())
        .strftime("%Y-%m");
    let report = node.ask(&format!("report month {month}")).success();
    report["disputes"].as_array().expect("a list").clone()
}

async fn a_letter_follows_a_blocked_loan_until_it_is_reinstated(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    let letter = |node| about(node, 1, "explain --borrower --lang en")["text"].to_string();

    report(acme, 1, "CURRENT");
    about(bolt, 1, "activity dispute --ground WRONG_DETAILS");
    let answer = v1::ResolveDisputeRequest {
        flag: open_disputes(acme).await.remove(0).flag,
        outcome: Outcome::Upheld.into(),
        ..Default::default()
    };
    owner(acme).call(&answer).await.expect("it is answered");

    // The loan has never had a flag, so only its entry leads to it.
    acme.ask(&format!(
        "loan report L-1 --id-number {} --as-of {} --status OVERDUE --days-overdue 40 \
         --applied-measure LOCK --notice-ref N-1",
        crate::importing::person(1),
        interlock_node_transport::system::clock::now(),
    ));
    let blocked = letter(acme);
    assert!(blocked.contains("This is our own decision"), "{blocked}");
    assert!(!blocked.contains("However"), "{blocked}");

    let token = create(acme, "li", &["--role=flag", "--person=li"]);
    let request = v1::ReportLoansRequest {
        reinstate: Some(v1::LoanReinstatement {
            loan: "L-1".into(),
            notice_ref: "N-2".into(),
        }),
        ..Default::default()
    };
    let li = owner(acme).with_token(&token).expect("a valid token");
    let id = pending(li.call(&request).await);
    acme.ask(&format!("review approve {id} --by wang --why checked"))
        .success();
    super::all_sent(acme).await;
    assert_eq!(counts(bolt, 1).await.1, 1);

    // The counter does not tell other members of the reinstatement.
    let own = letter(acme);
    let other = letter(bolt);
    assert!(own.contains("the lender reported it again on"), "{own}");
    assert!(
        other.contains("no longer counts, unless the lender reports it again"),
        "{other}"
    );
}

async fn a_resumed_loan_keeps_the_record_of_its_disputes(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    report(acme, 1, "CURRENT");
    for expected in 1..=2 {
        about(bolt, 1, "activity dispute --kind GRANTED");
        let dispute = open_disputes(acme).await.remove(0);
        report(acme, 1, "SETTLED");
        report(acme, 1, "CURRENT");
        assert_eq!(counts(bolt, 1).await.1, 1);
        for node in [acme, bolt] {
            assert_eq!(monthly_disputes(node, &dispute).len(), expected);
        }
        if expected == 2 {
            report(acme, 1, "REPORTED_IN_ERROR");
            assert_eq!(
                (
                    counts(bolt, 1).await.1,
                    monthly_disputes(bolt, &dispute).len()
                ),
                (0, 2)
            );
            acme.ask(&format!("flag erase {} --ground LAW", hex(&dispute.flag)))
                .success();
            assert_eq!(monthly_disputes(bolt, &dispute).len(), 0);
        }
    }
}

async fn a_corrected_application_keeps_its_dispute_and_loses_its_old_links(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt, device) = (rig.node(0), rig.node(1), [(v1::IdType::Device, "tablet-7")]);
    for who in 1..=4 {
        check(acme, who, &device).await;
    }
    about(bolt, 1, "activity dispute");
    let dispute = open_disputes(acme).await.remove(0);
    about(acme, 1, "activity close --case-ref A-1 --cause ERROR");
    assert!(!check(acme, 1, &[]).await.known);
    let users = check(bolt, 0, &device).await.shared_identifiers[0].windows[0].counts;
    assert_eq!(users.map(|it| it.people), Some(3));
    assert_eq!(
        [acme, bolt].map(|node| monthly_disputes(node, &dispute).len()),
        [1, 1]
    );
}

async fn deleting_a_duplicate_application_leaves_the_earlier_explanation(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let acme = rig.node(0);
    check(rig.node(1), 1, &[]).await;
    assert_eq!(check(acme, 1, &[]).await.apply(), Measure::Review);
    try_check(acme, application(1, "duplicate", &[]))
        .await
        .expect("it is answered");
    about(acme, 1, "activity close --case-ref duplicate --cause ERROR");
    let request = v1::ExplainRequest {
        subject: Some(document(1)),
        ..Default::default()
    };
    let part = owner(acme)
        .call(&request)
        .await
        .expect("it answers")
        .counter;
    assert_eq!(
        part.and_then(|it| it.last_check).map(|it| it.measure()),
        Some(Measure::Review)
    );
}

async fn the_monthly_report_names_a_disputed_identifier_and_its_missed_deadline(backing: Backing) {
    let rig = Rig::new(found(2), backing).stepped().run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    for (node, who) in [(acme, 1), (bolt, 2)] {
        check(node, who, &[(v1::IdType::Device, "tablet-7")]).await;
    }
    about(bolt, 2, "activity dispute --shared --device tablet-7");
    let dispute = open_disputes(acme).await.remove(0);
    rig.wait_days(40);
    for (node, result) in [(acme, "LAPSED"), (bolt, "UNDISCLOSED")] {
        let listed = &monthly_disputes(node, &dispute)[0];
        assert_eq!(
            [&listed["shared_id_type"], &listed["result"]],
            ["DEVICE", result]
        );
    }
}

async fn a_review_is_explained_and_disputed_and_unanswered_entries_end(backing: Backing) {
    let rig = Rig::new(found(3), backing).stepped().run().await;
    let (acme, client, subject) = (rig.node(0), owner(rig.node(0)), Some(document(1)));
    check(rig.node(1), 1, &[]).await;
    assert_eq!(check(acme, 1, &[]).await.apply(), Measure::Review);
    check(rig.node(2), 1, &[]).await;

    let mut lookup = v1::LookupRequest {
        subjects: vec![document(1)],
        attributes: true,
        ..lookup_request()
    };
    let decision = client
        .call(&lookup)
        .await
        .expect("it answers")
        .decisions
        .remove(0);
    assert_eq!(
        (decision.apply(), decision.attributes),
        (Measure::None, None)
    );
    lookup.allow_unknown_activity = true;
    let decision = client
        .call(&lookup)
        .await
        .expect("it answers")
        .decisions
        .remove(0);
    assert!(
        decision
            .attributes
            .is_some_and(|it| it.activity_unknown && it.applied.is_empty())
    );

    let request = v1::GetCaseRequest {
        purpose: "test".into(),
        consent: "K-1".into(),
        borrower: Some(borrower(1, &[])),
        notice_language: "en".into(),
        ..Default::default()
    };
    let case = client.call(&request).await.expect("it answers");
    let explanation = case.explanation.expect("an explanation");
    let last = explanation
        .counter
        .and_then(|it| it.last_check)
        .expect("the last check");
    assert_eq!(
        (
            last.measure(),
            last.activities[0].counted,
            explanation.counts
        ),
        (Measure::Review, 2, None),
        "the third lender came later"
    );
    assert_eq!(
        case.activities
            .iter()
            .map(|it| &it.case_ref)
            .collect::<Vec<_>>(),
        ["A-1"]
    );
    assert!(
        case.notice
            .expect("a notice")
            .text
            .contains("applied for at 2 lenders")
    );

    let dispute = v1::DisputeActivityRequest {
        subject,
        idempotency_key: "once".into(),
        ..Default::default()
    };
    for _ in 0..2 {
        assert_eq!(client.call(&dispute).await.expect("it opens").disputed, 3);
    }
    let audit = client
        .call(&v1::ListAuditRequest::default())
        .await
        .expect("it answers")
        .entries;
    assert_eq!(
        audit.iter().map(|it| &it.act).collect::<Vec<_>>(),
        ["DISPUTE"]
    );
    let [own, other] = [
        open_disputes(acme).await.remove(0),
        open_disputes(rig.node(1)).await.remove(0),
    ];
    for (node, records) in [(rig.node(1), 1), (acme, 0)] {
        let found = owner(node)
            .call(&v1::FindBorrowerRequest {
                reference: hex(&other.flag[..4]),
            })
            .await;
        assert_eq!(found.expect("it answers").records.len(), records);
    }
    resolve(acme, &own.flag, Outcome::Rejected)
        .await
        .expect("it is open");
    resolve(rig.node(1), &other.flag, Outcome::Upheld)
        .await
        .expect("it is open");
    resolve(rig.node(1), &other.flag, Outcome::Rejected)
        .await
        .expect_err("it is answered");
    assert_eq!(counts(acme, 1).await.0, 2);

    rig.wait_days(40);
    assert_eq!(
        check(acme, 1, &[])
            .await
            .attributes
            .expect("attributes")
            .applied[3]
            .lenders,
        1
    );
    assert_eq!(open_disputes(rig.node(2)).await, []);
    let untold = client
        .call(&v1::ListUntoldRequest::default())
        .await
        .expect("it answers")
        .results;
    let mut outcomes: Vec<_> = untold
        .iter()
        .flat_map(|it| &it.dispute)
        .map(v1::DisputeHistory::outcome)
        .collect();
    outcomes.sort();
    assert_eq!(
        outcomes,
        [Outcome::Unspecified, Outcome::Upheld, Outcome::Rejected]
    );

    assert_eq!(
        [acme, rig.node(1)].map(|node| monthly_disputes(node, &own).len()),
        [3, 1]
    );

    acme.ask(&format!("flag erase {} --ground LAW", hex(&own.flag)))
        .success();
    assert_eq!(
        client.call(&request).await.expect("it answers").activities,
        []
    );
}

async fn upholding_the_dispute_of_a_loan_needs_approval_and_bars_its_flag(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    let [li, wang] = ["li", "wang"].map(|name| {
        let token = create(
            acme,
            name,
            &["--role=apply,dispute,review", &format!("--person={name}")],
        );
        owner(acme).with_token(&token).expect("a valid token")
    });
    report(
        acme,
        1,
        "OVERDUE --days-overdue 3 --applied-measure LOCK --notice-ref N-1",
    );
    about(bolt, 1, "activity dispute");
    let has_history = async || {
        check(acme, 1, &[])
            .await
            .attributes
            .expect("attributes")
            .days_since_overdue
            .is_some()
    };
    let flag = open_disputes(acme).await.remove(0).flag;
    let answer = v1::ResolveDisputeRequest {
        flag,
        outcome: Outcome::Upheld.into(),
        idempotency_key: "once".into(),
        ..Default::default()
    };
    let id = pending(li.call(&answer).await);
    assert_eq!(open_disputes(acme).await[0].pending_answer, id);
    assert!(has_history().await);
    let action = Some(v1::preview_action_request::Action::ResolveDispute(
        answer.clone(),
    ));
    let preview = wang
        .call(&v1::PreviewActionRequest {
            action,
            ..Default::default()
        })
        .await;
    let warning = preview
        .expect("it answers")
        .effect
        .expect("an effect")
        .warnings
        .remove(0);
    assert_eq!(
        warning.why_diagnostic,
        Some(v1::DiagnosticCode::LoanDisowned.into())
    );
    assert_eq!(counts(bolt, 1).await.1, 1);
    wang.call(&v1::ApproveRequest {
        id,
        by: "desk".into(),
        why: "checked".into(),
        ..Default::default()
    })
    .await
    .expect("it is approved");
    assert!(!has_history().await);
    assert_eq!(counts(bolt, 1).await.1, 0);
    assert!(
        li.call(&answer)
            .await
            .expect("it was approved")
            .repeated_request
    );

    li.call(&application(2, "A-2", &[]))
        .await
        .expect("it is answered");
    let audit = wang
        .call(&v1::ListAuditRequest::default())
        .await
        .expect("it answers")
        .entries;
    let acts: Vec<_> = audit
        .iter()
        .filter(|it| it.person == "li")
        .map(|it| &it.act)
        .collect();
    assert_eq!(acts, ["APPROVAL_REQUESTED", "RESOLVE", "ACTIVITY"]);

    let (person, now) = (
        crate::importing::person(1),
        interlock_node_transport::system::clock::now(),
    );
    let overdue = acme.ask(&format!("loan report L-1 --id-number {person} --as-of {now} --status WRITTEN_OFF --applied-measure LOCK --notice-ref N-1"));
    assert!(
        overdue.json.to_string().contains("NOT_IN_EFFECT"),
        "{overdue:?}"
    );
    assert_eq!(counts(bolt, 1).await.1, 0);
}
