//! Loan reports, beside flags in calls of the same size.

use std::time::SystemTime;

use anyhow::ensure;
use clap::Args;
use interlock_torture::consent::NOTICE;
use interlock_wire::v1;
use interlock_wire::v1::loans_client::LoansClient;
use tonic::transport::Channel;

use crate::harness::api::Link;
use crate::harness::borrowers::Borrower;
use crate::harness::callers::Caller;
use crate::harness::load::BATCH;
use crate::harness::measurement::Schedule;
use crate::harness::own_node::{NOTICE_DELAY, OwnNode, Site, Tcp};
use crate::harness::samples::Row;

/// The number of callers, and of loans in each call.
const SHAPES: [(usize, u64); 2] = [(16, 1), (1, BATCH)];

/// `ReportLoans` for overdue loans, singly and in batches.
#[derive(Debug, Args)]
pub(crate) struct Loans {
    #[command(flatten)]
    site: Site,
}

impl Loans {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let node = OwnNode::fresh(&self.site, Tcp::Plain).await?;
        let mut rows = Vec::new();
        for (callers, per_call) in SHAPES {
            let links = node.socket.links(callers).await?;
            let flags = node.flags(&links, per_call);
            let reports = links.into_iter().map(|it| LoanReports::new(it, per_call));
            let reports = node.case(reports).deferring(NOTICE_DELAY);
            let [reports, flags] = schedule.compare([reports, flags]).await?;
            let flags = flags.rate("  floor: flags", "flags/s");
            let name = format!("loans, {callers} callers, {per_call} per call");
            rows.extend([reports.rate(name, "loans/s").beside(&flags), flags]);
        }
        Ok(rows)
    }
}

/// `ReportLoans` for new, overdue loans.
pub(crate) struct LoanReports {
    client: LoansClient<Channel>,
    link: Link,
    per_call: u64,
}

impl LoanReports {
    pub(crate) fn new(link: Link, per_call: u64) -> Self {
        Self {
            client: LoansClient::new(link.channel.clone()),
            link,
            per_call,
        }
    }
}

impl Caller for LoanReports {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let loans = Borrower::fresh(self.per_call)
            .map(|number| overdue(Borrower(number)))
            .collect();
        let request = v1::ReportLoansRequest {
            loans,
            ..Default::default()
        };
        let answer = self
            .client
            .report_loans(self.link.request(request))
            .await?
            .into_inner();
        let failed = answer
            .outcomes
            .iter()
            .find(|it| it.result() != v1::LoanResult::Applied);
        ensure!(failed.is_none(), "a report was not applied: {failed:?}");
        Ok(self.per_call)
    }
}

pub(crate) fn overdue(borrower: Borrower) -> v1::LoanReport {
    let by = Some(v1::identifier::By::Value(borrower.id_number()));
    let identifiers = vec![v1::Identifier {
        id_type: v1::IdType::IdNumber.into(),
        by,
    }];
    v1::LoanReport {
        loan: borrower.case_ref(),
        borrower: Some(v1::Borrower {
            identifiers,
            ..Default::default()
        }),
        as_of: Some(SystemTime::now().into()),
        status: v1::LoanStatus::Overdue.into(),
        days_overdue: 65,
        applied_measure: Some(v1::Measure::Freeze.into()),
        notice_ref: NOTICE.to_owned(),
        ..Default::default()
    }
}
