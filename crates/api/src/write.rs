//! The function through which every requested write passes: [`WriteContext::submit`]. A safeguard that belongs to
//! every write goes there. Handlers have no other way to the writer, because only this module holds its handle.

mod engine;

use std::sync::Arc;

use interlock_engine::ledger::rows::{OutboxRow, RefusedReports};
use interlock_engine::local::{Actor, AuditDetail};
use interlock_engine::mailbox::{DraftAction, DraftResult};
use interlock_engine::replica::{Input, Oversight};
use interlock_node::access::TokenError;
use interlock_node::counter::{CopyWriter, Counter, NamedLoan, ReconcileStage};
use interlock_node::custody::salts::Salts;
use interlock_node::peers::Links;
use interlock_node::readiness::check_charter;
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::writer::{CharterResult, NotQueued, WriterHandle};
use interlock_node_transport::system::shared::Shared;
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{Digest, StatementId, SubjectTag, Time};
use interlock_rules::charter::SignedCharter;
use interlock_wire::methods::{Audit, Effect, Method};
use interlock_wire::{ErrorReason, refusal, refusal_for_now};
use tonic::{Result, Status};

pub(super) use self::engine::{Submission, WritePreview};
use crate::requests::person::Origin;
use crate::{ReadContext, ServiceHandles, shutting_down};

/// Write access to the node. Cheap to clone.
#[derive(Clone)]
pub(crate) struct WriteContext {
    read: ReadContext,
    pub(super) salts: Salts,
    handles: Shared<WriteHandles>,
}

impl std::ops::Deref for WriteContext {
    type Target = ReadContext;

    fn deref(&self) -> &ReadContext {
        &self.read
    }
}

/// What only a [`Submit`] may use.
struct WriteHandles {
    writer: WriterHandle,
    links: Arc<Links>,
    disk: DiskWatch,
}

/// Something that a call makes the node store.
pub(super) trait Submit {
    type Output;

    /// Whether it changes the member's data, and whether the audit log records it.
    fn class(&self) -> (Effect, Audit);

    /// Whether it removes entries at the counter. Checks bypass the outbox, so the caller's next check
    /// must not be able to overtake it.
    fn closes_entries(&self) -> bool {
        false
    }

    /// Only [`WriteContext::submit`] can call this.
    async fn run(self, node: &Writing<'_>) -> Result<Self::Output>;
}

/// One call's access to the writer.
pub(super) struct Writing<'a> {
    context: &'a WriteContext,
    writer: &'a WriterHandle,
    origin: &'a Origin,
    oversight: Oversight,
    now: Time,
}

/// An audit entry for a call that publishes no statement.
pub(super) struct AuditEntry {
    pub person: Actor,
    pub act: &'static str,
    pub subject: Option<SubjectTag>,
    pub detail: AuditDetail,
}

/// The audit entry of an export, a report or a backup.
pub(super) struct Disclosure(pub AuditEntry);

/// An audit entry, and then the change that it describes unless the entry itself is the change.
pub(super) struct AuditedChange(pub AuditEntry, pub Option<Input>);

/// The end of a backup, whose start was a [`Disclosure`].
pub(super) struct BackupMade {
    pub backup: Digest,
    pub records: u64,
}

/// A blocking change of the tokens file, and its audit entry.
pub(super) struct TokenChange<F>(pub AuditEntry, pub F);

impl WriteContext {
    pub(crate) fn new(node: &ServiceHandles) -> Self {
        let ServiceHandles {
            read,
            salts,
            writer,
            links,
            disk,
            ..
        } = node.clone();
        Self {
            read,
            salts,
            handles: Shared::new(WriteHandles {
                writer,
                links,
                disk,
            }),
        }
    }

    /// Removes stored checks, on which no decision depends.
    pub(super) async fn forget_checks(
        &self,
        applications: Vec<(SubjectTag, StatementId, Time)>,
    ) -> Result<()> {
        if applications.is_empty() {
            return Ok(());
        }
        self.handles.disk.check()?;
        self.checks.flush(&self.writer).await;
        commit(&self.handles.writer, Input::ForgetChecks(applications)).await
    }

    /// Stores the hashes of refused loan reports, on which only a warning depends.
    pub(super) async fn note_refusals(&self, refused: RefusedReports) -> Result<()> {
        commit(&self.handles.writer, Input::RefusedReports(refused)).await
    }

    /// Performs a write for a call, and returns once it is on disk.
    ///
    /// # Errors
    /// When the node cannot take the write, or it contradicts the method table, which is a bug in
    /// the handler. A rejection by the engine is part of the output.
    pub(super) async fn submit<W: Submit>(&self, origin: &Origin, write: W) -> Result<W::Output> {
        let method = origin.method;
        let class = write.class();
        let spec = method.spec();
        if class != (spec.effect, spec.audit) {
            tracing::error!(?method, ?class, "a write contradicts the method table");
            return Err(Status::internal(
                "this call may not write that: see the node's log",
            ));
        }

        // Readers would otherwise see the queued checks of an erased application until the next batch.
        if matches!(method, Method::Erase) {
            self.checks.flush(&self.writer).await;
        }
        let is_overseen = self.settings.four_eyes && spec.effect == Effect::Write;
        let oversight = if is_overseen {
            origin.oversight()?
        } else {
            Oversight::None
        };

        let queued = self.queued_for_counter();
        let closes_entries = write.closes_entries();
        let output = write
            .run(&Writing {
                context: self,
                writer: &self.handles.writer,
                origin,
                oversight,
                now: self.now(),
            })
            .await?;

        if let Some(counter) = &self.counter_context.configured
            && !self.writer.is_mirror()
        {
            if closes_entries {
                Box::pin(counter.flush(&self.counter_context)).await?;
            } else if self.queued_for_counter() != queued {
                Box::pin(counter.flush_briefly(&self.counter_context)).await;
            }
        }
        Ok(output)
    }

