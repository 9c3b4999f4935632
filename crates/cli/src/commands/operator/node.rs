//! `interlock node`, and `interlock node run`: the node itself.

use std::cell::Cell;

use anyhow::{Context as _, Result};
use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, bad_input};
use interlock_node::{Config, LoadedConfig};
use interlock_node_server::runtime::service_manager;
use interlock_node_server::{FirstSignature, StartFailureKind};
use interlock_node_transport::config::{ConfigFile, Environment};
use interlock_node_transport::connection::Tcp;
use serde::de::DeserializeOwned;

use super::start_check::check_start;
use super::{clock, doctor, forks, journal, peers, status, support_bundle};
use crate::cli::block_on;
use crate::commands::operator::config_args::ConfigArgs;
use crate::consent::Consent;
use crate::exit::say_as_program;
use crate::logging::{LogArgs, log_to_stderr};
use crate::output::Output;
use crate::process::{harden, stop_signal};

/// What can be done with a node.
#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    Run(Run),
    Status(status::Status),
    Peers(peers::Peers),
    Journal(journal::Journal),
    Forks(forks::Forks),
    Doctor(doctor::Doctor),
    SupportBundle(support_bundle::SupportBundle),
    /// Confirm a node's clock after a jump.
    #[command(subcommand)]
    Clock(clock::ClockCommand),
}

/// Run the node until SIGTERM or Ctrl-C.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node run --config /etc/interlock/node.toml
  interlock node run --config node.toml --check
  interlock node run --config node.toml --force-sign \"both other members have shut down\"")]
pub(crate) struct Run {
    #[command(flatten)]
    config: ConfigArgs,
    /// Start signing immediately, without asking other members for the head of this node's feed.
    /// This abandons records that the node signed but that are missing from its store: if any
    /// member has one, the feed forks permanently. The reason and the abandoned records are logged
    /// and journaled.
    #[arg(long, value_name = "REASON", value_parser = reason)]
    force_sign: Option<String>,
    /// List everything to state or to change in the configuration and the files it refers to, and
    /// exit. It changes nothing, and the node may be running. If none of the node's keys are
    /// present, only existing files are checked, so a configuration under version control can be
    /// validated on any machine.
    #[arg(long, conflicts_with = "force_sign")]
    check: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    log: LogArgs,
}

/// What follows from `--force-sign`.
const FORCED: &str = "\
The node gives up the records that it has signed and its store lacks. If any other member has one, this
forks the node's feed permanently.";

/// The longest reason, in bytes.
const MAX_REASON_BYTES: usize = 512;

fn reason(text: &str) -> Result<String, String> {
    let text = text.trim();
    if text.is_empty() || text.len() > MAX_REASON_BYTES {
        return Err(format!(
            "expected a reason of 1 to {MAX_REASON_BYTES} bytes"
        ));
    }
    Ok(text.to_owned())
}

impl NodeCommand {
    pub(crate) fn run(self, output: &mut Output) -> Result<Exit> {
        match self {
            Self::Run(run) => run.run(output),
            Self::Status(command) => block_on(command.run(output)),
            Self::Peers(command) => block_on(command.run(output)),
            Self::Journal(command) => block_on(command.run(output)),
            Self::Forks(command) => block_on(command.run(output)),
            Self::Doctor(command) => block_on(command.run(output)),
            Self::SupportBundle(command) => block_on(command.run(output)),
            Self::Clock(clock::ClockCommand::Confirm(command)) => block_on(command.run(output)),
        }
    }
}

impl Run {
    fn run(self, output: &mut Output) -> Result<Exit> {
        self.log.select_format()?;
        warn_of_misspelled_variables::<Config>(ConfigFile::Node);
        if self.check {
            return check_start(self.config.path(), output);
        }
        let first = self
            .force_sign
            .map_or(FirstSignature::Careful, FirstSignature::Forced);
        serve(self.config.load()?, Start::Run(first, self.consent))
    }
}

/// How a node is started.
pub(super) enum Start {
    /// As it is. The operator is asked before it signs by force.
    Run(FirstSignature, Consent),
    /// After it has created or joined its cluster, if it has to.
    EnterCluster,
}

pub(super) fn warn_of_misspelled_variables<T: DeserializeOwned>(file: ConfigFile) {
    for (name, meant) in Environment::misspelled::<T>(file) {
        say_as_program(&format!("{name} is ignored: did you mean {meant}?"));
    }
}

/// Runs a node until SIGTERM or Ctrl-C.
pub(super) fn serve(config: Config, start: Start) -> Result<Exit> {
    log_to_stderr("info");
    if !config.variables.is_empty() {
        tracing::info!(
            variables = config.variables.join(" "),
            "applied settings from the environment"
        );
    }

    let materials = materials(config)?;
    let runtime = tokio::runtime::Runtime::new().context("cannot start the node's threads")?;

    runtime.block_on(async {
        if let Start::Run(FirstSignature::Forced(_), consent) = &start {
            consent.ask(FORCED).await?;
        }

        let signals = stop_signal().context("cannot wait for signals")?;
        let stop = async {
            signals.await;
            service_manager::stopping().await;
        };
        let is_ready = Cell::new(false);
        let ready = |handles: &_| {
            is_ready.set(true);
            tokio::spawn(service_manager::report(handles));
        };

        let ended = match start {
            Start::Run(first, _) => {
                Box::pin(interlock_node_server::run(
                    materials, first, Tcp, stop, ready,
                ))
                .await
            }
            Start::EnterCluster => {
                Box::pin(interlock_node_server::cluster::start(
                    materials, stop, ready,
                ))
                .await
            }
        };
        ended.map_err(|error| match StartFailureKind::of(&error) {
            // A service manager need not try again.
            Some(StartFailureKind::Lasting) if !is_ready.get() => bad_input(error),
            _ => error,
        })
    })?;
    Ok(Exit::Done)
}

/// Hardens this process, then reads the keys and the other files that the configuration names.
pub(super) fn materials(config: Config) -> Result<LoadedConfig> {
    harden(config.allow_core_dumps)?;
    config
        .materials()
        .map_err(|error| match StartFailureKind::of(&error) {
            Some(StartFailureKind::Passing) => error,
            Some(StartFailureKind::Lasting) | None => bad_input(error),
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_is_given_and_bounded() {
        assert_eq!(reason(" gone ").as_deref(), Ok("gone"));
        assert!(reason(&"x".repeat(MAX_REASON_BYTES)).is_ok());
        for wrong in ["", "  ", &"x".repeat(MAX_REASON_BYTES + 1)] {
            assert!(reason(wrong).is_err(), "{wrong}");
        }
    }
}
