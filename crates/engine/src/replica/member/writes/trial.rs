//! Applies a write to a copy of the replica's state, to learn what it does.

use std::collections::{BTreeSet, VecDeque};

use interlock_record::SubjectTag;

use super::comparison::TrialComparison;
use super::effect::EffectNotes;
use super::{WriteExecutor, WriteTimers};
use crate::ledger::{Column, MetaKey, Result, row};
use crate::local::{ActionError, Actor};
use crate::replica::evidence::index::SearchLimits;
use crate::replica::evidence::known::{EvidenceReader, LATE_RECALLS};
use crate::replica::publish::reader;
use crate::replica::publish::returned::ReturnedRecords;
use crate::replica::replication::recalls::run_recall;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::{
    Action, EffectCount, EffectCountJob, EffectCountMode, EffectWarning, LoanCaveat, LoanResult,
    Oversight, Preview, PublishRefused, StatementOutcome, Write, WriteMode, WriteOutcome,
    WriteRequest, WriteResponse,
};
use crate::replica::step::work::Work;

/// One batch of the work that a write leaves to later steps.
const FOLLOW_UP: SearchLimits = SearchLimits {
    statements: 16_384,
    subjects: 1_024,
};

/// What a write did to the copy.
pub(super) struct TrialWrite {
    pub result: Result<WriteOutcome, ActionError>,
    pub count: EffectCount,
    preview: Preview,
}

impl TrialWrite {
    /// Why the write would not be applied whole.
    pub(super) fn refusal(&self) -> Option<ActionError> {
        match &self.result {
            Err(refused) => Some(refused.clone()),
            Ok(WriteOutcome::Statements(published)) => {
                if let Some(why) = published.refusal_of_all() {
                    return Some(PublishRefused::Flags(why).into());
                }
                published
                    .outcomes
                    .iter()
                    .rev()
                    .find_map(|outcome| match *outcome {
                        StatementOutcome::OverQuota { room_at } => {
                            Some(PublishRefused::OverQuota { room_at }.into())
                        }
                        _ => None,
                    })
            }
            Ok(WriteOutcome::Loans(reported)) => {
                let is_refused = reported
                    .outcomes
                    .iter()
                    .any(|it| it.result == LoanResult::Refused);
                is_refused.then_some(ActionError::Incomplete)
            }
            Ok(_) => None,
        }
    }
}

impl WriteExecutor<'_, '_> {
    pub(super) fn preview(
        &mut self,
        request: &WriteRequest,
        mut trial: TrialWrite,
    ) -> Result<WriteResponse> {
        if request.oversight == Oversight::Approval {
            trial.preview.needs_approval |= !self.is_harmless(&request.write, &trial)?;
        }

        // An undo waits until the node can sign.
        let is_undo = matches!(&request.write, Write::Loans(batch) if batch.undo.is_some());
        let refusal = if is_undo {
            None
        } else {
            self.signing_refusal(&trial)
        };
        let TrialWrite {
            mut result,
            count,
            preview,
        } = trial;

        // The copy's records will never exist.
        if let Ok(WriteOutcome::Loans(reported)) = &mut result {
            reported.sequence = 0;
            for outcome in &mut reported.outcomes {
                outcome.ids.clear();
                outcome.caveat = outcome.caveat.map(|it| self.without_copied_record(it));
            }
        }

        let result = refusal.map_or(result, Err);
        Ok(WriteResponse {
            effect: Some(count.effect),
            preview: Some(Box::new(preview)),
            ..WriteResponse::of(result)
        })
    }

    /// A caveat without the number of a record that only the copy has signed.
    fn without_copied_record(&self, caveat: LoanCaveat) -> LoanCaveat {
        match caveat {
            LoanCaveat::Held(sequence) if sequence > self.feeds.heads.sequence(self.feeds.own) => {
                LoanCaveat::Held(0)
            }
            other => other,
        }
    }

    /// Why this node could not sign what the copy, which always can, has signed.
    pub(super) fn signing_refusal(&self, trial: &TrialWrite) -> Option<ActionError> {
        let needs_key = match &trial.result {
            // Simulated flags and a counter's entries are in no record.
            Ok(WriteOutcome::Statements(published)) => published.sequence > 0,
            Ok(WriteOutcome::Loans(_)) | Err(ActionError::Publish(_)) => true,
            _ => false,
        };
        let why = self.publisher.not_signing(self.feeds, self.work.now)?;
        needs_key.then(|| PublishRefused::NotSigning(Box::new(why)).into())
    }

