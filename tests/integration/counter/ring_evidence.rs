//! The evidence on a ring keeps its dates, and survives disputes, growth and pepper rotations.

use interlock_node::CounterKey;
use interlock_node_transport::system::clock::now;
use interlock_record::{Digest, Span, SubjectTag, Time, hex};
use interlock_wire::v1::{self, IdType, Measure, Outcome};
use interlock_wire::{WARNING_CODE_HEADER, timestamp};

use super::rings::{DEVICE, PHONE, WRITTEN_OFF, users, windows};
use super::{
    Backing, KEY, Rig, about, all_sent, application, borrower, check, counts, document, found,
    identifier, on_both_stores, open_disputes, refusal, report, resolve, try_check,
};
use crate::governance::peppers;
use crate::importing::day;
use crate::support::approvals::owner;
use crate::support::commands::CONSENT;
use crate::support::node::Node;

on_both_stores! {
    ci:
        a_growing_ring_keeps_its_defaults_and_lenders;
    full:
        a_default_counts_from_when_it_began_and_a_backfill_creates_none,
        a_default_waits_under_a_document_without_entries,
        backdated_checks_and_new_users_count_across_a_pepper_rotation,
        a_thiefs_device_keeps_one_use_per_victim,
        disputes_have_an_allowance_beyond_the_budget;
}

fn days_ago(days: u16) -> Time {
    now().minus(Span::from_days(days))
}

async fn check_dated(node: &Node, days: u16, request: v1::CheckApplicationRequest) {
    let observed_at = Some(timestamp(days_ago(days)));
    let request = v1::CheckApplicationRequest {
        observed_at,
        ..request
    };
    try_check(node, request).await.expect("it is answered");
}

/// Registers the applicant, and returns the same application by reference.
async fn as_customer(
    node: &Node,
    mut request: v1::CheckApplicationRequest,
) -> v1::CheckApplicationRequest {
    let by_reference = v1::Applicant {
        customer: "C-1".to_owned(),
        identifiers: Vec::new(),
    };
    let identifiers = request
        .applicant
        .replace(by_reference)
        .expect("an applicant")
        .identifiers;
    let customer = v1::Customer {
        reference: "C-1".to_owned(),
        identifiers,
        group: String::new(),
    };
    let add = v1::AddCustomersRequest {
        customers: vec![customer],
        ..Default::default()
    };
    owner(node).call(&add).await.expect("a valid customer");
    request
}

async fn a_default_counts_from_when_it_began_and_a_backfill_creates_none(backing: Backing) {
    let rig = Rig::new(found(1), backing).run().await;
    let acme = rig.node(0);
    for who in 1..=5 {
        check_dated(acme, 20, application(who, "A-1", &DEVICE)).await;
    }
    let shared = format!("--record-activity --granted-at {}", day(400));
    let overdue =
        |days| format!("OVERDUE --days-overdue {days} --applied-measure LOCK --notice-ref N-1");
    let send = |who: usize, age: u16, state: &str, kind: &str| {
        let as_of = days_ago(age);
        about(
            acme,
            who,
            &format!("loan report L-{who} --as-of {as_of} --status {state} {kind}"),
        );
    };
    send(1, 0, &overdue(109), &shared);
    send(2, 0, &overdue(111), &shared);
    send(3, 0, "CURRENT", &shared);
    send(3, 10, WRITTEN_OFF, "--backfill");
    send(4, 60, &overdue(95), &shared);
    send(4, 50, "CURRENT", &shared);
    send(4, 0, WRITTEN_OFF, &shared);
    send(5, 0, WRITTEN_OFF, &shared);
    about(acme, 5, "activity close --case-ref L-5 --cause OTHER");
    assert_eq!(users(acme).await, Some((5, 1, 3)), "persons 1, 4 and 5");

    send(5, 150, &overdue(95), "--backfill");
    all_sent(acme).await;
    assert_eq!(
        users(acme).await,
        Some((5, 1, 2)),
        "person 5 defaulted before the use"
    );
    send(5, 120, "CURRENT", "--backfill");
    all_sent(acme).await;
    assert_eq!(
        users(acme).await,
        Some((5, 1, 2)),
        "a back-fill raises no count"
    );
}

