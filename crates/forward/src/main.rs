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

fn main() -> ExitCode {
    let command = commands::Command::parse();
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new("info"));
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_target(false)
        .with_ansi(stderr().is_terminal())
        .with_writer(stderr)
        .init();
    match command.execute() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("interlock-forward: {error:#}");
            ExitCode::from(if error.is::<config::Misconfigured>() {
                3
            } else {
                1
            })
        }
    }
}
