//! The process of a command that serves until it is stopped: its protection, and its signals.

use anyhow::Context as _;
use interlock_node_transport::system::{hardening, open_files};
use tokio::signal::unix::{SignalKind, signal};

/// Keeps what is in memory there, before any key is read, and allows as many open files as possible.
pub(crate) fn harden(allow_core_dumps: bool) -> anyhow::Result<()> {
    hardening::guard_panic_messages();
    if let Err(error) = open_files::raise_limit() {
        tracing::warn!(%error, "cannot raise the limit of open files");
    }
    if allow_core_dumps {
        hardening::allow_core_dumps().context("cannot allow core dumps")?;
        tracing::warn!(
            "allow_core_dumps is on: identifiers and keys may be written to disk, and be read from this process's memory"
        );
    }
    Ok(())
}

/// Done once the process is asked to end. SIGHUP does not ask for that: it comes from a terminal
/// that was closed, or from a script that rotates logs or wants a configuration read again.
pub(crate) fn stop_signal() -> std::io::Result<impl Future<Output = ()>> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut hangup = signal(SignalKind::hangup())?;
    Ok(async move {
        loop {
            tokio::select! {
                _ = terminate.recv() => return,
                _ = interrupt.recv() => return,
                _ = hangup.recv() => {
                    tracing::info!("SIGHUP: goes on; the configuration is read at a start only");
                }
            }
        }
    })
}

/// Has this process go on after SIGHUP, where no runtime takes signals.
pub(crate) fn ignore_hangups() -> std::io::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()?;
    let _entered = runtime.enter();
    // Tokio replaces the system's own reaction for as long as the process runs.
    signal(SignalKind::hangup()).map(drop)
}
