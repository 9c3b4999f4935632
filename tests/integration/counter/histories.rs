//! A counter gives the answers that the feeds of 0.6.0 give, and shows competitors nothing.

use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, ActivityKind, IdType, LoanStatus, Outcome, WithdrawCause};
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngSeed, TestRunner};

use super::fixture::granted;
use super::{
    Backing, POLICY, Rig, about, application, borrower, check, counts, document, found,
    mark_switched, on_both_stores, open_disputes, report, resolve, stores, try_check,
};
use crate::governance::peppers;
use crate::importing::{day, person};
use crate::released::releases::NEWEST_RELEASE;
use crate::support::approvals::owner;
use crate::support::consortium::Consortium;
use crate::support::governed::word;
use crate::support::node::Node;

on_both_stores! {
    ci:
        simultaneous_applications_count_each_other;
    full:
        random_histories_give_the_answers_of_the_feeds,
        counts_and_links_survive_a_pepper_rotation,
        imports_are_repeatable_and_can_be_undone,
        an_undo_finds_all_batches_of_a_file,
        undoing_a_repeated_import_leaves_the_first,
        activity_from_before_the_switch_is_closed_but_not_added;
}

const STEPS_PER_PERSON: usize = 40;

/// An action, its lender, and three further choices.
type Step = (u8, usize, [usize; 3]);

/// Returns the part of the answer that must not depend on how activity is shared.
async fn perform(
    node: &Node,
    who: usize,
    (action, _, [case, first, second]): Step,
    (start, at): (Time, Time),
) -> String {
    let (client, subject, case_ref) = (
        owner(node),
        Some(document(who)),
        format!("C-{who}-{}", case % 2),
    );
    let observed_at = Some(timestamp(
        start.minus(Span::from_days([0, 3, 20, 45][first % 4])),
    ));
    let journey = ["", "", "market-1", "market-2"][second % 4].to_owned();
    match action {
        0..4 => {
            let request = v1::CheckApplicationRequest {
                journey,
                observed_at,
                ..application(who, &case_ref, &[])
            };
            let it = try_check(node, request).await.expect("it is answered");
            format!(
                "{:?}",
                (
                    it.apply,
                    it.decided_by,
                    it.counts,
                    it.known,
                    it.recorded,
                    it.attributes
                )
            )
        }
        4 => {
            let draft = v1::ActivityDraft {
                subject,
                kind: ActivityKind::Granted.into(),
                observed_at,
                case_ref,
                ..Default::default()
            };
            let it = client
                .call(&v1::RecordActivityRequest {
                    activities: vec![draft],
                    ..Default::default()
                })
                .await;
            format!(
                "{:?}",
                it.map(|it| (it.outcomes[0].effect(), it.simulated))
                    .expect("it is recorded")
            )
        }
        5 => {
            let activities = vec![v1::ActivityCase {
                subject,
                case_ref,
                ..Default::default()
            }];
            let cause = [WithdrawCause::Repaid, WithdrawCause::Error][first % 2].into();
            // The feed keeps a further statement for each time that a loan was reopened.
            format!(
                "{:?}",
                client
                    .call(&v1::CloseActivityRequest {
                        activities,
                        cause,
                        ..Default::default()
                    })
                    .await
                    .expect("it closes")
                    .unknown
            )
        }
        6 => {
            let kind = [ActivityKind::Applied, ActivityKind::Granted][first % 2].into();
            client
                .call(&v1::DisputeActivityRequest {
                    subject,
                    kind,
                    ..Default::default()
                })
                .await
                .expect("it disputes")
                .disputed
                .to_string()
        }
        7 => {
            let mut open = open_disputes(node).await;
            open.retain(|it| it.case_ref.starts_with(&format!("C-{who}-")));
            open.sort_by_key(|it| (it.case_ref.clone(), it.activity_kind));
            if let Some(dispute) = open.first() {
                resolve(
                    node,
                    &dispute.flag,
                    [Outcome::Upheld, Outcome::Rejected, Outcome::Corrected][first % 3],
                )
                .await
                .expect("it is open");
            }
            format!(
                "{:?}",
                open.iter()
                    .map(|it| (&it.case_ref, it.activity_kind, &it.forwarder_name))
                    .collect::<Vec<_>>()
            )
        }
        _ => {
            use LoanStatus::{Current, ReportedInError, Settled, Sold};
            let loan = v1::LoanReport {
                loan: case_ref.clone(),
                borrower: Some(borrower(who, &[])),
                as_of: Some(timestamp(at)),
                status: [Current, Current, Current, Settled, Sold, ReportedInError][first % 6]
                    .into(),
                record_activity: second % 4 > 0,
                keep_private: second % 4 == 0,
                granted_at: Some(timestamp(start.minus(Span::from_days(3)))),
                ..Default::default()
            };
            let it = client
                .call(&v1::ReportLoansRequest {
                    loans: vec![loan],
                    ..Default::default()
                })
                .await
                .expect("it is stored");
            let stored = client
                .call(&v1::GetLoansRequest {
                    loans: vec![case_ref],
                })
                .await
                .expect("it answers");
            format!("{:?}", (it.outcomes[0].result(), stored.loans[0].running))
        }
    }
}

