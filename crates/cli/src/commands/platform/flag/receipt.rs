//! `interlock flag receipt`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::Measure;
use interlock_wire::v1;

use crate::client::{ReasonedWriteArgs, RecordRef, SubjectArgs, id_bytes};
use crate::output::Output;
use crate::term::{term, wire};

/// Report which measure this member actually applied to a borrower, and why.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag receipt --id-number 11010519491231002X --measure FREEZE --caused-by 5d41...c592")]
pub(crate) struct Receipt {
    #[command(flatten)]
    subject: SubjectArgs,
    /// The measure that was applied.
    #[arg(long, ignore_case = true, value_parser = term::<Measure>())]
    measure: Measure,
    /// A flag that caused the measure; may be repeated. The receipt then counts only while one of
    /// them is live.
    #[arg(long, value_name = "FLAG")]
    caused_by: Vec<RecordRef>,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Receipt {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let subject = self.subject.one()?.subject;
        let caused_by = id_bytes(&self.caused_by, &self.write.node).await?;
        let request = |idempotency_key| v1::ReportReceiptRequest {
            subject: Some(subject),
            measure: wire(self.measure),
            caused_by,
            idempotency_key,
        };
        self.write
            .publish(output, request, Client::report_receipt)
            .await
    }
}
