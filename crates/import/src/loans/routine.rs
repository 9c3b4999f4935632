//! Spares a list most of its preview, if nobody reads the plan.
//!
//! A current loan of a borrower without arrears or flags is nearly always *routine*: its report only repeats
//! a stored one. Such reports are sent without a preview, and the node stores only those that it finds routine.
//! The others are then previewed and checked like any row.

use std::collections::HashSet;

use interlock_client::Client;
use interlock_record::Time;
use interlock_wire::v1::{self, LoanStatus};

use super::Plan;
use super::standing::StandingFlags;
use crate::node::{MAX_BATCH, one_each};
use crate::progress::Meter;
use crate::read::{ItemId, hash};
use crate::send::pipeline::{MAX_GROUP, batch_timeout, send_together};
use crate::send::session::imports_of;
use crate::{Error, OnProgress, RowOutcome, Stage};

impl Plan {
    /// Moves the loans that seem routine out of `ids`, if a sample of them mostly is. Otherwise, returns them.
    pub(super) async fn set_aside_routine(
        &mut self,
        node: &Client,
        ids: &mut Vec<ItemId>,
        standing: &StandingFlags,
    ) -> Result<Vec<ItemId>, Error> {
        let needs_preview = |id: ItemId| {
            self.loan(id).status != LoanStatus::Current || standing.has(self.items.key(id))
        };
        let borrower = |id: ItemId| hash(&self.items.text(id).borrower());
        let previewed = ids.iter().copied().filter(|id| needs_preview(*id));
        let previewed: HashSet<_> = previewed.map(borrower).collect();
        let (others, routine): (Vec<_>, Vec<_>) = ids
            .iter()
            .partition(|id| previewed.contains(&borrower(**id)));
        if routine.len() <= MAX_BATCH {
            return Ok(Vec::new());
        }

        let step = routine.len().div_ceil(MAX_BATCH);
        let sample: Vec<_> = routine.iter().copied().step_by(step).collect();
        let outcomes = self.preview_batch(node, &sample).await?.outcomes;
        if outcomes.iter().filter(|it| it.routine).count() * 2 <= sample.len() {
            return Ok(routine);
        }

        self.planned.others += routine.len() as u64;
        self.routine = routine;
        *ids = others;
        Ok(Vec::new())
    }

    /// Recognises an earlier run that set these loans aside. Its items include those that were refused afterwards.
    pub(super) async fn match_unpreviewed_import(
        &mut self,
        node: &Client,
        previewed: Vec<ItemId>,
    ) -> Result<(), Error> {
        let is_refused = |id: &ItemId| self.fate(*id) == RowOutcome::Refused;
        self.refused_items = previewed.into_iter().filter(is_refused).collect();
        if !self.refused_items.is_empty()
            && imports_of(node, &self.item_tree().root()).await?.is_empty()
        {
            self.refused_items.clear();
        }
        Ok(())
    }

    /// Sends the loans that were set aside, and queues those that turn out not to be routine.
    pub(super) async fn send_routine(
        &mut self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        if self.routine.is_empty() {
            return Ok(());
        }

        let ids = self.routine.clone();
        let batches: Vec<_> = ids.chunks(MAX_BATCH).collect();
        let patient = &node.with_timeout(batch_timeout(node.timeout(), ids.len()));
        let mut meter = Meter::start(Stage::Applying, ids.len(), progress);
        let mut result = Ok(());
        for batches in batches.chunks(MAX_GROUP) {
            let this = &*self;
            let (answers, failure) =
                send_together(batches, |batch| this.send_if_routine(patient, batch)).await;
            for (batch, outcomes) in answers {
                meter.advance(batch.len());
                for (&id, outcome) in batch.iter().zip(outcomes).filter(|it| it.1.routine) {
                    self.is_sent[id as usize] = true;
                    self.sent.others += 1;
                    self.note(id, &outcome);
                }
            }
            if let Some(error) = failure {
                result = Err(self.input.send_error(node, error).await);
                break;
            }
        }
        self.routine.retain(|id| !self.is_sent[*id as usize]);
        result?;

        let others = std::mem::take(&mut self.routine);
        self.planned.others -= others.len() as u64;
        let queued = self.queue.len();
        self.preview(node, &others, now, &|_| ()).await?;
        self.order(queued, &StandingFlags::default());
        Ok(())
    }

    /// Sends reports of which the node stores only the routine ones.
    async fn send_if_routine(
        &self,
        node: &Client,
        batch: &[ItemId],
    ) -> Result<Vec<v1::LoanOutcome>, interlock_client::Error> {
        let request = v1::ReportLoansRequest {
            routine_only: true,
            list: self.list_part(),
            ..self.request(batch.iter().copied())
        };
        one_each(self.input.send(node, request).await?.outcomes, batch.len())
    }
}