async fn random_histories_give_the_answers_of_the_feeds(backing: Backing) {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let mut feeds = found(4);
    for node in &mut feeds.nodes {
        node.set("loans.strict", true);
        node.set("loans.confirm_reinstatement", true);
        node.set("api.tokens", "tokens.toml");
        node.start_program(&released);
    }
    let (rig, ()) = tokio::join!(Rig::new(found(4), backing).run(), feeds.connected(4));
    let (first, start) = (
        std::env::var("SEED").map_or(0, |it| it.parse().expect("a number")),
        now(),
    );
    for who in (first..).take(if backing == Backing::Memory { 2 } else { 12 }) {
        let runner = &mut TestRunner::new(Config {
            rng_seed: RngSeed::Fixed(who as u64),
            ..Config::default()
        });
        let steps = prop::collection::vec(
            (0..11_u8, 0..3_usize, [0..12_usize, 0..12, 0..12]),
            STEPS_PER_PERSON,
        );
        let steps = steps.new_tree(runner).expect("a history").current();
        // One lender never meets this person.
        let (stranger, lender) = (who % 4, |step: &Step| (who + 1 + step.1) % 4);
        for (index, step) in steps.iter().enumerate() {
            let times = (start, now());
            let expected = perform(&feeds.nodes[lender(step)], who, *step, times).await;
            assert_eq!(
                perform(rig.node(lender(step)), who, *step, times).await,
                expected,
                "SEED={who}: {:?}",
                &steps[..=index]
            );
            feeds.agreed().await;
        }
        for (consortium, is_public) in [(&rig.consortium, false), (&feeds, true)] {
            let tag = &check(&consortium.nodes[lender(&steps[0])], who, &[])
                .await
                .identifiers[0]
                .subject;
            consortium.agreed().await;
            assert_eq!(stores(&consortium.nodes[stranger], tag), is_public);
        }
    }
}

async fn counts_and_links_survive_a_pepper_rotation(backing: Backing) {
    let (mut rig, device) = (
        Rig::new(found(2), backing).run().await,
        [(IdType::Device, "tablet-7")],
    );
    for who in 1..=3 {
        check(rig.node(0), who, &device).await;
    }
    report(rig.node(0), 1, "CURRENT");
    peppers::rotate(&mut rig.consortium).await;

    let (acme, bolt) = (rig.node(0), rig.node(1));
    assert!(check(acme, 1, &device).await.known);
    assert_eq!(check(bolt, 1, &device).await.apply(), v1::Measure::Review);
    report(
        acme,
        1,
        "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
    );
    assert_eq!(counts(bolt, 1).await, (2, 1));
    let users = check(bolt, 4, &device).await.shared_identifiers[0].windows[0].counts;
    assert_eq!(
        users.map(|it| (it.people, it.lenders, it.defaulted)),
        Some((3, 2, 1))
    );
    report(acme, 1, "SETTLED");
    assert_eq!(counts(bolt, 1).await, (2, 0));
}

