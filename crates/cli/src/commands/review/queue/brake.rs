//! `interlock review brake`.

use clap::{Args, ValueEnum};
use interlock_admin::exit::Exit;
use interlock_admin::wording::people;
use interlock_client::{Client, random_key};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{NodeArgs, PersonArgs};
use crate::consent::Consent;
use crate::output::Output;
use crate::view::previewed;

/// Apply or refuse all measures held by the brake.
///
/// The brake holds measures when many customers reach FREEZE or above within a short time. If the
/// measures are correct, let them through; further ones then pass for the length of the brake's
/// window. If they are a mistake, keep them back: they are not applied until another measure is
/// announced.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review brake let-through --by li --why 'the fraud ring of case 2041'")]
pub(crate) struct Brake {
    /// What to do with the held measures.
    answer: Answer,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Answer {
    /// Apply them.
    LetThrough,
    /// Refuse them.
    KeepBack,
}

#[derive(Debug, Serialize)]
struct Answered {
    audit: u64,
    subjects: u64,
}

impl Brake {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (by, why) = self.person.fields(&self.node).await?;
        let node = self.node.connect().await?;

        self.consent
            .ask_about(async || Ok(preview(&node, self.answer).await))
            .await?;
        let request = v1::AnswerBrakeRequest {
            let_through: self.answer == Answer::LetThrough,
            by,
            why,
            idempotency_key: random_key()?,
        };
        let v1::AnswerBrakeResponse {
            audit, subjects, ..
        } = node.answer_brake(request).await?;
        let text = format!(
            "answered for {}\nentry {audit} of the audit log",
            people(subjects)
        );
        output.finish_as(&Answered { audit, subjects }, text)
    }
}

/// How many people it is about.
async fn preview(node: &Client, answer: Answer) -> String {
    // A reviewer's token may lack the role for the status.
    let brake = node
        .status()
        .await
        .ok()
        .map(|it| it.brake.map_or(0, |brake| brake.waiting));
    let people = brake.map_or_else(|| "all people".to_owned(), people);
    let let_through = answer == Answer::LetThrough;
    let answer_brake = Some(v1::AnswerBrakeRequest {
        let_through,
        ..Default::default()
    });
    let effect = node
        .effect_of(&v1::PreviewActionRequest {
            answer_brake,
            ..Default::default()
        })
        .await;
    let will = if let_through { "will" } else { "will not" };
    format!(
        "The measures of {people} who wait {will} be applied.\neffect: {}",
        previewed(&effect)
    )
}
