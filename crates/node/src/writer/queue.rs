//! The writer's queue, and what of it goes into one step.
//!
//! The platform's writes have a lane of their own. The other one has records of other members and
//! the node's own work. Steps take as much from one as from the other, so that neither makes the
//! other wait. Calls for a report wait behind neither.
//!
//! Bulk previews wait in a third lane, and each takes a step of its own. Whatever one has delayed goes
//! before the next, so no command waits for more than one.

use std::sync::Arc;

use interlock_engine::replica::Input;
use tokio::sync::{mpsc, oneshot};

use super::backlog::{Fill, Place};
use super::handle::Command;
use super::report::Report;

/// A step that has this many statements takes no further command, so that timers are not delayed.
pub const MAX_BATCH_STATEMENTS: usize = 512;
/// How many calls for a report are queued.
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
    /// The platform's writes.
    pub(super) platform: mpsc::Sender<Queued>,
    pub(super) previews: mpsc::Sender<Queued>,
}

/// Where the writer takes them from.
pub(super) struct Queue {
    report_calls: mpsc::Receiver<ReportCaller>,
    lanes: [Lane; 2],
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
}

/// `capacity` is how many commands each lane holds.
pub(super) fn channel(capacity: usize) -> (QueueSender, Queue) {
    let (report_sender, report_calls) = mpsc::channel(MAX_REPORT_CALLS);
    let (node, node_commands) = mpsc::channel(capacity);
    let (platform, platform_commands) = mpsc::channel(capacity);
    let lanes =
        [node_commands, platform_commands].map(|commands| Lane { commands, taken: 0, delayed: 0 });
    let (preview_sender, previews) = mpsc::channel(capacity);
    let sender =
        QueueSender { report_calls: report_sender, node, platform, previews: preview_sender };
    (sender, Queue { report_calls, lanes, previews, has_previewed: false })
}

impl Queue {
    /// The first command of a step; waits for one. `None` once there is nobody left to send any.
    pub(super) async fn recv(&mut self) -> Option<Command> {
        if std::mem::take(&mut self.has_previewed) {
            for lane in &mut self.lanes {
                lane.delayed = lane.commands.len();
            }
        }
        if self.lanes.iter().all(|lane| lane.delayed == 0)
            && let Ok((preview, _)) = self.previews.try_recv()
        {
            self.has_previewed = true;
            return Some(preview);
        }
        if let Some(command) = self.try_recv() {
            return Some(command);
        }
        let [node, platform] = &mut self.lanes;
        tokio::select! {
            biased;
            Some(caller) = self.report_calls.recv() => Some(Command::Report(caller)),
            Some((command, _)) = node.commands.recv() => Some(command),
            Some((command, _)) = platform.commands.recv() => Some(command),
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
        let [node, platform] = &mut self.lanes;
        let (first, second) =
            if node.taken <= platform.taken { (node, platform) } else { (platform, node) };
        if let Some(command) = first.try_recv() {
            return Some(command);
        }
        // It makes up for what it had to wait for, not for having been empty.
        first.taken = second.taken;
        second.try_recv()
    }
}

impl Lane {
    fn try_recv(&mut self) -> Option<Command> {
        let (command, _) = self.commands.try_recv().ok()?;
        self.taken += command.statements().max(1);
        self.delayed = self.delayed.saturating_sub(1);
        Some(command)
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
mod tests {
    use interlock_engine::replica::{PullEnd, SaltedDraft};
    use interlock_record::{Dispute, SALT_BYTES, Statement, StatementId};

    use super::*;

    fn heard() -> Command {
        let from = "acme".parse().expect("a member id");
        Command::Submit(Input::PullEnded { from, ended: PullEnd::Complete })
    }

    fn write(statements: usize) -> Command {
        let statement = Statement::Dispute(Dispute { flag: StatementId([1; 32]), ground: None });
        let statements = vec![SaltedDraft::new([0; SALT_BYTES], statement); statements];
        Command::Write(Box::new(statements.into()), oneshot::channel().0)
    }

    /// Takes all that is queued: for each command whether it is the platform's.
    fn order(queue: &mut Queue) -> Vec<bool> {
        let taken = std::iter::from_fn(|| queue.try_recv());
        taken.map(|command| matches!(command, Command::Write(..))).collect()
    }

    #[test]
    fn neither_lane_makes_the_other_wait() {
        let (sender, mut queue) = channel(256);
        let send = |lane: &mpsc::Sender<Queued>, command| {
            lane.try_send((command, None)).expect("there is room");
        };
        // The platform has been busy alone: it owes nothing for that.
        (0..50).for_each(|_| send(&sender.platform, write(100)));
        assert_eq!(order(&mut queue), [true; 50]);
        (0..200).for_each(|_| send(&sender.node, heard()));
        (0..3).for_each(|_| send(&sender.platform, write(50)));
        let order = order(&mut queue);
        let writes = order.iter().enumerate().filter(|(_, is_write)| **is_write);
        let writes: Vec<usize> = writes.map(|(place, _)| place).collect();
        assert_eq!(writes.len(), 3);
        assert!(writes[0] <= 1 && (45..=55).contains(&writes[1]), "{writes:?}");
        assert!((95..=105).contains(&writes[2]), "{writes:?}");
    }

    #[tokio::test]
    async fn a_write_waits_for_one_bulk_preview_at_most_and_previews_do_not_starve() {
        let (sender, mut queue) = channel(256);
        for _ in 0..3 {
            sender.previews.try_send((write(1_000), None)).expect("there is room");
        }
        let mut steps = Vec::new();
        for number in 1..=7 {
            steps.push(queue.recv().await.expect("a command").statements());
            sender.platform.try_send((write(number), None)).expect("there is room");
            if steps.last() == Some(&1_000) {
                assert!(queue.try_recv().is_none(), "a preview shares its step with no write");
            }
        }
        assert_eq!(steps, [1_000, 1, 1_000, 2, 3, 1_000, 4]);
    }

    #[tokio::test]
    async fn a_report_waits_behind_nothing() {
        let (sender, mut queue) = channel(256);
        sender.node.try_send((heard(), None)).expect("there is room");
        sender.platform.try_send((write(1), None)).expect("there is room");
        sender.report_calls.try_send(oneshot::channel().0).expect("there is room");
        assert!(matches!(queue.recv().await, Some(Command::Report(_))));
        drop(sender);
        for _ in 0..2 {
            assert!(queue.recv().await.is_some(), "what was queued is still done");
        }
        assert!(queue.recv().await.is_none());
    }
}
