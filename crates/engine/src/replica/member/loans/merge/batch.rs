//! Merges the reports that one batch has on a loan.

use std::borrow::Cow;

use interlock_record::Reason;

use super::{Merged, MergedLoan};
use crate::local::{IdentifierTags, LocalSettings};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::step::interface::{LoanCaveat, LoanOutcome, LoanReport, LoanResult};

impl MergedLoan {
    /// Merges the reports with these indexes, and returns the accepted ones. The others get a caveat in `outcomes`.
    pub(crate) fn merge_all(
        &mut self,
        indexes: &[usize],
        (reports, outcomes): (&mut [Cow<'_, LoanReport>], &mut [LoanOutcome]),
        settings: &LocalSettings,
        reader: EvidenceReader<'_>,
    ) -> Vec<(usize, Merged)> {
        let simulated = settings.simulates(Reason::Overdue);
        let mut accepted: Vec<(usize, Merged)> = Vec::new();
        for &index in indexes {
            if reader.is_trustee() {
                if !reports[index].state.status().is_paid() {
                    outcomes[index].caveat = Some(LoanCaveat::NotARepayment);
                    continue;
                }
                // A trustee cannot record activity.
                reports[index].to_mut().state.granted_at = None;
            }

            let mut merged = match self.merge_checked(&mut reports[index], &settings.loans, reader)
            {
                Ok(merged) => merged,
                Err(why) => {
                    outcomes[index].caveat = Some(why);
                    continue;
                }
            };

            let row = &mut self.row;
            // If the loan's flag was only simulated so far, even a repeated report counts as new,
            // so that the flag is signed.
            if !merged.is_past
                && (merged.result == LoanResult::Stored || (row.simulated && !simulated))
            {
                merged.result = LoanResult::Stored;
                row.simulated = simulated;

                // This report supersedes the earlier ones of the batch.
                for (earlier, outcome) in accepted.iter_mut().filter(|(_, it)| !it.is_past) {
                    let LoanReport {
                        state, correction, ..
                    } = &*reports[*earlier];
                    // A correction keeps its effect on the history.
                    outcome.is_past = *correction
                        && row
                            .state_at(state.as_of)
                            .is_some_and(|it| it.state == *state)
                        && state.as_of < row.latest.as_of;
                    if !outcome.is_past {
                        outcome.result = LoanResult::Superseded;
                    }
                }
            }
            accepted.push((index, merged));
        }

        // A document that has been listed as a placeholder since loses its flags to the other identifiers.
        let is_placeholder = |it: &IdentifierTags| {
            let mut dropped = accepted.iter().flat_map(|it| &reports[it.0].placeholders);
            settings.is_placeholder(it.all.iter().copied())
                || dropped.any(|tag| it.all.contains(tag))
        };
        if !accepted.is_empty() && !self.is_backfill && !self.borrower.iter().all(is_placeholder) {
            self.remove_documents(|it, _| is_placeholder(it));
        }
        accepted
    }
}
