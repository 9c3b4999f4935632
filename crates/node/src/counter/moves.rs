//! Returns a recorded loan to its own document when the reports that moved it no longer share it.
//!
//! A call or an import can record a loan under one document, and a report can then move its entry to
//! a preferred one. A correction or an undo may take that identifier away again. If no report shares
//! the loan any more, its state names no borrower, so the node has to say where the entry belongs.

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{LoanIdentifierRow, LoanRow, QueuedLoan};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::CountedLoan;
use interlock_record::Time;
use interlock_wire::counter::{Copies, Draft, Entry, Loan, Tombstone};

use super::updates::OutboxReader;

impl OutboxReader<'_> {
    /// Sets [`Loan::recorded`] if the entry must move back. That names only an identifier under which
    /// the counter has had the loan.
    pub(super) fn move_back(
        &self,
        row: &LoanRow,
        item: &QueuedLoan,
        state: &mut Loan,
    ) -> Result<()> {
        let is_undone = row.identifiers.is_empty() && !item.undone.is_empty();
        let has_lost_tags = is_undone || !state.former_ids.is_empty();
        let Some(draft) = &mut state.draft else {
            return Ok(());
        };
        if !has_lost_tags || !draft.subject.is_empty() {
            return Ok(());
        }

        let ids = draft.ids.iter().chain(&state.former_ids).cloned().collect();
        let held = self.buffer.held(self.evidence.ledger, &ids)?;
        let is_misplaced = |entry: &Entry| {
            state.former_ids.contains(&entry.id) || (is_undone && ids.contains(&entry.id))
        };
        let Some(moved) = self.find_recorded_entry(&held, is_misplaced) else {
            return Ok(());
        };

        let identifiers = if is_undone {
            &item.undone
        } else {
            &row.identifiers
        };
        let home = self.earlier_identifier(row, identifiers, &moved, &held.tombstones);

        state.recorded = self.draft_under(row, home).map(Box::new);
        if state.recorded.is_some() {
            // The counter moves an entry back only from one of the former ids.
            let moved_id = draft.ids.extract_if(.., |id| *id == moved.id);
            state.former_ids.extend(moved_id);
        }
        Ok(())
    }

    /// The first matching entry in the copies that a call or an import has recorded, and that counts.
    fn find_recorded_entry(
        &self,
        held: &Copies,
        matches: impl Fn(&Entry) -> bool,
    ) -> Option<Entry> {
        let now = self.evidence.now.micros();
        held.read_entries()
            .find(|it| matches(it) && !it.senders.is_empty() && it.is_true(now))
    }

    /// The identifier that the entry left first after it was recorded, according to the tombstones.
    fn earlier_identifier(
        &self,
        row: &LoanRow,
        identifiers: &[LoanIdentifierRow],
        moved: &Entry,
        tombstones: &[Tombstone],
    ) -> Option<IdentifierTags> {
        let ids_of = |identifier: &IdentifierTags| {
            self.key
                .loan_ids(self.evidence.member, row.number(), &identifier.all)
        };
        let left_at = |identifier: &IdentifierTags| {
            let ids = ids_of(identifier);
            tombstones
                .iter()
                .filter(|it| ids.contains(&it.id) && !it.bars_loan)
                .map(|it| it.at)
                .filter(|at| *at > moved.recorded_at)
                .min()
        };

        // Reports move an entry only to a more preferred identifier, so only the less preferred ones
        // are candidates. An entry that has already moved back therefore stays where it is.
        identifiers
            .iter()
            .rev()
            .filter_map(LoanIdentifierRow::identifier)
            .take_while(|it| !ids_of(it).contains(&moved.id))
            .filter_map(|it| Some((left_at(&it)?, it)))
            .min_by_key(|(at, _)| *at)
            .map(|(_, identifier)| identifier)
    }

    /// The draft of the loan's entry under this identifier alone.
    fn draft_under(&self, row: &LoanRow, identifier: Option<IdentifierTags>) -> Option<Draft> {
        let loan = CountedLoan {
            borrower: Vec::from_iter(identifier),
            // A draft needs a date, but the entry keeps its own.
            granted_at: Some(Time::MIN),
            ..row.counted()
        };
        self.key.loan_draft(self.evidence.member, row, &loan)
    }
}
