//! The log on stderr, as text or as JSON.

use std::io::stderr;
use std::sync::OnceLock;

use clap::{Args, ValueEnum};
use interlock_admin::exit::Failure;
use interlock_node_transport::system::hardening;
use tracing::Subscriber;
use tracing_subscriber::filter::{FilterExt as _, filter_fn};
use tracing_subscriber::prelude::*;
use tracing_subscriber::registry::LookupSpan;
use tracing_subscriber::{EnvFilter, Layer, fmt, registry};

use crate::screen;

const FORMAT_VARIABLE: &str = "INTERLOCK_LOG_FORMAT";

static FORMAT: OnceLock<LogFormat> = OnceLock::new();

/// The option of commands that run a server.
#[derive(Debug, Args)]
pub(crate) struct LogArgs {
    #[arg(long, value_name = "FORMAT", help = FORMAT_HELP)]
    log_format: Option<LogFormat>,
}

const FORMAT_HELP: &str =
    "The format of the log on stderr. Default: INTERLOCK_LOG_FORMAT if set, otherwise text";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum LogFormat {
    Text,
    Json,
}

impl LogArgs {
    /// Sets the format of all that this process writes to stderr. A command calls this first.
    ///
    /// # Errors
    /// When the variable names no format.
    pub(crate) fn select_format(&self) -> Result<(), Failure> {
        let variable = std::env::var(FORMAT_VARIABLE).unwrap_or_default();
        let format = match self.log_format {
            Some(format) => format,
            None if variable.is_empty() => LogFormat::Text,
            None => LogFormat::from_str(&variable, true).map_err(|_| {
                Failure::usage(format!(
                    "{FORMAT_VARIABLE}: expected text or json, got {variable:?}"
                ))
            })?,
        };
        FORMAT.get_or_init(|| format);
        Ok(())
    }
}

/// Whether everything on stderr must be JSON.
pub(crate) fn is_json() -> bool {
    FORMAT.get() == Some(&LogFormat::Json)
}

/// Starts the log, with one line per event. `RUST_LOG` says how much of what may be logged at all, and
/// `level` what is logged without it.
pub(crate) fn log_to_stderr(level: &str) {
    let asked = std::env::var(EnvFilter::DEFAULT_ENV)
        .ok()
        .filter(|asked| !asked.trim().is_empty());
    let filter = asked.and_then(|asked| EnvFilter::try_new(asked).ok());
    let filter = filter.unwrap_or_else(|| EnvFilter::new(level));
    let harmless = filter_fn(|line| hardening::may_be_logged(line.target(), *line.level()));
    registry()
        .with(lines().with_filter(filter.and(harmless)))
        .init();
}

/// Logs the events of `write` whatever `RUST_LOG` says, even before the log has started.
pub(crate) fn unfiltered(write: impl FnOnce()) {
    tracing::subscriber::with_default(registry().with(lines()), write);
}

fn lines<S: Subscriber + for<'a> LookupSpan<'a>>() -> Box<dyn Layer<S> + Send + Sync> {
    let lines = fmt::layer().with_writer(stderr);
    if is_json() {
        lines.json().flatten_event(true).boxed()
    } else {
        lines.with_ansi(screen::has_colours(&stderr())).boxed()
    }
}
