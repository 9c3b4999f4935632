//! What `scripts/torture` runs.

use std::process::ExitCode;

use clap::Parser as _;
use interlock_torture::command::{Options, run};
use tokio::signal::unix::{SignalKind, signal};

#[tokio::main]
async fn main() -> anyhow::Result<ExitCode> {
    let options = Options::parse();
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    // Whatever ends it: nodes end and disks are unmounted when the run is dropped.
    tokio::select! {
        code = run(&options) => code,
        _ = interrupt.recv() => Ok(ExitCode::from(130)),
        _ = terminate.recv() => Ok(ExitCode::from(143)),
    }
}
