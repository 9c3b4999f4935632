//! The loans that need a decision after a dispute or because their list lacks them, with what a work list shows about each.

use interlock_engine::ledger::rows::LoanListRow;
use interlock_engine::replica::LoanIndex;
use interlock_wire::v1;
use tonic::Result;

use crate::approvals::pending_reinstatements;
use crate::queries::absent::describe_list;
use crate::{CaseworkService, read_store};

/// The most loans in the list.
const MAX_LISTED: usize = 1_000;

impl CaseworkService {
    pub(super) async fn loans_to_decide(&self) -> Result<v1::ListDisputedLoansResponse> {
        read_store(self, move |this| {
            let disputed = this.disputed_loans()?;
            let absent_rows = LoanIndex::Absent.loans(&this.store, MAX_LISTED + 1)?;
            let more = disputed.len().max(absent_rows.len()) > MAX_LISTED;

            let requests = pending_reinstatements(&this)?;
            let mut loans = Vec::new();
            for listed in disputed.into_iter().take(MAX_LISTED) {
                loans.push(v1::DisputedLoan {
                    borrower: this.borrower_of_loan(&listed.loan)?,
                    pending_request: requests.get(&listed.loan).copied().unwrap_or_default(),
                    standing: listed.standing,
                    loan: listed.loan,
                });
            }

            let mut absent = Vec::new();
            for row in absent_rows.iter().take(MAX_LISTED) {
                absent.push(v1::AbsentLoan {
                    loan: row.number().to_owned(),
                    absence: this.absence(row)?,
                    borrower: this.borrower_of_loan(row.number())?,
                });
            }

            let lists = LoanListRow::all(&this.store)?;
            let unconfirmed = lists.iter().filter(|it| it.totals.unconfirmed > 0);
            Ok(v1::ListDisputedLoansResponse {
                loans,
                more,
                absent,
                unconfirmed_lists: unconfirmed.map(describe_list).collect(),
            })
        })
        .await
    }
}
