//! `interlock key fetch-pepper` and `interlock key fetch-counter-key`.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::fetch::{CounterKeyFetch, PepperFetch};

use super::config_args::ConfigArgs;
use crate::cli::block_on;
use crate::exit::say;
use crate::output::Output;

/// Fetch the peppers that the charter names and a node lacks from the other members.
///
/// Run it on the node's machine, and then restart the node. It authenticates with the feed key,
/// checks each pepper against the charter, saves it as pepper.EPOCH beside the configuration, and
/// adds it to the setting `pepper`. If that file is there already, no member is asked. Exits with
/// code 1 if a pepper is still missing.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key fetch-pepper --config /etc/interlock/node.toml")]
pub(crate) struct FetchPepper {
    #[command(flatten)]
    config: ConfigArgs,
    /// Save the peppers in this existing directory, and leave the configuration unchanged. Use it
    /// if the node's secrets are read-only, or its settings are in the environment.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

/// Fetch the counter key that the charter names from the other members.
///
/// Run it on the node's machine. It authenticates with the feed key, checks the counter key against
/// the charter, and saves it where the setting `counter.key` says, or else as counter.key beside the
/// configuration. It never overwrites a file. Exits with code 1 if no member provides the key.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key fetch-counter-key --config /etc/interlock/node.toml")]
pub(crate) struct FetchCounterKey {
    #[command(flatten)]
    config: ConfigArgs,
    /// Save the key in this file instead. Use it if the node's secrets are read-only.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl FetchPepper {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let fetch = PepperFetch::prepare(self.config.path(), self.out.as_deref())?;
        block_on(async {
            let fetched = fetch.run(say).await?;
            output.result(&fetched)?;
            Ok(Exit::done_if(fetched.is_complete()))
        })
    }
}

impl FetchCounterKey {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let fetch = CounterKeyFetch::prepare(self.config.path(), self.out.as_deref())?;
        block_on(async {
            let fetched = fetch.run(say).await?;
            output.result(&fetched)?;
            Ok(Exit::done_if(fetched.is_complete()))
        })
    }
}
