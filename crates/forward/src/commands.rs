//! The commands, and the loop that opens a destination and reopens it after a failure.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};
use tracing::{error, info, warn};

use crate::backoff::backoff_up_to;
use crate::config::{Config, Misconfigured, Target};
use crate::destination::{Connector, Destination as _, Superseded};
use crate::metrics::Metrics;
use crate::mirror::Mirror;
use crate::outbox::{MAX_BATCH, Outbox};
use crate::source::Source;
use crate::{metrics, snapshot};

/// The longest wait before the destination is opened again.
const MAX_REOPEN_BACKOFF: Duration = Duration::from_secs(10);

/// Delivers each customer's current measure from an Interlock node to a Kafka topic or a webhook.
#[derive(Debug, clap::Parser)]
#[command(
    name = "interlock-forward",
    version,
    after_help = "Exit codes: 0 success, 1 failure, 2 invalid arguments, 3 invalid configuration or topic.\n\
                  RUST_LOG sets the log level, and INTERLOCK_LOG_FORMAT=json the format."
)]
pub(crate) enum Command {
    /// Forward until stopped.
    Run(Arguments),
    /// Check the configuration, the node and the destination, without sending anything.
    Check(Arguments),
}

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The configuration file.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
}

impl Command {
    pub(crate) fn execute(&self) -> Result<()> {
        let runtime = tokio::runtime::Runtime::new().context("cannot start threads")?;
        let result = runtime.block_on(async {
            let (Self::Run(arguments) | Self::Check(arguments)) = self;
            let (config, target) = Config::load(&arguments.config)?;
            match target {
                Target::Kafka(kafka) => self.execute_with(&config, &kafka).await,
                Target::Webhook(webhook) => self.execute_with(&config, &webhook).await,
            }
        });
        // A blocking call may still be waiting for a broker or a name server.
        runtime.shutdown_background();
        result
    }

    async fn execute_with(&self, config: &Config, connector: &impl Connector) -> Result<()> {
        match self {
            Self::Run(_) => run(config, connector).await,
            Self::Check(_) => check(config, connector).await,
        }
    }
}

async fn check(config: &Config, connector: &impl Connector) -> Result<()> {
    let (_, health) = snapshot::probe(&config.client).await?;
    println!("node {}: {}", config.client.address(), health.readiness);
    connector.check().await?;
    println!("{connector}: reachable");
    Ok(())
}

async fn run(config: &Config, connector: &impl Connector) -> Result<()> {
    let metrics = Arc::new(Metrics::default());
    if let Some(address) = config.metrics {
        metrics::serve(address, &metrics).await?;
    }
    let mut terminate = signal(SignalKind::terminate()).context("cannot handle SIGTERM")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("cannot handle SIGINT")?;
    tokio::select! {
        error = forward(config, connector, &metrics) => return Err(error),
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
    info!("stopping");
    Ok(())
}

/// Returns only if the destination is unusable at startup. Later, giving up would leave locks in force.
async fn forward(
    config: &Config,
    connector: &impl Connector,
    metrics: &Arc<Metrics>,
) -> anyhow::Error {
    let mut backoff = backoff_up_to(MAX_REOPEN_BACKOFF);
    let mut has_opened = false;
    loop {
        let error = match connector.open(metrics).await {
            Ok((destination, stored)) => {
                has_opened = true;
                info!(customers = stored.customers.len(), "opened {connector}");

                let opened = Instant::now();
                let destination = Arc::new(destination);
                let (sender, items) = mpsc::channel(MAX_BATCH);
                let mirror = Mirror::new(stored.customers, stored.cursor.as_deref());
                let source = Source::new(config, mirror, stored.cursor, sender, metrics);
                let outbox = Outbox::new(destination.clone(), &config.source, stored.sequence);

                metrics.active.set(1);
                let error = tokio::select! {
                    never = source.run() => match never {},
                    error = outbox.run(items, metrics) => error,
                    error = destination.interrupted() => error,
                };
                metrics.deactivate();

                if opened.elapsed() > MAX_REOPEN_BACKOFF {
                    backoff = backoff_up_to(MAX_REOPEN_BACKOFF);
                }
                error
            }
            Err(error) if !has_opened && error.is::<Misconfigured>() => return error,
            Err(error) => error,
        };

        if error.is::<Superseded>() {
            warn!("standing by: {error}");
            connector.stand_by().await;
            info!("taking over: the other forwarder is silent");
        } else {
            metrics.failures.inc();
            let wait = backoff.next().unwrap_or(MAX_REOPEN_BACKOFF);
            error!("{connector}: {error:#}; retrying in {wait:?}");
            sleep(wait).await;
        }
    }
}
