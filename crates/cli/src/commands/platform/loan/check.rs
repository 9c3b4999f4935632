//! `interlock loan check`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_wire::v1;

use super::super::check_answer::AnswerOptions;
use super::super::check_args::{ApplicantArgs, CheckArgs, ThresholdArgs};
use crate::exit::say;
use crate::output::Output;
use crate::term::wire;

/// Check a customer before a further drawdown, without counting an application.
///
/// The answer is that of `activity check`. The borrower must have a running loan that you share,
/// such as an earlier drawdown. Without one, or with a new phone, card, device or document, use
/// `activity check`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan check L-76 --id-number 11010519491231002X --purpose drawdown --consent K-76 \\
      --at-least REVIEW --require-ready || echo 'do not pay out yet'")]
pub(crate) struct Check {
    /// The number of any running, shared loan of this borrower.
    loan: String,
    #[command(flatten)]
    applicant: ApplicantArgs,
    #[command(flatten)]
    threshold: ThresholdArgs,
    #[command(flatten)]
    common: CheckArgs,
}

impl Check {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (applicant, labels) = self.applicant.borrower.applicant()?;
        let request = v1::CheckDrawdownRequest {
            applicant: Some(applicant),
            partial: true,
            attributes: self.common.attributes,
            allow_unknown_counts: self.common.allow_unknown_counts,
            id_type: self.applicant.id_type.map_or(0, wire),
            loan: self.loan,
            purpose: self.common.why.purpose,
            consent: self.common.why.consent,
        };
        let node = self.common.node.connect().await?;
        let response = node.call(&request).await?;
        if response.counts_partial {
            say(
                "warning: counts are also partial if the borrower has a document that the loan does not name. In that case, use `activity check`",
            );
        }
        let options = AnswerOptions {
            labels,
            at_least: self.threshold.at_least,
            attributes: self.common.attributes,
            readiness: self.common.readiness,
            warning: |reason| format!("warning: the counter could not be used ({reason})"),
        };
        options.print(response, output)
    }
}
