//! The switch from the feeds keeps counts, journeys and open disputes.

use interlock_record::{MAX_STATEMENTS, StatementId, hex};
use interlock_wire::v1::{self, Outcome};
use serde_json::json;

use super::erasures::assert_withdrawn_from_feeds;
use super::fixture::{StoredActivity, applied, granted};
use super::losses::erase;
use super::naming::counts_partial;
use super::{
    Backing, Rig, about, all_sent, check, counts, found, mark_switched, open_disputes, report,
    resolve,
};
use crate::importing::person;
use crate::support::commands::CONSENT;
use crate::support::doctor::doctor_output;
use crate::support::governed::word;
use crate::support::node::Node;

/// The counter runs, but no node uses it.
async fn before_switch(members: usize, backing: Backing) -> Rig {
    Rig::with_own_charter(found(members), backing).run().await
}

/// Gives a member's feed this activity, and waits until all have it.
async fn store(rig: &mut Rig, member: usize, activities: &[StoredActivity]) -> Vec<Vec<u8>> {
    let ids = rig.consortium.nodes[member]
        .store_activity(activities)
        .await;
    rig.consortium.agreed().await;
    ids
}

fn loan(who: usize) -> StoredActivity {
    granted(&person(who), &format!("L-{who}"))
}

async fn use_counter(rig: &mut Rig) {
    rig.consortium.agreed().await;
    for node in &mut rig.consortium.nodes {
        mark_switched(node);
        node.restart().await;
    }
    rig.consortium.connected(rig.consortium.nodes.len()).await;
}

/// The open disputes at the counter, and those in the feeds.
async fn queues(node: &Node) -> (Vec<v1::OpenDispute>, Vec<v1::OpenDispute>) {
    let open = open_disputes(node).await.into_iter();
    open.partition(|it| StatementId::from_slice(&it.flag).is_some_and(StatementId::is_of_counter))
}

