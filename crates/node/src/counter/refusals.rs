//! Finds the loans that the counter ignores, because their reports precede a close that this node has
//! forgotten in a restore. The counter's answer to the commit may be the first sign of that close.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_engine::ledger::Result;
use interlock_engine::replica::LoanOutcome;
use interlock_wire::counter::Loan;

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
        let mut running = Vec::new();
        for (index, (loan, outcome)) in loans.into_iter().zip(outcomes).enumerate() {
            if let Some(counted) = &outcome.running {
                running.push((index, loan, state_of(counted)));
            }
        }
        if running.is_empty() {
            return BTreeSet::new();
        }

        let this = self.clone();
        let node = node.clone();
        let refusals = read_for_stream(move || this.refusals(&node, &running)).await;
        // The reports are stored, so the call must succeed. A failed read is logged.
        refusals.unwrap_or_default()
    }

    /// The indexes of those of these loans that the counter refuses. Blocks.
    fn refusals(
        &self,
        node: &CounterContext,
        loans: &[(usize, NamedLoan, Loan)],
    ) -> Result<BTreeSet<usize>> {
        let ids: Vec<_> = loans
            .iter()
            .map(|(_, loan, _)| self.ids_of(node, loan))
            .collect();
        let held = self
            .buffer
            .held(&node.store, &ids.iter().flatten().cloned().collect())?;
        let entries: BTreeMap<_, _> = held.read_entries().map(|it| (it.id.clone(), it)).collect();
        let tombstones: BTreeMap<_, _> = held.tombstones.iter().map(|it| (&it.id, it)).collect();

        let mut refused = BTreeSet::new();
        for (ids, (index, _, loan)) in ids.iter().zip(loans) {
            let own = ids.iter().filter_map(|id| entries.get(id));
            let is_refused = match own.min_by_key(|it| it.closed_at) {
                Some(entry) => entry.refuses(loan, node.now().micros()),
                None => ids
                    .iter()
                    .filter_map(|id| tombstones.get(id))
                    .any(|it| it.refuses(loan)),
            };
            if is_refused {
                refused.insert(*index);
            }
        }
        Ok(refused)
    }
}
