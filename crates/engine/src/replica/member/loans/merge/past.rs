//! Merges late reports, corrections of past reports, and back-fills.

use interlock_types::loans::LoanStatus;

use super::{Merged, MergedLoan, contradicts, fingerprint, no_state, time};
use crate::replica::step::interface::{LoanCaveat, LoanReport, LoanResult};

/// How a late or back-filled report relates to the loan's row.
#[derive(Clone, Copy)]
struct PastReport {
    /// Whether it says that the loan was reported in error.
    is_error: bool,
    /// Whether it is a correction that was not stored before.
    is_new_correction: bool,
    /// Whether it overrules whatever was reported for its `as_of`.
    replaces_state: bool,
    /// The `as_of` of the loan's current state, if it has one.
    latest_as_of: Option<i64>,
}

impl MergedLoan {
    /// Merges a report that is older than a stored state, or is part of a back-fill.
    pub(super) fn merge_past(&mut self, report: &LoanReport) -> Result<Merged, LoanCaveat> {
        if self.repeats_corrected_report(report) {
            return Ok(Merged::past(LoanResult::Superseded));
        }
        if self.names_other_borrower(report) {
            return self.merge_other_borrower(report);
        }

        let past = self.classify_past(report)?;
        if self.is_backfill {
            self.check_backfill(report, past)?;
        }
        if self.is_void(report, past) {
            let why = self.row.voided_at.map(|at| LoanCaveat::Voided(time(at)));
            if self.is_backfill
                && let Some(why) = why
            {
                return Err(why);
            }
            // A late report does not join the history. If it reports arrears, the outcome says why.
            let caveat = if report.state.status().is_in_arrears() {
                why
            } else {
                None
            };
            return Ok(Merged {
                caveat,
                ..Merged::past(LoanResult::Superseded)
            });
        }

        let row_before = self.row.clone();
        let identifiers_before = self.borrower.len();
        self.apply_past(report, past);
        let is_same = self.row == row_before && self.borrower.len() == identifiers_before;

        let is_meant_as_past = self.is_backfill || report.correction || past.replaces_state;
        let result = match (is_meant_as_past, is_same) {
            (false, _) => LoanResult::Superseded,
            (true, true) => LoanResult::Unchanged,
            (true, false) => LoanResult::Stored,
        };
        // Warn if the report leaves a later flag, or a document that it omits.
        let caveat = if past.is_error && result != LoanResult::Superseded {
            let later = past.latest_as_of.filter(|it| *it > report.state.as_of);
            later.map(|it| LoanCaveat::LaterFlagStands(time(it)))
        } else {
            self.kept_document(report)
        };
        Ok(Merged {
            caveat,
            ..Merged::past(result)
        })
    }

    /// Whether this is a retry of a report that a correction has since replaced.
    fn repeats_corrected_report(&self, report: &LoanReport) -> bool {
        let state = &report.state;
        if report.correction || self.is_backfill || state.status() == LoanStatus::ReportedInError {
            return false;
        }
        self.row.state_at(state.as_of).is_some_and(|known| {
            known.is_corrected
                && (contradicts(&known.state, state) || self.names_other_borrower(report))
        })
    }

    /// Compares a report with the stored state of its `as_of`, and refuses it if they conflict.
    fn classify_past(&self, report: &LoanReport) -> Result<PastReport, LoanCaveat> {
        let state = &report.state;
        let known = self.row.state_at(state.as_of);
        let is_error = state.status() == LoanStatus::ReportedInError;
        let is_new_correction = report.correction && !self.has_seen(report);
        let differs = known.is_some_and(|it| contradicts(&it.state, state));

        let corrects_state = is_new_correction && known.is_none_or(|it| it.state != *state);
        // Declaring a report an error needs no `correction`, unless the stored state comes
        // from one.
        let voids_state = is_error && differs && known.is_some_and(|it| !it.is_corrected);
        let replaces_state = corrects_state || voids_state;
        if differs && !replaces_state {
            return Err(conflict(report));
        }

        Ok(PastReport {
            is_error,
            is_new_correction,
            replaces_state,
            latest_as_of: self.row.has_latest().then_some(self.row.latest.as_of),
        })
    }

    /// Refuses a back-fill that would change the loan's current state. It may only add history.
    fn check_backfill(&self, report: &LoanReport, past: PastReport) -> Result<(), LoanCaveat> {
        let Some(latest_as_of) = past.latest_as_of else {
            return Ok(());
        };
        let as_of = report.state.as_of;
        let known = self.row.state_at(as_of);
        // A sale says nothing about arrears, so the report before it still decides.
        let deciding_as_of = self.row.deciding_as_of();
        let covering_flag_at = self.row.dated_payment().and_then(|state| state.covered_by);

        let is_newer = as_of > latest_as_of;
        let changes_covering_flag = match covering_flag_at {
            None => false,
            Some(at) if past.is_error => as_of >= at,
            Some(at) => past.replaces_state && known.is_some_and(|state| state.observed_at() == at),
        };
        let is_current_report = as_of == latest_as_of || Some(as_of) == deciding_as_of;
        let replaces_current = past.replaces_state && is_current_report;
        let voids_current = past.is_error && known.is_none() && Some(as_of) > deciding_as_of;

        if is_newer || changes_covering_flag || replaces_current || voids_current {
            return Err(LoanCaveat::NotPast(time(latest_as_of)));
        }
        Ok(())
    }

