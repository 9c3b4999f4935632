//! Shared phones, cards and devices.

use interlock_node_transport::system::clock::now;
use interlock_record::{Span, hex};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, IdType, Measure, Outcome};

use super::ring_evidence::access_report;
use super::{
    Backing, Rig, about, application, borrower, check, document, found, identifier, on_both_stores,
    open_disputes, report, resolve, try_check,
};
use crate::eventually;
use crate::support::approvals::owner;
use crate::support::commands::CONSENT;
use crate::support::node::Node;

on_both_stores! {
    ci:
        a_phone_counts_for_thirty_days_and_a_link_lasts_for_180,
        corrections_and_disputes_remove_links_and_defaults,
        closed_and_erased_entries_leave_nothing_behind;
    full:
        the_thirtieth_identity_on_a_device_is_reviewed_and_a_family_is_not,
        a_person_counts_once_however_often_they_apply,
        an_identifier_counts_from_the_check_that_first_names_it,
        a_default_follows_the_documents_that_its_lender_checked_together,
        the_default_of_a_loan_too_old_to_keep_does_not_count,
        an_application_that_is_recorded_again_renews_its_links,
        a_corrected_application_gets_a_link_of_its_own;
}

pub(super) const DEVICE: [(IdType, &str); 1] = [(IdType::Device, "tablet-7")];
pub(super) const PHONE: [(IdType, &str); 1] = [(IdType::Phone, "13912345671")];
pub(super) const WRITTEN_OFF: &str = "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1";

/// People, lenders and defaults in each window of the first shared identifier.
pub(super) fn windows(answer: &v1::CheckApplicationResponse) -> Vec<Option<(u32, u32, u32)>> {
    let counts = answer.shared_identifiers[0]
        .windows
        .iter()
        .map(|it| it.counts);
    counts
        .map(|it| it.map(|it| (it.people, it.lenders, it.defaulted)))
        .collect()
}

/// What person 0 is told about the device's last 180 days.
pub(super) async fn users(node: &Node) -> Option<(u32, u32, u32)> {
    windows(&check(node, 0, &DEVICE).await)[3]
}