    /// A trial of this request that needs nothing more from the replica.
    pub(super) fn count_job(&self, request: &WriteRequest) -> Result<EffectCountJob> {
        let WriteRequest {
            write,
            author,
            mode,
            ..
        } = request.clone();
        let mut feeds = self.feeds.for_preview(&self.work.draft, mode)?;
        let mut decisions = self.decisions.for_preview();
        let mut publisher = self.publisher.for_preview(&feeds, self.work)?;

        let Work {
            member,
            trusted,
            uses_counter,
            limits,
            now: earliest,
            ..
        } = *self.work;
        let import = self.work.import.clone();

        Ok(Box::new(move |ledger, now, may_continue| {
            // The snapshot may be some steps ahead.
            (feeds.heads, _) = Heads::read(ledger)?;
            let counters = row(ledger, MetaKey::Counters.bytes())?.unwrap_or_default();
            let work = Work::new(
                ledger,
                now.max(earliest),
                counters,
                false,
                decisions.settings.mode,
            );

            let mut executor = WriteExecutor {
                feeds: &mut feeds,
                decisions: &mut decisions,
                publisher: &mut publisher,
                returned: &mut ReturnedRecords::default(),
                timers: &mut WriteTimers::default(),
                work: &mut Work {
                    member,
                    trusted,
                    uses_counter,
                    import,
                    limits,
                    ..work
                },
                notes: None,
            };

            let TrialWrite { result, count, .. } =
                executor.trial(write, &author, mode, Some(may_continue))?;
            // A refusal says nothing about the effect, and may be over when the write is submitted again.
            Ok(result.map_or(EffectCountMode::Partial, |_| {
                EffectCountMode::Done(Box::new(count))
            }))
        }))
    }

    /// Applies a write to a copy, as if it were approved. The step's earlier writes must be decided.
    /// It stops after one batch, unless `may_continue` permits more.
    pub(super) fn trial(
        &mut self,
        write: Write,
        author: &Actor,
        mode: WriteMode,
        may_continue: Option<&mut dyn FnMut() -> bool>,
    ) -> Result<TrialWrite> {
        let mut work = self.work.fork();
        let mut notes = EffectNotes::default();
        // One more than a batch, so that `follow_up` can tell that work is left.
        notes.max_queued = may_continue.is_none().then_some(FOLLOW_UP.subjects + 1);
        work.affected = Some(BTreeSet::new());
        let mut feeds = self.feeds.for_preview(&work.draft, mode)?;
        let mut decisions = self.decisions.for_preview();
        let mut copy = WriteExecutor {
            publisher: &mut self.publisher.for_preview(&feeds, &work)?,
            feeds: &mut feeds,
            decisions: &mut decisions,
            returned: self.returned,
            timers: &mut WriteTimers::default(),
            work: &mut work,
            notes: Some(&mut notes),
        };

        let is_action = matches!(write, Write::Action { .. });
        let mut needs_approval = false;
        let mut result = copy.apply(write, author, None)?;
        // An override or an exemption stores its own request.
        if is_action && let Err(ActionError::Pending(id)) = &result {
            let approval = Write::Action {
                action: Action::Approve(*id),
                token: None,
                entries: Vec::new(),
            };
            result = copy.apply(approval, author, None)?;
            needs_approval = true;
        }
        let is_cut_short = copy.follow_up(may_continue)?;

        let affected = work.affected.take().unwrap_or_default();
        let customers = std::mem::take(&mut decisions.touched_customers);
        // Records can be dated slightly ahead of the clock.
        let now = feeds
            .heads
            .state(feeds.own)
            .time
            .map_or(work.now, |it| it.max(work.now));
        let comparison = TrialComparison {
            before: self.work.draft.fork(),
            after: EvidenceReader {
                now,
                ..reader(&feeds, &work)
            },
            start: work.now,
            policies: &decisions.own_policies(&feeds.charters),
            settings: &decisions.settings,
            subjects: &affected,
            customers: &customers,
        };
        let mut effect = notes.summarise(comparison, is_cut_short)?;
        for warning in &mut effect.warnings {
            if let EffectWarning::Loan(caveat) = warning {
                *caveat = self.without_copied_record(*caveat);
            }
        }

        let preview = Preview {
            changes: work.draft.into_changes(),
            at: Some(now),
            customers,
            needs_approval,
        };
        Ok(TrialWrite {
            result,
            count: EffectCount {
                effect,
                affected,
                is_cut_short,
            },
            preview,
        })
    }

    /// Does the work that the write has left to later steps. Returns whether some is still left.
    fn follow_up(&mut self, mut may_continue: Option<&mut dyn FnMut() -> bool>) -> Result<bool> {
        let queued = self.work.draft.written_keys(Column::Revisits).into_iter();
        let mut tasks: VecDeque<_> = queued.map(|key| (key, Vec::new())).collect();
        let mut late = self.work.draft.written_keys(Column::Meta);
        late.retain(|key| key.starts_with(LATE_RECALLS));

        loop {
            while let Some(task) = late.last()
                && !self.withdraw_late_flags(task)?
            {
                late.pop();
            }

            let Self {
                feeds,
                decisions,
                work,
                ..
            } = self;
            let mut limits = FOLLOW_UP;
            while !limits.are_reached()
                && let Some((key, from)) = tasks.pop_front()
            {
                if let Some(subject) = SubjectTag::from_slice(&key) {
                    limits.subjects -= usize::from(work.touched.insert(subject));
                } else if let Some(next) =
                    run_recall(&key, &from, &mut limits, &feeds.charters, work)?
                {
                    tasks.push_front((key, next));
                }
            }
            decisions.decide_touched(&feeds.charters, &feeds.heads, work)?;

            let is_undoing = self.timers.undo.has_next_page();
            let has_more = is_undoing
                || !tasks.is_empty()
                || (!late.is_empty() && self.timers.recall_failed_at.is_none());
            if !has_more || !may_continue.as_mut().is_some_and(|it| it()) {
                return Ok(has_more || !late.is_empty());
            }
            if is_undoing {
                self.continue_undo()?;
            }
        }
    }
}
