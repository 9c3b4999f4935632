//! What it takes to found a consortium on this machine: the program itself, started anew as its members would, and
//! addresses on loopback.

pub(crate) mod console;
pub(crate) mod nodes;

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;

use anyhow::{Context as _, ensure};
use tokio::process::Command;

/// Creates `policy.toml`, `pepper.key` and `charter.toml` in `directory`, and a subdirectory with a feed key for
/// each member. `options` are passed to `charter init`. Each member is an id and the terms that follow its key
/// there, such as `,quota=5/1h`.
///
/// # Errors
/// When a file exists or cannot be written, or the charter is refused.
pub(crate) async fn found(
    directory: &Path,
    policy_text: &str,
    options: &[&str],
    members: &[(&str, String)],
) -> anyhow::Result<()> {
    let addresses = free_ports(members.len())?
        .into_iter()
        .map(|port| (host(), port).into());
    found_at(addresses, directory, policy_text, options, members).await
}

/// As [`found`], with an address for each member.
///
/// # Errors
/// As [`found`].
pub(crate) async fn found_at(
    addresses: impl Iterator<Item = SocketAddr>,
    directory: &Path,
    policy_text: &str,
    options: &[&str],
    members: &[(&str, String)],
) -> anyhow::Result<()> {
    let path = |name: &str| directory.join(name).display().to_string();
    let [policy, pepper, charter] = ["policy.toml", "pepper.key", "charter.toml"].map(path);
    interlock(&["key", "generate", "--pepper", &pepper]).await?;
    std::fs::write(&policy, policy_text).with_context(|| format!("cannot write {policy}"))?;
    let mut lines = Vec::new();
    for ((member, terms), address) in members.iter().zip(addresses) {
        let key = interlock(&["key", "generate", "--out", &path(member)]).await?;
        lines.push(format!("{member}={address}={}{terms}", key.trim()));
    }
    let mut words = vec![
        "charter", "init", "--policy", &policy, "--pepper", &pepper, "--out", &charter,
    ];
    words.extend(options);
    words.extend(lines.iter().flat_map(|line| ["--member", line.as_str()]));
    interlock(&words).await.map(drop)
}

/// Writes the `node.toml` of a member that [`found`] created, with these further settings.
///
/// # Errors
/// When it cannot be written.
pub(crate) fn configure(directory: &Path, member: &str, settings: &str) -> anyhow::Result<()> {
    let path = directory.join(member).join("node.toml");
    let config = format!(
        "charter = \"../charter.toml\"\nmember = \"{member}\"\nfeed_key = \"feed.key\"\n\
         pepper = \"../pepper.key\"\ndata = \"data\"\n{settings}"
    );
    std::fs::write(&path, config).with_context(|| format!("cannot write {}", path.display()))
}

/// Runs this very program to its good end; gives what it printed.
///
/// # Errors
/// When it ends badly; says what it said.
pub(crate) async fn interlock(words: &[&str]) -> anyhow::Result<String> {
    let ended = program()?
        .args(words)
        .output()
        .await
        .context("cannot start another copy of the program")?;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(
        ended.status.success(),
        "interlock {}: {}",
        words[0],
        said.trim()
    );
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
    command
        .stdin(std::process::Stdio::null())
        .kill_on_drop(true);
    Ok(command)
}

/// A loopback address that no other process uses, where the system has more than one: ports that were found
/// free on it stay free.
fn host() -> Ipv4Addr {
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
fn free_ports(count: usize) -> anyhow::Result<Vec<u16>> {
    let listeners: Result<Vec<TcpListener>, _> =
        (0..count).map(|_| TcpListener::bind((host(), 0))).collect();
    let listeners = listeners.context("cannot listen on loopback")?;
    listeners
        .iter()
        .map(|listener| Ok(listener.local_addr()?.port()))
        .collect()
}
