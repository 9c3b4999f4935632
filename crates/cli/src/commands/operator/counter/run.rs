//! `interlock counter run`.

use anyhow::{Context as _, Result};
use clap::Args;
use interlock_admin::exit::{Exit, bad_input};
use interlock_counter::Counter;
use interlock_node_server::StartFailureKind;
use interlock_node_server::runtime::service_manager;
use interlock_node_transport::config::Environment;
use interlock_rules::charter::BadCharter;

use super::CounterArgs;
use crate::cli::block_on;
use crate::exit::say;
use crate::logging::{LogArgs, log_to_stderr};
use crate::output::Output;
use crate::process::{harden, stop_signal};

/// Run an instance of the counter until SIGTERM or Ctrl-C.
///
/// Exits with code 3 if a setting, a file or the database's contents need correcting, and with
/// code 8 if the database or the address is unavailable at the start. Once it runs, it reconnects to
/// the database by itself.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock counter run --config /etc/interlock/counter.toml")]
pub(crate) struct Run {
    #[command(flatten)]
    counter: CounterArgs,
    /// Validate the configuration and the files it refers to, and exit. It does not use the
    /// database, and the counter may be running.
    #[arg(long)]
    check: bool,
    #[command(flatten)]
    log: LogArgs,
}

impl Run {
    pub(super) fn run(self, output: &mut Output) -> Result<Exit> {
        self.log.select_format()?;
        if self.check {
            // The database's pool needs a runtime, although it does not connect.
            return block_on(async { self.check_files(output) });
        }
        log_to_stderr("info");
        harden(false)?;
        let runtime = tokio::runtime::Runtime::new().context("cannot start the runtime")?;
        runtime
            .block_on(self.serve())
            .map_err(|error| match StartFailureKind::of(&error) {
                Some(StartFailureKind::Lasting) => bad_input(error),
                _ if error.is::<BadCharter>() => {
                    bad_input(error.context("cannot read the charter"))
                }
                _ => error,
            })?;
        Ok(Exit::Done)
    }

    fn check_files(&self, output: &mut Output) -> Result<Exit> {
        let (config, _) = self.counter.open()?;
        if let Some(warning) = config.retired_keys.warning() {
            say(&format!("warning: {warning}"));
        }
        let name = Environment::of_process().describe(&self.counter.config);
        output.line(format!(
            "{name} is in order, and so are the files that it names"
        ))?;
        Ok(Exit::Done)
    }

    async fn serve(self) -> Result<()> {
        let signals = stop_signal().context("cannot wait for signals")?;
        let config = self.counter.load()?;
        config.retired_keys.log();
        let options = config.options_to_start().map_err(bad_input)?;
        let public_key = options.signer.public();
        let mut counter = Counter::start(options, &config.listen).await?;
        let monitor = counter.monitor(config.metrics.as_ref()).await?;
        tracing::info!(listen = config.listen, %public_key, "the counter is ready");
        let status = move || monitor.health().err().unwrap_or_else(|| "ready".to_owned());
        let reporting = tokio::spawn(service_manager::report_status(status));
        let stop = async {
            signals.await;
            reporting.abort();
            service_manager::stopping().await;
        };
        counter.run_until(stop).await
    }
}
