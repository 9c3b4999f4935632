//! The `--config` option of commands that open a node's store.

use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::exit::bad_input;
use interlock_node::Config;
use interlock_node_transport::config::{DEFAULT_PATH, Environment};

#[derive(Debug, Args)]
pub(super) struct ConfigArgs {
    /// The node's configuration file. Optional if `INTERLOCK__*` variables, which override it, are set.
    #[arg(long, value_name = "FILE", required = Environment::of_process().is_empty())]
    config: Option<PathBuf>,
}

impl ConfigArgs {
    pub(super) fn path(&self) -> &Path {
        self.config.as_deref().unwrap_or(Path::new(DEFAULT_PATH))
    }

    pub(super) fn load(&self) -> anyhow::Result<Config> {
        Config::load(self.path()).map_err(bad_input)
    }
}