async fn a_default_waits_under_a_document_without_entries(backing: Backing) {
    let rig = Rig::new(found(1), backing).run().await;
    let acme = rig.node(0);
    for who in 1..=3 {
        let passport = format!("DE:C01X00T4{who}");
        report(acme, who, &format!("{WRITTEN_OFF} --passport {passport}"));
        let mut request = application(who, "A-1", &DEVICE);
        request
            .applicant
            .as_mut()
            .expect("an applicant")
            .identifiers[1] = identifier(IdType::Passport, &passport);
        check_dated(acme, 10, request).await;
    }
    assert_eq!(users(acme).await, Some((3, 1, 3)));
}

async fn backdated_checks_and_new_users_count_across_a_pepper_rotation(backing: Backing) {
    let mut rig = Rig::new(found(2), backing).run().await;
    for who in 1..=3 {
        report(rig.node(0), who, WRITTEN_OFF);
    }
    for who in 100..115 {
        check_dated(rig.node(0), 20, application(who, "A-1", &PHONE)).await;
    }
    peppers::rotate(&mut rig.consortium).await;

    let (acme, bolt) = (rig.node(0), rig.node(1));
    check_dated(bolt, 10, application(1, "A-1", &DEVICE)).await;
    check_dated(
        bolt,
        10,
        as_customer(bolt, application(2, "A-2", &DEVICE)).await,
    )
    .await;
    check(bolt, 3, &DEVICE).await;
    assert_eq!(users(acme).await, Some((3, 1, 2)));
    assert!(check(bolt, 1, &DEVICE).await.known);
    report(acme, 1, "REPORTED_IN_ERROR");
    assert_eq!(users(acme).await, Some((3, 1, 1)));

    // The old pepper's users must not end the search for today's.
    for who in 200..220 {
        for node in [acme, bolt] {
            check(node, who, &PHONE).await;
        }
    }
    assert_eq!(windows(&check(acme, 0, &PHONE).await)[0], Some((20, 2, 0)));
}

async fn answer_all(node: &Node, outcome: Outcome) {
    for dispute in open_disputes(node).await {
        resolve(node, &dispute.flag, outcome)
            .await
            .expect("it is open");
    }
}

/// Flags a person's application, and upholds a `NOT_MINE` dispute of that flag.
async fn uphold_not_mine(node: &Node, who: usize) {
    about(
        node,
        who,
        &format!(
            "loan report A-{who} --as-of {} --status {WRITTEN_OFF}",
            now()
        ),
    );
    let explained = about(node, who, "explain");
    let flag = explained["flags"][0]["statement"].as_str().expect("a flag");
    node.ask(&format!("dispute open {flag} --ground NOT_MINE"))
        .success();
    answer_all(node, Outcome::Upheld).await;
}

async fn disown_flag(node: &Node, who: usize) {
    uphold_not_mine(node, who).await;
    all_sent(node).await;
}

async fn a_thiefs_device_keeps_one_use_per_victim(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    let mut ids = Vec::new();
    for who in 1..=10 {
        ids.push(check(bolt, who, &[DEVICE[0], PHONE[0]]).await.activity);
    }
    check(acme, 1, &DEVICE).await;
    report(bolt, 1, WRITTEN_OFF);
    assert_eq!(users(acme).await, Some((10, 2, 1)));
    for who in 1..=4 {
        about(
            acme,
            who,
            "activity dispute --kind APPLIED --ground NOT_MINE",
        );
    }
    answer_all(acme, Outcome::Upheld).await;
    answer_all(bolt, Outcome::Upheld).await;
    disown_flag(bolt, 5).await;
    check(bolt, 11, &DEVICE).await;
    // Nobody has claimed that this identity was stolen.
    about(
        bolt,
        11,
        "activity close --case-ref A-11 --cause DISPUTE_UPHELD",
    );
    let next = check(acme, 0, &DEVICE).await;
    assert_eq!(
        (next.apply(), windows(&next)[3]),
        (Measure::Review, Some((10, 2, 0)))
    );
    assert_eq!(windows(&check(acme, 0, &PHONE).await)[3], Some((5, 1, 0)));

    // A victim's check counts the nine others and person 0.
    assert_eq!(counts(acme, 1).await.0, 0);
    assert_eq!(windows(&check(acme, 1, &DEVICE).await)[3], Some((10, 2, 0)));

    about(acme, 6, "activity dispute");
    answer_all(bolt, Outcome::Upheld).await;
    about(acme, 7, "activity dispute --ground NOT_MINE");
    answer_all(bolt, Outcome::Corrected).await;
    assert_eq!(
        users(acme).await,
        Some((8, 2, 0)),
        "other disputes keep nothing"
    );
    about(bolt, 2, "activity close --case-ref A-2 --cause ERROR");
    assert_eq!(users(acme).await, Some((7, 2, 0)));
    bolt.ask(&format!("flag erase {} --ground LAW", hex(&ids[2])))
        .success();
    assert_eq!(users(acme).await, Some((6, 2, 0)));
    about(acme, 4, "activity dispute --shared --device tablet-7");
    let link = open_disputes(bolt)
        .await
        .into_iter()
        .find(|it| it.case_ref == "A-4");
    resolve(bolt, &link.expect("it is disputed").flag, Outcome::Upheld)
        .await
        .expect("it is open");
    assert_eq!(users(acme).await, Some((5, 2, 0)));
    about(bolt, 5, "activity close --case-ref A-5 --cause ERROR");
    assert_eq!(users(acme).await, Some((4, 2, 0)));
}

