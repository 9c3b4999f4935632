//! Warns of the reports that the counter ignores, because they precede a close that this node has
//! forgotten in a restore. The copies decide, so no call is needed.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::ledger::rows::{LoanRow, LoanState, OutboxItem};
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::replica::{LoanCaveat, LoanOutcome, LoanResult};
use interlock_record::{ActivityKind, Statement};
use interlock_wire::counter::{EntryCopy, Loan, LoanVersion};

use super::{Counter, NamedLoan};
use crate::services::{ReadContext, read_for_stream};

impl Counter {
    /// Adds the warning to the outcomes of these loans. `previewed` has their states if those were not stored.
    pub(crate) async fn warn_of_refusals(
        self: &Arc<Self>,
        node: &ReadContext,
        loans: Vec<NamedLoan>,
        previewed: Vec<LoanState>,
        outcomes: &mut [LoanOutcome],
    ) {
        let (this, node) = (self.clone(), node.clone());
        let refused = read_for_stream(move || this.refusals(&node, &loans, &previewed)).await;
        // The reports are stored, so the call must succeed. A failed read is logged.
        for (outcome, is_refused) in outcomes.iter_mut().zip(refused.unwrap_or_default()) {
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
        loans: &[NamedLoan],
        previewed: &[LoanState],
    ) -> Result<Vec<bool>, LedgerError> {
        let ids_of = |(number, tags): &NamedLoan| {
            self.key.ids(node.me, ActivityKind::Granted, number, tags.iter().copied())
        };
        let ids: Vec<_> = loans.iter().map(ids_of).collect();
        let held = self.buffer.held(&node.store, &ids.iter().flatten().cloned().collect())?;
        let entries: BTreeMap<_, _> =
            held.entries.iter().filter_map(EntryCopy::read).map(|it| (it.id.clone(), it)).collect();
        let tombstones: BTreeMap<_, _> = held.tombstones.iter().map(|it| (&it.id, it)).collect();
        let mut refused = vec![false; loans.len()];
        for (index, ids) in ids.iter().enumerate() {
            let own = ids.iter().filter_map(|id| entries.get(id));
            let entry = own.min_by_key(|it| it.closed_at);
            let left: Vec<_> = ids.iter().filter_map(|id| tombstones.get(id)).collect();
            if entry.map_or(!left.is_empty(), |it| it.closed_at.is_some())
                && let Some(loan) =
                    self.running_loan(node, &loans[index].0, previewed.get(index))?
            {
                refused[index] = entry.map_or_else(
                    || left.iter().any(|it| it.refuses(&loan)),
                    |it| it.refuses(&loan, node.now().micros()),
                );
            }
        }
        Ok(refused)
    }

    /// What the counter is told about a loan, if that is shared and running.
    fn running_loan(
        &self,
        node: &ReadContext,
        number: &str,
        previewed: Option<&LoanState>,
    ) -> Result<Option<Loan>, LedgerError> {
        let stored = row::<LoanRow>(&node.store, &loan_key(number))?.unwrap_or_default();
        let loan = self.loan(node.me, &stored, &OutboxItem::default());
        let Some(state) = previewed.filter(|it| it.as_of >= loan.as_of && **it != stored.latest)
        else {
            return Ok(stored.counted().is_running().then_some(loan));
        };
        let runs = !state.status().has_ended() && (loan.has_run || state.granted_at.is_some());
        Ok(runs.then(|| Loan {
            as_of: state.as_of,
            last_run: Some(state.as_of),
            ended_until: loan.ended_until,
            version: loan.version.map(|it| LoanVersion { reported_at: i64::MAX, ..it }),
            ..Loan::default()
        }))
    }
}