    /// Whether an error or a change of borrower has voided the time of a report.
    fn is_void(&self, report: &LoanReport, past: PastReport) -> bool {
        let as_of = report.state.as_of;
        let is_voided = self.row.state_at(as_of).is_none()
            && (Some(as_of) < self.row.voided_at || self.restores_document(report));
        // A correction may still report that time for the right borrower.
        let is_brought_back =
            past.replaces_state && (self.is_backfill || !self.borrower.is_empty());
        is_voided && !is_brought_back
    }

    /// Writes an accepted past report into the row.
    fn apply_past(&mut self, report: &LoanReport, past: PastReport) {
        let as_of = report.state.as_of;
        let backfills_current = self.is_backfill && past.latest_as_of.is_some_and(|it| as_of >= it);
        let is_repeat = self.row.state_at(as_of).is_some() && !past.replaces_state;

        if past.replaces_state {
            self.forget_state(report);
        }
        if past.is_new_correction && !past.is_error && !backfills_current {
            self.remove_omitted_documents(report);
        }
        // The loan has only back-filled states, and this error voids all of them.
        if past.is_error && past.latest_as_of.is_none() && as_of >= self.newest_as_of() {
            self.add_identifiers(&report.borrower);
            self.retract();
        }

        // A repeat must not bring back a document that a correction has removed.
        if !(is_repeat && self.restores_document(report)) {
            self.merge_history(&LoanReport {
                correction: past.replaces_state,
                ..report.clone()
            });
        }
    }

    /// Removes what the row had taken from the state that this report replaces.
    fn forget_state(&mut self, report: &LoanReport) {
        let row = &mut self.row;
        let as_of = report.state.as_of;
        row.past_corrections.push(fingerprint(report));
        row.previous.take_if(|it| it.as_of == as_of);
        row.grant
            .take_if(|it| it.as_of == as_of && report.state.granted_at.is_some());
        row.flagged_as_of.take_if(|it| *it == as_of);
    }

    /// Handles a past report about someone other than the loan's borrower. Only a correction is
    /// merged.
    fn merge_other_borrower(&mut self, report: &LoanReport) -> Result<Merged, LoanCaveat> {
        let as_of = report.state.as_of;
        let is_comparable = self.is_comparable(report);
        let is_known = self.row.state_at(as_of).is_some();
        let is_new_correction = report.correction && !self.has_seen(report);

        let may_correct = if self.is_backfill {
            !self.row.has_latest()
        } else {
            is_known
        };
        if is_new_correction && may_correct {
            return Ok(self.correct_borrower(report));
        }

        if self.is_backfill && !is_comparable {
            return Err(LoanCaveat::EpochUnknown(self.stored.epoch));
        }
        if self.is_backfill || (is_new_correction && Some(as_of) > self.row.voided_at) {
            return Err(LoanCaveat::OtherBorrower);
        }
        if is_known && is_comparable {
            return Err(conflict(report));
        }
        Ok(Merged {
            caveat: Some(LoanCaveat::OtherBorrower),
            ..Merged::past(LoanResult::Superseded)
        })
    }

    /// Moves the loan to the borrower that a correction of a past report names.
    ///
    /// A loan has one borrower, so the later reports were wrong too. The new borrower is flagged
    /// only for the corrected state. That flag is current only if the loan has been unpaid ever
    /// since, and otherwise history.
    fn correct_borrower(&mut self, report: &LoanReport) -> Merged {
        let state = &report.state;
        let until = self.newest_as_of();
        let mut later = self
            .row
            .history
            .iter()
            .map(|it| &it.state)
            .filter(|it| it.as_of > state.as_of);
        let is_unpaid =
            self.is_current() && later.all(|it| it.status().is_in_arrears() && !it.is_trivial);

        self.retract();
        self.changes.borrower_corrected = true;
        self.changes.is_correction = true;
        let row = &mut self.row;
        row.past_corrections.append(&mut row.corrections);
        row.corrections.push(fingerprint(report));
        row.latest = if is_unpaid { state.clone() } else { no_state() };
        row.corrected_until = Some(until);
        self.merge_history(report);

        let caveat = (until > state.as_of).then(|| LoanCaveat::LaterReportsVoided(time(until)));
        Merged {
            result: LoanResult::Stored,
            caveat,
            is_past: !is_unpaid,
            interpretation: None,
            reinstatement: None,
        }
    }
}

/// Why a report that contradicts a stored one is refused.
const fn conflict(report: &LoanReport) -> LoanCaveat {
    if report.correction {
        LoanCaveat::AlreadyCorrected
    } else {
        LoanCaveat::Conflict
    }
}
