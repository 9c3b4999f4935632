//! The runtime of the sandbox and the demo, whose nodes run in this process.

use anyhow::{Context as _, Result};
use interlock_node_transport::system::{hardening, open_files};
use tokio::signal::unix::{SignalKind, signal};

/// Prepares the process for running nodes, and runs the command to its end.
pub(crate) fn block_on<T>(command: impl Future<Output = Result<T>>) -> Result<T> {
    hardening::guard_panic_messages();
    open_files::raise_limit().context("cannot raise the limit of open files")?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build();
    runtime
        .context("cannot start the nodes' threads")?
        .block_on(command)
}

/// Completes when the process is asked to stop, or its terminal is closed.
pub(crate) fn stop_signal() -> Result<impl Future<Output = ()>> {
    let listen = |kind| signal(kind).context("cannot wait for signals");
    let mut terminate = listen(SignalKind::terminate())?;
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut hangup = listen(SignalKind::hangup())?;
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
            _ = hangup.recv() => {}
        }
    })
}