async fn write_off(node: &Node, people: std::ops::Range<usize>) {
    let loans = people.map(|who| v1::LoanReport {
        loan: format!("L-{who}"),
        borrower: Some(borrower(who, &[])),
        as_of: Some(timestamp(now())),
        granted_at: Some(timestamp(days_ago(5))),
        status: v1::LoanStatus::WrittenOff.into(),
        notice_ref: "N-1".to_owned(),
        applied_measure: Some(Measure::Lock.into()),
        record_activity: true,
        ..Default::default()
    });
    let request = v1::ReportLoansRequest {
        loans: loans.collect(),
        ..Default::default()
    };
    owner(node).call(&request).await.expect("they are stored");
}

/// 160 people of two lenders use one device, and the first 29 default.
async fn grow_ring(rig: &Rig) {
    let (acme, bolt) = (rig.node(0), rig.node(1));
    for who in 1..=160 {
        check(if who == 60 { bolt } else { acme }, who, &DEVICE).await;
    }
    write_off(acme, 1..30).await;
}

async fn a_growing_ring_keeps_its_defaults_and_lenders(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    grow_ring(&rig).await;
    assert_counts_defaults(rig.node(0)).await;
}

mod schema_1 {
    mod ci {
        use super::super::{Rig, assert_counts_defaults, found, grow_ring, users};

        #[tokio::test(flavor = "multi_thread")]
        #[ignore = "needs PostgreSQL and the released program"]
        async fn the_first_copy_after_the_migration_indexes_a_rings_defaults() {
            let Some(rig) = Rig::with_schema_1(found(2)) else {
                return;
            };
            let mut rig = rig.run().await;
            grow_ring(&rig).await;
            assert_eq!(
                users(rig.node(0)).await,
                Some((30, 2, 0)),
                "the index of schema 1 has no defaults"
            );

            rig.upgrade_counter().await;
            assert_counts_defaults(rig.node(0)).await;
        }
    }
}

async fn assert_counts_defaults(acme: &Node) {
    crate::eventually("the defaults are indexed", async || {
        let answer = try_check(acme, application(0, "A-0", &DEVICE)).await;
        let found = answer.ok().and_then(|it| windows(&it)[3]);
        if found == Some((30, 2, 29)) {
            Ok(())
        } else {
            Err(format!("{found:?}"))
        }
    })
    .await;
    report(acme, 1, "REPORTED_IN_ERROR");
    assert_eq!(users(acme).await, Some((30, 2, 28)));
    write_off(acme, 150..155).await;
    assert_eq!(users(acme).await, Some((30, 2, 30)));
}

/// What the counter stores under a document's tag.
pub(super) async fn access_report(rig: &Rig, tag: &[u8]) -> interlock_counter::report::Report {
    let pseudonym = CounterKey::new(&KEY).pseudonym(SubjectTag::from_slice(tag).expect("a tag"));
    let documents = vec![Digest(pseudonym.try_into().expect("32 bytes"))];
    let asked = interlock_counter::report::Borrower {
        documents,
        shared: Vec::new(),
    };
    rig.options.report(&asked).await.expect("a report")
}