#[tokio::test(flavor = "multi_thread")]
async fn the_switch_keeps_journeys_and_ends_and_can_be_repeated() {
    let mut rig = before_switch(2, Backing::Memory).await;
    let application = StoredActivity {
        journey: Some("market-1".into()),
        ..applied(&person(1), "A-1")
    };
    for member in 0..2 {
        store(&mut rig, member, std::slice::from_ref(&application)).await;
    }
    store(&mut rig, 0, &[2, 3, 4, 5, 6, 7].map(loan)).await;
    let acme = rig.node(0);
    report(acme, 4, "CURRENT");
    let before_close = interlock_node_transport::system::clock::now();
    report(acme, 3, "SETTLED");
    about(acme, 4, "activity close --case-ref L-4");
    report(acme, 7, "SETTLED");
    acme.ask("activity switch")
        .fails_with("COUNTER_UNAVAILABLE");
    use_counter(&mut rig).await;

    let (acme, bolt) = (rig.node(0), rig.node(1));
    // It succeeds although only the feed has the loan.
    about(acme, 5, "activity close --case-ref L-5 --cause ERROR");
    let moved = acme.ask("activity switch").success();
    assert_eq!(
        moved,
        json!({ "applications": 1, "loans": 4, "disputes": 0, "skipped": 2 })
    );
    assert!(bolt.status().await.awaits_activity_move);
    for is_repeat in [false, true] {
        let output = bolt.ask("activity switch");
        assert_eq!(
            output.stderr.contains("already switched"),
            is_repeat,
            "{output:?}"
        );
        output.success();
    }
    let answer = check(acme, 1, &[]).await;
    assert_eq!(
        (answer.known, answer.counts.map(|it| it.lenders)),
        (true, Some(1))
    );
    for (who, loans) in (2..).zip([1, 0, 0, 0, 1, 0]) {
        assert_eq!(counts(bolt, who).await.1, loans, "person {who}");
    }
    acme.ask(&format!(
        "flag erase {} --ground LAW",
        hex(&answer.activity)
    ))
    .success();
    erase(acme, 2, "CONSENT_WITHDRAWN").await;
    assert!(
        report(acme, 2, "CURRENT")
            .to_string()
            .contains("LOAN_ERASED")
    );
    assert_withdrawn_from_feeds(acme, 1, "A-1").await;
    assert_withdrawn_from_feeds(acme, 2, "L-2").await;
    assert_eq!(acme.ask("activity switch").success()["skipped"], 7);
    counts_partial(acme, false).await;
    let shared = format!(
        "--record-activity --granted-at {}",
        crate::importing::day(5)
    );
    about(
        acme,
        4,
        &format!("loan report L-4 --as-of {before_close} {shared} --status CURRENT --correction"),
    );
    all_sent(acme).await;
    assert_eq!(
        counts(bolt, 4).await.1,
        1,
        "a correction reverses a close from the feeds"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dispute_that_spans_the_switch_keeps_its_deadline_and_takes_one_answer() {
    let mut rig = before_switch(2, Backing::Memory).await;
    store(&mut rig, 0, &[applied(&person(1), "A-1"), loan(1), loan(2)]).await;
    for who in [1, 2] {
        about(rig.node(1), who, "activity dispute --ground NOT_MINE");
    }
    use_counter(&mut rig).await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    report(acme, 1, "CURRENT");
    assert_eq!(acme.ask("activity switch").success()["disputes"], 3);
    assert_eq!(counts(bolt, 1).await, (2, 1));

    let (counted, published) = queues(acme).await;
    let terms = |it: &v1::OpenDispute| (it.since, it.deadline, it.ground);
    assert!(
        counted.iter().map(terms).eq(published.iter().map(terms)),
        "{counted:?} {published:?}"
    );
    for queue in [published, counted] {
        for (dispute, outcome) in
            queue
                .iter()
                .zip([Outcome::Upheld, Outcome::Upheld, Outcome::Rejected])
        {
            resolve(acme, &dispute.flag, outcome)
                .await
                .expect("it is accepted");
        }
        assert_eq!(open_disputes(acme).await, []);
        assert_eq!(
            [counts(bolt, 1).await, counts(bolt, 2).await],
            [(1, 0), (1, 1)]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_record_is_moved_in_pages_and_unnumbered_loans_follow_the_feed() {
    let mut rig = before_switch(1, Backing::Memory).await;
    let unnumbered = |who| StoredActivity {
        case_ref: None,
        ..loan(who)
    };
    let loans: Vec<_> = (0..520).map(unnumbered).collect();
    let first = store(&mut rig, 0, &loans[..8]).await.remove(0);
    for record in loans[8..].chunks(MAX_STATEMENTS) {
        store(&mut rig, 0, record).await;
    }
    use_counter(&mut rig).await;
    let acme = rig.node(0);
    let moved = acme.ask("activity switch").success();
    assert_eq!(
        moved,
        json!({ "applications": 0, "loans": 520, "disputes": 0, "skipped": 0 })
    );
    acme.ask(&format!("flag withdraw {} --cause ERROR", hex(&first)))
        .success();
    assert_eq!([counts(acme, 0).await.1, counts(acme, 519).await.1], [0, 1]);
    // The dispute shows the entry's id, and ends with both of its copies.
    about(acme, 518, "activity dispute");
    let (counted, published) = queues(acme).await;
    assert_eq!((counted.len(), published.len()), (1, 1));
    acme.ask(&format!(
        "flag erase {} --ground LAW",
        hex(&counted[0].flag)
    ))
    .success();
    assert_eq!(open_disputes(acme).await, []);
    let request = v1::MoveActivityRequest {
        page_token: "1/x/0".into(),
    };
    let refused = acme
        .activities()
        .await
        .move_activity(request)
        .await
        .expect_err("a wrong token");
    assert_eq!(refused.code(), tonic::Code::InvalidArgument);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_moved_entry_is_not_erased_while_the_node_cannot_withdraw_it_from_the_feeds() {
    let mut rig = before_switch(2, Backing::Memory).await;
    store(&mut rig, 0, &[applied(&person(1), "A-1")]).await;
    use_counter(&mut rig).await;
    rig.node(0).ask("activity switch").success();
    let id = check(rig.node(0), 1, &[]).await.activity;
    // After a start, a node signs only once a peer has answered.
    for node in &mut rig.consortium.nodes {
        node.terminate().await;
    }
    let acme = &mut rig.consortium.nodes[0];
    acme.start();
    acme.answers().await;
    let request = v1::EraseRequest {
        statement: id,
        ground: v1::EraseGround::Law.into(),
        ..Default::default()
    };
    let refused = acme
        .governance()
        .await
        .erase(request)
        .await
        .expect_err("it cannot sign");
    assert_eq!(
        crate::support::hostile::reason(&refused),
        "NOT_SIGNING",
        "{refused}"
    );
    all_sent(acme).await;
    assert!(check(acme, 1, &[]).await.known);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_repays_a_recorded_loan() {
    assert_list_repays_recorded_loan(&Rig::new(found(1), Backing::Memory).run().await).await;
}

async fn assert_list_repays_recorded_loan(rig: &Rig) {
    let (acme, [recorded, closed, unknown]) = (rig.node(0), [1, 2, 3]);
    for who in [recorded, closed] {
        about(
            acme,
            who,
            &format!("activity record --kind GRANTED --case-ref L-{who}"),
        );
    }
    about(
        acme,
        closed,
        &format!("activity close --case-ref L-{closed}"),
    );
    let rows = [recorded, closed, unknown].map(|who| format!("L-{who},{},SETTLED\n", person(who)));
    let file = acme.path("list.csv");
    std::fs::write(&file, format!("loan,id_number,status\n{}", rows.concat()))
        .expect("it is writable");
    let as_of = interlock_node_transport::system::clock::now();
    for option in [" --dry-run", ""] {
        let done = acme
            .ask(&format!(
                "loan import {} --as-of {as_of}{option}",
                word(&file)
            ))
            .success();
        assert_eq!(
            (&done["repayments"], &done["others"]),
            (&json!(1), &json!(2)),
            "{done}"
        );
    }
    assert_eq!(counts(acme, recorded).await.1, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_lists_a_withdrawal_exactly_if_it_ends_a_recorded_loan() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    // Each report names the passport under which the loan is recorded (p), an identity number (i), or both.
    let histories: [&[(&str, &str)]; 7] = [
        &[("SETTLED", "p"), ("SETTLED", "p")],
        &[("SOLD", "p")],
        &[("SETTLED", "i")],
        &[("CURRENT", "ip"), ("SETTLED", "i")],
        &[("CURRENT", "p"), ("REPORTED_IN_ERROR", "p")],
        &[("CURRENT", "ip"), ("REPORTED_IN_ERROR", "i")],
        &[("REPORTED_IN_ERROR", "p")],
    ];
    for (who, history) in (1..).zip(histories) {
        let passport = format!("--passport DE:CF1X0000{who}");
        let ask = |command: &str| acme.ask(command).success();
        let is_running = async || {
            all_sent(acme).await;
            ask(&format!(
                "activity check --case-ref A-0 {passport} {CONSENT}"
            ))["seen"]["loans"]
                == 1
        };
        ask(&format!(
            "activity record --kind GRANTED --case-ref L-{who} {passport}"
        ));
        for (status, documents) in history {
            let number = format!("--id-number {}", person(who));
            let named = documents
                .chars()
                .map(|it| if it == 'p' { &*passport } else { &*number });
            let (named, now) = (
                named.collect::<Vec<_>>().join(" "),
                interlock_node_transport::system::clock::now(),
            );
            let was_running = is_running().await;
            let listed = [" --dry-run", ""].map(|option| {
                let report = format!(
                    "loan report L-{who} --status {status} --as-of {now} {named} --keep-private"
                );
                ask(&format!("{report}{option}"))
                    .to_string()
                    .contains("WITHDRAWAL")
            });
            assert_eq!(
                listed,
                [was_running && !is_running().await; 2],
                "{history:?}: {status}"
            );
        }
    }
}

mod ci {
    use super::*;
    use crate::counter::stalled_outbox::{resume_during, stall};
    use crate::released::releases::NEWEST_RELEASE;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_check_follows_the_withdrawal_of_its_moved_application() {
        let mut rig = before_switch(1, Backing::Postgres).await;
        let application = applied(&person(1), "A-1");
        let statement = store(&mut rig, 0, &[application]).await.remove(0);
        use_counter(&mut rig).await;
        let acme = rig.node(0);
        acme.ask("activity switch").success();
        stall(&rig);
        let cause = v1::WithdrawCause::Error.into();
        let request = v1::WithdrawRequest {
            statement,
            cause,
            ..Default::default()
        };
        acme.platform()
            .await
            .withdraw(request)
            .await
            .expect("it is signed");
        assert!(!resume_during(&rig, check(acme, 1, &[])).await.known);
        assert!(check(acme, 1, &[]).await.known);
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn without_history_the_switch_is_refused_but_an_upheld_dispute_ends_the_entry() {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        let mut rig = Rig::with_own_charter(found(2), Backing::Postgres);
        rig.released = Some(released);
        let mut rig = rig.run().await;
        store(&mut rig, 0, &[loan(1)]).await;
        mark_switched(rig.node(0));
        rig.consortium.nodes[0].restart().await;
        let acme = rig.node(0);
        acme.ask("activity switch")
            .fails_with("COUNTER_UNAVAILABLE");
        report(acme, 1, "CURRENT");
        about(rig.node(1), 1, "activity dispute");
        rig.consortium.agreed().await;
        all_sent(acme).await;
        assert_eq!(queues(acme).await.0, [], "the dispute stays in the feeds");
        assert_eq!(counts(acme, 1).await.1, 1);
        resolve(acme, &queues(acme).await.1[0].flag, Outcome::Upheld)
            .await
            .expect("it is open");
        assert_eq!(counts(acme, 1).await.1, 0);
        assert!(doctor_output(acme).1.contains("COUNTER_HISTORY"));
        assert!(acme.status().await.awaits_activity_move);
        mark_switched(rig.node(1));
        rig.consortium.nodes[1].restart().await;
        for node in &rig.consortium.nodes {
            counts_partial(node, true).await;
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn without_history_a_list_repays_a_recorded_loan() {
        let Some(rig) = Rig::with_schema_1(found(1)) else {
            return;
        };
        assert_list_repays_recorded_loan(&rig.run().await).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and the released program"]
    async fn without_history_a_backlog_does_not_hide_the_end_of_a_recorded_loan() {
        let Some(rig) = Rig::with_schema_1(found(1)) else {
            return;
        };
        let rig = rig.run().await;
        let acme = rig.node(0);
        about(acme, 1, "activity record --kind GRANTED --case-ref L-1");
        report(acme, 2, "CURRENT");
        stall(&rig);
        let now = interlock_node_transport::system::clock::now();
        about(
            acme,
            2,
            &format!("loan report L-2 --status REPORTED_IN_ERROR --as-of {now}"),
        );
        let outcome = about(
            acme,
            1,
            &format!("loan report L-1 --status SETTLED --as-of {now}"),
        );
        assert!(outcome.to_string().contains("WITHDRAWAL"), "{outcome}");
        assert_ne!(acme.status().await.counter.expect("a counter").unsent, 0);
    }
}
