//! `interlock store repair`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::LossView;
use serde::Serialize;

use crate::commands::operator::config_args::ConfigArgs;
use crate::output::Output;
use crate::progress;
use crate::view::Render;

/// Repair damaged files in a stopped node's store.
///
/// All files are first saved to a directory inside the store, and are restored if the repaired
/// store cannot be opened. Unreadable commits and all later ones are lost; the node reports this
/// until you run `interlock store acknowledge`. Run this command as the node's user.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock store repair --config /etc/interlock/node.toml")]
pub(crate) struct Repair {
    #[command(flatten)]
    config: ConfigArgs,
}

#[derive(Debug, Default, Serialize)]
struct Done {
    files: Vec<RepairedFile>,
    /// Where the files are as they were.
    saved: Option<PathBuf>,
    loss: Option<LossView>,
}

#[derive(Debug, Serialize)]
struct RepairedFile {
    file: PathBuf,
    damage: String,
}

impl Repair {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let config = self.config.load()?;
        let _spinner = progress::spinner("repairing");
        let mut done = Done::default();
        if let Some(repaired) = interlock_node_server::repair_store(&config)? {
            for (file, damage) in repaired.files {
                done.files.push(RepairedFile { file, damage });
            }
            done.saved = Some(repaired.saved);
            done.loss = repaired.loss.as_ref().map(LossView::from);
        }
        output.finish(&done)
    }
}

impl fmt::Display for Done {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(saved) = &self.saved else {
            return write!(
                f,
                "no file that the store needs to be opened is damaged; `interlock store check` reads all of it"
            );
        };
        for RepairedFile { file, damage } in &self.files {
            writeln!(f, "repaired  {}: {damage}", file.display())?;
        }
        writeln!(f, "saved     the files as they were: {}", saved.display())?;
        match &self.loss {
            None => write!(f, "lost      nothing, as far as known"),
            Some(loss) => write!(f, "LOST      {}", loss.shown()),
        }
    }
}
