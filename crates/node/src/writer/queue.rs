//! The writer's queue, and what of it goes into one step.
//!
//! There are three lanes: the platform's single writes, such as application checks; records of other
//! members and the node's own work; and the platform's batches. Each keeps its order. Steps take equally
//! many statements from each, so a single write overtakes queued batches, and no lane starves. A divided
//! write stays at the head of its lane, and adds one part to each step. Requests for a report never
//! queue behind a command.
//!
//! Bulk previews wait in a fourth lane, and each takes a step of its own. Whatever one has delayed goes
//! before the next, so no command waits for more than one.

use std::sync::Arc;

use interlock_engine::replica::Input;
use tokio::sync::{mpsc, oneshot};

use super::backlog::{Fill, Place};
use super::divided::DividedWrite;
use super::handle::Command;
use super::report::Report;

/// A step that has this many statements takes no further command, so that timers are not delayed.
pub const MAX_BATCH_STATEMENTS: usize = 512;
/// How many requests for a report can be queued.
const MAX_REPORT_CALLS: usize = 64;

/// Waits for a report.
pub(super) type ReportCaller = oneshot::Sender<Arc<Report>>;
/// A command in a lane; a write has its place in the backlog.
pub(super) type Queued = (Command, Option<Place>);

/// Where commands are sent.
#[derive(Debug, Clone)]
pub(super) struct QueueSender {
    pub(super) report_calls: mpsc::Sender<ReportCaller>,
    /// Records of other members, and the node's own work.
    pub(super) node: mpsc::Sender<Queued>,
    /// The platform's single writes.
    pub(super) single: mpsc::Sender<Queued>,
    /// The platform's batches.
    pub(super) bulk: mpsc::Sender<Queued>,
    pub(super) previews: mpsc::Sender<Queued>,
}

/// Where the writer takes them from.
pub(super) struct Queue {
    report_calls: mpsc::Receiver<ReportCaller>,
    /// Single writes, the node's work, and batches. A tie goes to the earlier lane.
    lanes: [Lane; 3],
    previews: mpsc::Receiver<Queued>,
    /// Whether the last step was a bulk preview.
    has_previewed: bool,
}

struct Lane {
    commands: mpsc::Receiver<Queued>,
    /// How many statements steps have taken from it.
    taken: usize,
    /// How many of its commands have waited for a bulk preview.
    delayed: usize,
    /// A divided write that has more parts.
    unfinished: Option<DividedWrite>,
    /// Whether the current step has a part of a divided write, which later commands must not overtake.
    is_paused: bool,
}

/// Whether a write with this many statements is a batch. Even a small one is, so that a job's
/// batches keep their order.
pub(super) const fn is_bulk(statements: usize) -> bool {
    statements > 1
}

/// `capacity` is how many commands each lane holds.
pub(super) fn channel(capacity: usize) -> (QueueSender, Queue) {
    let (report_sender, report_calls) = mpsc::channel(MAX_REPORT_CALLS);
    let (node, node_commands) = mpsc::channel(capacity);
    let (single, single_commands) = mpsc::channel(capacity);
    let (bulk, bulk_commands) = mpsc::channel(capacity);
    let lanes = [single_commands, node_commands, bulk_commands].map(|commands| Lane {
        commands,
        taken: 0,
        delayed: 0,
        unfinished: None,
        is_paused: false,
    });
    let (preview_sender, previews) = mpsc::channel(capacity);
    let sender = QueueSender {
        report_calls: report_sender,
        node,
        single,
        bulk,
        previews: preview_sender,
    };
    (
        sender,
        Queue {
            report_calls,
            lanes,
            previews,
            has_previewed: false,
        },
    )
}

impl Queue {
    /// The first command of a step; waits for one. `None` once there is nobody left to send any.
    pub(super) async fn recv(&mut self) -> Option<Command> {
        let has_previewed = std::mem::take(&mut self.has_previewed);
        for lane in &mut self.lanes {
            lane.is_paused = false;
            if has_previewed {
                lane.delayed = lane.commands.len();
            }
        }

        let may_preview = self
            .lanes
            .iter()
            .all(|lane| lane.delayed == 0 && lane.unfinished.is_none());
        if may_preview && let Ok((preview, _)) = self.previews.try_recv() {
            self.has_previewed = true;
            return Some(preview);
        }
        if let Some(command) = self.try_recv() {
            return Some(command);
        }

        let [single, node, bulk] = &mut self.lanes;
        tokio::select! {
            biased;
            Some(caller) = self.report_calls.recv() => Some(Command::Report(caller)),
            Some((command, _)) = single.commands.recv() => Some(single.count(command)),
            Some((command, _)) = node.commands.recv() => Some(node.count(command)),
            Some((command, _)) = bulk.commands.recv() => Some(bulk.count(command)),
            Some((preview, _)) = self.previews.recv() => {
                self.has_previewed = true;
                Some(preview)
            }
            else => None,
        }
    }

    /// A further command for the same step, if there is one.
    pub(super) fn try_recv(&mut self) -> Option<Command> {
        if let Ok(caller) = self.report_calls.try_recv() {
            return Some(Command::Report(caller));
        }
        if self.has_previewed {
            return None;
        }
        let mut lanes = self.lanes.each_mut();
        lanes.sort_by_key(|lane| lane.taken);
        for index in 0..lanes.len() {
            // A lane makes up for what it had to wait for, not for having been empty.
            let taken = lanes[index].taken;
            for empty in lanes[..index].iter_mut().filter(|lane| !lane.is_paused) {
                empty.taken = taken;
            }
            if let Some(command) = lanes[index].try_recv() {
                return Some(command);
            }
        }
        None
    }

    /// Returns a divided write to the head of its lane, after a step has applied one of its parts.
    pub(super) fn resume(&mut self, write: DividedWrite) {
        let [.., bulk] = &mut self.lanes;
        bulk.unfinished = Some(DividedWrite {
            has_started: true,
            ..write
        });
    }

    pub(super) fn has_unfinished_write(&self) -> bool {
        self.lanes.iter().any(|lane| lane.unfinished.is_some())
    }
}

impl Lane {
    fn try_recv(&mut self) -> Option<Command> {
        if self.is_paused {
            return None;
        }
        // All of its statements were counted with its first part.
        if let Some(write) = self.unfinished.take() {
            self.is_paused = true;
            return Some(Command::Divided(write));
        }
        let (command, _) = self.commands.try_recv().ok()?;
        Some(self.count(command))
    }

    /// Notes that a step takes this command.
    fn count(&mut self, command: Command) -> Command {
        self.taken += command.statements().max(1);
        self.delayed = self.delayed.saturating_sub(1);
        self.is_paused = matches!(command, Command::Divided(_));
        command
    }
}

/// The commands of one step.
#[derive(Default)]
pub(super) struct Batch {
    /// The most commands that it takes.
    pub(super) capacity: usize,
    pub(super) inputs: Vec<Input>,
    pub(super) statements: usize,
    /// Callers that wait for the commit alone.
    pub(super) committed: Vec<oneshot::Sender<()>>,
    pub(super) report_callers: Vec<ReportCaller>,
    pub(super) is_last: bool,
}

impl Batch {
    pub(super) fn has_room(&self) -> bool {
        self.fill() == Fill::Partial && !self.is_last
    }

    pub(super) const fn fill(&self) -> Fill {
        if self.inputs.len() < self.capacity && self.statements < MAX_BATCH_STATEMENTS {
            Fill::Partial
        } else {
            Fill::Full
        }
    }
}

#[cfg(test)]
mod tests;
