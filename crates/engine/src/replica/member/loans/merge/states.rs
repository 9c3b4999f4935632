//! Maintains the list of a loan's dated states.

use interlock_record::{Span, Time};
use interlock_types::loans::LoanStatus;

use super::{MergedLoan, contradicts, time};
use crate::ledger::rows::{DatedState, DocumentRow, LoanRow};
use crate::local::IdentifierTags;
use crate::replica::step::interface::LoanReport;

impl MergedLoan {
    /// Adds a report's state to the history. A stored state with the same `as_of` is replaced only
    /// by a correction, or by a report that has become the latest.
    pub(super) fn keep_state(&mut self, report: &LoanReport) {
        let state = &report.state;
        let row = &mut self.row;
        let place = row
            .history
            .binary_search_by_key(&state.as_of, |it| it.state.as_of);

        let is_correction = match place {
            Ok(place) => {
                let known = &mut row.history[place];
                let is_correction = contradicts(&known.state, state)
                    || (report.correction && known.state != *state);
                if is_correction {
                    known.flagged.clear();
                    known.is_corrected = true;
                    known.covered_by = None;
                }
                if is_correction || row.latest == *state {
                    known.state = state.clone();
                }
                is_correction
            }
            Err(place) => {
                let arrived_at = Some(self.now.micros()).filter(|now| *now < state.as_of);
                // A sale says nothing about arrears, so it cannot correct a flag from another call.
                let is_corrected = report.correction && state.status() != LoanStatus::Sold;
                let new = DatedState {
                    state: state.clone(),
                    arrived_at,
                    is_corrected,
                    ..DatedState::default()
                };
                row.history.insert(place, new);
                is_corrected
            }
        };
        self.changes
            .corrected
            .extend(is_correction.then_some(state.as_of));
    }

    /// Unpacks the runs of similar states whose first state matches. It does so in the stored row
    /// too, so that the two rows can still be compared.
    pub(crate) fn unpack(&mut self, filter: impl Fn(&DatedState) -> bool) {
        self.stored.unpack(&filter);
        self.row.unpack(&filter);
    }

    /// Whether a past state would be dropped at once.
    pub(crate) fn is_too_old(&self, as_of: i64, retention: Span) -> bool {
        let later = self.row.history.iter().filter(|it| it.state.as_of > as_of);
        time(as_of).plus(retention) <= self.now
            || later.map(DatedState::count).sum::<usize>() >= LoanRow::MAX_STATES
    }
}

impl LoanRow {
    /// Drops the states that are past the retention or the limit.
    pub(in crate::replica::member::loans) fn trim(&mut self, retention: Span, now: Time) {
        self.drop_expired_states(retention, now);
        let mut excess = self.state_count().saturating_sub(Self::MAX_STATES);
        let latest = self.latest.as_of;
        self.drop_states(|as_of| {
            let is_dropped = excess > 0 && as_of != latest;
            excess = excess.saturating_sub(1);
            is_dropped
        });
        self.past_corrections
            .drain(..self.past_corrections.len().saturating_sub(Self::MAX_STATES));
    }
}

/// Completes a stored row with the fields that it implies.
pub(in crate::replica::member::loans) fn upgrade(row: &mut LoanRow) {
    // Unconfirmed new facts have lifted a block if the cleared period ends just before them. A row
    // without a list of states has no such period, and all of its new facts count.
    if let Some(at) = row.new_facts_at
        && (row.cleared_until == Some(at - 1) || row.history.is_empty())
    {
        row.unblocked_at = Some(at);
    }
    add_history(row);
}

/// Gives a row without a list of states the history and the documents that it implies.
fn add_history(row: &mut LoanRow) {
    if !row.history.is_empty() || !row.has_latest() {
        return;
    }

    let borrower = row.borrower();
    let prefix = borrower.first().map(|it| LoanRow::tag_prefix(it.current));
    // The previous state counts as flagged. If it has no flag, its report arrived late or the flag
    // was erased, and the row cannot tell which.
    let previous = row.previous.iter().filter(|it| it.as_of < row.latest.as_of);
    row.history.extend(previous.map(|state| DatedState {
        state: state.clone(),
        flagged: Vec::from_iter(prefix),
        ..DatedState::default()
    }));
    let is_flagged = row.flagged_as_of == Some(row.latest.as_of);
    row.history.push(DatedState {
        state: row.latest.clone(),
        arrived_at: Some(row.reported_at).filter(|at| *at < row.latest.as_of),
        flagged: if is_flagged {
            Vec::from_iter(prefix)
        } else {
            Vec::new()
        },
        is_corrected: !row.corrections.is_empty(),
        ..DatedState::default()
    });

    let number = |it: &IdentifierTags| it.id_type.map(|it| u32::from(it.number()));
    let leading = row
        .leading_types
        .iter()
        .filter_map(|id_type| borrower.iter().find(|it| number(it) == Some(*id_type)));
    let documents = borrower.first().into_iter().chain(leading);
    let mut tags: Vec<_> = documents
        .filter(|it| it.is_document())
        .map(|it| LoanRow::tag_prefix(it.current))
        .collect();
    tags.dedup();
    row.documents = tags
        .into_iter()
        .map(|tag| DocumentRow {
            tag,
            as_of: row.latest.as_of,
        })
        .collect();
}
