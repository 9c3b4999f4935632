//! The outbox in virtual time.

use std::sync::Mutex;

use anyhow::ensure;
use interlock_client::Measure;

use super::*;

/// Logs every call, and rejects customers whose reference starts with `bad` until `recovers_at`.
struct Recorder {
    recovers_at: Instant,
    calls: Mutex<Vec<String>>,
    rejected: Mutex<Vec<(Instant, String)>>,
}

impl Recorder {
    fn log(&self, call: &str, change: &Change) {
        let line = format!("{call} {} {}", change.reference, change.measure);
        self.calls.lock().expect("not poisoned").push(line);
    }
}

impl Destination for Recorder {
    fn max_in_flight(&self) -> usize {
        1
    }

    fn record_pending(&self, changes: &[Change], _: u64) -> Result<()> {
        for change in changes {
            self.log("pending", change);
        }
        Ok(())
    }

    fn record_delivered(&self, change: &Change) -> Result<()> {
        self.log("delivered", change);
        Ok(())
    }

    async fn send(&self, change: &Change, event: &Event) -> Result<()> {
        let is_rejected = change.reference.starts_with("bad") && Instant::now() < self.recovers_at;
        if is_rejected {
            self.rejected
                .lock()
                .expect("not poisoned")
                .push((Instant::now(), event.id.clone()));
        }
        ensure!(!is_rejected, "rejected");
        self.log("send", change);
        Ok(())
    }

    async fn save_cursor(&self, cursor: &str) -> Result<()> {
        self.calls
            .lock()
            .expect("not poisoned")
            .push(format!("save {cursor}"));
        Ok(())
    }
}

fn change(reference: &str, measure: Measure) -> Item {
    Item::Change(Change::new(reference.to_owned(), String::new(), measure))
}

fn checkpoint(cursor: &str) -> Item {
    Item::Checkpoint {
        cursor: cursor.to_owned(),
        read_at: jiff::Timestamp::UNIX_EPOCH,
    }
}

/// Runs an outbox through an outage of ten minutes.
async fn deliver(items: Vec<Item>) -> Recorder {
    let outage = Duration::from_secs(600);
    let (calls, rejected) = Default::default();
    let recorder = Arc::new(Recorder {
        recovers_at: Instant::now() + outage,
        calls,
        rejected,
    });
    let (sender, receiver) = mpsc::channel(items.len());
    for item in items {
        sender.try_send(item).expect("the channel has room");
    }
    let metrics = Metrics::default();
    let outbox = Outbox::new(recorder.clone(), "/test", 0).run(receiver, &metrics);
    tokio::time::timeout(outage * 2, outbox)
        .await
        .expect_err("the outbox keeps running");
    assert_eq!(metrics.pending.get(), 0);
    Arc::into_inner(recorder).expect("the outbox is gone")
}

#[tokio::test(start_paused = true)]
async fn a_rejected_event_holds_back_its_customer_and_the_cursor_but_nobody_else() {
    let recorder = deliver(vec![
        change("bad", Measure::Lock),
        checkpoint("1"),
        change("bad", Measure::None),
        checkpoint("2"),
        change("good", Measure::Lock),
        checkpoint("3"),
    ])
    .await;
    let mut calls = recorder.calls.into_inner().expect("not poisoned");
    let first_save = calls
        .iter()
        .position(|call| call == "save 1")
        .expect("it was saved");
    assert!(
        calls[..first_save].contains(&"send bad LOCK".to_owned()),
        "{calls:?}"
    );
    calls.remove(first_save);
    let expected = [
        "pending bad LOCK",
        "pending bad NONE",
        "pending good LOCK",
        "send good LOCK",
        "delivered good LOCK",
        "send bad LOCK",
        "send bad NONE",
        "delivered bad NONE",
        "save 3",
    ];
    assert_eq!(calls, expected);
}

#[tokio::test(start_paused = true)]
async fn retries_repeat_the_same_event_with_a_capped_backoff() {
    let recorder = deliver(vec![change("bad", Measure::Lock)]).await;
    let attempts = recorder.rejected.into_inner().expect("not poisoned");
    assert!(attempts.iter().all(|(_, id)| *id == attempts[0].1));
    let waits: Vec<_> = attempts
        .windows(2)
        .map(|it| (it[1].0 - it[0].0).as_millis())
        .collect();
    assert_eq!(waits[..7], [250, 500, 1_000, 2_000, 4_000, 8_000, 16_000]);
    assert!(
        waits[7..]
            .iter()
            .all(|wait| *wait == MAX_RETRY_BACKOFF.as_millis()),
        "{waits:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn an_outage_limits_the_rate_of_attempts_and_loses_nothing() {
    let items = (0..1_000).map(|number| change(&format!("bad-{number}"), Measure::Lock));
    let recorder = deliver(items.collect()).await;
    assert!(recorder.rejected.into_inner().expect("not poisoned").len() <= 600 * 4);
    let calls = recorder.calls.into_inner().expect("not poisoned");
    assert_eq!(
        calls.iter().filter(|call| call.starts_with("send")).count(),
        1_000
    );
}
