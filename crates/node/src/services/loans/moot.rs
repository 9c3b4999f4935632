//! Adds to a loan's outcome that withdrawing its flags has left a dispute moot.

use std::collections::BTreeMap;

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::{LoanOutcome, WriteWarning};
use interlock_record::{Statement, WithdrawCause};
use interlock_wire::{sentence_and_code, v1};

use super::super::diagnostics::NotAchieved;
use super::{LoansService, read_store};

/// The signed withdrawals of errors, each with the index of its outcome. A preview has none.
pub(super) fn withdrawn_errors(outcomes: &[LoanOutcome]) -> Vec<(usize, Statement)> {
    let is_error =
        |it: &&Statement| matches!(it, Statement::Withdraw(it) if it.cause == WithdrawCause::Error);
    let signed = outcomes.iter().enumerate().filter(|(_, it)| !it.ids.is_empty());
    let errors = signed.flat_map(|(index, outcome)| {
        outcome.statements.iter().filter(is_error).map(move |it| (index, it.clone()))
    });
    errors.collect()
}

impl LoansService {
    /// An outcome that has another caveat keeps that code, and gains only the sentence.
    pub(super) async fn note_moot_disputes(
        &self,
        errors: Vec<(usize, Statement)>,
        outcomes: &mut [v1::LoanOutcome],
    ) {
        if errors.is_empty() {
            return;
        }
        let this = self.clone();
        let found = read_store(move || {
            let (charters, mut found) = (this.charters.now(), BTreeMap::new());
            for (index, withdrawal) in errors {
                let warning = this.evidence_reader(&charters).shortfall(&withdrawal, &[])?;
                if let Some(moot @ WriteWarning::MootDispute(_)) = warning {
                    found.insert(index, moot);
                }
            }
            Ok::<_, LedgerError>(found)
        });
        // The reports are stored by now, so a failed read must not fail the call.
        for (index, moot) in found.await.unwrap_or_default() {
            let (sentence, code) = sentence_and_code(Some(&NotAchieved(moot)));
            let outcome = &mut outcomes[index];
            if outcome.why.is_empty() {
                (outcome.why, outcome.why_diagnostic) = (sentence, code);
            } else {
                outcome.why = format!("{}; {sentence}", outcome.why);
            }
        }
    }
}
