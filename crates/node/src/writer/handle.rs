//! The writer's queue as the rest of the node sees it: what can be asked of the writer.

use interlock_engine::charter::{BadCharter, SignedCharter};
use interlock_engine::local::{ActionError, ActionOutcome, Actor};
use interlock_engine::replica::{
    ActRequest, BrakeAnswered, Change, ChangeRequest, Changed, CustomersChange, CustomersChanged,
    IdempotencyKey, Input, LoanBatch, LoansReported, Preview, PreviewRequest, PublishRefused,
    Published, SaltedDraft,
};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;

use super::WriterView;
use super::backlog::Overloaded;
use super::queue::ReportCaller;

/// Where statements were published, or why they were refused.
pub type PublishResult = Result<Published, PublishRefused>;
/// The outcomes of loan reports, or why the batch was refused.
pub type LoansResult = Result<LoansReported, PublishRefused>;
/// The version that holds after a charter was applied, or why it was refused.
pub type CharterResult = Result<u32, BadCharter>;
/// The audit entry of a person's act, or why it was refused.
pub type ActResult = Result<ActionOutcome, ActionError>;
/// The audit entry of a person's answer to the brake, or why it was refused.
pub type BrakeResult = Result<BrakeAnswered, ActionError>;

/// The answer to a change, or why it was refused or has to wait.
pub type ChangeResult = Result<Changed, ActionError>;

/// An entry of the writer's queue, with the channel for its reply.
#[derive(Debug)]
pub(super) enum Command {
    /// Without a reply.
    Submit(Input),
    /// Replies once the input's changes are on disk.
    Commit(Input, oneshot::Sender<()>),
    Publish(PublishRequest, oneshot::Sender<PublishResult>),
    ApplyCharter(SignedCharter, oneshot::Sender<CharterResult>),
    Act(ActRequest, oneshot::Sender<ActResult>),
    Preview(PreviewRequest, oneshot::Sender<Preview>),
    AnswerBrake(BrakeAnswerRequest, oneshot::Sender<BrakeResult>),
    Customers(CustomersChange, oneshot::Sender<CustomersChanged>),
    Loans(LoanBatch, oneshot::Sender<LoansResult>),
    Change(Box<ChangeRequest>, oneshot::Sender<ChangeResult>),
    Report(ReportCaller),
    Shutdown,
}

impl Command {
    /// How many statements it has.
    pub(super) fn statements(&self) -> usize {
        match self {
            Self::Publish(request, _) => request.statements.len(),
            Self::Loans(batch, _) => batch.reports.len(),
            // Each writes some rows, as a statement does.
            Self::Customers(change, _) => change.count(),
            Self::Change(request, _) => match &request.change {
                Change::Statements { drafts, .. } => drafts.len(),
                Change::Loans(batch) => batch.reports.len(),
                Change::Customers(change) => change.count(),
                _ => 0,
            },
            Self::Submit(Input::Records { records, .. })
            | Self::Commit(Input::Records { records, .. }, _) => {
                records.iter().map(|record| record.signed().body.len()).sum()
            }
            _ => 0,
        }
    }

    /// Whether a person waits for it. There are few of those, and what they ask for may be what ends
    /// an overload.
    fn is_by_person(&self) -> bool {
        match self {
            Self::Publish(request, _) => request.person.as_ref().is_some_and(Actor::gave_reason),
            Self::Change(request, _) => {
                request.author.gave_reason() && request.author.import.is_none()
            }
            Self::ApplyCharter(..) | Self::Act(..) | Self::Preview(..) | Self::AnswerBrake(..) => {
                true
            }
            _ => false,
        }
    }

    /// Whether it is a write whose caller has gone, as after a deadline: that one may have sent it
    /// again already, and an overloaded node must not spend its time on what nobody waits for.
    pub(super) fn is_abandoned(&self) -> bool {
        match self {
            Self::Publish(_, caller) => caller.is_closed(),
            Self::ApplyCharter(_, caller) => caller.is_closed(),
            Self::Act(_, caller) => caller.is_closed(),
            Self::Preview(_, caller) => caller.is_closed(),
            Self::AnswerBrake(_, caller) => caller.is_closed(),
            Self::Change(_, caller) => caller.is_closed(),
            Self::Loans(_, caller) => caller.is_closed(),
            Self::Customers(_, caller) => caller.is_closed(),
            _ => false,
        }
    }
}

