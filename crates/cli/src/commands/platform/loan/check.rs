//! `interlock loan check`.

use clap::Args;
use interlock_record::{IdType, Measure};
use interlock_wire::v1;

use super::super::check_answer::AnswerOptions;
use crate::client::{BorrowerArgs, NodeArgs, PurposeArgs, ReadinessArgs};
use crate::exit::{Exit, say};
use crate::output::Output;
use crate::term::{term, wire};

/// Check a customer before a further drawdown, without counting an application.
///
/// The answer is that of `activity check`. The borrower must have a running loan that you share,
/// such as an earlier drawdown. Without one, or with a new phone, card, device or document, use
/// `activity check`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan check L-76 --id-number 11010519491231002X --at-least REVIEW --require-ready || echo 'do not pay out yet'")]
pub(crate) struct Check {
    /// The number of any running, shared loan of this borrower.
    loan: String,
    #[command(flatten)]
    applicant: BorrowerArgs,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    /// Exit with code 1 if the measure to apply is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    at_least: Option<Measure>,
    /// Answer from flags alone if the counter cannot be used. In JSON, "seen" is then null.
    #[arg(long)]
    allow_unknown_counts: bool,
    /// Also return scorecard attributes, which need an identity document.
    #[arg(long)]
    attributes: bool,
    #[command(flatten)]
    why: PurposeArgs,
    #[command(flatten)]
    readiness: ReadinessArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl Check {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (applicant, labels) = self.applicant.applicant()?;
        let request = v1::CheckDrawdownRequest {
            applicant: Some(applicant),
            partial: true,
            attributes: self.attributes,
            allow_unknown_counts: self.allow_unknown_counts,
            id_type: self.id_type.map_or(0, wire),
            loan: self.loan,
            purpose: self.why.purpose,
            consent: self.why.consent,
        };
        let node = self.node.connect().await?;
        let response = node.call(&request).await?;
        if response.counts_partial {
            say(
                "warning: counts are also partial if the borrower has a document that the loan does not name. In that case, use `activity check`",
            );
        }
        let options = AnswerOptions {
            labels,
            at_least: self.at_least,
            attributes: self.attributes,
            readiness: self.readiness,
            warning: |reason| format!("warning: the counter could not be used ({reason})"),
        };
        options.print(response, output)
    }
}
