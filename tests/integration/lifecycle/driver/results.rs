//! Checks the loans in a lender's results against the model. Shared loans were granted when the history began,
//! and the others have no grant date.

use std::collections::BTreeMap;

use interlock_wire::v1;
use interlock_wire::v1::reports_client::ReportsClient;

use super::Driver;
use super::people::is_degraded;
use super::reports::all;
use crate::lifecycle::cast::{Lender, Loan, Person};
use crate::lifecycle::history::{Op, Status};
use crate::lifecycle::model::policy::DAY;
use crate::lifecycle::model::{Report, Sharing};
use crate::lifecycle::violation::Check;

/// For how long a node keeps every check. Later, a match depends on when its daily scan has run.
const CHECK_LIFE: i64 = 90 * DAY;

/// A person's first application to a lender, which the reports of their first loan name.
pub(super) struct FirstApplication {
    at: i64,
    measure: v1::Measure,
    /// Whether a dispute, a restore or a standby's crash may have removed its check, or results leave it out.
    may_be_gone: bool,
}

impl Driver<'_> {
    pub(super) fn note_application(
        &mut self,
        lender: Lender,
        person: Person,
        answer: &v1::CheckApplicationResponse,
    ) {
        let may_be_gone =
            (lender == Lender::Acme && self.cluster.target.has_siblings) || is_degraded(answer);
        let first = FirstApplication {
            at: self.model.now,
            measure: answer.apply(),
            may_be_gone,
        };
        self.first_applications
            .entry((lender, person))
            .or_insert(first);
    }

    fn named_application(&self, loan: Loan, report: Report) -> Option<&FirstApplication> {
        let first = self.first_applications.get(&(loan.0, report.borrower));
        first.filter(|it| loan.2 == 1 && it.at < report.as_of)
    }

    /// A report's `application`. The other shared loans name A-0, which was never checked.
    pub(super) fn application_number(&self, loan: Loan, report: Report) -> String {
        if !loan.is_shared() {
            return String::new();
        }
        format!(
            "A-{}",
            self.named_application(loan, report).map_or(0, |it| it.at)
        )
    }

    /// A loan counts under the answer to the application that it names, if that came by the day of the grant.
    /// No other check of its borrower takes that place.
    pub(super) async fn check_named_applications(&mut self) -> tonic::Result<()> {
        for (key, first) in &mut self.first_applications {
            first.may_be_gone |= match self.op {
                Op::Restore(at, _) => at == key.0,
                Op::DisputeApplications(_, who, it) => who == key.1 && it != v1::Outcome::Rejected,
                _ => false,
            };
        }
        // The report also stores the new check, which a later kill could otherwise lose.
        let ((Op::Apply(lender, _) | Op::ConfirmAfterLoss(lender), _)
        | (_, Some(Loan(lender, ..)))) = (self.op, self.op.loan())
        else {
            return Ok(());
        };
        if self.model.sharing == Sharing::CounterDown
            || self.first_applications.keys().all(|it| it.0 != lender)
        {
            return Ok(());
        }
        // By measure: the loans in the results, and the least and most to expect.
        let mut counts = BTreeMap::<v1::Measure, [u64; 3]>::new();
        for row in self
            .results(lender, v1::ReportResultsRequest::default())
            .await?
            .measures
        {
            let (measure, loans) = (row.sharing(), row.loans.unwrap_or_default());
            for total in [loans.good, loans.bad, loans.immature, loans.unknown] {
                counts.entry(measure).or_default()[0] += total.unwrap_or_default().count;
            }
        }
        for (loan, account) in self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender)
        {
            let stored = account.stored().filter(|it| it.status != Status::InError);
            let named = stored.and_then(|it| self.named_application(*loan, it));
            if let Some(first) = named.filter(|it| it.at < DAY) {
                let [_, least, most] = counts.entry(first.measure).or_default();
                *least += u64::from(!first.may_be_gone && self.model.now < CHECK_LIFE);
                *most += 1;
            }
        }
        for (measure, [got, least, most]) in counts {
            let what = format!("the loans granted at {measure:?} in the results of {lender:?}");
            self.compare(Check::Report, what, &got, &got.clamp(least, most));
        }
        Ok(())
    }

    async fn results(
        &self,
        lender: Lender,
        request: v1::ReportResultsRequest,
    ) -> tonic::Result<v1::LenderResults> {
        let mut client = ReportsClient::new(self.channel(lender));
        let last = all(client.report_results(request).await?).await?.pop();
        Ok(last
            .and_then(|it| it.results)
            .expect("the last part has the counts"))
    }

    pub(super) async fn check_results(&self, lender: Lender) -> tonic::Result<()> {
        let window = (self.model.now / DAY).clamp(1, 730);
        let (window_days, end) = (u32::try_from(window).ok(), window * DAY);
        let request = v1::ReportResultsRequest {
            window_days,
            bad_days: Some(1),
            ..Default::default()
        };
        let results = self.results(lender, request).await?;
        let mut counts = [0_u64; 4];
        for loans in results
            .measures
            .into_iter()
            .filter_map(|it| it.loans)
            .chain(results.unmatched)
        {
            for (count, total) in
                counts
                    .iter_mut()
                    .zip([loans.good, loans.bad, loans.immature, loans.unknown])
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
        for (loan, account) in self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender)
        {
            let backfilled = account.backfilled.iter().max_by_key(|it| it.as_of).copied();
            let shown = account
                .stored()
                .or(backfilled)
                .filter(|it| it.status != Status::InError);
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
