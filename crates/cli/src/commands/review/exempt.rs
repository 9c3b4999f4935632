//! `interlock review exempt`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::Measure;
use interlock_wire::v1;

use crate::client::{ActArgs, ActFields};
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::Told as _;
use crate::times::{self, TypedTime};
use crate::view::timestamp;

/// Limit the measure for a borrower until a date, at this member only.
///
/// Until then, no measure more severe than --greatest is applied, regardless of the decision.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review exempt --id-number 11010519491231002X --greatest REVIEW --until 2027-05-31 \\
      --by li.na --why 'case C-2041: identity theft reported to the police'")]
pub(crate) struct Exempt {
    /// The most severe measure that may be applied.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    greatest: Measure,
    /// End time: 30d (from now), 2027-06-30 (end of day), "2027-06-30 18:30" or an exact time.
    #[arg(long, value_name = "TIME", value_parser = times::until)]
    until: TypedTime,
    #[command(flatten)]
    act: ActArgs,
}

impl Exempt {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let greatest = wire(self.greatest);
        let until = self.until.at(&self.act.node).await?;
        let until = Some(timestamp(until.told("--until")));
        let request = |fields| {
            let ActFields {
                subject,
                borrower,
                by,
                why,
                idempotency_key,
            } = fields;
            v1::ExemptRequest {
                subject,
                greatest,
                until,
                by,
                why,
                idempotency_key,
                borrower,
                if_unchanged_since: None,
            }
        };
        self.act.act(output, request, Client::exempt).await
    }
}
