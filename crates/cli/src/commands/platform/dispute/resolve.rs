//! `interlock dispute resolve`.

use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::{counted, short};
use interlock_client::Client;
use interlock_record::{Outcome, StatementId, unhex};
use interlock_wire::v1;
use interlock_wire::v1::preview_action_request::Action;
use itertools::Itertools as _;

use super::complaints::ListedDispute;
use super::other_cases_warning;
use super::selection::Selection;
use crate::client::{OptionalPersonArgs, RecordRef, Sent, WriteArgs, own_flag, send_each};
use crate::consent::Consent;
use crate::output::Output;
use crate::term::{term, wire};
use crate::view::{previewed, remarks};

/// Answer a dispute of this member's flag, application or loan, or those of a complaint.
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
/// Upholding that a loan is not the borrower's also withdraws its flags and its history. UPHELD also
/// blocks the loan's later reports; see `interlock loan reinstate`.
///
/// With --complaint, each dispute gets an answer of its own, and a line with its result. The exit
/// code is that of the worst result. It is safe to repeat the command: it leaves out the disputes
/// that are closed, and those whose answer waits for a second person.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("which").args(["flag", "complaint"]).required(true)),
    after_help = "\
Example:
  interlock dispute resolve 5d41402abc4b --outcome UPHELD
  interlock dispute resolve --complaint 7c1e09b2d4f6 --except L-2041 --outcome UPHELD"
)]
pub(crate) struct Resolve {
    /// The id of the disputed flag, application or loan, as shown by `interlock dispute list`, or
    /// at least its first 8 digits. Any other flag that the dispute covers also works.
    flag: Option<RecordRef>,
    #[command(flatten)]
    selection: Selection,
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
        let (by, why) = self.person.fields(&self.write.node).await?;
        let answer = v1::ResolveDisputeRequest {
            outcome: wire(self.outcome),
            idempotency_key: self.write.key()?,
            by,
            why,
            ..Default::default()
        };
        let Some(flag) = &self.flag else {
            return self.answer_complaint(output, &answer).await;
        };

        let flag = flag.id(&self.write.node).await?;
        // What was rejected may be disputed again.
        if self.outcome != Outcome::Rejected && self.consent.is_asked() {
            self.consent.ask(self.preview(flag).await?).await?;
        }
        let request = v1::ResolveDisputeRequest {
            flag: flag.as_bytes().to_vec(),
            ..answer
        };
        self.write
            .publish_as(output, request, Client::resolve_dispute)
            .await
    }

    /// Sends `answer` once for each selected dispute.
    async fn answer_complaint(
        &self,
        output: &mut Output,
        answer: &v1::ResolveDisputeRequest,
    ) -> anyhow::Result<Exit> {
        let node = self.write.connect().await?;
        let (disputes, has_unknown_names) = self.selection.read(&node).await?;
        let disputes: Vec<ListedDispute> = disputes.into_iter().map(Into::into).collect();

        let unanswered: Vec<_> = disputes
            .iter()
            .filter(|it| it.pending_answer.is_none())
            .collect();
        if !unanswered.is_empty() && self.consent.is_asked() {
            let preview = self.preview_all(&node, &unanswered).await;
            self.consent.ask(preview).await?;
        }

        let send = async |dispute: &ListedDispute| send_answer(&node, dispute, answer).await;
        Ok(match send_each(output, &disputes, send).await? {
            Exit::Done | Exit::Pending if has_unknown_names => Exit::Refused,
            exit => exit,
        })
    }

    /// Each dispute with the effect of its answer.
    async fn preview_all(&self, node: &Client, disputes: &[&ListedDispute]) -> String {
        let mut lines = vec![format!(
            "{} will be answered as {}. Each effect is that of one answer alone:",
            counted(disputes.len(), "dispute"),
            self.outcome
        )];
        if self.outcome == Outcome::Corrected {
            lines.push(
                "Applications and running loans stop counting. Only REJECTED keeps them."
                    .to_owned(),
            );
        }
        for dispute in disputes {
            let flag = unhex(&dispute.view.flag).unwrap_or_default();
            lines.push(format!("  {dispute}: {}", self.effect(node, flag).await));
            if self.outcome == Outcome::Upheld {
                lines.extend(other_cases_warning(&dispute.view));
            }
        }
        lines.join("\n")
    }

    /// What becomes of the flag.
    async fn preview(&self, flag: StatementId) -> Result<String, Failure> {
        let node = self.write.connect().await?;
        let mut what = own_flag(&node, flag).await?;
        let dispute = node.own_dispute(flag).await?;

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
            _ => {
                "The dispute ends, and a disputed application or running loan stops counting (only REJECTED keeps it)"
            }
        };

        let effect = self.effect(&node, flag.as_bytes().to_vec()).await;
        Ok(format!("{end}: {flag}.\n{what}\neffect: {effect}"))
    }

    async fn effect(&self, node: &Client, flag: Vec<u8>) -> String {
        let answer = v1::ResolveDisputeRequest {
            flag,
            outcome: wire(self.outcome),
            ..Default::default()
        };
        let request = v1::PreviewActionRequest {
            action: Some(Action::ResolveDispute(answer)),
            effect_only: true,
            ..Default::default()
        };
        previewed(&node.effect_of(&request).await)
    }
}

async fn send_answer(
    node: &Client,
    dispute: &ListedDispute,
    answer: &v1::ResolveDisputeRequest,
) -> Result<Sent, Failure> {
    // The node would accept a second request for the same dispute.
    if let Some(id) = dispute.pending_answer {
        return Ok(Sent::AlreadyPending(id));
    }

    let flag = &dispute.view.flag;
    let request = v1::ResolveDisputeRequest {
        flag: unhex(flag).unwrap_or_default(),
        idempotency_key: format!("{}-{}", answer.idempotency_key, short(flag)),
        ..answer.clone()
    };
    match node.resolve_dispute(request).await {
        Ok(written) => {
            let mut caveats = written
                .outcomes
                .iter()
                .map(|it| remarks(&it.into()))
                .filter(|it| !it.is_empty());
            Ok(Sent::Done(caveats.join("; ")))
        }
        Err(error) => match error.pending_approval() {
            Some(id) => Ok(Sent::Pending(id)),
            None => Err(error.into()),
        },
    }
}
