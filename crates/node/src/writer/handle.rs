//! The writer's queue as the rest of the node sees it: what can be asked of the writer.

use interlock_engine::local::Actor;
use interlock_engine::mailbox::{DraftAction, DraftResult};
use interlock_engine::replica::{Input, WriteRequest, WriteResponse};
use interlock_rules::charter::{BadCharter, SignedCharter};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;

use super::WriterView;
use super::backlog::Overloaded;
use super::divided::{DividedWrite, DivisibleWrite};
use super::queue::{ReportCaller, is_bulk};

/// The version that holds after a charter was applied, or why it was refused.
pub type CharterResult = Result<u32, BadCharter>;

/// An entry of the writer's queue, with the channel for its reply.
#[derive(Debug)]
pub(super) enum Command {
    /// Without a reply.
    Submit(Input),
    /// Replies once the input's changes are on disk.
    Commit(Input, oneshot::Sender<()>),
    Write(Box<WriteRequest>, oneshot::Sender<WriteResponse>),
    Divided(DividedWrite),
    ApplyCharter(SignedCharter, oneshot::Sender<CharterResult>),
    ChangeDrafts(DraftAction, Actor, oneshot::Sender<DraftResult>),
    Report(ReportCaller),
    Shutdown,
}

impl Command {
    /// How many statements it has.
    pub(super) fn statements(&self) -> usize {
        match self {
            Self::Write(request, _) => request.write.items(),
            Self::Divided(divided) => divided.write.items(),
            Self::Submit(Input::Records { records, .. })
            | Self::Commit(Input::Records { records, .. }, _) => records
                .iter()
                .map(|record| record.signed().body.len())
                .sum(),
            _ => 0,
        }
    }

    /// Whether a person waits for it. There are few of those, and what they ask for may be what ends
    /// an overload.
    fn is_by_person(&self) -> bool {
        match self {
            Self::Write(request, _) => request.is_interactive(),
            Self::ApplyCharter(..) | Self::ChangeDrafts(..) => true,
            _ => false,
        }
    }

    fn is_in_bulk_lane(&self) -> bool {
        is_bulk(self.statements()) || matches!(self, Self::Write(it, _) if it.follows_batches())
    }

    pub(super) fn is_bulk_preview(&self) -> bool {
        matches!(self, Self::Write(it, _) if it.is_bulk_preview())
    }

    /// Whether it is a write whose caller has gone, as after a deadline: that one may have sent it
    /// again already, and an overloaded node must not spend its time on what nobody waits for.
    pub(super) fn is_abandoned(&self) -> bool {
        match self {
            Self::Write(_, caller) => caller.is_closed(),
            Self::Divided(divided) => !divided.has_started && divided.caller.is_closed(),
            Self::ApplyCharter(_, caller) => caller.is_closed(),
            Self::ChangeDrafts(.., caller) => caller.is_closed(),
            _ => false,
        }
    }
}

/// The writer has ended: its disk failed, or the node shuts down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the node is shutting down")]
pub struct WriterGone;

/// Why the writer did not take a write. Nothing of it is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotQueued {
    /// The writer has ended.
    #[error(transparent)]
    Gone(#[from] WriterGone),
    /// It would have to wait for too long.
    #[error(transparent)]
    Overloaded(#[from] Overloaded),
    /// The node is in a cluster, and the write has not reached its leader.
    #[error("this node reaches no leader")]
    NoLeader,
}

/// An input in the writer's queue whose changes are not on disk yet.
#[derive(Debug)]
pub struct PendingCommit(oneshot::Receiver<()>);

impl PendingCommit {
    /// Waits until the input's changes are on disk.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn committed(self) -> Result<(), WriterGone> {
        self.0.await.map_err(|_| WriterGone)
    }
}

/// Sends commands to the writer. Cheap to clone.
#[derive(Debug, Clone)]
pub struct WriterHandle(pub(super) WriterView);

impl std::ops::Deref for WriterHandle {
    type Target = WriterView;

    fn deref(&self) -> &WriterView {
        &self.0
    }
}

impl WriterHandle {
    /// Commits or previews a write of the platform. What it commits is on disk when this returns.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the response.
    pub async fn write(&self, request: Box<WriteRequest>) -> Result<WriteResponse, NotQueued> {
        self.call(|reply| Command::Write(request, reply)).await
    }

    /// Commits a write of the platform in several steps. If the writer ends in between, the earlier
    /// parts stay.
    ///
    /// # Errors
    /// If the writer has ended, or has no room.
    pub async fn write_in_parts(
        &self,
        write: Box<dyn DivisibleWrite>,
    ) -> Result<WriteResponse, NotQueued> {
        self.call(|caller| {
            Command::Divided(DividedWrite {
                write,
                caller,
                has_started: false,
            })
        })
        .await
    }

