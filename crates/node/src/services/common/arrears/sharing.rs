//! Counts what was reported but protects nobody: held flags, and own loans that the counter lacks.

use interlock_engine::evidence::Hold;
use interlock_engine::ledger::rows::{PackedLoanRow, StoredRow as _};
use interlock_engine::ledger::{Column, LOANS, LedgerError, Row};
use interlock_engine::replica::SubjectEvidence;
use interlock_engine::timeline::{EvaluationContext, FlagStatus, explain};
use interlock_wire::v1;

use super::{ArrearsReader, ROWS_PER_STEP, SubjectScan};

impl ArrearsReader {
    /// Adds a subject's flags that would count if their records were accepted.
    pub(super) fn count_held(&self, known: &SubjectEvidence, totals: &mut v1::SharingStatus) {
        let flags = &known.evidence.flags;
        if flags.iter().all(|flag| flag.hold == Hold::Free) {
            return;
        }
        let setting = EvaluationContext::consortium(&self.charters);
        let scores = explain(&setting, &known.evidence, self.now).flags;
        for (flag, score) in flags.iter().zip(scores) {
            if score.standing == FlagStatus::Held && score.factors.cured > 0 {
                *totals
                    .held_flags
                    .entry(flag.position.member.to_string())
                    .or_default() += 1;
            }
        }
    }

    /// The rows for [`Self::count_loan`], if the node uses a counter.
    pub(super) fn loan_scan(&self) -> Option<SubjectScan> {
        let Ok(Some(_)) = self.context.counter() else {
            return None;
        };
        Some(SubjectScan::prefixed(
            &self.context.store,
            Column::Retention,
            LOANS,
            ROWS_PER_STEP,
        ))
    }

    /// Adds a loan, if it is running. Blocks.
    pub(super) fn count_loan(
        &self,
        (key, value): &Row,
        totals: &mut v1::SharingStatus,
    ) -> Result<(), LedgerError> {
        let PackedLoanRow(loan) = PackedLoanRow::decode(value)?;
        if !loan.is_running() {
            return Ok(());
        }
        totals.running_loans += 1;
        if loan.grant.is_none()
            && let Ok(Some(counter)) = self.context.counter()
            && !counter.has_copy_of_loan(&self.context.counter_context, key, &loan)?
        {
            totals.unshared_loans += 1;
        }
        Ok(())
    }
}
