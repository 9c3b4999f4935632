//! Turns a request to reinstate a loan into the report that does so.

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::local::Actor;
use interlock_engine::replica::LoanReport;
use interlock_record::MAX_CASE_REF_BYTES;
use interlock_wire::{Violations, v1};
use tonic::Result;

use super::report::check_text;
use super::{LoansService, diagnostic, outcome};
use crate::borrower::{Borrower, Resolver};
use crate::read_store;
use crate::requests::non_empty;

impl LoansService {
    /// The loan's latest report with `new_facts` and the new notice, or the outcome if that would reinstate nothing.
    pub(super) async fn reinstating_report(
        &self,
        resolver: &Resolver,
        request: v1::LoanReinstatement,
        author: &Actor,
    ) -> Result<Result<LoanReport, v1::LoanOutcome>> {
        let number = request.loan.clone();
        let stored = read_store(self, move |this| {
            let stored = this.stored_loan(&number)?;
            let Some(row) = stored.map(|it| it.row).filter(LoanRow::has_latest) else {
                return Ok(None);
            };
            let standing = this.loan_standing(&number, &row)?;
            Ok(Some((row, standing)))
        })
        .await?;

        let mut violations = Violations::default();
        let notice = &request.notice_ref;
        let borrower = stored.as_ref().map(|(row, _)| Borrower {
            identifiers: row.borrower(),
            by_tag: true,
            ..Borrower::default()
        });
        check_text(
            resolver,
            "reinstate.notice_ref",
            (notice, MAX_CASE_REF_BYTES),
            borrower.as_ref(),
            &mut violations,
        );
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

        let notice = non_empty(notice);
        let lost_at = standing.reversible_since();
        // A retry must not be refused because the first attempt has succeeded.
        if lost_at.is_none() && row.reinstated_at.is_some() && row.reinstatement_notice == notice {
            return Ok(Err(v1::LoanOutcome {
                result: v1::LoanResult::Unchanged.into(),
                ..Default::default()
            }));
        }

        // The state keeps its date. With a later one, it would supersede real reports that are yet to arrive.
        let mut state = row.latest.clone();
        state.notice = notice;
        let report = LoanReport {
            new_facts: true,
            reinstated_at: Some(self.now().micros()).max(lost_at.map(|at| at + 1)),
            ..LoanReport::repeating(request.loan, &row, state)
        };

        let checked = standing.check_reinstatement(&row, &report, author);
        Ok(checked
            .map(|()| report)
            .map_err(|caveat| outcome::refused(diagnostic(caveat, 0))))
    }
}
