//! The leader's timing and interrupted updates, without a counter.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use interlock_engine::local::Actor;
use interlock_engine::replica::Input;
use interlock_record::{Signer, SigningKey, StatementId, hex};
use interlock_store::Store;
use tokio::time::timeout;

use super::*;
use crate::config::CounterConfig;
use crate::counter::erasures::erased_at;
use crate::counter::{Counter, CounterKey, sync_with_counter};
use crate::writer::testutils::StoppedWriter;

fn unconnected_counter() -> Counter {
    let config = CounterConfig {
        addresses: Vec::new(),
        public_key: Signer::public(&SigningKey::from_seed([1; 32])),
        key: "counter.key".into(),
        timeout: None,
        review_people: None,
        review_defaulted: None,
    };
    Counter::new(config, CounterKey::new(&[2; 32]))
}

#[test]
fn a_problem_is_logged_once_and_not_during_an_outage() {
    let (counter, mut last) = (unconnected_counter(), None);
    let mut is_logged =
        |why: Option<&str>| counter.is_new_problem(why.map(Status::internal), &mut last);
    assert!(!is_logged(Some("full")));
    counter
        .health
        .send_modify(|it| *it = Ok(counter::Usage::default()));
    let results = [
        Some("full"),
        Some("full"),
        None,
        Some("full"),
        Some("damaged"),
    ];
    assert_eq!(results.map(is_logged), [true, false, false, true, true]);
}

#[test]
fn a_leader_waits_for_its_standbys_after_each_loss() {
    let (mut awaited, mut now) = (StandbyMarksTimer::default(), Instant::now());
    for (is_awaited, is_lost, expected) in [
        (true, false, false),
        (true, false, true),
        (true, true, false),
        (true, false, true),
        (false, false, false),
    ] {
        now += POLL_EVERY;
        awaited.follow(
            &Synced {
                is_lost,
                is_awaited,
                ..Synced::default()
            },
            now,
        );
        assert_eq!(awaited.have_standbys_forwarded(now), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn an_update_sees_the_commit_of_one_that_was_interrupted() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let stopped = StoppedWriter::new(store, directory.path());
    let writer = stopped.handle.clone();
    let node = CounterContext::from(stopped.state.clone());
    let counter = unconnected_counter();
    let copies = CopyWriter {
        counter: &counter,
        node: &node,
        writer: &writer,
    };
    let has_read = Arc::new(AtomicBool::new(false));
    let increment = || {
        let has_read = has_read.clone();
        Box::pin(copies.update(move |draft| {
            has_read.store(true, Relaxed);
            let mut cursor = draft
                .get::<Mark>(CopyKey::Cursor.prefix())?
                .unwrap_or_default();
            cursor.number += 1;
            draft.put(CopyKey::Cursor.prefix(), &cursor);
            Ok(cursor.number)
        }))
    };
    // The paused clock stands still while an update reads the store.
    let patience = Duration::from_millis(1);
    let mut first = increment();
    while !has_read.load(Relaxed) {
        timeout(patience, &mut first)
            .await
            .expect_err("the writer has not started");
    }
    drop(first);
    let mut second = increment();
    timeout(patience, &mut second)
        .await
        .expect_err("the writer has not started");
    tokio::time::resume();
    stopped.start();
    assert_eq!(second.await.expect("it is committed"), 2);
    writer.shutdown().await;
}

#[tokio::test]
async fn the_audit_log_is_searched_again_when_a_node_regains_the_lead() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let stopped = StoppedWriter::new(store.clone(), directory.path());
    let writer = stopped.handle.clone();
    let counter = Arc::new(unconnected_counter());
    let mut state = stopped.state.clone();
    state.configured = Some(counter.clone());
    // In this mode, calls to the counter fail without a connection.
    Arc::make_mut(&mut state.settings).mode = interlock_engine::local::Mode::Simulated;
    let node = CounterContext::from(state);
    stopped.start();
    let copies = CopyWriter {
        counter: &counter,
        node: &node,
        writer: &writer,
    };
    for term in 1..=2 {
        // A stored erasure may have left only this audit entry.
        let id = StatementId::of_counter([term; 32]).0;
        let detail = format!("of {}, ground LAW", hex(&id)).into();
        let audit = Input::Audit {
            person: Actor::node(),
            act: "ERASE",
            subject: None,
            detail,
        };
        assert!(writer.commit(audit).await.is_ok());
        // A term begins with the task's first poll.
        let task = Box::pin(sync_with_counter(node.clone(), writer.clone()));
        let _ = timeout(Duration::ZERO, task).await;
        Box::pin(copies.bar_erased_loans(Vec::new()))
            .await
            .expect("it searches");
        assert!(
            erased_at(&store, &id).expect("it is readable").is_some(),
            "term {term}"
        );
    }
    writer.shutdown().await;
}
