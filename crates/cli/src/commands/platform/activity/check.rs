//! `interlock activity check`.

use clap::Args;
use interlock_record::{IdType, Measure};
use interlock_wire::v1;

use super::super::check_answer::AnswerOptions;
use crate::client::{BorrowerArgs, NodeArgs, PurposeArgs, ReadinessArgs};
use crate::exit::Exit;
use crate::output::Output;
use crate::term::{term, wire};

/// Record an application and immediately get the measure to apply.
///
/// All identifiers must belong to one applicant. The application is recorded under the identity
/// document and counted with those at other lenders. The response shows how many lenders the person
/// has applied to, and the resulting measure without any delay. Retries with the same case number
/// count as one application.
///
/// With a counter, it also shows how many other people have used each phone, card and device.
///
/// A malformed identifier is reported on stderr and the exit code is 5; the application is still
/// recorded and answered with the others.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity check --id-number 11010519491231002X --device dev-7 --case-ref A-20260105-17 \\
      --at-least REVIEW || echo 'ask for more proof'")]
pub(crate) struct Check {
    #[command(flatten)]
    applicant: BorrowerArgs,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    /// This platform's application number. Other members receive only a digest.
    #[arg(long, value_name = "NUMBER")]
    case_ref: String,
    /// An id shared by all applications from one marketplace request, so that they count as one.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    journey: String,
    /// Exit with code 1 if the measure to apply is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    at_least: Option<Measure>,
    /// Answer even if the node cannot record the application now.
    #[arg(long)]
    allow_unrecorded: bool,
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
        let request = v1::CheckApplicationRequest {
            applicant: Some(applicant),
            partial: true,
            attributes: self.attributes,
            allow_unrecorded: self.allow_unrecorded,
            allow_unknown_counts: self.allow_unknown_counts,
            id_type: self.id_type.map_or(0, wire),
            case_ref: self.case_ref,
            journey: self.journey,
            purpose: self.why.purpose,
            consent: self.why.consent,
            ..Default::default()
        };
        let node = self.node.connect().await?;
        let response = node.call(&request).await?;
        let options = AnswerOptions {
            labels,
            at_least: self.at_least,
            attributes: self.attributes,
            readiness: self.readiness,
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
