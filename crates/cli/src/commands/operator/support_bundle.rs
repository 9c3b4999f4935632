//! `interlock node support-bundle`.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_admin::secret::create_private_file;
use interlock_admin::service;
use interlock_admin::support_bundle::Bundle;
use interlock_admin::wording::counted;
use interlock_record::{Span, Time};
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;
use crate::{progress, version};

/// Collect a node's diagnostics in one file for support.
///
/// The bundle contains findings, status, peers, journal, metrics and log, and lists anything that
/// could not be collected. Run it as root: the service user is not allowed to read the log.
///
/// The bundle contains no keys, tokens, borrower identifiers or full tags. It does contain member
/// names and addresses. Review it before sending: it is a .tar.gz of text files.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo interlock node support-bundle
  sudo interlock node support-bundle --config acme/node.toml --since 7d")]
pub(crate) struct SupportBundle {
    /// The node's configuration file.
    #[arg(long, value_name = "FILE", default_value = service::CONFIG)]
    config: PathBuf,
    /// How much journal and log history to include.
    #[arg(long, value_name = "DURATION", default_value = "1d")]
    since: Span,
    /// The systemd unit that runs the node. Default: detected automatically.
    #[arg(long)]
    unit: Option<String>,
    /// Output file; must not exist. Default: interlock-support-TIME.tar.gz in the current
    /// directory.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct Written {
    file: PathBuf,
    parts: Vec<&'static str>,
    /// Why a part is not there, by its name.
    missing: BTreeMap<&'static str, String>,
}

impl SupportBundle {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let out = self.out.unwrap_or_else(|| file_name(now()));
        let file = create_private_file(&out)?;

        let gathering = Bundle::gather(&self.config, self.unit, self.since, version::LONG);
        let bundle = progress::during("collecting", Box::pin(gathering)).await?;
        bundle.write(file)?;

        for (name, why) in &bundle.missing {
            say(&format!("{name} is missing: {why}"));
        }
        let parts = bundle.parts();
        let text = format!(
            "{} has {}: look through it before you send it",
            out.display(),
            counted(parts.len(), "text file")
        );
        output.finish_as(
            &Written {
                file: out,
                parts,
                missing: bundle.missing,
            },
            text,
        )
    }
}

/// The file's name at this time: an earlier one stays.
fn file_name(now: Time) -> PathBuf {
    let time: String = now
        .to_string()
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .collect();
    format!(
        "interlock-support-{}Z.tar.gz",
        &time[.."20261224T103000".len()]
    )
    .into()
}
