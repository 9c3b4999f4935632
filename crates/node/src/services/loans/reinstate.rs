//! Turns a request to reinstate a loan into the report that does so.

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::local::Actor;
use interlock_engine::replica::{LoanCaveat, LoanReport};
use interlock_record::{MAX_CASE_REF_BYTES, Span};
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::LoansService;
use crate::services::borrower::Resolver;
use crate::services::common::requests::non_empty;
use crate::services::read_store;

impl LoansService {
    /// The loan's latest report with `new_facts` and the new notice, or why that would reinstate nothing.
    pub(super) async fn reinstating_report(
        &self,
        resolver: &Resolver,
        request: v1::LoanReinstatement,
        author: &Actor,
    ) -> Result<Result<LoanReport, LoanCaveat>, Status> {
        let this = self.clone();
        let number = request.loan.clone();
        let stored = read_store(move || {
            let charters = this.charters.now();
            let stored = this.evidence_reader(&charters).loan(&number)?;
            let Some(row) = stored.map(|it| it.row).filter(LoanRow::has_latest) else {
                return Ok(None);
            };
            let standing = this.loan_standing(&number, &row)?;
            Ok(Some((row, standing)))
        })
        .await?;

        let mut violations = Violations::default();
        let notice = &request.notice_ref;
        let field = "reinstate.notice_ref";
        if notice.len() > MAX_CASE_REF_BYTES || notice.chars().any(char::is_control) {
            let message =
                format!("expected at most {MAX_CASE_REF_BYTES} bytes without control characters");
            violations.add(field, message);
        }
        resolver.check_reference(field, notice, None, &mut violations);
        match &stored {
            None => violations.add(
                "reinstate.loan",
                "no report of this loan is stored: check its number, or report it with new_facts",
            ),
            // The row's tags would pass for current ones.
            Some((row, _)) if row.epoch != resolver.epoch => violations.add(
                "reinstate.loan",
                "the pepper has changed since this loan was reported: report it again first",
            ),
            Some(_) => {}
        }
        let (row, standing) = violations.finish(stored)?;

        // Repeating the latest report claims nothing new about the loan. But only a report from after
        // the dispute can reinstate it: the earliest such date supersedes the fewest real reports.
        let mut state = row.latest.clone();
        if let Some(lost_at) = standing.reversible_since()
            && state.as_of <= lost_at
        {
            let just_after = lost_at + Span::from_secs(1).micros();
            state.as_of = just_after.min(self.now().micros());
        }
        if self.settings.loans.confirm_reinstatement || !notice.is_empty() {
            state.notice = non_empty(notice);
        }

        // A retry must not be refused because the first attempt has succeeded.
        let is_retry = row.reinstated_at == Some(state.as_of) && row.latest == state;
        let checked = if is_retry {
            Ok(())
        } else {
            standing.check_reinstatement(&row, &state, author, &self.settings.loans)
        };
        Ok(checked.map(|()| LoanReport {
            new_facts: true,
            ..LoanReport::repeating(request.loan, &row, state)
        }))
    }
}
