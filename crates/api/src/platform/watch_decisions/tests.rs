use std::collections::BTreeSet;
use std::path::Path;

use interlock_engine::ledger::rows::{CountersRow, ScopeRow, TransitionRow};
use interlock_engine::ledger::{Draft, MetaKey};
use interlock_node::access::Caller;
use interlock_node::readiness::Readiness;
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::writer::{Freshness, Report, WriterSide, WriterView, mirror};
use interlock_store::Store;
use interlock_wire::v1::DegradedReason::DataLoss;
use tokio::sync::mpsc;
use tokio_stream::StreamExt as _;
use tokio_util::sync::CancellationToken;

use super::super::super::tests::StoppedNode;
use super::*;
use crate::ReadState;

/// The read context of a node that has decided about so many subjects.
fn context(directory: &Path, subjects: usize) -> ReadContext {
    let store = Store::open(&directory.join("data"), [1; 8]).expect("it opens");
    let transition = TransitionRow {
        to: 1,
        ..TransitionRow::default()
    };
    let consortium = ScopeRow {
        transitions: vec![transition],
        ..ScopeRow::default()
    };
    let decision = DecisionRow {
        consortium: Some(consortium),
        ..DecisionRow::default()
    };
    let mut draft = Draft::new(&store);
    for subject in 0..subjects {
        let mut tag = [0; 32];
        tag[..8].copy_from_slice(&subject.to_be_bytes());
        draft.put(tag, &decision);
    }
    let changes = draft.into_changes();
    store.commit(&changes).expect("it is written");
    StoppedNode::new(store, directory).handles.read
}

fn everything() -> Arc<Filter> {
    Arc::new(Filter {
        at_least: Measure::None,
        subjects: BTreeSet::new(),
        changes: Vec::new(),
        customers: false,
        people: None,
        early_warnings: true,
    })
}

/// The context, and a switch that publishes a journal of one entry and whether the node has lost data.
fn with_loss_switch(
    context: &ReadContext,
    directory: &Path,
) -> (ReadContext, impl Fn(bool) + Send + Sync + use<>) {
    context.recent_pages.add(
        1,
        Arc::new(JournalPage {
            entries: Vec::new(),
            through: 1,
        }),
    );
    let (fresh, mut report) = (
        context.writer.freshness(),
        Report::clone(&context.writer.last_report()),
    );
    let (writer, publisher, _) = mirror(fresh.clone(), report.clone());
    report.counters.journal = 1;
    let (disk, _) = DiskWatch::begin(directory, &context.shutdown).expect("the directory exists");
    let state = ReadState {
        writer: WriterView::clone(&writer),
        ..ReadState::clone(context)
    };
    let side = WriterSide {
        writer,
        links: Arc::default(),
        charters: context.charters.clone(),
    };
    let readiness = Readiness::new(
        context.feed,
        side,
        &disk,
        &context.peppers,
        &context.clock,
        None,
    );
    let set_loss = move |has_lost_commits| {
        publisher.publish(
            Freshness {
                has_lost_commits,
                ..fresh.clone()
            },
            report.clone(),
        );
    };
    (ReadState { readiness, ..state }.into(), set_loss)
}

#[tokio::test]
async fn only_a_requested_warning_precedes_pending_events() {
    let directory = tempfile::tempdir().expect("a directory");
    let (context, set_loss) = with_loss_switch(&context(directory.path(), 0), directory.path());
    // Whether data is lost at the last heartbeat, before the page is read, and after that.
    for (early_warnings, [told, before, after], expected) in [
        (true, [false, true, true], ["early: lost at 0", "event"]),
        (true, [false, false, true], ["early: lost at 0", "event"]),
        (true, [false, true, false], ["early: lost at 0", "event"]),
        (true, [true, false, false], ["event", "intact at 1"]),
        (false, [false, true, true], ["event", "lost at 1"]),
        (false, [false, false, true], ["event", "lost at 1"]),
    ] {
        set_loss(told);
        let message = |number: u64, verdict: Verdict, is_early: bool| {
            let prefix = if is_early { "early: " } else { "" };
            let is_lost = verdict.reasons.contains(&DataLoss);
            Some(format!(
                "{prefix}{} at {number}",
                if is_lost { "lost" } else { "intact" }
            ))
        };
        let heartbeat = Heartbeat {
            verdict: context.readiness.verdict(),
            early_warnings,
            message,
        };
        set_loss(before);
        let events = |_: Arc<JournalPage>| {
            set_loss(after);
            std::future::ready(Ok(vec!["event".to_owned()]))
        };
        let (sender, mut messages) = mpsc::channel(MAX_WAITING);
        // A stopped node ends the stream once it is idle.
        let range = JournalRange::after(0, EntryFilter::Changes);
        _ = send_journal_while(&context, range, &sender, events, heartbeat, |_| true).await;
        let sent: Vec<String> = std::iter::from_fn(|| messages.try_recv().ok()?.ok()).collect();
        assert_eq!(sent, expected, "{early_warnings} {told} {before} {after}");
    }
}

