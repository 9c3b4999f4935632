//! `interlock flag erase`.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::Client;
use interlock_record::{EraseGround, StatementId};
use interlock_wire::v1;

use crate::client::{ReasonedWriteArgs, RecordRef, own_flag};
use crate::consent::Consent;
use crate::output::Output;
use crate::term::{term, wire};

/// The node's answer says only that the request is recorded.
const WHAT_FOLLOWS: &str = "\
this is one vote towards a quorum, unless the statement is your own and is past min_keep or withdrawn as ERROR
`interlock node journal` shows STATEMENT_ERASED once the content is destroyed";

/// Ask all members to erase a flag, dispute, cure or receipt.
///
/// An erased statement is treated as if it had never existed. Its issuer can request erasure once
/// the charter's `min_keep` has passed. Earlier erasure, or erasure of another member's statement,
/// requires a quorum of groups. Every node destroys the content once the erasure is final.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag erase 5d41402abc4b --ground LAW")]
pub(crate) struct Erase {
    /// The statement id, or its first 12 digits.
    statement: RecordRef,
    /// The grounds for erasure.
    #[arg(long, ignore_case = true, value_parser = term::<EraseGround>())]
    ground: EraseGround,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Erase {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let statement = self.statement.id(&self.write.node).await?;
        if self.consent.is_asked() {
            self.consent.ask(self.preview(statement).await?).await?;
        }
        let request = |idempotency_key| v1::EraseRequest {
            statement: statement.as_bytes().to_vec(),
            ground: wire(self.ground),
            idempotency_key,
        };
        let exit = self.write.publish(output, request, Client::erase).await?;
        if !output.is_json() && !statement.is_of_counter() {
            output.line(WHAT_FOLLOWS)?;
        }
        Ok(exit)
    }

    /// What will be gone.
    async fn preview(&self, statement: StatementId) -> Result<String, Failure> {
        if statement.is_of_counter() {
            return Ok(format!("The counter will delete your entry {statement}."));
        }
        let node = self.write.connect().await?;
        let what = own_flag(&node, statement).await?;
        Ok(format!(
            "Every member will destroy the content of {statement}.\n{what}"
        ))
    }
}
