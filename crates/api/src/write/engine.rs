//! Hands a [`Write`] to the engine, to commit or to preview.

use std::time::Duration;

use interlock_engine::ledger::rows::EffectLimit;
use interlock_engine::local::{ActionError, Actor};
use interlock_engine::replica::{
    Action, CustomersChange, EffectCountMode, EffectSummary, IdempotencyKey, Oversight, Preview,
    UnfinishedEffectCount, Write, WriteMode, WriteOutcome, WriteRequest, WriteResponse,
};
use interlock_node::access::Caller;
use interlock_record::{Statement, WithdrawCause};
use interlock_wire::methods::{Audit, Effect};
use tokio::time::Instant;
use tonic::{Result, Status};

use super::{Submit, WriteContext, Writing, not_queued};
use crate::loans::LoanParts;
use crate::requests::person::Origin;
use crate::responses::act_refused;
use crate::responses::effect::encode_warnings;
use crate::{ReadContext, read_store};

/// How long the effect of a large write is counted. It may be urgent, and clients wait 10 s.
const MAX_COUNTING: Duration = Duration::from_secs(3);
/// This many batches are counted however busy the node is.
const MIN_BATCHES: u32 = 4;

/// A write as a handler submits it.
pub(crate) struct Submission {
    pub write: Write,
    /// Who makes it and why, in calls that are audited whoever makes them.
    pub person: Option<Actor>,
    pub key: Option<IdempotencyKey>,
    /// See [`WriteRequest::limit`].
    pub limit: Option<EffectLimit>,
}

impl Submission {
    pub(crate) const fn new(
        write: Write,
        person: Option<Actor>,
        key: Option<IdempotencyKey>,
    ) -> Self {
        Self {
            write,
            person,
            key,
            limit: None,
        }
    }
}

impl From<Write> for Submission {
    fn from(write: Write) -> Self {
        Self::new(write, None, None)
    }
}

/// What a write would do.
pub(crate) struct WritePreview {
    pub result: Result<WriteOutcome, ActionError>,
    pub effect: EffectSummary,
    pub state: Preview,
}

impl Submit for Box<Submission> {
    type Output = WriteResponse;

    fn class(&self) -> (Effect, Audit) {
        (
            Effect::Write,
            if self.person.is_some() {
                Audit::Audited
            } else {
                Audit::ByPeople
            },
        )
    }

    fn closes_entries(&self) -> bool {
        matches!(&self.write, Write::Counter(write) if write.closes)
    }

    async fn run(self, node: &Writing<'_>) -> Result<WriteResponse> {
        let response = node.context.execute(self.request(node)?).await?;
        response
            .result
            .as_ref()
            .map_err(|refused| act_refused(refused, node.now))?;
        Ok(response)
    }
}

impl Submission {
    fn request(self, node: &Writing<'_>) -> Result<Box<WriteRequest>> {
        let Self {
            mut write,
            person,
            key,
            limit,
        } = self;
        match write {
            Write::Statements { .. } | Write::Loans(_) => node.context.check_can_sign()?,
            // People must be able to act while the disk is nearly full.
            Write::Action { .. }
            | Write::ReleaseBrake
            | Write::KeepBraked
            | Write::Customers(CustomersChange::Remove(..)) => {}
            _ => node.context.handles.disk.check()?,
        }

        let needs_entry = person.is_some() || node.origin.is_always_audited();
        let is_error = |it: &Statement| matches!(it, Statement::Withdraw(it) if it.cause == WithdrawCause::Error);
        match &mut write {
            Write::Statements { drafts, is_audited } => {
                *is_audited = needs_entry || drafts.iter().any(|it| is_error(&it.statement));
            }
            Write::Counter(write) => write.is_audited |= needs_entry,
            _ => {}
        }

        let author = person.unwrap_or_else(|| node.origin.account());
        let oversight = node.oversight;
        let mode = WriteMode::Commit;
        Ok(Box::new(WriteRequest {
            write,
            author,
            oversight,
            key,
            mode,
            limit,
            counting: EffectCountMode::ByCaller,
            encode_warnings,
        }))
    }
}

