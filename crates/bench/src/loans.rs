//! Loan reports, beside the same number of plain flags.

use std::time::SystemTime;

use anyhow::ensure;
use clap::Args;
use interlock_wire::v1;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::platform_client::PlatformClient;

use crate::api::{device, fresh_name, hard_flag, raise};
use crate::callers::{call_at_once, channels};
use crate::samples::Row;

/// The number of callers, and of loans in each call.
const SHAPES: [(usize, usize); 2] = [(16, 1), (1, 1_000)];

/// `ReportLoans` for overdue loans, singly and in batches.
#[derive(Debug, Args)]
pub(crate) struct Loans {
    /// The node.
    #[arg(long, value_name = "ADDR")]
    node: String,
    /// How many loans each measurement reports.
    #[arg(long)]
    count: usize,
}

impl Loans {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        for (callers, batch) in SHAPES {
            let (calls, channels) =
                (self.count.div_ceil(batch), channels(&self.node, callers).await?);
            let run = fresh_name()?;
            let flags = call_at_once(channels.clone(), calls, move |channel, call| {
                let flags =
                    (0..batch).flat_map(|it| hard_flag(device(format!("{run}-{call}-{it}"))).flags);
                let request =
                    v1::RaiseFlagsRequest { flags: flags.collect(), ..Default::default() };
                async move { raise(&mut PlatformClient::new(channel), request).await }
            });
            let raised = Row::rate("", calls * batch, flags.await?.0, "/s").value();
            let run = fresh_name()?;
            let reports = call_at_once(channels, calls, move |channel, call| {
                let loans = (0..batch).map(|it| overdue(&format!("{run}-{call}-{it}"))).collect();
                let request = v1::ReportLoansRequest { loans, ..Default::default() };
                async move {
                    let answer =
                        LoansClient::new(channel).report_loans(request).await?.into_inner();
                    let failed =
                        answer.outcomes.iter().find(|it| it.result() != v1::LoanResult::Applied);
                    ensure!(failed.is_none(), "a report was not applied: {failed:?}");
                    Ok(())
                }
            });
            let name = format!("{callers} callers, batches of {batch}, beside flags raised");
            rows.push(Row::rate(name, calls * batch, reports.await?.0, "loans/s").over(raised));
        }
        Ok(rows)
    }
}

fn overdue(name: &str) -> v1::LoanReport {
    let by = Some(v1::identifier::By::Value(format!("device-{name}")));
    let identifiers = vec![v1::Identifier { id_type: v1::IdType::Device.into(), by }];
    v1::LoanReport {
        loan: format!("L-{name}"),
        borrower: Some(v1::Borrower { identifiers, ..Default::default() }),
        as_of: Some(SystemTime::now().into()),
        status: v1::LoanStatus::Overdue.into(),
        days_overdue: 95,
        applied_measure: Some(v1::Measure::Lock.into()),
        ..Default::default()
    }
}
