//! HAProxy with the shipped configuration, moved to loopback addresses.

use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::process::Process;

const SHIPPED: &str = include_str!("../../../node-config/haproxy.cfg");
/// Debian's place for the program, which is not in an ordinary user's `PATH`.
const DEBIAN_PROGRAM: &str = "/usr/sbin/haproxy";

/// Where HAProxy reaches one node. All addresses have the same host.
#[derive(Debug, Clone, Copy)]
pub struct Backend {
    /// Its API.
    pub api: SocketAddr,
    /// Its listener for other members.
    pub members: SocketAddr,
    /// Its metrics and probes.
    pub metrics: SocketAddr,
}

/// Starts HAProxy as the current user, listening at `api` for callers and at `members` for other members. Its
/// configuration and its log are in `dir`.
///
/// # Errors
/// When it is not installed, or the shipped configuration has an address that is not replaced.
pub fn start(
    dir: &Path,
    api: SocketAddr,
    members: SocketAddr,
    backends: &[Backend],
) -> io::Result<Process> {
    let omitted = ["#", "user ", "group "];
    let is_kept = |line: &&str| !omitted.iter().any(|it| line.trim_start().starts_with(it));
    let mut text = SHIPPED
        .split_inclusive('\n')
        .filter(is_kept)
        .collect::<String>()
        .replace("bind :7200", &format!("bind {api}"))
        .replace("bind :7100", &format!("bind {members}"));
    for (host, backend) in (11..).zip(backends) {
        for (port, address) in [(7200, backend.api), (7100, backend.members)] {
            let server = format!("{address} port {}", backend.metrics.port());
            text = text.replace(&format!("192.0.2.{host}:{port} port 7600"), &server);
        }
    }
    if text.contains("192.0.2.") || text.contains("bind :") {
        let message = format!("haproxy.cfg has an address that is not on loopback:\n{text}");
        return Err(io::Error::other(message));
    }
    let path = dir.join("haproxy.cfg");
    std::fs::write(&path, text)?;
    let program = if Path::new(DEBIAN_PROGRAM).exists() {
        DEBIAN_PROGRAM
    } else {
        "haproxy"
    };
    let mut command = Command::new(program);
    command
        .args(["-db", "-f"])
        .arg(path)
        .stdin(Stdio::null())
        .stdout(Stdio::null());
    Process::start(&mut command, dir.join("haproxy.log"))
}
