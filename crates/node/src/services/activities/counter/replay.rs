//! Finds the closes that must wait while a backend resends the reports that this node has lost.

use interlock_engine::ledger::rows::{CounterWriteItem, LoanRow, LossRow};
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::local::Mode;
use interlock_engine::replica::is_replaying;
use interlock_record::{ActivityKind, WithdrawCause};
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Entry, LostPeriod};
use interlock_wire::v1;
use tonic::Status;

use super::{CounterSharing, OwnCase};
use crate::counter::lost_period;
use crate::services::read_store;

impl CounterSharing<'_> {
    /// The period whose reports and closes may still be resent.
    pub(super) async fn lost_period(&self) -> Result<Option<LostPeriod>, Status> {
        let store = self.node.store.clone();
        Ok(read_store(move || LossRow::awaiting_replay(&store)).await?.map(lost_period))
    }

    /// Closes an entry. If the loan has resumed, only the rest of the replay shows whether the close is new.
    pub(super) fn close_item(
        &self,
        entry: &Entry,
        cause: WithdrawCause,
        lost: Option<LostPeriod>,
    ) -> CounterWriteItem {
        let is_final = cause == WithdrawCause::DisputeUpheld;
        let action = Action::Close(v1::WithdrawCause::from(cause).into());
        CounterWriteItem {
            is_deferred: !is_final && lost.is_some_and(|it| it.has_resumed(entry)),
            ..self.item(entry, action, &format!("cause {cause}"))
        }
    }

    /// During a replay, the entry that each case will have once its deferred reports are sent.
    pub(super) async fn reported_entries(
        &self,
        cases: Vec<OwnCase>,
    ) -> Result<Vec<Option<Entry>>, Status> {
        let (node, key) = (self.node.clone(), self.counter.key.clone());
        read_store(move || {
            let is_replaying = node.settings.mode != Mode::Simulated && is_replaying(&node.store)?;
            let entry = |case: OwnCase| -> Result<Option<Entry>, LedgerError> {
                if !is_replaying || case.kind == Some(ActivityKind::Applied) {
                    return Ok(None);
                }
                let row = row::<LoanRow>(&node.store, &loan_key(&case.case_ref))?;
                let Some(row) = row.filter(|it| it.counted.is_some()) else { return Ok(None) };
                let (loan, borrower) = (row.counted(), node.expand(case.borrower)?);
                let is_named =
                    borrower.tags().any(|tag| loan.borrower.iter().any(|it| it.all.contains(&tag)));
                let draft =
                    key.loan_draft(node.me, &row, &loan).filter(|_| is_named && loan.is_running());
                Ok(draft.map(|it| Entry {
                    id: it.ids[0].clone(),
                    kind: it.kind,
                    sealed: it.sealed,
                    recorded_at: loan.reported_at,
                    ..Entry::default()
                }))
            };
            cases.into_iter().map(entry).collect()
        })
        .await
    }
}
