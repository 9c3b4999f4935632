//! `interlock-forward` follows a node and delivers each customer's current measure to one Kafka topic or
//! webhook, at least once and in order per customer.
//!
//! [`source`] reads the node, [`mirror`] decides what the destination lacks, and [`outbox`] sends that to a
//! [`destination`]. Safety does not rest on the cursor: the destination's contents are compared with a
//! [`snapshot`] after every interruption and periodically. The program may be killed at any moment.

mod backoff;
mod commands;
mod config;
mod destination;
mod event;
mod kafka;
mod metrics;
mod mirror;
mod outbox;
mod snapshot;
mod source;
mod trust;
mod webhook;

use std::io::{IsTerminal as _, stderr};
use std::process::ExitCode;

use clap::Parser as _;
use tracing_subscriber::EnvFilter;

const LOG_FORMAT: &str = "INTERLOCK_LOG_FORMAT";

fn main() -> ExitCode {
    let command = commands::Command::parse();
    let is_json = match std::env::var(LOG_FORMAT)
        .unwrap_or_default()
        .to_lowercase()
        .as_str()
    {
        "" | "text" => false,
        "json" => true,
        other => {
            eprintln!("interlock-forward: {LOG_FORMAT}: expected text or json, got {other:?}");
            return ExitCode::from(2);
        }
    };

    let log = || {
        tracing_subscriber::fmt()
            .with_target(false)
            .with_writer(stderr)
    };
    let json_log = || log().json().flatten_event(true);
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new("info"));
    if is_json {
        json_log().with_env_filter(filter).init();
    } else {
        log()
            .with_env_filter(filter)
            .with_ansi(stderr().is_terminal())
            .init();
    }

    match command.execute() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            if is_json {
                // `RUST_LOG` must not hide why the program ends.
                let unfiltered = json_log().finish();
                tracing::subscriber::with_default(unfiltered, || tracing::error!("{error:#}"));
            } else {
                eprintln!("interlock-forward: {error:#}");
            }
            ExitCode::from(if error.is::<config::Misconfigured>() {
                3
            } else {
                1
            })
        }
    }
}
