//! `interlock store check`.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_client::view::LossView;
use interlock_node::StoreError;
use serde::Serialize;

use crate::commands::operator::config_args::ConfigArgs;
use crate::output::Output;
use crate::progress;
use crate::view::Render;

/// Check a stopped node's entire store for damaged files.
///
/// The check is read-only. Exits with code 1 if it finds damage.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock store check --config /etc/interlock/node.toml")]
pub(crate) struct Check {
    #[command(flatten)]
    config: ConfigArgs,
}

#[derive(Debug, Serialize)]
struct Whole {
    data: PathBuf,
    rows: u64,
    records: u64,
    loss: Option<LossView>,
}

impl Check {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let config = self.config.load()?;
        let _spinner = progress::spinner("checking");
        match interlock_node_server::check_store(&config) {
            Ok(found) => {
                let loss = found.loss.as_ref().map(LossView::from);
                let text = format!(
                    "data     {}, whole\nrows     {}, of them {}{}",
                    config.data.display(),
                    found.rows,
                    counted(found.records, "record"),
                    loss.as_ref()
                        .map_or_default(|it| format!("\nLOST     {}", it.shown()))
                );
                output.finish_as(
                    &Whole {
                        data: config.data,
                        rows: found.rows,
                        records: found.records,
                        loss,
                    },
                    text,
                )
            }
            Err(StoreError::DamagedFile { file, cause }) => {
                let next = "`interlock store repair` repairs it or says what else to do";
                let what = format!("{} is damaged: {cause}: {next}", file.display());
                Err(Failure::new(Exit::No, what).into())
            }
            Err(error) if error.is_damage() => {
                let next = "restore a backup, or begin with an empty data directory and get the records from the other members";
                Err(Failure::new(Exit::No, format!("{error}: {next}")).into())
            }
            Err(error) => Err(error.into()),
        }
    }
}
