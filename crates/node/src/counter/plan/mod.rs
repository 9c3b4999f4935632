//! Plans the writes of a call. A plan depends only on the ledger, the fetched entries and the request:
//! `fetch` does all the waiting. This file finds a case's entries, and `writes` decides what to queue.

mod replay;
mod writes;

use std::collections::BTreeMap;

use interlock_counter_core::operations::DryRun;
use interlock_record::{MemberId, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Draft, Entry, Loan, Put, Tombstone, Update};

pub(crate) use self::replay::ReplayState;
pub use self::writes::encoded;
use super::keys::CounterKey;
use super::updates::{state_of, update};

/// An application or loan that a request names.
#[derive(Clone)]
pub struct CaseIds {
    /// Its number; empty if it has none.
    pub number: String,
    /// The ids that its entries may have.
    pub ids: Vec<Vec<u8>>,
}

/// What is known about the cases of one request.
pub struct Planner<'a> {
    pub(super) key: &'a CounterKey,
    pub(super) member: MemberId,
    pub(super) now: Time,
    pub(super) dry_run: DryRun,
    pub(super) replay: ReplayState,
    /// Their entries at the counter, by id.
    pub(super) entries: BTreeMap<Vec<u8>, Entry>,
    /// The tombstones of those that were deleted or moved in the lost period, by id.
    pub(super) deleted: BTreeMap<Vec<u8>, Tombstone>,
}

impl Planner<'_> {
    /// The entries that the counter has now.
    pub fn found(&self, ids: &[Vec<u8>]) -> Vec<Entry> {
        ids.iter()
            .filter_map(|id| self.entries.get(id))
            .cloned()
            .collect()
    }

    /// The entries that the counter would have after the case's deferred writes.
    pub fn after_deferred(&self, case: &CaseIds) -> Vec<Entry> {
        let found = self.found(&case.ids);
        let loan = self
            .running_loan(case)
            .or_else(|| self.unshared_loan(case, &found));

        let mut operations = Vec::new();
        for deferred in case
            .ids
            .iter()
            .filter_map(|id| self.replay.deferred.get(id))
        {
            operations.extend_from_slice(&deferred.released);
        }
        operations.extend(loan.map(put_loan));

        if operations.is_empty() {
            found
        } else {
            self.run(&found, operations)
        }
    }

    /// The entries that deferred writes may add to those `found`. The rest of the replay can still delete
    /// any entry, so each write runs on an empty counter.
    pub fn may_be_added(&self, case: &CaseIds, found: &[Entry]) -> Vec<Entry> {
        let mut added = Vec::new();
        if found.is_empty()
            && let Some(loan) = self.running_loan(case)
        {
            let reported_at = loan.version.unwrap_or_default().reported_at;
            for entry in self.dry_run.run(&[], vec![put_loan(loan)], reported_at) {
                // Its close then names the borrower, whom a later correction may replace.
                added.push(Entry {
                    is_reported: false,
                    ..entry
                });
            }
        }

        for id in case
            .ids
            .iter()
            .filter(|id| found.iter().all(|it| it.id != **id))
        {
            let Some(deferred) = self.replay.deferred.get(id) else {
                continue;
            };

            let recording = deferred
                .requested
                .iter()
                .find(|it| matches!(it, Action::Record(_)));
            if let Some(Action::Record(draft)) = recording {
                let record = Action::Record(Draft {
                    ids: vec![id.clone()],
                    ..draft.clone()
                });
                let at = draft.observed_at.min(self.now.micros());
                added.extend(
                    self.dry_run
                        .run(&[], vec![put(update(Vec::new(), record))], at),
                );
            }
        }
        added
    }

    /// Adds the ids through which lost reports have moved an imported loan.
    pub fn follow_move(&self, ids: &mut Vec<Vec<u8>>) {
        while let Some(tombstone) = ids
            .iter()
            .filter_map(|id| self.deleted.get(id))
            .find(|it| !it.moved_to.is_empty() && !ids.contains(&it.moved_to))
        {
            ids.push(tombstone.moved_to.clone());
        }
    }

    /// The same for a close, which may be old, and so follows only a recording that waits.
    pub fn follow_deferred_move(&self, ids: &mut Vec<Vec<u8>>) {
        let named = ids.len();
        self.follow_move(ids);
        if !ids[named..]
            .iter()
            .any(|id| self.replay.deferred.contains_key(id))
        {
            ids.truncate(named);
        }
    }

    /// The final state of the case's reported loan, if that is shared and running.
    fn running_loan(&self, case: &CaseIds) -> Option<Loan> {
        let row = self.replay.loans.get(&case.number)?;
        let loan = row.counted();
        let draft = self.key.loan_draft(self.member, row, &loan)?;
        let is_named = draft.ids.iter().any(|id| case.ids.contains(id));
        (is_named && loan.is_running()).then(|| Loan {
            draft: Some(draft),
            overrules: true,
            ..state_of(&loan)
        })
    }

    /// The same if its reports no longer ask for an entry.
    fn unshared_loan(&self, case: &CaseIds, found: &[Entry]) -> Option<Loan> {
        let row = self.replay.loans.get(&case.number)?;
        let loan = row.counted();
        if self.key.loan_draft(self.member, row, &loan).is_some() {
            return None;
        }

        let ids = found
            .iter()
            .filter(|it| it.is_reported)
            .map(|it| it.id.clone())
            .collect();
        let draft = Draft {
            ids,
            ..Draft::default()
        };
        Some(Loan {
            draft: Some(draft),
            overrules: true,
            ..state_of(&loan)
        })
    }

    /// Runs the counter's own code on some entries.
    fn run(&self, entries: &[Entry], operations: Vec<Operation>) -> Vec<Entry> {
        let mut stored = Vec::new();
        for entry in entries {
            if let Some(unsealed) = self.key.open(self.member, entry) {
                stored.push((self.key.pseudonym(unsealed.subject), entry));
            }
        }
        self.dry_run.run(&stored, operations, self.now.micros())
    }
}

fn put(update: Update) -> Operation {
    Operation::Put(Put {
        updates: vec![update],
        ..Put::default()
    })
}

fn put_loan(loan: Loan) -> Operation {
    put(update(Vec::new(), Action::Loan(loan)))
}
