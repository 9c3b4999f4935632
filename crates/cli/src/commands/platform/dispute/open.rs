//! `interlock dispute open`.

use clap::Args;
use interlock_client::Client;
use interlock_record::{DisputeGround, StatementId};
use interlock_wire::v1;

use crate::client::{BorrowerArgs, OptionalPersonArgs, WriteArgs};
use crate::exit::Exit;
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
  interlock dispute open 5d41...c592 --ground REPAID")]
pub(crate) struct Open {
    /// The flag id, 64 hexadecimal digits, as shown by `interlock explain`.
    #[arg(value_name = "FLAG")]
    flag: StatementId,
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
        let (by, why) = self.person.into_fields();
        let request = |idempotency_key| v1::OpenDisputeRequest {
            flag: self.flag.as_bytes().to_vec(),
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
