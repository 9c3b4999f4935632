//! Compares a book with what the node has recorded.

use interlock_client::term::wire;
use interlock_client::{Client, Remarks};
use interlock_i18n::msg;
use interlock_record::{WithdrawCause, hex};
use interlock_tables::{Cause, cause};
use interlock_wire::v1::{self, ActivityState, subject::By};

use super::Plan;
use crate::node::{MAX_BATCH, node_cause, one_each, refused_cell};
use crate::progress::Meter;
use crate::read::ItemId;
use crate::send::pipeline::{MAX_GROUP, batch_timeout, send_together};
use crate::{Error, Measures, OnProgress, RowOutcome, Stage};

impl Plan {
    /// Gives each selected row its fate, and counts the changes.
    pub(super) async fn preview(
        &mut self,
        node: &Client,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let mut meter = Meter::start(Stage::Planning, self.selected.len(), progress);
        self.changes.known = self.repeats;

        let mut batches = self
            .items
            .batches_by_borrower(self.selected.iter().copied());
        for batch in &mut batches {
            batch.sort_by_key(|id| self.end(*id).is_some());
        }
        let batches: Vec<_> = batches.iter().map(Vec::as_slice).collect();

        let patient = &node.with_timeout(batch_timeout(node.timeout(), self.selected.len()));
        for group in batches.chunks(MAX_GROUP) {
            let (answers, failure) = send_together(group, |batch| self.ask(patient, batch)).await;
            if let Some(error) = failure {
                return Err(error.into());
            }

            for (batch, answer) in answers {
                self.add_preview(batch, &answer);
                meter.advance(batch.len());
            }
        }
        Ok(())
    }

    /// Counts again if rows that the preview took for new have been refused since.
    pub(super) async fn preview_without_refused(
        &mut self,
        node: &Client,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let before = self.selected.len();
        self.selected.retain(|id| {
            let item = self.items.get(*id);
            !item.data.is_unknown || self.input.rows.fate(item.row) != RowOutcome::Refused
        });
        if self.selected.len() == before {
            return Ok(());
        }

        self.changes.recorded = 0;
        self.changes.closed = 0;
        self.measures = Some(Measures::default());
        self.input.effect_warnings.clear();
        self.preview(node, progress).await
    }

    /// Previews a batch whose running items come first.
    pub(super) async fn ask(
        &self,
        node: &Client,
        batch: &[ItemId],
    ) -> Result<v1::PreviewActivityResponse, interlock_client::Error> {
        let (running, ended) = batch.split_at(batch.partition_point(|id| self.end(*id).is_none()));
        let request = v1::PreviewActivityRequest {
            record: running.iter().map(|id| self.draft(*id)).collect(),
            close: ended.iter().map(|id| self.case(*id)).collect(),
            causes: ended
                .iter()
                .filter_map(|id| self.end(*id))
                .map(wire)
                .collect(),
            undo_import: self.undoes.unwrap_or_default(),
        };
        let mut answer = node.call(&request).await?;
        answer.previews = one_each(answer.previews, batch.len())?;
        Ok(answer)
    }

    fn add_preview(&mut self, batch: &[ItemId], answer: &v1::PreviewActivityResponse) {
        if answer.measures_hidden {
            self.measures = None;
        }
        self.input
            .note_effect(answer.effect.as_ref(), self.measures.as_mut());
        for (id, preview) in batch.iter().zip(&answer.previews) {
            self.note(*id, preview);
        }
    }

    fn note(&mut self, id: ItemId, preview: &v1::ActivityPreview) {
        let state = preview.state();
        let remarks = Remarks::single(&preview.why, preview.why_diagnostic.as_ref());
        self.items.data_mut(id).is_unknown = state == ActivityState::Unknown;
        match (self.end(id), state) {
            (_, ActivityState::Unspecified) => {
                self.refuse(id, &remarks);
            }
            (None, ActivityState::Unknown | ActivityState::Withdrawn) => self.changes.recorded += 1,
            (None, ActivityState::Open) => {
                self.changes.known += 1;
                self.set(id, RowOutcome::Unchanged, &Cause::NONE);
            }
            (None, ActivityState::Ended) => {
                self.changes.known += 1;
                let why = if remarks.is_empty() {
                    cause!(StaysEnded)
                } else {
                    node_cause(&remarks)
                };
                self.set(id, RowOutcome::Skipped, &why);
            }
            (Some(_), ActivityState::Open) => self.changes.closed += 1,
            (Some(WithdrawCause::Error), _) if preview.history => self.changes.closed += 1,
            (Some(_), ActivityState::Unknown) => {
                self.set(id, RowOutcome::Skipped, &cause!(UnmatchedEnd));
            }
            (Some(_), ActivityState::Ended | ActivityState::Withdrawn) => {
                self.set(id, RowOutcome::Unchanged, &Cause::NONE);
            }
        }
    }

    pub(super) fn refuse(&mut self, id: ItemId, remarks: &Remarks<'_>) {
        let cause = refused_cell(remarks, |column| match column {
            "case_ref" => Some(self.items.key(id).to_owned()),
            "observed_at" => Some(self.items.get(id).data.observed_at.to_string()),
            _ => None,
        });
        self.set(id, RowOutcome::Refused, &cause);
    }

    /// Refuses the rows whose number is new for their borrower, but open under another tag.
    pub(super) async fn find_other_borrowers(&mut self, node: &Client) -> Result<(), Error> {
        if !self
            .selected
            .iter()
            .any(|id| self.items.get(*id).data.is_unknown)
        {
            return Ok(());
        }

        let mut pages = node.pages(v1::ListActivityRequest::default());
        while let Some(page) = pages.next().await? {
            let mut matches = Vec::new();
            for case in page.activities {
                let same = self.items.find(&case.case_ref).iter().filter(|id| {
                    let data = self.items.get(**id).data;
                    data.is_unknown && wire(data.kind) == case.kind
                });
                // One warning is enough where many borrowers share a number.
                matches.extend(same.copied().next().map(|id| (id, case)));
            }

            for batch in matches.chunks(MAX_BATCH) {
                let close = batch.iter().map(|(_, case)| case.clone()).collect();
                let answer = node
                    .call(&v1::PreviewActivityRequest {
                        close,
                        ..Default::default()
                    })
                    .await?;

                for ((id, case), preview) in batch.iter().zip(answer.previews) {
                    if preview.state() == ActivityState::Open
                        && let Some(v1::Subject {
                            by: Some(By::Tag(tag)),
                        }) = &case.subject
                    {
                        let tag = hex(tag);
                        let number = format!("{:?}", case.case_ref);
                        let cause = cause!(CountsElsewhere).advise(msg!(
                            advice_close_activity,
                            tag,
                            number
                        ));
                        self.set(*id, RowOutcome::Refused, &cause);
                    }
                }
            }
        }
        Ok(())
    }
}
