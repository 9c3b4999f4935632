//! A [`WriterHandle`] without a writer, for a node of a cluster. It shows what the leader's writer has
//! committed, and refuses the platform's writes.

use std::sync::Arc;

use interlock_engine::replica::Input;
use tokio::sync::{oneshot, watch};

use super::handle::Command;
use super::queue::{self, Queue};
use super::view::Published;
use super::{Freshness, Report, WriterHandle, WriterView};

/// Publishes to the holders of the handle.
pub struct Mirror(Published);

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
    let published = Published::new(fresh, first);
    let handle = WriterHandle(WriterView {
        is_mirror: true,
        ..published.view(sender)
    });
    let queue = MirrorQueue {
        queue,
        report: published.report.subscribe(),
    };
    (handle, Mirror(published), queue)
}

impl Mirror {
    /// Replaces the state that the handle shows.
    pub fn publish(&self, fresh: Freshness, report: Report) {
        let journal = report.counters.journal;
        self.0.freshness.send_replace(fresh);
        self.0.report.send_replace(Arc::new(report));
        self.0
            .journal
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
