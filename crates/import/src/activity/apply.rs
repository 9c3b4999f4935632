//! Records and closes what a plan has selected.

use interlock_client::term::wire;
use interlock_client::{Client, Remarks};
use interlock_record::WithdrawCause;
use interlock_tables::{Cause, cause};
use interlock_wire::imports::ItemTree;
use interlock_wire::v1::{self, StatementEffect};
use tonic::Code;

use super::{Changes, Plan};
use crate::node::{MAX_BATCH, node_cause, one_each};
use crate::progress::Meter;
use crate::read::ItemId;
use crate::send::pipeline::{MAX_GROUP, batch_timeout, send_together};
use crate::send::session::{BatchRequest as _, item_tree};
use crate::{Error, OnProgress, RowOutcome, Stage};

impl Plan {
    /// Records the running rows, and then closes the ended ones.
    ///
    /// # Errors
    /// [`Error::Node`].
    pub async fn apply(&mut self, node: &Client, progress: OnProgress<'_>) -> Result<(), Error> {
        if !self.is_undo && !self.selected.is_empty() {
            let changes = self.changes.recorded + self.changes.closed;
            let plan = v1::ImportFile {
                changes,
                ..Default::default()
            };
            self.input
                .start(node, self.item_tree(), plan, self.measures.as_ref())
                .await?;
        }

        self.changes = Changes {
            too_old: self.changes.too_old,
            known: self.repeats,
            ..Changes::default()
        };
        let mut selected = std::mem::take(&mut self.selected);
        // Known rows are sent too: a node that was restored from a backup recovers their numbers.
        selected.retain(|id| match self.fate(*id) {
            RowOutcome::Applied => true,
            RowOutcome::Unchanged | RowOutcome::Skipped => self.end(*id).is_none(),
            RowOutcome::Refused => false,
        });

        selected.sort_by_key(|id| self.end(*id).map(WithdrawCause::number));
        let steps: Vec<_> = selected
            .chunk_by(|a, b| self.end(*a) == self.end(*b))
            .collect();

        let mut meter = Meter::start(Stage::Applying, selected.len(), progress);
        for ids in steps {
            let mut batches: Vec<_> = ids.chunks(MAX_BATCH).collect();
            if self.end(ids[0]).is_none() {
                batches = self.record_together(node, &batches, &mut meter).await?;
            }

            for batch in batches {
                self.send_in_parts(node, batch).await?;
                meter.advance(batch.len());
            }
        }

        self.input.close(node).await
    }

    pub(super) fn item_tree(&self) -> ItemTree {
        let accepted = self
            .selected
            .iter()
            .filter(|id| self.fate(**id) != RowOutcome::Refused);
        item_tree(accepted.map(|id| match self.end(*id) {
            None => self.record_request(&[*id]).into_batch(),
            Some(cause) => self.close_request(&[*id], cause).into_batch(),
        }))
    }

    fn record_request(&self, batch: &[ItemId]) -> v1::RecordActivityRequest {
        let activities = batch.iter().map(|id| self.draft(*id)).collect();
        v1::RecordActivityRequest {
            activities,
            partial: true,
            ..Default::default()
        }
    }

    fn close_request(&self, batch: &[ItemId], cause: WithdrawCause) -> v1::CloseActivityRequest {
        let activities = batch.iter().map(|id| self.case(*id)).collect();
        v1::CloseActivityRequest {
            activities,
            cause: wire(cause),
            ..Default::default()
        }
    }

    /// Records several batches at a time. Returns those that have to be sent one by one instead.
    async fn record_together<'a>(
        &mut self,
        node: &Client,
        batches: &[&'a [ItemId]],
        meter: &mut Meter<'_>,
    ) -> Result<Vec<&'a [ItemId]>, Error> {
        let patient = &node.with_timeout(batch_timeout(node.timeout(), batches.len() * MAX_BATCH));
        let mut unsent = Vec::new();

        for group in batches.chunks(MAX_GROUP) {
            let this = &*self;
            let answers = send_together(group, |batch| async move {
                this.input.send(patient, this.record_request(batch)).await
            });
            let (answers, failure) = answers.await;
            unsent.extend(
                group
                    .iter()
                    .copied()
                    .filter(|batch| answers.iter().all(|it| it.0 != *batch)),
            );

            for (batch, answer) in answers {
                self.note_recorded(batch, answer)?;
                meter.advance(batch.len());
            }
            if let Some(error) = failure
                && error.code() != Some(Code::InvalidArgument)
            {
                return Err(error.into());
            }
        }
        Ok(unsent)
    }

    /// Sends a batch. One that is refused for an invalid row is halved until that row is alone.
    async fn send_in_parts(&mut self, node: &Client, batch: &[ItemId]) -> Result<(), Error> {
        let mut pending = vec![batch];
        while let Some(part) = pending.pop() {
            match self.send(node, part).await {
                Err(Error::Node(interlock_client::Error::Refused { refusal, .. }))
                    if refusal.code == Code::InvalidArgument =>
                {
                    if let [id] = part {
                        let remarks =
                            Remarks::single(&refusal.message, refusal.diagnostic.as_ref());
                        self.refuse(*id, &remarks);
                    } else {
                        let (first, second) = part.split_at(part.len() / 2);
                        pending.extend([second, first]);
                    }
                }
                result => result?,
            }
        }
        Ok(())
    }

    /// Records running items, or closes items that have ended for the same cause.
    async fn send(&mut self, node: &Client, batch: &[ItemId]) -> Result<(), Error> {
        let Some(cause) = self.end(batch[0]) else {
            let answer = self.input.send(node, self.record_request(batch)).await?;
            return self.note_recorded(batch, answer);
        };

        let answer = self
            .input
            .send(node, self.close_request(batch, cause))
            .await?;
        self.changes.closed += u64::from(answer.closed);
        for id in answer
            .unknown
            .iter()
            .filter_map(|index| batch.get(*index as usize))
        {
            self.set(*id, RowOutcome::Skipped, &cause!(NotClosed));
        }
        Ok(())
    }

    fn note_recorded(
        &mut self,
        batch: &[ItemId],
        answer: v1::PublishResponse,
    ) -> Result<(), Error> {
        if answer.simulated {
            for id in batch {
                self.set(*id, RowOutcome::Skipped, &cause!(Simulated));
            }
            return Ok(());
        }

        for (&id, outcome) in batch.iter().zip(one_each(answer.outcomes, batch.len())?) {
            match outcome.effect() {
                StatementEffect::Refused => {
                    self.refuse(id, &Remarks::from(&outcome));
                }
                StatementEffect::NoEffect => {
                    self.changes.known += 1;
                    if self.fate(id) == RowOutcome::Applied {
                        self.set(id, RowOutcome::Unchanged, &Cause::NONE);
                    }
                }
                StatementEffect::Inert => {
                    self.changes.recorded += 1;
                    let cause = node_cause(&Remarks::from(&outcome));
                    self.set(id, RowOutcome::Applied, &cause);
                }
                _ => {
                    self.changes.recorded += 1;
                    self.input.rows.confirm(self.items.get(id).row);
                }
            }
        }
        Ok(())
    }
}