async fn the_thirtieth_identity_on_a_device_is_reviewed_and_a_family_is_not(backing: Backing) {
    let rig = Rig::new(found(4), backing);
    rig.node(3)
        .reconfigure(|config| config["counter"]["review_people"] = 0.into());
    let rig = rig.run().await;
    for who in 1..30 {
        let answer = check(rig.node(who % 4), who, &DEVICE).await;
        assert_eq!(windows(&answer)[0].is_some(), who > 3, "{who}");
        assert_eq!(
            answer.apply() == Measure::Review,
            who > 6 && who % 4 != 3,
            "{who}"
        );
    }
    let thirtieth = check(rig.node(0), 30, &DEVICE).await;
    assert_eq!(
        (
            thirtieth.apply(),
            thirtieth.decided_by,
            thirtieth.shared_identifiers[0].index
        ),
        (Measure::Review, Some(0), 0)
    );
    assert_eq!(windows(&thirtieth), [Some((29, 3, 0)); 4]);

    for who in 20..24 {
        report(rig.node(1), who, WRITTEN_OFF);
    }
    report(
        rig.node(0),
        24,
        "OVERDUE --days-overdue 90 --applied-measure LOCK --notice-ref N-1",
    );
    report(
        rig.node(0),
        25,
        "OVERDUE --days-overdue 89 --applied-measure LOCK --notice-ref N-1",
    );
    about(
        rig.node(0),
        26,
        &format!(
            "loan report unshared --as-of {} --status {WRITTEN_OFF}",
            now()
        ),
    );
    for who in 31..40 {
        let answer = check(rig.node(3), who, &DEVICE).await;
        assert_eq!(
            (answer.apply(), windows(&answer)[3]),
            (Measure::Review, Some((30, 3, 5)))
        );
        assert!(
            answer.shared_identifiers[0].windows[3]
                .counts
                .is_some_and(|it| it.capped)
        );
    }

    for who in 100..103 {
        check(rig.node(0), who, &PHONE).await;
        report(rig.node(0), who, WRITTEN_OFF);
    }
    let fourth = check(rig.node(0), 103, &PHONE).await;
    assert_eq!(
        (fourth.apply(), windows(&fourth)[0]),
        (Measure::None, Some((3, 1, 3)))
    );

    about(
        rig.node(0),
        30,
        "review exempt --greatest NONE --until +1d --by li --why verified",
    );
    assert_eq!(check(rig.node(0), 30, &DEVICE).await.apply(), Measure::None);
    assert_eq!(
        check(rig.node(0), 28, &DEVICE).await.apply(),
        Measure::Review
    );
    let letter = async |who| {
        let request = v1::GetCaseRequest {
            purpose: "test".into(),
            consent: "K-1".into(),
            borrower: Some(borrower(who, &[])),
            notice_language: "en".into(),
            ..Default::default()
        };
        owner(rig.node(0))
            .call(&request)
            .await
            .expect("it answers")
            .notice
            .expect("a notice")
            .text
    };
    let reviewed = letter(28).await;
    assert!(
        reviewed.contains("The device in") && reviewed.contains("ask us to review"),
        "{reviewed}"
    );

    let exempt =
        "review exempt --device tablet-7 --greatest NONE --until +1d --by li --why branch --node";
    crate::support::consortium::run(
        &exempt
            .split(' ')
            .chain([&*rig.node(0).api()])
            .collect::<Vec<_>>(),
    );
    assert_eq!(check(rig.node(0), 50, &DEVICE).await.apply(), Measure::None);
    for cleared in [letter(30).await, letter(50).await] {
        assert!(!cleared.contains("The device in"), "{cleared}");
    }
}

async fn a_phone_counts_for_thirty_days_and_a_link_lasts_for_180(backing: Backing) {
    let rig = Rig::new(found(1), backing).stepped().run().await;
    let acme = rig.node(0);
    for who in 1..8 {
        check(acme, who, &[PHONE[0], DEVICE[0]]).await;
    }
    for (days, phone, device, empty) in [
        (29, true, true, 2),
        (1, false, true, 3),
        (149, false, true, 3),
        (1, false, false, 4),
    ] {
        rig.wait_days(days);
        for (shared, is_reviewed) in [(PHONE, phone), (DEVICE, device)] {
            let answer = check(acme, 0, &shared).await;
            assert_eq!(answer.apply() == Measure::Review, is_reviewed, "{answer:?}");
            assert_eq!(
                windows(&answer).iter().filter(|it| it.is_none()).count(),
                empty
            );
        }
    }
    eventually("the old applications are deleted", async || {
        let left = owner(acme)
            .call(&v1::ListActivityRequest::default())
            .await
            .expect("it lists")
            .activities;
        if left.len() == 1 {
            Ok(())
        } else {
            Err(format!("{left:?}"))
        }
    })
    .await;
    if let Some((postgres, _)) = &rig.postgres {
        rig.wait_days(1_200);
        eventually("the database is empty", async || {
            // The position of each member's outbox stays, and so does the state of recovery.
            let rows = "SELECT 'subject' FROM counter_subjects UNION ALL SELECT encode(key, 'escape') FROM counter_index WHERE position('q' IN key) <> 1 AND key <> 'r' UNION ALL SELECT 'log' FROM counter_log";
            let left = postgres.sql(super::DATABASE, rows).expect("it answers");
            if left.trim().is_empty() { Ok(()) } else { Err(left) }
        }).await;
    }
}

