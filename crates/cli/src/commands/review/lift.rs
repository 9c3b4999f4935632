//! `interlock review lift`.

use clap::{Args, ValueEnum};
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_wire::v1;

use crate::client::{ActArgs, ActFields};
use crate::output::Output;

/// Lift an exemption, override, confirmation or refusal early.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review lift exemption --id-number 11010519491231002X --by li.na --why 'case C-2041 is closed'")]
pub(crate) struct Lift {
    /// What to lift. For confirmations, all of the borrower's are lifted.
    kind: Kind,
    #[command(flatten)]
    act: ActArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    Exemption,
    Override,
    Confirmation,
    Refusal,
}

impl Lift {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let kind = match self.kind {
            Kind::Exemption => v1::ActKind::Exemption,
            Kind::Override => v1::ActKind::Override,
            Kind::Confirmation => v1::ActKind::Confirmation,
            Kind::Refusal => v1::ActKind::Refusal,
        };
        let request = |fields| {
            let ActFields {
                subject,
                borrower,
                by,
                why,
                idempotency_key,
            } = fields;
            v1::LiftRequest {
                subject,
                kind: kind.into(),
                by,
                why,
                idempotency_key,
                borrower,
                if_unchanged_since: None,
            }
        };
        self.act.act(output, request, Client::lift).await
    }
}
