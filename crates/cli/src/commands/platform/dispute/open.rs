//! `interlock dispute open`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_record::DisputeGround;
use interlock_wire::v1;

use crate::client::{BorrowerArgs, OptionalPersonArgs, RecordRef, WriteArgs};
use crate::output::Output;
use crate::term::{term, wire};

/// Dispute a flag on a borrower's behalf. The dispute takes effect at every member
/// immediately. The flag lapses unless its issuer answers by the policy's deadline.
///
/// Under policy version 3 the dispute covers that flag's loan. Under older versions it covers all
/// of the issuer's flags on the borrower for the same reason. Optionally name the borrower, so that
/// a rejection from before a pepper rotation is found.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dispute open 5d41402abc4b --ground REPAID")]
pub(crate) struct Open {
    /// The flag's id, as shown by `interlock explain`, or its first 12 digits. The 8 digits in a
    /// letter are enough if you name the borrower, or if the flag is this member's.
    flag: RecordRef,
    /// What the borrower says is wrong. Requires a charter with rules = 3 or later.
    #[arg(long, ignore_case = true, value_parser = term::<DisputeGround>())]
    ground: Option<DisputeGround>,
    #[command(flatten)]
    borrower: BorrowerArgs,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    write: WriteArgs,
}

impl Open {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let borrower = self.borrower.optional()?;
        let (by, why) = self.person.fields(&self.write.node).await?;
        let flag = self
            .flag
            .id_about(borrower.as_ref(), &self.write.node)
            .await?;
        let request = |idempotency_key| v1::OpenDisputeRequest {
            flag: flag.as_bytes().to_vec(),
            idempotency_key,
            by,
            why,
            ground: self.ground.map_or(0, wire),
            borrower,
        };
        self.write
            .publish(output, request, Client::open_dispute)
            .await
    }
}