    /// Commits a write that the node itself has made. Waits while the queue is full.
    ///
    /// # Errors
    /// [`WriterGone`]; a refusal is in the response.
    pub async fn write_own(&self, request: WriteRequest) -> Result<WriteResponse, WriterGone> {
        let (reply, result) = oneshot::channel();
        self.send(Command::Write(Box::new(request), reply)).await?;
        result.await.map_err(|_| WriterGone)
    }

    /// Applies a charter version. It is on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn apply_charter(&self, charter: SignedCharter) -> Result<CharterResult, NotQueued> {
        self.call(|reply| Command::ApplyCharter(charter, reply))
            .await
    }

    /// Publishes, votes for or withdraws a charter draft. The change is on disk when this returns.
    ///
    /// # Errors
    /// If the writer has ended, or has no room.
    pub async fn change_drafts(
        &self,
        action: DraftAction,
        person: Actor,
    ) -> Result<DraftResult, NotQueued> {
        self.call(|reply| Command::ChangeDrafts(action, person, reply))
            .await
    }

    /// Queues an input; waits while the queue is full.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn submit(&self, input: Input) -> Result<(), WriterGone> {
        self.send(Command::Submit(input)).await
    }

    /// Queues an input, or drops it if the queue is full: only for inputs that are sent again
    /// later.
    pub fn try_submit(&self, input: Input) {
        let _ = self.queue.node.try_send((Command::Submit(input), None));
    }

    /// Queues an input and waits until its changes are on disk.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn commit(&self, input: Input) -> Result<(), WriterGone> {
        self.begin_commit(input).await?.committed().await
    }

    /// Queues an input whose commit is waited for later.
    ///
    /// # Errors
    /// [`WriterGone`].
    pub async fn begin_commit(&self, input: Input) -> Result<PendingCommit, WriterGone> {
        let (reply, committed) = oneshot::channel();
        self.send(Command::Commit(input, reply)).await?;
        Ok(PendingCommit(committed))
    }

    /// Ends the writer after what the node itself has in the queue.
    pub async fn shutdown(&self) {
        let _ = self.send(Command::Shutdown).await;
    }

    /// Queues a command of the node's own; waits while the queue is full.
    async fn send(&self, command: Command) -> Result<(), WriterGone> {
        self.queue
            .node
            .send((command, None))
            .await
            .map_err(|_| WriterGone)
    }

    /// Queues a write of the platform, unless it would wait too long, and waits for its reply. What
    /// a person asks for is refused only where the queue is full.
    async fn call<T>(
        &self,
        command: impl FnOnce(oneshot::Sender<T>) -> Command,
    ) -> Result<T, NotQueued> {
        if self.is_mirror {
            return Err(NotQueued::NoLeader);
        }
        let (reply, result) = oneshot::channel();
        let command = command(reply);
        let statements = command.statements();
        let lane = if command.is_in_bulk_lane() {
            &self.queue.bulk
        } else {
            &self.queue.single
        };
        let (lane, place) = if command.is_bulk_preview() {
            (&self.queue.previews, None)
        } else if command.is_by_person() {
            (lane, Some(self.backlog.place(statements)))
        } else {
            (lane, Some(self.backlog.admit(statements)?))
        };
        lane.try_send((command, place))
            .map_err(|error| match error {
                TrySendError::Full(_) => NotQueued::Overloaded(self.backlog.refuse()),
                TrySendError::Closed(_) => NotQueued::Gone(WriterGone),
            })?;
        Ok(result.await.map_err(|_| WriterGone)?)
    }
}

#[cfg(test)]
mod tests {
    use interlock_engine::replica::SaltedDraft;
    use interlock_record::{Dispute, Recall, Statement, StatementId, WithdrawCause};

    use super::*;

    #[test]
    fn a_recall_does_not_overtake_the_batches_that_it_takes_back() {
        let recall = Recall {
            from: None,
            to: None,
            rule_version: None,
            reason: None,
            cause: WithdrawCause::Error,
        };
        let dispute = Dispute {
            flag: StatementId([1; 32]),
            ground: None,
        };
        let lanes = [Statement::Recall(recall), Statement::Dispute(dispute)].map(|it| {
            let request = vec![SaltedDraft::new([0; 16], it)].into();
            Command::Write(Box::new(request), oneshot::channel().0).is_in_bulk_lane()
        });
        assert_eq!(lanes, [true, false]);
    }
}