async fn disputes_have_an_allowance_beyond_the_budget(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    (
        rig.options.limits.daily_budget,
        rig.options.limits.dispute_allowance,
    ) = (2, 1);
    let rig = rig.run().await;
    let (acme, client) = (rig.node(0), owner(rig.node(0)));
    let dispute = |who| v1::DisputeActivityRequest {
        subject: Some(document(who)),
        ..Default::default()
    };
    let tag = check(acme, 1, &[]).await.identifiers.remove(0).subject;
    client
        .call(&dispute(2))
        .await
        .expect("the budget covers it");
    assert_eq!(refusal(acme).await, "COUNTER_BUDGET_USED");
    assert_eq!(
        client
            .call(&dispute(1))
            .await
            .expect("the allowance covers it")
            .disputed,
        1
    );
    let refused = acme.activities().await.dispute_activity(dispute(1)).await;
    assert_eq!(
        crate::support::hostile::reason(&refused.expect_err("both are used")),
        "COUNTER_BUDGET_USED"
    );

    let logged = access_report(&rig, &tag).await.questions;
    assert_eq!(
        logged.iter().map(|it| it.call.as_str()).collect::<Vec<_>>(),
        ["CHECK", "DISPUTE"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn hashed_placeholders_are_accepted_with_a_warning_and_link_nobody() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    // The hashes are the MD5 of an empty string and of the all-zero advertising id.
    let devices = [
        "default",
        "D41D8CD98F00B204E9800998ECF8427E",
        "9f89c84a559f573636a47ff8daed0d33",
    ];
    for (who, device) in devices.into_iter().enumerate() {
        let request = application(who, "A-1", &[(IdType::Device, device), PHONE[0]]);
        let response = acme.activities().await.check_application(request).await;
        let (headers, answer, _) = response.expect("it is answered").into_parts();
        let code = headers
            .get(WARNING_CODE_HEADER)
            .and_then(|it| it.to_str().ok());
        assert_eq!(
            (code, answer.complete),
            (Some("DIAGNOSTIC_CODE_DEVICE_NOT_COUNTED"), true)
        );
        let listed = answer
            .shared_identifiers
            .iter()
            .map(|it| (it.id_type(), it.windows.len()));
        let mut listed: Vec<_> = listed.collect();
        listed.sort_unstable();
        assert_eq!(listed, [(IdType::Phone, 4), (IdType::Device, 4)]);
    }
    for who in 10..17 {
        let answer = check(acme, who, &[(IdType::Device, "default")]).await;
        assert_eq!(
            (answer.apply(), windows(&answer)),
            (Measure::None, vec![None; 4])
        );
    }
    let alone = acme.ask(&format!(
        "activity check --device default --case-ref A-2 {CONSENT}"
    ));
    assert!(alone.stderr.contains("placeholder"), "{alone:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_database_covers_the_time_since_the_charters_start() {
    let (key_check, from) = (CounterKey::new(&KEY).check(), day(10));
    let consortium = found(1).rewrite_charter(|text| {
        format!("{text}\n[counter]\nkey_check = \"{key_check}\"\nfrom = \"{from}T00:00:00Z\"\n")
    });
    let rig = Rig::with_own_charter(consortium, Backing::Memory)
        .run()
        .await;
    let applied = check(rig.node(0), 1, &[])
        .await
        .attributes
        .expect("attributes")
        .applied;
    assert_eq!(
        applied.iter().map(|it| it.partial).collect::<Vec<_>>(),
        [false, false, true, true]
    );
}

mod backlog {
    mod ci {
        use super::super::*;
        use crate::counter::stalled_outbox::{resume_during, stall};

        #[tokio::test(flavor = "multi_thread")]
        #[ignore = "needs PostgreSQL"]
        async fn a_check_follows_the_close_of_its_disowned_application() {
            let rig = Rig::new(found(1), Backing::Postgres).run().await;
            let acme = rig.node(0);
            assert_eq!(counts(acme, 1).await.0, 1);
            // The deletion of this loan holds back all later writes.
            report(acme, 2, "CURRENT");
            stall(&rig);
            about(
                acme,
                2,
                &format!(
                    "loan report L-2 --status REPORTED_IN_ERROR --as-of {}",
                    now()
                ),
            );
            uphold_not_mine(acme, 1).await;
            assert_eq!(resume_during(&rig, counts(acme, 1)).await.0, 0);
        }
    }
}
