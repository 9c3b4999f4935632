//! `interlock counter`: set up, run and examine a counter.

mod confirm;
mod doctor;
mod report;
mod run;
mod setup;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, bad_input};
use interlock_counter::{Config, Options, StoreError};
use interlock_node_transport::config::{ConfigFile, DEFAULT_COUNTER_PATH};

use super::node::warn_of_misspelled_variables;
use crate::cli::block_on;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum CounterCommand {
    Key(setup::Key),
    Init(setup::Init),
    Run(run::Run),
    Doctor(doctor::CounterDoctor),
    Confirm(confirm::Confirm),
    Report(report::Report),
}

impl CounterCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ended = match self {
            Self::Key(command) => command.run(output),
            Self::Init(command) => block_on(command.run(output)),
            Self::Run(command) => command.run(output),
            Self::Doctor(command) => block_on(command.run(output)),
            Self::Confirm(command) => block_on(command.run(output)),
            Self::Report(command) => block_on(command.run(output)),
        };
        ended.map_err(|error| {
            // A service manager need not try again.
            let is_lasting = error.downcast_ref().is_some_and(StoreError::needs_operator);
            if is_lasting { bad_input(error) } else { error }
        })
    }
}

#[derive(Debug, Args)]
pub(super) struct CounterArgs {
    /// The counter's configuration file. `INTERLOCK__*` variables override it.
    #[arg(long, value_name = "FILE", default_value = DEFAULT_COUNTER_PATH)]
    pub config: PathBuf,
}

impl CounterArgs {
    fn load(&self) -> anyhow::Result<Config> {
        warn_of_misspelled_variables::<Config>(ConfigFile::Counter);
        Config::load(&self.config).map_err(bad_input)
    }

    /// Reads the configuration and the files that it names. Needs a runtime.
    pub(super) fn open(&self) -> anyhow::Result<(Config, Options)> {
        let config = self.load()?;
        let options = config.options().map_err(bad_input)?;
        Ok((config, options))
    }
}
