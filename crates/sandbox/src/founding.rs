//! Founds a consortium on this machine, with addresses on loopback, and starts further copies of the program.

use std::fs::DirBuilder;
use std::net::{Ipv4Addr, TcpListener};
use std::ops::RangeInclusive;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use interlock_admin::charter::FirstCharter;
use interlock_admin::secret::{new_secret, write_public, write_secret};
use interlock_record::{Country, SigningKey};
use tokio::process::Command;

/// Creates `policy.toml`, `pepper.key` and `charter.toml` in `directory`, and a subdirectory with a feed key for
/// each member. Each member is an id and the terms that follow its key in `charter init --member`, such as
/// `,quota=5/1h`. Unlike that command, it accepts every valid policy, so that scenarios can show faulty ones.
/// The members get `ports` on 127.0.0.1, or else free ones.
///
/// # Errors
/// When a file exists or cannot be written, or the charter is refused.
pub(crate) fn found(
    directory: &Path,
    ports: Option<RangeInclusive<u16>>,
    mut first: FirstCharter,
    policy: &str,
    members: &[(&str, String)],
) -> Result<()> {
    let (host, ports) = match ports {
        Some(ports) => (Ipv4Addr::LOCALHOST, ports.collect()),
        None => (host(), free_ports(members.len())?),
    };

    let pepper = new_secret()?;
    write_secret(&directory.join("pepper.key"), &pepper)?;
    let policy_file = directory.join("policy.toml");
    std::fs::write(&policy_file, policy)
        .with_context(|| format!("cannot write {}", policy_file.display()))?;

    for ((member, terms), port) in members.iter().zip(ports) {
        let home = directory.join(member);
        DirBuilder::new()
            .mode(0o700)
            .create(&home)
            .with_context(|| format!("cannot make the directory {}", home.display()))?;
        let seed = new_secret()?;
        write_secret(&home.join("feed.key"), &seed)?;

        let key = SigningKey::from_seed(*seed).public();
        let line = format!("{member}={host}:{port}={key}{terms}");
        first
            .members
            .push(line.parse().map_err(anyhow::Error::msg)?);
    }

    let charter = first.with_policy(policy, &pepper)?;
    write_public(&directory.join("charter.toml"), &charter.text)
}

/// Writes the `node.toml` of a member that [`found`] created: the required keys, and these further settings.
///
/// # Errors
/// When it cannot be written.
pub(crate) fn configure(
    directory: &Path,
    member: &str,
    country: Country,
    time_zone: &str,
    settings: &str,
) -> Result<()> {
    let path = directory.join(member).join("node.toml");
    let config = format!(
        "charter = \"../charter.toml\"\nmember = \"{member}\"\nfeed_key = \"feed.key\"\n\
         pepper = \"../pepper.key\"\ndata = \"data\"\n\
         country = \"{country}\"\ntime_zone = \"{time_zone}\"\n{settings}"
    );
    std::fs::write(&path, config).with_context(|| format!("cannot write {}", path.display()))
}

/// This very program, about to be started.
///
/// # Errors
/// When the system does not say where it is.
pub(crate) fn program() -> Result<Command> {
    let path = std::env::current_exe().context("cannot tell where this program is")?;
    let mut command = Command::new(path);
    // They configure this machine's real node, whose data a simulation must not open.
    for name in interlock_node_transport::config::Environment::of_process().names() {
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
fn free_ports(count: usize) -> Result<Vec<u16>> {
    let listeners: Result<Vec<TcpListener>, _> =
        (0..count).map(|_| TcpListener::bind((host(), 0))).collect();
    let listeners = listeners.context("cannot listen on loopback")?;
    listeners
        .iter()
        .map(|listener| Ok(listener.local_addr()?.port()))
        .collect()
}
