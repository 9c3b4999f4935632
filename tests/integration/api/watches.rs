//! Following decisions: with state or without, filtered, and from a cursor.

use std::collections::{BTreeMap, BTreeSet};

use interlock_client::view::ErrorReason;
use interlock_client::{Client, Followed, Options};
use interlock_record::SubjectTag;
use interlock_wire::v1::{self, DecisionChange, Measure, Severity, WatchDecisionsRequest};

use crate::soon;
use crate::support::calls::{flag, subject, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::curl::{JSON, at_socket};

fn state_of(decisions: &[v1::SubjectDecision]) -> BTreeMap<SubjectTag, Measure> {
    let of = |decision: &v1::SubjectDecision| {
        let tag = SubjectTag::from_slice(&decision.subject).expect("a tag");
        (
            tag,
            decision.consortium.as_ref().expect("given").announced(),
        )
    };
    decisions.iter().map(of).collect()
}

fn said(event: &v1::DecisionEvent) -> (SubjectTag, DecisionChange, Measure) {
    (
        SubjectTag::from_slice(&event.subject).expect("a tag"),
        event.change(),
        event.to(),
    )
}

/// One subject in REVIEW and one in OBSERVE, both in force, so that nothing more comes by itself.
async fn settled() -> Consortium {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    acme.raise(flag(tag(2), Severity::Medium)).await;
    acme.told(tag(1), DecisionChange::Effective, Measure::Review)
        .await;
    acme.told(tag(2), DecisionChange::Applied, Measure::Observe)
        .await;
    consortium
}

#[tokio::test]
async fn a_watch_gives_the_state_and_then_what_happens() {
    let consortium = settled().await;
    let acme = &consortium.nodes[0];
    let (mut watch, state, caught_up) = acme
        .watch_with_state(WatchDecisionsRequest::default())
        .await;
    let expected = BTreeMap::from([(tag(1), Measure::Review), (tag(2), Measure::Observe)]);
    assert_eq!((state_of(&state), caught_up.subjects), (expected, 2));

    acme.raise(flag(tag(3), Severity::High)).await;
    let (announced, cursor) = watch.event_and_cursor().await;
    assert_eq!(
        said(&announced),
        (tag(3), DecisionChange::Announced, Measure::Review)
    );
    let (effective, _) = watch.event_and_cursor().await;
    assert_eq!(
        said(&effective),
        (tag(3), DecisionChange::Effective, Measure::Review)
    );
    let (applied, last) = watch.event_and_cursor().await;
    assert_eq!(
        said(&applied),
        (tag(3), DecisionChange::Applied, Measure::Review)
    );

    // A cursor is exclusive, whichever message it came with.
    for (from, expected) in [
        (caught_up.cursor, vec![&announced, &effective, &applied]),
        (cursor, vec![&effective]),
    ] {
        let request = WatchDecisionsRequest {
            cursor: from,
            ..Default::default()
        };
        let (mut watch, _) = acme.watch(request).await;
        for event in expected {
            assert_eq!(&watch.event().await, event);
        }
    }
    let request = WatchDecisionsRequest {
        cursor: last,
        ..Default::default()
    };
    let (mut watch, _) = acme.watch(request).await;
    acme.raise(flag(tag(4), Severity::High)).await;
    assert_eq!(
        said(&watch.event().await),
        (tag(4), DecisionChange::Announced, Measure::Review)
    );
}

#[tokio::test]
async fn a_filter_needs_one_known_kind() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let address = acme.api().parse().expect("an address");
    let client = Client::connect(&address, Options::default()).await;
    let client = client.expect("it listens");
    let watch = |changes: &[i32]| WatchDecisionsRequest {
        changes: changes.to_vec(),
        ..Default::default()
    };
    let journal = |kinds: &[&str]| v1::WatchJournalRequest {
        kinds: kinds.iter().map(ToString::to_string).collect(),
        ..Default::default()
    };

    for (error, field) in [
        (client.follow(watch(&[0])).await.err(), "changes"),
        (client.follow(watch(&[99, 0])).await.err(), "changes"),
        (client.follow(journal(&["flag", ""])).await.err(), "kinds"),
    ] {
        let error = error.expect("it is refused");
        assert_eq!(error.reason(), Some(&ErrorReason::BadRequest));
        let expected = format!("{field}: expected at least one known kind");
        assert!(error.to_string().contains(&expected), "{error}");
    }

    for (method, body) in [
        (
            "Platform/WatchDecisions",
            r#"{"changes": ["DECISION_CHANGE_UNSPECIFIED"]}"#,
        ),
        ("Platform/WatchDecisions", r#"{"changes": [99]}"#),
        ("Operator/WatchJournal", r#"{"kinds": ["flag"]}"#),
    ] {
        let path = format!("/interlock.v1.{method}");
        let (status, _, reason) = at_socket(acme, &path, &["-H", JSON, "-d", body]).refusal();
        assert_eq!((status, reason.as_str()), (400, "BAD_REQUEST"), "{body}");
    }
    let query = r#"{"kinds": ["NEWER_KIND"], "untilNow": true}"#;
    let answer = at_socket(
        acme,
        "/interlock.v1.Operator/WatchJournal",
        &["-H", JSON, "-d", query],
    );
    assert_eq!(answer.status, 200);

    let (mut decisions, _) = acme
        .watch(watch(&[0, 99, DecisionChange::Applied.into()]))
        .await;
    let entries = client.follow(journal(&["flag", "FLAG_ACCEPTED"])).await;
    let mut entries = entries.expect("one kind is known");
    acme.raise(flag(tag(1), Severity::High)).await;
    assert_eq!(decisions.event().await.change(), DecisionChange::Applied);
    let entry = soon("an entry", entries.next()).await;
    assert!(matches!(entry, Ok(Followed::Message(it)) if it.kind == "FLAG_ACCEPTED"));
}

#[tokio::test]
async fn a_watch_of_the_tail_only_has_no_state() {
    let consortium = settled().await;
    let acme = &consortium.nodes[0];
    let start = v1::WatchStart::Tail.into();
    let (mut watch, caught_up) = acme
        .watch(WatchDecisionsRequest {
            start,
            ..Default::default()
        })
        .await;
    assert_eq!(caught_up.subjects, 0);
    assert_eq!(caught_up.cursor, acme.status().await.cursor);
    acme.raise(flag(tag(3), Severity::High)).await;
    assert_eq!(
        said(&watch.event().await),
        (tag(3), DecisionChange::Announced, Measure::Review)
    );
}

#[tokio::test]
async fn a_watch_shows_only_what_it_was_asked_for() {
    let consortium = settled().await;
    let acme = &consortium.nodes[0];
    let by_measure = WatchDecisionsRequest {
        at_least: Measure::Review.into(),
        ..Default::default()
    };
    let (mut grave, state, _) = acme.watch_with_state(by_measure).await;
    assert_eq!(
        state_of(&state),
        BTreeMap::from([(tag(1), Measure::Review)])
    );
    let subjects = vec![subject(tag(2)), subject(tag(5))];
    let by_subject = WatchDecisionsRequest {
        subjects,
        ..Default::default()
    };
    let (mut two, state, _) = acme.watch_with_state(by_subject).await;
    assert_eq!(
        state_of(&state),
        BTreeMap::from([(tag(2), Measure::Observe)])
    );

    acme.raise(flag(tag(4), Severity::Medium)).await;
    let (review, _) = acme.raise(flag(tag(3), Severity::High)).await;
    acme.raise(flag(tag(5), Severity::Medium)).await;
    assert_eq!(
        said(&grave.event().await),
        (tag(3), DecisionChange::Announced, Measure::Review)
    );
    assert_eq!(
        said(&two.event().await),
        (tag(5), DecisionChange::Announced, Measure::Observe)
    );
    // Coming into force, and going below, are changes of the same measure.
    assert_eq!(
        said(&grave.event().await),
        (tag(3), DecisionChange::Effective, Measure::Review)
    );
    assert_eq!(
        said(&grave.event().await),
        (tag(3), DecisionChange::Applied, Measure::Review)
    );
    acme.withdraw(review).await;
    assert_eq!(
        said(&grave.event().await),
        (tag(3), DecisionChange::Announced, Measure::None)
    );
}

#[tokio::test]
async fn hundreds_who_watch_cost_a_node_few_threads() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let mut watches = acme.watch_often(290).await;
    for number in 1..=10 {
        acme.raise(flag(tag(number), Severity::High)).await;
        for watch in &mut watches {
            while said(&watch.event().await)
                != (tag(number), DecisionChange::Announced, Measure::Review)
            {}
        }
    }
    // Each thread keeps memory for itself, and stays for a while.
    let threads = std::fs::read_dir(format!("/proc/{}/task", acme.process_id()));
    let threads = threads.expect("it runs").count();
    assert!(threads < 60, "{threads} threads");
}

#[tokio::test]
async fn a_watch_learns_that_it_is_up_to_date_also_while_others_are_decided_on() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let request = WatchDecisionsRequest {
        subjects: vec![subject(tag(1))],
        ..Default::default()
    };
    let (mut watch, first) = acme.watch(request).await;
    let busy = async {
        for number in (2..=250).cycle() {
            acme.raise(flag(tag(number), Severity::High)).await;
            tokio::time::sleep(crate::POLL).await;
        }
    };
    tokio::select! {
        () = busy => unreachable!("it goes on"),
        cursor = watch.caught_up() => assert_ne!(cursor, first.cursor),
    }
}

