//! Completes the outcomes of loan reports with what only the counter's entries show. The node's copies
//! decide, so only a counter with schema 1, which gives out none, is called.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::replica::{LoanCaveat, LoanOutcome, LoanReport, LoanResult};
use interlock_record::{Statement, StatementId, Withdraw};
use interlock_wire::counter::{EntryCopy, Loan};
use tokio::time::timeout;
use tonic::Status;

use super::updates::state_of;
use super::{Counter, CounterContext, NamedLoan};
use crate::storage::reads::read_for_stream;

/// The places of the reports that would end a loan whose entry is running.
pub(crate) struct EndingReports(BTreeSet<usize>);

impl EndingReports {
    /// Lists the end of each loan that was recorded by another call, as it is listed for one in the feeds.
    pub(crate) fn add_withdrawals(&self, outcomes: &mut [LoanOutcome]) {
        for (_, outcome) in outcomes
            .iter_mut()
            .enumerate()
            .filter(|it| self.0.contains(&it.0))
        {
            let withdrawal = |cause| Withdraw {
                statement: StatementId([0; 32]),
                cause,
            };
            outcome.statements.extend(
                outcome
                    .unshared_end
                    .map(withdrawal)
                    .map(Statement::Withdraw),
            );
        }
    }
}

impl Counter {
    /// Call this before the reports are stored, because the copies soon follow them.
    pub(crate) async fn ending_reports(
        self: &Arc<Self>,
        node: &CounterContext,
        loans: &[NamedLoan],
        reports: &[LoanReport],
    ) -> Result<EndingReports, Status> {
        let ended = loans.iter().zip(reports).enumerate();
        let ended = ended.filter(|(_, (_, report))| report.state.status().has_ended());
        let ended: Vec<_> = ended.map(|(at, (loan, _))| (at, loan.clone())).collect();
        if ended.is_empty() {
            return Ok(EndingReports(BTreeSet::new()));
        }

        let this = self.clone();
        let reader = node.clone();
        let ids_of = move |(at, mut loan): (usize, NamedLoan)| -> Result<_, LedgerError> {
            // Earlier reports may have named further documents.
            let stored = row::<LoanRow>(&reader.store, &loan_key(&loan.0))?.unwrap_or_default();
            loan.1
                .extend(stored.counted().borrower.into_iter().flat_map(|it| it.all));
            Ok((at, this.ids_of(&reader, &loan)))
        };
        let ids: Vec<_> = read_for_stream(move || ended.into_iter().map(ids_of).collect()).await?;

        let all: Vec<_> = ids.iter().flat_map(|(_, ids)| ids).cloned().collect();
        let has_no_copies = self
            .health
            .borrow()
            .as_ref()
            .is_ok_and(|it| !it.keeps_history);
        let entries = if has_no_copies {
            // An outage must not fail the reports.
            let asked = timeout(self.config.timeout(), self.get_sent(node, &all)).await;
            asked.ok().and_then(Result::ok).unwrap_or_default()
        } else {
            self.held(node, &all)
                .await?
                .entries
                .iter()
                .filter_map(EntryCopy::read)
                .collect()
        };

        let running = entries
            .into_iter()
            .filter(|it| it.is_running(node.now().micros()));
        let running: BTreeSet<_> = running.map(|it| it.id).collect();
        let found = ids
            .iter()
            .filter(|(_, ids)| ids.iter().any(|id| running.contains(id)));
        Ok(EndingReports(found.map(|(at, _)| *at).collect()))
    }

    /// Warns of the reports that the counter ignores, because they precede a close that this node has
    /// forgotten in a restore.
    pub(crate) async fn warn_of_refusals(
        self: &Arc<Self>,
        node: &CounterContext,
        loans: Vec<NamedLoan>,
        outcomes: &mut [LoanOutcome],
    ) {
        let states = outcomes
            .iter()
            .map(|it| it.running.as_deref().map(state_of));
        let running: Vec<_> = loans
            .into_iter()
            .zip(states)
            .filter_map(|(loan, it)| Some((loan, it?)))
            .collect();
        if running.is_empty() {
            return;
        }

        let this = self.clone();
        let node = node.clone();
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
                outcome
                    .statements
                    .retain(|it| !matches!(it, Statement::Activity(_)));
                outcome.caveat.get_or_insert(LoanCaveat::NotCounted);
                outcome.warnings.push(LoanCaveat::NotCounted);
            }
        }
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