/// Statements to publish.
#[derive(Debug)]
pub struct PublishRequest {
    /// The statements.
    pub statements: Vec<SaltedDraft>,
    /// The idempotency key, and a digest of the API's request.
    pub request: Option<IdempotencyKey>,
    /// Who asks for it and why, for the audit log.
    pub person: Option<Actor>,
}

/// A person's answer to the brake.
#[derive(Debug)]
pub struct BrakeAnswerRequest {
    /// Whether the measures that wait are applied. Else they are refused.
    pub lets_through: bool,
    /// Who answers and why.
    pub person: Actor,
    /// The idempotency key, and a digest of the API's request.
    pub request: Option<IdempotencyKey>,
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
    /// Publishes statements of the platform. They are on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn publish(&self, request: PublishRequest) -> Result<PublishResult, NotQueued> {
        self.write(|reply| Command::Publish(request, reply)).await
    }

    /// Applies or previews loan reports. What they write is on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn report_loans(&self, batch: LoanBatch) -> Result<LoansResult, NotQueued> {
        self.write(|reply| Command::Loans(batch, reply)).await
    }

    /// Publishes statements that the node itself has made. Waits while the queue is full.
    ///
    /// # Errors
    /// [`WriterGone`]; a refusal is in the inner result.
    pub async fn publish_own(&self, request: PublishRequest) -> Result<PublishResult, WriterGone> {
        let (reply, result) = oneshot::channel();
        self.send(Command::Publish(request, reply)).await?;
        result.await.map_err(|_| WriterGone)
    }

    /// Applies a charter version. It is on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn apply_charter(&self, charter: SignedCharter) -> Result<CharterResult, NotQueued> {
        self.write(|reply| Command::ApplyCharter(charter, reply)).await
    }

    /// Does what a person asks for. It is on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn act(&self, request: ActRequest) -> Result<ActResult, NotQueued> {
        self.write(|reply| Command::Act(request, reply)).await
    }

    /// Returns what a write would do, without committing it.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is part of the preview.
    pub async fn preview(&self, request: PreviewRequest) -> Result<Preview, NotQueued> {
        self.write(|reply| Command::Preview(request, reply)).await
    }

    /// Answers the brake. The answer is on disk when this returns `Ok(Ok(_))`.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn answer_brake(
        &self,
        request: BrakeAnswerRequest,
    ) -> Result<BrakeResult, NotQueued> {
        self.write(|reply| Command::AnswerBrake(request, reply)).await
    }

    /// Changes the platform's customers. That is on disk when this returns.
    ///
    /// # Errors
    /// [`NotQueued`].
    pub async fn change_customers(
        &self,
        change: CustomersChange,
    ) -> Result<CustomersChanged, NotQueued> {
        self.write(|reply| Command::Customers(change, reply)).await
    }

    /// Applies a change, or stores a request for its approval. Either is on disk when this returns.
    ///
    /// # Errors
    /// [`NotQueued`]; a refusal by the replica is in the inner result.
    pub async fn change(&self, request: ChangeRequest) -> Result<ChangeResult, NotQueued> {
        self.write(|reply| Command::Change(Box::new(request), reply)).await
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
        self.queue.node.send((command, None)).await.map_err(|_| WriterGone)
    }

    /// Queues a write of the platform, unless it would wait too long, and waits for its reply. What
    /// a person asks for is refused only where the queue is full.
    async fn write<T>(
        &self,
        command: impl FnOnce(oneshot::Sender<T>) -> Command,
    ) -> Result<T, NotQueued> {
        if self.is_mirror {
            return Err(NotQueued::NoLeader);
        }
        let (reply, result) = oneshot::channel();
        let command = command(reply);
        let statements = command.statements();
        let place = if command.is_by_person() {
            self.backlog.place(statements)
        } else {
            self.backlog.admit(statements)?
        };
        self.queue.platform.try_send((command, Some(place))).map_err(|error| match error {
            TrySendError::Full(_) => NotQueued::Overloaded(self.backlog.refuse()),
            TrySendError::Closed(_) => NotQueued::Gone(WriterGone),
        })?;
        Ok(result.await.map_err(|_| WriterGone)?)
    }
}
