use std::sync::mpsc::{Receiver, Sender, channel};

use interlock_engine::ledger::{Column, Draft, MemoryLedger};

use super::*;

/// A disk that commits only when a test allows it, and fails when the test says so.
struct SlowDisk {
    allowed: Receiver<bool>,
    /// The first byte of the keys of each step that is on it.
    written: Sender<u8>,
    max_uncommitted: usize,
}

impl<T: Sync> Disk<T> for SlowDisk {
    async fn commit(
        &mut self,
        changes: &Changes,
        _: Option<SignedHead>,
        _: &T,
    ) -> anyhow::Result<()> {
        anyhow::ensure!(self.allowed.recv()?, "it is full");
        for (_, key, _) in changes.iter() {
            self.written.send(key[0])?;
        }
        Ok(())
    }

    fn max_uncommitted(&self) -> usize {
        self.max_uncommitted
    }
}

/// A step that writes one row.
fn step(ledger: &dyn Ledger, key: u8) -> Arc<Changes> {
    let mut draft = Draft::new(ledger);
    draft.put_key(Column::Timers, vec![key]);
    Arc::new(draft.into_changes())
}

fn keys(ledger: &dyn Ledger) -> Vec<u8> {
    let rows = ledger.all(Column::Timers).expect("memory");
    rows.iter().map(|(key, _)| key[0]).collect()
}

/// Two steps on their way to a slow disk: the one is being written, the other waits.
struct TwoSteps {
    allow: Sender<bool>,
    written: Receiver<u8>,
    /// What was done once a step was on the disk.
    after: Receiver<u8>,
    pipeline: CommitPipeline<MemoryLedger, u8>,
    end: CommitThreadResult,
}

async fn two_steps() -> TwoSteps {
    let (allow, allowed) = channel();
    let (on_disk, written) = channel();
    let (ran, after) = channel();
    let disk = SlowDisk {
        allowed,
        written: on_disk,
        max_uncommitted: MAX_UNCOMMITTED,
    };
    let (mut pipeline, end) = spawn(MemoryLedger::default(), disk, move |key| {
        ran.send(key).expect("heard");
    })
    .expect("a thread");
    for key in [1, 2] {
        pipeline.ready().await.expect("it goes on");
        let changes = step(pipeline.ledger(), key);
        pipeline
            .commit(changes, None, key)
            .await
            .expect("it goes on");
    }
    TwoSteps {
        allow,
        written,
        after,
        pipeline,
        end,
    }
}

// Its disk blocks: it needs a thread of its own.
#[tokio::test(flavor = "multi_thread")]
async fn a_step_reads_what_is_not_on_disk_and_nothing_follows_from_it_before_it_is() {
    let TwoSteps {
        allow,
        written,
        after,
        mut pipeline,
        end,
    } = two_steps().await;
    assert_eq!(keys(pipeline.ledger()), [1, 2]);
    assert_eq!(pipeline.ledger().uncommitted(), MAX_UNCOMMITTED + 1);
    assert!(
        after.try_recv().is_err() && written.try_recv().is_err(),
        "nothing is on disk"
    );
    allow.send(true).expect("it waits");
    // Else this would wait for ever.
    pipeline.ready().await.expect("there is room again");
    assert_eq!((written.recv(), after.recv()), (Ok(1), Ok(1)));
    assert!(after.try_recv().is_err(), "the second is not on disk");
    // What was on its way is written before it ends.
    drop(pipeline);
    allow.send(true).expect("it waits");
    end.await.expect("no panic").expect("no error");
    assert_eq!((written.recv(), after.recv()), (Ok(2), Ok(2)));
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_write_that_failed_nothing_is_written_or_told() {
    let TwoSteps {
        allow,
        written,
        after,
        mut pipeline,
        end,
    } = two_steps().await;
    allow.send(false).expect("it waits");
    assert_eq!(pipeline.ready().await, Err(WriterStopped));
    let error = end.await.expect("no panic").expect_err("the disk is full");
    assert_eq!(error.to_string(), "it is full");
    assert!(
        written.recv().is_err() && after.recv().is_err(),
        "nobody hears of either step"
    );
    let changes = step(pipeline.ledger(), 3);
    assert_eq!(pipeline.commit(changes, None, 3).await, Err(WriterStopped));
}

#[tokio::test(flavor = "multi_thread")]
async fn where_a_step_must_not_get_lost_the_next_waits_for_it() {
    let (allow, allowed) = channel();
    let (on_disk, written) = channel();
    let disk = SlowDisk {
        allowed,
        written: on_disk,
        max_uncommitted: 0,
    };
    let (mut pipeline, _end) = spawn(MemoryLedger::default(), disk, |()| {}).expect("a thread");
    for key in [1, 2] {
        let changes = step(pipeline.ledger(), key);
        pipeline
            .commit(changes, None, ())
            .await
            .expect("it goes on");
        allow.send(true).expect("it waits");
        pipeline.ready().await.expect("it goes on");
        assert_eq!(
            (pipeline.ledger().uncommitted(), written.try_recv()),
            (0, Ok(key))
        );
    }
}
