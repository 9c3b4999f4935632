//! Applies a write to a copy of the replica's state, to learn what it does.

use std::collections::BTreeSet;

use interlock_record::SubjectTag;

use super::effect::{Comparison, EffectNotes};
use super::{Executor, WriteTimers};
use crate::ledger::{Column, LedgerError};
use crate::local::{ActionError, Actor};
use crate::replica::evidence::index::SearchLimits;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::publish::reader;
use crate::replica::replication::recalls::run_recall;
use crate::replica::step::interface::{
    Action, EffectSummary, EffectWarning, LoanCaveat, LoanResult, Oversight, Preview,
    PublishRefused, StatementOutcome, Write, WriteMode, WriteOutcome, WriteRequest, WriteResponse,
};

/// How much a trial does of the work that its write leaves to later steps: about as much as one batch.
const FOLLOW_UP: SearchLimits = SearchLimits { statements: 16_384, subjects: 1_024 };

/// What a write did to the copy.
pub(super) struct Trial {
    pub result: Result<WriteOutcome, ActionError>,
    pub effect: EffectSummary,
    /// The subjects that it has decided or registered again.
    pub affected: BTreeSet<SubjectTag>,
    preview: Preview,
}

impl Trial {
    /// Why the write would not be applied whole.
    pub(super) fn refusal(&self) -> Option<ActionError> {
        match &self.result {
            Err(refused) => Some(refused.clone()),
            Ok(WriteOutcome::Statements(published)) => {
                published.outcomes.iter().rev().find_map(|outcome| match *outcome {
                    StatementOutcome::OverQuota { room_at } => {
                        Some(PublishRefused::OverQuota { room_at }.into())
                    }
                    _ => None,
                })
            }
            Ok(WriteOutcome::Loans(reported)) => {
                let is_refused =
                    reported.outcomes.iter().any(|it| it.result == LoanResult::Refused);
                is_refused.then_some(ActionError::Incomplete)
            }
            Ok(_) => None,
        }
    }
}

impl Executor<'_, '_> {
    pub(super) fn preview(&mut self, request: WriteRequest) -> Result<WriteResponse, LedgerError> {
        let WriteRequest { write, author, oversight, mode, .. } = request;
        let guarded = (oversight == Oversight::Approval).then(|| write.clone());
        let mut trial = self.trial(write, &author, mode)?;
        if let Some(write) = guarded {
            trial.preview.needs_approval |= !self.is_harmless(&write, &trial)?;
        }
        let refusal = self.signing_refusal(&trial);
        let Trial { mut result, effect, preview, .. } = trial;
        // The copy's records will never exist.
        if let Ok(WriteOutcome::Loans(reported)) = &mut result {
            reported.sequence = 0;
            for outcome in &mut reported.outcomes {
                outcome.ids.clear();
                outcome.caveat = outcome.caveat.map(|it| self.without_copied_record(it));
            }
        }
        let result = refusal.map_or(result, Err);
        Ok(WriteResponse { result, effect: Some(effect), preview: Some(Box::new(preview)) })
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
    pub(super) fn signing_refusal(&self, trial: &Trial) -> Option<ActionError> {
        let needs_key = match &trial.result {
            // Simulated flags and a counter's entries are in no record.
            Ok(WriteOutcome::Statements(published)) => published.sequence > 0,
            Ok(WriteOutcome::Loans(_)) | Err(ActionError::Publish(_)) => true,
            _ => false,
        };
        let why = self.publisher.not_signing(self.feeds, self.work.now).filter(|_| needs_key)?;
        Some(PublishRefused::NotSigning(why.to_string()).into())
    }

    /// Applies a write to a copy, as if it were approved. The step's earlier writes must be decided.
    pub(super) fn trial(
        &mut self,
        write: Write,
        author: &Actor,
        mode: WriteMode,
    ) -> Result<Trial, LedgerError> {
        let (mut work, mut notes) = (self.work.fork(), EffectNotes::default());
        work.affected = Some(BTreeSet::new());
        let mut feeds = self.feeds.for_preview(&work.draft, mode)?;
        let mut decisions = self.decisions.for_preview();
        let mut copy = Executor {
            publisher: &mut self.publisher.for_preview(&feeds, &work)?,
            feeds: &mut feeds,
            decisions: &mut decisions,
            returned: self.returned,
            timers: &mut WriteTimers::default(),
            work: &mut work,
            notes: Some(&mut notes),
        };
        let (is_action, mut needs_approval) = (matches!(write, Write::Action { .. }), false);
        let mut result = copy.apply(write, author, None)?;
        // An override or an exemption stores its own request.
        if let (true, Err(ActionError::Pending(id))) = (is_action, &result) {
            let approval = Write::Action { action: Action::Approve(*id), token: None };
            (result, needs_approval) = (copy.apply(approval, author, None)?, true);
        }
        let is_partial = copy.follow_up()?;
        let affected = work.affected.take().unwrap_or_default();
        let customers = std::mem::take(&mut decisions.touched_customers);
        // Records can be dated slightly ahead of the clock.
        let now = feeds.heads.state(feeds.own).time.map_or(work.now, |it| it.max(work.now));
        let comparison = Comparison {
            before: self.work.draft.fork(),
            after: EvidenceReader { now, ..reader(&feeds, &work) },
            policies: &decisions.own_policies(&feeds.charters),
            settings: &decisions.settings,
            subjects: &affected,
            customers: &customers,
        };
        let mut effect = notes.summarise(comparison, is_partial)?;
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
        Ok(Trial { result, effect, affected, preview })
    }

    /// Decides the subjects that the write has touched or queued. Returns whether some are left.
    fn follow_up(&mut self) -> Result<bool, LedgerError> {
        let Self { feeds, decisions, work, .. } = self;
        let (mut limits, mut is_partial) = (FOLLOW_UP, false);
        for key in work.draft.written_keys(Column::Revisits) {
            match SubjectTag::from_slice(&key) {
                _ if limits.are_reached() => is_partial = true,
                Some(subject) => limits.subjects -= usize::from(work.touched.insert(subject)),
                None => is_partial |= run_recall(&key, &mut limits, &feeds.charters, work)?,
            }
        }
        decisions.decide_touched(&feeds.charters, &feeds.heads, work)?;
        Ok(is_partial)
    }
}
