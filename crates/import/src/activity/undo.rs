//! Plans the withdrawal of what an import recorded.

use interlock_client::{Client, Remarks};
use interlock_record::{Time, WithdrawCause};
use interlock_tables::{Cause, cause};
use interlock_wire::time;
use interlock_wire::v1::ActivityState;

use super::{Book, Plan};
use crate::node::MAX_BATCH;
use crate::progress::Meter;
use crate::{Error, OnProgress, RowOutcome, Stage};

impl Book {
    /// Plans to withdraw, as mistakes, the file's rows that were recorded at or after `since`. Without
    /// `since`, it plans the undo of the file's latest import, which the node knows by the file's digest.
    ///
    /// # Errors
    /// [`Error::UnknownImport`] or [`Error::Node`].
    pub async fn plan_undo(
        mut self,
        node: &Client,
        since: Option<Time>,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        for id in self.items.ids() {
            self.items.data_mut(id).end = Some(WithdrawCause::Error);
        }
        let mut plan = Plan::new(self);
        plan.select();

        if since.is_none() {
            let mut known = plan.input.earlier_imports(node).await?;
            known.sort_by_key(|it| !it.can_undo);
            let latest = known
                .iter()
                .find(|it| it.applied > it.irreversible)
                .or(known.first());
            plan.undoes = Some(latest.ok_or(Error::UnknownImport)?.id);
        }

        plan.is_undo = true;
        plan.skip_earlier_imports(node, since, progress).await?;
        let mut selected = std::mem::take(&mut plan.selected);
        selected.retain(|id| plan.fate(*id) == RowOutcome::Applied);
        plan.selected = selected;

        plan.preview(node, progress).await?;
        Ok(plan)
    }
}

impl Plan {
    /// Leaves only the rows to withdraw as applied.
    async fn skip_earlier_imports(
        &mut self,
        node: &Client,
        since: Option<Time>,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let mut meter = Meter::start(Stage::Planning, self.selected.len(), progress);
        let mut open = Vec::new();
        let mut kept = Vec::new();

        for batch in self.selected.clone().chunks(MAX_BATCH) {
            let answer = self.ask(node, batch).await?;
            if answer.measures_hidden {
                self.measures = None;
            }

            for (&id, preview) in batch.iter().zip(answer.previews) {
                let at = preview.recorded_at.and_then(|at| time(&at).ok());
                match preview.state() {
                    state if preview.kept && (state == ActivityState::Open || preview.history) => {
                        kept.push((id, at));
                    }
                    ActivityState::Open => open.push((id, at)),
                    _ if preview.history => open.push((id, at)),
                    ActivityState::Ended => self.set(id, RowOutcome::Skipped, &cause!(StaysEnded)),
                    ActivityState::Withdrawn => self.set(id, RowOutcome::Unchanged, &Cause::NONE),
                    ActivityState::Unknown => {
                        self.set(id, RowOutcome::Skipped, &cause!(NotRecorded));
                    }
                    ActivityState::Unspecified => {
                        let diagnostic = preview.why_diagnostic.as_ref();
                        self.refuse(id, &Remarks::single(&preview.why, diagnostic));
                    }
                }
            }
            meter.advance(batch.len());
        }

        open.retain(|(_, at)| *at < since);
        kept.append(&mut open);
        if let Some(earliest) = kept.iter().filter_map(|(_, at)| *at).min() {
            let cause = cause!(RecordedElsewhere, since = earliest);
            for (id, _) in kept {
                self.set(id, RowOutcome::Skipped, &cause);
            }
        }
        Ok(())
    }
}
