//! Whether a node that does not run could listen where it must.

use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::net::{TcpListener, ToSocketAddrs as _};
use std::path::Path;

use interlock_i18n::{Message, msg};

use super::finding::Finding;
use super::site::Site;
use crate::wording::quoted;

/// Sockets that listen, in `/proc/net/tcp`.
const LISTENS: &str = "0A";

/// What listens at an address.
#[derive(Debug, Clone, Copy)]
enum Purpose {
    Members,
    Api,
    Metrics,
    Cluster,
}

/// Tries each address for a moment.
pub(super) fn check(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let config = site.config;
    // The charter may have moved the node: it starts at the first address that it can listen at.
    let members = config.addresses().unwrap_or_default();
    let tried: Vec<_> = members
        .iter()
        .map(|address| (address, listen(address)))
        .collect();
    if tried.iter().all(|(_, tried)| tried.is_err())
        && let Some((address, Err(error))) = tried.into_iter().next()
    {
        findings.push(finding(site, Purpose::Members, address, &error));
    }
    for (purpose, address) in [
        (Purpose::Api, config.api.listen.map(|it| it.to_string())),
        (
            Purpose::Metrics,
            config.metrics.as_ref().map(|it| it.listen.to_string()),
        ),
        (
            Purpose::Cluster,
            config.cluster.as_ref().map(|it| it.listen.clone()),
        ),
    ] {
        if let Some(address) = address
            && let Err(error) = listen(&address)
        {
            findings.push(finding(site, purpose, &address, &error));
        }
    }
}

/// Listens as the node does: at all that the name stands for, and one of them is enough.
fn listen(address: &str) -> io::Result<()> {
    let mut failed = io::Error::new(ErrorKind::NotFound, "the name has no address");
    for address in address.to_socket_addrs()? {
        match TcpListener::bind(address) {
            Ok(_) => return Ok(()),
            Err(error) => failed = error,
        }
    }
    Err(failed)
}

fn finding(site: &Site<'_>, purpose: Purpose, address: &str, error: &io::Error) -> Finding {
    let (setting, why) = match purpose {
        Purpose::Members => ("listen", msg!(doctor_peer_address_why)),
        Purpose::Api => ("api.listen", msg!(doctor_api_address_why)),
        Purpose::Metrics => ("metrics.listen", msg!(doctor_metrics_address_why)),
        Purpose::Cluster => ("cluster.listen", msg!(doctor_cannot_start_why)),
    };
    let config = quoted(site.path);
    let port = address.rsplit_once(':').map_or(address, |(_, port)| port);
    let mut said = String::new();
    let (what, fix) = match error.kind() {
        ErrorKind::AddrInUse => in_use(site, (setting, address, port)),
        ErrorKind::AddrNotAvailable => (
            msg!(doctor_address_not_local, address),
            msg!(doctor_address_not_local_fix, config, port),
        ),
        ErrorKind::PermissionDenied => (
            msg!(doctor_port_privileged, port),
            msg!(doctor_port_privileged_fix, setting, config),
        ),
        _ => {
            said = error.to_string();
            (
                msg!(doctor_listen_failed, address),
                msg!(doctor_listen_failed_fix, setting, config),
            )
        }
    };
    Finding::wrong("ADDRESS", what, why, fix).saying(&said)
}

fn in_use(site: &Site<'_>, (setting, address, port): (&str, &str, &str)) -> (Message, Message) {
    let config = quoted(site.path);
    let process = port.parse().ok().and_then(listener_at);
    let Some((process, name)) = process else {
        let show = site.users.as_root(&format!("ss -ltnp 'sport = :{port}'"));
        return (
            msg!(doctor_address_in_use, address),
            msg!(doctor_address_in_use_fix, command = show, setting, config),
        );
    };
    (
        msg!(doctor_address_in_use_by, process, name, address),
        msg!(doctor_address_in_use_by_fix, process, setting, config),
    )
}

/// The process that listens at a port, and its name. Of other users' processes only root sees that.
fn listener_at(port: u16) -> Option<(u32, String)> {
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(std::fs::read_to_string);
    let sockets: BTreeSet<String> = tables
        .iter()
        .flatten()
        .flat_map(|table| table.lines().skip(1))
        .filter_map(|line| socket_in(line, port))
        .map(|inode| format!("socket:[{inode}]"))
        .collect();
    let processes = std::fs::read_dir("/proc").ok()?.flatten();
    processes
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .find_map(|process| {
            let directory = Path::new("/proc").join(format!("{process}"));
            let files = std::fs::read_dir(directory.join("fd")).ok()?.flatten();
            let mut open = files.filter_map(|file| std::fs::read_link(file.path()).ok());
            open.any(|file| file.to_str().is_some_and(|file| sockets.contains(file)))
                .then(|| {
                    let name = std::fs::read_to_string(directory.join("comm")).unwrap_or_default();
                    (process, name.trim().to_owned())
                })
        })
}

/// The inode of the socket in a line of `/proc/net/tcp`, if it listens at this port.
fn socket_in(line: &str, port: u16) -> Option<&str> {
    // 0: 0100007F:1C20 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000  0 5375747 1 ...
    let mut words = line.split_whitespace().skip(1);
    let (_, local) = words.next()?.rsplit_once(':')?;
    let is_it = u16::from_str_radix(local, 16) == Ok(port) && words.nth(1)? == LISTENS;
    if is_it { words.nth(5) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_process_that_listens_is_found() {
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a port is free");
        let address = listener.local_addr().expect("it is bound");
        let error = listen(&address.to_string()).expect_err("it is in use");
        assert_eq!(error.kind(), ErrorKind::AddrInUse);
        let (process, _) = listener_at(address.port()).expect("it is this process");
        assert_eq!(process, std::process::id());
    }
}