#[tokio::test]
async fn the_request_decides_whether_a_fault_is_reported_early() {
    for early_warnings in [false, true] {
        let directory = tempfile::tempdir().expect("a directory");
        let (context, set_loss) = with_loss_switch(&context(directory.path(), 0), directory.path());
        // A node that is not shutting down keeps the idle stream open.
        let shutdown = CancellationToken::new();
        let context: ReadContext = ReadState {
            shutdown,
            ..ReadState::clone(&context)
        }
        .into();
        let request = v1::WatchDecisionsRequest {
            early_warnings,
            ..Default::default()
        };
        let opening = Caller::Owner.scope(watch_decisions(&context, &request, Vec::new()));
        let mut messages = Box::pin(opening.await.expect("it opens"));
        messages
            .next()
            .await
            .expect("a greeting")
            .expect("it can be read");
        set_loss(true);
        let kind = messages
            .next()
            .await
            .expect("a message")
            .expect("it can be read")
            .kind;
        let Some(v1::watch_decisions_response::Kind::CaughtUp(end)) = kind else {
            panic!("expected a verdict, got {kind:?}");
        };
        assert_eq!(end.early, early_warnings.then_some(true));
        assert!(
            end.readiness
                .expect("a verdict")
                .reasons
                .contains(&i32::from(DataLoss))
        );
    }
}

#[tokio::test]
async fn a_step_that_is_readable_waits_for_its_verdict() {
    let directory = tempfile::tempdir().expect("a directory");
    let (context, set_loss) = with_loss_switch(&context(directory.path(), 0), directory.path());
    let mut draft = Draft::new(&context.store);
    let counters = CountersRow {
        journal: 1,
        ..CountersRow::default()
    };
    draft.put(MetaKey::Counters.bytes(), &counters);
    context
        .store
        .commit(&draft.into_changes())
        .expect("it is written");
    tokio::time::pause();
    assert!(
        verdict_after_read(&context).await.is_err(),
        "the step is never published"
    );
    let (verdict, ()) = tokio::join!(verdict_after_read(&context), async { set_loss(true) });
    assert!(
        verdict
            .expect("it is published")
            .reasons
            .contains(&DataLoss)
    );
}

#[tokio::test]
async fn a_snapshot_is_degraded_if_the_node_was_at_its_start_or_its_end() {
    let directory = tempfile::tempdir().expect("a directory");
    let (context, set_loss) = with_loss_switch(&context(directory.path(), 3), directory.path());
    for (at_start, at_end) in [(false, false), (false, true), (true, false)] {
        set_loss(at_start);
        let (context, (sender, mut messages)) = (context.clone(), mpsc::channel(1));
        tokio::spawn(async move {
            let range = JournalRange::after(1, EntryFilter::Changes);
            send_decisions(&context, everything(), range, true, &sender).await
        });
        let end = loop {
            match messages
                .recv()
                .await
                .expect("a message")
                .expect("it can be read")
                .kind
            {
                Some(v1::watch_decisions_response::Kind::CaughtUp(end)) => break end,
                _ => set_loss(at_end),
            }
        };
        let reasons = end.readiness.expect("a verdict").reasons;
        assert_eq!(reasons.contains(&i32::from(DataLoss)), at_start || at_end);
    }
}

#[tokio::test]
async fn every_decision_is_sent_once_and_who_does_not_read_holds_up_no_thread() {
    for subjects in [
        0,
        SUBJECTS_AT_ONCE - 1,
        SUBJECTS_AT_ONCE,
        SUBJECTS_AT_ONCE + 1,
    ] {
        let directory = tempfile::tempdir().expect("a directory");
        let context = context(directory.path(), subjects);
        let (sender, mut messages) = mpsc::channel(1);
        let sending = async move {
            send_state(&context, &everything(), &sender, |_, it| {
                Some(Kind::State(it))
            })
            .await
        };
        // There is one thread for all of this.
        let sending = tokio::spawn(sending);
        let mut sent = BTreeSet::new();
        while let Some(message) = messages.recv().await {
            match message.expect("it can be read").kind {
                Some(v1::watch_decisions_response::Kind::State(state)) => {
                    assert!(sent.insert(state.subject), "it was sent before");
                }
                other => panic!("expected a decision, got {other:?}"),
            }
        }
        assert_eq!(sent.len(), subjects);
        let count = sending
            .await
            .expect("it does not panic")
            .expect("it can be read");
        assert_eq!(usize::try_from(count), Ok(subjects));
    }
}

#[test]
fn an_event_is_evaluated_at_its_own_time_only_if_that_is_slightly_ahead() {
    let at = |millis: i64| {
        Time::from_micros(1_767_225_600_000_000 + millis * 1_000).expect("the time is in range")
    };
    for (recorded, expected) in [(-400, 0), (400, 400), (5_000, 5_000), (5_001, 0)] {
        assert_eq!(evaluation_time(at(0), at(recorded)), at(expected));
    }
}