#[tokio::test]
async fn the_journal_command_shows_what_happened_since_then() {
    let consortium = settled().await;
    let acme = &consortium.nodes[0];
    let status = acme.status().await;
    let journal = |words: &[&str]| {
        let url = acme.api();
        let words = [
            &["node", "journal", "--node", &url, "-o", "json"][..],
            words,
        ]
        .concat();
        let lines = run(&words);
        let read = |line: &str| serde_json::from_str::<serde_json::Value>(line).expect("JSON");
        lines.lines().map(read).collect::<Vec<_>>()
    };
    let all = journal(&["--all"]);
    assert_eq!(all.len() as u64, status.journal);
    let kinds = |entries: &[serde_json::Value]| {
        let kinds = entries
            .iter()
            .map(|entry| entry["kind"].as_str().expect("text").to_owned());
        kinds.collect::<BTreeSet<_>>()
    };
    assert!(kinds(&all).contains("FLAG_ACCEPTED"));
    assert!(
        !kinds(&journal(&[])).contains("FLAG_ACCEPTED"),
        "only for who asks"
    );
    let effective = journal(&["--kind", "decision-effective"]);
    assert_eq!(
        kinds(&effective),
        BTreeSet::from(["DECISION_EFFECTIVE".to_owned()])
    );
    // From the time of an entry on, that entry is the first.
    let middle = &all[all.len() / 2];
    let since = middle["recorded_at"].as_str().expect("a time");
    let later = journal(&["--all", "--since", since]);
    assert!(
        later.len() < all.len() && later.contains(middle),
        "{later:?}"
    );
    assert!(
        later
            .iter()
            .all(|entry| entry["recorded_at"].as_str() >= Some(since))
    );
}
