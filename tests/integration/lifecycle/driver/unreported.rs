//! Checks the warnings about unreported arrears against the model, whenever days have passed.
//!
//! The model does not know when a flag was signed, only that this was before the wait. So it gives
//! bounds: what may be named, and what must be.

use interlock_wire::v1;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::reports_client::ReportsClient;

use super::books::time;
use super::reports::all;
use super::{Check, Driver, LENDERS, Lender, Op};
use crate::eventually;
use crate::lifecycle::model::policy::{self, DAY, FLAG_LIFE};

/// How long a node waits for a monthly list.
const MONTHLY_GAP: i64 = 34 * DAY;
/// The policy has no decay, so the warning starts a week before a flag expires.
const STALE_AFTER: i64 = FLAG_LIFE - 7 * DAY;
const SILENT_AFTER: i64 = MONTHLY_GAP + FLAG_LIFE / 3;

impl Driver<'_> {
    pub(super) async fn check_unreported_arrears(&self, lender: Lender) -> tonic::Result<()> {
        let waited = match self.op {
            Op::WaitDays(days) => days * DAY,
            _ => return Ok(()),
        };
        let status = eventually("the arrears are scanned", async || {
            let mut operator = OperatorClient::new(self.channel(lender));
            let response = operator
                .get_reporting_status(v1::GetReportingStatusRequest {})
                .await;
            let status = response.map_err(|it| it.to_string())?.into_inner().status;
            status
                .filter(|it| time(it.checked_at) >= self.model.now)
                .ok_or_else(|| "no current result".to_owned())
        })
        .await;
        let mut reports = ReportsClient::new(self.channel(lender));
        let parts = all(reports
            .export_stale_loans(v1::ExportStaleLoansRequest::default())
            .await?)
        .await?;
        let mut stale: Vec<_> = parts.into_iter().flat_map(|it| it.stale_loans).collect();
        let unreported = stale.iter().filter(|it| it.report_due_at.is_some());
        self.compare(
            Check::UnreportedArrears,
            format!("the number of unreported flagged loans at {lender:?}"),
            &status.unreported_flagged_loans,
            &(unreported.count() as u64),
        );

        let age = |it: &v1::StaleLoan| time(status.checked_at) + FLAG_LIFE - time(it.expires_at);
        stale.retain(|it| it.report_due_at.is_none() || age(it) >= STALE_AFTER);
        let what = format!("the number of stale loans at {lender:?}");
        self.compare(
            Check::UnreportedArrears,
            what,
            &status.stale_loans,
            &(stale.len() as u64),
        );
        self.check_stale_loans(lender, &stale, time(status.checked_at), waited);
        self.check_silent_members(lender, &status, waited);
        Ok(())
    }

    fn check_stale_loans(&self, lender: Lender, stale: &[v1::StaleLoan], now: i64, waited: i64) {
        for (loan, account) in self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender)
        {
            let is_right = if let Some(listed) = stale.iter().find(|it| it.loan == loan.number()) {
                let observed_at = time(listed.expires_at) - FLAG_LIFE;
                let has_left_arrears = account.stored().is_some_and(|it| {
                    it.as_of > observed_at && policy::severity(it.status).is_none()
                });
                // After a split, a flag that the model has replaced may remain on the old tag.
                (account.flag.is_some() || !self.model.split.is_empty())
                    && !has_left_arrears
                    && (STALE_AFTER..FLAG_LIFE).contains(&(now - observed_at))
            } else {
                let due = if waited >= MONTHLY_GAP {
                    STALE_AFTER
                } else {
                    FLAG_LIFE - DAY
                };
                !account
                    .flag
                    .zip(account.delivered.last())
                    .is_some_and(|(flag, last)| {
                        last.as_of == flag.observed_at
                            && policy::severity(last.status).is_some()
                            && account.backfilled.iter().all(|it| it.as_of < last.as_of)
                            && (due..FLAG_LIFE).contains(&(now - flag.observed_at))
                    })
            };
            let what = format!(
                "whether {stale:?} is right about {loan:?} with {:?}",
                account.flag
            );
            self.compare(Check::UnreportedArrears, what, &is_right, &true);
        }
    }

    fn check_silent_members(&self, lender: Lender, status: &v1::ReportingStatus, waited: i64) {
        let now = time(status.checked_at);
        for member in LENDERS {
            let accounts = self
                .model
                .accounts
                .iter()
                .filter(|(loan, _)| loan.0 == member);
            let latest = accounts
                .filter_map(|(_, it)| it.flag)
                .map(|it| it.observed_at)
                .max();
            let named = if member == lender {
                status.own_silence.as_slice()
            } else {
                status.silent_members.as_slice()
            };
            let is_right = if let Some(silent) = named.iter().find(|it| it.member == member.name())
            {
                let signed_at = time(silent.last_flag_at);
                now - signed_at >= SILENT_AFTER && latest <= Some(signed_at)
            } else {
                // The check of retention raises flags that the model does not have.
                waited < SILENT_AFTER
                    || self.model.trimming == Some(member)
                    || latest.is_none_or(|at| now - at >= FLAG_LIFE)
            };
            let what = format!("whether {status:?} at {lender:?} is right about {member:?}");
            self.compare(Check::UnreportedArrears, what, &is_right, &true);
        }
    }
}