async fn a_person_counts_once_however_often_they_apply(backing: Backing) {
    let rig = Rig::new(found(3), backing).run().await;
    let (acme, passport) = (rig.node(0), (IdType::Passport, "DE:C01X00T47"));
    for who in 1..=20 {
        for node in &rig.consortium.nodes {
            check(node, who, &DEVICE).await;
        }
    }
    check(acme, 21, &[DEVICE[0], passport]).await;
    let by_passport = |case: &str| {
        let identifiers = [DEVICE[0], passport]
            .map(|(id_type, value)| identifier(id_type, value))
            .into();
        v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            ..application(0, case, &[])
        }
    };
    for case in 0..40 {
        try_check(rig.node(case % 2), by_passport(&case.to_string()))
            .await
            .expect("it is answered");
    }
    assert_eq!(users(acme).await, Some((21, 3, 0)));
    // Only acme says that these documents are one person's.
    check(rig.node(2), 21, &DEVICE).await;
    assert_eq!(users(acme).await, Some((22, 3, 0)));
}

async fn corrections_and_disputes_remove_links_and_defaults(backing: Backing) {
    let rig = Rig::new(found(2), backing).stepped().run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    for who in 1..=8 {
        check(bolt, who, &DEVICE).await;
    }
    for who in 2..=4 {
        report(bolt, who, WRITTEN_OFF);
    }
    assert_eq!(users(acme).await, Some((8, 1, 3)));
    about(bolt, 1, "activity close --case-ref A-1 --cause ERROR");
    report(bolt, 2, "REPORTED_IN_ERROR");
    let loan = owner(bolt)
        .call(&v1::GetLoansRequest {
            loans: vec!["L-3".into()],
        })
        .await
        .expect("it answers")
        .loans
        .remove(0);
    bolt.ask(&format!(
        "flag withdraw {} --cause ERROR",
        hex(&loan.flag.expect("a flag").statement)
    ))
    .success();
    assert_eq!(users(acme).await, Some((7, 1, 1)));

    let notice = v1::GetNoticeRequest {
        subject: Some(document(0)),
        language: "en".into(),
        ..Default::default()
    };
    let letter = owner(acme).call(&notice).await.expect("it answers").text;
    assert!(
        letter.contains("The device in your application has also been used")
            && !letter.contains(" 7 "),
        "{letter}"
    );
    assert!(letter.starts_with("Your account at"), "{letter}");
    let dispute = v1::DisputeActivityRequest {
        identifiers_of: Some(borrower(0, &DEVICE)),
        ..Default::default()
    };
    assert_eq!(
        owner(acme).call(&dispute).await.expect("it opens").disputed,
        1
    );
    let mut open = open_disputes(bolt).await;
    open.sort_by_key(|it| it.case_ref.clone());
    assert_eq!(
        (
            open.len(),
            open[0].case_ref.as_str(),
            open[0].shared_id_type()
        ),
        (7, "A-2", IdType::Device)
    );
    for (dispute, outcome) in open.iter().zip([
        Outcome::Upheld,
        Outcome::Rejected,
        Outcome::Rejected,
        Outcome::Rejected,
    ]) {
        resolve(bolt, &dispute.flag, outcome)
            .await
            .expect("it is open");
    }
    assert!(
        check(bolt, 2, &DEVICE).await.known,
        "the application stays, and its repeat links nothing"
    );
    assert_eq!(users(acme).await, Some((6, 1, 1)));
    rig.wait_days(60);
    eventually("the unanswered links end", async || {
        let left = users(acme).await;
        if left == Some((3, 1, 1)) {
            Ok(())
        } else {
            Err(format!("{left:?}"))
        }
    })
    .await;
}

