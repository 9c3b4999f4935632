//! `interlock review confirm` and `interlock review refuse`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::Measure;
use interlock_wire::v1;

use crate::client::{ActArgs, ActFields};
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::{self, TypedTime};
use crate::view::timestamp;

/// Confirm a measure that is awaiting approval. It applies once it is in force, for as long as the
/// announced measure is at least as severe. You can confirm a less severe pending measure instead
/// of the announced one.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review confirm --tag 9f2c...01 --measure LOCK --by li.na --why 'case C-2041, two overdue loans seen'")]
pub(crate) struct Confirm {
    #[command(flatten)]
    answer: Answer,
}

/// Refuse a measure that is awaiting approval. The refusal lasts until another measure is
/// announced.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review refuse --tag 9f2c...01 --measure LOCK --by li.na --why 'case C-2041, not the same person'")]
pub(crate) struct Refuse {
    #[command(flatten)]
    answer: Answer,
}

#[derive(Debug, Args)]
struct Answer {
    /// The measure to apply.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    measure: Measure,
    /// When the measure was announced, as shown by `review list`. Guards against answering a
    /// different proposal.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    since: Option<TypedTime>,
    #[command(flatten)]
    act: ActArgs,
}

impl Confirm {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let Answer {
            measure,
            since,
            act,
        } = self.answer;
        let measure = wire(measure);
        let since = times::at(since, &act.node).await?;
        let since = since.map(|since| timestamp(since.time()));
        let request = |fields| {
            let ActFields {
                subject,
                borrower,
                by,
                why,
                idempotency_key,
            } = fields;
            v1::ConfirmRequest {
                subject,
                measure,
                since,
                by,
                why,
                idempotency_key,
                borrower,
                if_unchanged_since: None,
            }
        };
        act.act(output, request, Client::confirm).await
    }
}

impl Refuse {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let Answer {
            measure,
            since,
            act,
        } = self.answer;
        let measure = wire(measure);
        let since = times::at(since, &act.node).await?;
        let since = since.map(|since| timestamp(since.time()));
        let request = |fields| {
            let ActFields {
                subject,
                borrower,
                by,
                why,
                idempotency_key,
            } = fields;
            v1::RefuseRequest {
                subject,
                measure,
                since,
                by,
                why,
                idempotency_key,
                borrower,
                if_unchanged_since: None,
            }
        };
        act.act(output, request, Client::refuse).await
    }
}
