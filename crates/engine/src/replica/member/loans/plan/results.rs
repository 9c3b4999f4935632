//! Fills in the outcomes of a planned loan's reports.

use super::{PlannedLoan, Planner};
use crate::replica::evidence::known::History;
use crate::replica::member::loans::merge::Merged;
use crate::replica::member::loans::outcome::{report_outcome, warnings};
use crate::replica::step::interface::LoanResult;

impl Planner<'_> {
    /// Gives each accepted report's outcome its statements, result and caveat.
    pub(super) fn fill_results(&mut self, planned: &mut PlannedLoan) {
        let loan = &planned.loan;
        let derived = &planned.derived;
        let accepted = &mut planned.reports.accepted;

        // If the counter needs the loan even without a change, one report must count as stored.
        // Without a new state, that is the first repeat of the current one.
        let is_new_state = |it: &Merged| !it.is_past && it.result == LoanResult::Stored;
        let mut needs_stored =
            planned.is_unsent && !accepted.iter().any(|(_, it)| is_new_state(it));

        for (index, merged) in accepted {
            let report = &self.reports[*index];
            let outcome = &mut self.plan.outcomes[*index];
            let own = planned
                .statements
                .iter()
                .filter(|(owner, _)| owner == index);
            outcome.statements = own.map(|(_, it)| it.clone()).collect();
            if planned.is_counted && *index == planned.reports.main {
                outcome.statements.extend(loan.activity_change(report));
            }

            if merged.result == LoanResult::Unchanged {
                let sends_loan = !merged.is_past && std::mem::take(&mut needs_stored);
                if sends_loan || !outcome.statements.is_empty() {
                    merged.result = LoanResult::Stored;
                }
            }
            (outcome.result, outcome.caveat) = match planned.admission {
                Ok(_) => report_outcome(report, *merged, loan, derived),
                Err(why) => (LoanResult::Refused, Some(why)),
            };

            if planned.is_counted && outcome.result != LoanResult::Superseded {
                outcome.running = loan.running(self.reader.now);
            }
            let is_applied = matches!(outcome.result, LoanResult::Stored | LoanResult::Unchanged);
            if is_applied && !merged.is_past {
                outcome.standing_flag = derived.current.standing_flag;
            }
        }
    }

    /// Gives each accepted report's outcome its warnings, and says how it relates to what was stored.
    pub(super) fn note_changes(&mut self, planned: &PlannedLoan, history: &History<'_>) {
        let PlannedLoan {
            reports,
            loan,
            derived,
            ..
        } = planned;
        let sharing_warning = self.sharing_warning(reports, loan, history);

        for (index, merged) in &reports.accepted {
            let report = &self.reports[*index];
            let outcome = &mut self.plan.outcomes[*index];
            let is_main = *index == reports.main;

            outcome.warnings = warnings(outcome, report, *merged, loan, derived);
            if outcome.result != LoanResult::Refused && merged.dropped().is_none() {
                outcome.is_reinstatement = merged.reinstatement == Some(Ok(()));
            }
            if is_main && outcome.result != LoanResult::Refused {
                outcome.warnings.extend(sharing_warning);
            }

            outcome.is_already_signed =
                outcome.statements.is_empty() && loan.is_already_signed(report, history);
            outcome.is_change =
                planned.is_change && (is_main || merged.result != LoanResult::Unchanged);
            outcome.is_correction = outcome.is_change && loan.is_corrected_by(report);
            if let Some(stored) = loan.stored.state_at(report.state.as_of) {
                outcome.imports.extend(stored.imports());
            }
        }
    }
}