async fn simultaneous_applications_count_each_other(backing: Backing) {
    let names: Vec<_> = (0..if backing == Backing::Memory { 4 } else { 10 })
        .map(|it| format!("lender{it}"))
        .collect();
    let rig = Rig::new(
        Consortium::found_with(
            &names.iter().map(String::as_str).collect::<Vec<_>>(),
            POLICY,
        ),
        backing,
    )
    .run()
    .await;
    for who in 0..10 {
        let (mut checks, barrier) = (
            tokio::task::JoinSet::new(),
            std::sync::Arc::new(tokio::sync::Barrier::new(names.len())),
        );
        for node in &rig.consortium.nodes {
            let (mut client, barrier) = (node.activities().await, barrier.clone());
            checks.spawn(async move {
                barrier.wait().await;
                let answer = client
                    .check_application(application(who, "A-1", &[]))
                    .await
                    .expect("it is answered");
                answer.into_inner().counts.expect("counts").lenders as usize
            });
        }
        let mut counted = checks.join_all().await;
        counted.sort_unstable();
        assert_eq!(counted, (1..=names.len()).collect::<Vec<_>>());
    }
}

async fn an_undo_finds_all_batches_of_a_file(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let file = rig.consortium.path("book.csv");
    let rows: Vec<_> = (0..1_500)
        .map(|it| format!("L-{it},{},{}", person(it), day(5)))
        .collect();
    let book = format!("case_ref,id_number,observed_at\n{}\n", rows.join("\n"));
    std::fs::write(&file, book).expect("it is writable");
    let import = |options: &str| {
        rig.node(0)
            .ask(&format!("activity import {}{options}", word(&file)))
            .success()
    };
    assert_eq!(import("")["recorded"], 1_500);
    assert_eq!(import(" --undo --dry-run")["closed"], 1_500);
}

async fn imports_are_repeatable_and_can_be_undone(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt, file) = (rig.node(0), rig.node(1), rig.consortium.path("book.csv"));
    let write = |command: &str, people: std::ops::Range<usize>| {
        let [number, date] = super::titles(command);
        let rows: Vec<_> = people
            .map(|it| format!("L-{it},{},{},CURRENT", person(it), day(5)))
            .collect();
        std::fs::write(
            &file,
            format!("{number},id_number,{date},status\n{}\n", rows.join("\n")),
        )
        .expect("it is writable");
    };
    let import = |options: &str| {
        acme.ask(&format!("activity import {}{options}", word(&file)))
            .success()
    };
    write("activity", 0..300);
    assert_eq!([&import("")["recorded"], &import("")["known"]], [300, 300]);
    assert!(!stores(
        bolt,
        &check(acme, 299, &[]).await.identifiers[0].subject
    ));
    about(acme, 0, "activity record --kind GRANTED --case-ref L-0");
    write("loan", 298..302);
    let list = acme
        .ask(&format!(
            "loan import {} --as-of {} --record-activity",
            word(&file),
            day(1)
        ))
        .success();
    assert_eq!(
        [counts(bolt, 298).await, counts(bolt, 301).await],
        [(1, 1); 2]
    );

    // The same file gives other rows here, whose undo leaves the loans.
    write("activity", 0..300);
    acme.ask(&format!(
        "imports undo {}",
        import(" --kind APPLIED")["import"]
    ))
    .success();
    assert_eq!(import(" --undo")["closed"], 297);
    write("activity", 0..302);
    assert_eq!(import(" --dry-run")["known"], 5);
    acme.ask(&format!("imports undo {}", list["import"]))
        .success();
    assert_eq!(import(" --dry-run")["known"], 1);
    assert_eq!(
        [
            counts(bolt, 0).await.1,
            counts(bolt, 298).await.1,
            counts(bolt, 301).await.1
        ],
        [1, 0, 0]
    );
}

async fn undoing_a_repeated_import_leaves_the_first(backing: Backing) {
    let rig = Rig::new(found(1), backing).run().await;
    let node = rig.node(0);
    let [file, overlapping] = [0..3, 2..4].map(|people| {
        let file = rig.consortium.path(&format!("book-{}.csv", people.start));
        let rows: Vec<_> = people
            .map(|it| format!("L-{it},{},{}\n", person(it), day(5)))
            .collect();
        std::fs::write(
            &file,
            format!("case_ref,id_number,observed_at\n{}", rows.concat()),
        )
        .expect("it is writable");
        file
    });
    let import = |options: &str| {
        node.ask(&format!("activity import {}{options}", word(&file)))
            .success()
    };
    let first = import("");
    let mut repeats = Vec::new();
    for _ in 0..2 {
        about(node, 0, "activity close --case-ref L-0 --cause ERROR");
        repeats.push(import(""));
    }
    for (undone, left) in [(&repeats[1], 2), (&first, 0)] {
        node.ask(&format!("imports undo {}", undone["import"]))
            .success();
        assert_eq!(import(" --dry-run")["known"], left, "{undone}");
    }

    // A repeat does not keep a row that another file had too, once both files are undone.
    let (first, _) = (import(""), import(""));
    let other = node
        .ask(&format!("activity import {}", word(&overlapping)))
        .success();
    for (undone, left) in [(first, 1), (other, 0)] {
        node.ask(&format!("imports undo {}", undone["import"]))
            .success();
        assert_eq!(import(" --dry-run")["known"], left, "{undone}");
    }
}

