//! `interlock activity record`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::{ActivityKind, IdType};
use interlock_wire::v1;

use crate::client::{BorrowerArgs, ReasonedWriteArgs};
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::{self, Told as _, TypedTime};
use crate::view::timestamp;

/// Record that a borrower applied for or received a loan.
///
/// It needs a counter. For an application that needs a decision, use `interlock activity check`, which also records it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity record --kind GRANTED --id-number 11010519491231002X --case-ref L-2026-0042")]
pub(crate) struct Record {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    /// Whether this is an application or a loan.
    #[arg(long, ignore_case = true, value_parser = term::<ActivityKind>())]
    kind: ActivityKind,
    /// This platform's application or loan number, used to close it later. Other members receive
    /// only a digest.
    #[arg(long, value_name = "NUMBER")]
    case_ref: String,
    /// An id shared by all applications from one marketplace request, so that they count as one.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    journey: String,
    /// When it happened, such as 2h (ago), 2026-12-24 or "2026-12-24 18:30". Default: now.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    observed_at: Option<TypedTime>,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Record {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (subject, mut borrower) = self.subject.fields()?;
        let identifiers = borrower
            .iter_mut()
            .flat_map(|borrower| &mut borrower.identifiers);
        for tag in identifiers.filter(|identifier| identifier.id_type == 0) {
            tag.id_type = self.id_type.map_or(0, wire);
        }
        let observed_at = times::at(self.observed_at, &self.write.node).await?;
        let draft = v1::ActivityDraft {
            subject,
            borrower,
            id_type: self.id_type.map_or(0, wire),
            kind: wire(self.kind),
            observed_at: observed_at.map(|at| timestamp(at.told("--observed-at"))),
            case_ref: self.case_ref,
            journey: self.journey,
        };
        let request = |idempotency_key| v1::RecordActivityRequest {
            activities: vec![draft],
            idempotency_key,
            partial: false,
        };
        self.write
            .publish(output, request, Client::record_activity)
            .await
    }
}
