//! `interlock store restore`.

use std::fmt;
use std::path::PathBuf;

use clap::{ArgGroup, Args};
use interlock_admin::clock::now;
use interlock_admin::exit::{Exit, Failure, bad_input};
use interlock_admin::times::LocalTime;
use interlock_client::view::LossView;
use interlock_node::RestoreOptions;
use interlock_node::config::content_keys_beside;
use interlock_record::hex;
use interlock_types::loss::LossRow;
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;
use crate::progress;
use crate::view::lost_data;

/// Restore a node's data directory from a backup.
///
/// DIR must be missing or empty; the data appears only when the restore is complete. Statements
/// erased since the backup, and those without a content key, are restored as erased. The node
/// rebuilds its remaining state at the next start, before serving requests. It then reports the
/// loss of all local changes since the backup, until you run `interlock store acknowledge`. See
/// docs/guides/backup.md for the steps to take before a restored node may write.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("keys").args(["content_keys", "without_contents"])),
    after_help = "\
Example:
  interlock store restore --backup /backup/acme-2026-01-31.interlock --data /var/lib/interlock/data"
)]
pub(crate) struct Restore {
    /// The backup file.
    #[arg(long = "backup", value_name = "FILE")]
    from: PathBuf,
    /// The data directory to create.
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// The content keys of the node that was backed up. Default: content-keys next to DIR. The node
    /// uses only that directory, so move the keys there before you start it.
    #[arg(long, value_name = "DIR")]
    content_keys: Option<PathBuf>,
    /// Restore every statement as erased. Use this if the content keys are lost.
    #[arg(long)]
    without_contents: bool,
}

#[derive(Debug, Serialize)]
struct Done {
    data: PathBuf,
    sha256: String,
    made_at: LocalTime,
    records: u64,
    statements: u64,
    erased_before: u64,
    erased_since: u64,
    without_content_key: u64,
    loans_dropped: u64,
    loss: LossView,
}

impl Restore {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let content_keys = if self.without_contents {
            None
        } else {
            let keys = self
                .content_keys
                .unwrap_or_else(|| content_keys_beside(&self.data));
            if !keys.is_dir() {
                let message = format!(
                    "there are no content keys at {}: name them with --content-keys, or pass --without-contents if they are lost",
                    keys.display()
                );
                return Err(Failure::bad_input(message).into());
            }
            Some(keys)
        };

        let asked = RestoreOptions {
            from: self.from,
            data: self.data,
            content_keys,
        };
        let spinner = progress::spinner("restoring");
        let restored = interlock_node::restore(&asked).map_err(bad_input)?;
        drop(spinner);

        let loss = LossView::from(&LossRow::of_restore(
            restored.made_at.micros(),
            now().micros(),
        ));
        let warning = format!(
            "warning: commits since {} are lost, and peers resend only records\n\
             {}\n\
             Start the node, import customers, repeat manual actions and loan reports, then run `interlock store acknowledge`.\n\
             In a cluster, first stop all nodes and run `interlock cluster init --replace` on this one: see docs/guides/cluster.md.\n\
             Backups contain no API tokens, no stored checks and no look-up log: see docs/guides/backup.md.",
            LocalTime(restored.made_at),
            lost_data(&loss).unwrap_or_default()
        );

        output.result(&Done {
            data: asked.data,
            sha256: hex(&restored.digest.0),
            made_at: LocalTime(restored.made_at),
            records: restored.records,
            statements: restored.statements,
            erased_before: restored.erased_before,
            erased_since: restored.erased_since,
            without_content_key: restored.keyless,
            loans_dropped: restored.loans_dropped,
            loss,
        })?;
        output.flush()?;
        warning.lines().for_each(say);
        Ok(Exit::Done)
    }
}

impl fmt::Display for Done {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            data,
            sha256,
            made_at,
            records,
            statements,
            ..
        } = self;
        writeln!(f, "data        {}", data.display())?;
        writeln!(f, "sha256      {sha256}")?;
        writeln!(f, "made at     {made_at}")?;
        writeln!(f, "records     {records}")?;
        writeln!(f, "statements  {statements}")?;
        if self.loans_dropped > 0 {
            writeln!(
                f,
                "loans       {} dropped for lack of a content key",
                self.loans_dropped
            )?;
        }
        write!(
            f,
            "no content  {} in the backup (erased ones, applications and loans), {} erased since, {} for want of a content key",
            self.erased_before, self.erased_since, self.without_content_key
        )
    }
}
