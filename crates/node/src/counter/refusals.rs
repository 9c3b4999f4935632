//! Warns of the reports that the counter ignores, because they precede a close that this node has
//! forgotten in a restore. The copies decide, so no call is needed.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::{LoanCaveat, LoanOutcome, LoanResult};
use interlock_record::{ActivityKind, Statement};
use interlock_wire::counter::{EntryCopy, Loan};

use super::outbox::state_of;
use super::{Counter, NamedLoan};
use crate::services::{ReadContext, read_for_stream};

impl Counter {
    /// Adds the warning to the outcomes of these loans.
    pub(crate) async fn warn_of_refusals(
        self: &Arc<Self>,
        node: &ReadContext,
        loans: Vec<NamedLoan>,
        outcomes: &mut [LoanOutcome],
    ) {
        let states = outcomes.iter().map(|it| it.running.as_deref().map(state_of));
        let running: Vec<_> =
            loans.into_iter().zip(states).filter_map(|(loan, it)| Some((loan, it?))).collect();
        if running.is_empty() {
            return;
        }
        let (this, node) = (self.clone(), node.clone());
        let refused = read_for_stream(move || this.refusals(&node, &running)).await;
        let outcomes = outcomes.iter_mut().filter(|it| it.running.is_some());
        // The reports are stored, so the call must succeed. A failed read is logged.
        for (outcome, is_refused) in outcomes.zip(refused.unwrap_or_default()) {
            let has_reason = matches!(outcome.result, LoanResult::Refused | LoanResult::Superseded)
                || outcome
                    .warnings
                    .iter()
                    .chain(&outcome.caveat)
                    .any(|it| *it == LoanCaveat::Erased);
            if is_refused && !has_reason {
                outcome.statements.retain(|it| !matches!(it, Statement::Activity(_)));
                outcome.caveat.get_or_insert(LoanCaveat::NotCounted);
                outcome.warnings.push(LoanCaveat::NotCounted);
            }
        }
    }

    /// Whether the counter refuses each of these loans. Blocks.
    fn refusals(
        &self,
        node: &ReadContext,
        loans: &[(NamedLoan, Loan)],
    ) -> Result<Vec<bool>, LedgerError> {
        let ids_of = |((number, tags), _): &(NamedLoan, Loan)| {
            self.key.ids(node.me, ActivityKind::Granted, number, tags.iter().copied())
        };
        let ids: Vec<_> = loans.iter().map(ids_of).collect();
        let held = self.buffer.held(&node.store, &ids.iter().flatten().cloned().collect())?;
        let entries: BTreeMap<_, _> =
            held.entries.iter().filter_map(EntryCopy::read).map(|it| (it.id.clone(), it)).collect();
        let tombstones: BTreeMap<_, _> = held.tombstones.iter().map(|it| (&it.id, it)).collect();
        let refused = ids.iter().zip(loans).map(|(ids, (_, loan))| {
            let own = ids.iter().filter_map(|id| entries.get(id));
            own.min_by_key(|it| it.closed_at).map_or_else(
                || ids.iter().filter_map(|id| tombstones.get(id)).any(|it| it.refuses(loan)),
                |it| it.refuses(loan, node.now().micros()),
            )
        });
        Ok(refused.collect())
    }
}