async fn closed_and_erased_entries_leave_nothing_behind(backing: Backing) {
    let rig = Rig::new(found(1), backing).run().await;
    let (acme, client) = (rig.node(0), owner(rig.node(0)));
    for who in 1..=4 {
        check(acme, who, &DEVICE).await;
    }
    for (who, cause) in [(1, "REPAID"), (2, "ERROR")] {
        report(acme, who, WRITTEN_OFF);
        about(
            acme,
            who,
            &format!("activity close --case-ref L-{who} --cause {cause}"),
        );
    }
    report(acme, 2, "SETTLED");
    assert_eq!(users(acme).await, Some((4, 1, 1)));
    let mut loans = client
        .call(&v1::GetLoansRequest {
            loans: vec!["L-1".into()],
        })
        .await
        .expect("it answers")
        .loans;
    acme.ask(&format!(
        "flag withdraw {} --cause ERROR",
        hex(&loans.remove(0).flag.expect("a flag").statement)
    ))
    .success();
    assert_eq!(users(acme).await, Some((4, 1, 0)));

    about(acme, 0, "activity dispute --shared --device tablet-7");
    let link = open_disputes(acme)
        .await
        .into_iter()
        .find(|it| it.case_ref == "A-3")
        .expect("it is disputed");
    let erased = crate::support::consortium::run(&[
        "flag",
        "erase",
        &hex(&link.flag),
        "--ground",
        "LAW",
        "--node",
        &acme.api(),
    ]);
    assert!(
        erased.contains("1 change for the counter") && !erased.contains("quorum"),
        "{erased}"
    );
    assert_eq!(users(acme).await, Some((3, 1, 0)));
    try_check(acme, application(3, "another", &DEVICE))
        .await
        .expect("it is answered");
    assert_eq!(users(acme).await, Some((4, 1, 0)));
}

async fn an_identifier_counts_from_the_check_that_first_names_it(backing: Backing) {
    let rig = Rig::new(found(1), backing).stepped().run().await;
    let (acme, applied_at) = (rig.node(0), timestamp(now().minus(Span::from_days(31))));
    for who in 1..=6 {
        let request = application(who, &format!("A-{who}"), &DEVICE);
        let request = v1::CheckApplicationRequest {
            observed_at: Some(applied_at),
            ..request
        };
        try_check(acme, request).await.expect("it is answered");
        assert!(check(acme, who, &[DEVICE[0], PHONE[0]]).await.known);
    }
    let (six, seventh) = (Some((6, 1, 0)), check(acme, 0, &PHONE).await);
    assert_eq!(
        (seventh.apply(), windows(&seventh)),
        (Measure::Review, vec![six; 4])
    );
    assert_eq!(
        windows(&check(acme, 0, &DEVICE).await),
        [None, None, None, six]
    );
    rig.wait_days(170);
    assert_eq!(
        (users(acme).await, windows(&check(acme, 0, &PHONE).await)[3]),
        (None, six)
    );
}

async fn an_application_that_is_recorded_again_renews_its_links(backing: Backing) {
    let rig = Rig::new(found(1), backing).stepped().run().await;
    let (acme, applied_at) = (rig.node(0), timestamp(now().minus(Span::from_days(80))));
    for who in 1..=3 {
        let request = application(who, &format!("A-{who}"), &DEVICE);
        let request = v1::CheckApplicationRequest {
            observed_at: Some(applied_at),
            ..request
        };
        try_check(acme, request).await.expect("it is answered");
        about(
            acme,
            who,
            &format!("activity close --case-ref A-{who} --cause OTHER"),
        );
        assert!(!check(acme, who, &DEVICE).await.known);
    }
    rig.wait_days(120);
    for who in 1..=3 {
        check(acme, who, &[]).await;
    }
    assert_eq!(users(acme).await, Some((3, 1, 0)));
}

async fn a_corrected_application_gets_a_link_of_its_own(backing: Backing) {
    let rig = Rig::new(found(1), backing).run().await;
    let acme = rig.node(0);
    check(acme, 1, &DEVICE).await;
    try_check(acme, application(1, "second", &DEVICE))
        .await
        .expect("it is answered");
    about(acme, 1, "activity close --case-ref A-1 --cause ERROR");
    check(acme, 1, &[]).await;
    check(acme, 1, &DEVICE).await;
    about(acme, 0, "activity dispute --shared --device tablet-7");
    let mut cases: Vec<_> = open_disputes(acme)
        .await
        .into_iter()
        .map(|it| it.case_ref)
        .collect();
    cases.sort();
    assert_eq!(cases, ["A-1", "second"]);
}