async fn activity_from_before_the_switch_is_closed_but_not_added(backing: Backing) {
    let mut rig = Rig::with_own_charter(found(2), backing).run().await;
    let stored = [(1, "L-1"), (1, "L-2"), (2, "L-3"), (2, "L-4")];
    let stored = stored.map(|(who, loan)| granted(&person(who), loan));
    let acme = &mut rig.consortium.nodes[0];
    acme.store_activity(&stored).await;
    about(acme, 2, "activity dispute");
    for dispute in open_disputes(acme).await {
        resolve(acme, &dispute.flag, Outcome::Upheld)
            .await
            .expect("it is open");
    }
    mark_switched(acme);
    acme.restart().await;
    rig.consortium.connected(2).await;

    let switched = rig.node(0);
    let in_feeds = async || {
        rig.consortium.agreed().await;
        about(rig.node(1), 1, "explain")["seen"]["loans"].take()
    };
    let loan = format!(
        "loan report L-1 --as-of {0} --status CURRENT --record-activity --granted-at {0}",
        day(2)
    );
    assert_eq!(counts(switched, 1).await, (1, 0));
    about(switched, 2, &loan.replace("L-1", "L-3"));
    about(switched, 2, "activity record --kind GRANTED --case-ref L-4");
    assert_eq!(
        counts(switched, 2).await,
        (1, 0),
        "upheld disputes still hold"
    );
    about(switched, 1, &loan);
    assert_eq!(counts(switched, 1).await, (1, 1));
    assert_eq!(in_feeds().await, 2);

    assert_eq!(
        about(switched, 1, "activity close --case-ref L-2")["closed"],
        1
    );
    report(switched, 1, "SETTLED");
    assert_eq!(counts(switched, 1).await, (1, 0));
    assert_eq!(in_feeds().await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_without_a_number_that_is_sent_again_counts_once() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    let start = now();
    let record = async |ages: &[u32]| -> Vec<v1::StatementEffect> {
        let drafts = ages.iter().map(|seconds| v1::ActivityDraft {
            subject: Some(document(1)),
            kind: ActivityKind::Granted.into(),
            observed_at: Some(timestamp(start.minus(Span::from_secs(*seconds)))),
            ..Default::default()
        });
        let request = v1::RecordActivityRequest {
            activities: drafts.collect(),
            ..Default::default()
        };
        let answer = owner(acme).call(&request).await.expect("it is answered");
        answer
            .outcomes
            .iter()
            .map(v1::StatementOutcome::effect)
            .collect()
    };

    let new = v1::StatementEffect::InEffect;
    let repeated = v1::StatementEffect::NoEffect;
    assert_eq!(record(&[1]).await, [new]);
    assert_eq!(record(&[1]).await, [repeated]);
    assert_eq!(record(&[1, 1, 2]).await, [repeated, new, new]);
    assert_eq!(counts(acme, 1).await.1, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_loan_that_a_batch_repeats_is_applied_once() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let report = v1::LoanReport {
        loan: "L-1".to_owned(),
        borrower: Some(borrower(1, &[])),
        as_of: Some(timestamp(now())),
        status: LoanStatus::Current.into(),
        record_activity: true,
        granted_at: Some(timestamp(now().minus(Span::from_days(5)))),
        ..Default::default()
    };
    let request = v1::ReportLoansRequest {
        loans: vec![report; 2],
        ..Default::default()
    };
    let outcomes = owner(rig.node(0))
        .call(&request)
        .await
        .expect("it answers")
        .outcomes;
    let results: Vec<_> = outcomes.iter().map(v1::LoanOutcome::result).collect();
    assert_eq!(
        results,
        [v1::LoanResult::Applied, v1::LoanResult::Unchanged]
    );
}
