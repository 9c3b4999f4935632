//! What it takes to found a consortium on this machine: the program itself, started anew as its members would, and
//! addresses on loopback.

pub(crate) mod console;
pub(crate) mod nodes;

use std::net::{Ipv4Addr, TcpListener};

use anyhow::{Context as _, ensure};
use tokio::process::Command;

/// Runs this very program to its good end; gives what it printed.
///
/// # Errors
/// When it ends badly; says what it said.
pub(crate) async fn interlock(words: &[&str]) -> anyhow::Result<String> {
    let ended = program()?.args(words).output().await.context("cannot start the program anew")?;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(ended.status.success(), "interlock {}: {}", words[0], said.trim());
    Ok(String::from_utf8_lossy(&ended.stdout).into_owned())
}

/// This very program, about to be started.
///
/// # Errors
/// When the system does not say where it is.
pub(crate) fn program() -> anyhow::Result<Command> {
    let path = std::env::current_exe().context("cannot tell where this program is")?;
    let mut command = Command::new(path);
    // They configure this machine's real node, whose data a simulation must not open.
    for name in interlock_node::config::Environment::of_process().names() {
        command.env_remove(name);
    }
    command.stdin(std::process::Stdio::null()).kill_on_drop(true);
    Ok(command)
}

/// A loopback address that no other process uses, where the system has more than one: ports that were found
/// free on it stay free.
pub(crate) fn host() -> Ipv4Addr {
    if cfg!(target_os = "linux") {
        let [_, a, b, c] = std::process::id().to_be_bytes();
        Ipv4Addr::new(127, a | 0x80, b, c.clamp(1, 254))
    } else {
        Ipv4Addr::LOCALHOST
    }
}

/// So many different ports at which nothing listens.
///
/// # Errors
/// When there are none.
pub(crate) fn free_ports(count: u32) -> anyhow::Result<Vec<u16>> {
    let listeners: Result<Vec<TcpListener>, _> =
        (0..count).map(|_| TcpListener::bind((host(), 0))).collect();
    let listeners = listeners.context("cannot listen on loopback")?;
    listeners.iter().map(|listener| Ok(listener.local_addr()?.port())).collect()
}
