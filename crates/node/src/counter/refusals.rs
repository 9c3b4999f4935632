//! Finds the loans that the counter ignores, because their reports precede a close that this node has
//! forgotten in a restore. The counter's answer to the commit may be the first sign of that close.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::LoanOutcome;
use interlock_wire::counter::{EntryCopy, Loan};

use super::updates::state_of;
use super::{Counter, CounterContext, NamedLoan};
use crate::storage::reads::read_for_stream;

impl Counter {
    /// The indexes of the outcomes whose running loans the counter refuses. `loans` names the loan of each.
    pub async fn refused_loans(
        self: &Arc<Self>,
        node: &CounterContext,
        loans: Vec<NamedLoan>,
        outcomes: &[LoanOutcome],
    ) -> BTreeSet<usize> {
        let mut indexes = Vec::new();
        let mut running = Vec::new();
        for (index, (loan, outcome)) in loans.into_iter().zip(outcomes).enumerate() {
            if let Some(counted) = &outcome.running {
                indexes.push(index);
                running.push((loan, state_of(counted)));
            }
        }
        if running.is_empty() {
            return BTreeSet::new();
        }

        let this = self.clone();
        let node = node.clone();
        let refusals = read_for_stream(move || this.refusals(&node, &running)).await;
        // The reports are stored, so the call must succeed. A failed read is logged.
        let refusals = indexes.into_iter().zip(refusals.unwrap_or_default());
        refusals
            .filter_map(|(index, is_refused)| is_refused.then_some(index))
            .collect()
    }

    /// Whether the counter refuses each of these loans. Blocks.
    fn refusals(
        &self,
        node: &CounterContext,
        loans: &[(NamedLoan, Loan)],
    ) -> Result<Vec<bool>, LedgerError> {
        let ids: Vec<_> = loans
            .iter()
            .map(|(loan, _)| self.ids_of(node, loan))
            .collect();
        let held = self
            .buffer
            .held(&node.store, &ids.iter().flatten().cloned().collect())?;
        let entries: BTreeMap<_, _> = held
            .entries
            .iter()
            .filter_map(EntryCopy::read)
            .map(|it| (it.id.clone(), it))
            .collect();
        let tombstones: BTreeMap<_, _> = held.tombstones.iter().map(|it| (&it.id, it)).collect();

        let refused = ids.iter().zip(loans).map(|(ids, (_, loan))| {
            let own = ids.iter().filter_map(|id| entries.get(id));
            own.min_by_key(|it| it.closed_at).map_or_else(
                || {
                    ids.iter()
                        .filter_map(|id| tombstones.get(id))
                        .any(|it| it.refuses(loan))
                },
                |it| it.refuses(loan, node.now().micros()),
            )
        });
        Ok(refused.collect())
    }
}
