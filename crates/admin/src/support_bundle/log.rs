//! What the node's service has logged.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, anyhow};
use interlock_node::Config;
use interlock_record::Span;
use tokio::net::UnixStream;

/// The most that is taken.
const MAX_BYTES: usize = 8 << 20;
/// The service that the packages install.
const PACKAGED_UNIT: &str = "interlock";
/// What journalctl prints where it finds nothing.
const NO_ENTRIES: &str = "-- No entries --";

/// What systemd has of the service's log. The node never logs identifiers or tags.
///
/// # Errors
/// Where there is nothing, with what to do about it.
pub(super) async fn log(
    unit: Option<String>,
    config: Option<&Config>,
    since: Span,
) -> anyhow::Result<String> {
    let unit = match (unit, config) {
        (Some(unit), _) => unit,
        (None, Some(config)) => unit_of_node(config)
            .await?
            .unwrap_or(PACKAGED_UNIT.to_owned()),
        (None, None) => PACKAGED_UNIT.to_owned(),
    };
    let since = format!("-{}s", since.micros() / 1_000_000);
    let words = [
        "--unit",
        &unit,
        "--since",
        &since,
        "--no-pager",
        "--output",
        "short-iso",
    ];
    let answer = Command::new("journalctl").args(words).output();
    let answer = answer.context("there is no journalctl: add what the node wrote to stderr")?;
    let text = String::from_utf8_lossy(&answer.stdout);
    if !answer.status.success() || text.trim().is_empty() || text.trim() == NO_ENTRIES {
        return Err(nothing(&unit, &String::from_utf8_lossy(&answer.stderr)));
    }
    let from = text.len().saturating_sub(MAX_BYTES);
    let from = (from..=text.len())
        .find(|at| text.is_char_boundary(*at))
        .unwrap_or(0);
    Ok(text[from..].to_owned())
}

/// The systemd unit that runs the node; none: no node answers at its socket.
///
/// # Errors
/// When something else than systemd runs it.
async fn unit_of_node(config: &Config) -> anyhow::Result<Option<String>> {
    let Ok(stream) = UnixStream::connect(&config.api.socket).await else {
        return Ok(None);
    };
    let Some(process) = stream.peer_cred().ok().and_then(|node| node.pid()) else {
        return Ok(None);
    };
    let groups = Path::new("/proc").join(process.to_string()).join("cgroup");
    let groups = std::fs::read_to_string(groups).unwrap_or_default();
    let unit = unit_in(&groups).map(str::to_owned);
    unit.map(Some).ok_or_else(|| {
        anyhow!(
            "no service of systemd runs the node (process {process}): add what it wrote to stderr"
        )
    })
}

/// The service in the control groups of a process: `0::/system.slice/interlock.service`.
fn unit_in(groups: &str) -> Option<&str> {
    let mut parts = groups.lines().flat_map(|line| line.split('/'));
    // A user's session manager is a service too, with that of the node below it.
    parts.rfind(|part| part.ends_with(".service"))
}

/// Why there is no log of the unit. Whoever may not read it gets no entries, too.
fn nothing(unit: &str, said: &str) -> anyhow::Error {
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    let said = if said.is_empty() {
        "no entries".to_owned()
    } else {
        said
    };
    if rustix::process::geteuid().is_root() {
        anyhow!(
            "journalctl has nothing of {unit} ({said}): --unit names another service, --since goes further back"
        )
    } else {
        anyhow!(
            "journalctl shows this user nothing of {unit} ({said}): run this command as root, or add what `sudo journalctl --unit {unit}` prints"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unit_is_found_in_either_version_of_control_groups() {
        let unit = |groups| unit_in(groups);
        assert_eq!(
            unit("0::/system.slice/interlock-acme.service\n"),
            Some("interlock-acme.service")
        );
        let old = "12:pids:/system.slice/interlock.service\n1:name=systemd:/system.slice/interlock.service\n0::/\n";
        assert_eq!(unit(old), Some("interlock.service"));
        let users =
            "0::/user.slice/user-1000.slice/user@1000.service/app.slice/interlock.service\n";
        assert_eq!(unit(users), Some("interlock.service"));
        assert_eq!(
            unit("0::/user.slice/user-1000.slice/session-3.scope\n"),
            None
        );
    }
}
