//! `interlock dispute resolve`.

use clap::Args;
use interlock_client::Client;
use interlock_record::{Outcome, StatementId};
use interlock_wire::v1;
use interlock_wire::v1::preview_action_request::Action;

use super::other_cases_warning;
use crate::client::{OptionalPersonArgs, WriteArgs, own_flag};
use crate::consent::Consent;
use crate::exit::{Exit, Failure};
use crate::output::Output;
use crate::term::{term, wire};
use crate::view::previewed;

/// Answer a dispute of this member's flag, application or loan.
///
/// UPHELD: the borrower is right, and the flags that the dispute covers end permanently. REJECTED:
/// they are correct and count again. CORRECTED: you have withdrawn or replaced what was wrong, and
/// the rest counts again. CORRECTED requires a charter with rules = 2 or later.
///
/// A dispute opened before policy version 3 covers all of the borrower's cases for that reason.
/// `interlock dispute list` names them.
///
/// An application or loan is ended by UPHELD or CORRECTED, and kept by REJECTED. If only the use of
/// a phone, card or device is disputed, they remove that link and leave the application.
/// Upholding that a loan is not the borrower's also withdraws its flags and its history.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dispute resolve 5d41...c592 --outcome UPHELD")]
pub(crate) struct Resolve {
    /// The id of the disputed flag, application or loan, as shown by `interlock dispute list`.
    /// Any other flag that the dispute covers also works.
    #[arg(value_name = "FLAG")]
    flag: StatementId,
    /// Who was right: the borrower (UPHELD), this member (REJECTED), or both (CORRECTED).
    #[arg(long, ignore_case = true, value_parser = term::<Outcome>())]
    outcome: Outcome,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    write: WriteArgs,
}

impl Resolve {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        // What was rejected may be disputed again.
        if self.outcome != Outcome::Rejected && self.consent.is_asked() {
            self.consent.ask(self.preview().await?).await?;
        }
        let (by, why) = self.person.into_fields();
        let request = |idempotency_key| v1::ResolveDisputeRequest {
            flag: self.flag.as_bytes().to_vec(),
            outcome: wire(self.outcome),
            idempotency_key,
            by,
            why,
        };
        self.write
            .publish(output, request, Client::resolve_dispute)
            .await
    }

    /// What becomes of the flag.
    async fn preview(&self) -> Result<String, Failure> {
        let node = self.write.connect().await?;
        let mut what = own_flag(&node, self.flag).await?;
        let dispute = match node.own_dispute(self.flag).await {
            // A node that lists no disputes has no other cases to warn of.
            Err(error) if error.code() == Some(tonic::Code::Unimplemented) => None,
            found => found?,
        };

        if let Some(dispute) = &dispute
            && let Some(id_type) = dispute.shared_id_type
        {
            return Ok(format!(
                "The use of the {id_type} in application {:?} stops counting permanently. The application still counts.",
                dispute.case_ref
            ));
        }

        if self.outcome == Outcome::Upheld
            && let Some(dispute) = dispute
            && let Some(warning) = other_cases_warning(&dispute)
        {
            what = format!("{what}\n{warning}");
        }
        let end = match self.outcome {
            Outcome::Upheld => "The borrower is right: this permanently ends",
            _ => "The dispute ends, and so does a disputed application or loan",
        };

        let answer = v1::ResolveDisputeRequest {
            flag: self.flag.as_bytes().to_vec(),
            outcome: wire(self.outcome),
            ..Default::default()
        };
        let request = v1::PreviewActionRequest {
            action: Some(Action::ResolveDispute(answer)),
            effect_only: true,
            ..Default::default()
        };
        let effect = previewed(&node.effect_of(&request).await);
        Ok(format!("{end}: {}.\n{what}\neffect: {effect}", self.flag))
    }
}
