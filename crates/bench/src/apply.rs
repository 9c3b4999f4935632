//! Applications that are checked while they wait, beside a plain look-up and a plain flag of as many callers.

use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::platform_client::PlatformClient;

use crate::api::{device, fresh_name, hard_flag, raise};
use crate::callers::{call_at_once, channels};
use crate::samples::Row;

/// `CheckApplication` by callers at the same time.
#[derive(Debug, Args)]
pub(crate) struct Apply {
    /// The node.
    #[arg(long, value_name = "ADDR")]
    node: String,
    /// How many callers; may be repeated.
    #[arg(long = "callers", default_values_t = [1, 16, 256])]
    callers: Vec<usize>,
    /// How many calls the callers make together, for each caller at least ten.
    #[arg(long, default_value_t = 2_000)]
    applications: usize,
}

impl Apply {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        for callers in &self.callers {
            let calls = self.applications.max(callers * 10);
            let run: Arc<str> = fresh_name()?.into();
            let subject = |run: &str, number: usize| device(format!("apply-{run}-{number}"));

            let of = run.clone();
            let look_ups = call_at_once(
                channels(&self.node, *callers).await?,
                calls,
                move |channel, number| {
                    let subjects = vec![subject(&of, number)];
                    async move {
                        let request = v1::LookupRequest { subjects, ..Default::default() };
                        PlatformClient::new(channel).lookup(request).await?;
                        Ok(())
                    }
                },
            );
            let (_, look_ups) = look_ups.await?;
            let of = run.clone();
            let flags = call_at_once(
                channels(&self.node, *callers).await?,
                calls,
                move |channel, number| {
                    let request = hard_flag(device(format!("flag-{of}-{number}")));
                    async move { raise(&mut PlatformClient::new(channel), request).await }
                },
            );
            let (took, flags) = flags.await?;
            let raised = Row::rate("", flags.len(), took, "/s").value();
            let checks = call_at_once(
                channels(&self.node, *callers).await?,
                calls,
                move |channel, number| {
                    let request = v1::CheckApplicationRequest {
                        applicant: Some(v1::Applicant {
                            identifiers: vec![subject(&run, number)],
                            customer: String::new(),
                        }),
                        case_ref: format!("A-{number}"),
                        ..Default::default()
                    };
                    async move {
                        ActivitiesClient::new(channel).check_application(request).await?;
                        Ok(())
                    }
                },
            );
            let (took, checks) = checks.await?;
            let name = format!("checked, {callers} callers, beside flags raised");
            rows.push(Row::rate(name, checks.len(), took, "applications/s").over(raised));
            let median = |spans: Vec<Duration>| Row::spans("", spans).value();
            let name = format!("until answered, {callers} callers, beside a flag");
            rows.push(Row::spans(name, checks.clone()).over(median(flags)));
            let name = format!("until answered, {callers} callers, beside a look-up");
            rows.push(Row::spans(name, checks).over(median(look_ups)));
        }
        Ok(rows)
    }
}
