//! Counts the flags that protect nobody, because the breaker holds their records.

use interlock_engine::replica::SubjectEvidence;
use interlock_rules::evidence::Hold;
use interlock_rules::timeline::{EvaluationContext, FlagStatus, explain};
use interlock_wire::v1;

use super::ArrearsReader;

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
}
