//! Checks the loans in a lender's results against the model. Shared loans were granted when the history began,
//! and the others have no grant date.

use interlock_wire::v1;
use interlock_wire::v1::reports_client::ReportsClient;

use super::Driver;
use super::reports::all;
use crate::lifecycle::cast::Lender;
use crate::lifecycle::history::Status;
use crate::lifecycle::model::Report;
use crate::lifecycle::model::policy::DAY;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) async fn check_results(&self, lender: Lender) -> tonic::Result<()> {
        if self.cluster.target.is_release() {
            return Ok(());
        }
        let window = (self.model.now / DAY).clamp(1, 730);
        let (window_days, end) = (u32::try_from(window).ok(), window * DAY);
        let request =
            v1::ReportResultsRequest { window_days, bad_days: Some(1), ..Default::default() };
        let mut client = ReportsClient::new(self.channel(lender));
        let last = all(client.report_results(request).await?).await?.pop();
        let results = last.and_then(|it| it.results).expect("the last part has the counts");
        let mut counts = [0_u64; 4];
        for loans in results.measures.into_iter().filter_map(|it| it.loans).chain(results.unmatched)
        {
            for (count, total) in
                counts.iter_mut().zip([loans.good, loans.bad, loans.immature, loans.unknown])
            {
                *count += total.unwrap_or_default().count;
            }
        }
        let [good, bad, immature, unknown] = counts;

        let is_bad = |report: &Report| match report.status {
            Status::Overdue(days) => report.as_of - (i64::from(days) - 1) * DAY <= end,
            status => status == Status::WrittenOff && report.as_of <= end,
        };
        let (mut expected, mut least_bad, mut most_bad) = ([0_u64; 3], 0_u64, 0_u64);
        for (loan, account) in self.model.accounts.iter().filter(|(loan, _)| loan.0 == lender) {
            let backfilled = account.backfilled.iter().max_by_key(|it| it.as_of).copied();
            let shown = account.stored().or(backfilled).filter(|it| it.status != Status::InError);
            let Some(shown) = shown else { continue };
            if !loan.is_shared() || account.stored().is_none() {
                expected[0] += 1;
            } else if self.model.now < end {
                expected[1] += 1;
            } else {
                expected[2] += 1;
                // Earlier reports may be void.
                least_bad += u64::from(is_bad(&shown));
                most_bad += u64::from(account.delivered.iter().any(is_bad));
            }
        }
        let what = format!("the [undated, immature, mature] loans in the results of {lender:?}");
        let got = [results.undated_loans, immature, good + bad + unknown];
        self.compare(Check::Report, what, &got, &expected);
        let what = format!("the bad loans in the results of {lender:?}");
        self.compare(Check::Report, what, &bad, &bad.clamp(least_bad, most_bad));
        self.check_last_audit_entry(lender, "REPORT").await
    }
}
