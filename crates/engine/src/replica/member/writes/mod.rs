//! The one path of every write. [`WriteExecutor::apply`] alone knows what a write does. Previews, approvals
//! and the four-eyes guard learn it from a `trial`, which applies the write to a copy of the state.

mod apply;
mod comparison;
mod counter;
mod effect;
mod guard;
mod imports;
mod inspect;
mod links;
mod pending;
mod phases;
mod stored;
mod trial;
mod undo;
mod waiting;

pub(crate) use phases::{StepWrites, WritePhase};
pub use undo::UndoPage;

use interlock_record::{Span, Time};
use interlock_types::audit::AuditFacts;

use self::effect::EffectNotes;
use self::trial::TrialWrite;
use self::undo::UndoProgress;
use self::waiting::WaitingPass;
use crate::ledger::Result;
use crate::ledger::rows::RequestRow;
use crate::local::ActionError;
use crate::replica::decide::Decisions;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::evidence::voided::is_request_voided;
use crate::replica::member::acts::{self, ApprovalExpiry};
use crate::replica::member::placeholders::remove_placeholders;
use crate::replica::publish::returned::ReturnedRecords;
use crate::replica::publish::{Publisher, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::idempotency::PriorRequest;
use crate::replica::step::interface::{
    Action, EffectCountMode, Oversight, UnfinishedEffectCount, Write, WriteMode, WriteOutcome,
    WriteRequest, WriteResponse,
};
use crate::replica::step::work::Work;

/// How long the node waits after it could not sign something that is due.
const BACK_OFF: Span = Span::from_secs(30);

type Outcome<T = WriteOutcome> = Result<Result<T, ActionError>>;

/// When the node has to act without a caller. It is rebuilt from the ledger after a start.
#[derive(Debug, Default)]
pub(crate) struct WriteTimers {
    pub approvals: ApprovalExpiry,
    /// No pending change is due before this time; `None` until the ledger has been read.
    pending: Option<Time>,
    /// When expired audit links were last removed.
    links_swept_at: Option<Time>,
    undo: UndoProgress,
    /// One for each queue of waiting flags.
    waiting: [WaitingPass; 3],
    /// When a recall's late flags last could not be withdrawn.
    recall_failed_at: Option<Time>,
}

/// Executes writes, on the replica's state or on a copy.
pub(crate) struct WriteExecutor<'a, 'w> {
    pub feeds: &'a mut Feeds,
    pub decisions: &'a mut Decisions,
    pub publisher: &'a mut Publisher,
    pub returned: &'a mut ReturnedRecords,
    pub timers: &'a mut WriteTimers,
    pub work: &'a mut Work<'w>,
    /// Set in a trial.
    pub notes: Option<&'a mut EffectNotes>,
}

impl WriteExecutor<'_, '_> {
    /// Does what is due without a caller.
    pub(crate) fn tick(&mut self) -> Result<()> {
        self.end_due_requests()?;
        self.remove_expired_links()?;
        remove_placeholders(self.decisions, self.feeds, self.work)?;
        self.continue_undo()?;
        self.continue_late_recalls()?;
        self.sign_waiting_flags()
    }

    fn execute(&mut self, mut request: WriteRequest) -> Result<WriteResponse> {
        let response = match self.admit(&mut request)? {
            Err(refused) => WriteResponse::of(Err(refused)),
            Ok(false) if request.mode == WriteMode::Commit => {
                let WriteRequest {
                    write, author, key, ..
                } = request;
                WriteResponse::of(self.apply_for_import(write, &author, key, None)?)
            }
            Ok(_) => self.execute_after_trial(request)?,
        };
        self.work.import = None;
        Ok(response)
    }

    fn execute_after_trial(&mut self, mut request: WriteRequest) -> Result<WriteResponse> {
        let mut trial = self.trial(request.write.clone(), &request.author, request.mode, None)?;
        if trial.count.is_cut_short {
            match std::mem::replace(&mut request.counting, EffectCountMode::Partial) {
                EffectCountMode::Partial => {}
                EffectCountMode::ByCaller => {
                    let job = self.count_job(&request)?;
                    let unfinished = Some(Box::new(UnfinishedEffectCount { request, job }));
                    return Ok(WriteResponse {
                        unfinished,
                        ..WriteResponse::of(Err(ActionError::Incomplete))
                    });
                }
                EffectCountMode::Done(count) => trial.count = *count,
            }
        }

        if request.mode != WriteMode::Commit {
            return self.preview(&request, trial);
        }

        let effect = &mut trial.count.effect;
        let groups = self.feeds.charters.newest().release_k;
        effect
            .people
            .warnings
            .extend((request.encode_warnings)(&effect.warnings, groups));
        let result = self.commit(request, &trial)?;
        Ok(WriteResponse {
            effect: Some(trial.count.effect),
            ..WriteResponse::of(result)
        })
    }

    /// Checks a write's import and idempotency key, either of which may show that it has been approved.
    /// Returns whether its effect must be known before it is committed.
    fn admit(&mut self, request: &mut WriteRequest) -> Outcome<bool> {
        let WriteRequest {
            write,
            author,
            oversight,
            key,
            ..
        } = request;
        let mut needs_trial = author.person.is_some();
        if let Some(id) = author.import {
            let import = match self.open_import(id, author)? {
                Ok(import) => self.work.import.insert(import),
                Err(refused) => return Ok(Err(refused)),
            };
            // The node has checked that the rows of an approved import belong to its file.
            if import.approval.is_some() || *oversight == Oversight::Bypass {
                *oversight = Oversight::None;
            }
            needs_trial = import.limit.is_some();
        }

        match PriorRequest::of(key.as_ref(), &self.work.draft)? {
            PriorRequest::Done(RequestRow {
                unapproved: Some(row),
                ..
            }) => {
                let is_other = pending::adds_restore(write, row.id, self.work)?;
                return Ok(Err(if is_other {
                    ActionError::KeyReused
                } else {
                    acts::state(&row, self.work)?
                }));
            }
            PriorRequest::Done(row) if self.is_repeat(write, &row)? => return Ok(Ok(false)),
            PriorRequest::KeyReused => return Ok(Err(ActionError::KeyReused)),
            PriorRequest::None | PriorRequest::Done(_) => {}
        }

        Ok(Ok(match write {
            Write::Action { action, .. } => !matches!(action, Action::Reject(_)),
            Write::ReleaseBrake | Write::KeepBraked => true,
            _ => needs_trial || *oversight != Oversight::None,
        }))
    }

    /// Whether a retry gets its earlier answer. Statements that a charter has voided are signed again.
    fn is_repeat(&self, write: &Write, done: &RequestRow) -> Result<bool> {
        let member = self.feeds.own.member;
        let charter = self.feeds.charters.newest();
        Ok(!matches!(write, Write::Statements { .. })
            || !is_request_voided(done, member, charter, &self.work.draft)?)
    }

    /// Applies a write, unless its trial shows that it needs an approval or exceeds one.
    fn commit(&mut self, request: WriteRequest, trial: &TrialWrite) -> Outcome {
        let WriteRequest {
            write,
            author,
            oversight,
            key,
            limit,
            ..
        } = request;
        let effect = &trial.count.effect.people;
        let is_free = oversight == Oversight::None || self.is_harmless(&write, trial)?;
        let exception = match (if is_free { Oversight::None } else { oversight }, &write) {
            (Oversight::None, _) => None,
            (Oversight::Approval, Write::StartImport(file)) => {
                return self.start_import(file, &author, true);
            }
            (Oversight::Approval, _) => {
                return self.request_approval(&write, &author, key, trial).map(Err);
            }
            (Oversight::Refusal, _) => return Ok(Err(ActionError::Incomplete)),
            (Oversight::Bypass, _) => Some(self.describe(&write)?),
        };

        let mut context = AuditFacts {
            effect: Some(effect.clone()),
            ..AuditFacts::default()
        };
        let mut admitted = None;
        if let Write::Action {
            action: Action::Approve(id),
            ..
        } = write
        {
            admitted = pending::answered_by(&write, self.work)?.and_then(|it| it.change.import);
            let is_covered = limit.as_ref().is_none_or(|limit| {
                // Only an import is checked again later, so only it may pass a complete limit with a partial effect.
                // A count that was cut short depends on timing, so it is not compared with the limit.
                (limit.is_partial || !effect.is_partial || admitted.is_some())
                    && (trial.count.is_cut_short || limit.covers(effect))
            });
            if !is_covered {
                return Ok(Err(ActionError::EffectChanged(id)));
            }
            context.approval = Some(id);
            context.approved_by = Some(author.person.as_deref().unwrap_or(author.by()).to_owned());
        }

        self.work.draft.audit_context = context;
        let result = self.apply_for_import(write, &author, key, Some(effect))?;
        if let (Ok(_), Some((subject, detail))) = (&result, exception) {
            self.work
                .append_audit(&author, "APPROVAL_BYPASSED", subject, detail)?;
        }
        self.work.draft.audit_context = AuditFacts::default();

        if let (Ok(_), Some(import)) = (&result, admitted) {
            self.limit_import(import, limit)?;
        }
        Ok(result)
    }

    fn reader(&self) -> EvidenceReader<'_> {
        reader(self.feeds, self.work)
    }

    fn can_sign(&self) -> bool {
        self.publisher
            .not_signing(self.feeds, self.work.now)
            .is_none()
    }

    /// Completes the step's earlier writes, so that the next one is judged by their result.
    fn catch_up(&mut self) -> Result<()> {
        let Self {
            feeds,
            decisions,
            publisher,
            work,
            ..
        } = self;
        publisher.retry_pending(feeds, work)?;
        decisions.decide_touched(&feeds.charters, &feeds.heads, work)
    }
}
