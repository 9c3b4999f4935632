//! One lender's own evidence, compared with all the evidence.

use interlock_i18n::{Message, msg};
use interlock_report::LoanGain;
use interlock_report::gain::{Report, Table};
use serde::Serialize;

use crate::Summary;

/// What sharing would have added for one lender.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MemberGain {
    /// The lender.
    pub name: String,
    /// How many lenders supplied evidence, including this one.
    pub lenders: usize,
    /// Whether its lists cover fewer months than the others, which can overstate the gain.
    pub has_shorter_lists: bool,
    /// Its loans' warnings.
    #[serde(flatten)]
    pub gain: LoanGain,
}

impl Summary {
    /// Acting alone beside sharing, if the back-test was for a member.
    pub fn member_report(&self) -> Option<Report> {
        let MemberGain {
            name,
            lenders,
            has_shorter_lists,
            gain,
        } = self.member.as_ref()?;

        let mut assumptions = vec![
            msg!(gain_note_refused),
            msg!(member_note_loans),
            msg!(member_note_alone),
            msg!(member_note_unshared),
            msg!(results_note_severity),
            msg!(member_note_other_sources),
            msg!(gain_note_per_loan),
        ];
        assumptions.extend(
            self.compare
                .is_some()
                .then(|| msg!(member_note_first_policy)),
        );
        let warnings = [
            (*lenders == 1).then(|| msg!(member_no_others)),
            has_shorter_lists.then(|| msg!(member_shorter_lists)),
        ];

        Some(Report {
            facts: vec![
                (msg!(report_lender), Message::verbatim(name)),
                (msg!(member_lenders), Message::verbatim(lenders.to_string())),
            ],
            warnings: warnings.into_iter().flatten().collect(),
            answer: gain.answer().into_iter().collect(),
            comparison: Table::paired(gain.rows()),
            details: Vec::new(),
            assumptions,
        })
    }
}
