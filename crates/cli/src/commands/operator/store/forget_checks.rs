//! `interlock store forget-checks`.

use std::fmt;

use clap::Args;
use serde::Serialize;

use crate::commands::operator::config_args::ConfigArgs;
use crate::exit::{Exit, Failure};
use crate::output::{Output, counted};

/// Delete a stopped node's application checks before you roll back an upgrade.
///
/// A release that does not store checks would never delete them, and would write them to backups
/// unencrypted: see docs/guides/upgrade.md. The node's copies of its entries at the counter are
/// deleted too. Run this command as the node's user.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock store forget-checks --config /etc/interlock/node.toml")]
pub(crate) struct ForgetChecks {
    #[command(flatten)]
    config: ConfigArgs,
}

#[derive(Debug, Serialize)]
struct DeletedChecks {
    rows: usize,
}

impl ForgetChecks {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let config = interlock_node::Config::load(self.config.path())
            .map_err(|error| Failure::bad_input(format!("{error:#}")))?;
        output.result(&DeletedChecks {
            rows: interlock_node::forget_checks(&config)?,
        })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for DeletedChecks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "deleted {}", counted(self.rows, "row"))
    }
}
