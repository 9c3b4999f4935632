//! Notes which import added each of a loan's states, and removes them when it is undone.

use interlock_record::StatementId;
use interlock_types::loans::LoanStatus;

use super::{MergedLoan, UndoneImport, is_listed, no_state};
use crate::ledger::rows::{DatedState, GrantRow, ImportMark, ImportRow, LoanRow};

impl MergedLoan {
    /// Whether a report repeats an imported state.
    pub(crate) fn confirms_import(&self) -> bool {
        self.changes
            .reported
            .iter()
            .filter_map(|it| self.row.state_at(*it))
            .any(|it| it.imported.is_some())
    }

    /// Notes that an import has repeated the reported states without changing the loan.
    pub(crate) fn mark_repeated(&mut self, import: u64) {
        for dated in self
            .row
            .history
            .iter_mut()
            .filter(|it| self.changes.reported.contains(&it.state.as_of))
        {
            if dated.imports().all(|it| it != import)
                && let Some(mark) = &mut dated.imported
            {
                mark.repeated_by.push(import);
            }
        }
    }

    /// Notes whether the reported states, and their documents, came from an import or a back-fill.
    /// A reported state loses its import mark unless `import` is among those that the mark names.
    pub(crate) fn mark_states(&mut self, import: Option<u64>) {
        let row = &mut self.row;
        let stored = &self.stored;
        for dated in row
            .history
            .iter_mut()
            .filter(|it| self.changes.reported.contains(&it.state.as_of))
        {
            let is_new = stored.state_at(dated.state.as_of).is_none();
            dated.is_backfilled = self.is_backfill && (is_new || dated.is_backfilled);
            if is_new && dated.state.status() != LoanStatus::ReportedInError {
                dated.imported = import.map(|id| ImportMark {
                    id,
                    ..ImportMark::default()
                });
            }
            if dated.imports().all(|it| Some(it) != import) {
                dated.imported = None;
            }
        }

        // An undo may remove a document only if nothing but imports has named it.
        for &(tag, as_of) in &self.changes.named {
            let is_imported = row.state_at(as_of).is_some_and(|it| it.imported.is_some())
                && (stored.documents.iter().all(|it| it.tag != tag)
                    || imported_documents(&stored.history).contains(&tag));
            for DatedState {
                state, imported, ..
            } in &mut row.history
            {
                let Some(ImportMark { documents, .. }) = imported else {
                    continue;
                };
                if !is_imported {
                    documents.retain(|it| *it != tag);
                } else if state.as_of == as_of && !documents.contains(&tag) {
                    documents.push(tag);
                }
            }
        }

        if row.history.is_empty() && !self.undone.states.is_empty() {
            self.borrower.clear();
            row.documents.clear();
            row.leading_types.clear();
        }
    }

    /// Notes a cure or withdrawal that was derived from the reported states.
    pub(crate) fn mark_end(&mut self, id: StatementId) {
        let reported = self
            .row
            .history
            .iter_mut()
            .filter(|it| self.changes.reported.contains(&it.state.as_of));
        for mark in reported.filter_map(|it| it.imported.as_mut()) {
            mark.ends.push(LoanRow::id_prefix(id));
        }
    }

    /// Whether an undone state had led to this cure or withdrawal.
    pub(crate) fn is_undone_end(&self, id: StatementId) -> bool {
        let mut marks = self
            .undone
            .states
            .iter()
            .filter_map(|it| it.imported.as_ref());
        marks.any(|mark| mark.ends.contains(&LoanRow::id_prefix(id)))
    }

    /// Whether an undo has brought back an earlier state as the one that decides the flag.
    pub(crate) fn is_restored(&self) -> bool {
        !self.undone.states.is_empty()
            && (self.row.latest != self.stored.latest
                || self.row.payment() != self.stored.payment())
    }

    /// Removes an import's states, and what the row had taken from them.
    pub(crate) fn undo(&mut self, import: &ImportRow, states: &[i64]) -> UndoneImport {
        let mut undone: Vec<_> = self
            .row
            .history
            .extract_if(.., |it| states.contains(&it.state.as_of))
            .collect();
        // If no state is left, `mark_states` empties the row instead. Removing its documents here
        // would also retract the flags from other calls.
        if !self.row.history.is_empty() {
            let added = imported_documents(&undone);
            let kept = imported_documents(&self.row.history);
            self.remove_documents(|it, _| is_listed(&added, it) && !is_listed(&kept, it));
        }

        for DatedState {
            state, imported, ..
        } in undone.iter_mut().rev()
        {
            let as_of = state.as_of;
            let Some(mark) = imported else {
                continue;
            };
            let mut later = self
                .row
                .history
                .iter_mut()
                .filter(|it| it.state.as_of > as_of);
            // A later repayment signed no cure, because this state's cure existed. The cure now
            // belongs to that repayment, and must stay.
            if let Some(paid) = later.find(|it| it.state.is_caught_up()) {
                let ends = std::mem::take(&mut mark.ends);
                paid.imported
                    .iter_mut()
                    .for_each(|mark| mark.ends.extend(&ends));
            }
            self.forget(as_of);
        }

        UndoneImport {
            states: undone,
            started_at: import.started_at,
        }
    }

    /// Recomputes from the remaining states the fields that came from the removed one with this
    /// `as_of`.
    fn forget(&mut self, as_of: i64) {
        let row = &mut self.row;
        let states = || row.history.iter().map(|it| &it.state);
        let current = || {
            row.history
                .iter()
                .skip_while(|it| it.is_backfilled)
                .map(|it| &it.state)
        };

        let was_latest = row.latest.as_of == as_of;
        if was_latest {
            row.latest = current().last().cloned().unwrap_or_else(no_state);
            row.corrections.clear();
        }
        if was_latest || row.previous.as_ref().is_some_and(|it| it.as_of == as_of) {
            let earlier = current().filter(|it| it.as_of < row.latest.as_of);
            row.previous = earlier
                .filter(|it| it.status() != LoanStatus::Sold)
                .last()
                .cloned();
        }

        if row.grant.is_some_and(|it| it.as_of == as_of) {
            row.grant = states().rev().find_map(|it| {
                Some(GrantRow {
                    as_of: it.as_of,
                    granted_at: it.granted_at?,
                })
            });
        }

        row.grant_dates.retain(|it| it.as_of != as_of);
        row.applications.retain(|it| it.as_of != as_of);
        row.flagged_as_of.take_if(|it| *it == as_of);
        row.new_facts_at.take_if(|it| *it == as_of);
        row.unblocked_at.take_if(|it| *it == as_of);
        if let Some(earlier) = states().rfind(|it| it.as_of < as_of) {
            for document in row.documents.iter_mut().filter(|it| it.as_of == as_of) {
                document.as_of = earlier.as_of;
            }
        }
    }
}

/// The tag prefixes of the documents that these states name, and that only imports have named.
fn imported_documents(states: &[DatedState]) -> Vec<u32> {
    states
        .iter()
        .flat_map(|it| &it.imported)
        .flat_map(|it| &it.documents)
        .copied()
        .collect()
}