impl WriteContext {
    /// Commits a write, and returns its outcome with the effect, where the engine has determined that.
    pub(crate) fn commit<T: TryFrom<WriteOutcome>>(
        &self,
        origin: &Origin,
        write: impl Into<Submission>,
    ) -> impl Future<Output = Result<(T, Option<EffectSummary>)>> {
        // Boxed before the future is built, which would otherwise hold several copies.
        let write = Box::new(write.into());
        async move {
            let WriteResponse { result, effect, .. } = self.submit(origin, write).await?;
            Ok((self.outcome(result)?, effect))
        }
    }

    /// What a write by the current caller would do. Nothing is committed.
    pub(crate) async fn preview(&self, write: Write, mode: WriteMode) -> Result<WritePreview> {
        let request = self.preview_request(write, mode, EffectCountMode::ByCaller)?;
        let WriteResponse {
            result,
            effect,
            preview,
            ..
        } = self.execute(request).await?;
        Ok(WritePreview {
            result,
            effect: effect.unwrap_or_default(),
            state: *preview.unwrap_or_default(),
        })
    }

    /// Whether the caller would have to wait for a second person to approve a write.
    pub(crate) async fn needs_approval(&self, write: Write) -> Result<bool> {
        let request = self.preview_request(write, WriteMode::Preview, EffectCountMode::Partial)?;
        Ok(request.oversight == Oversight::Approval
            && self
                .execute(request)
                .await?
                .preview
                .is_some_and(|it| it.needs_approval))
    }

    fn preview_request(
        &self,
        write: Write,
        mode: WriteMode,
        counting: EffectCountMode,
    ) -> Result<Box<WriteRequest>> {
        let may_wait = self.settings.four_eyes && Caller::require()?.person().is_some();
        let oversight = if may_wait {
            Oversight::Approval
        } else {
            Oversight::None
        };
        Ok(Box::new(WriteRequest {
            oversight,
            mode,
            counting,
            ..WriteRequest::new(write, Actor::node())
        }))
    }

    async fn execute(&self, mut request: Box<WriteRequest>) -> Result<WriteResponse> {
        if let Write::Action {
            action: Action::Approve(id),
            entries,
            ..
        } = &mut request.write
        {
            *entries = Box::pin(self.pending_entries(*id)).await?;
        }

        if let Some(parts) = LoanParts::take(&mut request) {
            return self
                .handles
                .writer
                .write_in_parts(parts)
                .await
                .map_err(not_queued);
        }
        loop {
            let unfinished = match self
                .handles
                .writer
                .write(request)
                .await
                .map_err(not_queued)?
            {
                WriteResponse {
                    unfinished: Some(unfinished),
                    ..
                } => unfinished,
                response => return Ok(response),
            };
            request = Box::new(Box::pin(self.finish_count(*unfinished)).await);
        }
    }

    /// Counts a large write's effect on a snapshot, while the writer continues.
    async fn finish_count(
        &self,
        UnfinishedEffectCount { request, job }: UnfinishedEffectCount,
    ) -> WriteRequest {
        let deadline = Instant::now() + MAX_COUNTING;
        let mut batches = 0;
        let mut may_continue = move || {
            batches += 1;
            batches < MIN_BATCHES || Instant::now() < deadline
        };
        let count = read_store(self, move |node| {
            node.store
                .with_snapshot(|ledger| job(ledger, node.now(), &mut may_continue))
        });
        // A failure is logged, and must not prevent the write.
        let counting = count.await.unwrap_or(EffectCountMode::Partial);
        WriteRequest {
            counting,
            ..request
        }
    }
}

impl ReadContext {
    /// The content of a write's outcome, or the status of its refusal.
    pub(crate) fn outcome<T: TryFrom<WriteOutcome>>(
        &self,
        result: Result<WriteOutcome, ActionError>,
    ) -> Result<T> {
        let outcome = result.map_err(|refused| act_refused(&refused, self.now()))?;
        outcome
            .try_into()
            .map_err(|_| Status::internal("the engine answered another kind of write"))
    }
}
