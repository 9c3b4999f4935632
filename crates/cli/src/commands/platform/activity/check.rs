//! `interlock activity check`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_wire::v1;

use super::super::check_answer::AnswerOptions;
use super::super::check_args::{ApplicantArgs, CheckArgs, ThresholdArgs};
use crate::output::Output;
use crate::term::wire;

/// Record an application and immediately get the measure to apply.
///
/// All identifiers must belong to one applicant. The application is recorded under the identity
/// document and counted with those at other lenders. The response shows how many lenders the person
/// has applied to, and the resulting measure without any delay. Retries with the same case number
/// count as one application.
///
/// It also shows how many other people have used each phone, card and device. In a consortium
/// without a counter, it answers from flags alone, and neither records nor counts.
///
/// A malformed identifier is reported on stderr and the exit code is 5; the application is still
/// recorded and answered with the others.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity check --id-number 11010519491231002X --device dev-7 --case-ref A-20260105-17 \\
      --purpose application --consent K-17 --at-least REVIEW || echo 'ask for more proof'")]
pub(crate) struct Check {
    #[command(flatten)]
    applicant: ApplicantArgs,
    /// This platform's application number. Other members receive only a digest.
    #[arg(long, value_name = "NUMBER")]
    case_ref: String,
    /// An id shared by all applications from one marketplace request, so that they count as one.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    journey: String,
    #[command(flatten)]
    threshold: ThresholdArgs,
    /// At a node of 0.6.0 without a counter: answer even if it cannot record the application now.
    #[arg(long, hide = true)]
    allow_unrecorded: bool,
    #[command(flatten)]
    common: CheckArgs,
}

impl Check {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (applicant, labels) = self.applicant.borrower.applicant()?;
        let request = v1::CheckApplicationRequest {
            applicant: Some(applicant),
            partial: true,
            attributes: self.common.attributes,
            allow_unrecorded: self.allow_unrecorded,
            allow_unknown_counts: self.common.allow_unknown_counts,
            id_type: self.applicant.id_type.map_or(0, wire),
            case_ref: self.case_ref,
            journey: self.journey,
            purpose: self.common.why.purpose,
            consent: self.common.why.consent,
            ..Default::default()
        };
        let node = self.common.node.connect().await?;
        let response = node.call(&request).await?;
        let options = AnswerOptions {
            labels,
            at_least: self.threshold.at_least,
            attributes: self.common.attributes,
            readiness: self.common.readiness,
            warning: not_recorded,
        };
        options.print(response, output)
    }
}

fn not_recorded(reason: &str) -> String {
    format!(
        "warning: the application was not recorded ({reason}); repeat this check later so that it counts"
    )
}