    fn queued_for_counter(&self) -> Option<u64> {
        self.counter_context.configured.as_ref()?;
        Some(OutboxRow::read(&self.store).ok()?.last)
    }

    /// Fetches the disputes at the counter ahead of the next poll. During an outage, the last list stays.
    /// Returns whether the queue is up to date.
    pub(super) async fn refresh_disputes(&self) -> bool {
        let Ok(Some(counter)) = self.counter() else {
            return !self.uses_counter();
        };
        let copy = Box::pin(counter.copy_disputes(&self.counter_context, &self.handles.writer));
        matches!(
            tokio::time::timeout(counter.config.timeout(), copy).await,
            Ok(Ok(()))
        )
    }

    /// Brings the copies and the known erasures up to date. Returns false if the counter keeps no history.
    pub(super) async fn reconcile(&self, counter: &Counter) -> Result<bool> {
        let copies = CopyWriter {
            counter,
            node: &self.counter_context,
            writer: &self.handles.writer,
        };
        Box::pin(copies.erase_returned_loans()).await?;
        copies.reconcile(ReconcileStage::Done).await
    }

    /// Runs [`CopyWriter::bar_erased_loans`]. It only applies earlier erasures, so a preview may too.
    pub(super) async fn bar_erased_loans(&self, loans: Vec<NamedLoan>) -> Result<()> {
        match &self.counter_context.configured {
            Some(counter) if !loans.is_empty() && !self.writer.is_mirror() => {
                let copies = CopyWriter {
                    counter,
                    node: &self.counter_context,
                    writer: &self.handles.writer,
                };
                Box::pin(copies.bar_erased_loans(loans)).await
            }
            _ => Ok(()),
        }
    }

    /// Fails as a write of statements would if the disk is full or the charter file is outdated.
    pub(super) fn check_can_sign(&self) -> Result<()> {
        self.handles.disk.check()?;
        check_charter(&self.handles.writer, &self.handles.links)
    }
}

/// Implements [`Submit`] for types whose class is fixed.
macro_rules! writes {
    ($($type:ty: $effect:ident, $audit:ident, |$write:ident, $node:ident| -> $output:ty $body:block)+) => {$(
        impl Submit for $type {
            type Output = $output;

            fn class(&self) -> (Effect, Audit) {
                (Effect::$effect, Audit::$audit)
            }

            async fn run(self, $node: &Writing<'_>) -> Result<$output> {
                let $write = self;
                $body
            }
        }
    )+};
}

writes! {
    // A charter needs no second person: a quorum of members has signed it.
    SignedCharter: Write, ByPeople, |charter, node| -> CharterResult {
        if node.origin.is_always_audited() {
            let entry = node.origin.entry("CHARTER_SUBMITTED", String::new());
            commit(node.writer, entry.into()).await?;
        }
        node.writer.apply_charter(charter).await.map_err(not_queued)
    }
    // Nor does a draft, which has no effect, or a vote, which needs the governance key.
    DraftAction: Write, Audited, |action, node| -> DraftResult {
        node.writer.change_drafts(action, node.origin.account()).await.map_err(not_queued)
    }
    AuditedChange: Write, Audited, |change, node| -> () {
        commit(node.writer, change.0.into()).await?;
        let Some(input) = change.1 else { return Ok(()) };
        commit(node.writer, input).await
    }
    Disclosure: Read, Audited, |disclosure, node| -> () {
        commit(node.writer, disclosure.0.into()).await
    }
    BackupMade: Read, Audited, |made, node| -> () {
        commit(node.writer, Input::BackedUp { backup: made.backup, records: made.records }).await
    }
}

impl<T, F> Submit for TokenChange<F>
where
    T: Send + 'static,
    F: FnOnce() -> Result<T, TokenError> + Send + 'static,
{
    type Output = Result<T, TokenError>;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, Audit::Audited)
    }

    async fn run(self, node: &Writing<'_>) -> Result<Self::Output> {
        let Self(entry, change) = self;
        let writer = node.writer.clone();
        // On its own task, so that the change is audited even if the caller disconnects in between.
        let task = tokio::spawn(async move {
            let result = run_blocking(change).await.map_err(|_| shutting_down())?;
            let is_changed = matches!(result, Ok(_) | Err(TokenError::MayReturn(_)));
            // A retry is refused because of its first attempt, which a cluster may not have logged
            // yet. Any commit logs it.
            commit(
                &writer,
                if is_changed {
                    entry.into()
                } else {
                    Input::Tick
                },
            )
            .await?;
            Ok(result)
        });
        task.await.map_err(|_| shutting_down())?
    }
}

impl From<AuditEntry> for Input {
    fn from(
        AuditEntry {
            person,
            act,
            subject,
            detail,
        }: AuditEntry,
    ) -> Self {
        Self::Audit {
            person,
            act,
            subject,
            detail,
        }
    }
}

async fn commit(writer: &WriterHandle, input: Input) -> Result<()> {
    writer.commit(input).await.map_err(|_| shutting_down())
}

/// The status for a write that the writer did not take.
fn not_queued(error: NotQueued) -> Status {
    match error {
        NotQueued::Gone(_) => shutting_down(),
        NotQueued::NoLeader => refusal(ErrorReason::NoLeader, error),
        NotQueued::Overloaded(overloaded) => {
            refusal_for_now(ErrorReason::Overloaded, overloaded, overloaded.retry_after)
        }
    }
}