async fn a_default_follows_the_documents_that_its_lender_checked_together(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    for who in 1..=3 {
        check(bolt, who, &DEVICE).await;
    }
    check(acme, 1, &[(IdType::Passport, "DE:C01X00T47")]).await;
    let report = |node: &Node, status: &str| {
        let (as_of, granted) = (now(), crate::importing::day(5));
        node.ask(&format!(
            "loan report L-1 --passport DE:C01X00T47 --as-of {as_of} --record-activity --granted-at {granted} --status {status}"
        ))
        .success();
    };
    report(bolt, WRITTEN_OFF);
    assert_eq!(
        users(acme).await,
        Some((3, 1, 0)),
        "only acme has joined the documents"
    );
    for (status, defaulted) in [(WRITTEN_OFF, 1), ("REPORTED_IN_ERROR", 0), (WRITTEN_OFF, 1)] {
        report(acme, status);
        assert_eq!(users(acme).await, Some((3, 1, defaulted)), "{status}");
    }
    about(acme, 1, "activity close --case-ref A-1 --cause ERROR");
    assert_eq!(users(acme).await, Some((3, 1, 0)));
    let tag = check(bolt, 1, &[]).await.identifiers.remove(0).subject;
    assert!(
        access_report(&rig, &tag).await.defaults.is_empty(),
        "it is deleted"
    );
    bolt.ask("activity dispute --passport DE:C01X00T47")
        .success();
    assert!(
        access_report(&rig, &tag).await.defaults.is_empty(),
        "a change does not restore it"
    );
}

async fn the_default_of_a_loan_too_old_to_keep_does_not_count(backing: Backing) {
    let rig = Rig::new(found(1), backing).stepped().run().await;
    let acme = rig.node(0);
    for (who, age) in [(1, 1_190), (2, 1_120), (3, 5)] {
        check(acme, who, &DEVICE).await;
        let (as_of, granted) = (now(), now().minus(Span::from_days(age)));
        about(
            acme,
            who,
            &format!(
                "loan report L-{who} --as-of {as_of} --record-activity --granted-at {granted} --status {WRITTEN_OFF}"
            ),
        );
    }
    assert_eq!(users(acme).await, Some((3, 1, 2)));
    rig.wait_days(11);
    eventually("the default ends with its entry", async || {
        let left = users(acme).await;
        if left == Some((3, 1, 1)) {
            Ok(())
        } else {
            Err(format!("{left:?}"))
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_is_shown_for_its_applicant_and_not_for_others_with_the_device() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let (acme, client) = (rig.node(0), owner(rig.node(0)));
    for who in 1..=7 {
        check(acme, who, &DEVICE).await;
    }
    let mut logged = client
        .call(&v1::ListLookupsRequest {
            borrower: Some(borrower(7, &[])),
            ..Default::default()
        })
        .await
        .expect("it begins");
    let mut answers = Vec::new();
    while let Some(part) = logged.message().await.expect("it continues") {
        answers.extend(part.lookups.iter().map(v1::LoggedLookup::apply));
    }
    assert_eq!(answers, [Measure::Review]);

    acme.ask(&format!(
        "activity check --device tablet-7 --case-ref stranger {CONSENT}"
    ))
    .success();
    let explained = client
        .call(&v1::ExplainRequest {
            borrower: Some(borrower(8, &DEVICE)),
            ..Default::default()
        })
        .await;
    assert_eq!(
        explained.expect("it answers").counter,
        Some(v1::CounterPart::default())
    );
}
