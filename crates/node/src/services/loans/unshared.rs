//! Removes the warning that a loan is not shared with the counter, if another call has shared it.
//! The engine knows only the loan's reports, not the entries that `RecordActivity` has made.

use std::collections::BTreeSet;

use interlock_engine::replica::{EffectSummary, EffectWarning, LoanCaveat, LoanOutcome};
use interlock_record::ActivityKind;
use interlock_wire::counter::EntryCopy;

use super::LoansService;
use crate::counter::{Counter, NamedLoan};

impl LoansService {
    /// Removes [`LoanCaveat::NotShared`] if this node has a copy of the loan's entry at the counter.
    pub(super) async fn drop_false_warnings(
        &self,
        counter: &Counter,
        loans: &[NamedLoan],
        outcomes: &mut [LoanOutcome],
        effect: &mut Option<EffectSummary>,
    ) {
        let mut warned = Vec::new();
        for (outcome, (number, tags)) in outcomes.iter_mut().zip(loans) {
            if outcome.warnings.contains(&LoanCaveat::NotShared) {
                let ids =
                    counter
                        .key
                        .ids(self.me, ActivityKind::Granted, number, tags.iter().copied());
                warned.push((outcome, ids));
            }
        }
        if warned.is_empty() {
            return;
        }

        let ids: Vec<_> = warned.iter().flat_map(|(_, ids)| ids).cloned().collect();
        // The reports are already stored, so a failed read must not fail the call.
        let copies = counter
            .held(&self.counter_context, &ids)
            .await
            .unwrap_or_default();
        let recorded: BTreeSet<_> = copies
            .entries
            .iter()
            .filter_map(EntryCopy::read)
            .map(|it| it.id)
            .collect();
        warned.retain(|(_, ids)| ids.iter().any(|id| recorded.contains(id)));

        let warning = EffectWarning::Loan(LoanCaveat::NotShared);
        for (outcome, _) in warned {
            outcome.warnings.retain(|it| *it != LoanCaveat::NotShared);
            if let Some(effect) = effect
                && let Some(index) = effect.warnings.iter().rposition(|it| *it == warning)
            {
                effect.warnings.remove(index);
            }
        }
    }
}
