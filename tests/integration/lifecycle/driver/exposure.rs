//! Checks a lender's loans at risk against the model, and against the cases of their borrowers.

use std::collections::BTreeSet;

use interlock_wire::v1::reports_client::ReportsClient;
use interlock_wire::v1::{self, Measure};

use super::Driver;
use super::casework::case_request;
use super::reports::all;
use crate::lifecycle::cast::{LENDERS, Lender, Person};
use crate::lifecycle::history::Status;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) async fn check_exposure(&self, lender: Lender) -> tonic::Result<()> {
        let mut client = ReportsClient::new(self.channel(lender));
        let request = v1::ExportExposureRequest {
            purpose: "portfolio review".to_owned(),
            include_mild: true,
            ..Default::default()
        };
        let parts = all(client.export_exposure(request).await?).await?;
        let rows: Vec<_> = parts.into_iter().flat_map(|it| it.exposed_loans).collect();

        for row in &rows {
            let what = format!("whether {} is mild in the exposure of {lender:?}", row.loan);
            let is_mild = row.worst_measure() == Measure::None;
            self.compare(Check::Report, what, &row.mild, &is_mild);

            let request = v1::GetCaseRequest {
                borrower: row.borrower.clone(),
                ..case_request()
            };
            let case = self.casework(lender).get_case(request).await?.into_inner();
            let decision = case.explanation.and_then(|it| it.decision);
            let what = format!("the measure of {} in the exposure of {lender:?}", row.loan);
            self.compare(
                Check::Report,
                what,
                &Some((row.apply(), row.result())),
                &decision.map(|it| (it.apply(), it.result())),
            );
        }

        for (loan, account) in self.model.accounts.iter().filter(|it| it.0.0 == lender) {
            let Some(report) = account.stored() else {
                continue;
            };
            let others = self.other_flagging_lenders(lender, report.borrower);
            let has_ended = account.has_left_list
                || report.status.is_sale()
                || [Status::Settled, Status::InError].contains(&report.status);
            let has_current_tags = !report.by_phone && report.as_of > self.model.rotated_at;
            let has_measure = *self.model.decided(report.borrower).start() > Measure::None;
            // Without a measure, the other lenders' flags are arrears: a victim's marker gives REVIEW.
            let may_be_listed = has_measure || report.status != Status::WrittenOff;

            let row = rows.iter().find(|it| it.loan == loan.number());
            let expected = if self.model.split.contains(&report.borrower) {
                continue;
            } else if has_ended || others == 0 || account.is_denied_by(report.borrower) {
                None
            } else if has_current_tags && may_be_listed {
                Some(others)
            } else {
                continue;
            };
            let what = format!("the other lenders of {loan:?} in the exposure");
            let got = row.map(|it| it.other_lenders as usize);
            self.compare(Check::Report, what, &got, &expected);
        }
        Ok(())
    }

    fn other_flagging_lenders(&self, lender: Lender, person: Person) -> usize {
        let protects = |it: &Lender| self.model.between(*it, person).protected.is_some();
        let mut lenders: BTreeSet<_> = LENDERS.into_iter().filter(protects).collect();
        lenders.extend(self.model.flags(person).map(|(loan, _)| loan.0));
        lenders.remove(&lender);
        lenders.len()
    }
}
