//! `interlock proof export`.

use std::io::{self, Write as _};
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::short;
use interlock_engine::proof::verify;
use interlock_record::Measure;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{BorrowerArgs, NodeArgs, OptionalPersonArgs, PurposeArgs};
use crate::output::Output;
use crate::private_file::PrivateFile;

/// Export a proof of a decision that can be verified without a node. It contains record headers and
/// signatures, the relevant statements, who has seen them, the charters, and what the node knew.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock proof export --id-number 11010519491231002X --purpose inquiry --consent R-204 --out lock.proof
  interlock proof export --tag 9f2c...01 --event 1042 --purpose inquiry --consent R-204")]
pub(crate) struct Export {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// Export the decision as of this ANNOUNCED, EFFECTIVE or REVISED event of `interlock watch`. Default:
    /// the current decision.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    event: Option<u64>,
    /// Export even if the proof names the lenders where the person has applied or has loans, which
    /// the API does not otherwise reveal. A token may need the role `disclose`.
    #[arg(long)]
    names_lenders: bool,
    /// Output file, which must not exist and gets mode 600; - writes to stdout. Default: decision-TAG.proof or
    /// decision-TAG-N.proof, where TAG is the start of the subject's tag.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    purpose: PurposeArgs,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Exported {
    file: String,
    bytes: usize,
    subject: String,
    announced: Measure,
    effective: Measure,
}

impl Export {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (subject, borrower) = self.subject.fields()?;
        let (by, why) = self.person.fields(&self.node).await?;
        let request = v1::ExportDecisionRequest {
            subject,
            borrower,
            event: self.event.unwrap_or(0),
            names_lenders: self.names_lenders,
            purpose: self.purpose.purpose,
            consent: self.purpose.consent,
            by,
            why,
        };

        let node = self.node.connect().await?;
        let bytes = node.export_decision(request).await?;
        let verdict = verify(&bytes, None)
            .map_err(|error| Failure::new(Exit::Failed, format!("the node's file: {error}")))?;

        let subject = verdict.subject.to_string();
        let out = self.out.unwrap_or_else(|| {
            let entry = self.event.map_or_default(|entry| format!("-{entry}"));
            PathBuf::from(format!("decision-{}{entry}.proof", short(&subject)))
        });
        if out.as_os_str() == "-" {
            io::stdout().write_all(&bytes)?;
            return Ok(Exit::Done);
        }

        let file = PrivateFile::create(&out)?;
        file.file().write_all(&bytes).context(file.failure())?;
        file.finish()?;
        let announced = verdict.decided.announced_now;
        let effective = verdict.decided.effective_now;
        let file = out.display().to_string();
        let bytes = bytes.len();
        let text = format!(
            "{file}\n{bytes} bytes prove {announced} announced, {effective} in force, on {subject}"
        );
        output.finish_as(
            &Exported {
                file,
                bytes,
                subject,
                announced,
                effective,
            },
            text,
        )
    }
}
