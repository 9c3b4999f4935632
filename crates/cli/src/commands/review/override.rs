//! `interlock review override`.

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

/// Set the measure for a borrower until a date, at this member only.
///
/// Until then, this measure is applied regardless of the decision. The maximum is LOCK: CLOSE can
/// only be confirmed (`interlock review confirm`).
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review override --device dev-7 --measure NONE --until 30d \\
      --by li.na --why 'case C-2041: wrong person, flags are being withdrawn'")]
pub(crate) struct Override {
    /// The measure to apply.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    measure: Measure,
    /// End time: 30d (from now), 2027-06-30 (end of day), "2027-06-30 18:30" or an exact time.
    #[arg(long, value_name = "TIME", value_parser = times::until)]
    until: TypedTime,
    #[command(flatten)]
    act: ActArgs,
}

impl Override {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let measure = wire(self.measure);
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
            v1::OverrideRequest {
                subject,
                measure,
                until,
                by,
                why,
                idempotency_key,
                borrower,
                if_unchanged_since: None,
            }
        };
        self.act
            .act(output, request, Client::override_measure)
            .await
    }
}
