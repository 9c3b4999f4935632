//! A [`WriterHandle`] without a writer, for a node of a cluster. It shows what the leader's writer has
//! committed, and refuses the platform's writes.

use std::sync::Arc;

use interlock_engine::replica::Input;
use tokio::sync::{oneshot, watch};

use super::backlog::Backlog;
use super::handle::Command;
use super::queue::{self, Queue};
use super::{Freshness, Progress, Report, WriterHandle, WriterView};

/// Publishes to the holders of the handle.
pub struct Mirror {
    journal: watch::Sender<u64>,
    freshness: watch::Sender<Freshness>,
    report: watch::Sender<Arc<Report>>,
}

/// Receives from the holders of the handle.
pub struct MirrorQueue {
    queue: Queue,
    report: watch::Receiver<Arc<Report>>,
}

/// An input for the leader's writer.
pub struct Delegated {
    /// What to hand to the replica.
    pub input: Input,
    /// Who waits until it is committed.
    pub committed: Option<oneshot::Sender<()>>,
}

/// A writer's handle for a node without a replica. It shows the state that the [`Mirror`] publishes.
pub fn mirror(fresh: Freshness, first: Report) -> (WriterHandle, Mirror, MirrorQueue) {
    let (sender, queue) =
        queue::channel(interlock_engine::replica::BatchLimits::DEFAULT.queued_commands);
    let mirror = Mirror {
        journal: watch::Sender::new(first.counters.journal),
        freshness: watch::Sender::new(fresh),
        report: watch::Sender::new(Arc::new(first)),
    };
    let handle = WriterHandle(WriterView {
        queue: sender,
        backlog: Arc::new(Backlog::new()),
        progress: Progress::default(),
        journal: mirror.journal.subscribe(),
        freshness: mirror.freshness.subscribe(),
        report: mirror.report.subscribe(),
        last_commit: watch::channel(Arc::default()).1,
        is_mirror: true,
    });
    let queue = MirrorQueue {
        queue,
        report: mirror.report.subscribe(),
    };
    (handle, mirror, queue)
}

impl Mirror {
    /// Replaces the state that the handle shows.
    pub fn publish(&self, fresh: Freshness, report: Report) {
        let journal = report.counters.journal;
        self.freshness.send_replace(fresh);
        self.report.send_replace(Arc::new(report));
        self.journal
            .send_if_modified(|last| std::mem::replace(last, journal) != journal);
    }
}

impl MirrorQueue {
    /// The next input. Requests for a report are answered meanwhile.
    pub async fn next(&mut self) -> Option<Delegated> {
        loop {
            match self.queue.recv().await? {
                Command::Submit(input) => {
                    return Some(Delegated {
                        input,
                        committed: None,
                    });
                }
                Command::Commit(input, caller) => {
                    return Some(Delegated {
                        input,
                        committed: Some(caller),
                    });
                }
                Command::Report(caller) => _ = caller.send(self.report.borrow().clone()),
                _ => {}
            }
        }
    }
}
