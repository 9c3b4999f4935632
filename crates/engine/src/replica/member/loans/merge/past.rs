//! Merges late reports, corrections of past reports, and back-fills.

use super::{Merged, MergedLoan, contradicts, fingerprint, no_state, time};
use crate::ledger::rows::{DatedState, LoanStatus};
use crate::replica::step::interface::{LoanCaveat, LoanReport, LoanResult};

impl MergedLoan {
    pub(super) fn merge_past(&mut self, report: &LoanReport) -> Result<Merged, LoanCaveat> {
        let state = &report.state;
        let as_of = report.state.as_of;
        let is_error = state.status() == LoanStatus::ReportedInError;
        // A retry of the report that a correction has replaced.
        let is_overruled = |it: &DatedState| {
            it.is_corrected && (contradicts(&it.state, state) || self.names_other_borrower(report))
        };
        if !report.correction
            && !self.is_backfill
            && !is_error
            && self.row.state_at(as_of).is_some_and(is_overruled)
        {
            return Ok(Merged::past(LoanResult::Superseded));
        }
        if self.names_other_borrower(report) {
            return self.merge_other_borrower(report);
        }
        let known = self.row.state_at(as_of);
        let is_new_correction = report.correction && !self.has_seen(report);
        let differs = known.is_some_and(|it| contradicts(&it.state, state));
        // Declaring a report an error needs no `correction`, unless a correction has had the last word.
        let is_replaced = is_new_correction && known.is_none_or(|it| it.state != *state)
            || (is_error && differs && known.is_some_and(|it| !it.is_corrected));
        if differs && !is_replaced {
            return Err(if report.correction {
                LoanCaveat::AlreadyCorrected
            } else {
                LoanCaveat::Conflict
            });
        }
        let latest = Some(self.row.latest.as_of).filter(|_| self.row.has_latest());
        let deciding = self.row.payment().map(|it| it.as_of);
        let covering = self.row.dated_payment().and_then(|it| it.covered_by);
        let changes_current = latest.is_some_and(|it| as_of > it)
            || covering.is_some_and(|at| {
                if is_error {
                    as_of >= at
                } else {
                    is_replaced && known.is_some_and(|it| it.observed_at() == at)
                }
            })
            || (is_replaced && [latest, deciding].contains(&Some(as_of)))
            || (is_error && known.is_none() && Some(as_of) > deciding);
        if let Some(at) = latest.filter(|_| self.is_backfill && changes_current) {
            return Err(LoanCaveat::NotPast(time(at)));
        }
        // A correction may name the right borrower for a time that an error or another borrower has voided.
        let is_void = known.is_none()
            && (Some(as_of) < self.row.voided_at || self.restores_document(report))
            && !(is_replaced && (self.is_backfill || !self.borrower.is_empty()));
        if is_void {
            let why = self.row.voided_at.map(|at| LoanCaveat::Voided(time(at)));
            return why
                .filter(|_| self.is_backfill)
                .map_or(Ok(dropped(report, why)), Err);
        }
        let is_current = self.is_backfill && latest.is_some_and(|it| as_of >= it);
        let is_restated = known.is_some() && !is_replaced;
        let before = (self.row.clone(), self.borrower.len());
        if is_replaced {
            self.forget_state(report);
        }
        if is_new_correction && !is_error && !is_current {
            self.remove_omitted_documents(report);
        }
        if is_error && latest.is_none() && as_of >= self.newest_as_of() {
            self.add_identifiers(&report.borrower);
            self.retract();
        }
        if !is_restated || !self.restores_document(report) {
            self.merge_history(&LoanReport {
                correction: is_replaced,
                ..report.clone()
            });
        }
        let is_same = (&self.row, self.borrower.len()) == (&before.0, before.1);
        let result = match (
            self.is_backfill || report.correction || is_replaced,
            is_same,
        ) {
            (false, _) => LoanResult::Superseded,
            (true, true) => LoanResult::Unchanged,
            (true, false) => LoanResult::Stored,
        };
        let caveat = if is_error && result != LoanResult::Superseded {
            latest
                .filter(|it| *it > as_of)
                .map(|it| LoanCaveat::LaterFlagStands(time(it)))
        } else {
            self.kept_document(report)
        };
        Ok(Merged {
            caveat,
            ..Merged::past(result)
        })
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

    fn merge_other_borrower(&mut self, report: &LoanReport) -> Result<Merged, LoanCaveat> {
        let as_of = report.state.as_of;
        let is_comparable = self.is_comparable(report);
        let is_known = self.row.state_at(as_of).is_some();
        let is_new_correction = report.correction && !self.has_seen(report);
        if is_new_correction
            && (if self.is_backfill {
                !self.row.has_latest()
            } else {
                is_known
            })
        {
            return Ok(self.correct_borrower(report));
        }
        if self.is_backfill && !is_comparable {
            return Err(LoanCaveat::EpochUnknown(self.stored.epoch));
        }
        if self.is_backfill || (is_new_correction && Some(as_of) > self.row.voided_at) {
            return Err(LoanCaveat::OtherBorrower);
        }
        if is_known && is_comparable {
            return Err(if report.correction {
                LoanCaveat::AlreadyCorrected
            } else {
                LoanCaveat::Conflict
            });
        }
        Ok(Merged {
            caveat: Some(LoanCaveat::OtherBorrower),
            ..Merged::past(LoanResult::Superseded)
        })
    }

    /// A loan has one borrower, so the later reports were wrong too. The new borrower is flagged only
    /// for the report that names them, and currently only if the loan has been unpaid ever since.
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
        (self.borrower_corrected, self.is_correction) = (true, true);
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
        }
    }
}

/// A late report that does not join the history. If it reports arrears, the outcome says why.
fn dropped(report: &LoanReport, why: Option<LoanCaveat>) -> Merged {
    let caveat = why.filter(|_| report.state.status().is_in_arrears());
    Merged {
        caveat,
        ..Merged::past(LoanResult::Superseded)
    }
}
