//! Debian's HAProxy with the shipped configuration.

use std::process::Command;

use super::fixture::Cluster;
use crate::process::Process;

/// Starts it with this cluster's addresses, as the current user.
pub(super) async fn start(cluster: &Cluster) -> Process {
    let mut edits = vec![
        ("    user haproxy\n    group haproxy\n".to_owned(), String::new()),
        ("bind :7100".to_owned(), format!("bind {}", cluster.members_address)),
        ("bind :7200".to_owned(), format!("bind {}", cluster.api_address)),
    ];
    for (host, (node, ports)) in (11..).zip(cluster.nodes.iter().zip(&cluster.addresses)) {
        let (_, probes) = ports.metrics.rsplit_once(':').expect("a host and a port");
        for (port, address) in [(7100, &node.address), (7200, &ports.api)] {
            let shipped = format!("192.0.2.{host}:{port} port 9100");
            edits.push((shipped, format!("{address} port {probes}")));
        }
    }
    let mut config = include_str!("../../../node-config/haproxy.cfg").to_owned();
    for (from, to) in edits {
        assert!(config.contains(&from), "haproxy.cfg has no {from:?}");
        config = config.replace(&from, &to);
    }
    let path = cluster.nodes[0].path("haproxy.cfg");
    std::fs::write(&path, config).expect("directory is writable");
    let mut command = Command::new("haproxy");
    let paths = std::env::var("PATH").unwrap_or_default();
    command.env("PATH", format!("{paths}:/usr/sbin")).arg("-db").arg("-f").arg(path);
    let haproxy = Process::spawn(&mut command, cluster.nodes[0].path("haproxy.log"));
    haproxy
        .wait_for("HAProxy listens", || std::net::TcpStream::connect(&cluster.api_address).ok())
        .await;
    haproxy
}
