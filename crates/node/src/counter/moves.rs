//! Returns a recorded loan to its own document when the reports that moved it no longer share it.

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{LoanIdentifierRow, LoanRow, QueuedLoan};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{CountedLoan, EvidenceReader};
use interlock_record::{ActivityKind, Time};
use interlock_wire::counter::{Copies, EntryCopy, Loan};

use super::updates::OutboxReader;

impl OutboxReader<'_> {
    /// Sets [`Loan::recorded`]. It names only an identifier under which the counter has had the loan.
    pub(super) fn move_back(
        &self,
        row: &LoanRow,
        item: &QueuedLoan,
        state: &mut Loan,
    ) -> Result<(), LedgerError> {
        let EvidenceReader {
            ledger,
            member,
            now,
            ..
        } = self.evidence;
        let is_undone = row.identifiers.is_empty() && !item.undone.is_empty();
        let has_lost_tags = is_undone || !state.former_ids.is_empty();
        let Some(draft) = state
            .draft
            .as_mut()
            .filter(|it| has_lost_tags && it.subject.is_empty())
        else {
            return Ok(());
        };
        let ids = draft.ids.iter().chain(&state.former_ids).cloned().collect();
        let Copies {
            entries,
            tombstones,
        } = self.buffer.held(ledger, &ids)?;
        let moved = entries.iter().filter_map(EntryCopy::read).find(|it| {
            let is_misplaced =
                state.former_ids.contains(&it.id) || (is_undone && ids.contains(&it.id));
            is_misplaced && !it.senders.is_empty() && it.is_true(now.micros())
        });
        let Some(moved) = moved else { return Ok(()) };
        let ids_of = |it: &IdentifierTags| {
            self.key.ids(
                member,
                ActivityKind::Granted,
                row.number(),
                it.all.iter().copied(),
            )
        };
        // When the entry moved away from an identifier.
        let left_at = |identifier: &IdentifierTags| {
            let ids = ids_of(identifier);
            let left = tombstones
                .iter()
                .filter(|it| ids.contains(&it.id) && !it.bars_loan);
            left.map(|it| it.at)
                .filter(|at| *at > moved.recorded_at)
                .min()
        };
        // Reports move an entry only to a preferred identifier, so one that has moved back stays.
        let identifiers = if is_undone {
            &item.undone
        } else {
            &row.identifiers
        };
        let identifiers = identifiers
            .iter()
            .rev()
            .filter_map(LoanIdentifierRow::identifier);
        let identifiers = identifiers.take_while(|it| !ids_of(it).contains(&moved.id));
        let home = identifiers
            .filter_map(|it| Some((left_at(&it)?, it)))
            .min_by_key(|(at, _)| *at);
        let borrower = home.into_iter().map(|(_, it)| it).collect();
        // The entry keeps its own date.
        let loan = CountedLoan {
            borrower,
            granted_at: Some(Time::MIN),
            ..row.counted()
        };
        state.recorded = self.key.loan_draft(member, row, &loan).map(Box::new);
        if state.recorded.is_some() {
            state
                .former_ids
                .extend(draft.ids.extract_if(.., |id| *id == moved.id));
        }
        Ok(())
    }
}
