//! A borrower who defaults at a simulated lender whenever they default at the developer's node.
//!
//! A standing flag cannot do this: under the policy `cautious`, one that completes a lock triggers REVIEW
//! by itself, so nobody would lend.

use std::time::Duration;

use interlock_admin::clock::now;
use interlock_client::identifier;
use interlock_record::{IdType, Span};
use interlock_wire::v1::{self, LoanStatus, Measure, Reason, Severity, Subject};
use tokio::time::sleep;

use super::flags::warn;
use super::home::OWN_MEMBER;
use super::identifiers::Cause;
use super::lenders::{Lenders, REFERENCE};
use crate::drafts;

/// The simulated lender that has the other loan.
const LENDER: usize = 0;
/// Enough for a CRITICAL flag.
const DAYS_OVERDUE: u32 = 95;
/// Older than any activity rule of the policy counts.
const LOAN_AGE: Span = Span::from_days(180);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

impl Lenders {
    /// Reports the simulated loan.
    ///
    /// # Errors
    /// When the lender's node does not accept it in time.
    pub(super) async fn lend_to_defaulter(&self) -> anyhow::Result<()> {
        self.update_loan(&self.defaulter(), None).await?;
        Ok(())
    }

    /// Keeps that loan overdue for as long as the developer's is.
    pub(super) async fn follow_defaulter(&self) {
        let borrower = self.defaulter();
        let mut reported = None;
        loop {
            let updated = self.update_loan(&borrower, reported).await;
            reported = warn("cannot report the defaulter's loan", updated);
            sleep(POLL_INTERVAL).await;
        }
    }

    fn defaulter(&self) -> Subject {
        let row = self
            .identifiers
            .iter()
            .find(|row| row.cause == Cause::SecondDefault)
            .expect("the sandbox has this borrower");
        identifier(IdType::IdNumber, row.id_number)
    }

    /// Reports the loan if its status has changed, and returns that status.
    async fn update_loan(
        &self,
        borrower: &Subject,
        reported: Option<LoanStatus>,
    ) -> anyhow::Result<LoanStatus> {
        let request = v1::ExplainRequest {
            subject: Some(borrower.clone()),
            ..Default::default()
        };
        let flags = self.nodes[LENDER].call(&request).await?.flags;
        let granted_at = now().minus(LOAN_AGE);
        let mut report = drafts::loan(
            "L-defaulter",
            borrower.clone(),
            LoanStatus::Current,
            granted_at,
        );
        if flags.iter().any(is_own_default) {
            report.set_status(LoanStatus::Overdue);
            report.set_applied_measure(Measure::Lock);
            report.days_overdue = DAYS_OVERDUE;
            REFERENCE.clone_into(&mut report.notice_ref);
        }
        let status = report.status();
        if reported != Some(status) {
            self.write(LENDER, &drafts::loans(vec![report])).await?;
        }
        Ok(status)
    }
}

fn is_own_default(flag: &v1::FlagAccount) -> bool {
    flag.issuer == OWN_MEMBER
        && flag.reason() == Reason::Overdue
        && flag.severity() >= Severity::High
        && flag.points > 0
}
