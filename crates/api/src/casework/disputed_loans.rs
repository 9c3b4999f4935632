//! The loans that need a decision after a dispute, with what a work list shows about each.

use interlock_wire::v1;
use tonic::Status;

use super::super::approvals::pending_reinstatements;
use super::super::{CaseworkService, read_store};

/// The most loans in the list.
const MAX_LISTED: usize = 1_000;

impl CaseworkService {
    pub(super) async fn loans_to_decide(&self) -> Result<v1::ListDisputedLoansResponse, Status> {
        let this = self.clone();
        read_store(move || {
            let disputed = this.disputed_loans()?;
            if disputed.is_empty() {
                return Ok(v1::ListDisputedLoansResponse::default());
            }

            let more = disputed.len() > MAX_LISTED;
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
            Ok(v1::ListDisputedLoansResponse { loans, more })
        })
        .await
    }
}
