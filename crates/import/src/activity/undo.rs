//! Plans the withdrawal of what an import recorded.
//!
//! The node knows a file's imports by its digest. Those made with 0.2.0 left no trace, but they sent
//! their new rows in file order, and every call but the last filled one record. So the latest of them
//! is the latest record, and the full records that lead up to it. The same rule finds the import of a
//! file that was edited since, except that a registered import may send its full records in any order.

use std::collections::BTreeMap;

use interlock_client::Client;
use interlock_client::view::DiagnosticView;
use interlock_record::{Span, Time, WithdrawCause};
use interlock_tables::{Cause, cause};
use interlock_wire::time;
use interlock_wire::v1::{self, ActivityState};

use super::apply::NEW_PER_CALL;
use super::preview::STAYS_ENDED;
use super::{Book, Plan};
use crate::items::ItemId;
use crate::node::{MAX_BATCH, if_supported};
use crate::progress::Meter;
use crate::{Error, OnProgress, RowOutcome, Stage};

/// The longest pause between two calls of one import.
const MAX_PAUSE: Span = Span::from_secs(60);

/// The items of the file that one record has.
#[derive(Debug, Clone, Copy)]
struct Recorded {
    count: usize,
    first: ItemId,
    last: ItemId,
}

impl Book {
    /// Plans to withdraw, as mistakes, the file's rows that were recorded at or after `since`. By
    /// default these are the rows that the latest import added.
    ///
    /// # Errors
    /// [`Error::File`] for a suspicious unread column, or [`Error::Node`].
    pub async fn plan_undo(
        mut self,
        node: &Client,
        since: Option<Time>,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        for id in self.items.ids() {
            self.items.data_mut(id).end = Some(WithdrawCause::Error);
        }
        let mut plan = Plan::new(self, node).await?;
        plan.select();

        if since.is_none() {
            let mut known = plan.input.earlier_imports(node).await?;
            known.sort_by_key(|it| !it.can_undo);
            let latest = known
                .iter()
                .find(|it| it.applied > it.irreversible)
                .or(known.first());
            plan.undoes = latest.map(|it| it.id);
        }

        plan.is_undo = true;
        if plan.skip_earlier_imports(node, since, progress).await? {
            let mut selected = std::mem::take(&mut plan.selected);
            selected.retain(|id| plan.fate(*id) == RowOutcome::Applied);
            plan.selected = selected;
        } else {
            let warning = cause!(
                Other,
                "the node cannot tell which import recorded a row, so all of the file's rows are withdrawn"
            );
            plan.input.warnings.push(warning);
        }

        plan.preview(node, progress).await?;
        Ok(plan)
    }
}

impl Plan {
    /// Leaves only the rows to withdraw as applied. Returns false for a node that is too old to tell.
    async fn skip_earlier_imports(
        &mut self,
        node: &Client,
        mut since: Option<Time>,
        progress: OnProgress<'_>,
    ) -> Result<bool, Error> {
        let mut meter = Meter::start(Stage::Planning, self.selected.len(), progress);
        let mut records = BTreeMap::<Time, Recorded>::new();
        let mut open = Vec::new();
        let mut kept = Vec::new();

        for batch in self.selected.clone().chunks(MAX_BATCH) {
            let Some(answer) = if_supported(self.ask(node, batch).await)? else {
                return Ok(false);
            };
            if answer.measures_hidden {
                self.measures = None;
            }

            for (&id, preview) in batch.iter().zip(answer.previews) {
                let at = preview.recorded_at.and_then(|at| time(&at).ok());
                if let Some(at) = at {
                    let record = records.entry(at).or_insert(Recorded {
                        count: 0,
                        first: id,
                        last: id,
                    });
                    record.count += 1;
                    record.last = id;
                }

                match preview.state() {
                    state if preview.kept && (state == ActivityState::Open || preview.history) => {
                        kept.push((id, at));
                    }
                    ActivityState::Open => open.push((id, at)),
                    _ if preview.history => open.push((id, at)),
                    ActivityState::Ended => self.set(id, RowOutcome::Skipped, &STAYS_ENDED),
                    ActivityState::Withdrawn => self.set(id, RowOutcome::Unchanged, &Cause::NONE),
                    ActivityState::Unknown => {
                        self.set(
                            id,
                            RowOutcome::Skipped,
                            &cause!(Other, "it is not recorded"),
                        );
                    }
                    ActivityState::Unspecified => {
                        let diagnostic = DiagnosticView::from_wire(preview.why_diagnostic);
                        self.refuse(id, &preview.why, diagnostic.as_ref());
                    }
                }
            }
            meter.advance(batch.len());
        }

        if since.is_none() && self.undoes.is_none() {
            let imports = self
                .input
                .list_imports(node, v1::ListImportsRequest::default())
                .await?;
            let starts: Vec<_> = imports
                .into_iter()
                .filter_map(|it| time(&it.started?.at?).ok())
                .collect();
            since = start_of_latest_import(&records, &starts);
        }

        open.retain(|(_, at)| *at < since);
        kept.append(&mut open);
        if let Some(earliest) = kept.iter().filter_map(|(_, at)| *at).min() {
            let cause = cause!(
                Other,
                "another import or call recorded it. To withdraw it too, add --since {earliest}"
            );
            for (id, _) in kept {
                self.set(id, RowOutcome::Skipped, &cause);
            }
        }
        Ok(true)
    }
}

/// `starts` has the start times of the registered imports.
fn start_of_latest_import(records: &BTreeMap<Time, Recorded>, starts: &[Time]) -> Option<Time> {
    let import_of = |record: Time| starts.iter().filter(|it| **it <= record).max();
    let mut records = records.iter().rev();
    let mut start = records.next()?;
    for (at, record) in records {
        let is_same_import = import_of(*at).is_some_and(|it| Some(it) == import_of(*start.0));
        if record.count < NEW_PER_CALL
            || (record.last > start.1.first && !is_same_import)
            || start.0.since(*at) > MAX_PAUSE
        {
            break;
        }
        start = (at, record);
    }
    Some(*start.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_registered_import_may_have_its_records_out_of_order() {
        let at = |micros| Time::from_micros(micros).expect("a time");
        let full = |first| Recorded {
            count: NEW_PER_CALL,
            first,
            last: first + 250,
        };
        let records = [(at(10), full(251)), (at(20), full(0)), (at(30), full(502))].into();
        for (starts, expected) in [(vec![], 20), (vec![at(5)], 10), (vec![at(15), at(5)], 20)] {
            assert_eq!(
                start_of_latest_import(&records, &starts),
                Some(at(expected))
            );
        }
    }
}
